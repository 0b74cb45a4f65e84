// Decides how much disk space and memory ("room") the store has left, and which writes it still accepts.
// Pure.
//
// Users must be able to empty a full store through the API. So writes that add data are refused early, while
// there is still space for deletions. Deletions need a little log space, and space to rewrite all remaining
// data, which frees the disk. The less space is left, the fewer kinds of writes are accepted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/mvcc/state.h"

namespace coxswain::store {

enum class Room : std::uint8_t {
  kEnough,
  kShort,   // no new keys; existing keys may change, but hardly grow
  kScarce,  // like kShort, but only small changes
  kLast,    // only deletions, the small writes that they need, and compactions
};

struct RoomFigures {
  std::uint64_t data_bytes = 0;     // the size of all keys and values in memory
  std::uint64_t store_bytes = 0;    // the size of the store's files
  std::uint64_t disk_bytes = 0;     // the size of the file system; 0: the store has no files
  std::uint64_t free_bytes = 0;     // the free space on the file system
  std::uint64_t reserve_bytes = 0;  // the size of the store's reserve (env/ballast.h)
  std::uint64_t lent_bytes = 0;     // the part of the reserve that the store has had to use
  std::uint64_t disk_files = 0;     // inodes of the file system; 0: it has no limit
  std::uint64_t free_files = 0;     // free inodes
  std::uint64_t reserve_files = 0;  // inodes in the reserve
};
struct RoomLimits {
  std::uint64_t data_bytes = 0;   // 0: no limit
  std::uint64_t store_bytes = 0;  // 0: no limit
  std::uint64_t work_bytes = 0;   // disk space for the log, which grows by this much between truncations
  bool with_reserve = false;      // a reserve can be held on this file system
};
// The disk space that is needed to delete all data, however fast: for the final states of deleted objects,
// for a second copy of the remaining data, and temporarily for the merges of both.
std::uint64_t wanted_bytes(const RoomFigures& figures, const RoomLimits& limits);
// The number of inodes in the reserve. Each new file needs one, and the store creates a few files each time
// the log fills up.
inline constexpr std::uint64_t kReserveFiles = 256;
// Returns the number of inodes that the reserve should have now.
std::uint64_t reserve_files_to_hold(const RoomFigures& figures);
// Returns the size that the reserve should have now.
std::uint64_t reserve_to_hold(const RoomFigures& figures, const RoomLimits& limits, Room before);

// Returns the limit on the bytes of old versions; 0 means no limit. The engine needs several times as much
// disk space, because it merges its files only now and then.
std::uint64_t most_old_bytes(const RoomFigures& figures, const RoomLimits& limits);

struct RoomFound {
  Room room = Room::kEnough;
  bool by_store = false;       // true: the store's data fills the disk; false: other programs do
  std::string reason;          // empty if there is enough space
  bool disk_is_short = false;  // false: only memory may be short, so truncating the log does not help
};
// `before` is the previous result. It adds hysteresis, so that the result does not flap.
RoomFound find_room(const RoomFigures& figures, const RoomLimits& limits, Room before);

// The effect that a transaction would have on the size of the data.
struct Weight {
  std::int64_t growth = 0;      // in bytes; negative if the data shrinks
  std::uint64_t put_bytes = 0;  // the total size of the puts
  bool creates = false;
  bool vital = false;    // all puts write vital keys
  bool deletes = false;  // as in Txn
};
// Vital keys, such as Leases, may be created even when space is short. A pattern that ends with '/' matches
// all keys with that prefix. One that ends with '-' matches the keys that continue with a number.
Weight weigh(const Txn& txn, const State& state, const std::vector<std::string>& vital_keys);
bool may_write(Room room, const Weight& weight);

// A group has enough space if a quorum of its voters has enough, so one disk that other programs have filled
// does not stop the group. But if the store's own data does not fit on one member, the data must stop growing
// on all members. Otherwise that member would fall behind permanently.
struct MemberRoom {
  Room room = Room::kEnough;
  bool by_store = false;
};
Room room_of_group(std::vector<MemberRoom> voters);

// Each member reports its lack of disk space or memory in a row with this prefix. It has no row while it has
// enough of both.
inline constexpr std::string_view kRoomPrefix = "coxswain/room/";
std::string room_key(std::uint64_t member);
std::string encode_room(const MemberRoom& room);
// Returns kEnough for unknown text, which a later release may have written.
MemberRoom decode_room(std::string_view bytes);

}  // namespace coxswain::store
