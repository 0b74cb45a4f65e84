#include "services/kubelet/runtime/docker/docker_runtime.h"

#include <poll.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>

#include "libs/api/rules/image_name.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/string_list.h"
#include "libs/common/log/log.h"
#include "libs/common/threads/keyed_locks.h"
#include "services/kubelet/runtime/docker/attach_sessions.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/docker_logs.h"
#include "services/kubelet/runtime/docker/docker_streams.h"
#include "services/kubelet/runtime/docker/image_list.h"
#include "services/kubelet/runtime/docker/inspect.h"
#include "services/kubelet/runtime/docker/list_reader.h"
#include "services/kubelet/runtime/docker/network_turns.h"
#include "services/kubelet/runtime/docker/open_commands.h"
#include "services/kubelet/runtime/docker/user_cover.h"
#include "services/kubelet/runtime/docker/variable_count.h"
#include "services/kubelet/runtime/host/end_process.h"
#include "services/kubelet/runtime/host/image_mount.h"
#include "services/kubelet/runtime/host/own_memory.h"
#include "services/kubelet/runtime/host/pause_image.h"
#include "services/kubelet/runtime/host/shared_memory.h"
#include "services/kubelet/runtime/host/socket_limit.h"
#include "services/kubelet/runtime/host/user_files.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kPullTimeoutMs = 6 * 3'600'000;  // enough for 10 GB at 4 Mbit/s
constexpr int kPullSilenceS = 900;                      // the longest time without a report of progress
constexpr std::size_t kExecOutputBytes = 10 * 1024;
constexpr int kEndExecAttempts = 5;
constexpr std::int64_t kEndExecTimeoutMs = 2'000;  // the timeout per request to the Engine
constexpr std::int64_t kEndExecPauseMs = 50;
constexpr std::int64_t kUnknownVersion = -1;
constexpr int kExitCodeTries = 40;
constexpr int kBeginPauseMs = 20;
constexpr std::int64_t kSignalTimeoutMs = 15'000;  // after a kill, the Engine waits 10 s for the exit
constexpr std::size_t kMostLoadBytes = 64 << 10;   // the response size limit for an image load
constexpr std::size_t kMostImageBytes = 1 << 20;   // the response size limit for an image inspection
constexpr std::size_t kMostImageVolumes = 100;     // the Engine creates a folder and a mount for each
constexpr std::size_t kMostEventBytes = 2 << 20;   // an event includes the image's labels

class DockerRuntime : public Runtime {
 public:
  DockerRuntime(DockerClient client, std::string owner)
      : client_(std::move(client)), owner_(std::move(owner)) {}

  Result<RuntimeInfo> info() override {
    // Avoid /info: it blocks while a pull resolves its registry, which takes 20 s without an upstream
    // resolver. That must not make the node look down.
    COX_ASSIGN_OR_RETURN(const json::Value body, client_.call("GET", "/version", nullptr, 10'000));
    const std::string version = body.get_string("Version");
    major_version_ = parse_int64(version.substr(0, version.find('.'))).value_or(0);
    return RuntimeInfo{std::string(kDocker), version};
  }

  Result<std::vector<std::string>> handlers() override {
    COX_ASSIGN_OR_RETURN(const json::Value body, client_.call("GET", "/info"));
    std::vector<std::string> out;
    const json::Value* runtimes = body.find("Runtimes");
    if (!runtimes || !runtimes->is_object()) return out;
    for (const json::Member& runtime : runtimes->as_object()) out.push_back(runtime.first);
    return out;
  }

  Result<std::vector<ObservedContainer>> list() override {
    std::vector<ObservedContainer> out;
    ListReader reader(kContainerMembers, [&](const json::Value& item, std::size_t bytes) {
      ObservedContainer seen = from_docker_summary(item);
      seen.listed_bytes = std::max(bytes, created_bytes(item));
      const json::Value* names = item.find("Names");
      if (!names || !names->is_array()) return;
      const auto& all = names->as_array();
      if (std::any_of(all.begin(), all.end(), [&](const json::Value& name) {
            return name.is_string() && named_by_kubelet(name.as_string(), seen.pod_uid);
          })) {
        out.push_back(std::move(seen));
      }
    });
    COX_RETURN_IF_ERROR(read_list(client_, "/containers/json?all=1&filters=" + filters(false), reader));
    attaches_.forget_ended(out);
    return out;
  }

  Result<ObservedContainer> inspect(const std::string& id) override {
    COX_ASSIGN_OR_RETURN(const json::Value body, inspect_container(client_, id));
    ObservedContainer seen = from_docker_inspect(body);
    if (!named_by_kubelet(body.get_string("Name"), seen.pod_uid))
      return make_error(ErrorCode::kNotFound, "container " + id + " was not made by the kubelet");
    const bool is_told = !body.get_string_path({"GraphDriver", "Data", "UpperDir"}).empty();
    if (!is_told && !seen.sandbox && seen.state == RunState::kRunning) {
      std::string upper = upper_folder(read_file("/proc/self/mountinfo").value_or(""), seen.id);
      if (!upper.empty()) seen.folders.push_back(std::move(upper));
    }
    return seen;
  }

  Result<void> watch(const std::function<void(const RuntimeEvent&)>& on_event,
                     std::stop_token stop) override {
    http::ClientRequest request;
    request.target = "/events?filters=" + filters(true);
    request.timeout_ms = 0;
    std::string line;
    const auto take = [&](std::string_view bytes) {
      line += bytes;
      for (std::size_t end = line.find('\n'); end != std::string::npos; end = line.find('\n')) {
        if (const auto parsed = json::parse(std::string_view(line).substr(0, end)); parsed.ok()) {
          const RuntimeEvent event = from_docker_event(*parsed);
          if (!event.id.empty()) on_event(event);
        }
        line.erase(0, end + 1);
      }
      return line.size() < kMostEventBytes;
    };
    return client_.stream(request, take, stop);
  }

  // The image's id is looked up right after the load, so that no pod can move the name to another image.
  Result<void> prepare_sandboxes() override {
    COX_RETURN_IF_ERROR(load_image(pause_image_tar()));
    const std::string name(kPauseImage);
    COX_ASSIGN_OR_RETURN(const auto image, find_image(name));
    if (!image)
      return make_error(ErrorCode::kNotFound, "the image " + name + " is gone right after it was loaded");
    const std::lock_guard lock(mutex_);
    pause_image_ = image->id;
    return {};
  }

  Result<std::string> run_sandbox(const SandboxSpec& spec) override {
    if (pause_image().empty()) COX_RETURN_IF_ERROR(prepare_sandboxes());
    auto id = create_named(docker_name(spec), sandbox_body(spec));
    if (!id.ok() && id.error().code == ErrorCode::kNotFound) {  // our image was pruned
      COX_RETURN_IF_ERROR(prepare_sandboxes());
      id = create_named(docker_name(spec), sandbox_body(spec));
    }
    if (!id.ok()) return std::move(id).error();
    // With these settings, a pod can make its sandbox fail to start, and the sandbox then leaves the network.
    const bool may_fail = spec.pod_has_sysctls || !spec.ports.empty();
    const auto request = [&] { return start(*id); };
    COX_RETURN_IF_ERROR(
        may_fail && may_deadlock() ? network_turns_.run("start " + spec.pod_namespace, request) : request());
    return id;
  }

  // Each namespace has separate queues for starting and for stopping sandboxes, so a mass deletion delays
  // only itself.
  Result<void> stop_sandbox(const std::string& id) override {
    if (!may_deadlock()) return kill(id);
    constexpr std::int64_t kTimeoutMs = 5'000;  // the Engine does not answer while the sandbox's start hangs
    const auto body = inspect_container(client_, id, kTimeoutMs);
    if (!body.ok() && body.error().code == ErrorCode::kNotFound) return {};
    const ObservedContainer sandbox = body.ok() ? from_docker_inspect(*body) : ObservedContainer();
    if (sandbox.state == RunState::kExited) return {};  // it has already left the network
    return network_turns_.run("stop " + sandbox.pod_namespace, [&] { return kill(id); });
  }

  Result<void> remove_sandbox(const std::string& id) override {
    COX_RETURN_IF_ERROR(stop_sandbox(id));
    return remove(id);
  }

  Result<void> check_container(const ContainerSpec& spec, const ImageInfo& image) const override {
    return check_variable_count(image.env, spec.env);
  }

  Result<std::string> create(const ContainerSpec& spec) override {
    COX_RETURN_IF_ERROR(user_files_.check(*this, spec.image));
    return create_named(docker_name(spec), docker_create_body(spec));
  }

  // Another pod can make the table of mounts unreadable for runc, until the kubelet removes its mounts a
  // moment later (VolumeManager::remove_long_sub_paths()). That must not count as a failure of this
  // container.
  Result<void> start(const std::string& id) override {
    constexpr int kAttempts = 4, kPauseMs = 500;
    const std::int64_t last_retry_ms =
        system_clock().now_ms() + 10'000;  // a pod can cause this error for its own container
    for (int attempt = 1;; ++attempt) {
      prepare_socket_limit(id);  // runc removes the cgroup after a failed attempt
      auto started = client_.order("POST", "/containers/" + id + "/start");
      if (is_late(started)) end_container(id);  // otherwise the Engine would keep waiting for the start
      if (started.ok() || attempt == kAttempts || system_clock().now_ms() > last_retry_ms ||
          !started.error().message.contains("token too long"))
        return started;
      sleep_for_ms(kPauseMs, {});
    }
  }

  // The Engine's own "stop" is not used, because it waits until the container has ended. A program can block
  // the Engine (see earlier_command_has_begun()). Then this request gets no answer, and SIGKILL follows soon.
  Result<void> stop(const std::string& id) override {
    const auto body = inspect_container(client_, id, kSignalTimeoutMs);
    if (!body.ok() && body.error().code == ErrorCode::kNotFound) return {};
    if (!body.ok()) return body.error();
    const std::string own = body->get_string_path({"Config", "StopSignal"});  // may come from the image
    return signal(id, own.empty() ? "SIGTERM" : own);
  }

  Result<void> kill(const std::string& id) override { return signal(id, "SIGKILL"); }

  Result<void> remove(const std::string& id) override {
    clear_written(id);
    auto removed = client_.order("DELETE", "/containers/" + id + "?force=1&v=1");
    if (is_late(removed)) end_container(id);  // the kill lets the next attempt succeed
    if (removed.ok()) {
      forget_command(id);
      remove_socket_limit(id);
    }
    // 409: a removal is in progress already.
    if (!removed.ok() &&
        (removed.error().code == ErrorCode::kNotFound || removed.error().code == ErrorCode::kConflict)) {
      return {};
    }
    return removed;
  }

  // The kernel would OOM-kill a container that uses more than its new limit.
  Result<void> resize(const std::string& id, const ContainerSize& size) override {
    const json::Value body = docker_update_body(size);
    if (const std::int64_t limit = body.get_int("Memory"); limit > 0) {
      COX_ASSIGN_OR_RETURN(
          const json::Value stats,
          client_.call("GET", "/containers/" + id + "/stats?stream=0&one-shot=1", nullptr, kSignalTimeoutMs));
      const json::Value* memory = stats.find("memory_stats");
      if (const std::int64_t used = memory ? memory->get_int("usage") : 0; used > limit) {
        return make_error(ErrorCode::kResourceExhausted,
                          "attempting to set the memory limit (" + std::to_string(limit) +
                              ") below current usage (" + std::to_string(used) + ")");
      }
    }
    auto done = client_.call("POST", "/containers/" + id + "/update", &body, kSignalTimeoutMs);
    if (!done.ok()) return std::move(done).error();
    return {};
  }

  Result<void> limit_own_files(const ObservedContainer& running) override {
    return kubelet::limit_own_files(static_cast<pid_t>(running.process));
  }

  Result<void> limit_shared_files(const ObservedContainer& sandbox) override {
    return kubelet::limit_shared_files("/containers/" + sandbox.id + "/mounts/shm");
  }

  Result<ExecResult> exec(const std::string& id, const std::vector<std::string>& command,
                          std::int64_t timeout_ms, std::stop_token stop) override {
    COX_RETURN_IF_ERROR(wait_for_earlier_command(id, timeout_ms, stop));
    COX_RETURN_IF_ERROR(cover_before_command(id));
    COX_ASSIGN_OR_RETURN(const std::string exec_id, make_command(id, command, {false, true, true, false}));
    http::ClientRequest request;
    request.method = "POST";
    request.target = "/exec/" + exec_id + "/start";
    request.headers = {{"Content-Type", "application/json"}};
    request.body = R"({"Detach":false,"Tty":false})";
    request.timeout_ms = std::max<std::int64_t>(timeout_ms, 1);
    ExecResult out;
    StreamDemux demux(false);
    const auto take = [&](std::string_view bytes) {
      out.output += bytes.substr(0, kExecOutputBytes - std::min(kExecOutputBytes, out.output.size()));
      return true;
    };
    auto ran = client_.run_without_input(
        std::move(request), [&](std::string_view bytes) { return demux.feed(bytes, take); }, stop);
    if (!ran.ok()) {
      const ErrorCode code = ran.error().code;  // other errors come from the Engine, before the start
      if (code == ErrorCode::kDeadlineExceeded || code == ErrorCode::kCancelled ||
          code == ErrorCode::kUnavailable)
        end_exec(id, exec_id);
      return std::move(ran).error();
    }
    COX_ASSIGN_OR_RETURN(out.exit_code, exit_code(exec_id));
    return out;
  }

  // The command keeps running after its client disconnects, as with Kubernetes' other runtimes.
  Result<int> exec(const std::string& id, const std::vector<std::string>& command,
                   ProcessStreams& client) override {
    COX_RETURN_IF_ERROR(cover_before_command(id));
    std::string exec_id;
    COX_ASSIGN_OR_RETURN(const auto engine, begin_command(id, command, client, exec_id));
    if (!client.wanted().input && !client.wanted().terminal) engine->end_writing();  // see make_command()
    COX_RETURN_IF_ERROR(
        pass_streams(*engine, client, client.wanted().terminal, resizer(client_, "/exec/" + exec_id)));
    Result<int> code = exit_code(exec_id);
    if (has_ended(exec_id)) close_command(exec_id);
    return code;
  }

  Result<void> attach(const std::string& id, ProcessStreams& client) override {
    COX_ASSIGN_OR_RETURN(const bool is_counted, is_older_than(AttachCounts::kFirstFixedDocker));
    return attaches_.run(id, client, is_counted);
  }

  Result<void> logs(const std::string& id, const LogOptions& options,
                    const std::function<bool(std::string_view)>& sink, std::stop_token stop) override {
    return logs_.read(id, options, sink, std::move(stop));
  }

  Result<std::optional<ImageInfo>> find_image(const std::string& reference) override {
    auto body = inspect_image(reference);
    if (body.ok()) return std::optional<ImageInfo>(from_docker_image(*body));
    if (body.error().code == ErrorCode::kNotFound) return std::optional<ImageInfo>();
    return std::move(body).error();
  }

  // The Engine ends a pull when its client hangs up.
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override {
    if (api::same_image_name(reference, kPauseImage))
      return make_error(ErrorCode::kInvalidArgument, "this image name is reserved for the pause image");
    http::ClientRequest request;
    request.method = "POST";
    const std::string name = api::tagged_image_name(reference);  // without a tag Docker would pull all tags
    request.target = "/images/create?fromImage=" + url_encode(name);
    if (credentials) request.headers = {{"X-Registry-Auth", registry_auth_header(*credentials)}};
    request.timeout_ms = kPullTimeoutMs;
    request.silence_timeout_s = kPullSilenceS;
    const auto before = inspect_image(name);
    PullReport report;
    const std::int64_t began_ms = system_clock().now_ms();
    bool is_too_slow = false;
    const auto take = [&](std::string_view bytes) {
      report.feed(bytes);
      is_too_slow = report.is_too_slow(system_clock().now_ms() - began_ms);
      return !is_too_slow;
    };
    const Result<void> streamed = client_.stream(request, take, stop);
    if (is_too_slow)
      return make_error(
          ErrorCode::kDeadlineExceeded,
          "the image arrives too slowly: use a registry mirror, or run `docker pull` on the node");
    if (!streamed.ok()) return streamed;
    COX_RETURN_IF_ERROR(report.result());
    const auto pulled = inspect_image(name);
    if (!is_too_large(pulled)) return {};
    // The image is too large, so it is deleted. But if it was already too large before the pull, a user has
    // loaded it, and it is kept.
    if (before.ok() || before.error().code == ErrorCode::kNotFound) delete_image(name);
    return pulled.error();
  }

  Result<std::vector<ImageInfo>> images() override { return image_list_.read(client_); }

  Result<void> mount_image(const std::string& reference, const std::string& folder) override {
    COX_ASSIGN_OR_RETURN(const json::Value image, inspect_image(reference));
    const std::vector<std::string> layers = image_layers(image);
    if (!layers.empty()) return mount_layers(layers, folder);
    return make_error(ErrorCode::kUnimplemented,
                      "image volumes need an image with at least one layer, and a Docker that stores its "
                      "images with the driver overlay2");
  }

  // All images are on one disk, so the path of any image identifies that disk.
  Result<std::string> image_folder() override {
    COX_ASSIGN_OR_RETURN(const std::vector<ImageInfo> all, images());
    if (all.empty()) return std::string();
    COX_ASSIGN_OR_RETURN(const json::Value image, inspect_image(all.front().id));
    // The path is ".../overlay2/ID/diff". The folder of all images is used, because it outlives this image.
    const std::string diff = image.get_string_path({"GraphDriver", "Data", "UpperDir"});
    return std::filesystem::path(diff).parent_path().parent_path().string();
  }

 private:
  std::string pause_image() {
    const std::lock_guard lock(mutex_);
    return pause_image_;
  }

  // With a shared PID namespace, a container could terminate its sandbox with `kill 1`. This must be
  // prevented where Docker can deadlock when two sandboxes exit at once (network_turns.h).
  json::Value sandbox_body(const SandboxSpec& spec) {
    json::Value body = docker_create_body(spec, pause_image());
    if (spec.namespaces.processes == Namespaces::Processes::kPod && may_deadlock()) {
      body.set("Cmd", json::Value::array({"--ignore-signals"}));
      body.set("StopSignal", "SIGKILL");
    }
    return body;
  }

  Result<void> load_image(const std::string& tar) {
    http::ClientRequest request;
    request.method = "POST";
    request.target = "/images/load?quiet=1";
    request.headers = {{"Content-Type", "application/x-tar"}};
    request.body = tar;
    request.timeout_ms = DockerClient::kCallTimeoutMs;
    std::string answer;
    COX_RETURN_IF_ERROR(client_.stream(request, [&](std::string_view bytes) {
      answer += bytes.substr(0, kMostLoadBytes - std::min(kMostLoadBytes, answer.size()));
      return true;
    }));
    if (!answer.contains("\"error\"")) return {};
    return make_error(ErrorCode::kInvalidArgument, "the container runtime refused the image: " + answer);
  }

  static std::string image_path(const std::string& reference) {
    std::string path = "/images";  // slashes stay: they are part of the name
    for (const auto& part : split(reference, '/')) path += "/" + url_encode(part);
    return path;
  }

  // The Engine repeats an image's labels in every list and container event. Megabytes of labels would
  // overload it.
  Result<json::Value> inspect_image(const std::string& reference) const {
    auto body = client_.call("GET", image_path(reference) + "/json", nullptr, DockerClient::kCallTimeoutMs,
                             kMostImageBytes);
    if (!is_too_large(body)) {
      const json::Value* volumes = body.ok() ? body->find_path({"Config", "Volumes"}) : nullptr;
      const std::size_t count = volumes && volumes->is_object() ? volumes->as_object().size() : 0;
      if (count <= kMostImageVolumes) return body;
      return make_error(ErrorCode::kResourceExhausted,
                        "image " + reference + " has " + std::to_string(count) +
                            " volumes, and this kubelet takes at most " + std::to_string(kMostImageVolumes) +
                            ": use an image with fewer");
    }
    return make_error(ErrorCode::kResourceExhausted,
                      "the labels and settings of image " + reference +
                          " have more than 1 MiB, which would keep this node busy: use an image with fewer");
  }

  static bool is_too_large(const Result<json::Value>& image) {
    return !image.ok() && image.error().code == ErrorCode::kResourceExhausted;
  }

  void delete_image(const std::string& reference) const {
    if (const auto gone = client_.order("DELETE", image_path(reference)); !gone.ok())
      log_warning(
          "an image with very many labels or volumes keeps this node busy: delete it with `docker rmi`",
          {{"image", reference}, {"error", gone.error().message}});
  }

  // Returns the id of the new container, or of the existing container with this name.
  Result<std::string> create_named(const std::string& name, json::Value body) {
    body["Labels"].set(std::string(kLabelPrefix) + "owner", owner_);
    note_created_bytes(body);
    auto made = create_in_group("/containers/create?name=" + url_encode(name), body);
    if (made.ok()) return made->get_string("Id");
    if (made.error().code != ErrorCode::kConflict) return std::move(made).error();
    COX_ASSIGN_OR_RETURN(const json::Value existing, inspect_container(client_, url_encode(name)));
    return existing.get_string("Id");
  }

  // Puts the container into the cgroup of all pods. The cgroup's name depends on the cgroup driver, and the
  // Engine refuses a wrong name before it checks anything else. It never refuses a systemd slice, so the
  // cgroupfs name is tried first. (/info would report the driver, but can take 20 s; see info().)
  Result<json::Value> create_in_group(const std::string& path, json::Value& body) {
    const std::string group(kPodsGroup);
    const auto create = [&](bool slice) {
      body["HostConfig"].set("CgroupParent", slice ? group + ".slice" : "/" + group);
      return client_.call("POST", path, &body);
    };
    const auto refused = [](const Result<json::Value>& made) {
      return !made.ok() && made.error().code == ErrorCode::kInvalidArgument;
    };
    const bool known = slices_;
    auto made = create(known);
    if (known || !refused(made)) return made;
    made = create(true);
    // Any other answer, such as that the name is taken, shows that the cgroup name was accepted.
    slices_ = !refused(made);
    return made;
  }

  // Deletes the container's written files before the Engine does. The Engine keeps a descriptor open for each
  // level of nested folders, so a very deep tree would exhaust its descriptors, and the container could never
  // be removed. The Engine deletes any files that remain.
  void clear_written(const std::string& id) {
    const auto body = inspect_container(client_, id, kSignalTimeoutMs);
    if (!body.ok()) return;
    const json::Value* state = body->find("State");
    if (state && state->get_bool("Running") && !kill(id).ok()) return;
    if (names_user(*body)) unmount_ended(engine_mount(id, *body).value_or(""));
    for (const WrittenFolder& folder : written_folders(*body)) {
      if (!folder.volume.empty() && !is_only_user(id, folder.volume)) continue;
      if (const auto cleared = remove_tree(folder.path); !cleared.ok())
        log_warning("cannot delete what a container has written; the container runtime will try to delete it",
                    {{"container", id}, {"error", cleared.error().message}});
    }
  }

  // A user may have started a container with the volumes of this one.
  bool is_only_user(const std::string& id, const std::string& volume) const {
    const json::Value filter = json::Value::object({{"volume", json::Value::array({volume})}});
    const auto users =
        client_.call("GET", "/containers/json?all=1&filters=" + url_encode(json::write(filter)));
    return users.ok() && users->is_array() && users->as_array().size() == 1 &&
           users->as_array().front().get_string("Id") == id;
  }

  // A program can hold up the Engine, which then does nothing more with the container: see exec().
  Result<void> signal(const std::string& id, const std::string& sig) {
    auto sent =
        client_.order("POST", "/containers/" + id + "/kill?signal=" + url_encode(sig), kSignalTimeoutMs);
    if (is_late(sent) && sig == "SIGKILL" && end_container(id)) return {};
    // 409: not running, 404: gone. In both cases the signal is no longer needed.
    if (!sent.ok() &&
        (sent.error().code == ErrorCode::kConflict || sent.error().code == ErrorCode::kNotFound)) {
      return {};
    }
    return sent;
  }

  static bool is_late(const Result<void>& done) {
    return !done.ok() && done.error().code == ErrorCode::kDeadlineExceeded;
  }

  // Where the Engine has mounted the file system of a container; "": it is not visible here. With
  // containerd's store, the Engine does not report it, and the mount path ends with the container id.
  static Result<std::string> engine_mount(const std::string& container, const json::Value& inspected) {
    const std::string told = inspected.get_string_path({"GraphDriver", "Data", "MergedDir"});
    if (!told.empty()) return told;
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> mounts, mounts_below("/"));
    const auto found = std::find_if(mounts.begin(), mounts.end(), [&](const std::string& mount) {
      return mount.ends_with("/" + container);
    });
    return found == mounts.end() ? std::string() : *found;
  }

  // The Engine reads a container's /etc/passwd and /etc/group only if the container or its image names a
  // user.
  static bool names_user(const json::Value& inspected) {
    return !inspected.get_string_path({"Config", "User"}).empty();
  }

  // The result of engine_mount(), or nullopt if the container names no user or has ended.
  Result<std::optional<std::string>> place_of_users(const std::string& container) {
    COX_ASSIGN_OR_RETURN(const json::Value body, inspect_container(client_, container, kSignalTimeoutMs));
    const json::Value* state = body.find("State");
    if (!state || !state->get_bool("Running") || !names_user(body)) return std::optional<std::string>();
    COX_ASSIGN_OR_RETURN(std::string mount, engine_mount(container, body));
    return std::optional(std::move(mount));
  }

  // Hides the container's files from the Engine with a cover mount (user_cover.h). A command runs without
  // this mount only if the machine cannot create one.
  Result<void> cover_before_command(const std::string& container) {
    COX_ASSIGN_OR_RETURN(const std::optional<std::string> mount, place_of_users(container));
    if (!mount) return {};
    // A container can make the mount wait, by keeping the kernel's lock of its root folder. That must hold up
    // no other container, and only one thread.
    const KeyedLocks::Lock lock = cover_locks_.lock(container, kSignalTimeoutMs);
    if (lock == nullptr)
      return make_error(ErrorCode::kDeadlineExceeded,
                        "the root folder of the container is busy, so no command can start; try again");
    const Result<void> covered = cover_users(*mount);
    if (covered.ok()) return {};
    if (is_mount_point(*mount) && covered.error().code != ErrorCode::kUnimplemented) return covered;
    if (!said_uncovered_ && place_of_users(container).value_or(std::nullopt) &&
        !said_uncovered_.exchange(true)) {
      log_warning(
          "cannot give Docker safe copies of /etc/passwd and /etc/group, so "
          "a program in a pod can fill the memory of the container runtime when a command starts in its "
          "container: use Linux 5.12 or later, and let Docker store its images in the usual way (overlay2)",
          {{"container", container}, {"error", covered.error().message}});
    }
    return {};
  }

  // Returns the id of the command, which has not begun yet. Without an input or a terminal, it would get the
  // node's /dev/null, whose owner and mode a program of root can change. So its input is an empty pipe.
  Result<std::string> make_command(const std::string& container, const std::vector<std::string>& command,
                                   const ProcessStreams::Wanted& wanted) const {
    const json::Value body = json::Value::object({{"AttachStdin", wanted.input || !wanted.terminal},
                                                  {"AttachStdout", wanted.output},
                                                  {"AttachStderr", wanted.errors},
                                                  {"Tty", wanted.terminal},
                                                  {"Cmd", json::list_of_strings(command)}});
    COX_ASSIGN_OR_RETURN(const json::Value made,
                         client_.call("POST", "/containers/" + container + "/exec", &body));
    return made.get_string("Id");
  }

  // Returns the exit code of a command whose streams have ended. The Engine may notice a moment later that
  // the command has ended.
  Result<int> exit_code(const std::string& exec_id) const {
    for (int attempt = 0;; ++attempt) {
      COX_ASSIGN_OR_RETURN(const json::Value state, client_.call("GET", "/exec/" + exec_id + "/json"));
      if (!state.get_bool("Running") || attempt == kExitCodeTries)
        return static_cast<int>(state.get_int("ExitCode"));
      sleep_for_ms(kEndExecPauseMs, {});
    }
  }

  bool has_ended(const std::string& exec_id) const {
    // A command that hangs in another container must not hold up this one.
    constexpr std::int64_t kTimeoutMs = 250;
    const auto state = client_.call("GET", "/exec/" + exec_id + "/json", nullptr, kTimeoutMs);
    return state.ok() ? !state->get_bool("Running") && has_begun(*state)
                      : state.error().code == ErrorCode::kNotFound;
  }

  void close_command(const std::string& exec_id) {
    const std::lock_guard lock(mutex_);
    open_commands_.remove(exec_id);
  }

  Result<void> find_room_for_command(const std::string& container) {
    std::unique_lock lock(mutex_);
    std::vector<std::string> ended = open_commands_.next_to_check(container);
    lock.unlock();
    std::erase_if(ended, [this](const std::string& exec_id) { return !has_ended(exec_id); });
    lock.lock();
    for (const std::string& exec_id : ended) open_commands_.remove(exec_id);
    if (open_commands_.has_room(container)) return {};
    return make_error(ErrorCode::kResourceExhausted,
                      "too many earlier commands are still running in this container or on its node: "
                      "try again when they have ended, or delete their pod");
  }

  // The Engine runs other programs to report its version. So this uses the latest answer to info(), which the
  // kubelet calls for each status of its node.
  Result<bool> is_older_than(int version) {
    if (major_version_ == kUnknownVersion) COX_RETURN_IF_ERROR(info());
    return major_version_ < version;
  }

  bool may_deadlock() { return is_older_than(NetworkTurns::kFirstFixedDocker).value_or(true); }

  bool take_turn(const std::string& container) {
    const std::lock_guard lock(mutex_);
    return beginning_.insert(container).second;
  }

  // Returns when the command has started. Exec commands of clients start one at a time in each container, so
  // that only one of them can hang: see earlier_command_has_begun().
  Result<std::unique_ptr<http::Tunnel>> begin_command(const std::string& container,
                                                      const std::vector<std::string>& command,
                                                      const ProcessStreams& client, std::string& exec_id) {
    struct Turn {
      DockerRuntime& runtime;
      const std::string& container;
      ~Turn() {
        const std::lock_guard lock(runtime.mutex_);
        runtime.beginning_.erase(container);
      }
    };
    const Error gone = make_error(ErrorCode::kCancelled, "the client is gone");
    while (!take_turn(container)) {
      if (client.gone()) return gone;
      sleep_for_ms(kBeginPauseMs, {});
    }
    const Turn turn{*this, container};
    COX_RETURN_IF_ERROR(earlier_command_has_begun(container));
    COX_RETURN_IF_ERROR(find_room_for_command(container));
    COX_ASSIGN_OR_RETURN(exec_id, make_command(container, command, client.wanted()));
    {
      const std::lock_guard lock(mutex_);
      open_commands_.add(container, exec_id);
    }
    http::ClientRequest request;
    request.method = "POST";
    request.target = "/exec/" + exec_id + "/start";
    request.headers = {{"Content-Type", "application/json"}};
    request.body = json::write(json::Value::object({{"Detach", false}, {"Tty", client.wanted().terminal}}));
    Result<std::unique_ptr<http::Tunnel>> engine = client_.open(std::move(request));
    while (engine.ok() && !client.gone()) {
      const auto state = client_.call("GET", "/exec/" + exec_id + "/json", nullptr, kEndExecTimeoutMs);
      if (state.ok() ? has_begun(*state) : state.error().code == ErrorCode::kNotFound) return engine;
      pollfd ended{(*engine)->fd(), POLLRDHUP, 0};  // after a hang-up, the stream has the start error
      if (::poll(&ended, 1, kBeginPauseMs) > 0) return engine;
    }
    // Other errors are the Engine's own answers, and mean that the command will never begin.
    if (engine.ok() || engine.error().code == ErrorCode::kDeadlineExceeded) {
      const std::lock_guard lock(mutex_);
      not_begun_[container] = exec_id;
    } else {
      close_command(exec_id);
    }
    return engine.ok() ? gone : engine.error();
  }

  // Whether the command has ended or has a process.
  static bool has_begun(const json::Value& command) {
    const json::Value* exit_code = command.find("ExitCode");
    return command.get_int("Pid") > 0 || (exit_code && !exit_code->is_null());
  }

  // A program can keep the Engine from starting a command, for example with a FIFO in place of /etc/passwd,
  // which the Engine reads. Each further command would take another thread of the Engine, for ever.
  Result<void> earlier_command_has_begun(const std::string& container) {
    std::string exec_id;
    {
      const std::lock_guard lock(mutex_);
      const auto found = not_begun_.find(container);
      if (found == not_begun_.end()) return {};
      exec_id = found->second;
    }
    const auto state = client_.call("GET", "/exec/" + exec_id + "/json", nullptr, kEndExecTimeoutMs);
    if (state.ok() ? !has_begun(*state) : state.error().code != ErrorCode::kNotFound)
      return make_error(ErrorCode::kInternal, "an earlier command in this container has not begun yet");
    forget_command(container);
    return {};
  }

  // On a busy node, a probe can time out before it begins. That must not fail a hook, which has only one
  // attempt.
  Result<void> wait_for_earlier_command(const std::string& container, std::int64_t timeout_ms,
                                        const std::stop_token& stop) {
    constexpr std::int64_t kLongestMs = 10'000, kPauseMs = 250;
    const std::int64_t end_ms = system_clock().now_ms() + std::min(timeout_ms, kLongestMs);
    while (true) {
      Result<void> begun = earlier_command_has_begun(container);
      if (begun.ok() || system_clock().now_ms() >= end_ms || !sleep_for_ms(kPauseMs, stop)) return begun;
    }
  }

  void forget_command(const std::string& container) {
    const std::lock_guard lock(mutex_);
    not_begun_.erase(container);
  }

  // The Engine cannot kill a command in a container. It only reports the command's PID.
  void end_exec(const std::string& container, const std::string& exec_id) {
    std::string problem;
    {
      const std::lock_guard lock(mutex_);
      not_begun_[container] = exec_id;  // the entry stays until the Engine reports the start
    }
    for (int attempt = 0; attempt < kEndExecAttempts; ++attempt) {
      if (attempt > 0) sleep_for_ms(kEndExecPauseMs, {});
      const auto state = client_.call("GET", "/exec/" + exec_id + "/json", nullptr, kEndExecTimeoutMs);
      if (!state.ok()) {
        if (state.error().code == ErrorCode::kNotFound) return;  // the container is gone
        problem = state.error().message;
        continue;
      }
      const json::Value* exit_code = state->find("ExitCode");
      if (!state->get_bool("Running") && exit_code && !exit_code->is_null()) return;
      const auto pid = static_cast<pid_t>(state->get_int("Pid"));  // 0: the command is about to start
      problem = "the container runtime does not report the command's PID";
      if (pid <= 0) continue;
      if (end_process(pid, [&](pid_t process) { return in_container(process, container); })) return;
      problem = "process " + std::to_string(pid) + " is not in the container, as seen from the kubelet";
    }
    log_warning("a command timed out and is still running in its container",
                {{"container", container}, {"error", problem}});
  }

  std::string filters(bool events) const {
    json::Value f =
        json::Value::object({{"label", json::Value::array({std::string(kLabelPrefix) + "owner=" + owner_})}});
    if (events) {
      f.set("type", json::Value::array({"container"}));
      f.set("event", json::Value::array({"die", "destroy", "oom", "start"}));
    }
    return url_encode(json::write(f));
  }

  const DockerClient client_;
  const std::string owner_;
  std::atomic<bool> slices_ = false;  // systemd manages cgroups
  std::atomic<std::int64_t> major_version_ = kUnknownVersion;
  UserFiles user_files_;
  ImageList image_list_;
  AttachSessions attaches_{client_};
  DockerLogs logs_{client_};
  NetworkTurns network_turns_;
  KeyedLocks cover_locks_;  // by container
  std::atomic<bool> said_uncovered_ = false;
  std::mutex mutex_;
  std::string pause_image_;  // the id, because the tag may move to another image; guarded by mutex_
  std::map<std::string, std::string> not_begun_;  // commands by container; guarded by mutex_
  std::set<std::string> beginning_;  // containers in which a client's command begins; guarded by mutex_
  OpenCommands open_commands_;       // guarded by mutex_
};

}  // namespace

Result<std::unique_ptr<Runtime>> make_docker_runtime(const std::string& socket_path,
                                                     const std::string& owner) {
  COX_ASSIGN_OR_RETURN(DockerClient client, DockerClient::make(socket_path));
  return std::unique_ptr<Runtime>(std::make_unique<DockerRuntime>(std::move(client), owner));
}

}  // namespace coxswain::kubelet
