// A value as it is stored when it is sealed (decision 0034):
//
//   "sealed:v1:"   8 bytes: the number of the data key   8 bytes: the offset of the revision   nonce, text,
//   tag
//
// The tag also covers the header and the key in the store, so a value cannot be moved to another name. The
// store cannot put the revision into an encrypted text, so the revision is inserted when the value is
// decrypted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/pki/cipher.h"
#include "libs/store/store.h"

namespace coxswain::registry::sealing {

using KeyNumber = std::uint64_t;  // identifies a data key; numbers start at 1

// The fields have the same meaning as in store::Op.
struct PlainValue {
  std::string bytes;  // the value without its revision
  std::size_t splice_at = store::kNoSplice;
};

// Also true for formats of later releases, which cannot be opened, and for a value whose first word is
// damaged, which must not be served as an object. No plain value has a zero byte.
inline bool is_sealed(std::string_view value) {
  constexpr std::string_view kWord = "sealed:", kAfterWord("v1:\0", 4);
  return value.starts_with(kWord) ||
         (value.size() > kWord.size() && value.substr(kWord.size()).starts_with(kAfterWord));
}
// Returns nullopt if the value is not sealed in a format that this release knows.
std::optional<KeyNumber> key_number_of(std::string_view value);

Result<std::string> seal_value(KeyNumber number, const pki::CipherKey& data_key, std::string_view store_key,
                               std::string_view bytes, std::size_t splice_at);
// Returns kCorruption if the value was altered, or belongs to another data key or another key of the store.
Result<PlainValue> open_value(const pki::CipherKey& data_key, std::string_view store_key,
                              std::string_view value);

// Returns the value of an unencrypted entry, without the revision that the store inserted.
PlainValue without_revision(const store::Entry& entry);

}  // namespace coxswain::registry::sealing
