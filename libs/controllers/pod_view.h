// The Pod fields that controllers read. With 20,000 pods, the other fields would take most of the memory of
// the process. Use it with Informer<PodView>.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/core_v1.h"
#include "libs/api/rules/taints.h"
#include "libs/client/core_kinds.h"
#include "libs/controllers/meta_view.h"

namespace coxswain::controllers {

struct JobPod;

struct PodPort {
  std::string name;
  std::string protocol;
  std::int32_t port = 0;
};

// A PersistentVolumeClaim that a volume names.
struct PodClaim {
  std::string name;
  bool is_ephemeral = false;  // the pod uses the claim only if it owns it
};

struct PodView : client::PodKind {
  // Defined in pod_view.cc, so that the controllers do not compile these functions again.
  PodView();
  ~PodView();
  PodView(const PodView&);
  PodView(PodView&&) noexcept;
  PodView& operator=(const PodView&);
  PodView& operator=(PodView&&) noexcept;

  MetaView metadata;
  std::string node;
  std::string wanted_node;    // the only node that the affinity of an unscheduled DaemonSet pod allows
  std::int64_t bound_ms = 0;  // when the pod was bound, or else created
  std::string hostname;
  std::string subdomain;
  std::vector<PodPort> named_ports;  // Services look up only named ports
  std::vector<PodClaim> claims;
  api::Tolerations tolerations;
  std::string phase;
  std::vector<std::string> ips;
  bool ready = false;
  std::int64_t ready_since_ms = 0;  // last transition of the Ready condition
  std::int32_t restarts = 0;        // the highest restart count of any container
  std::int64_t deletion_cost = 0;   // controller.kubernetes.io/pod-deletion-cost
  bool disrupted = false;           // evicted by the cluster: condition DisruptionTarget
  bool drained = false;             // that condition comes from a request to the Eviction API
  std::int64_t overdue_ms = 0;      // when quotas stop counting the pod (api/rules/quota_usage.h)
  bool mirror = false;              // a mirror pod, whose labels the node has chosen
  bool has_finalizers = false;
  bool waits_for_finalizers = false;  // only finalizers keep the pod, so another delete has no effect
  std::shared_ptr<const JobPod> job;  // null unless the pod belongs to a Job (job_pod.h)

  bool finished() const { return phase == "Succeeded" || phase == "Failed"; }
  bool active() const { return !finished() && !metadata.deleting; }
  bool available(std::int64_t min_ready_seconds, std::int64_t now_unix_ms) const {
    return ready && (min_ready_seconds == 0 || ready_since_ms + min_ready_seconds * 1000 <= now_unix_ms);
  }
};
using PodPointer = std::shared_ptr<const PodView>;

void from_json(const json::Value& value, PodView& pod);

std::vector<std::string> node_of(const PodView& pod);  // an index; "" finds the pods that wait for a node

inline bool inactive(const PodView& pod) { return !pod.active(); }  // a finished pod is not worth adopting

}  // namespace coxswain::controllers
