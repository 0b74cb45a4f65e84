#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/flags/test_program.h"

namespace coxswain::flags {
namespace {

void list_values(const Syntax& syntax, std::vector<std::string>* out) {
  for (const Flag& flag : syntax.flags)
    out->push_back(flag.spellings().front() + "=" + value_text(flag.target));
  for (const Syntax& below : syntax.commands) list_values(below, out);
}

// Returns the parsed command with its non-default values, or the parse error.
std::string outcome_of(const std::string& line) {
  TestProgram program;
  std::vector<std::string> before, after;
  list_values(program.syntax, &before);
  const Parsed parsed = parse(program.syntax, split(line, ' '));
  list_values(program.syntax, &after);
  std::string out = parsed.command() + ":";
  if (parsed.outcome == Parsed::Outcome::kHelp) return out + " help";
  if (parsed.outcome == Parsed::Outcome::kVersion) return out + " version";
  if (parsed.outcome == Parsed::Outcome::kUnknownWord) return out + " unknown " + parsed.problem;
  if (parsed.outcome == Parsed::Outcome::kInvalid) return out + " " + parsed.problem;
  for (std::size_t i = 0; i < after.size(); ++i)
    if (after[i] != before[i]) out += " " + after[i];
  return out;
}

const std::pair<const char*, const char*> kLines[] = {
    {"-o wide", "p: -o=wide"},
    {"-o=wide", "p: -o=wide"},
    {"-Aowide", "p: -A=true -o=wide"},
    {"--output=json --tail -1 --seconds 0.25", "p: --seconds=0.25 --tail=-1 -o=json"},
    {"--no-wait", "p: -w=false"},
    {"--wait=False", "p: -w=false"},
    {"--no-wait=false", "p:"},
    {"--no-wait --wait", "p:"},
    {"get --dry-run pods", "p get: --dry-run=server target=pods"},
    {"--dry-run=client", "p: --dry-run=client"},
    {"--dry_run=a_b", "p: --dry-run=a_b"},
    {"--ports 80,443 --ports=53", "p: --ports=80,443,53"},
    {"--ports= -A", "p: -A=true --ports="},
    {"-f a - -A -f c get d", "p get: -A=true -f=a,-,c target=d"},
    {"get -L a pods -L b web", "p get: -L=a,b target=pods,web"},
    {"node add -f a b n1", "p node add: -f=a,b name=n1"},
    {"get node -- -A --help", "p get: target=node,-A,--help"},
    {"run a -- b -A -- --help", "p run: pod=a --=b,-A,--,--help"},
    {"run -- b", "p run: --=b"},
    {"-f --help", "p: -f=--help"},
    {"--id 18446744073709551615", "p: --id=18446744073709551615"},
    {"node add --bogus -h", "p node add: help"},
    {"--version", "p: version"},
    {"--bogus=secret x get", "p get: unknown --bogus"},
    {"--dry-run=", "p: --dry-run needs a value after ="},
    {"local -A", "p local: unknown -A"},
    {"-Ax", "p: unknown -x"},
    {"gte node", "p: unknown gte"},
    {"node add a b", "p node add: unknown b"},
    {"node", "p node: a subcommand is required"},
    {"node add", "p node add: name is required"},
    {"-o", "p: -o needs a value"},
    {"-o json --output wide", "p: --output is given more than once"},
    {"-o xml", R"(p: -o must be one of json, wide, got "xml")"},
    {"--wait=maybe", R"(p: --wait must be true or false, got "maybe")"},
    {"--workers 65", R"(p: --workers must be a number from 1 to 64, got "65")"},
    {"--id 0", R"(p: --id must be a whole number above 0, got "0")"},
    {"--id -1", R"(p: --id must be a whole number above 0, got "-1")"},
    {"--tail 5s", R"(p: --tail must be a whole number, got "5s")"},
    {"--tail=", R"(p: --tail must be a whole number, got "")"},
    {"--seconds nan", R"(p: --seconds must be a number, got "nan")"},
    {"--ports 65536", R"(p: --ports must be a number from 0 to 65535, got "65536")"},
};

TEST_CASE("a command line sets its values, or names its first mistake") {
  for (const auto& [line, expected] : kLines) {
    INFO(line);
    CHECK(outcome_of(line) == expected);
  }
}

TEST_CASE("the help describes the subcommand that was named") {
  TestProgram program;
  CHECK(help_text(parse(program.syntax, {"node", "add", "-h"})) == R"(Adds a node

Usage: p node add [FLAGS] name

Arguments:
  name (required)             Its name

Flags:
  -h, --help                  Print this help
)");
}

}  // namespace
}  // namespace coxswain::flags
