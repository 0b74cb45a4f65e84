// The times at which a CronJob creates its Jobs. Pure; all times are in Unix seconds.
#pragma once

#include <cstdint>
#include <optional>

#include "libs/api/rules/cron_schedule.h"
#include "libs/api/rules/time_zone.h"

namespace coxswain::api {

// Returns the first scheduled time after `after`, or nullopt if there is none within five years, as for
// February 31. An hour that is skipped when clocks change has no times; a repeated hour has its times twice.
std::optional<std::int64_t> next_cron_time(const CronSchedule& schedule, const TimeZone& zone,
                                           std::int64_t after);

// Returns the last scheduled time in (after, now].
std::optional<std::int64_t> last_cron_time(const CronSchedule& schedule, const TimeZone& zone,
                                           std::int64_t after, std::int64_t now);

}  // namespace coxswain::api
