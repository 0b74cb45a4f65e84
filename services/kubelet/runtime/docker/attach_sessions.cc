#include "services/kubelet/runtime/docker/attach_sessions.h"

#include <set>

#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/docker_streams.h"

namespace coxswain::kubelet {

Result<void> AttachSessions::run(const std::string& container, ProcessStreams& client, bool is_counted) {
  const std::string path = "/containers/" + container;
  COX_ASSIGN_OR_RETURN(const json::Value state, engine_.call("GET", path + "/json"));
  const ObservedContainer seen = from_docker_inspect(state);
  if (seen.state != RunState::kRunning) return container_has_ended();
  if (is_counted) COX_RETURN_IF_ERROR(count(seen.pod_namespace, container));
  const json::Value* terminal = state.find_path({"Config", "Tty"});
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
  const auto later = engine_.call("GET", path + "/json");
  const bool has_ended = later.ok() ? from_docker_inspect(*later).state != RunState::kRunning
                                    : later.error().code == ErrorCode::kNotFound;
  const bool may_be_late = is_counted && (has_ended || !later.ok());
  Result<void> passed = pass_streams(**tunnel, client, terminal && terminal->is_bool() && terminal->as_bool(),
                                     resizer(engine_, path), has_ended);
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
