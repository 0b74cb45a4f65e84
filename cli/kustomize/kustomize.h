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

struct HelmCall {
  std::vector<std::string> arguments;
  std::vector<std::string> values;  // texts of YAML; a later one overrides the earlier ones
  std::string config_home;          // "": an empty folder
};

struct Files {
  std::function<Result<Place>(const std::string& path)> find;
  std::function<Result<std::string>(const std::string& path)> read;
  std::function<Result<std::string>(const std::string& url)> download;
  // Returns the path of a folder with the files of the repository. It exists as long as this function does.
  std::function<Result<std::string>(const Repository&)> clone;
  // Returns what Helm prints. It is empty unless the user has allowed Helm.
  std::function<Result<std::string>(const HelmCall&)> run_helm;
  json::Value chart_settings = json::Value::object();  // the defaults for each entry of `helmCharts`
  // A kustomization may read only files in or below its folder. Otherwise one from a stranger could send the
  // user's keys to a cluster. Kustomizations in a cloned repository are always restricted.
  bool restricted = true;
  std::size_t max_bytes = 512 << 20;  // of all texts and values that are read or copied
};

Files files_on_disk();
Result<std::string> run_helm(const std::string& program, const HelmCall& call);

Result<std::vector<json::Value>> build(const std::string& folder, const Files& files);

}  // namespace coxswain::cli::kustomize
