#include "libs/registry/transaction/commit_time.h"

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/compact_text.h"
#include "libs/registry/write/delete_options.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kCreated = "creationTimestamp", kDeleted = "deletionTimestamp";

// Returns the JSON text of a member of the metadata, as a part of `object`, or "".
std::string_view metadata_field(std::string_view object, std::string_view name) {
  const std::size_t at = json::find_member(object, json::find_member(object, 0, "metadata"), name);
  return at == object.npos ? "" : object.substr(at, json::behind_value(object, at) - at);
}

void overwrite_field(std::string& object, std::string_view name, std::string_view value) {
  const std::string_view old = metadata_field(object, name);
  if (!old.empty() && old.size() == value.size())
    std::ranges::copy(value, object.begin() + (old.data() - object.data()));
}

}  // namespace

void set_commit_time(std::string& object, std::string_view stored, std::int64_t now_unix_ms) {
  const auto set = [&](std::string_view name, std::int64_t after_s) {
    if (metadata_field(stored, name).empty())
      overwrite_field(object, name, '"' + format_rfc3339(now_unix_ms + 1000 * after_s) + '"');
  };
  set(kCreated, 0);
  const std::int64_t grace_s = parse_int64(metadata_field(object, "deletionGracePeriodSeconds")).value_or(0);
  if (grace_s >= 0 && grace_s <= kMaxGraceSeconds) set(kDeleted, grace_s);
}

void copy_timestamps(std::string_view committed, std::string& answer) {
  for (const std::string_view name : {kCreated, kDeleted})
    overwrite_field(answer, name, metadata_field(committed, name));
}

}  // namespace coxswain::registry
