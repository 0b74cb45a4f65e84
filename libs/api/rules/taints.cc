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

}  // namespace

bool tolerates(const Toleration& toleration, const Taint& taint) {
  if (!toleration.effect.empty() && toleration.effect != taint.effect) return false;
  if (!toleration.key.empty() && toleration.key != taint.key) return false;
  if (toleration.operator_ == "Exists") return true;
  if (!toleration.operator_.empty() && toleration.operator_ != "Equal") return false;
  return toleration.value == taint.value;
}

Tolerations::Tolerations(std::vector<Toleration> tolerations) : all_(std::move(tolerations)) {
  if (all_.size() <= kFew) return;
  for (std::size_t i = 0; i < all_.size(); ++i) sorted_.push_back(i);
  std::ranges::stable_sort(sorted_, {}, [this](std::size_t i) { return pattern_of(all_[i]); });
}

const Toleration* Tolerations::first_for(const Taint& taint) const {
  const Toleration* earliest = nullptr;
  const auto consider = [&](const Toleration& one) {
    if ((earliest == nullptr || &one < earliest) && tolerates(one, taint)) earliest = &one;
  };
  if (sorted_.empty()) {
    std::ranges::for_each(all_, consider);
    return earliest;
  }
  for (const std::string_view key : {std::string_view(taint.key), std::string_view()}) {
    for (const std::string_view effect : {std::string_view(taint.effect), std::string_view()}) {
      for (const Pattern& wanted :
           {Pattern{key, effect, "Exists", ""}, Pattern{key, effect, "", taint.value}}) {
        const auto first = std::partition_point(sorted_.begin(), sorted_.end(),
                                                [&](std::size_t i) { return pattern_of(all_[i]) < wanted; });
        if (first != sorted_.end()) consider(all_[*first]);
      }
    }
  }
  return earliest;
}

const Taint* untolerated_taint(const std::vector<Taint>& taints, const Tolerations& tolerations) {
  const auto at = std::find_if(taints.begin(), taints.end(), [&](const Taint& taint) {
    return (taint.effect == "NoSchedule" || taint.effect == "NoExecute") && !tolerations.tolerate(taint);
  });
  return at == taints.end() ? nullptr : &*at;
}

}  // namespace coxswain::api
