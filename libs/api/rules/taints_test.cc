#include "libs/api/rules/taints.h"

#include <catch2/catch.hpp>

#include <ctime>
#include <random>

#include "libs/common/base/test_time_limit.h"

using namespace coxswain::api;
using core::v1::Taint;
using core::v1::Toleration;

namespace {

Taint taint(std::string key, std::string value, std::string effect) {
  Taint out;
  out.key = std::move(key);
  out.value = std::move(value);
  out.effect = std::move(effect);
  return out;
}

Toleration toleration(std::string key, std::string op, std::string value, std::string effect) {
  Toleration out;
  out.key = std::move(key);
  out.operator_ = std::move(op);
  out.value = std::move(value);
  out.effect = std::move(effect);
  return out;
}

}  // namespace

TEST_CASE("tolerations match taints by key, operator, value and effect") {
  const Taint disk = taint("disk", "5", "NoSchedule");
  struct Row {
    const char *key, *op, *value, *effect;
    bool tolerated;
  };
  for (const Row& row : {Row{"disk", "Exists", "", "", true}, Row{"disk", "Exists", "", "NoSchedule", true},
                         Row{"disk", "Exists", "", "NoExecute", false}, Row{"cpu", "Exists", "", "", false},
                         Row{"", "Exists", "", "", true}, Row{"disk", "Equal", "5", "", true},
                         Row{"disk", "", "5", "", true}, Row{"disk", "", "6", "", false},
                         // Kubernetes can compare numbers, but only with a feature gate that is off.
                         Row{"disk", "Lt", "5", "", false}, Row{"disk", "Gt", "5", "", false},
                         Row{"disk", "Near", "5", "", false}}) {
    INFO(row.key << " " << row.op << " " << row.value << " " << row.effect);
    CHECK(tolerates(toleration(row.key, row.op, row.value, row.effect), disk) == row.tolerated);
  }
}

TEST_CASE("the first untolerated taint is found") {
  const std::vector<Taint> taints{taint("a", "", "PreferNoSchedule"), taint("b", "", "NoSchedule"),
                                  taint("c", "", "NoExecute")};
  CHECK(untolerated_taint(taints, {}) == &taints[1]);
  const Toleration b = toleration("b", "Exists", "", ""), c = toleration("c", "Exists", "", "");
  CHECK(untolerated_taint(taints, Tolerations({b})) == &taints[2]);
  CHECK(untolerated_taint(taints, Tolerations({c, b})) == nullptr);
}

TEST_CASE("searching many tolerations gives the same result as a linear scan") {
  std::vector<Toleration> all;
  for (const char* key : {"", "a", "b"})
    for (const char* op : {"", "Equal", "Exists", "Near"})
      for (const char* value : {"", "1", "2"})
        for (const char* effect : {"", "NoSchedule", "NoExecute"})
          all.push_back(toleration(key, op, value, effect));
  std::mt19937 random(1);
  const auto seconds_of = [](const Toleration* t) {
    return t == nullptr ? -1 : t->tolerationSeconds.value_or(1000);
  };
  for (std::size_t round = 0; round < 2000; ++round) {
    std::vector<Toleration> some;
    while (some.size() < round % 20) {
      some.push_back(all[random() % all.size()]);
      if (random() % 2 == 0) some.back().tolerationSeconds = random() % 100;
    }
    const Taint one = taint(round % 3 == 0 ? "a" : "c", round % 7 < 3 ? "" : "1", "NoExecute");
    const Toleration* wanted = nullptr;
    for (const Toleration& t : some)
      if (tolerates(t, one) && wanted == nullptr) wanted = &t;
    const Tolerations sorted(some);
    REQUIRE(seconds_of(sorted.first_for(one)) == seconds_of(wanted));
  }
}

// A comparison of all pairs would take about a minute.
TEST_CASE("a node with many taints and a pod with many tolerations are compared quickly") {
  std::vector<Taint> taints;
  std::vector<Toleration> tolerations;
  for (int i = 0; i < 100'000; ++i) {
    taints.push_back(taint(std::to_string(i), "", "NoExecute"));
    tolerations.push_back(toleration(std::to_string(i), "Exists", "", ""));
  }
  const std::clock_t began = std::clock();
  CHECK(untolerated_taint(taints, Tolerations(tolerations)) == nullptr);
  CHECK(std::clock() - began < coxswain::processor_time_limit(15));
}
