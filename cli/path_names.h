// Checks of names that become a part of a request's path. Pure.
#pragma once

#include <string>

#include "cli/discovery.h"

namespace coxswain::cli {

inline Result<void> check_namespace(const std::string& name) {
  if (is_object_name(name)) return {};
  return make_error(ErrorCode::kInvalidArgument,
                    "\"" + name + "\" is not the name of a namespace: `coxctl get namespaces` lists them");
}

}  // namespace coxswain::cli
