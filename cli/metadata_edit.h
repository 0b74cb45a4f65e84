// The commands `label` and `annotate`, which differ only in the map that they change.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/command.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

enum class MetadataMap : std::uint8_t { kLabels, kAnnotations };

struct MetadataChanges {
  std::map<std::string, std::string> set;
  std::vector<std::string> remove;
};

// Takes the words KEY=VALUE and KEY- from the end of `words`. Pure.
Result<MetadataChanges> take_metadata_changes(MetadataMap map, std::vector<std::string>& words);

// Changes `object`, and returns what kubectl says about it: "labeled", "unlabeled" and so on. Pure.
Result<std::string> change_metadata(MetadataMap map, const MetadataChanges& changes, bool overwrite,
                                    json::Value& object);

// Adds the arguments and the action to `command`.
Command metadata_command(MetadataMap map, Command command);

}  // namespace coxswain::cli
