#include "services/scheduler/failure_reports.h"

#include <catch2/catch.hpp>

#include "libs/scheduling/test_objects.h"

using namespace coxswain::scheduler;

namespace {

constexpr std::int64_t kRenewMs = FailureReports::kRenewMs;

PodPointer pod_in(const std::string& ns, const std::string& name, const std::string& uid = "u") {
  PodInfo info = pod(name);
  info.ns = ns;
  info.uid = uid;
  return share(info);
}

// Returns all reports that are due, as text.
std::string all(FailureReports& reports, std::int64_t now_ms) {
  std::string out;
  while (const auto report = reports.next(now_ms))
    out += report->pod->key() + ": " + report->message + (report->changed ? "; " : " again; ");
  return out;
}

}  // namespace

TEST_CASE("users are told once why a pod has no node, however often it is tried") {
  struct Attempt {
    std::int64_t at_ms;
    const char* message;
    const char* told;
    const char* uid = "u";
  };
  FailureReports reports;
  for (const Attempt& attempt : {
           Attempt{0, "cpu", "a/p: cpu; "},
           Attempt{1'000, "cpu", ""},
           Attempt{2'000, "memory", "a/p: memory; "},
           Attempt{3'000, "cpu", "a/p: cpu; "},
           Attempt{3'000 + kRenewMs - 1, "cpu", ""},
           Attempt{3'000 + kRenewMs, "cpu", "a/p: cpu again; "},
           Attempt{3'001 + kRenewMs, "cpu", ""},
           Attempt{3'002 + kRenewMs, "cpu", "a/p: cpu; ", "another pod with this name"},
       }) {
    INFO(attempt.at_ms);
    CHECK(reports.add(pod_in("a", "p", attempt.uid), attempt.message, attempt.at_ms) ==
          (*attempt.told != '\0'));
    CHECK(all(reports, attempt.at_ms) == attempt.told);
  }
  reports.forget("a/p");
  CHECK(reports.add(pod_in("a", "p"), "cpu", 4'000 + kRenewMs));
}

TEST_CASE("a message that the pod's status already has is not written again after a restart") {
  FailureReports reports;
  const PodPointer pod = pod_in("a", "p");
  reports.shown(*pod, coxswain::hash_text("cpu"), 0);
  CHECK_FALSE(reports.add(pod, "cpu", 1));
  CHECK(reports.add(pod, "memory", 2));
  auto report = reports.next(3);
  REQUIRE(report);
  CHECK_FALSE(report->first);
  reports.shown(*pod, coxswain::hash_text("cpu"), 4);  // an older version of the pod
  CHECK_FALSE(reports.add(pod, "memory", 5));
  CHECK(reports.add(pod_in("a", "p", "another pod with this name"), "cpu", 6));
  report = reports.next(7);
  REQUIRE(report);
  CHECK(report->first);
}

TEST_CASE("each pod has at most one queued report, and namespaces take turns") {
  FailureReports reports;
  for (int i = 0; i < 3; ++i) reports.add(pod_in("many", std::to_string(i)), "cpu", 0);
  reports.add(pod_in("few", "p"), "cpu", 0);
  reports.add(pod_in("many", "1"), "memory", 1);
  reports.forget("many/2");
  const auto first = reports.next(2);
  REQUIRE(first);
  CHECK(first->pod->key() == "many/0");
  reports.failed(*first, 3);  // the report is requeued behind the others
  const auto second = reports.next(3);
  REQUIRE(second);
  CHECK(second->pod->key() == "few/p");
  reports.forget("few/p");  // the pod got a node meanwhile
  reports.failed(*second, 3);
  CHECK(all(reports, 3) == "many/1: memory; many/0: cpu; ");
  CHECK(reports.empty());

  reports.add(pod_in("many", "0"), "memory", 4);
  reports.add(pod_in("many", "0"), "cpu", 5);  // this message was already reported
  CHECK(all(reports, 6) == "");
}
