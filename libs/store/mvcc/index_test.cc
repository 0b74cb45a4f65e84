#include <algorithm>
#include <atomic>
#include <map>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/mvcc/index.h"
#include "libs/store/sieve.h"

namespace coxswain::store {
namespace {

using Model = std::map<std::string, Revision>;

EntryPtr entry(const std::string& key, Revision revision) {
  return make_entry(key, "v", revision, revision, 1);
}

std::string key_of(std::uint64_t n) { return "key/" + std::to_string(n); }

void require_equal(const Index& index, const Model& model) {
  REQUIRE(index.size() == static_cast<std::int64_t>(model.size()));
  auto it = model.begin();
  index.scan("", [&](const EntryPtr& e) {
    REQUIRE(it != model.end());
    REQUIRE(e->key == it->first);
    REQUIRE(e->mod_revision == it->second);
    ++it;
    return true;
  });
  REQUIRE(it == model.end());
}

// Each byte of a value stands for a term.
SieveTerm term_of(char letter) { return static_cast<unsigned char>(letter) * SieveTerm{0x9e3779b97f4a7c15}; }

SieveTerms terms_of(std::string_view letters) {
  SieveTerms terms;
  for (const char letter : letters) terms.push_back(term_of(letter));
  return terms;
}

bool describe_letters(const Entry& e, SieveTerms& out) {
  out = terms_of(e.value);
  return true;
}

std::string some_letters(Random& random, std::uint64_t most) {
  std::string letters(random.below(most + 1), ' ');
  for (char& letter : letters) letter = static_cast<char>(random.below(random.below(2) == 0 ? 4 : 250));
  return letters;
}

std::vector<EntryPtr> sifted(const Index& index, const Sieve& sieve, std::string_view from = "",
                             std::string_view to = "~") {
  std::vector<EntryPtr> found;
  index.sift(index.rank(from), index.rank(to), sieve, [&](const EntryPtr& e) {
    found.push_back(e);
    return true;
  });
  return found;
}

// A random sieve, and a naive evaluation of it. Edition 1 describes an entry by only its first letter.
struct Query {
  Query(Random& random, std::int64_t edition) : unwanted(some_letters(random, 3)), wanted(random.below(3)) {
    sieve.edition = edition;
    sieve.unwanted = TermSet(terms_of(unwanted));
    for (std::string& letters : wanted)
      sieve.wanted.emplace_back(terms_of(letters = some_letters(random, random.below(4) == 0 ? 40 : 3)));
    sieve.describe = [this, &random](const Entry& e, SieveTerms& out) {
      if (!e.key.starts_with("key/1")) std::abort();
      out = terms_of(shown(e));
      if (random.below(50) != 0) return true;
      out = terms_of(unwanted);  // the index must ignore the terms of a failure
      return false;
    };
  }
  std::string_view shown(const Entry& e) const { return sieve.edition == 0 ? e.value : e.value.substr(0, 1); }
  bool wants(const Entry& e) const {
    const auto has = [&](const std::string& any) { return shown(e).find_first_of(any) != std::string::npos; };
    return std::ranges::all_of(wanted, has) && !has(unwanted);
  }
  // Returns whether the sieve finds the same entries as a scan.
  bool agrees(const Index& index) const {
    std::vector<EntryPtr> found = sifted(index, sieve, "key/1", "key/2"), expected;
    std::erase_if(found, [&](const EntryPtr& e) { return !wants(*e); });
    index.scan("key/1", [&](const EntryPtr& e) {
      if (e->key.starts_with("key/1") && wants(*e)) expected.push_back(e);
      return e->key < "key/2";
    });
    return found == expected;
  }

  std::string unwanted;
  std::vector<std::string> wanted;
  Sieve sieve;
};

TEST_CASE("the index and its snapshots know the bytes of each prefix") {
  const auto random = seeded_random(4);
  Index index, snapshot;
  for (int step = 0; step < 80'000; ++step) {
    const std::string key = key_of(random->below(9000));
    if (random->below(20) < ((step / 20'000) % 2 == 1 ? 19u : 1u))
      index.erase(key);
    else
      index.put(make_entry(key, std::string(random->below(300), 'v'), 1, 1, 1));
    if (step % 200 != 0) continue;
    const std::string prefix = key.substr(0, random->below(key.size() + 1));
    for (const Index* each : {&index, &snapshot}) {
      std::uint64_t all = 0, of_prefix = 0;
      each->scan("", [&](const EntryPtr& e) {
        all += bytes_in_memory(*e);
        if (e->key.starts_with(prefix)) of_prefix += bytes_in_memory(*e);
        return true;
      });
      REQUIRE(each->bytes() == all);
      REQUIRE(each->bytes_of_prefix(prefix) == of_prefix);
    }
    snapshot = index;
  }
}

TEST_CASE("a sieve never hides a wanted entry of a changing index or of its snapshots") {
  const auto random = seeded_random(3);
  Index index, snapshots[3];
  for (int step = 0; step < 80'000; ++step) {
    // The index grows and shrinks in turn, so that leaves split and merge.
    const std::string key = key_of(random->below(2500));
    if (random->below(20) < ((step / 8'000) % 2 == 1 ? 19u : 1u))
      index.erase(key);
    else
      index.put(
          make_entry(key, some_letters(*random, random->below(100) == 0 ? 2 * kMostTerms : 5), 1, 1, 1));
    if (random->below(200) == 0) snapshots[random->below(3)] = index;
    if (random->below(step % 4'000 < 2'000 ? 8 : 100) != 0) continue;
    Query query(*random, random->below(100) == 0 ? 1 : 0);
    const Index& read = random->below(4) == 0 ? snapshots[random->below(3)] : index;
    REQUIRE(query.agrees(read));
    query.sieve.keeps_preparing = [&] { return random->below(30) != 0; };
    if (random->below(4) == 0) REQUIRE(sifted(read, query.sieve, "key/1", "key/2").empty());
  }
}

TEST_CASE("threads sift snapshots that share leaves with each other and with the writer") {
  const auto random = seeded_random(5);
  Index index;
  std::atomic<int> wrong = 0;
  for (std::uint64_t round = 0; round < 20; ++round) {
    const auto read = [&wrong, snapshot = index](std::uint64_t seed) {
      const auto own = seeded_random(seed);
      for (int i = 0; i < 5; ++i) wrong += Query(*own, 0).agrees(snapshot) ? 0 : 1;
    };
    const std::jthread one(read, 2 * round), other(read, 2 * round + 1);
    for (int i = 0; i < 500; ++i)
      index.put(make_entry(key_of(random->below(2500)), some_letters(*random, 5), 1, 1, 1));
  }
  CHECK(wrong == 0);
}

TEST_CASE("a sieve skips single entries, and describes each entry once") {
  Index index;
  const auto put = [&](std::uint64_t n, const std::string& letters) {
    index.put(make_entry(key_of(n), letters, 1, 1, 1));
  };
  for (std::uint64_t i = 1000; i < 2000; ++i) put(i, i % 2 == 0 ? "ax" : "by");
  int described = 0;
  Sieve sieve{[&](const Entry& e, SieveTerms& out) { return ++described > 0 && describe_letters(e, out); }};
  sieve.wanted = {TermSet(terms_of("a")), TermSet(terms_of("y"))};
  CHECK(sifted(index, sieve).empty());
  sieve.wanted = {};
  sieve.unwanted = TermSet(terms_of("ab"));
  CHECK(sifted(index, sieve).empty());
  CHECK(described == 1000);

  const Index snapshot = index;
  for (std::uint64_t i = 1000; i < 2000; i += 100) put(i, "a");
  CHECK(sifted(index, sieve).size() == 10);  // only the changed entries are unknown
  put(1555, std::string(kMostTerms + 1, 'a'));
  Sieve preparing = sieve;
  preparing.keeps_preparing = [] { return true; };
  sifted(index, preparing);
  sifted(index, preparing);
  CHECK(described == 1011);
  CHECK(sifted(index, sieve) == std::vector{index.find(key_of(1555))});  // it has too many terms
  CHECK(sifted(snapshot, sieve).empty());
}

TEST_CASE("an index is a map, and a snapshot of it never changes") {
  const auto random = seeded_random(7);
  Index index;
  Model model;
  std::vector<std::pair<Index, Model>> snapshots;
  for (Revision step = 1; step <= 30000; ++step) {
    const std::string key = key_of(random->below(3000));
    const bool shrinking = (step / 5000) % 2 == 1;
    if (random->below(10) < (shrinking ? 8u : 2u)) {
      REQUIRE(index.erase(key) == (model.erase(key) == 1));
    } else {
      index.put(entry(key, step));
      model[key] = step;
    }
    if (step % 3000 == 0) snapshots.emplace_back(index, model);
    if (step % 500 == 0) {
      const std::string bound = key_of(random->below(4000));
      REQUIRE(index.rank(bound) == std::distance(model.begin(), model.lower_bound(bound)));
      REQUIRE((index.find(bound) != nullptr) == (model.count(bound) == 1));
    }
  }
  require_equal(index, model);
  for (const auto& [snapshot, then] : snapshots) require_equal(snapshot, then);
  while (!model.empty()) {
    const std::string key = model.begin()->first;
    REQUIRE(index.erase(key));
    model.erase(key);
  }
  require_equal(index, model);
  for (const auto& [snapshot, then] : snapshots) require_equal(snapshot, then);
}

TEST_CASE("counting by prefix") {
  Index index;
  for (const char* key : {"a", "a/", "a/1", "a/2", "a0", "b", "\xff", "\xff\xff"}) index.put(entry(key, 1));
  CHECK(index.count_prefix("") == 8);
  CHECK(index.count_prefix("a") == 5);
  CHECK(index.count_prefix("a/") == 3);
  CHECK(index.count_prefix("c") == 0);
  CHECK(index.count_prefix("\xff") == 2);
  CHECK(prefix_end("a\xff") == "b");
  CHECK(prefix_end("\xff").empty());
}

TEST_CASE("snapshots are read and dropped by other threads while the writer goes on") {
  Index index;
  for (std::uint64_t i = 0; i < 2000; ++i) index.put(entry(key_of(i), 1));
  for (Revision round = 2; round < 30; ++round) {
    std::thread reader([snapshot = index, round]() mutable {
      std::int64_t seen = 0;
      snapshot.scan("", [&](const EntryPtr& e) {
        if (e->mod_revision >= round) std::abort();
        ++seen;
        return true;
      });
      if (seen != snapshot.size()) std::abort();
      snapshot = Index();
    });
    for (std::uint64_t i = 0; i < 2000; i += 7) index.put(entry(key_of(i), round));
    reader.join();
  }
}

}  // namespace
}  // namespace coxswain::store
