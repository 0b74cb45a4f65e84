#include "cli/command.h"
#include "cli/insight.h"
#include "cli/json_text.h"
#include "cli/printer.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct FindOptions {
  std::string word, output;
  std::vector<std::string> kinds;
  std::int64_t limit = 50;
};

void print_found(const json::Array& results) {
  std::vector<std::vector<std::string>> rows = {{"NAMESPACE", "OBJECT", "FIELD", "VALUE"}};
  for (const json::Value& result : results) {
    const json::Array& matches = json::list_at(result, "matches");
    const json::Value best = matches.empty() ? json::Value() : matches[0];
    rows.push_back({result.get_string("namespace"), label_of_reference(result), best.get_string("field"),
                    best.get_string("value")});
  }
  say(align(rows));
}

int run_find(const GlobalOptions& global, const FindOptions& options) {
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer =
      ask_insight(*session, "find",
                  {{"q", options.word},
                   {"namespace", session->ns_is_given && !global.all_namespaces ? session->ns : ""},
                   {"kinds", join(options.kinds, ",")},
                   {"limit", std::to_string(options.limit)}});
  if (!answer.ok()) return fail(answer.error());
  const json::Array& results = json::list_at(*answer, "results");
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
  } else {
    if (results.empty())
      complain("No object contains \"" + options.word + "\".\n");
    else
      print_found(results);
    print_insight_notes(*answer, "Use a longer word, -n or --kind, or raise --limit.");
  }
  return results.empty() ? 1 : 0;
}

}  // namespace

Command find_command() {
  auto o = std::make_shared<FindOptions>();
  return {
      .name = "find",
      .summary = "Search all objects for a name, label, image, address or other value",
      .examples =
          "Examples:\n  coxctl find checkout\n  coxctl find 10.244.1.7\n"
          "  coxctl find nginx:1.27 --kind deploy,sts -n shop\n\n"
          "Without -n, all namespaces are searched. The exit code is 1 if nothing is found.",
      .arguments = {{"word", &o->word, "The text to find; case does not matter", {.required = true}},
                    {"--kind", &o->kinds, "Search only these kinds"},
                    {"--limit",
                     &o->limit,
                     "How many objects to show, at most 1000",
                     {.positive = true, .show_default = true}},
                    {"-o,--output", &o->output, "Print the answer instead of a table", {.one_of = {"json"}}}},
      .run = [o](const GlobalOptions& global) { return run_find(global, *o); },
      .all_namespaces = true};
}

}  // namespace coxswain::cli
