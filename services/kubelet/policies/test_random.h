// For tests: changes a cluster at random. After each change, it compares the verdicts of a node's rules with
// a literal, unoptimized implementation of Kubernetes' documentation.
#pragma once

#include <netinet/in.h>

#include <algorithm>
#include <functional>
#include <initializer_list>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "services/kubelet/policies/test_kernel.h"
#include "services/kubelet/policies/test_world.h"

namespace coxswain::kubelet::policies {

class NaiveJudge {
 public:
  NaiveJudge(const World& world, netfilter::Range node) : world_(world), node_(node) {}

  bool allows(const Packet& packet) const {
    if (packet.from == packet.to && !packet.to_node) return true;
    return side_allows(packet, "Egress", "egress", "to", packet.from, packet.to) &&
           side_allows(packet, "Ingress", "ingress", "from", packet.to, packet.from);
  }

 private:
  const Endpoint* pod_at(Address address) const {
    for (const Endpoint& pod : world_.pods)
      if (pod.address == address) return &pod;
    return nullptr;
  }
  static bool selects(const json::Value* selector, const api::Labels& labels) {
    return selector == nullptr || api::LabelSelector::from_json(*selector).value().matches(labels);
  }
  static bool in_cidr(const json::Value& cidr, Address address) {
    return cidr.as_string() == "0.0.0.0/0" || netfilter::Range::parse(cidr.as_string()).contains(address);
  }

  bool is_peer(const json::Value& peer, const std::string& ns, Address address) const {
    if (const json::Value* block = peer.find("ipBlock")) {
      for (const json::Value& except : json::list_at(*block, "except"))
        if (in_cidr(except, address)) return false;
      return in_cidr(*block->find("cidr"), address);
    }
    const Endpoint* pod = pod_at(address);
    if (pod == nullptr || !selects(peer.find("podSelector"), pod->labels)) return false;
    const json::Value* namespaces = peer.find("namespaceSelector");
    return namespaces == nullptr ? pod->ns == ns : selects(namespaces, world_.namespaces.at(pod->ns));
  }

  bool is_port(const json::Value& entry, const Packet& packet) const {
    const int code = protocol_of(packet.port);
    const std::string protocol = code == 6 ? "TCP" : code == 17 ? "UDP" : code == 132 ? "SCTP" : "other";
    if (entry.get_string("protocol") != protocol) return false;
    const json::Value* port = entry.find("port");
    if (port == nullptr) return true;
    const int number = number_of(packet.port);
    if (port->is_integer())
      return number >= port->as_int() && number <= entry.get_int("endPort", port->as_int());
    const Endpoint* pod = pod_at(packet.to);
    const std::string name = port->as_string() + "/" + protocol;
    return pod != nullptr && pod->named_ports.contains(name) && pod->named_ports.at(name) == packet.port;
  }

  bool side_allows(const Packet& packet, const char* type, const char* rules, const char* peers, Address own,
                   Address other) const {
    const Endpoint* pod = pod_at(own);
    if (pod == nullptr || !node_.contains(own)) return true;
    bool isolated = false;
    for (const json::Value& policy : world_.policies) {
      const json::Value& spec = *policy.find("spec");
      const json::Array& types = json::list_at(spec, "policyTypes");
      if (policy.get_string_path({"metadata", "namespace"}) != pod->ns ||
          !selects(spec.find("podSelector"), pod->labels) ||
          std::count(types.begin(), types.end(), json::Value(type)) == 0)
        continue;
      isolated = true;
      for (const json::Value& rule : json::list_at(spec, rules)) {
        bool peer_fits = json::list_at(rule, peers).empty(), port_fits = json::list_at(rule, "ports").empty();
        for (const json::Value& peer : json::list_at(rule, peers)) peer_fits |= is_peer(peer, pod->ns, other);
        for (const json::Value& port : json::list_at(rule, "ports")) port_fits |= is_port(port, packet);
        if (peer_fits && port_fits) return true;
      }
    }
    return !isolated;
  }

  const World& world_;
  const netfilter::Range node_;
};

class RandomComparison {
 public:
  // `below(n)` chooses a number from 0 to n - 1.
  explicit RandomComparison(std::function<std::size_t(std::size_t)> below) : below_(std::move(below)) {}

  std::size_t allowed = 0, denied = 0;

  // Makes one change. Returns the first difference, or "".
  std::string step() {
    change();
    world_.update(rules_, [this](const netfilter::Transaction& changes) { kernel_.apply(changes); });
    ModelKernel fresh;
    fresh.apply(rules_.whole());
    if (!(fresh == kernel_)) return "the changes lead to another table than a new start";
    for (int i = 0; i < 60; ++i) {
      Packet packet{address(), address(), 0, false};
      packet.port = port_of(pick<std::uint8_t>({6, 6, 17, 132, 1}), 0);
      packet.port |= pick<std::uint16_t>({0, 1, 52, 53, 79, 80, 81, 90, 91, 255, 256, 8080, 65534, 65535});
      packet.to_node = packet.to == ip("192.0.2.10");
      if (packet.from == packet.to && packet.to_node) continue;
      const bool wanted = NaiveJudge(world_, rules_.pods()).allows(packet);
      ++(wanted ? allowed : denied);
      if (kernel_.passes(packet) != wanted)
        return ipv4_text(packet.from) + " to " + ipv4_text(packet.to) + ", protocol " +
               std::to_string(protocol_of(packet.port)) + ", port " + std::to_string(number_of(packet.port)) +
               (wanted ? " must pass" : " must not pass");
    }
    return "";
  }

 private:
  template <typename T>
  T pick(std::initializer_list<T> values) {
    return values.begin()[below_(values.size())];
  }
  template <typename Make>
  std::string some(std::size_t most, const Make& make) {
    std::vector<std::string> out(below_(most + 1));
    for (std::string& item : out) item = make();
    return "[" + join(out, ",") + "]";
  }

  std::string pod_address() {
    return pick<std::string>({"10.244.0.", "10.244.1."}) + std::to_string(2 + below_(4));
  }
  Address address() {
    if (below_(4) != 0) return ip(pod_address());
    return ip(pick<std::string>({"0.0.0.1", "9.255.255.255", "10.0.0.0", "10.255.255.255", "11.0.0.0",
                                 "192.0.2.10", "192.0.2.11", "255.255.255.255"}));
  }

  std::string selector() {
    return pick<std::string>({"{}", "{}", R"({"matchLabels":{"app":"a"}})",
                              R"({"matchLabels":{"app":"b","tier":""}})",
                              R"({"matchExpressions":[{"key":"app","operator":"In","values":["a","b"]}]})",
                              R"({"matchExpressions":[{"key":"app","operator":"NotIn","values":["a"]}]})",
                              R"({"matchExpressions":[{"key":"tier","operator":"Exists"}]})",
                              R"({"matchExpressions":[{"key":"tier","operator":"DoesNotExist"}]})"});
  }

  std::string peer() {
    const std::size_t kind = below_(5);
    const std::string first = selector();
    if (kind == 0) return R"({"podSelector":)" + first + "}";
    if (kind == 1) return R"({"namespaceSelector":)" + first + "}";
    if (kind == 2) return R"({"namespaceSelector":)" + first + R"(,"podSelector":)" + selector() + "}";
    const auto cidr = [this] {
      return '"' +
             pick<std::string>({"0.0.0.0/0", "10.0.0.0/8", "10.244.0.0/16", "10.244.1.9/24", "10.244.0.2/31",
                                "10.244.0.4/32", "192.0.2.10/32", "128.0.0.0/1", "255.255.255.255/32"}) +
             '"';
    };
    if (below_(8) == 1) return R"({"ipBlock":{"cidr":"::/0"}})";
    const std::string whole = cidr();
    return R"({"ipBlock":{"cidr":)" + whole + R"(,"except":)" + some(2, cidr) + "}}";
  }

  std::string port() {
    const std::string protocol = pick<std::string>({"TCP", "TCP", "UDP", "SCTP"});
    return R"({"protocol":")" + protocol + '"' +
           pick<std::string>({"", R"(,"port":80)", R"(,"port":53)", R"(,"port":81)", R"(,"port":65535)",
                              R"(,"port":"http")", R"(,"port":"echo")", R"(,"port":80,"endPort":90)",
                              R"(,"port":1,"endPort":52)", R"(,"port":256,"endPort":65535)",
                              R"(,"port":90,"endPort":255)"}) +
           "}";
  }

  std::string spec() {
    std::string out = R"("podSelector":)" + selector();
    out += R"(,"policyTypes":)" +
           pick<std::string>({R"(["Ingress"])", R"(["Egress"])", R"(["Ingress","Egress"])"});
    for (const bool ingress : {true, false}) {
      out += ingress ? R"(,"ingress":)" : R"(,"egress":)";
      out += some(3, [&] {
        const std::string peers = some(3, [this] { return peer(); });
        return (ingress ? R"({"from":)" : R"({"to":)") + peers + R"(,"ports":)" +
               some(3, [this] { return port(); }) + "}";
      });
    }
    return out;
  }

  void change() {
    const std::string ns = pick<std::string>({"a", "b", "c"});
    world_.namespaces.try_emplace(ns);
    const std::size_t kind = below_(8);
    if (kind < 5) {
      const std::string address = pod_address();
      std::erase_if(world_.pods, [&](const Endpoint& pod) { return pod.address == ip(address); });
      const std::string labels =
          pick<std::string>({"", R"("app":"a")", R"("app":"b")", R"("app":"b","tier":"")"});
      if (kind == 0) return;
      kernel_.apply(rules_.withdraw(ip(address)));
      world_.add_pod(ns, address, labels,
                     pick<std::string>({"", "http/TCP=80", "http/TCP=8080,echo/UDP=53", "http/SCTP=80"}));
    } else if (kind == 5) {
      world_.namespaces[ns] = {{pick<std::string>({"app", "tier"}), pick<std::string>({"a", "b"})}};
    } else {
      // A policy that replaces another one keeps its name.
      const std::size_t place = below_(5);
      world_.add_policy(ns, spec());
      if (place + 1 >= world_.policies.size()) return;
      world_.policies.back()["metadata"].set("name",
                                             world_.policies[place].get_string_path({"metadata", "name"}));
      world_.policies[place] = world_.policies.back();
      world_.policies.pop_back();
    }
  }

  std::function<std::size_t(std::size_t)> below_;
  World world_;
  Ruleset rules_{netfilter::Range::parse("10.244.0.0/24")};
  ModelKernel kernel_;
};

}  // namespace coxswain::kubelet::policies
