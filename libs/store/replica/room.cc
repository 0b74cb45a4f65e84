#include "libs/store/replica/room.h"

#include <algorithm>
#include <limits>

#include "libs/common/base/strings.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kStatusGrowth = 4096;      // the growth allowed for a pod's status
constexpr std::int64_t kMarkGrowth = 256;         // the growth allowed for a deletionTimestamp
constexpr std::uint64_t kSmallBytes = 64u << 10;  // the largest write at Room::kScarce
constexpr std::uint64_t kVitalBytes = 4096;       // the largest write of a vital key, such as a Lease
constexpr std::uint64_t kRowBytes = 64;           // the size of a member's own rows

// Returns how many eighths of `wanted` are available. More than 8 means that there is enough.
std::uint64_t eighths(std::uint64_t there, std::uint64_t wanted) {
  return wanted == 0 ? 16 : std::min<std::uint64_t>(16, there / std::max<std::uint64_t>(1, wanted / 8));
}

std::string mebibytes(std::uint64_t bytes) { return std::to_string(bytes >> 20) + " MiB"; }

Room room_in_memory(const RoomFigures& figures, const RoomLimits& limits, Room before) {
  if (limits.data_bytes == 0) return Room::kEnough;
  const std::uint64_t part = limits.data_bytes / 16;
  const std::uint64_t used = figures.data_bytes;
  if (used > limits.data_bytes + 4 * part) return Room::kLast;
  if (used > limits.data_bytes + 2 * part) return Room::kScarce;
  const std::uint64_t most = before == Room::kEnough ? limits.data_bytes : limits.data_bytes - part;
  return used > most ? Room::kShort : Room::kEnough;
}

std::uint64_t free_for_store(const RoomFigures& figures, const RoomLimits& limits) {
  if (limits.store_bytes == 0) return figures.free_bytes;
  return std::min(figures.free_bytes, limits.store_bytes - std::min(limits.store_bytes, figures.store_bytes));
}

// With a reserve, there is enough disk space if the reserve is complete and the log can grow beside it. Log
// truncations and merges free some space from time to time, but that space is not available for more data. So
// after a shortage, more space must be free before new data is accepted again.
Room room_on_disk(const RoomFigures& figures, const RoomLimits& limits, Room before) {
  if (figures.disk_bytes == 0) return Room::kEnough;
  const std::uint64_t wanted = wanted_bytes(figures, limits);
  const std::uint64_t free = free_for_store(figures, limits);
  const bool was_short = before != Room::kEnough;
  const bool enough = limits.with_reserve
                          ? figures.reserve_bytes >= wanted && free >= (was_short ? 4 : 1) * limits.work_bytes
                          : eighths(free, wanted) >= (was_short ? 9u : 8u);
  if (enough) return Room::kEnough;
  const std::uint64_t there = eighths(free + figures.reserve_bytes, wanted);
  if (there >= 4) return Room::kShort;
  return there >= 2 ? Room::kScarce : Room::kLast;
}

// Checks the inodes, because other programs can use all of them in seconds by creating empty files.
Room room_for_files(const RoomFigures& figures, const RoomLimits& limits, Room before) {
  if (figures.disk_files == 0 || !limits.with_reserve) return Room::kEnough;
  const std::uint64_t there = figures.free_files + figures.reserve_files;
  if (there >= (before == Room::kEnough ? 2 : 3) * kReserveFiles) return Room::kEnough;
  if (there >= kReserveFiles) return Room::kShort;
  return there >= kReserveFiles / 2 ? Room::kScarce : Room::kLast;
}

}  // namespace

std::uint64_t wanted_bytes(const RoomFigures& figures, const RoomLimits& limits) {
  return 2 * figures.data_bytes + limits.work_bytes;
}

std::uint64_t reserve_to_hold(const RoomFigures& figures, const RoomLimits& limits, Room before) {
  const std::uint64_t wanted = wanted_bytes(figures, limits);
  const std::uint64_t full =
      wanted + std::min(wanted / 8, limits.work_bytes);  // grows in steps, not with each write
  const std::uint64_t held = figures.reserve_bytes, free = figures.free_bytes;
  if (held >= wanted) {
    const std::uint64_t most = held > 2 * full ? full : held;
    const std::uint64_t beside = 4 * limits.work_bytes;  // must be free before new data is accepted again
    if (before == Room::kEnough || free >= beside) return most;
    return std::max(wanted, most - std::min(most, beside - free));
  }
  if (held + free >= full + 2 * limits.work_bytes) return full;
  // The full reserve does not fit. Other programs keep half of the free space. But space that deletions have
  // freed is reserved again at once, before other programs take it.
  const std::uint64_t again = held + std::min(figures.lent_bytes, free);
  const std::uint64_t most = std::min(full, std::max({held, again, (held + free) / 2}));
  if (most <= wanted || held + free < limits.work_bytes) return most;
  return std::max(wanted, std::min(most, held + free - limits.work_bytes));  // leaves space for the log
}

std::uint64_t reserve_files_to_hold(const RoomFigures& figures) {
  // When few inodes are free, they are left to other programs.
  if (figures.disk_files == 0 || figures.free_files < kReserveFiles) return figures.reserve_files;
  // Creating all files at once would delay the first start by a tenth. So the reserve grows in steps while
  // more inodes are free than other programs can use up before the next check.
  constexpr std::uint64_t kPlenty = 1'000'000, kStep = 16;
  return figures.free_files < kPlenty ? kReserveFiles
                                      : std::min(kReserveFiles, figures.reserve_files + kStep);
}

std::uint64_t most_old_bytes(const RoomFigures& figures, const RoomLimits& limits) {
  constexpr std::uint64_t kPart = 16, kLeast = 1u << 20;
  if (figures.disk_bytes == 0) return 0;
  return std::max(kLeast, (free_for_store(figures, limits) + figures.store_bytes) / kPart);
}

RoomFound find_room(const RoomFigures& figures, const RoomLimits& limits, Room before) {
  const Room memory = room_in_memory(figures, limits, before);
  const Room files = room_for_files(figures, limits, before);
  const Room disk = std::max(room_on_disk(figures, limits, before), files);
  RoomFound found{std::max(memory, disk), false, {}, disk != Room::kEnough};
  if (found.room == Room::kEnough) return found;
  if (memory >= disk) {
    found.by_store = true;
    found.reason = "the data takes " + mebibytes(figures.data_bytes) + " of memory, and " +
                   mebibytes(limits.data_bytes) + " are allowed";
    return found;
  }
  if (files == disk) {
    found.reason = "the disk has " + std::to_string(figures.free_files) +
                   " inodes left: delete files there (df -i shows the inodes of each disk)";
    return found;
  }
  found.by_store = figures.store_bytes >= figures.disk_bytes / 4 || limits.store_bytes != 0;
  found.reason = "the disk has " + mebibytes(free_for_store(figures, limits)) + " free, not counting " +
                 mebibytes(figures.reserve_bytes) + " that are reserved for deletions";
  return found;
}

Weight weigh(const Txn& txn, const State& state, const std::vector<std::string>& vital_keys) {
  const auto is_vital = [&](const Op& op) {
    return std::any_of(vital_keys.begin(), vital_keys.end(), [&op](const std::string& key) {
      if (key.ends_with('/')) return has_prefix(op.key, key);
      if (!key.ends_with('-')) return op.key == key;
      return has_prefix(op.key, key) && op.key.size() > key.size() &&
             op.key.find_first_not_of("0123456789", key.size()) == std::string::npos;
    });
  };
  Weight weight;
  weight.deletes = txn.deletes;
  weight.vital = true;
  Revision revision = 0, compacted = 0;
  for (const Op& op : txn.ops) {
    const EntryPtr before = state.find(op.key, &revision, &compacted);
    if (before != nullptr) weight.growth -= static_cast<std::int64_t>(bytes_in_memory(*before));
    if (op.type == Op::Type::kDelete) continue;
    weight.growth += static_cast<std::int64_t>(bytes_in_memory(op.key.size(), op.value.size()));
    weight.put_bytes += op.key.size() + op.value.size();
    weight.creates = weight.creates || before == nullptr;
    weight.vital = weight.vital && is_vital(op);
  }
  return weight;
}

bool may_write(Room room, const Weight& weight) {
  // A transaction that frees at least as much as it writes cannot fill the disk, however often it is
  // repeated.
  const bool makes_room = -weight.growth >= static_cast<std::int64_t>(weight.put_bytes);
  if (room == Room::kEnough || makes_room) return true;
  const bool hardly_grows = !weight.creates && weight.growth <= kMarkGrowth;
  // The size of the object does not matter here. Otherwise large objects with finalizers could never be
  // deleted.
  if (weight.deletes && hardly_grows) return true;
  if (room == Room::kLast)
    return weight.vital && weight.put_bytes <= (weight.creates ? kRowBytes : kVitalBytes);
  if (weight.vital && weight.put_bytes <= kVitalBytes) return true;
  if (room == Room::kShort) return !weight.creates && weight.growth <= kStatusGrowth;
  return hardly_grows && weight.put_bytes <= kSmallBytes;
}

Room room_of_group(std::vector<MemberRoom> voters) {
  if (voters.empty()) return Room::kEnough;
  std::sort(voters.begin(), voters.end(), [](const auto& a, const auto& b) { return a.room < b.room; });
  Room room = voters[voters.size() / 2].room;  // a quorum has at least this much free space
  for (const MemberRoom& voter : voters)
    if (voter.by_store) room = std::max(room, voter.room);
  return room;
}

std::string room_key(std::uint64_t member) { return std::string(kRoomPrefix) + std::to_string(member); }

std::string encode_room(const MemberRoom& room) {
  return std::to_string(static_cast<int>(room.room)) + (room.by_store ? " store" : " disk");
}

MemberRoom decode_room(std::string_view bytes) {
  if (bytes.empty() || bytes[0] < '1' || bytes[0] > '3') return {};
  return {static_cast<Room>(bytes[0] - '0'), bytes.substr(1) == " store"};
}

}  // namespace coxswain::store
