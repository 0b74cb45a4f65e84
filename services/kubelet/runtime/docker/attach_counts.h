// Before version 28, Docker keeps a descriptor for each attach session until the container ends
// (moby/moby#45052). This counts the sessions that running containers have had, and limits them. Pure.
#pragma once

#include <map>
#include <set>
#include <string>

namespace coxswain::kubelet {

class AttachCounts {
 public:
  static constexpr int kFirstFixedDocker = 28;
  // When its namespace or the node is at the limit, a container can still have kLeastInContainer.
  static constexpr int kMostInContainer = 100, kMostInNamespace = 200, kMostOnNode = 512,
                       kLeastInContainer = 2;

  // Counts a session, or returns false if a limit is reached.
  bool add(const std::string& ns, const std::string& container);
  // Takes back a session that Docker has refused.
  void take_back(const std::string& container);
  void keep_only(const std::set<std::string>& containers);

 private:
  struct Count {
    std::string ns;
    int sessions = 0;
  };
  std::map<std::string, Count> counts_;  // by container
};

}  // namespace coxswain::kubelet
