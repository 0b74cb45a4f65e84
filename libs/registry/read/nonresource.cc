#include "libs/registry/read/nonresource.h"

#include <algorithm>
#include <set>

#include "libs/api/openapi/discovery.h"
#include "libs/api/openapi/gnostic.h"
#include "libs/api/openapi/openapi.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/metrics/metrics.h"
#include "libs/http/gzip.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/audit/auditor.h"
#include "libs/registry/audit/search.h"
#include "libs/registry/console/serve.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/custom/published_schema.h"
#include "libs/registry/flow/flow_control.h"
#include "libs/registry/read/health.h"
#include "libs/registry/read/status_pages.h"
#include "libs/registry/request/bindings.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/media.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/signing_key_wait.h"
#include "libs/registry/store_admin/store_admin.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/store/backup/sha256.h"
#include "libs/store/health.h"

namespace coxswain::registry {
namespace {

void respond_version(const CallPtr& call) {
  const std::string version = version_with_kubernetes();
  respond_json(call, 200,
               json::Value::object(
                   {{"major", kKubernetesRelease.substr(0, 1)},
                    {"minor", kKubernetesRelease.substr(2)},
                    {"emulationMajor", kKubernetesRelease.substr(0, 1)},
                    {"emulationMinor", kKubernetesRelease.substr(2)},
                    {"minCompatibilityMajor", kKubernetesRelease.substr(0, 1)},
                    {"minCompatibilityMinor", std::to_string(*parse_int64(kKubernetesRelease.substr(2)) - 1)},
                    {"gitVersion", version},
                    {"gitCommit", ""},
                    {"gitTreeState", "clean"},
                    {"buildDate", ""},
                    {"goVersion", ""},
                    {"compiler", "g++"},
                    {"platform", "linux/amd64"}}));
}

std::string metrics_text(const Core& core) {
  std::string out = core.metrics.text(core.store.stats()) + core.flow_control->metrics_text();
  const store::StoreHealth health = store::health_of(core.store);
  const auto gauge = [&out](std::string_view name, std::string_view help, std::uint64_t value) {
    metrics::family(out, name, "gauge", help);
    metrics::sample(out, name, "", static_cast<std::int64_t>(value));
  };
  gauge("store_data_bytes", "Memory that keys and values take.", health.data_bytes);
  gauge("store_data_bytes_limit", "New data is refused above this size in bytes; 0: there is no limit.",
        health.max_data_bytes);
  if (core.options.auditor != nullptr) out += core.options.auditor->metrics_text();
  return out + core.webhooks.metrics_text();
}

std::string_view known_etags(const Call& call) {
  return http::find_header(call.request().headers, "If-None-Match");
}

DocumentCache::Document cached(const CallPtr& call, const std::string& key,
                               const std::function<json::Value()>& make) {
  return call->catalogue->documents().get(key, [&make] {
    const json::Value value = make();
    return value.is_null() ? std::string() : json::write(value) + "\n";
  });
}

// Returns the list of API groups, including the groups of APIServices. If `only` is set, returns just that
// group.
DocumentCache::Document cached_groups(const CallPtr& call, const std::string& key,
                                      const std::function<json::Value()>& make,
                                      const std::string& only = {}) {
  const auto make_all = [&](const ExtensionApis::Snapshot* extensions) {
    json::Value list = make();
    const std::vector<ExtensionApi> none;
    const std::vector<ExtensionApi>& apis = extensions == nullptr ? none : extensions->apis;
    add_to_discovery(apis, list);
    if (only.empty()) return write_discovery(apis, list);
    for (json::Value& group : list["groups"].as_array()) {
      if (group.get_string("name") != only) continue;
      group.set("kind", "APIGroup");
      group.set("apiVersion", "v1");
      return json::write(group) + "\n";
    }
    return std::string();
  };
  const std::shared_ptr<const ExtensionApis::Snapshot> extensions = call->core.extensions->get();
  if (extensions == nullptr) return call->catalogue->documents().get(key, [&] { return make_all(nullptr); });
  return call->core.extensions->documents(extensions, call->catalogue)->get(key, [&] {
    return make_all(extensions.get());
  });
}

// Other clients get only large answers compressed, as in Kubernetes. But discovery would be much of the
// console's first page.
bool is_packed_for_browser(const http::Request& request, std::size_t bytes) {
  return bytes < 128 * 1024 && !http::find_header(request.headers, "Sec-Fetch-Mode").empty() &&
         http::find_header(request.headers, "Accept-Encoding").contains("gzip");
}

void respond_document(const CallPtr& call, const DocumentCache::Document& document,
                      std::string content_type) {
  if (document.bytes == nullptr) return respond_status(call, api::page_not_found());
  http::Response response;
  response.headers.emplace_back("Content-Type", std::move(content_type));
  response.headers.emplace_back("ETag", document.etag);
  response.headers.emplace_back("Vary", "Accept");
  if (known_etags(*call).contains(document.etag)) {
    response.status = 304;
  } else if (is_packed_for_browser(call->request(), document.bytes->size())) {
    response.headers.emplace_back("Content-Encoding", "gzip");
    response.headers.emplace_back("Vary", "Accept-Encoding");
    response.body.push_back(http::Chunk::of(http::gzip(*document.bytes)));
  } else {
    response.body.push_back(http::Chunk{document.bytes, *document.bytes});
  }
  respond_raw(call, std::move(response));
}

// Only the JSON form is cached, because few clients ask for YAML or protobuf.
void respond_discovery(const CallPtr& call, const DocumentCache::Document& document) {
  const std::optional<Output> output =
      negotiate(http::find_header(call->request().headers, "Accept"), {.protobuf = true});
  if (document.bytes != nullptr && !output)
    return respond_status(call, api::not_acceptable(std::string(kSupportedMediaTypes)));
  if (document.bytes == nullptr || output->type == BodyType::kJson)
    return respond_document(call, document, "application/json");
  call->output = *output;
  continue_on_worker(call, lane_of(*call), [call, bytes = document.bytes] {
    const Result<json::Value> parsed = json::parse(*bytes);
    if (!parsed.ok()) return respond_status(call, api::internal_error(parsed.error().message));
    respond_json(call, 200, *parsed);
  });
}

bool wants_aggregated(const http::Request& request) {
  const std::string_view accept = http::find_header(request.headers, "Accept");
  return accept.contains("as=APIGroupDiscoveryList") &&
         (accept.contains("v=v2;") || accept.contains("v=v2,") || accept.ends_with("v=v2")) &&
         accept.contains("g=apidiscovery.k8s.io");
}

std::vector<const api::schema::Resource*> discoverable(const Catalogue& catalogue) {
  std::vector<const api::schema::Resource*> all = catalogue.served();
  all.insert(all.begin(), bindings_entry().resource);
  return all;
}

const api::schema::Resource& stored_kind(const api::schema::Resource& resource) {
  if (const CustomKind* kind = custom_kind(resource)) return kind->definition.storage_version();
  for (const CatalogueEntry& other : Catalogue::built_in()->entries()) {
    if (other.resource->served && other.resource->plural == resource.plural &&
        other.resource->storage_group == resource.storage_group && other.strategy->to_storage == nullptr)
      return *other.resource;
  }
  return resource;
}

// When this hash changes, a storage version migrator writes all objects of the kind again.
std::string storage_version_hash(const api::schema::Resource& resource) {
  const api::schema::Resource& stored = stored_kind(resource);
  store::Sha256 hash;
  hash.add(std::string(stored.group).append("/").append(stored.version).append("/").append(stored.kind));
  return base64_encode(hash.finish().substr(0, 8));
}

json::Value resources_of_version(const Catalogue& catalogue, std::string_view group,
                                 std::string_view version) {
  json::Value list =
      api::openapi::api_resource_list(discoverable(catalogue), group, version, describe_subresource);
  if (list.is_null()) return list;
  for (json::Value& entry : list["resources"].as_array()) {
    const CatalogueEntry* kind = catalogue.find(group, version, entry.get_string("name"));
    const bool is_stored =
        kind != nullptr && std::ranges::count(kind->resource->verbs, std::string_view("watch")) != 0;
    if (is_stored) entry.set("storageVersionHash", storage_version_hash(*kind->resource));
  }
  return list;
}

bool handle_discovery(const CallPtr& call, std::string_view path) {
  const auto& served = call->catalogue->served();
  const std::string key(path);
  const std::vector<std::string> parts = split(path.substr(1), '/');
  const bool core = parts[0] == "api";
  if ((!core && parts[0] != "apis") || parts.size() > (core ? 2 : 3)) return false;
  if (parts.size() == 1 && wants_aggregated(call->request())) {
    const auto make = [&] {
      return api::openapi::aggregated_discovery(discoverable(*call->catalogue), core, describe_subresource);
    };
    respond_document(
        call, core ? cached(call, key + "#aggregated", make) : cached_groups(call, key + "#aggregated", make),
        "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList");
    return true;
  }
  DocumentCache::Document document;
  if (core && parts.size() == 1) {
    const Options& options = call->core.options;
    document = cached(call, key, [&] {
      return api::openapi::api_versions(options.advertise_address + ":" +
                                        std::to_string(options.advertise_port));
    });
  } else if (core || parts.size() == 3) {
    document = cached(call, key, [&] {
      return resources_of_version(*call->catalogue, core ? "" : parts[1], parts.back());
    });
  } else if (const auto extensions = call->core.extensions->get();
             parts.size() == 2 && (extensions == nullptr || !extensions->has_group(parts[1]))) {
    document = cached(call, key, [&] { return api::openapi::api_group(served, parts[1]); });
  } else {
    document = cached_groups(
        call, key, [&] { return api::openapi::api_group_list(served); }, parts.size() == 2 ? parts[1] : "");
  }
  respond_discovery(call, document);
  return true;
}

// The document at /openapi/v3. The links of APIServices have no hash, so clients do not cache their targets.
DocumentCache::Document openapi_index(const CallPtr& call) {
  const std::string key = "/openapi/v3";
  const auto own = [&] {
    return api::openapi::openapi_v3_root(discoverable(*call->catalogue), custom_schemas(),
                                         describe_subresource);
  };
  const std::shared_ptr<const ExtensionApis::Snapshot> extensions = call->core.extensions->get();
  if (extensions == nullptr) return cached(call, key, own);
  return call->core.extensions->documents(extensions, call->catalogue)->get(key, [&] {
    json::Value index = own();
    for (const ExtensionApi& one : extensions->apis) {
      if (one.has_openapi)
        index["paths"][api::openapi::group_version_path(one.group, one.version)].set("serverRelativeURL",
                                                                                     one.openapi_path());
    }
    return json::write(index) + "\n";
  });
}

// The document at a path below /openapi/v3; null when there is none.
json::Value openapi_document(const Catalogue& catalogue, const std::string& path) {
  const auto served = discoverable(catalogue);
  const std::vector<std::string> parts = split(std::string_view(path).substr(12), '/');
  if (parts.size() == 2 && parts[0] == "api")
    return api::openapi::openapi_v3(served, "", parts[1], {}, describe_subresource);
  if (parts.size() == 3 && parts[0] == "apis")
    return api::openapi::openapi_v3(served, parts[1], parts[2], custom_schemas(), describe_subresource);
  return api::openapi::openapi_v3_plain(served, std::string_view(path).substr(12), custom_schemas());
}

DocumentCache::Document openapi_v3_document(const CallPtr& call, const std::string& path, bool protobuf) {
  // A path can contain "#", but it always begins with a slash.
  return call->catalogue->documents().get_bulky(
      protobuf ? "protobuf" + path : path,
      [&] {
        const json::Value document = openapi_document(*call->catalogue, path);
        if (document.is_null()) return std::string();
        return protobuf ? api::openapi::openapi_v3_protobuf(document) : json::write(document) + "\n";
      },
      known_etags(*call));
}

DocumentCache::Document openapi_v2_document(const Call& call, bool protobuf) {
  const auto& served = call.catalogue->served();
  const std::shared_ptr<const ExtensionApis::Snapshot> extensions = call.core.extensions->get();
  std::vector<std::string_view> parts;
  if (extensions != nullptr) {
    for (const ExtensionApi& one : extensions->apis) {
      // One document cannot describe a path twice, so the CustomResourceDefinitions of the version stay.
      const auto is_same = [&](const auto* own) {
        return own->group == one.group && own->version == one.version;
      };
      if (one.openapi_v2 != nullptr && std::ranges::none_of(served, is_same))
        parts.push_back(*one.openapi_v2);
    }
  }
  return call.core.extensions->documents(extensions, call.catalogue)
      ->get_bulky(
          protobuf ? "/openapi/v2#protobuf" : "/openapi/v2",
          [&] {
            return api::openapi::write_openapi_v2(discoverable(*call.catalogue), custom_schemas(), parts,
                                                  protobuf, describe_subresource);
          },
          known_etags(call));
}

bool handle_openapi(const CallPtr& call, std::string_view path) {
  const std::string_view accept = http::find_header(call->request().headers, "Accept");
  const bool json_ok = accept.empty() || accept.contains("json") || accept.contains("*/*");
  if (path != "/openapi/v2" && path != "/openapi/v3" && path.rfind("/openapi/v3/", 0) != 0) return false;
  // Go clients ask for protobuf: old kubectl validates manifests with it.
  const std::size_t protobuf_at =
      accept.find(path == "/openapi/v2" ? "proto-openapi.spec.v2" : "proto-openapi.spec.v3");
  const bool protobuf = path == "/openapi/v2" ? protobuf_at != accept.npos
                                              : path != "/openapi/v3" && protobuf_at < accept.find("json");
  if (!protobuf && !json_ok) {
    respond_status(call, api::not_acceptable("application/json"));
    return true;
  }
  const auto answer = [call, key = std::string(path), protobuf] {
    if (call->exchange->closed()) return;
    if (key == "/openapi/v3") return respond_document(call, openapi_index(call), "application/json");
    if (key != "/openapi/v2")
      return respond_document(call, openapi_v3_document(call, key, protobuf),
                              protobuf ? api::openapi::kGnosticV3ContentType : "application/json");
    respond_document(call, openapi_v2_document(*call, protobuf),
                     protobuf ? api::openapi::kGnosticContentType : "application/json");
  };
  continue_on_worker(call, lane_of(*call), answer);
  return true;
}

void respond_root(const CallPtr& call) {
  const std::shared_ptr<const ExtensionApis::Snapshot> extensions = call->core.extensions->get();
  const auto make = [&] {
    std::set<std::string> paths = {"/.well-known/openid-configuration",
                                   "/api",
                                   "/apis",
                                   "/flagz",
                                   "/healthz",
                                   "/livez",
                                   "/metrics",
                                   "/metrics/slis",
                                   "/openapi/v2",
                                   "/openapi/v3",
                                   "/openid/v1/jwks",
                                   "/readyz",
                                   "/statusz",
                                   "/store/v1",
                                   "/version"};
    const auto add = [&paths](std::string_view group, std::string_view version) {
      const std::string path = "/" + api::openapi::group_version_path(group, version);
      paths.insert({path, path.substr(0, path.rfind('/'))});
    };
    for (const api::schema::Resource* resource : call->catalogue->served())
      add(resource->group, resource->version);
    if (extensions != nullptr) {
      for (const ExtensionApi& one : extensions->apis) add(one.group, one.version);
    }
    return json::write(json::Value::object({{"paths", json::Array(paths.begin(), paths.end())}})) + "\n";
  };
  respond_document(call, call->core.extensions->documents(extensions, call->catalogue)->get("/", make),
                   "application/json");
}

void respond_openid(const CallPtr& call, const Result<json::Value>& document, std::string_view type) {
  if (!document.ok() && document.error().code == ErrorCode::kNotFound)
    return respond_status(call, api::page_not_found());
  if (!document.ok()) return respond_status(call, api::internal_error(document.error().message));
  http::Response response;
  // Relying parties take from this header how long they may keep the keys.
  response.headers = {{"Content-Type", std::string(type)}, {"Cache-Control", "public, max-age=3600"}};
  response.body.push_back(http::Chunk::of(json::write(*document) + "\n"));
  respond_raw(call, std::move(response));
}

void respond_public_keys(const CallPtr& call) {
  respond_openid(call, call->core.account_tokens.public_keys(), "application/jwk-set+json");
}

}  // namespace

bool is_public_path(std::string_view path) {
  if (is_console_path(path)) return console_audience() == ConsoleAudience::kEveryone;
  for (const std::string_view open : {"/healthz", "/livez", "/readyz", "/version"}) {
    if (path == open || (path.size() > open.size() && path.rfind(open, 0) == 0 && path[open.size()] == '/'))
      return true;
  }
  return false;
}

void handle_nonresource(const CallPtr& call) {
  const http::Request& request = call->request();
  if (is_store_admin_path(request.path)) return handle_store_admin(call);
  std::string_view path = request.path;
  while (path.size() > 1 && path.back() == '/') path.remove_suffix(1);
  if (request.method != "GET" && request.method != "HEAD") return respond_status(call, api::page_not_found());
  if (path == "/") return respond_root(call);
  if (path == kAuditSearchPath) return handle_audit_search(call);
  if (path == "/version") return respond_version(call);
  if (path == "/cacerts") {
    const FrontProxy& proxy = call->core.extensions->front_proxy;
    return respond_text(call, 200, request.has_query("clients") ? proxy.client_ca_pem : proxy.serving_ca_pem);
  }
  if (path == "/.well-known/openid-configuration")
    return respond_openid(call, call->core.account_tokens.discovery(), "application/json");
  if (path == "/openid/v1/jwks") return after_signing_key(call, respond_public_keys);
  if (path == "/metrics") return respond_text(call, 200, metrics_text(call->core), metrics::kContentType);
  if (path == "/metrics/slis")
    return respond_text(call, 200, health_metrics_text(call->core), metrics::kContentType);
  if (path == "/statusz") return respond_statusz(call);
  if (path == "/flagz") return respond_flagz(call);
  // During bootstrap the custom kinds may be missing, and clients would conclude that they do not exist.
  if (!call->core.bootstrapped && (path.starts_with("/apis") || path.starts_with("/openapi")))
    return respond_status(call, api::service_unavailable("the server is starting", 1));
  if (handle_health(call, path) || handle_openapi(call, path) || handle_discovery(call, path)) return;
  respond_status(call, api::page_not_found());
}

}  // namespace coxswain::registry
