// OpenSSL's contexts: how servers, clients and the members of a store speak TLS, in one place.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/result.h"

struct ssl_ctx_st;  // SSL_CTX
struct x509_st;     // X509

namespace coxswain::tls {

using Context = std::shared_ptr<ssl_ctx_st>;

enum class Role {
  kServer,  // TLS 1.2 or newer. Whether clients need a certificate is up to the caller.
  kClient,  // TLS 1.2 or newer, and the server must have a certificate that is trusted
  kMember,  // mutual TLS 1.3 between the members of a store
};

// The limits of peer_limits.h apply to the peer. Sessions are not resumed, unless the caller keeps them, as
// libs/http/tls_sessions.h does.
Result<Context> make_context(Role role);

// Applies the rules that all roles share to a context that a library has created, such as libcurl. It leaves
// the verification of certificates to that library. Returns false if OpenSSL fails.
bool harden(ssl_ctx_st* context);

// PEM files. The error names the file, and says what is wrong with it.
Result<void> use_certificate(ssl_ctx_st* context, const std::string& certificate_path,
                             const std::string& key_path);
Result<void> trust(ssl_ctx_st* context, const std::string& ca_path);

// Returns and clears this thread's last OpenSSL error.
std::string openssl_error(const char* unknown = "unknown error");

// The common names (NID_commonName) or organizations (NID_organizationName) of the subject of a certificate.
std::vector<std::string> subject_names(const x509_st* certificate, int nid);

}  // namespace coxswain::tls
