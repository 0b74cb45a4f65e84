// What `coxctl config` and `coxctl use` show of a kubeconfig, and how they change it. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/connection/config_files.h"

namespace coxswain::cli {

struct ConfigView {
  bool raw = false;                         // secrets and certificates are shown
  std::optional<std::string> only_context;  // leaves out what this context does not use
  // If set, it reads the certificate and key files, whose contents then replace their paths.
  std::function<Result<std::string>(const std::string& path)> read;
};
// All files as one document.
Result<json::Value> view_config(const ConfigFiles& config, const ConfigView& view);

// Sets a property such as "clusters.NAME.server", or without `value` removes it. NAME may have dots. Values
// of the fields *-data are base64, unless `is_raw`.
Result<void> set_config_property(ConfigFiles& config, const std::string& property,
                                 const std::optional<std::string>& value, bool is_raw = false);

// How the kubeconfig `file` names the file `path`: relative to its folder if `path` is inside it, and
// otherwise absolute. Both paths may be relative to `working_folder`.
std::string path_for_config(const std::string& path, const std::string& file,
                            const std::string& working_folder);

// A context, and the namespace that it should get.
struct Place {
  std::string context;
  std::optional<std::string> ns;
};
// `text` is CONTEXT, CONTEXT/NAMESPACE, /NAMESPACE, "-" for the previous place, or "" for the current one.
// The name of a context may have slashes.
Result<Place> find_place(const ConfigFiles& config, const std::string& text);
// Also remembers the place that it leaves.
void go_to_place(ConfigFiles& config, const Place& place);

}  // namespace coxswain::cli
