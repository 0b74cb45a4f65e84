#include "libs/registry/write/namespace.h"

#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

// This key exists while objects can be created in the namespace.
std::string open_key(const std::string& ns) { return claim_key("namespace/" + ns); }

bool is_namespace(const Attempt& attempt) {
  return attempt.resource().group.empty() && attempt.resource().plural == "namespaces";
}

}  // namespace

api::ApiResult<void> enter_namespace(Attempt& attempt) {
  const Operation& operation = attempt.operation;
  if (operation.action != Action::kCreate || !attempt.resource().namespaced) return {};
  // If the namespace has begun to terminate since another write of the group read it, the commit fails, and
  // the next attempt reads it again.
  SeenObjects& seen = *attempt.seen;
  if (seen.open_revision != 0 && seen.open_namespace == operation.ns) {
    attempt.txn.compares.push_back({open_key(operation.ns), seen.open_revision});
    return {};
  }
  const std::string key = "/registry/core/namespaces/" + operation.ns;
  const Result<store::EntryPtr> entry = attempt.call.store().get(key);
  if (!entry.ok()) {
    if (entry.error().code == ErrorCode::kNotFound) return api::not_found({"", "namespaces"}, operation.ns);
    return status_of_store_error(entry.error());
  }
  // A cheap check before parsing: only a terminating namespace has a deletionTimestamp. The pattern omits the
  // opening quote, because the search slows down when its first character is frequent.
  bool going = false;
  if ((*entry)->value.contains("deletionTimestamp\"")) {
    COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer ns, attempt.call.parsed_objects().get(**entry));
    going = ns->find_path({"metadata", "deletionTimestamp"}) != nullptr;
  }
  if (going) {
    api::Status status = api::forbidden(
        attempt.call.group_resource(), operation.name,
        "unable to create new content in namespace " + operation.ns + " because it is being terminated");
    status.causes.push_back(
        {"NamespaceTerminating", "namespace " + operation.ns + " is being terminated", "metadata.namespace"});
    return status;
  }
  const std::string open = open_key(operation.ns);
  const Result<store::EntryPtr> is_open = attempt.call.store().get(open);
  if (is_open.ok()) {
    seen.open_namespace = operation.ns;
    seen.open_revision = (*is_open)->mod_revision;
    attempt.txn.compares.push_back({open, (*is_open)->mod_revision});
    return {};
  }
  if (is_open.error().code != ErrorCode::kNotFound) return status_of_store_error(is_open.error());
  // An earlier release created the namespace without this key. The first creation of an object adds the key.
  attempt.txn.compares.push_back({key, (*entry)->mod_revision});
  attempt.txn.compares.push_back({open, 0});
  attempt.txn.ops.push_back({store::Op::Type::kPut, open, operation.ns});
  return {};
}

void open_namespace(Attempt& attempt) {
  const std::string& name = attempt.operation.name;
  if (is_namespace(attempt)) attempt.txn.ops.push_back({store::Op::Type::kPut, open_key(name), name});
}

void close_namespace(Attempt& attempt) {
  if (!is_namespace(attempt)) return;
  const std::string& name = attempt.operation.name;
  for (const std::string& key : {open_key(name), claim_key(NodePortShare::guard_claim(name))})
    attempt.txn.ops.push_back({store::Op::Type::kDelete, key, {}});
}

api::ApiResult<void> restart_creations(Attempt& attempt) {
  const std::string open = open_key(attempt.operation.ns);
  const Result<store::EntryPtr> entry = attempt.call.store().get(open);
  if (!entry.ok()) {
    if (entry.error().code == ErrorCode::kNotFound) return {};
    return status_of_store_error(entry.error());
  }
  // The compare keeps this write from opening a namespace that has just begun to terminate.
  attempt.txn.compares.push_back({open, (*entry)->mod_revision});
  attempt.txn.ops.push_back({store::Op::Type::kPut, open, attempt.operation.ns});
  return {};
}

}  // namespace coxswain::registry
