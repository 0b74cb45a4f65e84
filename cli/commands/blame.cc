#include <map>

#include "cli/command.h"
#include "cli/json_text.h"
#include "cli/past_versions.h"
#include "cli/printer.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct BlameOptions {
  std::vector<std::string> target;
  std::string output;
};

void print_blame(const json::Value& answer) {
  std::map<std::int64_t, std::vector<std::string>> cells;
  for (const json::Value& change : json::list_at(answer, "changes")) {
    const std::int64_t revision = change.get_int("revision");
    cells[revision] = {std::to_string(revision), time_of_change(change), user_of_change(change),
                       client_of_change(change)};
  }
  std::vector<std::vector<std::string>> rows = {{"REVISION", "TIME", "USER", "CLIENT", "FIELD"}};
  bool has_unknown = false;
  for (const json::Value& field : json::list_at(answer, "fields")) {
    const auto known = cells.find(field.get_int("revision"));
    has_unknown |= known == cells.end();
    rows.push_back(known != cells.end() ? known->second : std::vector<std::string>(4, "-"));
    rows.back().push_back(field.get_string("path") + ": " + field.get_string("value"));
  }
  say(align(rows));
  if (has_unknown)
    complain("Fields with - were set before " + answer.get_string("since") +
             ", or by a change that is not recorded.\n");
}

int run_blame(const GlobalOptions& global, const BlameOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok() || target->name.empty() || !target->at.empty())
    return fail_usage("name one object, for example deployment/web");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer = ask_insight(*session, "blame", query_of_target(*session, *target));
  if (!answer.ok()) return fail(answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  print_blame(*answer);
  print_history_notes(*answer);
  print_insight_notes(*answer, "`coxctl history` lists all changes.");
  return 0;
}

}  // namespace

Command blame_command() {
  auto o = std::make_shared<BlameOptions>();
  return {.name = "blame",
          .summary = "Show who gave each field of an object its value, and when",
          .examples = "Example:\n  coxctl blame deployment/web | grep image",
          .arguments =
              {{"target", &o->target, "TYPE/NAME or TYPE NAME", {.required = true, .offer = Offer::kObjects}},
               {"-o,--output", &o->output, "Print the answer instead of a table", {.one_of = {"json"}}}},
          .run = [o](const GlobalOptions& global) { return run_blame(global, *o); }};
}

}  // namespace coxswain::cli
