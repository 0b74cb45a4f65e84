// For tests: the objects of a cluster, and the plans of its nodes.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/check.h"
#include "services/kubelet/policies/ruleset.h"

namespace coxswain::kubelet::policies {

inline constexpr std::uint16_t kTestDnsPort = 653;
inline Address ip(const std::string& text) { return parse_ipv4(text).value(); }

struct World {
  std::map<std::string, api::Labels> namespaces{{"kube-system", {{"name", "kube-system"}}}};
  std::vector<Endpoint> pods;
  std::vector<json::Value> policies;

  // `ports` has the format used in IPAddress objects, from which policies read pods.
  void add_pod(const std::string& ns, const std::string& address, const std::string& labels,
               const std::string& ports = "") {
    namespaces.try_emplace(ns, api::Labels{{"name", ns}});
    from_json(json::parse(R"({"metadata":{"name":")" + address + R"(","labels":{)" + labels +
                          R"(},"annotations":{"coxswain.io/named-ports":")" + ports +
                          R"("}},"spec":{"parentRef":{"namespace":")" + ns + R"("}}})")
                  .value(),
              pods.emplace_back());
  }

  // The names of the policies sort in the order of these calls.
  void add_policy(const std::string& ns, const std::string& spec) {
    const std::string name = "p" + std::to_string(1000 + policies.size());
    policies.push_back(json::parse(R"({"metadata":{"namespace":")" + ns + R"(","name":")" + name +
                                   R"("},"spec":{)" + spec + "}}")
                           .value());
  }

  std::vector<std::shared_ptr<const StoredPolicy>> stored_in(const std::string& ns) const {
    std::vector<std::shared_ptr<const StoredPolicy>> out;
    for (const json::Value& object : policies) {
      if (object.get_string_path({"metadata", "namespace"}) != ns) continue;
      const auto policy = std::make_shared<StoredPolicy>();
      from_json(object, *policy);
      out.push_back(policy);
    }
    return out;
  }

  Plan plan(const std::string& ns, const Ruleset& node) const {
    Cluster cluster{{}, {{ip("10.96.0.10")}, kTestDnsPort}};
    for (const auto& [name, labels] : namespaces)
      cluster.namespaces[name].object = std::make_shared<NamespaceLabels>(NamespaceLabels{{}, labels});
    PlanInput input{ns, node.number_for(ns), read_policies(stored_in(ns), {}), {}};
    for (const Endpoint& each : pods) {
      const auto pod = std::make_shared<const Endpoint>(each);
      if (pod->known) cluster.namespaces[pod->ns].pods.push_back(pod);
      if (pod->ns == ns && node.pods().contains(pod->address)) input.pods.push_back(pod);
    }
    return make_plan(std::move(input), cluster);
  }

  // Brings a node up to date, and gives each transaction to `commit`. As in the kubelet, an address is
  // withdrawn before another namespace gets it; the caller does that.
  template <typename Commit>
  void update(Ruleset& node, const Commit& commit) const {
    for (const auto& [ns, labels] : namespaces) commit(node.set(ns, node.number_for(ns), plan(ns, node)));
  }
};

}  // namespace coxswain::kubelet::policies
