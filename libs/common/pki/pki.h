// The cluster's certificate authority and the certificates under it. ECDSA P-256, SHA-256.
//
// The ensure_* functions load existing files. They issue a certificate if it is missing, is damaged, expires
// within 30 days or has other names. A crash leaves the old file or the new one. Keys have mode 0600. Not
// thread-safe per directory.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::pki {

// PEM paths of a certificate (with its chain) and its private key.
struct KeyPair {
  std::string certificate_path;
  std::string key_path;
};

struct CertificateRequest {
  std::string common_name;
  std::vector<std::string> organizations;
  std::vector<std::string> dns_names;     // kInvalidArgument when one is not a DNS name
  std::vector<std::string> ip_addresses;  // kInvalidArgument when one is not an IP address
  bool server = false;                    // extended key usage serverAuth
  bool client = false;                    // clientAuth
};

// <dir>/ca.crt and <dir>/ca.key, valid for ten years. Both files are synced to disk, even if an administrator
// has copied them there.
Result<KeyPair> ensure_ca(const std::string& dir, std::int64_t now_unix_ms);
// <dir>/<name>.crt and .key, signed by `ca`, valid for a year.
Result<KeyPair> ensure_certificate(const std::string& dir, const std::string& name, const KeyPair& ca,
                                   const CertificateRequest& request, std::int64_t now_unix_ms);
// Return when the certificate in this file becomes valid, and when it expires.
Result<std::int64_t> certificate_start_unix_ms(const std::string& path);
Result<std::int64_t> certificate_end_unix_ms(const std::string& path);

}  // namespace coxswain::pki
