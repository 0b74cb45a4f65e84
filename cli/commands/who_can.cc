#include "cli/command.h"
#include "cli/insight.h"
#include "cli/json_text.h"
#include "cli/printer.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

struct WhoCanOptions {
  std::string verb, kind, name, output;
};

void print_grants(const json::Array& grants) {
  std::vector<std::vector<std::string>> rows = {{"TYPE", "SUBJECT", "WHERE", "BINDING", "ROLE"}};
  for (const json::Value& grant : grants) {
    const auto label = [&](const char* part) {
      return to_lower(grant.get_string_path({part, "kind"})) + "/" + grant.get_string_path({part, "name"});
    };
    const std::string home = grant.get_string_path({"subject", "namespace"});
    std::string where = grant.get_string_path({"binding", "namespace"});
    if (where.empty()) where = "*";
    const std::int64_t omitted = grant.get_int("omittedNames");
    if (const json::Array& names = json::list_at(grant, "onlyNames"); !names.empty())
      where += " (only " + join(json::strings_in(names), ", ") +
               (omitted > 0 ? " and " + std::to_string(omitted) + " more)" : ")");
    rows.push_back({grant.get_string_path({"subject", "kind"}),
                    (home.empty() ? "" : home + "/") + grant.get_string_path({"subject", "name"}), where,
                    label("binding"), label("role")});
  }
  if (grants.empty())
    complain("No binding that you may read allows this.\n");
  else
    say(align(rows));
}

int run_who_can(const GlobalOptions& global, const WhoCanOptions& options) {
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer = ask_insight(*session, "who-can",
                                  {{"verb", options.verb},
                                   {"kind", options.kind},
                                   {"name", options.name},
                                   {"namespace", global.all_namespaces ? "" : session->ns}});
  if (!answer.ok()) return fail(answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  print_grants(json::list_at(*answer, "grants"));
  print_insight_notes(*answer, "Name a namespace or an object.");
  return 0;
}

}  // namespace

Command who_can_command() {
  auto o = std::make_shared<WhoCanOptions>();
  return {
      .name = "who-can",
      .summary = "Show who may do something, and which binding and role allow it",
      .examples =
          "Examples:\n  coxctl who-can get secrets db -n shop\n  coxctl who-can create pods/exec -A\n"
          "  coxctl who-can get /metrics\n\n"
          "The group system:masters, nodes and an authorization webhook need no binding.",
      .arguments =
          {{"verb", &o->verb, "A verb such as get, list, create or delete", {.required = true}},
           {"type", &o->kind, "TYPE, TYPE/SUBRESOURCE or a path", {.required = true, .offer = Offer::kKinds}},
           {"name", &o->name, "The name of one object"},
           {"-o,--output", &o->output, "Print the answer instead of a table", {.one_of = {"json"}}}},
      .run = [o](const GlobalOptions& global) { return run_who_can(global, *o); },
      .all_namespaces = true};
}

}  // namespace coxswain::cli
