#include "libs/registry/request/request_info.h"

#include <catch2/catch.hpp>

#include "libs/registry/request/local_exchange.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("the request's catalogue decides which names are subresources of a namespace") {
  const http::Request status = make_request("GET", "/api/v1/namespaces/a/status");
  const RequestInfo of_namespace = parse_request_info(*Catalogue::built_in(), status);
  CHECK(of_namespace.resource == "namespaces");
  CHECK(of_namespace.name == "a");
  CHECK(of_namespace.subresource == "status");

  api::schema::Resource plain = *Catalogue::built_in()->find("", "v1", "namespaces")->resource;
  plain.subresources = {};
  const Strategy strategy;
  const RequestInfo of_list = parse_request_info(Catalogue({{&plain, &strategy, nullptr}}), status);
  CHECK(of_list.resource == "status");
  CHECK(of_list.ns == "a");
  CHECK(of_list.name.empty());
}

TEST_CASE("booleans in a query are read as Kubernetes reads them") {
  const auto verb = [](const std::string& query) {
    return parse_request_info(*Catalogue::built_in(), make_request("GET", "/api/v1/pods?" + query)).verb;
  };
  for (const char* query : {"watch", "watch=1", "watch=true", "watch=True"}) CHECK(verb(query) == "watch");
  for (const char* query : {"", "watch=0", "watch=false", "watch=False"}) CHECK(verb(query) == "list");
}
