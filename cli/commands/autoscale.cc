#include <climits>

#include "cli/generate/creation.h"
#include "cli/generate/parts.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct AutoscaleOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-autoscale"};
  OutputOptions output;
  std::int64_t least = -1, most = -1, cpu_percent = -1;
  std::string name, cpu, memory;
};

// `goal` is a percentage of the requests, a quantity, or a number of `unit`.
Result<void> add_goal(json::Value& metrics, const std::string& resource, std::string goal, const char* unit) {
  if (goal.empty()) return {};
  const std::string flag = "--" + resource;
  json::Value target;
  if (goal.ends_with('%')) {
    COX_ASSIGN_OR_RETURN(const json::Value percent,
                         generate::number_of(flag, goal.substr(0, goal.size() - 1), 1, INT_MAX));
    target = generate::shaped("{type: Utilization, averageUtilization: $0}", {percent});
  } else {
    if (goal.find_first_not_of("0123456789.") == std::string::npos) goal += unit;
    COX_ASSIGN_OR_RETURN(const json::Value amounts, generate::amounts_of(flag, resource + "=" + goal));
    target = generate::shaped("{type: AverageValue, averageValue: $0}", {amounts.get_string(resource)});
  }
  metrics.push_back(
      generate::shaped("{type: Resource, resource: {name: $0, target: $1}}", {resource, target}));
  return {};
}

Result<json::Value> autoscaler_spec(const AutoscaleOptions& o) {
  if (o.most < 1 || o.most < o.least)
    return generate::invalid_input("--max must be at least 1, and at least --min");
  if (o.cpu_percent > 0 && !o.cpu.empty())
    return generate::invalid_input("--cpu-percent and --cpu are mutually exclusive");
  json::Value metrics;
  COX_RETURN_IF_ERROR(
      add_goal(metrics, "cpu", o.cpu_percent > 0 ? std::to_string(o.cpu_percent) + "%" : o.cpu, "m"));
  COX_RETURN_IF_ERROR(add_goal(metrics, "memory", o.memory, "Mi"));
  return generate::shaped("{minReplicas: $0, maxReplicas: $1, metrics: $2}",
                          {o.least > 0 ? json::Value(o.least) : json::Value(), o.most, metrics});
}

api::ApiResult<void> check_scalable(client::ApiClient& api, const ServedKind& kind) {
  COX_ASSIGN_OR_RETURN(const json::Value listed,
                       api.raw("GET", (kind.group.empty() ? "/api/" : "/apis/") + kind.info().api_version()));
  for (const json::Value& resource : json::list_at(listed, "resources"))
    if (resource.get_string("name") == kind.plural + "/scale") return {};
  return own_error("cannot autoscale a " + kind.kind + ": it has no subresource scale");
}

int run_autoscale(const GlobalOptions& global, const AutoscaleOptions& o) {
  Result<json::Value> spec = autoscaler_spec(o);
  if (!spec.ok()) return fail(spec.error());
  const auto build = [&](const Selected& selected, const Item& item) -> Change::Answer {
    COX_RETURN_IF_ERROR(check_scalable(*selected.api, *item.kind));
    spec->set("scaleTargetRef",
              generate::shaped("{apiVersion: $0, kind: $1, name: $2}",
                               {item.kind->info().api_version(), item.kind->kind, item.name}));
    return generate::shaped(
        "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: $0}, spec: $1,"
        " status: {currentMetrics: null, desiredReplicas: 0}}",
        {o.name.empty() ? item.name : o.name, *spec});
  };
  return generate::create_for_each(global, o.selection, o.change, o.output,
                                   {.done = "autoscaled", .dry_run = "created", .build = build});
}

}  // namespace

Command autoscale_command() {
  auto o = std::make_shared<AutoscaleOptions>();
  return {
      .name = "autoscale",
      .summary = "Let the number of replicas follow the load",
      .examples = "Example:\n  coxctl autoscale deployment web --min=2 --max=10 --cpu=70%",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile),
           {{"--min", &o->least, "The lowest number of pods (default: 1)"},
            {"--max", &o->most, "The highest number of pods", {.required = true}},
            {"--cpu", &o->cpu, "The goal for each pod: a share of its request (70%), or an amount (500m)"},
            {"--memory", &o->memory, "The same for memory: 60% or 200Mi"},
            {"--cpu-percent", &o->cpu_percent, "The older form of --cpu=N%"},
            {"--name", &o->name, "The name of the HorizontalPodAutoscaler (default: that of the object)"}},
           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kSaveConfigFlag | kRecordFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_autoscale(global, *o); }};
}

}  // namespace coxswain::cli
