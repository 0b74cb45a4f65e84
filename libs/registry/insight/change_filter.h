#pragma once

#include "libs/common/base/text_map.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {

// Decides which changes the caller may see, with one question for each kind and namespace. Without
// `only`, these are the changes of all kinds but Events.
class ChangeFilter {
 public:
  ChangeFilter(Past& past, Reader& reader, const Kind* only, const std::string& ns)
      : past_(past), reader_(reader), ns_(ns) {
    for (const Kind* kind : reader.kinds()) {
      if (only != nullptr ? kind == only : kind->resource->custom || kind->resource->kind != "Event")
        kinds_.emplace(key_prefix(*kind->resource, ""), kind);
    }
  }

  struct Folder {
    const Kind* kind = nullptr;  // null: the changes in this folder of keys are not shown
    store::Revision after = 0;
  };
  const Folder& folder_of(std::string_view key) {
    const std::string_view path = key.substr(0, key.rfind('/') + 1), ns = split_key(key).ns;
    if (const auto known = folders_.find(path); known != folders_.end()) return known->second;
    Folder& folder = folders_[std::string(path)];
    auto kind = kinds_.find(path);
    const bool is_namespaced = kind == kinds_.end() && path.size() > ns.size();
    if (is_namespaced) kind = kinds_.find(path.substr(0, path.size() - ns.size() - 1));
    if (kind == kinds_.end() || kind->second->resource->namespaced != is_namespaced) return folder;
    if (!ns_.empty() && (!is_namespaced || ns != ns_)) return folder;
    if (const auto after = past_.visible_after(*kind->second, ns, "")) folder = {kind->second, *after};
    return folder;
  }

  // The notes depend only on the caller's permissions, so they do not reveal where changes have happened.
  void add_notes() {
    for (const auto& [prefix, kind] : kinds_) {
      if ((ns_.empty() || kind->resource->namespaced) && !reader_.may("list", *kind, ns_))
        reader_.note_not_searched(*kind, ns_.empty() && kind->resource->namespaced);
    }
  }

 private:
  Past& past_;
  Reader& reader_;
  const std::string ns_;
  TextMap<const Kind*> kinds_;  // by the prefix of their keys
  TextMap<Folder> folders_;
};

}  // namespace coxswain::registry::insight
