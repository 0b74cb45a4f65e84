#include "libs/registry/audit/search.h"

#include <algorithm>
#include <deque>
#include <fstream>
#include <set>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/audit/auditor.h"
#include "libs/registry/audit/other_servers.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMostFoundEvents = 1'000;

bool is_proxied(const json::Value& event) {
  return event.get_string_path({"objectRef", "subresource"}) == "proxy";
}

bool is_arrival(const json::Value& event) { return event.get_string("stage") == "RequestReceived"; }

// The name in the URL of a proxy is [SCHEME:]NAME[:PORT].
std::string field_of_object(const json::Value& event, std::string_view field) {
  const std::string value = event.get_string_path({"objectRef", field});
  if (field != "name" || value.empty() || !is_proxied(event)) return value;
  const std::vector<std::string> parts = split(value, ':');
  return parts[parts.size() == 3 ? 1 : 0];
}

// Behind a proxy, the status is that of the pod, which may have acted before it has answered 403.
bool has_refusing_status(const json::Value& event) {
  if (is_proxied(event) && event.get_string_path({"annotations", "authorization.k8s.io/decision"}) == "allow")
    return false;
  const json::Value* status = json::object_at(event, "responseStatus");
  return status != nullptr && (status->get_int("code") == 401 || status->get_int("code") == 403);
}

bool is_searched(const json::Value& event, const http::Request& query, bool is_in_refusals) {
  for (const char* field : {"apiGroup", "resource", "namespace", "name"}) {
    if (query.query_value("resource") == "events" && field == std::string_view("apiGroup"))
      continue;  // two groups serve them
    const std::string value = field_of_object(event, field);
    // A request for a whole collection may concern the object, too.
    const bool is_collection =
        value.empty() && std::string_view(field).starts_with("name") && event.get_string("verb") != "create";
    if (query.has_query(field) && query.query_value(field) != value &&
        !(is_collection && query.has_query("resource")))
      return false;
  }
  const std::string_view user = query.query_value("user");
  if (!user.empty() && user != event.get_string_path({"user", "username"}) &&
      user != event.get_string_path({"impersonatedUser", "username"}))
    return false;
  const std::string verb = event.get_string("verb"),
                    subresource = event.get_string_path({"objectRef", "subresource"});
  const bool is_refused = is_in_refusals || has_refusing_status(event);
  // The deletion of a collection may have deleted some objects before it was refused.
  if (query_bool(query, "refused") ? !is_refused : is_refused && verb != "deletecollection") return false;
  const std::string uri = event.get_string("requestURI"), path = uri.substr(0, uri.find('?'));
  if (!is_refused && !query_bool(query, "reads") &&
      audit_class_of({.verb = verb, .path = path, .subresource = subresource}) != AuditClass::kChange)
    return false;
  const std::string_view until = query.query_value("until");
  if (event.get_string("stageTimestamp").substr(0, until.size()) > until) return false;
  // A pod can delay its answer forever, so the arrival may be the only event of a write.
  return !is_arrival(event) || is_proxied(event);
}

// Returns the last `limit` matches.
std::deque<json::Value> search_file(const Call& call, const AuditFile& audit_file, int age,
                                    std::size_t limit) {
  const http::Request& query = call.request();
  std::deque<json::Value> found;
  const bool is_refusals = &audit_file == &call.core.options.auditor->settings.refusals;
  std::ifstream file(audit_file.name(age));
  for (std::string line; std::getline(file, line) && !call.exchange->closed() && !call.core.stopping;) {
    if (!line.contains(query.query_value("resource"))) continue;
    Result<json::Value> event = json::parse(line);
    if (!event.ok() || !event->is_object()) continue;
    // Most answers follow their arrival at once. keep_latest() handles the others.
    if (!found.empty() && is_arrival(found.back()) &&
        found.back().get_string("auditID") == event->get_string("auditID"))
      found.pop_back();
    if (!is_searched(*event, query, is_refusals)) continue;
    for (const char* large : {"requestObject", "responseObject"}) event->erase(large);
    found.push_back(*std::move(event));
    if (found.size() > limit) found.pop_front();
  }
  return found;
}

json::Array search_rotated_files(const Call& call, const AuditFile& file, std::size_t limit) {
  json::Array events;
  for (int age = 0; !file.path.empty() && age <= file.backups && events.size() < limit; ++age) {
    std::deque<json::Value> older = search_file(call, file, age, limit - events.size());
    events.insert(events.begin(), std::make_move_iterator(older.begin()),
                  std::make_move_iterator(older.end()));
  }
  return events;
}

void keep_latest(json::Array& events, std::size_t limit) {
  std::set<std::string> answered;
  for (const json::Value& event : events)
    if (!is_arrival(event)) answered.insert(event.get_string("auditID"));
  std::erase_if(events, [&](const json::Value& event) {
    return is_arrival(event) && answered.contains(event.get_string("auditID"));
  });
  std::ranges::stable_sort(events, {},
                           [](const json::Value& event) { return event.get_string("stageTimestamp"); });
  events.erase(events.begin(), events.end() - static_cast<std::ptrdiff_t>(std::min(limit, events.size())));
}

// Returns the time of the oldest event if the file has all its backups, and otherwise "".
std::string start_after_rotation(const AuditFile& file) {
  if (file.path.empty()) return "";
  std::string line;
  std::getline(std::ifstream(file.name(file.backups)), line);
  return json::parse(line).value_or({}).get_string("stageTimestamp");
}

json::Value event_list(FoundEvents found) {
  json::Value list = json::Value::object({{"kind", "EventList"}, {"apiVersion", "audit.k8s.io/v1"}});
  list.set("items", std::move(found.events));
  if (!found.complete_since.empty()) list.set("completeSince", found.complete_since);
  return list;
}

FoundEvents search_own_log(const CallPtr& call, std::size_t limit) {
  Auditor& auditor = *call->core.options.auditor;
  auditor.flush();
  const AuditSettings& settings = auditor.settings;
  std::vector<const AuditFile*> files{&settings.file, &settings.bulk_changes};
  if (query_bool(call->request(), "refused"))
    files.push_back(&settings.refusals);
  else if (query_bool(call->request(), "reads"))
    files.insert(files.end(), {&settings.reads, &settings.bulk_reads, &settings.bulk_insight});
  FoundEvents found;
  for (const AuditFile* file : files) {
    json::Array events = search_rotated_files(*call, *file, limit);
    found.add({std::move(events), start_after_rotation(*file)});
  }
  keep_latest(found.events, limit);
  return found;
}

void respond_with_own_events(const CallPtr& call, std::size_t limit) {
  json::Value list = event_list(search_own_log(call, limit));
  if (call->core.options.several_servers) list.set("member", own_member_id(call->core));
  respond_json(call, 200, list);
}

void respond_with_all_events(const CallPtr& call, FoundEvents found, std::size_t limit,
                             const std::stop_token& stop) {
  std::string target = std::string(kAuditSearchPath) + "?local=true";
  for (const auto& [key, value] : call->request().query)
    target += "&" + url_encode(key) + "=" + url_encode(value);
  json::Value servers = json::Value::array();
  for (SearchedServer& server : search_other_servers(call->core, target, stop)) {
    found.add(std::move(server.found));
    json::Value entry = json::Value::object({{"address", server.address}, {"name", server.name}});
    if (!server.error.empty()) entry.set("error", server.error);
    servers.push_back(std::move(entry));
  }
  // An api-server is asked twice if its old address still has a lease, and still leads to it.
  std::set<std::string> seen;
  std::erase_if(found.events, [&](const json::Value& event) {
    return !seen.insert(event.get_string("auditID") + event.get_string("stage")).second;
  });
  keep_latest(found.events, limit);
  json::Value list = event_list(std::move(found));
  list.set("servers", std::move(servers));
  respond_json(call, 200, list);
}

// No worker waits for the other api-servers, because their workers may be waiting for this one.
void search_all_servers(const CallPtr& call, std::size_t limit) {
  const UserPlaces::Place place = call->core.options.auditor->group_searches.take(call->payer);
  if (place == nullptr)
    return respond_status(
        call, api::too_many_requests("too many searches of the audit log are running; try again", 1));
  continue_on_worker(call, Lane::kOrdinary, [call, limit, place] {
    FoundEvents own = search_own_log(call, limit);
    if (call->exchange->closed()) return;
    std::stop_source stop;
    call->core.log_threads.run(
        [call, limit, place, own = std::move(own), token = stop.get_token()]() mutable {
          respond_with_all_events(call, std::move(own), limit, token);
        },
        [stop]() mutable { stop.request_stop(); });
  });
}

}  // namespace

void handle_audit_search(const CallPtr& call) {
  const Auditor* auditor = call->core.options.auditor.get();
  if (auditor == nullptr || auditor->settings.file.path == "-")
    return respond_status(
        call,
        api::bad_request("this api-server keeps no audit log in a file; see its flag --audit-log-path"));
  const http::Request& query = call->request();
  const std::int64_t limit =
      query.has_query("limit") ? parse_int64(query.query_value("limit")).value_or(0) : kMostFoundEvents;
  if (limit < 1 || limit > kMostFoundEvents)
    return respond_status(
        call, api::bad_request("limit must be a number from 1 to " + std::to_string(kMostFoundEvents)));
  const auto most = static_cast<std::size_t>(limit);
  if (call->core.options.several_servers && !query_bool(query, "local"))
    return search_all_servers(call, most);
  continue_on_worker(call, Lane::kOrdinary, [call, most] { respond_with_own_events(call, most); });
}

}  // namespace coxswain::registry
