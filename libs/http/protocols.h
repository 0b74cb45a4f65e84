// The versions of HTTP that a server offers in the TLS handshake (ALPN). Without TLS, it speaks HTTP/1.1.
#pragma once

namespace coxswain::http {

enum class Protocols { kHttp1, kHttp1AndHttp2 };

}  // namespace coxswain::http
