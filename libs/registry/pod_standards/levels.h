// Which of the Pod Security Standards the labels of a namespace ask for. Pure.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"

namespace coxswain::registry::pod_standards {

enum class Level : std::uint8_t { kPrivileged, kBaseline, kRestricted };  // least strict first

inline constexpr std::int64_t kLatest = std::numeric_limits<std::int64_t>::max();

struct Standard {
  Level level = Level::kPrivileged;
  std::int64_t minor = kLatest;  // the standard's version, Kubernetes 1.MINOR
  bool operator==(const Standard&) const = default;
};
std::string name_of(const Standard& standard);  // "baseline:v1.30", "restricted:latest"

struct Standards {
  Standard enforce;
  Standard warn;  // defaults to the enforced standard
  Standard audit{};
};

// An invalid level means `restricted` for enforcement, and no warnings. An invalid version means `latest`.
Standards standards_of(const json::Value& ns);

// Appends a cause for each label that cannot be read, unless `old` has the same one. `old` may be null.
void check_labels(const json::Value* old, const json::Value& ns, api::StatusCauses& out);

}  // namespace coxswain::registry::pod_standards
