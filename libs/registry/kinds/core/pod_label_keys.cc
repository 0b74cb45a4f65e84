#include "libs/registry/kinds/core/pod_label_keys.h"

#include <algorithm>

#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

// Limits the number of keys, because each one expands into a much larger selector requirement. The scheduler
// refuses pods with more keys anyway.
constexpr int kMostMergedKeys = 100;
constexpr std::size_t kMostLabelBytes = 63;

void merge_term(const json::Value& labels, json::Value* term, int& keys_left) {
  json::Value* selector = term == nullptr ? nullptr : term->find("labelSelector");
  if (selector == nullptr || !selector->is_object()) return;
  for (const auto& [list, op] :
       {std::pair("matchLabelKeys", "In"), std::pair("mismatchLabelKeys", "NotIn")}) {
    for (const json::Value& key : list_at(*term, list)) {
      const json::Value* value = key.is_string() ? labels.find(key.as_string()) : nullptr;
      if (--keys_left < 0) return;
      if (value == nullptr || !value->is_string() || value->as_string().size() > kMostLabelBytes) continue;
      json::Value requirement =
          json::Value::object({{"key", key}, {"operator", op}, {"values", json::Value::array({*value})}});
      json::Value& all = (*selector)["matchExpressions"];
      if (all.is_null() || (all.is_array() && std::ranges::count(all.as_array(), requirement) == 0))
        all.push_back(std::move(requirement));
    }
  }
}

}  // namespace

void merge_label_keys(json::Value& pod) {
  const json::Value* labels = pod.find_path({"metadata", "labels"});
  if (labels == nullptr) return;
  int keys_left = kMostMergedKeys;
  const auto merge_all = [&](json::Value* list, bool is_weighted) {
    if (list == nullptr || !list->is_array()) return;
    for (json::Value& item : list->as_array())
      merge_term(*labels, is_weighted ? item.find("podAffinityTerm") : &item, keys_left);
  };
  merge_all(pod.find_path({"spec", "topologySpreadConstraints"}), false);
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    json::Value* affinity = pod.find_path({"spec", "affinity", kind});
    if (affinity == nullptr) continue;
    merge_all(affinity->find("requiredDuringSchedulingIgnoredDuringExecution"), false);
    merge_all(affinity->find("preferredDuringSchedulingIgnoredDuringExecution"), true);
  }
}

}  // namespace coxswain::registry
