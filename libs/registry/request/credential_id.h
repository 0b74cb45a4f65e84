// The extra field `credential-id` of a client with a certificate. Few requests show it to anyone, so
// Call::user lacks it, and the others do not pay for it.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Returns call.user, with that field if the certificate has identified this user.
UserInfo user_with_credential_id(const Call& call);

}  // namespace coxswain::registry
