#include "services/kubelet/core/remains.h"

#include <catch2/catch.hpp>

using namespace coxswain::kubelet;

namespace {

ObservedContainer listed(const std::string& pod, std::int64_t created_ms, std::size_t bytes) {
  ObservedContainer out;
  out.pod_uid = pod;
  out.created_ms = created_ms;
  out.listed_bytes = bytes;
  return out;
}

}  // namespace

TEST_CASE("the newest finished pods keep their containers, up to a size limit") {
  const std::vector<ObservedContainer> all{listed("old", 1, 40),    listed("old", 2, 10),
                                           listed("new", 9, 50),    listed("middle", 5, 30),
                                           listed("runs", 3, 1000), listed("gone", 4, 1000)};
  const std::set<std::string> over{"old", "middle", "new", "without-containers"};
  CHECK(pods_to_clear(all, over, 130).empty());
  CHECK(pods_to_clear(all, over, 129) == std::set<std::string>{"old"});
  CHECK(pods_to_clear(all, over, 79) == std::set<std::string>{"old", "middle"});
  CHECK(pods_to_clear(all, over, 49) == std::set<std::string>{"new", "old"});  // "new" alone is too large
  CHECK(pods_to_clear(all, over, 0) == std::set<std::string>{"old", "middle", "new"});
}
