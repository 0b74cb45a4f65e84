// A server's TLS context that is made again when its certificate, its key or the CA of its clients is written
// again on disk: connections from then on use the new files. Thread-safe.
#pragma once

#include <memory>

#include "libs/http/transport.h"

namespace coxswain::http {

Result<std::shared_ptr<TlsContext>> make_renewing_tls_context(const TlsConfig& config, Protocols protocols);

}  // namespace coxswain::http
