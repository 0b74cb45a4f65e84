#include "libs/netfilter/docker_user_chain.h"

#include <utility>
#include <vector>

#include "libs/common/base/run_program.h"

namespace coxswain::netfilter {
namespace {

using IptablesRule = std::vector<const char*>;

// Only the iptables program may edit the chain, whichever back end it uses on this machine.
bool in_docker_user(const char* action, IptablesRule rule) {
  rule.insert(rule.begin(), {"iptables", "-w", "5", action, "DOCKER-USER"});
  return run_program(std::move(rule)) == 0;
}

// Docker's own rules handle traffic from pods: it may leave the machine, but may not enter other Docker
// networks. The exceptions are replies and traffic to published ports. Docker's chain DOCKER accepts traffic
// to published ports, but an earlier Docker rule would drop it because it comes from another Docker network.
//
// A node port may route to a pod on another node. Such packets never pass the bridge.
std::vector<IptablesRule> rules_for_pods(const char* bridge, const char* cluster_cidr) {
  return {{"-i", bridge, "-m", "conntrack", "--ctstate", "DNAT", "-j", "DOCKER"},
          {"-m", "conntrack", "--ctstate", "DNAT", "--ctreplsrc", cluster_cidr, "-j", "ACCEPT"},
          {"-o", bridge, "-j", "ACCEPT"},
          {"-i", bridge, "-m", "conntrack", "--ctstate", "RELATED,ESTABLISHED", "-j", "ACCEPT"}};
}

}  // namespace

bool add_docker_user_rules(const std::string& bridge, const std::string& cluster_cidr) {
  // Earlier releases let pods into all of Docker's networks.
  in_docker_user("-D", {"-i", bridge.c_str(), "-j", "ACCEPT"});
  bool added = true;
  for (const IptablesRule& rule : rules_for_pods(bridge.c_str(), cluster_cidr.c_str()))
    added &= in_docker_user("-C", rule) || in_docker_user("-I", rule);
  return added;
}

void remove_docker_user_rules(const std::string& bridge, const std::string& cluster_cidr) {
  for (const IptablesRule& rule : rules_for_pods(bridge.c_str(), cluster_cidr.c_str()))
    in_docker_user("-D", rule);
}

}  // namespace coxswain::netfilter
