// The settings that only the api-server needs for its port, in addition to ServerOptions.
#pragma once

#include <functional>

#include "libs/http/payer.h"
#include "libs/http/proxy_protocol.h"

namespace coxswain::http {

struct FrontOptions {
  PayerOf payer_of;  // may be empty
  Protocols protocols = Protocols::kHttp1;
  // Connections from these addresses must begin with a PROXY header. The address in it then counts as the
  // client's, for Request::remote_address and for all limits. This needs TLS.
  ProxySources proxy_sources{};
  // Adds headers to the errors that ServerOptions::on_own_error reports. May be empty.
  std::function<void(Headers&)> label_own_error{};
};

Result<std::unique_ptr<Server>> serve_front(const ServerOptions& options, Handler handler, Gate gate,
                                            FrontOptions front);

}  // namespace coxswain::http
