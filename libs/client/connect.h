// The client of the daemons of the control plane.
#pragma once

#include <memory>
#include <string>

#include "libs/client/api_client.h"

namespace coxswain::client {

// Like ApiClient::from_kubeconfig(), but the informers share a few HTTP/2 connections (decision 0061).
Result<std::shared_ptr<ApiClient>> connect_multiplexed(const std::string& kubeconfig_path,
                                                       const std::string& user_agent,
                                                       ApiClient::Options options);

}  // namespace coxswain::client
