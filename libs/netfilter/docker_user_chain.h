// The rules for pods in DOCKER-USER, the iptables chain that Docker leaves to other programs. Docker's
// FORWARD policy is DROP, so node ports and the pods of other nodes need these rules to reach local pods.
#pragma once

#include <string>

namespace coxswain::netfilter {

// Adds the rules that are missing. Returns false if that fails, usually because there is no such chain.
bool add_docker_user_rules(const std::string& bridge, const std::string& cluster_cidr);

// Removes the rules that exist. `./dev down` does the same in tools/dev/machine.sh.
void remove_docker_user_rules(const std::string& bridge, const std::string& cluster_cidr);

}  // namespace coxswain::netfilter
