#include "libs/common/pki/token_key.h"

#include <openssl/bio.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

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
using Signature = Owned<ECDSA_SIG, ECDSA_SIG_free>;

void free_bio(BIO* bio) { BIO_free(bio); }

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string padded(const BIGNUM* number) {
  std::string out(kNumberBytes, '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(out.data()), kNumberBytes);
  return out;
}

}  // namespace

Result<std::string> TokenKey::make_pem() {
  const Owned<EVP_PKEY, EVP_PKEY_free> key(EVP_EC_gen("P-256"));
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
  COX_ASSIGN_OR_RETURN(const Point point, out.public_point());
  COX_ASSIGN_OR_RETURN(out.public_, PublicKey::elliptic("P-256", point.x, point.y));
  return out;
}

Result<std::string> TokenKey::sign(std::string_view text) const {
  const Context context(EVP_MD_CTX_new());
  std::size_t size = 0;
  if (!context || EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key_of(key_)) != 1 ||
      EVP_DigestSign(context.get(), nullptr, &size, bytes_of(text), text.size()) != 1)
    return failed("sign a token");
  std::string der(size, '\0');
  if (EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(der.data()), &size, bytes_of(text),
                     text.size()) != 1)
    return failed("sign a token");
  const unsigned char* at = bytes_of(der);
  const Signature signature(d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size)));
  if (!signature) return failed("sign a token");
  return padded(ECDSA_SIG_get0_r(signature.get())) + padded(ECDSA_SIG_get0_s(signature.get()));
}

bool TokenKey::has_signed(std::string_view text, std::string_view signature) const {
  return public_.has_signed("ES256", text, signature);
}

Result<TokenKey::Point> TokenKey::public_point() const {
  BIGNUM *x = nullptr, *y = nullptr;
  const bool found = EVP_PKEY_get_bn_param(key_of(key_), OSSL_PKEY_PARAM_EC_PUB_X, &x) == 1 &&
                     EVP_PKEY_get_bn_param(key_of(key_), OSSL_PKEY_PARAM_EC_PUB_Y, &y) == 1;
  Point out;
  if (found) out = {padded(x), padded(y)};
  BN_free(x);
  BN_free(y);
  if (!found) return failed("read the public key for tokens");
  return out;
}

}  // namespace coxswain::pki
