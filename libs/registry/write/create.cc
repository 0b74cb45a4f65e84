// POST of an object.
#include "libs/common/base/strings.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

// Puts the object into the namespace of the URL. Returns 400 if the body names another one.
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
  return {};
}

// Kubernetes checks this only in its storage layer, whose errors have the code 500 and no reason, and which a
// dry run does not reach. "0" means no revision: the manifest of kubeadm for CoreDNS has it.
api::ApiResult<void> check_no_revision(const Attempt& attempt) {
  const std::string revision = attempt.operation.object.get_string_path({"metadata", "resourceVersion"});
  if (attempt.call.dry_run || parse_uint64(revision).value_or(0) == 0) return {};
  return api::Status(500, "", "resourceVersion should not be set on objects to be created");
}

api::ApiResult<void> decode(Attempt& attempt) {
  COX_ASSIGN_OR_RETURN(attempt.operation.object, read_body(attempt.call));
  COX_RETURN_IF_ERROR(put_into_namespace(attempt, attempt.operation.object));
  return check_no_revision(attempt);
}

}  // namespace

void handle_create(const CallPtr& call) {
  Write write = write_of(call, Action::kCreate);
  write.decode = decode;
  run_write(call, std::move(write));
}

}  // namespace coxswain::registry
