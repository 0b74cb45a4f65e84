// Computes how a write changes the ResourceQuotas of its namespace. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

struct QuotaCharge {
  std::string refused;        // why the write is refused; empty if it is allowed
  json::Value used;           // the quota's new status.used; null if it is unchanged
  bool is_uncounted = false;  // the write is refused only because the usage is not known yet
};

// Whether the status of the quota `after` limits a resource that the status of `before` does not.
bool enforces_more(const json::Value& before, const json::Value& after);

class CountedWrite {
 public:
  // `before` is null for a new object, and `after` for a removed one. Both must outlive this object. With
  // `strict`, a write that exceeds a quota is refused. Deletions and status updates are never strict.
  CountedWrite(api::QuotaKind kind, const json::Value* before, const json::Value* after, bool strict,
               std::int64_t now_unix_ms);
  QuotaCharge charge(const json::Value& quota) const;

 private:
  const api::QuotaKind kind_;
  const json::Value* const before_;
  const json::Value* const after_;
  const bool strict_;
  api::Amounts used_before_, used_after_;
};

}  // namespace coxswain::registry
