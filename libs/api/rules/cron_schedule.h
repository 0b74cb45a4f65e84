// The schedule of a CronJob: five fields as in a crontab, a name such as "@daily", or "@every 90m". The error
// messages match Kubernetes. Pure. Source: crontab(5), and the Kubernetes documentation, "CronJob".
#pragma once

#include <cstdint>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::api {

struct CronSchedule {
  // Bit N is set if the schedule matches minute N, hour N, and so on. Sunday is day 0.
  std::uint64_t minutes = 0;
  std::uint64_t hours = 0;
  std::uint64_t days = 0;  // days of the month
  std::uint64_t months = 0;
  std::uint64_t weekdays = 0;
  // If both days and weekdays are restricted, a date needs to match only one of them.
  bool any_day = false;
  bool any_weekday = false;
  std::int64_t every_seconds = 0;  // for "@every"; if set, the other fields are unused
};

Result<CronSchedule> parse_cron_schedule(std::string_view text);

}  // namespace coxswain::api
