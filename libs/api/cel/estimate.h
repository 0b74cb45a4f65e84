// Estimates the highest cost of a checked expression, exactly as Kubernetes does. A more accurate estimate
// would refuse rules that work there, or accept rules that do not. The limits at run time do not rely on it.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "libs/api/cel/syntax.h"

namespace coxswain::api::cel {

using NodeTypes = std::unordered_map<const SyntaxNode*, TypePtr>;

// `types` has the type of each node that the checker has visited.
std::uint64_t estimate_cost(const SyntaxNode& root, const NodeTypes& types, const Environment& environment);

}  // namespace coxswain::api::cel
