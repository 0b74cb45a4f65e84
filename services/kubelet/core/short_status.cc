#include "services/kubelet/core/short_status.h"

#include <cstddef>
#include <string>
#include <utility>

#include "libs/common/base/utf8.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kShortTextBytes = 256;

void shorten(std::string& text) { text.resize(utf8_start(text, kShortTextBytes).size()); }

void shorten(v1::ContainerState& state) {
  if (state.waiting) shorten(state.waiting->message);
  if (state.terminated) shorten(state.terminated->message);
}

}  // namespace

v1::PodStatus with_short_texts(v1::PodStatus status) {
  shorten(status.message);
  for (v1::PodCondition& condition : status.conditions) shorten(condition.message);
  for (auto* list :
       {&status.initContainerStatuses, &status.containerStatuses, &status.ephemeralContainerStatuses}) {
    for (v1::ContainerStatus& container : *list) {
      shorten(container.image);
      shorten(container.state);
      shorten(container.lastState);
      container.volumeMounts.clear();
    }
  }
  return status;
}

v1::PodStatus without_containers(v1::PodStatus status) {
  status.initContainerStatuses.clear();
  status.containerStatuses.clear();
  status.ephemeralContainerStatuses.clear();
  return with_short_texts(std::move(status));
}

}  // namespace coxswain::kubelet
