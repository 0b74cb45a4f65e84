#include <algorithm>
#include <cstdio>

#include "cli/change.h"
#include "cli/wait_condition.h"
#include "cli/waiting.h"

namespace coxswain::cli {
namespace {

struct WaitOptions {
  Selection selection{.recursive = true};
  OutputOptions output;
  std::vector<std::string> conditions;
  std::string timeout = "30s";
};

struct Waiter {
  std::vector<WaitCondition> conditions;
  Deadline deadline;

  bool waits_for(WaitCondition::Kind kind) const {
    return std::ranges::contains(conditions, kind, &WaitCondition::kind);
  }

  // All conditions must hold at the same time.
  api::ApiResult<bool> all_hold(const json::Value& live) const {
    for (const WaitCondition& condition : conditions) {
      const Result<bool> holds = condition.holds_for(live);
      if (!holds.ok()) return own_error(holds.error().message);
      if (!*holds) return false;
    }
    return true;
  }

  // The objects that a selector matches. With --for=create, it waits for the first one.
  api::ApiResult<std::vector<Item>> matching(client::ApiClient& api, const Item& target,
                                             const Selection& selection) const {
    std::vector<Item> items;
    do {
      COX_RETURN_IF_ERROR(list_chunks(api, target, selection, [&](json::Value chunk) {
        for (Item& item : listed_items(*target.kind, std::move(chunk))) items.push_back(std::move(item));
      }));
    } while (items.empty() && waits_for(WaitCondition::Kind::kCreate) && deadline.pause(500));
    return items;
  }

  // Returns the last state of the object; null if it was to be deleted, and has never been seen.
  api::ApiResult<json::Value> wait(client::ApiClient* api, const Item& item) const {
    json::Value last = item.uid.empty() ? json::Value() : item.object;
    std::string uid = item.uid;
    const StateCheck check = [&](const json::Value* live) -> api::ApiResult<bool> {
      if (waits_for(WaitCondition::Kind::kDelete)) {
        if (live == nullptr || (!uid.empty() && live->get_string_path({"metadata", "uid"}) != uid))
          return true;
        uid = live->get_string_path({"metadata", "uid"});
      }
      if (live == nullptr && last.is_null() && !waits_for(WaitCondition::Kind::kCreate))
        return api::not_found({item.kind->group, item.kind->plural}, item.name);
      if (live == nullptr) return false;
      last = *live;
      return all_hold(last);
    };
    COX_ASSIGN_OR_RETURN(const bool met,
                         api == nullptr ? check(&item.object) : wait_for(*api, item, deadline, check));
    if (met) return last;
    return own_error("timed out waiting for the condition on " +
                     (api == nullptr ? item.label() : item.kind->plural + "/" + item.name));
  }
};

Result<Waiter> make_waiter(const WaitOptions& options) {
  COX_ASSIGN_OR_RETURN(const std::int64_t timeout_ms, parse_timeout("--timeout", options.timeout));
  Waiter waiter{{}, Deadline(timeout_ms)};
  for (const std::string& text : options.conditions) {
    COX_ASSIGN_OR_RETURN(waiter.conditions.emplace_back(), WaitCondition::parse(text));
  }
  if (waiter.conditions.size() > 1 && waiter.waits_for(WaitCondition::Kind::kDelete))
    return make_error(ErrorCode::kInvalidArgument, "--for=delete cannot be combined with another condition");
  return waiter;
}

int run_wait(const GlobalOptions& global, WaitOptions options) {
  options.selection.recursive &= options.selection.kustomization.empty();  // -R is on by default here
  const Result<Waiter> waiter = make_waiter(options);
  if (!waiter.ok()) return fail(waiter.error());
  Result<Change> printer = Change::make({}, options.output);
  if (!printer.ok()) return fail(printer.error());
  const auto selected = select_objects(global, options.selection, Want::kTargets);
  if (!selected) return 1;
  int code = selected->code;
  bool found = false;
  for (const Item& target : selected->items) {
    const bool is_one = !target.name.empty() || options.selection.local;
    const auto items =
        is_one ? std::vector{target} : waiter->matching(*selected->api, target, options.selection);
    if (!items.ok()) return fail(items.error());
    for (const Item& item : *items) {
      found = true;
      Change::Answer last = waiter->wait(selected->api.get(), item);
      if (!last.ok() || !last->is_null()) code |= printer->report(std::move(last), "condition met");
      std::fflush(stdout);
    }
  }
  if (found || code != 0 || waiter->waits_for(WaitCondition::Kind::kDelete)) return code;
  return fail_usage(waiter->waits_for(WaitCondition::Kind::kCreate) ? "timed out waiting for the condition"
                                                                    : "no matching resources found");
}

}  // namespace

Command wait_command() {
  auto o = std::make_shared<WaitOptions>();
  return {
      .name = "wait",
      .summary = "Wait until objects meet a condition",
      .examples =
          "Examples:\n"
          "  coxctl wait pods -l app=web --for=condition=Ready --timeout=2m\n"
          "  coxctl wait job/report --for=create --for=jsonpath='{.status.succeeded}'=1\n"
          "  coxctl wait namespace/old --for=delete",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile | kByLabel | kByField | kByAll | kLocalFlag),
           {{"--for",
             &o->conditions,
             "create, delete, condition=TYPE[=STATUS] or jsonpath=PATH[=VALUE]; may be repeated",
             {.required = true, .one_value = true}},
            {"--timeout",
             &o->timeout,
             "How long to wait for all objects together; 0 checks once",
             {.show_default = true}}},
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_wait(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
