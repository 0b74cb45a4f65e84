#include "services/controller-manager/controllers/resource_quota_plan.h"

#include <algorithm>
#include <utility>

#include "libs/common/json/members.h"

namespace coxswain::controllers {

bool has_new_limits(const json::Value& quota) {
  return api::adds_limits(quota, quota.find_path({"spec", "hard"}));
}

json::Value patch_of_limits(const json::Value& quota) {
  const api::Amounts before = api::amounts_of(quota.find_path({"status", "hard"}));
  const api::Amounts after = api::amounts_of(quota.find_path({"spec", "hard"}));
  if (before == after) return nullptr;
  json::Object hard = api::to_json(after).as_object(), used;
  for (const auto& [name, most] : before) {
    if (!after.contains(name)) hard.append(name, nullptr);
  }
  for (const auto& [name, amount] : api::amounts_of(quota.find_path({"status", "used"}))) {
    if (!before.contains(name) || !after.contains(name)) used.append(name, nullptr);
  }
  json::Value patch = json::Value::object();
  patch["metadata"].set("uid", quota.get_string_path({"metadata", "uid"}));
  patch["status"].set("hard", std::move(hard));
  patch["status"].set("used", std::move(used));
  return patch;
}

json::Value patch_of_first_usage(const json::Value& quota, const api::Amounts& used) {
  const json::Value* stored = quota.find_path({"status", "used"});
  api::Amounts first = used;
  for (const auto& [name, amount] : api::amounts_of(stored)) first.erase(name);
  if (first.empty()) return nullptr;
  json::Array patch;
  const auto append = [&](const char* op, const std::string& path, json::Value value) {
    patch.push_back(json::Value::object({{"op", op}, {"path", path}, {"value", std::move(value)}}));
  };
  const auto add_if_missing = [&](const std::string& path, json::Value value) {
    append("test", path, nullptr);
    append("add", path, std::move(value));
  };
  append("test", "/metadata/uid", quota.get_string_path({"metadata", "uid"}));
  if (stored == nullptr) add_if_missing("/status/used", json::Value::object());
  for (const auto& [name, amount] : first) {
    std::string token = name;  // a valid name has at most one slash, and no tilde
    if (const std::size_t slash = token.find('/'); slash != std::string::npos) token.replace(slash, 1, "~1");
    add_if_missing("/status/used/" + token, amount.to_string());
  }
  return patch;
}

QuotaSum::QuotaSum(const json::Value& quota, std::int64_t now_unix_ms)
    : quota_(quota),
      now_unix_ms_(now_unix_ms),
      hard_(api::amounts_of(quota.find_path({"spec", "hard"}))),
      used_(api::amounts_of(quota.find_path({"status", "used"}))) {
  std::erase_if(used_, [&](const auto& amount) { return hard_.count(amount.first) == 0; });
}

QuotaSum::Needs QuotaSum::begin(const api::QuotaKind& kind) {
  bool any = false, only_number = true;
  for (const auto& [name, most] : hard_) {
    if (!kind.uses(name)) continue;
    any = true;
    only_number = only_number && name.starts_with("count/");
    used_[name] = begun_[name] = api::Quantity();
  }
  if (!any) return Needs::kNothing;
  const bool has_scopes = !json::list_at_path(quota_, {"spec", "scopes"}).empty() ||
                          !json::list_at_path(quota_, {"spec", "scopeSelector", "matchExpressions"}).empty();
  if (kind.changes()) return has_scopes || !only_number ? Needs::kObjects : Needs::kNumber;
  return has_scopes ? Needs::kNothing : Needs::kNumber;  // scopes choose only pods and claims
}

void QuotaSum::add(const api::QuotaKind& kind, const json::Value& object) {
  if (!kind.in_scopes(quota_, object)) return;
  for (const auto& [name, amount] : kind.usage(object, now_unix_ms_)) {
    if (begun_.count(name) != 0) used_[name].add(amount);
  }
}

void QuotaSum::add_number(const api::QuotaKind& kind, std::int64_t objects) {
  for (const auto& [name, zero] : begun_) {
    if (kind.uses(name)) used_[name].add(api::Quantity::from_int(objects));
  }
}

void QuotaSum::give_up(const api::QuotaKind& kind) {
  std::erase_if(used_, [&](const auto& amount) { return kind.uses(amount.first); });
  for (const auto& [name, amount] : api::amounts_of(quota_.find_path({"status", "used"}))) {
    if (kind.uses(name) && hard_.contains(name)) used_.emplace(name, amount);
  }
}

bool QuotaSum::has_others() const {
  return std::any_of(hard_.begin(), hard_.end(), [&](const auto& amount) {
    return amount.first.starts_with("count/") && begun_.count(amount.first) == 0;
  });
}

bool QuotaSum::lacks_count() const {
  return std::any_of(hard_.begin(), hard_.end(), [&](const auto& amount) {
    return amount.first.starts_with("count/") && used_.count(amount.first) == 0;
  });
}

json::Value QuotaSum::status() const {
  const json::Value* hard = quota_.find_path({"spec", "hard"});
  // The api-server stores no empty maps.
  json::Value out = json::Value::object();
  if (hard != nullptr && !hard_.empty()) out.set("hard", *hard);
  if (!used_.empty()) out.set("used", api::to_json(used_));
  return out;
}

}  // namespace coxswain::controllers
