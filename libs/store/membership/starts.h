// Finds out whether the data directory of a member is an old copy, for example of a restored virtual
// machine. An old copy lacks writes that the member has acknowledged since, so it must not take part in the
// group. For that, each member counts in the file STARTS how often it has started on this directory. It
// reports the count to the other members, and records their counts in the same file. A start is counted when
// the process connects to another member for the first time. So a process that fails before it connects does
// not push an older record out of the list of recent starts.
//
// If a machine is copied while its api-server runs, the copy would look like the restarted original, and
// the other members would refuse the original. A copy has to detect this case itself; see
// copy_check.h.
//
//   coxswain starts 1
//   self 00123456789     the checksum of the other lines, in a form that earlier releases skip
//   self 7
//   data 8123 12 4711    another directory (its id in MEMBER), its last start, and a random number that
//                        identifies the process
//
// A member on an old copy also counts its starts, and could reach the same count as the original. So each
// member also reports the random process numbers of its earlier starts, and the number that another member
// has recorded must be among them. These numbers are in the file LIFE, with other facts about the directory,
// because earlier releases refuse unknown lines in STARTS.
//
//   coxswain life 1
//   checksum 123456789
//   start 7 4712         one of the latest starts of this directory, and its process
//   at 10.0.0.1:2380     the address of this member when it last took part; a copy finds the original there
//   log                  the directory has had a log. If the log is missing now, acknowledged writes are lost
//   log-starts 9         how often the log was opened. A file STARTS beside the log has the same number
//   refused 2 TEXT       why member 2 refused this directory as an old copy; kept until member 2 accepts it
//   met 3 8123           member 3 has the directory 8123. The state of the store says so only some time later
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/env/env.h"
#include "libs/store/membership/group_history.h"
#include "libs/store/release.h"

namespace coxswain::store {

struct Start {
  std::uint64_t number = 0;   // 0: the release does not count starts, or the disk was full
  std::uint64_t process = 0;  // distinguishes two copies that have the same start number
  bool operator==(const Start&) const = default;
};

// The facts that a member reports in the handshake about its data directory, its current start and its
// release.
struct DataLife {
  std::uint64_t data_id = 0;
  Start start;
  Level level = kFirstLevel;
  // The process numbers of the starts before `start`, latest first. A 0 means that this start and older
  // starts are unknown.
  std::vector<std::uint64_t> before = {};
  HistoryMark history = kUntoldHistory;  // the current history of the member's data
};

// The stage of the handshake with another member.
enum class Contact {
  kCaller,  // The peer has only sent its hello, and may still refuse this member.
  kMutual,  // The peer has accepted this member: it has answered the hello or sent a message.
};

// The error codes of refusals to which the refused member reacts. Other refusals have other codes.
inline constexpr ErrorCode kOtherDirectory = ErrorCode::kConflict;
inline constexpr ErrorCode kOldCopy = ErrorCode::kOutOfRange;
inline constexpr ErrorCode kOtherHistory = ErrorCode::kAlreadyExists;  // membership/group_history.h
inline constexpr ErrorCode kRemovedMember = ErrorCode::kNotFound;      // the removal has taken effect

struct StartCounts {
  std::uint64_t self = 0;
  std::map<std::uint64_t, Start> others;  // keyed by data_id
};
std::string encode_starts(const StartCounts& counts);
Result<StartCounts> decode_starts(std::string_view text);  // fails with kCorruption

inline constexpr std::size_t kKeptStarts = 64;  // how many starts are kept with their processes

struct OwnLife {
  std::map<std::uint64_t, std::uint64_t> starts;  // maps a start number to its process number
  std::string address;  // the address at the last counted start; empty: an earlier release wrote the file
  bool has_log = false;
  std::uint64_t log_starts = 0;
  std::uint64_t refused_by = 0;  // the member that refused this directory; 0: none
  std::string refusal;
  std::map<std::uint64_t, std::uint64_t> met;  // maps a member id to its data directory id
};
std::string encode_life(const OwnLife& life);
Result<OwnLife> decode_life(std::string_view text);  // fails with kCorruption

class Starts {
 public:
  // Writes nothing yet.
  static Result<std::unique_ptr<Starts>> begin(std::shared_ptr<Env> env, const std::string& dir,
                                               std::uint64_t process, std::string address = "");

  // Whether this member may connect to `member`. kUnavailable: another member says that this directory is an
  // old copy. Then this member connects only to the refusing member, to ask again. Any thread.
  Result<void> speaks_with(std::uint64_t member) const;
  // Must be called before this member introduces itself to another one. The first call counts this start and
  // writes it to the disk. If the disk is full, the member takes part nevertheless. Any thread.
  Result<Start> introduce(std::uint64_t to);
  const std::vector<std::uint64_t>& before() const { return before_; }
  // The contents of the file LIFE when this process started.
  const OwnLife& life_then() const { return life_then_; }
  // Records on disk that this directory has a log. Any thread.
  void note_log();
  // Increments the log's start count, both in `folder` and in LIFE, because the log may be on a separate
  // volume that is rolled back alone. kCorruption: the log is older than when the member last started. Call
  // it before the log is opened.
  Result<void> count_log(const std::string& folder);
  // Records the answer of member `by` to this member's handshake. Any thread.
  void answered(std::uint64_t by, const Result<void>& outcome);
  // Durably records the id of a member's data directory. kOtherDirectory: the member had another directory
  // before, and may have lost acknowledged writes. This is not an error if the group has not `begun`, or if
  // the state `confirms` the new directory. With Contact::kCaller, the id is compared but not recorded. Any
  // thread may call this.
  Result<void> know(std::uint64_t member, std::uint64_t data_id, Contact contact, bool begun, bool confirms);
  // Compares what a member reports with what is known of its directory, and records it on disk. kOldCopy:
  // that member is known to have started on a newer version of the directory. Any thread.
  Result<void> meet(const DataLife& life);

 private:
  Starts(std::shared_ptr<Env> env, std::string dir) : env_(std::move(env)), dir_(std::move(dir)) {}
  void count();                    // mutex_ held
  Result<void> save() const;       // mutex_ held
  Result<void> save_life() const;  // mutex_ held

  const std::shared_ptr<Env> env_;
  const std::string dir_;
  std::vector<std::uint64_t> before_;
  OwnLife life_then_;
  mutable std::mutex mutex_;
  std::string address_;      // this process's HOST:PORT
  Start own_;                // guarded by mutex_
  bool introduced_ = false;  // guarded by mutex_
  StartCounts counts_;       // guarded by mutex_
  OwnLife life_;             // guarded by mutex_
};

}  // namespace coxswain::store
