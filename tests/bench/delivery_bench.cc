// Measures how fast the changes of one object reach many watchers, over 1,000 TLS connections to a running
// server. One client changes the object. After each change, it waits either for the response only, or until
// every watcher has the event. Prints one Markdown row for each number. The server may be a kube-apiserver:
// see compare.py.
#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <thread>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"
#include "tests/bench/readers.h"

namespace {

using namespace coxswain;
using namespace coxswain::bench;

constexpr std::string_view kMaps = "/api/v1/namespaces/default/configmaps";

// One thread reads more slowly than a server can send. Events would then queue in the clients' sockets, and
// their latency would say nothing about the server.
constexpr std::size_t kReadingThreads = 4;

class Watchers {
 public:
  void add(std::size_t number, const Target& target, const std::string& request) {
    threads_[number % kReadingThreads].add(target, request, true);
  }
  void start() {
    for (Readers& readers : threads_) readers.start();
  }
  std::size_t received() const {
    std::size_t events = 0;
    for (const Readers& readers : threads_) events += readers.received();
    return events;
  }
  double idle_seconds() const {
    double seconds = 0;
    for (const Readers& readers : threads_) seconds += readers.idle_seconds();
    return seconds / kReadingThreads;
  }
  // Returns the latencies in ascending order.
  std::vector<double> latencies_ms() {
    std::vector<double> all;
    for (Readers& readers : threads_) {
      const std::vector<double> some = readers.take();
      all.insert(all.end(), some.begin(), some.end());
    }
    std::sort(all.begin(), all.end());
    return all;
  }

 private:
  std::array<Readers, kReadingThreads> threads_;
};

struct Options {
  std::string kubeconfig;
  int watchers = 1'000;
  int changes = 300;
  int waited_changes = 100;
  int bytes = 1'024;
  int pid = 0;
};

// The revision in the answer to a write.
std::string revision_of(const std::string& object) {
  constexpr std::string_view name = "\"resourceVersion\":\"";
  const std::size_t at = object.find(name);
  if (at == std::string::npos) fail("no object in the answer: " + object);
  return object.substr(at + name.size(), object.find('"', at + name.size()) - at - name.size());
}

void open_watches(const Target& target, const std::string& request, std::size_t count, Watchers* watchers) {
  std::atomic<std::size_t> next{0};
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&] {
      for (std::size_t n = next++; n < count; n = next++) watchers->add(n, target, request);
    });
  }
  for (std::thread& thread : threads) thread.join();
  watchers->start();
}

void wait_for(const Watchers& watchers, std::size_t events, std::chrono::microseconds pause) {
  const std::int64_t since = now_ns();
  while (watchers.received() < events) {
    if (now_ns() - since > 60'000'000'000)
      fail("events are missing: " + std::to_string(watchers.received()) + " of " + std::to_string(events));
    std::this_thread::sleep_for(pause);
  }
}

void measure(const Target& target, const Options& options, bool waits) {
  const std::string name = (waits ? "waited-" : "watched-") + std::to_string(now_ns());
  const auto count = static_cast<std::size_t>(options.watchers);
  const int changes = waits ? options.waited_changes : options.changes;
  Connection writer(target);
  std::string object;
  if (writer.request(prepare("POST", kMaps, stamped_map(name, options.bytes)), &object) != 201)
    fail("the object cannot be created: " + object);
  Watchers watchers;
  open_watches(target,
               prepare("GET", std::string(kMaps) + "?watch=true&fieldSelector=metadata.name%3D" + name +
                                  "&resourceVersion=" + revision_of(object) + "&timeoutSeconds=600"),
               count, &watchers);
  std::this_thread::sleep_for(std::chrono::milliseconds(500));
  const std::string path = std::string(kMaps) + "/" + name;
  const double used_s = options.pid == 0 ? 0 : processor_seconds(options.pid);
  const double idle_s = watchers.idle_seconds();
  const std::int64_t began = now_ns();
  for (int n = 0; n < changes; ++n) {
    if (writer.request(prepare("PUT", path, stamped_map(name, options.bytes))) != 200)
      fail("a change was refused");
    if (waits) wait_for(watchers, count * (static_cast<std::size_t>(n) + 1), std::chrono::microseconds(50));
  }
  wait_for(watchers, count * static_cast<std::size_t>(changes), std::chrono::milliseconds(1));
  const double seconds = static_cast<double>(now_ns() - began) / 1e9;
  const double server_s = options.pid == 0 ? 0 : processor_seconds(options.pid) - used_s;
  const double idle = (watchers.idle_seconds() - idle_s) / seconds;
  const std::vector<double> latencies = watchers.latencies_ms();
  const std::string work =
      std::to_string(options.watchers) + " watchers, a writer that waits for " + (waits ? "all" : "none");
  std::printf("| %s: changes | %.1f /s |\n", work.c_str(), changes / seconds);
  std::printf("| %s: p50 of an event | %.1f ms |\n", work.c_str(), percentile(latencies, 0.5));
  std::printf("| %s: p99 of an event | %.1f ms |\n", work.c_str(), percentile(latencies, 0.99));
  std::printf("| %s: time in which the watchers had nothing to read | %.0f %% |\n", work.c_str(), idle * 100);
  if (options.pid != 0)
    std::printf("| %s: processor time of the server for an event | %.2f us |\n", work.c_str(),
                server_s * 1e6 / static_cast<double>(latencies.size()));
  std::fflush(stdout);
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("delivery_bench measures how fast many watchers learn of a change");
  line.add_option("--kubeconfig", options.kubeconfig, "Kubeconfig of the api-server to measure").required();
  line.add_option("--watchers", options.watchers, "Number of watchers of the object").capture_default_str();
  line.add_option("--changes", options.changes, "Number of updates sent without waiting for watchers")
      .capture_default_str();
  line.add_option("--waited-changes", options.waited_changes,
                  "Number of updates that each wait for all watchers")
      .capture_default_str();
  line.add_option("--bytes", options.bytes, "Size of the object's data").capture_default_str();
  line.add_option("--pid", options.pid, "PID of the api-server; also prints its CPU time per event");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  if (options.watchers < 1 || options.changes < 1 || options.waited_changes < 1) fail("nothing to measure");
  const Target target = target_of(options.kubeconfig);
  measure(target, options, false);
  measure(target, options, true);
  return 0;
}
