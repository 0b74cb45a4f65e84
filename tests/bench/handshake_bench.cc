// Opens many connections with a client certificate, sends one request on each, and prints the seconds that
// this took. security_goals.py uses it.
#include <atomic>
#include <chrono>
#include <cstdio>
#include <thread>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"

int main(int argc, char** argv) {
  using namespace coxswain::bench;
  std::string kubeconfig;
  int count = 1;
  bool resumes = false;
  coxswain::CommandLine line("handshake_bench measures the TLS handshakes of an api-server");
  line.add_option("--kubeconfig", kubeconfig, "Kubeconfig of the api-server to measure").required();
  line.add_option("--count", count, "Number of connections").positive();
  line.add_flag("--resume", resumes, "Resume the session of the previous connection");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  const Target target = target_of(kubeconfig);
  std::atomic<int> next{0}, failures{0};
  const auto began = std::chrono::steady_clock::now();
  std::vector<std::jthread> clients(8);
  for (std::jthread& client : clients) {
    client = std::jthread([&] {
      for (Session session; next++ < count;) {
        Connection connection(target, session);
        if (connection.request(prepare("GET", "/api")) != 200 ||
            connection.is_resumed() != (session != nullptr))
          ++failures;
        if (resumes) session = connection.session();
      }
    });
  }
  clients.clear();
  std::printf("%f\n", std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  if (failures > 0) std::fprintf(stderr, "%d connections were refused or not resumed\n", failures.load());
  return failures > 0 ? 1 : 0;
}
