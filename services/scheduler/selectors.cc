#include "services/scheduler/selectors.h"

#include "services/scheduler/model.h"

namespace coxswain::scheduler {

const std::string* label(const NodeInfo& node, const std::string& key) {
  const auto at = node.labels.find(key);
  return at == node.labels.end() ? nullptr : &at->second;
}

std::size_t selector_size(const api::LabelSelector& selector) {
  std::size_t size = 0;
  for (const api::Requirement& requirement : selector.requirements()) size += 1 + requirement.values.size();
  return size;
}

api::LabelSelector read_selector(api::Box<api::meta::v1::LabelSelector> selector,
                                 const std::vector<std::string>& match_keys,
                                 const std::vector<std::string>& mismatch_keys, const api::Labels& labels) {
  if (!selector) return api::LabelSelector::nothing();
  const auto add = [&](const std::vector<std::string>& keys, const char* op) {
    for (const std::string& key : keys) {
      // The pod is refused with so many. Each further key would cost much more than its few bytes.
      if (selector->matchExpressions.size() > kMaxSelectorsSize) return;
      const auto own = labels.find(key);
      if (own == labels.end()) continue;
      api::meta::v1::LabelSelectorRequirement requirement;
      requirement.key = key;
      requirement.operator_ = op;
      requirement.values = {own->second};
      selector->matchExpressions.push_back(std::move(requirement));
    }
  };
  add(match_keys, "In");
  add(mismatch_keys, "NotIn");
  const auto parsed = api::LabelSelector::from_json(to_json(*selector));
  return parsed.ok() ? *parsed : api::LabelSelector::nothing();
}

}  // namespace coxswain::scheduler
