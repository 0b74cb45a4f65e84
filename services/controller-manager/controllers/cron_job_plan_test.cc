#include "services/controller-manager/controllers/cron_job_plan.h"

#include <sstream>
#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/json.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::CronJob;
using api::batch::v1::Job;

json::Value parse(const std::string& text) {
  auto value = json::parse(text);
  INFO(text);
  REQUIRE(value.ok());
  return std::move(*value);
}

CronJob cron_job(const std::string& spec, const std::string& status = "") {
  return client::decode<CronJob>(parse(
      R"({"metadata":{"namespace":"ns","name":"c","uid":"c","creationTimestamp":"2026-05-05T10:00:30Z"},"spec":{)" +
      spec + R"(},"status":{)" + status + "}}"));
}

// `words`: NAME [Complete|Failed] [MINUTE_OF_START]
JobPointer job(const std::string& words) {
  std::istringstream in(words);
  std::string name, end, minute = "00";
  in >> name >> end >> minute;
  const std::string time = "\"2026-05-05T09:" + minute + ":00Z\"";
  const std::string condition = end.empty() ? "" : R"({"type":")" + end + R"(","status":"True"})";
  const std::string done = end == "Complete" ? R"("completionTime":)" + time + "," : "";
  return std::make_shared<const Job>(client::decode<Job>(
      parse(R"({"metadata":{"name":")" + name + R"(","uid":")" + name + R"("},"status":{)" + done +
            R"("startTime":)" + time + R"(,"conditions":[)" + condition + "]}}")));
}

std::string minute_text(std::int64_t unix_seconds) {
  return format_rfc3339(unix_seconds * 1000).substr(11, 5);
}

std::string text_of(const CronJobPlan& plan) {
  std::string out;
  const auto add = [&](const std::string& word) { out += (out.empty() ? "" : " ") + word; };
  for (const auto& removal : plan.remove) add("-" + removal.name);
  if (plan.start) add("start=" + minute_text(*plan.start));
  for (const auto& reference : plan.status.active) add("active=" + reference.name);
  if (plan.status.lastSuccessfulTime)
    add("success=" + minute_text(plan.status.lastSuccessfulTime->unix_ms / 1000));
  for (const auto& event : plan.events) add(event.reason);
  if (plan.recheck_ms >= 0) add("wait=" + std::to_string(plan.recheck_ms / 1000));
  return out;
}

TEST_CASE("CronJobs: when Jobs are created, and which ones are kept") {
  const char* const kEach = R"("schedule":"* * * * *")";
  const char* const kForbid = R"("schedule":"* * * * *","concurrencyPolicy":"Forbid")";
  const char* const kReplace = R"("schedule":"* * * * *","concurrencyPolicy":"Replace")";
  const char* const kHistory =
      R"("schedule":"0 0 1 1 *","successfulJobsHistoryLimit":1,"failedJobsHistoryLimit":0)";
  const char* const kOneActive = R"("active":[{"name":"a","uid":"a"}])";
  struct Row {
    const char* what;
    const char* spec;
    const char* status;
    std::vector<const char*> jobs;
    const char* now;  // a time on 2026-05-05; the CronJob was created at 10:00:30
    const char* plan;
  };
  const Row rows[] = {
      {"not yet", kEach, "", {}, "10:00:45", "wait=15"},
      {"now", kEach, "", {}, "10:01:00", "start=10:01 wait=60"},
      {"only the last of those that were missed", kEach, "", {}, "10:07:30", "start=10:07 wait=30"},
      {"very many were missed", kEach, "", {}, "15:07:30", "start=15:07 TooManyMissedTimes wait=30"},
      {"it was made", kEach, R"("lastScheduleTime":"2026-05-05T10:07:00Z")", {}, "10:07:30", "wait=30"},
      {"too late",
       R"("schedule":"5 10 * * *","startingDeadlineSeconds":60)",
       "",
       {},
       "10:06:30",
       "wait=86310"},
      {"just in time",
       R"("schedule":"5 10 * * *","startingDeadlineSeconds":60)",
       "",
       {},
       "10:05:59",
       "start=10:05 wait=86341"},
      {"suspended", R"("schedule":"* * * * *","suspend":true)", "", {}, "10:07:30", ""},
      {"the last one still runs", kEach, kOneActive, {"a"}, "10:01:00", "start=10:01 active=a wait=60"},
      {"and others are forbidden",
       kForbid,
       kOneActive,
       {"a"},
       "10:01:00",
       "active=a JobAlreadyActive wait=60"},
      {"or replace it", kReplace, kOneActive, {"a"}, "10:01:00", "-a start=10:01 wait=60"},
      {"it has ended",
       kEach,
       kOneActive,
       {"a Complete 59"},
       "10:00:45",
       "success=09:59 SawCompletedJob wait=15"},
      {"it is gone", kEach, R"("active":[{"name":"x","uid":"gone"}])", {}, "10:00:45", "MissingJob wait=15"},
      {"a user has made a Job from it", kEach, "", {"b"}, "10:00:45", "UnexpectedJob wait=15"},
      {"old ones are deleted",
       kHistory,
       "",
       {"b Complete 10", "a Complete 20", "c Failed 30", "d"},
       "10:00:45",
       "-b -c success=09:20 UnexpectedJob wait=20786355"},
      {"a day that does not exist", R"("schedule":"0 0 31 2 *")", "", {}, "10:07:30", "InvalidSchedule"},
  };
  const api::TimeZone utc;
  const TextSet gone = {"gone"};
  const std::vector<JobPointer> none;
  for (const Row& row : rows) {
    INFO(row.what);
    std::vector<JobPointer> jobs;
    for (const char* words : row.jobs) jobs.push_back(job(words));
    std::int64_t now = 0;
    REQUIRE(parse_rfc3339("2026-05-05T" + std::string(row.now) + "Z", &now));
    const CronJob cron = cron_job(row.spec, row.status);
    CHECK(text_of(plan_cron_job({cron, jobs, gone, &utc, now})) == row.plan);
    CHECK(plan_cron_job({cron, none, gone, nullptr, now}).start == std::nullopt);
  }
}

TEST_CASE("the Job of a CronJob has the labels of the template, and a name and an annotation for its time") {
  const CronJob cron = cron_job(
      R"("schedule":"* * * * *","jobTemplate":{"metadata":{"labels":{"a":"b"},"annotations":{"c":"d"}},"spec":{"parallelism":7}})");
  std::int64_t ms = 0;
  REQUIRE(parse_rfc3339("2026-05-05T10:07:00Z", &ms));
  const auto zone = api::TimeZone::from_rule("NST3:30NDT,M3.2.0,M11.1.0");
  const Job made = job_of(cron, ms / 1000, *zone);
  CHECK(made.metadata.name == "c-" + std::to_string(ms / 60'000));
  CHECK(made.metadata.labels.at("a") == "b");
  CHECK(made.metadata.annotations.at("c") == "d");
  CHECK(made.metadata.annotations.at("batch.kubernetes.io/cronjob-scheduled-timestamp") ==
        "2026-05-05T07:37:00-02:30");
  CHECK(made.metadata.ownerReferences.at(0).uid == "c");
  CHECK(made.spec.parallelism == 7);
}

}  // namespace
}  // namespace coxswain::controllers
