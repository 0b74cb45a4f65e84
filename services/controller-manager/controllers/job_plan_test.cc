#include "services/controller-manager/controllers/job_plan.h"

#include <sstream>
#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/json.h"
#include "libs/controllers/job_pod.h"
#include "services/controller-manager/controllers/job_pod_template.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::Job;

constexpr std::int64_t kNow = 1'800'000'000'000;

std::string time_text(std::int64_t seconds_ago) { return format_rfc3339(kNow - seconds_ago * 1000); }

json::Value parse(const std::string& text) {
  auto value = json::parse(text);
  INFO(text);
  REQUIRE(value.ok());
  return std::move(*value);
}

// `words`: NAME PHASE [#INDEX] [!EXIT_CODE] [deleting] [untracked] [ready] [+FAILURES_BEFORE] [@SECONDS_AGO]
// [restarts=N] [disrupted].
PodPointer pod(const std::string& words) {
  std::istringstream in(words);
  std::string name, phase, word, annotations, extra, conditions;
  in >> name >> phase;
  std::string finalizers = R"("batch.kubernetes.io/job-tracking")";
  std::string exit_code = "0", restarts = "0", ended = time_text(1000);
  while (in >> word) {
    const std::string rest = word.substr(1);
    if (word[0] == '#') annotations += R"(,"batch.kubernetes.io/job-completion-index":")" + rest + "\"";
    if (word[0] == '+') annotations += R"(,"batch.kubernetes.io/job-index-failure-count":")" + rest + "\"";
    if (word[0] == '!') exit_code = rest;
    if (word[0] == '@') ended = time_text(std::stoll(rest));
    if (word == "deleting") extra = R"(,"deletionTimestamp":")" + ended + "\"";
    if (word == "untracked") finalizers.clear();
    if (word == "ready") conditions = R"({"type":"Ready","status":"True"})";
    if (word == "disrupted") conditions = R"({"type":"DisruptionTarget","status":"True"})";
    if (word.starts_with("restarts=")) restarts = word.substr(9);
  }
  const bool over = phase == "Succeeded" || phase == "Failed";
  const std::string state =
      over ? R"("terminated":{"exitCode":)" + exit_code + R"(,"finishedAt":")" + ended + "\"}" : "";
  const json::Value value = parse(
      R"({"metadata":{"namespace":"ns","name":")" + name + R"(","uid":")" + name + R"(","finalizers":[)" +
      finalizers + R"(],"annotations":{"a":"b")" + annotations + "}" + extra +
      R"(,"ownerReferences":[{"apiVersion":"batch/v1","kind":"Job","name":"j","uid":"j","controller":true}]},
         "spec":{"nodeName":"n","containers":[{"name":"c"}]},"status":{"phase":")" +
      phase + R"(","conditions":[)" + conditions + R"(],"containerStatuses":[{"name":"c","restartCount":)" +
      restarts + R"(,"state":{)" + state + "}}]}}");
  return std::make_shared<const PodView>(client::decode<PodView>(value));
}

Job job(const std::string& spec, const std::string& status) {
  return client::decode<Job>(parse(R"({"metadata":{"namespace":"ns","name":"j","uid":"j"},"spec":{)" + spec +
                                   R"(},"status":{)" + status + "}}"));
}

template <typename Texts>
std::string list(const Texts& texts) {
  std::string out;
  for (const std::string& text : texts) out += (out.empty() ? "" : ",") + text;
  return out;
}
std::string names(const std::vector<PodPointer>& pods) {
  std::vector<std::string> out;
  for (const auto& p : pods) out.push_back(p->metadata.name);
  return list(out);
}

// Formats the plan as text, omitting zero and empty fields.
std::string text_of(const JobPlan& plan) {
  std::string out;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) out += (out.empty() ? "" : " ") + std::string(name) + "=" + value;
  };
  const auto count = [&](const char* name, std::int32_t number) {
    if (number != 0) add(name, std::to_string(number));
  };
  std::string created;
  for (const NewJobPod& p : plan.create) {
    created += (created.empty() ? "" : ",") + (p.index < 0 ? std::string("pod") : std::to_string(p.index));
    if (p.failures > 0) created += "+" + std::to_string(p.failures);
    if (p.ignored_failures > 0) created += "~" + std::to_string(p.ignored_failures);
  }
  const auto& status = plan.status;
  add("create", created);
  add(plan.remove_uncounted ? "remove" : "kill", names(plan.remove));
  add("release", names(plan.release));
  count("active", status.active);
  count("ready", status.ready.value_or(0));
  count("terminating", status.terminating.value_or(0));
  count("succeeded", status.succeeded);
  count("failed", status.failed);
  add("indexes", status.completedIndexes);
  add("failed_indexes", status.failedIndexes.value_or(""));
  add("good", list(status.uncountedTerminatedPods->succeeded));
  add("bad", list(status.uncountedTerminatedPods->failed));
  add("end", plan.end ? plan.end->reason : "");
  add("wait", plan.recheck_ms < 0 ? "" : std::to_string(plan.recheck_ms / 1000));
  for (const PlannedEvent& event : plan.events) add("event", event.reason);
  return out;
}

struct Row {
  const char* what;
  const char* spec;
  const char* status;
  std::vector<const char*> pods;
  const char* plan;
  bool settled = true;
};

void check(const std::vector<Row>& rows) {
  for (const Row& row : rows) {
    INFO(row.what);
    const Job j = job(row.spec, row.status);
    std::vector<PodPointer> pods;
    for (const char* words : row.pods) pods.push_back(pod(words));
    const TextSet released;
    CHECK(text_of(plan_job({j, pods, row.settled, released, {}, kNow})) == row.plan);
  }
}

const char* const kThree = R"("parallelism":2,"completions":3,"backoffLimit":1)";
const char* const kQueue = R"("parallelism":2,"backoffLimit":6)";

TEST_CASE("Jobs: how many pods there are") {
  check({
      {"a new Job", kThree, "", {}, "create=pod,pod"},
      {"pods that were created are not shown yet", kThree, "", {}, "", false},
      {"one is missing", kThree, "", {"a Running ready"}, "create=pod active=1 ready=1"},
      {"no more than completions", kThree, R"("succeeded":2)", {"a Running"}, "active=1 succeeded=2"},
      {"too many",
       kThree,
       "",
       {"a Running ready", "b Pending", "c Running"},
       "remove=b active=2 ready=1 terminating=1"},
      {"parallelism 0 is a pause",
       R"("parallelism":0,"completions":3)",
       "",
       {"a Running"},
       "remove=a terminating=1"},
      {"a queue of work runs all workers", kQueue, "", {"a Running"}, "create=pod active=1"},
      {"after the first success, no others begin",
       kQueue,
       "",
       {"a Running", "b Succeeded"},
       "release=b active=1 good=b"},
      {"when they have all ended, so has the Job",
       kQueue,
       R"("succeeded":1)",
       {"a Succeeded"},
       "release=a succeeded=1 good=a end=CompletionsReached"},
      {"suspended",
       R"("parallelism":2,"completions":3,"suspend":true)",
       "",
       {"a Running", "b Running"},
       "remove=a,b terminating=2 event=Suspended"},
      {"resumed",
       kThree,
       R"("conditions":[{"type":"Suspended","status":"True"}])",
       {},
       "create=pod,pod event=Resumed"},
      {"a pod that is deleted is replaced, and counts as failed",
       kThree,
       "",
       {"a Running deleting @50", "b Running"},
       "create=pod release=a active=1 terminating=1 bad=a"},
      {"with podReplacementPolicy Failed, only when it has ended",
       R"("parallelism":1,"completions":1,"podReplacementPolicy":"Failed")",
       "",
       {"a Running deleting"},
       "terminating=1"},
      {"then it has failed",
       R"("parallelism":1,"completions":1,"podReplacementPolicy":"Failed")",
       "",
       {"a Failed !137 deleting"},
       "create=pod release=a bad=a"},
  });
}

TEST_CASE("Jobs: each pod is counted once") {
  const char* const kUncounted = R"("uncountedTerminatedPods":{"succeeded":["a"],"failed":["b"]})";
  check({
      {"first its uid is written",
       kThree,
       "",
       {"a Succeeded", "b Running"},
       "create=pod release=a active=1 good=a"},
      {"its finalizer could not be removed yet",
       kThree,
       kUncounted,
       {"a Succeeded", "b Failed @100", "c Running"},
       "create=pod release=a,b active=1 good=a bad=b"},
      {"without the finalizer, it is counted",
       kThree,
       kUncounted,
       {"a Succeeded untracked", "b Failed untracked", "c Running", "d Running"},
       "active=2 succeeded=1 failed=1"},
      {"also when it is gone",
       kThree,
       kUncounted,
       {"c Running", "d Running"},
       "active=2 succeeded=1 failed=1"},
      {"and not again",
       kThree,
       R"("succeeded":1,"failed":1)",
       {"a Succeeded untracked", "b Failed untracked", "c Running", "d Running"},
       "active=2 succeeded=1 failed=1"},
      {"the last one",
       R"("completions":1,"parallelism":1)",
       "",
       {"a Succeeded"},
       "release=a good=a end=CompletionsReached"},
  });
}

TEST_CASE("Jobs: failures") {
  const char* const kExit = R"("completions":2,"parallelism":2,"backoffLimit":0,"podFailurePolicy":{"rules":[
    {"action":"Ignore","onPodConditions":[{"type":"DisruptionTarget","status":"True"}]},
    {"action":"FailJob","onExitCodes":{"containerName":"c","operator":"In","values":[3,42]}},
    {"action":"Count","onExitCodes":{"operator":"NotIn","values":[1]}}]})";
  const char* const kOnFailure =
      R"("completions":1,"parallelism":1,"backoffLimit":2,"template":{"spec":{"restartPolicy":"OnFailure"}})";
  const std::string started = R"("startTime":")" + time_text(60) + "\"";
  check({
      {"the next pod waits for 10 s",
       kThree,
       "",
       {"a Failed !1 @4", "b Running"},
       "release=a active=1 bad=a wait=6"},
      {"the limit is reached",
       kThree,
       R"("failed":1)",
       {"a Failed !1", "b Running ready"},
       "kill=b release=a,b terminating=1 failed=1 bad=a,b end=BackoffLimitExceeded"},
      {"not all pods are known",
       kThree,
       R"("failed":1)",
       {"a Failed !1", "b Running"},
       "kill=b release=a terminating=1 failed=1 bad=a",
       false},
      {"containers are restarted", kOnFailure, "", {"a Running restarts=1"}, "active=1"},
      {"too often",
       kOnFailure,
       "",
       {"a Running restarts=2"},
       "kill=a release=a terminating=1 bad=a end=BackoffLimitExceeded"},
      {"the deadline is near",
       R"("completions":1,"parallelism":1,"activeDeadlineSeconds":65)",
       started.c_str(),
       {"a Running"},
       "active=1 wait=5"},
      {"the deadline is over",
       R"("completions":1,"parallelism":1,"activeDeadlineSeconds":60)",
       started.c_str(),
       {"a Running"},
       "kill=a release=a terminating=1 bad=a end=DeadlineExceeded"},
      {"an ignored failure",
       kExit,
       "",
       {"a Failed !1 disrupted", "b Running"},
       "create=pod release=a active=1"},
      {"an exit code that ends the Job",
       kExit,
       "",
       {"a Failed !42", "b Running"},
       "kill=b release=a,b terminating=1 bad=a,b end=PodFailurePolicy"},
      {"the end was announced",
       kThree,
       R"("conditions":[{"type":"FailureTarget","status":"True","reason":"BackoffLimitExceeded"}])",
       {"a Running deleting"},
       "release=a terminating=1 bad=a end=BackoffLimitExceeded"},
  });
}

TEST_CASE("Jobs: indexes") {
  const char* const kFive = R"("completionMode":"Indexed","completions":5,"parallelism":2)";
  const char* const kPerIndex =
      R"("completionMode":"Indexed","completions":4,"parallelism":2,"backoffLimitPerIndex":1,"maxFailedIndexes":2)";
  const char* const kEarly = R"("completionMode":"Indexed","completions":5,"parallelism":2,
    "successPolicy":{"rules":[{"succeededIndexes":"0,2-3","succeededCount":2}]})";
  check({
      {"the first ones", kFive, "", {}, "create=0,1"},
      {"the next ones",
       kFive,
       R"("completedIndexes":"0,2")",
       {"a Running #1"},
       "create=3 active=1 succeeded=2 indexes=0,2"},
      {"they are counted by index",
       kFive,
       R"("completedIndexes":"0")",
       {"a Succeeded #1", "b Running #2", "c Running #3"},
       "release=a active=2 succeeded=2 indexes=0,1"},
      {"two pods with one index, and one without",
       kFive,
       "",
       {"a Running #1 ready", "b Running #1", "c Running"},
       "remove=c,b active=1 ready=1 terminating=2"},
      {"the Job was made smaller",
       R"("completionMode":"Indexed","completions":2,"parallelism":2)",
       R"("completedIndexes":"0-3")",
       {},
       "succeeded=2 indexes=0,1 end=CompletionsReached"},
      {"an index that has failed once is tried again, and its pod stays until then",
       kPerIndex,
       "",
       {"a Failed #0 !1 @100", "b Running #1"},
       "create=0+1 active=1"},
      {"after a wait of its own, while others begin",
       kPerIndex,
       "",
       {"a Failed #0 !1 @4"},
       "create=1 wait=6"},
      {"which is the only thing left to do",
       kPerIndex,
       R"("completedIndexes":"1-3")",
       {"a Failed #0 !1 @4"},
       "succeeded=3 indexes=1-3 wait=6"},
      {"the new pod is there",
       kPerIndex,
       "",
       {"a Failed #0 !1 @100", "b Running #1", "c Running #0 +1"},
       "release=a active=2 bad=a"},
      {"it has failed, too",
       kPerIndex,
       "",
       {"b Running #1", "c Failed #0 +1 !1 @100"},
       "create=2 release=c active=1 failed_indexes=0 bad=c"},
      {"all are decided, and one has failed",
       kPerIndex,
       R"("completedIndexes":"1-3")",
       {"c Failed #0 +1 !1"},
       "release=c succeeded=3 indexes=1-3 failed_indexes=0 bad=c end=FailedIndexes"},
      {"too many have failed",
       kPerIndex,
       R"("failedIndexes":"0,1")",
       {"c Failed #2 +1 !1", "d Running #3"},
       "kill=d release=c,d terminating=1 failed_indexes=0-2 bad=c,d end=MaxFailedIndexesExceeded"},
      {"successful before all indexes are",
       kEarly,
       R"("completedIndexes":"0")",
       {"a Succeeded #3", "b Running #1"},
       "kill=b release=b,a terminating=1 succeeded=2 indexes=0,3 end=SuccessPolicy"},
  });
}

TEST_CASE("Jobs: after many failures in a row, the next index waits for a second") {
  const Job j = job(R"("completionMode":"Indexed","completions":1000,"backoffLimitPerIndex":0)", "");
  const auto plan_after = [&](JobFailures failures) {
    return text_of(plan_job({j, {}, true, {}, failures, kNow}));
  };
  CHECK(plan_after({.count = 19, .last_unix_ms = kNow}) == "create=0");
  CHECK(plan_after({.count = 20, .last_unix_ms = kNow}) == "wait=1");
  CHECK(plan_after({.count = 20, .last_unix_ms = kNow - 1000}) == "create=0");
}

TEST_CASE("Jobs: the terminal condition is added only after all pods have ended") {
  struct Case {
    const char* what;
    bool success;
    const char* uncounted;
    int terminating;
    const char* condition;
  };
  const Case cases[] = {
      {"a success", true, "", 0, "Complete"},
      {"a failure", false, "", 0, "Failed"},
      {"a pod is not counted yet", true, R"("a")", 0, ""},
      {"a pod still runs", false, "", 1, ""},
  };
  const Job j = job(kThree, "");
  for (const Case& c : cases) {
    INFO(c.what);
    JobPlan plan;
    plan.end = JobEnd{c.success, "Why", "message"};
    auto status =
        job(kThree, R"("uncountedTerminatedPods":{"failed":[)" + std::string(c.uncounted) + "]}").status;
    status.terminating = c.terminating;
    const auto events = finish_job(j, plan, status, kNow);
    CHECK(events.empty() == (*c.condition == '\0'));
    REQUIRE(status.conditions.size() == (*c.condition == '\0' ? 0 : 1));
    if (!status.conditions.empty()) CHECK(status.conditions[0].type == c.condition);
    CHECK(status.completionTime.has_value() == (std::string(c.condition) == "Complete"));
  }
}

// A Job and its pods, with a controller that may crash between any two writes. The controller keeps no state.
class Simulation {
 public:
  Simulation(const std::string& spec, std::uint64_t seed)
      : random_(seeded_random(seed)), job_(job(spec, "")) {}

  // Runs until the Job has ended.
  void run() {
    for (int i = 0; i < 2'000 && !is_finished(job_); ++i) {
      for (SimulatedPod& p : pods_) {
        if (p.phase != "Running" || random_->below(3) > 0) continue;
        p.phase = random_->below(4) == 0 ? "Failed" : "Succeeded";
        ++(p.phase == "Failed" ? failed : succeeded);
      }
      // Users delete pods that have ended. Those with a finalizer stay.
      std::erase_if(pods_, [&](const auto& p) { return !p.tracked && random_->below(3) == 0; });
      round();
    }
  }
  const Job& end() const { return job_; }
  int succeeded = 0, failed = 0;

 private:
  struct SimulatedPod {
    std::string name, phase;
    int index;
    bool tracked;
  };

  bool crashes() { return random_->below(5) == 0; }

  void round() {
    std::vector<PodPointer> seen;
    for (const SimulatedPod& p : pods_)
      seen.push_back(pod(p.name + " " + p.phase + (p.tracked ? "" : " untracked") +
                         (p.index < 0 ? "" : " #" + std::to_string(p.index))));
    const TextSet nothing;
    const JobPlan plan = plan_job({job_, seen, true, nothing, {}, kNow});
    for (const NewJobPod& p : plan.create)
      pods_.push_back({"p" + std::to_string(made_++), "Running", p.index, true});
    if (crashes()) return;
    job_.status = plan.status;
    for (const PodPointer& released : plan.release) {
      if (crashes()) return;
      for (SimulatedPod& p : pods_) p.tracked = p.tracked && p.name != released->metadata.name;
    }
    TextSet tracked;
    for (const SimulatedPod& p : pods_)
      if (p.tracked) tracked.insert(p.name);
    auto status = plan.status;
    count_released(status, tracked);
    finish_job(job_, plan, status, kNow);
    if (!crashes()) job_.status = status;
  }

  const std::unique_ptr<Random> random_;
  Job job_;
  std::vector<SimulatedPod> pods_;
  int made_ = 0;
};

TEST_CASE("Jobs: a controller that crashes at any moment counts all pods, and none twice") {
  for (const char* mode : {"NonIndexed", "Indexed"}) {
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
      INFO(mode << ", seed " << seed);
      Simulation simulation(R"("completions":8,"parallelism":3,"backoffLimit":1000,"completionMode":")" +
                                std::string(mode) + "\"",
                            seed);
      simulation.run();
      const auto& status = simulation.end().status;
      REQUIRE(is_finished(simulation.end()));
      CHECK(status.succeeded == 8);
      CHECK(simulation.succeeded == 8);
      CHECK(status.failed == simulation.failed);
    }
  }
}

TEST_CASE("Jobs: the status never names more than 500 pods") {
  const Job j = job(R"("completions":2000,"parallelism":1000,"backoffLimit":0)",
                    R"("uncountedTerminatedPods":{"succeeded":["p3"]})");
  std::vector<PodPointer> pods;
  for (int i = 0; i < 1000; ++i) pods.push_back(pod("p" + std::to_string(i) + " Succeeded"));
  const TextSet released;
  const JobPlan plan = plan_job({j, pods, true, released, {}, kNow});
  CHECK(plan.status.uncountedTerminatedPods->succeeded.size() == 500);
  CHECK(plan.release.size() == 500);
  CHECK(plan.more);
}

TEST_CASE("pods of an Indexed Job know their index") {
  const Job j = job(R"("completionMode":"Indexed","completions":3,"backoffLimitPerIndex":1,
    "template":{"metadata":{"finalizers":["a/b"]},"spec":{"containers":[{"name":"c"},
    {"name":"d","env":[{"name":"JOB_COMPLETION_INDEX","value":"mine"}]}]}})",
                    "");
  json::Value made = job_pod_template(j);
  set_job_index(j, {.index = 2, .failures = 1}, made);
  CHECK(made == parse(R"({"metadata":{"generateName":"j-2-",
    "finalizers":["a/b","batch.kubernetes.io/job-tracking"],"labels":{"batch.kubernetes.io/job-completion-index":"2"},
    "annotations":{"batch.kubernetes.io/job-completion-index":"2","batch.kubernetes.io/job-index-failure-count":"1"}},
    "spec":{"hostname":"j-2","containers":[{"name":"c","env":[{"name":"JOB_COMPLETION_INDEX","valueFrom":
    {"fieldRef":{"fieldPath":"metadata.labels['batch.kubernetes.io/job-completion-index']"}}}]},
    {"name":"d","env":[{"name":"JOB_COMPLETION_INDEX","value":"mine"}]}]}})"));
}

}  // namespace
}  // namespace coxswain::controllers
