// Finds the objects that are related to a node: its pods, the objects that they reference, the volumes of
// their claims, the volumes on its disk, and its VolumeAttachments.
//
// Kubernetes keeps a graph of all pods for this, which lags behind the store. Here, each answer comes from
// the store itself. So writes of pods cost nothing extra, and each api-server knows a pod as soon as its
// store does. Finding the pod that references an object takes a search through the pods of one namespace. The
// pod is then cached, and later lookups only check that it still exists. A search parses only the node's pods
// that have changed since the last search: see searched_pods.h.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/authorization/searched_pods.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// A pod gives its node no right to an earlier pod with its name, or to the values that a Secret or ConfigMap
// had before the pod existed.
inline bool hides_history_from_nodes(std::string_view resource) {
  return resource == "secrets" || resource == "configmaps" || resource == "pods";
}

// Thread-safe.
class NodeRelations {
 public:
  explicit NodeRelations(const store::Store& store) : store_(store), searched_(store) {}

  // Whether the node is related to the object of `access`. It may search and parse.
  bool find(const Catalogue& catalogue, std::string_view node, const Access& access);
  // Like find(), but without a search, for I/O threads. If it returns false, call find().
  bool remembers(std::string_view node, const Access& access) { return related_since(node, access) != 0; }
  // The revision that created the remembered pod, or 0 if none is remembered. An older pod may exist.
  store::Revision related_since(std::string_view node, const Access& access);
  // Like find(), for an object that pods reference. Pods that were created after `revision` do not count.
  bool find_pod(const Catalogue& catalogue, std::string_view node, const Access& access,
                store::Revision revision = std::numeric_limits<store::Revision>::max());

 private:
  // A cached pod stays valid while it exists, because it never changes its node or drops a reference. The
  // exception is a ResourceClaim, which the status can stop naming. For these, the pod must be unchanged.
  struct Pod {
    std::string key;
    store::Revision created = 0, modified = 0;
  };
  using Pods = TextMap<std::shared_ptr<const Pod>>;  // by node and object

  bool find_volume(const Catalogue& catalogue, std::string_view node, std::string_view name);
  bool names(const store::Entry& pod, std::string_view node, const Access& access);
  void remember_all(const store::Entry& pod, std::string_view node, std::string_view ns,
                    const std::vector<PodReference>& references);
  void remember(std::string key, std::shared_ptr<const Pod> pod);  // mutex_ held

  const store::Store& store_;
  SearchedPods searched_;
  std::mutex mutex_;
  // Guarded by mutex_. When `recent_` is full, it replaces `older_`, which evicts the unused entries.
  Pods recent_, older_;
  std::size_t recent_bytes_ = 0;
};

}  // namespace coxswain::registry
