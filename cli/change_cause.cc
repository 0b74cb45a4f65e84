#include "cli/change_cause.h"

#include <algorithm>
#include <utility>

namespace coxswain::cli {
namespace {

constexpr std::string_view kHidden = "CLASSIFIED";
constexpr std::string_view kSecretFlags[] = {"--token", "--username", "--password"};

// A URL may have a password before its host, and a token in its query.
void hide_in_url(std::string& word) {
  const std::size_t scheme = word.find("://");
  if (scheme == word.npos) return;
  const std::size_t start = scheme + 3, at = word.rfind('@');
  if (at != word.npos && at >= start) word.replace(start, at - start, kHidden);
  if (const std::size_t query = word.find('?', start); query != word.npos)
    word.replace(query + 1, word.npos, kHidden);
}

}  // namespace

std::string make_change_cause(const std::string& command, const std::vector<std::string>& words) {
  if (command == "coxctl patch") return command;  // the patch may have the values of a Secret
  std::string line = "coxctl";
  bool follows_secret_flag = false;
  for (std::string word : words) {
    const std::size_t equals = word.find('=');
    const bool is_secret_flag = std::ranges::contains(kSecretFlags, word.substr(0, equals));
    if (std::exchange(follows_secret_flag, is_secret_flag && equals == word.npos))
      word = kHidden;
    else if (is_secret_flag && equals != word.npos)
      word.replace(equals + 1, word.npos, kHidden);
    else if (word == "--what-if" || word == "--what_if")
      continue;  // it must show what the command without it would write
    hide_in_url(word);
    line += " " + word;
  }
  return line;
}

std::string& own_change_cause() {
  static std::string cause;
  return cause;
}

}  // namespace coxswain::cli
