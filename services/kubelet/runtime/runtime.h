// The container runtime as the kubelet needs it: small idempotent operations, which fit Kubernetes' Container
// Runtime Interface. Each runtime has a folder of its own, and the rest of the kubelet knows none of them.
// docker/ talks to a Docker Engine, and cri/ to the others; fake_runtime.h keeps everything in memory, for
// tests. runtime_contract.h is the test that every runtime has to pass.
//
// Thread-safe. Every call is bounded in time. Errors: kUnavailable when the runtime cannot be reached,
// kNotFound, kInvalidArgument (it refused), kIo.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/containers.h"
#include "services/kubelet/runtime/process_streams.h"

namespace coxswain::kubelet {

struct RuntimeInfo {
  std::string name;  // "docker"
  std::string version;
};

struct RuntimeEvent {
  enum class Change { kStarted, kEnded, kRemoved, kOther };
  Change change = Change::kOther;
  std::string id;
  std::string pod_uid;
};

struct ExecResult {
  int exit_code = 0;
  std::string output;  // stdout and stderr, cut at 10 KiB
};

struct RuntimeUsage {
  std::int64_t cpu_ns = 0;  // since the start of the container
  std::int64_t working_set_bytes = 0;
};

struct LogOptions {
  bool follow = false;
  bool timestamps = false;
  std::int64_t tail = -1;         // lines; < 0: all
  std::int64_t since_unix_s = 0;  // 0: all
  std::int64_t timeout_ms = 0;    // the timeout for the whole log; 0: none, for interactive readers
};

struct ImageInfo {
  std::string id;
  std::vector<std::string> names;
  std::int64_t size_bytes = 0;
  std::string user;  // the image's USER; images() does not set it
  // The settings that each container of the image inherits. find_image() sets them if the runtime reports
  // them.
  std::vector<std::string> env{}, command{};
  std::vector<std::string> other_settings{};  // the texts of its labels, exposed ports and so on
};

// The credentials for an image registry.
struct Credentials {
  std::string server;
  std::string user;
  std::string password;
};

class Runtime {
 public:
  virtual ~Runtime() = default;
  virtual Result<RuntimeInfo> info() = 0;
  // The valid values of ContainerRecord::runtime_handler, such as "runc". The call may take 20 s.
  virtual Result<std::vector<std::string>> handlers() = 0;

  // --- Sandboxes and containers -------------------------------------------------------------------------
  // Lists this kubelet's sandboxes and containers, including exited ones. Use inspect() for times and exit
  // codes.
  virtual Result<std::vector<ObservedContainer>> list() = 0;
  virtual Result<ObservedContainer> inspect(const std::string& id) = 0;
  // Blocks, reporting changes of our sandboxes and containers, until `stop` or the connection ends.
  virtual Result<void> watch(const std::function<void(const RuntimeEvent&)>& on_event,
                             std::stop_token stop) = 0;

  // --- Sandboxes ----------------------------------------------------------------------------------------
  // Fetches what sandboxes need, such as an image, so that the first pod starts sooner. Otherwise
  // run_sandbox() does it.
  virtual Result<void> prepare_sandboxes() = 0;
  // Creates the sandbox and starts it. If it is there already, perhaps because an earlier call failed
  // half-way, it is started if necessary. The result is its id.
  virtual Result<std::string> run_sandbox(const SandboxSpec& spec) = 0;
  virtual Result<void> stop_sandbox(const std::string& id) = 0;    // ok when not running
  virtual Result<void> remove_sandbox(const std::string& id) = 0;  // stops it first; ok when absent

  // --- Containers ---------------------------------------------------------------------------------------
  // Refuses a container that exceeds a limit of this runtime. Call it before create(). It does no I/O.
  virtual Result<void> check_container(const ContainerSpec&, const ImageInfo&) const { return {}; }
  // Creates a container in a running sandbox and returns its id. If the container exists, returns the
  // existing id.
  virtual Result<std::string> create(const ContainerSpec& spec) = 0;
  virtual Result<void> start(const std::string& id) = 0;  // ok when running
  // Sends the stop signal that the container's spec or its image names. Does not wait.
  virtual Result<void> stop(const std::string& id) = 0;    // ok when not running
  virtual Result<void> kill(const std::string& id) = 0;    // ok when not running
  virtual Result<void> remove(const std::string& id) = 0;  // kills first; ok when absent
  // Resizes a running container. A limit cannot be removed. It fails, and changes nothing, when the container
  // uses more memory than it would be allowed.
  virtual Result<void> resize(const std::string& id, const ContainerSize& size) = 0;
  // Needed only for containers whose process is not visible. kNotFound: the runtime has no statistics.
  virtual Result<RuntimeUsage> usage(const std::string& id) {
    return make_error(ErrorCode::kNotFound, "the usage of container " + id + " is not known");
  }

  // --- Memory -------------------------------------------------------------------------------------------
  // Programs can fill in-memory file systems with empty files, which the kernel charges to no pod. Both
  // methods limit the number of files. kResourceExhausted: the limit is already exceeded, and the container
  // must be killed.
  virtual Result<void> limit_own_files(const ObservedContainer& running) = 0;     // also accepts a sandbox
  virtual Result<void> limit_shared_files(const ObservedContainer& sandbox) = 0;  // limits the pod's /dev/shm

  // --- Streams ------------------------------------------------------------------------------------------
  // Runs a command in a container. On a timeout (kDeadlineExceeded) or a stop request (kCancelled), the
  // command and its children are killed.
  virtual Result<ExecResult> exec(const std::string& id, const std::vector<std::string>& command,
                                  std::int64_t timeout_ms, std::stop_token stop = {}) = 0;
  // Runs a command with its streams connected to a client, without a timeout. The result is the exit code.
  // kCancelled: the client is gone, and the command may go on.
  virtual Result<int> exec(const std::string& id, const std::vector<std::string>& command,
                           ProcessStreams& client) = 0;
  // Connects a client to the first process of the container, until one of them ends.
  virtual Result<void> attach(const std::string& id, ProcessStreams& client) = 0;
  // Passes the demultiplexed log to `sink` until its end or, when following, until the container exits.
  // `sink` returns false to stop.
  virtual Result<void> logs(const std::string& id, const LogOptions& options,
                            const std::function<bool(std::string_view)>& sink, std::stop_token stop) = 0;

  // --- Images -------------------------------------------------------------------------------------------
  // `reference` may also be an image id.
  virtual Result<std::optional<ImageInfo>> find_image(const std::string& reference) = 0;
  // The error's message is the registry's, in one line. Without credentials the pull is anonymous.
  virtual Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                            std::stop_token stop = {}) = 0;
  virtual Result<std::vector<ImageInfo>> images() = 0;
  // Mounts the files of a local image read-only at the empty `folder`. The caller unmounts it.
  virtual Result<void> mount_image(const std::string& reference, const std::string& folder) = 0;
  // Whether a Mount may name an image, for when mount_image() fails with kUnimplemented.
  virtual bool has_own_image_volumes() const { return false; }
  // A folder on the disk where images are; "" when the runtime does not know yet.
  virtual Result<std::string> image_folder() = 0;
};

// Removes a container or a sandbox.
inline Result<void> remove(Runtime& runtime, const ObservedContainer& container) {
  return container.sandbox ? runtime.remove_sandbox(container.id) : runtime.remove(container.id);
}

}  // namespace coxswain::kubelet
