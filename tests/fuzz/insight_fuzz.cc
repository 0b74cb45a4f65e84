// Fuzzes what /insight/v1 does with stored objects. The first line of the input is the word, the rest an
// object.
#include <cstdint>
#include <string>

#include "libs/api/rules/row_order.h"
#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/registry/insight/health.h"
#include "libs/registry/insight/relations.h"
#include "libs/registry/insight/secret_values.h"
#include "libs/registry/insight/word_search.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  using namespace coxswain::registry::insight;
  const std::string input(reinterpret_cast<const char*>(data), size);
  const std::string word = to_lower(input.substr(0, input.find('\n')));
  if (word.empty() || !json::is_utf8(word)) return 0;
  const std::string text = input.substr(word.size());
  COX_CHECK(find_ignoring_case(text, word) == to_lower(text).find(word));
  const std::vector<std::string> cells = split(text, '"');
  COX_CHECK(coxswain::api::sorted_window({cells.begin(), cells.end()}, false, 0, cells.size()).size() ==
            cells.size());
  const Result<json::Value> object = json::parse(text);
  if (!object.ok()) return 0;
  const std::string stored = json::write(*object);
  for (const WordMatch& match : WordSearch(word).matches_in(stored))
    COX_CHECK(json::is_utf8(match.field) && json::is_utf8(match.value));
  COX_CHECK(json::parse(without_secret_values(stored)).ok());
  (void)owner_uids(stored);
  (void)health_of(*object);
  return 0;
}
