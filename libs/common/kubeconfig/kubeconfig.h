// kubeconfig files: the server, its CA and the identity of the client. Reads the same files as kubectl, and
// writes the kubeconfigs that the cluster issues.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubeconfig {

// One context, resolved: certificates as PEM text whether they were inline or in files.
struct Config {
  std::string server;  // "https://127.0.0.1:6443", no trailing slash
  std::string ns;      // the context's namespace; "" when none
  std::string context;
  std::string user;
  std::string ca_pem;
  std::string certificate_pem;
  std::string key_pem;
  std::string token;
  bool insecure_skip_verify = false;
};

// An empty `path` means $KUBECONFIG (files separated by ':'; the first that sets a value wins), or else
// ~/.kube/config. An empty `context` means current-context. Paths in a file are relative to that file.
Result<Config> load(const std::string& path = {}, const std::string& context = {});

// YAML with everything inline, for one cluster, user and context.
std::string format(const Config& config, const std::string& cluster_name);
// Written atomically with mode 0600.
Result<void> save(const std::string& path, const Config& config, const std::string& cluster_name);

}  // namespace coxswain::kubeconfig
