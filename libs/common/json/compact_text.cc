#include "libs/common/json/compact_text.h"

#include <bit>
#include <cstdint>
#include <cstring>

namespace coxswain::json {
namespace {

// The text is read in blocks, with the vector instructions of the processor.
// Bit i of a mask stands for byte i.
using Block [[gnu::vector_size(16)]] = char;
constexpr std::size_t kBlock = sizeof(Block);

// Bytes past the end of the text are zero.
inline Block block_at(std::string_view text, std::size_t at) {
  Block block{};
  if (at + kBlock <= text.size())
    std::memcpy(&block, text.data() + at, kBlock);
  else if (at < text.size())
    std::memcpy(&block, text.data() + at, text.size() - at);
  return block;
}

inline std::uint64_t mask_of(Block block, char wanted) {
#ifdef __SSE2__
  return static_cast<unsigned>(__builtin_ia32_pmovmskb128(std::bit_cast<Block>(block == wanted)));
#else
  std::uint64_t mask = 0;
  for (std::size_t i = 0; i < kBlock; ++i) mask |= std::uint64_t{block[i] == wanted} << i;
  return mask;
#endif
}

// The positions of the structural characters in 64 bytes of text.
struct Marks {
  static constexpr std::size_t kBytes = 64;
  std::uint64_t quotes = 0, backslashes = 0, opening = 0, closing = 0, commas = 0;
};

// It is always inlined, so that each caller computes only the masks that it uses.
[[gnu::always_inline]] inline Marks marks_at(std::string_view text, std::size_t at) {
  Marks marks;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < Marks::kBytes; i += kBlock) {
    const Block block = block_at(text, at + i);
    const Block curly = block | ('[' ^ '{');  // turns square brackets into curly ones
    marks.quotes |= mask_of(block, '"') << i;
    marks.backslashes |= mask_of(block, '\\') << i;
    marks.opening |= mask_of(curly, '{') << i;
    marks.closing |= mask_of(curly, '}') << i;
    marks.commas |= mask_of(block, ',') << i;
  }
  return marks;
}

// Returns a mask of the bytes that a backslash escapes. It has no loop, because a hostile text can consist of
// backslashes. In a run of them, every second one escapes its successor. Adding the first bit of a run to
// the mask clears that run, which separates the runs that begin at even positions from the others.
inline std::uint64_t escaped_bytes(std::uint64_t backslashes, bool begins_escaped) {
  constexpr std::uint64_t kEven = 0x5555'5555'5555'5555;
  const std::uint64_t first = begins_escaped ? 1 : 0, runs = backslashes & ~first;
  const std::uint64_t odd_runs = runs & (runs + (runs & ~(runs << 1) & kEven));
  return (runs & (odd_runs ^ kEven)) << 1 | first;
}

// Returns a mask of the bytes inside strings: from each opening quote up to its closing quote.
inline std::uint64_t between_quotes(std::uint64_t quotes) {
#pragma GCC unroll 6
  for (int shift = 1; shift < 64; shift *= 2) quotes ^= quotes << shift;
  return quotes;
}

// Finds the strings in consecutive parts of a text.
class Strings {
 public:
  // Returns a mask of the bytes that belong to strings.
  std::uint64_t in_next(const Marks& marks) {
    const std::uint64_t escaped = escaped_bytes(marks.backslashes, begins_escaped_);
    begins_escaped_ = (marks.backslashes & ~escaped) >> 63 != 0;
    const std::uint64_t strings = between_quotes((marks.quotes & ~escaped) ^ (begins_in_string_ ? 1 : 0));
    begins_in_string_ = strings >> 63 != 0;
    return strings;
  }

 private:
  bool begins_escaped_ = false, begins_in_string_ = false;
};

}  // namespace

std::size_t next_quote_or_backslash(std::string_view text, std::size_t at) {
  for (; at < text.size(); at += kBlock) {
    const Block block = block_at(text, at);
    const std::uint64_t found = mask_of(block, '"') | mask_of(block, '\\');
    if (found != 0) return at + std::countr_zero(found);
  }
  return text.size();
}

std::size_t behind_container(std::string_view text, std::size_t at) {
  std::int64_t depth = 0;
  Strings strings;
  for (; at < text.size(); at += Marks::kBytes) {
    const Marks marks = marks_at(text, at);
    const std::uint64_t brackets = (marks.opening | marks.closing) & ~strings.in_next(marks);
    for (std::uint64_t left = brackets; left != 0; left &= left - 1) {
      const int bracket = std::countr_zero(left);
      depth += static_cast<std::int64_t>(marks.opening >> bracket & 1) * 2 - 1;
      if (depth == 0) return at + bracket + 1;
    }
  }
  return text.size();
}

std::size_t count_items(std::string_view text) {
  std::size_t count = 0;
  Strings strings;
  for (std::size_t at = 0; at < text.size(); at += Marks::kBytes) {
    const Marks marks = marks_at(text, at);
    count += std::popcount((marks.opening | marks.commas) & ~strings.in_next(marks));
  }
  return count;
}

}  // namespace coxswain::json
