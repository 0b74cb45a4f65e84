#include "libs/registry/aggregation/extension_server.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/backends/relay.h"
#include "libs/registry/backends/service_address.h"
#include "libs/registry/request/credential_id.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/usage/metrics_api.h"

namespace coxswain::registry {
namespace {

// Returns the spec of the APIService that serves a path at or below /apis/GROUP/VERSION, or its OpenAPI
// document. Returns null if there is none.
json::Value spec_for(const Core& core, const std::string& path) {
  const std::shared_ptr<const ExtensionApis::Snapshot> snapshot = core.extensions->get();
  if (snapshot == nullptr) return nullptr;
  for (const ExtensionApi& api : snapshot->apis) {
    if (api.has_openapi && path == api.openapi_path()) return api.spec;
  }
  if (!path.starts_with("/apis/")) return nullptr;
  const std::vector<std::string> parts = split(path, '/');
  if (parts.size() < 4) return nullptr;
  // The extension server must not interpret the path as a different request than the one that was authorized.
  for (std::size_t i = 4; i < parts.size(); ++i) {
    const std::string part = url_decode(parts[i]).value_or(".");
    const bool is_inner = i + 1 < parts.size();
    if (part == "." || part == ".." || part.find_first_of("/#") != std::string::npos ||
        (part.empty() && is_inner))
      return nullptr;
  }
  const ExtensionApi* api = snapshot->find(parts[2], parts[3]);
  return api == nullptr ? json::Value() : api->spec;
}

api::ApiResult<Backend> find_backend(const Call& call) {
  const json::Value spec = spec_for(call.core, call.request().path);
  if (spec.is_null()) return api::page_not_found();
  Result<http::ClientOptions> server = client_of_extension(call.core, spec);
  if (!server.ok())
    return api::service_unavailable("error trying to reach service: " + server.error().message);
  const std::optional<std::int64_t> left_ms = time_left_ms(call);
  return Backend{.server = *std::move(server),
                 .path = call.request().path,
                 .headers = identity_headers(user_with_credential_id(call)),
                 .may_redirect = false,
                 .timeout_ms = left_ms ? std::max<std::int64_t>(*left_ms, 1) : 0};
}

bool has_failed_check(const Core& core, const json::Value& spec) {
  const std::shared_ptr<const ExtensionApis::Snapshot> snapshot = core.extensions->get();
  const ExtensionApi* api =
      snapshot == nullptr ? nullptr : snapshot->find(spec.get_string("group"), spec.get_string("version"));
  return api != nullptr && api->has_failed_check;
}

void handle(const CallPtr& call) {
  const json::Value spec = spec_for(call->core, call->request().path);
  // Clients with the older discovery ask every group, so a server that hangs would delay all their commands.
  if (has_failed_check(call->core, spec))
    return respond_status(
        call,
        api::service_unavailable("service unavailable: `kubectl describe apiservice " +
                                 spec.get_string("version") + "." + spec.get_string("group") + "` says why"));
  relay(call, call->core.extensions->places, find_backend,
        spec.get_string_path({"service", "namespace"}) + "/" + spec.get_string_path({"service", "name"}));
}

}  // namespace

Result<http::ClientOptions> client_of_extension(Core& core, const json::Value& spec) {
  const json::Value* service = spec.find("service");
  if (service == nullptr) return make_error(ErrorCode::kUnavailable, "the APIService names no Service");
  COX_ASSIGN_OR_RETURN(http::ClientOptions client,
                       client_of_service(core.store, core.parsed_objects, *service, core.random.next()));
  client.ca_pem = base64_decode(spec.get_string("caBundle")).value_or("");
  client.insecure_skip_verify = spec.get_bool("insecureSkipTLSVerify");
  client.certificate_pem_path = core.extensions->front_proxy.certificate_path;
  client.key_pem_path = core.extensions->front_proxy.key_path;
  return client;
}

http::Headers identity_headers(const UserInfo& user) {
  http::Headers headers = {{"X-Remote-User", user.name}};
  for (const std::string& group : user.groups) headers.emplace_back("X-Remote-Group", group);
  if (user.details == nullptr) return headers;
  if (!user.details->uid.empty()) headers.emplace_back("X-Remote-Uid", user.details->uid);
  for (const auto& [key, value] : user.details->extra)
    headers.emplace_back("X-Remote-Extra-" + url_encode(key), value);
  return headers;
}

bool route_to_extension(Call& call, const http::Request& head) {
  const json::Value spec = spec_for(call.core, head.path);
  if (spec.is_null()) return false;
  // A path that could not be parsed was authorized as discovery, which every user may read.
  const std::string discovery = "/apis/" + call.info.group + "/" + call.info.version;
  if (!call.info.is_resource && head.path.starts_with("/apis/") && head.path != discovery &&
      head.path != discovery + "/")
    return false;
  if (spec.find("service") == nullptr) return route_to_metrics_api(call);
  call.handler = handle;
  // Skips the later request steps, which apply only to objects in this server's store.
  call.info.is_resource = false;
  return true;
}

}  // namespace coxswain::registry
