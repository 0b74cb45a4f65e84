// Chooses the finished pods whose containers are removed. A finished pod keeps its containers, because people
// read their logs. But the runtime keeps them in its memory and lists them, so their number on a node has a
// limit. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

inline constexpr std::size_t kMostRemainsBytes = 16 << 20;  // some 5,000 small pods

// `over`: the uids of the finished pods. The newest pods keep their containers. A pod loses its containers if
// they do not fit into the remainder of `most_bytes`.
std::set<std::string> pods_to_clear(const std::vector<ObservedContainer>& listed,
                                    const std::set<std::string>& over, std::size_t most_bytes);

}  // namespace coxswain::kubelet
