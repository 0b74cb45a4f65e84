// A claim may ask for `adminAccess` to devices in use only if a label of its namespace allows that.
#include "libs/registry/admission/plugin.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr const char* kLabel = "resource.kubernetes.io/admin-access";

bool asks_for_admin_access(const json::Value* requests) {
  if (requests == nullptr || !requests->is_array()) return false;
  for (const json::Value& request : requests->as_array()) {
    const json::Value* exactly = object_at(request, "exactly");
    if (exactly != nullptr && exactly->get_bool("adminAccess")) return true;
  }
  return false;
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  constexpr const char* kGroup = "resource.k8s.io";
  const bool is_claim = operation.writes(kGroup, "resourceclaims");
  if ((!is_claim && !operation.writes(kGroup, "resourceclaimtemplates")) || operation.old != nullptr)
    return {};
  const json::Value& object = operation.object;
  if (!asks_for_admin_access(is_claim ? object.find_path({"spec", "devices", "requests"})
                                      : object.find_path({"spec", "spec", "devices", "requests"})))
    return {};
  const json::Value* ns = view.find("", "namespaces", "", operation.ns);
  if (ns != nullptr && ns->get_string_path({"metadata", "labels", kLabel}) == "true") return {};
  return "admin access to devices requires the `" + std::string(kLabel) +
         ": true` label on the containing namespace";
}

}  // namespace

AdmissionPlugin device_admin_access() { return {.name = "", .order = 120, .validate = refuse}; }

}  // namespace coxswain::registry
