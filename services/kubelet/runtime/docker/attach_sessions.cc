#include "services/kubelet/runtime/docker/attach_sessions.h"

#include <set>

#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/docker_streams.h"
#include "services/kubelet/runtime/docker/inspect.h"

namespace coxswain::kubelet {
namespace {

// What a session needs to know. It does not keep the whole description, because it may stay for days.
struct AttachTarget {
  bool runs = false, has_terminal = false;
  std::string pod_namespace;
};

Result<AttachTarget> find_attach_target(const DockerClient& engine, const std::string& container) {
  COX_ASSIGN_OR_RETURN(const json::Value state, inspect_container(engine, container));
  const ObservedContainer seen = from_docker_inspect(state);
  return AttachTarget{seen.state == RunState::kRunning, has_terminal(state), seen.pod_namespace};
}

}  // namespace

Result<void> AttachSessions::run(const std::string& container, ProcessStreams& client, bool is_counted) {
  const std::string path = "/containers/" + container;
  COX_ASSIGN_OR_RETURN(const AttachTarget seen, find_attach_target(engine_, container));
  if (!seen.runs) return container_has_ended();
  if (is_counted) COX_RETURN_IF_ERROR(count(seen.pod_namespace, container));
  const ProcessStreams::Wanted& wanted = client.wanted();
  http::ClientRequest request;
  request.method = "POST";
  request.target = path + "/attach?stream=1";
  if (wanted.input) request.target += "&stdin=1";
  if (wanted.output) request.target += "&stdout=1";
  if (wanted.errors) request.target += "&stderr=1";
  const auto tunnel = engine_.open(std::move(request));
  if (!tunnel.ok()) {
    const std::lock_guard lock(mutex_);
    const ErrorCode code = tunnel.error().code;  // after other errors, Docker may have the session
    if (code == ErrorCode::kConflict || code == ErrorCode::kNotFound) counts_.take_back(container);
    return tunnel.error();
  }
  // Docker never ends a session that has begun after the end of its container.
  const auto later = find_attach_target(engine_, container);
  const bool has_ended = later.ok() ? !later->runs : later.error().code == ErrorCode::kNotFound;
  const bool may_be_late = is_counted && (has_ended || !later.ok());
  Result<void> passed = pass_streams(**tunnel, client, seen.has_terminal, resizer(engine_, path), has_ended);
  if (may_be_late && !passed.ok()) {  // if Docker has ended the session, it has also released it
    const std::lock_guard lock(mutex_);
    counts_.add_late(seen.pod_namespace);
  }
  return passed;
}

void AttachSessions::forget_ended(const std::vector<ObservedContainer>& all) {
  std::set<std::string> alive;
  for (const ObservedContainer& container : all)
    if (container.state != RunState::kExited) alive.insert(container.id);
  const std::lock_guard lock(mutex_);
  counts_.keep_only(alive);
}

Result<void> AttachSessions::count(const std::string& ns, const std::string& container) {
  const std::lock_guard lock(mutex_);
  if (counts_.has_too_many_late(ns)) {
    return make_error(ErrorCode::kResourceExhausted,
                      "Docker has kept too many attach sessions of this namespace's ended containers: "
                      "use exec or logs, restart Docker and the kubelet, or install Docker 28 or later");
  }
  if (counts_.add(ns, container)) return {};
  return make_error(
      ErrorCode::kResourceExhausted,
      "this container, its namespace or its node has had too many attach sessions, which Docker does not "
      "release: use exec or logs, replace the pod, or install Docker 28 or later");
}

}  // namespace coxswain::kubelet
