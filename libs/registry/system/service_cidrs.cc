#include "libs/registry/system/service_cidrs.h"

#include "libs/api/rules/service_cidr.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

api::ApiResult<ServiceCidrs> read_service_cidrs(Core& core) {
  const Result<store::RangeResult> stored =
      core.store.range({.prefix = kServiceCidrPrefix, .limit = kMostServiceCidrs});
  if (!stored.ok()) return status_of_store_error(stored.error());
  ServiceCidrs out;
  for (const store::EntryPtr& entry : stored->entries) {
    // Skips the default ServiceCIDR, which only mirrors --service-cluster-ip-range.
    if (split_key(entry->key).name == api::kDefaultServiceCidr) continue;
    COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer object, core.parsed_objects.get(*entry));
    // As in Kubernetes, a ServiceCIDR without conditions is ready.
    bool is_ready = object->find_path({"metadata", "deletionTimestamp"}) == nullptr;
    for (const json::Value& condition : json::list_at_path(*object, {"status", "conditions"})) {
      if (condition.get_string("type") == "Ready" && condition.get_string("status") != "True")
        is_ready = false;
    }
    for (const json::Value& range : json::list_at_path(*object, {"spec", "cidrs"})) {
      out.all.push_back(range.as_string());
      if (is_ready) out.ready.push_back(range.as_string());
    }
  }
  return out;
}

}  // namespace coxswain::registry
