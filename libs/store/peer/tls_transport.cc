#include "libs/store/peer/tls_transport.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <list>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "libs/common/base/address_group.h"
#include "libs/common/base/check.h"
#include "libs/common/base/wire.h"
#include "libs/store/engine/rows.h"
#include "libs/store/membership/copy_check.h"
#include "libs/store/peer/call.h"
#include "libs/store/peer/door.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/member_mail.h"
#include "libs/store/peer/state_transfer.h"
#include "libs/store/raft/message_codec.h"

namespace coxswain::store {
namespace {

using raft::MemberId;
using SteadyClock = std::chrono::steady_clock;

// Limits on the number of threads. Clients that have not shown a member's certificate yet have separate
// slots, and can only displace each other.
constexpr std::size_t kMostOwn = 64;  // threads that send a state or stop a sender
constexpr std::size_t kMostStrangers = 32;
constexpr std::size_t kMostStrangersOfAddress = 8;
// The limit on connections of one member: two for Raft messages, one for a snapshot, and some broken ones.
constexpr std::size_t kMostOfMember = 8;
// How long the sender tries to resume the transfer of a state after its connection broke.
constexpr auto kResumeFor = std::chrono::seconds(30);
constexpr auto kResumePause = std::chrono::milliseconds(200);

class TlsTransportImpl : public TlsTransport {
 public:
  TlsTransportImpl(PeerOptions options, std::unique_ptr<TlsPeers> tls)
      : options_(std::move(options)), tls_(std::move(tls)) {
    options_.on_contact = [this](const PeerAddress& at) { return check_copy_again(at); };
  }
  ~TlsTransportImpl() override { stop(); }

  Result<void> listen() {
    Door::Limits limits;
    limits.silence = std::chrono::milliseconds(std::min(options_.io_timeout_ms, kSilentMs));
    COX_ASSIGN_OR_RETURN(door_, Door::open(options_.listen_address, options_.port, limits));
    if (options_.has_data) thread_ = std::thread([this] { accept_all(); });
    return {};
  }
  std::uint16_t port() const override { return door_->port(); }

  Result<void> start(Receiver& receiver) override {
    {
      const std::lock_guard lock(mutex_);
      receiver_ = &receiver;
    }
    if (!thread_.joinable()) thread_ = std::thread([this] { accept_all(); });
    ++copy_checks_;
    if (options_.own_patience_ms != 0 && begin("", [this](Work& work) { check_copy(work.held); })) return {};
    speak();
    --copy_checks_;
    return {};
  }
  bool checks_for_copy() const override { return copy_checks_ > 0; }
  void stop() override;
  void set_peers(const std::map<MemberId, PeerAddress>& peers) override;

  void send(raft::Message message) override {
    if (message.term == 0) return;  // drops the vote refusal of a member that has no term yet
    const std::lock_guard lock(mutex_);
    const auto sender = senders_.find(message.to);
    if (sender != senders_.end()) sender->second->send(std::move(message));
  }
  void send_state(raft::Message message, std::unique_ptr<EngineImage> image) override;
  bool sends_entries(MemberId to) override {
    const std::lock_guard lock(mutex_);
    const auto sender = senders_.find(to);
    return sender != senders_.end() && sender->second->sends_entries();
  }

 private:
  struct Work {  // one connection, or one outgoing state transfer
    Held held;
    std::atomic<bool> done{false};
    std::thread thread;
    // For incoming connections; guarded by `mutex_`:
    std::string address;                // an unidentified client's address; empty for a member
    MemberId member = raft::kNoMember;  // set when the client is identified
  };
  using Works = std::list<std::unique_ptr<Work>>;

  // Runs `what` in a new thread. Returns false if there are too many threads, or if the transport is
  // stopping. `address` is set for an unidentified client, which may displace another such client.
  template <typename What>
  bool begin(const std::string& address, What what);
  bool make_room(const std::string& address);                                                   // mutex_ held
  std::size_t stop_oldest(std::size_t most, const std::function<bool(const Work&)>& of_these);  // mutex_ held
  void let_in(Work& work, MemberId member);
  void reap(bool all);
  void replace_senders(const std::map<MemberId, PeerAddress>& peers,
                       std::vector<std::unique_ptr<MemberMail>>* gone);
  void add_sender(MemberId to, const PeerAddress& at);  // mutex_ held
  void learn_address(const Hello& hello);
  // Checks whether this member is a copy. Until that is ruled out, it answers only its own checks.
  void check_copy(Held& held);
  Result<void> check_copy_again(const PeerAddress& contact);
  // Connects to the next of the `places` of `check`. Returns false if the answer is known, or if the
  // transport is stopping.
  bool ask_next(CopyCheck& check, const std::map<std::string, PeerAddress>& places, Held& held);
  bool stops() {
    const std::lock_guard lock(mutex_);
    return stopping_;
  }
  void speak();
  bool speaks() override {
    const std::lock_guard lock(mutex_);
    return speaks_;
  }
  void accept_all();
  void serve(int fd, Work& work);
  Result<Hello> greet(TlsStream& stream);
  Result<void> check(const Hello& hello, const TlsStream& stream);
  Result<void> take_mail(TlsStream& stream, const Hello& hello);
  Result<void> take_state(TlsStream& stream, const Hello& hello);
  Result<raft::Message> message_of(const Hello& hello, std::string_view bytes) const;
  Result<void> take_rows(TlsStream& stream, raft::Message message, StatesComing::State state);
  Result<void> give_state(StateToSend& state, const PeerAddress& at, MemberId to, Held& held);

  PeerOptions options_;  // changed only by the constructor
  const std::unique_ptr<TlsPeers> tls_;
  std::unique_ptr<Door> door_;
  std::map<MemberId, PeerAddress> wanted_;

  std::atomic<int> copy_checks_ = 0;  // the number of running checks
  std::mutex mutex_;                  // guards the rest
  Receiver* receiver_ = nullptr;
  bool stopping_ = false;
  bool speaks_ = false;
  std::map<MemberId, std::unique_ptr<MemberMail>> senders_;
  // The addresses that members have reported for themselves. These members may not be in `wanted_` yet.
  std::map<MemberId, PeerAddress> said_;
  Works works_;                                 // oldest first
  std::map<std::string, PeerAddress> earlier_;  // addresses of this member; empty: it has not moved
  std::set<std::string> contacts_;              // addresses of members that check_copy_again() has allowed
  std::string original_;                        // why check_copy_again() allows no more addresses

  StatesComing coming_;
  std::thread thread_;
};

void TlsTransportImpl::set_peers(const std::map<MemberId, PeerAddress>& peers) {
  auto gone = std::make_shared<std::vector<std::unique_ptr<MemberMail>>>();
  replace_senders(peers, gone.get());
  // A sender that is connecting is slow to stop, so it is destroyed in another thread.
  if (!gone->empty() && begin("", [gone](Work&) { gone->clear(); })) gone.reset();
}

void TlsTransportImpl::replace_senders(const std::map<MemberId, PeerAddress>& peers,
                                       std::vector<std::unique_ptr<MemberMail>>* gone) {
  const std::lock_guard lock(mutex_);
  const std::map<MemberId, PeerAddress> before = wanted_;
  wanted_ = peers;
  if (!speaks_ || stopping_) return;
  for (auto it = senders_.begin(); it != senders_.end();) {
    const auto wanted = peers.find(it->first);
    // A member that was never in the list keeps its sender: it came from learn_address().
    if (wanted == peers.end() ? before.count(it->first) == 0 : wanted->second == it->second->at()) {
      ++it;
      continue;
    }
    gone->push_back(std::move(it->second));
    it = senders_.erase(it);
  }
  for (const auto& [id, at] : peers) {
    if (id != options_.id && senders_.count(id) == 0) add_sender(id, at);
  }
}

// The flags may still name members that were replaced. The new ones have other ids, at the same addresses.
void TlsTransportImpl::add_sender(MemberId to, const PeerAddress& at) {
  std::vector<PeerAddress> elsewhere;
  if (const auto own = options_.elsewhere.find(to); own != options_.elsewhere.end()) {
    elsewhere.push_back(own->second);
  } else {
    for (const auto& [id, address] : options_.elsewhere)
      if (id != options_.id && wanted_.count(id) == 0) elsewhere.push_back(address);
  }
  if (const auto said = said_.find(to); said != said_.end()) elsewhere.push_back(said->second);
  senders_[to] = std::make_unique<MemberMail>(*tls_, options_, to, at, elsewhere, *receiver_);
}

// A new member may know only its flags, which do not name members that joined later. It must answer those
// members before it gets the member list from them, so it takes their address from the hello.
void TlsTransportImpl::learn_address(const Hello& hello) {
  if (hello.host.empty() || hello.port == 0 || hello.from == options_.id) return;
  const PeerAddress at{hello.host, hello.port};
  const std::lock_guard lock(mutex_);
  if (stopping_ || !speaks_) return;
  said_[hello.from] = at;
  const auto known = senders_.find(hello.from);
  if (known != senders_.end()) return known->second->add_address(at, hello.start.process);
  add_sender(hello.from, at);
}

void TlsTransportImpl::stop() {
  std::map<MemberId, std::unique_ptr<MemberMail>> senders;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    senders.swap(senders_);
    for (const auto& [id, sender] : senders) sender->stop();
    for (const auto& work : works_) work->held.stop();
  }
  if (thread_.joinable()) thread_.join();
  senders.clear();
  reap(true);
  coming_.clear();
}

template <typename What>
bool TlsTransportImpl::begin(const std::string& address, What what) {
  reap(false);
  const std::lock_guard lock(mutex_);
  if (stopping_ || !make_room(address)) return false;
  auto work = std::make_unique<Work>();
  work->address = address;
  Work* const self = work.get();
  work->thread = std::thread([self, what = std::move(what)]() mutable {
    what(*self);
    self->done = true;
  });
  works_.push_back(std::move(work));
  return true;
}

// Counts the threads that match `of_these`, stops the oldest if there are `most` or more, and returns the
// count.
std::size_t TlsTransportImpl::stop_oldest(std::size_t most,
                                          const std::function<bool(const Work&)>& of_these) {
  std::size_t there = 0;
  Work* oldest = nullptr;
  for (const auto& work : works_) {
    if (work->done || !of_these(*work)) continue;
    ++there;
    if (oldest == nullptr && !work->held.stopped()) oldest = work.get();
  }
  if (there >= most && oldest != nullptr) oldest->held.stop();
  return there;
}

bool TlsTransportImpl::make_room(const std::string& address) {
  if (address.empty()) {
    const auto own = [](const auto& work) {
      return work->address.empty() && work->member == raft::kNoMember;
    };
    return static_cast<std::size_t>(std::count_if(works_.begin(), works_.end(), own)) < kMostOwn;
  }
  stop_oldest(kMostStrangersOfAddress, [&address](const Work& work) { return work.address == address; });
  // A member needs only one slot, so it is not displaced by strangers with a few addresses.
  std::size_t strangers = 0;
  BusiestAddress count;
  for (const auto& work : works_) {
    if (work->done || work->address.empty()) continue;
    ++strangers;
    if (!work->held.stopped()) count.add(work->address);
  }
  if (strangers >= kMostStrangers && !count.get().empty())
    stop_oldest(1, [&count](const Work& work) { return work.address == count.get(); });
  return strangers < 2 * kMostStrangers;  // threads that were told to stop take a moment to end
}

// The client has proved that it is a member, so it no longer occupies a slot for unauthenticated clients.
void TlsTransportImpl::let_in(Work& work, MemberId member) {
  const std::lock_guard lock(mutex_);
  work.address.clear();
  work.member = member;
  stop_oldest(kMostOfMember + 1, [member](const Work& other) { return other.member == member; });
}

void TlsTransportImpl::reap(bool all) {
  std::list<std::unique_ptr<Work>> over;
  {
    const std::lock_guard lock(mutex_);
    for (auto it = works_.begin(); it != works_.end();) {
      const auto at = it++;
      if (all || (*at)->done) over.splice(over.end(), works_, at);
    }
  }
  for (const auto& work : over) work->thread.join();
}

// ---- the check for a copy, before this member sends anything ----

void TlsTransportImpl::speak() {
  const std::lock_guard lock(mutex_);
  if (stopping_) return;
  speaks_ = true;  // until now there were no senders
  for (const auto& [id, at] : wanted_)
    if (id != options_.id) add_sender(id, at);
}

bool TlsTransportImpl::ask_next(CopyCheck& check, const std::map<std::string, PeerAddress>& places,
                                Held& held) {
  constexpr std::int64_t kStepMs = 50, kPauseMs = 1000;
  const CopyCheck::Target* target = check.next();
  if (target == nullptr) return false;
  const auto who = ask_itself(*tls_, options_, places.at(target->address), held, options_.version);
  check.heard(who.has_value() ? &*who : nullptr, options_.clock->now_ms());
  const bool same_data = who.has_value() && who->data_id == options_.life.data_id;
  const std::int64_t pause_ms =
      same_data || check.next() == nullptr ? 0 : std::min(options_.own_patience_ms / 4, kPauseMs);
  for (std::int64_t ms = 0; ms < pause_ms && !stops(); ms += kStepMs)
    std::this_thread::sleep_for(std::chrono::milliseconds(kStepMs));
  return !stops();
}

void TlsTransportImpl::check_copy(Held& held) {
  std::map<std::string, PeerAddress> places = {{text_of(options_.address), options_.address}};
  std::vector<CopyCheck::Target> questions = {{text_of(options_.address), options_.own_patience_ms}};
  {
    const std::lock_guard lock(mutex_);
    const auto ask_also_at = [&](const PeerAddress& earlier) {
      if (!places.emplace(text_of(earlier), earlier).second) return;
      questions.push_back({text_of(earlier), options_.moved_patience_ms});
      earlier_.emplace(text_of(earlier), earlier);
    };
    if (options_.earlier_address.has_value()) ask_also_at(*options_.earlier_address);
    if (const auto known = wanted_.find(options_.id); known != wanted_.end()) ask_also_at(known->second);
  }
  CopyCheck check(options_.life, std::move(questions));
  std::string told;
  while (ask_next(check, places, held))
    if (std::string why = check.why_not(); why != told)
      options_.on_silence(told = std::move(why), check.is_copy());
  if (check.takes_part()) speak();
  --copy_checks_;
}

// An earlier address of this member may have been silent only because this machine had no network yet. So a
// member that has moved probes its earlier addresses again whenever it reaches a member at another address
// for the first time.
Result<void> TlsTransportImpl::check_copy_again(const PeerAddress& contact) {
  std::unique_lock lock(mutex_);
  if (earlier_.empty() || contacts_.count(text_of(contact)) > 0) return {};
  if (!original_.empty()) return make_error(ErrorCode::kUnavailable, original_);
  const std::map<std::string, PeerAddress> places = earlier_;
  lock.unlock();
  std::vector<CopyCheck::Target> questions;
  for (const auto& [text, at] : places) questions.push_back({text, options_.own_patience_ms / 4});
  CopyCheck check(options_.life, std::move(questions));
  Held held;
  ++copy_checks_;
  while (ask_next(check, places, held)) continue;
  --copy_checks_;
  lock.lock();
  if (stopping_) return make_error(ErrorCode::kUnavailable, "this member is shutting down");
  if (original_.empty() && check.takes_part()) {
    contacts_.insert(text_of(contact));
    return {};
  }
  if (!original_.empty()) return make_error(ErrorCode::kUnavailable, original_);
  const std::string why = original_ = check.why_not();
  // If this member has already taken part in the group, it may have the newest writes. So it keeps working
  // with the members that it has already reached.
  const bool took_part = !contacts_.empty();
  lock.unlock();
  if (took_part)
    options_.on_refusal(
        "another process with the data of this member answers at its earlier address, so it "
        "connects to no further members. Stop that process permanently, then restart this one. "
        "If this is a copy of that machine, stop this one");
  else
    options_.on_silence(why, false);  // the only voter has served by now, and may have the newest writes
  return make_error(ErrorCode::kUnavailable, why);
}

// ---- incoming connections ----

void TlsTransportImpl::accept_all() {
  constexpr auto kPause = std::chrono::milliseconds(100);
  for (;;) {
    {
      const std::lock_guard lock(mutex_);
      if (stopping_) return;
    }
    coming_.expire();
    door_->wait(kPause, [this](int fd, const std::string& address) {
      if (!begin(address, [this, fd](Work& work) { serve(fd, work); })) ::close(fd);
    });
  }
}

void TlsTransportImpl::serve(int fd, Work& work) {
  const std::unique_ptr<TlsStream> stream = tls_->incoming(fd, options_.io_timeout_ms);
  if (!work.held.hold(stream.get())) return;
  if (const Result<void> met = stream->accept_handshake(); !met.ok()) {
    work.held.release();
    if (!work.held.stopped())
      options_.on_stranger("a connection from outside was refused: " + met.error().message);
    return;
  }
  const Result<Hello> hello = greet(*stream);
  Result<void> ended = hello.ok() ? Result<void>() : Result<void>(hello.error());
  if (hello.ok()) {
    let_in(work, hello->from);
    learn_address(*hello);
    if (hello->purpose == Purpose::kMail) stream->set_silence(options_.mail_silence_ms);
    ended = hello->purpose == Purpose::kMail ? take_mail(*stream, *hello) : take_state(*stream, *hello);
  }
  work.held.release();
  if (hello.ok() && hello->purpose == Purpose::kMail) receiver_->unreachable(hello->from);
  if (ended.ok() || ended.error().code == ErrorCode::kUnavailable) return;
  if (ended.error().code == ErrorCode::kUnimplemented && !hello.ok())
    return;  // the caller connects again with this member's version, or logs why it cannot
  const auto& tell = is_of_members(*stream) ? options_.on_refusal : options_.on_stranger;
  tell("the connection of " + stream->common_name() + " was ended: " + ended.error().message);
}

Result<Hello> TlsTransportImpl::greet(TlsStream& stream) {
  COX_ASSIGN_OR_RETURN(const std::string bytes, read_frame(stream, options_.io_timeout_ms, kMaxHelloBytes));
  Result<Hello> hello = decode_hello(bytes, options_.version);
  if (hello.ok() && hello->from == options_.id && hello->to == options_.id &&
      stream.common_name() == member_name(options_.id) && is_of_members(stream)) {
    COX_RETURN_IF_ERROR(stream.write(frame(encode_welcome(options_.life, hello->version, options_.version))));
    return make_error(
        ErrorCode::kUnavailable,
        "another process with this member's id has connected only to check for a copied data directory");
  }
  if (!speaks()) {
    if (options_.has_data && hello.ok() && hello->history == kNoHistory && is_of_members(stream)) {
      const Error wait =
          make_error(ErrorCode::kPermissionDenied,
                     "it is still starting, and may have data (if it has failed, start it again)");
      COX_RETURN_IF_ERROR(stream.write(frame(encode_welcome(wait, hello->version, options_.version))));
    }
    return make_error(ErrorCode::kUnavailable, "this member does not accept peer connections yet");
  }
  const Result<void> welcome = hello.ok() ? check(*hello, stream) : Result<void>(hello.error());
  DataLife life = options_.life;
  life.history = options_.history();
  if (welcome.ok()) {
    COX_ASSIGN_OR_RETURN(life.start, introduce(options_, hello->from));
  }
  const Result<DataLife> answer = welcome.ok() ? Result<DataLife>(life) : Result<DataLife>(welcome.error());
  const std::uint8_t version = hello.ok() ? hello->version : kOldestPeerVersion;
  COX_RETURN_IF_ERROR(stream.write(frame(encode_welcome(answer, version, options_.version))));
  COX_RETURN_IF_ERROR(welcome);
  return hello;
}

Result<void> TlsTransportImpl::check(const Hello& hello, const TlsStream& stream) {
  if (stream.common_name() != member_name(hello.from) || !is_of_members(stream))
    return make_error(ErrorCode::kPermissionDenied, "its certificate is not that of member " +
                                                        std::to_string(hello.from) +
                                                        ": give every member its own certificate");
  // The caller looks for another member of this group, which may have replaced this one. If this member is an
  // old copy of the only voter, it knows no member to ask, so it connects back to the caller.
  if (hello.to != options_.id && hello.cluster == options_.cluster && is_settled(hello.history) &&
      hello.history == options_.history())
    learn_address(hello);
  COX_RETURN_IF_ERROR(check_cluster(options_, hello));
  COX_RETURN_IF_ERROR(check_copy_again({hello.host, hello.port}));
  // A machine that was rolled back has an old directory and an old clock. Only the refusal of the directory
  // keeps it from voting, so the directory is checked before the clock.
  COX_RETURN_IF_ERROR(admit_caller(options_, hello));
  const Result<void> clocks = check_clock(hello, options_.clock->unix_ms());
  // If both members have data, let them connect, because only Raft messages reveal some old copies of a
  // directory.
  if (!clocks.ok() && !(options_.has_taken_part() && is_settled(hello.history))) return clocks;
  if (!clocks.ok()) options_.on_warning(clocks.error().message);
  return {};
}

Result<raft::Message> TlsTransportImpl::message_of(const Hello& hello, std::string_view bytes) const {
  COX_ASSIGN_OR_RETURN(raft::Message message, raft::decode_message(bytes));
  if (message.from != hello.from || message.to != options_.id)
    return make_error(ErrorCode::kPermissionDenied,
                      "a message names a sender or receiver that does not match its connection");
  message.history = hello.history;
  return message;
}

Result<void> TlsTransportImpl::take_mail(TlsStream& stream, const Hello& first) {
  Hello hello = first;
  DataLife life = hello.life();
  SteadyClock::time_point signed_at;
  const auto sign = [&]() -> Result<void> {
    const auto now = SteadyClock::now();
    if (hello.version < kSignPeerVersion || now - signed_at < kSignEvery) return {};
    signed_at = now;
    return stream.write("+");
  };
  for (;;) {
    COX_ASSIGN_OR_RETURN(const std::string bytes, read_frame(stream, 0, kMaxFrameBytes, sign));
    if (hello.version >= kHistoryPeerVersion && is_hello(bytes)) {
      COX_ASSIGN_OR_RETURN(const Hello again, decode_hello(bytes, options_.version));
      life.history = hello.history = again.history;
      COX_RETURN_IF_ERROR(options_.admit(hello.from, life, Contact::kMutual));
      continue;
    }
    COX_ASSIGN_OR_RETURN(raft::Message message, message_of(hello, bytes));
    COX_RETURN_IF_ERROR(
        options_.admit(hello.from, life, Contact::kMutual));  // the member may have been removed meanwhile
    if (message.kind == raft::MessageKind::kSnapshot)
      return make_error(ErrorCode::kCorruption,
                        "a snapshot came over the connection for other Raft messages");
    receiver_->receive(std::move(message));
  }
}

Result<void> TlsTransportImpl::take_state(TlsStream& stream, const Hello& hello) {
  COX_ASSIGN_OR_RETURN(const std::string bytes, read_frame(stream, options_.io_timeout_ms));
  COX_ASSIGN_OR_RETURN(raft::Message message, message_of(hello, bytes));
  COX_RETURN_IF_ERROR(options_.admit(hello.from, hello.life(), Contact::kMutual));
  if (message.kind != raft::MessageKind::kSnapshot)
    return make_error(ErrorCode::kCorruption, "the first message of a transfer is not a snapshot");
  COX_ASSIGN_OR_RETURN(const std::string number, read_frame(stream, options_.io_timeout_ms));
  WireReader reader(number);
  const std::uint64_t transfer = reader.varint();
  if (!reader.ok() || !reader.done() || transfer == 0)
    return make_error(ErrorCode::kCorruption, "the transfer of a snapshot has no number");
  auto state = coming_.begin(
      {hello.from, transfer, message.term, message.snapshot->index}, [&stream] { stream.shut(); }, *receiver_,
      2 * options_.io_timeout_ms);
  const auto there = state.ok() ? Result<std::uint64_t>(state->frames) : Result<std::uint64_t>(state.error());
  if (!state.ok()) {
    COX_RETURN_IF_ERROR(stream.write(frame(encode_answer(there))));
    return state.error();
  }
  if (const auto told = stream.write(frame(encode_answer(there))); !told.ok()) {
    coming_.broke(*std::move(state));
    return told;
  }
  return take_rows(stream, std::move(message), *std::move(state));
}

Result<void> TlsTransportImpl::take_rows(TlsStream& stream, raft::Message message,
                                         StatesComing::State state) {
  const auto receive = [&]() -> Result<void> {
    for (;; ++state.frames) {
      COX_ASSIGN_OR_RETURN(const std::string bytes, read_frame(stream, options_.io_timeout_ms));
      if (bytes.empty()) return {};
      if (state.copy == nullptr)
        return make_error(ErrorCode::kCorruption, "more rows arrived after the end of a snapshot");
      COX_ASSIGN_OR_RETURN(const EngineBatch batch, decode_rows(bytes));
      COX_RETURN_IF_ERROR(state.copy->write(batch));
    }
  };
  const Result<void> received = receive();
  if (!received.ok() && connection_failed(received.error())) {
    coming_.broke(std::move(state));
    return received;
  }
  if (received.ok()) {
    // If there is no copy, the state had arrived before, and only the answer was lost.
    if (state.copy != nullptr) receiver_->receive_state(std::move(message), std::move(state.copy));
    coming_.arrived(state);
  } else {
    state.copy.reset();
    coming_.ended();
  }
  const std::uint64_t data_id = options_.life.data_id;
  const auto said = received.ok() ? Result<std::uint64_t>(data_id) : Result<std::uint64_t>(received.error());
  COX_RETURN_IF_ERROR(stream.write(frame(encode_answer(said))));
  return received;
}

// ---- outgoing state transfers ----

void TlsTransportImpl::send_state(raft::Message message, std::unique_ptr<EngineImage> image) {
  const MemberId to = message.to;
  PeerAddress at;
  Receiver* receiver = nullptr;
  {
    const std::lock_guard lock(mutex_);
    receiver = receiver_;
    const auto sender = senders_.find(to);
    if (sender != senders_.end()) at = sender->second->reached();
  }
  auto state = std::make_unique<StateToSend>(
      std::move(message), std::move(image), system_random().next() | 1,
      StateToSend::Limits{options_.state_bytes_per_second, options_.io_timeout_ms});
  auto give = [this, to, at, receiver, state = std::move(state)](Work& work) mutable {
    const bool arrived = give_state(*state, at, to, work.held).ok();
    state.reset();
    receiver->state_sent(to, arrived);
  };
  if (at.port == 0 || !begin("", std::move(give))) receiver->state_sent(to, false);
}

// Sends the state, and reconnects as often as needed while the transfer makes progress.
Result<void> TlsTransportImpl::give_state(StateToSend& state, const PeerAddress& at, MemberId to,
                                          Held& held) {
  auto give_up_at = SteadyClock::now() + kResumeFor;
  for (;;) {
    const std::uint64_t before = state.frames();
    auto line = call(*tls_, options_, at, to, Purpose::kState, options_.version);
    Result<void> given = line.ok() ? Result<void>() : Result<void>(line.error());
    if (given.ok() && held.hold(line->stream.get())) {
      given = state.give(*line->stream, [&held] { return held.stopped(); });
      held.release();
    }
    if (held.stopped()) return make_error(ErrorCode::kUnavailable, "this member is shutting down");
    if (given.ok() || !connection_failed(given.error()) || state.frames() == 0) return given;
    if (state.frames() > before) give_up_at = SteadyClock::now() + kResumeFor;
    if (SteadyClock::now() > give_up_at) return given;
    std::this_thread::sleep_for(kResumePause);
  }
}

}  // namespace

Result<std::unique_ptr<TlsTransport>> TlsTransport::open(PeerOptions options) {
  COX_ASSIGN_OR_RETURN(auto tls, load_peer_tls(options.tls));
  auto transport = std::make_unique<TlsTransportImpl>(std::move(options), std::move(tls));
  COX_RETURN_IF_ERROR(transport->listen());
  return std::unique_ptr<TlsTransport>(std::move(transport));
}

}  // namespace coxswain::store
