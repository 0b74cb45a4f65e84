// Which objects belong to a named set, by the ApplySet convention of Kubernetes (decision 0096). A parent
// object lists the kinds and namespaces of the set, and each member has the set's ID in a label. Pure.
#pragma once

#include <set>
#include <string>

#include "cli/selection.h"
#include "libs/api/meta/apply_set.h"
#include "libs/api/rules/creation_order.h"

namespace coxswain::cli {

using api::kPartOfSet;

// The members of a set, and where they may be.
struct SetScope {
  std::set<std::string> kinds;  // "Deployment.apps", "Service"
  std::set<std::string> namespaces;
  // The uids of the members. An object that a run is about to write is listed by identity_of().
  std::set<std::string> members;

  void add(const ObjectReference& member);
};

std::string group_kind_of(const ServedKind& kind);       // "Deployment.apps"
std::string identity_of(const ObjectReference& object);  // the same for all versions of a kind

std::string set_id_of(const ObjectReference& parent);
// Reads the parent, whose object is null for a new set. Fails if it is not the parent of a set of coxctl.
Result<SetScope> scope_of_set(const Item& parent);
// The parent's object with this scope.
json::Value parent_with_scope(const Item& parent, SetScope scope);

// Whether an apply has made this object a member. The label alone is not enough, because controllers and
// people copy labels from one object to another.
bool is_member_of_set(const json::Value& live, const std::string& id);

using api::Stage;
Stage stage_of(const ServedKind& kind);

}  // namespace coxswain::cli
