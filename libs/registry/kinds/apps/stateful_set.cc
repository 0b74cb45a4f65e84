// StatefulSets.
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/int_or_percent_rules.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

// --- defaults --------------------------------------------------------------------------------------

void set_missing(json::Value& object, const char* key, json::Value value) {
  const json::Value* found = object.find(key);
  if (found == nullptr || (found->is_string() && found->as_string().empty()))
    object.set(key, std::move(value));
}

void default_update_strategy(json::Value& spec) {
  json::Value& strategy = object_in(spec, "updateStrategy");
  if (!strategy.is_object()) return;
  if (strategy.get_string("type").empty()) {
    strategy.set("type", "RollingUpdate");
    object_in(strategy, "rollingUpdate");
  }
  json::Value* rolling = strategy.find("rollingUpdate");
  if (strategy.get_string("type") == "RollingUpdate" && rolling != nullptr && rolling->is_object())
    set_missing(*rolling, "partition", 0);
}

void default_claims(json::Value& spec) {
  json::Value* claims = spec.find("volumeClaimTemplates");
  if (claims == nullptr || !claims->is_array()) return;
  for (json::Value& claim : claims->as_array()) {
    if (!claim.is_object()) continue;
    claim.set("apiVersion", "v1");
    claim.set("kind", "PersistentVolumeClaim");
    default_claim_spec(&claim);
    if (json::Value& status = object_in(claim, "status"); status.is_object())
      set_missing(status, "phase", "Pending");
  }
}

void default_object(json::Value& object) {
  default_workload(object);
  json::Value& spec = object["spec"];
  if (!spec.is_object()) return;
  set_missing(spec, "podManagementPolicy", "OrderedReady");
  set_missing(spec, "revisionHistoryLimit", 10);
  default_update_strategy(spec);
  if (json::Value& policy = object_in(spec, "persistentVolumeClaimRetentionPolicy"); policy.is_object()) {
    set_missing(policy, "whenDeleted", "Retain");
    set_missing(policy, "whenScaled", "Retain");
  }
  default_claims(spec);
}

// --- rules -----------------------------------------------------------------------------------------

void validate_rolling(const json::Value& rolling, const std::string& path, FieldErrors& errors) {
  errors.non_negative(path + ".partition", rolling.get_int("partition"));
  const json::Value* unavailable = rolling.find("maxUnavailable");
  if (unavailable == nullptr) return;
  validate_int_or_percent(unavailable, path + ".maxUnavailable", errors);
  if (int_or_percent(unavailable) == 0) errors.invalid(path + ".maxUnavailable", *unavailable, "cannot be 0");
  validate_at_most_all(unavailable, path + ".maxUnavailable", errors);
}

void validate_policies(const json::Value& spec, FieldErrors& errors) {
  const std::string management = spec.get_string("podManagementPolicy");
  if (management != "OrderedReady" && management != "Parallel")
    errors.invalid("spec.podManagementPolicy", management, "must be 'OrderedReady' or 'Parallel'");
  const std::string path = "spec.updateStrategy";
  const json::Value* strategy = object_at(spec, "updateStrategy");
  const std::string type = strategy == nullptr ? std::string() : strategy->get_string("type");
  const json::Value* rolling = strategy == nullptr ? nullptr : object_at(*strategy, "rollingUpdate");
  if (type.empty()) {
    errors.required(path);
  } else if (type == "RollingUpdate") {
    if (rolling != nullptr) validate_rolling(*rolling, path + ".rollingUpdate", errors);
  } else if (type != "OnDelete") {
    errors.invalid(path, *strategy, "must be 'RollingUpdate' or 'OnDelete'");
  } else if (rolling != nullptr) {
    errors.invalid(path + ".rollingUpdate", *rolling, "only allowed for updateStrategy 'RollingUpdate'");
  }
  const json::Value* retention = object_at(spec, "persistentVolumeClaimRetentionPolicy");
  for (const char* when : {"whenDeleted", "whenScaled"}) {
    const std::string policy = retention == nullptr ? "Retain" : retention->get_string(when);
    if (policy != "Retain" && policy != "Delete")
      errors.not_supported(std::string("spec.persistentVolumeClaimRetentionPolicy.") + when, policy,
                           {"Retain", "Delete"});
  }
}

// The controller gives each pod a volume for each claim, a hostname and a subdomain.
ControllerFields controller_fields(const json::Array& claims) {
  ControllerFields fields{.sets_host_name = true};
  TextSet names;
  for (const json::Value& claim : claims) {
    const std::string name = claim.get_string_path({"metadata", "name"});
    if (!names.insert(name).second) continue;
    fields.volumes.push_back(json::Value::object(
        {{"name", name}, {"persistentVolumeClaim", json::Value::object({{"claimName", name}})}}));
  }
  return fields;
}

void validate_spec(const json::Value& spec, bool is_new, FieldErrors& errors) {
  validate_policies(spec, errors);
  std::size_t index = 0;
  // Limits the number of claim templates, because the controller processes each one for each pod, and the
  // scheduler refuses a pod with too many claims.
  constexpr std::size_t kMostTemplates = 500;
  const json::Array& claims = list_at(spec, "volumeClaimTemplates");
  if (is_new && claims.size() > kMostTemplates)
    return errors.too_many("spec.volumeClaimTemplates", claims.size(), kMostTemplates);
  for (const json::Value& claim : claims) {
    if (!is_new) break;  // the templates are immutable
    validate_claim_spec(spec_of(claim), indexed("spec.volumeClaimTemplates", index++) + ".spec", errors);
  }
  errors.non_negative("spec.replicas", spec.get_int("replicas"));
  errors.non_negative("spec.minReadySeconds", spec.get_int("minReadySeconds"));
  if (const json::Value* ordinals = object_at(spec, "ordinals"))
    errors.non_negative("spec.ordinals.start", ordinals->get_int("start"));
  if (const std::string service = spec.get_string("serviceName"); is_new && !service.empty())
    errors.invalid_each("spec.serviceName", service, api::check_dns1123_label(service));
  validate_template(spec, {"statefulset", "StatefulSet"}, errors, controller_fields(claims));
}

void warn(const Context& context, const json::Value* old, const json::Value& object) {
  warn_of_template(context, old, object);
  if (context.warnings != nullptr && spec_of(object).get_int("revisionHistoryLimit") < 0) {
    context.warnings->push_back(
        "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is "
        "recommended");
  }
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn(context, nullptr, object);
  FieldErrors errors(out);
  validate_spec(spec_of(object), true, errors);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  warn(context, &old, object);
  FieldErrors errors(out);
  validate_spec(spec_of(object), false, errors);
  if (same_but_for(spec_of(old), spec_of(object),
                   {"replicas", "template", "updateStrategy", "minReadySeconds", "ordinals",
                    "revisionHistoryLimit", "persistentVolumeClaimRetentionPolicy"}))
    return;
  errors.forbidden("spec",
                   "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
                   "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
                   "'minReadySeconds' are forbidden");
}

void validate_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  validate_counts(*status,
                  {"replicas", "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas",
                   "observedGeneration", "collisionCount"},
                  {"readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"}, errors);
  const std::int64_t available = status->get_int("availableReplicas");
  if (available > status->get_int("readyReplicas"))
    errors.invalid("status.availableReplicas", available, "cannot be greater than status.readyReplicas");
  validate_collisions(old, *status, errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Ready") return workload_cell(object, column);
  return std::to_string(number_in(object, "status", "readyReplicas")) + "/" +
         std::to_string(number_in(object, "spec", "replicas"));
}

void warn_of_claims(const json::Value*, const json::Value& object, Warnings& out) {
  for_items(object.find("spec"), "spec", "volumeClaimTemplates", out,
            [&](const json::Value& claim, const std::string& at) {
              warn_of_claim_spec(claim.find("spec"), at, out);
            });
}

}  // namespace

Kind apps_stateful_set() {
  return {"apps",
          "StatefulSet",
          {.name_rule = NameRule::kDnsLabel,
           .has_generation = true,
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell,
           .warn = warn_of_claims},
          // The defaults create the spec and the status, and a new object reserves space for several members.
          {{"io.k8s.api.core.v1.PersistentVolumeClaim", 3},
           {"io.k8s.api.core.v1.PersistentVolumeClaimSpec", 3},
           {"io.k8s.api.core.v1.PersistentVolumeClaimStatus", 3}}};
}

}  // namespace coxswain::registry
