// Reads the answers of a runtime with the Container Runtime Interface. Pure.
// Source of all field numbers: k8s.io/cri-api, pkg/apis/runtime/v1/api.proto.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/kubelet/runtime/cri/message.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet::cri {

// A sandbox or container, with the additional fields that only the CRI code needs.
struct Described : ObservedContainer {
  std::string owner;
  bool lost = false;       // the runtime does not know whether it runs
  int sandbox_number = 0;  // see Placement
  std::string hostname;    // set only for sandboxes
  std::string stop_signal;
  bool terminal = false;
  std::int64_t pids_limit = 0, user_limit = 0;
};

std::vector<Described> read_sandbox_list(const Reader& answer);
std::vector<Described> read_container_list(const Reader& answer);
// Only a verbose answer includes the process and the folders of the volumes that an image declares.
// containerd also includes the hardware address of a sandbox.
Described read_sandbox_status(const Reader& answer);
Described read_container_status(const Reader& answer);

struct DescribedImage : ImageInfo {
  // From a verbose answer:
  std::size_t volumes = 0;
  std::string top_layer;  // containerd's name for all layers together
  // containerd copies an image's labels to its containers, and acts on labels with its own prefixes. Such a
  // label lets an image run a program on the node. This field holds one such label, or "".
  std::string runtime_label;
  bool unreadable = false;  // the runtime has sent no valid description, so the fields above are not known
};
DescribedImage read_image(const Reader& image);
std::optional<DescribedImage> read_image_status(const Reader& answer);

// The settings in a runtime's verbose status. Most of them come from containerd only.
struct Settings {
  std::string network_problem;           // "": sandboxes can get addresses
  std::map<std::string, bool> handlers;  // for each handler, whether it uses the systemd cgroup driver
  std::string default_handler;
  std::string sandbox_image;
  std::string snapshotter;
  bool ignores_selinux = false;
};
Settings read_settings(const Reader& answer);
// containerd's snapshotter, in the answer to ImageFsInfo. "": the runtime is not containerd.
std::string read_snapshotter(const Reader& answer);

// The folders of the layers in containerd's answer to Snapshots.View, the top one first.
std::vector<std::string> read_layers(const Reader& answer);
// The folder that a container writes into, in the answer to Snapshots.Mounts. "": it is not an overlay.
std::string read_upper_layer(const Reader& answer);

// The parts of the URL in the answer to Exec or Attach.
struct StreamAddress {
  std::string server, target;  // "https://127.0.0.1:4000" and "/exec/abc"
  bool is_loopback = false;
};
Result<StreamAddress> read_stream_url(std::string url);

// The exit code in the Status that ends the streams of a command. Returns nullopt if the text is incomplete.
std::optional<Result<int>> read_command_status(std::string_view text);

}  // namespace coxswain::kubelet::cri
