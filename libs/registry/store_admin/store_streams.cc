#include "libs/registry/store_admin/store_streams.h"

#include <deque>
#include <future>
#include <thread>

#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/http/blocking_stream.h"
#include "libs/registry/insight/past.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/store_admin/store_admin.h"
#include "libs/store/backup/live_entries.h"
#include "libs/store/backup/snapshot_file.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMaxTasks = 4;
constexpr std::size_t kPieceBytes = 256 * 1024;
constexpr auto kPoll = std::chrono::milliseconds(20);
constexpr int kPolls = 500;  // waits up to 10 s for a barrier, or for the engine to catch up

struct Task : http::BlockingStream {
  explicit Task(CallPtr c) : BlockingStream(c->exchange), call(std::move(c)) {}
  const CallPtr call;
  Core& core() const { return call->core; }
  bool gone() const { return token().stop_requested(); }
};
using TaskPtr = std::shared_ptr<Task>;

void run_task(const CallPtr& call, std::function<void(const TaskPtr&)> body) {
  Core& core = call->core;
  if (core.store_tasks.fetch_add(1) >= kMaxTasks) {
    core.store_tasks.fetch_sub(1);
    return respond_status(call,
                          api::too_many_requests("too many snapshots, hashes and compactions at once; try "
                                                 "again when one has ended",
                                                 5));
  }
  const auto task = std::make_shared<Task>(call);
  task->watch_client();
  core.store_threads.run(
      [task, body = std::move(body)] {
        contain("store task", [&] { body(task); });
        task->core().store_tasks.fetch_sub(1);
      },
      [task] { task->cancel(); });
}

Error gave_up() {
  return make_error(ErrorCode::kCancelled, "the client is gone, or the server is shutting down");
}

// Waits until this member has all acknowledged writes; `?local=true` skips the wait.
Result<void> catch_up(const Task& task) {
  if (query_bool(task.call->request(), "local")) return {};
  const auto done = std::make_shared<std::promise<Result<void>>>();
  auto outcome = done->get_future();
  task.core().store.barrier([done](Result<void> reached) { done->set_value(std::move(reached)); });
  for (int i = 0; i < kPolls && !task.gone(); ++i)
    if (outcome.wait_for(kPoll) == std::future_status::ready) return outcome.get();
  if (task.gone()) return gave_up();
  return make_error(
      ErrorCode::kUnavailable,
      "no quorum has answered; try again, or add local=true to read this member's data, which may be stale");
}

// Opens the live entries as of `revision` (0: now). The storage engine lags behind the state in memory, so
// this may wait a moment.
Result<std::unique_ptr<store::LiveEntries>> open_state(const Task& task, store::Revision revision) {
  COX_RETURN_IF_ERROR(catch_up(task));
  const store::Revision now = task.core().store.revision();
  if (revision > now)
    return make_error(
        ErrorCode::kOutOfRange,
        "the requested revision does not exist yet: the store is at revision " + std::to_string(now));
  for (int i = 0; i < kPolls && !task.gone(); ++i) {
    COX_ASSIGN_OR_RETURN(std::unique_ptr<store::EngineImage> image, task.core().options.store_admin->image());
    auto live = store::LiveEntries::open(std::move(image), revision);
    const bool behind =
        live.ok() ? (*live)->applied().revision < now : live.error().code == ErrorCode::kOutOfRange;
    if (!behind) return live;
    std::this_thread::sleep_for(kPoll);
  }
  if (task.gone()) return gave_up();
  return make_error(ErrorCode::kUnavailable,
                    "the state on this member's disk is behind; see /store/v1/status, or ask another member");
}

api::Status status_of_state_error(const Error& error) {
  if (error.code == ErrorCode::kCompacted) return api::expired(error.message);
  return status_of_store_error(error);
}

store::SnapshotHeader header_of(const Task& task, const store::LiveEntries& live) {
  const store::GroupStatus status = task.core().options.store_admin->status();
  store::SnapshotHeader header;
  header.cluster_id = status.cluster_id;
  header.member = status.member;
  header.revision = live.revision();
  header.compacted = live.applied().compacted;
  header.index = live.applied().index;
  header.term = live.applied().term;
  header.created_unix_ms = task.core().clock.unix_ms();
  header.created_by = std::string("coxswain ") + kVersion;
  return header;
}

// Returns the next piece of a snapshot: `live` with its entries replaced by those in `past`, which are
// removed there. The last piece is empty. `waiting` has the entries that were read, but not used yet.
Result<std::vector<store::EntryPtr>> next_piece(store::LiveEntries& live,
                                                std::deque<store::EntryPtr>& waiting,
                                                History::Versions& past) {
  std::vector<store::EntryPtr> piece;
  for (std::size_t bytes = 0; bytes < kPieceBytes;) {
    if (waiting.empty()) {
      COX_ASSIGN_OR_RETURN(const std::vector<store::EntryPtr> read, live.next(kPieceBytes));
      waiting.assign(read.begin(), read.end());
      if (waiting.empty()) waiting.push_back(nullptr);  // marks the end
    }
    store::EntryPtr entry = waiting.front();
    if (entry == nullptr && past.empty()) break;
    const bool is_past = !past.empty() && (entry == nullptr || past.begin()->first <= entry->key);
    if (entry != nullptr && (!is_past || past.begin()->first == entry->key)) waiting.pop_front();
    if (is_past) entry = past.extract(past.begin()).mapped();
    if (entry == nullptr) continue;
    bytes += entry->key.size() + entry->value.size();
    piece.push_back(std::move(entry));
  }
  return piece;
}

// A stream that fails half-way is dropped instead of ended. Its trailer is missing, so readers know that it
// is not whole.
void stream_snapshot(const TaskPtr& task, const store::SnapshotHeader& header, store::LiveEntries& live,
                     History::Versions past) {
  store::SnapshotEncoder encoder;
  std::deque<store::EntryPtr> waiting;
  begin_stream(task->call, "application/octet-stream");
  bool wanted = task->push(encoder.begin(header));
  while (wanted) {
    const auto entries = next_piece(live, waiting, past);
    if (!entries.ok()) return log_error("a snapshot has failed", {{"error", entries.error().message}});
    if (entries->empty()) break;
    wanted = task->push(encoder.entries(*entries));
  }
  if (wanted && task->push(encoder.end())) end_stream(task->call);
}

void send_snapshot(const TaskPtr& task) {
  const auto live = open_state(*task, 0);
  if (!live.ok()) return respond_status(task->call, status_of_state_error(live.error()));
  stream_snapshot(task, header_of(*task, **live), **live, {});
}

// Returns a text such as "3 that the history has lost (2 in core/pods/shop, 1 in core/nodes)".
std::string describe_lost(const std::set<std::string>& keys) {
  constexpr std::size_t kMostBytes =
      700;  // a snapshot is invalid if the text in its header exceeds 1,024 bytes
  constexpr std::size_t kStart = std::string_view("/registry/").size();
  std::map<std::string, std::size_t> folders;
  for (const std::string& key : keys) ++folders[key.substr(kStart, key.rfind('/') - kStart)];
  std::vector<std::string> parts;
  for (const auto& [folder, count] : folders) {
    parts.push_back(std::to_string(count) + " in " + folder);
    if (join(parts, ", ").size() <= kMostBytes) continue;
    parts.back() = "and more";
    break;
  }
  return std::to_string(keys.size()) + " that the history has lost (" + join(parts, ", ") + ")";
}

// The objects and their claims are those of the past. All other keys, such as the data keys, stay as they are
// now. So the header has the present revision, and the old Secrets must be sealed with the present keys.
Result<void> send_snapshot_at(const TaskPtr& task, History& history, store::Revision revision) {
  COX_ASSIGN_OR_RETURN(const std::string stamp, history.sealing_stamp());
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<store::LiveEntries> live, open_state(*task, 0));
  if (revision > live->revision())
    return make_error(ErrorCode::kCompacted, "the store has not reached that revision: name an earlier one");
  // A namespace that floods the history loses its own values, which must not prevent a restore of the others.
  std::set<std::string> lost;
  const bool is_partial = query_bool(task->call->request(), "partial");
  COX_ASSIGN_OR_RETURN(
      History::Versions past,
      history.replaced_versions(revision, live->revision(), task->token(), is_partial ? &lost : nullptr));
  if (history.sealing_stamp().value_or("") != stamp)
    return make_error(ErrorCode::kUnavailable, "the encryption keys have just changed: try again");
  store::SnapshotHeader header = header_of(*task, *live);
  header.created_by += ", with the objects of the revision " + std::to_string(revision);
  if (!lost.empty()) header.created_by += " except " + describe_lost(lost);
  stream_snapshot(task, header, *live, std::move(past));
  return {};
}

void send_past_snapshot(const TaskPtr& task) {
  History* history = history_of(task->core().store);
  if (history == nullptr)
    return respond_status(
        task->call, api::Status(501, "NotImplemented", "this api-server keeps no history: use a backup"));
  const std::string at(task->call->request().query_value("at"));
  const std::optional<std::int64_t> number = parse_int64(at);
  const std::optional<std::int64_t> unix_ms = insight::parse_past_time(at, task->call->now_unix_ms);
  if (number ? *number < 1 : !unix_ms)
    return respond_status(
        task->call,
        api::bad_request("`at` must be a revision, an age such as 2h or 3d, or a time in RFC 3339"));
  const Result<store::Revision> revision =
      number ? Result<store::Revision>(*number) : history->revision_at(*unix_ms);
  const Result<void> sent =
      revision.ok() ? send_snapshot_at(task, *history, *revision) : Result<void>(revision.error());
  if (!sent.ok()) respond_status(task->call, status_of_state_error(sent.error()));
}

api::ApiResult<store::Revision> asked_revision(const Call& call) {
  const std::string_view text = call.request().query_value("revision");
  if (text.empty()) return store::Revision{0};
  const std::optional<std::int64_t> number = parse_int64(text);
  if (number.has_value() && *number > 0) return *number;
  return bad_store_field("StoreRequest", "revision", "FieldValueInvalid",
                         "Invalid value: must be a positive number");
}

void send_hash(const TaskPtr& task) {
  const api::ApiResult<store::Revision> revision = asked_revision(*task->call);
  if (!revision.ok()) return respond_status(task->call, revision.error());
  const auto live = open_state(*task, *revision);
  if (!live.ok()) return respond_status(task->call, status_of_state_error(live.error()));
  store::StateDigest hash;
  for (;;) {
    const auto entries = (*live)->next(kPieceBytes);
    if (!entries.ok()) return respond_status(task->call, status_of_state_error(entries.error()));
    if (entries->empty() || task->gone()) break;
    for (const store::EntryPtr& entry : *entries) hash.add(*entry);
  }
  if (task->gone()) return respond_status(task->call, api::service_unavailable(gave_up().message));
  const std::uint64_t keys = hash.entries();
  respond_json(
      task->call, 200,
      json::Value::object({{"member", std::to_string(task->core().options.store_admin->status().member)},
                           {"revision", (*live)->revision()},
                           {"compactedRevision", (*live)->applied().compacted},
                           {"keys", keys},
                           {"hash", "sha256:" + hash.finish()}}));
}

void compact_to(const TaskPtr& task, store::Revision revision) {
  Result<void> done = catch_up(*task);
  if (done.ok()) done = task->core().store.compact(revision);
  if (!done.ok()) {
    return respond_status(task->call, done.error().code == ErrorCode::kOutOfRange
                                          ? bad_store_field("StoreRequest", "revision", "FieldValueInvalid",
                                                            "Invalid value: " + done.error().message)
                                          : status_of_store_error(done.error()));
  }
  const store::Stats stats = task->core().store.stats();
  respond_json(task->call, 200,
               json::Value::object({{"revision", stats.revision}, {"compactedRevision", stats.compacted}}));
}

}  // namespace

void run_store_task(const CallPtr& call, std::function<void(const std::stop_token&)> body) {
  run_task(call, [body = std::move(body)](const TaskPtr& task) { body(task->token()); });
}

void handle_store_compact(const CallPtr& call, std::int64_t revision) {
  run_task(call, [revision](const TaskPtr& task) { compact_to(task, revision); });
}

void handle_store_snapshot(const CallPtr& call) { run_task(call, send_snapshot); }

void handle_store_past_snapshot(const CallPtr& call) { run_task(call, send_past_snapshot); }

void handle_store_hash(const CallPtr& call) { run_task(call, send_hash); }

}  // namespace coxswain::registry
