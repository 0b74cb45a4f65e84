#include "cli/colour.h"
#include "cli/command.h"
#include "cli/json_text.h"
#include "cli/object_format.h"
#include "cli/past_versions.h"
#include "cli/printer.h"
#include "cli/terminal.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct HistoryOptions {
  std::vector<std::string> target;
  std::string since, output;
  std::int64_t limit = 30, upto = 0;
  bool deleted = false, status = false;
};

void print_changes(const json::Array& items, bool of_object, bool with_namespace) {
  std::vector<std::vector<std::string>> rows = {{"REVISION", "TIME", "USER", "CLIENT", "CHANGE"}};
  if (!of_object && with_namespace) rows[0].emplace_back("NAMESPACE");
  if (!of_object) rows[0].emplace_back("OBJECT");
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    std::vector<std::string> row = {std::to_string(item->get_int("revision")), time_of_change(*item),
                                    user_of_change(*item), client_of_change(*item), item->get_string("type")};
    if (const json::Value* object = item->find("object"); !of_object && object != nullptr) {
      if (with_namespace) row.push_back(object->get_string("namespace"));
      row.push_back(label_of_reference(*object));
      rows.push_back(row);
      continue;
    }
    for (const std::string& line : lines_of_change(*item)) {
      row.back() = line;
      rows.push_back(std::exchange(row, std::vector<std::string>(row.size())));
    }
  }
  say(align(rows));
}

int print_past_version(const Session& session, const PastTarget& target, const std::string& format) {
  const auto answer = ask_insight(session, "version", query_of_target(session, target));
  if (!answer.ok()) return fail(answer.error());
  const json::Value* then = json::object_at(*answer, "then");
  if (then == nullptr)
    return fail(make_error(ErrorCode::kNotFound, target.kind + "/" + target.name + " did not exist @" +
                                                     target.at + ": leave out the @ to list its versions"));
  const Result<std::string> text = format_object(*then, format.empty() ? "yaml" : format);
  if (!text.ok()) return fail(text.error());
  put(stdout_is_terminal() ? printable(*text) : *text);
  if (then->get_string("kind") == "Secret" && then->get_string("apiVersion") == "v1")
    complain("The history does not show the values of Secrets.\n");
  return 0;
}

// Controllers write a status many times for each change by a user, and would bury that change in the table.
bool is_hidden(const json::Value& change, const HistoryOptions& options) {
  return !options.status && options.output.empty() &&
         change.get_string_path({"author", "subresource"}) == "status";
}

// The server ends a search after a while, so one list may need several requests. `hidden` counts the changes
// that are left out.
api::ApiResult<json::Value> ask_for_changes(const Session& session, bool of_object, const InsightQuery& query,
                                            const HistoryOptions& options, std::int64_t& hidden) {
  constexpr int kMostRequests = 50;
  json::Array items, gaps;
  std::int64_t upto = options.upto;
  for (int request = 1;; ++request) {
    InsightQuery page = query;
    page.emplace_back("limit",
                      std::to_string(std::min<std::int64_t>(options.limit - std::ssize(items), 1'000)));
    page.emplace_back("upto", std::to_string(upto));
    COX_ASSIGN_OR_RETURN(json::Value answer, ask_insight(session, of_object ? "history" : "changes", page));
    for (const json::Value& change : json::list_at(answer, "items")) {
      if (is_hidden(change, options))
        ++hidden;
      else
        items.push_back(change);
    }
    std::ranges::copy(json::list_at(answer, "gaps"), std::back_inserter(gaps));
    upto = answer.get_int("next");
    if (upto > 0 && std::ssize(items) < options.limit && request < kMostRequests) continue;
    if (!answer.is_object()) answer = json::Value::object();
    answer.set("items", std::move(items));
    answer.set("gaps", std::move(gaps));
    return answer;
  }
}

int run_history(const GlobalOptions& global, const HistoryOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok()) return fail_usage(target.error().message);
  const bool of_object = !target->name.empty();
  if (of_object && (options.deleted || !options.since.empty() || global.all_namespaces))
    return fail_usage("--deleted, --since and -A list the changes of many objects: leave out the name");
  if (!target->at.empty() && (!of_object || options.upto != 0))
    return fail_usage(
        "@ shows one version of one object, for example deployment/web @2h. For a list, use --since");
  if (target->at.empty() && options.output == "yaml")
    return fail_usage("-o yaml shows one version: add @REVISION");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  if (!target->at.empty()) return print_past_version(*session, *target, options.output);
  const InsightQuery query = of_object ? query_of_target(*session, *target)
                                       : InsightQuery{{"kind", target->kind},
                                                      {"namespace", global.all_namespaces ? "" : session->ns},
                                                      {"since", options.since},
                                                      {"deleted", options.deleted ? "true" : ""}};
  std::int64_t hidden = 0;
  const auto answer = ask_for_changes(*session, of_object, query, options, hidden);
  if (!answer.ok()) return fail(answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  const json::Array& items = json::list_at(*answer, "items");
  const bool is_unknown = of_object && items.empty() && hidden == 0 && !answer->get_bool("exists");
  if (!items.empty())
    print_changes(items, of_object, global.all_namespaces);
  else if (hidden == 0)
    complain(std::string(is_unknown ? "There is no such object, and no" : "No") +
             " such change was found since " + answer->get_string("since") + ", when the history begins.\n");
  if (is_unknown) suggest_other_target(*session, *target);
  if (hidden > 0)
    complain("Updates of the status are left out (" + std::to_string(hidden) + "). --status shows them.\n");
  print_history_notes(*answer);
  if (answer->get_int("next") > 0)
    complain("For older changes, add --upto " + std::to_string(answer->get_int("next")) +
             ", or raise --limit.\n");
  else if (!of_object)
    print_insight_notes(*answer, "Name a type.");
  return is_unknown ? 1 : 0;
}

}  // namespace

Command history_command() {
  auto o = std::make_shared<HistoryOptions>();
  return {.name = "history",
          .summary = "Show who changed or deleted an object, and how, or show an earlier version",
          .examples =
              "Examples:\n  coxctl history deployment/web\n  coxctl history deployment/web @2h\n"
              "  coxctl history --deleted -A\n  coxctl history configmaps --since 30m\n\n"
              "@ takes a revision, an age (90s, 2h, 3d) or a time (2026-12-30T09:15:00Z).",
          .arguments =
              {{"target",
                &o->target,
                "TYPE/NAME and an optional @WHEN, or TYPE (default: all but Events)",
                {.offer = Offer::kObjects}},
               {"--deleted", &o->deleted, "List only deletions"},
               {"--status", &o->status, "Also list the updates of the status"},
               {"--since", &o->since, "List only the changes since this age or time"},
               {"--upto", &o->upto, "List only the changes up to this revision", {.positive = true}},
               {"--limit", &o->limit, "How many changes to list", {.positive = true, .show_default = true}},
               {"-o,--output",
                &o->output,
                "The format of a version; json also works for lists",
                {.one_of = {"json", "yaml"}}}},
          .run = [o](const GlobalOptions& global) { return run_history(global, *o); },
          .all_namespaces = true};
}

}  // namespace coxswain::cli
