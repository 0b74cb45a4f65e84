// The versions of HTTP that a server or a client offers in the TLS handshake (ALPN). Without TLS, both speak
// HTTP/1.1.
#pragma once

namespace coxswain::http {

enum class Protocols { kHttp1, kHttp1AndHttp2 };

}  // namespace coxswain::http
