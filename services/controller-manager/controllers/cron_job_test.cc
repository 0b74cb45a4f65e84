#include "libs/common/json/members.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kCronJobs = "/apis/batch/v1/namespaces/default/cronjobs";
const std::string kJobs = "/apis/batch/v1/namespaces/default/jobs";

json::Array jobs_in(TestCluster& cluster) {
  const json::Value list = cluster.api.json("GET", kJobs, 200);
  return list.find("items")->as_array();
}

TEST_CASE("a CronJob creates one Job per scheduled time, and forgets deleted Jobs") {
  TestCluster cluster;
  // The last scheduled time is long ago, so a Job is due.
  cluster.api.json("POST", kCronJobs, 201, R"({"metadata":{"name":"c"},"spec":{"schedule":"* * * * *",
    "timeZone":"Europe/Berlin","concurrencyPolicy":"Forbid","jobTemplate":{"spec":{"template":{"spec":{
    "restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}}}}}})");
  cluster.api.json("PATCH", kCronJobs + "/c/status", 200,
                   R"({"status":{"lastScheduleTime":"2026-01-01T00:00:00Z"}})",
                   "application/merge-patch+json");
  cluster.run("cron_job");
  const auto status = [&] {
    const json::Value now = cluster.api.json("GET", kCronJobs + "/c", 200);
    return *now.find("status");
  };
  CHECK(eventually([&] { return json::list_at(status(), "active").size() == 1; }));
  const json::Array jobs = jobs_in(cluster);
  REQUIRE(jobs.size() == 1);
  const std::string name = jobs[0].get_string_path({"metadata", "name"});
  CHECK(json::list_at(status(), "active")[0].get_string("name") == name);
  CHECK(status().get_string("lastScheduleTime") != "2026-01-01T00:00:00Z");
  const std::string time =
      jobs[0].get_string_path({"metadata", "annotations", "batch.kubernetes.io/cronjob-scheduled-timestamp"});
  CHECK((time.ends_with("+01:00") || time.ends_with("+02:00")));
  cluster.api.json("DELETE", kJobs + "/" + name + "?propagationPolicy=Background", 200);
  CHECK(eventually([&] {
    const json::Value now = status();
    const json::Array& active = json::list_at(now, "active");
    return active.empty() || active[0].get_string("name") != name;
  }));
}

}  // namespace
}  // namespace coxswain::controllers
