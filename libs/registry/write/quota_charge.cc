#include "libs/registry/write/quota_charge.h"

#include <algorithm>
#include <utility>

namespace coxswain::registry {
namespace {

using api::Amounts;
using api::Quantity;

const Quantity& amount_in(const Amounts& amounts, const std::string& name) {
  static const Quantity none;
  const auto found = amounts.find(name);
  return found == amounts.end() ? none : found->second;
}

std::string list_names(const Amounts& amounts) {
  std::string out;
  for (const auto& [name, amount] : amounts) out += (out.empty() ? "" : ",") + name;
  return out;
}

// Formats the amounts of the resources in `exceeded`, such as "pods=1,requests.cpu=500m".
std::string list_amounts(const Amounts& amounts, const Amounts& exceeded) {
  std::string out;
  for (const auto& [name, amount] : exceeded) {
    if (!out.empty()) out += ',';
    out += name + "=" + amount_in(amounts, name).to_string();
  }
  return out;
}

struct Sums {
  Amounts used, exceeded, added;
  bool changed = false;
};

Sums add_up(const Amounts& hard, const Amounts& used, const Amounts& before, const Amounts& after) {
  Sums out{.used = used};
  for (const auto& [name, most] : hard) {
    Quantity more = amount_in(after, name);
    more.sub(amount_in(before, name));
    // A resource that is missing in status.used is skipped: the controller has not counted it yet.
    const auto sum = out.used.find(name);
    if (more.is_zero() || sum == out.used.end()) continue;
    out.changed = true;
    sum->second.add(more);
    if (sum->second.sign() < 0) sum->second = Quantity();
    if (more.sign() < 0) continue;
    out.added.emplace(name, more);
    if (sum->second > most) out.exceeded.emplace(name, most);
  }
  return out;
}

}  // namespace

bool enforces_more(const json::Value& before, const json::Value& after) {
  return api::adds_limits(before, after.find_path({"status", "hard"}));
}

CountedWrite::CountedWrite(api::QuotaKind kind, const json::Value* before, const json::Value* after,
                           bool strict, std::int64_t now_unix_ms)
    : kind_(std::move(kind)), before_(before), after_(after), strict_(strict) {
  if (before != nullptr) used_before_ = kind_.usage(*before, now_unix_ms);
  if (after != nullptr) used_after_ = kind_.usage(*after, now_unix_ms);
}

QuotaCharge CountedWrite::charge(const json::Value& quota) const {
  Amounts hard = api::amounts_of(quota.find_path({"status", "hard"}));
  std::erase_if(hard, [&](const auto& most) { return !kind_.uses(most.first); });
  if (hard.empty()) return {};
  static const Amounts none;
  const bool was_in = before_ != nullptr && kind_.in_scopes(quota, *before_);
  const bool is_in = after_ != nullptr && kind_.in_scopes(quota, *after_);
  const Amounts used = api::amounts_of(quota.find_path({"status", "used"}));
  const std::string name = quota.get_string_path({"metadata", "name"});
  if (strict_ && is_in && !was_in) {
    if (const std::string missing = kind_.missing(hard, *after_); !missing.empty())
      return {.refused = "failed quota: " + name + ": " + missing};
  }
  const auto needs_count = [&](const auto& most) {
    return !used.contains(most.first) &&
           (!was_in || amount_in(used_after_, most.first) > amount_in(used_before_, most.first));
  };
  if (strict_ && is_in && std::ranges::any_of(hard, needs_count)) {
    return {.refused = "status unknown for quota: " + name + ", resources: " + list_names(hard),
            .is_uncounted = true};
  }
  const Sums sums = add_up(hard, used, was_in ? used_before_ : none, is_in ? used_after_ : none);
  if (strict_ && !sums.exceeded.empty()) {
    return {.refused = "exceeded quota: " + name + ", requested: " + list_amounts(sums.added, sums.exceeded) +
                       ", used: " + list_amounts(used, sums.exceeded) +
                       ", limited: " + list_amounts(hard, sums.exceeded)};
  }
  if (!sums.changed) return {};
  return {.used = api::to_json(sums.used)};
}

}  // namespace coxswain::registry
