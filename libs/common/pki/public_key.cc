#include "libs/common/pki/public_key.h"

#include <openssl/core_names.h>
#include <openssl/param_build.h>

#include "libs/common/pki/openssl_parts.h"

namespace coxswain::pki {
namespace {

using Number = std::unique_ptr<BIGNUM, Freer<BN_free>>;
using Builder = std::unique_ptr<OSSL_PARAM_BLD, Freer<OSSL_PARAM_BLD_free>>;

struct Curve {
  const char* name;
  std::string_view algorithm;
  std::size_t bytes;
};
constexpr Curve kCurves[] = {{"P-256", "ES256", 32}, {"P-384", "ES384", 48}, {"P-521", "ES512", 66}};

const unsigned char* octets(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

Number number_of(std::string_view bytes) {
  return Number(BN_bin2bn(octets(bytes), static_cast<int>(bytes.size()), nullptr));
}

Result<std::shared_ptr<void>> build_key(const char* type, const Builder& builder) {
  const std::unique_ptr<OSSL_PARAM, Freer<OSSL_PARAM_free>> parameters(
      OSSL_PARAM_BLD_to_param(builder.get()));
  const std::unique_ptr<EVP_PKEY_CTX, Freer<EVP_PKEY_CTX_free>> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1)
    return openssl_failed("cannot read a public key");
  return std::shared_ptr<void>(Key(key));
}

// Converts an ECDSA signature from a token's format (r followed by s) to DER, which OpenSSL needs. Returns ""
// on failure.
std::string ecdsa_der(std::string_view signature) {
  const std::unique_ptr<ECDSA_SIG, Freer<ECDSA_SIG_free>> numbers(ECDSA_SIG_new());
  Number r = number_of(signature.substr(0, signature.size() / 2)),
         s = number_of(signature.substr(signature.size() / 2));
  if (!numbers || !r || !s) return {};
  ECDSA_SIG_set0(numbers.get(), r.release(), s.release());
  std::string der(static_cast<std::size_t>(std::max(0, i2d_ECDSA_SIG(numbers.get(), nullptr))), '\0');
  auto* end = reinterpret_cast<unsigned char*>(der.data());
  if (!der.empty()) i2d_ECDSA_SIG(numbers.get(), &end);
  return der;
}

}  // namespace

bool is_signature_algorithm(std::string_view algorithm) {
  return algorithm.size() == 5 &&
         (algorithm.starts_with("RS") || algorithm.starts_with("PS") || algorithm.starts_with("ES")) &&
         (algorithm.ends_with("256") || algorithm.ends_with("384") || algorithm.ends_with("512"));
}

Result<PublicKey> PublicKey::rsa(std::string_view modulus, std::string_view exponent) {
  const Number n = number_of(modulus), e = number_of(exponent);
  const Builder builder(OSSL_PARAM_BLD_new());
  if (!n || !e || !builder || OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, n.get()) != 1 ||
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, e.get()) != 1)
    return openssl_failed("cannot read an RSA key");
  if (BN_num_bits(n.get()) < 2048 || BN_num_bits(n.get()) > 8192 || BN_num_bits(e.get()) < 2 ||
      BN_num_bits(e.get()) > 32)
    return make_error(ErrorCode::kInvalidArgument,
                      "an RSA key must have 2,048 to 8,192 bits, and an exponent of 2 to 32 bits");
  PublicKey out;
  COX_ASSIGN_OR_RETURN(out.key_, build_key("RSA", builder));
  out.signature_bytes_ = static_cast<std::size_t>(BN_num_bytes(n.get()));
  return out;
}

Result<PublicKey> PublicKey::elliptic(std::string_view curve, std::string_view x, std::string_view y) {
  for (const Curve& known : kCurves) {
    if (known.name != curve || x.size() != known.bytes || y.size() != known.bytes) continue;
    const std::string point = char{POINT_CONVERSION_UNCOMPRESSED} + std::string(x).append(y);
    const Builder builder(OSSL_PARAM_BLD_new());
    if (!builder ||
        OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, known.name, 0) != 1 ||
        OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                         point.size()) != 1)
      return openssl_failed("cannot read an EC key");
    PublicKey out;
    COX_ASSIGN_OR_RETURN(out.key_, build_key("EC", builder));
    out.curve_algorithm_ = known.algorithm;
    out.signature_bytes_ = 2 * known.bytes;
    return out;
  }
  return make_error(ErrorCode::kInvalidArgument, "an EC key must be a point on P-256, P-384 or P-521");
}

bool PublicKey::has_signed(std::string_view algorithm, std::string_view text,
                           std::string_view signature) const {
  if (key_ == nullptr || !is_signature_algorithm(algorithm) || signature.size() != signature_bytes_)
    return false;
  const bool is_ecdsa = algorithm.starts_with("ES");
  if (curve_algorithm_ != (is_ecdsa ? algorithm : "")) return false;
  const std::string encoded = is_ecdsa ? ecdsa_der(signature) : std::string(signature);
  const EVP_MD* digest = algorithm.ends_with("256")   ? EVP_sha256()
                         : algorithm.ends_with("384") ? EVP_sha384()
                                                      : EVP_sha512();
  const std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* settings = nullptr;  // owned by `context`
  const bool good =
      context &&
      EVP_DigestVerifyInit(context.get(), &settings, digest, nullptr, static_cast<EVP_PKEY*>(key_.get())) ==
          1 &&
      (!algorithm.starts_with("PS") || EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) == 1) &&
      EVP_DigestVerify(context.get(), octets(encoded), encoded.size(), octets(text), text.size()) == 1;
  ERR_clear_error();  // a leftover error would end the next TLS connection of this thread
  return good;
}

}  // namespace coxswain::pki
