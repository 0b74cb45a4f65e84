#include "libs/api/rules/local_volume.h"

#include <catch2/catch.hpp>

namespace coxswain::api {
namespace {

TEST_CASE("a local volume is only on the nodes that it selects by host name") {
  const auto is_on_a = [](const std::string& rule) {
    return is_on_disk_of(*json::parse(R"({"spec":{"csi":{"driver":"local.coxswain.io"},"nodeAffinity":)"
                                      R"({"required":{"nodeSelectorTerms":[{"matchExpressions":[)" +
                                      rule + "]}]}}}}"),
                         "a");
  };
  CHECK(is_on_a(R"({"key":"kubernetes.io/hostname","operator":"In","values":["a"]})"));
  CHECK_FALSE(is_on_a(R"({"key":"kubernetes.io/hostname","operator":"In","values":["b"]})"));
  CHECK_FALSE(is_on_a(R"({"key":"kubernetes.io/hostname","operator":"NotIn","values":["a"]})"));
  CHECK_FALSE(is_on_a(R"({"key":"zone","operator":"In","values":["a"]})"));
}

}  // namespace
}  // namespace coxswain::api
