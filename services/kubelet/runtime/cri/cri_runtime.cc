#include "services/kubelet/runtime/cri/cri_runtime.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>

#include "libs/common/base/signals.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/cri/cri_bridge.h"
#include "services/kubelet/runtime/cri/cri_images.h"
#include "services/kubelet/runtime/cri/cri_streams.h"
#include "services/kubelet/runtime/cri/log_files.h"
#include "services/kubelet/runtime/cri/own_limits.h"
#include "services/kubelet/runtime/cri/requests.h"
#include "services/kubelet/runtime/cri/running.h"
#include "services/kubelet/runtime/host/end_process.h"
#include "services/kubelet/runtime/host/own_memory.h"
#include "services/kubelet/runtime/host/shared_memory.h"
#include "services/kubelet/runtime/host/socket_limit.h"
#include "services/kubelet/runtime/host/user_files.h"

namespace coxswain::kubelet {
namespace cri {
namespace {

constexpr std::int64_t kKillMs = 15'000, kUsageMs = 300;
constexpr std::int64_t kEndlessGraceS = 365 * 24 * 3600;  // the kubelet says when the grace period is over
constexpr std::int64_t kRotateMs = 1'000;
constexpr std::size_t kKeptOutputBytes = 10 * 1024;
// The output limit of a probe or hook; the runtime sends all output at once.
constexpr std::size_t kMostOutputBytes = 4 << 20;

Writer about(const std::string& id) { return Writer().text(1, id); }

Result<void> ok_when_absent(const Result<std::string>& answer) {
  if (answer.ok() || answer.error().code == ErrorCode::kNotFound) return {};
  return answer.error();
}

bool is_surely_hidden(const Described& sandbox) {
  const std::string file = "/proc/" + std::to_string(sandbox.process) + "/cgroup";
  const Result<std::string> groups = read_file(file);
  return groups.ok() ? !groups->contains(sandbox.id) : ::access(file.c_str(), F_OK) != 0;
}

class CriRuntime : public Runtime {
 public:
  CriRuntime(Client client, std::string owner, const std::string& folder, HiddenSandboxes hidden)
      : client_(std::move(client)),
        owner_(std::move(owner)),
        folder_(folder),
        hidden_(hidden),
        images_(client_, folder),
        rotation_([this](std::stop_token stop) { rotate_logs(stop); }) {}

  Result<RuntimeInfo> info() override {
    const auto answer = client_.runtime("Version", Writer().text(1, "v1"), {kQuestionMs});
    if (failed_with(answer, ErrorCode::kUnimplemented)) {
      return make_error(ErrorCode::kUnavailable,
                        "the container runtime at " + client_.socket() +
                            " does not serve CRI v1: use containerd 1.6 or newer, and "
                            "remove \"cri\" from its disabled_plugins");
    }
    if (!answer.ok()) return answer.error();
    const std::lock_guard lock(mutex_);
    name_ = Reader(*answer).text(2);
    return RuntimeInfo{name_, Reader(*answer).text(3)};
  }

  Result<std::vector<std::string>> handlers() override {
    COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
    std::vector<std::string> out;
    for (const auto& [name, systemd] : settings.handlers) out.push_back(name);
    return out;
  }

  Result<std::vector<ObservedContainer>> list() override {
    COX_ASSIGN_OR_RETURN(const std::string runtime, name());
    // The log folders are listed first, so the container of each folder is either still being created or in
    // the list.
    std::set<std::string> unused_logs = log_folder_names();
    {
      const std::lock_guard lock(mutex_);
      for (const std::string& folder : creating_) unused_logs.erase(folder);
    }
    COX_ASSIGN_OR_RETURN(std::vector<Described> all, sandboxes(""));
    std::erase_if(all, [this](const Described& sandbox) { return is_retired(sandbox.id); });
    COX_ASSIGN_OR_RETURN(const std::vector<Described> others, containers(""));
    std::vector<ObservedContainer> out(all.begin(), all.end());
    out.insert(out.end(), others.begin(), others.end());
    for (ObservedContainer& one : out) {
      one.runtime = runtime;
      unused_logs.erase(log_folder_name(one));
    }
    for (const std::string& unused : unused_logs) (void)remove_tree(all_logs() + "/" + unused);
    return out;
  }

  Result<ObservedContainer> inspect(const std::string& id) override {
    COX_ASSIGN_OR_RETURN(Described seen, look_at(id));
    if (is_retired(seen.id)) return make_error(ErrorCode::kNotFound, "the sandbox " + id + " was removed");
    COX_ASSIGN_OR_RETURN(seen.runtime, name());
    if (!seen.ip.empty()) {
      COX_RETURN_IF_ERROR(check_visible(seen));
      COX_RETURN_IF_ERROR(read_network_card(seen));
    }
    if (seen.sandbox) return ObservedContainer(std::move(seen));
    seen.folders.push_back(logs_of(seen));
    // The CRI does not report where the files are that a container writes, but containerd does.
    const auto mounts = client_.snapshots("Mounts", Writer().text(1, kOverlaySnapshotter).text(2, id));
    if (std::string upper = mounts.ok() ? read_upper_layer(Reader(*mounts)) : ""; !upper.empty())
      seen.folders.push_back(std::move(upper));
    return ObservedContainer(std::move(seen));
  }

  Result<void> watch(const std::function<void(const RuntimeEvent&)>& on_event,
                     std::stop_token stop) override {
    return running_.watch([this](const std::string& id) { return has_ended(id); }, on_event, stop);
  }

  Result<void> prepare_sandboxes() override {
    COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
    return images_.provide_sandbox_image(settings);
  }

  // A sandbox that has ended cannot be started again, so a new one replaces it.
  Result<std::string> run_sandbox(const SandboxSpec& spec) override {
    COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
    COX_RETURN_IF_ERROR(images_.provide_sandbox_image(settings));
    COX_ASSIGN_OR_RETURN(Placement placement, place(spec, settings));
    COX_ASSIGN_OR_RETURN(const std::vector<Described> earlier, sandboxes(spec.pod_uid));
    for (const Described& one : earlier) {
      placement.sandbox_number = std::max(placement.sandbox_number, one.sandbox_number + 1);
      if (one.attempt != spec.attempt) continue;
      if (one.state == RunState::kRunning) {
        COX_ASSIGN_OR_RETURN(const Described seen, look_at(one.id));
        if (check_sandbox(seen, settings).ok()) return one.id;
      }
      COX_RETURN_IF_ERROR(remove_sandbox(one.id));
    }
    COX_ASSIGN_OR_RETURN(const Writer request, run_sandbox_request(spec, placement));
    COX_ASSIGN_OR_RETURN(const std::string answer, client_.runtime("RunPodSandbox", request));
    COX_ASSIGN_OR_RETURN(const Described made, look_at(Reader(answer).text(1)));
    if (const auto checked = check_sandbox(made, settings); !checked.ok()) {
      (void)remove_sandbox(made.id);
      return checked.error();
    }
    running_.started(made);
    return made.id;
  }

  Result<void> stop_sandbox(const std::string& id) override {
    return ok_when_absent(client_.runtime("StopPodSandbox", about(id)));
  }

  // The runtime would remove the containers with their sandbox, but the kubelet needs them to know which ones
  // have run, and users read their logs. So such a sandbox is only retired, until its last container is
  // removed.
  Result<void> remove_sandbox(const std::string& id) override {
    const auto sandbox = status(id, /*verbose=*/false);
    if (failed_with(sandbox, ErrorCode::kNotFound)) return {};
    if (!sandbox.ok()) return sandbox.error();
    COX_RETURN_IF_ERROR(stop_sandbox(id));
    COX_ASSIGN_OR_RETURN(const std::vector<Described> inside, containers(id));
    if (inside.empty()) COX_RETURN_IF_ERROR(ok_when_absent(client_.runtime("RemovePodSandbox", about(id))));
    const std::lock_guard lock(mutex_);
    const bool was_retired = retired_.erase(id) > 0;
    if (!inside.empty()) retired_.insert(id);
    if (!was_retired) running_.removed(*sandbox);
    return {};
  }

  Result<std::string> create(const ContainerSpec& spec) override {
    COX_ASSIGN_OR_RETURN(const std::vector<Described> existing, containers(spec.sandbox_id));
    for (const Described& one : existing)
      if (one.name == spec.name && one.attempt == spec.attempt) return with_files_of(spec.image, one.id);
    COX_ASSIGN_OR_RETURN(const Placement placement, prepare_container(spec));
    COX_RETURN_IF_ERROR(user_files_.check(*this, spec.image));
    COX_ASSIGN_OR_RETURN(const Writer request, create_container_request(spec, placement));
    // The runtime reads the profile only while it creates the container.
    if (has_seccomp_profile(spec))
      COX_RETURN_IF_ERROR(write_file_atomic(placement.seccomp_file, spec.seccomp, 0600, Durability::kRemade));
    const auto answer = create_with_log_folder(spec, request);
    if (has_seccomp_profile(spec)) ::unlink(placement.seccomp_file.c_str());
    if (!answer.ok() &&
        std::ranges::any_of(spec.mounts, [](const Mount& one) { return !one.image.empty(); })) {
      return make_error(answer.error().code, answer.error().message +
                                                 " (image volumes need containerd with the snapshotter "
                                                 "overlayfs, containerd 2.1 or CRI-O 1.31)");
    }
    if (!answer.ok()) return answer.error();
    return with_files_of(spec.image, Reader(*answer).text(1));
  }

  Result<void> start(const std::string& id) override {
    COX_ASSIGN_OR_RETURN(const Described made, status(id, /*verbose=*/true));
    if (made.state != RunState::kRunning) {
      ::mkdir(logs_of(made).c_str(), 0700);  // the runtime reports it if the folder is missing
      // CRI-O has already created the process, which waits until the container is started.
      const auto waiting = static_cast<pid_t>(made.process);
      COX_RETURN_IF_ERROR(in_container(waiting, id)
                              ? ensure_limits(waiting, id, made.pids_limit, made.user_limit)
                              : prepare_process_limit(id, made.pids_limit));
      prepare_socket_limit(id);
      const auto answer = client_.runtime("StartContainer", about(id));
      // Without the kill, the runtime would keep waiting for the container to start.
      if (failed_with(answer, ErrorCode::kDeadlineExceeded)) end_container(id);
      if (!answer.ok()) return answer.error();
      running_.started(made);
    }
    COX_ASSIGN_OR_RETURN(const Described seen, look_at(id));
    if (seen.process == 0) return {};
    const auto process = static_cast<pid_t>(seen.process);
    const auto limited = ensure_limits(process, id, seen.pids_limit, seen.user_limit);
    if (limited.ok() || !in_container(process, id)) return {};  // the container may have exited meanwhile
    (void)kill(id);
    return limited;
  }

  // containerd 1.6 supports only the image's stop signal, so the kubelet sends other signals itself, if it
  // sees the process.
  Result<void> stop(const std::string& id) override {
    const auto seen = look_at(id);
    if (failed_with(seen, ErrorCode::kNotFound)) return {};
    if (!seen.ok()) return seen.error();
    if (seen->state != RunState::kRunning) return {};
    const std::optional<int> signal = signal_number(seen->stop_signal);
    if (!signal || seen->process == 0) return stop_aside(id);
    if (running_.send_signal(id, *signal) || !running_.has_process(id)) return {};
    return make_error(ErrorCode::kIo,
                      "the kubelet may not send " + seen->stop_signal + " to container " + id);
  }

  Result<void> kill(const std::string& id) override {
    const auto answer = client_.runtime("StopContainer", about(id), {kKillMs});
    if (failed_with(answer, ErrorCode::kDeadlineExceeded) && end_container(id)) return {};
    return ok_when_absent(answer);
  }

  Result<void> remove(const std::string& id) override {
    const auto seen = status(id, /*verbose=*/false);
    if (failed_with(seen, ErrorCode::kNotFound)) return {};
    if (!seen.ok()) return seen.error();
    if (seen->state == RunState::kRunning) COX_RETURN_IF_ERROR(kill(id));
    // The runtime does not remove a container whose start hangs.
    if (seen->state == RunState::kCreated) end_container(id);
    COX_RETURN_IF_ERROR(ok_when_absent(client_.runtime("RemoveContainer", about(id))));
    running_.removed(*seen);
    remove_prepared_limit(id);
    remove_socket_limit(id);
    (void)remove_tree(logs_of(*seen));  // list() retries after a failure
    if (!is_retired(seen->sandbox_id) || remove_sandbox(seen->sandbox_id).ok()) return {};
    const std::lock_guard lock(mutex_);
    retired_.erase(seen->sandbox_id);  // lists the sandbox again, so that the kubelet retries its removal
    return {};
  }

  // The kernel would OOM-kill a container that uses more than its new limit.
  Result<void> resize(const std::string& id, const ContainerSize& size) override {
    const Writer resources = resources_message(size);
    if (const std::int64_t limit = Reader(resources.bytes()).number(4); limit > 0) {
      COX_ASSIGN_OR_RETURN(const std::string stats,
                           client_.runtime("ContainerStats", about(id), {kQuestionMs}));
      if (const std::int64_t used = Reader(stats).child(1).child(3).child(4).number(1); used > limit) {
        return make_error(ErrorCode::kResourceExhausted,
                          "attempting to set the memory limit (" + std::to_string(limit) +
                              ") below current usage (" + std::to_string(used) + ")");
      }
    }
    COX_RETURN_IF_ERROR(
        client_.runtime("UpdateContainerResources", about(id).child(2, resources), {kKillMs}));
    return {};
  }

  Result<RuntimeUsage> usage(const std::string& id) override {
    COX_ASSIGN_OR_RETURN(const std::string answer, client_.runtime("ContainerStats", about(id), {kUsageMs}));
    const Reader stats = Reader(answer).child(1);
    if (!stats.has(2) || !stats.has(3)) return Runtime::usage(id);
    // A virtual machine reports these numbers itself, so its pod may have chosen them.
    return RuntimeUsage{
        std::clamp<std::int64_t>(stats.child(2).child(2).number(1), 0, std::int64_t{1} << 62),
        std::clamp<std::int64_t>(stats.child(3).child(2).number(1), 0, std::int64_t{1} << 50)};
  }

  Result<void> limit_own_files(const ObservedContainer& running) override {
    return kubelet::limit_own_files(static_cast<pid_t>(running.process));
  }

  Result<void> limit_shared_files(const ObservedContainer& sandbox) override {
    COX_ASSIGN_OR_RETURN(const std::string runtime, name());
    return kubelet::limit_shared_files("/" + sandbox.id + (runtime == "cri-o" ? "/userdata/shm" : "/shm"));
  }

  // The runtime counts whole seconds, but it also kills the command when the call ends.
  Result<ExecResult> exec(const std::string& id, const std::vector<std::string>& command,
                          std::int64_t timeout_ms, std::stop_token stop) override {
    const Writer request = about(id).texts(2, command).number(3, timeout_ms / 1000 + 1);
    const auto answer =
        client_.runtime("ExecSync", request, {std::max<std::int64_t>(timeout_ms, 1), kMostOutputBytes, stop});
    if (!answer.ok()) return command_error(id, answer.error());
    const Reader ran(*answer);
    ExecResult out{static_cast<int>(ran.number(3)), ""};
    for (const std::uint32_t stream : {1u, 2u})
      out.output += ran.child(stream).bytes().substr(0, kKeptOutputBytes - out.output.size());
    return out;
  }

  Result<int> exec(const std::string& id, const std::vector<std::string>& command,
                   ProcessStreams& client) override {
    const ProcessStreams::Wanted asked = streams_for(client, client.wanted().terminal);
    Writer request = about(id).texts(2, command);
    request.number(3, asked.terminal).number(4, asked.input).number(5, asked.output).number(6, asked.errors);
    const auto answer = client_.runtime("Exec", request, {kQuestionMs});
    if (!answer.ok()) return command_error(id, answer.error());
    return pass_streams(Reader(*answer).text(1), asked, client);
  }

  Result<void> attach(const std::string& id, ProcessStreams& client) override {
    COX_ASSIGN_OR_RETURN(const Described seen, status(id, /*verbose=*/false));
    const ProcessStreams::Wanted asked = streams_for(client, seen.terminal);
    Writer request = about(id);
    request.number(2, asked.input).number(3, asked.terminal).number(4, asked.output).number(5, asked.errors);
    COX_ASSIGN_OR_RETURN(const std::string answer, client_.runtime("Attach", request, {kQuestionMs}));
    COX_RETURN_IF_ERROR(pass_streams(Reader(answer).text(1), asked, client));
    return {};
  }

  Result<void> logs(const std::string& id, const LogOptions& options,
                    const std::function<bool(std::string_view)>& sink, std::stop_token stop) override {
    COX_ASSIGN_OR_RETURN(const Described seen, look_at(id));
    const auto runs = [&] { return running_.has_process(id) || !has_ended(id).value_or(true); };
    return read_log(log_turns_, seen.pod_namespace, logs_of(seen), options, runs, sink, stop);
  }

  Result<std::optional<ImageInfo>> find_image(const std::string& reference) override {
    COX_ASSIGN_OR_RETURN(const auto image, images_.find(reference));
    return std::optional<ImageInfo>(image);
  }
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override {
    return images_.pull(reference, credentials, stop);
  }
  Result<std::vector<ImageInfo>> images() override { return images_.list(); }
  Result<void> mount_image(const std::string& reference, const std::string& folder) override {
    return images_.mount(reference, folder);
  }
  bool has_own_image_volumes() const override { return true; }
  Result<std::string> image_folder() override { return images_.folder(); }

 private:
  struct Stopping {
    std::atomic<bool> done = false;
    std::jthread call;
  };

  std::string all_logs() const { return folder_ + "/logs"; }
  std::string logs_of(const ContainerRecord& container) const {
    return all_logs() + "/" + log_folder_name(container);
  }

  std::set<std::string> log_folder_names() const {
    std::set<std::string> out;
    std::error_code error;
    for (std::filesystem::directory_iterator one(all_logs(), error), end; !error && one != end;
         one.increment(error))
      out.insert(one->path().filename());
    return out;
  }

  Result<std::string> name() {
    if (const std::lock_guard lock(mutex_); !name_.empty()) return name_;
    COX_ASSIGN_OR_RETURN(const RuntimeInfo runtime, info());
    return runtime.name;
  }

  bool is_retired(const std::string& sandbox) {
    const std::lock_guard lock(mutex_);
    return retired_.contains(sandbox);
  }

  // Lists the sandboxes of one pod; "": of all pods.
  Result<std::vector<Described>> sandboxes(const std::string& pod_uid) const {
    TextMap labels{{kOwnerLabel, owner_}};
    if (!pod_uid.empty()) labels[kPodUidLabel] = pod_uid;
    COX_ASSIGN_OR_RETURN(const std::string answer,
                         client_.runtime("ListPodSandbox", Writer().child(1, Writer().map(3, labels))));
    return read_sandbox_list(Reader(answer));
  }

  // Lists the containers of one sandbox; "": of all sandboxes.
  Result<std::vector<Described>> containers(const std::string& sandbox) const {
    const Writer filter = Writer().text(3, sandbox).map(4, {{kOwnerLabel, owner_}});
    COX_ASSIGN_OR_RETURN(const std::string answer,
                         client_.runtime("ListContainers", Writer().child(1, filter)));
    return read_container_list(Reader(answer));
  }

  // Returns the status of a container or a sandbox. Runtimes also find them by an id prefix.
  Result<Described> status(const std::string& id, bool verbose) const {
    const Writer request = about(id).number(2, verbose);
    auto answer = client_.runtime("ContainerStatus", request, {kQuestionMs});
    const bool sandbox = failed_with(answer, ErrorCode::kNotFound);
    if (sandbox) answer = client_.runtime("PodSandboxStatus", request, {kQuestionMs});
    if (!answer.ok()) return answer.error();
    Described out = sandbox ? read_sandbox_status(Reader(*answer)) : read_container_status(Reader(*answer));
    if (out.id == id && out.owner == owner_) return out;
    return make_error(ErrorCode::kNotFound, "container " + id + " was not made by the kubelet");
  }

  // Returns the status, including the process, and tracks that process from now on.
  Result<Described> look_at(const std::string& id) {
    COX_ASSIGN_OR_RETURN(Described seen, status(id, /*verbose=*/true));
    if (seen.lost) {  // a lost container must not run alongside its replacement
      COX_RETURN_IF_ERROR(kill(id));
      COX_ASSIGN_OR_RETURN(seen, status(id, /*verbose=*/true));
    }
    if (seen.state == RunState::kRunning) {
      if (running_.follow(seen, seen.sandbox ? "" : logs_of(seen))) return seen;
      // The process may only seem invisible because the kubelet has run out of file descriptors. Fail in that
      // case, so that the sandbox does not run unprotected.
      if (seen.sandbox && hidden_ == HiddenSandboxes::kAllowed && !is_surely_hidden(seen))
        return make_error(ErrorCode::kIo, "cannot open the process of the sandbox " + id);
    }
    seen.process = 0;
    return seen;
  }

  Result<void> check_visible(const Described& sandbox) const {
    if (sandbox.state != RunState::kRunning || sandbox.process != 0 || hidden_ == HiddenSandboxes::kAllowed)
      return {};
    return make_error(
        ErrorCode::kIo,
        "the kubelet does not see the process of the sandbox, so it cannot limit the pod: run it beside "
        "the container runtime (CRI-O needs drop_infra_ctr = false), or give it --allow-hidden-sandboxes");
  }

  Result<void> check_sandbox(const Described& sandbox, const Settings& settings) const {
    const std::string& image = settings.sandbox_image.empty() ? sandbox.image : settings.sandbox_image;
    if (!image.empty()) COX_RETURN_IF_ERROR(images_.check_files_of(sandbox.id, image));
    return check_visible(sandbox);
  }

  Result<bool> has_ended(const std::string& id) const {
    const auto seen = status(id, /*verbose=*/false);
    if (failed_with(seen, ErrorCode::kNotFound)) return true;
    if (!seen.ok()) return seen.error();
    return seen->state != RunState::kRunning;
  }

  Result<Placement> place(const ContainerRecord& record, const Settings& settings) const {
    Placement out{owner_, all_logs()};
    out.unified_groups = has_unified_groups();
    const bool chosen = !record.runtime_handler.empty();
    const auto handler = settings.handlers.find(chosen ? record.runtime_handler : settings.default_handler);
    if (chosen && handler == settings.handlers.end())
      return make_error(ErrorCode::kInvalidArgument,
                        "the container runtime has no handler \"" + record.runtime_handler + "\"");
    out.systemd = handler != settings.handlers.end() && handler->second;
    if (!settings.default_handler.empty()) return out;
    // Runtimes other than containerd have one driver for all handlers, and 0 means systemd.
    const auto answer = client_.runtime("RuntimeConfig", {}, {kQuestionMs});
    if (!answer.ok() && answer.error().code != ErrorCode::kUnimplemented) return answer.error();
    out.systemd = answer.ok() && Reader(*answer).has(1) && Reader(*answer).child(1).number(1) == 0;
    return out;
  }

  // CRI-O opens the log when it creates a container, and containerd when it starts it.
  Result<std::string> create_with_log_folder(const ContainerSpec& spec, const Writer& request) {
    std::unique_lock lock(mutex_);
    creating_.insert(log_folder_name(spec));
    lock.unlock();
    ::mkdir(logs_of(spec).c_str(), 0700);
    Result<std::string> answer = client_.runtime("CreateContainer", request);
    lock.lock();
    creating_.erase(log_folder_name(spec));
    return answer;
  }

  // Returns `id` if the container has the files of `image`. Otherwise removes the container and fails.
  Result<std::string> with_files_of(const std::string& image, const std::string& id) {
    const Result<void> checked = images_.check_files_of(id, image);
    if (checked.ok()) return id;
    (void)remove(id);
    return checked.error();
  }

  // Refuses settings that the runtime would ignore, and sets the limits that come from the sandbox.
  Result<Placement> prepare_container(const ContainerSpec& spec) {
    COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
    COX_ASSIGN_OR_RETURN(Placement out, place(spec, settings));
    COX_ASSIGN_OR_RETURN(const Described sandbox, look_at(spec.sandbox_id));
    if (sandbox.state != RunState::kRunning)
      return make_error(ErrorCode::kConflict, "the pod's sandbox is not running");
    COX_RETURN_IF_ERROR(check_visible(sandbox));
    if (spec.runtime_handler != sandbox.runtime_handler)
      return make_error(ErrorCode::kInvalidArgument,
                        "a container must use the same runtime handler as its sandbox");
    if (!spec.selinux.empty() && settings.ignores_selinux && ::access("/sys/fs/selinux/enforce", F_OK) == 0)
      return make_error(
          ErrorCode::kInvalidArgument,
          "containerd would ignore the seLinuxOptions: set enable_selinux in its configuration");
    COX_ASSIGN_OR_RETURN(const auto image, images_.find(spec.image));
    if (!image) return make_error(ErrorCode::kNotFound, "the image " + spec.image + " is not on this node");
    COX_RETURN_IF_ERROR(check_description(*image));
    const auto process = static_cast<pid_t>(sandbox.process);
    COX_RETURN_IF_ERROR(limit_shim(process, spec.user_limit));
    if (spec.namespaces.processes == Namespaces::Processes::kPod)
      COX_RETURN_IF_ERROR(limit_sandbox(process, sandbox.id));
    out.sandbox_number = sandbox.sandbox_number;
    out.hostname = sandbox.hostname;
    out.image_user = image->user;
    out.seccomp_file = folder_ + "/" + log_folder_name(spec) + ".seccomp";
    return out;
  }

  // The runtime answers only when the container has ended, and a call that is cancelled early may not send
  // the signal. So a thread waits for the answer.
  Result<void> stop_aside(const std::string& id) {
    const std::lock_guard lock(mutex_);
    std::erase_if(stopping_, [](const auto& one) { return one.second.done.load(); });
    const auto [entry, is_new] = stopping_.try_emplace(id);
    if (!is_new) return {};
    try {
      entry->second.call = std::jthread([this, id, &done = entry->second.done](std::stop_token stop) {
        const CallLimits limits{.timeout_ms = kEndlessGraceS * 1000, .stop = stop};
        (void)client_.runtime("StopContainer", about(id).number(2, kEndlessGraceS), limits);
        done = true;
      });
    } catch (const std::system_error&) {
      stopping_.erase(entry);
      return make_error(ErrorCode::kResourceExhausted, "this process cannot start more threads");
    }
    return {};
  }

  Error command_error(const std::string& id, const Error& error) const {
    if (error.code == ErrorCode::kResourceExhausted)
      return make_error(error.code, "the command has written more than 4 MiB: reduce its output");
    if (error.code != ErrorCode::kIo || !has_ended(id).value_or(false)) return error;
    return make_error(ErrorCode::kConflict, "container " + id + " is not running");
  }

  // With a terminal, stderr is merged into stdout.
  static ProcessStreams::Wanted streams_for(const ProcessStreams& client, bool terminal) {
    const ProcessStreams::Wanted& wanted = client.wanted();
    return {wanted.input, wanted.output, wanted.errors && !terminal, terminal};
  }

  void rotate_logs(const std::stop_token& stop) {
    while (sleep_for_ms(kRotateMs, stop)) {
      for (const auto& [id, folder] : running_.log_folders()) {
        if (!rotate_log(folder)) continue;
        ::mkdir(folder.c_str(), 0700);  // the folder may have been deleted
        // If this call fails, the next round finds the file still missing and tries again.
        (void)client_.runtime("ReopenContainerLog", about(id), {.timeout_ms = kQuestionMs, .stop = stop});
      }
    }
  }

  const Client client_;
  const std::string owner_, folder_;
  const HiddenSandboxes hidden_;
  Images images_;
  Running running_;
  LogTurns log_turns_;
  UserFiles user_files_;
  std::mutex mutex_;
  std::string name_;                // RuntimeInfo::name; guarded by mutex_
  std::set<std::string> retired_;   // see remove_sandbox(); guarded by mutex_
  std::set<std::string> creating_;  // log folders that have no container yet; guarded by mutex_
  // These have threads, which use the members above.
  std::map<std::string, Stopping> stopping_;  // by the id of the container; guarded by mutex_
  std::jthread rotation_;
};

}  // namespace
}  // namespace cri

Result<std::unique_ptr<Runtime>> make_cri_runtime(const std::string& endpoint, const std::string& owner,
                                                  const std::string& folder, HiddenSandboxes hidden) {
  COX_ASSIGN_OR_RETURN(cri::Client client, cri::Client::make(endpoint));
  std::error_code error;
  std::filesystem::create_directories(folder + "/logs", error);
  if (!error) std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
  if (error) return make_error(ErrorCode::kIo, "cannot make " + folder + ": " + error.message());
  return std::unique_ptr<Runtime>(
      std::make_unique<cri::CriRuntime>(std::move(client), owner, folder, hidden));
}

}  // namespace coxswain::kubelet
