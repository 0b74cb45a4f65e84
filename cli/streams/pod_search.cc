#include "cli/streams/pod_search.h"

#include "cli/colour.h"
#include "cli/log_sources.h"
#include "cli/objects.h"
#include "cli/streams/failure.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::int64_t kWatchMs = 300'000;  // a connection that has died silently is noticed after this time
constexpr std::int64_t kWatchPauseMs = 1'000;

Outcome<NamedObject> get_at(const Session& session, const client::ResourceInfo& kind, const std::string& ns,
                            const std::string& name) {
  if (name.empty()) return refusal("resource name may not be empty");
  if (!is_object_name(name)) return refusal("\"" + name + "\" is not the name of an object: write TYPE/NAME");
  NamedObject out{{}, kind.path(ns, name), ns.empty() ? session.ns : ns};
  COX_ASSIGN_OR_RETURN(out.value, or_error(session.api->get_json(kind, ns, name)));
  return out;
}

// `logs web` often means `logs deployment/web`.
Outcome<NamedObject> get_pod_or_suggest_workload(const Session& session, const std::string& name) {
  constexpr client::ResourceInfo kWorkloads[] = {{"apps", "v1", "Deployment", "deployments"},
                                                 {"apps", "v1", "StatefulSet", "statefulsets"},
                                                 {"apps", "v1", "DaemonSet", "daemonsets"},
                                                 {"batch", "v1", "Job", "jobs"}};
  Outcome<NamedObject> pod = get_at(session, client::kPods, session.ns, name);
  if (pod.ok() || pod.error().code != ErrorCode::kNotFound || !stderr_is_terminal()) return pod;
  const auto* meant = std::ranges::find_if(
      kWorkloads, [&](const auto& kind) { return session.api->get_json(kind, session.ns, name).ok(); });
  if (meant == std::end(kWorkloads)) return pod;
  return Error{ErrorCode::kNotFound,
               "there is no pod \"" + name + "\". Did you mean " + to_lower(meant->kind) + "/" + name + "?"};
}

// Applies the events of one watch to `pods`. Returns false if `look` has had enough.
Outcome<bool> follow_changes(const Session& session, const std::string& target, std::int64_t timeout_ms,
                             PodsByUid& pods, const std::function<bool(const PodsByUid&)>& look,
                             std::stop_token stop) {
  bool wants_more = true;
  const auto take = [&](std::string_view line) {
    Result<json::Value> event = json::parse(line);
    json::Value* const pod = event.ok() ? event->find("object") : nullptr;
    if (pod == nullptr || event->get_string("type") == "ERROR") return false;
    const std::string uid = pod->get_string_path({"metadata", "uid"});
    if (event->get_string("type") == "DELETED")
      pods.erase(uid);
    else
      pods[uid] = std::move(*pod);
    return wants_more = look(pods);
  };
  const auto ended = session.api->stream_lines(target, "", timeout_ms, take, stop);
  // Without the right to watch, the next list finds the changes.
  if (!ended.ok() && ended.error().code == 401) return server_error(ended.error());
  return wants_more;
}

}  // namespace

bool NamedObject::is(std::string_view core_kind) const {
  return value.get_string("kind") == core_kind && path.starts_with("/api/");
}

std::string pod_named_by(const std::string& name) {
  const std::size_t slash = name.find('/');
  if (slash == name.npos) return name;
  const std::string type = name.substr(0, slash);
  return type == "pod" || type == "pods" || type == "po" ? name.substr(slash + 1) : "";
}

Outcome<NamedObject> get_named(const Session& session, const std::string& name) {
  if (!name.contains('/')) return get_pod_or_suggest_workload(session, name);
  if (const std::string pod = pod_named_by(name); !pod.empty())  // saves the discovery
    return get_at(session, client::kPods, session.ns, pod);
  COX_ASSIGN_OR_RETURN(const Discovery discovery, or_error(Discovery::load(*session.api)));
  COX_ASSIGN_OR_RETURN(const auto targets, parse_targets(discovery, session.ns, {name}));
  return get_at(session, targets.front().kind->info(), targets.front().ns, targets.front().name);
}

Outcome<std::vector<NamedObject>> get_all_named(const Session& session, const std::vector<std::string>& names,
                                                const std::vector<std::string>& files) {
  std::vector<NamedObject> out;
  for (const std::string& name : names) {
    COX_ASSIGN_OR_RETURN(out.emplace_back(), get_named(session, name));
  }
  if (files.empty()) return out;
  COX_ASSIGN_OR_RETURN(const std::vector<json::Value> objects, read_objects(files));
  COX_ASSIGN_OR_RETURN(Discovery discovery, or_error(Discovery::load(*session.api)));
  const ObjectSession with_kinds{session, std::move(discovery)};
  for (const json::Value& object : objects) {
    COX_ASSIGN_OR_RETURN(const ObjectReference reference, reference_to(with_kinds, object));
    COX_ASSIGN_OR_RETURN(out.emplace_back(),
                         get_at(session, reference.kind->info(), reference.ns, reference.name));
  }
  return out;
}

Result<std::int64_t> parse_pod_timeout(const std::string& text) {
  const std::int64_t ms = parse_duration_ms(text).value_or(0);
  if (ms <= 0) return refusal("--pod-running-timeout must be higher than zero, for example 30s or 2m");
  return ms;
}

Outcome<std::vector<json::Value>> pods_of(const Session& session, const NamedObject& object,
                                          std::int64_t timeout_ms) {
  if (object.is("Pod")) return std::vector<json::Value>{object.value};
  client::ListOptions selectors;
  COX_ASSIGN_OR_RETURN(selectors.label_selector, pod_selector_of(object.value));
  std::vector<json::Value> found;
  const Outcome<void> watched =
      watch_pods(session, object.ns, selectors, timeout_ms, [&](const PodsByUid& pods) {
        for (const auto& [uid, pod] : pods) found.push_back(pod);
        return found.empty();
      });
  if (!watched.ok() && watched.error().code == ErrorCode::kDeadlineExceeded) {
    return make_error(ErrorCode::kNotFound, "timed out waiting for a pod of " +
                                                object.value.get_string("kind") + " " + object.name() +
                                                ": `coxctl describe` shows why it has none");
  }
  if (!watched.ok()) return watched.error();
  sort_best_first(found);
  return found;
}

Outcome<void> watch_pods(const Session& session, const std::string& ns, const client::ListOptions& selectors,
                         std::int64_t timeout_ms, const std::function<bool(const PodsByUid&)>& look,
                         std::stop_token stop) {
  const std::int64_t until_ms = system_clock().now_ms() + timeout_ms;
  const auto left_ms = [&] { return timeout_ms == 0 ? kWatchMs : until_ms - system_clock().now_ms(); };
  for (bool is_first = true;; is_first = false) {
    PodsByUid pods;
    const auto version = or_error(session.api->for_each(client::kPods, ns, selectors, [&](json::Value pod) {
      const std::string uid = pod.get_string_path({"metadata", "uid"});
      pods[uid] = std::move(pod);
    }));
    if (!version.ok() && (is_first || version.error().code != ErrorCode::kUnavailable))
      return version.error();
    if (version.ok()) {
      if (!look(pods)) return {};
      const std::string target =
          client::kPods.path(ns) + client::make_query({{"watch", "true"},
                                                       {"resourceVersion", *version},
                                                       {"labelSelector", selectors.label_selector},
                                                       {"fieldSelector", selectors.field_selector}});
      const std::int64_t watch_ms = std::clamp<std::int64_t>(left_ms(), 1, kWatchMs);
      COX_ASSIGN_OR_RETURN(const bool wants_more,
                           follow_changes(session, target, watch_ms, pods, look, stop));
      if (!wants_more) return {};
    }
    if (left_ms() <= 0)
      return make_error(ErrorCode::kDeadlineExceeded, "timed out waiting for the condition");
    if (!sleep_for_ms(kWatchPauseMs, stop)) return {};
  }
}

Outcome<json::Value> wait_for_start(const Session& session, const json::Value& created,
                                    const std::string& container, bool quiet, std::int64_t timeout_ms) {
  const std::string name = created.get_string_path({"metadata", "name"});
  client::ListOptions selectors;
  selectors.field_selector = "metadata.name=" + name;
  Outcome<json::Value> started =
      make_error(ErrorCode::kNotFound, "pod " + name + " was deleted before it started");
  std::string said;
  const auto look = [&](const PodsByUid& pods) {
    const auto found = pods.find(created.get_string_path({"metadata", "uid"}));
    if (found == pods.end()) return false;
    const json::Value& pod = found->second;
    const json::Value& status = container_status(pod, container);
    const std::string phase = pod.get_string_path({"status", "phase"});
    if (status.find_path({"state", "running"}) != nullptr ||
        status.find_path({"state", "terminated"}) != nullptr ||
        status.find_path({"lastState", "terminated"}) != nullptr) {
      started = pod;
      return false;
    }
    if (phase == "Failed" || phase == "Succeeded") {
      started = refusal("pod " + name + " has ended without starting container " + container +
                        ": `coxctl describe pod " + name + "` shows why");
      return false;
    }
    const std::string delay = status.get_string_path({"state", "waiting", "message"});
    if (!quiet && !delay.empty() && delay != said)
      complain("Warning: container " + container + ": " + delay + "\n");
    said = delay;
    return true;
  };
  COX_RETURN_IF_ERROR(
      watch_pods(session, created.get_string_path({"metadata", "namespace"}), selectors, timeout_ms, look));
  return started;
}

}  // namespace coxswain::cli::streams
