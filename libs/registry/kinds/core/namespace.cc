// Namespaces: their phase, and the finalizer that the namespace controller removes when they are empty.
#include "libs/registry/kinds/core/namespace_finalizers.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/pod_standards/levels.h"

namespace coxswain::registry {
namespace {

// Policies and webhooks trust this label. The name may still be empty during defaulting, so each write sets
// the label again when the name is final.
void set_name_label(json::Value& object) {
  const std::string name = object.get_string_path({"metadata", "name"});
  if (!name.empty()) object["metadata"]["labels"].set("kubernetes.io/metadata.name", name);
}

void prepare_status_update(const Context&, const json::Value&, json::Value& object) {
  set_name_label(object);
  if (object.get_string_path({"status", "phase"}).empty()) object["status"].set("phase", "Active");
}

void prepare_create(const Context&, json::Value& object) {
  set_name_label(object);
  object.set("status", json::Value::object({{"phase", "Active"}}));
  json::Value& finalizers = object["spec"]["finalizers"];
  if (!finalizers.is_array()) finalizers = json::Value::array();
  for (const json::Value& finalizer : finalizers.as_array()) {
    if (finalizer == json::Value("kubernetes")) return;
  }
  finalizers.push_back("kubernetes");
}

void prepare_update(const Context&, const json::Value& old, json::Value& object) {
  set_name_label(object);
  // spec.finalizers change through the finalize subresource only.
  if (const json::Value* spec = old.find("spec")) object.set("spec", *spec);
}

// Creates the ServiceAccount "default" with the namespace, because pods need it and its controller may be
// late. So `kubectl run` works right after `kubectl create namespace`.
std::vector<json::Value> companions(const json::Value& object) {
  json::Value account = json::Value::object({{"kind", "ServiceAccount"}, {"apiVersion", "v1"}});
  account["metadata"].set("name", "default");
  account["metadata"].set("namespace", object.get_string_path({"metadata", "name"}));
  return {std::move(account)};
}

std::vector<json::Value> system_objects() {
  std::vector<json::Value> namespaces;
  for (const char* name : {"default", "kube-system", "kube-public", "kube-node-lease"})
    namespaces.push_back(json::Value::object({{"metadata", json::Value::object({{"name", name}})}}));
  return namespaces;
}

void on_terminating(const Context&, json::Value& object) { object["status"].set("phase", "Terminating"); }

// Protects the namespaces that the cluster needs.
const char* forbids_deletion(const json::Value& object) {
  const std::string name = object.get_string_path({"metadata", "name"});
  // Kubernetes allows deleting kube-node-lease. But nodes then cannot create their Leases for as long as a
  // finalizer keeps the namespace terminating.
  const bool immortal =
      name == "default" || name == "kube-system" || name == "kube-public" || name == "kube-node-lease";
  return immortal ? "this namespace may not be deleted" : nullptr;
}

bool may_be_removed(const json::Value& object) {
  return list_at_path(object, {"spec", "finalizers"}).empty();
}

void validate_create(const Context&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_namespace_finalizers(object, false, errors);
  pod_standards::check_labels(nullptr, object, out);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  pod_standards::check_labels(&old, object, out);
}

void validate_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  pod_standards::check_labels(&old, object, out);
  FieldErrors errors(out);
  const std::string phase = object.get_string_path({"status", "phase"});
  if (object.find_path({"metadata", "deletionTimestamp"}) == nullptr) {
    if (phase != "Active")
      errors.invalid("status.Phase", phase, "may only be 'Active' if `deletionTimestamp` is empty");
  } else if (phase != "Terminating") {
    errors.invalid("status.Phase", phase, "may only be 'Terminating' if `deletionTimestamp` is not empty");
  }
}

}  // namespace

Kind core_namespace() {
  return {"",
          "Namespace",
          {.name_rule = NameRule::kDnsLabel,
           .default_object = set_name_label,
           .prepare_create = prepare_create,
           .validate_create = validate_create,
           .companions = companions,
           .system_objects = system_objects,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_status,
           .forbids_deletion = forbids_deletion,
           .on_terminating = on_terminating,
           .may_be_removed = may_be_removed}};
}

}  // namespace coxswain::registry
