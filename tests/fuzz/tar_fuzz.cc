// Fuzzes the archive that a container sends to `coxctl cp`. The reader must find the same entries however the
// bytes are divided, and no accepted name may lead out of the target. The first byte chooses the size of the
// pieces.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cli/streams/tar.h"

namespace {

using namespace coxswain;
using namespace coxswain::cli::streams;

struct TarTranscript final : TarReader::Visitor {
  Result<void> begin(const TarEntry& entry) override {
    COX_CHECK(left == 0 && entry.name.size() <= TarReader::kMostNameBytes);
    left = entry.size;
    for (const char* root : {"a", "."}) {
      for (const std::string& part : parts_below(root, entry.name).value_or(std::vector<std::string>()))
        COX_CHECK(!part.empty() && part != "." && part != ".." &&
                  part.find_first_of(std::string("/\0", 2)) == part.npos);
    }
    text += "<" + entry.name + " " + entry.link + " " + static_cast<char>(entry.type) + ">";
    return {};
  }
  Result<void> write(std::string_view content) override {
    COX_CHECK(content.size() <= left);
    left -= content.size();
    text += content;
    return {};
  }
  Result<void> end() override {
    COX_CHECK(left == 0);
    return {};
  }
  std::string text;
  std::uint64_t left = 0;
};

std::string tar_transcript(std::string_view bytes, std::size_t piece) {
  TarReader reader;
  TarTranscript seen;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    if (const auto fed = reader.feed(bytes.substr(at, piece), seen); !fed.ok())
      return seen.text + fed.error().message;
  }
  return seen.text + (reader.is_complete() ? "<end>" : "");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  std::string bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  // Almost no mutation keeps the checksum, so half of the inputs get the right one for each block with a
  // magic word.
  for (std::size_t at = 0; data[0] % 2 == 0 && at + kTarBlockBytes <= bytes.size(); at += kTarBlockBytes) {
    if (bytes.compare(at + 257, 5, "ustar") != 0) continue;
    bytes.replace(at + 148, 8, 8, ' ');
    unsigned sum = 0;
    for (std::size_t i = 0; i < kTarBlockBytes; ++i) sum += static_cast<unsigned char>(bytes[at + i]);
    for (std::size_t i = 7; i-- > 0; sum /= 8) bytes[at + 148 + i] = static_cast<char>('0' + sum % 8);
  }
  COX_CHECK(tar_transcript(bytes, size) == tar_transcript(bytes, 1u + data[0]));
  return 0;
}
