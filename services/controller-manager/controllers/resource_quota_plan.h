// Counts what the objects of a namespace use of a ResourceQuota. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/json.h"

namespace coxswain::controllers {

class QuotaSum {
 public:
  // `quota` must live as long.
  QuotaSum(const json::Value& quota, std::int64_t now_unix_ms);

  // Whether only the amounts in spec.hard have changed. What is used is known then, and they hold at once.
  bool knows_all() const;

  enum class Needs : std::uint8_t { kNothing, kNumber, kObjects };
  // What must be known of the objects of a kind. Their count begins at 0.
  Needs begin(const api::QuotaKind& kind);
  void add(const api::QuotaKind& kind, const json::Value& object);
  void add_number(const api::QuotaKind& kind, std::int64_t objects);
  // Whether the quota limits the number of objects of kinds that have not been begun.
  bool has_others() const;

  // Whether it limits the number of objects of a kind that has never been counted.
  bool lacks_count() const;

  // The new status of the quota. What is not counted now stays as it was.
  json::Value status() const;

 private:
  const json::Value& quota_;
  const std::int64_t now_unix_ms_;
  const api::Amounts hard_;
  api::Amounts used_;
  api::Amounts begun_;  // the names that are counted now
};

}  // namespace coxswain::controllers
