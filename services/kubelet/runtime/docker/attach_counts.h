// Before version 28, Docker keeps a descriptor for each attach session until the container ends
// (moby/moby#45052). This counts the sessions that running containers have had, and limits them. Pure.
//
// A session is late if Docker accepts it after its container has ended. Docker never releases it.
#pragma once

#include <map>
#include <set>
#include <string>

namespace coxswain::kubelet {

class AttachCounts {
 public:
  static constexpr int kFirstFixedDocker = 28;
  // Even when its namespace or the node is at the limit, a container may have kLeastInContainer sessions.
  static constexpr int kMostInContainer = 100, kMostInNamespace = 200, kMostOnNode = 512,
                       kLeastInContainer = 2;

  // Counts a session, or returns false if a limit is reached.
  bool add(const std::string& ns, const std::string& container);
  // Stops counting a session that Docker has refused.
  void take_back(const std::string& container);
  void keep_only(const std::set<std::string>& containers);
  // Late sessions count forever. A namespace with too many of them gets no further sessions.
  void add_late(const std::string& ns);
  bool has_too_many_late(const std::string& ns) const;

 private:
  struct Count {
    std::string ns;
    int sessions = 0;
  };
  std::map<std::string, Count> counts_;  // by container
  std::map<std::string, int> late_;      // by namespace
  int late_on_node_ = 0;
};

}  // namespace coxswain::kubelet
