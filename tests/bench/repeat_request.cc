// Sends one request many times, and prints the seconds that this took. api_goals.py uses it.
#include <atomic>
#include <chrono>
#include <cstdio>
#include <latch>
#include <thread>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"

namespace {

using namespace coxswain::bench;

struct Options {
  std::string kubeconfig, method = "GET", path, body, type = "application/json";
  int count = 1, connections = 32;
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
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  const Target target = target_of(options.kubeconfig);
  std::atomic<int> next{0};
  std::latch connected(options.connections), start(1);  // handshakes are not measured
  std::vector<std::thread> threads;
  for (int i = 0; i < options.connections; ++i) {
    threads.emplace_back([&] {
      Connection connection(target);
      connected.count_down();
      start.wait();
      for (int n = next++; n < options.count; n = next++) send_request(connection, options, n);
    });
  }
  connected.wait();
  const auto began = std::chrono::steady_clock::now();
  start.count_down();
  for (std::thread& thread : threads) thread.join();
  std::printf("%f\n", std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  return 0;
}
