// PUT of an object or its status.
#include "libs/common/base/strings.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

api::ApiResult<void> check_own_revision(const Attempt& attempt) {
  const json::Value& object = attempt.operation.object;
  const std::string revision = object.get_string_path({"metadata", "resourceVersion"});
  const auto invalid = [&](const std::string& message) {
    Causes causes;
    causes.push_back({"FieldValueInvalid", "Invalid value: " + message, "metadata.resourceVersion"});
    return invalid_object(attempt, std::move(causes));
  };
  if (revision.empty() || revision == "0") {
    if (attempt.strategy().allow_unconditional_update) return {};
    return invalid("0: must be specified for an update");
  }
  if (!parse_uint64(revision)) return invalid("\"" + revision + "\": must be an integer");
  return check_revision(attempt, object);
}

// For some kinds, a PUT creates a missing object, even if the body has a resourceVersion.
bool creates(const Attempt& attempt) {
  if (!attempt.strategy().allow_create_on_update || !attempt.operation.subresource.empty()) return false;
  const Result<store::EntryPtr> current = attempt.call.store().get(attempt.key());
  return !current.ok() && current.error().code == ErrorCode::kNotFound;
}

api::ApiResult<void> decode(Attempt& attempt) {
  Operation& operation = attempt.operation;
  COX_ASSIGN_OR_RETURN(operation.object, read_body(attempt.call));
  COX_RETURN_IF_ERROR(check_target(attempt, operation.object));
  if (operation.object.get_string_path({"metadata", "name"}).empty()) {
    return api::bad_request("the name of the object (" + operation.name +
                            " based on URL) was undeterminable: name must be provided");
  }
  if (creates(attempt)) {
    COX_RETURN_IF_ERROR(create_instead(attempt));
    COX_RETURN_IF_ERROR(check_uid(attempt, operation.object));  // refuses any uid, because no object exists
    if (attempt.resource().namespaced) operation.object["metadata"].set("namespace", operation.ns);
    return {};
  }
  COX_RETURN_IF_ERROR(read_old(attempt));
  COX_RETURN_IF_ERROR(check_uid(attempt, operation.object));
  return check_own_revision(attempt);
}

void update(const CallPtr& call, Rules rules) {
  Write write = write_of(call, Action::kUpdate);
  write.rules = rules;
  write.decode = decode;
  run_write(call, std::move(write));
}

}  // namespace

void handle_update(const CallPtr& call) { update(call, Rules::kObject); }

void handle_status_update(const CallPtr& call) { update(call, Rules::kStatus); }

}  // namespace coxswain::registry
