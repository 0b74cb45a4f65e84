// Makes the objects that a folder with a kustomization.yaml describes, as kustomize does (decision 0090). It
// does no I/O except through `Files`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/kustomize/repository.h"
#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli::kustomize {

struct Place {
  std::string path;  // absolute, without "..", "." or symbolic links
  bool is_folder = false;
};

struct Files {
  std::function<Result<Place>(const std::string& path)> find;
  std::function<Result<std::string>(const std::string& path)> read;
  std::function<Result<std::string>(const std::string& url)> download;
  // Returns the path of a folder with the files of the repository. It exists as long as this function does.
  std::function<Result<std::string>(const Repository&)> clone;
  // A kustomization may read only files in or below its folder. Otherwise one from a stranger could send the
  // user's keys to a cluster. Kustomizations in a cloned repository are always restricted.
  bool restricted = true;
  std::size_t max_bytes = 512 << 20;  // of all texts and values that are read or copied
};

Files files_on_disk();

Result<std::vector<json::Value>> build(const std::string& folder, const Files& files);

}  // namespace coxswain::cli::kustomize
