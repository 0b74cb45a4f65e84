// Which CertificateSigningRequests of nodes are approved without an administrator (decision 0031). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/pki/signer.h"

namespace coxswain::controllers {

struct AskedCertificate {
  std::string user;  // who asks
  std::vector<std::string> groups;
  std::string signer;
  std::vector<std::string> usages;
  pki::RequestedNames names;
  std::vector<std::string> dns_names;
};

struct Approval {
  // The user must be allowed to create this subresource of certificatesigningrequests, as in Kubernetes.
  std::string right;
  // The name of a new node, which must be free. Empty: a node asks for a certificate of its own.
  std::string new_node;
  bool operator==(const Approval&) const = default;
};

// nullopt: an administrator decides.
std::optional<Approval> plan_approval(const AskedCertificate& asked);

}  // namespace coxswain::controllers
