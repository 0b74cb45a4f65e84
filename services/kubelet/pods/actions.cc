#include "services/kubelet/pods/actions.h"

#include <sys/utsname.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/image_volumes.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/rest.h"
#include "services/kubelet/pods/images.h"
#include "services/kubelet/pods/log_keeper.h"
#include "services/kubelet/runtime/host/start_limits.h"
#include "services/kubelet/volumes/volume_files.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRetryMs = 10'000;
constexpr std::int64_t kShortRetryMs = 1'000;
constexpr std::int64_t kMostRemovalPauseMs = 60'000;
constexpr std::int64_t kMostVolumesRestMs = 60'000;
constexpr std::int64_t kMostRetryMs = 300'000;
constexpr std::size_t kHooksAtOnce = 8;             // the limit per pod
constexpr std::int64_t kHookTimeoutMs = 3'600'000;  // upstream has no limit
constexpr std::size_t kMessageBytes = 4096;         // the size limit of a termination message
constexpr std::size_t kLogMessageBytes = 2048;
constexpr std::int64_t kMessageTimeoutMs = 10'000;  // the pod waits meanwhile
constexpr std::size_t kMostSeccompBytes = 256 << 10;

// Finds a container by name, including ephemeral ones. Null: the pod has none of this name.
std::shared_ptr<const v1::Container> container_named(const std::shared_ptr<const v1::Pod>& pod,
                                                     const std::string& name) {
  if (const v1::Container* found = find_container(*pod, name)) return {pod, found};
  const v1::EphemeralContainer* ephemeral = find_ephemeral(*pod, name);
  return ephemeral ? std::make_shared<const v1::Container>(as_container(*ephemeral)) : nullptr;
}

Result<std::string> hostname_inside(const v1::Pod& pod, const std::string& cluster_domain) {
  if (!pod.spec.hostNetwork) return kernel_hostname(pod, cluster_domain);
  utsname node{};
  ::uname(&node);
  return std::string(node.nodename);
}

// Returns the container whose PID namespace an ephemeral container joins, or "" if it has no target.
Result<std::string> target_of(const v1::Pod& pod, const ObservedPod& observed, const std::string& container) {
  const v1::EphemeralContainer* ephemeral = find_ephemeral(pod, container);
  if (!ephemeral || ephemeral->targetContainerName.empty()) return std::string();
  const ObservedContainer* target = observed.latest(ephemeral->targetContainerName);
  if (target && target->state == RunState::kRunning) return target->id;
  return make_error(ErrorCode::kNotFound, "unable to find target container " +
                                              ephemeral->targetContainerName + ": it is not running");
}

// The pause before a failed action is retried. It grows with the duration of the attempt, because a pod may
// name thousands of objects. A change of such an object causes a retry at once.
std::int64_t pause_ms(std::int64_t took_ms) { return std::max(kRetryMs, rest_ms(took_ms, kMostRetryMs)); }

// The back-off after a sandbox has failed to start. A pod can make every attempt fail, and the pod's resource
// limits do not cover the runtime's work on these attempts.
std::int64_t sandbox_pause_ms(int failures) {
  constexpr int kWithoutBackoff = 3, kMostDoublings = 5;
  return std::min(kRetryMs << std::clamp(failures - kWithoutBackoff, 0, kMostDoublings), kMostRetryMs);
}

}  // namespace

PodActions::PodActions(const Parts& parts)
    : runtime_(parts.runtime),
      pod_api_(parts.pod_api),
      volumes_(parts.volumes),
      options_(parts.options),
      entries_(parts.entries),
      health_(parts.health),
      room_(parts.room),
      statuses_(parts.statuses),
      prober_(parts.prober),
      logs_(parts.logs),
      images_(
          std::make_unique<PodImages>(runtime_, pod_api_, entries_, health_, parts.pulls, *options_.clock)),
      hooks_(kHooksAtOnce) {}

PodActions::~PodActions() = default;

void PodActions::stop() {
  hooks_.stop();
  images_->stop();
}

void PodActions::forget(const std::string& pod_uid) {
  hooks_.end(pod_uid);
  images_->forget(pod_uid);
}

bool PodActions::busy(const std::string& pod_uid) { return hooks_.busy(pod_uid) || images_->busy(pod_uid); }

void PodActions::end_pulls(PodEntry& entry) { images_->end_pulls(entry); }

bool PodActions::set_network_ready(bool ready, const std::string& why_not) {
  const std::lock_guard lock(mutex_);
  network_message_ = why_not;
  return std::exchange(network_ready_, ready) != ready;
}

bool PodActions::execute(PodEntry& entry, const Action& action) {
  switch (action.kind) {
    case ActionKind::kPrepareVolumes:
      return prepare_volumes(entry);
    case ActionKind::kCreateSandbox:
      return create_sandbox(entry, action);
    case ActionKind::kEnsureImage:
      return ensure_image(entry, action);
    case ActionKind::kStartContainer:
      return start_container(entry, action);
    case ActionKind::kResizeContainer:
      return resize_container(entry, action);
    case ActionKind::kBeginKill:
      return begin_kill(entry, action);
    case ActionKind::kSendTerm:
      return send_term(entry, action.id);
    case ActionKind::kSendKill:
      return send_kill(entry, action.id);
    case ActionKind::kStopSandbox: {
      if (const auto stopped = runtime_.stop_sandbox(action.id); !stopped.ok()) {
        health_.failed(stopped.error());
        entries_.queue().add_after(entry.pod->metadata.uid, kRetryMs);
      }
      return false;  // a runtime event will report the exit
    }
    case ActionKind::kRemoveContainer:
      return remove_container(entry, action);
    case ActionKind::kRemoveEmptyDirs: {
      // The pod has finished and its resources on the node are already released, so its hooks and pulls must
      // stop.
      hooks_.end(entry.pod->metadata.uid);
      end_pulls(entry);
      pod_api_.unwatch_references(entry.pod->metadata.uid);
      auto gone = volumes_.remove_volumes(*entry.pod);
      if (!gone.ok()) log_warning(gone.error().message);
      entry.memory.empty_dirs_removed = true;  // any leftover files are removed with the pod
      return true;
    }
    case ActionKind::kTearDownVolumes: {
      auto gone = volumes_.tear_down(entry.pod->metadata.uid);
      if (!gone.ok()) log_warning(gone.error().message);
      entry.memory.folder_removed = true;
      return true;
    }
    case ActionKind::kDeleteObject:
      return delete_object(entry);
  }
  return false;
}

// Schedules the next read of the tokens after a tenth of their lifetime, because TokenSource replaces them
// before they expire.
void PodActions::look_at_tokens_later(PodEntry& entry, std::int64_t now) {
  const std::int64_t pause_ms = token_seconds(*entry.pod) * 1000 / 10;
  entry.tokens_until_ms = pause_ms == 0 ? 0 : now + pause_ms;
  if (pause_ms != 0) entries_.queue().add_after(entry.pod->metadata.uid, pause_ms);
}

// A small change of a label or a ConfigMap can make the kubelet read and compare all files of a pod. So this
// work is limited to a small part of one CPU. Meanwhile the pod keeps its old files.
bool PodActions::prepare_volumes(PodEntry& entry) {
  constexpr int kQuickRetries = 4;  // a pod is often created a moment before its ConfigMaps
  const std::int64_t began = system_clock().now_ms();
  const bool rests = began < entry.volumes_rest_until_ms;
  if (rests && (entry.observed.any_running() || entry.volumes_are_usable)) {
    if (!entry.volumes_are_old)
      entries_.queue().add_after(entry.pod->metadata.uid, entry.volumes_rest_until_ms - began);
    entry.volumes_are_old = entry.memory.volumes_ready = true;
    return true;
  }
  if (rests && entry.volume_failures > kQuickRetries) {
    entries_.queue().add_after(entry.pod->metadata.uid, entry.volumes_rest_until_ms - began);
    return false;
  }
  entry.volumes_are_old = false;
  auto made = volumes_.prepare(*entry.pod, facts(entry), pod_api_.objects());
  const std::int64_t ended = system_clock().now_ms();
  entry.volumes_rest_until_ms = ended + rest_ms(ended - began, kMostVolumesRestMs);
  entry.volumes_are_usable = made.ok();
  entry.volume_failures = made.ok() ? 0 : entry.volume_failures + 1;
  if (made.ok()) {
    entry.memory.volumes_ready = true;
    entry.memory.volumes = {};
    look_at_tokens_later(entry, ended);
    return true;
  }
  pod_api_.event(*entry.pod, "", true, "FailedMount", made.error().message);
  // A running pod keeps its files when an object that it refers to is deleted.
  if (entry.observed.any_running()) {
    entry.memory.volumes_ready = true;
    look_at_tokens_later(entry, ended);
    return true;
  }
  entry.memory.volumes = {ImageStep::kUnknown, "FailedMount", made.error().message,
                          now_ms() + pause_ms(ended - began)};
  return true;
}

// The handler is looked up once per sandbox, and all of its containers use that one.
Result<std::string> PodActions::runtime_handler(const v1::Pod& pod) {
  const std::string name = pod.spec.runtimeClassName.value_or("");
  if (name.empty()) return std::string();
  const std::optional<std::string> handler = pod_api_.objects().runtime_handler(name);
  if (!handler) return make_error(ErrorCode::kNotFound, "RuntimeClass \"" + name + "\" not found");
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> known, runtime_.handlers());
  if (std::ranges::contains(known, *handler)) return *handler;
  return make_error(
      ErrorCode::kInvalidArgument,
      "the container runtime of this node has no handler \"" + *handler + "\" (RuntimeClass \"" + name +
          "\"), only " + join(known, ", ") +
          ": add it to the configuration of the runtime, or let the RuntimeClass choose the nodes "
          "that have it (scheduling.nodeSelector)");
}

bool PodActions::create_sandbox(PodEntry& entry, const Action& action) {
  Error problem;
  if (!entry.pod->spec.hostNetwork) {
    const std::lock_guard lock(mutex_);
    // A kubelet that has just started has no failure to report. set_network_ready() wakes the pod.
    if (!network_ready_.has_value()) return false;
    if (!*network_ready_)
      problem = make_error(ErrorCode::kUnavailable, "the pod network is not ready: " + network_message_);
  }
  // An event tells users why all containers of a pod have restarted, for example after a reboot.
  if (!action.message.empty()) pod_api_.event(*entry.pod, "", false, "SandboxChanged", action.message);
  const auto make = [&]() -> Result<ObservedContainer> {
    if (!problem.message.empty()) return problem;
    if (const char* missing = missing_feature(*entry.pod))
      return make_error(ErrorCode::kUnimplemented, missing);
    SandboxSpec spec = sandbox_spec(*entry.pod, action.attempt, options_.node);
    if (!spec.hostname.empty()) {
      COX_ASSIGN_OR_RETURN(spec.hostname, kernel_hostname(*entry.pod, options_.dns.cluster_domain));
    }
    COX_ASSIGN_OR_RETURN(spec.runtime_handler, runtime_handler(*entry.pod));
    COX_RETURN_IF_ERROR(check_size(program_size(spec)));
    entry.programs[spec.name] = program_size(spec);
    const Result<std::string> id = runtime_.run_sandbox(spec);
    if (id.ok()) return inspect(*id);
    const ErrorCode code = id.error().code;  // a stopped or busy runtime is not the fault of the pod
    if (code != ErrorCode::kUnavailable && code != ErrorCode::kResourceExhausted &&
        code != ErrorCode::kDeadlineExceeded)
      ++entry.sandbox_failures;
    return id.error();
  };
  auto made = make();
  if (made.ok()) {
    entry.memory.sandbox = {};
    entry.sandbox_failures = 0;
    entry.address_wait_ends_ms.reset();
    observe(entry, *std::move(made));
    entry.memory.volumes_ready = entry.volumes_are_usable = false;  // the downward API may show the address
    return true;
  }
  if (problem.message.empty()) health_.failed(made.error());  // otherwise the runtime was not asked
  pod_api_.event(*entry.pod, "", true, "FailedCreatePodSandBox",
                 "Failed to create pod sandbox: " + made.error().message);
  entry.memory.sandbox = {
      ImageStep::kUnknown, "FailedCreatePodSandBox", made.error().message,
      now_ms() + (problem.message.empty() ? sandbox_pause_ms(entry.sandbox_failures) : kShortRetryMs * 5)};
  return true;
}

bool PodActions::ensure_image(PodEntry& entry, const Action& action) {
  if (const auto volume = image_volume_as_container(*entry.pod, action.container)) {
    images_->ensure(entry, *volume);
    return true;
  }
  const std::shared_ptr<const v1::Container> c = container_named(entry.pod, action.container);
  if (!c) return false;
  images_->ensure(entry, *c);
  return true;
}

// A mounted volume keeps its files for the life of the pod, even if the tag moves to another image.
Result<std::map<std::string, std::string>> PodActions::mount_images(PodEntry& entry,
                                                                    const std::string& container) {
  std::map<std::string, std::string> left;
  for (const v1::Volume* volume : image_volumes(*entry.pod, container)) {
    const std::string folder = volumes_.volume_dir(entry.pod->metadata.uid, volume->name);
    if (is_mount_point(folder)) continue;
    const auto mounted = runtime_.mount_image(entry.image_ids[image_note_name(*volume)], folder);
    if (mounted.ok()) continue;
    if (mounted.error().code == ErrorCode::kUnimplemented && runtime_.has_own_image_volumes()) {
      left[volume->name] = entry.image_ids[image_note_name(*volume)];
      continue;
    }
    // The image was removed after its pull.
    if (mounted.error().code == ErrorCode::kNotFound) entry.memory.notes.erase(image_note_name(*volume));
    return make_error(mounted.error().code,
                      "cannot mount the image volume \"" + volume->name + "\": " + mounted.error().message);
  }
  return left;
}

// Reads a Localhost seccomp profile, which the node's administrator provides.
Result<std::string> PodActions::seccomp_profile(const std::string& file) const {
  const std::vector<std::string> parts = split(file, '/');
  if (file.empty() || std::ranges::contains(parts, ".."))
    return make_error(ErrorCode::kInvalidArgument,
                      "\"" + file + "\" cannot be the file of a seccomp profile");
  COX_ASSIGN_OR_RETURN(std::string text,
                       read_file_at_once(options_.seccomp_dir + "/" + file, kMostSeccompBytes + 1));
  if (!trim(text).empty() && text.size() <= kMostSeccompBytes) return text;
  return make_error(ErrorCode::kInvalidArgument, "the seccomp profile " + options_.seccomp_dir + "/" + file +
                                                     " is empty or has more than " +
                                                     std::to_string(kMostSeccompBytes >> 10) + " KiB");
}

Result<ContainerSpec> PodActions::make_spec(PodEntry& entry, const v1::Container& c, const Action& action) {
  const auto* sandbox = entry.observed.sandbox();
  ContainerRequest request{*entry.pod, c};
  request.attempt = action.attempt;
  request.backoff_ms = action.backoff_ms;
  request.round = action.round;
  request.sandbox_id = sandbox->id;
  request.runtime_handler = sandbox->runtime_handler;
  request.node = options_.node;
  COX_ASSIGN_OR_RETURN(request.target_id, target_of(*entry.pod, entry.observed, c.name));
  request.image_digest = entry.memory.notes[c.name].image_digest;
  COX_ASSIGN_OR_RETURN(const std::string hostname, hostname_inside(*entry.pod, options_.dns.cluster_domain));
  COX_RETURN_IF_ERROR(
      volumes_.write_etc_files(entry.pod->metadata.uid,
                               hosts_file(*entry.pod, facts(entry).pod_ip, options_.dns.cluster_domain,
                                          read_file("/etc/hosts").value_or("")),
                               resolv_conf(*entry.pod, options_.dns), hostname + "\n"));
  ObjectSource objects = pod_api_.objects();
  objects.env_file = [&](const v1::FileKeySelector& file) {
    return volumes_.read_env_file(*entry.pod, file);
  };
  COX_ASSIGN_OR_RETURN(request.environment, make_environment(*entry.pod, c, facts(entry), objects));
  COX_ASSIGN_OR_RETURN(const auto unmounted_images, mount_images(entry, c.name));
  COX_ASSIGN_OR_RETURN(request.mounts, volumes_.mounts(*entry.pod, c, request.environment));
  COX_RETURN_IF_ERROR(leave_images_to_runtime(c, unmounted_images, request.mounts));
  COX_ASSIGN_OR_RETURN(request.termination_message_path,
                       volumes_.termination_file(entry.pod->metadata.uid, c.name, action.attempt));
  if (const auto file = seccomp_file(*entry.pod, c)) {
    COX_ASSIGN_OR_RETURN(request.seccomp_profile, seccomp_profile(*file));
  }
  COX_ASSIGN_OR_RETURN(const auto image, runtime_.find_image(entry.image_ids[c.name]));
  if (image) request.image_user = image->user;
  ProgramSize own = image ? program_size(image->env, image->command) : ProgramSize{};
  if (image) own.add(program_size(image->other_settings, {}));
  request.other_programs = own;
  entry.programs.erase(c.name);
  for (const auto& [name, size] : entry.programs) request.other_programs.add(size);
  COX_ASSIGN_OR_RETURN(ContainerSpec spec, container_spec(request));
  if (image) COX_RETURN_IF_ERROR(runtime_.check_container(spec, *image));
  spec.image = entry.image_ids[c.name];
  own.add(program_size(spec));
  entry.programs[c.name] = own;
  return spec;
}

bool PodActions::start_container(PodEntry& entry, const Action& action) {
  const std::shared_ptr<const v1::Container> c = container_named(entry.pod, action.container);
  if (!c) return false;
  std::string id = action.id;
  if (id.empty()) {
    const std::int64_t began = system_clock().now_ms();
    auto spec = make_spec(entry, *c, action);
    if (!spec.ok()) {
      volumes_.release_sub_paths(entry.pod->metadata.uid, c->name);
      health_.failed(spec.error());
      pod_api_.event(*entry.pod, c->name, true, "Failed", "Error: " + spec.error().message);
      // The pauses of a pod's containers add up, because their costs do.
      const std::int64_t rest = rest_ms(system_clock().now_ms() - began, kMostRetryMs);
      entry.rests_until_ms =
          std::min(std::max(entry.rests_until_ms, now_ms()) + rest, now_ms() + 4 * kMostRetryMs);
      entry.start_failed(c->name, "CreateContainerConfigError", spec.error().message,
                         std::max(entry.rests_until_ms, now_ms() + kRetryMs));
      entry.memory.notes[c->name].image = ImageStep::kUnknown;  // the image may be rebuilt meanwhile
      return true;
    }
    auto made = runtime_.create(*spec);
    if (!made.ok()) {
      volumes_.release_sub_paths(entry.pod->metadata.uid, c->name);
      health_.failed(made.error());
      pod_api_.event(*entry.pod, c->name, true, "Failed", "Error: " + made.error().message);
      entry.start_failed(c->name, "CreateContainerError", made.error().message, now_ms() + kRetryMs);
      entry.memory.notes[c->name].image = ImageStep::kUnknown;
      return true;
    }
    id = *made;
    pod_api_.event(*entry.pod, c->name, false, "Created", "Created container: " + c->name);
  }
  auto started = start_within_limits(runtime_, id, resource_settings(*entry.pod, *c, options_.node));
  auto seen = inspect(id);
  if (!seen.ok()) {
    health_.failed(seen.error());
    entry.start_failed(c->name, "RunContainerError", seen.error().message, now_ms() + kShortRetryMs);
    return true;
  }
  entry.memory.notes.erase(c->name);
  if (seen->state == RunState::kExited) volumes_.release_sub_paths(entry.pod->metadata.uid, c->name);
  if (!started.ok()) {
    health_.failed(started.error());
    pod_api_.event(*entry.pod, c->name, true, "Failed", "Error: " + started.error().message);
    if (seen->state == RunState::kCreated) {
      entry.start_failed(c->name, "RunContainerError", started.error().message, now_ms() + kRetryMs);
    } else {
      seen->finished_ms = std::max(seen->finished_ms, seen->created_ms);
    }
    observe(entry, *std::move(seen));
    return true;
  }
  observe(entry, *std::move(seen));
  pod_api_.event(*entry.pod, c->name, false, "Started", "Started container " + c->name);
  if (c->lifecycle && c->lifecycle->postStart) post_start(entry, *c, id);
  return true;
}

bool PodActions::resize_container(PodEntry& entry, const Action& action) {
  const v1::Container* c = find_container(*entry.pod, action.container);
  const auto old = entry.memory.old_sizes.find(action.id);
  if (!c || old == entry.memory.old_sizes.end()) return false;
  const auto resized = runtime_.resize(action.id, resource_settings(*entry.pod, *c, options_.node));
  if (resized.ok()) {
    entry.memory.old_sizes.erase(old);
    if (entry.memory.old_sizes.empty())
      pod_api_.event(*entry.pod, "", false, "ResizeCompleted", "Pod resize completed");
    return true;
  }
  health_.failed(resized.error());
  const std::string message = "cannot resize container " + c->name + ": " +
                              std::string(utf8_start(resized.error().message, kLogMessageBytes));
  if (old->second.failure.reason.empty()) pod_api_.event(*entry.pod, c->name, true, "ResizeError", message);
  old->second.failure = {ImageStep::kUnknown, "Error", message, now_ms() + kRetryMs};
  return true;
}

// The hook runs in the background; the plan does not count the container as started before it has succeeded.
void PodActions::post_start(PodEntry& entry, const v1::Container& c, const std::string& id) {
  entry.memory.post_start[id] = PostStart::kRunning;
  const std::string uid = entry.pod->metadata.uid;
  hooks_.run(uid, id, [this, uid, id, container = c, ip = facts(entry).pod_ip](const std::stop_token& stop) {
    const v1::LifecycleHandler& hook = *container.lifecycle->postStart;
    const ProbeOutcome outcome = run_hook(runtime_, id, container, hook, ip, kHookTimeoutMs, stop);
    if (stop.stop_requested()) return;
    if (const auto pod = entries_.pod(uid); pod && !outcome.success)
      pod_api_.event(*pod, container.name, true, "FailedPostStartHook",
                     "PostStartHook failed: " + outcome.message);
    entries_.post(uid, "postStart " + id, [id, success = outcome.success](PodEntry& e) {
      const auto state = e.memory.post_start.find(id);
      if (state == e.memory.post_start.end()) return;  // the container has ended meanwhile
      if (success) {
        e.memory.post_start.erase(state);
      } else {
        state->second = PostStart::kFailed;
      }
    });
  });
}

// Starts to stop a container. The preStop hook runs in the background, and SIGTERM follows when the hook
// finishes or times out.
bool PodActions::begin_kill(PodEntry& entry, const Action& action) {
  const v1::Container* c = find_container(*entry.pod, action.container);
  KillState& kill = entry.memory.kills[action.id];
  kill.since_ms = now_ms();
  kill.grace_ms = action.grace_ms;
  if (action.restart) entry.memory.to_restart.insert(action.id);
  if (action.ends_pod && !entry.memory.ending_since_ms) entry.memory.ending_since_ms = now_ms();
  pod_api_.event(*entry.pod, action.container, false, "Killing",
                 action.message == "Stopping container" || action.message.empty()
                     ? "Stopping container " + action.container
                     : action.message);
  prober_.keep_readiness(action.id);
  if (!c || !c->lifecycle || !c->lifecycle->preStop || action.grace_ms == 0)
    return send_term(entry, action.id);
  const std::string uid = entry.pod->metadata.uid;
  hooks_.run(uid, action.id,
             [this, uid, id = action.id, container = *c, ip = facts(entry).pod_ip,
              grace_ms = action.grace_ms](const std::stop_token& stop) {
               const v1::LifecycleHandler& hook = *container.lifecycle->preStop;
               const auto outcome = run_hook(runtime_, id, container, hook, ip, grace_ms, stop);
               if (stop.stop_requested()) return;
               if (const auto pod = entries_.pod(uid); pod && !outcome.success) {
                 pod_api_.event(*pod, container.name, true, "FailedPreStopHook",
                                "PreStopHook failed: " + outcome.message);
               }
               entries_.post(uid, "preStop " + id, [id](PodEntry& e) {
                 if (const auto it = e.memory.kills.find(id); it != e.memory.kills.end())
                   it->second.hook_done = true;
               });
             });
  return true;
}

bool PodActions::send_term(PodEntry& entry, const std::string& id) {
  KillState& kill = entry.memory.kills[id];
  auto sent = kill.grace_ms == 0 ? runtime_.kill(id) : runtime_.stop(id);
  if (!sent.ok()) {
    health_.failed(sent.error());
    kill.hook_done = true;
    if (now_ms() < kill.since_ms + kill.grace_ms) {  // retries until SIGKILL is due
      entries_.queue().add_after(entry.pod->metadata.uid, kShortRetryMs);
      return false;
    }
  }
  kill.stage = kill.grace_ms == 0 ? KillStage::kKillSent : KillStage::kTermSent;
  kill.signalled_ms = now_ms();
  return true;
}

bool PodActions::send_kill(PodEntry& entry, const std::string& id) {
  KillState& kill = entry.memory.kills[id];
  auto sent = runtime_.kill(id);
  if (!sent.ok()) health_.failed(sent.error());
  kill.stage = KillStage::kKillSent;
  kill.signalled_ms = now_ms();
  return true;
}

bool PodActions::remove_container(PodEntry& entry, const Action& action) {
  if (entry.pod->metadata.deletionTimestamp || entry.memory.removed) {
    if (!entry.forgetting && !entry.memory.removed) statuses_.flush(entry.pod->metadata.uid, 2000);
    entry.forgetting = true;
  } else if (entry.memory.files_go && !std::exchange(entry.keeps_status, true)) {
    statuses_.flush(entry.pod->metadata.uid, 2000);
  }
  if (const auto failed = entry.removals.find(action.id);
      failed != entry.removals.end() && now_ms() < failed->second.retry_at_ms) {
    entries_.queue().add_after(entry.pod->metadata.uid, failed->second.retry_at_ms - now_ms());
    return false;
  }
  const auto* known = entry.observed.find(action.id);
  // An evicted pod loses its containers before it is deleted.
  const bool goes_with_pod = entry.forgetting || entry.memory.files_go || is_over(entry.pod->status);
  if (goes_with_pod && known && known->started_ms > 0 && known == entry.observed.latest(action.container))
    logs_.keep(*entry.pod, *known, entry.log_reading_ms);
  auto removed = known ? remove(runtime_, *known) : Result<void>();
  if (!removed.ok()) {
    removal_failed(entry, action.id, removed.error());
    return false;
  }
  entry.removals.erase(action.id);
  const auto same = [&](const ObservedContainer& c) { return c.id == action.id; };
  std::erase_if(entry.observed.containers, same);
  std::erase_if(entry.observed.sandboxes, same);
  entry.memory.probes.erase(action.id);
  entry.memory.kills.erase(action.id);
  entry.memory.post_start.erase(action.id);
  entry.memory.to_restart.erase(action.id);
  entry.memory.old_sizes.erase(action.id);
  prober_.remove(action.id);
  return true;
}

// Backs off, because even a failed removal can be expensive for the runtime.
void PodActions::removal_failed(PodEntry& entry, const std::string& id, const Error& error) {
  health_.failed(error);
  PodEntry::Removal& removal = entry.removals[id];
  if (error.code != ErrorCode::kUnavailable) {
    if (removal.pause_ms > 0) {
      log_warning("cannot remove a container; trying again",
                  {{"pod", entry.pod->metadata.namespace_ + "/" + entry.pod->metadata.name},
                   {"id", id},
                   {"error", std::string(utf8_start(error.message, kLogMessageBytes))}});
    }
    removal.retry_at_ms = now_ms() + removal.pause_ms;
    removal.pause_ms = std::clamp(removal.pause_ms * 2, kShortRetryMs, kMostRemovalPauseMs);
  }
  entries_.queue().add_after(entry.pod->metadata.uid, kShortRetryMs);
}

bool PodActions::delete_object(PodEntry& entry) {
  entry.forgetting = true;
  if (!entry.observed.containers.empty() || !entry.observed.sandboxes.empty())
    return true;  // a removal failed
  if (entry.memory.removed) return false;
  // Release the resources before the scheduler sees the deletion and sends another pod.
  room_.release(entry.pod->metadata.uid);
  auto deleted = pod_api_.delete_pod(*entry.pod);
  if (deleted.ok()) {
    entry.memory.object_deleted = true;
    return false;
  }
  log_warning("cannot delete the Pod object; trying again",
              {{"pod", entry.pod->metadata.name}, {"error", deleted.error().message}});
  entries_.queue().add_after(entry.pod->metadata.uid, kShortRetryMs);
  return false;
}

Result<void> PodActions::look_at(PodEntry& entry, const std::string& id) {
  auto seen = inspect(id);
  if (seen.ok()) {
    observe(entry, *std::move(seen));
    return {};
  }
  if (seen.error().code != ErrorCode::kNotFound) return std::move(seen).error();
  const auto gone = [&](const ObservedContainer& c) { return c.id == id; };
  std::erase_if(entry.observed.containers, gone);
  std::erase_if(entry.observed.sandboxes, gone);
  entry.memory.old_sizes.erase(id);
  prober_.remove(id);
  return {};
}

Result<ObservedContainer> PodActions::inspect(const std::string& id) {
  COX_ASSIGN_OR_RETURN(ObservedContainer seen, runtime_.inspect(id));
  if (seen.state != RunState::kRunning) return seen;
  if (options_.limit) options_.limit(seen);
  if (!seen.sandbox) volumes_.release_sub_paths(seen.pod_uid, seen.name);
  if (seen.sandbox && options_.prepare) COX_RETURN_IF_ERROR(options_.prepare(seen));
  return seen;
}

void PodActions::observe(PodEntry& entry, ObservedContainer container) {
  auto& list = container.sandbox ? entry.observed.sandboxes : entry.observed.containers;
  const auto it = std::find_if(list.begin(), list.end(), [&](const auto& c) { return c.id == container.id; });
  const bool ended =
      container.state == RunState::kExited && (it == list.end() || it->state != RunState::kExited);
  if (ended && !container.sandbox) container_ended(entry, container);
  if (!ended && it != list.end()) container.message = it->message;
  if (container.sandbox && container.ip.empty() && it != list.end()) container.ip = it->ip;
  // A runtime may report some folders only while the container runs.
  if (it != list.end() && container.folders.size() < it->folders.size()) container.folders = it->folders;
  if (it == list.end()) {
    list.push_back(std::move(container));
  } else {
    *it = std::move(container);
  }
}

// Reads the termination message while its file is still there.
void PodActions::container_ended(PodEntry& entry, ObservedContainer& c) {
  prober_.remove(c.id);
  if (entry.pod)
    hooks_.drop_queued(entry.pod->metadata.uid, c.id);  // restarts can come faster than hooks end
  entry.memory.kills.erase(c.id);
  entry.memory.post_start.erase(c.id);
  entry.memory.old_sizes.erase(c.id);  // the next container is created with the new size
  if (!c.termination_message_path.empty()) {
    // A character that the limit cuts in two is dropped.
    const auto text = read_file_at_once(c.termination_message_path, kMessageBytes + 4);
    if (text.ok()) c.message = utf8_start(utf8_repaired(*text), kMessageBytes);
  }
  const auto spec = entry.pod ? container_named(entry.pod, c.name) : nullptr;
  if (c.message.empty() && c.exit_code != 0 && spec &&
      spec->terminationMessagePolicy == "FallbackToLogsOnError") {
    LogOptions options;
    options.tail = 80;
    options.timeout_ms = kMessageTimeoutMs;
    std::string text;
    auto read = runtime_.logs(c.id, options,
                              [&](std::string_view bytes) {
                                text += bytes;  // only the end of the log is kept
                                if (text.size() > 64 * kLogMessageBytes)
                                  text.erase(0, text.size() - kLogMessageBytes);
                                return true;
                              },
                              {});
    if (read.ok()) c.message = utf8_end(utf8_repaired(utf8_end(text, kLogMessageBytes)), kLogMessageBytes);
  }
  const bool ending = entry.pod && (entry.pod->metadata.deletionTimestamp || entry.memory.removed);
  bool init = false;
  if (entry.pod && find_container(*entry.pod, c.name, &init) && !ending) {
    if (starts_again(*entry.pod, *spec, init, c, entry.memory) &&
        backoff_left_ms(*spec, c, options_.clock->unix_ms()) > 0) {
      pod_api_.event(*entry.pod, c.name, true, "BackOff",
                     "Back-off restarting failed container " + c.name + " in pod " +
                         entry.pod->metadata.name + "_" + entry.pod->metadata.namespace_ + "(" +
                         entry.pod->metadata.uid + ")");
    }
  }
}

PodFacts PodActions::facts(const PodEntry& entry) const {
  PodFacts out;
  const auto* sandbox = entry.observed.sandbox();
  out.host_ip = options_.host_ip;
  out.node_name = options_.node_name;
  out.node = options_.node;
  out.pod_ip = entry.pod->spec.hostNetwork ? options_.host_ip : sandbox ? sandbox->ip : "";
  return out;
}

}  // namespace coxswain::kubelet
