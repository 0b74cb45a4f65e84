// Adds up what the objects of one apply would take of a ResourceQuota. Dry runs check each object alone.
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libs/api/rules/quota_usage.h"

namespace coxswain::cli {

class QuotaTotals {
 public:
  explicit QuotaTotals(json::Value quota);

  // `count` is negative for objects that go away. An object that is null uses nothing.
  void add(const api::QuotaKind& kind, const json::Value& object, std::int64_t count);
  // Returns a message if the additions since the last call have exceeded the quota, and forgets them then.
  std::string settle();

 private:
  using Milli = std::map<std::string, long double>;  // by resource

  const json::Value quota_;
  Milli room_, added_;
};

}  // namespace coxswain::cli
