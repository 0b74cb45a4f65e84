// The status of a ResourceClaim has two kinds of writers, and each needs a permission of its own: schedulers
// `resourceclaims/binding`, and the driver of a device `resourceclaims/driver`.
#include <map>
#include <set>

#include "libs/common/json/identity.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kClaimGroup = "resource.k8s.io";

std::string claim_refusal(const Operation& operation, const Access& access) {
  return api::forbidden({std::string(kClaimGroup), "resourceclaims"}, std::string(access.name),
                        describe_refusal(operation.user->name, access))
      .message;
}

bool changes_binding(const json::Value& old, const json::Value& claim) {
  const json::Value* before = old.find_path({"status", "allocation"});
  const json::Value* after = claim.find_path({"status", "allocation"});
  return (before == nullptr || after == nullptr ? before != after : *before != *after) ||
         json::list_at_path(old, {"status", "reservedFor"}) !=
             json::list_at_path(claim, {"status", "reservedFor"});
}

// The drivers whose entries in status.devices are added, changed or removed.
std::set<std::string> changed_drivers(const json::Value& old, const json::Value& claim) {
  std::map<std::pair<std::string, std::string>, int> balance;  // by driver and entry
  const auto count = [&](const json::Value& object, int step) {
    for (const json::Value& device : json::list_at_path(object, {"status", "devices"})) {
      std::string entry;
      json::write_identity(device, entry);
      balance[{device.get_string("driver"), std::move(entry)}] += step;
    }
  };
  count(old, -1);
  count(claim, 1);
  std::set<std::string> drivers;
  for (const auto& [key, difference] : balance) {
    if (difference != 0) drivers.insert(key.first);
  }
  return drivers;
}

// Returns "" unless the allocation selects exactly one node by its name.
std::string allocated_node(const json::Value& allocation) {
  const json::Array& terms = json::list_at_path(allocation, {"nodeSelector", "nodeSelectorTerms"});
  if (terms.size() != 1 || !json::list_at(terms[0], "matchExpressions").empty()) return {};
  const json::Array& fields = json::list_at(terms[0], "matchFields");
  if (fields.size() != 1 || fields[0].get_string("key") != "metadata.name" ||
      fields[0].get_string("operator") != "In")
    return {};
  const json::Array& names = json::list_at(fields[0], "values");
  return names.size() == 1 && names[0].is_string() ? std::string(names[0].as_string()) : std::string();
}

void authorize_drivers(AdmissionView& view, const Operation& operation, const json::Value& allocation) {
  const std::string_view node = node_of_account(*operation.user);
  const bool is_on_node = !node.empty() && node == allocated_node(allocation);
  const std::string associated = "associated-node:" + std::string(view.verb);
  const std::string arbitrary = "arbitrary-node:" + std::string(view.verb);
  for (const std::string& driver : changed_drivers(*operation.old, operation.object)) {
    const auto with = [&](std::string_view verb) {
      return Access{.verb = verb,
                    .group = kClaimGroup,
                    .resource = "resourceclaims",
                    .subresource = "driver",
                    .ns = operation.ns,
                    .name = driver};
    };
    if ((is_on_node && view.user_may(with(associated))) || view.user_may(with(arbitrary))) continue;
    FieldErrors(view.invalid)
        .forbidden("status.devices",
                   R"(changing status.devices requires resource="resourceclaims/driver", verb="[)" +
                       (is_on_node ? associated + " " : "") + arbitrary + "]\" permission: " +
                       claim_refusal(operation, with(is_on_node ? associated : arbitrary)));
  }
}

std::string authorize_claim_status(AdmissionView& view, const Operation& operation) {
  if (operation.subresource != "status" || operation.resource != "resourceclaims" ||
      operation.group != kClaimGroup || operation.old == nullptr)
    return {};
  // This permission must be cluster-wide, because the devices do not belong to a namespace.
  const Access binding{
      .verb = view.verb, .group = kClaimGroup, .resource = "resourceclaims", .subresource = "binding"};
  if (changes_binding(*operation.old, operation.object) && !view.user_may(binding)) {
    FieldErrors(view.invalid)
        .forbidden("status.allocation",
                   "changing status.allocation or status.reservedFor requires "
                   R"(resource="resourceclaims/binding", verb=")" +
                       std::string(view.verb) + "\" permission: " + claim_refusal(operation, binding));
  }
  // The entries of the drivers go away with the allocation.
  if (const json::Value* allocation = operation.object.find_path({"status", "allocation"}))
    authorize_drivers(view, operation, *allocation);
  return {};
}

}  // namespace

AdmissionPlugin claim_status() { return {.name = "", .order = 121, .validate = authorize_claim_status}; }

}  // namespace coxswain::registry
