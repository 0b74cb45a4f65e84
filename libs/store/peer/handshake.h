// The first messages on a connection between two members, and the frames in which all messages are sent.
// This is version 10. Members with different releases use the version of the older one: it refuses a newer
// hello and answers with its own version, and the other member connects again with that one.
//
// To change the handshake, add a version: append the new fields, send them only from that version on, and
// return the new number from this_release(). Keep supporting the older versions down to
// kOldestPeerVersion, which may rise when no supported release needs them. Messages after the handshake
// have no version. They change with the level of the group (libs/store/release.h), which both sides know
// by then.
//
//   frame  := u32 length, u32 crc32c of the payload (both big-endian), payload
//   hello  := "COXPEER" version purpose cluster-bytes from data-id to unix-ms
//             [start process] {level} <before> <history> <host-bytes port> <objects>
//             sent by the member that connects. A member that sends it to its own address learns which
//             process answers there (membership/copy_check.h)
//   answer := version, 0 data-id [start process] {level} <before> <history> | 1 text-bytes: refused
//                      | 2 text-bytes: another data directory | 3 text-bytes: an old copy
//                      | 4 text-bytes: another history | 5 text-bytes: the member was removed
//   What is in brackets, and 2 and 3, are new in version 3; what is in braces is new in version 4.
//   before := count {process}: one for each earlier start of the member, newest first; new in version 5
//   history := the mark of the data (membership/group_history.h); new in version 6, with 4
//   5 is new in version 7
//   host, port: where other members reach the member that connects; new in version 8
//   objects: how many objects are in its data; new in version 9
//   Version 10 adds signs, which acknowledge messages: see below.
//
// Two kinds of connections (Purpose) follow. kMail: the member that connected sends Raft messages, one in
// each frame, as long as the connection lasts. From version 6 on, it sends another hello when its history
// has changed. That hello gets no answer, and the messages after it belong to the new history. From version
// 10 on, the other member sends a sign (one byte without a meaning) while messages arrive, at most one per
// kSignEvery. So the sender notices when a proxy accepts the messages and forwards nothing.
// kState: the member that connected sends the whole state of its store (state_transfer.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/membership/starts.h"
#include "libs/store/raft/types.h"
#include "libs/store/release.h"

namespace coxswain::store {

inline constexpr std::uint8_t kOldestPeerVersion = 2;
inline constexpr std::uint8_t kHistoryPeerVersion = 6;  // the first version that reports the history
inline constexpr std::uint8_t kAddressPeerVersion = 8;  // the first version that reports the address
inline constexpr std::uint8_t kObjectsPeerVersion = 9;  // the first version that reports the object count
inline constexpr std::uint8_t kSignPeerVersion = 10;    // the first version that sends signs
inline constexpr auto kSignEvery = std::chrono::milliseconds(200);
inline constexpr std::size_t kFrameHead = 8;
inline constexpr std::size_t kMaxFrameBytes = 32u << 20;
inline constexpr std::size_t kMaxHelloBytes = 4u << 10;  // the frame limit during the handshake

enum class Purpose : std::uint8_t { kMail = 1, kState = 2 };

struct Hello {
  Purpose purpose = Purpose::kMail;
  std::string cluster;
  raft::MemberId from = raft::kNoMember;
  std::uint64_t data_id = 0;  // the id of the sender's data directory
  raft::MemberId to = raft::kNoMember;
  std::int64_t unix_ms = 0;  // the sender's clock
  Start start;               // the sender's start count and process number
  std::uint8_t version = this_release().peer_version;
  Level level = kFirstLevel;               // the level that the release of `from` supports
  std::vector<std::uint64_t> before = {};  // the process numbers of the sender's earlier starts
  HistoryMark history = kUntoldHistory;    // the history of the sender's data
  std::string host = {};                   // the address of `from`; empty: not reported
  std::uint16_t port = 0;
  std::uint64_t objects = 0;  // the number of objects in its data; 0: not reported

  DataLife life() const { return {data_id, start, level, before, history}; }
};

// Each member uses its own clock for Leases, certificates and the ages of objects. Members whose clocks
// differ by hours would disagree about all of these, so they do not begin a group, and a new member does not
// join one. Members that have worked together only log a warning.
inline constexpr std::int64_t kMaxClockGapMs = 60 * 60 * 1000;
Result<void> check_clock(const Hello& hello, std::int64_t ours_unix_ms);  // kPermissionDenied

std::string frame(std::string_view payload);
// The length of the payload, from the head of a frame. kCorruption: it is more than `most`.
Result<std::size_t> frame_length(std::string_view head, std::size_t most);
Result<void> check_frame(std::string_view head, std::string_view payload);  // kCorruption

std::string encode_hello(const Hello& hello);
// `newest`: the version of this member. kCorruption: these bytes are not a hello. kUnimplemented: the hello
// has another version, which the error names.
Result<Hello> decode_hello(std::string_view bytes, std::uint8_t newest = this_release().peer_version);

bool is_hello(std::string_view bytes);  // false: it is a Raft message

// The answer to a hello, in the version of that hello: what the answering member says of its data directory,
// or the reason of the refusal. The reasons kOtherDirectory, kOldCopy, kOtherHistory and kRemovedMember
// (membership/starts.h) have codes of their own.
std::string encode_welcome(const Result<DataLife>& outcome, std::uint8_t version,
                           std::uint8_t newest = this_release().peer_version);
Result<DataLife> decode_welcome(std::string_view bytes);  // the answer of the other member, or kCorruption
// The version of the member that answered; 0: the answer does not say.
std::uint8_t version_of_answer(std::string_view bytes);

// The answer during the transfer of a state: a number of frames, or the reason of the refusal.
std::string encode_answer(const Result<std::uint64_t>& outcome);
Result<std::uint64_t> decode_answer(std::string_view bytes);  // the other member's answer, or kCorruption

// The common name and the organization in the certificate of a member.
std::string member_name(raft::MemberId id);
inline constexpr const char* kMembersOrganization = "system:store-members";

}  // namespace coxswain::store
