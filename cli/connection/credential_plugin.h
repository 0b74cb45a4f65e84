// Runs the exec plugins of kubeconfigs. Only coxctl does that: a daemon never runs a program that a file
// names.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/connection/endpoint.h"
#include "cli/kuberc/preferences.h"

namespace coxswain::cli {

struct ClientCredentials {
  std::string token, certificate_pem, key_pem;
  std::int64_t expires_unix_ms = INT64_MAX;
};

// Reads an ExecCredential. Errors do not quote it, because it has secrets. Pure.
Result<ClientCredentials> parse_plugin_output(std::string_view output, std::string_view api_version);

// Waits without a time limit, because the plugin may wait for a person who logs in.
Result<ClientCredentials> run_credential_plugin(const CredentialPlugin& plugin, const std::string& ca_pem);

// Call this before any connection is made. By default, all plugins may run.
void restrict_credential_plugins(PluginPolicy policy);

// While a full-screen view reads the keys, a plugin must not read them, too.
void allow_interactive_login(bool is_allowed);

}  // namespace coxswain::cli
