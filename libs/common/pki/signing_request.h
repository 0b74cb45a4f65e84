// Validates the certificates and certificate requests that users send. The messages are those of Kubernetes,
// as far as they do not come from its library.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain::pki {

// A request in PEM, with a valid signature.
Result<void> check_signing_request(const std::string& pem);
// One certificate in PEM, or several.
Result<void> check_certificates(const std::string& pem);

}  // namespace coxswain::pki
