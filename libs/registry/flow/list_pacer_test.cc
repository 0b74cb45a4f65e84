#include "libs/registry/flow/list_pacer.h"

#include <deque>
#include <catch2/catch.hpp>

namespace coxswain::registry {
namespace {

// A user with the most lists that run at once, and three that wait.
struct ListFlood {
  ListFlood() {
    while (lists.size() < ListPacer::kFreeLists) REQUIRE(!add("greedy").is_waiting());
    for (ListPacer::List* list : {&first, &second, &third}) pacer.enter(*list, "greedy");
  }
  ListPacer::List& add(const char* user) {
    REQUIRE(pacer.enter(lists.emplace_back(), user));
    return lists.back();
  }
  ListPacer pacer;
  std::deque<ListPacer::List> lists;
  ListPacer::List first, second, third;
};

}  // namespace

TEST_CASE_METHOD(ListFlood, "a running list notices that its user has opened many") {
  const ListPacer::List& early = add("other");
  for (std::size_t open = 1; open <= ListPacer::kFewLists; ++open) {
    CHECK_FALSE(early.is_one_of_many());
    add("other");
  }
  CHECK(early.is_one_of_many());
  for (std::size_t open = ListPacer::kFewLists + 1; open <= ListPacer::kFloodLists; ++open) {
    CHECK_FALSE(early.is_of_flood());
    add("other");
  }
  CHECK(early.is_of_flood());
}

TEST_CASE("a list waits to be counted if many requests of its user are unread") {
  ListPacer pacer;
  ListPacer::List first, second, third;
  pacer.enter(first, "user", true, 0);
  pacer.enter(second, "user");
  CHECK((first.is_first() && second.is_waiting()));
  CHECK(pacer.wait_us(first, 0) == ListPacer::kCountingUs);
  pacer.enter(third, "user", true, 500);
  CHECK(pacer.wait_us(first, ListPacer::kCountingUs) == 500);
  CHECK(pacer.wait_us(first, ListPacer::kCountingUs + 500) == 0);
  CHECK_FALSE(first.is_of_flood());
}

TEST_CASE_METHOD(ListFlood, "running lists are slowed down while further ones are being counted") {
  pacer.enter(lists.emplace_back(), "greedy", true, 0);
  CHECK(lists[0].is_of_flood());
  pacer.start(first, ListPacer::kCountingUs);  // no more have come
  CHECK_FALSE(lists[0].is_of_flood());
}

TEST_CASE_METHOD(ListFlood, "an endless backlog does not stop the lists of a flood") {
  while (lists.size() < ListPacer::kFloodLists) pacer.enter(lists.emplace_back(), "greedy", true, 0);
  CHECK(pacer.wait_us(first, 0) == 0);
}

TEST_CASE_METHOD(ListFlood, "the steps of streaming lists share one pace, and delay further starts") {
  CHECK(pacer.pause_us(lists[0], 100, 0) == 0);
  while (lists.size() < ListPacer::kFloodLists) add("greedy");
  CHECK(pacer.pause_us(lists[0], 100, 0) == 1'000);
  CHECK(pacer.wait_us(first, 0) == 0);
  CHECK(pacer.pause_us(lists[1], 300, 0) == 4'000);
  CHECK(pacer.wait_us(first, 0) > 4'000);
  CHECK(pacer.pause_us(add("other"), 100, 0) == 0);
}

TEST_CASE_METHOD(ListFlood, "paced lists rest in proportion to their cost") {
  while (lists.size() < ListPacer::kFloodLists) add("greedy");
  pacer.settle(lists[0], 3'000, 0);
  CHECK(pacer.wait_us(first, 0) == 0);
  CHECK(pacer.start(first, 0) == &second);
  CHECK(pacer.wait_us(second, 0) == 30'000);
  pacer.settle(first, 100, 100);
  CHECK(pacer.wait_us(second, 100) == 900);
  pacer.start(second, 1'000);
  pacer.settle(second, 60'000'000, 2'000);
  CHECK(pacer.wait_us(third, 2'000) == ListPacer::kLongestRestUs);
  for (ListPacer::List& list : lists) pacer.leave(list);
  CHECK(pacer.wait_us(third, 2'000) == 0);  // the flood is over
}

TEST_CASE_METHOD(ListFlood, "paced lists of 100 informers get a whole processor") {
  while (lists.size() < 100) add("greedy");
  pacer.settle(lists[0], 3'000, 0);
  pacer.start(first, 0);
  CHECK(pacer.wait_us(second, 0) == 3'000);
}

TEST_CASE_METHOD(ListFlood, "paced lists still rest after one cheap answer") {
  pacer.settle(lists[0], 8'000, 0);
  pacer.settle(lists[1], 1, 0);
  pacer.start(first, 0);
  CHECK(pacer.wait_us(second, 0) == 7'000);
}

TEST_CASE_METHOD(ListFlood, "paced lists that leave pass on their place") {
  CHECK(pacer.leave(second) == nullptr);
  CHECK(pacer.leave(first) == &third);
  CHECK(pacer.leave(first) == nullptr);
}

TEST_CASE_METHOD(ListFlood, "paced lists have a bounded queue for each user") {
  for (std::size_t i = 3; i < ListPacer::kMostWaiting; ++i) add("greedy");
  CHECK(!pacer.enter(lists.emplace_back(), "greedy"));
  CHECK(!add("other").is_waiting());
}

}  // namespace coxswain::registry
