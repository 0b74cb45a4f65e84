// A server's TLS context that is reloaded when its certificate, its key or a CA changes on disk. New
// connections then use the new files. Thread-safe.
#pragma once

#include <memory>

#include "libs/http/transport.h"

namespace coxswain::http {

Result<std::shared_ptr<TlsContext>> make_renewing_tls_context(const TlsConfig& config, Protocols protocols);

}  // namespace coxswain::http
