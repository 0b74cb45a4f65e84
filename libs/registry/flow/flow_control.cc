#include "libs/registry/flow/flow_control.h"

#include <algorithm>

#include "libs/common/json/members.h"
#include "libs/common/metrics/metrics.h"

namespace coxswain::registry {
namespace {

Result<std::vector<json::Value>> read_flow_objects(const store::Store& store, const char* resource) {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all,
                       store.range({.prefix = std::string(kFlowControlPrefix) + resource + "/"}));
  std::vector<json::Value> out;
  for (const store::EntryPtr& entry : all.entries) {
    COX_ASSIGN_OR_RETURN(out.emplace_back(), json::parse(entry->value));
  }
  return out;
}

// Returns the merge patch for the status, or "" if the condition is correct.
std::string dangling_patch(const json::Value& object, const std::string& level, bool exists,
                           std::int64_t now_unix_ms) {
  const std::string status = exists ? "False" : "True";
  const std::string message = "This FlowSchema references the PriorityLevelConfiguration object named \"" +
                              level + (exists ? "\" and it exists" : "\" but there is no such object");
  json::Value conditions = json::Value::array();
  for (const json::Value& condition : json::list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") != "Dangling")
      conditions.push_back(condition);
    else if (condition.get_string("status") == status && condition.get_string("message") == message)
      return {};
  }
  conditions.push_back(json::Value::object({{"type", "Dangling"},
                                            {"status", status},
                                            {"lastTransitionTime", format_rfc3339(now_unix_ms)},
                                            {"reason", exists ? "Found" : "NotFound"},
                                            {"message", message}}));
  json::Value patch;
  patch["metadata"].set("resourceVersion", object.get_string_path({"metadata", "resourceVersion"}));
  patch["status"].set("conditions", std::move(conditions));
  return json::write(patch);
}

}  // namespace

Result<bool> FlowControl::read(const store::Store& store, std::int64_t total_seats, const OwnCall& call,
                               const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const auto levels, read_flow_objects(store, "prioritylevelconfigurations"));
  COX_ASSIGN_OR_RETURN(const auto schemas, read_flow_objects(store, "flowschemas"));
  TextMap<std::string> uids;
  for (const json::Value& level : levels)
    uids[level.get_string_path({"metadata", "name"})] = level.get_string_path({"metadata", "uid"});
  const auto routes = std::make_shared<std::vector<Route>>();
  std::map<std::string, std::string> patches;
  for (const json::Value& object : schemas) {
    const FlowSchema schema(object);
    const auto uid = uids.find(schema.level);
    patches[schema.name] = dangling_patch(object, schema.level, uid != uids.end(), system_clock().unix_ms());
    if (uid != uids.end()) routes->push_back({schema, uid->second, schema.level == "exempt"});
  }
  // The store returns the FlowSchemas sorted by name, which breaks ties between equal precedences.
  std::ranges::stable_sort(*routes, {}, [](const Route& route) { return route.schema.precedence; });
  const auto limits = divide_seats(levels, total_seats);
  std::unique_lock lock(mutex_);
  routes_ = routes;
  announce(seats_.configure(limits), lock);
  for (const auto& [name, patch] : patches) {
    if (!patch.empty() &&
        call("PATCH", "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/" + name + "/status", patch, stop)
                .code != 200)
      return false;
  }
  return true;
}

std::shared_ptr<const FlowControl::Route> FlowControl::find_route(const UserInfo& user,
                                                                  const Access& access) {
  std::unique_lock lock(mutex_);
  auto routes = routes_;
  lock.unlock();
  for (const Route& route : *routes)
    if (route.schema.matches(user, access)) return {std::move(routes), &route};
  return nullptr;
}

Seats::Outcome FlowControl::enter(Request& request, const std::string& level, const std::string& flow) {
  const std::lock_guard lock(mutex_);
  return seats_.enter(request, level, flow);
}

// Releases the lock before the callbacks run, because they may end other requests.
void FlowControl::announce(const Seats::Started& started, std::unique_lock<BriefMutex>& lock) {
  std::vector<std::function<void()>> callbacks;
  for (Seats::Request* request : started)
    if (!is_stopped_) callbacks.push_back(std::move(static_cast<Request*>(request)->on_start));
  lock.unlock();
  for (const auto& callback : callbacks) callback();
}

void FlowControl::leave(Request& request) {
  std::unique_lock lock(mutex_);
  announce(seats_.leave(request), lock);
}

bool FlowControl::leave_if_waiting(Request& request) {
  std::unique_lock lock(mutex_);
  if (!request.is_waiting()) return false;
  announce(seats_.leave(request), lock);
  return true;
}

void FlowControl::announce(ListPacer::List* first, std::unique_lock<BriefMutex>& lock) {
  if (first == nullptr || is_stopped_) return;
  const std::function<void()> callback = std::move(static_cast<List*>(first)->on_first);
  lock.unlock();
  callback();
}

Seats::Outcome FlowControl::enter(List& list, const std::string& user, bool has_backlog) {
  std::unique_lock lock(mutex_);
  if (!pacer_.enter(list, user, has_backlog, system_clock().now_ms() * 1000)) return Seats::Outcome::kRefused;
  if (!list.is_waiting()) return Seats::Outcome::kRuns;
  if (list.is_first()) announce(&list, lock);
  return Seats::Outcome::kWaits;
}

std::optional<std::int64_t> FlowControl::try_start(List& list) {
  const std::int64_t now_us = system_clock().now_ms() * 1000;
  std::unique_lock lock(mutex_);
  if (!list.is_waiting()) return std::nullopt;
  const std::int64_t wait_us = pacer_.wait_us(list, now_us);
  if (wait_us == 0) announce(pacer_.start(list, now_us), lock);
  return wait_us;
}

void FlowControl::settle(List& list, std::int64_t cost_us) {
  const std::lock_guard lock(mutex_);
  pacer_.settle(list, cost_us, system_clock().now_ms() * 1000);
}

bool FlowControl::is_one_of_many(const List& list) {
  const std::lock_guard lock(mutex_);
  return list.is_one_of_many();
}

std::int64_t FlowControl::pause_us(const List& list, std::int64_t cost_us) {
  const std::lock_guard lock(mutex_);
  return pacer_.pause_us(list, cost_us, system_clock().now_ms() * 1000);
}

bool FlowControl::is_of_flood(const List& list) {
  const std::lock_guard lock(mutex_);
  return list.is_of_flood();
}

void FlowControl::leave(List& list) {
  std::unique_lock lock(mutex_);
  announce(pacer_.leave(list), lock);
}

bool FlowControl::leave_if_waiting(List& list) {
  std::unique_lock lock(mutex_);
  if (!list.is_waiting()) return false;
  announce(pacer_.leave(list), lock);
  return true;
}

void FlowControl::stop() {
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
}

std::string FlowControl::metrics_text() {
  std::string out;
  const std::lock_guard lock(mutex_);
  const auto add = [&](const std::string& name, const char* help,
                       const std::function<std::int64_t(const Seats::Level&)>& value) {
    const std::string whole = "apiserver_flowcontrol_" + name;
    metrics::family(out, whole, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const auto& [level_name, level] : seats_.levels())
      metrics::sample(out, whole, "priority_level=\"" + level_name + "\"", value(level));
  };
  add("nominal_limit_seats", "Seats that belong to the priority level.",
      [](const Seats::Level& level) { return level.limits.nominal; });
  add("current_executing_seats", "Seats that running requests occupy.", &Seats::Level::used);
  add("current_inqueue_requests", "Requests that wait for seats.", &Seats::Level::waiting);
  add("dispatched_requests_total", "Requests that got their seats.", &Seats::Level::dispatched);
  add("rejected_requests_total", "Requests that were refused, or gave up waiting.", &Seats::Level::refused);
  return out;
}

}  // namespace coxswain::registry
