#include <set>

#include "cli/command.h"
#include "cli/json_text.h"
#include "cli/objects.h"
#include "cli/printer.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct AuditOptions {
  std::vector<std::string> targets;
  std::string by, until, output;
  std::int64_t limit = 50;
  bool reads = false, refused = false;
};

std::string audited_object(const json::Value& event) {
  const auto part = [&](const char* field) { return event.get_string_path({"objectRef", field}); };
  std::string text = part("resource");
  if (text.empty()) return event.get_string("requestURI");
  for (const char* field : {"name", "subresource"}) text += part(field).empty() ? "" : "/" + part(field);
  const std::string uri = event.get_string("requestURI");
  if (!part("name").empty() || !uri.contains('?')) return text;
  for (const std::string& parameter : split(uri.substr(uri.find('?') + 1), '&')) {
    if (parameter.starts_with("labelSelector=") || parameter.starts_with("fieldSelector="))
      text += "[" + url_decode(parameter.substr(parameter.find('=') + 1)).value_or("") + "]";
  }
  return text;
}

std::vector<std::string> audit_row(const json::Value& event) {
  std::string user = event.get_string_path({"user", "username"});
  if (const json::Value* other = event.find("impersonatedUser"))
    user += " as " + other->get_string("username");
  const json::Array& sources = json::list_at(event, "sourceIPs");
  const json::Value* code = event.find_path({"responseStatus", "code"});
  const bool is_dry_run = event.find_path({"annotations", "coxswain.io/dry-run"}) != nullptr;
  const std::string agent = event.get_string("userAgent");
  return {event.get_string("requestReceivedTimestamp").substr(0, 19) + "Z",
          user.empty() ? "<unknown>" : user,
          event.get_string("verb") + (is_dry_run ? " (dry run)" : ""),
          event.get_string_path({"objectRef", "namespace"}),
          audited_object(event),
          code != nullptr                                  ? json::write(*code)
          : event.get_string("stage") == "RequestReceived" ? "<no answer>"
                                                           : "<client left>",
          sources.empty() || !sources[0].is_string() ? "" : sources[0].as_string(),
          agent.substr(0, agent.find(' '))};
}

void print_audit_events(const json::Array& events) {
  if (events.empty())
    return complain(
        "The audit log has no such request. Reads appear only with --reads, refusals with --refused, and "
        "other namespaces with -A.\n");
  std::vector<std::vector<std::string>> rows = {
      {"TIME", "USER", "VERB", "NAMESPACE", "OBJECT", "CODE", "FROM", "CLIENT"}};
  std::set<std::string> shown;  // a stream has one event for its start and one for its end
  for (const json::Value& event : events) {
    if (shown.insert(event.get_string("auditID")).second) rows.push_back(audit_row(event));
  }
  say(align(rows));
}

// Returns false if an api-server could not be searched.
bool report_searched_servers(const json::Value& list) {
  std::vector<std::string> searched;
  std::string missing;
  for (const json::Value& server : json::list_at(list, "servers")) {
    const std::string name = server.get_string("name"), address = server.get_string("address");
    const std::string label = name.empty() || address.empty() ? name + address : name + " (" + address + ")";
    if (server.find("error") == nullptr)
      searched.push_back(label);
    else
      missing += (label.empty() ? "The other api-servers" : "The api-server " + label) +
                 " could not be asked: " + server.get_string("error") + "\n";
  }
  if (!searched.empty()) complain("Searched the api-servers " + join(searched, ", ") + ".\n");
  if (!missing.empty())
    complain(missing + "The result may be incomplete. Repeat the command when all api-servers answer.\n");
  return missing.empty();
}

int run_audit(const GlobalOptions& global, const AuditOptions& options) {
  auto session = connect_and_discover(global);
  if (!session) return 1;
  std::string query = "/audit/v1/events?limit=" + std::to_string(options.limit) +
                      "&user=" + url_encode(options.by) + "&until=" + url_encode(options.until) +
                      (options.reads ? "&reads" : "") + (options.refused ? "&refused" : "");
  bool in_namespace = session->ns_is_given;
  if (!options.targets.empty()) {
    const auto targets = parse_targets(session->discovery, session->ns, options.targets);
    if (!targets.ok()) return fail(targets.error());
    if (targets->size() != 1) return fail_usage("name one object or one type, for example deployment/web");
    const client::ResourceInfo kind = targets->front().kind->info();
    query += "&apiGroup=" + url_encode(kind.group) + "&resource=" + url_encode(kind.plural);
    if (!targets->front().name.empty()) query += "&name=" + url_encode(targets->front().name);
    in_namespace = kind.namespaced;
  }
  if (in_namespace && !global.all_namespaces) query += "&namespace=" + url_encode(session->ns);
  const auto list = session->api->raw("GET", query);
  if (!list.ok()) return fail(list.error());
  const json::Array& events = json::list_at(*list, "items");
  if (options.output == "json")
    put(pretty_json(*list) + "\n");
  else
    print_audit_events(events);
  const bool is_complete = report_searched_servers(*list);
  const std::string since = list->get_string("completeSince");
  // A full page of newer events does not reach back to the gap.
  if (!since.empty() &&
      (std::ssize(events) < options.limit || events.front().get_string("stageTimestamp") < since))
    complain("Events before " + since +
             " may be missing, because a log file was full. Those of very active users are removed first.\n");
  if (std::ssize(events) == options.limit)
    complain("For older events, add --until " + events.front().get_string("stageTimestamp") +
             ", or raise --limit.\n");
  return is_complete ? 0 : 1;
}

}  // namespace

Command audit_command() {
  auto o = std::make_shared<AuditOptions>();
  return {
      .name = "audit",
      .summary = "Search the audit log: who sent which request, when, and from where",
      .examples =
          "Examples:\n  coxctl audit deployment/web\n  coxctl audit secret/db --reads\n  coxctl audit --by "
          "alice --refused\n\n"
          "All api-servers are searched. If one cannot be asked, it is named, and the exit code is 1.",
      .arguments = {{"target",
                     &o->targets,
                     "TYPE, TYPE/NAME or TYPE NAME (default: all objects; -n limits them to one namespace)",
                     {.offer = Offer::kObjects}},
                    {"--by", &o->by, "Only requests of this user"},
                    {"--until", &o->until,
                     "Only events up to this time in UTC, like 2026-12-30 or 2026-12-30T09:15"},
                    {"--reads", &o->reads, "Also show recorded reads, by default those of Secrets"},
                    {"--refused", &o->refused,
                     "Show requests that were refused for their credentials, permissions or URL"},
                    {"--limit",
                     &o->limit,
                     "How many events to show, at most 1000",
                     {.positive = true, .show_default = true}},
                    {"-o,--output", &o->output, "Print the events instead of a table", {.one_of = {"json"}}}},
      .run = [o](const GlobalOptions& global) { return run_audit(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
