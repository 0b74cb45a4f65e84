// The Store in an external etcd. Private to libs/store/etcd; see open.h.
//
// One thread talks to etcd, updates the copy and runs all callbacks. It has three jobs:
//   session.cc  checks each new connection, loads the copy, and keeps the watch
//   writes.cc   sends writes, and finds out whether they were done
//   upkeep.cc   sends all other requests: barriers, reads of old revisions, compactions
//
// A write is complete when the watch delivers an event with the write's id. Readers of this store then see
// the write, even if etcd's response was lost. If no event arrives, the store finds out the outcome by
// writing the "fence", a key whose revision every transaction compares. After that write, no earlier attempt
// can take effect, and the events of all executed attempts arrive before the fence's event.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libs/store/change_flags.h"
#include "libs/store/etcd/client.h"
#include "libs/store/etcd/copy.h"
#include "libs/store/etcd/freshness.h"
#include "libs/store/etcd/open.h"

namespace coxswain::store::etcd {

// An eventfd.
class Wake {
 public:
  Wake();
  ~Wake();
  Wake(const Wake&) = delete;
  Wake& operator=(const Wake&) = delete;
  int fd() const { return fd_; }
  void signal() const;
  void clear() const;

 private:
  const int fd_;
};

class EtcdStore : public Store, public ChangeFlags, private Client::Events {
 public:
  EtcdStore(EtcdStoreOptions options, std::unique_ptr<Credentials> credentials);
  ~EtcdStore() override;
  Result<void> start();  // see open_etcd_store()

  Result<EntryPtr> get(std::string_view key, Revision revision) const override;
  Result<RangeResult> range(const RangeRequest& request) const override;
  std::int64_t count(std::string_view prefix) const override;
  void txn(Txn txn, TxnDone done) override;
  Result<std::unique_ptr<Watcher>> watch(std::string_view prefix, Revision after) override;
  Result<void> compact(Revision revision) override;
  void barrier(BarrierDone done) override;
  Revision revision() const override;
  Stats stats() const override;
  ChangeFlag change_flag(std::string_view key) override { return copy_.hub().change_flag(key); }

 private:
  enum class Phase { kApart, kChecking, kLoading, kCatchingUp, kServing };

  struct Write {
    enum class State {
      kReady,     // has certainly not been executed
      kSent,      // was sent, and has no answer yet
      kLost,      // may or may not have been executed
      kAnswered,  // was executed, and waits until the copy has it
    };
    Txn txn;
    TxnDone done;
    std::size_t bytes = 0;
    std::int64_t deadline_ms = 0;
    State state = State::kReady;
    Revision fence = 0;  // the revision of the fence in the last attempt
  };
  using Writes = std::map<TxnId, Write>;  // in the order of their deadlines

  // A request that can be repeated without harm. It is repeated until it succeeds or its deadline has
  // passed.
  struct Ask {
    std::string path;
    std::string request;
    std::int64_t deadline_ms = 0;
    std::function<void(Result<std::string>)> done;
  };
  struct Barrier {
    std::int64_t deadline_ms = 0;
    BarrierDone done;
  };
  struct Mail {
    std::vector<Write> writes;
    std::vector<Barrier> barriers;
    std::vector<Ask> asks;
  };

  // etcd_store.cc
  bool on_own_thread() const { return std::this_thread::get_id() == thread_.get_id(); }
  // `first` is called with the answer on the store's thread, before the caller gets it.
  using OnAnswer = std::function<void(const Result<std::string>&)>;
  Result<std::string> ask_wait(std::string_view path, std::string request, OnAnswer first = nullptr) const;
  Result<void> read_old(const KeyRange& range, std::size_t limit, RangeResult* result) const;
  void run();
  bool take_mail();  // returns false if the thread must stop
  std::int64_t until_next_job() const;
  void fail_all();
  static std::int64_t now_ms();

  // session.cc
  void connected() override;
  void disconnected(const Error& why) override;
  void check_version();
  void check_format();
  Result<void> accept_format(const RangeResponse& answer);
  void create_format();
  void begin_load(Revision at);
  void load_page();
  void find_compacted();
  void finish_load();
  void open_watch();
  void on_watch(std::string message);
  void begin_serving();
  void tell_serving();
  void set_trouble(const std::string& trouble, bool started);
  template <typename Decoded>
  Client::Done expect(Result<Decoded> (*decode)(std::string_view), std::function<void(Decoded)> then);

  // writes.cc
  void send_writes();
  void send_write(const TxnId& id, Write& write);
  void write_answered(const TxnId& id, Client::Answer answer);
  void write_decided(const TxnId& id, Write& write, const TxnResponse& answer);
  void write_failed(const TxnId& id, Write& write, const CallEnd& end);
  void write_shown(const RevisionChange& change);
  void fence_shown(Revision fence);
  void ready_again(const TxnId& id, Write& write);
  void finish(Writes::iterator it, Result<TxnResult> result);
  void history_lost();
  void send_fence();
  void expire_writes(std::int64_t now);

  // upkeep.cc
  void send_asks();
  void ask_answered(Ask ask, Client::Answer answer);
  void send_barrier();
  void send_tick();
  void expire_asks(std::int64_t now);
  void compact_by_age();
  void move_compaction();
  void refresh_status();

  const EtcdStoreOptions options_;
  const std::unique_ptr<Credentials> credentials_;
  const Layout layout_;
  const std::uint64_t process_;  // random; the ids of this process's transactions contain it
  const Wake wake_;

  // Used by the store's thread only.
  Client client_;
  Copy copy_;
  Freshness freshness_;
  Phase phase_ = Phase::kApart;
  std::uint64_t session_ = 0;  // the number of the present connection
  std::uint64_t cluster_ = 0;
  std::string format_;  // the value of the format key
  Revision goal_ = 0;   // etcd's revision when this connection began
  bool must_load_ = true;
  int permanent_failures_ = 0;  // consecutive failures before the first success
  struct Load {
    std::unique_ptr<State> state;
    std::set<std::string> foreign;
    Revision base = 0;
    Revision at = 0;
    Revision compacted = 0;
    std::string from;
    std::int64_t limit = 0;
  } load_;

  Writes writes_;
  std::deque<TxnId> ready_;
  std::uint64_t last_write_ = 0;
  std::size_t sent_ = 0;
  Revision fence_ = 0;    // the newest known revision of the fence
  bool lost_ = false;     // whether there are writes in the state kLost
  bool fencing_ = false;  // whether the fence is being written
  std::int64_t retry_at_ms_ = 0;

  std::deque<Ask> asks_;
  std::size_t asked_ = 0;
  std::vector<Barrier> barriers_;
  bool barrier_sent_ = false;
  std::int64_t expired_ms_ = 0;
  std::int64_t status_at_ms_ = 0;
  std::int64_t compact_at_ms_ = 0;
  bool compact_known_ = false;
  std::int64_t compact_version_ = 0;
  Revision compact_to_ = 0;

  mutable std::mutex mutex_;  // guards the rest
  std::condition_variable started_changed_;
  mutable Mail mail_;
  bool stopping_ = false;
  std::size_t queued_txns_ = 0;
  std::size_t queued_bytes_ = 0;
  bool started_ = false;
  std::optional<Error> start_error_;
  std::string trouble_;  // empty: serving
  std::int64_t apart_since_ms_ = 0;
  std::string read_only_;
  std::int64_t db_size_ = 0;

  std::thread thread_;
};

// Converts a failed gRPC call to the error that callers of the store get.
Error error_of(const CallEnd& end);
bool is_compacted(const CallEnd& end);

inline constexpr std::string_view kRangePath = "/etcdserverpb.KV/Range";
inline constexpr std::string_view kPutPath = "/etcdserverpb.KV/Put";
inline constexpr std::string_view kTxnPath = "/etcdserverpb.KV/Txn";
inline constexpr std::string_view kCompactPath = "/etcdserverpb.KV/Compact";
inline constexpr std::string_view kWatchPath = "/etcdserverpb.Watch/Watch";
inline constexpr std::string_view kStatusPath = "/etcdserverpb.Maintenance/Status";

}  // namespace coxswain::store::etcd
