// Gives kube-proxy hostile Services and EndpointSlices, and one ordinary Service, the victim. The input
// chooses the fields of the hostile ones from values that were harmful before. Traffic to the victim must
// reach its endpoints, no Service may route to the endpoints of another one, and the size of the rules must
// stay in proportion to the size of the objects.
#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/proxy.h"
#include "services/kube-proxy/test_objects.h"

namespace {

using namespace coxswain;
using namespace coxswain::proxy;

const char* const kAddresses[] = {
    "10.96.0.5",  "10.96.0.1",  "10.96.7.7",       "10.244.0.2",      "192.0.2.9",
    "192.0.2.10", "127.0.0.1",  "169.254.169.254", "0.0.0.0",         "255.255.255.255",
    "224.0.0.1",  "::1",        "2001:db8::1",     "198.51.100.1",    "10.244.0.2 }; flush ruleset",
    "",           "010.1.1.01", "10.244.0.3",      "::ffff:10.1.1.1", "6.6.6.6"};
const char* const kNames[] = {"http", "", "a/b", "x", "svc\n"};
const char* const kProtocols[] = {"TCP", "UDP", "SCTP", "", "ICMP", "tcp"};
const int kPorts[] = {80, 443, 53, 6443, 0, -1, 65535, 65536, 8080, 81};

class Bytes {
 public:
  Bytes(const std::uint8_t* data, std::size_t size) : at_(data), end_(data + size) {}
  bool more() const { return at_ < end_; }
  std::size_t below(std::size_t bound) { return more() ? *at_++ % bound : 0; }
  template <typename T, std::size_t n>
  const T& pick(const T (&values)[n]) {
    return values[below(n)];
  }

 private:
  const std::uint8_t *at_, *end_;
};

constexpr int kHostile = 6;
constexpr int kVictimPort = 80;

ServiceInput victim() {
  return {
      "shop/payments",
      make_service("shop/payments", R"("clusterIP":"10.96.0.5","externalIPs":["192.0.2.9"],"type":"NodePort",
              "ports":[{"name":"http","port":80,"nodePort":30080}])",
                   1000),
      {make_slice(R"({"addresses":["10.244.0.2"]},{"addresses":["10.244.0.3"]})")}};
}

// Creates a hostile Service with its EndpointSlices, and adds their size to `size`.
ServiceInput hostile(int number, Bytes& bytes, std::size_t& size) {
  const std::string name = "evil/s" + std::to_string(number);
  if (bytes.below(8) == 1) return {name, nullptr, {}};
  auto service = std::make_shared<api::core::v1::Service>();
  service->metadata.namespace_ = "evil";
  service->metadata.name = "s" + std::to_string(number);
  service->metadata.creationTimestamp.unix_ms = 2000;
  auto& spec = service->spec;
  spec.clusterIP = bytes.below(16) == 1 ? bytes.pick(kAddresses) + std::string(" ")
                                        : "10.96.1." + std::to_string(number + 1);
  const std::size_t choices = bytes.below(16);
  if (choices & 1) spec.sessionAffinity = "ClientIP";
  if (choices & 2) spec.externalTrafficPolicy = "Local";
  if (choices & 4) spec.internalTrafficPolicy = "Local";
  for (std::size_t i = bytes.below(8); i > 0; --i) spec.externalIPs.push_back(bytes.pick(kAddresses));
  for (std::size_t i = bytes.below(8); i > 0; --i) {
    api::core::v1::ServicePort port;
    port.name = bytes.pick(kNames);
    port.protocol = bytes.pick(kProtocols);
    port.port = bytes.pick(kPorts);
    port.nodePort = bytes.below(4) == 1 ? 30080 : static_cast<int>(bytes.below(3)) * 30081;
    spec.ports.push_back(port);
  }
  size += 1 + spec.ports.size() *
                  (1 + spec.externalIPs.size());  // there are rules per port and external IP, up to a limit
  std::vector<EndpointSlicePtr> slices;
  for (std::size_t i = bytes.below(5); i > 0; --i) {
    auto slice = std::make_shared<api::discovery::v1::EndpointSlice>();
    slice->addressType = bytes.below(8) == 1 ? "IPv6" : "IPv4";
    for (std::size_t j = bytes.below(8); j > 0; --j)
      slice->ports.push_back(
          {std::string(bytes.pick(kNames)), std::string(bytes.pick(kProtocols)), bytes.pick(kPorts), {}});
    for (std::size_t j = bytes.below(64); j > 0; --j) {
      api::discovery::v1::Endpoint endpoint;
      endpoint.addresses = {j % 4 == 1 ? bytes.pick(kAddresses)
                                       : "10.244.1." + std::to_string(bytes.below(250))};
      const std::size_t state = bytes.below(8);
      endpoint.conditions = {state % 2 == 0, state > 3, state > 3};
      if (state == 5) endpoint.nodeName = "n1";
      slice->endpoints.push_back(endpoint);
    }
    size += 1 + slice->ports.size() + slice->endpoints.size();
    slices.push_back(std::move(slice));
  }
  return {name, std::move(service), std::move(slices)};
}

// Checks that a Service routes only to endpoints of its own slices, and never to a loopback, link-local or
// multicast address.
void check_own_endpoints(const FakeKernel& kernel, const ServiceInput& input, Address client) {
  std::set<std::string> own;
  for (const auto& slice : input.slices) {
    for (const auto& endpoint : slice->endpoints)
      own.insert(endpoint.addresses.begin(), endpoint.addresses.end());
  }
  const auto cluster_ip = input.service ? parse_ipv4(input.service->spec.clusterIP) : std::nullopt;
  if (!cluster_ip) return;
  for (const int port : kPorts) {
    const auto outcome = kernel.route({client, *cluster_ip, static_cast<std::uint16_t>(port), 6});
    for (const auto& [address, number] : outcome.endpoints) {
      COX_CHECK(own.contains(ipv4_text(address)));
      COX_CHECK(address >> 24 != 127 && address >> 24 != 0 && address >> 16 != 0xa9fe && address >> 28 < 0xe);
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Bytes bytes(data, size);
  const Address pod = *parse_ipv4("10.244.0.9"), node = *parse_ipv4("192.0.2.10");
  ProxySettings around{"n1", Range::parse("10.244.0.0/16"), Range::parse("10.96.0.0/16"), {{node, 6443}}};
  around.clients = {Range::parse("198.51.100.0/24")};
  FakeKernel kernel;
  kernel.own_addresses = {node};
  Proxy proxy(kernel);
  COX_CHECK(proxy.sync(around, {victim()}, 0).ok());
  const std::size_t base = kernel.size();
  const std::set<std::pair<Address, std::uint16_t>> own{{*parse_ipv4("10.244.0.2"), 8080},
                                                        {*parse_ipv4("10.244.0.3"), 8080}};
  std::int64_t now = 0;
  for (int round = 0; round < 20 && bytes.more(); ++round) {
    std::vector<ServiceInput> changed;
    std::size_t made_from = 0;
    for (int i = 0; i < kHostile; ++i) changed.push_back(hostile(i, bytes, made_from));
    COX_CHECK(proxy.sync(around, changed, now += 10'000).ok());
    for (const Complaint& complaint : proxy.take_complaints())
      COX_CHECK(!complaint.message.contains("nftables refuses"));
    for (const Address client : {pod, node, *parse_ipv4("198.51.100.7")}) {
      COX_CHECK(kernel.route({client, *parse_ipv4("10.96.0.5"), kVictimPort, 6}).endpoints == own);
      COX_CHECK(kernel.route({client, *parse_ipv4("192.0.2.9"), kVictimPort, 6}).endpoints == own);
      COX_CHECK(kernel.route({client, node, 30080, 6}).endpoints == own);
      COX_CHECK(kernel.route({client, node, 6443, 6}).endpoints.empty());
      for (const ServiceInput& input : changed) check_own_endpoints(kernel, input, client);
    }
    // Sync twice, because the second call deletes the rules that the first call has stopped using.
    for (int i = 0; i < 2; ++i) COX_CHECK(proxy.sync(around, {}, now += 10'000).ok());
    COX_CHECK(kernel.size() <= base + 12 * made_from);
  }
  std::vector<ServiceInput> none;
  for (int i = 0; i < kHostile; ++i) none.push_back({"evil/s" + std::to_string(i), nullptr, {}});
  for (int i = 0; i < 3; ++i) COX_CHECK(proxy.sync(around, none, now += 10'000).ok());
  COX_CHECK(kernel.size() == base);
  return 0;
}
