#include "cli/apply/quota_totals.h"

#include <algorithm>

namespace coxswain::cli {

QuotaTotals::QuotaTotals(json::Value quota) : quota_(std::move(quota)) {
  const json::Value* hard = quota_.find_path({"spec", "hard"});
  if (hard == nullptr || !hard->is_object()) return;
  for (const auto& [name, limit] : hard->as_object()) {
    const auto milli = [&](const char* part, const char* field) -> long double {
      return api::Quantity::parse(quota_.get_string_path({part, field, name})).value_or({}).milli_value();
    };
    room_[name] = milli("spec", "hard") - milli("status", "used");
  }
}

void QuotaTotals::add(const api::QuotaKind& kind, const json::Value& object, std::int64_t count) {
  if (object.is_null() || !kind.counted() || !kind.in_scopes(quota_, object)) return;
  for (const auto& [name, amount] : kind.usage(object, 0)) {
    if (room_.contains(name)) added_[name] += static_cast<long double>(amount.milli_value()) * count;
  }
}

std::string QuotaTotals::settle() {
  const Milli added = std::exchange(added_, {});
  const auto text = [](long double milli) {
    return api::Quantity::from_milli(static_cast<std::int64_t>(std::clamp(milli, 0.0L, 9e18L))).to_string();
  };
  for (const auto& [name, amount] : added) {
    if (amount > 0 && amount > room_[name])
      return "exceeded quota: " + quota_.get_string_path({"metadata", "name"}) + ", requested: " + name +
             "=" + text(amount) + ", left after the other objects: " + text(room_[name]);
  }
  for (const auto& [name, amount] : added) room_[name] -= amount;
  return {};
}

}  // namespace coxswain::cli
