// The URLs with which a kustomization names a folder in a Git repository. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::cli::kustomize {

struct Repository {
  std::string url;           // for `git fetch`; it never begins with "-"
  std::string ref = "HEAD";  // it never begins with "-"
  bool with_submodules = true;
  std::int64_t timeout_s = 27;  // for each command of git, as in kustomize
  auto operator<=>(const Repository&) const = default;
};

struct RemoteFolder {
  Repository repository;
  std::string path;  // in the repository; "" for its root
};

// Whether the text has the form of a URL, of `git@host:path` or of `github.com/path`.
bool is_remote(std::string_view text);

// Understands "https://github.com/org/repo//config/default?ref=v1.2", and the other forms of kustomize.
Result<RemoteFolder> parse_remote_folder(std::string_view text);

}  // namespace coxswain::cli::kustomize
