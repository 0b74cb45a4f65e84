// Finds and reads the user's kuberc file.
#pragma once

#include <string>

#include "cli/kuberc/preferences.h"

namespace coxswain::cli {

struct KubercFile {
  std::string path;       // "" if the user has turned the file off
  bool is_named = false;  // by --kuberc or $KUBERC, so it must exist
};

// `flag` is the value of --kuberc.
Result<KubercFile> find_kuberc(const std::string& flag);

// A file that is missing has no preferences, unless `must_exist` is true.
Result<Preferences> read_kuberc(const std::string& path, bool must_exist);

// Returns the checked preferences for a command line, and warns of unknown fields.
Result<Preferences> load_preferences(const std::vector<std::string>& words);

}  // namespace coxswain::cli
