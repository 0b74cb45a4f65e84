#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kJobs = "/apis/batch/v1/namespaces/default/jobs";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kTemplate =
    R"("template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}})";
const std::string kMerge = "application/merge-patch+json";

void make_job(TestCluster& cluster, const std::string& name, const std::string& spec) {
  cluster.api.json("POST", kJobs, 201,
                   R"({"metadata":{"name":")" + name + R"("},"spec":{)" + spec + "," + kTemplate + "}}");
}

json::Array pods_of(TestCluster& cluster, const std::string& job) {
  const std::string query = "?labelSelector=batch.kubernetes.io%2Fjob-name%3D" + job;
  const json::Value list = cluster.api.json("GET", kPods + query, 200);
  return list.find("items")->as_array();
}

// Writes the status that the kubelet would report for a terminated pod.
void end_pod(TestCluster& cluster, const json::Value& pod, const std::string& phase, int exit_code = 0) {
  cluster.api.json(
      "PATCH", kPods + "/" + pod.get_string_path({"metadata", "name"}) + "/status", 200,
      R"({"status":{"phase":")" + phase +
          R"(","containerStatuses":[{"name":"c","image":"i","imageID":"i","ready":false,"restartCount":0,
                       "state":{"terminated":{"exitCode":)" +
          std::to_string(exit_code) + R"(,"finishedAt":")" +
          format_rfc3339(system_clock().unix_ms() - 60'000) + "\"}}}]}}",
      kMerge);
}

// Simulates the kubelet: ends all unfinished pods of the Job, and removes the terminating pods. A pod's index
// selects its exit code.
void run_pods(TestCluster& cluster, const std::string& job, const std::vector<int>& exit_codes) {
  for (const json::Value& pod : pods_of(cluster, job)) {
    const std::string phase = pod.get_string_path({"status", "phase"});
    if (phase == "Succeeded" || phase == "Failed") continue;
    const std::string index =
        pod.get_string_path({"metadata", "annotations", "batch.kubernetes.io/job-completion-index"});
    const int code = exit_codes.at(index.empty() ? 0 : std::stoul(index));
    end_pod(cluster, pod, code == 0 ? "Succeeded" : "Failed", code);
  }
}

json::Value status_of(TestCluster& cluster, const std::string& job) {
  const json::Value found = cluster.api.json("GET", kJobs + "/" + job, 200);
  const json::Value* status = found.find("status");
  return status == nullptr ? json::Value::object() : *status;
}

// Returns the Job's outcome, like "Complete: CompletionsReached", or "" while the Job runs.
std::string end_of(TestCluster& cluster, const std::string& job) {
  const json::Value status = status_of(cluster, job);
  for (const json::Value& condition : json::list_at(status, "conditions")) {
    const std::string type = condition.get_string("type");
    if ((type == "Complete" || type == "Failed") && condition.get_string("status") == "True")
      return type + ": " + condition.get_string("reason");
  }
  return "";
}

TEST_CASE("Jobs run until their pods have succeeded or failed, and count each pod once") {
  TestCluster cluster;
  struct Row {
    const char* name;
    const char* spec;
    std::vector<int> exit_codes;  // by index
    const char* end;
    int succeeded, failed;
    const char* indexes;
  };
  const Row rows[] = {
      {"plain", R"("completions":5,"parallelism":2)", {0}, "Complete: CompletionsReached", 5, 0, ""},
      {"queue", R"("parallelism":3)", {0}, "Complete: CompletionsReached", 3, 0, ""},
      {"fails", R"("backoffLimit":0)", {1}, "Failed: BackoffLimitExceeded", 0, 1, ""},
      {"indexed",
       R"("completions":4,"parallelism":3,"completionMode":"Indexed")",
       {0, 0, 0, 0},
       "Complete: CompletionsReached",
       4,
       0,
       "0-3"},
      {"odd-fail",
       R"("completions":4,"parallelism":2,"completionMode":"Indexed","backoffLimitPerIndex":1)",
       {0, 1, 0, 1},
       "Failed: FailedIndexes",
       2,
       4,
       "0,2"},
      {"policy",
       R"("podFailurePolicy":{"rules":[{"action":"FailJob","onExitCodes":{"operator":"In","values":[42]}}]})",
       {42},
       "Failed: PodFailurePolicy",
       0,
       1,
       ""},
  };
  for (const Row& row : rows) make_job(cluster, row.name, row.spec);
  cluster.run(TestCluster::kAll);
  for (const Row& row : rows) {
    INFO(row.name);
    CHECK(eventually([&] {
      run_pods(cluster, row.name, row.exit_codes);
      return !end_of(cluster, row.name).empty();
    }));
    CHECK(end_of(cluster, row.name) == row.end);
    const json::Value status = status_of(cluster, row.name);
    INFO(json::write(status));
    CHECK(status.get_int("succeeded") == row.succeeded);
    CHECK(status.get_int("failed") == row.failed);
    CHECK(status.get_string("completedIndexes") == row.indexes);
    CHECK(status.get_int("active") == 0);
    // No finalizer keeps the pods.
    CHECK(eventually([&] {
      for (const json::Value& pod : pods_of(cluster, row.name)) {
        if (!json::list_at_path(pod, {"metadata", "finalizers"}).empty()) return false;
      }
      return true;
    }));
  }
}

TEST_CASE("a Job is suspended, resumed and deleted, and its pods go with it") {
  TestCluster cluster;
  make_job(cluster, "j", R"("completions":3,"parallelism":2,"suspend":true)");
  cluster.run(TestCluster::kAll);
  const auto condition = [&](const char* status) {
    const json::Value now = status_of(cluster, "j");
    const json::Array& conditions = json::list_at(now, "conditions");
    return !conditions.empty() && conditions[0].get_string("type") == "Suspended" &&
           conditions[0].get_string("status") == status;
  };
  CHECK(eventually([&] { return condition("True"); }));
  CHECK(pods_of(cluster, "j").empty());
  CHECK(status_of(cluster, "j").get_string("startTime").empty());
  cluster.api.json("PATCH", kJobs + "/j", 200, R"({"spec":{"suspend":false}})", kMerge);
  CHECK(eventually([&] { return condition("False") && status_of(cluster, "j").get_int("active") == 2; }));
  CHECK_FALSE(status_of(cluster, "j").get_string("startTime").empty());
  cluster.api.json("PATCH", kJobs + "/j", 200, R"({"spec":{"suspend":true}})", kMerge);
  CHECK(eventually([&] { return condition("True") && pods_of(cluster, "j").empty(); }));
  CHECK(status_of(cluster, "j").get_int("failed") == 0);
  cluster.api.json("PATCH", kJobs + "/j", 200, R"({"spec":{"suspend":false}})", kMerge);
  CHECK(eventually([&] { return pods_of(cluster, "j").size() == 2; }));
  cluster.api.json("DELETE", kJobs + "/j?propagationPolicy=Foreground", 200);
  CHECK(eventually([&] { return pods_of(cluster, "j").empty(); }));
  CHECK(eventually([&] { return cluster.api.send("GET", kJobs + "/j")->status() == 404; }));
}

TEST_CASE("pods that outlive their Job can be deleted") {
  TestCluster cluster;
  make_job(cluster, "j", R"("completions":2,"parallelism":2)");
  cluster.run(TestCluster::kAll);
  CHECK(eventually([&] { return pods_of(cluster, "j").size() == 2; }));
  cluster.api.json("DELETE", kJobs + "/j?propagationPolicy=Orphan", 200);
  CHECK(eventually([&] {
    for (const json::Value& pod : pods_of(cluster, "j")) {
      if (!json::list_at_path(pod, {"metadata", "finalizers"}).empty()) return false;
    }
    return true;
  }));
  CHECK(pods_of(cluster, "j").size() == 2);
}

TEST_CASE("a Job adopts pods that match, and releases those that no longer do") {
  TestCluster cluster;
  make_job(cluster, "j", R"("completions":4,"parallelism":2)");
  cluster.run("job");
  CHECK(eventually([&] { return pods_of(cluster, "j").size() == 2; }));
  const std::string pod = kPods + "/" + pods_of(cluster, "j")[0].get_string_path({"metadata", "name"});
  const auto belongs = [&] {
    const json::Value now = cluster.api.json("GET", pod, 200);
    return json::list_at_path(now, {"metadata", "ownerReferences"}).size() == 1 &&
           json::list_at_path(now, {"metadata", "finalizers"}).size() == 1;
  };
  const auto alone = [&] {
    const json::Value now = cluster.api.json("GET", pod, 200);
    return json::list_at_path(now, {"metadata", "ownerReferences"}).empty() &&
           json::list_at_path(now, {"metadata", "finalizers"}).empty();
  };
  cluster.api.json("PATCH", pod, 200, R"({"metadata":{"ownerReferences":null,"finalizers":null}})", kMerge);
  CHECK(eventually(belongs));
  cluster.api.json("PATCH", pod, 200, R"({"metadata":{"labels":null}})", kMerge);
  CHECK(eventually(alone));
  CHECK(eventually([&] { return pods_of(cluster, "j").size() == 2; }));
}

TEST_CASE("a Job that another controller manages stays as it is") {
  TestCluster cluster;
  make_job(cluster, "theirs", R"("managedBy":"example.com/mine")");
  make_job(cluster, "ours", R"("managedBy":"kubernetes.io/job-controller")");
  cluster.run("job");
  CHECK(eventually([&] { return !pods_of(cluster, "ours").empty(); }));
  CHECK(pods_of(cluster, "theirs").empty());
  CHECK(status_of(cluster, "theirs").as_object().empty());
}

TEST_CASE("a finished Job and its pods are deleted after the TTL") {
  TestCluster cluster;
  make_job(cluster, "soon", R"("ttlSecondsAfterFinished":1)");
  make_job(cluster, "later", R"("ttlSecondsAfterFinished":3600)");
  make_job(cluster, "never", R"("backoffLimit":0)");
  cluster.run(TestCluster::kAll);
  for (const char* name : {"soon", "later", "never"}) {
    CHECK(eventually([&] {
      run_pods(cluster, name, {0});
      return cluster.api.send("GET", kJobs + "/" + name)->status() == 404 || !end_of(cluster, name).empty();
    }));
  }
  CHECK(eventually([&] { return cluster.api.send("GET", kJobs + "/soon")->status() == 404; }));
  CHECK(pods_of(cluster, "soon").empty());
  CHECK(end_of(cluster, "later") == "Complete: CompletionsReached");
  CHECK(end_of(cluster, "never") == "Complete: CompletionsReached");
}

TEST_CASE("a Job stores its success before it deletes its other pods") {
  TestCluster cluster;
  make_job(cluster, "j",
           R"("completions":2,"parallelism":2,"completionMode":"Indexed","backoffLimit":0,)"
           R"("successPolicy":{"rules":[{"succeededIndexes":"0"}]})");
  cluster.run("job");
  REQUIRE(eventually([&] { return pods_of(cluster, "j").size() == 2; }));
  cluster.hold("/pods/j-1");
  end_pod(cluster, pods_of(cluster, "j").front(), "Succeeded");
  CHECK(eventually([&] { return json::write(status_of(cluster, "j")).contains("SuccessCriteriaMet"); }));
  cluster.release();
}

TEST_CASE("a Job with a manual selector creates only pods that it keeps") {
  TestCluster cluster;
  make_job(cluster, "all", R"("manualSelector":true,"selector":{})");
  make_job(cluster, "one",
           R"("manualSelector":true,"completions":2,"parallelism":2,"completionMode":"Indexed",
    "selector":{"matchExpressions":[
      {"key":"batch.kubernetes.io/job-completion-index","operator":"NotIn","values":["0"]}]})");
  cluster.run("job");
  REQUIRE(eventually([&] {
    return status_of(cluster, "all").get_int("active") + status_of(cluster, "one").get_int("active") == 2;
  }));
  const json::Value pods = cluster.api.json("GET", kPods, 200);
  for (const json::Value& pod : json::list_at(pods, "items")) end_pod(cluster, pod, "Succeeded");
  CHECK(eventually([&] {
    return !end_of(cluster, "all").empty() && status_of(cluster, "one").get_int("succeeded") == 1;
  }));
  CHECK(cluster.requests("POST " + kPods) == 2);
}

}  // namespace
}  // namespace coxswain::controllers
