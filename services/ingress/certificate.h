// The certificate and key of a Secret, as TLS handshakes need them.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/pki/validity.h"
#include "services/ingress/table.h"

struct ssl_st;  // SSL

namespace coxswain::ingress {

// All namespaces share the thread that does the handshakes, so a key that is slow to use is refused. An error
// continues the sentence "the Secret NAME ...".
Result<CertificatePtr> read_certificate(const std::string& chain_pem, const std::string& key_pem);

pki::Validity validity_of(const Certificate& certificate);  // of the leaf certificate

bool show_certificate(const Certificate& certificate, ssl_st* connection);

}  // namespace coxswain::ingress
