#include "libs/common/pki/token_key.h"

#include <openssl/bio.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>

namespace coxswain::pki {
namespace {

constexpr int kNumberBytes = 32;

Error failed(const char* what) { return make_error(ErrorCode::kInternal, std::string("cannot ") + what); }

EVP_PKEY* key_of(const std::shared_ptr<void>& key) { return static_cast<EVP_PKEY*>(key.get()); }

template <typename T, auto Free>
struct Freed {
  void operator()(T* object) const { Free(object); }
};
template <typename T, auto Free>
using Owned = std::unique_ptr<T, Freed<T, Free>>;
using Context = Owned<EVP_MD_CTX, EVP_MD_CTX_free>;
using KeyContext = Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free>;
using Signature = Owned<ECDSA_SIG, ECDSA_SIG_free>;

void free_bio(BIO* bio) { BIO_free(bio); }

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string padded(const BIGNUM* number, int least_bytes = kNumberBytes) {
  const int size = std::max(least_bytes, BN_num_bytes(number));
  std::string out(static_cast<std::size_t>(size), '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(out.data()), size);
  return out;
}

// A number that cannot be read is empty.
TokenKey::Numbers public_numbers(const EVP_PKEY* key) {
  const auto read = [key](const char* name, int least_bytes) {
    BIGNUM* number = nullptr;
    if (EVP_PKEY_get_bn_param(key, name, &number) != 1) return std::string();
    return padded(Owned<BIGNUM, BN_free>(number).get(), least_bytes);
  };
  if (EVP_PKEY_is_a(key, "RSA") == 1)
    return {.modulus = read(OSSL_PKEY_PARAM_RSA_N, 0), .exponent = read(OSSL_PKEY_PARAM_RSA_E, 0)};
  return {.type = TokenKey::Type::kElliptic,
          .x = read(OSSL_PKEY_PARAM_EC_PUB_X, kNumberBytes),
          .y = read(OSSL_PKEY_PARAM_EC_PUB_Y, kNumberBytes)};
}

// Three primes (RFC 8017) are as strong as two at this size, and are found in a quarter of the time.
EVP_PKEY* generate_rsa_key() {
  const KeyContext context(EVP_PKEY_CTX_new_from_name(nullptr, "RSA", nullptr));
  EVP_PKEY* key = nullptr;
  const bool made = context && EVP_PKEY_keygen_init(context.get()) == 1 &&
                    EVP_PKEY_CTX_set_rsa_keygen_bits(context.get(), 2048) == 1 &&
                    EVP_PKEY_CTX_set_rsa_keygen_primes(context.get(), 3) == 1 &&
                    EVP_PKEY_generate(context.get(), &key) == 1;
  return made ? key : nullptr;
}

// OpenSSL looks up algorithms by name for each new context, which takes a third as long as the verification.
// So each verification copies this context.
KeyContext prepare_rsa_verifier(EVP_PKEY* key) {
  KeyContext context(EVP_PKEY_CTX_new(key, nullptr));
  if (!context || EVP_PKEY_verify_init(context.get()) != 1 ||
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PADDING) != 1 ||
      EVP_PKEY_CTX_set_signature_md(context.get(), EVP_sha256()) != 1)
    return nullptr;
  return context;
}

bool verify_rsa(const EVP_PKEY_CTX* prepared, std::string_view text, std::string_view signature) {
  static const EVP_MD* const sha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  const KeyContext context(EVP_PKEY_CTX_dup(prepared));
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  const bool good = context && EVP_Digest(text.data(), text.size(), digest, &size, sha256, nullptr) == 1 &&
                    EVP_PKEY_verify(context.get(), bytes_of(signature), signature.size(), digest, size) == 1;
  if (!good) ERR_clear_error();  // a leftover error would end the next TLS connection of this thread
  return good;
}

}  // namespace

Result<std::string> TokenKey::make_pem(Type type) {
  const Owned<EVP_PKEY, EVP_PKEY_free> key(type == Type::kRsa ? generate_rsa_key() : EVP_EC_gen("P-256"));
  const Owned<BIO, free_bio> bio(BIO_new(BIO_s_mem()));
  if (!key || !bio ||
      PEM_write_bio_PrivateKey(bio.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return failed("generate a key for tokens");
  char* text = nullptr;
  const long size = BIO_get_mem_data(bio.get(), &text);
  return std::string(text, static_cast<std::size_t>(size));
}

Result<TokenKey> TokenKey::from_pem(std::string_view pem) {
  const Owned<BIO, free_bio> bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  EVP_PKEY* key = bio ? PEM_read_bio_PrivateKey(bio.get(), nullptr, nullptr, nullptr) : nullptr;
  if (key == nullptr) return failed("read the key for tokens");
  TokenKey out(std::shared_ptr<void>(key, [](void* owned) { EVP_PKEY_free(static_cast<EVP_PKEY*>(owned)); }));
  out.numbers_ = public_numbers(key);
  COX_ASSIGN_OR_RETURN(out.public_, public_key_of(out.numbers_));
  if (out.numbers_.type == Type::kRsa) out.rsa_verifier_ = prepare_rsa_verifier(key);
  return out;
}

Result<std::string> TokenKey::sign(std::string_view text) const {
  const Context context(EVP_MD_CTX_new());
  std::size_t size = 0;
  if (!context || EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key_of(key_)) != 1 ||
      EVP_DigestSign(context.get(), nullptr, &size, bytes_of(text), text.size()) != 1)
    return failed("sign a token");
  std::string raw(size, '\0');
  if (EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(raw.data()), &size, bytes_of(text),
                     text.size()) != 1)
    return failed("sign a token");
  if (numbers_.type == Type::kRsa) return raw;
  const unsigned char* at = bytes_of(raw);
  const Signature signature(d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size)));
  if (!signature) return failed("sign a token");
  return padded(ECDSA_SIG_get0_r(signature.get())) + padded(ECDSA_SIG_get0_s(signature.get()));
}

bool TokenKey::has_signed(std::string_view text, std::string_view signature) const {
  if (rsa_verifier_ != nullptr)
    return verify_rsa(static_cast<const EVP_PKEY_CTX*>(rsa_verifier_.get()), text, signature);
  return public_.has_signed(algorithm_of(numbers_.type), text, signature);
}

Result<PublicKey> TokenKey::public_key_of(const Numbers& numbers) {
  return numbers.type == Type::kRsa ? PublicKey::rsa(numbers.modulus, numbers.exponent)
                                    : PublicKey::elliptic("P-256", numbers.x, numbers.y);
}

}  // namespace coxswain::pki
