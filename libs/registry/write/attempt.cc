#include "libs/registry/write/attempt.h"

#include "libs/registry/authorization/node_access.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/write/definition.h"

namespace coxswain::registry {
namespace {

// The errors of a write reveal something about the stored object: a patch can test a value or copy it to a
// place that an error quotes, and a conflict names the UID. The daemons of nodes may write what they
// may not read, and admission would refuse them too late to prevent this leak.
api::ApiResult<void> check_may_read_old(const Attempt& attempt) {
  const std::string refusal = refuse_foreign_object(attempt.call.user, attempt.resource().group,
                                                    attempt.resource().plural, attempt.old);
  if (refusal.empty()) return {};
  return api::forbidden(attempt.call.group_resource(), attempt.operation.name, refusal);
}

}  // namespace

std::string Attempt::key() const { return object_key(resource(), operation.ns, operation.name); }

api::ApiResult<void> read_old(Attempt& attempt) {
  Result<store::EntryPtr> current = attempt.call.store().get(attempt.key());
  if (!current.ok())
    return status_of_read_error(current.error(), attempt.call.group_resource(), attempt.operation.name);
  attempt.managers.stored = managed_fields_text((*current)->value);
  COX_ASSIGN_OR_RETURN(json::Value stored, decode_without((*current)->value, attempt.managers.stored));
  attempt.current = std::move(*current);
  COX_ASSIGN_OR_RETURN(attempt.old, convert_from_storage(attempt, std::move(stored)));
  attempt.operation.old = &attempt.old;
  return check_may_read_old(attempt);
}

api::ApiResult<void> create_instead(Attempt& attempt) {
  const Call& call = attempt.call;
  const Access creation{.verb = "create",
                        .group = call.info.group,
                        .resource = call.info.resource,
                        .ns = call.info.ns,
                        .name = call.info.name};
  if (!may(call, call.user, creation))
    return api::forbidden(call.group_resource(), attempt.operation.name,
                          describe_refusal(call.user.name, creation));
  attempt.operation.action = Action::kCreate;
  return {};
}

api::ApiResult<void> check_target(const Attempt& attempt, const json::Value& body) {
  const Operation& operation = attempt.operation;
  const std::string name = body.get_string_path({"metadata", "name"});
  if (!name.empty() && name != operation.name) {
    return api::bad_request("the name of the object (" + name + ") does not match the name on the URL (" +
                            operation.name + ")");
  }
  const std::string ns = body.get_string_path({"metadata", "namespace"});
  if (attempt.resource().namespaced && !ns.empty() && ns != operation.ns) {
    return api::bad_request("the namespace of the object (" + ns +
                            ") does not match the namespace on the request (" + operation.ns + ")");
  }
  return {};
}

api::ApiResult<void> check_uid(const Attempt& attempt, const json::Value& body) {
  const std::string uid = body.get_string_path({"metadata", "uid"});
  const std::string stored = attempt.old.get_string_path({"metadata", "uid"});
  if (uid.empty() || uid == stored) return {};
  return api::conflict(
      attempt.call.group_resource(), attempt.operation.name,
      "Precondition failed: UID in precondition: " + uid + ", UID in object meta: " + stored);
}

api::ApiResult<void> check_revision(const Attempt& attempt, const json::Value& object) {
  const std::string revision = object.get_string_path({"metadata", "resourceVersion"});
  if (revision.empty() || revision == "0" || revision == std::to_string(attempt.current->mod_revision))
    return {};
  return modified(attempt);
}

api::Status modified(const Attempt& attempt) {
  return api::conflict(
      attempt.call.group_resource(), attempt.operation.name,
      "the object has been modified; please apply your changes to the latest version and try again");
}

api::Status invalid_object(const Attempt& attempt, Causes causes) {
  const json::Value& object = attempt.operation.object;
  std::string name = object.get_string_path({"metadata", "name"});
  if (name.empty()) name = object.get_string_path({"metadata", "generateName"});
  const api::schema::Resource& resource = attempt.resource();
  return api::invalid({std::string(resource.group), std::string(resource.kind)}, name, std::move(causes));
}

}  // namespace coxswain::registry
