// Rebuilds the key ring key by key, from its two rows in the store (the ring and its copy). Recorded ids and
// numbers are only hints: a data key is intact if any master key unwraps it, and its number is the one in the
// Secrets that it decrypts. Pure.
#pragma once

#include <set>

#include "libs/registry/sealing/data_keys.h"

namespace coxswain::registry::sealing {

class RingRepair {
 public:
  // A missing row is null. `masters` are the ids of this server's master keys.
  RingRepair(store::EntryPtr ring, store::EntryPtr copy, const KeyWrapper& wrapper,
             const std::vector<std::string>& masters);

  // Looks for the data key that decrypts a Secret. Call it for all Secrets before the functions below.
  void add_secret(const store::Entry& entry);

  // The master keys of the data keys that cannot be unwrapped, and that may still be needed.
  std::vector<std::string> missing_masters() const;
  // The master keys of the data keys that cannot be unwrapped, and that are newer than all intact ones.
  // Dropping such a key undoes a rotation, even if no Secret has it yet.
  std::vector<std::string> masters_of_newer_keys() const;
  // Returns the highest plausible data key number in the rows that can be parsed, even if that key is
  // damaged.
  KeyNumber highest_number() const;
  // Whether Secrets use two different keys with the same number, so no ring can serve them all.
  bool has_clash() const { return has_clash_; }
  // Whether the result loses nothing that may be needed, so it can be stored without asking the operator.
  bool is_complete() const;

  // Returns the intact keys. `wrapped` is empty for those that must be wrapped again. A key without a date
  // gets the current date.
  DataKeys result(std::int64_t now_unix_ms) const;
  // Returns the start of the transaction that replaces the rows. It keeps a row under another name if that
  // row does not parse, or has a key that the result lacks.
  store::Txn keep_damaged_rows() const;

 private:
  struct Found {
    WrappedKey key;
    bool in_ring = false;  // false: in the copy
    std::string master;
    std::optional<pki::CipherKey> plain;
  };
  bool parses(const Found& found) const { return found.in_ring ? ring_parses_ : copy_parses_; }
  bool copy_is_intact_and_newer() const;
  bool may_be_needed(const Found& found) const;
  const Found* newest_intact() const;
  std::map<KeyNumber, const Found*> chosen() const;

  store::EntryPtr ring_, copy_;
  bool ring_parses_, copy_parses_;
  std::vector<Found> found_;                 // the ring's keys come first, if the ring can be parsed
  std::map<KeyNumber, std::size_t> proven_;  // the index in `found_` of the key that decrypts such Secrets
  std::set<KeyNumber> unreadable_;           // the key numbers of the undecryptable Secrets
  bool has_clash_ = false;
};

}  // namespace coxswain::registry::sealing
