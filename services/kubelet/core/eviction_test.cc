#include "services/kubelet/core/eviction.h"

#include <catch2/catch.hpp>

#include <deque>

#include "libs/common/json/json.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

constexpr std::int64_t kMebi = 1 << 20;

v1::Pod pod_with_spec(const std::string& spec) {
  const auto parsed = json::parse(R"({"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  v1::Pod pod;
  from_json(*parsed, pod);
  return pod;
}

// One container, which uses and requests the same amounts of disk and memory.
struct Tenant {
  std::string name;
  std::int64_t used_mib = 0;  // < 0: the usage could not be measured
  int request_mib = 0;
  int priority = 0;
  bool over = false;
  std::string ns = "kube-system";
};

std::vector<Eviction> relieve_among(const Shortage& shortage, const std::vector<Tenant>& tenants) {
  std::deque<v1::Pod> pods;
  std::vector<Candidate> candidates;
  for (const Tenant& t : tenants) {
    v1::Pod& pod = pods.emplace_back(pod_with_spec(R"({"containers":[{"name":"c"}]})"));
    pod.metadata.uid = t.name;
    pod.metadata.namespace_ = t.ns;
    pod.spec.priority = t.priority;
    const std::string request = std::to_string(t.request_mib) + "Mi";
    if (t.request_mib > 0)
      pod.spec.containers[0].resources.requests = {{"memory", request}, {"ephemeral-storage", request}};
    Candidate& candidate = candidates.emplace_back(Candidate{&pod, t.over, std::nullopt});
    const std::int64_t bytes = t.used_mib * kMebi;
    if (bytes >= 0)
      candidate.use.emplace().containers.push_back({{bytes, t.used_mib, bytes, t.used_mib}, "c", !t.over});
  }
  return relieve(shortage, candidates);
}

}  // namespace

TEST_CASE("a pod is evicted for the first limit on the disk that it exceeds") {
  const v1::Pod pod = pod_with_spec(R"({
    "volumes":[{"name":"v","emptyDir":{"sizeLimit":"1024Ki"}},
               {"name":"m","emptyDir":{"sizeLimit":"1Ki","medium":"Memory"}}],
    "initContainers":[{"name":"init","resources":{"limits":{"ephemeral-storage":"1M"}}}],
    "containers":[{"name":"a","resources":{"limits":{"ephemeral-storage":"2M"}}},
                  {"name":"b","resources":{"limits":{"ephemeral-storage":"3M"}}},{"name":"free"}]})");
  CHECK(disk_limits(pod).volume_bytes == std::map<std::string, std::int64_t>{{"v", kMebi}});
  CHECK(disk_limits(pod).pod_bytes == 5'000'000);
  const std::string of_pod = "Pod ephemeral local storage usage exceeds the total limit of containers 5M. ";
  struct Row {
    std::int64_t volume;
    std::string container;
    std::int64_t bytes;
    bool running;
    std::string message;
  };
  for (const Row& row : {
           Row{kMebi, "a", 2'000'000, true, ""},
           Row{kMebi + 1, "a", 9'000'000, true, R"(Usage of EmptyDir volume "v" exceeds the limit "1Mi". )"},
           Row{0, "a", 2'000'001, true, R"(Container a exceeded its local ephemeral storage limit "2M". )"},
           Row{0, "a", 5'000'001, true, of_pod},
           Row{0, "free", 5'000'000, true, ""},
           Row{1, "free", 5'000'000, true, of_pod},
           Row{0, "a", 9'000'000, false, ""},
           Row{0, "init", 2'000'000, true, ""},
       }) {
    INFO(row.volume << " " << row.container << " " << row.bytes);
    const PodUse use{{{{row.bytes}, row.container, row.running}}, {row.volume}, {{"v", row.volume}}};
    const Ended why = exceeded_limit(pod, use).value_or(Ended());
    CHECK(why.message == row.message);
    CHECK_FALSE(why.disruption);
    CHECK_FALSE(exceeded_limit(pod_with_spec(R"({"containers":[{"name":"a"}]})"), use));
  }
}

TEST_CASE("which pod is evicted when the node is short of disk or memory") {
  constexpr int kCritical = 2'000'000'000;
  struct Row {
    const char* what;
    std::vector<Tenant> pods;
    std::string chosen;
    std::int64_t threshold_mib = 1024;
  };
  const std::vector<Row> rows = {
      {"no pods", {}, ""},
      {"the largest", {{"a", 300}, {"b", 500}, {"c", 400}}, "b"},
      {"furthest above its request", {{"a", 900, 800}, {"b", 500, 100}}, "b"},
      {"priority before size", {{"a", 900, 0, 1}, {"b", 300}}, "b"},
      {"requests before priority", {{"a", 300, 299, 1}, {"b", 900, 900}}, "a"},
      {"within its request, when there is no other", {{"a", 900, 1000}}, "a"},
      {"not measured in time", {{"a", 900}, {"b", -1, 0, 1}}, "b"},
      {"never a critical pod", {{"a", 900, 0, kCritical}, {"b", -1, 0, kCritical}}, ""},
      {"another instead of a critical pod", {{"a", 900, 0, kCritical}, {"b", 300, 400}}, "b"},
      {"all that are over come first",
       {{"a", 900}, {"b", 300, 0, kCritical, true}, {"c", 400, 0, 0, true}},
       "bc"},
      {"a small finished pod keeps its logs", {{"a", 900}, {"b", 1, 0, 0, true}}, "a"},
      {"pods are not the cause", {{"a", 1}, {"b", 55}, {"c", 200}}, ""},
      {"a large request does not turn it on small pods", {{"a", 1, 0, -1}, {"b", 9000, 99'000, 1}}, "b"},
      {"small pods are large together", {{"a", 90}, {"b", 91}, {"c", 92}}, "c"},
      {"a low threshold spares less", {{"a", 26}}, "a", 100},
      {"a high threshold spares no more", {{"a", 257}}, "a", 100'000},
  };
  for (const Row& row : rows) {
    for (const auto what : {Shortage::Of::kMemory, Shortage::Of::kBytes}) {
      INFO(row.what);
      std::string chosen;
      for (const Eviction& e : relieve_among({what, row.threshold_mib * kMebi, 0}, row.pods))
        chosen += e.pod_uid;
      CHECK(chosen == row.chosen);
    }
  }
}

TEST_CASE(
    "outside of kube-system, a critical pod is evicted for disk pressure, but not for memory pressure") {
  const std::vector<Tenant> pods = {{"a", 900, 0, 2'000'001'000, false, "shop"}};
  CHECK(relieve_among({Shortage::Of::kMemory, 1024 * kMebi, 0}, pods).empty());
  CHECK(relieve_among({Shortage::Of::kBytes, 1024 * kMebi, 0}, pods).size() == 1);
  CHECK(relieve_among({Shortage::Of::kFiles, 1024, 0}, pods).size() == 1);
}

TEST_CASE("only a pod's usage of the disk under pressure counts") {
  const v1::Pod pod = pod_with_spec("{}");
  const PodUse in_container{{{{900 * kMebi}, "c", false}}, {}, {}}, in_folder{{}, {900 * kMebi}, {}};
  for (const bool folders : {false, true}) {
    const Shortage shortage{Shortage::Of::kBytes, 1024 * kMebi, 0, folders, !folders};
    CHECK(relieve(shortage, {{&pod, false, in_container}}).empty() == folders);
    CHECK(relieve(shortage, {{&pod, false, in_folder}}).empty() == !folders);
  }
}

TEST_CASE("an eviction for a shortage has the message of Kubernetes") {
  const auto message = [](const Shortage& shortage, int request_mib) {
    const std::vector<Eviction> chosen = relieve_among(shortage, {{"a", 300, request_mib}});
    REQUIRE(chosen.size() == 1);
    CHECK(chosen[0].why.reason == "Evicted");
    CHECK(chosen[0].why.disruption);
    return chosen[0].why.message;
  };
  CHECK(message({Shortage::Of::kMemory, 100 * kMebi, 5120}, 0) ==
        "The node was low on resource: memory. Threshold quantity: 100Mi, available: 5Ki. "
        "Container c was using 300Mi, request is 0, has larger consumption of memory. ");
  CHECK(message({Shortage::Of::kBytes, 1024 * kMebi, 0}, 300) ==
        "The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available: 0. ");
  CHECK(message({Shortage::Of::kFiles, 999, 12}, 0) ==
        "The node was low on resource: inodes. Threshold quantity: 999, available: 12. ");
}

TEST_CASE("the pod with the most processes is evicted when the node is short of PIDs") {
  const Shortage shortage{Shortage::Of::kProcesses, 14'000, 3};
  CHECK(relieve_among(shortage, {{"a", 500}, {"b", 3'000}}).empty());  // they are not the cause
  const std::vector<Eviction> chosen = relieve_among(
      shortage, {{"a", 500}, {"b", 16'000, 99'999}, {"c", 9'000}, {"d", 17'000, 0, 2'000'000'000}});
  REQUIRE(chosen.size() == 1);
  CHECK(chosen[0].pod_uid == "b");
  CHECK(chosen[0].why.message ==
        "The node was low on resource: pids. Threshold quantity: 14000, available: 3. ");
  // With small pods, a tenant uses up the room for spared pods. Its priority must not save its large ones.
  const auto past_decoys = relieve_among(shortage, {{"decoy", 3'400, 0, 1'000},
                                                    {"idle", 1},
                                                    {"idle", 1},
                                                    {"idle", 1},
                                                    {"idle", 1},
                                                    {.name = "honest", .used_mib = 3'450, .ns = "shop"},
                                                    {"large", 16'000, 0, 1'000}});
  CHECK(past_decoys.at(0).pod_uid == "large");
  CHECK(relieve_among(shortage, {{.name = "a", .used_mib = 17'000, .priority = 2'000'000'000, .ns = "shop"}})
            .size() == 1);
}
