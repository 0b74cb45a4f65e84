// Decodes the files MEMBER, STARTS and LIFE. An accepted file must still be accepted after it was written
// again.
#include <cstddef>
#include <cstdint>

#include "libs/common/base/check.h"
#include "libs/store/membership/identity.h"
#include "libs/store/membership/starts.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::store;  // NOLINT
  if (size > 60'000) return 0;      // a checksum could take the file over its size limit
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto read = decode_identity(text); read.ok())
    COX_CHECK(decode_identity(encode_identity(*read)).ok());
  if (const auto read = decode_starts(text); read.ok()) COX_CHECK(decode_starts(encode_starts(*read)).ok());
  if (const auto read = decode_life(text); read.ok()) COX_CHECK(decode_life(encode_life(*read)).ok());
  return 0;
}
