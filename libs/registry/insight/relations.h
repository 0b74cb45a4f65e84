// How objects belong together: owners, dependents, and what an object uses or selects. Only objects that the
// caller may read are found.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/registry/insight/reader.h"

namespace coxswain::registry::insight {

struct Related {
  std::string_view relation;  // "owner", "owned", "uses", "selects", "routes to", "runs on", "scales"
  const Kind* kind = nullptr;
  std::string ns, name;
  store::EntryPtr entry{};   // null if the object is missing or hidden
  bool is_hidden = false;    // the caller may not read it, whether or not it exists
  bool is_optional = false;  // the referring object works without it
};

// The uids in the ownerReferences of a stored object, as parts of `stored`.
std::vector<std::string_view> owner_uids(std::string_view stored);

// The direct dependents of all objects of a namespace. An owner without a namespace needs an empty `ns`,
// which reads the whole cluster.
class Dependents {
 public:
  struct Object {
    const Kind* kind;
    store::EntryPtr entry;
  };
  // With `unfiltered`, it also finds the objects that the caller may not read, which must then not be named.
  Dependents(Reader& reader, std::string_view ns, bool unfiltered = false);
  std::vector<Object> of(const Kind& kind, const store::Entry& owner) const;
  // For an owner that may be gone. `key` is its key in the store.
  std::vector<Object> of(const Kind& kind, std::string_view key, std::string_view uid) const;

 private:
  TextViewMap<std::vector<Object>> by_owner_;  // the keys are parts of the entries
};

// An owner that was replaced by another object of its name counts as missing.
std::vector<Related> owners_of(Reader& reader, const json::Value& object);

// What `object` names or selects: the ConfigMaps, Secrets, claims and node of a pod or template, the pods of
// a Service, the Services of an Ingress, and so on.
std::vector<Related> used_by(Reader& reader, const Kind& kind, const json::Value& object);

}  // namespace coxswain::registry::insight
