// How a client that knows only the hash of a server's CA gets the CA, before it sends a request (decision
// 0110).
#pragma once

#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::http {

struct ClientOptions;  // client.h

// A client that offers this entry among its protocols (ALPN) gets TlsConfig::shown_ca_pem_path as the end of
// the server's certificate chain. The first byte is the length. No server chooses this protocol.
inline constexpr std::string_view kAsksForCa =
    "\x0b"
    "coxswain-ca";

// Makes a TLS handshake that asks for the CA, and sends nothing else. Returns the last certificate of the
// server's chain in PEM, which nothing has verified if `server` skips verification. kNotFound: the server
// shows only its own certificate. The other errors are those of Client::send().
Result<std::string> ask_for_ca(const ClientOptions& server);

}  // namespace coxswain::http
