// Protected contexts guard against accidents: which requests count as changes, and how a kubeconfig marks a
// context (decision 0088). Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::http {
struct ClientRequest;
}

namespace coxswain::cli {

enum class Protection : std::uint8_t {
  kNone,
  kConfirm,   // a change needs the name of the context
  kReadOnly,  // changes are refused
};

// `context` is an entry of a kubeconfig. A mark that this release does not know means kReadOnly.
Protection protection_of(const json::Value& context);
void set_protection(json::Value& context, Protection protection);
std::string_view protection_name(Protection protection);  // "", "protected" or "read-only"

// The reason in the Status with which coxctl refuses a change.
inline constexpr const char* kProtectedContextReason = "ProtectedContext";

// False only for requests that are known to be harmless: reads, dry runs and access reviews.
bool may_change_cluster(const http::ClientRequest& request);

}  // namespace coxswain::cli
