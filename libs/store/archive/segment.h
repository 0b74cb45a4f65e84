// The format of the archive's files (docs/store.md, "History"). A file is a segment: blocks of changes, and
// a summary once it is closed. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/archive/change.h"

namespace coxswain::store::archive {

inline constexpr std::size_t kHeaderBytes = 56;

// A block has all recorded changes with after < revision <= upto. Its index has their keys, times and
// authors. The views point into the bytes of the file.
struct Block {
  Revision after = 0, upto = 0;
  std::int64_t written_ms = 0;
  std::string_view bytes;          // the whole block
  std::string_view index, values;  // compressed
  std::uint32_t index_checksum = 0, values_checksum = 0;
  std::function<std::string()> read_values = nullptr;  // if it is set, `bytes` and `values` are empty

  bool is_intact() const;
};

// `changes` are in the order of their revisions.
Result<std::string> encode_block(Revision after, Revision upto, std::int64_t unix_ms,
                                 std::span<const Change> changes);
// Returns the blocks up to the first damaged header. Their revisions ascend, and begin at `after` or later.
std::vector<Block> split_blocks(std::string_view file, Revision after);
// Like split_blocks(), for the first `size` bytes of a file. The values of large blocks are read only when
// read_block() needs them, so the large objects of one tenant do not slow the queries of others. The views
// point into `buffers`.
using ReadAt = std::function<std::string(std::uint64_t offset, std::uint64_t size)>;
std::vector<Block> read_blocks(const ReadAt& read, std::uint64_t size, Revision after,
                               std::deque<std::string>& buffers);
// Returns the selected changes, the oldest first. Fails with kCorruption.
Result<std::vector<Change>> read_block(const Block& block, const Query& query);

struct Summary {
  Revision after = 0, upto = 0;
  std::int64_t first_ms = 0, last_ms = 0;
  std::uint64_t changes = 0;
  std::string top_owner;  // the owner whose values take the most space
  std::uint64_t top_bytes = 0;
};

// Names the tenant that pays for the values of a change. The result is a part of the key, or a constant.
using OwnerOf = std::string_view (*)(std::string_view key, std::string_view author);

// Computes the summary of a segment, and a Bloom filter of its keys and their prefixes that end with '/'.
class SummaryBuilder {
 public:
  SummaryBuilder(Revision after, OwnerOf owner_of);
  Result<void> add(const Block& block);  // fails with kCorruption, and then changes nothing
  const Summary& summary() const { return summary_; }
  std::uint64_t value_bytes() const { return value_bytes_; }  // before compression
  // Returns the bytes that close the segment. It covers the revisions up to `upto`, even if blocks are lost.
  std::string encode_end(Revision upto) const;

 private:
  void charge(std::string_view owner, double bytes);

  OwnerOf owner_of_;
  Summary summary_;
  bool is_empty_ = true, is_whole_ = true;
  std::uint64_t value_bytes_ = 0;
  std::string filter_;
  std::map<std::string, double, std::less<>> owners_;  // only the largest ones
};

// Takes the last kHeaderBytes of a file. Returns the size of its end, or nullopt if it is not closed.
std::optional<std::size_t> size_of_end(std::string_view last_bytes);
struct SegmentEnd {
  Summary summary;
  std::string_view filter;
  bool is_whole = true;  // false: blocks are lost, and the filter does not have their keys
};
// Takes the last size_of_end() bytes of a file. Returns nullopt if they are damaged.
std::optional<SegmentEnd> read_end(std::string_view end);
// Returns false only if the segment has no key that the query's prefix selects.
bool may_have(std::string_view filter, const Query& query);

}  // namespace coxswain::store::archive
