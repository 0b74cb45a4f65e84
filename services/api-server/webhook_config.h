// Reads a webhook's kubeconfig from the file that a flag names.
#pragma once

#include <string>

#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/http/client.h"

namespace coxswain::apiserver {

inline Result<http::ClientOptions> read_webhook_config(const std::string& flag, const std::string& path) {
  const Result<kubeconfig::Config> config = kubeconfig::load(path);
  if (!config.ok()) return make_error(config.error().code, flag + ": " + config.error().message);
  return http::ClientOptions{.base_url = config->server,
                             .ca_pem = config->ca_pem,
                             .certificate_pem = config->certificate_pem,
                             .key_pem = config->key_pem,
                             .bearer_token = config->token,
                             .insecure_skip_verify = config->insecure_skip_verify};
}

}  // namespace coxswain::apiserver
