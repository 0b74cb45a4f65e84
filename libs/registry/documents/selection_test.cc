// Tests that a selector matches only if all its terms match, even if they repeat a label or a field.
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/kinds/kinds.h"
#include "libs/store/mvcc/index.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const api::schema::Resource& pods() { return *api::schema::find_resource("", "v1", "pods"); }

// The pod has the name "x".
bool chooses(const Selection& selection, const json::Value& pod) {
  const store::EntryPtr entry = store::make_entry("/registry/core/pods/d/x", encode(pod).bytes, 1, 1, 1);
  return selection.matches(*entry, *selectable_of(pods(), find_strategy("", "Pod"), *entry));
}

template <typename T, std::size_t n>
const T& pick(Random& random, const T (&items)[n]) {
  return items[random.below(n)];
}

std::string some_requirement(Random& random) {
  static const char* const kKeys[] = {"a", "b", "c", "d"};
  static const char* const kOperators[] = {
      "=1",         "=2", "!=1", "!=2", " in (1,2,3)", " in (2,3)", " notin (1,4)",
      " notin (2)", ">1", ">2",  "<3",  "<4",          ""};
  const std::string key = pick(random, kKeys);
  return random.below(8) == 0 ? "!" + key : key + pick(random, kOperators);
}

// Some pods have too many labels for the index, and some have a Selectable.
store::EntryPtr some_pod(Random& random) {
  static const char* const kValues[] = {"", "1", "2", "3", "a"};
  json::Value labels = json::Value::object();
  for (int i = random.below(50) == 0 ? 200 : 0; i > 0; --i) labels.set("_" + std::to_string(i), "1");
  for (const char* key : {"a", "b", "c", "spec.nodeName"}) {
    if (random.below(2) == 0) labels.set(key, pick(random, kValues));
  }
  const json::Value pod =
      json::Value::object({{"metadata", json::Value::object({{"labels", labels}})},
                           {"spec", json::Value::object({{"nodeName", pick(random, kValues)}})}});
  const std::string key =
      "/registry/core/pods/" + std::to_string(random.below(3)) + "/" + std::to_string(random.below(200));
  store::EntryPtr entry = store::make_entry(key, encode(pod).bytes, 1, 1, 1);
  if (random.below(2) == 0) selectable_of(pods(), find_strategy("", "Pod"), *entry);
  return entry;
}

std::string some_field_term(Random& random) {
  static const char* const kFields[] = {"spec.nodeName", "spec.nodeName", "metadata.name",
                                        "metadata.namespace", "status.phase"};
  static const char* const kOperators[] = {"=", "!=", "=1", "!=1", "!=2"};
  return std::string(pick(random, kFields)) + pick(random, kOperators);
}

std::string some_selector(Random& random, std::string (*term)(Random&)) {
  std::string text;
  for (std::uint64_t terms = random.below(4); terms > 0; --terms)
    text += (text.empty() ? "" : ",") + term(random);
  return text;
}

}  // namespace

TEST_CASE("the sieve of a selector hides no match, and lets few other objects pass") {
  const auto random = seeded_random(2);
  const Strategy& strategy = find_strategy("", "Pod");
  store::Index index;
  std::size_t matches = 0, needless = 0, all = 0;
  for (int i = 0; i < 500; ++i) {
    for (int writes = i == 0 ? 500 : 2; writes > 0; --writes) index.put(some_pod(*random));
    index.erase(some_pod(*random)->key);
    const std::string labels = some_selector(*random, some_requirement);
    const std::string fields = some_selector(*random, some_field_term);
    const Selection selection = *Selection::parse(pods(), labels, fields);
    std::vector<store::EntryPtr> expected, found;
    const auto selects = [&](const store::EntryPtr& entry) {
      return selection.matches(*entry, Selectable(entry->value, read_fields(pods(), strategy, *entry)));
    };
    index.scan("", [&](const store::EntryPtr& entry) {
      if (selects(entry)) expected.push_back(entry);
      return true;
    });
    const bool compares_numbers = labels.find_first_of("<>") != std::string::npos;
    index.sift(0, index.size(), selection.sieve(pods(), strategy), [&](const store::EntryPtr& entry) {
      if (selects(entry))
        found.push_back(entry);
      else if (!compares_numbers)
        ++needless;
      return true;
    });
    INFO(labels << " " << fields);
    REQUIRE(found == expected);
    matches += found.size();
    all += static_cast<std::size_t>(index.size());
  }
  CHECK(matches > all / 20);
  CHECK(needless < all / 20);
}

TEST_CASE("combined selectors match what each of their terms matches") {
  const auto random = seeded_random(1);
  int matches = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string text;
    for (std::uint64_t terms = random->below(5); terms > 0; --terms)
      text += (text.empty() ? "" : ",") + some_requirement(*random);
    api::Labels labels;
    for (const char* key : {"a", "b", "c", "e", "f"}) {
      if (random->below(2) == 0) labels[key] = std::to_string(random->below(5));
    }
    json::Value pod =
        json::Value::object({{"metadata", json::Value::object({{"labels", json::Value::object()}})}});
    for (const auto& [key, value] : labels) pod["metadata"]["labels"].set(key, value);
    const bool expected = api::LabelSelector::parse(text)->matches(labels);
    INFO(text);
    CHECK(chooses(*Selection::parse(pods(), text, ""), pod) == expected);
    matches += expected ? 1 : 0;
  }
  CHECK(matches > 2000);
}

TEST_CASE("field selectors match what each of their terms matches") {
  const json::Value pod = json::Value::object({{"spec", json::Value::object({{"nodeName", ""}})},
                                               {"status", json::Value::object({{"phase", "Running"}})}});
  const std::pair<const char*, bool> rows[] = {
      {"", true},
      {"metadata.name=x", true},
      {"metadata.name=x,metadata.name=x,status.phase=Running", true},
      {"metadata.name=x,metadata.name=y", false},
      {"metadata.name!=a,metadata.name!=b,status.phase!=Failed,status.phase!=Succeeded", true},
      {"metadata.name!=a,metadata.name!=x,metadata.name!=z", false},
      {"status.phase!=Failed,metadata.name!=a,status.phase!=Running", false},
      {"spec.nodeName=", true},
      {"spec.nodeName!=", false},
      {"spec.schedulerName=", true},
      {"spec.schedulerName!=", false},
      {"spec.schedulerName!=a,metadata.name=x", true},
  };
  for (const auto& [text, expected] : rows) {
    INFO(text);
    CHECK(chooses(*Selection::parse(pods(), "", text), pod) == expected);
  }
}
