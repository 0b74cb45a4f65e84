#include "libs/store/archive/segment.h"

#include <zstd.h>

#include <algorithm>
#include <bit>
#include <memory>

#include "libs/common/base/strings.h"
#include "libs/common/base/wire.h"

namespace coxswain::store::archive {
namespace {

constexpr std::uint64_t kBlockMagic = 0xff434f5848423100, kEndMagic = 0xff434f5848453100;
constexpr std::size_t kMostPlainBytes = 32 << 20;  // of a part of a block
constexpr std::size_t kMostFilterBytes = 64 << 10, kLeastFilterBytes = 64, kMostOwners = 64;
constexpr int kFilterProbes = 4;

Error damaged() { return make_error(ErrorCode::kCorruption, "a block of the history is damaged"); }

std::string encode_header(std::uint64_t magic, Revision after, Revision upto, std::int64_t unix_ms,
                          std::string_view index, std::string_view values) {
  std::string out;
  put_big64(&out, magic);
  for (const std::int64_t number : {after, upto, unix_ms})
    put_big64(&out, static_cast<std::uint64_t>(number));
  for (const std::string_view part : {index, values}) put_big64(&out, part.size() << 32 | crc32c(part));
  put_big64(&out, crc32c(out));
  return out;
}

struct Header {
  Block block;  // without its views
  std::size_t index_bytes = 0, value_bytes = 0;
};

std::optional<Header> read_header(std::uint64_t magic, std::string_view bytes) {
  if (bytes.size() < kHeaderBytes) return std::nullopt;
  const auto word = [bytes](std::size_t i) { return get_big64(bytes.substr(8 * i)); };
  if (word(0) != magic || word(6) != crc32c(bytes.substr(0, kHeaderBytes - 8))) return std::nullopt;
  const Block block{.after = static_cast<Revision>(word(1)),
                    .upto = static_cast<Revision>(word(2)),
                    .written_ms = static_cast<std::int64_t>(word(3)),
                    .index_checksum = static_cast<std::uint32_t>(word(4)),
                    .values_checksum = static_cast<std::uint32_t>(word(5))};
  if (block.after < 0 || block.upto < block.after) return std::nullopt;
  return Header{block, word(4) >> 32, word(5) >> 32};
}

Result<std::string> compress(std::string_view plain) {
  if (plain.empty()) return std::string();
  std::string out(ZSTD_compressBound(plain.size()), '\0');
  const std::size_t size = ZSTD_compress(out.data(), out.size(), plain.data(), plain.size(), 1);
  if (ZSTD_isError(size) != 0)
    return make_error(ErrorCode::kResourceExhausted, std::string("zstd: ") + ZSTD_getErrorName(size));
  out.resize(size);
  return out;
}

Result<std::string> expand(std::string_view packed, std::uint32_t checksum) {
  if (crc32c(packed) != checksum) return damaged();
  if (packed.empty()) return std::string();
  const unsigned long long size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (size > kMostPlainBytes) return damaged();
  // A quiet cluster has thousands of small blocks in a segment, and a new context costs more than one block.
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                                  ZSTD_freeDCtx);
  std::string out(size, '\0');
  const std::size_t got =
      context != nullptr ? ZSTD_decompressDCtx(context.get(), out.data(), size, packed.data(), packed.size())
                         : ZSTD_decompress(out.data(), size, packed.data(), packed.size());
  if (got != size) return damaged();
  return out;
}

// One change in the index of a block.
struct Row {
  struct Version {
    Revision created = 0, modified = 0;
    std::int64_t number = 0;
    std::size_t offset = 0, size = 0;  // in the values of the block
  };
  ChangeType type = ChangeType::kCreated;
  Revision revision = 0;
  std::int64_t unix_ms = 0;
  std::string_view key, author;
  Version before, after;
};

// Numbers are stored as differences, which repeat and so compress well. They may wrap around.
std::uint64_t minus(std::int64_t a, std::int64_t b) {
  return static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b);
}
std::int64_t less_by(std::int64_t a, std::uint64_t difference) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - difference);
}

Result<std::vector<Row>> read_rows(const Block& block, std::string_view index) {
  std::vector<Row> rows;
  WireReader in(index);
  Revision revision = block.after;
  std::size_t offset = 0;
  while (!in.done()) {
    Row& row = rows.emplace_back();
    const std::uint64_t type = in.varint(), step = in.varint();
    if (type < 1 || type > 3 || step > minus(block.upto, revision)) return damaged();
    row.type = static_cast<ChangeType>(type);
    row.revision = revision += static_cast<Revision>(step);
    row.unix_ms = less_by(block.written_ms, in.varint());
    row.key = in.bytes();
    row.author = in.bytes();
    for (Row::Version* version : {&row.before, &row.after}) {
      if (row.type == (version == &row.before ? ChangeType::kCreated : ChangeType::kDeleted)) continue;
      version->created = less_by(revision, in.varint());
      version->modified = less_by(revision, in.varint());
      version->number = static_cast<std::int64_t>(in.varint());
      version->size = in.varint();
      if (version->size > kMostPlainBytes - offset) return damaged();
      version->offset = std::exchange(offset, offset + version->size);
    }
    if (!in.ok() || revision == block.after) return damaged();
  }
  return rows;
}

// Calls `probe` with the byte and the bit of each position. The filter's size is a power of two.
template <typename Probe>
void probe_filter(std::uint64_t hash, std::size_t filter_bytes, const Probe& probe) {
  hash = (hash ^ hash >> 29) * 0xbf58476d1ce4e5b9;
  hash ^= hash >> 32;
  const std::uint64_t step = hash >> 32 | 1;
  for (int i = 0; i < kFilterProbes; ++i, hash += step)
    probe((hash >> 3) & (filter_bytes - 1), 1 << (hash & 7));
}

// Calls `use` with the FNV-1a hash and the size of each prefix that ends with '/', and of the whole key.
template <typename Use>
void hash_prefixes(std::string_view key, const Use& use) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (std::size_t i = 0; i < key.size(); ++i) {
    hash = (hash ^ static_cast<unsigned char>(key[i])) * 0x100000001b3;
    if (key[i] == '/' || i + 1 == key.size()) use(hash, i + 1);
  }
}

// Halves the filter while few of its bits are set.
std::string folded(std::string filter) {
  std::size_t bits = 0;
  for (const char byte : filter)
    bits += static_cast<std::size_t>(std::popcount(static_cast<unsigned char>(byte)));
  while (filter.size() > kLeastFilterBytes && bits < filter.size()) {
    const std::size_t half = filter.size() / 2;
    for (std::size_t i = 0; i < half; ++i) filter[i] |= filter[half + i];
    filter.resize(half);
  }
  return filter;
}

}  // namespace

bool Block::is_intact() const { return crc32c(index) == index_checksum && crc32c(values) == values_checksum; }

Result<std::string> encode_block(Revision after, Revision upto, std::int64_t unix_ms,
                                 std::span<const Change> changes) {
  std::string index, values;
  Revision revision = after;
  for (const Change& change : changes) {
    put_varint(&index, static_cast<std::uint64_t>(change.type()));
    put_varint(&index, minus(change.revision, revision));
    revision = change.revision;
    put_varint(&index, minus(unix_ms, change.unix_ms));
    put_bytes(&index, change.key());
    put_bytes(&index, change.author);
    // The two versions are neighbours, so the second one compresses to little more than its difference.
    for (const Entry* entry : {change.before.get(), change.after.get()}) {
      if (entry == nullptr) continue;
      const bool fits = values.size() + entry->value.size() <= kMostPlainBytes;
      put_varint(&index, minus(revision, entry->create_revision));
      put_varint(&index, minus(revision, entry->mod_revision));
      put_varint(&index, static_cast<std::uint64_t>(entry->version));
      put_varint(&index, fits ? entry->value.size() : 0);
      if (fits) values += entry->value;
    }
  }
  COX_ASSIGN_OR_RETURN(index, compress(index));
  COX_ASSIGN_OR_RETURN(values, compress(values));
  return encode_header(kBlockMagic, after, upto, unix_ms, index, values) + index + values;
}

std::vector<Block> split_blocks(std::string_view file, Revision after) {
  std::vector<Block> blocks;
  while (const std::optional<Header> header = read_header(kBlockMagic, file)) {
    const std::size_t size = kHeaderBytes + header->index_bytes + header->value_bytes;
    if (size > file.size() || header->block.after < after) break;
    Block& block = blocks.emplace_back(header->block);
    block.bytes = file.substr(0, size);
    block.index = file.substr(kHeaderBytes, header->index_bytes);
    block.values = block.bytes.substr(kHeaderBytes + header->index_bytes);
    after = block.upto;
    file.remove_prefix(size);
  }
  return blocks;
}

std::vector<Block> read_blocks(const ReadAt& read, std::uint64_t size, Revision after,
                               std::deque<std::string>& buffers) {
  constexpr std::uint64_t kLeastRead = 4 << 10, kMostRead = 256 << 10, kMostSmallBlock = 16 << 10;
  std::vector<Block> blocks;
  for (std::uint64_t offset = 0, ahead = kLeastRead; offset < size; after = blocks.back().upto) {
    const std::string_view piece = buffers.emplace_back(read(offset, std::min(ahead, size - offset)));
    if (const std::vector<Block> small = split_blocks(piece, after); !small.empty()) {
      blocks.insert(blocks.end(), small.begin(), small.end());
      ahead = std::min(2 * ahead, kMostRead);
      for (const Block& block : small) {
        offset += block.bytes.size();
        if (block.bytes.size() > kMostSmallBlock) ahead = kLeastRead;
      }
      continue;
    }
    const std::optional<Header> header = read_header(kBlockMagic, piece);
    if (!header || header->block.after < after) break;
    const std::uint64_t values_at = offset + kHeaderBytes + header->index_bytes;
    if (values_at + header->value_bytes > size) break;
    Block& block = blocks.emplace_back(header->block);
    block.index =
        kHeaderBytes + header->index_bytes <= piece.size()
            ? piece.substr(kHeaderBytes, header->index_bytes)
            : std::string_view(buffers.emplace_back(read(offset + kHeaderBytes, header->index_bytes)));
    block.read_values = [read, values_at, bytes = header->value_bytes] { return read(values_at, bytes); };
    offset = values_at + header->value_bytes;
    ahead = kLeastRead;
  }
  return blocks;
}

Result<std::vector<Change>> read_block(const Block& block, const Query& query) {
  COX_ASSIGN_OR_RETURN(const std::string index, expand(block.index, block.index_checksum));
  COX_ASSIGN_OR_RETURN(std::vector<Row> rows, read_rows(block, index));
  std::erase_if(rows,
                [&](const Row& row) { return !query.selects(row.key, row.type, row.revision, row.unix_ms); });
  std::string values;
  if (query.with_values && !rows.empty()) {
    const std::string packed = block.read_values ? block.read_values() : "";
    COX_ASSIGN_OR_RETURN(
        values, expand(block.read_values ? std::string_view(packed) : block.values, block.values_checksum));
  }
  std::vector<Change> changes;
  for (const Row& row : rows) {
    const std::size_t end = std::max(row.before.offset + row.before.size, row.after.offset + row.after.size);
    if (query.with_values && end > values.size()) return damaged();
    const auto entry = [&](const Row::Version& version) {
      const std::string_view value =
          query.with_values ? std::string_view(values).substr(version.offset, version.size) : "";
      return make_entry(row.key, value, version.created, version.modified, version.number);
    };
    changes.push_back({row.revision, row.unix_ms, std::string(row.author),
                       row.type == ChangeType::kCreated ? nullptr : entry(row.before),
                       row.type == ChangeType::kDeleted ? nullptr : entry(row.after)});
  }
  return changes;
}

SummaryBuilder::SummaryBuilder(Revision after, OwnerOf owner_of)
    : owner_of_(owner_of), summary_{after, after}, filter_(kMostFilterBytes, '\0') {}

Result<void> SummaryBuilder::add(const Block& block) {
  COX_ASSIGN_OR_RETURN(const std::string index, expand(block.index, block.index_checksum));
  COX_ASSIGN_OR_RETURN(const std::vector<Row> rows, read_rows(block, index));
  if (std::exchange(is_empty_, false)) summary_.first_ms = summary_.last_ms = block.written_ms;
  const auto add_time = [this](std::int64_t unix_ms) {
    summary_.first_ms = std::min(summary_.first_ms, unix_ms);
    summary_.last_ms = std::max(summary_.last_ms, unix_ms);
  };
  add_time(block.written_ms);
  std::size_t plain_bytes = 0;
  for (const Row& row : rows) plain_bytes += row.before.size + row.after.size;
  for (const Row& row : rows) {
    add_time(row.unix_ms);
    hash_prefixes(row.key, [this](std::uint64_t hash, std::size_t) {
      probe_filter(hash, filter_.size(),
                   [this](std::size_t at, int bit) { filter_[at] |= static_cast<char>(bit); });
    });
    if (const std::size_t own = row.before.size + row.after.size; own > 0)
      charge(owner_of_(row.key, row.author),
             static_cast<double>(own * block.values.size()) / static_cast<double>(plain_bytes));
  }
  is_whole_ &= block.after == summary_.upto;
  summary_.upto = block.upto;
  summary_.changes += rows.size();
  value_bytes_ += plain_bytes;
  return {};
}

void SummaryBuilder::charge(std::string_view owner, double bytes) {
  auto found = owners_.find(owner);
  if (found == owners_.end()) {
    if (owners_.size() >= kMostOwners)
      owners_.erase(std::ranges::min_element(owners_, {}, [](const auto& one) { return one.second; }));
    found = owners_.emplace(owner, 0).first;
  }
  found->second += bytes;
  if (found->second <= static_cast<double>(summary_.top_bytes)) return;
  summary_.top_bytes = static_cast<std::uint64_t>(found->second);
  summary_.top_owner = owner;
}

std::string SummaryBuilder::encode_end(Revision upto) const {
  std::string rest;
  put_varint(&rest, minus(summary_.last_ms, summary_.first_ms));
  put_varint(&rest, summary_.changes);
  put_varint(&rest, summary_.top_bytes);
  put_bytes(&rest, summary_.top_owner);
  put_varint(&rest, is_whole_ && upto == summary_.upto ? 1 : 0);
  const std::string filter = folded(filter_);
  return rest + filter + encode_header(kEndMagic, summary_.after, upto, summary_.last_ms, rest, filter);
}

std::optional<std::size_t> size_of_end(std::string_view last_bytes) {
  const std::optional<Header> header = read_header(kEndMagic, last_bytes);
  if (!header || header->index_bytes > kMostFilterBytes || header->value_bytes > kMostFilterBytes ||
      !std::has_single_bit(header->value_bytes))
    return std::nullopt;
  return header->index_bytes + header->value_bytes + kHeaderBytes;
}

std::optional<SegmentEnd> read_end(std::string_view end) {
  const std::string_view last_bytes = end.substr(end.size() - std::min(end.size(), kHeaderBytes));
  if (size_of_end(last_bytes) != end.size()) return std::nullopt;
  Header header = *read_header(kEndMagic, last_bytes);
  Block& parts = header.block;
  parts.index = end.substr(0, header.index_bytes);
  parts.values = end.substr(header.index_bytes, header.value_bytes);
  WireReader in(parts.index);
  const Summary summary{.after = parts.after,
                        .upto = parts.upto,
                        .first_ms = less_by(parts.written_ms, in.varint()),
                        .last_ms = parts.written_ms,
                        .changes = in.varint()};
  SegmentEnd out{summary, parts.values};
  out.summary.top_bytes = in.varint();
  out.summary.top_owner = in.bytes();
  out.is_whole = in.varint() == 1;
  if (!parts.is_intact() || !in.ok()) return std::nullopt;
  return out;
}

bool may_have(std::string_view filter, const Query& query) {
  bool is_possible = true;
  hash_prefixes(query.prefix, [&](std::uint64_t hash, std::size_t size) {
    if (!query.is_key && query.prefix[size - 1] != '/') return;
    probe_filter(hash, filter.size(),
                 [&](std::size_t at, int bit) { is_possible &= (filter[at] & bit) != 0; });
  });
  return is_possible;
}

}  // namespace coxswain::store::archive
