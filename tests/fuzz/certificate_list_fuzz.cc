// Reads a hostile list of certificates as a TLS server does before OpenSSL sees it. If the list is accepted,
// each key must be either cheap for OpenSSL to decode, or undecodable.
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/server_certificate.h"
#include "libs/common/tls/certificate_list.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::tls;  // NOLINT
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  may_read_certificates(text, true);
  may_read_certificates(text, false);
  is_cheap_private_key(text);
  std::string pem = "-----BEGIN CERTIFICATE-----\n";
  for (std::size_t at = 0; at < size; at += 48) pem += coxswain::base64_encode(text.substr(at, 48)) + "\n";
  const bool is_read =
      coxswain::pki::read_server_certificate(pem + "-----END CERTIFICATE-----\n").has_value();
  COX_CHECK(!is_read || is_cheap_certificate(text));
  if (!is_cheap_certificate(text)) return 0;
  const unsigned char* at = data;
  X509* const certificate = d2i_X509(nullptr, &at, static_cast<long>(size));
  if (certificate == nullptr) return 0;
  if (EVP_PKEY* const key = X509_get0_pubkey(certificate); key != nullptr && EVP_PKEY_is_a(key, "EC") == 1) {
    char curve[64] = "";
    COX_CHECK(EVP_PKEY_get_group_name(key, curve, sizeof curve, nullptr) == 1);
    const std::string_view name = curve;
    COX_CHECK(name == "prime256v1" || name == "secp384r1" || name == "secp521r1");
  }
  X509_free(certificate);
  return 0;
}
