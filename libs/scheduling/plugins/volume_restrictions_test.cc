#include <map>
#include <typeinfo>

#include "libs/scheduling/test_objects.h"

namespace coxswain::scheduler {
namespace {

// Gives all plugins a bound claim `ns/data` and its volume.
void add_claim(Cluster& cluster, const std::string& mode) {
  const json::Value claim = json::parse(R"({"spec":{"volumeName":"disk","accessModes":[")" + mode +
                                        R"("]},"status":{"phase":"Bound"}})")
                                .value();
  for (const Plugin& plugin : plugins()) {
    for (const Kind& kind : plugin.kinds) {
      if (kind.kind == "PersistentVolumeClaim") cluster.set_object(*kind.type, "ns/data", kind.read(claim));
      if (kind.kind == "PersistentVolume")
        cluster.set_object(*kind.type, "disk", kind.read(json::Value::object()));
    }
  }
}

const std::string kVolumes = R"("volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"data"}}])";

TEST_CASE("VolumeRestrictions: only one pod uses a claim with ReadWriteOncePod") {
  struct Row {
    std::string mode, namespace_of_first, nodes;
  };
  for (const Row& row : {Row{"ReadWriteOncePod", "ns", ""}, Row{"ReadWriteOncePod", "other", "ab"},
                         Row{"ReadWriteOnce", "ns", "ab"}}) {
    CAPTURE(row.mode, row.namespace_of_first);
    Cluster cluster;
    cluster.set_node(node("a"));
    cluster.set_node(node("b"));
    add_claim(cluster, row.mode);
    const PodInfo second = pod("second", "{" + kVolumes + "}");
    CHECK(accepted_by(second, cluster) == "ab");
    api::core::v1::Pod first = pod_object("first", "{" + kVolumes + "}");
    first.metadata.namespace_ = row.namespace_of_first;
    place(cluster, pod_info(first), "a");
    CHECK(accepted_by(second, cluster) == row.nodes);
    cluster.remove_pod(row.namespace_of_first + "/first");
    CHECK(accepted_by(second, cluster) == "ab");
  }
}

TEST_CASE("plugins that read the same kind share one type and one watch") {
  std::map<std::string_view, const std::type_info*> types;
  for (const Plugin& plugin : plugins()) {
    for (const Kind& kind : plugin.kinds) {
      CAPTURE(plugin.name, kind.kind);
      const bool is_same = *types.try_emplace(kind.kind, kind.type).first->second == *kind.type;
      CHECK(is_same);
    }
  }
}

}  // namespace
}  // namespace coxswain::scheduler
