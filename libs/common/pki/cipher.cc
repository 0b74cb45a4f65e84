#include "libs/common/pki/cipher.h"

#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <sys/random.h>

#include <climits>

#include "libs/common/pki/openssl_parts.h"

namespace coxswain::pki {
namespace {

constexpr int kGcmNonceBytes = 12, kGcmTagBytes = 16;

using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, Freer<EVP_CIPHER_CTX_free>>;

const unsigned char* as_octets(const char* bytes) { return reinterpret_cast<const unsigned char*>(bytes); }
unsigned char* as_octets(char* bytes) { return reinterpret_cast<unsigned char*>(bytes); }

// Encrypts or decrypts `in` to `out`. The caller deals with the tag. Returns null on failure.
EVP_CIPHER_CTX* run_gcm(bool encrypts, const CipherKey& key, const char* nonce, std::string_view context,
                        std::string_view in, char* out) {
  // Looking up the cipher and creating its context take longer than encrypting a Secret.
  static const EVP_CIPHER* const cipher = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
  thread_local CipherContext state;
  const bool is_new = state == nullptr;
  if (is_new) state.reset(EVP_CIPHER_CTX_new());
  const auto feed = [](std::string_view bytes, unsigned char* to) {
    int written = 0;
    return bytes.empty() ||
           (bytes.size() <= INT_MAX && EVP_CipherUpdate(state.get(), to, &written, as_octets(bytes.data()),
                                                        static_cast<int>(bytes.size())) == 1);
  };
  const bool done = cipher != nullptr && state != nullptr &&
                    EVP_CipherInit_ex2(state.get(), is_new ? cipher : nullptr, as_octets(key.data()),
                                       as_octets(nonce), encrypts, nullptr) == 1 &&
                    feed(context, nullptr) && feed(in, as_octets(out));
  if (!done) state.reset();
  return state.get();
}

// Each nonce comes from the kernel. A buffer or a generator in this process would repeat its nonces when a
// snapshot of a virtual machine is restored, whereas Linux reseeds if the hypervisor reports that.
bool take_nonce(char* out) { return ::getrandom(out, kGcmNonceBytes, 0) == kGcmNonceBytes; }

bool finish_gcm(EVP_CIPHER_CTX* state) {
  unsigned char nothing[EVP_MAX_BLOCK_LENGTH];
  int written = 0;
  return EVP_CipherFinal_ex(state, nothing, &written) == 1;
}

}  // namespace

Result<CipherKey> random_cipher_key() {
  CipherKey key;
  if (RAND_priv_bytes(as_octets(key.data()), static_cast<int>(key.size())) != 1)
    return openssl_failed("cannot generate a key");
  return key;
}

Result<CipherKey> derive_cipher_key(std::string_view secret, std::string_view purpose) {
  CipherKey key;
  if (HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()), as_octets(purpose.data()),
           purpose.size(), as_octets(key.data()), nullptr) == nullptr)
    return openssl_failed("cannot derive a key");
  return key;
}

Result<void> encrypt(const CipherKey& key, std::string_view context, std::string_view text,
                     std::string* out) {
  const std::size_t start = out->size();
  out->resize(start + text.size() + kCipherOverhead);
  char* const nonce = out->data() + start;
  char* const body = nonce + kGcmNonceBytes;
  if (!take_nonce(nonce))
    return make_error(ErrorCode::kInternal, "cannot generate a nonce: getrandom failed");
  EVP_CIPHER_CTX* const state = run_gcm(true, key, nonce, context, text, body);
  if (state == nullptr || !finish_gcm(state) ||
      EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_GET_TAG, kGcmTagBytes, body + text.size()) != 1)
    return openssl_failed("cannot encrypt");
  return {};
}

Result<std::string> decrypt(const CipherKey& key, std::string_view context, std::string_view bytes) {
  if (bytes.size() < kCipherOverhead)
    return make_error(ErrorCode::kCorruption, "the ciphertext is truncated");
  std::string text(bytes.size() - kCipherOverhead, '\0');
  char tag[kGcmTagBytes];
  bytes.copy(tag, sizeof tag, bytes.size() - sizeof tag);
  EVP_CIPHER_CTX* const state =
      run_gcm(false, key, bytes.data(), context, bytes.substr(kGcmNonceBytes, text.size()), text.data());
  if (state == nullptr || EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_SET_TAG, kGcmTagBytes, tag) != 1)
    return openssl_failed("cannot decrypt");
  if (finish_gcm(state)) return text;
  ERR_clear_error();  // otherwise the next TLS call on this thread would see this error
  return make_error(ErrorCode::kCorruption, "the ciphertext was changed, or was encrypted with another key");
}

}  // namespace coxswain::pki
