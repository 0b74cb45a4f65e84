// Decides whether a list of certificates may be read. OpenSSL decodes the key of every certificate before it
// checks who signed it. Decoding a key with a custom elliptic curve takes 0.2 s. So only keys that are cheap
// to decode may be in the list: RSA, Ed25519, Ed448, and those on the curves P-256, P-384 and P-521.
#pragma once

#include <cstddef>
#include <string_view>

namespace coxswain::tls {

// A server shows its own certificate and a few of its issuers, and so does a client. Each costs about 0.3 ms.
inline constexpr std::size_t kMostCertificates = 8;

// `message` is the whole handshake message "Certificate" of TLS 1.3 or of an earlier version.
bool may_read_certificates(std::string_view message, bool tls_1_3);

// One certificate in DER. Only the strict form is accepted, in which there is one way to write a length.
// CRL distribution points with relative names are refused, because their cost is quadratic.
bool is_cheap_certificate(std::string_view certificate);
// Like is_cheap_certificate(), for a certificate request (PKCS #10).
bool asks_with_cheap_key(std::string_view request);
// Whether OpenSSL and Go find the same subject and alternative names in a certificate request. The signer
// uses OpenSSL, but the administrator who approves the request reads it with kubectl.
bool has_unambiguous_names(std::string_view request);
// Like is_cheap_certificate(), for a private key (PKCS #8, PKCS #1 or SEC 1). OpenSSL needs a second to
// decode a large DSA key.
bool is_cheap_private_key(std::string_view key);

// An upper bound for the ASN.1 elements in a certificate. OpenSSL keeps about 100 bytes for each, even for an
// empty one.
std::size_t elements_of_certificate(std::string_view certificate);

}  // namespace coxswain::tls
