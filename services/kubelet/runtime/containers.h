// Sandboxes and containers: what the kubelet asks a runtime to create, and what the runtime reports about
// them. A sandbox holds the network of a pod, and the containers of the pod join it. Values only; the terms
// are those of Kubernetes' Container Runtime Interface. Times are unix milliseconds; 0 is "never".
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::kubelet {

// The containers of all pods are in this cgroup, or in the slice with this name where systemd manages
// cgroups. So they have common limits.
inline constexpr std::string_view kPodsGroup = "coxswain";

// The metadata that a runtime stores with a sandbox or container, and returns with it. A kubelet that has
// restarted knows nothing else about them. Pod, name and attempt identify a container: a second request with
// the same three values returns the first container.
struct ContainerRecord {
  std::string pod_uid;
  std::string pod_name;
  std::string pod_namespace;
  std::string name;                      // the container's name in the pod; "" for a sandbox
  int attempt = 0;                       // the restart count at creation
  std::int64_t backoff_ms = 0;           // how long the next attempt waits if this one exits early
  int round = 0;                         // how often RestartAllContainers had restarted the pod at creation
  std::string sandbox_id;                // the sandbox whose namespaces the container has joined
  bool own_rules = false;                // sandboxes: the pod may have packet rules of its own
  std::string spec_hash;                 // container_hash() at creation
  std::string image_digest;              // where the image came from; empty: built on this machine
  std::string termination_message_path;  // a path on the host, or ""
  std::string runtime_handler;           // the handler of the pod's RuntimeClass; "": the runtime's default
};

struct PortBinding {
  int container_port = 0;
  int host_port = 0;
  std::string protocol = "tcp";
  std::string host_ip;
};

enum class RunState { kCreated, kRunning, kExited };

struct ObservedContainer : ContainerRecord {
  std::string runtime;  // RuntimeInfo::name
  std::string id;       // the runtime's full id
  bool sandbox = false;
  RunState state = RunState::kCreated;
  std::int64_t created_ms = 0;
  std::int64_t started_ms = 0;
  std::int64_t finished_ms = 0;
  int exit_code = 0;
  bool oom_killed = false;
  std::string error;    // why the runtime could not start it
  std::string message;  // termination message; the kubelet reads it
  std::string image;
  std::string image_id;            // the imageID for the pod's status
  std::string ip;                  // set only for sandboxes
  int ip_prefix = 0;               // sandboxes: the prefix length of `ip`
  std::string hardware_address;    // sandboxes; "02:42:0a:f4:00:05"
  std::vector<PortBinding> ports;  // sandboxes; only inspect() sets it
  std::int64_t process = 0;        // the node's PID of the first process; 0: not running, or not visible
  // The host folders with the container's logs and written files. Only inspect() sets them.
  std::vector<std::string> folders;
  // The size of the list entry or of the create request, whichever is larger; only list() sets it.
  std::size_t listed_bytes = 0;
};

// "docker://ID", as the pod's status shows it.
inline std::string container_id(const ObservedContainer& container) {
  return container.runtime + "://" + container.id;
}

// Which namespaces of the node a pod uses instead of its own, and whose processes a container sees.
struct Namespaces {
  enum class Processes { kContainer, kPod, kNode, kTarget };
  bool node_network = false;
  bool node_ipc = false;
  Processes processes = Processes::kContainer;
  std::string target_id{};  // kTarget: the container whose PID namespace is joined
};

struct SandboxSpec : ContainerRecord {
  std::string hostname;  // "": the node's host name
  Namespaces namespaces;
  std::vector<PortBinding> ports;
  std::map<std::string, std::string> sysctls;
  bool pod_has_sysctls = false;  // the kernel may refuse a pod's sysctls, but not the kubelet's
  int oom_score_adj = 0;
  bool has_privileged = false;  // CRI runtimes may refuse privileged containers in other sandboxes
};

struct Mount {
  std::string source;  // a path on the host
  std::string target;
  bool read_only = false;
  std::string propagation;  // "" private, "rslave", "rshared"
  std::string image = {};   // instead of `source`: the id of an image; see Runtime::has_own_image_volumes()
};

// The resources that can be changed while a container is running.
struct ContainerSize {
  std::int64_t cpu_shares = 0;
  std::int64_t cpu_quota_us = 0;  // per period; 0: unlimited
  std::int64_t cpu_period_us = 0;
  std::int64_t memory_bytes = 0;  // 0: unlimited
  bool operator==(const ContainerSize&) const = default;
};

struct ContainerSpec : ContainerRecord, ContainerSize {
  std::string image;
  std::string image_name;  // as the pod spells it, even if `image` is an id; CRI-O checks signatures by name
  std::vector<std::string> command;  // the entry point; empty: the image's ENTRYPOINT
  std::vector<std::string> args;     // if both are empty, the image's CMD is used
  std::vector<std::string> env;      // "A=b"
  std::string working_dir;
  std::vector<Mount> mounts;
  Namespaces namespaces;
  std::string user;  // "1000:1000"; "": the image's USER
  std::vector<std::string> groups;
  std::int64_t pids_limit = 0;
  std::int64_t user_limit = 0;  // see most_of_user(); 0: none
  int oom_score_adj = 0;
  bool privileged = false;
  std::vector<std::string> cap_add;
  std::vector<std::string> cap_drop;
  bool read_only_root = false;
  bool no_new_privileges = false;
  std::string seccomp;    // "": the runtime's own profile; "unconfined"; or a profile as JSON
  std::string app_armor;  // "": the runtime's own profile; "unconfined"; or the name of a loaded one
  std::vector<std::string> selinux;  // parts of the label: "type:spc_t"; empty: the runtime's own
  bool tty = false;
  bool stdin_open = false;
  bool stdin_once = false;
  std::string stop_signal;  // "": the image's STOPSIGNAL, or SIGTERM
};

}  // namespace coxswain::kubelet
