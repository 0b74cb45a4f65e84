#include "libs/registry/insight/word_search.h"

#include <catch2/catch.hpp>

namespace coxswain::registry::insight {

TEST_CASE("a word is found at every position, in any case") {
  for (const std::string word : {"a", "ab", "web-1", "a-word-of-more-than-sixteen-bytes"}) {
    for (std::size_t at = 0; at < 400; ++at) {
      const std::string upper = "A" + word.substr(1), start(at, '.');
      CHECK(find_ignoring_case(start + (word[0] == 'a' ? upper : word) + std::string(at % 20, '.'), word) ==
            at);
      CHECK(find_ignoring_case(start + word.substr(1), word) == std::string::npos);
    }
  }
  CHECK(find_ignoring_case(std::string(40, '['), "{") ==
        std::string::npos);  // they differ only in the bit of the case
}

TEST_CASE("a word is found behind many positions that almost match") {
  const std::string word = std::string(100, 'a') + "ba";
  for (std::size_t at = 0; at < 9'000; at += 7) {
    const std::string start(at + 100, 'A');
    CHECK(find_ignoring_case(start + "Ba" + std::string(at % 90, 'a'), word) == at);
    CHECK(find_ignoring_case(start + "b", word) == std::string::npos);
  }
}

TEST_CASE("a match names its field") {
  const std::string pod =
      R"({"kind":"Pod","metadata":{"name":"web-1","namespace":"shop","uid":"u","managedFields":[{"manager":"helm"}],)"
      R"("labels":{"app":"cart","a.io/tier":"x"}},"spec":{"containers":[{"args":[]},{"image":"Nginx:1","port":8443,)"
      R"("args":["one\nsay \"hi\"\nthree"]}]},"status":{"hostIP":"10.0.0.2","podIP":"10.0.0.20"}})";
  const std::pair<std::string, std::string> cases[] = {
      {"WEB", "90 name metadata.name web-1"},
      {"cart", "65 label metadata.labels[app] cart"},
      {"tier", "50 label metadata.labels[a.io/tier] a.io/tier"},
      {"nginx", "55 image spec.containers[1].image Nginx:1"},
      {"10.0.0.20", "95 address status.podIP 10.0.0.20"},
      {"8443", "40 field spec.containers[1].port 8443"},
      {"\"hi\"", "30 field spec.containers[1].args[0] ...say \"hi\"..."},
      {"app=Cart", "65 label metadata.labels[app] cart"},
      {"a.io/tier=x", "65 label metadata.labels[a.io/tier] x"},
      {"status.podIP=10.0.0.20", "95 address status.podIP 10.0.0.20"},
      {"port=8443", "40 field spec.containers[1].port 8443"},
      {"port=844", ""},
      {"pp=cart", ""},
      {"app=car", ""},
      {"spec.podIP=10.0.0.20", ""},
      {"nthree", ""},
      {"shop", ""},
      {"helm", ""},
      {"containers", ""}};
  for (const auto& [word, wanted] : cases) {
    const std::vector<WordMatch> found = WordSearch(word).matches_in(pod);
    std::string best;
    if (!found.empty())
      best = std::to_string(found[0].score) + " " + std::string(found[0].type) + " " + found[0].field + " " +
             found[0].value;
    CHECK(best == wanted);
  }
  CHECK_FALSE(WordSearch("shop").may_be_in(pod));
  CHECK(WordSearch("car").may_be_in(pod));
  CHECK(WordSearch("app=cart").may_be_in(pod, true));
  CHECK_FALSE(WordSearch("car").may_be_in(pod, true));
}

TEST_CASE("a search for KEY=VALUE examines only the first 10,000 candidates of an object") {
  const auto finds_last = [](int others) {
    std::string object = "{";
    for (int i = 0; i < others; ++i) object += "\"" + std::to_string(i) + R"(-app":"cart",)";
    return !WordSearch("app=cart").matches_in(object + R"("app":"cart"})").empty();
  };
  CHECK(finds_last(9'999));
  CHECK_FALSE(finds_last(10'000));
}

}  // namespace coxswain::registry::insight
