#include "libs/registry/sealing/ring_repair.h"

#include <algorithm>
#include <utility>

namespace coxswain::registry::sealing {
namespace {

// September 2001. An earlier date is missing, or has lost digits.
constexpr std::int64_t kEarliestKeyDateMs = 1'000'000'000'000;

bool row_parses(const store::EntryPtr& row) { return row != nullptr && parse_key_ring(row->value).ok(); }

KeyRing scan_row(const store::EntryPtr& row) {
  return row == nullptr ? KeyRing() : scan_key_ring(row->value);
}

}  // namespace

RingRepair::RingRepair(store::EntryPtr ring, store::EntryPtr copy, const KeyWrapper& wrapper,
                       const std::vector<std::string>& masters)
    : ring_(std::move(ring)), copy_(std::move(copy)) {
  const bool ring_first = row_parses(ring_);
  for (const bool in_ring : {ring_first, !ring_first}) {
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
        // A KMS unwraps under any id, so only the recorded ids say which of its keys is needed.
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
    has_unreadable_ = true;
  else if (!proven_.emplace(*number, found - found_.begin()).second)
    has_clash_ = true;
}

std::vector<std::string> RingRepair::missing_masters() const {
  // Other api-servers may be writing with the keys of a ring that parses.
  const bool ring_may_be_used = row_parses(ring_);
  std::vector<std::string> masters;
  for (const Found& found : found_) {
    const bool is_intact_somewhere = std::ranges::any_of(found_, [&](const Found& other) {
      return other.plain && other.key.number == found.key.number &&
             other.key.created_unix_ms == found.key.created_unix_ms;
    });
    if (!is_intact_somewhere && (has_unreadable_ || (found.in_ring && ring_may_be_used)))
      masters.push_back(found.master);
  }
  return masters;
}

bool RingRepair::is_complete() const { return !has_clash_ && missing_masters().empty() && !chosen().empty(); }

const RingRepair::Found* RingRepair::newest_intact() const {
  const Found* newest = nullptr;
  for (const Found& found : found_)
    if (found.plain && (newest == nullptr || found.key.number > newest->key.number)) newest = &found;
  return newest;
}

std::map<KeyNumber, const RingRepair::Found*> RingRepair::chosen() const {
  std::map<KeyNumber, const Found*> keys;
  for (const auto& [number, place] : proven_) keys[number] = &found_[place];
  // A key also keeps its recorded number, for old versions and for the clients that are writing with it. A
  // copy from before a change of the master key brings back no unused keys.
  const Found* newest = newest_intact();
  for (const Found& found : found_)
    if (found.plain && found.key.number != 0 && (found.in_ring || found.master == newest->master))
      keys.emplace(found.key.number, &found);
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
