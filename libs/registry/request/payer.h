// Tells the HTTP server who pays for a request.
#pragma once

#include "libs/http/payer.h"

namespace coxswain::registry {

// For a request that Registry::gate() has let in, this is Call::payer. For others it is the user of the
// certificate. Only a certificate gives more than the rank of a user, and impersonation does not change it.
http::NamedPayer payer_of_request(const http::Request& head);

}  // namespace coxswain::registry
