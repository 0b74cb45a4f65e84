// The keys, certificates and kubeconfigs of a node that joins. Keys are generated locally and are never sent.
#pragma once

#include <string>

#include "cli/node/node.h"

namespace coxswain::cli {

// Returns the cluster's CA in PEM format, if it matches the hash in `options`. Changes nothing.
Result<std::string> find_pinned_ca(const NodeOptions& options);

// Returns the name with which the node in this folder has joined, or "" if no node has joined.
std::string joined_name(const std::string& data_dir);

// Certificates are renewed if they expire within 30 days. kEarly also renews those that are 30 days old.
enum class Renewal { kWhenDue, kEarly };

// Asks for each certificate that is missing or needs renewal, and writes the kubeconfigs. It reads the token
// only when the kubelet has no valid certificate. After an interruption it can be called again.
Result<void> ensure_node_credentials(const NodeOptions& options, const std::string& ca_pem,
                                     Renewal renewal = Renewal::kWhenDue);

}  // namespace coxswain::cli
