// Decides which CertificateSigningRequests of nodes are approved without an administrator (decision 0031).
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/pki/signer.h"

namespace coxswain::controllers {

struct AskedCertificate {
  std::string user;  // the requester
  std::vector<std::string> groups;
  std::string signer;
  std::vector<std::string> usages;
  pki::RequestedNames names;
  std::vector<std::string> dns_names;
};

struct Approval {
  // The subresource of certificatesigningrequests on which the user needs `create` permission, as in
  // Kubernetes.
  std::string right;
  // The name of the joining node, which must be unused. It is empty if an existing node requests a
  // certificate for itself.
  std::string new_node;
  bool operator==(const Approval&) const = default;
};

// Returns nullopt if an administrator must decide.
std::optional<Approval> plan_approval(const AskedCertificate& asked);

// Returns the name of the Secret of this user's bootstrap token, or "" if the user is not a bootstrap user.
std::string token_secret_of(const std::string& user);

// Returns how many more nodes may join with a token after `node`, or nullopt if `node` may not join. `left`
// and `last_node` are the token's annotations.
std::optional<std::int64_t> nodes_left_after(const std::string& node, const std::string& left,
                                             const std::string& last_node);

}  // namespace coxswain::controllers
