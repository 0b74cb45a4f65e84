#include "services/kubelet/pods/images.h"

#include <atomic>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

struct Pulls {
  std::atomic<int> begun{0}, ended{0};
  // Makes pulls hang, as if the registry never answered. Declare this object before the node, whose
  // destructor ends the pulls.
  void hang(WatchedRuntime& runtime) {
    runtime.before_pull = [this](const std::stop_token& stop) {
      ++begun;
      while (!stop.stop_requested()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
      ++ended;
    };
  }
};

}  // namespace

TEST_CASE("images: a corrected image or definition is not delayed by the earlier back-off") {
  Node node;
  auto wrong = pod_from(simple());
  wrong->spec.containers[0].image = "absent:1";
  node.run(wrong);
  REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
  node.clock.advance_ms(5'000);
  REQUIRE(node.eventually([&] { return node.waiting() == "ImagePullBackOff"; }));
  node.run(pod_from(simple()));
  CHECK(node.eventually([&] { return node.ready(); }));
  for (int i = 0; i < 2; ++i) {
    REQUIRE(node.eventually([&] { return node.ready() && node.status().restartCount == i; }));
    node.runtime.end_container(node.runtime.id_of("c"), 1);
  }
  REQUIRE(node.eventually([&] { return node.waiting() == "CrashLoopBackOff"; }));
  node.runtime.add_image("app:2");
  auto right = pod_from(simple());
  right->spec.containers[0].image = "app:2";
  node.run(right);
  CHECK(node.eventually([&] { return node.ready() && node.status().restartCount == 2; }));
}

TEST_CASE("images: a changed pod pulls only its current images") {
  Pulls pulls;
  Node node;
  pulls.hang(node.runtime);
  for (int i = 1; i <= 10; ++i) {
    node.run(pod_from(R"({"containers":[{"name":"a","image":"absent:)" + std::to_string(i) +
                      R"("},{"name":"b","image":"other:1"}]})"));
    REQUIRE(node.eventually([&] { return pulls.begun == 2 * i; }));
    CHECK(node.eventually([&] { return pulls.ended == 2 * (i - 1); }));
  }
}

TEST_CASE("images: a pod's pulls are cancelled when its deadline passes") {
  Pulls pulls;
  Node node;
  pulls.hang(node.runtime);
  node.run(pod_from(
      R"({"restartPolicy":"Never","activeDeadlineSeconds":60,"containers":[{"name":"a","image":"absent:1"},
        {"name":"b","image":"absent:2"}]})"));
  REQUIRE(node.eventually([&] { return pulls.begun == 2; }));
  CHECK(pulls.ended == 0);
  node.clock.advance_ms(61'000);
  CHECK(node.eventually([&] { return pulls.ended == 2; }));
  CHECK(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed"; }));
}

TEST_CASE("images: a pull is cancelled with its pod, and leaves no state behind") {
  Pulls pulls;
  Node node;
  PodEntries entries;
  RuntimeHealth health;
  PullRecords records(node.root, node.clock);
  PodImages images(node.runtime, node.cluster, entries, health, records, node.clock);
  pulls.hang(node.runtime);
  PodEntry entry;
  entry.pod = pod_from(R"({"containers":[{"name":"c","image":"absent:1"}]})");
  entries.set_pod(entry.pod);
  images.ensure(entry, entry.pod->spec.containers[0]);
  for (int i = 0; i < 12'000 && pulls.begun == 0; ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  REQUIRE(pulls.begun == 1);
  images.forget(entry.pod->metadata.uid);
  images.stop();  // waits for the end of the pull
  CHECK(pulls.ended == 1);
  entry.memory = {};
  images.ensure(entry, entry.pod->spec.containers[0]);
  CHECK(entry.memory.notes["c"].reason.empty());  // no back-off
}

TEST_CASE("images: only the back-off of the latest image of a container is remembered") {
  Pulls pulls;
  Node node;
  node.runtime.before_pull = [&](const std::stop_token&) { ++pulls.begun; };
  int count = 0;
  for (const std::string image : {"absent:1", "absent:2", "absent:1"}) {
    node.run(pod_from(R"({"containers":[{"name":"c","image":")" + image + R"("}]})"));
    REQUIRE(node.eventually([&] {
      const auto waiting = node.status().state.waiting;
      return waiting && waiting->message.contains(image);
    }));
    CHECK(pulls.begun == ++count);
  }
}

TEST_CASE("images: an event names a pull secret that does not exist") {
  Node node;
  node.run(
      pod_from(R"({"imagePullSecrets":[{"name":"typo"}],"containers":[{"name":"a","image":"absent:1"}]})"));
  REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
  CHECK_THAT(node.cluster.all_events(), Catch::Contains("image pull secrets (typo)"));
}
