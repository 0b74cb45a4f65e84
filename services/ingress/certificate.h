// The certificate and key of a Secret, as TLS handshakes need them.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"
#include "services/ingress/table.h"

struct ssl_st;  // SSL

namespace coxswain::ingress {

// All namespaces share the thread that does the handshakes, so a key that is slow to use is refused. An error
// continues the sentence "the Secret NAME ...".
Result<CertificatePtr> read_certificate(const std::string& chain_pem, const std::string& key_pem);

struct Validity {
  std::int64_t begin_unix_ms = 0, end_unix_ms = 0;
};
Validity validity_of(const Certificate& certificate);  // of the leaf certificate

// Whether the certificate should have been renewed: it ends within 14 days, and within a sixth of its
// lifetime. Tools such as cert-manager renew earlier than that.
bool is_due_for_renewal(const Validity& validity, std::int64_t now_unix_ms);

bool show_certificate(const Certificate& certificate, ssl_st* connection);

}  // namespace coxswain::ingress
