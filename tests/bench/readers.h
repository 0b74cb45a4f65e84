// Reads many watches on one thread, and measures the latency of each event.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "tests/bench/connection.h"

namespace coxswain::bench {

[[noreturn]] void fail(const std::string& why);
std::int64_t now_ns();

// Returns a ConfigMap with `padding` bytes and the current time in its data.
std::string stamped_map(const std::string& name, int padding);

// The values must be in ascending order.
double percentile(const std::vector<double>& sorted, double part);

class Readers {
 public:
  Readers();
  ~Readers();
  Readers(const Readers&) = delete;
  Readers& operator=(const Readers&) = delete;

  // Sends a watch request. Any thread may call this before start().
  void add(const Target& target, const std::string& request, bool measured);
  // Starts reading, and returns when every watch has been answered.
  void start();
  // Returns the event latencies of the measured watchers since the last take(), in milliseconds.
  std::vector<double> take();
  std::size_t received() const { return received_; }  // events since the last take()
  // The idle time since start(). If it is near zero, this thread is the bottleneck, and not the server.
  double idle_seconds() const { return static_cast<double>(idle_ns_) / 1e9; }

 private:
  struct Reader {
    Reader(const Target& target, bool is_measured) : connection(target), measured(is_measured) {}
    Connection connection;
    const bool measured;
    bool answered = false;
    std::string unread;  // a partly received event
  };

  void run();
  void read(Reader& reader);
  void note(std::string_view lines, std::int64_t now);

  const int poll_;
  std::atomic<bool> stopping_{false};
  std::atomic<std::size_t> answered_{0};
  std::atomic<std::size_t> received_{0};
  std::atomic<std::int64_t> idle_ns_{0};
  mutable std::mutex mutex_;
  std::vector<std::unique_ptr<Reader>> readers_;
  std::vector<double> latencies_ms_;
  std::thread thread_;
};

}  // namespace coxswain::bench
