// The metadata that most controllers read, for types that keep only a part of an object. Such a type is small
// in memory and quick to compile. It has the constants of a kind, `MetaView metadata` and a from_json: see
// PodView.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "api/types/meta_v1.h"

namespace coxswain::controllers {

struct MetaView {
  std::string namespace_;
  std::string name;
  std::string uid;
  std::string resourceVersion;
  std::int64_t created_ms = 0;
  std::map<std::string, std::string> labels;
  std::vector<api::meta::v1::OwnerReference> ownerReferences;
  bool deleting = false;
};

// Reads the metadata from the JSON of a whole object.
void read_metadata(const json::Value& object, MetaView& metadata);

}  // namespace coxswain::controllers
