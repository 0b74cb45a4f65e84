// The kinds that make pods, and those that scale and protect them.
#include "cli/describe/page.h"
#include "libs/api/meta/controller_reference.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

constexpr char kSelector[] = "Selector:\t{spec.selector:selector}\n";

// The objects whose controller is the described object.
Result<json::Array> controlled(const Page& page, std::string_view group, std::string_view plural) {
  std::string labels = filled("{spec.selector:selector}", page.object);
  if (labels.starts_with('<')) labels.clear();
  return page.read({.group = group, .plural = plural, .labels = labels}, [&](const Value& item) {
    const Value* owner = api::controller_reference(item);
    return owner != nullptr && at(*owner, "uid") == at(page.object, "metadata.uid");
  });
}

void write_pods_and_template(Page& page) {
  const auto pods = controlled(page, "", "pods");
  const auto count = [&](const char* phase) {
    return std::to_string(std::count_if(
        pods->begin(), pods->end(), [&](const Value& pod) { return text_at(pod, "status.phase") == phase; }));
  };
  page.column("Pods Status",
              {!pods.ok() ? "error in fetching pods: " + pods.error().message
                          : count("Running") + " Running / " + count("Pending") + " Waiting / " +
                                count("Succeeded") + " Succeeded / " + count("Failed") + " Failed"});
  write_pod_template(page, at(page.object, "spec.template"));
}

void write_reasons(Page& page) {
  page.list("Conditions:\n  Type\tStatus\tReason\n  ----\t------\t------\n",
            items_at(page.object, "status.conditions"), "  {type} \t{status}\t{reason}\n");
}

// The pod template without what the Deployment controller adds or leaves out.
Value plain_template(const Value& workload) {
  Value plain = at(workload, "spec.template");
  if (Value* labels = plain.find_path({"metadata", "labels"})) labels->erase("pod-template-hash");
  if (Value* metadata = plain.find("metadata")) metadata->erase("creationTimestamp");
  return plain;
}

void write_deployment(Page& page) {
  page.add(kNames);
  page.add(kCreated);
  page.add(kLabels);
  page.add(kSelector);
  page.add(
      "Replicas:\t{spec.replicas} desired | {status.updatedReplicas|0} updated | {status.replicas|0} total | "
      "{status.availableReplicas|0} available | {status.unavailableReplicas|0} unavailable\n"
      "StrategyType:\t{spec.strategy.type}\n"
      "MinReadySeconds:\t{spec.minReadySeconds|0}\n");
  page.add("RollingUpdateStrategy:\t{maxUnavailable?} max unavailable, {maxSurge} max surge\n",
           at(page.object, "spec.strategy.rollingUpdate"));
  write_pod_template(page, at(page.object, "spec.template"));
  write_reasons(page);
  const json::Array sets =
      sorted_by(controlled(page, "apps", "replicasets").value_or({}), "{metadata.creationTimestamp}");
  if (sets.empty()) return;
  const Value wanted = plain_template(page.object);
  Value lists = Value::object();
  for (const Value& set : sets) {
    lists[!has(lists, "new") && plain_template(set) == wanted ? "new" : "old"].push_back(
        filled("{metadata.name} ({status.replicas|0}/{spec.replicas} replicas created)", set));
  }
  page.add("OldReplicaSets:\t{old:commas and spaces|<none>}\nNewReplicaSet:\t{new:commas|<none>}\n", lists);
}

void write_replica_set(Page& page) {
  page.add(kNames);
  page.add(kSelector);
  page.add(kLabels);
  page.add(kController);
  page.add("Replicas:\t{status.replicas|0} current / {spec.replicas} desired\n");
  write_pods_and_template(page);
  write_reasons(page);
}

void write_stateful_set(Page& page) {
  page.add(kNames);
  page.add(kCreated);
  page.add(kSelector);
  page.add(kLabels);
  page.add(
      "Replicas:\t{spec.replicas} desired | {status.replicas|0} total\n"
      "Update Strategy:\t{spec.updateStrategy.type}\n"
      "  Partition:\t{spec.updateStrategy.rollingUpdate.partition?}\n"
      "  MaxUnavailable:\t{spec.updateStrategy.rollingUpdate.maxUnavailable?}\n");
  write_pods_and_template(page);
  page.list("Volume Claims:\n", items_at(page.object, "spec.volumeClaimTemplates"),
            "  Name:\t{metadata.name}\n"
            "  StorageClass:\t{:class}\n"
            "  Labels:\t{metadata.labels:labels}\n"
            "  Annotations:\t{metadata.annotations:labels}\n"
            "  Capacity:\t{spec.resources.requests.storage|<default>}\n"
            "  Access Modes:\t{spec.accessModes:list}\n",
            "Volume Claims:\t<none>\n");
}

void write_daemon_set(Page& page) {
  page.add(kNames);
  page.add(kSelector);
  page.add("Node-Selector:\t{spec.template.spec.nodeSelector:pairs}\n");
  page.add(kLabels);
  page.add(
      "Desired Number of Nodes Scheduled: {status.desiredNumberScheduled|0}\n"
      "Current Number of Nodes Scheduled: {status.currentNumberScheduled|0}\n"
      "Number of Nodes Scheduled with Up-to-date Pods: {status.updatedNumberScheduled|0}\n"
      "Number of Nodes Scheduled with Available Pods: {status.numberAvailable|0}\n"
      "Number of Nodes Misscheduled: {status.numberMisscheduled|0}\n");
  write_pods_and_template(page);
}

void write_job(Page& page) {
  page.add(kNames);
  page.add(kSelector);
  page.add(kLabels);
  page.add(kController);
  page.add(
      "Parallelism:\t{spec.parallelism?}\n"
      "Completions:\t{spec.completions|<unset>}\n"
      "Completion Mode:\t{spec.completionMode?}\n"
      "Suspend:\t{spec.suspend?}\n"
      "Backoff Limit:\t{spec.backoffLimit?}\n"
      "TTL Seconds After Finished:\t{spec.ttlSecondsAfterFinished?}\n"
      "Start Time:\t{status.startTime:time?}\n"
      "Completed At:\t{status.completionTime:time?}\n");
  if (std::int64_t end_ms = 0; parse_rfc3339(text_at(page.object, "status.completionTime"), &end_ms))
    page.text += filled("Duration:\t{status.startTime:age?}\n", page.object, end_ms);
  page.add(
      "Active Deadline Seconds:\t{spec.activeDeadlineSeconds?}s\nPods Statuses:\t{status.active|0} Active");
  page.add(" ({status.ready?} Ready)");
  page.add(" / {status.succeeded|0} Succeeded / {status.failed|0} Failed\n");
  if (text_at(page.object, "spec.completionMode") == "Indexed") {
    std::string indexes = filled("{status.completedIndexes|<none>}", page.object);
    if (const std::size_t comma = indexes.find(',', 50); comma != std::string::npos)
      indexes.replace(comma, std::string::npos, ",...");
    page.column("Completed Indexes", {indexes});
  }
  write_pod_template(page, at(page.object, "spec.template"));
}

void write_cron_job(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  page.add(
      "Schedule:\t{spec.schedule}\n"
      "Concurrency Policy:\t{spec.concurrencyPolicy}\n"
      "Suspend:\t{spec.suspend:truth|<unset>}\n"
      "Time Zone:\t{spec.timeZone|<unset>}\n"
      "Successful Job History Limit:\t{spec.successfulJobsHistoryLimit|<unset>}\n"
      "Failed Job History Limit:\t{spec.failedJobsHistoryLimit|<unset>}\n");
  page.add(has(page.object, "spec.startingDeadlineSeconds")
               ? "Starting Deadline Seconds:\t{spec.startingDeadlineSeconds}s\n"
               : "Starting Deadline Seconds:\t<unset>\n");
  const Value& job = at(page.object, "spec.jobTemplate.spec");
  page.add(
      "Selector:\t{selector:selector|<unset>}\n"
      "Parallelism:\t{parallelism|<unset>}\n"
      "Completions:\t{completions|<unset>}\n"
      "Active Deadline Seconds:\t{activeDeadlineSeconds?}s\n",
      job);
  write_pod_template(page, at(job, "template"));
  page.add(
      "Last Schedule Time:\t{status.lastScheduleTime:time|<unset>}\nActive "
      "Jobs:\t{status.active:names|<none>}\n");
}

void write_metric(Page& page, const Value& metric, const Value& status) {
  constexpr const char* kSources[][2] = {
      {"resource", "  resource {name} on pods"},
      {"containerResource", "  resource {name} of container \"{container}\" on pods"},
      {"pods", "  {metric.name:quoted} on pods"},
      {"object", "  {metric.name:quoted} on {describedObject.kind}/{describedObject.name}"},
      {"external", "  {metric.name:quoted}"}};
  for (const auto& [key, title] : kSources) {
    if (!has(metric, key)) continue;
    const Value& target = at(at(metric, key), "target");
    const Value& current = at(at(status, key), "current");
    page.add(title, at(metric, key));
    const std::string amount = has(target, "averageValue") ? "averageValue" : "value";
    if (has(target, "averageUtilization")) {
      page.text += "  (as a percentage of request):\t";
      page.add(has(current, "averageUtilization") ? "{averageUtilization}% ({averageValue})" : "<unknown>",
               current);
      return page.add(" / {averageUtilization}%\n", target);
    }
    if (has(metric, "object") || has(metric, "external"))
      page.text += amount == "value" ? " (target value)" : " (target average value)";
    page.text += filled(":\t{|<unknown>}", at(current, amount)) + filled(" / {}\n", at(target, amount));
    return;
  }
  page.add("  <unknown metric type {type:quoted}>\n", metric);
}

void write_autoscaler(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  page.add(kCreated);
  page.add(
      "Reference:\t{spec.scaleTargetRef.kind}/{spec.scaleTargetRef.name}\nMetrics:\t( current / target )\n");
  const json::Array& metrics = items_at(page.object, "spec.metrics");
  const json::Array& current = items_at(page.object, "status.currentMetrics");
  for (std::size_t i = 0; i < metrics.size(); ++i)
    write_metric(page, metrics[i], i < current.size() ? current[i] : Value());
  page.add("Min replicas:\t{spec.minReplicas|<unset>}\nMax replicas:\t{spec.maxReplicas}\n");
  if (has(page.object, "spec.behavior")) page.text += "Behavior:\n";
  for (const auto& [title, path] : {std::pair{"  Scale Up:\n", "spec.behavior.scaleUp"},
                                    {"  Scale Down:\n", "spec.behavior.scaleDown"}}) {
    const Value& rules = at(page.object, path);
    if (rules.is_null()) continue;
    page.text += title + filled("    Stabilization Window: {stabilizationWindowSeconds?} seconds\n", rules);
    page.list(filled("    Select Policy: {selectPolicy|Max}\n    Policies:\n", rules),
              items_at(rules, "policies"),
              "      - Type: {type}\tValue: {value}\tPeriod: {periodSeconds} seconds\n");
  }
  page.add(
      "{spec.scaleTargetRef.kind} pods:\t{status.currentReplicas|0} current / {status.desiredReplicas|0} "
      "desired\n");
  page.list("Conditions:\n  Type\tStatus\tReason\tMessage\n  ----\t------\t------\t-------\n",
            items_at(page.object, "status.conditions"), "  {type}\t{status}\t{reason}\t{message}\n");
}

void write_disruption_budget(Page& page) {
  page.add(kNames);
  page.add(
      "Min available:\t{spec.minAvailable?}\n"
      "Max unavailable:\t{spec.maxUnavailable?}\n"
      "Selector:\t{spec.selector:selector|<unset>}\n"
      "Status:\n"
      "    Allowed disruptions:\t{status.disruptionsAllowed|0}\n"
      "    Current:\t{status.currentHealthy|0}\n"
      "    Desired:\t{status.desiredHealthy|0}\n"
      "    Total:\t{status.expectedPods|0}\n");
}

}  // namespace

std::vector<Layout> workload_layouts() {
  return {{"v1/Pod", write_pod},
          {"apps/v1/Deployment", write_deployment},
          {"apps/v1/ReplicaSet", write_replica_set},
          {"apps/v1/StatefulSet", write_stateful_set},
          {"apps/v1/DaemonSet", write_daemon_set},
          {"batch/v1/Job", write_job},
          {"batch/v1/CronJob", write_cron_job},
          {"autoscaling/v2/HorizontalPodAutoscaler", write_autoscaler},
          {"policy/v1/PodDisruptionBudget", write_disruption_budget}};
}

}  // namespace coxswain::cli::describe
