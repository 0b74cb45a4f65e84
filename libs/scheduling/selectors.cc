#include "libs/scheduling/selectors.h"

#include <algorithm>

#include "libs/scheduling/model.h"

namespace coxswain::scheduler {
namespace {

// Copies a selector, but stops once the copy exceeds kMaxSelectorsSize.
api::meta::v1::LabelSelector beginning_of(const api::meta::v1::LabelSelector& selector) {
  api::meta::v1::LabelSelector out;
  std::size_t size = 0;
  for (const auto& [key, value] : selector.matchLabels) {
    if (size++ > kMaxSelectorsSize) return out;
    out.matchLabels[key] = value;
  }
  for (const auto& from : selector.matchExpressions) {
    if (size > kMaxSelectorsSize) return out;
    auto& to = out.matchExpressions.emplace_back();
    to.key = from.key;
    to.operator_ = from.operator_;
    to.values.assign(
        from.values.begin(),
        from.values.begin() + std::min<std::ptrdiff_t>(std::ssize(from.values), kMaxSelectorsSize));
    size += 1 + to.values.size();
  }
  return out;
}

}  // namespace

const std::string* label(const NodeInfo& node, const std::string& key) {
  const auto at = node.labels.find(key);
  return at == node.labels.end() ? nullptr : &at->second;
}

std::size_t selector_size(const api::LabelSelector& selector) {
  std::size_t size = 0;
  for (const api::Requirement& requirement : selector.requirements()) size += 1 + requirement.values.size();
  return size;
}

api::LabelSelector read_selector(const api::Box<api::meta::v1::LabelSelector>& written,
                                 const std::vector<std::string>& match_keys,
                                 const std::vector<std::string>& mismatch_keys, const api::Labels& labels) {
  if (!written) return api::LabelSelector::nothing();
  api::meta::v1::LabelSelector selector = beginning_of(*written);
  const auto add = [&](const std::vector<std::string>& keys, const char* op) {
    for (const std::string& key : keys) {
      // Stop here: a pod with this many keys is refused anyway, and each further key is expensive.
      if (selector.matchExpressions.size() > kMaxSelectorsSize) return;
      const auto own = labels.find(key);
      // The api-server has merged the key already, unless an earlier release created the pod.
      const auto is_merged = [&](const auto& given) {
        return given.key == key && given.operator_ == op && given.values.size() == 1;
      };
      if (own == labels.end() || std::ranges::any_of(selector.matchExpressions, is_merged)) continue;
      api::meta::v1::LabelSelectorRequirement requirement;
      requirement.key = key;
      requirement.operator_ = op;
      requirement.values = {own->second};
      selector.matchExpressions.push_back(std::move(requirement));
    }
  };
  add(match_keys, "In");
  add(mismatch_keys, "NotIn");
  const auto parsed = api::LabelSelector::from_json(to_json(selector));
  return parsed.ok() ? *parsed : api::LabelSelector::nothing();
}

}  // namespace coxswain::scheduler
