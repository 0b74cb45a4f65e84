#include "libs/registry/sealing/key_keeper.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "libs/common/log/log.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/sealing/erasure_requests.h"
#include "libs/registry/sealing/ring_repair.h"
#include "libs/registry/system/server_endpoints_plan.h"
#include "libs/store/erasure.h"
#include "libs/store/membership/levels.h"

namespace coxswain::registry::sealing {
namespace {

constexpr std::int64_t kLookSoonMs = 50, kLookAgainMs = 1'000, kLookIdleMs = 60'000;
// Limits for the transactions that are sent at once. The writes of clients wait behind them.
constexpr std::size_t kBatchValues = 100, kBatchValueBytes = 256u << 10;
constexpr int kRingAttempts = 5;
constexpr const char* kPrefixesWait =
    "the key that signs tokens, or a resource of --encrypt-resources, is not encrypted yet: ";

// Gives `ask` a callback, and waits until the store has called it.
template <typename T, typename Ask>
Result<T> await_store(const std::stop_token& stop, const Ask& ask) {
  struct Pending {
    std::mutex mutex;
    std::condition_variable_any arrived;
    std::optional<Result<T>> result;  // guarded by mutex
  };
  const auto pending = std::make_shared<Pending>();
  ask([pending](Result<T> result) {
    const std::lock_guard lock(pending->mutex);
    pending->result = std::move(result);
    pending->arrived.notify_all();
  });
  std::unique_lock lock(pending->mutex);
  if (!pending->arrived.wait(lock, stop, [&] { return pending->result.has_value(); }))
    return make_error(ErrorCode::kCancelled, "stopped while waiting for the store");
  return *std::move(pending->result);
}

// Returns false if a condition of the transaction does not hold.
Result<bool> commit_txn(store::Store& store, store::Txn txn, const std::stop_token& stop) {
  const Result<store::TxnResult> result = await_store<store::TxnResult>(
      stop, [&](store::Store::TxnDone done) { store.txn(std::move(txn), std::move(done)); });
  if (!result.ok()) return result.error();
  return result->succeeded;
}

// Each Secret needs a transaction of its own. If two had the same revision, a watch that is interrupted
// between their events would resume after both. All are sent at once, so that the store commits them
// together.
Result<std::vector<Result<bool>>> commit_each(store::Store& store, const std::vector<store::Txn>& txns,
                                              const std::stop_token& stop) {
  using Outcomes = std::vector<Result<bool>>;
  if (txns.empty()) return Outcomes();
  struct Gathered {
    std::mutex mutex;
    Outcomes outcomes;     // guarded by mutex
    std::size_t left = 0;  // guarded by mutex
  };
  const auto all = std::make_shared<Gathered>();
  all->outcomes.assign(txns.size(), Result<bool>(false));
  all->left = txns.size();
  return await_store<Outcomes>(stop, [&](const auto& done) {
    for (std::size_t i = 0; i < txns.size(); ++i) {
      store.txn(txns[i], [all, i, done](const Result<store::TxnResult>& result) {
        const std::lock_guard lock(all->mutex);
        all->outcomes[i] = result.ok() ? Result<bool>(result->succeeded) : Result<bool>(result.error());
        if (--all->left == 0) done(std::move(all->outcomes));
      });
    }
  });
}

Result<void> catch_up_with(store::Store& store, const std::stop_token& stop) {
  return await_store<void>(stop, [&](store::Store::BarrierDone done) { store.barrier(std::move(done)); });
}

bool has_master(const std::vector<std::string>& masters, const std::string& id) {
  return std::ranges::contains(masters, id);
}

Error not_now(std::string why) { return make_error(ErrorCode::kConflict, std::move(why)); }

Error ring_keeps_changing() {
  return not_now(
      "the encryption keys were changed by another request or api-server at the same time: try again");
}

store::Txn put_ring_and_copy(const DataKeys& before, const KeyRing& ring, store::Txn txn = {}) {
  txn.compares.push_back(before.unchanged());
  for (const std::string_view key : {kKeyRingKey, kKeyRingCopyKey})
    txn.ops.push_back({store::Op::Type::kPut, std::string(key), encode_key_ring(ring)});
  return txn;
}

// In an idle store, the key ring and its copy can end up in the same disk block, and be damaged together. So
// the copy is written again after the hourly flush has stored the ring.
bool copy_rewrite_is_due(const store::Store& store, const DataKeys& keys) {
  constexpr std::int64_t kFlushedAfterMs = 2 * 3'600'000;
  const store::EntryPtr copy = store.get(kKeyRingCopyKey).value_or(nullptr);
  return copy != nullptr && copy->mod_revision == keys.row->mod_revision &&
         keys.ring.keys.back().created_unix_ms < system_clock().unix_ms() - kFlushedAfterMs;
}

// Returns null if the store has no copy.
Result<store::EntryPtr> read_ring_copy(const store::Store& store) {
  const Result<store::EntryPtr> row = store.get(kKeyRingCopyKey);
  if (!row.ok() && row.error().code != ErrorCode::kNotFound) return row.error();
  return row.value_or(nullptr);
}

bool ring_has_changed(const store::Store& store, const DataKeys& keys) {
  const store::EntryPtr row = store.get(kKeyRingKey).value_or(nullptr);
  return row != nullptr && row->mod_revision != keys.row->mod_revision;
}

// A member that is down does not report its master keys, but may be the only one that has the needed key.
Result<void> check_all_members_run(const store::GroupStatus& group, const std::vector<LiveServer>& others) {
  // Counts members instead of leases, because a member that has restarted at another address has two leases
  // for a while.
  const auto running = std::ranges::count_if(group.members, [&](const store::MemberStatus& member) {
    const std::uint64_t id = member.record.id;
    return member.in_group && (id == group.member || std::ranges::count(others, id, &LiveServer::member) > 0);
  });
  const auto members = std::ranges::count_if(group.members, &store::MemberStatus::in_group);
  if (running >= members) return {};
  return not_now("only " + std::to_string(running) + " of the " + std::to_string(members) +
                 " members of the store report their keys, and the others may have the master key: start, "
                 "upgrade or remove them. "
                 "`coxctl store status` names them");
}

}  // namespace

KeyKeeper::KeyKeeper(store::Store& store, KeyWrapper& wrapper, CurrentKeys& keys, SealingOptions options,
                     Decided decided)
    : store_(store),
      wrapper_(wrapper),
      keys_(keys),
      options_(std::move(options)),
      decided_(std::move(decided)),
      // This prefix covers the key ring, the api-servers' reports of their master keys, and their leases.
      follower_(store, "/coxswain/", [this](const std::stop_token& stop) { return look(stop); }) {
  static_cast<void>(refresh());  // loads the keys for the first request; the thread logs any error
  follower_.start();
}

// ---- shared by the thread and the operator's requests ----

Result<std::vector<std::string>> KeyKeeper::refresh() {
  Result<std::vector<std::string>> masters = wrapper_.refresh();
  keys_.forget_problem();
  return masters;
}

Result<std::vector<LiveServer>> KeyKeeper::others() const {
  if (options_.server.empty()) return std::vector<LiveServer>();
  COX_ASSIGN_OR_RETURN(const store::RangeResult leases,
                       store_.range({.prefix = std::string(kServerLeasePrefix)}));
  COX_ASSIGN_OR_RETURN(const store::RangeResult reports,
                       store_.range({.prefix = std::string(kReportPrefix)}));
  std::vector<LiveServer> servers = live_servers(leases.entries, reports.entries);
  std::erase_if(servers, [this](const LiveServer& server) { return server.address == options_.server; });
  return servers;
}

// Returns the same errors as check_all_can_read(). Also checks the store's level (libs/store/release.h),
// because members that are down do not report their master keys.
Result<void> KeyKeeper::check_readers(const std::string& master) const {
  if (options_.admin != nullptr && options_.admin->status().level < kSealingLevel) {
    return make_error(
        ErrorCode::kUnimplemented,
        "a member of the store runs an earlier release, or has never run: `coxctl store status` names it");
  }
  COX_ASSIGN_OR_RETURN(const std::vector<LiveServer> servers, others());
  COX_RETURN_IF_ERROR(check_all_can_read(servers, master));
  return prefixes().check_known_to(servers);
}

Result<store::Txn> KeyKeeper::plan_prefixes(const std::string& master) const {
  store::Txn txn = prefixes().add(options_.prefixes);
  if (txn.ops.empty()) return txn;
  COX_ASSIGN_OR_RETURN(const std::vector<LiveServer> servers, others());
  COX_RETURN_IF_ERROR(check_all_can_read(servers, master));
  if ((options_.admin != nullptr && options_.admin->status().level < kPrefixesLevel) ||
      !std::ranges::all_of(servers, &LiveServer::knows_prefixes))
    return not_now("another api-server runs an earlier release: upgrade it");
  return txn;
}

// A store with one member does not record its level (libs/store/release.h). So this row is what makes earlier
// releases refuse to open the store.
void KeyKeeper::record_level(store::Txn& txn) const {
  if (options_.server.empty() && options_.admin != nullptr)
    txn.ops.push_back({store::Op::Type::kPut, std::string(store::kLevelKey),
                       std::to_string(options_.admin->status().level)});
}

std::string KeyKeeper::problem_of(const DataKeys& keys,
                                  const Result<std::vector<std::string>>& masters) const {
  if (!masters.ok()) return masters.error().message;
  if (keys.problem) return keys.problem->message;
  if (keys.row == nullptr) {
    const Result<void> ready = check_readers(masters->front());
    return ready.ok() ? "" : "Secrets are not encrypted yet: " + ready.error().message;
  }
  const std::string remedy =
      ", and run `coxctl store keys reset --yes` before you restart this api-server. No Secret is lost then";
  if (!has_master(*masters, keys.ring.master)) {
    const bool in_kms = is_kms_master(keys.ring.master);
    return "the master key " + keys.ring.master + " is no longer in " +
           (in_kms ? "the KMS" : wrapper_.place()) +
           ", so this api-server could not read Secrets after a restart. Put it back. If it is lost, " +
           (in_kms ? "give the plugin a new key"
                   : "put one new key (`openssl rand -base64 32`) into that file of each api-server") +
           remedy;
  }
  if (const Result<void> checked = wrapper_.last_check(); !checked.ok())
    return checked.error().message +
           ". So this api-server could not read Secrets after a restart. Repair its plugin. If the key in "
           "the KMS was replaced, make sure that all plugins have the new one" +
           remedy;
  return {};
}

Result<RingRepair> KeyKeeper::plan_repair(const DataKeys& keys, const store::EntryPtr& copy,
                                          const std::vector<std::string>& masters) const {
  RingRepair repair(keys.row, copy, wrapper_, masters);
  for (Cursor cursor;;) {
    COX_ASSIGN_OR_RETURN(const std::vector<store::EntryPtr> entries, read_some(cursor));
    if (entries.empty()) return repair;
    for (const store::EntryPtr& entry : entries) repair.add_secret(*entry);
  }
}

Result<void> KeyKeeper::check_ring_is_unused(const KeyRing& ring, const std::string& next_master) const {
  if (next_master.empty() || next_master == ring.master) return {};
  COX_ASSIGN_OR_RETURN(const std::vector<LiveServer> servers, others());
  for (const LiveServer& server : servers)
    if (!server.in_use.empty() && server.in_use == ring.master)
      return not_now("the key ring is outdated, but the api-server " + server.address +
                     " still writes with it: give that api-server the master key " + next_master);
  return {};
}

Result<bool> KeyKeeper::repair_ring(const DataKeys& keys, const std::vector<std::string>& masters,
                                    const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const store::EntryPtr copy, read_ring_copy(store_));
  if (keys.row == nullptr) {
    if (copy == nullptr) return false;
    // Restores the key ring from its copy even if the copy is damaged. Otherwise a new key ring would
    // overwrite the copy.
    const store::Op put{store::Op::Type::kPut, std::string(kKeyRingKey), std::string(copy->value)};
    COX_ASSIGN_OR_RETURN(const bool restored, commit_txn(store_, {{keys.unchanged()}, {put}}, stop));
    if (restored) log_warning("the store had lost data keys of Secrets; they were restored from their copy");
    return true;
  }
  if (!keys.problem && copy != nullptr && copy->value == keys.row->value) return false;
  // After a rotation by another api-server, the copy and the Secrets are newer than `keys`.
  if (ring_has_changed(store_, keys)) return true;
  // A server that only lacks the master key need not read all Secrets every second.
  if (keys.problem) {
    const RingRepair rows(keys.row, copy, wrapper_, masters);
    if (!rows.missing_masters().empty()) return *keys.problem;
    COX_RETURN_IF_ERROR(check_ring_is_unused(keys.ring, rows.result(0).ring.master));
  }
  COX_ASSIGN_OR_RETURN(const RingRepair repair, plan_repair(keys, copy, masters));
  if (ring_has_changed(store_, keys)) return true;
  if (!repair.is_complete())
    return not_now(
        "the key ring cannot be repaired without losing a data key: check the key file and the KMS plugin, "
        "and then see what `coxctl store keys reset` says without --yes");
  DataKeys repaired = repair.result(system_clock().unix_ms());
  for (WrappedKey& key : repaired.ring.keys) {
    if (!key.wrapped.empty()) continue;
    COX_ASSIGN_OR_RETURN(key.wrapped, wrapper_.wrap(repaired.ring.master, repaired.keys.at(key.number)));
  }
  // Another api-server may have started while the Secrets were read.
  if (keys.problem) COX_RETURN_IF_ERROR(check_ring_is_unused(keys.ring, repaired.ring.master));
  COX_ASSIGN_OR_RETURN(
      const bool written,
      commit_txn(store_, put_ring_and_copy(keys, repaired.ring, repair.keep_damaged_rows()), stop));
  if (written && repaired.ring != keys.ring)
    log_warning("the store had lost data keys of Secrets; they were restored from the key ring and its copy");
  return true;
}

Result<bool> KeyKeeper::add_key(const DataKeys& keys, KeyNumber after, const std::string& master,
                                const std::stop_token& stop, store::Txn also) {
  COX_RETURN_IF_ERROR(wrapper_.keep(master));
  KeyRing ring{master, {}};
  COX_ASSIGN_OR_RETURN(ValueCounts values, count_values());
  ++values.sealed[values.of_signing_key];
  if (!keys.problem) ring.keys = keys_to_keep(keys.ring, store_.stats().compacted, values.sealed);
  for (WrappedKey& key : ring.keys) {
    COX_ASSIGN_OR_RETURN(key.wrapped, wrapper_.wrap(master, keys.keys.at(key.number)));
  }
  COX_ASSIGN_OR_RETURN(const pki::CipherKey fresh, pki::random_cipher_key());
  COX_ASSIGN_OR_RETURN(std::string wrapped, wrapper_.wrap(master, fresh));
  // The number of a lost data key is not reused, because an operator may still restore that key. A damaged
  // Secret can contain any key number.
  for (const auto& [number, count] : values.sealed)
    if (number <= INT32_MAX) after = std::max(after, number);
  ring.keys.push_back({after + 1, std::move(wrapped), system_clock().unix_ms(), 0});
  store::Txn txn = put_ring_and_copy(keys, ring, std::move(also));
  if (keys.row == nullptr) record_level(txn);
  COX_ASSIGN_OR_RETURN(const bool added, commit_txn(store_, std::move(txn), stop));
  if (added)
    log_info("Secrets have a new data key", {{"number", std::to_string(after + 1)}, {"master", master}});
  return added;
}

// It looks at all objects, because a rescued store may have lost the list of prefixes, and a rotation must
// not drop a data key that is in use. The key that signs tokens comes first, so it is done when all objects
// are.
Result<std::vector<store::EntryPtr>> KeyKeeper::read_some(Cursor& cursor) const {
  constexpr std::string_view kScanned[] = {kSigningKeyRow, kObjectsPrefix};
  const SealedPrefixes sealed = prefixes();
  while (cursor.prefix < std::size(kScanned)) {
    COX_ASSIGN_OR_RETURN(
        store::RangeResult page,
        store_.range(
            {.prefix = std::string(kScanned[cursor.prefix]), .after = cursor.after, .limit = kBatchValues}));
    if (page.entries.empty()) {
      cursor = {cursor.prefix + 1, {}};
      continue;
    }
    cursor.after = page.entries.back()->key;
    std::erase_if(page.entries, [&](const store::EntryPtr& entry) {
      return !is_sealed(entry->value) && !sealed.covers(entry->key);
    });
    if (page.entries.empty()) continue;
    std::size_t count = 1, bytes = page.entries.front()->value.size();
    while (count < page.entries.size() && (bytes += page.entries[count]->value.size()) <= kBatchValueBytes)
      ++count;
    page.entries.resize(count);
    cursor.after = page.entries.back()->key;
    return std::move(page.entries);
  }
  return std::vector<store::EntryPtr>();
}

Result<ValueCounts> KeyKeeper::count_values() const {
  ValueCounts counts;
  for (Cursor cursor;;) {
    COX_ASSIGN_OR_RETURN(const std::vector<store::EntryPtr> entries, read_some(cursor));
    if (entries.empty()) return counts;
    for (const store::EntryPtr& entry : entries) {
      const KeyNumber number = key_number_of(entry->value).value_or(0);
      if (entry->key == kSigningKeyRow)
        counts.of_signing_key = number;
      else
        ++(is_sealed(entry->value) ? counts.sealed[number] : counts.plain);
    }
  }
}

// ---- the thread ----

Result<PrefixFollower::Next> KeyKeeper::look(const std::stop_token& stop) {
  const Result<std::int64_t> wait_ms = care(stop);
  if (wait_ms.ok()) return PrefixFollower::Next{0, *wait_ms};
  const bool passes =
      wait_ms.error().code == ErrorCode::kUnavailable || wait_ms.error().code == ErrorCode::kCancelled;
  if (!passes && throttle_.due("error"))
    log_warning("cannot maintain the encryption keys for Secrets", {{"error", wait_ms.error().message}});
  return PrefixFollower::Next{0, kLookAgainMs};
}

Result<std::int64_t> KeyKeeper::care(const std::stop_token& stop) {
  const Result<std::vector<std::string>> masters = refresh();
  if (!store_.stats().serving) {
    // The waiting writes were not executed. Later writes first check by themselves that the store is serving.
    if (serving_since_ms_)
      decided_(make_error(ErrorCode::kUnavailable, "the store does not accept requests"));
    return 5 * kLookSoonMs;
  }
  if (!serving_since_ms_) serving_since_ms_ = system_clock().now_ms();
  COX_ASSIGN_OR_RETURN(const DataKeysPtr keys, keys_.get());
  const Result<void> reported = report(masters.value_or({}), *keys, stop);
  const Result<bool> repaired = repair_ring(*keys, masters.value_or({}), stop);
  if (repaired.value_or(false)) {
    rewriting_ = {};  // more Secrets may be readable now
    return kLookSoonMs;
  }
  if (keys->row == nullptr) return repaired.ok() ? begin(masters, stop) : repaired.error();
  // This error applies only to writes of Secrets that find no key ring in the store.
  decided_(make_error(ErrorCode::kUnavailable, "the store has lost its key ring: try again"));
  const std::string problem = problem_of(*keys, masters);
  if (!problem.empty() && throttle_.due(problem)) log_error(problem);
  const bool repair_waits = !repaired.ok() && repaired.error().code == ErrorCode::kConflict;  // see not_now()
  // If the repair has to wait, its error tells the operator what to do. Other errors would only repeat
  // `problem`.
  if (keys->problem && repair_waits) return repaired.error();
  if (keys->problem) return kLookAgainMs;
  if (problem.empty()) COX_RETURN_IF_ERROR(wrapper_.keep(keys->ring.master));
  if (!repaired.ok()) return repaired.error();
  // Nothing more is sealed while the master key may be lost.
  const Result<void> added = problem.empty() ? add_prefixes(*keys, stop) : Result<void>();
  COX_RETURN_IF_ERROR(rewrite(keys, stop));
  if (rewriting_.to != 0 && !rewriting_.done) return std::int64_t{0};
  if (!reported.ok()) return reported.error();
  if (copy_rewrite_is_due(store_, *keys)) {
    const store::Op put{store::Op::Type::kPut, std::string(kKeyRingCopyKey), encode_key_ring(keys->ring)};
    COX_RETURN_IF_ERROR(commit_txn(store_, {{keys->unchanged()}, {put}}, stop));
  }
  if (!added.ok() && throttle_.due("prefixes")) log_info(kPrefixesWait + added.error().message);
  return problem.empty() && added.ok() ? kLookIdleMs : kLookAgainMs;
}

Result<void> KeyKeeper::add_prefixes(const DataKeys& keys, const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(store::Txn txn, plan_prefixes(keys.ring.master));
  if (txn.ops.empty()) return {};
  COX_RETURN_IF_ERROR(catch_up_with(store_, stop));
  COX_RETURN_IF_ERROR(plan_prefixes(keys.ring.master));
  record_level(txn);
  COX_RETURN_IF_ERROR(commit_txn(store_, std::move(txn), stop));  // a conflicting write wakes this thread
  return {};
}

Result<void> KeyKeeper::rewrite(const DataKeysPtr& keys, const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const std::vector<LiveServer> servers, others());
  const SealedPrefixes sealed = prefixes();
  bool has_older = false;
  for (const LiveServer& server : servers) {
    has_older = has_older || !server.masters || sealed.are_unknown_to(server);
    // Only one api-server re-encrypts Secrets: the one with the lowest address that has the master key. When
    // it dies, its lease expires.
    if (server.address < options_.server && server.has(keys->ring.master) && !sealed.are_unknown_to(server)) {
      rewriting_ = {};
      return {};
    }
  }
  // A plain write that was in flight when its prefix was added may arrive behind the cursor. A condition in
  // each write would prevent that, but would slow down all kinds.
  const bool may_have_plain = sealed.resources().size() > 1 || rewriting_.left_plain;
  const std::int64_t now_ms = system_clock().now_ms();
  if (may_have_plain && now_ms >= rewriting_.began_ms + kLookIdleMs) rewriting_.again = true;
  if (rewriting_.to != keys->newest() || rewriting_.prefixes != sealed.revision() ||
      (rewriting_.done && rewriting_.again))
    rewriting_ = {.to = keys->newest(), .prefixes = sealed.revision(), .began_ms = now_ms};
  rewriting_.again = rewriting_.again || has_older;
  const std::int64_t until_ms = now_ms + kLookAgainMs;
  while (!rewriting_.done && system_clock().now_ms() < until_ms && !stop.stop_requested()) {
    COX_ASSIGN_OR_RETURN(const DataKeysPtr now, keys_.get());
    if (now != keys || prefixes().revision() != rewriting_.prefixes) break;
    COX_RETURN_IF_ERROR(rewrite_some(*keys, stop));
  }
  return {};
}

// Updates the row in which this api-server reports its master keys, and deletes the reports of api-servers
// that no longer have a lease.
Result<void> KeyKeeper::report(const std::vector<std::string>& masters, const DataKeys& keys,
                               const std::stop_token& stop) {
  if (options_.server.empty()) return {};
  const Result<store::EntryPtr> lease = store_.get(std::string(kServerLeasePrefix) + options_.server);
  if (!lease.ok()) return {};  // the creation of the lease triggers the next check
  const std::uint64_t member = options_.admin != nullptr ? options_.admin->status().member : 0;
  const store::Op own{store::Op::Type::kPut, std::string(kReportPrefix) + options_.server,
                      encode_report((*lease)->create_revision, masters, keys.problem ? "" : keys.ring.master,
                                    !wrapper_.last_check().ok(), member)};
  COX_ASSIGN_OR_RETURN(const store::RangeResult reports,
                       store_.range({.prefix = std::string(kReportPrefix), .limit = kBatchValues}));
  store::Txn txn;
  for (const store::EntryPtr& row : reports.entries) {
    const std::string address(row->key.substr(kReportPrefix.size()));
    if (row->key == own.key || store_.get(std::string(kServerLeasePrefix) + address).ok()) continue;
    txn.compares.push_back({std::string(row->key), row->mod_revision});
    txn.ops.push_back({store::Op::Type::kDelete, std::string(row->key), {}});
  }
  if (const Result<store::EntryPtr> row = store_.get(own.key); !row.ok() || (*row)->value != own.value)
    txn.ops.push_back(own);
  // A conflict needs no retry here. It means that another api-server has changed a report, and that change
  // wakes this thread again.
  if (!txn.ops.empty()) COX_RETURN_IF_ERROR(commit_txn(store_, std::move(txn), stop));
  return {};
}

// Creates the first key ring. While that is not possible, decides whether writes of Secrets wait, fail, or
// are stored in plain text.
Result<std::int64_t> KeyKeeper::begin(const Result<std::vector<std::string>>& masters,
                                      const std::stop_token& stop) {
  const auto make = [&]() -> Result<bool> {
    if (!masters.ok()) return masters.error();
    COX_RETURN_IF_ERROR(check_readers(masters->front()));
    COX_RETURN_IF_ERROR(catch_up_with(store_, stop));
    COX_ASSIGN_OR_RETURN(const DataKeysPtr keys, keys_.get());
    if (keys->row != nullptr) return false;
    COX_RETURN_IF_ERROR(check_readers(masters->front()));
    return add_key(*keys, 0, masters->front(), stop, plan_prefixes(masters->front()).value_or({}));
  };
  const Result<bool> made = make();
  if (made.ok()) return *made ? 0 : kLookSoonMs;
  const Error& error = made.error();
  const bool has_values = store_.count(kSecretsPrefix) > 0;
  if (!has_values && system_clock().now_ms() < *serving_since_ms_ + options_.patience_ms) return kLookSoonMs;
  // A store that has no space for the ring must still let its Secrets be deleted.
  const bool plain =
      error.code == ErrorCode::kUnimplemented || (error.code == ErrorCode::kResourceExhausted && has_values);
  const std::string said =
      (plain ? "Secrets are not encrypted yet: " : "Secrets cannot be written yet: ") + error.message;
  decided_(plain ? Result<void>() : make_error(ErrorCode::kUnavailable, said));
  if (!stop.stop_requested() && throttle_.due("begin")) log_warning(said);
  return kLookAgainMs;
}

// Each write of an encrypted value requires an unchanged key ring. So no Secret that the cursor has passed
// can be written with an older key.
Result<void> KeyKeeper::rewrite_some(const DataKeys& keys, const std::stop_token& stop) {
  Cursor next = rewriting_.cursor;
  COX_ASSIGN_OR_RETURN(const std::vector<store::EntryPtr> entries, read_some(next));
  if (entries.empty()) return end_rewriting(keys, stop);
  // A rescued store may have lost the list. The pass begins again with the restored prefixes.
  if (store::Txn restore = prefixes().restore(entries, keys); !restore.ops.empty()) {
    COX_RETURN_IF_ERROR(commit_txn(store_, std::move(restore), stop));
    return {};
  }
  std::vector<store::Txn> txns;
  std::vector<std::size_t> plain_txns;  // the indexes of those that replace a plain value
  std::int64_t failed = 0;
  for (const store::EntryPtr& entry : entries) {
    if (key_number_of(entry->value) == keys.newest()) continue;
    Result<PlainValue> plain = is_sealed(entry->value) ? keys.open(*entry) : without_revision(*entry);
    if (!plain.ok()) {
      if (throttle_.due("value")) log_error(plain.error().message);
      ++failed;
      continue;
    }
    if (!is_sealed(entry->value)) plain_txns.push_back(txns.size());
    txns.push_back(
        {{keys.unchanged(), {std::string(entry->key), entry->mod_revision}},
         {{store::Op::Type::kPut, std::string(entry->key), std::move(plain->bytes), plain->splice_at}}});
    std::vector<store::Op>& ops = txns.back().ops;
    // Earlier releases stored no public key, and tokens must stay valid without the master key.
    if (entry->key == kSigningKeyRow)
      if (Result<store::Op> put = put_public_key_of(ops.front().value); put.ok())
        ops.push_back(*std::move(put));
    COX_RETURN_IF_ERROR(keys.seal(ops.front()));
  }
  if (options_.admin != nullptr && !plain_txns.empty() && plain_mark(store_) == 0) {
    const store::Op mark{store::Op::Type::kPut, std::string(kPlainMarkKey), "found"};
    COX_RETURN_IF_ERROR(commit_txn(store_, {{}, {mark}}, stop));
  }
  COX_ASSIGN_OR_RETURN(const std::vector<Result<bool>> outcomes, commit_each(store_, txns, stop));
  for (const std::size_t i : plain_txns) {
    const bool too_large = !outcomes[i].ok() && outcomes[i].error().code == ErrorCode::kInvalidArgument;
    (too_large ? rewriting_.left_plain : rewriting_.replaced_plain) = true;
  }
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const Result<bool>& written = outcomes[i];
    if (written.ok() && !*written) return {};  // a conflict: the values are read again
    if (written.ok()) continue;
    if (written.error().code != ErrorCode::kInvalidArgument) return written.error();
    log_error("an object is too large to be encrypted: make it smaller",
              {{"key", txns[i].ops.front().key}, {"error", written.error().message}});
    ++failed;
  }
  rewriting_.cursor = std::move(next);
  rewriting_.failed += failed;
  return {};
}

Result<void> KeyKeeper::end_rewriting(const DataKeys& keys, const std::stop_token& stop) {
  const KeyRing ring = after_rewriting(keys.ring, store_.revision());
  const bool ends_rotation = rewriting_.failed == 0 && ring != keys.ring;
  store::Txn txn = ends_rotation ? put_ring_and_copy(keys, ring) : store::Txn();
  const bool has_new_prefix = prefixes_need_erasure(store_, keys, rewriting_.prefixes);
  const store::Revision mark = plain_mark(store_);
  const bool ends_plain = mark != 0 && !rewriting_.left_plain;
  if (ends_plain) {
    txn.compares.push_back({std::string(kPlainMarkKey), mark});
    txn.ops.push_back({store::Op::Type::kDelete, std::string(kPlainMarkKey), {}});
  }
  // A value that stays too large must neither delay the erasure of the others, nor cause one in each pass.
  const bool has_old_plain = ends_plain || rewriting_.replaced_plain || mark > last_erasure_request(store_);
  if (options_.admin != nullptr && (ends_rotation || has_new_prefix || has_old_plain))
    txn.ops.push_back({store::Op::Type::kPut, std::string(store::kErasureKey), "requested"});
  if (!txn.ops.empty()) {
    // Otherwise the request would seem to cover a prefix that this pass has not rewritten.
    txn.compares.push_back({std::string(kSealedPrefixesKey), rewriting_.prefixes});
    COX_ASSIGN_OR_RETURN(const bool written, commit_txn(store_, std::move(txn), stop));
    if (!written) return {};
  }
  if (ends_rotation)
    log_info("all Secrets are encrypted with the newest data key",
             {{"number", std::to_string(keys.newest())}});
  rewriting_.done = true;
  return {};
}

// ---- the operator ----

std::string KeyKeeper::kms_problem() const {
  const DataKeysPtr keys = keys_.get().value_or(nullptr);
  return keys != nullptr && keys->problem && is_kms_master(keys->ring.master) ? keys->problem->message : "";
}

Result<KeyStatus> KeyKeeper::status() {
  wrapper_.expire();
  const Result<std::vector<std::string>> masters = refresh();
  COX_ASSIGN_OR_RETURN(const DataKeysPtr keys, keys_.get());
  KeyStatus status{.ring = keys->ring,
                   .place = wrapper_.place(),
                   .masters = masters.value_or({}),
                   .problem = problem_of(*keys, masters)};
  COX_ASSIGN_OR_RETURN(status.others, others());
  if (status.problem.empty() && keys->row != nullptr) {
    const Result<void> all = check_all_can_read(status.others, keys->ring.master);
    if (!all.ok() && all.error().code == ErrorCode::kConflict)
      status.problem = all.error().message;
    else if (const Result<void> known = prefixes().check_known_to(status.others); !known.ok())
      status.problem = known.error().message;
  }
  if (status.problem.empty()) {
    const Result<std::int64_t> unreadable = delete_unreadable(*keys, INT64_MAX, /*dry_run=*/true, {});
    // After a concurrent rotation, Secrets may seem unreadable only because `keys` lacks their new data key.
    if (unreadable.value_or(0) > 0 && keys_.get().value_or(nullptr) == keys)
      status.problem = std::to_string(*unreadable) +
                       " of the Secrets cannot be decrypted. If this store was rescued, you can rescue its "
                       "old directory again with --backup; restoring that discards all later writes. "
                       "Otherwise restore a snapshot, or delete these Secrets with `coxctl store keys reset`";
  }
  if (status.problem.empty() && keys->row != nullptr) {
    const store::EntryPtr signing = store_.get(kSigningKeyRow).value_or(nullptr);
    if (signing != nullptr && is_sealed(signing->value) && !keys->open(*signing).ok() &&
        !ring_has_changed(store_, *keys))
      status.problem =
          "the key that signs tokens cannot be decrypted: replace it with `coxctl store keys reset`";
    else if (const Result<store::Txn> planned = plan_prefixes(keys->ring.master); !planned.ok())
      status.problem = kPrefixesWait + planned.error().message;
  }
  status.resources = prefixes().resources();
  if (options_.admin != nullptr && keys->row != nullptr) {
    const bool is_due = plain_mark(store_) != 0 ||
                        after_rewriting(keys->ring, store_.revision()) != keys->ring ||
                        prefixes_need_erasure(store_, *keys, prefixes().revision());
    status.erasing = members_that_erase(store_, options_.admin->status(), is_due);
  }
  COX_ASSIGN_OR_RETURN(status.values, count_values());
  return status;
}

Result<void> KeyKeeper::rotate(const std::stop_token& stop) {
  wrapper_.expire();
  const Result<std::vector<std::string>> masters = refresh();
  for (int attempt = 0; attempt < kRingAttempts; ++attempt) {
    COX_RETURN_IF_ERROR(catch_up_with(store_, stop));
    COX_ASSIGN_OR_RETURN(const DataKeysPtr keys, keys_.get());
    if (std::string problem = problem_of(*keys, masters); !problem.empty())
      return not_now(std::move(problem));
    if (const Result<void> ready = check_readers(masters->front()); !ready.ok())
      return not_now(ready.error().message);
    COX_ASSIGN_OR_RETURN(const bool repaired, repair_ring(*keys, *masters, stop));
    if (repaired) continue;
    COX_ASSIGN_OR_RETURN(store::Txn drop, drop_damaged_rows(*keys));
    COX_ASSIGN_OR_RETURN(const bool added,
                         add_key(*keys, keys->newest(), masters->front(), stop, std::move(drop)));
    if (added) return {};
  }
  return ring_keeps_changing();
}

Result<store::Txn> KeyKeeper::drop_damaged_rows(const DataKeys& keys) {
  COX_ASSIGN_OR_RETURN(const store::RangeResult rows,
                       store_.range({.prefix = std::string(kDamagedRingPrefix), .limit = kBatchValues}));
  store::Txn txn;
  if (rows.entries.empty()) return txn;
  COX_ASSIGN_OR_RETURN(const std::int64_t unreadable,
                       delete_unreadable(keys, INT64_MAX, /*dry_run=*/true, {}));
  if (unreadable > 0) return txn;
  for (const store::EntryPtr& row : rows.entries)
    txn.ops.push_back({store::Op::Type::kDelete, std::string(row->key), {}});
  return txn;
}

Result<std::int64_t> KeyKeeper::delete_unreadable(const DataKeys& keys, store::Revision examined,
                                                  bool dry_run, const std::stop_token& stop) {
  std::int64_t count = 0;
  for (Cursor cursor;;) {
    COX_ASSIGN_OR_RETURN(const std::vector<store::EntryPtr> entries, read_some(cursor));
    if (entries.empty()) return count;
    std::vector<store::Txn> txns;
    for (const store::EntryPtr& entry : entries) {
      if (!is_sealed(entry->value)) continue;
      const Result<PlainValue> plain = keys.open(*entry);
      if (plain.ok()) continue;
      // Other errors may be temporary, so they do not prove that the value is undecryptable.
      if (plain.error().code != ErrorCode::kCorruption && plain.error().code != ErrorCode::kCompacted)
        return plain.error();
      if (entry->mod_revision > examined) return ring_keeps_changing();
      txns.push_back({{keys.unchanged(), {std::string(entry->key), entry->mod_revision}},
                      {{store::Op::Type::kDelete, std::string(entry->key), {}}},
                      true});
      if (entry->key != kSigningKeyRow) ++count;
    }
    if (dry_run) continue;
    COX_ASSIGN_OR_RETURN(const std::vector<Result<bool>> outcomes, commit_each(store_, txns, stop));
    Result<void> all;
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      if (outcomes[i].value_or(false))
        log_warning("a value that could not be decrypted was deleted", {{"key", txns[i].ops.front().key}});
      else
        all = outcomes[i].ok() ? ring_keeps_changing() : outcomes[i].error();
    }
    COX_RETURN_IF_ERROR(all);
  }
}

Result<void> KeyKeeper::check_keys_are_lost(const DataKeys& keys, const RingRepair& repair,
                                            const std::vector<std::string>& masters) const {
  if (repair.has_clash())
    return not_now(
        "Secrets use two data keys with the same number: save and delete the Secrets that can be read, run "
        "this command again, and then create them again. Or restore a snapshot");
  std::vector<std::string> missing = repair.missing_masters();
  if (std::ranges::any_of(missing, is_kms_master)) {
    if (keys.problem && keys.problem->code == ErrorCode::kUnavailable) return *keys.problem;
    if (std::ranges::any_of(masters, is_kms_master))
      return make_error(ErrorCode::kUnavailable,
                        "the KMS plugin does not decrypt a data key that Secrets may need, so nothing was "
                        "deleted: give the plugin its earlier keys and try again, or restore a snapshot");
    if (!options_.kms_key_is_lost)
      return not_now(
          "Secrets may need a master key in a KMS: start this api-server with --kms-endpoint and a working "
          "plugin. If that key is destroyed, start it with --kms-key-is-lost instead");
  }
  // The checks above leave out unused keys. Otherwise an unused key that a KMS has lost would block every
  // reset.
  std::ranges::move(repair.masters_of_newer_keys(), std::back_inserter(missing));
  COX_ASSIGN_OR_RETURN(const std::vector<LiveServer> servers, others());
  const bool has_key = has_master(masters, keys.ring.master) && wrapper_.last_check().ok();
  for (const LiveServer& server : servers) {
    const bool only_other_has_key = !has_key && server.has(keys.ring.master) && !server.check_fails;
    if (only_other_has_key && is_kms_master(keys.ring.master))
      return not_now("the KMS plugin of the api-server " + server.address +
                     " had the master key a moment ago: check the plugins, and try again in 20 s");
    const auto only_other_has = [&](const std::string& id) {
      return server.has(id) && !has_master(masters, id);
    };
    if (only_other_has_key || std::ranges::any_of(missing, only_other_has))
      return not_now("the master key is not lost: copy the key file of the api-server " + server.address +
                     " to " + wrapper_.place());
    // The other api-servers are checked too, because behind a load balancer the operator cannot choose which
    // one gets the request.
    if (keys.problem && !server.in_use.empty() && server.in_use == keys.ring.master)
      return not_now(
          "the api-server " + server.address +
          " still has the master key in memory, so no Secret has to be deleted: do not restart it, "
          "and run this command with its address in the kubeconfig");
  }
  if (const Result<void> ready = check_readers(masters.front()); !ready.ok())
    return not_now(ready.error().message);
  if ((keys.problem || !missing.empty()) && options_.admin != nullptr)
    COX_RETURN_IF_ERROR(check_all_members_run(options_.admin->status(), servers));
  return {};
}

// The key ring changes last, so a reset that was interrupted can be repeated.
Result<std::int64_t> KeyKeeper::reset(bool dry_run, const std::stop_token& stop) {
  wrapper_.expire();
  const Result<std::vector<std::string>> masters = refresh();
  if (!masters.ok()) return not_now(masters.error().message);
  COX_RETURN_IF_ERROR(catch_up_with(store_, stop));
  const store::Revision examined = store_.revision();
  COX_ASSIGN_OR_RETURN(const DataKeysPtr keys, keys_.get());
  COX_ASSIGN_OR_RETURN(const store::EntryPtr copy, read_ring_copy(store_));
  COX_ASSIGN_OR_RETURN(const RingRepair repair, plan_repair(*keys, copy, *masters));
  if (const Result<void> lost = check_keys_are_lost(*keys, repair, *masters); !lost.ok())
    return keys->row != nullptr && ring_has_changed(store_, *keys) ? ring_keeps_changing() : lost.error();
  const DataKeys usable = repair.result(system_clock().unix_ms());
  COX_ASSIGN_OR_RETURN(const std::int64_t count, delete_unreadable(usable, examined, dry_run, stop));
  if (dry_run) return count;
  COX_ASSIGN_OR_RETURN(const bool added, add_key(usable, std::max(repair.highest_number(), usable.newest()),
                                                 masters->front(), stop, repair.keep_damaged_rows()));
  if (!added) return ring_keeps_changing();
  return count;
}

}  // namespace coxswain::registry::sealing
