// Workloads pass the question on to their pods, and add what only they know. Also autoscalers and disruption
// budgets.
#include <algorithm>

#include "libs/api/rules/changed_fields.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

constexpr const char* kRevision = "deployment.kubernetes.io/revision";

struct Replicas {
  std::int64_t wanted = 0, existing = 0, ready = 0;
};

Replicas replicas_of(const Value& set) {
  if (text(set, "kind") == "DaemonSet")
    return {number(set, "status.desiredNumberScheduled"), number(set, "status.currentNumberScheduled"),
            number(set, "status.numberReady")};
  return {number(set, "spec.replicas", 1), number(set, "status.replicas"),
          number(set, "status.readyReplicas")};
}

std::int64_t revision_of(const Value& object) {
  return parse_int64(at(object, "metadata.annotations").get_string(kRevision)).value_or(0);
}

// Reports a workload with too few ready pods, for which no cause was found.
void check_shortage(Inquiry& q, const Value& set) {
  const Replicas replicas = replicas_of(set);
  const bool is_unseen = number(set, "status.observedGeneration") < number(set, "metadata.generation");
  if (replicas.ready >= replicas.wanted && !is_unseen) return;
  if (check_daemon(q, set, "controller-manager")) return;
  q.add(Level::kWarning, "Progressing", set,
        is_unseen ? "The controller has not acted on the latest change yet."
                  : "Only " + workload_state(set) + ".")
      .step("Ask again in a moment, or read its events.", command_on(set, "describe"));
}

void note_zero(Inquiry& q, const Value& set) {
  q.add(Level::kNote, "ScaledToZero", set, "The " + title_of(set) + " is scaled to 0 pods.")
      .step("Start a pod.", command_on(set, "scale", {"--replicas=1"}));
}

void note_suspended(Inquiry& q, const Value& job) {
  q.add(Level::kNote, "Suspended", job, "The " + title_of(job) + " is suspended, so it starts nothing.")
      .step("Resume it.", command_on(job, "patch", {"-p", R"({"spec":{"suspend":false}})"}));
}

// Explains the latest FailedCreate event, unless it is too old to describe the present: controllers try again
// sooner.
bool check_failed_create(Inquiry& q, const Value& owner) {
  const Value& event = q.warning(owner, "FailedCreate");
  if (event.is_null() || q.now_ms - time_at(event, "lastTimestamp") > 2 * kRecentMs) return false;
  check_refusal(q, owner, text(event, "message"));
  return true;
}

}  // namespace

std::string workload_resource(std::string_view kind) {
  if (kind == "Deployment" || kind == "ReplicaSet" || kind == "StatefulSet" || kind == "DaemonSet")
    return to_lower(kind) + "s.apps";
  if (kind == "Job" || kind == "CronJob") return to_lower(kind) + "s.batch";
  return kind == "ReplicationController" ? "replicationcontrollers" : "";
}

std::string_view template_path(const Value& workload) {
  const std::string& kind = text(workload, "kind");
  return kind == "CronJob"                ? "spec.jobTemplate.spec.template.spec"
         : kind == "Pod" || kind == "Job" ? ""
                                          : "spec.template.spec";
}

std::string workload_state(const Value& workload) {
  const std::string& kind = text(workload, "kind");
  if (workload_resource(kind).empty() || kind == "CronJob") return "";
  if (kind == "Job")
    return counted(number(workload, "status.succeeded"), "pod") + " succeeded, " +
           std::to_string(number(workload, "status.failed")) + " failed";
  const Replicas replicas = replicas_of(workload);
  return std::to_string(replicas.ready) + " of " + counted(replicas.wanted, "pod") +
         (replicas.wanted == 1 ? " is ready" : " are ready");
}

void advise_change(Finding& finding, const Value& workload, const std::string& advice,
                   const std::string& command_line) {
  if (!command_line.empty())
    finding.step(advice, command_line);
  else if (!template_path(workload).empty())
    finding.step(advice, command_on(workload, "edit"));
  else
    finding.step(advice + " Change it in the manifest, and create the " + text(workload, "kind") + " again.",
                 command_on(workload, "get", {"-o", "yaml"}));
}

namespace {

// `working` is the latest old ReplicaSet whose pods are ready.
void advise_rollback(Inquiry& q, Finding& finding, const Value& deployment, const Value& working) {
  constexpr std::size_t kMostChanges = 5;
  const std::string revision = std::to_string(revision_of(working));
  const api::Fields before = api::fields_of(at(working, "spec.template"));
  const api::Fields now = api::fields_of(at(deployment, "spec.template"));
  const auto shown = [](const Value* value) { return value == nullptr ? "nothing" : json::write(*value); };
  Strings paths = api::changed_paths(before, now);
  // Only the template of a ReplicaSet has this label.
  std::erase_if(paths, [](const std::string& path) { return has(path, "pod-template-hash"); });
  for (std::size_t i = 0; i < std::min(paths.size(), kMostChanges); ++i) {
    finding.because("Since revision " + revision + ", " + paths[i] + " has changed from " +
                    shown(api::value_at(before, paths[i])) + " to " + shown(api::value_at(now, paths[i])) +
                    ".");
  }
  if (paths.size() > kMostChanges)
    finding.because(counted(std::ssize(paths), "field") + " have changed in all.");
  q.name_author(finding, "deployments.apps", deployment, "spec.template");
  finding.step("Go back to revision " + revision + ", whose pods are still ready.",
               command_on(deployment, "rollout undo", {"--to-revision=" + revision}));
  finding.step("See all changes, and who has made them.", command_on(deployment, "history"));
}

}  // namespace

void check_deployment(Inquiry& q, const Value& deployment) {
  bool is_explained = false, has_old_pods = false, keeps_pods = false;
  const Value* working = nullptr;
  for (Item* item : q.owned("replicasets.apps", deployment)) {
    if (!q.spend(0)) break;
    const std::string_view existing = item->part("status.replicas");
    if (item->part("spec.replicas") == "0" && (existing.empty() || existing == "0")) continue;
    const Value& set = q.open(*item);
    const bool is_old = revision_of(set) < revision_of(deployment);
    // The refusal of an earlier template may be repaired. If it is not, the new ReplicaSet reports it, too.
    // But only the old ReplicaSet can report that it may not delete its surplus pods.
    const bool was_refused = is_old && is_true(set, "ReplicaFailure") && !cannot_delete_pods(set);
    const bool is_broken = was_refused ? q.examine_all(q.owned("pods", set)) : q.examine(set);
    is_explained = is_explained || is_broken;
    keeps_pods = keeps_pods || cannot_delete_pods(set);
    if (!is_old) continue;
    has_old_pods = true;
    if (!is_broken && !was_refused && number(set, "status.readyReplicas") > 0 &&
        revision_of(set) > (working == nullptr ? 0 : revision_of(*working)))
      working = &set;
  }
  const Value& progress = condition(deployment, "Progressing");
  const bool is_stalled = text(progress, "reason") == "ProgressDeadlineExceeded";
  if (at(deployment, "spec").get_bool("paused")) {
    q.add(Level::kWarning, "RolloutPaused", deployment,
          "The rollout is paused, so changes of the template do not reach the pods.")
        .step("Resume it.", command_on(deployment, "rollout resume"));
  } else if (is_stalled || (has_old_pods && is_explained)) {
    const std::string rollout = "The rollout of revision " + std::to_string(revision_of(deployment));
    Finding& finding = q.add(!is_stalled    ? Level::kWarning
                             : is_explained ? Level::kEffect
                                            : Level::kCause,
                             is_stalled ? "RolloutStalled" : "RolloutWaits", deployment,
                             rollout + (is_stalled   ? " has stalled."
                                        : keeps_pods ? " waits for pods to be deleted."
                                                     : " waits for pods to become ready."));
    finding.because(is_stalled ? condition_text(progress) : "");
    if (working != nullptr)
      advise_rollback(q, finding, deployment, *working);
    else
      finding.step("See the earlier revisions.", command_on(deployment, "rollout history"));
  } else if (!is_explained && !has_old_pods && is_true(deployment, "ReplicaFailure")) {
    // The controller copies this condition from old ReplicaSets, too.
    check_refusal(q, deployment, text(condition(deployment, "ReplicaFailure"), "message"));
  } else if (!is_explained && text(progress, "reason") == "ReplicaSetCreateError") {
    check_refusal(q, deployment, text(progress, "message"));
  } else if (replicas_of(deployment).wanted == 0) {
    note_zero(q, deployment);
  } else if (!is_explained) {
    check_shortage(q, deployment);
  }
}

void check_replicas(Inquiry& q, const Value& set) {
  const Replicas replicas = replicas_of(set);
  const std::string& kind = text(set, "kind");
  bool is_explained = is_true(set, "ReplicaFailure");
  if (is_explained)
    check_refusal(q, set, text(condition(set, "ReplicaFailure"), "message"));
  else if (replicas.existing < replicas.wanted && (kind == "StatefulSet" || kind == "DaemonSet"))
    is_explained = check_failed_create(q, set);
  is_explained = q.examine_all(q.owned("pods", set)) || is_explained;
  if (is_explained && kind == "StatefulSet" && replicas.existing < replicas.wanted &&
      replicas.ready < replicas.existing && text(set, "spec.podManagementPolicy") != "Parallel") {
    q.add(Level::kEffect, "WaitsInOrder", set,
          "The StatefulSet creates its next pod only when the earlier ones are ready.")
        .step(
            "After you have corrected the template, delete the pod that is not ready: a StatefulSet does not "
            "replace it by itself.");
  }
  if (is_explained) return;
  if (replicas.wanted > 0 || (kind == "DaemonSet" && number(set, "status.observedGeneration") == 0))
    return check_shortage(q, set);
  if (kind != "DaemonSet") return &q.workload_of(set) == &set ? note_zero(q, set) : void();
  const std::string selector = labels_text(members(set, "spec.template.spec.nodeSelector"));
  q.add(Level::kWarning, "NoMatchingNode", set,
        "The DaemonSet has no pods, because no node matches its selector and tolerations.")
      .because(selector.empty() ? "" : "Its nodeSelector is " + selector + ".")
      .step("Compare it with the labels of the nodes.", command({"get", "nodes", "--show-labels"}));
}

void check_job(Inquiry& q, const Value& job) {
  if (is_true(job, "Complete")) return;
  if (at(job, "spec").get_bool("suspend")) return note_suspended(q, job);
  const bool is_explained = q.examine_all(q.owned("pods", job));
  if (is_true(job, "Failed")) {
    const std::string& reason = text(condition(job, "Failed"), "reason");
    const std::string why = reason == "BackoffLimitExceeded"
                                ? ", because its pods failed more often than its backoffLimit allows."
                            : reason == "DeadlineExceeded"
                                ? ", because it ran longer than its activeDeadlineSeconds."
                                : ".";
    q.add(is_explained ? Level::kEffect : Level::kCause, "JobFailed", job,
          "The " + title_of(job) + " has given up" + why)
        .because(condition_text(condition(job, "Failed")))
        .step("A failed Job never runs again. Correct the cause, and create a new one.",
              command_on(job, "describe"));
  } else if (number(job, "status.active") == 0 && !check_failed_create(q, job) &&
             at(job, "status.startTime").is_null()) {
    check_daemon(q, job, "controller-manager");
  }
}

void check_cron_job(Inquiry& q, const Value& cron_job) {
  const Items& jobs = q.owned("jobs.batch", cron_job);
  const auto latest = std::ranges::max_element(
      jobs, {}, [](const Item* job) { return job->string("metadata.creationTimestamp"); });
  if (latest != jobs.end()) q.examine(q.open(**latest));
  if (at(cron_job, "spec").get_bool("suspend")) return note_suspended(q, cron_job);
  const Value& event = q.warning(cron_job, "");
  if (time_at(event, "lastTimestamp") > time_at(cron_job, "status.lastScheduleTime")) {
    if (text(event, "reason") == "FailedCreate") return check_refusal(q, cron_job, text(event, "message"));
    q.add(Level::kWarning, "ScheduleMissed", cron_job,
          "The CronJob has had a problem since it last started a Job.")
        .because(q.event_text(event))
        .step("Check its schedule, timeZone and startingDeadlineSeconds.", command_on(cron_job, "edit"));
  }
  if (text(cron_job, "spec.concurrencyPolicy") == "Forbid" && !items(cron_job, "status.active").empty())
    q.add(Level::kNote, "JobStillActive", cron_job,
          "No new Job starts while " + text(items(cron_job, "status.active")[0], "name") +
              " runs, because concurrencyPolicy is Forbid.")
        .step("Wait for that Job, or delete it if it hangs.");
}

void check_autoscaler(Inquiry& q, const Value& autoscaler) {
  const std::string &kind = text(autoscaler, "spec.scaleTargetRef.kind"),
                    &name = text(autoscaler, "spec.scaleTargetRef.name");
  const std::string resource = workload_resource(kind);
  const Lookup target = resource.empty() ? Lookup{} : q.get(resource, ns_of(autoscaler), name);
  if (target.is_missing) {
    const std::string meant = q.similar_name(resource, ns_of(autoscaler), name);
    Finding& finding =
        q.add(Level::kCause, "MissingTarget", autoscaler,
              "The " + kind + " " + name + " that the autoscaler should scale does not exist.");
    q.offer_undelete(finding, resource, ns_of(autoscaler), name);
    finding.step(
        meant.empty() ? "Correct scaleTargetRef." : "If you meant " + meant + ", correct scaleTargetRef.",
        meant.empty() ? command_on(autoscaler, "edit")
                      : patch_command(autoscaler, "spec.scaleTargetRef.name", meant));
    return;
  }
  const bool is_explained = target.object != nullptr && q.examine(*target.object);
  for (const char* type : {"AbleToScale", "ScalingActive"}) {
    const Value& failed = condition(autoscaler, type);
    if (!is_false(autoscaler, type) || text(failed, "reason") == "ScalingDisabled") continue;
    const std::string request = between(text(failed, "message"), "missing request for ", " ");
    if (!request.empty() && target.object != nullptr)
      return advise_change(
          q.add(
               Level::kCause, "MissingRequest", autoscaler,
               "The autoscaler cannot compute a percentage, because a container requests no " + request + ".")
              .because(condition_text(failed)),
          *target.object, "Give every container a request for " + request + ".");
    q.add(is_explained ? Level::kEffect : Level::kCause, "CannotScale", autoscaler,
          type[0] == 'A' ? "The autoscaler cannot read or change the size of its target."
                         : "The autoscaler gets no metrics.")
        .because(condition_text(failed))
        .step("Compare its metrics with what the pods report.", command({"top", "pods"}, ns_of(autoscaler)));
    return;
  }
  if (const Value& limited = condition(autoscaler, "ScalingLimited");
      is_true(autoscaler, "ScalingLimited") && text(limited, "reason") == "TooManyReplicas")
    q.add(Level::kWarning, "AtMaximum", autoscaler,
          "The autoscaler wants more pods than its maxReplicas of " +
              plain(at(autoscaler, "spec.maxReplicas")) + ".")
        .because(condition_text(limited))
        .step("Raise maxReplicas.", command_on(autoscaler, "edit"));
}

void check_budget(Inquiry& q, const Value& budget) {
  if (number(budget, "status.disruptionsAllowed") > 0 || number(budget, "status.observedGeneration") == 0)
    return;
  const auto selector =
      api::LabelSelector::from_json(at(budget, "spec.selector")).value_or(api::LabelSelector::nothing());
  Items pods;
  for (const PodGroup& group : q.pod_groups(ns_of(budget))) {
    if (q.spend(1 + selector.requirements().size()) && selector.matches(&group.labels))
      pods.insert(pods.end(), group.pods.begin(), group.pods.end());
  }
  if (pods.empty() && q.may_list("pods", ns_of(budget)) && q.spend(0)) {
    q.add(Level::kWarning, "SelectorMatchesNothing", budget,
          "The budget protects nothing, because its selector matches no pod.")
        .because("The selector is " + selector.to_string() + ".")
        .step("Compare it with the labels of the pods.",
              command({"get", "pods", "--show-labels"}, ns_of(budget)));
    return;
  }
  const bool is_explained = q.examine_all(pods);
  q.add(Level::kWarning, "BlocksEvictions", budget,
        "The budget allows no eviction, so draining a node with one of its pods hangs.")
      .because("It demands " + counted(number(budget, "status.desiredHealthy"), "ready pod") + ", and has " +
               std::to_string(number(budget, "status.currentHealthy")) + ".")
      .step(is_explained ? "Repair the pods that are not ready, or relax the budget."
                         : "Run more pods, or relax the budget.",
            command_on(budget, "edit"));
}

}  // namespace coxswain::why
