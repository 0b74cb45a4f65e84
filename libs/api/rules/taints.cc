#include "libs/api/rules/taints.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

namespace coxswain::api {

using core::v1::Taint;
using core::v1::Toleration;

namespace {

constexpr std::size_t kFew = 8;  // up to this size, a linear scan is faster than a binary search

// Key, effect, operator and value. Tolerations with the same pattern match the same taints.
using Pattern = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;

Pattern pattern_of(const Toleration& t) {
  if (t.operator_ == "Exists") return {t.key, t.effect, "Exists", ""};
  return {t.key, t.effect, t.operator_ == "Equal" ? "" : std::string_view(t.operator_), t.value};
}

bool is_shorter(const Toleration& a, const Toleration& b) {
  return a.tolerationSeconds && (!b.tolerationSeconds || *a.tolerationSeconds < *b.tolerationSeconds);
}

}  // namespace

bool tolerates(const Toleration& toleration, const Taint& taint) {
  if (!toleration.effect.empty() && toleration.effect != taint.effect) return false;
  if (!toleration.key.empty() && toleration.key != taint.key) return false;
  if (toleration.operator_ == "Exists") return true;
  if (!toleration.operator_.empty() && toleration.operator_ != "Equal") return false;
  return toleration.value == taint.value;
}

Tolerations::Tolerations(std::vector<Toleration> tolerations) : sorted_(std::move(tolerations)) {
  if (sorted_.size() <= kFew) return;
  std::sort(sorted_.begin(), sorted_.end(), [](const Toleration& a, const Toleration& b) {
    const auto order = pattern_of(a) <=> pattern_of(b);
    return order != 0 ? order < 0 : is_shorter(a, b);
  });
}

const Toleration* Tolerations::shortest_for(const Taint& taint) const {
  const Toleration* shortest = nullptr;
  const auto consider = [&](const Toleration& one) {
    if (tolerates(one, taint) && (shortest == nullptr || is_shorter(one, *shortest))) shortest = &one;
  };
  if (sorted_.size() <= kFew) {
    std::for_each(sorted_.begin(), sorted_.end(), consider);
    return shortest;
  }
  for (const std::string_view key : {std::string_view(taint.key), std::string_view()}) {
    for (const std::string_view effect : {std::string_view(taint.effect), std::string_view()}) {
      for (const Pattern& wanted :
           {Pattern{key, effect, "Exists", ""}, Pattern{key, effect, "", taint.value}}) {
        const auto first = std::partition_point(sorted_.begin(), sorted_.end(),
                                                [&](const Toleration& t) { return pattern_of(t) < wanted; });
        if (first != sorted_.end()) consider(*first);
      }
    }
  }
  return shortest;
}

const Taint* untolerated_taint(const std::vector<Taint>& taints, const Tolerations& tolerations) {
  const auto at = std::find_if(taints.begin(), taints.end(), [&](const Taint& taint) {
    return (taint.effect == "NoSchedule" || taint.effect == "NoExecute") && !tolerations.tolerate(taint);
  });
  return at == taints.end() ? nullptr : &*at;
}

}  // namespace coxswain::api
