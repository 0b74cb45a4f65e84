// Downloads the files that -f and kustomizations name by their URL.
#pragma once

#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::cli {

inline bool is_url(std::string_view path) {
  return path.starts_with("http://") || path.starts_with("https://");
}

// For messages: "https://jane:token@example.com/a?ref=v1&token=b" becomes "https://example.com/a?ref=v1".
// Pure.
std::string without_password(std::string url);

// The request has none of the credentials of the cluster.
Result<std::string> download(std::string url);

}  // namespace coxswain::cli
