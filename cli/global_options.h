// The flags that all commands with a server share. program.cc has their names and explanations.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace coxswain::cli {

struct GlobalOptions {
  std::string kubeconfig;       // --kubeconfig; "": $KUBECONFIG, then ~/.kube/config
  std::string context;          // --context; "": the file's current one
  std::string ns;               // -n
  bool all_namespaces = false;  // -A

  // These replace settings of the kubeconfig.
  std::string cluster, server, tls_server_name, certificate_authority;
  bool insecure = false;
  std::string user, token, client_certificate, client_key, username, password;
  std::string as, as_uid;
  std::vector<std::string> as_groups, as_extras;

  std::string kuberc, confirm_context, request_timeout, cache_dir, log_flush_frequency, vmodule;
  std::int64_t verbosity = 0;
  bool warnings_as_errors = false, match_server_version = false, disable_compression = false;

  bool operator==(const GlobalOptions&) const = default;
};

}  // namespace coxswain::cli
