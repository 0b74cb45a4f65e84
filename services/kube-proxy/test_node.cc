#include "services/kube-proxy/test_node.h"

#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/own_addresses.h"

namespace coxswain::proxy::route_testing {

ProxySettings around(const std::string& node) {
  ProxySettings out{
      node, Range::parse("10.244.0.0/16"), Range::parse("10.96.0.0/16"), {{*parse_ipv4("192.0.2.10"), 6443}}};
  out.clients = {Range::parse("198.51.100.0/24")};
  return out;
}

Node::Node(std::vector<ServiceInput> services, const ProxySettings& settings) {
  kernel.own_addresses = {*parse_ipv4(kNode)};
  const auto synced = proxy.sync(settings, services, 0);
  if (!synced.ok()) FAIL(synced.error().message);
}

Outcome Node::send(const std::string& from, const std::string& to, int port, int protocol) const {
  return kernel.route({*parse_ipv4(from), *parse_ipv4(to), static_cast<std::uint16_t>(port),
                       static_cast<std::uint8_t>(protocol)});
}

Endpoints Node::ask(const std::string& from, const std::string& to, int port, int protocol) const {
  Endpoints out;
  for (const auto& [address, number] : send(from, to, port, protocol).endpoints)
    out.emplace(ipv4_text(address), number);
  return out;
}

ServiceInput web(const std::string& spec, std::vector<EndpointSlicePtr> slices) {
  return {"ns/web", make_service("ns/web", R"("clusterIP":"10.96.0.5",)" + spec), std::move(slices)};
}

}  // namespace coxswain::proxy::route_testing
