#include "cli/change_cause.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

TEST_CASE("a recorded command has no credentials and no values of a Secret") {
  const auto [command, is_for_secret, wanted] = GENERATE(table<const char*, bool, const char*>({
      {"set image deploy/web a=b --record", false, "set image deploy/web a=b --record"},
      {"--token abc scale --password=x -n a", false, "--token=CLASSIFIED scale --password=CLASSIFIED -n a"},
      {"label -shttps://u:p@h a -s u:p b", false, "label -s=CLASSIFIED a -s=CLASSIFIED b"},
      {"apply --server-side --token", false, "apply --server-side --token=CLASSIFIED"},
      {"patch secret db -p {stringData:{a:b}}", true, "patch secret db"},
  }));
  CHECK(change_cause(split(command, ' '), is_for_secret) == std::string("coxctl ") + wanted);
}

}  // namespace
}  // namespace coxswain::cli
