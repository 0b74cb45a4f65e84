#include "libs/controllers/round_writes.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {

TEST_CASE("a failed write of a round is tried again with back-off, or when its object changes") {
  ManualClock clock;
  RoundWrites writes;
  Controller controller(
      {"test", 1, {.backoff_min_ms = 10}}, [&](const std::string& key) { return writes.retry(key); }, clock);
  writes.use(controller.queue(), clock);
  std::string tried;
  bool refused = true;
  const auto round = [&](const std::string& version, const std::string& text) {
    writes.begin_round("all");
    return writes.write("ns/a", version, [&, text]() -> api::ApiResult<void> {
      tried += text;
      if (refused) return api::bad_request("refused");
      return {};
    });
  };
  const auto pass = [&](std::int64_t ms) {
    clock.advance_ms(ms);
    controller.enqueue("last");  // this key keeps process_one() from blocking
    do controller.process_one({});
    while (controller.queue().size() > 0);
  };

  CHECK_FALSE(round("1", "a"));
  CHECK_FALSE(round("1", "b"));
  CHECK(tried == "a");
  pass(10);
  CHECK(tried == "ab");  // the retry uses the latest round's content
  pass(19);
  CHECK(tried == "ab");

  SECTION("until it succeeds") {
    refused = false;
    pass(1);
    CHECK(tried == "abb");
  }
  SECTION("a new version does not wait") {
    refused = false;
    CHECK(round("2", "c"));
    pass(1);
    CHECK(tried == "abc");
  }
  SECTION("a round without the write does not end its back-off, but nothing is written for it") {
    writes.begin_round("all");
    CHECK(writes.waits("ns/a", "1"));
    pass(1);
    CHECK(tried == "ab");
  }
  CHECK_FALSE(writes.waits("ns/a", "1"));
  CHECK(controller.queue().idle());
  CHECK(controller.queue().failures("ns/a") == 0);
}

TEST_CASE("the slow writes of one namespace are left to later rounds") {
  ManualClock clock;
  WorkQueue queue({}, clock);
  RoundWrites writes;
  writes.use(queue, clock);
  const auto write = [&](const std::string& key, std::int64_t ms) {
    return writes.write(key, "1", [&]() -> api::ApiResult<void> {
      clock.advance_ms(ms);
      return {};
    });
  };
  writes.begin_round("all");
  CHECK(write("slow/a", 60));
  CHECK(write("slow/b", 60));
  CHECK(queue.size() == 0);
  CHECK(writes.waits("slow/c", "1"));
  CHECK_FALSE(write("slow/c", 60));
  CHECK(write("other/a", 1));
  CHECK(queue.size() == 1);
  writes.begin_round("all");
  CHECK(write("slow/c", 60));
}

}  // namespace coxswain::controllers
