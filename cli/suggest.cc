#include "cli/suggest.h"

#include "libs/common/base/typos.h"

namespace coxswain::cli {

std::string suggest(std::string_view word, const std::vector<std::string>& candidates) {
  const int most_typos = word.size() < 4 ? 1 : 2;
  for (int typos = 0; typos <= most_typos; ++typos) {
    for (const std::string& candidate : candidates)
      if (typos < std::ssize(candidate) && is_within_edits(word, candidate, typos)) return candidate;
  }
  return "";
}

}  // namespace coxswain::cli
