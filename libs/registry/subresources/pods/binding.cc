// pods/binding (and POST .../bindings): assigns a pod to a node, once.
#include "libs/api/meta/names.h"
#include "libs/api/rules/mirror_pod.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/conditions.h"
#include "libs/registry/documents/entry_limit.h"
#include "libs/registry/documents/metadata_rules.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"

namespace coxswain::registry {
namespace {

void set_scheduled(json::Value& pod, std::int64_t now_unix_ms) {
  json::Value condition = json::Value::object({{"type", "PodScheduled"},
                                               {"status", "True"},
                                               {"lastProbeTime", nullptr},
                                               {"lastTransitionTime", format_rfc3339(now_unix_ms)}});
  set_condition(pod["status"], std::move(condition));
}

void merge_metadata(const json::Value& binding, json::Value& pod) {
  for (const char* field : {"annotations", "labels"}) {
    const json::Value* given = binding.find_path({"metadata", field});
    if (given == nullptr || !given->is_object()) continue;
    for (const json::Member& member : given->as_object())
      pod["metadata"][field].set(member.first, member.second);
  }
}

api::ApiResult<json::Value> read_binding(Attempt& attempt) {
  COX_ASSIGN_OR_RETURN(json::Value binding,
                       read_subresource_body(attempt.call, "io.k8s.api.core.v1.Binding"));
  std::string& pod = attempt.operation.name;
  const std::string name = binding.get_string_path({"metadata", "name"});
  if (pod.empty()) pod = name;  // POST .../bindings
  if (!name.empty() && name != pod)
    return api::bad_request("name in URL does not match name in Binding object");
  const std::string kind = binding.get_string_path({"target", "kind"});
  Causes causes;
  FieldErrors errors(causes);
  if (!kind.empty() && kind != "Node") errors.not_supported("target.kind", kind, {"Node"});
  const std::string node = binding.get_string_path({"target", "name"});
  if (node.empty()) errors.required("target.name");
  // With an invalid node name, the pod could not be updated, and no controller could get its node.
  else
    errors.invalid_each("target.name", node, api::check_dns1123_subdomain(node));
  // A binding must not add the mirror pod annotation, because the kubelet would then delete the pod.
  if (api::mirror_annotation(binding) != nullptr)
    errors.forbidden(api::kMirrorAnnotationField, "may not add mirror pod annotation");
  if (!causes.empty()) return api::invalid({"", "Binding"}, pod, std::move(causes));
  return binding;
}

// Returns why the pod cannot be bound, or "" if it can.
std::string why_not(const json::Value& binding, const json::Value& pod, const std::string& name) {
  const std::string uid = binding.get_string_path({"metadata", "uid"});
  if (!uid.empty() && uid != pod.get_string_path({"metadata", "uid"})) {
    return "Precondition failed: UID in precondition: " + uid +
           ", UID in object meta: " + pod.get_string_path({"metadata", "uid"});
  }
  if (pod.find_path({"metadata", "deletionTimestamp"}) != nullptr)
    return "pod " + name + " is being deleted, cannot be assigned to a host";
  const std::string bound = pod.get_string_path({"spec", "nodeName"});
  if (!bound.empty()) return "pod " + name + " is already assigned to node \"" + bound + "\"";
  if (!json::list_at_path(pod, {"spec", "schedulingGates"}).empty())
    return "pod " + name + " has non-empty .spec.schedulingGates";
  return {};
}

api::ApiResult<void> decode(Attempt& attempt) {
  COX_ASSIGN_OR_RETURN(const json::Value binding, read_binding(attempt));
  COX_RETURN_IF_ERROR(read_old(attempt));
  COX_RETURN_IF_ERROR(check_revision(attempt, binding));
  const std::string& name = attempt.operation.name;
  if (const std::string why = why_not(binding, attempt.old, name); !why.empty())
    return api::conflict({"", "pods/binding"}, name, why);
  json::Value& pod = attempt.operation.object;
  pod = attempt.old;
  pod["spec"].set("nodeName", binding.get_string_path({"target", "name"}));
  merge_metadata(binding, pod);
  check_metadata(attempt.resource(), attempt.strategy(), pod, attempt.causes);
  check_entry_limit(*attempt.resource().type, &attempt.old, pod, /*is_status_write=*/true, attempt.causes);
  if (!attempt.causes.empty()) return invalid_object(attempt, std::move(attempt.causes));
  set_scheduled(pod, attempt.call.now_unix_ms);
  return {};
}

void handle(const CallPtr& call) {
  Write write = write_of(call, Action::kUpdate);
  write.rules = Rules::kOwn;
  write.decode = decode;
  write.done = [call](const api::ApiResult<Written>& result) {
    if (!result.ok()) return respond_status(call, result.error());
    respond_created(call);
  };
  run_write(call, std::move(write));
}

}  // namespace

Subresource pods_binding() {
  return {
      .resource = "pods", .name = "binding", .verbs = {{"create", handle}}, .body = {"", "v1", "Binding"}};
}

}  // namespace coxswain::registry
