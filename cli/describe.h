// The text that `coxctl describe` prints. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/discovery.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// The whole object, with its status first. Secrets stay hidden: only the sizes of their values are shown, and
// the annotation last-applied-configuration, which contains the data, too, is left out.
std::string describe_object(const ServedKind& kind, const json::Value& object, std::int64_t now_unix_ms);

// The pods that run on a node, and the sum of their requests and limits, as in `kubectl describe node`.
std::string describe_node_pods(const json::Value& node, const std::vector<json::Value>& pods,
                               std::int64_t now_unix_ms);

// A table of events, the oldest first.
std::string describe_events(std::vector<json::Value> events, std::int64_t now_unix_ms);

}  // namespace coxswain::cli
