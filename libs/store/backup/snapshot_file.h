// Snapshots of a store as files: every live key as of one revision, with checksums. Pure: strings in, strings
// out. Integers are little-endian in frames; numbers in payloads are varints, bytes have their length in
// front.
//
//   file    := "COXSNAP1", header frame, entries frame ..., trailer frame
//   frame   := u32 payload length, u32 CRC-32C of the payload, u32 kind,
//              u32 CRC-32C of these 12 bytes, payload
//   header  := kind 1: version, cluster id bytes, member, revision, compacted, index, term,
//              created (Unix ms), created by bytes; index and term are those of the latest log entry in it
//   entries := kind 2: n, n × (key bytes, value bytes, create_revision, mod_revision, version);
//              the keys are in ascending order
//   trailer := kind 3: number of entries, SHA-256 of the file before this frame (32 bytes); nothing follows
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/backup/sha256.h"
#include "libs/store/store.h"

namespace coxswain::store {

inline constexpr std::uint64_t kSnapshotVersion = 1;
inline constexpr std::size_t kMaxSnapshotFrame = 64u << 20;  // A frame with a longer payload is corrupt.

struct SnapshotHeader {
  std::uint64_t version = kSnapshotVersion;
  std::string cluster_id;
  std::uint64_t member = 0;  // the member that wrote the snapshot
  Revision revision = 0;
  Revision compacted = 0;
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::int64_t created_unix_ms = 0;
  std::string created_by;  // the program and its version, for display only
  bool operator==(const SnapshotHeader&) const = default;
};

// Appends the encoding of an entry that snapshots and state hashes use.
void put_entry(std::string* out, const Entry& entry);

// Encodes a file in pieces. Call begin(), then entries() any number of times, then end().
class SnapshotEncoder {
 public:
  std::string begin(const SnapshotHeader& header);
  // The entries must be in key order, and together smaller than kMaxSnapshotFrame.
  std::string entries(const std::vector<EntryPtr>& entries);
  std::string end();

 private:
  std::string framed(std::uint32_t kind, std::string_view payload);

  Sha256 digest_;
  std::uint64_t count_ = 0;
};

struct SnapshotSummary {
  SnapshotHeader header;
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;  // the size of the file
  std::string state_hash;   // the StateDigest of the entries, in hexadecimal
};

// The hash of all live entries in key order. At a given revision it is the same on all members.
class StateDigest {
 public:
  void add(const Entry& entry);
  std::uint64_t entries() const { return count_; }
  std::string finish();  // Returns hexadecimal digits. Must be the last call.

 private:
  Sha256 digest_;
  std::string scratch_;
  std::uint64_t count_ = 0;
};

// Decodes a file that arrives in pieces of any size, and buffers at most one frame. Each frame is checked
// before the visitor sees it, but only finish() confirms that the file is complete.
class SnapshotDecoder {
 public:
  struct Visitor {
    std::function<Result<void>(const SnapshotHeader&)> header;  // called once, before any entry
    std::function<Result<void>(EntryPtr)> entry;                // in the order of the keys
  };
  explicit SnapshotDecoder(Visitor visitor) : visitor_(std::move(visitor)) {}

  // kCorruption: damaged, and the message says where; kInvalidArgument: not a snapshot, or of a newer
  // release; or the visitor's error. After an error every call gives that error.
  Result<void> feed(std::string_view bytes);
  Result<SnapshotSummary> finish();  // the file ends here

  std::uint64_t bytes() const { return taken_ + buffer_.size(); }
  std::uint64_t entries() const { return count_; }

 private:
  enum class Expect { kMagic, kHeader, kEntries, kNothing };

  Result<bool> step(std::string_view rest, std::size_t* used);
  Result<void> frame(std::uint32_t kind, std::string_view whole, std::string_view payload);
  Result<void> read_header(std::string_view payload);
  Result<void> read_entries(std::string_view payload);
  Result<void> read_trailer(std::string_view payload);
  Error damaged(const std::string& what) const;

  const Visitor visitor_;
  Expect expect_ = Expect::kMagic;
  Result<void> outcome_;
  std::string buffer_;       // bytes that are not decoded yet
  std::uint64_t taken_ = 0;  // bytes of the file before buffer_
  SnapshotHeader header_;
  Sha256 digest_;
  StateDigest state_;
  std::uint64_t count_ = 0;
  std::string last_key_;
};

}  // namespace coxswain::store
