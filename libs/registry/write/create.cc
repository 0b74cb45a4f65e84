// POST of an object.
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

// Puts the object into the namespace of the URL. Returns 400 if the body names another one, and 500 if it has
// a resourceVersion.
api::ApiResult<void> put_into_namespace(const Attempt& attempt, json::Value& object) {
  json::Value& metadata = object["metadata"];
  if (!metadata.is_object()) metadata = json::Value::object();
  if (attempt.resource().namespaced) {
    const std::string ns = metadata.get_string("namespace");
    if (!ns.empty() && ns != attempt.operation.ns) {
      return api::bad_request(
          "the namespace of the provided object does not match the namespace sent on the request");
    }
    metadata.set("namespace", attempt.operation.ns);
  } else {
    metadata.erase("namespace");
  }
  if (!metadata.get_string("resourceVersion").empty()) {
    // Kubernetes notices this only in its storage layer, whose errors have the code 500 and no reason.
    return api::Status(500, "", "resourceVersion should not be set on objects to be created");
  }
  return {};
}

api::ApiResult<void> decode(Attempt& attempt) {
  COX_ASSIGN_OR_RETURN(attempt.operation.object, read_body(attempt.call));
  return put_into_namespace(attempt, attempt.operation.object);
}

}  // namespace

void handle_create(const CallPtr& call) {
  Write write = write_of(call, Action::kCreate);
  write.decode = decode;
  run_write(call, std::move(write));
}

}  // namespace coxswain::registry
