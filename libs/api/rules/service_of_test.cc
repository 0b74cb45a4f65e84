#include "libs/api/rules/service_of.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::api;

TEST_CASE("a slice is matched to its Service by label, not by name") {
  discovery::v1::EndpointSlice slice;
  slice.metadata.namespace_ = "shop";
  slice.metadata.name = "web";
  CHECK(service_of(slice).empty());
  slice.metadata.labels[kServiceNameLabel] = "cart";
  CHECK(service_of(slice) == std::vector<std::string>{"shop/cart"});
}
