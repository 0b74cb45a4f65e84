// kubectl's JSONPath templates: text with {expressions}.
//   {.metadata.name}  {.items[*].metadata.name}  {.items[0]}  {.a['b.c']}  {.items[::2]}
//   {.metadata['name','uid']}
//   {.status.conditions[?(@.type=="Ready")].status}  {range .items[*]}...{end}  {"\n"}
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

struct JsonPathOptions {
  bool allow_missing_keys = true;  // a missing field prints nothing
  bool as_json = false;            // each result is printed as a JSON list: -o jsonpath-as-json
};

// The error says what is wrong with the template.
Result<std::string> eval_jsonpath(std::string_view text, const json::Value& document,
                                  const JsonPathOptions& options = {});
// Finds the mistakes that do not depend on a document.
Result<void> check_jsonpath(std::string_view text);

// Evaluates one expression on `document`, in the syntax of --sort-by and custom-columns: `.metadata.name`,
// `metadata.name` and `{.metadata.name}` are the same.
Result<std::vector<const json::Value*>> find_jsonpath(std::string_view path, const json::Value& document);

}  // namespace coxswain::cli
