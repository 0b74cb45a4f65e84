#include "libs/common/pki/signing_request.h"

#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <memory>

#include "libs/common/base/strings.h"
#include "libs/common/tls/certificate_list.h"

namespace coxswain::pki {
namespace {

constexpr std::size_t kMostCertificates = 32;
// Only these key types are accepted, because some others take OpenSSL 0.2 s to decode (certificate_list.h).
constexpr const char* kReadable =
    "it must be smaller than 64 KiB, and its key RSA, Ed25519, Ed448, or on the curve P-256, P-384 or P-521";

Error bad(std::string message) {
  ERR_clear_error();
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

// One PEM block. `name` is empty if no block was found.
struct Block {
  std::string name;
  std::string headers;
  std::string bytes;
};

Block next_block(BIO* bio) {
  char* name = nullptr;
  char* headers = nullptr;
  unsigned char* bytes = nullptr;
  long size = 0;
  Block block;
  if (PEM_read_bio(bio, &name, &headers, &bytes, &size) == 1) {
    block.name = name;
    block.headers = headers;
    block.bytes.assign(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  }
  OPENSSL_free(name);
  OPENSSL_free(headers);
  OPENSSL_free(bytes);
  return block;
}

using Bio = std::unique_ptr<BIO, decltype(&BIO_free)>;
Bio open(const std::string& pem) {
  return {BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
}

// Returns the bytes of the first block whose name ends with `suffix`, or no bytes.
std::string first_block(const std::string& pem, std::string_view suffix) {
  const Bio bio = open(pem);
  Block block = next_block(bio.get());
  while (!block.name.empty() && !block.name.ends_with(suffix)) block = next_block(bio.get());
  ERR_clear_error();
  return std::move(block.bytes);
}

// OpenSSL and Go skip different kinds of damaged blocks and lines, so each could find another request.
bool is_only_block(std::string_view pem, const std::string& bytes) {
  constexpr std::string_view kBegin = "-----BEGIN", kFirstLine = "-----BEGIN CERTIFICATE REQUEST-----";
  const std::size_t begin = pem.find(kBegin), end = pem.find("-----END", begin);
  if (end == pem.npos || begin != pem.rfind(kBegin) || end < begin + kFirstLine.size()) return false;
  std::string text(pem.substr(begin + kFirstLine.size(), end - begin - kFirstLine.size()));
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r' || c == ' ' || c == '\t'; });
  return text == base64_encode(bytes);
}

// Each handshake with such a key would cost a server many times as much. Go refuses it, too.
bool has_large_exponent(const EVP_PKEY* key) {
  BIGNUM* exponent = nullptr;
  const bool is_large =
      EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) == 1 && BN_num_bits(exponent) > 31;
  BN_free(exponent);
  return is_large;
}

}  // namespace

Result<void> check_signing_request(const std::string& pem) {
  const Bio bio = open(pem);
  const Block block = next_block(bio.get());
  if (block.name != "CERTIFICATE REQUEST") return bad("PEM block type must be CERTIFICATE REQUEST");
  // The signer would decrypt such a block, and so use other bytes than those that are checked here.
  if (!block.headers.empty()) return bad("no PEM block headers are permitted");
  if (!tls::asks_with_cheap_key(block.bytes))
    return bad(std::string("the certificate request cannot be read: ") + kReadable);
  if (!is_only_block(pem, block.bytes))
    return bad("there must be exactly one PEM block, with only base64 in it");
  if (!tls::has_unambiguous_names(block.bytes))
    return bad(
        "kubectl would not show all names of the certificate request; create it in strict DER, with a "
        "subject in UTF-8 without control characters, and with one standard list of extensions");
  const auto* at = reinterpret_cast<const unsigned char*>(block.bytes.data());
  const std::unique_ptr<X509_REQ, decltype(&X509_REQ_free)> request(
      d2i_X509_REQ(nullptr, &at, static_cast<long>(block.bytes.size())), X509_REQ_free);
  if (request == nullptr) return bad("the certificate request cannot be read");
  EVP_PKEY* const key = X509_REQ_get0_pubkey(request.get());
  if (key != nullptr && has_large_exponent(key))
    return bad("the public exponent of the RSA key may have at most 31 bits");
  if (key == nullptr || X509_REQ_verify(request.get(), key) != 1)
    return bad("the signature of the certificate request is wrong");
  return {};
}

Result<void> check_certificates(const std::string& pem) {
  const Bio bio = open(pem);
  std::size_t blocks = 0;
  for (Block block = next_block(bio.get()); !block.name.empty(); block = next_block(bio.get())) {
    if (block.name != "CERTIFICATE")
      return bad("only CERTIFICATE PEM blocks are allowed, found \"" + block.name + "\"");
    if (!block.headers.empty()) return bad("no PEM block headers are permitted");
    if (++blocks > kMostCertificates)
      return bad("there may be at most " + std::to_string(kMostCertificates) + " certificates");
    if (!tls::is_cheap_certificate(block.bytes))
      return bad(std::string("a certificate cannot be read: ") + kReadable);
    const auto* at = reinterpret_cast<const unsigned char*>(block.bytes.data());
    const std::unique_ptr<X509, decltype(&X509_free)> certificate(
        d2i_X509(nullptr, &at, static_cast<long>(block.bytes.size())), X509_free);
    if (certificate == nullptr) return bad("a certificate cannot be read");
  }
  if (blocks == 0) return bad("must contain at least one CERTIFICATE PEM block");
  ERR_clear_error();
  return {};
}

Result<void> check_key_of_certificate(const std::string& certificate_pem, const std::string& key_pem) {
  constexpr std::size_t kLongestKey = 5'000;  // DER bytes; an RSA key with 8,192 bits takes 4,700
  const std::string leaf = first_block(certificate_pem, "CERTIFICATE"),
                    secret = first_block(key_pem, "PRIVATE KEY");
  if (secret.empty() || secret.size() > kLongestKey || !tls::is_cheap_certificate(leaf)) return {};
  const auto* at = reinterpret_cast<const unsigned char*>(leaf.data());
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(
      d2i_X509(nullptr, &at, static_cast<long>(leaf.size())), X509_free);
  const EVP_PKEY* const wanted = certificate == nullptr ? nullptr : X509_get0_pubkey(certificate.get());
  ERR_clear_error();
  if (wanted == nullptr) return {};
  at = reinterpret_cast<const unsigned char*>(secret.data());
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      tls::is_cheap_private_key(secret) ? d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(secret.size()))
                                        : nullptr,
      EVP_PKEY_free);
  if (key == nullptr) return bad("tls: failed to parse private key");
  if (EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_get_base_id(wanted))
    return bad("tls: private key type does not match public key type");
  if (EVP_PKEY_eq(key.get(), wanted) != 1) return bad("tls: private key does not match public key");
  ERR_clear_error();
  return {};
}

}  // namespace coxswain::pki
