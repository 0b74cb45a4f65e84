#include "services/dns/service.h"

#include <catch2/catch.hpp>

#include "libs/client/fake_transport.h"

namespace coxswain::dns {

TEST_CASE("the name server repairs its EndpointSlice, whichever field is missing") {
  std::string slice = "{}";
  const auto writes = [&] {
    bool written = false;
    const auto transport = std::make_shared<client::FakeTransport>([&](const http::ClientRequest& request) {
      if (request.method == "PUT") slice = request.body;
      written |= request.method == "PUT";
      return client::answer_of(200, slice);
    });
    client::ApiClient api(transport, {});
    REQUIRE(keep_service(api, {.node_name = "n", .node_ip = "192.0.2.1"}).ok());
    return written;
  };
  REQUIRE(writes());
  CHECK_FALSE(writes());
  for (const char* member : {"endpoints", "ports"}) {
    json::Value damaged = *json::parse(slice);
    REQUIRE(damaged.erase(member));
    slice = json::write(damaged);
    CHECK(writes());
  }
}

}  // namespace coxswain::dns
