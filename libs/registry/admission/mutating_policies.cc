// MutatingAdmissionPolicies: their expressions produce JSON patches or apply configurations, which change the
// object one after the other.
#include <string>
#include <utility>

#include "libs/api/apply/merge.h"
#include "libs/api/patch/patch.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/custom/apply_schema.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/policies/invocations.h"
#include "libs/registry/policies/policy_run.h"

namespace coxswain::registry {
namespace {

Error failure(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

// A failed `test` operation means that the patch does not apply to this object.
Result<json::Value> patched(const json::Value& patch, const json::Value& object) {
  api::ApiResult<json::Value> result = api::apply_json_patch(patch, object);
  if (result.ok()) return *std::move(result);
  // Other errors end with a path, which can come from the object. So only the beginning is reliable.
  const auto& causes = result.error().causes;
  if (!causes.empty() && causes.front().message.starts_with("testing value ")) return object;
  return failure("JSON Patch: " + result.error().message);
}

Result<json::Value> applied(const json::Value& configuration, json::Value object,
                            const AdmissionRequest& request, const CatalogueEntry& version) {
  const api::schema::Type* body = request.body.kind.empty() ? nullptr : type_of_body(request.body);
  api::apply::KindSchema kind = body != nullptr ? *body : *version.resource->type;
  if (const CustomKind* of = custom_kind(*version.resource); of != nullptr && body == nullptr)
    kind = custom::apply_schema(of->schema());
  if (const Result<void> checked = api::apply::check_configuration(kind, configuration); !checked.ok()) {
    return failure("error applying patch: failed to convert patch object to typed object: " +
                   checked.error().message);
  }
  // Replacing an atomic value would drop parts that the policy's author overlooked, such as other arguments
  // of a container.
  if (const std::vector<std::string> atomic = api::apply::atomic_parts(kind, configuration);
      !atomic.empty()) {
    return failure(
        "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: " +
        join(atomic, ", "));
  }
  api::apply::merge(kind, configuration, object);
  return object;
}

// Returns the object after the mutation with this index.
Result<json::Value> mutated(PolicyWork& work, const AdmissionRequest& request, const Invocation& invocation,
                            std::size_t index) {
  PolicyRun run(work, request, *invocation.version, *invocation.compiled, invocation.params);
  run.start(api::cel::kObjectBudget);
  COX_ASSIGN_OR_RETURN(const json::Value change, run.run(invocation.compiled->mutations[index]));
  json::Value object = object_as(request, *invocation.version);
  if (invocation.compiled->names_managers) object = with_managers(std::move(object), request.managers);
  work.count_copies(object, 4);  // the object is also patched, compared and defaulted
  if (json::list_at(invocation.spec(), "mutations")[index].get_string("patchType") == "JSONPatch")
    return patched(change, object);
  return applied(change, std::move(object), request, *invocation.version);
}

// Returns the error of a failure that the policy does not ignore.
api::ApiResult<void> invoke(PolicyWork& work, AdmissionRequest& request, const Invocation& invocation) {
  const auto failed = [&](const std::string& why, const char* reason) -> api::ApiResult<void> {
    if (invocation.ignores_failures()) return {};
    api::Status status = forbidden_request(request, "");
    status.reason = reason;
    status.message = "policy " + invocation.names() + " denied request: " + why;
    status.causes.push_back({.message = status.message});
    return status;
  };
  if (!invocation.failure.empty()) return failed(invocation.failure, "Forbidden");
  std::string key = "policy " + invocation.names();
  if (invocation.params != nullptr) key += invocation.params->get_string_path({"metadata", "uid"});
  if (!has_turn(request, key, invocation.spec().get_string("reinvocationPolicy"))) return {};
  // Only the webhook's own failures have the code 500. A user must not evade a policy by causing a 429.
  if (const api::ApiResult<void> converted = convert_objects(request, *invocation.version); !converted.ok()) {
    if (converted.error().code != 500) return converted;
    return failed("failed to configure policy: " + converted.error().message, "Forbidden");
  }
  const Result<bool> matches =
      PolicyRun(work, request, *invocation.version, *invocation.compiled, invocation.params).matches();
  if (!matches.ok()) return failed(matches.error().message, "Invalid");
  if (!*matches) return {};
  // As in Kubernetes, a mistyped field of a built-in kind is an error, and one of a custom kind is pruned.
  const FieldValidation validation =
      custom_kind(*invocation.version->resource) == nullptr || !request.body.kind.empty()
          ? FieldValidation::kStrict
          : FieldValidation::kIgnore;
  for (std::size_t i = 0; i < invocation.compiled->mutations.size() && !work.starts_again; ++i) {
    const Result<json::Value> object = mutated(work, request, invocation, i);
    COX_RETURN_IF_ERROR(object.ok() ? change_object(request, *invocation.version, *object,
                                                    invocation.compiled->names_managers, validation)
                                    : failed(object.error().message, "Invalid"));
  }
  end_turn(request, key);
  return {};
}

api::ApiResult<void> mutate(AdmissionView& view, AdmissionRequest& request) {
  if (request.object == nullptr) return {};
  PolicyWork work(view);
  for (const Invocation& invocation :
       find_invocations(view, request, "mutatingadmissionpolicies", "mutatingadmissionpolicybindings")) {
    COX_RETURN_IF_ERROR(work.check_budget(request, invocation));
    COX_RETURN_IF_ERROR(invoke(work, request, invocation));
    if (work.starts_again) break;
  }
  return {};
}

}  // namespace

AdmissionPlugin mutating_policies() {
  return {.name = "MutatingAdmissionPolicy", .order = 200, .mutate_request = mutate};
}

}  // namespace coxswain::registry
