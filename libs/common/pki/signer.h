// Issues certificates for users' certificate signing requests.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/pki/pki.h"

namespace coxswain::pki {

// The names that a request asks for.
struct RequestedNames {
  std::vector<std::string> common_names;
  std::vector<std::string> organizations;
  // Which kinds of alternative names it has.
  bool dns = false, ip = false, email = false, uri = false;
};

// `pem` is a certificate request. kInvalidArgument: it cannot be read, its signature is wrong, or it has
// alternative names of other kinds.
Result<RequestedNames> requested_names(const std::string& pem);

// The usages and the validity period of a certificate.
struct Grant {
  bool server = false, client = false, digital_signature = false, key_encipherment = false;
  std::int64_t start_unix_ms = 0;
  std::int64_t end_unix_ms = 0;  // capped at the expiry of the CA
};

// A certificate in PEM with the key, the subject and the alternative names of the request. All other
// extensions that the request asks for are left out, so the result is never a CA. If `ca` has separate
// CAs (authorities.h), the client CA signs for clients, and the serving CA for servers.
Result<std::string> sign_request(const KeyPair& ca, const std::string& pem, const Grant& grant);

// Fails when the files cannot be read, or do not belong together.
Result<void> check_signer(const KeyPair& ca);

}  // namespace coxswain::pki
