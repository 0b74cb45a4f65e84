// One user lists all ConfigMaps on many connections, while another user gets one of them and renews a Lease.
// Prints the latencies in milliseconds as JSON. security_goals.py creates the users and objects.
#include <sched.h>
#include <sys/epoll.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <future>
#include <thread>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"

namespace {

using namespace coxswain::bench;
using Time = std::chrono::steady_clock;

double ms_since(Time::time_point began) {
  return std::chrono::duration<double, std::milli>(Time::now() - began).count();
}

// Keeps one list open on each connection. It ignores Retry-After, and replaces closed connections at once. It
// has one thread, because a thousand threads would compete with the server for the processors.
class Flood {
 public:
  Flood(const Target& target, const std::string& path, int connections)
      : target_(target), request_(prepare("GET", path)), listers_(connections) {
    for (Lister& lister : listers_) lister.connection = std::make_unique<Connection>(target_);
  }
  void run(const std::stop_token& stop) {
    for (Lister& lister : listers_) begin(lister);
    for (epoll_event event{}; !stop.stop_requested();) {
      if (epoll_wait(poller_, &event, 1, 10) == 1) read(*static_cast<Lister*>(event.data.ptr));
    }
  }
  std::atomic<int> listed{0}, refused{0}, closed{0};

 private:
  struct Lister {
    std::unique_ptr<Connection> connection;
    long left = 0;  // the bytes of the answer that have not arrived yet
    bool is_refused = false;
  };
  void begin(Lister& lister) {
    epoll_event event{EPOLLIN, {&lister}};
    epoll_ctl(poller_, EPOLL_CTL_ADD, lister.connection->open_stream(request_), &event);
  }
  void read(Lister& lister) {
    bytes_.clear();
    if (!lister.connection->drain(&bytes_)) {
      ++closed;
      lister = {std::make_unique<Connection>(target_)};
      return begin(lister);
    }
    if (bytes_.empty()) return;
    if (lister.left == 0) {  // the header arrives in one TLS record
      const std::size_t head = bytes_.find("\r\n\r\n") + 4;
      lister.left = static_cast<long>(head) + content_length(std::string_view(bytes_).substr(0, head));
      lister.is_refused = !bytes_.starts_with("HTTP/1.1 200");
    }
    lister.left -= static_cast<long>(bytes_.size());
    if (lister.left > 0) return;
    ++(lister.is_refused ? refused : listed);
    lister.connection->send(request_);
  }

  const Target target_;
  const std::string request_;
  const int poller_ = epoll_create1(0);
  std::vector<Lister> listers_;
  std::string bytes_;
};

std::string get_map() { return prepare("GET", "/api/v1/namespaces/default/configmaps/m-0"); }

std::string renew_lease() {
  return prepare(
      "PATCH", "/apis/coordination.k8s.io/v1/namespaces/default/leases/bench",
      R"({"spec":{"holderIdentity":")" + std::to_string(Time::now().time_since_epoch().count()) + "\"}}",
      "application/merge-patch+json");
}

// Repeats a request with pauses, and returns a summary as JSON.
std::string probe(const Target& target, std::string (*request)(), int pause_ms, int ms) {
  Connection connection(target);
  std::vector<double> took;
  int failed = 0;
  for (const auto start = Time::now(); took.empty() || ms_since(start) < ms;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
    const auto began = Time::now();
    if (connection.request(request()) != 200) ++failed;
    took.push_back(ms_since(began));
  }
  std::ranges::sort(took);
  return "{\"p50\":" + std::to_string(took[took.size() / 2]) +
         ",\"p99\":" + std::to_string(took[took.size() * 99 / 100]) +
         ",\"max\":" + std::to_string(took.back()) + ",\"failed\":" + std::to_string(failed) + "}";
}

}  // namespace

int main(int argc, char** argv) {
  std::string greedy_config, other_config, path = "/api/v1/configmaps";
  int connections = 1'000, ms = 3'000;
  bool is_remote = false;
  coxswain::CommandLine line("fairness_bench measures how much the lists of one user delay another user");
  line.add_option("--greedy", greedy_config, "Kubeconfig of the user who lists").required();
  line.add_option("--other", other_config, "Kubeconfig of the other user").required();
  line.add_option("--path", path, "Path and query of the list").capture_default_str();
  line.add_option("--connections", connections, "Number of connections that list").positive();
  line.add_option("--ms", ms, "Duration of the measurements with and without lists").positive();
  line.add_flag("--idle-priority", is_remote, "Read the lists only when a processor is idle");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  std::signal(SIGPIPE, SIG_IGN);
  const Target greedy = target_of(greedy_config), other = target_of(other_config);
  const auto measure = [&] {
    auto lease = std::async(std::launch::async, probe, other, renew_lease, 100, ms);
    auto own = std::async(std::launch::async, probe, greedy, get_map, 100, ms);
    const std::string get = probe(other, get_map, 2, ms);
    return "{\"get\":" + get + ",\"lease\":" + lease.get() + ",\"greedy_get\":" + own.get() + "}";
  };
  const std::string idle = measure();
  Flood flood(greedy, path, connections);
  const auto began = Time::now();
  const std::jthread lists([&](const std::stop_token& stop) {
    const sched_param none{};
    if (is_remote && sched_setscheduler(0, SCHED_IDLE, &none) != 0) std::perror("sched_setscheduler");
    flood.run(stop);
  });
  const std::string busy = measure();
  std::printf("{\"idle\":%s,\"busy\":%s,\"listed\":%d,\"refused\":%d,\"closed\":%d,\"ms\":%f}\n",
              idle.c_str(), busy.c_str(), flood.listed.load(), flood.refused.load(), flood.closed.load(),
              ms_since(began));
  return 0;
}
