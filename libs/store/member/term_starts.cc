#include "libs/store/member/term_starts.h"

#include <string>

#include "libs/common/base/wire.h"
#include "libs/store/mvcc/state_hash.h"

namespace coxswain::store {
namespace {

constexpr raft::Term kKeptTerms = 1021;  // a prime, because terms were once multiples of 1,000

std::string encode_start(raft::Index first, raft::Term term, raft::Term before) {
  std::string row;
  for (const std::uint64_t number : {first, term, before}) put_varint(&row, number);
  put_big64(&row, hash_bytes(row).low);
  return row;
}

}  // namespace

void record_term_start(raft::Term before, const raft::Entry& entry, EngineBatch* batch) {
  if (entry.term == before) return;
  batch->push_back({Family::kMeta, std::string(kTermStartPrefix) + std::to_string(entry.term % kKeptTerms),
                    encode_start(entry.index, entry.term, before)});
}

EngineBatch readable_term_starts(const Engine& state) {
  EngineBatch rows;
  (void)state.scan(Family::kMeta, kTermStartPrefix, [&](std::string_view key, std::string_view row) {
    if (!key.starts_with(kTermStartPrefix)) return false;
    rows.push_back({Family::kMeta, std::string(key), std::string(row)});
    return true;
  });
  return rows;
}

Result<bool> lacks_entry(const Engine& state, raft::Index index, raft::Term term) {
  bool lacks = false;
  const auto compare = [&](std::string_view key, std::string_view row) {
    if (!key.starts_with(kTermStartPrefix)) return false;
    WireReader in(row);
    const raft::Index first = in.varint();
    const raft::Term begun = in.varint();
    const raft::Term before = in.varint();
    if (row != encode_start(first, begun, before)) return true;
    lacks = index >= first ? term < begun : term > before;  // Terms never decrease along a log.
    return !lacks;
  };
  COX_RETURN_IF_ERROR(state.scan(Family::kMeta, kTermStartPrefix, compare));
  return lacks;
}

}  // namespace coxswain::store
