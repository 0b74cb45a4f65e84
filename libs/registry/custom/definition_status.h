// Decides the status of CustomResourceDefinitions: which names each one gets, and whether it is served. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

inline constexpr std::string_view kCleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io";
inline constexpr std::string_view kApprovalAnnotation = "api-approved.kubernetes.io";

// The groups of the Kubernetes project need an annotation that says where they were approved.
struct Approval {
  enum class State { kNotNeeded, kMissing, kInvalid, kBypassed, kApproved };
  State state = State::kNotNeeded;
  std::string message;
};
Approval approval_of(const json::Value& definition);

bool is_established(const json::Value& definition);

// Whether the conversion webhook has a caBundle without a certificate, such as a placeholder.
bool has_invalid_ca_bundle(const json::Value& definition);

// Whether Coxswain has built-in kinds in this group. Definitions cannot add kinds to such a group.
bool is_built_in_group(std::string_view group);

// The parts of a definition that the functions of this file read: all but the schemas and most metadata.
json::Value summary_of(const json::Value& definition);

// Returns the status that each definition should have, in the same order. `definitions` must be sorted oldest
// first: if several ask for a name that is still free, the first one gets it.
std::vector<json::Value> plan_statuses(const std::vector<const json::Value*>& definitions,
                                       std::int64_t now_unix_ms);

// Sets the condition Terminating in `status`.
void set_terminating(json::Value& status, std::string_view reason, std::string_view message,
                     std::int64_t now_unix_ms);

}  // namespace coxswain::registry
