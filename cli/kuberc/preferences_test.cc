// Tests how a kuberc file is read, and what it does to a command line.
#include "cli/kuberc/preferences.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

using namespace coxswain;       // NOLINT: a test
using namespace coxswain::cli;  // NOLINT

namespace {

const std::string kKubercStart = "apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\n";

std::string kuberc_problem(const std::string& text) {
  const Result<Preferences> read = parse_preferences(text, "F");
  if (!read.ok()) return read.error().message;
  const Result<void> checked = check_preferences(*read);
  return checked.ok() ? join(read->unknown_fields, ",") : checked.error().message;
}

}  // namespace

TEST_CASE("the mistakes in a kuberc file are named") {
  const std::pair<std::string, std::string> cases[] = {
      {"", ""},
      {"kind: Other\n---\n" + kKubercStart, ""},
      {"kind: Other", "F needs `kind: Preference` and `apiVersion: kubectl.config.k8s.io/v1beta1`"},
      {kKubercStart + "credentialPluginPolicies: DenyAll", "credentialPluginPolicies"},
      {kKubercStart + "defaults: {}", "F: `defaults` must be a list"},
      {kKubercStart + "defaults: [a]", "F: an entry of a list must have fields, such as `name: ...`"},
      {kKubercStart + "defaults: [{command: a, options: [{name: b, default: true}]}]",
       "F: put the value of `default` in quotes"},
      {kKubercStart + "aliases: [{name: a, command: b, appendArgs: [1]}]",
       "F: put the values of `appendArgs` in quotes"},
      {kKubercStart + "aliases: [{name: a1, command: b}]",
       "the alias \"a1\" must have a name of letters only"},
      {kKubercStart + "aliases: [{name: a, command: ' '}]", "the alias \"a\" needs a command"},
      {kKubercStart + "aliases: [{name: a, command: b}, {name: a, command: c}]",
       "two aliases have the name \"a\""},
      {kKubercStart + "credentialPluginPolicy: Deny",
       "credentialPluginPolicy must be AllowAll, DenyAll or Allowlist"},
      {kKubercStart + "credentialPluginAllowlist: [{command: a}]",
       "credentialPluginAllowlist must have entries if the policy is Allowlist, and none otherwise"},
      {kKubercStart + "credentialPluginPolicy: Allowlist\ncredentialPluginAllowlist: [{}]",
       "each entry of credentialPluginAllowlist needs a command"},
  };
  for (const auto& [text, problem] : cases) CHECK(kuberc_problem(text) == problem);
}

TEST_CASE("a kuberc file of the version v1alpha1 has other names for its fields") {
  const auto old = parse_preferences(
      "{apiVersion: kubectl.config.k8s.io/v1alpha1, kind: Preference, overrides: [{command: set  env, flags: "
      "[{name: a, default: b}]}]}",
      "F");
  CHECK(default_flags(*old, "set env") == std::vector<flags::Preset>{{"a", "b", "F"}});
  CHECK(default_flags(*old, "set").empty());
}

TEST_CASE("an alias replaces only an unknown command") {
  const Preferences preferences =
      *parse_preferences(kKubercStart +
                             "aliases: [{name: e, command: set env, prependArgs: [p], appendArgs: [--, a]}, "
                             "{name: get, command: delete}]",
                         "F");
  std::string text;
  bool is_on = false;
  const flags::Syntax program{.flags = {{"-n,--namespace", &text}, {"--on", &is_on}}, .commands = {{"get"}}};
  const std::pair<std::string, std::string> cases[] = {{"e", "set env p -- a"},
                                                       {"e x", "set env p x -- a"},
                                                       {"-n e --on e", "-n e --on set env p -- a"},
                                                       {"--namespace=x e", "--namespace=x set env p -- a"},
                                                       {"get e", "get e"},
                                                       {"other e", "other e"},
                                                       {"-n", "-n"}};
  for (const auto& [typed, expanded] : cases) {
    std::vector<std::string> words = split(typed, ' ');
    expand_alias(preferences, program, words);
    CHECK(join(words, " ") == expanded);
  }
}
