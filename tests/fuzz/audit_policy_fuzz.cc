// Input: an audit policy in YAML.
#include "libs/registry/audit/policy.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::registry;
  const auto policy = AuditPolicy::parse({reinterpret_cast<const char*>(data), size});
  if (!policy.ok()) return 0;
  for (const Access& access :
       {Access{.verb = "get", .resource = "secrets"}, Access{.verb = "get", .path = "/a"},
        Access{.verb = "create", .resource = "serviceaccounts", .subresource = "token"}})
    COX_CHECK(policy->decide({"u", {"g"}}, access).level <= AuditLevel::kMetadata);
  return 0;
}
