// `apply --what-if`. The report is made as JSON, which -o prints, and then turned into text.
#include <algorithm>
#include <ranges>
#include <span>

#include "cli/apply/commands.h"
#include "cli/apply/field_changes.h"
#include "cli/apply/plan.h"
#include "cli/apply/quota_totals.h"
#include "cli/apply/workload_pods.h"
#include "cli/colour.h"
#include "cli/insight.h"
#include "cli/log_sources.h"
#include "cli/terminal.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostShownFields = 20, kMostShownNodes = 8, kMostShownValueBytes = 100;

void add_field_list(json::Value& entry, const char* list, std::vector<FieldChange> changes) {
  std::ranges::sort(changes, {}, &FieldChange::path);
  const bool is_secret = entry.get_string("kind") == "Secret";
  for (const FieldChange& change : changes) {
    if (change.path.starts_with("status") || change.path.contains(kPartOfSet)) continue;
    json::Value& field = entry[list].push_back(json::Value::object({{"field", change.path}}));
    const bool is_hidden = is_secret && !change.path.starts_with("metadata");
    if (!change.before.is_null()) field.set("before", is_hidden ? "***" : change.before);
    if (!change.after.is_null()) field.set("after", is_hidden ? "***" : change.after);
  }
}

json::Value entry_of(const Item& item, const char* action) {
  return json::Value::object({{"apiVersion", item.kind->info().api_version()},
                              {"kind", item.kind->kind},
                              {"namespace", item.ns},
                              {"name", item.name},
                              {"action", action}});
}

json::Value entry_of(Applier& applier, const ApplyStep& step) {
  const auto& [before, after, operation] = step.applied;
  json::Value entry = entry_of(step.item, step.refusal            ? "refuse"
                                          : operation == "pruned" ? "prune"
                                          : before.is_null()      ? "create"
                                          : before == after       ? "keep"
                                                                  : "change");
  if (step.refusal) entry.set("refusal", step.refusal->message);
  if (!step.waits_for.empty()) entry.set("notChecked", "it needs " + step.waits_for + " first");
  if (after.is_null() || before == after) return entry;
  const json::Value& sent = step.item.object;
  if (!before.is_null()) {
    add_field_list(entry, "changes", field_changes(before, after));
    // Other managers may have added list elements, so only the fields that change are of interest.
    std::vector<FieldChange> replaced = replaced_by_server(sent, after);
    std::erase_if(replaced, [](const FieldChange& change) { return change.path.contains("[#"); });
    add_field_list(entry, "admission", replaced);
    return entry;
  }
  add_field_list(entry, "admission", replaced_by_server(sent, after));
  const json::Value posted =
      applier.options.server_side ? applier.dry_run().create(applier.api(), step.item).value_or({}) : after;
  add_field_list(entry, "admission", added_by_admission(sent, posted));
  return entry;
}

// Sends one pod through admission. Returns the pod for the scheduler, or null if it is refused.
json::Value admit_pod(Applier& applier, const ApplyPlan& plan, const ApplyStep& step, const json::Value& pod,
                      json::Value& report) {
  if (step.item.kind->kind == "Pod" || !step.waits_for.empty()) return pod;
  const auto admitted = applier.api().raw(
      "POST", "/api/v1/namespaces/" + url_encode(step.item.ns) + "/pods?dryRun=All", json::write(pod));
  if (admitted.ok()) {
    add_field_list(report, "admission", replaced_by_server(pod, *admitted));
    add_field_list(report, "admission", added_by_admission(pod, *admitted));
    return *admitted;
  }
  if (const ApplyStep* awaited = awaited_step(plan.steps, step.item, admitted.error())) {
    report.set("notChecked", "they need " + awaited->item.label() + " first");
  } else if (admitted.error().message.contains("cannot create resource \"pods\"")) {
    report.set("notChecked", "you may not create pods");
  } else {
    report.set("refusal", admitted.error().message);
    return {};
  }
  return pod;
}

// Adds the member `pods` to the entries of the steps that would make pods. Returns one admitted pod for each
// step, or null.
json::Array add_pods(Applier& applier, const ApplyPlan& plan, json::Array& entries) {
  json::Array admitted(plan.steps.size());
  std::set<std::string> future_claims;
  for (const ApplyStep& step : plan.steps)
    if (step.item.kind->kind == "PersistentVolumeClaim" && step.applied.before.is_null())
      future_claims.insert(step.item.ns + "/" + step.item.name);
  json::Value request;
  std::vector<std::size_t> asked;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const ApplyStep& step = plan.steps[i];
    const auto pods =
        new_pods_of(step.applied.before, step.waits_for.empty() ? step.applied.after : step.item.object);
    if (step.refusal || !pods) continue;
    json::Value& report = member_at(entries[i], {"pods"});
    if (!pods->on_every_node) report.set("count", pods->count);
    json::Value pod = admit_pod(applier, plan, step, pods->pod, report);
    if (pod.is_null()) continue;
    admitted[i] = pod;
    request["workloads"].push_back(placement_request(*pods, std::move(pod), future_claims));
    asked.push_back(i);
  }
  if (asked.empty()) return admitted;
  const auto answer = ask_insight(applier.session, "placement", {}, json::write(request));
  if (!answer.ok()) {
    complain("The pods were not placed: " + answer.error().message + "\n");
    return admitted;
  }
  const json::Array& placed = json::list_at(*answer, "workloads");
  for (std::size_t i = 0; i < std::min(placed.size(), asked.size()); ++i)
    entries[asked[i]]["pods"].set("placement", placed[i]);
  print_insight_notes(*answer, "Ask about fewer pods.");
  return admitted;
}

// The quotas of a namespace as they will be after the apply.
std::vector<QuotaTotals> future_quotas(Applier& applier, const ApplyPlan& plan, const std::string& ns) {
  std::map<std::string, json::Value> by_name;
  const auto listed =
      applier.api().for_each({"", "v1", "ResourceQuota", "resourcequotas"}, ns, {}, [&](json::Value quota) {
        const std::string name = quota.get_string_path({"metadata", "name"});
        by_name[name] = std::move(quota);
      });
  if (!listed.ok())
    complain("The objects in " + printable_line(ns) +
             " were checked against quotas only one by one: " + listed.error().message + "\n");
  const auto is_quota = [&](const ApplyStep& step) {
    return step.item.kind->kind == "ResourceQuota" && step.item.ns == ns;
  };
  for (const ApplyStep& step : plan.pruned | std::views::filter(is_quota)) by_name.erase(step.item.name);
  for (const ApplyStep& step : plan.steps | std::views::filter(is_quota)) {
    if (step.applied.after.is_null()) continue;
    by_name[step.item.name] = step.applied.after;
    if (api::adds_limits(step.applied.before, step.applied.after.find_path({"spec", "hard"})))
      complain("The existing objects were not counted for the new limits of " +
               printable_line(step.item.label()) + ".\n");
  }
  std::vector<QuotaTotals> quotas;
  for (auto& [name, quota] : by_name) quotas.emplace_back(std::move(quota));
  return quotas;
}

// The pods that go away because their workload is pruned, shrinks, or gets a new template.
json::Array leaving_pods(Applier& applier, const ApplyStep& step) {
  const auto& [before, after, operation] = step.applied;
  const auto pods = new_pods_of(before, after);
  const auto replicas = [](const json::Value& one) {
    return json::member_or_null(one, "spec").get_int("replicas");
  };
  const bool all_leave = after.is_null() || (pods && !pods->replaces.is_null());
  const std::int64_t most = all_leave ? INT64_MAX : replicas(before) - replicas(after);
  const Result<std::string> selector = pod_selector_of(before);
  json::Array found;
  if (most <= 0 || !selector.ok() || before.find_path({"spec", "template"}) == nullptr) return found;
  static_cast<void>(applier.api().for_each(
      client::kPods, step.item.ns, {.label_selector = *selector}, [&](json::Value pod) {
        const std::string phase = pod.get_string_path({"status", "phase"});
        if (std::ssize(found) < most && phase != "Failed" && phase != "Succeeded")
          found.push_back(std::move(pod));
      }));
  return found;
}

// Adds a `refusal` to the entries whose objects or pods exceed a quota together with the earlier ones.
void add_up_quotas(Applier& applier, const ApplyPlan& plan, const json::Array& admitted,
                   json::Array& entries) {
  const api::QuotaKind pods("", "pods");
  std::map<std::string, std::vector<QuotaTotals>> by_namespace;
  const auto quotas_of = [&](const ApplyStep& step) -> std::span<QuotaTotals> {
    if (step.item.ns.empty() || step.refusal || step.applied.before == step.applied.after) return {};
    const auto [known, is_new] = by_namespace.try_emplace(step.item.ns);
    if (is_new) known->second = future_quotas(applier, plan, step.item.ns);
    return known->second;
  };
  const auto kind_of = [](const ApplyStep& step) {
    return api::QuotaKind(step.item.kind->info().group, step.item.kind->info().plural);
  };
  // Controllers try again, so a new pod also gets the room that a later object frees.
  for (const auto* steps : {&plan.pruned, &plan.steps}) {
    for (const ApplyStep& step : *steps) {
      const json::Array leaving = quotas_of(step).empty() ? json::Array() : leaving_pods(applier, step);
      for (QuotaTotals& quota : quotas_of(step)) {
        for (const json::Value& old : leaving) quota.add(pods, old, -1);
        if (steps == &plan.pruned) quota.add(kind_of(step), step.applied.before, -1);
        quota.settle();
      }
    }
  }
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const ApplyStep& step = plan.steps[i];
    const json::Value& report = json::member_or_null(entries[i], "pods");
    const std::int64_t count =
        report.get_int("count", json::member_or_null(report, "placement").get_int("placed"));
    for (QuotaTotals& quota : quotas_of(step)) {
      quota.add(kind_of(step), step.applied.before, -1);
      quota.add(kind_of(step), step.applied.after, 1);
      if (const std::string refusal = quota.settle(); !refusal.empty()) entries[i].set("refusal", refusal);
      if (step.item.kind->kind != "Pod") quota.add(pods, admitted[i], count);
      if (const std::string refusal = quota.settle(); !refusal.empty())
        entries[i]["pods"].set("refusal", refusal);
    }
  }
}

void print_report_line(int depth, const std::string& text, Colour colour = Colour::kNone) {
  put(std::string(2 * depth, ' ') + painted(printable_line(text), colour) + "\n");
}

void print_fields(int depth, const std::string& title, const json::Array& fields) {
  const auto shown = [](const json::Value* value) {
    const std::string text = value == nullptr ? "<none>" : json::write(*value);
    return text.size() <= kMostShownValueBytes ? text : text.substr(0, kMostShownValueBytes) + "...";
  };
  for (std::size_t i = 0; i < std::min(fields.size(), kMostShownFields); ++i)
    print_report_line(depth, title + fields[i].get_string("field") + ": " + shown(fields[i].find("before")) +
                                 " -> " + shown(fields[i].find("after")));
  if (fields.size() > kMostShownFields)
    print_report_line(
        depth, "and " + std::to_string(fields.size() - kMostShownFields) + " more (-o yaml shows all)");
}

void print_findings_of(int depth, const json::Value& entry) {
  print_fields(depth, "", json::list_at(entry, "changes"));
  print_fields(depth, "admission changes ", json::list_at(entry, "admission"));
  if (entry.find("refusal"))
    print_report_line(depth, "refused: " + entry.get_string("refusal"), Colour::kRed);
  if (entry.find("notChecked"))
    print_report_line(depth, "admission was not checked: " + entry.get_string("notChecked"), Colour::kYellow);
}

void print_placement(const json::Value& placement) {
  const json::Array& nodes = json::list_at(placement, "nodes");
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(nodes.size(), kMostShownNodes); ++i)
    parts.push_back(nodes[i].get_string("name") + " (" + std::to_string(nodes[i].get_int("pods")) + ")");
  if (nodes.size() > parts.size())
    parts.push_back(std::to_string(nodes.size() - parts.size()) + " more nodes");
  const auto count = [&](const char* name) { return std::to_string(placement.get_int(name)); };
  if (!nodes.empty())
    print_report_line(2, count("placed") + " would run on " + join(parts, ", "), Colour::kGreen);
  if (const auto victims = json::strings_in(json::list_at(placement, "preempts")); !victims.empty())
    print_report_line(2, "they would preempt " + join(victims, ", "), Colour::kYellow);
  if (placement.get_int("pending") > 0)
    print_report_line(2, count("pending") + " would stay pending: " + placement.get_string("message"),
                      Colour::kRed);
  else if (placement.find("message"))
    print_report_line(2, placement.get_string("message"), Colour::kYellow);
}

void print_entry(const json::Value& entry, const std::string& usual_ns) {
  constexpr std::pair<std::string_view, const char*> kWords[] = {
      {"create", " would be created"}, {"change", " would be changed"},
      {"keep", " is unchanged"},       {"prune", " would be pruned"},
      {"refuse", " would be refused"}, {"release", " would leave the set, and stay in the cluster"}};
  const std::string action = entry.get_string("action"), ns = entry.get_string("namespace");
  print_report_line(0,
                    label_of_reference(entry) + (ns.empty() || ns == usual_ns ? "" : " in " + ns) +
                        std::ranges::find(kWords, action, [](const auto& row) { return row.first; })->second,
                    action == "keep" ? Colour::kFaint : Colour::kBold);
  print_findings_of(1, entry);
  const json::Value* pods = entry.find("pods");
  if (pods == nullptr) return;
  print_report_line(1, "new pods: " + (pods->find("count") ? std::to_string(pods->get_int("count"))
                                                           : std::string("one on each suitable node")));
  print_findings_of(2, *pods);
  if (const json::Value* placement = pods->find("placement")) print_placement(*placement);
}

}  // namespace

int show_what_if(Applier& applier) {
  if (applier.code != 0) return applier.code;
  const api::ApiResult<ApplyPlan> plan = plan_apply(applier);
  if (!plan.ok()) return fail(plan.error());
  json::Array entries;
  for (const ApplyStep& step : plan->steps) entries.push_back(entry_of(applier, step));
  add_up_quotas(applier, *plan, add_pods(applier, *plan, entries), entries);
  for (const ApplyStep& step : plan->pruned) entries.push_back(entry_of(applier, step));
  for (const Item& item : plan->released) entries.push_back(entry_of(item, "release"));
  const auto problems = std::ranges::count_if(entries, [](const json::Value& entry) {
    const json::Value* placement = entry.find_path({"pods", "placement"});
    return entry.find("refusal") || entry.find_path({"pods", "refusal"}) ||
           (placement != nullptr && placement->get_int("pending") > 0);
  });
  Result<Output> output = Output::make(applier.options.output);
  if (!output.ok()) return fail(output.error());
  if (!output->is_for_people())
    return print_applied(*output, {json::Value::object({{"objects", std::move(entries)}})}) | (problems > 0);
  for (const json::Value& entry : entries) print_entry(entry, applier.session.ns);
  say("\nNothing was written. " + (problems == 0   ? "No problem was found.\n"
                                   : problems == 1 ? "1 object has a problem.\n"
                                                   : std::to_string(problems) + " objects have problems.\n"));
  const auto is_unchecked = [](const json::Value& entry) {
    return entry.find("notChecked") || entry.find_path({"pods", "notChecked"});
  };
  if (std::ranges::any_of(entries, is_unchecked))
    say("Some admission checks could not run, so the real run can still be refused.\n");
  return problems > 0;
}

}  // namespace coxswain::cli
