// The health of an object, from its own status alone. It does not depend on the time, so it can be cached.
// Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::registry::insight {

// From best to worst. kNone: the object has no status that tells.
enum class Level : std::uint8_t { kNone, kHealthy, kProgressing, kFailing };
inline constexpr std::array<std::string_view, 4> kLevelNames = {"none", "healthy", "progressing", "failing"};
inline std::string_view name_of_level(Level level) { return kLevelNames[static_cast<std::size_t>(level)]; }

struct Health {
  Level level = Level::kNone;
  std::string reason{};   // one word, such as "CrashLoopBackOff"; may be empty
  std::string message{};  // may be empty
};

// `object` has `kind` and `apiVersion`. Kinds without rules of their own are judged by their conditions.
Health health_of(const json::Value& object);

json::Value describe_health(const Health& health);  // {level, reason, message}, with short texts

struct LevelCounts {
  void add(Level level) { ++counts[static_cast<std::size_t>(level)]; }
  json::Value to_json() const;
  std::array<std::int64_t, kLevelNames.size()> counts{};
};

}  // namespace coxswain::registry::insight
