#include "cli/undo_steps.h"

#include <algorithm>
#include <map>

#include "cli/errors.h"
#include "cli/json_text.h"
#include "cli/question.h"
#include "cli/terminal.h"
#include "cli/waiting.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

using json::member_or_null;

void print_undo_plan(const json::Value& plan, bool is_proposal) {
  const auto line = [](const std::string& text) { say(printable_line(text) + "\n"); };
  const std::string action = plan.get_string("action");
  const bool undeletes = action == "undelete";
  for (const json::Value& change : json::list_at(plan, "changes"))
    line(label_in_plan(plan) +
         (undeletes            ? " was deleted by "
          : action == "delete" ? " was created by "
                               : " was changed by ") +
         user_of_change(change) + " at " + time_of_change(change) + " (revision " +
         std::to_string(change.get_int("revision")) + ").");
  if (!json::list_at(plan, "steps").empty()) line(is_proposal ? "To take that back:" : "Taking that back:");
  if (!json::list_at(plan, "fields").empty()) {
    json::Value update = plan;
    update.set("type", "updated");
    for (const std::string& field : lines_of_change(update)) line("  " + field);
  }
  for (const json::Value& step : json::list_at(plan, "steps")) {
    if (undeletes && step.get_string("method") == "POST")
      line("  create " + label_in_plan(step) + ", last written by " +
           step.get_string("writer", "an unknown user"));
    else if (undeletes)
      line("  link   " + label_in_plan(step));
    else if (action == "delete")
      line("  delete " + label_in_plan(step));
  }
  if (const std::int64_t left = plan.get_int("leftToControllers"); left > 0)
    line("Objects that their controllers create again: " + std::to_string(left));
  for (const json::Value& note : json::list_at(plan, "notes"))
    line("Note: " + label_in_plan(note) + " " + note.get_string("text") + ".");
  for (const std::string& path : json::strings_in(json::list_at(plan, "conflicts")))
    line("Conflict: " + path + " was changed again later.");
  std::fflush(stdout);
  print_history_notes(plan);
  print_insight_notes(plan, "If you carry it out, run the command again for the rest.");
}

// Asks for the same plan again: with the values of Secrets, and for the present version of the object.
api::ApiResult<json::Value> renewed_plan(const Session& session, const json::Value& shown) {
  const json::Array& changes = json::list_at(shown, "changes");
  const bool undeletes = shown.get_string("action") == "undelete";
  InsightQuery query = query_of_reference(member_or_null(shown, "object"));
  if (std::ranges::any_of(json::list_at(shown, "steps"),
                          [](const json::Value& step) { return step.get_bool("withheld"); }))
    query.emplace_back("secretValues", "true");
  for (const std::string_view flag : {"intoRecreated", "ofCommand"}) {
    if (shown.get_bool(flag)) query.emplace_back(flag, "true");
  }
  if (!undeletes && !changes.empty())
    add_revisions(query, changes.back().get_int("revision"), changes.front().get_int("revision"));
  COX_ASSIGN_OR_RETURN(json::Value plan, ask_insight(session, undeletes ? "undelete" : "undo", query));
  const auto summary = [](const json::Value& one) {
    json::Value parts = json::Value::array({member_or_null(one, "fields"), member_or_null(one, "conflicts")});
    for (const json::Value& change : json::list_at(one, "changes"))
      parts.push_back(change.get_int("revision"));
    for (const json::Value& step : json::list_at(one, "steps"))
      parts.push_back(member_or_null(step, "object"));
    return parts;
  };
  const bool is_gone = shown.get_string("action") == "delete" && plan.get_string("action") != "delete";
  if (!is_gone && summary(plan) != summary(shown))
    return own_error("the plan has changed since it was shown, so nothing was done: run the command again");
  return plan;
}

class StepSender {
 public:
  explicit StepSender(const Session& session) : session_(session) {}

  api::ApiResult<json::Value> send(const json::Value& step) {
    api::ApiResult<json::Value> answer = request(step, "body");
    // A new definition is served a moment after its creation.
    for (const Deadline deadline(30'000); awaits_kind_ && !answer.ok() &&
                                          (answer.error().code == 404 || answer.error().code == 503) &&
                                          deadline.pause(50);)
      answer = request(step, "body");
    if (!answer.ok() && answer.error().code == 422 && step.find("fallbackBody") != nullptr) {
      answer = request(step, "fallbackBody");
      if (answer.ok())
        complain("Warning: " + label_in_plan(step) +
                 " has new addresses and node ports, because the old ones were refused.\n");
    }
    // A full quota refuses the creation before the api-server notices that the object exists.
    if (!answer.ok() && step.get_bool("mergeIfExists") &&
        (client::is_already_exists(answer.error()) || answer.error().code == 403)) {
      auto merged =
          session_.api->raw("PATCH", path_of_created(step) + kManager,
                            json::write(member_or_null(step, "body")), "application/merge-patch+json");
      if (merged.ok() || merged.error().code != 404) answer = std::move(merged);
    }
    awaits_kind_ = answer.ok() && step.get_string_path({"object", "kind"}) == "CustomResourceDefinition";
    if (const std::string old = step.get_string("oldUid"); !old.empty())
      new_uids_[old] = answer.ok() ? answer->get_string_path({"metadata", "uid"}) : "";
    if (answer.ok() && creates_quota(step)) answer = counted_quota(path_of_created(step));
    const bool has_failed = !answer.ok() && !client::is_already_exists(answer.error());
    lacks_prerequisite_ |= has_failed && step.get_bool("prerequisite");
    lacks_quota_ |= has_failed && creates_quota(step);
    return answer;
  }

  // Returns why the step must not be sent after the failure of an earlier one, or "".
  std::string skip_if_unsafe(const json::Value& step) {
    if (const std::string needed = step.get_string("needs"); !needed.empty() && new_uids_[needed].empty())
      return "this command has not created the claim for it";
    // The default ServiceAccount cannot wait, because a later run would keep the controller's empty one.
    const bool may_go_on = lacks_quota_ ? creates_quota(step) || step.get_bool("mergeIfExists")
                                        : !lacks_prerequisite_ || step.get_bool("prerequisite");
    if (may_go_on || step.get_string("method") != "POST") return {};
    new_uids_[step.get_string("oldUid")] = "";
    return lacks_quota_ ? "a quota of its namespace is not in force"
                        : "it may need a policy or a setting that was not created";
  }

 private:
  static constexpr const char* kManager = "?fieldManager=coxctl-undo";

  static bool creates_quota(const json::Value& step) {
    return step.get_string("method") == "POST" &&
           step.get_string_path({"object", "resource"}) == "resourcequotas";
  }

  static std::string path_of_created(const json::Value& step) {
    return step.get_string("path") + "/" + url_encode(step.get_string_path({"object", "name"}));
  }

  // A new quota limits nothing until the controller-manager has written its status.
  api::ApiResult<json::Value> counted_quota(const std::string& path) {
    for (const Deadline deadline(30'000);;) {
      COX_ASSIGN_OR_RETURN(json::Value quota, session_.api->raw("GET", path));
      if (quota.find_path({"spec", "hard"}) == nullptr || quota.find_path({"status", "hard"}) != nullptr)
        return quota;
      if (!deadline.pause(20))
        return own_error(
            "it was created, but limits nothing yet: check that the controller-manager runs, and continue "
            "only when `coxctl get quota` shows the limits");
    }
  }

  api::ApiResult<json::Value> request(const json::Value& step, std::string_view member) {
    json::Value body = member_or_null(step, member);
    const auto renew = [this](json::Value& holder) {  // false: the object of this uid was not created
      const auto found = new_uids_.find(holder.get_string("uid"));
      if (found != new_uids_.end()) holder.set("uid", found->second);
      return found == new_uids_.end() || !found->second.empty();
    };
    if (json::Value* metadata = body.find("metadata"); metadata != nullptr && !renew(*metadata))
      return own_error("it was not created, so its owners are not set");
    if (json::Value* owners = body.find_path({"metadata", "ownerReferences"});
        owners != nullptr && owners->is_array()) {
      // The garbage collector would delete an object whose owner is missing.
      json::Array kept;
      for (json::Value& owner : owners->as_array()) {
        if (renew(owner)) kept.push_back(std::move(owner));
      }
      *owners = std::move(kept);
    }
    const std::string method = step.get_string("method");
    return session_.api->raw(method == "POST" || method == "DELETE" ? method : "PATCH",
                             step.get_string("path") + kManager, json::write(body),
                             step.get_string("contentType"));
  }

  const Session& session_;
  std::map<std::string, std::string> new_uids_;  // by the old uid; "": the creation has failed
  bool awaits_kind_ = false, lacks_prerequisite_ = false, lacks_quota_ = false;
};

int carry_out_undelete(const Session& session, const json::Value& plan) {
  StepSender sender(session);
  int code = 0;
  for (const json::Value& step : json::list_at(plan, "steps")) {
    if (const std::string why = sender.skip_if_unsafe(step); !why.empty()) {
      complain(label_in_plan(step) + " is skipped, because " + why + "\n");
      code = 1;
      continue;
    }
    const auto answer = sender.send(step);
    const bool is_root = member_or_null(step, "object") == member_or_null(plan, "object");
    if (answer.ok()) {
      say(label_in_plan(step) + (step.get_string("method") == "POST" ? " created\n" : " linked\n"));
    } else if (!is_root && client::is_already_exists(answer.error())) {
      say(label_in_plan(step) + " exists again, and stays as it is\n");
    } else {
      complain(label_in_plan(step) + ": ");
      code = fail(answer.error());
      if (is_root) return code;
    }
  }
  if (code != 0)
    complain("Remove the cause, and run `coxctl undelete " + label_in_plan(plan) +
             "` for the missing objects.\n");
  return code;
}

// A status update between the plan and the patch makes the precondition fail, but leaves the plan as it is.
int carry_out_undo(const Session& session, const json::Value& shown, json::Value plan) {
  constexpr int kMostTries = 10;
  const bool deletes = plan.get_string("action") == "delete";
  for (int tries = 1; !json::list_at(plan, "steps").empty(); ++tries) {
    // The precondition does not cover the dependents that the object has got since the plan was shown.
    if (deletes || tries > 1) {
      auto renewed = renewed_plan(session, shown);
      if (!renewed.ok()) return fail(renewed.error());
      plan = *std::move(renewed);
      if (json::list_at(plan, "steps").empty()) break;
    }
    const auto answer = StepSender(session).send(json::list_at(plan, "steps")[0]);
    // The garbage collector may have been quicker, if an earlier step has deleted the object's owner.
    if (answer.ok() || (deletes && client::is_not_found(answer.error()))) break;
    if (!client::is_conflict(answer.error()) || tries == kMostTries) return fail(answer.error());
  }
  say(label_in_plan(plan) + (deletes ? " deleted\n" : " reverted\n"));
  return 0;
}

int carry_out(const Session& session, const json::Value& shown, const json::Value& plan) {
  return plan.get_string("action") == "undelete" ? carry_out_undelete(session, plan)
                                                 : carry_out_undo(session, shown, plan);
}

}  // namespace

// A label is quoted, because it is pasted into commands, and the name of a Role may contain `$(...)`.
std::string label_in_plan(const json::Value& part) {
  const json::Value& object = member_or_null(part, "object");
  const std::string ns = object.get_string("namespace");
  return printable_line(shell_word(label_of_reference(object)) + (ns.empty() ? "" : " -n " + ns));
}

void add_revisions(InsightQuery& query, std::int64_t first, std::int64_t last) {
  query.emplace_back("revision", std::to_string(last));
  if (first != last) query.emplace_back("at", std::to_string(first - 1));
}

InsightQuery query_of_reference(const json::Value& object) {
  return {{"kind", object.get_string("resource")},
          {"namespace", object.get_string("namespace")},
          {"name", object.get_string("name")}};
}

int offer_plans(const Session& session, const Proposal& proposal, const UndoOptions& options) {
  const auto any_has = [&](std::string_view list) {
    return std::ranges::any_of(proposal.plans,
                               [&](const json::Value& plan) { return !json::list_at(plan, list).empty(); });
  };
  const bool asks = !options.yes && can_ask_user();
  const bool has_conflicts = any_has("conflicts") || !proposal.problems.empty();
  const bool is_cut =
      std::ranges::any_of(proposal.plans, [](const json::Value& plan) { return plan.get_bool("cut"); });
  const bool refuses = !options.partial && (has_conflicts || is_cut || any_has("gaps"));
  for (const json::Value& plan : proposal.plans) print_undo_plan(plan, options.dry_run || asks || refuses);
  for (const std::string& problem : proposal.problems) say(printable_line("Problem: " + problem) + ".\n");
  for (const json::Value& one : proposal.later)
    say(label_in_plan(one) + " comes back after its namespace or definition.\n");
  if (options.dry_run) return 0;
  if (!any_has("steps")) {
    complain("Nothing was changed.\n");
    return has_conflicts || any_has("notes") ? 1 : 0;
  }
  if (refuses)
    return fail(own_error(
        "nothing was changed, because the plan is not complete. Add --partial to carry it out anyway"));
  if (asks && !user_says_yes("Continue?")) {
    complain("Nothing was changed.\n");
    return 1;
  }
  // Several people and scripts often share one user name.
  if (!options.yes && !can_ask_user() && options.target.empty())
    return fail_usage("without a terminal, name the object or add --yes");
  // After a command that has changed nothing, the last command is an earlier one, which may have created
  // everything.
  const auto deletes = [](const json::Value& plan) {
    return plan.get_string("action") == "delete" && !json::list_at(plan, "steps").empty();
  };
  if (!asks && !options.deletes_created && std::ranges::any_of(proposal.plans, deletes))
    return fail_usage(
        "nothing was changed, because the plan deletes objects. Check it, and add --delete-created");
  // The values of Secrets are fetched before the first write, which could change the later plans.
  json::Array whole = proposal.plans;
  for (json::Value& plan : whole) {
    if (std::ranges::none_of(json::list_at(plan, "steps"),
                             [](const json::Value& step) { return step.get_bool("withheld"); }))
      continue;
    auto renewed = renewed_plan(session, plan);
    if (!renewed.ok()) return fail(renewed.error());
    plan = *std::move(renewed);
  }
  for (std::size_t i = 0; i < whole.size(); ++i) {
    if (json::list_at(whole[i], "steps").empty() || carry_out(session, proposal.plans[i], whole[i]) == 0)
      continue;
    // A later object may need this one, such as the quota of its namespace.
    for (++i; i < whole.size(); ++i) complain(label_in_plan(whole[i]) + " is skipped\n");
    if (whole.size() > 1)
      complain(
          "Remove the cause, and name each of the remaining objects in `coxctl undo` or `coxctl delete`.\n");
    return 1;
  }
  return 0;
}

std::vector<Argument> undo_arguments(UndoOptions& options, std::string target) {
  return {
      {"target", &options.target, std::move(target), {.offer = Offer::kObjects}},
      {"--dry-run", &options.dry_run, "Only show the plan"},
      {"-y,--yes", &options.yes, "Do not ask on a terminal"},
      {"--partial", &options.partial, "Carry out the rest of a plan that has conflicts or may be incomplete"},
      {"-o,--output", &options.output, "With --dry-run: print the plan as json", {.one_of = {"json"}}}};
}

int run_undo_plan(const Session& session, std::string_view endpoint, const InsightQuery& query,
                  const UndoOptions& options) {
  if (!options.output.empty() && !options.dry_run) return fail_usage("-o prints the plan: add --dry-run");
  const auto shown = ask_insight(session, endpoint, query);
  if (!shown.ok()) {
    fail(shown.error());
    if (endpoint == "undo" && client::is_not_found(shown.error()))
      suggest_other_target(session, parse_past_target(options.target).value_or({}));
    return 1;
  }
  if (!shown->is_object())
    return fail(own_error("the server has sent no plan: check that it is a Coxswain api-server"));
  if (options.output.empty()) return offer_plans(session, {.plans = {*shown}}, options);
  put(pretty_json(*shown) + "\n");
  return 0;
}

}  // namespace coxswain::cli
