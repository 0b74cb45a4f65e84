// Adds the values that a new pod has for its matchLabelKeys and mismatchLabelKeys to the label selectors of
// its affinities and spread constraints. So later changes of its labels do not affect these selectors. Pure.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::registry {

// A second call changes nothing.
void merge_label_keys(json::Value& pod);

}  // namespace coxswain::registry
