#include "libs/registry/system/bootstrap.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/registry/aggregation/local_api_services.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/call.h"
#include "libs/registry/system/server_endpoints.h"
#include "libs/registry/system/service_addresses.h"
#include "libs/registry/write/companion.h"

namespace coxswain::registry {
namespace {

constexpr int kAttempts = 5;

json::Value kubernetes_service(const std::string& cluster_ip, std::int32_t port) {
  json::Value meta = json::Value::object(
      {{"name", "kubernetes"},
       {"namespace", "default"},
       {"labels", json::Value::object({{"component", "apiserver"}, {"provider", "kubernetes"}})}});
  return json::Value::object(
      {{"apiVersion", "v1"},
       {"kind", "Service"},
       {"metadata", std::move(meta)},
       {"spec",
        json::Value::object(
            {{"type", "ClusterIP"},
             {"clusterIP", cluster_ip},
             {"sessionAffinity", "None"},
             {"ports",
              json::Value::array({json::Value::object(
                  {{"name", "https"}, {"protocol", "TCP"}, {"port", 443}, {"targetPort", port}})})}})}});
}

bool leads_to_the_api(const json::Value& spec, const json::Value& wanted, const Ipv4Range& service_range) {
  const json::Value* ports = spec.find("ports");
  if (ports == nullptr || !ports->is_array() || ports->as_array().size() != 1) return false;
  // Servers with different ports may share the Service, so any targetPort is accepted. It has no effect,
  // because the servers write the endpoints themselves.
  json::Value port = ports->as_array().front(), wanted_port = wanted.find("ports")->as_array().front();
  port.erase("targetPort");
  wanted_port.erase("targetPort");
  // An address from an earlier Service range of the cluster is also accepted.
  const std::string ip = spec.get_string("clusterIP");
  const std::optional<std::uint32_t> parsed = parse_ipv4(ip);
  return port == wanted_port && spec.get_string("type") == "ClusterIP" && spec.find("selector") == nullptr &&
         spec.get_string("internalTrafficPolicy", "Cluster") == "Cluster" &&
         (ip == wanted.get_string("clusterIP") || (parsed && !service_range.contains(*parsed)));
}

// Removes users' additions from the metadata and the status of an object that has become too large.
void leave_out_extras(const OwnCall& call, const std::string& target, json::Value metadata,
                      json::Value& object, std::stop_token stop) {
  metadata.set("resourceVersion", object.get_string_path({"metadata", "resourceVersion"}));
  object.set("metadata", std::move(metadata));
  object.set("status", json::Value::object());
  // The status can only be changed through its subresource.
  const Registry::Answer answer = call("PUT", target + "/status", json::write(object), stop);
  const Result<json::Value> written = json::parse(answer.body);
  if (answer.code != 200 || !written.ok()) return;
  object["metadata"].set("resourceVersion", written->get_string_path({"metadata", "resourceVersion"}));
}

// Repairs the fields that pods need to reach the API. Other fields belong to users, and are kept unless they
// make the Service too large for the repair.
Result<void> repair_service(const OwnCall& call, const json::Value& service_at_first,
                            const Ipv4Range& service_range, std::stop_token stop) {
  const json::Value& wanted = *service_at_first.find("spec");
  const std::string target = "/api/v1/namespaces/default/services/kubernetes";
  Registry::Answer refused;
  for (int i = 0; i < kAttempts; ++i) {
    const Registry::Answer current = call("GET", target, {}, stop);
    if (current.code != 200) return error_of("cannot read " + target, current);
    COX_ASSIGN_OR_RETURN(json::Value service, json::parse(current.body));
    const json::Value* spec = service.find("spec");
    if (spec != nullptr && leads_to_the_api(*spec, wanted, service_range)) return {};
    json::Value repaired = wanted;
    const std::optional<std::uint32_t> ip = parse_ipv4(service.get_string_path({"spec", "clusterIP"}));
    if (ip && !service_range.contains(*ip)) repaired.set("clusterIP", ipv4_text(*ip));
    service.set("spec", std::move(repaired));
    if (refused.code == 413)
      leave_out_extras(call, target, *service_at_first.find("metadata"), service, stop);
    refused = call("PUT", target, json::write(service), stop);
    if (refused.code < 300)
      log_warning("the Service kubernetes had been modified, so the api-server restored it");
    if (refused.code != 422) continue;  // another server may have changed it meanwhile, so look again
    // The cluster IP of a Service is immutable, but a change of the type to ExternalName releases it.
    service.set("spec", json::Value::object({{"type", "ExternalName"}, {"externalName", "kubernetes"}}));
    refused = call("PUT", target, json::write(service), stop);
  }
  return error_of("cannot restore " + target, refused);
}

std::string target_of(const std::string& collection, const json::Value& object) {
  return collection + "/" + object.get_string_path({"metadata", "name"});
}

// Creates the object; if it exists, returns the stored one.
Result<std::string> make_object(const OwnCall& call, const std::string& collection, const json::Value& object,
                                std::stop_token stop) {
  const std::string target = target_of(collection, object);
  Registry::Answer refused;
  // Reads the object again after any refusal, because another server may have created it meanwhile.
  for (int i = 0; i < kAttempts; ++i) {
    const Registry::Answer current = call("GET", target, {}, stop);
    if (current.code == 200) return current.body;
    if (current.code != 404) return error_of("cannot make " + target, current);
    refused = call("POST", collection, json::write(object), stop);
    if (refused.code < 300) return std::string();
  }
  return error_of("cannot make " + target, refused);
}

using Update = decltype(Strategy::update_system_object);

Registry::Answer replace_object(const OwnCall& call, const std::string& collection, const json::Value& known,
                                const json::Value& object, std::stop_token stop) {
  const json::Value options = json::Value::object(
      {{"preconditions", json::Value::object({{"uid", known.get_string_path({"metadata", "uid"})}})}});
  const Registry::Answer deleted = call("DELETE", target_of(collection, object), json::write(options), stop);
  return deleted.code < 300 ? call("POST", collection, json::write(object), stop) : deleted;
}

// `stored` is the object as it was read.
Result<void> update_object(const OwnCall& call, const std::string& collection, const json::Value& wanted,
                           Update update, std::string stored, std::stop_token stop) {
  const std::string target = target_of(collection, wanted);
  Registry::Answer refused;
  for (int i = 0; i < kAttempts; ++i) {
    COX_ASSIGN_OR_RETURN(const json::Value known, json::parse(stored));
    const std::optional<json::Value> updated = update(known, wanted);
    if (!updated) return {};
    refused = updated->find_path({"metadata", "uid"}) == nullptr
                  ? replace_object(call, collection, known, *updated, stop)
                  : call("PUT", target, json::write(*updated), stop);
    if (refused.code < 300) {
      log_info("a default object was brought up to date", {{"object", target}});
      return {};
    }
    if (refused.code != 409 && refused.code != 404) break;
    Registry::Answer current = call("GET", target, {}, stop);  // another server may have changed it meanwhile
    if (current.code == 404) return {};                        // a missing object is recreated soon
    if (current.code != 200) return error_of("cannot read " + target, current);
    stored = std::move(current.body);
  }
  return error_of("cannot bring " + target + " up to date", refused);
}

// The ServiceCIDR `kubernetes` publishes the range of cluster IPs. The range is immutable, so an api-server
// that starts with a different range replaces the object.
Result<void> make_service_cidr(const OwnCall& call, const std::string& range, KnownObjects known,
                               std::stop_token stop) {
  const std::string collection = "/apis/networking.k8s.io/v1/servicecidrs";
  const json::Value object =
      json::Value::object({{"apiVersion", "networking.k8s.io/v1"},
                           {"kind", "ServiceCIDR"},
                           {"metadata", json::Value::object({{"name", "kubernetes"}})},
                           {"spec", json::Value::object({{"cidrs", json::Value::array({range})}})}});
  COX_ASSIGN_OR_RETURN(std::string stored, make_object(call, collection, object, stop));
  if (stored.empty() || known == KnownObjects::kAsTheyAre) return {};
  const auto replace = [](const json::Value& old, const json::Value& wanted) -> std::optional<json::Value> {
    if (old.find("spec") != nullptr && *old.find("spec") == *wanted.find("spec")) return std::nullopt;
    return wanted;
  };
  const Result<void> updated = update_object(call, collection, object, replace, std::move(stored), stop);
  if (updated.ok() || updated.error().code == ErrorCode::kUnavailable) return updated;
  log_warning("cannot update a default object; keeping the stored version",
              {{"error", updated.error().message}});
  return {};
}

struct SystemObject {
  const CatalogueEntry* kind = nullptr;
  json::Value document;
};

std::vector<SystemObject> system_objects(const Catalogue& catalogue) {
  std::vector<SystemObject> objects;
  for (const CatalogueEntry& entry : catalogue.entries()) {
    if (!entry.resource->served || entry.strategy->system_objects == nullptr) continue;
    for (json::Value& document : entry.strategy->system_objects()) {
      document.set("apiVersion", api_version(*entry.resource));
      document.set("kind", entry.resource->kind);
      objects.push_back({&entry, std::move(document)});
    }
  }
  return objects;
}

std::string collection_of(const SystemObject& object) {
  const api::schema::Resource& resource = *object.kind->resource;
  const std::string ns = object.document.get_string_path({"metadata", "namespace"});
  return (resource.group.empty() ? "/api/" : "/apis/") + api_version(resource) +
         (ns.empty() ? "" : "/namespaces/" + ns) + "/" + std::string(resource.plural);
}

std::string stored_key_of(const SystemObject& object) {
  return object_key(*object.kind->resource, object.document.get_string_path({"metadata", "namespace"}),
                    object.document.get_string_path({"metadata", "name"}));
}

struct SystemKeys {
  std::vector<std::string> objects, others;  // `others` are written together with the objects
};

const SystemKeys& system_keys() {
  static const SystemKeys keys = [] {
    SystemKeys all;
    for (const SystemObject& object : system_objects(*Catalogue::built_in())) {
      const std::string name = object.document.get_string_path({"metadata", "name"});
      all.objects.push_back(stored_key_of(object));
      if (object.kind->resource->plural == "namespaces") all.others.push_back(claim_key("namespace/" + name));
      if (object.kind->strategy->companions == nullptr) continue;
      for (const json::Value& companion : object.kind->strategy->companions(object.document))
        all.others.push_back(companion_key(companion));
    }
    return all;
  }();
  return keys;
}

// An idle api-server asks this every few seconds, so it neither builds the objects nor sends requests.
bool has_system_objects(store::Store& store) {
  return std::ranges::all_of(system_keys().objects,
                             [&](const std::string& key) { return store.get(key).ok(); });
}

Result<void> write_system_object(const SystemObject& object, store::Store& store, const OwnCall& call,
                                 KnownObjects known, UnwrittenObjects& unwritten, std::stop_token stop) {
  const std::string collection = collection_of(object), target = target_of(collection, object.document);
  const bool is_due = known == KnownObjects::kUpdated || unwritten.contains(target);
  if (!is_due && store.get(stored_key_of(object)).ok()) return {};
  const Result<std::string> stored = make_object(call, collection, object.document, stop);
  Result<void> made;
  if (!stored.ok()) made = stored.error();
  const Update update = object.kind->strategy->update_system_object;
  if (stored.ok() && !stored->empty() && update != nullptr && is_due)
    made = update_object(call, collection, object.document, update, *stored, stop);
  if (made.ok()) unwritten.erase(target);
  if (made.ok() || made.error().code == ErrorCode::kUnavailable) return made;
  const bool is_first_failure = unwritten.insert(target).second;
  if (!stored.ok() && !object.kind->resource->namespaced) return made;
  if (is_first_failure)
    log_warning("cannot write a default object; the api-server keeps trying",
                {{"error", made.error().message}});
  return {};
}

}  // namespace

std::vector<Creation> objects_of_new_cluster() {
  std::vector<Creation> all;
  for (SystemObject& object : system_objects(*Catalogue::built_in()))
    all.push_back({collection_of(object), std::move(object.document), object.kind->resource->namespaced});
  for (auto& [name, object] : local_api_services(*Catalogue::built_in()))
    all.push_back({kApiServicesPath, std::move(object)});
  return all;
}

std::vector<std::string> vital_keys() {
  // The Leases of nodes and of leader elections. Leases in other namespaces are excluded, because they could
  // fill the remaining space.
  std::vector<std::string> keys = {"/registry/coordination.k8s.io/leases/kube-node-lease/",
                                   "/registry/coordination.k8s.io/leases/kube-system/",
                                   std::string(kServerLeasePrefix),
                                   "/claims/clusterip/"};  // only written together with a Service
  keys.insert(keys.end(), std::begin(kServerObjectKeys), std::end(kServerObjectKeys));
  // The prefix of the slices for additional api-server ports.
  keys.emplace_back("/registry/discovery.k8s.io/endpointslices/default/kubernetes-");
  keys.emplace_back("/registry/networking.k8s.io/servicecidrs/kubernetes");
  keys.emplace_back(kSigningKeyRow);
  keys.emplace_back(kPublicKeyPrefix);
  keys.append_range(system_keys().objects);
  keys.append_range(system_keys().others);
  return keys;
}

Result<void> make_system_objects(const Options& options, store::Store& store, const OwnCall& call,
                                 KnownObjects known, UnwrittenObjects& unwritten, std::stop_token stop) {
  COX_ASSIGN_OR_RETURN(const Ipv4Range range, service_range(options.settings));
  Result<void> result;
  std::vector<SystemObject> objects;
  if (known == KnownObjects::kUpdated || !unwritten.empty() || !has_system_objects(store))
    objects = system_objects(*Catalogue::built_in());
  for (const SystemObject& object : objects) {
    const Result<void> made = write_system_object(object, store, call, known, unwritten, stop);
    if (!made.ok() && made.error().code == ErrorCode::kUnavailable) return made;
    if (result.ok()) result = made;
  }
  const Result<void> told =
      make_service_cidr(call, ipv4_text(range.network) + "/" + std::to_string(range.length), known, stop);
  if (!told.ok() && told.error().code == ErrorCode::kUnavailable) return told;
  if (result.ok()) result = told;
  // The Service comes last. It is also repaired if it exists.
  const json::Value service = kubernetes_service(ipv4_text(range.network + 1), options.advertise_port);
  const Result<std::string> made = make_object(call, "/api/v1/namespaces/default/services", service, stop);
  if (!made.ok() && (result.ok() || made.error().code == ErrorCode::kUnavailable)) return made.error();
  if (result.ok()) result = repair_service(call, service, range, stop);
  return result;
}

}  // namespace coxswain::registry
