#include "libs/registry/insight/word_search.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/json.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kAbsent = std::string_view::npos;

bool begins_with_lower(const char* text, std::string_view lower) {
  for (const char wanted : lower) {
    const char c = *text++;
    if ((c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c) != wanted) return false;
  }
  return true;
}

struct MatchType {
  std::string_view name;
  int whole, part;  // the scores
};

MatchType type_of_field(std::string_view path, std::string_view key) {
  if (path.starts_with("metadata.labels")) return {"label", 65, 50};
  if (path.starts_with("metadata.annotations")) return {"annotation", 45, 35};
  if (key == "image") return {"image", 70, 55};
  constexpr std::string_view kAddresses[] = {
      "podIP",     "podIPs", "clusterIP", "clusterIPs", "externalIPs", "externalName", "address",
      "addresses", "ip",     "host",      "hosts",      "hostname",    "podCIDR",      "podCIDRs"};
  // The address of a node is repeated in all of its pods, and that of a pod in its endpoints.
  if (std::ranges::count(kAddresses, key) == 0 || path.starts_with("status.hostIP")) return {"field", 40, 30};
  return {"address", path.starts_with("spec.") || path.starts_with("status.") ? 95 : 75, 60};
}

bool only_repeats(std::string_view path) {
  constexpr std::string_view kRepeating[] = {
      "kind",
      "apiVersion",
      "metadata.generateName",
      "metadata.namespace",
      "metadata.resourceVersion",
      "metadata.managedFields",
      "metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]"};
  return std::ranges::count(kRepeating, path) != 0;
}

std::string text_around(std::string_view value, std::size_t at, std::size_t size) {
  constexpr std::size_t kAround = 40;
  const std::size_t line = value.substr(0, at).rfind('\n') + 1;
  const std::string_view before = utf8_end(value.substr(line, at - line), kAround);
  const std::string_view rest = utf8_start(value.substr(at, value.find('\n', at) - at), size + kAround);
  return (before.size() < at ? "..." : "") + std::string(before) + std::string(rest) +
         (at + rest.size() < value.size() ? "..." : "");
}

// Slower than find_in_blocks() for ordinary texts, but linear for every text.
std::size_t find_in_lowered_parts(std::string_view text, std::string_view lower, std::size_t at) {
  constexpr std::size_t kPart = 4'096;
  for (; at < text.size(); at += kPart) {
    const std::string part = to_lower(text.substr(at, kPart + lower.size()));
    if (const void* found = ::memmem(part.data(), part.size(), lower.data(), lower.size()))
      return at + static_cast<std::size_t>(static_cast<const char*>(found) - part.data());
  }
  return kAbsent;
}

// Compares the first, middle and last byte of the word with a block of positions at once. The text has at
// least one block of positions.
constexpr std::size_t kSearchBlock = 64;
template <std::size_t kVector>
[[gnu::always_inline]] inline std::size_t find_in_blocks(std::string_view text, std::string_view lower,
                                                         const char* next) {
  typedef char Bytes __attribute__((vector_size(kVector)));
  static_assert(std::endian::native == std::endian::little);
  const std::size_t last = lower.size() - 1, middle = last / 2,
                    last_block = text.size() - last - kSearchBlock;
  const Bytes first_byte = Bytes{} + static_cast<char>(lower[0] | 0x20),
              middle_byte = Bytes{} + static_cast<char>(lower[middle] | 0x20),
              last_byte = Bytes{} + static_cast<char>(lower[last] | 0x20);
  std::size_t compared = 0;  // at most this many bytes were compared for candidates that failed
  for (std::size_t at = 0;; at = std::min(at + kSearchBlock, last_block)) {
    __builtin_prefetch(reinterpret_cast<const void*>(reinterpret_cast<std::uintptr_t>(next) + at), 0, 2);
    Bytes hits[kSearchBlock / kVector], any{};
#pragma GCC unroll 4
    for (std::size_t i = 0; i < kSearchBlock / kVector; ++i) {
      Bytes a, b, c;
      std::memcpy(&a, text.data() + at + i * kVector, kVector);
      std::memcpy(&b, text.data() + at + i * kVector + middle, kVector);
      std::memcpy(&c, text.data() + at + i * kVector + last, kVector);
      any |= hits[i] = ((a | 0x20) == first_byte) & ((b | 0x20) == middle_byte) & ((c | 0x20) == last_byte);
    }
    std::uint64_t words[kSearchBlock / 8], found = 0;
    std::memcpy(words, &any, kVector);
#pragma GCC unroll 4
    for (std::size_t i = 0; i < kVector / 8; ++i) found |= words[i];
    if (found != 0) [[unlikely]] {
      std::memcpy(words, hits, kSearchBlock);
      for (std::size_t i = 0; i < kSearchBlock / 8; ++i) {
        for (std::uint64_t bits = words[i] & 0x0101010101010101; bits != 0; bits &= bits - 1) {
          const std::size_t candidate = at + i * 8 + static_cast<std::size_t>(std::countr_zero(bits)) / 8;
          if (begins_with_lower(text.data() + candidate, lower)) return candidate;
          compared += lower.size();
        }
      }
      // A client can choose a word and a text so that nearly every position is a candidate.
      if (compared > 4 * at + 8'192) return find_in_lowered_parts(text, lower, at);
    }
    if (at == last_block) return kAbsent;
  }
}

#ifdef __x86_64__
[[gnu::target("avx2")]] std::size_t find_with_avx2(std::string_view text, std::string_view lower,
                                                   const char* next) {
  return find_in_blocks<32>(text, lower, next);
}
#endif

}  // namespace

std::size_t find_ignoring_case(std::string_view text, std::string_view lower, const char* next) {
  if (text.size() >= lower.size() + kSearchBlock) {
    if (next == nullptr) next = text.data();
#ifdef __x86_64__
    // Short texts use the portable code, so that it is tested on every machine.
    if (text.size() > 256 && __builtin_cpu_supports("avx2")) return find_with_avx2(text, lower, next);
#endif
    return find_in_blocks<16>(text, lower, next);
  }
  for (std::size_t at = 0; at + lower.size() <= text.size(); ++at) {
    if ((text[at] | 0x20) == (lower[0] | 0x20) && begins_with_lower(text.data() + at, lower)) return at;
  }
  return kAbsent;
}

// Descends only into the values whose text contains the word.
struct WordSearch::Walk {
  static constexpr std::size_t kMostMatches = 32, kMostCandidates = 10'000, kMostPathBytes = 400;

  void add(std::string_view key, std::string_view text, bool is_key) {
    if (finds_members) return;
    const Result<json::Value> parsed = json::parse(text);
    if (!parsed.ok()) return;
    const std::string value = parsed->is_string() ? parsed->as_string() : std::string(text);
    const std::size_t at = find_ignoring_case(value, search.word_);
    if (at == kAbsent) return;
    const MatchType type = type_of_field(path, key);
    WordMatch match{value.size() == search.word_.size() && !is_key ? type.whole : type.part, type.name, path,
                    text_around(value, at, search.word_.size())};
    if (path == "metadata.name") match = {search.score_of_name(value), "name", path, match.value};
    found.push_back(std::move(match));
  }

  // `text` is the value of the member at `path`.
  void add_member(std::string_view key, std::string_view text) {
    // A small member can have a long path, so an object with very many candidates is examined only in part.
    if (++candidates > kMostCandidates) return;
    std::string dotted = "." + to_lower(path);
    std::ranges::replace(dotted, '[', '.');
    if (dotted.ends_with(']')) dotted.pop_back();
    if (!dotted.ends_with("." + search.key_) || text.starts_with('{') || text.starts_with('[')) return;
    const Result<json::Value> parsed = json::parse(text);
    const std::string value = parsed.ok() && parsed->is_string() ? parsed->as_string() : std::string(text);
    const MatchType type = type_of_field(path, key);
    if (iequals(value, search.value_)) found.push_back({type.whole, type.name, path, value});
  }

  bool contains_word(std::string_view text) {
    if (next_hit != nullptr && next_hit >= text.data()) return next_hit < text.data() + text.size();
    const std::string_view rest(text.data(), static_cast<std::size_t>(end - text.data()));
    next_hit = rest.data() + std::min(find_ignoring_case(rest, wanted), rest.size());
    return next_hit < text.data() + text.size();
  }

  void visit_object(std::string_view text, std::string_view key, int depth) {
    // Users choose the keys of these maps.
    const bool is_map = key == "labels" || key == "annotations" || path == "data" || path == "binaryData";
    const std::size_t length = path.size();
    for (std::size_t at = 1; at < text.size() && text[at] == '"' && found.size() < kMostMatches;) {
      const std::string_view name = json::string_at(text, at);
      const std::size_t value = at + name.size() + 3, behind = json::behind_value(text, value);
      if (value >= text.size()) return;
      if (contains_word(text.substr(at, behind - at))) {
        if (length < kMostPathBytes)
          path.append(is_map        ? "["
                      : length == 0 ? ""
                                    : ".")
              .append(utf8_start(name, 256))
              .append(is_map ? "]" : "");
        if (!only_repeats(path)) {
          if (finds_members) add_member(is_map ? "" : name, text.substr(value, behind - value));
          if (is_map) add("", text.substr(at, name.size() + 2), true);
          visit(text.substr(value, behind - value), is_map ? "" : name, depth + 1);
        }
        path.resize(length);
      }
      at = behind + 1;
    }
  }

  void visit(std::string_view text, std::string_view key, int depth) {
    if (text.empty() || depth > json::kMaxDocumentDepth || !contains_word(text)) return;
    if (text[0] == '{') return visit_object(text, key, depth);
    if (text[0] != '[') return add(key, text, false);
    const std::size_t length = path.size();
    for (std::size_t at = 1, index = 0; at + 1 < text.size() && found.size() < kMostMatches; ++index) {
      const std::size_t behind = json::behind_value(text, at);
      if (const std::string_view item = text.substr(at, behind - at); contains_word(item)) {
        if (length < kMostPathBytes) path += "[" + std::to_string(index) + "]";
        visit(item, key, depth + 1);
        path.resize(length);
      }
      at = behind + 1;
    }
  }

  const WordSearch& search;
  const std::string_view wanted;  // the text of the word, or one of member_texts_
  const bool finds_members;
  const char* const end;
  const char* next_hit = nullptr;  // the walk only moves forward, so each byte is searched once
  std::size_t candidates = 0;      // the members that add_member() has seen
  std::string path{};
  std::vector<WordMatch> found{};
};

WordSearch::WordSearch(std::string_view word) : word_(to_lower(word)) {
  json::write_string(word_, quoted_);
  const std::size_t equals = word_.find('=');
  if (equals == kAbsent || equals == 0) return;
  key_ = word_.substr(0, equals);
  value_ = word_.substr(equals + 1);
  // A dot may be a part of the key, as in "a.io/tier", or of a path, as in "status.phase".
  const std::string key_end = key_.substr(key_.rfind('.') + 1) + "\":";
  json::write_string(value_, member_texts_.emplace_back(key_end));
  if (value_ == "true" || value_ == "false" || parse_int64(value_)) member_texts_.push_back(key_end + value_);
}

int WordSearch::score_of_name(std::string_view name) const {
  const std::size_t at = find_ignoring_case(name, word_);
  return at == kAbsent ? 0 : name.size() == word_.size() ? 100 : at == 0 ? 90 : 80;
}

bool WordSearch::may_be_in(std::string_view stored, bool as_whole, const char* next) const {
  for (const std::string& member : member_texts_) {
    if (find_ignoring_case(stored, member, next) != kAbsent) return true;
  }
  const std::string_view word = as_whole ? quoted_ : std::string_view(quoted_).substr(1, quoted_.size() - 2);
  const std::size_t at = find_ignoring_case(stored, word, next);
  if (at == kAbsent) return false;
  // The kind, the name and the namespace come before the uid.
  const std::size_t uid = stored.substr(0, 512).find(R"(,"uid":)");
  return uid == kAbsent || uid < at || find_ignoring_case(stored.substr(uid), word, next) != kAbsent;
}

std::vector<WordMatch> WordSearch::matches_in(std::string_view stored) const {
  constexpr std::size_t kBest = 3;
  std::vector<WordMatch> found;
  const auto search = [&](std::string_view wanted, bool finds_members) {
    Walk walk{*this, wanted, finds_members, stored.data() + stored.size()};
    walk.visit(stored, "", 0);
    std::ranges::move(walk.found, std::back_inserter(found));
  };
  search(std::string_view(quoted_).substr(1, quoted_.size() - 2), false);
  for (const std::string& member : member_texts_) search(member, true);
  std::ranges::stable_sort(found, std::greater(), &WordMatch::score);
  if (found.size() > kBest) found.resize(kBest);
  return found;
}

}  // namespace coxswain::registry::insight
