// Tells the HTTP server which user's limits a request counts against.
#pragma once

#include "libs/http/payer.h"

namespace coxswain::registry {

// Returns Call::payer for a request that Registry::gate() has accepted, and otherwise the user of the client
// certificate. Only a certificate gives a higher rank than that of ordinary users, and impersonation does not
// change the rank.
http::NamedPayer payer_of_request(const http::Request& head);

struct Call;
// Like payer_of_request(), for a call whose `exchange` is set.
http::Payer payer_of_call(const Call& call);

}  // namespace coxswain::registry
