#include "cli/change_cause.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

TEST_CASE("a recorded command has no credentials") {
  const auto [typed, wanted] = GENERATE(table<const char*, const char*>({
      {"run a --record -- sh -s b", "run a --record -- sh -s b"},
      {"--token abc scale --password=x -n a", "--token CLASSIFIED scale --password=CLASSIFIED -n a"},
      {"--token=a scale --token b --token c",
       "--token=CLASSIFIED scale --token CLASSIFIED --token CLASSIFIED"},
      {"label -shttps://u:p@h a b=x", "label -shttps://CLASSIFIED@h a b=x"},
      {"apply -f http://h/a?token=t", "apply -f http://h/a?CLASSIFIED"},
      {"apply --what-if --record", "apply --record"},
      {"apply --what_if --record", "apply --record"},
  }));
  CHECK(make_change_cause("", split(typed, ' ')) == std::string("coxctl ") + wanted);
}

}  // namespace
}  // namespace coxswain::cli
