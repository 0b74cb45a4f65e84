// The decoder must terminate on any input, and every accepted object must survive a JSON round trip.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <sstream>

#include "libs/api/protobuf/encode.h"
#include "libs/api/protobuf/protobuf.h"
#include "libs/common/base/check.h"

namespace {

std::string field(int number, const std::string& bytes) {
  std::string out(1, static_cast<char>(number << 3 | 2));
  std::size_t size = bytes.size();
  for (; size >= 128; size >>= 7) out += static_cast<char>((size & 127) | 128);
  return out + static_cast<char>(size) + bytes;
}

// Expands an input of the form `API_VERSION KIND FIELD`, line feed, PART into a body of more than 64 KiB.
// PART is repeated in field number FIELD of the object, or in the object itself if FIELD is 0. "######" in
// PART is replaced by a counter of the same length. Any other input is used unchanged. (grow.h does this for
// text, but its markers are ordinary bytes in a protobuf body.)
std::string grow(const std::string& input) {
  constexpr std::size_t kBytes = 70 * 1024;
  constexpr std::string_view kNumber = "######";
  const std::size_t end = std::min(input.find('\n'), input.size());
  std::istringstream line(input.substr(0, end));
  std::string api_version;
  std::string kind;
  int number = -1;
  if (!(line >> api_version >> kind >> number) || number < 0 || number > 15 || end + 1 >= input.size())
    return input;
  const std::string part = input.substr(end + 1);
  const std::size_t mark = part.find(kNumber);
  std::string object;
  for (std::size_t i = 100'000; object.size() < kBytes; ++i) {
    object += part;
    if (mark != std::string::npos)
      object.replace(object.size() - part.size() + mark, kNumber.size(), std::to_string(i));
  }
  if (number != 0) object = field(number, object);
  return std::string("k8s\0", 4) + field(1, field(1, api_version) + field(2, kind)) + field(2, object);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes = grow(std::string(reinterpret_cast<const char*>(data), size));
  (void)coxswain::api::protobuf::Encoder("v1", "Pod").object(bytes);  // any text must be safe to encode
  const auto decoded = coxswain::api::protobuf::decode(bytes);
  if (!decoded.ok()) return 0;
  coxswain::json::ParseOptions options;
  options.max_depth = 256;  // each message adds at most two JSON levels: a list and an object
  COX_CHECK(coxswain::json::parse(coxswain::json::write(decoded->value), options).ok());
  (void)coxswain::api::protobuf::Encoder(decoded->api_version, decoded->kind)
      .object(coxswain::json::write(decoded->value));
  return 0;
}
