// Sends writes to etcd, and determines their outcome.
#include "libs/store/etcd/etcd_store.h"

namespace coxswain::store::etcd {
namespace {

constexpr std::size_t kMostSent = 200;  // limits concurrent writes; etcd allows 250 streams over TLS
constexpr std::int64_t kRetryMs = 20;

bool contains(const CallEnd& end, std::string_view text) { return end.message.contains(text); }

// etcd returns these errors before it proposes the write to its members, or when the write had no effect.
bool surely_not_executed(const CallEnd& end) {
  if (end.lost) return false;
  return end.not_executed || end.code == kGrpcInvalidArgument || end.code == kGrpcPermissionDenied ||
         end.code == kGrpcUnauthenticated || end.code == kGrpcUnimplemented ||
         contains(end, "etcdserver: no leader") || contains(end, "etcdserver: too many requests") ||
         contains(end, "database space exceeded") || contains(end, "larger than max") ||
         contains(end, "etcdserver: user name is empty");
}

bool passes_by_itself(const CallEnd& end) {
  return end.not_executed || contains(end, "no leader") || contains(end, "too many requests") ||
         contains(end, "revision of auth store is old");
}

Error unknown(const std::string& why) {
  return make_error(ErrorCode::kDeadlineExceeded, "the outcome of this write is unknown: " + why);
}

}  // namespace

void EtcdStore::send_writes() {
  if (now_ms() < retry_at_ms_) return;
  while (!ready_.empty() && sent_ < kMostSent) {
    const TxnId id = std::move(ready_.front());
    ready_.pop_front();
    const auto it = writes_.find(id);
    if (it != writes_.end() && it->second.state == Write::State::kReady) send_write(id, it->second);
  }
}

void EtcdStore::send_write(const TxnId& id, Write& write) {
  write.state = Write::State::kSent;
  write.fence = fence_;
  ++sent_;
  const TxnRequest request = encode_write(layout_, write.txn, id, copy_.base(), fence_);
  client_.call(kTxnPath, request.bytes(),
               [this, id](Client::Answer answer) { write_answered(id, std::move(answer)); });
}

void EtcdStore::write_answered(const TxnId& id, Client::Answer answer) {
  --sent_;
  const auto it = writes_.find(id);
  if (it == writes_.end()) return;  // the watch was faster, or the write has timed out
  Write& write = it->second;
  if (!answer.ok()) return write_failed(id, write, answer.error());
  const Result<TxnResponse> response = decode_txn(*answer);
  if (response.ok()) return write_decided(id, write, *response);
  write_failed(id, write, {kGrpcInternal, response.error().message, false});
}

void EtcdStore::write_decided(const TxnId& id, Write& write, const TxnResponse& answer) {
  TxnResult result;
  const bool effect = answer.succeeded && (has_certain_effect(write.txn) || answer.nested_succeeded);
  if (!answer.succeeded) {
    Result<FailedCompare> refusal = decode_refusal(layout_, write.txn, answer, copy_.base());
    if (!refusal.ok()) return write_failed(id, write, {kGrpcInternal, refusal.error().message, false});
    if (refusal->by_fence) {
      ready_again(id, write);
      if (refusal->fence < write.fence)
        client_.drop(
            make_error(ErrorCode::kUnavailable,
                       "the key PREFIX/meta/fence has an older revision than before: was etcd restored?"));
      fence_ = std::max(fence_, refusal->fence);
      return;
    }
    result = std::move(refusal->result);
  } else if (!effect) {
    result = result_of(write.txn, {}, answer.header.revision - copy_.base());
  }
  // The caller may read as soon as it gets the result, so the copy must have the write first.
  write.state = Write::State::kAnswered;
  const auto shown = [this, id, effect, result = std::move(result)](const Result<void>& there) {
    const auto it = writes_.find(id);
    if (it == writes_.end()) return;
    if (there.ok() && !effect) return finish(it, result);
    finish(
        it,
        there.ok()
            ? unknown("etcd has committed it, but has compacted that revision before this api-server read it")
            : unknown(there.error().message));
  };
  const Revision revision = answer.header.revision;
  if (copy_.applied() >= revision) return shown({});
  freshness_.wait(revision, effect ? Freshness::Ours::kCertain : Freshness::Ours::kSoon, now_ms(),
                  write.deadline_ms, shown);
}

void EtcdStore::write_failed(const TxnId& id, Write& write, const CallEnd& end) {
  if (contains(end, "database space exceeded")) {
    const std::lock_guard lock(mutex_);
    read_only_ = error_of(end).message;
  }
  if (!surely_not_executed(end)) {
    write.state = Write::State::kLost;
    lost_ = true;
    // The write's event or a fence will decide its outcome. The fence is sent as soon as a connection is
    // ready.
    return;
  }
  if (!passes_by_itself(end)) return finish(writes_.find(id), error_of(end));
  retry_at_ms_ = now_ms() + kRetryMs;
  ready_again(id, write);
  if (contains(end, "no leader")) client_.drop(make_error(ErrorCode::kUnavailable, end.message));
}

void EtcdStore::ready_again(const TxnId& id, Write& write) {
  write.state = Write::State::kReady;
  ready_.push_front(id);
}

// Completes this process's writes whose ids the watch has shown.
void EtcdStore::write_shown(const RevisionChange& change) {
  for (const TxnId& id : change.ids) {
    const auto it = writes_.find(id);
    if (it == writes_.end()) continue;
    {
      const std::lock_guard lock(mutex_);
      read_only_.clear();
    }
    finish(it, result_of(it->second.txn, change.plan.events, change.plan.result.revision));
  }
  if (change.fence != 0) fence_shown(change.fence);
}

// Called when the watch delivers a write of the fence key. etcd now rejects all attempts that compare an
// older revision of that key, and the watch has already delivered all attempts that were executed.
void EtcdStore::fence_shown(Revision fence) {
  fence_ = std::max(fence_, fence);
  fencing_ = false;
  if (!lost_) return;
  lost_ = false;
  for (auto& [id, write] : writes_) {
    if (write.state != Write::State::kLost) continue;
    if (write.fence < fence) {
      ready_again(id, write);
    } else {
      lost_ = true;
    }
  }
}

// Called when the copy was loaded again, so that the watch has missed some events.
void EtcdStore::history_lost() {
  for (auto it = writes_.begin(); it != writes_.end();) {
    const auto at = it++;
    if (at->second.state != Write::State::kReady)
      finish(at, unknown("etcd has compacted revisions that this api-server had not read yet"));
  }
  lost_ = false;
}

void EtcdStore::send_fence() {
  if (!lost_ || fencing_) return;
  fencing_ = true;
  client_.call(kPutPath, encode_put(layout_.fence(), ""), [this](const Client::Answer& answer) {
    fencing_ = false;  // a failed fence is sent again; a second one does no harm
    if (!answer.ok()) {
      const CallEnd& end = answer.error();
      return client_.drop(make_error(ErrorCode::kUnavailable, end.message));
    }
    const Result<ResponseHeader> header = decode_header_of(*answer);
    if (!header.ok()) return client_.drop(header.error());
    // The fence's event decides the outcome of the lost writes. No other fence is needed until it arrives.
    fencing_ = copy_.applied() < header->revision;
    fence_ = std::max(fence_, header->revision);
  });
}

void EtcdStore::finish(Writes::iterator it, Result<TxnResult> result) {
  const TxnDone done = std::move(it->second.done);
  {
    const std::lock_guard lock(mutex_);
    --queued_txns_;
    queued_bytes_ -= it->second.bytes;
  }
  writes_.erase(it);
  done(std::move(result));
}

void EtcdStore::expire_writes(std::int64_t now) {
  while (!writes_.empty() && writes_.begin()->second.deadline_ms <= now) {
    const auto it = writes_.begin();
    if (it->second.state != Write::State::kReady) {
      finish(it, unknown("etcd did not answer in time"));
      continue;
    }
    std::string why;
    {
      const std::lock_guard lock(mutex_);
      why = trouble_;
    }
    finish(it, make_error(ErrorCode::kUnavailable, why.empty() ? "etcd is too slow; nothing was written"
                                                               : why + "; nothing was written"));
  }
}

}  // namespace coxswain::store::etcd
