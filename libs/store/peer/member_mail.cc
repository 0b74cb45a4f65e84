#include "libs/store/peer/member_mail.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "libs/store/peer/call.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/raft/message_codec.h"

namespace coxswain::store {
namespace {

using raft::MemberId;
using SteadyClock = std::chrono::steady_clock;

constexpr std::size_t kWriteBytes = 1u << 20;  // the most bytes of messages in one write
constexpr auto kFirstPause = std::chrono::milliseconds(20);
constexpr auto kLongestPause = std::chrono::milliseconds(250);
// The number of unanswered calls before other addresses are tried.
constexpr std::size_t kCallsBeforeElsewhere = 7;
constexpr std::size_t kMostElsewhere = 8;

// How long messages may be in flight without an acknowledgement (a "sign"), in multiples of
// PeerOptions::mail_silence_ms.
constexpr int kSilencesWithoutSign = 5;

// Checks that the other member receives what is written to a connection. A proxy in between can accept
// everything and forward nothing. On a slow link, acknowledgements also arrive during a large message.
class Signs {
 public:
  Signs(TlsStream& stream, std::chrono::milliseconds patience) : stream_(stream), patience_(patience) {}

  // Records a write. The other member acknowledges it at once, unless it has sent an acknowledgement within
  // kSignEvery.
  void wrote() {
    const auto now = SteadyClock::now();
    if (!waits_since_.has_value() && now - heard_at_ > kSignEvery) waits_since_ = now;
  }
  bool missing() {
    const auto now = SteadyClock::now();
    if (now < read_at_) return false;  // a read before each write would delay all messages
    read_at_ = now + kSignEvery / 10;
    if (stream_.heard()) {
      heard_at_ = now;
      waits_since_.reset();
    }
    return waits_since_.has_value() && now - *waits_since_ > patience_;
  }

 private:
  TlsStream& stream_;
  const std::chrono::milliseconds patience_;
  SteadyClock::time_point heard_at_;
  SteadyClock::time_point read_at_;
  // The time of the oldest unacknowledged message.
  std::optional<SteadyClock::time_point> waits_since_;
};

}  // namespace

// Sends Raft messages to one member over one connection. It has a queue and a thread.
class MemberMail::Sender {
 public:
  // `elsewhere` lists the addresses to try if the member does not answer at `at`. If `first` is not null,
  // that sender finds the member: this one connects only while `first` is connected, and to the same address.
  Sender(TlsPeers& tls, const PeerOptions& options, MemberId to, PeerAddress at,
         std::vector<PeerAddress> elsewhere, Transport::Receiver& receiver, Sender* first)
      : tls_(tls),
        options_(options),
        to_(to),
        at_(std::move(at)),
        receiver_(receiver),
        first_(first),
        elsewhere_(std::move(elsewhere)),
        reached_(at_) {
    thread_ = std::thread([this] { run(); });
  }
  ~Sender() {
    stop();
    thread_.join();
  }
  // Does not wait for the thread, which may take up to a second to stop while it is connecting.
  void stop() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    held_.stop();
    arrived_.notify_all();
  }
  const PeerAddress& at() const { return at_; }
  // The member has reported this address, so it is tried next. At the old address, a machine that hangs may
  // cost seconds for each attempt.
  void add_address(const PeerAddress& at, std::uint64_t process) {
    const std::lock_guard lock(mutex_);
    // Connections to a hung machine stay open, so messages sent to the member's previous process would be
    // lost.
    if (process_ != 0 && process != 0 && process != process_) held_.shut();
    next_ = at;
    if (at == at_) return;
    if (std::ranges::contains(elsewhere_, at)) return;
    if (elsewhere_.size() >= kMostElsewhere) elsewhere_.pop_back();
    elsewhere_.push_back(at);
  }
  // Returns the address at which the member last answered.
  PeerAddress reached() {
    const std::lock_guard lock(mutex_);
    return reached_;
  }

  // Whether messages are queued or being written.
  bool busy() {
    const std::lock_guard lock(mutex_);
    return writes_ || !queue_.empty();
  }

  void send(raft::Message message) {
    std::string bytes = frame(encode_message(message));
    std::unique_lock lock(mutex_);
    if (queue_.size() >= options_.queue_messages || bytes_ + bytes.size() > options_.queue_bytes) return;
    bytes_ += bytes.size();
    queue_.push_back(std::move(bytes));
    const bool first = queue_.size() == 1;
    lock.unlock();  // the thread would otherwise wake up only to wait for the mutex
    if (first) arrived_.notify_one();
  }

 private:
  // Takes as many queued messages as fit into one write. Empty: the sender must stop, or `idle` is no longer
  // usable.
  std::string take(const TlsStream& idle, Signs* signs) {
    constexpr auto kLookAgain = std::chrono::milliseconds(500);
    std::unique_lock lock(mutex_);
    writes_ = false;
    const auto due = [this] { return stopping_ || !queue_.empty(); };
    while (!arrived_.wait_for(lock, kLookAgain, due))
      if (!idle.alive() || signs->missing()) return {};
    std::string out;
    if (stopping_) return out;
    while (!queue_.empty() && (out.empty() || out.size() + queue_.front().size() <= kWriteBytes)) {
      bytes_ -= queue_.front().size();
      out += queue_.front();
      queue_.pop_front();
    }
    writes_ = true;
    return out;
  }
  void lose_all() {
    const std::lock_guard lock(mutex_);
    queue_.clear();
    bytes_ = 0;
    writes_ = false;
  }
  bool pause(std::chrono::milliseconds time) {
    std::unique_lock lock(mutex_);
    return !arrived_.wait_for(lock, time, [this] { return stopping_; });
  }

  bool connected() {
    const std::lock_guard lock(mutex_);
    return connected_;
  }

  // Returns the address to try after `in_vain` failed attempts.
  PeerAddress address(std::size_t in_vain) {
    if (first_ != nullptr) return first_->reached();
    const std::lock_guard lock(mutex_);
    if (next_.has_value()) return *std::exchange(next_, std::nullopt);
    const std::size_t turn = in_vain % (kCallsBeforeElsewhere + elsewhere_.size());
    return turn < kCallsBeforeElsewhere ? at_ : elsewhere_[turn - kCallsBeforeElsewhere];
  }
  // The same address is tried first when the connection breaks.
  void set_reached(const PeerAddress& at, std::uint64_t process) {
    const std::lock_guard lock(mutex_);
    connected_ = true;
    reached_ = at;
    process_ = process;
    if (at != at_) next_ = at;
  }

  void set_broken() {
    const std::lock_guard lock(mutex_);
    connected_ = false;
  }

  // Connects even if no message is queued, because the connection shows the other member that this one is
  // running.
  void run() {
    auto wait = kFirstPause;
    std::size_t in_vain = 0;
    std::string told;
    std::string bytes;
    for (;;) {
      if (first_ != nullptr && !first_->connected()) {
        if (!pause(kFirstPause)) return;
        lose_all();
        bytes.clear();
        continue;
      }
      const PeerAddress at = address(in_vain++);
      auto line = call(tls_, options_, at, to_, Purpose::kMail, options_.version);
      if (line.ok() && held_.hold(line->stream.get())) {
        in_vain = 0;
        set_reached(at, line->process);
        wait = kFirstPause;
        told.clear();
        bytes = talk(&*line, std::exchange(bytes, {}));
        held_.release();
        set_broken();
        if (!bytes.empty()) {  // the other side was restarted, most likely
          receiver_.unreachable(to_);
          continue;
        }
      } else if (!line.ok() && is_refusal(line.error()) && line.error().message != told) {
        told = line.error().message;
        options_.on_refusal(told);
      }
      // The connection for small messages is useless without this one, so it is closed and reopened, too.
      if (first_ != nullptr) first_->held_.shut();
      receiver_.unreachable(to_);
      if (!pause(wait)) return;
      wait = std::min(wait * 2, kLongestPause);
      lose_all();  // the queued messages are stale by now
      bytes.clear();
    }
  }
  // Sends until the connection breaks. Returns the bytes that were certainly not sent.
  std::string talk(Line* line, std::string bytes) {
    TlsStream& stream = *line->stream;
    Signs signs(stream, kSilencesWithoutSign * std::chrono::milliseconds(options_.mail_silence_ms));
    if (bytes.empty()) {
      bytes = take(stream, &signs);
      if (!bytes.empty() && !stream.alive()) return bytes;
    }
    while (!bytes.empty() && say_history(line).ok() && stream.write(bytes).ok()) {
      if (line->said.version >= kSignPeerVersion) signs.wrote();
      bytes = take(stream, &signs);
      if (!bytes.empty() && !stream.alive()) return bytes;
      if (!signs.missing()) continue;
      options_.on_refusal("messages to member " + std::to_string(to_) + " at " + text_of(reached()) +
                          " are sent but do not arrive, so this member reconnects. Check the proxies " +
                          "and firewalls between the two");
      return {};
    }
    return {};
  }

  // If this member's history id has changed, announces it before the messages. The id is always updated
  // before a message that depends on it is queued.
  Result<void> say_history(Line* line) const {
    COX_RETURN_IF_ERROR(options_.speaks_with(to_));
    const bool same = line->said.version < kHistoryPeerVersion || line->said.history == options_.history();
    if (same) return {};
    line->said = make_hello(options_, to_, Purpose::kMail, line->said.start, line->said.version);
    return line->stream->write(frame(encode_hello(line->said)));
  }

  TlsPeers& tls_;
  const PeerOptions& options_;
  const MemberId to_;
  const PeerAddress at_;
  Transport::Receiver& receiver_;
  Sender* const first_;
  Held held_;
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<std::string> queue_;  // framed
  std::size_t bytes_ = 0;
  bool writes_ = false;  // the result of take() is being written
  bool stopping_ = false;
  std::vector<PeerAddress> elsewhere_;  // guarded by mutex_
  std::optional<PeerAddress> next_;     // guarded by mutex_
  bool connected_ = false;              // guarded by mutex_
  PeerAddress reached_;                 // guarded by mutex_
  std::uint64_t process_ = 0;           // guarded by mutex_; the process that answered at reached_
  std::thread thread_;
};

MemberMail::MemberMail(TlsPeers& tls, const PeerOptions& options, MemberId to, const PeerAddress& at,
                       const std::vector<PeerAddress>& elsewhere, Transport::Receiver& receiver)
    : urgent_(std::make_unique<Sender>(tls, options, to, at, elsewhere, receiver, nullptr)),
      entries_(std::make_unique<Sender>(tls, options, to, at, std::vector<PeerAddress>(), receiver,
                                        urgent_.get())) {}

MemberMail::~MemberMail() { stop(); }

void MemberMail::stop() {
  urgent_->stop();
  entries_->stop();
}

const PeerAddress& MemberMail::at() const { return urgent_->at(); }

PeerAddress MemberMail::reached() { return urgent_->reached(); }

void MemberMail::add_address(const PeerAddress& at, std::uint64_t process) {
  urgent_->add_address(at, process);
  entries_->add_address(at, process);
}

void MemberMail::send(raft::Message message) {
  const bool has_entries =
      message.kind == raft::MessageKind::kAppend || message.kind == raft::MessageKind::kForward;
  (has_entries ? entries_ : urgent_)->send(std::move(message));
}

bool MemberMail::sends_entries() { return entries_->busy(); }

}  // namespace coxswain::store
