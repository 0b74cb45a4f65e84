// A ReplicationController, as the controllers read it.
#pragma once

#include <string_view>

#include "api/types/apps_v1.h"
#include "libs/api/rules/selector.h"

namespace coxswain::controllers {

// Read as a ReplicaSet with the same pods. Its status has the same members, except terminatingReplicas.
struct ReplicationController : api::apps::v1::ReplicaSet {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ReplicationController";
  static constexpr std::string_view kPlural = "replicationcontrollers";
};

inline void from_json(const json::Value& value, ReplicationController& object) {
  api::from_json(value, static_cast<api::apps::v1::ReplicaSet&>(object));
  api::Labels& labels = object.spec.selector.emplace().matchLabels;  // its selector is a map of labels
  const json::Value* selector = value.find_path({"spec", "selector"});
  if (selector == nullptr || !selector->is_object()) return;
  for (const auto& [key, text] : selector->as_object()) {
    if (text.is_string()) labels.emplace(key, text.as_string());
  }
}

}  // namespace coxswain::controllers
