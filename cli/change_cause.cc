#include "cli/change_cause.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kHidden = "CLASSIFIED";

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

std::string make_change_cause(const std::string& command, const std::vector<std::string>& words,
                              const GlobalOptions& global) {
  if (command == "coxctl patch") return command;  // the patch may have the values of a Secret
  std::string line = "coxctl";
  for (std::string word : words) {
    if (word == "--what-if") continue;  // it must show what the command without it would write
    for (const std::string& secret : {global.token, global.username, global.password}) {
      if (!secret.empty() && (word == secret || (word.starts_with("--") && word.ends_with("=" + secret))))
        word.replace(word.size() - secret.size(), word.npos, kHidden);
    }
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
