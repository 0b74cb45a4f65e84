#include "libs/registry/read/watch_router.h"

#include <atomic>
#include <chrono>
#include <span>

#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

// Each byte of a value stands for a term.
store::SieveTerm letter_term(char letter) { return static_cast<store::SieveTerm>(letter) << 6; }

bool describe_letters(const store::Entry& entry, store::SieveTerms& out) {
  for (const char letter : entry.value) out.push_back(letter_term(letter));
  return true;
}

// Wants the entries that have all of its letters.
struct LetterWatch {
  bool wants(const store::EntryPtr& entry) const {
    return entry != nullptr &&
           std::ranges::all_of(letters, [&](char letter) { return entry->value.contains(letter); });
  }
  bool wants(const store::Event& event) const { return wants(event.entry) || wants(event.previous); }
  void read() {
    *is_woken = false;
    const store::WatchBatch batch = watcher->poll(5).value();
    looked += batch.events.size();
    for (const auto& event : batch.events) {
      if (wants(*event)) seen.push_back(event->revision);
    }
    progress = batch.progress;
    watcher->arm([flag = is_woken] { *flag = true; });
  }

  std::string letters;
  std::unique_ptr<store::Watcher> watcher;
  std::shared_ptr<std::atomic<bool>> is_woken = std::make_shared<std::atomic<bool>>(false);
  std::vector<store::Revision> seen{};
  std::size_t looked = 0;
  store::Revision progress = 0;
};

struct Routing {
  Routing() { put("/other", ""); }
  ~Routing() { router->stop(); }
  store::Revision put(const std::string& key, const std::string& letters) const {
    return store->txn_wait({.ops = {{.key = key, .value = letters}}}).value().revision;
  }
  // A watcher that reads before its group is large enough waits in the store, which then wakes it once for
  // any event. So all `count` watchers are opened before the first one reads.
  void open(const std::string& letters, std::size_t count = 1) {
    store::Sieve sieve{describe_letters};
    for (const char letter : letters) sieve.wanted.emplace_back(store::SieveTerms{letter_term(letter)});
    for (std::size_t i = 0; i < count; ++i)
      watches.push_back({letters, router->watch("/a/", store->revision(), sieve).value()});
    for (LetterWatch& watch : std::span(watches).last(count)) watch.read();
  }
  // Lets only the woken watches read.
  bool read_until(const std::function<bool()>& holds) {
    for (int i = 0; i < 100'000 && !holds(); ++i) {
      for (LetterWatch& watch : watches) {
        if (*watch.is_woken) watch.read();
      }
      std::this_thread::sleep_for(std::chrono::microseconds(100));
    }
    return holds();
  }

  std::unique_ptr<store::Store> store = store::open_memory_store().value();
  std::shared_ptr<WatchRouter> router = std::make_shared<WatchRouter>(*store);
  std::vector<LetterWatch> watches;
};

TEST_CASE_METHOD(Routing, "routed watchers get each wanted event once and in order, and few others") {
  const auto letters = [](Random& random, std::uint64_t count) {
    std::string text(count, ' ');
    for (char& letter : text) letter = static_cast<char>('0' + random.below(70));
    return text;
  };
  const auto random = seeded_random(1);
  for (int i = 0; i < 60; ++i) open(letters(*random, 1 + random->below(2)));
  const std::unique_ptr<store::Watcher> plain = store->watch("/a/", 0).value();
  constexpr std::size_t kWrites = 3'000;
  std::atomic<bool> is_done = false;
  const std::jthread writer([&] {
    const auto own = seeded_random(2);
    for (std::size_t i = 0; i < kWrites; ++i) {
      store::Txn txn;
      for (const char* prefix : {"/a/x", "/a/y", "/b/"}) {
        const std::string key = prefix + std::to_string(own->below(20));
        const std::uint64_t count = own->below(500) == 0 ? 2 * store::kMostTerms : own->below(4);
        if (own->below(6) == 0)
          txn.ops.push_back({store::Op::Type::kDelete, key, ""});
        else if (own->below(2) == 0)
          txn.ops.push_back({.key = key, .value = letters(*own, count)});
      }
      if (!txn.ops.empty()) (void)store->txn_wait(std::move(txn));
    }
    is_done = true;
  });
  std::vector<std::vector<store::Revision>> expected(watches.size());
  const auto follow = [&] {
    for (const store::WatchBatch batch = plain->poll(10 * kWrites).value();
         const auto& event : batch.events) {
      for (std::size_t i = 0; i < watches.size(); ++i) {
        if (watches[i].wants(*event)) expected[i].push_back(event->revision);
      }
    }
  };
  REQUIRE(read_until([&] {
    watches[random->below(watches.size() / 2)].read();  // as for a bookmark
    follow();
    return is_done.load();
  }));
  follow();
  CHECK(read_until([&] { return std::ranges::equal(watches, expected, {}, &LetterWatch::seen); }));
}

TEST_CASE_METHOD(Routing, "a routed watcher sleeps through other events, also if they are compacted") {
  open("x", WatchRouter::kLeastWatchers);
  open("z");  // only the router can wake this one, while the next one may read ahead of the router
  open("ab");
  for (int i = 0; i < 100; ++i) put("/a/1", "a");
  CHECK_FALSE(*watches[0].is_woken);
  const store::Revision wanted = put("/a/2", "abz");
  REQUIRE(read_until([&] { return !watches.back().seen.empty() && !watches.end()[-2].seen.empty(); }));
  CHECK(watches.back().seen == std::vector{wanted});
  const store::Revision last = put("/other", "x");
  REQUIRE(store->compact(last).ok());
  CHECK_FALSE(*watches[0].is_woken);
  watches[0].read();
  CHECK(watches[0].looked == 0);
  CHECK(watches[0].progress == last);
}

TEST_CASE_METHOD(Routing, "a watcher that is behind does not fall asleep") {
  open("x", WatchRouter::kLeastWatchers);
  const store::Revision start = store->revision();
  store::Revision last = 0;
  for (int i = 0; i < 10; ++i) last = put("/other", "");
  const store::Sieve sieve{.describe = describe_letters, .wanted = {store::TermSet({letter_term('x')})}};
  watches.push_back({"x", router->watch("/a/", start, sieve).value()});
  watches.back().watcher->arm([flag = watches.back().is_woken] { *flag = true; });
  put("/a/1", "other letters");
  CHECK(read_until([&] { return watches.back().progress > last; }));
}

TEST_CASE_METHOD(Routing, "the router leaves large objects to the watchers") {
  static std::atomic<int> described;
  described = 0;
  const auto count = [](const store::Entry&, store::SieveTerms&) { return ++described > 0; };
  for (std::size_t i = 0; i < WatchRouter::kLeastWatchers; ++i) {
    const store::Sieve sieve{.describe = count, .wanted = {store::TermSet({letter_term('x')})}};
    watches.push_back({"x", router->watch("/a/", store->revision(), sieve).value()});
  }
  for (LetterWatch& watch : watches) watch.read();
  put("/a/large", std::string(WatchRouter::kMostDescribedBytes + 1, 'x'));
  CHECK(read_until([&] { return !watches.back().seen.empty(); }));
  CHECK(described == 0);
}

TEST_CASE("many watches with selectors see objects begin and cease to match") {
  Cluster cluster;
  const std::string maps = "/api/v1/namespaces/default/configmaps";
  const auto labelled = [](std::size_t n) {
    return R"({"metadata":{"name":"m","labels":{"n":")" + std::to_string(n) + R"("}}})";
  };
  const std::string version =
      cluster.json("POST", maps, 201, labelled(99)).get_string_path({"metadata", "resourceVersion"});
  std::vector<std::shared_ptr<LocalExchange>> watches;
  for (std::size_t i = 0; i < 2 * WatchRouter::kLeastWatchers; ++i) {
    watches.push_back(std::make_shared<LocalExchange>(make_request(
        "GET", maps + "?watch=1&resourceVersion=" + version + "&labelSelector=n%3D" + std::to_string(i))));
    cluster.registry->handle(watches.back());
  }
  for (std::size_t i = 0; i < watches.size(); ++i) cluster.json("PUT", maps + "/m", 200, labelled(i));
  cluster.json("DELETE", maps + "/m", 200);
  for (const std::shared_ptr<LocalExchange>& watch : watches) {
    CHECK(watch->wait_body(
        [](const std::string& body) {
          return body.starts_with(R"({"type":"ADDED")") && std::ranges::count(body, '\n') == 2 &&
                 body.contains(R"({"type":"DELETED")");
        },
        60'000));
    watch->close();
  }
}

}  // namespace
}  // namespace coxswain::registry
