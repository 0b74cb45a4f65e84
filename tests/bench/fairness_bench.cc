// One user lists all ConfigMaps on many connections, while another user gets one of them, and a node and a
// leader renew their Leases. Prints the latencies in milliseconds as JSON. security_goals.py creates the
// users and objects.
#include <sched.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <thread>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "libs/common/json/json.h"
#include "libs/http/http2_client_session.h"
#include "tests/bench/connection.h"

namespace {

using namespace coxswain::bench;
using coxswain::http::Http2ClientSession;
using Time = std::chrono::steady_clock;

double ms_since(Time::time_point began) {
  return std::chrono::duration<double, std::milli>(Time::now() - began).count();
}

struct Lists {
  std::string path = "/api/v1/configmaps", accept = "application/json";
  int connections = 1'000;
  bool uses_http2 = false, uses_gzip = false;
  std::atomic<int> listed{0}, refused{0}, closed{0};
  std::atomic<std::size_t> bytes{0};
};

// Keeps one list open on each connection. It ignores Retry-After, and replaces closed connections at once. It
// has one thread, because a thousand threads would compete with the server for the processors.
class Flood {
 public:
  Flood(const Target& target, Lists& lists) : target_(target), lists_(lists), listers_(lists.connections) {
    for (Lister& lister : listers_) lister.connection = std::make_unique<Connection>(target_);
  }
  ~Flood() { close(poller_); }
  void run(const std::stop_token& stop) {
    for (Lister& lister : listers_) begin(lister);
    for (epoll_event event{}; !stop.stop_requested();) {
      if (epoll_wait(poller_, &event, 1, 10) == 1) read(*static_cast<Lister*>(event.data.ptr));
    }
  }

 private:
  struct Lister {
    std::unique_ptr<Connection> connection;
    long left = 0;  // the bytes of the answer that have not arrived yet
    bool is_refused = false;
    std::unique_ptr<Http2ClientSession> session{};
    Http2ClientSession::StreamId stream = 0;
    std::string tail{};  // the last bytes of a streaming list
  };
  std::string next_request(Lister& lister) const {
    const std::string encoding = lists_.uses_gzip ? "gzip" : "identity";
    if (!lists_.uses_http2)
      return "GET " + lists_.path + " HTTP/1.1\r\nHost: bench\r\nAccept: " + lists_.accept +
             "\r\nAccept-Encoding: " + encoding + "\r\n\r\n";
    if (lister.session == nullptr) lister.session = std::make_unique<Http2ClientSession>();
    lister.tail.clear();
    lister.stream = lister.session
                        ->open({{":method", "GET"},
                                {":scheme", "https"},
                                {":authority", "bench"},
                                {":path", lists_.path},
                                {"accept", lists_.accept},
                                {"accept-encoding", encoding}})
                        .value_or(0);
    return lister.session->take_output();
  }
  void begin(Lister& lister) {
    epoll_event event{EPOLLIN, {&lister}};
    epoll_ctl(poller_, EPOLL_CTL_ADD, lister.connection->open_stream(next_request(lister)), &event);
  }
  void read(Lister& lister) {
    bytes_.clear();
    if (!lister.connection->drain(&bytes_)) {
      ++lists_.closed;
      lister = {std::make_unique<Connection>(target_)};
      return begin(lister);
    }
    lists_.bytes += bytes_.size();
    if (bytes_.empty() || !(lists_.uses_http2 ? read_http2(lister) : read_http1(lister))) return;
    ++(lister.is_refused ? lists_.refused : lists_.listed);
    lister.connection->send(next_request(lister));
  }
  bool ends_streaming_list(Lister& lister, std::string_view data) const {
    constexpr std::string_view kEnd = "initial-events-end";
    if (!lists_.path.contains("sendInitialEvents")) return false;
    if (lister.tail.append(data).contains(kEnd)) return true;
    lister.tail.erase(0, lister.tail.size() - std::min(lister.tail.size(), kEnd.size()));
    return false;
  }
  // Both return true at the end of an answer.
  bool read_http2(Lister& lister) {
    using enum Http2ClientSession::Event::Type;
    lister.session->feed(bytes_);
    if (const std::string output = lister.session->take_output(); !output.empty())
      lister.connection->send(output);
    bool has_ended = false;
    for (const auto& event : lister.session->take_events()) {
      if (event.stream != lister.stream || has_ended) continue;
      if (event.type == kData && ends_streaming_list(lister, event.data)) {
        lister.session->cancel(event.stream);
        has_ended = true;
      }
      if (event.type == kHead) lister.is_refused = event.status != 200;
      if (event.type == kClosed) has_ended = true;
    }
    return has_ended;
  }
  bool read_http1(Lister& lister) {
    if (lister.left == 0) {  // the header arrives in one TLS record
      const std::size_t head = bytes_.find("\r\n\r\n") + 4;
      lister.left = static_cast<long>(head) + content_length(std::string_view(bytes_).substr(0, head));
      lister.is_refused = !bytes_.starts_with("HTTP/1.1 200");
    }
    lister.left -= static_cast<long>(bytes_.size());
    return lister.left <= 0;
  }

  const Target target_;
  Lists& lists_;
  const int poller_ = epoll_create1(0);
  std::vector<Lister> listers_;
  std::string bytes_;
};

// These three return the status of the last answer.
int get_map(Connection& connection) {
  return connection.request(prepare("GET", "/api/v1/namespaces/default/configmaps/m-0"));
}

std::string new_holder() { return std::to_string(Time::now().time_since_epoch().count()); }

int renew_node_lease(Connection& connection) {
  return connection.request(
      prepare("PATCH", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/bench",
              R"({"spec":{"holderIdentity":")" + new_holder() + "\"}}", "application/merge-patch+json"));
}

int renew_leader_lease(Connection& connection) {
  constexpr std::string_view kPath =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler";
  std::string text;
  if (const int status = connection.request(prepare("GET", kPath), &text); status != 200) return status;
  coxswain::json::Value lease = *coxswain::json::parse(text);
  lease["spec"].set("holderIdentity", new_holder());
  return connection.request(prepare("PUT", kPath, coxswain::json::write(lease)));
}

struct Probe {
  // Repeats a request with pauses.
  void run(Connection& connection, int (*request)(Connection&), int pause_ms, int ms) {
    for (const auto start = Time::now(); took.empty() || ms_since(start) < ms;) {
      std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
      const auto began = Time::now();
      if (request(connection) != 200) ++failed;
      took.push_back(ms_since(began));
    }
  }
  std::string json() {
    std::ranges::sort(took);
    return "{\"p50\":" + std::to_string(took[took.size() / 2]) +
           ",\"p99\":" + std::to_string(took[took.size() * 99 / 100]) +
           ",\"max\":" + std::to_string(took.back()) + ",\"failed\":" + std::to_string(failed) + "}";
  }
  std::vector<double> took;
  int failed = 0;
};

struct ProbeConnections {
  Connection get, lease, leader, greedy_get;
};

// Collects the latencies of one phase over all cycles.
struct Phase {
  void measure(ProbeConnections& on, int ms) {
    const std::jthread leases([&] { lease.run(on.lease, renew_node_lease, 100, ms); });
    const std::jthread leads([&] { leader.run(on.leader, renew_leader_lease, 100, ms); });
    const std::jthread own([&] { greedy_get.run(on.greedy_get, get_map, 100, ms); });
    get.run(on.get, get_map, 2, ms);
  }
  std::string json() {
    return "{\"get\":" + get.json() + ",\"lease\":" + lease.json() + ",\"leader\":" + leader.json() +
           ",\"greedy_get\":" + greedy_get.json() + "}";
  }
  Probe get, lease, leader, greedy_get;
};

}  // namespace

int main(int argc, char** argv) {
  std::string greedy_config, other_config, node_config, leader_config;
  Lists lists;
  int ms = 1'500, cycles = 1;
  bool is_remote = false;
  coxswain::CommandLine line("fairness_bench measures how much the lists of one user delay another user");
  line.add_option("--greedy", greedy_config, "Kubeconfig of the user who lists").required();
  line.add_option("--other", other_config, "Kubeconfig of the other user").required();
  line.add_option("--node", node_config, "Kubeconfig of the node \"bench\"").required();
  line.add_option("--leader", leader_config, "Kubeconfig of the scheduler").required();
  line.add_option("--path", lists.path, "Path and query of the list").capture_default_str();
  line.add_option("--connections", lists.connections, "Number of connections that list").positive();
  line.add_option("--ms", ms, "Duration of each phase: idle, onset of the lists, and busy").positive();
  line.add_option("--cycles", cycles, "How often the phases are repeated").positive();
  line.add_option("--accept", lists.accept, "Media type of the lists").capture_default_str();
  line.add_flag("--http2", lists.uses_http2, "List over HTTP/2");
  line.add_flag("--gzip", lists.uses_gzip, "Accept compressed lists");
  line.add_flag("--idle-priority", is_remote, "Read the lists only when a processor is idle");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  std::signal(SIGPIPE, SIG_IGN);
  const Target greedy = target_of(greedy_config), other = target_of(other_config),
               node = target_of(node_config);
  const Target flooder = target_of(greedy_config);
  constexpr unsigned char kHttp2[] = {2, 'h', '2'};
  if (lists.uses_http2) SSL_CTX_set_alpn_protos(flooder.context, kHttp2, sizeof(kHttp2));
  // The phases alternate, so that other work on the machine disturbs all of them alike.
  Phase idle, onset, busy;
  ProbeConnections probes{Connection(other), Connection(node), Connection(target_of(leader_config)),
                          Connection(greedy)};
  double flood_ms = 0;
  for (int cycle = 0; cycle < cycles; ++cycle) {
    // The server needs this time to notice that the previous flood has left.
    if (cycle > 0) std::this_thread::sleep_for(std::chrono::seconds(1));
    idle.measure(probes, ms);
    Flood flood(flooder, lists);
    const auto began = Time::now();
    const std::jthread reader([&](const std::stop_token& stop) {
      const sched_param none{};
      if (is_remote && sched_setscheduler(0, SCHED_IDLE, &none) != 0) std::perror("sched_setscheduler");
      flood.run(stop);
    });
    onset.measure(probes, ms);
    busy.measure(probes, ms);
    flood_ms += ms_since(began);
  }
  Probe whole = onset.get;
  whole.took.insert(whole.took.end(), busy.get.took.begin(), busy.get.took.end());
  whole.failed += busy.get.failed;
  std::printf(
      "{\"idle\":%s,\"onset\":%s,\"busy\":%s,\"whole\":{\"get\":%s},\"bytes\":%zu,\"listed\":%d,\"refused\":%"
      "d,\"closed\":%"
      "d,\"ms\":%f}\n",
      idle.json().c_str(), onset.json().c_str(), busy.json().c_str(), whole.json().c_str(),
      lists.bytes.load(), lists.listed.load(), lists.refused.load(), lists.closed.load(), flood_ms);
  return 0;
}
