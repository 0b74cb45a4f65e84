// The flags for authentication, authorization and admission.
#pragma once

#include <string>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "libs/registry/registry.h"

namespace coxswain::apiserver {

struct AccessOptions {
  std::string token_file, authentication_config;
  struct Oidc {
    std::string issuer_url, client_id, ca_file, username_claim = "sub", username_prefix, groups_claim,
                                                groups_prefix;
    std::vector<std::string> required_claims;
    bool operator==(const Oidc&) const = default;
  } oidc;
  std::string mode = "Node,RBAC";
  std::string webhook_config, webhook_version = "v1beta1", allowed_ttl = "5m", refused_ttl = "30s";
  bool extends_pod_tokens = true;
  std::vector<std::string> token_issuers;
  std::vector<std::string> admission_plugins;
};

void add_access_options(CommandLine& line, AccessOptions& options);
Result<void> configure_access(const AccessOptions& options, registry::Options& out);

}  // namespace coxswain::apiserver
