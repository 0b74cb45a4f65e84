// Decides from the kubeconfig and the flags which server coxctl asks, and as which user. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/connection/config_files.h"
#include "cli/connection/protection.h"
#include "cli/global_options.h"

namespace coxswain::cli {

// A certificate or a key: its text, or else the file that has it.
struct PemSource {
  std::string pem, path;
  bool empty() const { return pem.empty() && path.empty(); }
};

// A program that prints credentials: `exec` in the kubeconfig.
struct CredentialPlugin {
  std::string api_version;
  std::vector<std::string> command;      // the program and its arguments
  std::vector<std::string> environment;  // NAME=VALUE
  std::string interactive_mode;          // Never, IfAvailable or Always
  std::string install_hint;
  json::Value cluster;  // what the plugin learns about the cluster; null unless it has asked for that
};

struct Endpoint {
  std::string context, user;
  std::string ns;  // the namespace of the context, which may be empty
  Protection protection = Protection::kNone;

  std::string server, tls_server_name, proxy_url;
  bool insecure = false;
  PemSource ca, certificate, key;
  std::string token, token_file;
  std::string basic;  // NAME:PASSWORD
  std::optional<CredentialPlugin> plugin;
  std::vector<std::pair<std::string, std::string>> impersonation;  // headers
};

Result<Endpoint> choose_endpoint(const ConfigFiles& config, const GlobalOptions& flags);

// The kubeconfig of a pod, for its ServiceAccount. `folder` has the files ca.crt and token.
ConfigFile config_of_pod(const std::string& server, const std::string& folder, const std::string& ns);

struct UrlParts {
  std::string scheme, host, port;  // an IPv6 host has no brackets
  std::string authority;           // HOST or HOST:PORT, as it was written
  std::string path;                // "" or a prefix for all requests, such as /k8s/clusters/c-1
};
Result<UrlParts> split_url(const std::string& url);

// Whether the server is reached without the proxy of the environment. `no_proxy` is the value of NO_PROXY:
// domains, addresses and ranges with commas between them. Loopback addresses never use that proxy.
bool bypasses_proxy(const UrlParts& server, const std::string& no_proxy);

// "5" means seconds, and "0" no limit.
Result<std::int64_t> parse_request_timeout_ms(const std::string& text);

}  // namespace coxswain::cli
