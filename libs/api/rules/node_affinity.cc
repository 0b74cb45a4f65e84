#include "libs/api/rules/node_affinity.h"
#include "libs/common/json/members.h"

#include <algorithm>

namespace coxswain::api {

using core::v1::NodeSelectorRequirement;
using core::v1::NodeSelectorTerm;

namespace {

bool satisfies(const NodeSelectorRequirement& requirement, const std::string* value) {
  const std::string& name = requirement.operator_;
  const auto op = name == "Gt"   ? Requirement::Op::kGreater
                  : name == "Lt" ? Requirement::Op::kLess
                                 : label_operator(name);
  return op && holds(*op, requirement.values, value);
}

}  // namespace

bool term_matches(const NodeSelectorTerm& term, const std::string& node, const Labels& labels) {
  if (term.matchExpressions.empty() && term.matchFields.empty()) return false;
  for (const NodeSelectorRequirement& requirement : term.matchExpressions) {
    const auto label = labels.find(requirement.key);
    if (!satisfies(requirement, label == labels.end() ? nullptr : &label->second)) return false;
  }
  for (const NodeSelectorRequirement& requirement : term.matchFields) {
    if (!satisfies(requirement, requirement.key == "metadata.name" ? &node : nullptr)) return false;
  }
  return true;
}

// Matching a term or a requirement takes about as long as comparing ten values.
bool is_too_large(const Box<core::v1::NodeAffinity>& affinity) {
  constexpr std::size_t kMostValues = 10'000, kValuesForRequirement = 10;
  if (!affinity) return false;
  std::size_t size = 0;
  const auto count = [&size](const NodeSelectorTerm& term) {
    size += kValuesForRequirement;
    for (const auto* requirements : {&term.matchExpressions, &term.matchFields})
      for (const auto& requirement : *requirements) size += kValuesForRequirement + requirement.values.size();
  };
  if (const auto& required = affinity->requiredDuringSchedulingIgnoredDuringExecution)
    std::ranges::for_each(required->nodeSelectorTerms, count);
  for (const auto& preferred : affinity->preferredDuringSchedulingIgnoredDuringExecution)
    count(preferred.preference);
  return size > kMostValues;
}

bool node_matches(const Labels& selector, const Box<core::v1::NodeAffinity>& affinity,
                  const std::string& node, const Labels& labels) {
  const bool selected = labels_contain(labels, selector);
  if (!selected || !affinity || !affinity->requiredDuringSchedulingIgnoredDuringExecution) return selected;
  const auto& terms = affinity->requiredDuringSchedulingIgnoredDuringExecution->nodeSelectorTerms;
  return std::any_of(terms.begin(), terms.end(),
                     [&](const NodeSelectorTerm& term) { return term_matches(term, node, labels); });
}

VolumeAffinity VolumeAffinity::of(const json::Value& volume) {
  VolumeAffinity out;
  for (const json::Value& term :
       json::list_at_path(volume, {"spec", "nodeAffinity", "required", "nodeSelectorTerms"}))
    from_json(term, out.terms.emplace_back());
  return out;
}

bool VolumeAffinity::allows(const std::string& node, const Labels& labels) const {
  return terms.empty() || std::ranges::any_of(terms, [&](const NodeSelectorTerm& term) {
           return term_matches(term, node, labels);
         });
}

}  // namespace coxswain::api
