// Docker Engine API v1.41 bodies: what we send and what we read. Pure.
// Source: the API reference, https://docs.docker.com/reference/api/engine/version/v1.41/
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

inline constexpr std::string_view kDocker = "docker";  // RuntimeInfo::name
inline constexpr std::string_view kLabelPrefix = "io.coxswain.";
inline constexpr const char* kPodNetwork = "coxswain";  // Docker's name of the network of pods

// k8s_CONTAINER_POD_NAMESPACE_UID_ATTEMPT. Container names are unique in Docker.
std::string docker_name(const ContainerRecord& record);
// Whether the kubelet gave a container of this pod its name. Labels alone do not prove it: `docker commit`
// copies them into an image, and a user's container gets them from there.
bool named_by_kubelet(std::string_view name, const std::string& pod_uid);

json::Value docker_create_body(const ContainerSpec& spec);
json::Value docker_create_body(const SandboxSpec& spec, const std::string& image);
json::Value docker_update_body(const ContainerSize& size);
// The Engine keeps the whole body of a create request for as long as the container exists, but its list shows
// only a part. So the size is noted in a label of the body, and read from an entry of the list.
void note_created_bytes(json::Value& body);
std::size_t created_bytes(const json::Value& summary);
ObservedContainer from_docker_inspect(const json::Value& body);
bool has_terminal(const json::Value& inspected);
ObservedContainer from_docker_summary(const json::Value& body);  // an item of /containers/json
// A folder of the node with files that a container has written, or that its image has put into a volume.
struct WrittenFolder {
  std::string path;
  std::string volume;  // the volume's name; "": the container's own file system
};
// Reads the folders from the answer to an inspection. Returns only those that Docker removes with the
// container.
std::vector<WrittenFolder> written_folders(const json::Value& body);
// Finds a running container's writable layer in the text of /proc/self/mountinfo, or returns "". With
// containerd's image store, an inspection does not report this folder.
std::string upper_folder(std::string_view mountinfo, const std::string& container);
// Reads an item of /events. The result has no id if the event does not concern a container.
RuntimeEvent from_docker_event(const json::Value& body);
std::string registry_auth_header(const Credentials& credentials);  // X-Registry-Auth
ImageInfo from_docker_image(const json::Value& body);              // inspect or an item of /images/json
// The folders with the layers of an inspected image, the top one first. The list is empty if Docker does not
// report them.
std::vector<std::string> image_layers(const json::Value& body);
// Parses the Engine's progress report of a pull, which has a line of JSON for each step. The HTTP status is a
// success even when the pull has failed.
class PullReport {
 public:
  void feed(std::string_view bytes);
  Result<void> result();  // call it after the response has ended
  // A pull has a time limit, because it holds some of Docker's few download slots. The limit is 15 minutes,
  // plus one second for each 32 KiB.
  bool is_too_slow(std::int64_t elapsed_ms) const;

 private:
  void end_line();
  void count_download(const json::Value& step);
  std::map<std::string, std::int64_t> layer_bytes_;
  std::int64_t bytes_ = 0;  // the sum over all layers
  std::string line_, error_;
};

std::string docker_message(std::string_view body);  // {"message": ...}, on one line

// Demultiplexes /containers/{id}/logs and exec streams. Each frame has an 8-byte header and a payload.
class StreamDemux {
 public:
  // `raw`: the container has a tty, so its log has no frames and is passed on unchanged. `stamped`: each
  // frame begins with a timestamp and a space. Docker splits long lines into several frames, and only the
  // first timestamp is kept.
  explicit StreamDemux(bool raw, bool stamped = false) : raw_(raw), stamped_(stamped) {}
  // Calls `sink` with payload bytes as they come; returns false when `sink` does.
  template <typename Sink>
  bool feed(std::string_view bytes, const Sink& sink) {
    if (raw_) return sink(bytes);
    while (!bytes.empty()) {
      if (left_ > 0) {
        std::string_view part = bytes.substr(0, left_);
        left_ -= part.size();
        bytes.remove_prefix(part.size());
        if (in_time_) {
          const std::size_t space = part.find(' ');
          in_time_ = space == std::string_view::npos;
          part.remove_prefix(in_time_ ? part.size() : space + 1);
        }
        if (part.empty()) continue;
        in_line_ = part.back() != '\n';
        if (!sink(part)) return false;
        continue;
      }
      const std::size_t want = 8 - header_.size();
      header_ += bytes.substr(0, want);
      bytes.remove_prefix(std::min(want, bytes.size()));
      if (header_.size() < 8) return true;
      stream_ = header_[0] == 2;  // stderr
      in_time_ = stamped_ && in_line_;
      for (int i = 4; i < 8; ++i)
        left_ = left_ << 8 | static_cast<unsigned char>(header_[static_cast<std::size_t>(i)]);
      header_.clear();
    }
    return true;
  }
  bool is_stderr() const { return stream_ == 1; }  // whether the sink's current bytes are from stderr

 private:
  const bool raw_, stamped_;
  std::string header_;
  bool in_line_ = false;  // the last frame of either stream ended in the middle of a line
  std::size_t stream_ = 0;
  bool in_time_ = false;  // inside a timestamp that is left out
  std::size_t left_ = 0;
};

}  // namespace coxswain::kubelet
