// A client that picks up a renewed certificate. Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "libs/http/async_client.h"

namespace coxswain::client {

using MakeClient = std::function<Result<std::shared_ptr<http::AsyncClient>>()>;

// Calls `make` now, again each time that the kubeconfig has changed, and once a day, because the kubeconfig
// may name certificates in files of their own. Fails if the first call of `make` fails. After a later
// failure, the previous client stays in use.
Result<std::shared_ptr<http::AsyncClient>> make_renewing_client(const std::string& kubeconfig_path,
                                                                MakeClient make);

}  // namespace coxswain::client
