// Labels of nodes, and selectors with which a pod chooses other pods, for plugins.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "api/types/meta_v1.h"
#include "libs/api/rules/selector.h"

namespace coxswain::scheduler {

struct NodeInfo;

// Returns the label's value, or null if the node has no such label.
const std::string* label(const NodeInfo& node, const std::string& key);

// Matching takes time proportional to the number of pods times the size of the selectors. So this limits the
// size of one pod's selectors.
constexpr std::size_t kMaxSelectorsSize = 100;

// Counts the selector's keys and values.
std::size_t selector_size(const api::LabelSelector& selector);

// Returns the selector, extended by matchLabelKeys (other pods must have this pod's label value) and
// mismatchLabelKeys (they must not). Without a selector it matches nothing. A selector that exceeds
// kMaxSelectorsSize is incomplete, and must not be used.
api::LabelSelector read_selector(const api::Box<api::meta::v1::LabelSelector>& written,
                                 const std::vector<std::string>& match_keys,
                                 const std::vector<std::string>& mismatch_keys, const api::Labels& labels);

}  // namespace coxswain::scheduler
