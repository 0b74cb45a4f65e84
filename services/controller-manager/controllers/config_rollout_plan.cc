#include "services/controller-manager/controllers/config_rollout_plan.h"

#include "libs/api/meta/names.h"
#include "libs/api/rules/followed_config.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"

namespace coxswain::controllers {
namespace {

// `holder` is a volume, a part of a projected volume, a valueFrom or an element of envFrom.
void add_config_sources(ConfigSources& sources, const json::Value& holder) {
  for (const std::string_view field :
       {"configMap", "configMapRef", "configMapKeyRef", "secret", "secretRef", "secretKeyRef"}) {
    const json::Value* reference = holder.find(field);
    if (reference == nullptr) continue;
    const std::string name = reference->get_string("name", reference->get_string("secretName"));
    if (api::check_dns1123_subdomain(name).empty())
      sources[(field.starts_with("secret") ? "secret/" : "configmap/") + name].is_optional |=
          reference->get_bool("optional");
  }
}

}  // namespace

bool follows_config(const json::Value& workload) {
  return workload.get_string_path({"metadata", "annotations", api::kFollowConfig}) == "true" &&
         workload.find_path({"metadata", "deletionTimestamp"}) == nullptr;
}

ConfigSources config_sources(const json::Value& workload) {
  ConfigSources sources;
  const auto in_spec = [&](const char* list) -> auto& {
    return json::list_at_path(workload, {"spec", "template", "spec", list});
  };
  for (const json::Value& volume : in_spec("volumes")) {
    add_config_sources(sources, volume);
    for (const json::Value& part : json::list_at_path(volume, {"projected", "sources"}))
      add_config_sources(sources, part);
  }
  for (const char* list : {"initContainers", "containers"}) {
    for (const json::Value& container : in_spec(list)) {
      for (const json::Value& all : json::list_at(container, "envFrom")) add_config_sources(sources, all);
      for (const json::Value& variable : json::list_at(container, "env"))
        if (const json::Value* from = variable.find("valueFrom")) add_config_sources(sources, *from);
    }
  }
  return sources;
}

std::string config_content(const json::Value& source) {
  std::string content;
  for (const char* field : {"data", "binaryData"}) {
    std::map<std::string_view, const json::Value*> sorted;
    if (const json::Value* data = json::object_at(source, field))
      for (const auto& [key, value] : data->as_object()) sorted[key] = &value;
    for (const auto& [key, value] : sorted) {
      json::write_string(key, content);
      json::write_to(*value, content);
    }
    content += ';';
  }
  return content;
}

ConfigRolloutPlan plan_config_rollout(const json::Value& workload, const ConfigSources& sources,
                                      const std::string& key_id, std::int64_t now_unix_ms) {
  const json::Value* stored = workload.find_path({"metadata", "annotations", api::kFollowedConfig});
  json::Value before =
      json::parse(workload.get_string_path({"metadata", "annotations", api::kFollowedConfig})).value_or({});
  if (before.get_string("key") != key_id) before = {};
  ConfigRolloutPlan plan;
  json::Value record;
  if (follows_config(workload)) {
    json::Value after = json::Value::object({{"key", key_id}});
    for (const auto& [name, source] : sources) {
      const std::string old = before.get_string(name);
      // A deleted source keeps its fingerprint: new pods might not start now, and the same data may come
      // back.
      const std::string& now = source.fingerprint.empty() ? old : source.fingerprint;
      // No pod has started while a required source was missing.
      if (before.find(name) != nullptr && now != old && (!old.empty() || source.is_optional))
        plan.changed.push_back(name);
      after.set(name, now);
    }
    if (after == before) return plan;
    record = json::write(after);
  } else if (stored == nullptr) {
    return plan;
  }
  // One write has both the record and the rollout, so a crash can neither lose nor repeat the rollout.
  plan.patch["metadata"].set("resourceVersion", workload.get_string_path({"metadata", "resourceVersion"}));
  plan.patch["metadata"]["annotations"].set(api::kFollowedConfig, std::move(record));
  if (!plan.changed.empty())
    plan.patch["spec"]["template"]["metadata"]["annotations"].set(api::kConfigChangedAt,
                                                                  format_rfc3339_micro(now_unix_ms));
  return plan;
}

}  // namespace coxswain::controllers
