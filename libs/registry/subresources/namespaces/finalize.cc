// namespaces/finalize: the namespace controller reports that the namespace is empty.
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/core/namespace_finalizers.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"

namespace coxswain::registry {
namespace {

// Users free a namespace that is stuck by sending it without its finalizers, also those in its metadata.
void drop_omitted_finalizers(const json::Value& wanted, json::Value& metadata) {
  json::Value* finalizers = metadata.find("finalizers");
  if (finalizers == nullptr || !finalizers->is_array()) return;
  TextSet kept;
  for (const json::Value& name : list_at_path(wanted, {"metadata", "finalizers"}))
    if (name.is_string()) kept.insert(name.as_string());
  std::erase_if(finalizers->as_array(), [&](const json::Value& name) {
    return name.is_string() && !kept.contains(name.as_string());
  });
  if (finalizers->as_array().empty()) metadata.erase("finalizers");
}

// Takes only finalizers from the request.
api::ApiResult<void> decode(Attempt& attempt) {
  json::Value& object = attempt.operation.object;
  COX_ASSIGN_OR_RETURN(object, read_body(attempt.call));
  COX_RETURN_IF_ERROR(check_target(attempt, object));
  COX_RETURN_IF_ERROR(read_old(attempt));
  COX_RETURN_IF_ERROR(check_uid(attempt, object));
  COX_RETURN_IF_ERROR(check_revision(attempt, object));
  Causes causes;
  FieldErrors errors(causes);
  validate_namespace_finalizers(object, true, errors);
  if (!causes.empty()) return invalid_object(attempt, std::move(causes));
  const json::Value wanted = std::exchange(object, attempt.old);
  drop_omitted_finalizers(wanted, object["metadata"]);
  const json::Array& finalizers = list_at_path(wanted, {"spec", "finalizers"});
  if (finalizers.empty())
    object["spec"].erase("finalizers");
  else
    object["spec"].set("finalizers", finalizers);
  return {};
}

void handle(const CallPtr& call) {
  Write write = write_of(call, Action::kUpdate);
  write.rules = Rules::kOwn;
  write.decode = decode;
  run_write(call, std::move(write));
}

}  // namespace

Subresource namespaces_finalize() {
  return {.resource = "namespaces", .name = "finalize", .verbs = {{"update", handle}}};
}

}  // namespace coxswain::registry
