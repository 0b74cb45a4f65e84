// A value as it is stored when it is sealed (decision 0034):
//
//   "sealed:v1:"   8 bytes: the number of the data key   8 bytes: the place of the revision   nonce, text,
//   tag
//
// The tag also covers the header and the key in the store, so a value cannot be moved to another name. The
// store cannot put the revision into an encrypted text, so it is put in when the value is opened.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/pki/cipher.h"
#include "libs/store/store.h"

namespace coxswain::registry::sealing {

using KeyNumber = std::uint64_t;  // of a data key; the first one is 1

// As in store::Op.
struct PlainValue {
  std::string bytes;  // without the revision
  std::size_t splice_at = store::kNoSplice;
};

// Also true for formats of later releases, which cannot be opened.
inline bool is_sealed(std::string_view value) { return value.starts_with("sealed:"); }
// Returns nullopt if the value is not sealed in a format that this release knows.
std::optional<KeyNumber> key_number_of(std::string_view value);

Result<std::string> seal_value(KeyNumber number, const pki::CipherKey& data_key, std::string_view store_key,
                               std::string_view bytes, std::size_t splice_at);
// Returns kCorruption if the value was altered, or belongs to another data key or another key of the store.
Result<PlainValue> open_value(const pki::CipherKey& data_key, std::string_view store_key,
                              std::string_view value);

// An object that is stored in plain text, as it was before the store put its revision in.
PlainValue without_revision(const store::Entry& entry);

}  // namespace coxswain::registry::sealing
