// Measures how fast kube-proxy turns Services into rules of the kernel. It uses real nftables in a network
// namespace of its own, and no api-server. Prints rows of a Markdown table. Needs root.
#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include "libs/common/flags/command_line.h"
#include "services/kube-proxy/proxy.h"

namespace {

using namespace coxswain;
using namespace coxswain::proxy;

constexpr int kChanges = 30;

std::string address(const char* network, int i) {
  return network + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1);
}

ServiceInput make_input(int i, int second_endpoint) {
  auto service = std::make_shared<api::core::v1::Service>();
  service->metadata.namespace_ = "bench";
  service->metadata.name = "service-" + std::to_string(i);
  service->spec.clusterIP = address("10.96.", i);
  service->spec.ports.resize(1);
  service->spec.ports[0].name = "http";
  service->spec.ports[0].port = 80;
  auto slice = std::make_shared<api::discovery::v1::EndpointSlice>();
  slice->addressType = "IPv4";
  slice->ports = {{"http", "TCP", 8080, {}}};
  slice->endpoints.resize(2);
  slice->endpoints[0].addresses = {address("10.244.", i)};
  slice->endpoints[1].addresses = {address("10.245.", second_endpoint)};
  return {"bench/" + service->metadata.name, std::move(service), {std::move(slice)}};
}

double milliseconds_of(Proxy& proxy, const std::vector<ServiceInput>& changed, std::int64_t now_ms) {
  static const ProxySettings around{"n1", Range::parse("10.244.0.0/15"), Range::parse("10.96.0.0/16"), {}};
  const auto started = std::chrono::steady_clock::now();
  const auto synced = proxy.sync(around, changed, now_ms);
  if (!synced.ok()) {
    std::fprintf(stderr, "proxy_bench: %s\n", synced.error().message.c_str());
    std::exit(1);
  }
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - started).count();
}

}  // namespace

int main(int argc, char** argv) {
  int services = 10'000;
  coxswain::CommandLine line("Measures how fast kube-proxy turns Services into nftables rules. Needs root.");
  line.add_option("services", services, "The number of Services").positive().capture_default_str();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  auto dataplane = ::unshare(CLONE_NEWNET) == 0
                       ? make_nft_dataplane()
                       : make_error(ErrorCode::kPermissionDenied, "this needs root: run it again with sudo");
  if (!dataplane.ok()) {
    std::fprintf(stderr, "proxy_bench: %s\n", dataplane.error().message.c_str());
    return 1;
  }
  Proxy proxy(**dataplane);
  std::vector<ServiceInput> all;
  for (int i = 0; i < services; ++i) all.push_back(make_input(i, i));
  const double first = milliseconds_of(proxy, all, 0);
  std::vector<double> changes;
  for (int i = 0; i < kChanges; ++i)
    changes.push_back(milliseconds_of(proxy, {make_input(i * 7 % services, i + 1)}, i * 100));
  std::sort(changes.begin(), changes.end());
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  std::printf("| kube-proxy: %d Services of two endpoints into nftables | %.0f ms | - | |\n", services,
              first);
  std::printf("| kube-proxy: one endpoint changes among them, median of %d | %.1f ms | - | |\n", kChanges,
              changes[kChanges / 2]);
  std::printf("| kube-proxy: most memory meanwhile | %ld MiB | - | |\n", usage.ru_maxrss / 1024);
}
