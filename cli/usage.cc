#include "cli/usage.h"

#include <algorithm>

#include "cli/suggest.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// The flags that all commands of kubectl 1.36 have, and coxctl does not.
constexpr std::string_view kKubectlFlags = "--profile --profile-output";

bool has_word(std::string_view list, std::string_view word) {
  const std::vector<std::string> words = split(list, ' ');
  return !word.empty() && std::ranges::contains(words, word);
}

std::string did_you_mean(const std::string& word) {
  return word.empty() ? "" : "; did you mean \"" + word + "\"?";
}

}  // namespace

std::string explain_unknown_command(std::string_view word, const std::vector<std::string>& commands) {
  return "unknown command \"" + std::string(word) + "\"" + did_you_mean(suggest(word, commands)) +
         "\n`coxctl --help` lists the commands";
}

std::string explain_unknown_argument(std::string_view command, std::string_view argument,
                                     const std::vector<std::string>& flags, std::string_view kubectl_flags) {
  const std::string flag(argument.substr(0, argument.find('=')));
  const std::string help =
      "\n`coxctl " + std::string(command) + (command.empty() ? "" : " ") + "--help` lists its arguments";
  if (!flag.starts_with('-'))
    return "`" + std::string(command) + "` does not take the argument \"" + std::string(argument) + "\"" +
           help;
  if (has_word(kKubectlFlags, flag) || has_word(kubectl_flags, flag)) {
    return "kubectl has the flag " + flag + ", coxctl does not: use kubectl with the same kubeconfig" + help;
  }
  return "unknown flag " + flag + did_you_mean(flag.starts_with("--") ? suggest(flag, flags) : "") + help;
}

}  // namespace coxswain::cli
