// What a client checks in the certificate of a server.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/pki/validity.h"

namespace coxswain::pki {

struct ServerCertificate {
  Validity validity;
  std::string issuer;  // its common name, or ""
  std::vector<std::string> dns_names;
};

// Reads the first certificate in `pem`, which may be hostile. Returns nothing if there is none in 64 KiB, or
// if its key would be costly to decode (tls/certificate_list.h).
std::optional<ServerCertificate> read_server_certificate(std::string_view pem);

}  // namespace coxswain::pki
