#include "libs/registry/insight/secret_values.h"

#include <catch2/catch.hpp>

namespace coxswain::registry::insight {

TEST_CASE("a Secret loses its values and their copies, and nothing else") {
  const std::string stored =
      R"({"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"x","note":"data",)"
      R"("copy":"{\"stringData\":{}}"}},"data":{"a":"eA==","b\"":"eQ=="},"type":"Opaque"})";
  CHECK(without_secret_values(stored) ==
        R"({"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"","note":"data",)"
        R"("copy":""}},"data":{"a":"","b\"":""},"type":"Opaque"})");
  const store::EntryPtr map = store::make_entry("/registry/core/configmaps/a/b", stored, 1, 1, 1);
  CHECK(without_secret_values(map) == map);
}

}  // namespace coxswain::registry::insight
