// Computes the usage of a ResourceQuota from the objects in its namespace. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/json.h"

namespace coxswain::controllers {

// Whether spec.hard limits a resource that status.hard does not have yet.
bool has_new_limits(const json::Value& quota);

// Returns a merge patch that copies spec.hard to the status, or null if it is there already. A new limit has
// no usage afterwards.
json::Value patch_of_limits(const json::Value& quota);

// Returns a JSON patch that adds the amounts of `used` that the status lacks, or null if it lacks none. A
// resourceVersion would always conflict while other resources of the quota are charged. So the patch tests
// that these amounts are still missing, which means that no object of their kinds has been created.
json::Value patch_of_first_usage(const json::Value& quota, const api::Amounts& used);

class QuotaSum {
 public:
  // `quota` must outlive this object.
  QuotaSum(const json::Value& quota, std::int64_t now_unix_ms);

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
