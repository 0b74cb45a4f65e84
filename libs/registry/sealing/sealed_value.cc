#include "libs/registry/sealing/sealed_value.h"

#include "libs/common/base/wire.h"

namespace coxswain::registry::sealing {
namespace {

constexpr std::string_view kSealedMark = "sealed:v1:";
constexpr std::size_t kSealedHeaderBytes = kSealedMark.size() + 8 + 8;

std::string context_of(std::string_view value, std::string_view store_key) {
  return std::string(value.substr(0, kSealedHeaderBytes)).append(store_key);
}

}  // namespace

std::optional<KeyNumber> key_number_of(std::string_view value) {
  if (value.size() < kSealedHeaderBytes || !value.starts_with(kSealedMark)) return std::nullopt;
  return get_big64(value.substr(kSealedMark.size()));
}

Result<std::string> seal_value(KeyNumber number, const pki::CipherKey& data_key, std::string_view store_key,
                               std::string_view bytes, std::size_t splice_at) {
  if (splice_at != store::kNoSplice && splice_at > bytes.size())
    return make_error(ErrorCode::kInvalidArgument,
                      "splice position outside of the value of " + std::string(store_key));
  std::string value;
  value.reserve(kSealedHeaderBytes + bytes.size() + pki::kCipherOverhead);
  value = kSealedMark;
  put_big64(&value, number);
  put_big64(&value, splice_at);
  COX_RETURN_IF_ERROR(pki::encrypt(data_key, context_of(value, store_key), bytes, &value));
  return value;
}

Result<PlainValue> open_value(const pki::CipherKey& data_key, std::string_view store_key,
                              std::string_view value) {
  if (!key_number_of(value)) return make_error(ErrorCode::kCorruption, "its format is unknown");
  PlainValue plain;
  COX_ASSIGN_OR_RETURN(
      plain.bytes, pki::decrypt(data_key, context_of(value, store_key), value.substr(kSealedHeaderBytes)));
  plain.splice_at = get_big64(value.substr(kSealedMark.size() + 8));
  if (plain.splice_at != store::kNoSplice && plain.splice_at > plain.bytes.size())
    return make_error(ErrorCode::kCorruption, "the revision offset is beyond the end of the decrypted value");
  return plain;
}

// Only names come before the resourceVersion (documents/stored_object.cc), so the first match is the right
// one.
PlainValue without_revision(const store::Entry& entry) {
  const std::string member = "\"resourceVersion\":\"", digits = std::to_string(entry.mod_revision);
  PlainValue plain{std::string(entry.value)};
  const std::size_t at = plain.bytes.find(member + digits + "\"");
  if (at == std::string::npos) return plain;
  plain.splice_at = at + member.size();
  plain.bytes.erase(plain.splice_at, digits.size());
  return plain;
}

}  // namespace coxswain::registry::sealing
