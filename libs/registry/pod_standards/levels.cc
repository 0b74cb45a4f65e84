#include "libs/registry/pod_standards/levels.h"

#include <optional>
#include <string_view>

#include "libs/common/base/strings.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry::pod_standards {
namespace {

struct Mode {
  const char* level_label;
  const char* version_label;
};
constexpr Mode kEnforce{"pod-security.kubernetes.io/enforce", "pod-security.kubernetes.io/enforce-version"};
constexpr Mode kAudit{"pod-security.kubernetes.io/audit", "pod-security.kubernetes.io/audit-version"};
constexpr Mode kWarn{"pod-security.kubernetes.io/warn", "pod-security.kubernetes.io/warn-version"};

constexpr const char* kLevelNames[] = {"privileged", "baseline", "restricted"};

const std::string* label_of(const json::Value& ns, const char* key) {
  const json::Value* label = ns.find_path({"metadata", "labels", key});
  return label != nullptr && label->is_string() ? &label->as_string() : nullptr;
}

std::optional<Level> parse_level(std::string_view text) {
  for (const Level level : {Level::kPrivileged, Level::kBaseline, Level::kRestricted})
    if (text == kLevelNames[static_cast<int>(level)]) return level;
  return std::nullopt;
}

std::optional<std::int64_t> parse_minor(std::string_view text) {
  if (text == "latest") return kLatest;
  if (!text.starts_with("v1.")) return std::nullopt;
  const std::optional<std::int64_t> minor = parse_int64(text.substr(3));
  return minor && *minor >= 0 && std::to_string(*minor) == text.substr(3) ? minor : std::nullopt;
}

}  // namespace

std::string name_of(const Standard& standard) {
  return std::string(kLevelNames[static_cast<int>(standard.level)]) + ":" +
         (standard.minor == kLatest ? "latest" : "v1." + std::to_string(standard.minor));
}

Standards standards_of(const json::Value& ns) {
  Standards out;
  if (const std::string* version = label_of(ns, kEnforce.version_label))
    out.enforce.minor = parse_minor(*version).value_or(kLatest);
  if (const std::string* level = label_of(ns, kEnforce.level_label)) {
    out.enforce.level = parse_level(*level).value_or(Level::kRestricted);
    if (parse_level(*level)) out.warn = out.enforce;
  }
  for (const auto& [mode, standard] : {std::pair(kWarn, &out.warn), std::pair(kAudit, &out.audit)}) {
    if (const std::string* level = label_of(ns, mode.level_label))
      *standard = {parse_level(*level).value_or(Level::kPrivileged), kLatest};
    if (const std::string* version = label_of(ns, mode.version_label))
      standard->minor = parse_minor(*version).value_or(kLatest);
  }
  return out;
}

void check_labels(const json::Value* old, const json::Value& ns, api::StatusCauses& out) {
  const auto changed = [&](const char* key) -> const std::string* {
    const std::string* now = label_of(ns, key);
    const std::string* before = old == nullptr ? nullptr : label_of(*old, key);
    return now != nullptr && before != nullptr && *now == *before ? nullptr : now;
  };
  FieldErrors errors(out);
  for (const Mode& mode : {kEnforce, kAudit, kWarn}) {
    if (const std::string* level = changed(mode.level_label); level != nullptr && !parse_level(*level))
      errors.invalid(keyed("metadata.labels", mode.level_label), *level,
                     "must be one of privileged, baseline, restricted");
    if (const std::string* version = changed(mode.version_label);
        version != nullptr && !parse_minor(*version))
      errors.invalid(keyed("metadata.labels", mode.version_label), *version, R"(must be "latest" or "v1.x")");
  }
}

}  // namespace coxswain::registry::pod_standards
