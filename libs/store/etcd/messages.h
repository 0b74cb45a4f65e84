// The few messages of etcd's v3 API that the store needs (etcd's rpc.proto and kv.proto; the names are
// theirs), as protobuf. Decoded input is untrusted: anything malformed is kCorruption, fields that are not
// known are skipped, and nothing recurses.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store::etcd {

struct ResponseHeader {
  std::uint64_t cluster_id = 0;
  std::uint64_t member_id = 0;
  std::int64_t revision = 0;  // etcd's revision when it answered
};

struct KeyValue {
  std::string key;
  std::string value;
  std::int64_t create_revision = 0;
  std::int64_t mod_revision = 0;
  std::int64_t version = 0;
};

struct KeyRange {
  std::string key;
  std::string end;            // exclusive; empty: just `key`
  std::int64_t revision = 0;  // 0: now
  std::int64_t limit = 0;     // 0: all
  bool count_only = false;
};
struct RangeResponse {
  ResponseHeader header;
  std::vector<KeyValue> kvs;
  bool more = false;
  std::int64_t count = 0;  // the number of keys in the range, regardless of the limit
};

// A transaction: its compares, and its operations for success and for failure, in the order they are added.
class TxnRequest {
 public:
  // An absent key has revision and version 0.
  void compare_mod_revision(std::string_view key, std::int64_t revision);
  void compare_version(std::string_view key, std::int64_t version);
  void compare_exists(std::string_view key);
  void compare_all_absent(const KeyRange& range);
  void then_put(std::string_view key, std::string_view value);
  void then_delete(std::string_view key);
  void then_txn(const TxnRequest& nested);
  void else_range(const KeyRange& range);
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};
struct TxnResponse {
  ResponseHeader header;
  bool succeeded = false;
  bool nested_succeeded = false;      // whether any nested transaction succeeded
  std::vector<RangeResponse> ranges;  // one per operation; empty for operations that are not ranges
};

struct WatchEvent {
  bool deleted = false;
  KeyValue kv;  // a deletion has only the key and mod_revision
};
struct WatchResponse {
  ResponseHeader header;
  bool created = false;
  bool canceled = false;
  bool fragment = false;              // the response continues in the next message
  std::int64_t compact_revision = 0;  // when canceled: the requested revision is older than this one
  std::string cancel_reason;
  std::vector<WatchEvent> events;
};

struct StatusResponse {
  ResponseHeader header;
  std::string version;
  std::int64_t db_size = 0;
};

std::string encode_range(const KeyRange& range);
std::string encode_put(std::string_view key, std::string_view value);
std::string encode_compaction(std::int64_t revision);
// Requests the events from `start_revision` on, in fragments no larger than etcd's request size limit.
std::string encode_watch_create(const KeyRange& range, std::int64_t start_revision);

Result<RangeResponse> decode_range(std::string_view bytes);
Result<TxnResponse> decode_txn(std::string_view bytes);
Result<WatchResponse> decode_watch(std::string_view bytes);
Result<StatusResponse> decode_status(std::string_view bytes);
Result<ResponseHeader> decode_header_of(std::string_view bytes);  // for all other response types

}  // namespace coxswain::store::etcd
