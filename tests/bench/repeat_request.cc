// Sends one request many times, and prints the seconds that this took. api_goals.py uses it.
#include <atomic>
#include <barrier>
#include <chrono>
#include <cstdio>
#include <thread>
#include <vector>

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
  const int status = connection.request(
      prepare(options.method, numbered(options.path, number), numbered(options.body, number), options.type));
  if (status / 100 == 2) return;
  std::fprintf(stderr, "%s %s got the status %d\n", options.method.c_str(), options.path.c_str(), status);
  std::_Exit(1);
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
  const Target target = target_of(options.kubeconfig);
  std::atomic<int> next{0};
  int end = 0;  // changes only while the threads wait
  std::barrier together(options.connections + 1);
  std::vector<std::jthread> threads;
  for (int i = 0; i < options.connections; ++i) {
    threads.emplace_back([&] {
      Connection connection(target);
      while (true) {
        together.arrive_and_wait();  // this thread is idle
        together.arrive_and_wait();  // a turn begins
        if (end < 0) return;
        for (int n = next++; n < end; n = next++) send_request(connection, options, n);
      }
    });
  }
  together.arrive_and_wait();  // handshakes are not measured
  while (options.in_turns ? std::getchar() != EOF : end == 0) {
    next = end;
    end += options.count;
    const auto began = std::chrono::steady_clock::now();
    together.arrive_and_wait();
    together.arrive_and_wait();
    std::printf("%f\n", std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
    std::fflush(stdout);
  }
  end = -1;
  together.arrive_and_wait();
  return 0;
}
