// Validates the certificates and certificate requests that users send. The messages match Kubernetes, except
// for those that Kubernetes takes from a library.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain::pki {

// A request in PEM, with a valid signature.
Result<void> check_signing_request(const std::string& pem);
// One certificate in PEM, or several.
Result<void> check_certificates(const std::string& pem);
// Whether the first private key belongs to the first certificate, both in PEM. It also succeeds if there is
// no key, or if the certificate is damaged or expensive to read.
Result<void> check_key_of_certificate(const std::string& certificate_pem, const std::string& key_pem);

}  // namespace coxswain::pki
