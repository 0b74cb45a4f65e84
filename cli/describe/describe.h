// The text that `coxctl describe` prints, in kubectl's layout. It does no I/O: `Cluster` reads what is needed
// besides the object.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli::describe {

// One object if it has a name; else the objects that match the selectors.
struct Query {
  std::string_view group;  // its version is v1
  std::string_view plural;
  std::string ns;
  std::string name;
  std::string labels;
  std::string fields;
};

struct Cluster {
  std::function<Result<void>(const Query& query, const std::function<void(json::Value)>& take)> read;
  std::int64_t now_unix_ms = 0;
  bool show_events = true;
};

// `type` is the apiVersion and the kind: "apps/v1/Deployment". Of a Secret, only the sizes of the values are
// shown. The annotation last-applied-configuration, which contains the data, too, is never shown.
std::string describe_object(std::string_view type, const json::Value& object, const Cluster& cluster);

}  // namespace coxswain::cli::describe
