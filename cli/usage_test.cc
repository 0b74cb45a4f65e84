#include "cli/usage.h"

#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
bool has(const std::string& text, std::string_view part) { return text.contains(part); }
}  // namespace

TEST_CASE("unknown commands") {
  const std::vector<std::string> commands = {"get", "describe", "apply"};
  CHECK(has(cli::explain_unknown_command("gte", commands), "did you mean \"get\"?"));
  CHECK_FALSE(has(cli::explain_unknown_command("zzzz", commands), "did you mean"));
  CHECK(has(cli::explain_unknown_command("", commands), "unknown command"));
}

TEST_CASE("unknown arguments") {
  const std::vector<std::string> flags = {"--namespace", "--output", "--watch"};
  const auto said = [&](const char* argument) {
    return cli::explain_unknown_argument("get", argument, flags, "--raw -k");
  };
  CHECK(has(said("--namspace=x"), "unknown flag --namspace; did you mean \"--namespace\"?"));
  CHECK(has(said("--raw=/x"), "kubectl has the flag --raw, coxctl does not"));
  CHECK(has(said("-k"), "kubectl has the flag -k,"));
  CHECK(has(said("--profile"), "kubectl has the flag --profile,"));
  CHECK(has(said("--prune"), "unknown flag --prune"));  // only other kubectl commands have --prune
  CHECK(has(said("-x"), "unknown flag -x"));
  CHECK(has(said("more"), "does not take the argument \"more\""));
}
