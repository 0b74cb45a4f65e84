// Go's templates (text/template), as `kubectl -o go-template=` evaluates them. Pure.
//   {{range .items}}{{.metadata.name}}{{"\n"}}{{end}}    {{.data.password | base64decode}}
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

struct TemplateOptions {
  bool allow_missing_keys = true;  // a missing field is "<no value>"; otherwise it is an error
  std::size_t max_steps = 100'000'000;
  std::size_t max_bytes = std::size_t{512} << 20;  // the output, and all texts that functions return
};

// Finds the errors that do not depend on the document.
Result<void> check_go_template(std::string_view text);

Result<std::string> eval_go_template(std::string_view text, const json::Value& document,
                                     const TemplateOptions& options = {});

}  // namespace coxswain::cli
