#include "cli/apply/membership.h"

#include <algorithm>

#include "cli/apply/applier.h"
#include "libs/api/meta/controller_reference.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/json/members.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::cli {
namespace {

constexpr const char* kSetIdLabel = "applyset.kubernetes.io/id";
constexpr const char* kSetTooling = "applyset.kubernetes.io/tooling";
constexpr const char* kSetKinds = "applyset.kubernetes.io/contains-group-kinds";
constexpr const char* kSetNamespaces = "applyset.kubernetes.io/additional-namespaces";
constexpr const char* kSetMembers =
    "members";  // in the data, which may be four times as large as the annotations

}  // namespace

void SetScope::add(const ObjectReference& member) {
  kinds.insert(group_kind_of(*member.kind));
  if (member.kind->namespaced) namespaces.insert(member.ns);
}

std::string group_kind_of(const ServedKind& kind) {
  return kind.kind + (kind.group.empty() ? "" : "." + kind.group);
}

std::string identity_of(const ObjectReference& object) {
  return group_kind_of(*object.kind) + "/" + object.ns + "/" + object.name;
}

std::string set_id_of(const ObjectReference& parent) {
  store::Sha256 hash;
  hash.add(join({parent.name, parent.ns, parent.kind->kind, parent.kind->group}, "."));
  return "applyset-" + base64url_encode(hash.finish()) + "-v1";
}

Result<SetScope> scope_of_set(const Item& parent) {
  SetScope scope{.namespaces = {parent.ns}};
  if (parent.object.is_null()) return scope;
  const auto annotation = [&](const char* name) {
    return parent.object.get_string_path({"metadata", "annotations", name});
  };
  if (parent.object.get_string_path({"metadata", "labels", kSetIdLabel}) != set_id_of(parent))
    return make_error(
        ErrorCode::kAlreadyExists,
        parent.label() + " exists, and is not the record of a set: choose another name for --set");
  if (!annotation(kSetTooling).starts_with("coxctl/"))
    return make_error(
        ErrorCode::kAlreadyExists,
        "the set belongs to the tool \"" + annotation(kSetTooling) +
            "\". To take it over, run: coxctl annotate --overwrite -n " + parent.ns + " " + parent.label() +
            " " + kSetTooling + "=coxctl/" + kVersion +
            "\nThen apply the unchanged files once, because coxctl prunes only what it has applied");
  for (const std::string& kind : split(annotation(kSetKinds), ','))
    if (!kind.empty()) scope.kinds.insert(kind);
  for (const std::string& ns : split(annotation(kSetNamespaces), ','))
    if (!ns.empty()) scope.namespaces.insert(ns);
  std::string members = parent.object.get_string_path({"data", kSetMembers});
  if (parent.kind->kind == "Secret") members = base64_decode(members).value_or("");
  for (const std::string& member : split(members, '\n'))
    if (!member.empty()) scope.members.insert(member);
  return scope;
}

json::Value parent_with_scope(const Item& parent, SetScope scope) {
  json::Value object = parent.object;
  member_at(object, {"metadata"}).set("name", parent.name);
  member_at(object, {"metadata", "labels"}).set(kSetIdLabel, set_id_of(parent));
  object.set("apiVersion", "v1");
  object.set("kind", parent.kind->kind);
  scope.namespaces.erase(parent.ns);
  json::Value& annotations = member_at(object, {"metadata", "annotations"});
  annotations.set(kSetTooling, std::string("coxctl/") + kVersion);
  annotations.set(kSetKinds, join({scope.kinds.begin(), scope.kinds.end()}, ","));
  annotations.set(kSetNamespaces, join({scope.namespaces.begin(), scope.namespaces.end()}, ","));
  const std::string members = join({scope.members.begin(), scope.members.end()}, "\n");
  member_at(object, {"data"})
      .set(kSetMembers, parent.kind->kind == "Secret" ? base64_encode(members) : members);
  return object;
}

bool is_member_of_set(const json::Value& live, const std::string& id) {
  const auto has_label = [&](const json::Value& object) {
    return object.get_string_path({"metadata", "labels", kPartOfSet}) == id;
  };
  if (!has_label(live) || api::controller_reference(live) != nullptr) return false;
  const json::Value applied = last_applied_of(live);
  const auto name_of = [](const json::Value& object) {
    return object.get_string("kind") + "/" + object.get_string_path({"metadata", "namespace"}) + "/" +
           object.get_string_path({"metadata", "name"});
  };
  if (has_label(applied) && name_of(applied) == name_of(live)) return true;
  const std::string label = std::string("f:") + kPartOfSet;
  return std::ranges::any_of(json::list_at_path(live, {"metadata", "managedFields"}), [&](const auto& entry) {
    return entry.get_string("operation") == "Apply" &&
           entry.find_path({"fieldsV1", "f:metadata", "f:labels", label}) != nullptr;
  });
}

Stage stage_of(const ServedKind& kind) { return api::stage_in_apply(group_kind_of(kind)); }

}  // namespace coxswain::cli
