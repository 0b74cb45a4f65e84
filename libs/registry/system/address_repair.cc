#include "libs/registry/system/address_repair.h"

#include "libs/registry/documents/selectable.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

constexpr const char* kIpAddressesPath = "/apis/networking.k8s.io/v1/ipaddresses";

// Whether an IPAddress of the allocator names a Service that does not have the address.
bool is_stale_address(const store::Store& store, const store::Entry& address) {
  const Result<store::EntryPtr> claim =
      store.get(claim_key(std::string(kClusterIpClaim).append(split_key(address.key).name)));
  if (claim.ok() ? (*claim)->mod_revision == address.create_revision
                 : claim.error().code != ErrorCode::kNotFound)
    return false;
  if (Selectable(address.value, {}).label(address.value, kAddressManagerLabel) != kAddressManager)
    return false;
  const api::ApiResult<json::Value> object = decode_stored(address);
  // An address that waits for its finalizers must not use up the writes of each repair.
  if (!object.ok() || object->find_path({"metadata", "deletionTimestamp"}) != nullptr) return false;
  const auto parent = [&](const char* field) {
    return object->get_string_path({"spec", "parentRef", field});
  };
  // Labels are not enough, because the IPAddress of a pod has the labels that the pod's owner has chosen.
  return parent("resource") == "services" &&
         (!claim.ok() || (*claim)->value != parent("namespace") + "/" + parent("name"));
}

}  // namespace

Result<void> repair_ip_addresses(const store::Store& store, const OwnCall& call, int most_writes,
                                 const std::stop_token& stop) {
  const auto write = [&](const char* method, const std::string& path, const json::Value& body) {
    const int code = call(method, path, json::write(body), stop).code;
    return --most_writes > 0 && code < 500 && !stop.stop_requested();
  };
  COX_ASSIGN_OR_RETURN(const store::RangeResult addresses,
                       store.range({.prefix = std::string(kIpAddressPrefix)}));
  for (const store::EntryPtr& address : addresses.entries) {
    if (!is_stale_address(store, *address)) continue;
    json::Value options;
    options["preconditions"].set("uid", uid_text(address->value));
    if (!write("DELETE", kIpAddressesPath + ("/" + std::string(split_key(address->key).name)), options))
      return {};
  }
  COX_ASSIGN_OR_RETURN(const store::RangeResult claims, store.range({.prefix = claim_key(kClusterIpClaim)}));
  for (const store::EntryPtr& claim : claims.entries) {
    const std::string ip(split_key(claim->key).name);
    // The Service may have been deleted since the claims were read.
    if (store.get(std::string(kIpAddressPrefix) + ip).ok() || !store.get(claim->key).ok()) continue;
    const KeyParts service = split_key(claim->value);
    if (!write("POST", kIpAddressesPath,
               ip_address_of_claim(std::string(kClusterIpClaim) + ip, service.ns, service.name)))
      break;
  }
  return {};
}

}  // namespace coxswain::registry
