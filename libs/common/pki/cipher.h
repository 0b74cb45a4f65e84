// Authenticated encryption with AES-256-GCM, and key generation. Thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::pki {

using CipherKey = std::array<char, 32>;
inline std::string_view bytes_of(const CipherKey& key) { return {key.data(), key.size()}; }

Result<CipherKey> random_cipher_key();
// The same `secret` and `purpose` always give the same key, which reveals nothing about the secret
// (HMAC-SHA-256).
Result<CipherKey> derive_cipher_key(std::string_view secret, std::string_view purpose);

inline constexpr std::size_t kCipherOverhead = 12 + 16;  // the nonce and the tag

// Appends a random nonce, the encrypted text and the tag to `out`. `context` is not stored, but decrypt()
// needs the same one. Because nonces are random, one key should encrypt fewer than 2^32 texts.
Result<void> encrypt(const CipherKey& key, std::string_view context, std::string_view text, std::string* out);
// kCorruption: the key or the context differs, or the bytes were changed.
Result<std::string> decrypt(const CipherKey& key, std::string_view context, std::string_view bytes);

}  // namespace coxswain::pki
