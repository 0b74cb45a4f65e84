#include "services/ingress/certificate.h"

#include <openssl/core_names.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <ctime>
#include <vector>

#include "libs/common/pki/openssl_parts.h"
#include "libs/common/tls/certificate_list.h"

namespace coxswain::ingress {

struct Certificate {
  std::vector<pki::Certificate> chain;  // the leaf certificate comes first
  pki::Key key;
};

namespace {

Error unusable(const std::string& why) {
  ERR_clear_error();
  return make_error(ErrorCode::kInvalidArgument, why);
}

struct PemBlock {
  std::string name, der;
};

// OpenSSL's typed PEM readers are avoided: they decode every block at once, and prompt for passwords on the
// terminal.
std::vector<PemBlock> pem_blocks(const std::string& pem) {
  const pki::Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  std::vector<PemBlock> out;
  char *name = nullptr, *header = nullptr;
  unsigned char* data = nullptr;
  for (long size = 0; PEM_read_bio(bio.get(), &name, &header, &data, &size) == 1;) {
    out.push_back({name, std::string(reinterpret_cast<char*>(data), static_cast<std::size_t>(size))});
    OPENSSL_free(name);
    OPENSSL_free(header);
    OPENSSL_free(data);
  }
  ERR_clear_error();
  return out;
}

int bits_of(const EVP_PKEY* key, const char* part) {
  BIGNUM* number = nullptr;
  const int bits = EVP_PKEY_get_bn_param(key, part, &number) == 1 ? BN_num_bits(number) : 0;
  BN_clear_free(number);
  return bits;
}

// Each component of an RSA key is checked: it can be larger than the modulus suggests, which makes signing
// slow.
bool is_quick_to_use(const EVP_PKEY* key) {
  if (EVP_PKEY_is_a(key, "EC") == 1 || EVP_PKEY_is_a(key, "ED25519") == 1) return true;
  const int bits = EVP_PKEY_get_bits(key);
  if (EVP_PKEY_is_a(key, "RSA") != 1 || bits < 2048 || bits > 4096) return false;
  for (const char* half : {OSSL_PKEY_PARAM_RSA_FACTOR1, OSSL_PKEY_PARAM_RSA_FACTOR2,
                           OSSL_PKEY_PARAM_RSA_EXPONENT1, OSSL_PKEY_PARAM_RSA_EXPONENT2}) {
    if (bits_of(key, half) > bits / 2 + 64) return false;
  }
  return bits_of(key, OSSL_PKEY_PARAM_RSA_E) <= 33 && bits_of(key, OSSL_PKEY_PARAM_RSA_D) <= bits &&
         bits_of(key, OSSL_PKEY_PARAM_RSA_FACTOR3) == 0;
}

}  // namespace

Result<CertificatePtr> read_certificate(const std::string& chain_pem, const std::string& key_pem) {
  constexpr std::size_t kLongestKey = 2'500;  // DER bytes; a 4096-bit RSA key takes 2,400
  // A typical certificate has 100 to 200 ASN.1 elements, plus one for each host name.
  constexpr std::size_t kMostElements = 2'000;
  std::size_t elements = 0;
  const std::string kinds =
      ": use RSA with 2048 to 4096 bits, P-256, P-384, P-521 or Ed25519, without a password";
  auto out = std::make_shared<Certificate>();
  for (const PemBlock& block : pem_blocks(chain_pem)) {
    if (block.name != "CERTIFICATE") continue;
    if (out->chain.size() == tls::kMostCertificates)
      return unusable("has too many certificates: leave out those that clients do not need");
    if (!tls::is_cheap_certificate(block.der))
      return unusable("has a certificate that cannot be used" + kinds + ", and without relative CRL names");
    if ((elements += tls::elements_of_certificate(block.der)) > kMostElements)
      return unusable("has too many names or extensions: use a certificate with at most 1,000 hosts");
    const auto* bytes = reinterpret_cast<const unsigned char*>(block.der.data());
    out->chain.emplace_back(d2i_X509(nullptr, &bytes, static_cast<long>(block.der.size())));
    if (!out->chain.back()) return unusable("has a damaged certificate: write tls.crt again");
  }
  if (out->chain.empty()) return unusable("has no certificate: put one into tls.crt, in PEM");
  for (const PemBlock& block : pem_blocks(key_pem)) {
    if (!block.name.ends_with("PRIVATE KEY")) continue;
    const auto* bytes = reinterpret_cast<const unsigned char*>(block.der.data());
    if (block.der.size() <= kLongestKey && tls::is_cheap_private_key(block.der))
      out->key.reset(d2i_AutoPrivateKey(nullptr, &bytes, static_cast<long>(block.der.size())));
    break;
  }
  if (!out->key || !is_quick_to_use(out->key.get())) return unusable("has no key that can be used" + kinds);
  if (X509_check_private_key(out->chain[0].get(), out->key.get()) != 1)
    return unusable("has the key of another certificate: tls.key must belong to the first one in tls.crt");
  ERR_clear_error();
  return CertificatePtr(std::move(out));
}

pki::Validity validity_of(const Certificate& certificate) {
  // Clients refuse a certificate with a malformed time, so it counts as expired.
  const auto unix_ms = [](const ASN1_TIME* time) -> std::int64_t {
    std::tm parts{};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? std::int64_t{::timegm(&parts)} * 1000 : 0;
  };
  const X509* leaf = certificate.chain[0].get();
  return {unix_ms(X509_get0_notBefore(leaf)), unix_ms(X509_get0_notAfter(leaf))};
}

bool show_certificate(const Certificate& certificate, SSL* connection) {
  SSL_certs_clear(connection);  // a client may send two ClientHello messages
  if (SSL_use_cert_and_key(connection, certificate.chain[0].get(), certificate.key.get(), nullptr, 1) != 1)
    return false;
  for (std::size_t i = 1; i < certificate.chain.size(); ++i) {
    if (SSL_add1_chain_cert(connection, certificate.chain[i].get()) != 1) return false;
  }
  return true;
}

}  // namespace coxswain::ingress
