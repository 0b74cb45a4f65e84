#include "libs/registry/aggregation/authentication_map.h"

#include <string>

#include "libs/common/pki/identities.h"
#include "libs/registry/aggregation/extension_apis.h"

namespace coxswain::registry {
namespace {

using json::Value;

constexpr char kName[] = "extension-apiserver-authentication";

// In a cluster with one CA, only the list of allowed names keeps users from forging the identity headers.
Value content_of(const FrontProxy& proxy) {
  return Value::object({{"client-ca-file", proxy.client_ca_pem},
                        {"requestheader-client-ca-file", proxy.ca_pem},
                        {"requestheader-allowed-names", json::write(Value::array({pki::kFrontProxyUser}))},
                        {"requestheader-username-headers", R"(["X-Remote-User"])"},
                        {"requestheader-uid-headers", R"(["X-Remote-Uid"])"},
                        {"requestheader-group-headers", R"(["X-Remote-Group"])"},
                        {"requestheader-extra-headers-prefix", R"(["X-Remote-Extra-"])"}});
}

}  // namespace

void keep_authentication_map(const FrontProxy& proxy, const OwnCall& call, std::stop_token stop) {
  if (proxy.ca_pem.empty()) return;
  const std::string maps = "/api/v1/namespaces/kube-system/configmaps";
  const Value content = content_of(proxy);
  const Registry::Answer stored = call("GET", maps + "/" + kName, {}, stop);
  if (stored.code == 404) {
    const Value map = Value::object({{"metadata", Value::object({{"name", kName}})}, {"data", content}});
    call("POST", maps, json::write(map), stop);
  } else if (Result<Value> map = json::parse(stored.body);
             stored.code == 200 && map.ok() && !((*map)["data"] == content)) {
    map->set("data", content);
    call("PUT", maps + "/" + kName, json::write(*map), stop);
  }
}

}  // namespace coxswain::registry
