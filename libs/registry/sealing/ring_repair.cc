#include "libs/registry/sealing/ring_repair.h"

#include <algorithm>
#include <utility>

namespace coxswain::registry::sealing {
namespace {

// September 2001. An earlier timestamp means that the key's date is missing or has lost digits.
constexpr std::int64_t kEarliestKeyDateMs = 1'000'000'000'000;

bool row_parses(const store::EntryPtr& row) { return row != nullptr && parse_key_ring(row->value).ok(); }

KeyRing scan_row(const store::EntryPtr& row) {
  return row == nullptr ? KeyRing() : scan_key_ring(row->value);
}

}  // namespace

RingRepair::RingRepair(store::EntryPtr ring, store::EntryPtr copy, const KeyWrapper& wrapper,
                       const std::vector<std::string>& masters)
    : ring_(std::move(ring)),
      copy_(std::move(copy)),
      ring_parses_(row_parses(ring_)),
      copy_parses_(row_parses(copy_)) {
  for (const bool in_ring : {ring_parses_, !ring_parses_}) {
    const KeyRing row = scan_row(in_ring ? ring_ : copy_);
    std::vector<std::string> ids = {row.master, scan_row(in_ring ? copy_ : ring_).master};
    ids.insert(ids.end(), masters.begin(), masters.end());
    for (const WrappedKey& key : row.keys) {
      Found& found = found_.emplace_back(Found{key, in_ring, row.master, {}});
      if (needs_kms(row, key) && !is_kms_master(row.master)) found.master = kKmsMasterPrefix;
      for (const std::string& id : ids) {
        const Result<pki::CipherKey> plain = wrapper.unwrap(id, key.wrapped);
        if (!plain.ok()) continue;
        found.plain = *plain;
        found.master = id;
        // Unwrapping with a KMS succeeds whichever master key id is passed. So only the ids that are recorded
        // in the rows say which KMS key is needed.
        if (is_kms_master(id) && id != ids[0] && id != ids[1]) found.key.wrapped.clear();
        break;
      }
    }
  }
}

void RingRepair::add_secret(const store::Entry& entry) {
  const std::optional<KeyNumber> number = key_number_of(entry.value);
  if (!number) return;
  const auto decrypts = [&](const Found& found) {
    return found.plain && open_value(*found.plain, entry.key, entry.value).ok();
  };
  if (const auto known = proven_.find(*number); known != proven_.end() && decrypts(found_[known->second]))
    return;
  const auto found = std::ranges::find_if(found_, decrypts);
  if (found == found_.end())
    unreadable_.insert(*number);
  else if (!proven_.emplace(*number, found - found_.begin()).second)
    has_clash_ = true;
}

bool RingRepair::copy_is_intact_and_newer() const {
  KeyNumber of_ring = 0, of_copy = 0;
  for (const Found& found : found_) {
    if (!found.in_ring && !found.plain) return false;
    KeyNumber& newest = found.in_ring ? of_ring : of_copy;
    newest = std::max(newest, found.key.number);
  }
  return copy_parses_ && of_copy > of_ring;
}

bool RingRepair::may_be_needed(const Found& found) const {
  if (!parses(found)) return !unreadable_.empty();
  // Other api-servers may be writing with the keys of the ring, unless it is outdated.
  if (found.in_ring && !copy_is_intact_and_newer()) return true;
  // If other Secrets with the same key number can be decrypted, trying a key with another number does not
  // help.
  return std::ranges::any_of(
      unreadable_, [&](KeyNumber number) { return number == found.key.number || !proven_.contains(number); });
}

std::vector<std::string> RingRepair::missing_masters() const {
  std::vector<std::string> masters;
  for (const Found& found : found_) {
    const bool is_intact_somewhere = std::ranges::any_of(found_, [&](const Found& other) {
      return other.plain && other.key.number == found.key.number &&
             other.key.created_unix_ms == found.key.created_unix_ms;
    });
    if (!is_intact_somewhere && may_be_needed(found)) masters.push_back(found.master);
  }
  return masters;
}

std::vector<std::string> RingRepair::masters_of_newer_keys() const {
  const std::map<KeyNumber, const Found*> keys = chosen();
  const KeyNumber newest = keys.empty() ? 0 : keys.rbegin()->first;
  std::vector<std::string> masters;
  for (const Found& found : found_)
    if (!found.plain && parses(found) && found.key.number > newest) masters.push_back(found.master);
  return masters;
}

KeyNumber RingRepair::highest_number() const {
  KeyNumber highest = 0;
  for (const Found& found : found_)
    if (parses(found) && found.key.number <= INT32_MAX) highest = std::max(highest, found.key.number);
  return highest;
}

bool RingRepair::is_complete() const {
  const std::map<KeyNumber, const Found*> keys = chosen();
  if (has_clash_ || keys.empty() || !missing_masters().empty()) return false;
  if (!masters_of_newer_keys().empty()) return false;
  // The scan of a row that does not parse can overlook a damaged key.
  return ring_parses_ || copy_parses_ ||
         std::ranges::all_of(unreadable_, [&](KeyNumber number) { return keys.contains(number); });
}

const RingRepair::Found* RingRepair::newest_intact() const {
  const Found* newest = nullptr;
  for (const Found& found : found_)
    if (found.plain && (newest == nullptr || found.key.number > newest->key.number)) newest = &found;
  return newest;
}

std::map<KeyNumber, const RingRepair::Found*> RingRepair::chosen() const {
  std::map<KeyNumber, const Found*> keys;
  for (const auto& [number, place] : proven_) keys[number] = &found_[place];
  // A key also keeps its recorded number, because old versions and concurrent writers use that number. Unused
  // keys are not restored from a copy that predates a change of the master key.
  const Found* newest = newest_intact();
  // Unused keys are not restored from an outdated ring either, because a KMS may no longer wrap with the
  // master key of the copy.
  const bool keeps_ring = !copy_is_intact_and_newer() || !is_kms_master(newest->master);
  for (const Found& found : found_) {
    // A corrupted key number must not turn a retired data key into the newest one.
    const auto is_same = [&](const auto& key) { return key.second->plain == found.plain; };
    if (!parses(found) && std::ranges::any_of(keys, is_same)) continue;
    if (found.plain && found.key.number != 0 &&
        ((found.in_ring && keeps_ring) || found.master == newest->master))
      keys.emplace(found.key.number, &found);
  }
  return keys;
}

DataKeys RingRepair::result(std::int64_t now_unix_ms) const {
  DataKeys keys{.row = ring_};
  if (const Found* newest = newest_intact()) keys.ring.master = newest->master;
  for (const auto& [number, found] : chosen()) {
    keys.keys[number] = *found->plain;
    WrappedKey& key = keys.ring.keys.emplace_back(found->key);
    key.number = number;
    if (found->master != keys.ring.master) key.wrapped.clear();
    // A KMS wraps only with its current master key, which may be newer than this one.
    for (const Found& other : found_)
      if (key.wrapped.empty() && other.plain == found->plain && other.master == keys.ring.master)
        key.wrapped = other.key.wrapped;
    if (key.created_unix_ms < kEarliestKeyDateMs) key.created_unix_ms = now_unix_ms;
    if (proven_.contains(number)) key.unused_since = 0;
  }
  if (!keys.ring.keys.empty()) keys.ring.keys.back().unused_since = 0;
  return keys;
}

store::Txn RingRepair::keep_damaged_rows() const {
  store::Txn txn{{{std::string(kKeyRingCopyKey), copy_ == nullptr ? 0 : copy_->mod_revision}}, {}};
  const std::map<KeyNumber, const Found*> keys = chosen();
  for (const bool in_ring : {true, false}) {
    const store::EntryPtr& row = in_ring ? ring_ : copy_;
    const auto is_dropped = [&](const Found& found) {
      return found.in_ring == in_ring &&
             std::ranges::none_of(keys, [&](const auto& key) { return key.second->plain == found.plain; });
    };
    if (row == nullptr || (row_parses(row) && std::ranges::none_of(found_, is_dropped))) continue;
    const std::string name = (in_ring ? "ring-" : "copy-") + std::to_string(row->mod_revision);
    txn.ops.push_back(
        {store::Op::Type::kPut, std::string(kDamagedRingPrefix) + name, std::string(row->value)});
  }
  return txn;
}

}  // namespace coxswain::registry::sealing
