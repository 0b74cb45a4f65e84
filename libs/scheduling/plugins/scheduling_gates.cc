#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

// A marker in PodInfo::details of pods that have spec.schedulingGates.
struct Gated {};

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  if (!pod.spec.schedulingGates.empty()) info.details.add(Gated{});
}

}  // namespace

Plugin scheduling_gates() {
  return {.name = "SchedulingGates",
          .order = 10,
          .read_pod = read_pod,
          .fields_of_other_pods = {"spec.schedulingGates"},
          .pre_enqueue = [](const PodInfo& pod) { return pod.details.find<Gated>() == nullptr; }};
}

}  // namespace coxswain::scheduler
