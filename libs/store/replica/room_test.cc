// Tests which writes are accepted when disk space or memory is short.
#include "libs/store/replica/room.h"

#include <atomic>
#include <chrono>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/env/env.h"
#include "libs/store/replica/room_keeper.h"

namespace coxswain::store::testing {
namespace {

constexpr std::uint64_t kMiB = 1u << 20;

TEST_CASE("inodes are reserved at once, unless very many or very few are free") {
  struct Row {
    std::uint64_t free, held, wanted;
  };
  for (const Row& row : {Row{255, 8, 8},
                         {256, 0, 256},
                         {999'999, 16, 256},
                         {1'000'000, 0, 16},
                         {1'000'000, 248, 256},
                         {1'000'000, 256, 256}}) {
    CAPTURE(row.free, row.held);
    CHECK(reserve_files_to_hold(
              {.disk_files = 2'000'000, .free_files = row.free, .reserve_files = row.held}) == row.wanted);
  }
}

TEST_CASE("the room is computed from memory and disk usage") {
  struct Row {
    const char* what;
    RoomFigures figures;  // data, store, disk, free, reserve: MiB
    RoomLimits limits;    // data, store, work: MiB
    Room before;
    Room room;
    bool by_store;
  };
  const std::vector<Row> rows = {
      {"a new cluster", {1, 50, 9000, 8000, 60}, {8000, 0, 48, true}, Room::kEnough, Room::kEnough, false},
      {"the reserve is held", {50, 300, 999, 50, 150}, {0, 0, 48, true}, Room::kEnough, Room::kEnough, false},
      {"it is too small", {55, 300, 999, 50, 150}, {0, 0, 48, true}, Room::kEnough, Room::kShort, true},
      {"no space beside it", {50, 300, 999, 40, 150}, {0, 0, 48, true}, Room::kEnough, Room::kShort, true},
      {"others took it", {50, 200, 999, 0, 150}, {0, 0, 48, true}, Room::kEnough, Room::kShort, false},
      {"a little is not enough", {50, 300, 999, 60, 150}, {0, 0, 48, true}, Room::kShort, Room::kShort, true},
      {"four times is", {50, 300, 999, 200, 150}, {0, 0, 48, true}, Room::kShort, Room::kEnough, false},
      {"it was released", {50, 300, 999, 150, 0}, {0, 0, 48, true}, Room::kShort, Room::kShort, true},
      {"and used", {50, 300, 999, 50, 0}, {0, 0, 48, true}, Room::kShort, Room::kScarce, true},
      {"up", {50, 300, 999, 10, 0}, {0, 0, 48, true}, Room::kShort, Room::kLast, true},
      {"no reserve: free space", {50, 200, 999, 148, 0}, {0, 0, 48}, Room::kEnough, Room::kEnough, false},
      {"a little less", {50, 300, 999, 140, 0}, {0, 0, 48}, Room::kEnough, Room::kShort, true},
      {"it must be more again", {50, 300, 999, 150, 0}, {0, 0, 48}, Room::kShort, Room::kShort, true},
      {"as it is now", {50, 300, 999, 170, 0}, {0, 0, 48}, Room::kShort, Room::kEnough, false},
      {"a quota for the files", {50, 400, 999, 600, 0}, {0, 500, 48}, Room::kEnough, Room::kShort, true},
      {"no files", {50, 0, 0, 0, 0}, {800, 0, 48}, Room::kEnough, Room::kEnough, false},
      {"too much for the memory", {801, 0, 0, 0, 0}, {800, 0, 48}, Room::kEnough, Room::kShort, true},
      {"just below again", {790, 0, 0, 0, 0}, {800, 0, 48}, Room::kShort, Room::kShort, true},
      {"well below", {740, 0, 0, 0, 0}, {800, 0, 48}, Room::kShort, Room::kEnough, false},
      {"it grew on", {910, 0, 0, 0, 0}, {800, 0, 48}, Room::kShort, Room::kScarce, true},
      {"and on", {1010, 0, 0, 0, 0}, {800, 0, 48}, Room::kShort, Room::kLast, true},
  };
  for (Row row : rows) {
    CAPTURE(row.what);
    for (std::uint64_t* n : {&row.figures.data_bytes, &row.figures.store_bytes, &row.figures.disk_bytes,
                             &row.figures.free_bytes, &row.figures.reserve_bytes, &row.limits.data_bytes,
                             &row.limits.store_bytes, &row.limits.work_bytes})
      *n *= kMiB;
    const RoomFound found = find_room(row.figures, row.limits, row.before);
    CHECK(found.room == row.room);
    CHECK(found.by_store == row.by_store);
    CHECK(found.reason.empty() == (found.room == Room::kEnough));
  }
}

TEST_CASE("a shortage of memory is no reason to delete the log") {
  RoomFigures figures;
  figures.data_bytes = 2000;
  figures.disk_bytes = figures.free_bytes = 1u << 30;
  RoomLimits limits;
  limits.data_bytes = 1000;
  limits.with_reserve = false;
  CHECK(find_room(figures, limits, Room::kEnough).room != Room::kEnough);
  CHECK_FALSE(find_room(figures, limits, Room::kEnough).disk_is_short);
  figures.free_bytes = 0;
  CHECK(find_room(figures, limits, Room::kEnough).disk_is_short);
}

TEST_CASE("the size of the disk reserve depends on the data and the free space") {
  struct Row {
    const char* what;
    std::uint64_t data, free, held, lent;  // in MiB; the log may use 48 MiB
    std::uint64_t hold;
  };
  for (const Row& row :
       std::vector<Row>{{"a new cluster", 0, 8000, 0, 0, 54},
                        {"it grows with the data", 100, 8000, 54, 0, 279},
                        {"not for every write", 110, 8000, 279, 0, 279},
                        {"nor does it shrink for every deletion", 60, 8000, 279, 0, 279},
                        {"but with the data", 10, 8000, 279, 0, 76},
                        {"there is just enough for it", 100, 375, 0, 0, 279},
                        {"there is not: other programs keep half of the space", 100, 374, 0, 0, 187},
                        {"and all of what is left to them", 100, 20, 187, 0, 187},
                        {"what deletions gave back is held again at once", 100, 20, 187, 50, 207},
                        {"but no more than was lent", 100, 20, 187, 5, 192},
                        {"the log needs room beside it", 25, 130, 20, 200, 102},
                        {"others have taken the disk", 100, 0, 187, 50, 187}}) {
    CAPTURE(row.what);
    const RoomFigures figures{row.data * kMiB, 0, 8000 * kMiB, row.free * kMiB, row.held * kMiB,
                              row.lent * kMiB};
    CHECK(reserve_to_hold(figures, {0, 0, 48 * kMiB, true}, Room::kEnough) / kMiB == row.hold);
  }
}

TEST_CASE("a reserve that is larger than the data needs shrinks while room is short") {
  const RoomFigures figures{100 * kMiB, 0, 8000 * kMiB, 90 * kMiB, 388 * kMiB, 0};
  const RoomLimits limits{0, 0, 48 * kMiB, true};
  CHECK(reserve_to_hold(figures, limits, Room::kShort) == 286 * kMiB);
  CHECK(reserve_to_hold(figures, limits, Room::kEnough) == 388 * kMiB);
}

TEST_CASE("the limit on old versions depends on the disk") {
  const RoomLimits none, quota{0, 800 * kMiB, 0};
  CHECK(most_old_bytes({0, 0, 0, 0}, none) == 0);  // the store has no files
  CHECK(most_old_bytes({0, 400 * kMiB, 9000 * kMiB, 1200 * kMiB}, none) == 100 * kMiB);
  CHECK(most_old_bytes({0, 400 * kMiB, 9000 * kMiB, 1200 * kMiB}, quota) == 50 * kMiB);
  CHECK(most_old_bytes({0, 0, 9000 * kMiB, 0}, none) == kMiB);
}

TEST_CASE("which writes are accepted at each level of room") {
  State state;
  state.load(make_entry("/registry/a", std::string(10'000, 'a'), 1, 1, 1));
  state.load(make_entry("/registry/big", std::string(1'000'000, 'b'), 1, 1, 1));
  state.load(make_entry("/leases/a", std::string(300, 'l'), 1, 1, 1));
  const auto value = [](std::size_t size) { return std::string(size, 'x'); };
  struct Row {
    const char* what;
    std::vector<Op> ops;
    Room worst;  // the worst level at which the write is accepted
    bool deletes = false;
  };
  const std::vector<Row> rows = {
      {"a deletion", {remove("/registry/big", value(1'000'000))}, Room::kLast},
      {"of nothing", {remove("/registry/none", "")}, Room::kLast},
      {"one that leaves a small trace",
       {remove("/registry/big", ""), put("/registry/trace", value(100))},
       Room::kLast},
      {"one that hides a new object",
       {remove("/registry/a", ""), put("/registry/new", value(900'000))},
       Room::kEnough},
      {"a new object", {put("/registry/new", value(10))}, Room::kEnough},
      {"a new lease", {put("/leases/new", value(300))}, Room::kScarce},
      {"a new lease that is none", {put("/leases/new", value(5000))}, Room::kEnough},
      {"a lease that is renewed", {put("/leases/a", value(300))}, Room::kLast},
      {"a status that grows", {put("/registry/a", value(13'000))}, Room::kShort},
      {"an object that grows a little", {put("/registry/a", value(10'100))}, Room::kScarce},
      {"a mark for deletion", {put("/registry/a", value(10'100))}, Room::kLast, true},
      {"a long mark for deletion", {put("/registry/a", value(10'300))}, Room::kShort, true},
      {"a new object that is called a mark", {put("/registry/new", value(10))}, Room::kEnough, true},
      {"a vital object", {put("/registry/vital", value(300))}, Room::kScarce},
      {"one whose name begins like that", {put("/registry/vital-1", value(300))}, Room::kEnough},
      {"the same for a big object", {put("/registry/big", value(1'000'100))}, Room::kShort},
      {"a mark on a big object", {put("/registry/big", value(1'000'100))}, Room::kLast, true},
      {"an object that doubles", {put("/registry/a", value(20'000))}, Room::kEnough},
      {"a byte less of a big one, again and again", {put("/registry/big", value(999'999))}, Room::kShort},
      {"nearly all of a big one", {put("/registry/big", value(10))}, Room::kLast},
      {"nothing at all", {}, Room::kLast},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    const Weight weight = weigh({{}, row.ops, row.deletes}, state, {"/leases/", "/registry/vital"});
    for (const Room room : {Room::kEnough, Room::kShort, Room::kScarce, Room::kLast}) {
      CAPTURE(static_cast<int>(room));
      CHECK(may_write(room, weight) == (room <= row.worst));
    }
  }
}

TEST_CASE("a group tolerates one disk that other programs filled, but not data too large for a member") {
  const MemberRoom fine, full{Room::kLast, false}, low{Room::kShort, false}, too_much{Room::kShort, true};
  struct Row {
    std::vector<MemberRoom> voters;
    Room room;
  };
  for (const Row& row : std::vector<Row>{{{}, Room::kEnough},
                                         {{fine}, Room::kEnough},
                                         {{full}, Room::kLast},
                                         {{full, fine, fine}, Room::kEnough},
                                         {{full, low, fine}, Room::kShort},
                                         {{full, full, fine}, Room::kLast},
                                         {{too_much, fine, fine}, Room::kShort},
                                         {{fine, full}, Room::kLast},
                                         {{full, full, fine, fine, fine}, Room::kEnough}})
    CHECK(room_of_group(row.voters) == row.room);
  for (const MemberRoom& room : {low, full, too_much}) {
    const MemberRoom back = decode_room(encode_room(room));
    CHECK(back.room == room.room);
    CHECK(back.by_store == room.by_store);
  }
  for (const char* text : {"", "0 disk", "7 store", "x"}) CHECK(decode_room(text).room == Room::kEnough);
}

// An engine whose first merge fails.
class FullEngine : public Engine {
 public:
  Result<void> write(const EngineBatch&) override { return full(); }
  Result<std::optional<std::string>> get(Family, std::string_view) const override { return full(); }
  Result<void> scan(Family, std::string_view, const Visitor&) const override { return full(); }
  Result<void> flush() override { return full(); }
  Result<void> reopen() override { return full(); }
  std::int64_t disk_bytes() const override { return 0; }
  Result<void> reclaim() override {
    if (++tries == 1) return full();
    return {};
  }
  Result<std::unique_ptr<EngineImage>> image() const override { return full(); }
  Result<std::unique_ptr<EngineCopy>> start_copy() override { return full(); }
  Result<void> adopt(std::unique_ptr<EngineCopy>) override { return full(); }
  std::atomic<int> tries{0};

 private:
  static Error full() { return make_error(ErrorCode::kResourceExhausted, "the disk is full"); }
};

TEST_CASE("a full disk gets its room back without another write") {
  const auto engine = std::make_shared<FullEngine>();
  RoomKeeper::Options options;
  options.env = &posix_env();
  options.engine = engine;
  RoomKeeper keeper(options);
  keeper.reclaim(7);
  for (int i = 0; i < 1000 && engine->tries < 2; ++i) {
    keeper.reclaim(7);  // nothing more was deleted
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  CHECK(engine->tries == 2);
}

}  // namespace
}  // namespace coxswain::store::testing
