// Limits what the other side of a TLS connection can make OpenSSL do. OpenSSL itself has few such limits:
// without these, a few kilobytes from an unauthenticated client cost seconds of CPU time.
#pragma once

struct ssl_ctx_st;  // SSL_CTX

namespace coxswain::tls {

// For all connections that are made with `context` from now on, of a server or of a client:
//  - The first messages of a client have 8 KiB at most, without long lists of algorithms.
//  - Certificates are read only if that is cheap: see certificate_list.h.
//  - Until the handshake is done, the other side may send 32 KiB.
//  - It may send 64 records that carry no data, such as new keys. Then the connection ends.
//  - With TLS 1.2, the connection also ends when the other side begins another handshake.
// Returns false if there is no memory.
bool limit_peers(ssl_ctx_st* context);

}  // namespace coxswain::tls
