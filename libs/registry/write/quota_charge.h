// Computes how a write changes the ResourceQuotas of its namespace. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

struct QuotaCharge {
  std::string refused;  // why the write is refused; empty: it is not
  json::Value used;     // the new status.used of the quota; null: it stays
};

class CountedWrite {
 public:
  // `before`: null for a new object. `after`: null for an object that is removed. Both must outlive this
  // object. `strict`: the write is refused when it uses too much; deletions and changes of a status never
  // are.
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
