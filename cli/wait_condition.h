// The conditions of `coxctl wait --for`. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::cli {

struct WaitCondition {
  enum class Kind : std::uint8_t { kCreate, kDelete, kStatus, kJsonPath };
  Kind kind = Kind::kCreate;
  std::string name;   // the type of the status condition, or the JSONPath
  std::string value;  // for a JSONPath, "" accepts every value

  // "create", "delete", "condition=Ready[=false]" or "jsonpath={.status.phase}[=Running]".
  static Result<WaitCondition> parse(const std::string& text);
  // A status condition counts only when it describes the newest generation of the object.
  Result<bool> holds_for(const json::Value& live) const;
};

}  // namespace coxswain::cli
