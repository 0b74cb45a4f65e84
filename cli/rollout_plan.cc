#include "cli/rollout_plan.h"

#include <algorithm>

#include "cli/apply_patch.h"
#include "cli/change.h"
#include "cli/change_cause.h"
#include "cli/terminal.h"
#include "libs/api/rules/followed_config.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::rollout {
namespace {

using json::Value;
using std::to_string;

constexpr char kRevisionKey[] = "deployment.kubernetes.io/revision";

Error cannot(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

std::int64_t count_at(const Value& object, std::initializer_list<std::string_view> path) {
  const Value* number = object.find_path(path);
  return number != nullptr && number->type() == json::Type::kInt ? std::max<std::int64_t>(0, number->as_int())
                                                                 : 0;
}

std::int64_t revision_number(const Value& object) {
  return parse_int64(object.get_string_path({"metadata", "annotations", kRevisionKey})).value_or(0);
}

std::string quoted_name(const Value& object) {
  return "\"" + object.get_string_path({"metadata", "name"}) + "\"";
}

bool is_paused(const Value& workload) {
  const Value* spec = workload.find("spec");
  return spec != nullptr && spec->get_bool("paused");
}

Result<Progress> deployment_progress(const Value& object) {
  const std::string name = "deployment " + quoted_name(object),
                    waiting = "Waiting for " + name + " rollout to finish: ";
  for (const Value& condition : json::list_at_path(object, {"status", "conditions"}))
    if (condition.get_string("type") == "Progressing" &&
        condition.get_string("reason") == "ProgressDeadlineExceeded")
      return cannot(name + " exceeded its progress deadline");
  const std::int64_t wanted = count_at(object, {"spec", "replicas"}),
                     all = count_at(object, {"status", "replicas"}),
                     updated = count_at(object, {"status", "updatedReplicas"}),
                     available = count_at(object, {"status", "availableReplicas"});
  if (updated < wanted)
    return Progress{waiting + to_string(updated) + " out of " + to_string(wanted) +
                    " new replicas have been updated..."};
  if (all > updated)
    return Progress{waiting + to_string(all - updated) + " old replicas are pending termination..."};
  if (available < updated)
    return Progress{waiting + to_string(available) + " of " + to_string(updated) +
                    " updated replicas are available..."};
  return Progress{name + " successfully rolled out", true};
}

Progress daemon_set_progress(const Value& object) {
  const std::string name = "daemon set " + quoted_name(object),
                    waiting = "Waiting for " + name + " rollout to finish: ";
  const std::int64_t wanted = count_at(object, {"status", "desiredNumberScheduled"}),
                     updated = count_at(object, {"status", "updatedNumberScheduled"}),
                     available = count_at(object, {"status", "numberAvailable"});
  if (updated < wanted)
    return {waiting + to_string(updated) + " out of " + to_string(wanted) + " new pods have been updated..."};
  if (available < wanted)
    return {waiting + to_string(available) + " of " + to_string(wanted) + " updated pods are available..."};
  return {name + " successfully rolled out", true};
}

Progress stateful_set_progress(const Value& object) {
  const std::int64_t wanted = count_at(object, {"spec", "replicas"}),
                     ready = count_at(object, {"status", "readyReplicas"}),
                     updated = count_at(object, {"status", "updatedReplicas"});
  if (ready < wanted) return {"Waiting for " + to_string(wanted - ready) + " pods to be ready..."};
  if (const Value* rolling = object.find_path({"spec", "updateStrategy", "rollingUpdate"})) {
    const std::int64_t to_update = wanted - count_at(*rolling, {"partition"});
    if (updated >= to_update)
      return {"partitioned roll out complete: " + to_string(updated) + " new pods have been updated...",
              true};
    return {"Waiting for partitioned roll out to finish: " + to_string(updated) + " out of " +
            to_string(to_update) + " new pods have been updated..."};
  }
  const std::string next = object.get_string_path({"status", "updateRevision"}),
                    at = " pods at revision " + next + "...";
  if (next != object.get_string_path({"status", "currentRevision"}))
    return {"waiting for statefulset rolling update to complete " + to_string(updated) + at};
  return {"statefulset rolling update complete " +
              to_string(count_at(object, {"status", "currentReplicas"})) + at,
          true};
}

// The annotations of a Deployment that are not a part of a revision.
bool outlasts_revisions(std::string_view key) {
  return key == kLastApplied || key.starts_with("deployment.kubernetes.io/") || key == api::kFollowConfig ||
         key == api::kFollowedConfig;
}

}  // namespace

Result<Progress> progress_of(const Value& workload, std::int64_t revision) {
  const std::string kind = workload.get_string("kind");
  if (kind != "Deployment" && revision > 0) return cannot("only a Deployment can be checked with --revision");
  if (revision > 0 && revision != revision_number(workload)) {
    return cannot("desired revision (" + to_string(revision) + ") is different from the running revision (" +
                  to_string(revision_number(workload)) + ")");
  }
  if (kind != "Deployment" && workload.get_string_path({"spec", "updateStrategy", "type"}) != "RollingUpdate")
    return cannot("rollout status is only available for RollingUpdate strategy type");
  if (count_at(workload, {"metadata", "generation"}) > count_at(workload, {"status", "observedGeneration"}))
    return Progress{"Waiting for " + (kind == "DaemonSet" ? "daemon set" : to_lower(kind)) +
                    " spec update to be observed..."};
  if (kind == "Deployment") return deployment_progress(workload);
  return kind == "DaemonSet" ? daemon_set_progress(workload) : stateful_set_progress(workload);
}

void add_revision(History& history, const Value& workload, Value record) {
  const std::string uid = workload.get_string_path({"metadata", "uid"});
  const bool is_own = std::ranges::any_of(
      json::list_at_path(record, {"metadata", "ownerReferences"}),
      [&](const Value& owner) { return owner.get_bool("controller") && owner.get_string("uid") == uid; });
  const bool is_set = workload.get_string("kind") == "Deployment";
  const Value* found =
      is_set ? record.find_path({"spec", "template"}) : record.find_path({"data", "spec", "template"});
  if (!is_own || found == nullptr || !found->is_object()) return;
  Revision& revision = history[is_set ? revision_number(record) : record.get_int("revision")];
  revision.pod_template = *found;
  revision.pod_template.erase("$patch");
  revision.cause = record.get_string_path({"metadata", "annotations", kChangeCause});
  if (is_set && revision.cause.empty())
    revision.cause = found->get_string_path({"metadata", "annotations", kChangeCause});
  revision.record = std::move(record);
}

std::string history_table(const History& history) {
  if (history.empty()) return "No rollout history found.";
  std::string table = "REVISION  CHANGE-CAUSE\n";
  for (const auto& [number, revision] : history) {
    std::string cell = to_string(number) + "  ";
    cell.resize(std::max<std::size_t>(cell.size(), 10), ' ');
    table += cell + (revision.cause.empty() ? "<none>" : printable_line(revision.cause)) + "\n";
  }
  return table;
}

Result<const Revision*> revision_to_restore(const History& history, std::int64_t number) {
  if (number == 0 && history.size() < 2)
    return cannot("no rollout history found: there is no earlier revision");
  const auto found = number == 0 ? std::prev(history.end(), 2) : history.find(number);
  if (found == history.end())
    return cannot("unable to find specified revision " + to_string(number) + " in history");
  return &found->second;
}

Result<bool> restore(Value& workload, const Revision& revision) {
  if (is_paused(workload))
    return cannot("you cannot rollback a paused deployment; run `coxctl rollout resume` first");
  const bool is_deployment = workload.get_string("kind") == "Deployment";
  Value wanted = revision.pod_template;
  Value& current = member_at(workload, {"spec", "template"});
  Value* labels = wanted.find_path({"metadata", "labels"});
  if (is_deployment && labels != nullptr) labels->erase("pod-template-hash");
  if (current == wanted) return false;
  current = std::move(wanted);
  if (!is_deployment) return true;
  Value& annotations = member_at(workload, {"metadata", "annotations"});
  annotations.as_object().erase_if(
      [](const json::Member& member) { return !outlasts_revisions(member.first); });
  if (const Value* old = revision.record.find_path({"metadata", "annotations"});
      old != nullptr && old->is_object()) {
    for (const auto& [key, value] : old->as_object())
      if (!outlasts_revisions(key)) annotations.set(key, value);
  }
  return true;
}

Result<void> restart(Value& workload, std::int64_t now_unix_ms) {
  if (is_paused(workload)) return cannot("can't restart paused deployment (run rollout resume first)");
  constexpr char kKey[] = "kubectl.kubernetes.io/restartedAt";
  Value& annotations = member_at(workload, {"spec", "template", "metadata", "annotations"});
  // A second restart in the same second must change the template, too.
  const std::string now = format_rfc3339(now_unix_ms);
  const bool is_same_second = annotations.get_string(kKey).starts_with(now.substr(0, now.size() - 1));
  annotations.set(kKey, is_same_second ? format_rfc3339_micro(now_unix_ms) : now);
  return {};
}

Result<void> set_paused(Value& workload, bool paused) {
  if (workload.get_string("kind") != "Deployment")
    return cannot("cannot be paused or resumed: only a Deployment can");
  if (is_paused(workload) == paused) return cannot(paused ? "is already paused" : "is not paused");
  member_at(workload, {"spec"}).set("paused", true);
  if (!paused) workload["spec"].erase("paused");
  return {};
}

void set_following(Value& workload, bool follows) {
  if (follows)
    member_at(workload, {"metadata", "annotations"}).set(api::kFollowConfig, "true");
  else if (Value* annotations = workload.find_path({"metadata", "annotations"}))
    annotations->erase(api::kFollowConfig);
}

}  // namespace coxswain::cli::rollout
