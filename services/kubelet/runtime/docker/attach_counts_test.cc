#include "services/kubelet/runtime/docker/attach_counts.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {
namespace {

TEST_CASE("the attach sessions of one namespace leave room for other namespaces") {
  AttachCounts counts;
  const auto fill = [&](const std::string& container) {  // its first letter is its namespace
    int sessions = 0;
    while (sessions < 1000 && counts.add(container.substr(0, 1), container)) ++sessions;
    return sessions;
  };
  const std::map<std::string, int> wanted = {{"a1", 100}, {"a2", 100}, {"a3", 2},  {"b1", 100},
                                             {"b2", 100}, {"c1", 100}, {"d1", 12}, {"e1", 2}};
  for (const auto& [container, sessions] : wanted) CHECK(fill(container) == sessions);
  counts.take_back("e1");
  CHECK(fill("e1") == 1);
  counts.keep_only({"a1", "a3"});
  CHECK(fill("a1") == 0);
  CHECK(fill("a3") == 98);
  for (int i = 10; i < 200; ++i) fill("a" + std::to_string(i));
  CHECK(fill("b1") == 100);
}

TEST_CASE("late attach sessions count for their namespace, also after their containers have ended") {
  AttachCounts counts;
  const auto fill = [&](const std::string& ns) {
    int sessions = 0;
    for (; sessions < 1000 && !counts.has_too_many_late(ns); ++sessions) counts.add_late(ns);
    return sessions;
  };
  const std::map<std::string, int> wanted = {{"a", 200}, {"b", 200}, {"c", 112}, {"d", 2}};
  for (const auto& [ns, sessions] : wanted) CHECK(fill(ns) == sessions);
  counts.keep_only({});
  CHECK(fill("a") == 0);
  CHECK_FALSE(counts.has_too_many_late("e"));
}

}  // namespace
}  // namespace coxswain::kubelet
