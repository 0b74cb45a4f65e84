#include "services/kube-proxy/proxy.h"

#include <arpa/inet.h>
#include <catch2/catch.hpp>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <limits>

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/test_objects.h"

using namespace coxswain;
using namespace coxswain::proxy;

namespace {

const ProxySettings kAround{"n1", Range::parse("10.244.0.0/16"), Range::parse("10.96.0.0/16"), {}};

std::string ip(int i) { return "10.96." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1); }

ServiceInput numbered(int i, const std::string& endpoints, const std::string& more = "",
                      const char* protocol = "TCP") {
  const std::string name = "ns/s" + std::to_string(i);
  const std::string port = R"({"name":"http","port":80,"protocol":")" + std::string(protocol) + R"("})";
  const std::string slice_port =
      R"({"name":"http","port":8080,"protocol":")" + std::string(protocol) + R"("})";
  return {name,
          make_service(name, R"("clusterIP":")" + ip(i) + R"(",)" + more + R"("ports":[)" + port + "]"),
          {make_slice(endpoints, slice_port)}};
}

constexpr const char* kTwo = R"({"addresses":["10.244.0.2"]},{"addresses":["10.244.0.3"]})";

std::size_t endpoints_of(const FakeKernel& kernel, int i) {
  return kernel.route({*parse_ipv4("10.244.0.9"), *parse_ipv4(ip(i)), 80, 6}).endpoints.size();
}

// A UDP socket at an address of this machine.
class Receiver {
 public:
  Receiver(const char* address, std::uint16_t port) : descriptor_(::socket(AF_INET, SOCK_DGRAM, 0)) {
    const timeval patience{.tv_sec = 0, .tv_usec = 200'000};
    ::setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    const sockaddr_in where = to_sockaddr(address, port);
    REQUIRE(::bind(descriptor_, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  }
  ~Receiver() { ::close(descriptor_); }
  Receiver(const Receiver&) = delete;
  Receiver& operator=(const Receiver&) = delete;
  bool receives() {
    char byte;
    return ::recv(descriptor_, &byte, 1, 0) == 1;
  }
  bool receives_now() {
    char byte;
    return ::recv(descriptor_, &byte, 1, MSG_DONTWAIT) == 1;
  }
  std::uint16_t port_of_next_sender() {
    pollfd arrival{descriptor_, POLLIN, 0};
    REQUIRE(::poll(&arrival, 1, 30'000) == 1);
    sockaddr_in sender{};
    socklen_t size = sizeof sender;
    char byte;
    REQUIRE(::recvfrom(descriptor_, &byte, 1, 0, reinterpret_cast<sockaddr*>(&sender), &size) == 1);
    return ntohs(sender.sin_port);
  }
  void send(const char* address, std::uint16_t port) {
    const sockaddr_in where = to_sockaddr(address, port);
    ::sendto(descriptor_, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  }

 private:
  static sockaddr_in to_sockaddr(const char* address, std::uint16_t port) {
    sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_port = htons(port);
    out.sin_addr.s_addr = htonl(*parse_ipv4(address));
    return out;
  }
  int descriptor_;
};

// The kernel's own memory usage on the whole machine.
long kernel_kib() {
  std::ifstream file("/proc/meminfo");
  std::string name;
  long value = 0;
  while (file >> name && name != "Slab:") file.ignore(1000, '\n');
  file >> value;
  return value;
}

}  // namespace

TEST_CASE("changing one endpoint among 1,000 Services needs only a small transaction") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  std::vector<ServiceInput> all;
  for (int i = 0; i < 1000; ++i) all.push_back(numbered(i, kTwo));
  REQUIRE(proxy.sync(kAround, all, 0).ok());
  REQUIRE(kernel.transactions.size() == 1);
  CHECK(kernel.transactions[0].size() > 5000);
  REQUIRE(proxy.sync(kAround, {numbered(500, kTwo)}, 0).ok());
  CHECK(kernel.transactions.size() == 1);  // nothing is different
  REQUIRE(proxy.sync(kAround, {numbered(500, R"({"addresses":["10.244.0.2"]})")}, 0).ok());
  REQUIRE(kernel.transactions.size() == 2);
  CHECK(kernel.transactions[1].size() <= 5);
  CHECK(endpoints_of(kernel, 500) == 1);
  CHECK(endpoints_of(kernel, 501) == 2);
}

TEST_CASE("large changes in one namespace do not keep another namespace waiting") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  REQUIRE(proxy.sync(kAround, {}, 0).ok());
  std::string many = R"({"addresses":["10.244.0.2"]})";
  for (int i = 1; i < 1000; ++i)
    many += R"(,{"addresses":["10.244.)" + std::to_string(1 + i / 250) + "." + std::to_string(1 + i % 250) +
            R"("]})";
  std::vector<ServiceInput> large, deleted;
  for (int i = 0; i < 20; ++i) {
    large.push_back(numbered(i, many));
    deleted.push_back({large.back().name, nullptr, {}});
  }
  REQUIRE(proxy.sync(kAround, large, 0).ok());
  ServiceInput other = numbered(100, kTwo);
  other.name = "other/s";
  REQUIRE(proxy.sync(kAround, {other, numbered(0, kTwo)}, 0).ok());
  CHECK(endpoints_of(kernel, 100) == 2);
  CHECK(endpoints_of(kernel, 19) == 0);
  // This Service's second change waits behind the other Services' first changes.
  CHECK(endpoints_of(kernel, 0) == 1000);
  const auto finish = [&] {
    for (int i = 0; i < 10 && proxy.has_waiting_changes(); ++i) REQUIRE(proxy.sync(kAround, {}, 0).ok());
    REQUIRE_FALSE(proxy.has_waiting_changes());
  };
  finish();
  CHECK(endpoints_of(kernel, 0) == 2);
  CHECK(endpoints_of(kernel, 19) == 1000);
  REQUIRE(proxy.sync(kAround, deleted, 0).ok());
  CHECK(endpoints_of(kernel, 19) == 1000);
  ServiceInput heir = numbered(19, kTwo);  // gets the address of a Service whose deletion still waits
  heir.name = "other/heir";
  REQUIRE(proxy.sync(kAround, {heir}, 0).ok());
  CHECK(endpoints_of(kernel, 19) == 2);
  CHECK(proxy.has_waiting_changes());
  finish();
  CHECK(proxy.plans().size() == 2);
}

TEST_CASE("deleted Services leave nothing in the table") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  REQUIRE(proxy.sync(kAround, {numbered(0, kTwo)}, 0).ok());
  const std::size_t size = kernel.size();
  std::int64_t now = 0;
  for (int i = 1; i < 50; ++i) {
    const std::string affinity = i % 3 == 0 ? R"("sessionAffinity":"ClientIP",)" : "";
    const std::string policy =
        i % 2 == 0 ? R"("type":"NodePort","externalTrafficPolicy":"Local","externalIPs":["192.0.2.9"],)" : "";
    REQUIRE(
        proxy.sync(kAround, {numbered(i % 5, i % 7 == 0 ? "" : kTwo, affinity + policy)}, now += 400).ok());
    INFO(i);
    CHECK(kernel.transactions.size() <= static_cast<std::size_t>(i) * 2 + 1);
  }
  std::vector<ServiceInput> none;
  for (int i = 1; i < 5; ++i) none.push_back({"ns/s" + std::to_string(i), nullptr, {}});
  none.push_back(numbered(0, kTwo));
  for (int i = 0; i < 4; ++i)
    REQUIRE(proxy.sync(kAround, i == 0 ? none : std::vector<ServiceInput>{}, now += 2000).ok());
  CHECK(kernel.size() == size);
  for (const auto& transaction : kernel.transactions)  // only the first transaction creates the table
    CHECK((&transaction == &kernel.transactions[0] ||
           !std::holds_alternative<netfilter::AddTable>(transaction[0])));
}

TEST_CASE("a Service that the kernel refuses is left out until it changes, and the others are applied") {
  for (const bool from_the_start : {true, false}) {
    FakeKernel kernel;
    Proxy proxy(kernel);
    kernel.poison = "10.244.6.6";
    const ServiceInput bad = numbered(3, R"({"addresses":["10.244.6.6"]})");
    std::vector<ServiceInput> all;
    for (int i = 0; i < 10; ++i) all.push_back(i == 3 && from_the_start ? bad : numbered(i, kTwo));
    REQUIRE(proxy.sync(kAround, all, 0).ok());
    if (!from_the_start) {
      CHECK(proxy.take_complaints().empty());
      REQUIRE(proxy.sync(kAround, {bad, numbered(20, kTwo)}, 0).ok());
      CHECK(endpoints_of(kernel, 20) == 2);
    }
    const auto complaints = proxy.take_complaints();
    REQUIRE(complaints.size() == 1);
    CHECK(complaints[0].service->metadata.name == "s3");
    CHECK(complaints[0].message.contains("10.244.6.6"));
    CHECK(endpoints_of(kernel, 3) == 0);
    CHECK(endpoints_of(kernel, 4) == 2);
    const std::size_t before = kernel.transactions.size();
    REQUIRE(proxy.sync(kAround, {numbered(21, kTwo)}, 0).ok());
    CHECK(kernel.transactions.size() == before + 1);
    REQUIRE(proxy.sync(kAround, {numbered(3, kTwo)}, 0).ok());
    CHECK(endpoints_of(kernel, 3) == 2);
    CHECK(proxy.take_complaints().empty());
  }
}

TEST_CASE("a failure that no Service caused is an error, and the next call repairs it") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  kernel.poison = "chain nat_output";
  CHECK_FALSE(proxy.sync(kAround, {numbered(0, kTwo)}, 0).ok());
  kernel.poison.clear();
  REQUIRE(proxy.sync(kAround, {}, 0).ok());
  CHECK(endpoints_of(kernel, 0) == 2);
}

TEST_CASE("rules that another program flushed are restored") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  REQUIRE(proxy.sync(kAround, {numbered(0, kTwo)}, 5'000).ok());
  kernel.flushed = true;
  REQUIRE(proxy.sync(kAround, {}, 6'000).ok());
  CHECK(kernel.transactions.size() == 1);  // the table has not been checked yet
  REQUIRE(proxy.sync(kAround, {}, 10'000).ok());
  REQUIRE(kernel.transactions.size() == 2);
  CHECK(kernel.transactions[1].size() == kernel.transactions[0].size());
  CHECK_FALSE(kernel.flushed);
}

TEST_CASE("UDP flows to removed endpoints are deleted from conntrack") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  const auto flow = [](const char* to, int port, const char* answers) {
    return netfilter::Flow{.destination = *parse_ipv4(to),
                           .port = static_cast<std::uint16_t>(port),
                           .answers = *parse_ipv4(answers),
                           .answers_port = 53};
  };
  const std::string node_port =
      R"("clusterIP":"10.96.0.1","type":"NodePort","ports":[{"name":"dns","port":53,"nodePort":30053,"protocol":"UDP"}])";
  const auto dns = [&](const char* endpoints) {
    return ServiceInput{"ns/dns",
                        make_service("ns/dns", node_port),
                        {make_slice(endpoints, R"({"name":"dns","port":53,"protocol":"UDP"})")}};
  };
  const auto left = [&] {
    std::set<std::string> out;
    for (const auto& f : kernel.flows) out.insert(ipv4_text(f.destination) + "-" + ipv4_text(f.answers));
    return out;
  };
  kernel.flows = {flow("10.96.0.1", 53, "10.244.0.2"),    flow("10.96.0.1", 53, "10.244.0.3"),
                  flow("10.96.0.1", 53, "10.96.0.1"),     flow("192.0.2.1", 30053, "10.244.0.2"),
                  flow("192.0.2.1", 30053, "10.244.0.3"), flow("198.51.100.7", 30053, "198.51.100.7"),
                  flow("8.8.8.8", 53, "8.8.8.8")};
  // The first sync, as after a restart, removes flows that began before there was a rule.
  REQUIRE(proxy.sync(kAround, {dns(kTwo)}, 0).ok());
  CHECK(kernel.flows.size() == 6);
  CHECK_FALSE(left().contains("10.96.0.1-10.96.0.1"));
  REQUIRE(proxy.sync(kAround, {dns(R"({"addresses":["10.244.0.2"]})")}, 0).ok());
  CHECK(left() == std::set<std::string>{"10.96.0.1-10.244.0.2", "192.0.2.1-10.244.0.2",
                                        "198.51.100.7-198.51.100.7", "8.8.8.8-8.8.8.8"});
  REQUIRE(proxy.sync(kAround, {{"ns/dns", nullptr, {}}}, 0).ok());
  CHECK(left() == std::set<std::string>{"198.51.100.7-198.51.100.7", "8.8.8.8-8.8.8.8"});
}

TEST_CASE("a namespace that changes UDP Services often delays only its own conntrack dumps") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  // Returns whether the sync has deleted a stale flow.
  const auto dumps = [&](const std::vector<ServiceInput>& changed, std::int64_t now_ms) {
    kernel.flows = {{*parse_ipv4(ip(0)), 80, *parse_ipv4("10.244.0.77")}};
    REQUIRE(proxy.sync(kAround, changed, now_ms).ok());
    return kernel.flows.empty();
  };
  int count = 0;
  for (int i = 0; i < 100; ++i) {
    count += dumps({numbered(i, kTwo, "", "UDP")}, i * 50);
    CHECK(kernel.route({*parse_ipv4("10.244.0.9"), *parse_ipv4(ip(i)), 80, 17}).endpoints.size() == 2);
  }
  CHECK(count == DumpBudget::kBurst + 4);
  CHECK(proxy.next_sync_in_ms() == 50);
  CHECK(dumps({}, 5'000));
  CHECK_FALSE(proxy.next_sync_in_ms());
  for (int i = 100; i < 100 + DumpBudget::kBurst; ++i) {
    CHECK_FALSE(dumps({numbered(i, kTwo, "", "UDP")}, 5'000));
    ServiceInput other = numbered(i + 100, kTwo, "", "UDP");
    other.name = "other/s";
    CHECK(dumps({other}, 5'000));
  }
  CHECK(dumps({numbered(300, kTwo, "", "UDP")}, 6'000));  // it has not paid for the other namespace
  CHECK_FALSE(dumps({}, 60'000));
}

TEST_CASE("UDP flows of a node port stay when another Service has the node's address as an external IP") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  const auto udp = [](const char* name, const std::string& spec, const char* endpoint) {
    return ServiceInput{name,
                        make_service(name, spec),
                        {make_slice(R"({"addresses":[")" + std::string(endpoint) + R"("]})",
                                    R"({"name":"dns","port":53,"protocol":"UDP"})")}};
  };
  const ServiceInput dns = udp(
      "ns/dns",
      R"("clusterIP":"10.96.0.1","type":"NodePort","ports":[{"name":"dns","port":53,"nodePort":30053,"protocol":"UDP"}])",
      "10.244.0.2");
  const ServiceInput other = udp(
      "ns/other",
      R"("clusterIP":"10.96.0.2","externalIPs":["192.0.2.1"],"ports":[{"name":"dns","port":30053,"protocol":"UDP"}])",
      "10.244.0.3");
  ProxySettings around = kAround;
  around.nodes = {*parse_ipv4("192.0.2.1")};
  kernel.flows = {{*parse_ipv4("192.0.2.1"), 30053, *parse_ipv4("10.244.0.2")},
                  {*parse_ipv4("192.0.2.1"), 30053, *parse_ipv4("10.244.0.3")}};
  for (netfilter::Flow& flow : kernel.flows) flow.answers_port = 53;
  REQUIRE(proxy.sync(around, {dns, other}, 0).ok());
  REQUIRE(kernel.flows.size() == 1);
  CHECK(kernel.flows[0].answers == *parse_ipv4("10.244.0.2"));
}

TEST_CASE("clients with affinity are not led to an endpoint that is gone") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  const std::string affinity = R"("sessionAffinity":"ClientIP",)";
  REQUIRE(proxy.sync(kAround, {numbered(0, kTwo, affinity)}, 0).ok());
  CHECK(endpoints_of(kernel, 0) == 2);
  const Address stays = *parse_ipv4("10.244.0.3"), gone = *parse_ipv4("10.244.0.2");
  auto& clients = kernel.clients["clients/all/ns/s0"];
  clients = {{6, 80, stays, 8080}, {6, 80, gone, 8080}, {6, 80, stays, 9090}, {6, 81, stays, 8080}};
  REQUIRE(proxy.sync(kAround, {numbered(0, kTwo, affinity)}, 0).ok());
  CHECK(clients.size() == 4);  // nothing changed, so the table was not read
  REQUIRE(proxy.sync(kAround, {numbered(0, R"({"addresses":["10.244.0.3"]})", affinity)}, 0).ok());
  REQUIRE(clients.size() == 1);
  CHECK((clients[0].endpoint == stays && clients[0].port == 80 && clients[0].endpoint_port == 8080));
  REQUIRE(proxy.sync(kAround, {numbered(0, "", affinity)}, 0).ok());
  REQUIRE(proxy.sync(kAround, {numbered(0, R"({"addresses":["10.244.0.4"]})", affinity)}, 0).ok());
  CHECK(kernel.clients["clients/all/ns/s0"].empty());
}

TEST_CASE("a UDP flow stays only while it leads to the current port of a serving endpoint") {
  for (const auto& [answers, port, stays] : {std::tuple{"10.244.0.2", 53, true},
                                             {"10.244.0.2", 54, false},
                                             {"10.244.0.3", 53, true},
                                             {"10.244.1.4", 53, true},
                                             {"10.244.1.4", 54, false},
                                             {"192.0.2.1", 30053, false}}) {
    CAPTURE(answers, port);
    FakeKernel kernel;
    ProxySettings around = kAround;
    around.own = {*parse_ipv4("192.0.2.1")};
    around.zone = "near";
    kernel.flows = {{.destination = *parse_ipv4("192.0.2.1"),
                     .port = 30053,
                     .answers = *parse_ipv4(answers),
                     .answers_port = static_cast<std::uint16_t>(port)}};
    const ServiceInput dns{
        "ns/dns",
        make_service("ns/dns", R"("clusterIP":"10.96.0.1","type":"NodePort",)"
                               R"("ports":[{"name":"dns","port":53,"nodePort":30053,"protocol":"UDP"}])"),
        {make_slice(R"({"addresses":["10.244.0.2"],"hints":{"forZones":[{"name":"near"}]}},)"
                    R"({"addresses":["10.244.1.4"],"hints":{"forZones":[{"name":"far"}]}},)"
                    R"({"addresses":["10.244.0.3"],"conditions":{"ready":false,"terminating":true}})",
                    R"({"name":"dns","port":53,"protocol":"UDP"})")}};
    REQUIRE(Proxy(kernel).sync(around, {dns}, 0).ok());
    CHECK(kernel.flows.empty() != stays);
  }
}

TEST_CASE(
    "clients keep their endpoint when the table is rebuilt, and a new Docker network causes no rebuild") {
  FakeKernel kernel;
  auto proxy = std::make_unique<Proxy>(kernel);
  const std::vector<ServiceInput> all = {numbered(0, kTwo, R"("sessionAffinity":"ClientIP",)"),
                                         numbered(1, kTwo)};
  ProxySettings around = kAround;
  around.clients = {Range::parse("192.0.2.0/24")};
  const auto tables = [&] {
    return std::count_if(kernel.transactions.begin(), kernel.transactions.end(), [](const auto& transaction) {
      return std::holds_alternative<netfilter::AddTable>(transaction[0]);
    });
  };
  REQUIRE(proxy->sync(around, all, 0).ok());
  REQUIRE(kernel.commit({netfilter::AddElement{"clients/all/ns/s0", "client", "endpoint", ""}}).ok());
  const std::size_t size = kernel.size();
  around.containers = {{Range::parse("172.18.0.0/16"), "docker0"}};
  REQUIRE(proxy->sync(around, {}, 0).ok());
  CHECK(kernel.size() == size + 5);  // a rule in each of two chains
  around.containers.clear();
  REQUIRE(proxy->sync(around, {}, 0).ok());
  CHECK(kernel.size() == size);
  CHECK(tables() == 1);
  SECTION("a restart") {
    proxy = std::make_unique<Proxy>(kernel);
    REQUIRE(proxy->sync(around, all, 0).ok());
  }
  SECTION("the kernel refuses another Service") {
    kernel.poison = "10.244.6.6";
    REQUIRE(proxy->sync(around, {numbered(3, R"({"addresses":["10.244.6.6"]})")}, 0).ok());
  }
  CHECK(tables() == 2);
  CHECK(kernel.size_of("clients/all/ns/s0") == 1);
}

TEST_CASE("a Service with affinity has one map of clients, whatever its ports and slices") {
  FakeKernel kernel;
  Proxy proxy(kernel);
  REQUIRE(proxy.sync(kAround, {numbered(0, kTwo)}, 0).ok());
  const std::size_t before = kernel.sets();
  std::string ports;
  for (int i = 1; i <= 100; ++i)
    ports += (i > 1 ? ",{\"name\":\"p" : "{\"name\":\"p") + std::to_string(i) +
             "\",\"port\":" + std::to_string(i) + "}";
  std::vector<EndpointSlicePtr> slices;
  for (int k = 0; k < 30; ++k) {
    std::string slice_ports;
    for (int i = 1; i <= 100; ++i)
      slice_ports += (i > 1 ? ",{\"name\":\"p" : "{\"name\":\"p") + std::to_string(i) +
                     "\",\"port\":" + std::to_string(k * 100 + i) + "}";
    slices.push_back(make_slice(R"({"addresses":["10.244.7.)" + std::to_string(k + 1) + "\"]}", slice_ports));
  }
  const std::string spec = R"("clusterIP":"10.96.9.9","sessionAffinity":"ClientIP","ports":[)" + ports + "]";
  REQUIRE(proxy.sync(kAround, {{"evil/x", make_service("evil/x", spec), slices}}, 0).ok());
  CHECK(kernel.route({*parse_ipv4("10.244.0.9"), *parse_ipv4("10.96.9.9"), 7, 6}).endpoints.size() == 30);
  CHECK(kernel.sets() <= before + 2);  // one client map and one endpoint map
}

TEST_CASE("a Service keeps its node port even if Docker maps that port to a pod") {
  // The rules that Docker creates for a pod at 192.0.2.12 with three host ports.
  const char* const docker =
      "nft 'add table ip docker; add chain ip docker out { type nat hook output priority -100; };"
      "add rule ip docker out ip daddr 192.0.2.10 udp dport 30080-30082 dnat to 192.0.2.12:53'";
  const auto node_port = [](int number, const std::string& endpoints) {
    const std::string name = "ns/s" + std::to_string(number);
    const std::string spec = R"("type":"NodePort","clusterIP":"10.96.0.)" + std::to_string(number) +
                             R"(","ports":[{"name":"dns","port":53,"protocol":"UDP","nodePort":)" +
                             std::to_string(30079 + number) + "}]";
    return ServiceInput{name,
                        make_service(name, spec),
                        {make_slice(endpoints, R"({"name":"dns","port":53,"protocol":"UDP"})")}};
  };
  for (const bool docker_first : {true, false}) {
    INFO(docker_first);
    if (::unshare(CLONE_NEWNET) != 0 ||
        std::system("ip link set lo up && for i in 10 11 12; do ip addr add 192.0.2.$i/32 dev lo; done") !=
            0) {
      WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
      return;
    }
    if (docker_first) REQUIRE(std::system(docker) == 0);
    auto dataplane = make_nft_dataplane();
    REQUIRE(dataplane.ok());
    Proxy proxy(**dataplane);
    const auto synced =
        proxy.sync(kAround, {node_port(1, R"({"addresses":["192.0.2.11"]})"), node_port(2, "")}, 0);
    if (!synced.ok()) FAIL(synced.error().message);
    if (!docker_first) REQUIRE(std::system(docker) == 0);
    Receiver endpoint("192.0.2.11", 53), pod("192.0.2.12", 53), client("192.0.2.10", 4000);
    client.send("192.0.2.10", 30080);
    CHECK(endpoint.receives());
    client.send("192.0.2.10", 30081);  // the Service has no endpoints
    CHECK_FALSE(pod.receives());
    client.send("192.0.2.10", 30082);  // no Service has this port
    CHECK(pod.receives());
  }
}

TEST_CASE(
    "masquerading uses all unprivileged source ports for node port clients, but only high ports for pods") {
  if (::unshare(CLONE_NEWNET) != 0 ||
      std::system("ip link set lo up && for i in 192.0.2.10 192.0.2.11 192.0.2.12 192.0.2.50 10.244.0.9; do "
                  "ip addr add $i/32 dev lo; done") != 0) {
    WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
    return;
  }
  auto dataplane = make_nft_dataplane();
  REQUIRE(dataplane.ok());
  Proxy proxy(**dataplane);
  ProxySettings around = kAround;
  around.nodes = {*parse_ipv4("192.0.2.12")};
  const ServiceInput service{
      "ns/dns",
      make_service("ns/dns", R"("type":"NodePort","clusterIP":"10.96.0.1",)"
                             R"("ports":[{"name":"dns","port":53,"protocol":"UDP","nodePort":30080}])"),
      {make_slice(R"({"addresses":["192.0.2.11"]})", R"({"name":"dns","port":53,"protocol":"UDP"})")}};
  const auto synced = proxy.sync(around, {service}, 0);
  if (!synced.ok()) FAIL(synced.error().message);
  Receiver endpoint("192.0.2.11", 53);
  const auto lowest_port_for = [&](const char* client) {
    std::uint16_t lowest = 65535;
    for (std::uint16_t port = 100; port < 164; ++port) {
      Receiver(client, port).send("192.0.2.10", 30080);
      lowest = std::min(lowest, endpoint.port_of_next_sender());
    }
    return lowest;
  };
  CHECK(lowest_port_for("10.244.0.9") >= 32768);
  CHECK(lowest_port_for("192.0.2.12") >= 32768);  // another node, which masquerades its pods
  const std::uint16_t of_stranger = lowest_port_for("192.0.2.50");
  CHECK(of_stranger >= 1024);
  CHECK(of_stranger < 32768);
}

TEST_CASE("a client keeps its endpoint when kube-proxy starts again") {
  if (::unshare(CLONE_NEWNET) != 0 || std::system("ip link set lo up && ip addr add 192.0.2.1/24 dev lo &&"
                                                  "ip route add 10.96.0.0/16 dev lo") != 0) {
    WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
    return;
  }
  std::string endpoints;
  std::vector<std::unique_ptr<Receiver>> receivers;
  for (int i = 11; i < 31; ++i) {
    const std::string address = "192.0.2." + std::to_string(i);
    endpoints += (i > 11 ? R"(,{"addresses":[")" : R"({"addresses":[")") + address + R"("]})";
    receivers.push_back(std::make_unique<Receiver>(address.c_str(), 8080));
  }
  const ServiceInput service = numbered(0, endpoints, R"("sessionAffinity":"ClientIP",)", "UDP");
  std::set<std::size_t> reached;
  for (std::uint16_t start = 0; start < 3; ++start) {
    auto dataplane = make_nft_dataplane();
    REQUIRE(dataplane.ok());
    Proxy proxy(**dataplane);
    REQUIRE(proxy.sync(kAround, {service}, 0).ok());
    Receiver client("192.0.2.10", static_cast<std::uint16_t>(4000 + start));
    client.send(ip(0).c_str(), 80);
    bool arrived = false;
    for (int look = 0; look < 400 && !arrived; ++look) {
      ::usleep(5'000);
      for (std::size_t i = 0; i < receivers.size(); ++i) {
        if (!receivers[i]->receives_now()) continue;
        reached.insert(i);
        arrived = true;
      }
    }
    CHECK(arrived);
  }
  CHECK(reached.size() == 1);  // the client always reached the same endpoint
}

TEST_CASE("new clients keep their endpoints when the affinity map is full") {
  if (::unshare(CLONE_NEWNET) != 0 || std::system("ip link set lo up && ip addr add 192.0.2.1/24 dev lo &&"
                                                  "ip route add 10.96.0.0/16 dev lo") != 0) {
    WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
    return;
  }
  auto dataplane = make_nft_dataplane();
  REQUIRE(dataplane.ok());
  Proxy proxy(**dataplane);
  ServiceInput service = numbered(0, R"({"addresses":["192.0.2.2"]},{"addresses":["192.0.2.3"]})",
                                  R"("sessionAffinity":"ClientIP",)", "UDP");
  service.slices.push_back(
      make_slice(R"({"addresses":["192.0.2.4"]})", R"({"name":"http","port":9090,"protocol":"UDP"})"));
  REQUIRE(proxy.sync(kAround, {service}, 0).ok());
  netfilter::Transaction forged;
  for (Address client = 1; client <= 65'535; ++client) {
    forged.push_back(netfilter::AddElement{"clients/all/ns/s0",
                                           netfilter::key_of(client, 17, 80) + std::string(4, '\0'),
                                           netfilter::key_of(client), "", 600'000});
  }
  REQUIRE((*dataplane)->commit(forged).ok());
  for (int client = 100; client < 200; ++client) {
    for (std::uint16_t port = 4000; port < 4003; ++port)
      Receiver(("192.0.2." + std::to_string(client)).c_str(), port).send(ip(0).c_str(), 80);
  }
  std::set<std::pair<Address, Address>> pairs;
  std::set<std::string> endpoints;
  const auto note = [&](const netfilter::Flow& flow) {
    pairs.emplace(flow.source, flow.answers);
    endpoints.insert(ipv4_text(flow.answers) + ":" + std::to_string(flow.answers_port));
    return false;
  };
  REQUIRE((*dataplane)->forget_udp(note).ok());
  CHECK(pairs.size() == 100);
  CHECK(endpoints == std::set<std::string>{"192.0.2.2:8080", "192.0.2.3:8080", "192.0.2.4:9090"});
}

TEST_CASE("session affinity does not preallocate memory for clients") {
  constexpr int kServices = 300;
  std::vector<ServiceInput> all;
  for (int i = 0; i < kServices; ++i) all.push_back(numbered(i, kTwo, R"("sessionAffinity":"ClientIP",)"));
  long least_kib = std::numeric_limits<long>::max();
  // Keep all dataplanes alive: destroying one would free memory while the next one is measured.
  std::vector<std::unique_ptr<Dataplane>> kept;
  // Other processes also allocate kernel memory, so the measurement is retried.
  for (int attempt = 0; attempt < 5 && least_kib > kServices * 50; ++attempt) {
    if (::unshare(CLONE_NEWNET) != 0) {
      WARN("SKIPPED: no right to make a network namespace");
      return;
    }
    auto dataplane = make_nft_dataplane();
    REQUIRE(dataplane.ok());
    Proxy proxy(*kept.emplace_back(*std::move(dataplane)));
    const long before_kib = kernel_kib();
    REQUIRE(proxy.sync(kAround, all, 0).ok());
    least_kib = std::min(least_kib, kernel_kib() - before_kib);
  }
  CHECK(least_kib < kServices * 50);
}

TEST_CASE("clients keep their pods when other programs change nftables while the clients are read") {
  struct Row {
    std::vector<ErrorCode> errors;  // the errors that the first attempts return
    std::size_t clients, attempts;
  };
  constexpr ErrorCode kChanged = ErrorCode::kUnavailable;
  for (const Row& row : {Row{{}, 2, 1}, Row{{kChanged}, 2, 2}, Row{{kChanged, kChanged}, 2, 3},
                         Row{{kChanged, kChanged, kChanged}, 0, 3}, Row{{ErrorCode::kNotFound}, 0, 1}}) {
    std::size_t attempts = 0;
    const ReadElements read = [&](const auto& visit) -> Result<void> {
      for (const char* client : {"10.244.0.8", "10.244.0.9"}) {
        const std::string key = netfilter::key_of(*parse_ipv4(client), 6, 80) +
                                netfilter::big_endian_16(8080) + std::string(2, '\0');
        const std::string endpoint = netfilter::key_of(*parse_ipv4("10.244.0.2"));
        visit({key, endpoint, 60'000});
        if (attempts < row.errors.size()) return make_error(row.errors[attempts++], "not all were read");
      }
      ++attempts;
      return {};
    };
    CAPTURE(row.errors.size(), row.clients);
    CHECK(read_clients("clients", read, [](const AffinityEntry&) { return false; }).size() == row.clients);
    CHECK(attempts == row.attempts);
  }
}

TEST_CASE("the real kernel accepts all generated rules") {
  if (::unshare(CLONE_NEWNET) != 0) {
    WARN("SKIPPED: no right to make a network namespace");
    return;
  }
  auto dataplane = make_nft_dataplane();
  REQUIRE(dataplane.ok());
  Proxy proxy(**dataplane);
  const std::string external =
      R"("type":"NodePort","externalTrafficPolicy":"Local","externalIPs":["192.0.2.9"],)";
  const std::string affinity = R"("sessionAffinity":"ClientIP",)";
  auto sync = [&, now = std::int64_t{0}](std::vector<ServiceInput> changed) mutable {
    const auto synced = proxy.sync(kAround, changed, now += 5'000);
    if (!synced.ok()) FAIL(synced.error().message);
    for (const auto& complaint : proxy.take_complaints()) FAIL(complaint.message);
    CHECK((*dataplane)->intact().value());
  };
  const ServiceInput mixed{
      "ns/mixed",
      make_service(
          "ns/mixed",
          R"("clusterIP":"10.96.0.99","sessionAffinity":"ClientIP","ports":[{"name":"http","port":80}])"),
      {make_slice(kTwo), make_slice(R"({"addresses":["1.1.1.3"]})", R"({"name":"http","port":9090})")}};
  sync({numbered(0, kTwo), numbered(1, kTwo, external + affinity), numbered(2, ""),
        numbered(3, kTwo, external, "UDP"), numbered(4, kTwo, external, "SCTP"), mixed});
  if (std::getenv("PRINT_RULES")) std::system("nft list ruleset");
  CHECK(std::system("nft list ruleset > /dev/null") == 0);
  sync({numbered(0, R"({"addresses":["10.244.0.2"]})", affinity), numbered(1, kTwo), numbered(2, kTwo)});
  sync({{"ns/s0", nullptr, {}}, {"ns/s1", nullptr, {}}, {"ns/mixed", nullptr, {}}});
  sync({});
  sync({});
  // Administrators save nft's output and load it at the next boot. (nft cannot parse it with session
  // affinity.)
  CHECK(std::system("nft list ruleset | nft --check --file -") == 0);
  sync({numbered(0, kTwo, affinity)});
  sync({});
  sync({});
}
