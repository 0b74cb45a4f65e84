// coxctl's small languages: JSONPath templates, custom columns, --sort-by, the conditions of `wait`, kuberc
// files, and the colours in a log. The input is a text, and after a zero byte the JSON document that it is
// used on.
#include <algorithm>

#include "cli/jsonpath.h"
#include "cli/kuberc/preferences.h"
#include "cli/object_format.h"
#include "cli/streams/log_filter.h"
#include "cli/wait_condition.h"
#include "libs/api/yaml/yaml.h"

namespace {
using namespace coxswain;

void try_paths(const std::string& text, const json::Value& document) {
  for (const bool flag : {false, true}) {
    const auto output = cli::eval_jsonpath(text, document, {.allow_missing_keys = !flag, .as_json = flag});
    COX_CHECK(!output.ok() || cli::check_jsonpath(text).ok());
  }
  for (const std::string& columns : {text, cli::custom_columns_in_file(text).value_or("A:.a")}) {
    const auto rows = cli::custom_column_rows(columns, {document}, true);
    COX_CHECK(!rows.ok() || (rows->size() == 2 && rows->front().size() == rows->back().size()));
  }
  std::vector<json::Value> items = {document, json::Value(), document};
  static_cast<void>(cli::sort_by(items, text));
  COX_CHECK(items.size() == 3 && std::ranges::count(items, document) >= 2);
  if (const auto condition = cli::WaitCondition::parse(text); condition.ok())
    static_cast<void>(condition->holds_for(document));
}

// The result does not depend on where the stream is cut, and each ESC in it begins a colour.
void try_log(std::string_view log) {
  cli::streams::LogFilter whole, in_pieces;
  std::string shown = whole.feed(log), pieces;
  for (const char& byte : log) pieces += in_pieces.feed({&byte, 1});
  COX_CHECK(shown.append(whole.finish()) == pieces + in_pieces.finish());
  for (std::size_t at = shown.find('\x1b'); at != std::string::npos; at = shown.find('\x1b', at + 1)) {
    const std::size_t end = shown.find_first_not_of("0123456789;:", at + 2);
    COX_CHECK(end != std::string::npos && shown[at + 1] == '[' && (shown[end] == 'm' || shown[end] == 'K'));
  }
  COX_CHECK(json::is_utf8(shown) && !cli::streams::filtered_log_line(log).contains('\r'));
}

// What was read survives being written and read again.
void try_kuberc(std::string_view text) {
  const auto first = cli::parse_preferences(text, "kuberc");
  if (!first.ok() || !cli::check_preferences(*first).ok()) return;
  const json::Value document = cli::document_of(*first);
  const auto second = cli::parse_preferences(yaml::write(document), "kuberc");
  COX_CHECK(second.ok() && cli::document_of(*second) == document);
  std::vector<std::string> words = {"a", "b"};
  cli::expand_alias(*first, {}, words);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  try_log(input);
  try_kuberc(input);
  // Users write these texts, and `..` repeated on a deep document may cost what they ask for. So both are
  // small here.
  const std::size_t zero = std::min(input.find('\0'), size);
  if (zero > 100 || size > 400) return 0;
  const auto document = json::parse(input.substr(std::min(zero + 1, size)), {.max_depth = 4});
  try_paths(std::string(input.substr(0, zero)), document.value_or({}));
  return 0;
}
