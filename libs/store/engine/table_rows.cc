// A table is a series of blocks, each with a trailer. Only the index says where a block begins, so after
// damage, every byte is tried. The constants must match family_options() in engine_rocksdb.cc.
#include "libs/store/engine/table_rows.h"

#include <lz4.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <cstdint>

#include "libs/common/base/wire.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kTrailerBytes = 5;
constexpr std::size_t kLargestBlock = 64u << 20;  // far more than the largest row
constexpr std::size_t kKeySuffixBytes = 8;        // the type of the row, then its sequence number
constexpr std::size_t kRowsPerRestart = 16;
constexpr char kDeletion = 0, kValue = 1;

std::string little32(std::uint64_t number) {
  std::string bytes;
  for (int shift = 0; shift < 32; shift += 8) bytes.push_back(static_cast<char>(number >> shift));
  return bytes;
}

// Returns the size of the uncompressed block of rows with which `bytes` begin, or 0. `visit` may be null.
std::size_t walk_rows(std::string_view bytes, const TableRowVisitor& visit) {
  std::string key, restarts;  // a block ends with the offsets of every 16th row, and with their number
  std::string_view rest = bytes;
  for (std::size_t row = 0; row == 0 || !rest.starts_with(little32(0)); ++row) {
    if (row % kRowsPerRestart == 0) restarts += little32(bytes.size() - rest.size());
    WireReader in(rest);
    const std::uint64_t shared = in.varint(), own = in.varint(), value_bytes = in.varint();
    rest = in.rest();
    if (shared > key.size() || own == 0 || own > rest.size() || value_bytes > rest.size() - own) return 0;
    if (shared + own <= kKeySuffixBytes) return 0;
    const std::size_t type_at = shared + own - kKeySuffixBytes;
    const char type = type_at < shared ? key[type_at] : rest[type_at - shared];
    if (type != kDeletion && type != kValue) return 0;
    key.replace(shared, std::string::npos, rest.substr(0, own));
    if (visit != nullptr)
      visit({key.data(), type_at},
            type == kValue ? std::optional(rest.substr(own, value_bytes)) : std::nullopt);
    rest.remove_prefix(own + value_bytes);
  }
  restarts += little32(restarts.size() / 4);
  return rest.starts_with(restarts) ? bytes.size() - rest.size() + restarts.size() : 0;
}

// Returns how many of `bytes` LZ4 would expand to `wanted` bytes, or 0. The library cannot tell that.
std::size_t measure_lz4(std::string_view bytes, std::size_t wanted) {
  constexpr std::size_t kShortestMatch = 4;
  std::size_t at = 0, made = 0;
  const auto next = [&]() -> std::size_t { return ++at <= bytes.size() ? bytes[at - 1] & 0xff : 0; };
  const auto length = [&](std::size_t sum) {
    for (std::size_t more = sum == 15 ? 255 : 0; more == 255; sum += more) more = next();
    return sum;
  };
  while (made < wanted && at < bytes.size()) {
    const std::size_t token = next(), literals = length(token >> 4);
    at += literals;
    made += literals;
    if (made == wanted) return at <= bytes.size() ? at : 0;
    const std::size_t low = next(), distance = low | next() << 8;
    if (distance == 0 || distance > made) return 0;
    made += length(token & 15) + kShortestMatch;
  }
  return 0;
}

bool has_trailer(std::string_view bytes, std::size_t size, bool compressed) {
  return bytes.substr(size).starts_with(block_trailer(bytes.substr(0, size), compressed));
}

// Visits the rows of the intact block with which `bytes` begin. Returns its size, or 0 if there is none.
std::size_t read_block(std::string_view bytes, const TableRowVisitor& visit) {
  if (bytes.front() == 0) {  // a block's first row has no shared key prefix
    const std::size_t size = walk_rows(bytes, nullptr);
    return size != 0 && has_trailer(bytes, size, false) ? walk_rows(bytes, visit) : 0;
  }
  WireReader in(bytes);
  const std::uint64_t plain_bytes = in.varint();
  const std::size_t packed = plain_bytes <= kLargestBlock ? measure_lz4(in.rest(), plain_bytes) : 0;
  const std::size_t size = bytes.size() - in.rest().size() + packed;
  if (packed == 0 || !has_trailer(bytes, size, true)) return 0;
  std::string plain(plain_bytes, '\0');
  const int made = LZ4_decompress_safe(in.rest().data(), plain.data(), static_cast<int>(packed),
                                       static_cast<int>(plain.size()));
  // The index is a compressed block, too, but it has another layout.
  if (made > 0 && walk_rows(plain, nullptr) == plain.size()) walk_rows(plain, visit);
  return size;
}

}  // namespace

std::string block_trailer(std::string_view block, bool compressed) {
  constexpr std::uint32_t kLz4 = 4, kMultiplier = 0x6b9083d9;
  const std::uint32_t compression = compressed ? kLz4 : 0;
  return static_cast<char>(compression) +
         little32(XXH3_64bits(block.data(), block.size()) ^ (compression * kMultiplier));
}

void find_table_rows(std::string_view file, const TableRowVisitor& visit) {
  while (!file.empty()) {
    const std::size_t size = read_block(file.substr(0, kLargestBlock), visit);
    file.remove_prefix(size == 0 ? 1 : size + kTrailerBytes);
  }
}

}  // namespace coxswain::store
