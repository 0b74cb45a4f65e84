#include "cli/change_cause.h"

#include <algorithm>
#include <string_view>

namespace coxswain::cli {

std::string change_cause(const std::vector<std::string>& words, bool is_for_secret) {
  // The URL of a server may contain a password.
  constexpr std::string_view kHidden[] = {"--token", "--username", "--password", "--server", "-s"};
  std::string text = "coxctl";
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (is_for_secret && word.starts_with('-')) break;
    const std::string flag = word.substr(0, word.starts_with("--") ? word.find('=') : 2);
    const bool is_hidden = std::ranges::contains(kHidden, flag);
    text += " " + (is_hidden ? flag + "=CLASSIFIED" : word);
    if (is_hidden && flag == word) ++i;
  }
  return text;
}

std::vector<std::string>& own_arguments() {
  static std::vector<std::string> words;
  return words;
}

}  // namespace coxswain::cli
