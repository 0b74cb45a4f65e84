// autoscaling/v1 Scale of everything that has replicas: a view of spec.replicas and status.replicas.
#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/request/media.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/apply.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/managers.h"
#include "libs/registry/write/path.h"

namespace coxswain::registry {
namespace {

std::string selector_text(const json::Value& object) {
  const json::Value* selector = object.find_path({"spec", "selector"});
  if (selector == nullptr) return {};
  const bool plain = object.get_string("kind") == "ReplicationController";  // its selector is a plain map
  const Result<api::LabelSelector> parsed =
      api::LabelSelector::from_json(plain ? json::Value::object({{"matchLabels", *selector}}) : *selector);
  return parsed.ok() ? parsed->to_string() : std::string();
}

// The definition of a custom kind gives the paths of its replica counts.
void add_custom_numbers(const ScalePaths& paths, const json::Value& object, json::Value& scale) {
  const auto number = [&object](const std::string& path) {
    const json::Value* value = find_scale_value(object, path);
    return value != nullptr && value->type() == json::Type::kInt ? value->as_int() : 0;
  };
  scale["spec"].set("replicas", number(paths.spec_replicas));
  scale["status"].set("replicas", number(paths.status_replicas));
  const json::Value* selector = find_scale_value(object, paths.selector);
  if (selector != nullptr && selector->is_string()) scale["status"].set("selector", *selector);
}

std::string replicas_path(const api::schema::Resource& resource) {
  const CustomKind* kind = custom_kind(resource);
  return kind == nullptr ? ".spec.replicas" : kind->scale->spec_replicas;
}

void set_replicas(const api::schema::Resource& resource, std::int64_t count, json::Value& object) {
  json::Value* at = &object;
  for (const std::string& name : split(replicas_path(resource).substr(1), '.')) {
    if (!at->is_object()) *at = json::Value::object();
    at = &(*at)[name];
  }
  *at = count;
}

void remove_replicas(const api::schema::Resource& resource, json::Value& object) {
  const std::vector<std::string> names = split(replicas_path(resource).substr(1), '.');
  json::Value* parent = &object;
  for (std::size_t i = 0; parent != nullptr && i + 1 < names.size(); ++i) parent = parent->find(names[i]);
  if (parent != nullptr) parent->erase(names.back());
}

json::Value complete_scale(const api::schema::Resource& resource, const json::Value& object) {
  json::Value metadata = json::Value::object();
  for (const char* key : {"name", "namespace", "uid", "resourceVersion", "creationTimestamp"}) {
    if (const json::Value* value = object.find_path({"metadata", key})) metadata.set(key, *value);
  }
  json::Value scale = json::Value::object({{"kind", "Scale"}, {"apiVersion", "autoscaling/v1"}});
  scale.set("metadata", std::move(metadata));
  if (const CustomKind* kind = custom_kind(resource)) {
    add_custom_numbers(*kind->scale, object, scale);
    return scale;
  }
  const json::Value* spec = object.find("spec");
  const json::Value* status = object.find("status");
  scale.set("spec", json::Value::object({{"replicas", spec == nullptr ? 0 : spec->get_int("replicas", 1)}}));
  scale.set("status", json::Value::object({{"replicas", status == nullptr ? 0 : status->get_int("replicas")},
                                           {"selector", selector_text(object)}}));
  return scale;
}

json::Value to_scale(const api::schema::Resource& resource, const json::Value& object) {
  json::Value scale = complete_scale(resource, object);
  if (scale["spec"].get_int("replicas") == 0) scale["spec"].erase("replicas");
  return scale;
}

constexpr api::schema::PrinterColumn kScaleColumns[] = {
    {"Name", "string", "name", "Name of the object.", ".metadata.name"},
    {"Desired", "integer", "", "The wanted number of replicas.", ".spec.replicas"},
    {"Available", "integer", "", "The current number of replicas.", ".status.replicas"},
    {"Age", "string", "", "Time since the object was created.", ""}};

void take_replicas(const api::schema::Resource& resource, const json::Value& scale, json::Value& object) {
  const json::Value* spec = scale.find("spec");
  set_replicas(resource, spec == nullptr ? 0 : spec->get_int("replicas"), object);
}

api::Status invalid_scale(const Attempt& attempt, std::string message) {
  std::vector<api::StatusCause> causes;
  causes.push_back({"FieldValueInvalid", std::move(message), "spec.replicas"});
  return api::invalid({"autoscaling", "Scale"}, attempt.operation.name, std::move(causes));
}

// Applies the request to the current Scale.
api::ApiResult<json::Value> wanted_scale(Call& call, std::optional<PatchType> type,
                                         const json::Value& current) {
  constexpr std::string_view kScale = "io.k8s.api.autoscaling.v1.Scale";
  const http::Request& request = call.request();
  if (!type) return read_subresource_body(call, kScale);
  if (type == PatchType::kApply)
    return read_configuration(call, *api::schema::find_type(kScale), "autoscaling/v1", "Scale");
  const Result<json::Value> patch = parse_json(request.body);
  if (!patch.ok()) return api::bad_request("the patch is not valid JSON: " + patch.error().message);
  // Scale has no lists: the schema of any type will do for a strategic merge.
  return apply_patch(*call.resource->type, *type, *patch, current);
}

// An apply removes the fields that its manager no longer lists, and clients can write managedFields that name
// any field. Admission sees only a Scale, so only the number of replicas is taken from the result.
api::ApiResult<void> apply_replicas(Attempt& attempt, std::optional<std::int64_t> count) {
  json::Value configuration = json::Value::object();
  if (count) set_replicas(attempt.resource(), *count, configuration);
  COX_RETURN_IF_ERROR(apply_as_manager(attempt, configuration));
  const bool given_up =
      find_scale_value(attempt.operation.object, replicas_path(attempt.resource())) == nullptr;
  attempt.operation.object = attempt.old;
  if (count)
    set_replicas(attempt.resource(), *count, attempt.operation.object);
  else if (given_up)
    remove_replicas(attempt.resource(), attempt.operation.object);
  return {};
}

// A Scale omits zero, so scaling to zero counts as removing the field. It then has no owner, and the next
// apply starts the workload again without a conflict.
api::ApiResult<void> update_replicas(Attempt& attempt, const json::Value& current, std::int64_t count) {
  attempt.operation.object = attempt.old;
  if (count == 0) {
    if (current.find("spec")->get_int("replicas") != 0)
      remove_replicas(attempt.resource(), attempt.operation.object);
    COX_RETURN_IF_ERROR(record_manager(attempt));
  }
  set_replicas(attempt.resource(), count, attempt.operation.object);
  return {};
}

api::ApiResult<void> decode(Attempt& attempt) {
  std::optional<PatchType> type;
  if (attempt.call.info.verb == "patch") {
    COX_ASSIGN_OR_RETURN(type, read_patch_type(attempt.call));
  }
  COX_RETURN_IF_ERROR(read_old(attempt));
  const json::Value current = complete_scale(attempt.resource(), attempt.old);
  COX_ASSIGN_OR_RETURN(const json::Value wanted, wanted_scale(attempt.call, type, current));
  // A Scale without `replicas` means zero, but a client that has lost its body must not stop a workload.
  if (!type && wanted.as_object().empty()) return api::bad_request("the body is empty: send a Scale");
  COX_RETURN_IF_ERROR(check_target(attempt, wanted));
  COX_RETURN_IF_ERROR(check_uid(attempt, wanted));
  COX_RETURN_IF_ERROR(check_revision(attempt, wanted));
  const json::Value* replicas = wanted.find_path({"spec", "replicas"});
  if (replicas != nullptr && replicas->type() != json::Type::kInt)
    return invalid_scale(attempt, "Invalid value: must be an integer");
  const std::int64_t count = replicas == nullptr ? 0 : replicas->as_int();
  if (count < 0 || count > INT32_MAX) {
    return invalid_scale(attempt,
                         "Invalid value: " + std::to_string(count) + ": must be greater than or equal to 0");
  }
  if (type == PatchType::kApply)
    return apply_replicas(attempt, replicas == nullptr ? std::nullopt : std::optional(count));
  return update_replicas(attempt, current, count);
}

void handle_write(const CallPtr& call) {
  Write write = write_of(call, Action::kUpdate);
  write.decode = decode;
  run_write(call, std::move(write));
}

}  // namespace

Subresource any_scale() {
  return {.name = "scale",
          .verbs = {{"get", handle_get}, {"update", handle_write}, {"patch", handle_write}},
          .body = {"autoscaling", "v1", "Scale"},
          .writes = R"({"f:spec":{}})",
          .present = to_scale,
          .take_over = take_replicas,
          .columns = kScaleColumns};
}

}  // namespace coxswain::registry
