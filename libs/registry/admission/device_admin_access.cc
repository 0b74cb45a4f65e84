// A claim may ask for or get `adminAccess` to devices in use only if a label of its namespace allows that.
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr const char* kLabel = "resource.kubernetes.io/admin-access";

// Returns the field of the first request with admin access, or "". Kubernetes names it without `exactly`, and
// in a template without the second `spec`.
std::string requested_at(const json::Value& spec) {
  const json::Array& requests = json::list_at_path(spec, {"devices", "requests"});
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (json::member_or_null(requests[i], "exactly").get_bool("adminAccess"))
      return indexed("spec.devices.requests", i) + ".adminAccess";
  }
  return {};
}

// Returns the field of the first device that is allocated with admin access, or "".
std::string granted_at(const json::Value& claim) {
  const json::Array& results = json::list_at_path(claim, {"status", "allocation", "devices", "results"});
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i].get_bool("adminAccess"))
      return indexed("status.allocation.devices.results", i) + ".adminAccess";
  }
  return {};
}

// The spec of a claim or a template cannot change, so an update can add admin access only to the status.
std::string new_admin_access(const Operation& operation) {
  if (operation.old != nullptr) return granted_at(*operation.old).empty() ? granted_at(operation.object) : "";
  const json::Value& spec = json::member_or_null(operation.object, "spec");
  return requested_at(operation.resource == "resourceclaims" ? spec : json::member_or_null(spec, "spec"));
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (operation.group != "resource.k8s.io" || operation.action == Action::kDelete ||
      (operation.resource != "resourceclaims" && operation.resource != "resourceclaimtemplates"))
    return {};
  const std::string field = new_admin_access(operation);
  if (field.empty()) return {};
  const json::Value* ns = view.find("", "namespaces", "", operation.ns);
  if (ns != nullptr && ns->get_string_path({"metadata", "labels", kLabel}) == "true") return {};
  FieldErrors(view.invalid)
      .forbidden(field, "admin access to devices requires the `" + std::string(kLabel) +
                            ": true` label on the containing namespace");
  return {};
}

}  // namespace

AdmissionPlugin device_admin_access() { return {.name = "", .order = 120, .validate = refuse}; }

}  // namespace coxswain::registry
