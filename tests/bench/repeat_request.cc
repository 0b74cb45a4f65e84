// Sends one request many times, and prints the seconds that this took. api_goals.py uses it.
#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <deque>
#include <thread>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"

namespace {

using namespace coxswain::bench;

struct Options {
  std::string kubeconfig, method = "GET", path, body, type = "application/json";
  int count = 1, connections = 32;
  bool in_turns = false;
};

std::string numbered(std::string text, int number) {
  for (std::size_t at = 0; (at = text.find('@', at)) != std::string::npos;)
    text.replace(at, 1, std::to_string(number));
  return text;
}

void send_request(Connection& connection, const Options& options, int number) {
  connection.send(
      prepare(options.method, numbered(options.path, number), numbered(options.body, number), options.type));
}

void expect_success(Connection& connection, const Options& options) {
  const int status = connection.read_answer();
  if (status / 100 == 2) return;
  std::fprintf(stderr, "%s %s got the status %d\n", options.method.c_str(), options.path.c_str(), status);
  std::_Exit(1);
}

// Keeps one request in flight on each connection. `next` is the number of the next request of any thread.
void send_all(std::deque<Connection>& connections, const Options& options, std::atomic<int>& next, int end) {
  int in_flight = 0;
  const auto send_next = [&](Connection& connection) {
    const int number = next++;
    if (number >= end) return false;
    send_request(connection, options, number);
    ++in_flight;
    return true;
  };
  const int waiting = epoll_create1(0);
  for (Connection& connection : connections) {
    epoll_event event{EPOLLIN, {&connection}};
    if (!send_next(connection)) break;
    COX_CHECK(epoll_ctl(waiting, EPOLL_CTL_ADD, connection.descriptor(), &event) == 0);
  }
  std::vector<epoll_event> events(connections.size());
  while (in_flight > 0) {
    const int ready = epoll_wait(waiting, events.data(), static_cast<int>(events.size()), -1);
    for (int i = 0; i < ready; ++i, --in_flight) {
      Connection& connection = *static_cast<Connection*>(events[i].data.ptr);
      expect_success(connection, options);
      send_next(connection);
    }
  }
  close(waiting);
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  coxswain::CommandLine line(
      "repeat_request measures how long an api-server takes for many similar requests");
  line.add_option("--kubeconfig", options.kubeconfig, "Kubeconfig of the api-server to measure").required();
  line.add_option("--method", options.method, "HTTP method").capture_default_str();
  line.add_option("--path", options.path, "Path and query; each @ becomes the number of the request")
      .required();
  line.add_option("--body", options.body, "Body; each @ becomes the number of the request");
  line.add_option("--type", options.type, "Content type of the body").capture_default_str();
  line.add_option("--count", options.count, "Number of requests").positive();
  line.add_option("--connections", options.connections, "Number of connections").positive();
  line.add_flag("--turns", options.in_turns,
                "Keep the connections, and measure once for each byte of the standard input");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  Target target = target_of(options.kubeconfig);
  target.read_bytes = 128 * 1024;
  // Each core gets one thread. With a thread for each connection, every answer would interrupt the server.
  const int cores = static_cast<int>(std::thread::hardware_concurrency());
  std::vector<std::deque<Connection>> groups(std::clamp(cores, 1, options.connections));
  for (int i = 0; i < options.connections; ++i)
    groups[i * groups.size() / options.connections].emplace_back(target);
  for (int first = 0; options.in_turns ? std::getchar() != EOF : first == 0; first += options.count) {
    const auto began = std::chrono::steady_clock::now();  // handshakes are not measured
    std::atomic<int> next{first};
    std::vector<std::jthread> threads;
    for (auto& group : groups)
      threads.emplace_back([&] { send_all(group, options, next, first + options.count); });
    threads.clear();
    std::printf("%f\n", std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
    std::fflush(stdout);
  }
  return 0;
}
