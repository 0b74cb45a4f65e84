// Computes the usage of a ResourceQuota from the objects in its namespace. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/json.h"

namespace coxswain::controllers {

// Whether spec.hard limits a resource that status.hard does not have yet.
bool has_new_limits(const json::Value& quota);

// Returns a merge patch that copies spec.hard to the status, or null if it would change nothing. The patch
// needs no resourceVersion, because it takes from `used` only what the api-server is not tracking. A new
// limit that is missing in `used` has no usage afterwards.
json::Value patch_of_limits(const json::Value& quota, const api::Amounts& used);

class QuotaSum {
 public:
  // `quota` must outlive this object.
  QuotaSum(const json::Value& quota, std::int64_t now_unix_ms);

  // Whether only the amounts in spec.hard have changed. Then the usage is known, and the new limits apply at
  // once.
  bool knows_all() const;

  enum class Needs : std::uint8_t { kNothing, kNumber, kObjects };
  // Starts counting a kind at 0. Returns what the caller must find out about its objects.
  Needs begin(const api::QuotaKind& kind);
  void add(const api::QuotaKind& kind, const json::Value& object);
  void add_number(const api::QuotaKind& kind, std::int64_t objects);
  // Forgets the partial count of a kind that could not be listed.
  void give_up(const api::QuotaKind& kind);
  // Whether the quota limits the number of objects of a kind for which begin() was not called.
  bool has_others() const;

  // Whether the quota limits the object count of a kind that has never been counted.
  bool lacks_count() const;

  // The new status of the quota. Resources that were not counted keep their values.
  json::Value status() const;
  const api::Amounts& used() const { return used_; }

 private:
  const json::Value& quota_;
  const std::int64_t now_unix_ms_;
  const api::Amounts hard_;
  api::Amounts used_;
  api::Amounts begun_;  // the resource names that are being recounted
};

}  // namespace coxswain::controllers
