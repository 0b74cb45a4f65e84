#include "libs/registry/history/history.h"

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/registry/history/recorded_keys.h"
#include "libs/registry/sealing/sealed_store.h"

namespace coxswain::registry {
namespace {

// This is more than the audit log leaves free, so the history yields to that log, too.
constexpr std::uint64_t kDiskBytesLeftFree = 576 << 20;
constexpr int kWaitMs = 10, kMostWaitsAtStop = 20;

// The namespace kube-system cannot be deleted, so its uid identifies the cluster.
Result<std::string> uid_of_cluster(const store::Store& store) {
  COX_ASSIGN_OR_RETURN(const store::EntryPtr entry, store.get("/registry/core/namespaces/kube-system"));
  const std::size_t uid =
      json::find_member(entry->value, json::find_member(entry->value, 0, "metadata"), "uid");
  return std::string(uid == std::string_view::npos ? "" : json::string_at(entry->value, uid));
}

// Returns the version sealed with the newest key. If that is impossible, its value is dropped.
store::EntryPtr resealed(const sealing::DataKeys& keys, const store::EntryPtr& version) {
  const bool is_sealed = sealing::is_sealed(version->value), has_keys = keys.row != nullptr && !keys.problem;
  // A key that is newer than `keys` comes from a rotation that has just happened.
  if (is_sealed && (!has_keys || sealing::key_number_of(version->value) >= keys.newest())) return version;
  Result<sealing::PlainValue> plain = is_sealed ? keys.open(*version) : sealing::without_revision(*version);
  if (!has_keys || !plain.ok()) return archive::with_value(*version, "");
  store::Op op{store::Op::Type::kPut, std::string(version->key), std::move(plain->bytes), plain->splice_at};
  const bool has_sealed = keys.seal(op).ok();
  return archive::with_value(*version, has_sealed ? std::string_view(op.value) : "");
}

Result<archive::Protection> protection_of(const sealing::SealedStore& store) {
  COX_ASSIGN_OR_RETURN(const sealing::SealedPrefixes prefixes, store.sealed_prefixes());
  COX_ASSIGN_OR_RETURN(const sealing::DataKeysPtr keys, store.data_keys());
  const std::int64_t created_ms = keys->ring.keys.empty() ? 0 : keys->ring.keys.back().created_unix_ms;
  return archive::Protection{
      join({std::to_string(keys->newest()), std::to_string(created_ms), std::to_string(prefixes.revision())},
           " "),
      !keys->problem,
      {[prefixes](std::string_view key) { return prefixes.covers(key); },
       [keys](const store::EntryPtr& version) { return resealed(*keys, version); }}};
}

archive::RecorderOptions recorder_options(sealing::SealedStore& store, const HistorySettings& settings) {
  return {.archive = {settings.dir, &store::posix_env(), settings.retention_ms, settings.max_bytes,
                      kDiskBytesLeftFree, owner_of_change},
          .clock = &system_clock(),
          .is_shared = settings.is_shared,
          .keeps = is_recorded,
          .cluster_id = [&store] { return uid_of_cluster(store); },
          .protection = [&store] { return protection_of(store); },
          .on_event = [](const std::string& text) { log_warning(text); }};
}

}  // namespace

History::History(sealing::SealedStore& store, const HistorySettings& settings)
    : store_(store), recorder_(store.below(), recorder_options(store, settings)) {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    // After an exception, the recorder may have lost changes that it has taken from its watch.
    for (std::int64_t wait_ms = 0; sleep_for_ms(wait_ms, stop) && !stop.stop_requested();) {
      if (!contain("history", [&] { wait_ms = recorder_.step(); }))
        contain("history", [&] { wait_ms = recorder_.disconnect("the api-server was short of memory"); });
    }
    contain("history", [&] {
      // A history that has never been opened would begin only with the next run, without these changes.
      for (int waits = 0; waits < kMostWaitsAtStop && recorder_.is_behind(0); ++waits) {
        recorder_.step();
        sleep_for_ms(kWaitMs, {});
      }
      recorder_.finish();
    });
  });
}

std::unique_ptr<History> History::open(store::Store& sealed_store, const HistorySettings& settings) {
  if (settings.retention_ms == 0 || settings.max_bytes == 0) {
    // Files that no longer follow the rotations of keys must not stay.
    if (const Result<void> removed = archive::remove_archive(store::posix_env(), settings.dir); !removed.ok())
      log_warning("the history is turned off, but its files remain: delete them",
                  {{"error", removed.error().message}});
    return nullptr;
  }
  auto& store = dynamic_cast<sealing::SealedStore&>(sealed_store);
  std::unique_ptr<History> history(new History(store, settings));
  store.set_history(history.get());
  return history;
}

void History::unseal(store::EntryPtr& version) const {
  if (version == nullptr || !sealing::is_sealed_entry(*version)) return;
  const Result<sealing::DataKeysPtr> keys = store_.data_keys();
  const Result<sealing::PlainValue> plain = keys.ok() ? (*keys)->open(*version) : keys.error();
  version = plain.ok() ? store::make_entry(version->key, plain->bytes, version->create_revision,
                                           version->mod_revision, version->version, plain->splice_at)
                       : archive::with_value(*version, "");
}

Result<archive::Coverage> History::changes(const archive::Query& query, const archive::Visit& visit) {
  return recorder_.scan(query, [&](archive::Change& change) {
    unseal(change.before);
    unseal(change.after);
    return visit(change);
  });
}

Result<archive::PastState> History::state_at(const archive::Query& keys, store::Revision revision,
                                             std::size_t max_bytes) {
  COX_ASSIGN_OR_RETURN(archive::PastState state, recorder_.state_at(keys, revision, max_bytes));
  for (store::EntryPtr& version : state.entries) unseal(version);
  return state;
}

Result<History::Versions> History::replaced_versions(store::Revision after, store::Revision upto,
                                                     const std::stop_token& stop,
                                                     std::set<std::string>* lost) {
  constexpr std::size_t kMostBytes = 512 << 20;
  if (is_resealing())
    return make_error(ErrorCode::kUnavailable,
                      "the history is being encrypted with a new key: try again later");
  Versions versions;
  std::size_t bytes = 0;
  std::string problem;
  archive::Query query{.after = after, .upto = upto, .newest_first = false};
  query.wanted = [&versions](std::string_view key, archive::ChangeType) { return !versions.contains(key); };
  query.is_late = [&stop] { return stop.stop_requested(); };
  const auto take = [&](const archive::Change& change) {
    const auto [version, is_new] = versions.emplace(change.key(), change.before);
    if (!is_new) return true;
    store::EntryPtr plain = change.before;
    unseal(plain);
    if (plain != nullptr && plain->value.empty()) {
      version->second = nullptr;
      // Without its claim, the address of a Service could be given to a second one.
      const bool is_object = change.key().starts_with("/registry/");
      if (lost != nullptr && is_object)
        lost->emplace(change.key());
      else
        problem = "has lost the value of " + std::string(change.key()) +
                  (is_object ? " (--partial leaves such objects out)" : "");
    }
    if ((bytes += 2 * change.key().size() + 128 + (plain == nullptr ? 0 : plain->value.size())) > kMostBytes)
      problem = "has more than 512 MiB of changed objects";
    return problem.empty();
  };
  COX_ASSIGN_OR_RETURN(const archive::Coverage coverage, recorder_.scan(query, take));
  // A Node that registers again would lack the taints and labels of its administrator.
  std::erase_if(versions, [lost](const auto& one) {
    return lost != nullptr && one.first.starts_with("/registry/core/nodes/") && lost->contains(one.first);
  });
  if (after < coverage.first) problem = "begins later, at " + format_rfc3339(coverage.since_ms);
  if (after <= coverage.restored_after) problem = "has a restore of the store";
  if (!coverage.gaps.empty())
    problem = "has a gap that ends at " + format_rfc3339(coverage.gaps.back().to_ms);
  if (!problem.empty())
    return make_error(ErrorCode::kCompacted,
                      "since that time, the history " + problem +
                          ": name a later time, ask another api-server, or use a backup");
  if (coverage.stopped_at || coverage.last < upto)
    return make_error(ErrorCode::kUnavailable, "the history lags behind the store: try again");
  return versions;
}

Result<std::string> History::sealing_stamp() const {
  COX_ASSIGN_OR_RETURN(const archive::Protection protection, protection_of(store_));
  return protection.stamp;
}

bool History::is_resealing() const {
  const Result<archive::Protection> protection = protection_of(store_);
  return !protection.ok() || !recorder_.is_protected_by(protection->stamp);
}

History* history_of(store::Store& store) {
  const auto* const sealed = dynamic_cast<sealing::SealedStore*>(&store);
  return sealed == nullptr ? nullptr : sealed->history();
}

}  // namespace coxswain::registry
