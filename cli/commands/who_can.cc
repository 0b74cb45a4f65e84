#include <map>

#include "cli/colour.h"
#include "cli/command.h"
#include "cli/errors.h"
#include "cli/insight.h"
#include "cli/json_text.h"
#include "cli/printer.h"
#include "cli/rbac_rules.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

struct WhoCanOptions {
  std::string verb, kind, name, output;
};

// Each grant gets the field `verb`.
api::ApiResult<json::Value> ask_for_verbs(const Session& session, const WhoCanOptions& options,
                                          const std::string& ns) {
  json::Value all;
  json::Array grants;
  bool is_cut = false;
  for (const std::string& verb : split(options.verb, ',')) {
    if (verb.empty()) return own_error("name the verbs like this: get,list,watch");
    complain(warning_about_verb(verb, options.kind.starts_with('/')));
    const InsightQuery query{
        {"verb", verb}, {"kind", options.kind}, {"name", options.name}, {"namespace", ns}};
    COX_ASSIGN_OR_RETURN(all, ask_insight(session, "who-can", query));
    is_cut |= all.get_bool("cut");
    for (const json::Value& grant : json::list_at(all, "grants"))
      if (grant.is_object()) grants.emplace_back(grant).set("verb", verb);
  }
  if (!all.is_object()) all = json::Value::object();
  all.set("grants", std::move(grants));
  all.set("cut", is_cut);
  return all;
}

// Grants that differ only in their verb share a row.
void print_grants(const json::Array& grants, bool shows_verbs) {
  std::vector<std::vector<std::string>> rows = {{"TYPE", "SUBJECT", "WHERE", "BINDING", "ROLE", "VERBS"}};
  std::map<std::vector<std::string>, std::size_t> numbers;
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
    const auto [row, is_new] =
        numbers.try_emplace({grant.get_string_path({"subject", "kind"}),
                             (home.empty() ? "" : home + "/") + grant.get_string_path({"subject", "name"}),
                             where, label("binding"), label("role")},
                            rows.size());
    if (is_new) rows.emplace_back(row->first).emplace_back();
    rows[row->second].back() += (is_new ? "" : ",") + grant.get_string("verb");
  }
  if (!shows_verbs)
    for (auto& row : rows) row.pop_back();
  if (grants.empty())
    complain("No binding that you may read allows this.\n");
  else
    say(align(rows));
}

int run_who_can(const GlobalOptions& global, const WhoCanOptions& options) {
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer = ask_for_verbs(*session, options, global.all_namespaces ? "" : session->ns);
  if (!answer.ok()) return fail(answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  print_grants(json::list_at(*answer, "grants"), options.verb.contains(','));
  if (options.verb == "get" && options.kind.starts_with("secret") && stderr_is_terminal())
    complain("The verbs list and watch reveal the values of Secrets, too: ask for get,list,watch.\n");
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
          "Examples:\n  coxctl who-can get,list,watch secrets -n shop\n  coxctl who-can create pods/exec -A\n"
          "  coxctl who-can get /metrics\n\n"
          "The group system:masters, nodes and an authorization webhook need no binding.",
      .arguments =
          {{"verb", &o->verb, "A verb such as get or delete, or several with commas", {.required = true}},
           {"type", &o->kind, "TYPE, TYPE/SUBRESOURCE or a path", {.required = true, .offer = Offer::kKinds}},
           {"name", &o->name, "The name of one object"},
           {"-o,--output", &o->output, "Print the answer instead of a table", {.one_of = {"json"}}}},
      .run = [o](const GlobalOptions& global) { return run_who_can(global, *o); },
      .all_namespaces = true};
}

}  // namespace coxswain::cli
