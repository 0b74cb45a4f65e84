// ControllerRevisions: the revision history of StatefulSets and DaemonSets.
#include "libs/api/meta/group_version.h"
#include "libs/common/base/strings.h"
#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) {
  if (object.find("data") == nullptr || object.find("data")->is_null())
    errors.required("data", "data is mandatory");
  else if (!object.find("data")->is_object())
    errors.required("data", "data must be a valid JSON object");
  errors.non_negative("revision", object.get_int("revision"));
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  errors.immutable("data", old.find("data"), object.find("data"));
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Revision") return object.get_int("revision");
  if (column != "Controller") return nullptr;
  for (const json::Value& owner : list_at_path(object, {"metadata", "ownerReferences"})) {
    if (!owner.get_bool("controller")) continue;
    const std::string version = owner.get_string("apiVersion");
    const std::string group(api::split_api_version(version).group);
    return to_lower(owner.get_string("kind") + (group.empty() ? "" : "." + group)) + "/" +
           owner.get_string("name");
  }
  return "<none>";
}

}  // namespace

Kind apps_controller_revision() {
  return {"apps",
          "ControllerRevision",
          {.validate_create = validate<rules>, .validate_update = validate_update, .table_cell = table_cell}};
}

}  // namespace coxswain::registry
