#include "libs/api/rules/routed.h"

#include <catch2/catch.hpp>

namespace coxswain::api {

TEST_CASE("node daemons keep only the Service fields that affect routing") {
  const json::Value object = *json::parse(
      R"({"metadata":{"name":"n","labels":{"a":"","kubernetes.io/service-name":"s"},"annotations":{"a":""},)"
      R"("finalizers":["a/b"],"ownerReferences":[{"name":"o"}]},"spec":{"clusterIP":"None","selector":{"a":""}}})");
  RoutedService service;
  RoutedSlice slice;
  from_json(object, service);
  from_json(object, slice);
  CHECK(service.spec.clusterIP == "None");
  CHECK(service.spec.selector.empty());
  for (const meta::v1::ObjectMeta& kept : {service.metadata, slice.metadata}) {
    CHECK(kept.name == "n");
    CHECK(kept.labels == std::map<std::string, std::string>{{"kubernetes.io/service-name", "s"}});
    CHECK(kept.annotations.size() + kept.finalizers.size() + kept.ownerReferences.size() == 0);
  }
}

}  // namespace coxswain::api
