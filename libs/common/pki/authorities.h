// The certificate authorities of a cluster: one for each role of a certificate (decision 0068).
//
// Two files define them all. ca.crt is the certificate of the serving CA. ca.key has its key, followed by the
// certificate and the key of each other CA. If ca.crt comes from an earlier release or from an administrator,
// that one CA has all roles.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/pki/pki.h"

namespace coxswain::pki {

struct Authorities {
  KeyPair serving;      // for api-servers and kubelets as servers; always ca.crt and ca.key
  KeyPair client;       // for the clients of api-servers and kubelets
  KeyPair peer;         // for the members of the store
  KeyPair front_proxy;  // for api-servers as clients of the servers of APIServices
};

// Creates ca.crt and ca.key if the existing folder has no ca.crt. If the CAs are separate, it unpacks ca.key
// into {client,peer,front-proxy}-ca.{crt,key}, and into signing.key, which is ca.key with only the serving CA
// and the client CA. Not thread-safe per directory.
Result<Authorities> ensure_authorities(const std::string& dir, std::int64_t now_unix_ms);

// Whether this is only the serving CA of a cluster with separate CAs, and so cannot verify clients.
bool is_serving_ca(const std::string& certificate_pem);

struct PemPair {
  std::string certificate;
  std::string key;
};

// Takes the content of ca.crt, and of ca.key or signing.key. Returns the CA for client certificates.
// kInvalidArgument: the files are only a part of what signing needs.
Result<PemPair> client_ca_of(const PemPair& ca);

// A new self-signed CA, valid for ten years.
Result<PemPair> make_ca(const std::string& common_name, std::int64_t now_unix_ms);

}  // namespace coxswain::pki
