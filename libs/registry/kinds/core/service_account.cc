// ServiceAccounts.
#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {
namespace {

// Only the name of a Secret counts.
void default_object(json::Value& object) {
  json::Value* secrets = object.find("secrets");
  if (secrets == nullptr || !secrets->is_array()) return;
  for (json::Value& secret : secrets->as_array()) {
    if (secret.is_object())
      secret.as_object().erase_if([](const json::Member& member) { return member.first != "name"; });
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Secrets") return nullptr;
  return list_at(object, "secrets").size();
}

void warn(const json::Value* old, const json::Value& object, Warnings& out) {
  constexpr const char* kKey = "kubernetes.io/enforce-mountable-secrets";
  if (old == nullptr || old->find_path({"metadata", "annotations", kKey}) == nullptr)
    warn_of_annotation(
        object, "", kKey,
        "deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets", out);
}

}  // namespace

Kind core_service_account() {
  return {"",
          "ServiceAccount",
          {.deletion_returns_object = true,
           .default_object = default_object,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
