#include "libs/registry/audit/notable.h"

namespace coxswain::registry {
namespace {

// Returns null for a field that is missing or empty, because clients send both forms.
const json::Value* filled_field(const json::Value* object, const char* part, const char* field) {
  const json::Value* value = object == nullptr ? nullptr : object->find_path({part, field});
  if (value == nullptr || value->is_null()) return nullptr;
  const bool is_empty =
      value->is_array() ? value->as_array().empty() : value->is_object() && value->as_object().empty();
  return is_empty ? nullptr : value;
}

}  // namespace

std::string notable_changes(const Operation& operation) {
  const bool creates = operation.action == Action::kCreate;
  if (creates && operation.resource != "events") return "created";
  std::string changes;
  const auto compare = [&](const char* part, const char* field) {
    const json::Value* before = filled_field(operation.old, part, field);
    const json::Value* after = filled_field(&operation.object, part, field);
    if (before == nullptr || after == nullptr ? before != after : *before != *after)
      changes.append(changes.empty() ? "" : ",").append(field);
  };
  // Some controllers put labels and annotations on each of their Events.
  if (!creates) {
    compare("metadata", "labels");
    compare("metadata", "annotations");
  }
  compare("metadata", "finalizers");
  compare("metadata", "ownerReferences");
  if (operation.resource == "leases") compare("spec", "holderIdentity");
  if (operation.resource == "nodes") compare("status", "addresses");
  return changes;
}

}  // namespace coxswain::registry
