#include "services/dns/places.h"

#include <string>
#include <catch2/catch.hpp>

namespace coxswain::dns {
namespace {

TEST_CASE("the sender with the most slots loses its oldest slot") {
  struct Row {
    std::string senders;   // the senders, in the order in which they ask for a slot
    std::string outcomes;  // per request: "+" gets a free slot, "-" is refused, a digit displaces that id
  };
  for (const Row& row : {Row{"aaaa", "+++-"}, Row{"aaabc", "++++0"}, Row{"baaabbc", "++++1-0"},
                         Row{"aaabcde", "++++01-"}, Row{"aabbab", "++++--"}}) {
    Places places({.all = 4, .of_sender = 3});
    std::string outcomes;
    for (const char sender : row.senders) {
      const Places::Outcome one = places.take(static_cast<Ipv4Address>(sender), outcomes.size());
      outcomes += one.displaced ? static_cast<char>('0' + *one.displaced) : one.taken ? '+' : '-';
    }
    CHECK(outcomes == row.outcomes);
  }
}

TEST_CASE("releasing a slot twice frees it only once") {
  Places places({.all = 1, .of_sender = 1});
  REQUIRE(places.take(1, 1).taken);
  places.give_back(1, 1);
  CHECK(places.take(1, 2).taken);
  places.give_back(1, 1);
  CHECK_FALSE(places.take(2, 3).taken);
}

}  // namespace
}  // namespace coxswain::dns
