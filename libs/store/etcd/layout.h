// How the store's keys and values look in etcd (docs/store.md, "In an external etcd"). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/etcd/messages.h"
#include "libs/store/store.h"

namespace coxswain::store::etcd {

// Identifies a transaction: the process that sent it, and its number there. 16 bytes.
using TxnId = std::string;
inline constexpr std::size_t kTxnIdBytes = 16;
TxnId make_txn_id(std::uint64_t process, std::uint64_t number);

// The record that is stored below PREFIX/data/KEY: a value without its revision, which is not known when it
// is written.
struct Envelope {
  TxnId id;
  std::size_t splice_at = kNoSplice;
  std::string_view value;
};
std::string encode_envelope(const Envelope& envelope);
// Fails with kCorruption. The result points into `bytes`.
Result<Envelope> decode_envelope(std::string_view bytes);
std::string spliced(const Envelope& envelope, Revision revision);

// The final states of the objects that one transaction deletes. It writes them to PREFIX/meta/last-words/N.
struct FinalStates {
  TxnId id;
  std::vector<Op> deletions;  // only key, value and splice_at are used
};
std::string encode_final_states(const FinalStates& finals);
Result<FinalStates> decode_final_states(std::string_view bytes);  // kCorruption

// Encodes the value of PREFIX/meta/format, which names the layout and the store (`identity`, a random word).
// The create_revision of that key is the store's revision 0.
std::string encode_format(std::string_view identity);
// kInvalidArgument: a newer release or another program wrote it.
Result<void> check_format(std::string_view value);

class Layout {
 public:
  explicit Layout(const std::string& prefix);

  std::string data(std::string_view key) const { return data_ + std::string(key); }
  const std::string& format() const { return format_; }
  const std::string& fence() const { return fence_; }      // see writes.cc
  const std::string& tick() const { return tick_; }        // see freshness.h
  const std::string& compact() const { return compact_; }  // see upkeep.cc
  std::string final_states(std::size_t n) const { return final_states_ + std::to_string(n); }
  bool is_final_states(std::string_view etcd_key) const;

  KeyRange everything() const { return below(all_); }
  KeyRange data_range(std::string_view prefix) const { return below(data(prefix)); }
  // Returns the store's key for `etcd_key`, or nullopt if it is not below PREFIX/data.
  std::optional<std::string> key_of(std::string_view etcd_key) const;

 private:
  static KeyRange below(const std::string& prefix);

  const std::string all_, data_, format_, fence_, tick_, compact_, final_states_;
};

// Returns the message for a key that another program wrote, with what the operator should do.
std::string foreign_key(const std::string& etcd_key);

// Converts `kv` to an entry of the store. `base` is etcd's revision of the store's revision 0. kCorruption:
// another program wrote the value.
Result<EntryPtr> entry_of(const Layout& layout, const KeyValue& kv, Revision base);

}  // namespace coxswain::store::etcd
