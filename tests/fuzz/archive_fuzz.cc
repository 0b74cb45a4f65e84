// The readers of the history must survive any file. The input is read as a segment and as a row of notes. It
// is also used as the index and the values of a block with correct checksums, which a fuzzer could not guess.
#include <cstddef>
#include <cstdint>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/store/archive/archive.h"
#include "libs/store/archive/notes.h"
#include "libs/store/env/fault_env.h"

namespace {

using namespace coxswain::store;           // NOLINT
using namespace coxswain::store::archive;  // NOLINT

std::string_view owner_of(std::string_view key, std::string_view) { return key.substr(0, 3); }

// Returns a zstd frame with one uncompressed block of less than 256 bytes.
std::string frame_of(std::string_view bytes) {
  bytes = bytes.substr(0, 255);
  const std::size_t header = bytes.size() << 3 | 1;
  return std::string("\x28\xb5\x2f\xfd\x20") + static_cast<char>(bytes.size()) + static_cast<char>(header) +
         static_cast<char>(header >> 8) + '\0' + std::string(bytes);
}

void check_block(std::string_view input) {
  const std::size_t half = input.empty() ? 0 : static_cast<unsigned char>(input[0]) % input.size();
  const std::string index = frame_of(input.substr(input.empty() ? 0 : 1, half)),
                    values = frame_of(input.substr(half));
  const Block block{10, 1000, 5000, {}, index, values, coxswain::crc32c(index), coxswain::crc32c(values)};
  const auto changes = read_block(block, {});
  if (!changes.ok()) return;
  const std::string again = encode_block(10, 1000, 5000, *changes).value();
  const Block copy = split_blocks(again, 10).at(0);
  COX_CHECK(encode_block(10, 1000, 5000, read_block(copy, {}).value()).value() == again);
  SummaryBuilder builder(10, owner_of);
  COX_CHECK(builder.add(copy).ok());
  const std::string end = builder.encode_end(1000);
  for (const Change& change : *changes)
    COX_CHECK(may_have(read_end(end)->filter, {.prefix = std::string(change.key()), .is_key = true}));
}

void check_file(std::string_view input) {
  FaultEnv env(1);
  env.replace_files({{"/h/00000000000000000001.seg", std::string(input)}});
  Archive archive({.dir = "/h", .env = &env, .owner_of = owner_of});
  COX_CHECK(archive.load().ok());
  const auto count = [&archive] {
    Coverage coverage;
    int changes = 0;
    COX_CHECK(archive
                  .scan(
                      {.upto = archive.last()}, [&](Change&) { return ++changes > 0; }, coverage)
                  .ok());
    return changes;
  };
  const int before = count();
  const Edit erase{[](std::string_view) { return true; },
                   [](const EntryPtr& entry) { return with_value(*entry, ""); }};
  COX_CHECK(archive.edit_next(0, erase).ok() && archive.load().ok() && count() <= before);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  check_block(input);
  check_file(input);
  for (const Note& note : decode_notes(input)) COX_CHECK(!note.author.empty());
  return 0;
}
