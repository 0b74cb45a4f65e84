// Measures how watchers that have stopped reading slow down the other watchers of an api-server. One reading
// watcher follows a busy object. The benchmark runs with and without stuck watchers, and prints one Markdown
// row. It fails if a watcher misses an event, or if the stuck watchers do not block. See
// tests/bench/stuck_watchers.py.
#include <poll.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"
#include "tests/bench/readers.h"

namespace {

using namespace coxswain;
using namespace coxswain::bench;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::string_view kMaps = "/api/v1/namespaces/default/configmaps";
constexpr int kStuckReceiveBuffer = 4096;  // the kernel's minimum, which fills at once

struct Options {
  std::string kubeconfig;
  int watchers = 10'000;  // the total of busy, stuck and measured watchers
  int stuck = 800;
  int objects = 100;  // the measured watchers are spread evenly over these objects
  double seconds = 10;
  int rounds = 3;
  int writes_per_second = 100;
  int busy_writes_per_second = 300;
  int busy_bytes = 4096;
  int measured() const { return watchers - stuck - 1; }
};

std::string object_path(const std::string& name) { return std::string(kMaps) + "/" + name; }
std::string quiet_name(int n) { return "quiet-" + std::to_string(n); }

std::string watch_request(const std::string& name) {
  return prepare("GET", std::string(kMaps) + "?watch=true&fieldSelector=metadata.name%3D" + name +
                            "&resourceVersion=0&sendInitialEvents=false&resourceVersionMatch=NotOlderThan" +
                            "&timeoutSeconds=3600");
}

// Writes objects in turn, each as often as the others, at a steady pace until it is stopped.
class Writer {
 public:
  Writer(const Target& target, std::vector<std::string> names, int padding, int per_second)
      : connection_(target), names_(std::move(names)), padding_(padding), per_second_(per_second) {
    for (const std::string& name : names_)
      connection_.request(prepare("POST", kMaps, stamped_map(name, padding_)));  // creates the object
  }
  void start() {
    stopping_ = false;
    thread_ = std::thread([this] { run(); });
  }
  // Returns the number of writes since start().
  std::int64_t stop() {
    stopping_ = true;
    thread_.join();
    return std::exchange(written_, 0);
  }

 private:
  void put(const std::string& name) {
    const int status = connection_.request(prepare("PUT", object_path(name), stamped_map(name, padding_)));
    if (status != 200 && status != 201) fail("a write was answered with " + std::to_string(status));
  }
  void run() {
    const auto pause =
        std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(1)) / per_second_;
    for (auto due = Clock::now(); !stopping_ || next_ % names_.size() != 0;
         due = std::max(due + pause, Clock::now() - pause)) {
      std::this_thread::sleep_until(due);
      put(names_[next_++ % names_.size()]);
      ++written_;
    }
  }

  Connection connection_;
  const std::vector<std::string> names_;
  const int padding_;
  const int per_second_;
  std::size_t next_ = 0;
  std::int64_t written_ = 0;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

// Watchers of the busy object that never read.
class Stuck {
 public:
  Stuck(Target target, int count) {
    target.receive_buffer = kStuckReceiveBuffer;
    for (int i = 0; i < count; ++i) {
      connections_.push_back(std::make_unique<Connection>(target));
      fds_.push_back(connections_.back()->open_stream(watch_request("busy")));
    }
  }
  int closed() const {
    return static_cast<int>(std::count_if(fds_.begin(), fds_.end(), [](int fd) {
      pollfd state{fd, POLLRDHUP, 0};
      return poll(&state, 1, 0) == 1 && (state.revents & (POLLRDHUP | POLLHUP | POLLERR)) != 0;
    }));
  }

 private:
  std::vector<std::unique_ptr<Connection>> connections_;
  std::vector<int> fds_;
};

// Events that the server has handed to connections.
std::int64_t events_sent(Connection& connection) {
  constexpr std::string_view name = "\napiserver_watch_events_total ";
  std::string body;
  if (connection.request(prepare("GET", "/metrics"), &body) != 200) fail("the metrics cannot be read");
  const std::size_t at = body.find(name);
  if (at == std::string::npos) fail("the metrics have no count of events");
  return std::strtoll(body.c_str() + at + name.size(), nullptr, 10);
}

// Waits until the server sends events only to the watcher that reads, and no longer to the stuck ones.
void wait_until_stuck(const Target& target, const Options& options) {
  Connection connection(target);
  for (int tries = 0; tries < 120; ++tries) {
    const std::int64_t before = events_sent(connection);
    const auto since = Clock::now();
    std::this_thread::sleep_for(milliseconds(500));
    const double sent = static_cast<double>(events_sent(connection) - before);
    const double seconds = std::chrono::duration<double>(Clock::now() - since).count();
    if (sent > 0 && sent < 2 * options.busy_writes_per_second * seconds) return;
  }
  fail("the watchers that should be stuck are not");
}

void open_readers(const Target& target, const Options& options, Readers* readers) {
  std::atomic<int> next{0};
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&] {
      for (int i = next.fetch_add(1); i < options.measured(); i = next.fetch_add(1))
        readers->add(target, watch_request(quiet_name(i % options.objects)), true);
    });
  }
  for (std::thread& thread : threads) thread.join();
  readers->add(target, watch_request("busy"), false);
  readers->start();
}

// Writes for `seconds`, and returns the latency of every event at every measured watcher.
std::vector<double> measure(const Options& options, Writer& writer, Readers& readers) {
  writer.start();
  std::this_thread::sleep_for(std::chrono::duration<double>(options.seconds));
  const auto wanted = static_cast<std::size_t>(writer.stop() / options.objects * options.measured());
  for (int tries = 0; readers.received() < wanted; ++tries) {
    if (tries > 2000)
      fail("events are missing: " + std::to_string(readers.received()) + " of " + std::to_string(wanted));
    std::this_thread::sleep_for(milliseconds(10));
  }
  std::vector<double> all = readers.take();
  if (all.size() != wanted) fail("there are more events than writes");
  return all;
}

void append(std::vector<double>* all, const std::vector<double>& more) {
  all->insert(all->end(), more.begin(), more.end());
}

void report(const Options& options, std::vector<double> without, std::vector<double> with) {
  std::sort(without.begin(), without.end());
  std::sort(with.begin(), with.end());
  const double ratio = percentile(with, 0.99) / percentile(without, 0.99);
  std::printf(
      "| %d watchers, one busy and %d stuck: delivery to the others | p50 %.2f ms, p99 %.2f ms; without the "
      "stuck "
      "ones p50 %.2f ms, p99 %.2f ms: %.2fx | p99 ≤ 2x | %s |\n",
      options.watchers, options.stuck, percentile(with, 0.5), percentile(with, 0.99),
      percentile(without, 0.5), percentile(without, 0.99), ratio, ratio <= 2 ? "reached" : "missed");
}

void run(const Target& target, const Options& options) {
  std::vector<std::string> names;
  for (int i = 0; i < options.objects; ++i) names.push_back(quiet_name(i));
  Writer quiet(target, names, 100, options.writes_per_second);
  Writer busy(target, {"busy"}, options.busy_bytes, options.busy_writes_per_second);
  Readers readers;
  open_readers(target, options, &readers);
  std::vector<double> without, with;
  busy.start();
  for (int round = 0; round < options.rounds; ++round) {
    std::this_thread::sleep_for(milliseconds(1000));
    append(&without, measure(options, quiet, readers));
    const Stuck stuck(target, options.stuck);
    wait_until_stuck(target, options);
    append(&with, measure(options, quiet, readers));
    if (stuck.closed() > 0)
      fail("the server has closed " + std::to_string(stuck.closed()) + " stuck watches");
  }
  (void)busy.stop();
  report(options, std::move(without), std::move(with));
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("watch_bench measures how stuck watchers slow down other watchers");
  line.add_option("--kubeconfig", options.kubeconfig, "Kubeconfig of the api-server to measure").required();
  line.add_option("--watchers", options.watchers, "Total number of watchers").capture_default_str();
  line.add_option("--stuck", options.stuck, "Number of watchers that never read").capture_default_str();
  line.add_option("--objects", options.objects, "Number of objects that the measured watchers watch")
      .capture_default_str();
  line.add_option("--seconds", options.seconds, "Length of each measurement").capture_default_str();
  line.add_option("--rounds", options.rounds,
                  "Number of rounds; each measures without and with stuck watchers")
      .capture_default_str();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  if (options.measured() < options.objects || options.stuck < 1 || options.rounds < 1)
    fail("too few watchers");
  const Target target = target_of(options.kubeconfig);
  run(target, options);
  return 0;
}
