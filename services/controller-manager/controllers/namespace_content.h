// Deletes the contents of a terminating namespace: its pods first, and everything else when they are gone, so
// that a pod keeps its configuration, secrets and network rules while it shuts down. ResourceQuotas go last,
// because users can still change the objects that finalizers keep.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libs/client/discovery.h"
#include "libs/common/base/clock.h"

namespace coxswain::controllers {

// The content that remains after one round, for status messages. It can be arbitrarily large, so only the
// first finalizers and failures are kept.
struct NamespaceContent {
  static constexpr std::size_t kMaxFinalizers = 50;
  static constexpr std::size_t kMaxFailures = 10;
  std::map<std::string, int> remaining;   // object counts by resource, such as "pods."
  std::map<std::string, int> finalizers;  // finalizer -> objects that wait for it
  bool more_finalizers = false;
  std::vector<std::string> failures;
  std::size_t more_failures = 0;
  bool waits_for_pods = false;  // the other kinds were not looked at
  std::string discovery_failure;
  bool unfinished = false;     // there is more to delete, but the round's time budget is used up
  std::int64_t listed_ms = 0;  // the time spent listing objects
  bool empty() const {
    return !unfinished && remaining.empty() && failures.empty() && discovery_failure.empty();
  }
};

// The resources of which a namespace has no objects, such as "pods.". No object can be created in a namespace
// that is being deleted, so they need not be listed again.
using EmptyResources = std::set<std::string>;
using Discover = std::function<api::ApiResult<client::ServedKinds>()>;

// One round. It calls `discover` only when the pods are gone, and adds to `known_empty`.
NamespaceContent empty_namespace(client::ApiClient& client, const std::string& ns, const Discover& discover,
                                 EmptyResources& known_empty, Clock& clock);

}  // namespace coxswain::controllers
