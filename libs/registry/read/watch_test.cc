// Tests bookmarks, which advance the revision of an idle watch, and the cost of many watches of a busy
// object.
#include <algorithm>
#include <catch2/catch.hpp>

#include "libs/api/protobuf/protobuf.h"
#include "libs/api/protobuf/wire.h"
#include "libs/common/base/strings.h"
#include "libs/registry/request/test_timed_exchange.h"
#include "libs/registry/test_clock.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";

std::string map_named(const std::string& name) { return R"({"metadata":{"name":")" + name + R"("}})"; }

struct WatchUnderTest {
  std::shared_ptr<TimedExchange> exchange;

  WatchUnderTest(Cluster& cluster, const std::string& query)
      : exchange(std::make_shared<TimedExchange>(make_request("GET", kMaps + "?watch=1" + query))) {
    cluster.registry->handle(exchange);
    REQUIRE(exchange->status() == 200);
  }
  ~WatchUnderTest() { exchange->close(); }

  // Returns the events as "ADDED a" (with the name) or "BOOKMARK 7" (with the revision).
  std::vector<std::string> seen() const {
    std::vector<std::string> out;
    for (const std::string& line : split(exchange->body(), '\n')) {
      if (line.empty()) continue;
      const auto event = json::parse(line);
      REQUIRE(event.ok());
      const std::string type = event->get_string("type");
      CHECK(event->get_string_path({"object", "kind"}) == "ConfigMap");
      CHECK(event->get_string_path({"object", "apiVersion"}) == "v1");
      out.push_back(
          type + " " +
          event->get_string_path({"object", "metadata", type == "BOOKMARK" ? "resourceVersion" : "name"}));
    }
    return out;
  }
};

using Seen = std::vector<std::string>;

// Counts the scheduled tasks and writes of a watch.
struct CountingExchange : TimedExchange {
  using TimedExchange::TimedExchange;
  int turns = 0;
  int writes = 0;
  std::function<void()> while_writing;
  bool write(std::vector<http::Chunk> chunks) override {
    ++writes;
    if (const auto task = std::exchange(while_writing, nullptr)) task();
    return TimedExchange::write(std::move(chunks));
  }
  void take_turn(std::int64_t delay_ms, std::function<void()> task) override {
    ++turns;
    TimedExchange::take_turn(delay_ms, std::move(task));
  }
  // On a slow machine, the requests of a busy sender go through a worker, so the watch begins later.
  void run_until_begun() {
    for (int waited_ms = 0; status() == 0 && waited_ms < 10'000; ++waited_ms) wait_done(1);
    REQUIRE(status() == 200);
    turns = 0;
  }
  // Runs the tasks that are due. A notification from the store's thread may still be pending.
  void run_until(std::ptrdiff_t events) {
    wait_body(
        [events](const std::string& all) { return std::count(all.begin(), all.end(), '\n') >= events; });
  }
  std::ptrdiff_t events() const {
    const std::string all = body();
    return std::count(all.begin(), all.end(), '\n');
  }
};

// An object with so many watches that they pause between writes.
struct BusyObject {
  TestClock clock;
  std::unique_ptr<Cluster> cluster;
  std::vector<std::shared_ptr<CountingExchange>> watches;
  int written = 0;

  BusyObject() {
    clock.advance_ms(1'000);
    Options options;
    options.clock = &clock;
    cluster = std::make_unique<Cluster>(options);
    cluster->json("POST", kMaps, 201, map_named("busy"));
    const std::string target = kMaps + "?watch=1&fieldSelector=metadata.name%3Dbusy&resourceVersion=" +
                               std::to_string(cluster->store->revision());
    for (int i = 0; i < 300; ++i) {
      watches.push_back(std::make_shared<CountingExchange>(make_request("GET", target)));
      cluster->registry->handle(watches.back());
      watches.back()->run_until_begun();
    }
  }
  ~BusyObject() {
    for (const auto& watch : watches) watch->close();
  }

  void write(int times) {
    for (int i = 0; i < times; ++i) {
      const std::string data = R"(,"data":{"n":")" + std::to_string(++written) + "\"}}";
      cluster->json("PUT", kMaps + "/busy", 200, R"({"metadata":{"name":"busy"})" + data);
    }
  }
  void pass_ms(std::int64_t ms) {
    clock.advance_ms(ms);
    for (const auto& watch : watches) watch->advance_ms(ms);
  }
  // Checks each watch's scheduled tasks and writes since the last call, and its total number of events.
  void expect(int turns, int writes, int events) {
    for (const auto& watch : watches) {
      watch->run_until(events);
      REQUIRE(std::vector<std::ptrdiff_t>{watch->turns, watch->writes, watch->events()} ==
              std::vector<std::ptrdiff_t>{turns, writes, events});
      watch->turns = watch->writes = 0;
    }
  }
};

}  // namespace

TEST_CASE("a quiet watch gets a bookmark after the interval, if it asked for bookmarks") {
  Options options;
  options.bookmark_interval_ms = 60'000;
  Cluster cluster(options);
  const std::string revision = std::to_string(cluster.store->revision());
  WatchUnderTest with(cluster, "&allowWatchBookmarks=true&resourceVersion=" + revision);
  WatchUnderTest without(cluster, "&resourceVersion=" + revision);
  with.exchange->advance_ms(59'999);
  CHECK(with.seen().empty());
  with.exchange->advance_ms(1);
  CHECK(with.seen() == Seen{"BOOKMARK " + revision});
  without.exchange->advance_ms(300'000);
  CHECK(without.seen().empty());
}

TEST_CASE("bookmarks advance with unrelated writes, so that an idle watch survives compaction") {
  Options options;
  options.bookmark_interval_ms = 1'000;
  Cluster cluster(options);
  const std::string before = std::to_string(cluster.store->revision());
  WatchUnderTest watch(cluster, "&allowWatchBookmarks=true&resourceVersion=" + before);
  watch.exchange->advance_ms(1'000);
  cluster.json("POST", "/api/v1/namespaces", 201, map_named("elsewhere"));
  const std::string after = std::to_string(cluster.store->revision());
  watch.exchange->advance_ms(1'000);
  watch.exchange->advance_ms(1'000);  // no new revision, so no bookmark
  CHECK(watch.seen() == Seen{"BOOKMARK " + before, "BOOKMARK " + after});
}

TEST_CASE("a watch that times out ends with a current bookmark") {
  Cluster cluster;
  WatchUnderTest watch(cluster, "&allowWatchBookmarks=true&timeoutSeconds=1&resourceVersion=" +
                                    std::to_string(cluster.store->revision()));
  cluster.json("POST", "/api/v1/namespaces", 201, map_named("elsewhere"));
  watch.exchange->advance_ms(1'000);
  CHECK(watch.seen() == Seen{"BOOKMARK " + std::to_string(cluster.store->revision())});
}

TEST_CASE("a bookmark comes after the events that it covers") {
  Options options;
  options.bookmark_interval_ms = 1'000;
  Cluster cluster(options);
  WatchUnderTest watch(
      cluster, "&allowWatchBookmarks=true&resourceVersion=" + std::to_string(cluster.store->revision()));
  cluster.json("POST", kMaps, 201, map_named("a"));
  watch.exchange->advance_ms(1'000);  // the bookmark is due before the event wakes the watch
  CHECK(watch.seen() == Seen{"ADDED a", "BOOKMARK " + std::to_string(cluster.store->revision())});
  cluster.json("POST", kMaps, 201, map_named("b"));
  CHECK(watch.exchange->wait_body([](const std::string& body) { return body.contains("\"b\""); }));
  CHECK(watch.seen().back() == "ADDED b");
}

TEST_CASE("a watch of quotas that was interrupted within a revision misses none of its events") {
  Cluster cluster;
  const std::string quotas = "/api/v1/namespaces/default/resourcequotas";
  const auto events_after = [&](store::Revision revision) {
    const auto exchange = std::make_shared<TimedExchange>(
        make_request("GET", quotas + "?watch=1&resourceVersion=" + std::to_string(revision)));
    cluster.registry->handle(exchange);
    exchange->advance_ms(1'000);
    Seen names;
    for (const std::string& line : split(exchange->body(), '\n'))
      if (!line.empty()) names.push_back(json::parse(line)->get_string_path({"object", "metadata", "name"}));
    exchange->close();
    return names;
  };
  for (const std::string name : {"one", "two"}) {
    const std::string head = R"({"metadata":{"name":")" + name + R"("},"spec":{"hard":{"configmaps":"9"}})";
    cluster.json("POST", quotas, 201, head + "}");
    cluster.json("PUT", quotas + "/" + name + "/status", 200,
                 head + R"(,"status":{"hard":{"configmaps":"9"},"used":{"configmaps":"0"}}})");
  }
  const store::Revision before = cluster.store->revision();
  cluster.json("POST", kMaps, 201, map_named("counted"));
  REQUIRE(cluster.store->revision() == before + 1);
  CHECK(events_after(before) == Seen{"one", "two"});
  CHECK(events_after(before + 1) == Seen{"two"});
  REQUIRE(cluster.store->compact(before + 1).ok());
  CHECK(events_after(before + 1) == Seen{"one", "two"});
}

TEST_CASE("many watches that keep up with the writer send each event at once") {
  BusyObject busy;
  for (int round = 1; round <= 3; ++round) {
    busy.write(1);
    busy.expect(1, 1, round);
  }
}

TEST_CASE("with many watches of a busy object, each batches 30 ms of events into one turn and write") {
  BusyObject busy;
  busy.write(2);
  busy.expect(2, 1, 2);  // the first events are sent at once; then the watch pauses
  for (int round = 1; round <= 10; ++round) {
    busy.write(5);
    busy.expect(0, 0, 2 + 5 * (round - 1));
    busy.pass_ms(30);
    busy.expect(1, 1, 2 + 5 * round);
  }
  busy.pass_ms(30);
  busy.expect(0, 0, 52);  // no event arrived, so the watch now waits for the store to wake it
  busy.write(1);
  busy.expect(1, 1, 53);
}

TEST_CASE("an event that comes while a watch writes waits for the next write") {
  BusyObject busy;
  busy.write(2);
  busy.expect(2, 1, 2);
  busy.write(2);
  CountingExchange& first = *busy.watches.front();
  first.while_writing = [&] { busy.write(1); };
  busy.pass_ms(30);
  CHECK(first.writes == 1);
  CHECK(first.events() == 4);
  busy.pass_ms(30);
  CHECK(first.writes == 2);
  CHECK(first.events() == 5);
}

TEST_CASE("protobuf watches of one change each get their own type and shape") {
  const auto events = [](std::string_view stream) {
    Seen out;
    while (!stream.empty()) {
      const std::size_t size =
          static_cast<unsigned char>(stream[2]) << 8 | static_cast<unsigned char>(stream[3]);
      api::protobuf::ProtobufReader event(stream.substr(4, size), 0);
      api::protobuf::WireField type, object;
      REQUIRE((event.next(type) && event.next(object) &&
               api::protobuf::ProtobufReader(object.bytes, 0).next(object)));
      out.push_back(std::string(type.bytes) + " " + api::protobuf::decode(object.bytes).value().kind);
      stream.remove_prefix(4 + size);
    }
    return out;
  };
  Cluster cluster;
  const std::string from =
      "&resourceVersion=" +
      cluster.json("POST", kMaps, 201, map_named("a")).get_string_path({"metadata", "resourceVersion"});
  cluster.json("PUT", kMaps + "/a", 200, R"({"metadata":{"name":"a","labels":{"x":"y"}}})");
  for (const auto& [query, shape, wanted] : std::vector<std::tuple<std::string, std::string, Seen>>{
           {from, "", {"MODIFIED ConfigMap"}},
           {from, "", {"MODIFIED ConfigMap"}},
           {from, ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1", {"MODIFIED PartialObjectMetadata"}},
           {from + "&labelSelector=x", "", {"ADDED ConfigMap"}},
           {from + "&labelSelector=!x", "", {"DELETED ConfigMap"}},
           {"&sendInitialEvents=1&allowWatchBookmarks=1&resourceVersionMatch=NotOlderThan",
            "",
            {"ADDED ConfigMap", "BOOKMARK ConfigMap"}}}) {
    http::Request request = make_request("GET", kMaps + "?watch=1" + query);
    request.headers.emplace_back("Accept", std::string(api::protobuf::kContentType) + shape);
    const auto exchange = std::make_shared<LocalExchange>(std::move(request));
    cluster.registry->handle(exchange);
    exchange->wait_body(
        [&, count = wanted.size()](const std::string& all) { return events(all).size() >= count; });
    CHECK(events(exchange->body()) == wanted);
    exchange->close();
  }
}
