// RoleBindings.
#include "libs/registry/authorization/default_role_updates.h"
#include "libs/registry/kinds/rbac/default_roles.h"
#include "libs/registry/kinds/rbac/role_rules.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) { validate_binding(object, true, errors); }

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  validate_binding_change(old, object, errors);
}

}  // namespace

Kind rbac_role_binding() {
  return {"rbac.authorization.k8s.io",
          "RoleBinding",
          {.name_rule = NameRule::kPathSegment,
           .allow_create_on_update = true,
           .default_object = default_binding,
           .validate_create = validate<rules>,
           .system_objects = default_role_bindings,
           .update_system_object = update_default_binding,
           .validate_update = validate_update,
           .table_cell = binding_cell},
          {{"io.k8s.api.rbac.v1.Subject", 1}}};
}

}  // namespace coxswain::registry
