// Tells which certificate a client has used, because several certificates can have the same name.
#pragma once

#include <array>

#include "libs/http/server.h"

namespace coxswain::http {

// The SHA-256 of a verified client certificate in DER. It is computed once for each full handshake.
using CertificateDigest = std::array<char, 32>;

// Returns null if the client has no certificate, or if `exchange` does not come directly from a server.
const CertificateDigest* certificate_digest(const Exchange& exchange);

}  // namespace coxswain::http
