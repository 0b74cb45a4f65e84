#include "libs/registry/aggregation/api_service_watch.h"

#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "libs/api/openapi/extension_part.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/log/contain.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/aggregation/extension_server.h"
#include "libs/registry/aggregation/local_api_services.h"
#include "libs/registry/backends/service_address.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/custom/definition_status.h"
#include "libs/registry/documents/conditions.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/selectable.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/usage/metrics_api.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kPrefix = "/registry/apiregistration.k8s.io/apiservices/";
constexpr std::int64_t kAvailableMs = 30'000, kUnavailableMs = 2'000;  // the intervals between checks
constexpr const char* kFailedCheck = "FailedDiscoveryCheck";
constexpr std::int64_t kAnswerMs = 5'000;
// The pause keeps api-servers that disagree about a status from overwriting each other in a tight loop.
constexpr std::int64_t kPauseMs = 100;
// An adapter for custom metrics lists each metric as a resource, with about 150 bytes and seven values. The
// memory that a list needs depends on the number of its values, so that is limited, too.
constexpr std::size_t kMostListBytes = 8 * 1024 * 1024, kMostListValues = 450'000;
constexpr std::size_t kMostDiscoveryBytes = 16 * 1024 * 1024;  // for all servers together
constexpr std::size_t kMostOpenApiBytes = 8 * 1024 * 1024, kMostOpenApiValues = 250'000;
constexpr std::size_t kMostRunningChecks = 32;
constexpr const char* kJson = "application/json";
constexpr const char* kAggregated = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

json::Value available(bool is_available, const char* reason, const std::string& message) {
  return json::Value::object({{"type", "Available"},
                              {"status", is_available ? "True" : "False"},
                              {"reason", reason},
                              {"message", utf8_repaired(message)}});
}

bool is_open_to_others(const std::string& group) {
  return group == kMetricsGroup || !is_built_in_group(group);
}

// The condition that says why the Service is unreachable.
json::Value condition_of_service(Core& core, const json::Value& reference, const std::string& why) {
  const std::string ns = reference.get_string("namespace"), name = reference.get_string("name");
  const Result<ParsedObjects::Pointer> service =
      find_core_object(core.store, core.parsed_objects, "services", ns, name);
  if (!service.ok()) return available(false, "ServiceAccessError", why);
  if (*service == nullptr)
    return available(false, "ServiceNotFound",
                     "service/" + name + " in " + json::write(ns) + " is not present");
  const bool has_port = name_of_service_port(**service, reference.get_int("port")).has_value();
  return available(false, has_port ? "MissingEndpoints" : "ServicePortError", why);
}

// A Service without a selector is called at its cluster IP, even if it has no endpoints.
bool has_no_endpoints(Core& core, const json::Value& reference) {
  const std::string ns = reference.get_string("namespace"), name = reference.get_string("name");
  const Result<ParsedObjects::Pointer> service =
      find_core_object(core.store, core.parsed_objects, "services", ns, name);
  if (!service.ok() || *service == nullptr || !name_of_service_port(**service, reference.get_int("port")) ||
      spec_of(**service).get_string("type") == "ExternalName" ||
      core.store.get("/registry/core/endpoints/" + ns + "/" + name).ok())
    return false;
  const Result<store::RangeResult> slices =
      core.store.range({.prefix = "/registry/discovery.k8s.io/endpointslices/" + ns + "/"});
  return slices.ok() && std::ranges::none_of(slices->entries, [&](const store::EntryPtr& slice) {
           return Selectable(slice->value, {}).label(slice->value, "kubernetes.io/service-name") == name;
         });
}

// Another api-server may already serve a CustomResourceDefinition that is not in this server's catalogue yet.
bool has_all_definitions(const Catalogue& catalogue, const store::Store& store) {
  const Result<store::RangeResult> stored = store.range({.prefix = std::string(kDefinitionPrefix)});
  return stored.ok() && std::ranges::all_of(stored->entries, [&](const store::EntryPtr& entry) {
           return catalogue.definition(entry->key.substr(kDefinitionPrefix.size())).revision ==
                  entry->mod_revision;
         });
}

std::string path_of_version(const json::Value& spec) {
  return "apis/" + spec.get_string("group") + "/" + spec.get_string("version");
}

Result<http::ClientResponse> get_from_server(const http::ClientOptions& server, const std::string& path,
                                             std::size_t most_bytes, const http::Headers& headers,
                                             std::stop_token stop) {
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<http::Client> client, http::make_client(server));
  http::ClientRequest request;
  request.target = path;
  request.headers = identity_headers({"system:kube-aggregator", {"system:masters"}});
  request.headers.insert(request.headers.end(), headers.begin(), headers.end());
  request.timeout_ms = kAnswerMs;
  request.max_body_bytes = most_bytes;
  return client->send(request, std::move(stop));
}

// Fails with kNotFound if the server answers, but not with a document.
Result<std::string> read_document(const http::ClientOptions& server, const std::string& path,
                                  std::stop_token stop, const char* type = kJson) {
  const http::Headers headers = {{"Accept", type}};
  COX_ASSIGN_OR_RETURN(http::ClientResponse response,
                       get_from_server(server, path, kMostListBytes, headers, std::move(stop)));
  if (response.status < 200 || response.status > 299)
    return make_error(ErrorCode::kNotFound, "bad status " + std::to_string(response.status));
  return std::move(response.body);
}

// A parsed document takes twenty times its size, and each check has a heap of its own. So large documents are
// parsed one at a time, and their memory is then returned to the system.
template <class Work>
auto parse_in_turn(const std::string& document, Work work) {
  constexpr std::size_t kLargeBytes = 256 * 1024;
  if (document.size() < kLargeBytes) return work();
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  auto result = work();
  malloc_trim(0);
  return result;
}

// Returns no text if the document does not describe the version, or is too large.
std::optional<std::string> resources_in(const std::string& text, const json::Value& spec) {
  const Result<json::Value> document = json::parse(text, {.max_values = kMostListValues});
  if (!document.ok()) return std::nullopt;
  const json::Value resources =
      resources_for_discovery(*document, spec.get_string("group"), spec.get_string("version"));
  return resources.is_null() ? std::nullopt : std::optional(json::write(resources));
}

// `list` is the answer at the path of the version. Some servers have only aggregated discovery.
std::optional<std::string> read_resources(const http::ClientOptions& server, const json::Value& spec,
                                          const Result<std::string>& list, std::stop_token stop) {
  const auto read = [&](const Result<std::string>& text) -> std::optional<std::string> {
    if (!text.ok()) return std::nullopt;
    return parse_in_turn(*text, [&] { return resources_in(*text, spec); });
  };
  if (std::optional<std::string> resources = read(list)) return resources;
  const bool has_answered = list.ok() || list.error().code == ErrorCode::kNotFound;
  return has_answered ? read(read_document(server, "/apis", std::move(stop), kAggregated)) : std::nullopt;
}

bool lists_version(const std::string& openapi_index, const json::Value& spec) {
  const Result<json::Value> index = json::parse(openapi_index, {.max_values = kMostListValues});
  return index.ok() && index->find_path({"paths", path_of_version(spec)}) != nullptr;
}

Result<std::string> part_of_openapi_v2(const std::string& text, const json::Value& spec) {
  COX_ASSIGN_OR_RETURN(const json::Value document, json::parse(text, {.max_values = kMostOpenApiValues}));
  return json::write(
      api::openapi::extension_part(document, spec.get_string("group"), spec.get_string("version")));
}

// An unchanged text keeps its pointer, because a new one would discard the cached discovery documents.
void set_text(std::shared_ptr<const std::string>& kept, std::string text) {
  if (kept == nullptr || *kept != text) kept = std::make_shared<const std::string>(std::move(text));
}

}  // namespace

// Each server is asked on a thread of its own, so that one that hangs does not delay the others.
struct ApiServiceWatch::Check {
  Findings found;  // belongs to the thread until `is_done` is set
  std::atomic<bool> is_done = false;
  std::jthread thread;  // last, because it uses the other members

  void ask(const http::ClientOptions& server, const json::Value& spec, const std::stop_token& stop) {
    const Result<std::string> list = read_document(server, "/" + path_of_version(spec), stop);
    if (std::optional<std::string> resources = read_resources(server, spec, list, stop))
      set_text(found.resources, *std::move(resources));
    else
      found.resources = nullptr;
    if (!list.ok()) {
      found = {available(false, kFailedCheck,
                         "failing or missing response from " + server.base_url + ": " + list.error().message),
               found.resources};
      return;
    }
    found.condition = available(true, "Passed", "all checks passed");
    if (const Result<std::string> index = read_document(server, "/openapi/v3", stop); index.ok())
      found.has_openapi = parse_in_turn(*index, [&] { return lists_version(*index, spec); });
    read_openapi_v2(server, spec, stop);
  }

  // After a failure, the previous document stays.
  void read_openapi_v2(const http::ClientOptions& server, const json::Value& spec,
                       const std::stop_token& stop) {
    http::Headers headers = {{"Accept", kJson}};
    if (!found.openapi_v2_etag.empty()) headers.emplace_back("If-None-Match", found.openapi_v2_etag);
    const Result<http::ClientResponse> response =
        get_from_server(server, "/openapi/v2", kMostOpenApiBytes, headers, stop);
    if (response.ok() && response->status == 404) {
      found.openapi_v2 = nullptr;
      found.openapi_v2_etag.clear();
    }
    if (!response.ok() || response->status != 200) return;
    Result<std::string> part =
        parse_in_turn(response->body, [&] { return part_of_openapi_v2(response->body, spec); });
    if (!part.ok() || part->size() > kMostOpenApiBytes) return;
    set_text(found.openapi_v2, *std::move(part));
    found.openapi_v2_etag = http::find_header(response->headers, "ETag");
  }
};

ApiServiceWatch::ApiServiceWatch(Core& core, OwnCall call)
    : core_(core),
      call_(std::move(call)),
      follower_(core.store, kPrefix, [this](const std::stop_token& stop) { return look(stop); }) {}

void ApiServiceWatch::stop() {
  follower_.stop();
  for (auto& [key, known] : known_) known.running = nullptr;
}

Result<void> ApiServiceWatch::read() {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all, core_.store.range({.prefix = std::string(kPrefix)}));
  std::map<std::string, Known> now;
  for (const store::EntryPtr& entry : all.entries) {
    const api::ApiResult<ParsedObjects::Pointer> object = core_.parsed_objects.get(*entry);
    if (!object.ok()) continue;
    const std::string key(entry->key);
    const auto before = known_.find(key);
    Known& known = now[key];
    if (before != known_.end()) known = before->second;
    // The server's last known state is kept until the next check, so that discovery does not flicker.
    if (known.object != nullptr && !(spec_of(*known.object) == spec_of(**object))) {
      known.due_ms = 0;
      known.running = nullptr;
      known.found.condition = nullptr;
      known.found.openapi_v2_etag.clear();
    }
    known.object = *object;
  }
  known_ = std::move(now);
  publish();
  return {};
}

// Failed writes are repeated by the next look().
void ApiServiceWatch::keep_local(const std::stop_token& stop) {
  const std::shared_ptr<const Catalogue> catalogue = core_.catalogue.get();
  std::map<std::string, json::Value> missing = local_api_services(*catalogue);
  bool has_failed = false;
  for (const auto& [key, known] : known_) {
    const json::Value& object = *known.object;
    const std::string name = key.substr(kPrefix.size());
    if (const auto wanted = missing.extract(name)) {
      const json::Value restored = restored_api_service(object, wanted.mapped(), is_starting_);
      if (!restored.is_null())
        has_failed |= call_("PUT", kApiServicesPath + ("/" + name), json::write(restored), stop).code >= 400;
      if (stop.stop_requested()) return;
      continue;
    }
    if (object.get_string_path({"metadata", "labels", kAutomanagedLabel}) != "true" ||
        spec_of(object).find("service") != nullptr || !has_all_definitions(*catalogue, core_.store))
      continue;
    json::Value options;
    options["preconditions"].set("resourceVersion", object.get_string_path({"metadata", "resourceVersion"}));
    if (call_("DELETE", kApiServicesPath + ("/" + name), json::write(options), stop).code >= 500 ||
        stop.stop_requested())
      return;
  }
  is_starting_ = is_starting_ && has_failed;
  for (const auto& [name, object] : missing) {
    if (call_("POST", kApiServicesPath, json::write(object), stop).code >= 500 || stop.stop_requested())
      return;
  }
}

void ApiServiceWatch::publish() const {
  std::vector<ExtensionApi> apis;
  for (const auto& [key, known] : known_) {
    const json::Value& spec = spec_of(*known.object);
    if (json::object_at(spec, "service") == nullptr || !is_open_to_others(spec.get_string("group"))) continue;
    apis.push_back({spec.get_string("group"), spec.get_string("version"), spec, known.found.resources,
                    known.found.has_openapi, known.found.openapi_v2,
                    known.found.condition.get_string("reason") == kFailedCheck});
  }
  add_metrics_api(apis);
  core_.extensions->publish(std::move(apis));
}

void ApiServiceWatch::end_check(Known& known, Findings found) {
  known.found = std::move(found);
  known.running = nullptr;
  const bool is_available = known.found.condition.get_string("status") == "True";
  known.due_ms = system_clock().now_ms() + (is_available ? kAvailableMs : kUnavailableMs);
}

void ApiServiceWatch::start_check(Known& known) {
  const json::Value& spec = spec_of(*known.object);
  const json::Value* service = json::object_at(spec, "service");
  if (service == nullptr)
    return end_check(known, {available(true, "Local", "Local APIServices are always available")});
  if (!is_open_to_others(spec.get_string("group")))
    return end_check(known, {available(false, "BuiltInGroup", "the api-server serves this group itself")});
  if (has_no_endpoints(core_, *service)) {
    return end_check(
        known, {available(false, "EndpointsNotFound",
                          "cannot find endpointslices for service/" + service->get_string("name") + " in " +
                              json::write(service->get_string("namespace")))});
  }
  const Result<http::ClientOptions> server = client_of_extension(core_, spec);
  if (!server.ok()) return end_check(known, {condition_of_service(core_, *service, server.error().message)});
  const auto check = std::make_shared<Check>();
  check->found = known.found;
  check->thread = std::jthread([this, &own = *check, options = *server, spec](const std::stop_token& stop) {
    contain("check of an APIService", [&] { own.ask(options, spec, stop); });
    own.is_done = true;
    follower_.wake();
  });
  known.running = check;
}

// Drops the largest parts until the rest fits, so that one server cannot displace the smaller parts of
// others.
void ApiServiceWatch::limit_sum(std::shared_ptr<const std::string> Findings::*part, std::size_t most_bytes) {
  std::multimap<std::size_t, Findings*> by_size;
  for (auto& [key, known] : known_) {
    if (known.found.*part != nullptr) by_size.emplace((known.found.*part)->size(), &known.found);
  }
  std::size_t total = 0;
  for (const auto& [size, found] : by_size) {
    total += size;
    if (total <= most_bytes) continue;
    found->*part = nullptr;
    found->openapi_v2_etag.clear();  // there may be room at the next check
  }
}

// The check that has waited longest starts first, so each one gets its turn even if many servers hang.
void ApiServiceWatch::start_due_checks() {
  std::multimap<std::int64_t, Known*> due;
  std::size_t running = 0;
  for (auto& [key, known] : known_) {
    if (known.running != nullptr)
      ++running;
    else if (known.due_ms <= system_clock().now_ms())
      due.emplace(known.due_ms, &known);
  }
  for (const auto& [due_ms, known] : due) {
    if (running == kMostRunningChecks) return;
    start_check(*known);
    if (known->running != nullptr) ++running;
  }
}

// Messages contain times and addresses, so a changed message alone does not cause a write. After a conflict,
// the change of the object wakes the thread again.
void ApiServiceWatch::report(const Known& known, std::stop_token stop) const {
  json::Value condition = known.found.condition;
  if (condition.is_null()) return;
  condition.set("lastTransitionTime", format_rfc3339(core_.clock.unix_ms()));
  for (const json::Value& stored : json::list_at_path(*known.object, {"status", "conditions"})) {
    const auto same = [&](const char* member) {
      return stored.get_string(member) == condition.get_string(member);
    };
    if (same("type") && same("status") && same("reason")) return;
  }
  json::Value object = *known.object;
  set_condition(object["status"], std::move(condition));
  call_("PUT", std::string(kApiServicesPath) + "/" + object.get_string_path({"metadata", "name"}) + "/status",
        json::write(object), std::move(stop));
}

Result<PrefixFollower::Next> ApiServiceWatch::look(const std::stop_token& stop) {
  COX_RETURN_IF_ERROR(read());
  keep_local(stop);
  const std::int64_t began_ms = system_clock().now_ms();
  for (auto& [key, known] : known_) {
    if (known.running != nullptr && known.running->is_done) end_check(known, std::move(known.running->found));
  }
  limit_sum(&Findings::resources, kMostDiscoveryBytes);
  limit_sum(&Findings::openapi_v2, kMostOpenApiBytes);
  start_due_checks();
  publish();
  PrefixFollower::Next next{.earliest_ms = kPauseMs};
  std::int64_t due_ms = began_ms + next.latest_ms;
  for (const auto& [key, known] : known_) {
    if (stop.stop_requested()) return next;
    report(known, stop);
    // A check that is overdue is running or waits for another one. The end of a check wakes this thread.
    if (known.due_ms > began_ms) due_ms = std::min(due_ms, known.due_ms);
  }
  next.latest_ms = due_ms - system_clock().now_ms();
  return next;
}

}  // namespace coxswain::registry
