#include "services/kubelet/core/usage.h"

#include <catch2/catch.hpp>

#include "libs/common/json/members.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kBootUnixMs = 1'700'000'000'000;

// The node has used one core since its start.
UsageSample sample_at(std::int64_t ms, const std::string& id, std::int64_t cpu_ms,
                      std::int64_t started_ms = 0) {
  UsageSample sample{ms, kBootUnixMs + ms, GroupUsage{ms * 1'000'000, 4096, ms}, {}};
  if (!id.empty())
    sample.pods["u"] = {
        "shop", "web", {{"c", {{cpu_ms * 1'000'000, 512, ms}, id, kBootUnixMs + started_ms}}}};
  return sample;
}

TEST_CASE("CPU usage is measured between two samples, or since the start of a container") {
  struct Row {
    const char* name;
    UsageSample before, now;
    std::int64_t nanocores, window_ms;  // -1: unknown
  };
  for (const Row& row : std::vector<Row>{
           {"the same container", sample_at(10'000, "a", 900), sample_at(20'000, "a", 3'400), 250'000'000,
            10'000},
           {"a new pod", sample_at(10'000, "", 0), sample_at(20'000, "a", 200, 18'000), 100'000'000, 2'000},
           {"a restart", sample_at(10'000, "a", 100), sample_at(20'000, "b", 400, 16'000), 100'000'000,
            4'000},
           {"too young", sample_at(10'000, "", 0), sample_at(20'000, "a", 50, 19'900), -1, -1},
           {"a counter that was set back", sample_at(10'000, "a", 900), sample_at(20'000, "a", 5), -1, -1},
       }) {
    INFO(row.name);
    json::Value summary = usage_summary("n", row.before, row.now);
    CHECK(summary["node"]["cpu"].get_int("usageNanoCores") == 1'000'000'000);
    json::Value container = json::list_at(json::list_at(summary, "pods").at(0), "containers").at(0);
    CHECK(container["cpu"].get_int("usageNanoCores", -1) == row.nanocores);
    CHECK(container["cpu"].get_int("windowMs", -1) == row.window_ms);
    CHECK(container["memory"].get_int("workingSetBytes") == 512);
  }
}

TEST_CASE("a window lasts about ten seconds, however often clients ask") {
  std::deque<UsageSample> history;
  for (std::int64_t ms = 0; ms <= 30'000; ms += 100) remember_sample(history, sample_at(ms, "", 0));
  CHECK(history.front().now_ms == 20'000);
  CHECK(history.size() == 11);
  remember_sample(history, sample_at(45'000, "", 0));
  CHECK(history.front().now_ms == 30'000);
  remember_sample(history, sample_at(200'000, "", 0));
  CHECK(history.front().now_ms == 200'000);
}

TEST_CASE("the metrics of resources have the names and labels of Kubernetes") {
  const std::string text = resource_metrics_text(sample_at(20'000, "a", 34, 1'500));
  for (const char* line : {
           R"(container_cpu_usage_seconds_total{container="c",namespace="shop",pod="web"} 0.034000000)",
           R"(container_memory_working_set_bytes{container="c",namespace="shop",pod="web"} 512)",
           R"(container_start_time_seconds{container="c",namespace="shop",pod="web"} 1700000001.500)",
           R"(pod_memory_working_set_bytes{namespace="shop",pod="web"} 512)",
           "node_cpu_usage_seconds_total 20.000000000",
           "resource_scrape_error 0",
       })
    CHECK_THAT(text, Catch::Contains("\n" + std::string(line) + " 1700000020000\n"));
}

}  // namespace
}  // namespace coxswain::kubelet
