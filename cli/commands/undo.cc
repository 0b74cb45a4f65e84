#include <algorithm>
#include <set>

#include "cli/errors.h"
#include "cli/json_text.h"
#include "cli/selection.h"
#include "cli/undo_steps.h"
#include "cli/waiting.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

using json::member_or_null;

// `written` is one of the objects of /insight/v1/last-command.
api::ApiResult<json::Value> plan_for_object(const Session& session, const json::Value& written) {
  const std::string type = written.get_string("type");
  const std::int64_t first = written.get_int("firstRevision"), last = written.get_int("lastRevision");
  const std::string advice = ". `coxctl history " + label_in_plan(written) + "` shows its versions";
  if (type == "replaced") return own_error("the command has deleted it and created it again" + advice);
  InsightQuery query = query_of_reference(member_or_null(written, "object"));
  if (type != "deleted") {
    add_revisions(query, first, type == "created" ? first : last);
    query.emplace_back("ofCommand", "true");
    return ask_insight(session, "undo", query);
  }
  COX_ASSIGN_OR_RETURN(json::Value plan, ask_insight(session, "undelete", query));
  for (const json::Value& deletion : json::list_at(plan, "changes")) {
    if (deletion.get_int("revision") > last)
      return own_error("it was created again later, and then deleted by " + user_of_change(deletion) +
                       advice);
  }
  return plan;
}

constexpr char kDefinitions[] = "customresourcedefinitions.apiextensions.k8s.io";

// What others need comes back first, and what the command has created goes last, the newest first.
std::pair<int, std::int64_t> place_in_order(const json::Value& written) {
  const std::string type = written.get_string("type"),
                    resource = written.get_string_path({"object", "resource"});
  if (type == "created") return {3, -written.get_int("firstRevision")};
  if (type != "deleted") return {2, 0};
  return {resource == "namespaces" || resource == kDefinitions ? 0 : 1, 0};
}

Proposal plans_for_objects(const Session& session, json::Array objects) {
  std::ranges::stable_sort(objects, {}, place_in_order);
  using Id = std::array<std::string, 3>;
  const auto id_of = [](const json::Value& part) {
    const json::Value& object = member_or_null(part, "object");
    return Id{object.get_string("resource"), object.get_string("namespace"), object.get_string("name")};
  };
  Proposal proposal;
  std::set<Id> revived;
  for (const json::Value& one : objects) {
    const Id id = id_of(one);
    if (revived.contains(id)) continue;
    const bool lacks_home =
        revived.contains({"namespaces", "", id[1]}) || revived.contains({kDefinitions, "", id[0]});
    if (lacks_home && one.get_string("type") == "deleted") {
      proposal.later.push_back(one);
    } else if (auto plan = plan_for_object(session, one); !plan.ok()) {
      proposal.problems.push_back(label_in_plan(one) + ": " + plan.error().message);
    } else {
      for (const json::Value& step : json::list_at(*plan, "steps")) {
        if (step.get_string("method") == "POST") revived.insert(id_of(step));
      }
      proposal.plans.push_back(*std::move(plan));
    }
  }
  return proposal;
}

int bring_back_the_rest(const Session& session, const json::Array& later, UndoOptions options) {
  // A new definition is served a moment after its creation.
  const Deadline deadline(30'000);
  for (const json::Value& one : later) {
    for (bool waits = one.find_path({"object", "kind"}) == nullptr; waits;) {
      const auto plan = plan_for_object(session, one);
      waits = !plan.ok() && plan.error().code == 400 && deadline.pause(50);
    }
  }
  options.yes = true;
  return offer_plans(session, plans_for_objects(session, later), options);
}

int undo_last_command(const Session& session, const UndoOptions& options) {
  if (!options.output.empty() && !options.dry_run) return fail_usage("-o prints the plan: add --dry-run");
  const InsightQuery query = {{"namespace", session.ns_is_given ? session.ns : ""}};
  const auto command = ask_insight(session, "last-command", query);
  // An earlier api-server can only take back the last write.
  if (!command.ok() && client::is_not_found(command.error()))
    return run_undo_plan(session, "undo", query, options);
  if (!command.ok()) return fail(command.error());
  const json::Array& objects = json::list_at(*command, "objects");
  if (objects.empty() && command->get_int("hidden") == 0 && !command->get_bool("cut"))
    return fail(own_error(
        "no change of your last command can be taken back: name an object, or look at `coxctl history`"));
  Proposal proposal = plans_for_objects(session, objects);
  if (command->get_int("hidden") > 0)
    proposal.problems.push_back(
        "your last command has written objects whose history you may not read: ask an administrator");
  if (command->get_bool("cut") || !json::list_at(*command, "gaps").empty())
    proposal.problems.push_back("the command may have written more objects: look at `coxctl history`");
  if (!options.output.empty()) {
    put(pretty_json(json::Value::object({{"plans", proposal.plans},
                                         {"problems", json::list_of_strings(proposal.problems)},
                                         {"later", proposal.later}})) +
        "\n");
    return 0;
  }
  const int code = offer_plans(session, proposal, options);
  return code != 0 || options.dry_run || proposal.later.empty()
             ? code
             : bring_back_the_rest(session, proposal.later, options);
}

int run_undo(const GlobalOptions& global, const UndoOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok()) return fail_usage(target.error().message);
  if (target->name.empty() && !options.target.empty())
    return fail_usage("name one object, for example deployment/web, or none for your own last change");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  if (target->name.empty()) return undo_last_command(*session, options);
  return run_undo_plan(*session, "undo", query_of_target(*session, *target), options);
}

}  // namespace

Command undo_command() {
  auto o = std::make_shared<UndoOptions>();
  return {
      .name = "undo",
      .summary = "Take back your last command, or the last change of an object",
      .examples =
          "Examples:\n  coxctl undo\n  coxctl undo deployment/web\n  coxctl undo configmap/settings @2h "
          "--dry-run\n\n"
          "Without an object, it takes back your last command that has changed something, even if you ran\n"
          "that with kubectl. What the command has created is deleted.\n"
          "With @, all changes by users after that revision, age or time are taken back. The changes of\n"
          "controllers stay. An undo is a change, too, so a second one takes back the first.",
      .arguments = joined(
          {undo_arguments(
               *o, "TYPE/NAME and an optional @WHEN (default: all that your last command has written)"),
           {{"--delete-created", &o->deletes_created,
             "With --yes: also delete what the command has created"}}}),
      .run = [o](const GlobalOptions& global) { return run_undo(global, *o); }};
}

}  // namespace coxswain::cli
