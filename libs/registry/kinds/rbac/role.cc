// Roles.
#include "libs/registry/authorization/default_role_updates.h"
#include "libs/registry/kinds/rbac/default_roles.h"
#include "libs/registry/kinds/rbac/role_rules.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) { validate_policy_rules(object, true, errors); }

}  // namespace

Kind rbac_role() {
  return {"rbac.authorization.k8s.io",
          "Role",
          {.name_rule = NameRule::kPathSegment,
           .allow_create_on_update = true,
           .validate_create = validate<rules>,
           .system_objects = default_roles,
           .update_system_object = update_default_role}};
}

}  // namespace coxswain::registry
