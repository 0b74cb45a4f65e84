// Tests how much a watch parses before it yields, and how much memory it holds.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/read/parse_share.h"
#include "libs/registry/request/test_timed_exchange.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";
const std::string kKeys = "/registry/core/configmaps/default/";

// An exchange that lets the test decide when the watch runs and when its client reads.
struct SteppedExchange : TimedExchange {
  using TimedExchange::TimedExchange;
  std::function<void()> writable;
  bool reads = true;
  bool written = false;

  // Also called by the store's thread, when an event has come.
  void take_turn(std::int64_t delay_ms, std::function<void()> task) override {
    const std::lock_guard lock(mutex_);
    delays_ms_.push_back(delay_ms);
    turns_.push_back(std::move(task));
  }
  std::vector<std::int64_t> delays_ms() const {
    const std::lock_guard lock(mutex_);
    return delays_ms_;
  }
  std::size_t turns() const {
    const std::lock_guard lock(mutex_);
    return turns_.size();
  }
  bool write(std::vector<http::Chunk> chunks) override {
    written = true;
    return TimedExchange::write(std::move(chunks));
  }
  std::size_t queued_bytes() const override { return written && !reads ? 1 << 30 : 0; }
  void on_drained(std::function<void()> task) override { writable = std::move(task); }

  bool turn() {
    std::function<void()> task;
    {
      const std::lock_guard lock(mutex_);
      if (turns_.empty()) return false;
      task = std::move(turns_.front());
      turns_.pop_front();
    }
    task();
    return true;
  }
  // The callbacks keep the watch alive, and the watch keeps this exchange. A connection drops them when it
  // ends.
  void close_and_forget() {
    close();
    writable = nullptr;
    const std::lock_guard lock(mutex_);
    turns_.clear();
  }
  void read_all() {
    reads = true;
    if (const auto task = std::exchange(writable, nullptr)) task();
    while (turn()) {
    }
  }

 private:
  mutable std::mutex mutex_;
  // guarded by mutex_
  std::deque<std::function<void()>> turns_;
  std::vector<std::int64_t> delays_ms_;
};

std::shared_ptr<SteppedExchange> open_watch(Cluster& cluster, const std::string& query, bool reads = true,
                                            const std::string& accept = "application/json",
                                            const std::string& path = kMaps) {
  http::Request request = make_request("GET", path + "?watch=1" + query);
  request.headers.emplace_back("Accept", accept);
  auto exchange = std::make_shared<SteppedExchange>(std::move(request));
  exchange->reads = reads;
  cluster.registry->handle(exchange);
  // The request may run on a worker first, so wait until the watch has started.
  REQUIRE(exchange->wait_body(
      [&](const std::string&) { return exchange->turns() > 0 || exchange->writable || exchange->written; }));
  REQUIRE(exchange->status() == 200);
  return exchange;
}

// Stores an object without a cached Selectable, as if it came from another api-server or from the disk.
void put_unparsed(Cluster& cluster, const std::string& name, std::size_t bytes) {
  const Encoded encoded = encode(
      json::Value::object({{"kind", "ConfigMap"},
                           {"apiVersion", "v1"},
                           {"metadata", json::Value::object({{"name", name}, {"namespace", "default"}})},
                           {"data", json::Value::object({{"v", std::string(bytes, 'x')}})}}));
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, kKeys + name, encoded.bytes, encoded.splice_at});
  REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
}

std::string numbered(const std::string& name, int i) {
  return name + std::to_string(i / 10) + std::to_string(i % 10);
}

int parsed(const Cluster& cluster) {
  store::RangeRequest range;
  range.prefix = kKeys;
  const store::RangeResult all = cluster.store->range(range).value();
  int count = 0;
  for (const store::EntryPtr& entry : all.entries) count += entry->attachment() != nullptr ? 1 : 0;
  return count;
}

// The client's view of the objects. Each event must be consistent with the previous view.
struct Known {
  std::map<std::string, std::string> revisions;  // by name
  std::string bookmark;
  std::map<std::string, std::string> at_bookmark;

  explicit Known(const std::string& events) {
    for (const std::string& line : split(events, '\n')) {
      if (line.empty()) continue;
      const auto event = json::parse(line);
      REQUIRE(event.ok());
      const std::string type = event->get_string("type");
      const std::string name = event->get_string_path({"object", "metadata", "name"});
      const std::string revision = event->get_string_path({"object", "metadata", "resourceVersion"});
      CAPTURE(type, name, revision);
      if (type == "BOOKMARK") {
        bookmark = revision;
        at_bookmark = revisions;
        continue;
      }
      REQUIRE((type == "ADDED") == (revisions.count(name) == 0));
      if (type == "DELETED")
        revisions.erase(name);
      else
        revisions[name] = revision;
    }
  }
};

std::map<std::string, std::string> stored_revisions(Cluster& cluster) {
  std::map<std::string, std::string> out;
  const json::Value list = cluster.json("GET", kMaps, 200);
  for (const json::Value& item : list.find("items")->as_array())
    out[item.get_string_path({"metadata", "name"})] = item.get_string_path({"metadata", "resourceVersion"});
  return out;
}

// Reads until the client's view matches the store, and returns the view. A notification from the store's
// thread may still be pending.
Known read_until_current(SteppedExchange& watch, Cluster& cluster) {
  const std::map<std::string, std::string> stored = stored_revisions(cluster);
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (true) {
    watch.read_all();
    Known known(watch.body());
    if (known.revisions == stored || std::chrono::steady_clock::now() > until) return known;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

constexpr const char* kMetadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

// While `step_ms` is set, all work of the test's thread seems to take long.
thread_local std::int64_t step_ms = 0, time_ms = 0;
struct SlowClock : ManualClock {
  std::int64_t now_ms() const override { return time_ms += step_ms; }
};

std::string hats(const std::string& version) { return "/apis/a.example/" + version + "/hats"; }

// A cluster with a custom kind in two versions. Its objects are stored in v1.
struct HatCluster : SlowClock, Cluster {
  HatCluster() : Cluster({.clock = this}) {
    const std::string rest =
        R"("served":true,"selectableFields":[{"jsonPath":".size"}],"schema":{"openAPIV3Schema":
        {"type":"object","properties":{"size":{"type":"string"}}}}})";
    json("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", 201,
         R"({"metadata":{"name":"hats.a.example"},"spec":{"group":"a.example","scope":"Cluster",
             "names":{"plural":"hats","kind":"Hat"},"versions":[{"name":"v1","storage":true,)" +
             rest + R"(,{"name":"v2","storage":false,)" + rest + "]}}");
    while (send("GET", hats("v1"))->status() != 200)
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    create("first");
  }
  void create(const std::string& name) {
    json("POST", hats("v1"), 201,
         R"({"apiVersion":"a.example/v1","kind":"Hat","size":"L","metadata":{"name":")" + name + R"("}})");
  }
  std::shared_ptr<SteppedExchange> idle_watch(const std::string& version, const std::string& query) {
    const auto watch = open_watch(*this, query, true, "application/json", hats(version));
    watch->read_all();
    return watch;
  }
};

// Gives the watch its next turn, in which each step seems to take `each_ms`.
void run_turn(SteppedExchange& watch, std::int64_t each_ms) {
  while (watch.turns() == 0) std::this_thread::yield();
  step_ms = each_ms;
  watch.turn();
  step_ms = time_ms = 0;
}

}  // namespace

TEST_CASE("a selector parses old objects a few at a time, and stops when the client disconnects") {
  struct Row {
    std::size_t object_bytes;
    int each_turn;
  };
  for (const Row& row : {Row{10, 16}, Row{100'000, 3}, Row{600'000, 1}}) {
    CAPTURE(row.object_bytes);
    ManualClock clock;
    Options options;
    options.clock = &clock;
    Cluster cluster(options);
    const std::string before = std::to_string(cluster.store->revision());
    for (int i = 0; i < 64; ++i) put_unparsed(cluster, numbered("m", i), row.object_bytes);
    const int at_first = parsed(cluster);
    const auto watch = open_watch(cluster, "&labelSelector=no%3Dmatch&resourceVersion=" + before);
    for (int turn = 1; turn <= 3; ++turn) {
      CHECK(parsed(cluster) - at_first == turn * row.each_turn);
      CHECK(watch->turns() == 1);
      watch->turn();
    }
    const int at_last = parsed(cluster);
    watch->close_and_forget();
    while (watch->turn()) {
    }
    CHECK(parsed(cluster) == at_last);
  }
}

TEST_CASE("watches that parse only for their selector share the time limit for parsing") {
  struct BusyClock : ManualClock {  // every operation appears to take a millisecond
    std::int64_t now_ms() const override { return ++passed_ms; }
    mutable std::atomic<std::int64_t> passed_ms{0};
  } clock;
  Options options;
  options.clock = &clock;
  Cluster cluster(options);
  const std::string before = std::to_string(cluster.store->revision());
  for (int i = 0; i < 40; ++i) put_unparsed(cluster, numbered("m", i), 10);
  const auto watch = open_watch(cluster, "&labelSelector=no%3Dmatch&resourceVersion=" + before);
  while (watch->turn()) {
  }
  const std::vector<std::int64_t> delays_ms = watch->delays_ms();
  CHECK(std::any_of(delays_ms.begin(), delays_ms.end(), [](std::int64_t ms) { return ms > 0; }));
  watch->close_and_forget();
}

TEST_CASE("a watch that selects recent objects parses nothing, and needs no extra turns") {
  ManualClock clock;  // with the real clock, a slow machine would throttle the watch
  Cluster cluster({.clock = &clock});
  const std::string before = std::to_string(cluster.store->revision());
  for (int i = 0; i < 90; ++i) {
    const std::string labels = i == 89 ? R"({"app":"b"})" : R"({"app":"a"})";
    cluster.json("POST", kMaps, 201,
                 R"({"metadata":{"name":")" + numbered("m", i) + R"(","labels":)" + labels + "}}");
  }
  const auto watch = open_watch(cluster, "&labelSelector=app%3Db&resourceVersion=" + before);
  CHECK(watch->delays_ms().empty());
  CHECK(Known(watch->body()).revisions.count("m89") == 1);
  watch->close_and_forget();
}

TEST_CASE("a request for one object by its name parses no other object") {
  for (const char* query : {"?fieldSelector=metadata.name%3Da", "?fieldSelector=metadata.name%3Da&watch=1"}) {
    Cluster cluster;
    const int at_first = parsed(cluster);
    for (int i = 0; i < 40; ++i) put_unparsed(cluster, numbered("a", i), 10);
    put_unparsed(cluster, "a", 10);
    auto exchange = std::make_shared<LocalExchange>(make_request("GET", kMaps + query));
    cluster.registry->handle(exchange);
    CHECK(exchange->wait_body([](const std::string& body) { return body.contains("\"a\""); }));
    CHECK(!exchange->body().contains("a01"));
    CHECK(parsed(cluster) - at_first <= 1);
    exchange->close();
  }
}

TEST_CASE("a watch that is not read keeps no objects in memory") {
  for (const char* accept : {"application/json;as=Table;g=meta.k8s.io;v=v1", kMetadata, "application/yaml"}) {
    CAPTURE(accept);
    Cluster cluster;
    for (int i = 0; i < 64; ++i) put_unparsed(cluster, numbered("m", i), 10);
    store::RangeRequest range;
    range.prefix = kKeys;
    const store::RangeResult all = cluster.store->range(range).value();
    const auto holders = [&] {
      long count = 0;
      for (const store::EntryPtr& entry : all.entries) count += entry.use_count();
      return count;
    };
    const long before = holders();
    const auto watch = open_watch(cluster, "", false, accept);
    CHECK(watch->writable);      // the watch has sent data, and waits for its client
    CHECK(holders() <= before);  // the store may still be releasing the entries of its last writes
    watch->close_and_forget();
  }
}

TEST_CASE("a slow client learns of all changes made while it reads the initial objects") {
  for (const bool bookmark : {false, true}) {
    CAPTURE(bookmark);
    Cluster cluster;
    for (int i = 0; i < 64; ++i) put_unparsed(cluster, numbered("m", i), 10);
    const auto watch = open_watch(cluster,
                                  bookmark ? "&labelSelector=%21none&sendInitialEvents=true"
                                             "&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
                                           : "&labelSelector=%21none",
                                  false, kMetadata);
    const auto change = [&](int i, const std::string& name) {
      const std::string path = kMaps + "/" + numbered(name, i);
      const std::string object = R"({"metadata":{"name":")" + numbered(name, i) + R"("},"data":{"a":"b"}})";
      if (i % 4 == 0) cluster.json("PUT", path, 200, object);
      if (i % 4 == 1) cluster.json("DELETE", path, 200);
      if (i % 8 == 1) cluster.json("POST", kMaps, 201, object);
    };
    for (int i = 0; i < 64; ++i) change(i, "m");  // changes both sent and unsent objects
    cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"new"}})");
    // The client reads a few events, and more objects change before it reads the rest.
    watch->written = false;
    std::exchange(watch->writable, nullptr)();
    while (!watch->writable && watch->turn()) {
    }
    for (int i = 0; i < 64; i += 4) change(i, "m");
    const Known known = read_until_current(*watch, cluster);
    CHECK(known.revisions == stored_revisions(cluster));
    if (bookmark) {
      CHECK(known.bookmark == std::to_string(cluster.store->revision()));
      CHECK(known.at_bookmark == known.revisions);
    }
    watch->close_and_forget();
  }
}

TEST_CASE("metadata-only requests parse no objects") {
  ManualClock clock;  // with the real clock, a slow machine would throttle the watch
  Cluster cluster({.clock = &clock});
  for (int i = 0; i < 64; ++i) put_unparsed(cluster, numbered("m", i), 10);
  const auto wanted = [&](const std::string& name) {
    json::Value object = cluster.json("GET", kMaps + "/" + name, 200);
    return json::Value::object({{"kind", "PartialObjectMetadata"},
                                {"apiVersion", "meta.k8s.io/v1"},
                                {"metadata", *object.find("metadata")}});
  };
  const auto watch = open_watch(cluster, "", true, kMetadata);
  // The watch parsed nothing, so it was not throttled.
  CHECK(watch->delays_ms().empty());
  const std::string added = watch->body().substr(0, watch->body().find('\n'));
  CHECK(json::parse(added).value() == json::Value::object({{"type", "ADDED"}, {"object", wanted("m00")}}));
  cluster.json("DELETE", kMaps + "/m63", 200);
  CHECK(read_until_current(*watch, cluster).revisions == stored_revisions(cluster));
  watch->close_and_forget();

  auto listed = cluster.send(
      "GET", kMaps, "", "", {{"Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}});
  const json::Value list = json::parse(listed->body()).value();
  CHECK(list.get_string("kind") == "PartialObjectMetadataList");
  REQUIRE(list.find("items")->as_array().size() == 63);
  CHECK(list.find("items")->as_array()[1] == wanted("m01"));
}

TEST_CASE("a watch of large metadata sends a little in each turn") {
  Cluster cluster;
  for (int i = 0; i < 20; ++i) {
    json::Value object = json::Value::object();
    object["metadata"].set("name", numbered("m", i));
    object["metadata"]["annotations"].set("a", std::string(100'000, 'x'));
    cluster.json("POST", kMaps, 201, json::write(object));
  }
  const auto watch = open_watch(cluster, "", true, kMetadata);
  const std::string body = watch->body();
  CHECK(std::count(body.begin(), body.end(), '\n') <= 4);
  CHECK(read_until_current(*watch, cluster).revisions == stored_revisions(cluster));
  watch->close_and_forget();
}

TEST_CASE("a watch of very many objects sends its initial events in batches") {
  Cluster cluster;
  for (int i = 0; i < 1'000; ++i) put_unparsed(cluster, "m" + std::to_string(1'000 + i), 10);
  const auto watch = open_watch(cluster, "");
  const auto events = [&] {
    const std::string body = watch->body();
    return std::count(body.begin(), body.end(), '\n');
  };
  CHECK(events() == 256);
  while (events() == 256) REQUIRE(watch->turn());  // on a busy machine, a turn can send nothing
  CHECK(events() == 512);
  cluster.json("DELETE", kMaps + "/m1001", 200);  // the client has received this object
  cluster.json("DELETE", kMaps + "/m1900", 200);  // the client has not received this object yet
  CHECK(read_until_current(*watch, cluster).revisions == stored_revisions(cluster));
  CHECK(!watch->body().contains("m1900"));
  watch->close_and_forget();
}

TEST_CASE("a watch that falls behind large managedFields ends, so that its client lists again") {
  SlowClock clock;
  Cluster cluster({.clock = &clock});
  put_unparsed(cluster, "a", 10);
  const auto watch =
      open_watch(cluster, "", true,
                 GENERATE(as<std::string>(), kMetadata, "application/json;drop=metadata.managedFields"));
  const std::string head =
      R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"a","resourceVersion":"1")";
  const std::string object =
      head + R"(,"managedFields":[{"manager":")" + std::string(300'000, 'x') + "\"}]}}";
  for (int i = 0; i < 8; ++i)
    REQUIRE(cluster.store->txn_wait({.ops = {{.key = kKeys + "a", .value = object}}}).ok());
  for (int i = 1; i <= 4 && !watch->body().contains("\"code\":410"); ++i) {
    time_ms = i * 6'000;
    run_turn(*watch, 0);
  }
  CHECK(watch->body().contains("\"code\":410"));
  watch->close_and_forget();
}

TEST_CASE("an idle watch that converts events waits while its user has no time left") {
  SlowClock clock;
  Options options;
  options.clock = &clock;
  Cluster cluster(options);
  put_unparsed(cluster, "a", 10);
  const auto idle = open_watch(cluster, "", true,
                               GENERATE(as<std::string>(), kMetadata, "application/vnd.kubernetes.protobuf",
                                        "application/json;drop=metadata.managedFields"));
  const auto costly = open_watch(cluster, "", true, "application/yaml");
  const std::string before = idle->body();
  put_unparsed(cluster, "b", 10);
  while (idle->turns() == 0 || costly->turns() == 0) std::this_thread::yield();
  step_ms = 10;
  costly->turn();
  step_ms = time_ms = 0;
  idle->turn();
  CHECK(idle->body() == before);
  CHECK(idle->delays_ms().back() > 0);
  idle->close_and_forget();
  costly->close_and_forget();
}

TEST_CASE_METHOD(HatCluster,
                 "an idle watch that parses custom objects waits while its user has no time left") {
  const auto [version, query] =
      GENERATE(table<std::string, std::string>({{"v1", "&fieldSelector=size%3DL"}, {"v2", ""}}));
  CAPTURE(version, query);
  const auto idle = idle_watch(version, query), costly = idle_watch("v2", "");
  create("second");
  run_turn(*costly, 10);
  run_turn(*idle, 0);
  CHECK(Known(idle->body()).revisions.count("second") == 0);
  CHECK(idle->delays_ms().back() > 0);
  idle->close_and_forget();
  costly->close_and_forget();
}

TEST_CASE_METHOD(HatCluster,
                 "only the first watch of a thread reads the selectable fields of a custom object") {
  const auto first = idle_watch("v1", "&fieldSelector=size%3DL"),
             second = idle_watch("v1", "&fieldSelector=size!%3DS");
  const auto third = open_watch(*this, "", true, "application/yaml", hats("v1"));
  create("second");
  run_turn(*first, 0);
  run_turn(*second, 10);
  run_turn(*third, 0);  // it would have to wait if the second watch had parsed anything
  for (const auto& watch : {first, second, third}) {
    CHECK(watch->body().contains("second"));
    watch->close_and_forget();
  }
}
