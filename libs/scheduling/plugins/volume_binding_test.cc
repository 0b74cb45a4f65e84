#include "libs/scheduling/test_objects.h"

namespace coxswain::scheduler {
namespace {

struct Storage {
  explicit Storage(const std::string& class_fields) {
    for (const char* name : {"a", "b", "c"}) cluster.set_node(labelled(name, {{"zone", name}}));
    set("StorageClass", "s", R"({"volumeBindingMode":"WaitForFirstConsumer",)" + class_fields + "}");
    for (const char* key : {"ns/one", "ns/two"})
      set("PersistentVolumeClaim", key,
          R"({"spec":{"storageClassName":"s","resources":{"requests":{"storage":"2"}}}})");
  }
  void set(std::string_view name, const std::string& key, const std::string& text) {
    for (const Kind& kind : plugin.kinds)
      if (kind.kind == name) cluster.set_object(*kind.type, key, kind.read(json::parse(text).value()));
  }
  void add_volume(const std::string& zone, const std::string& size) {
    set("PersistentVolume", zone + size,
        R"({"metadata":{"name":")" + zone + size +
            R"("},"spec":{"storageClassName":"s","capacity":{"storage":")" + size +
            R"("},"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[)"
            R"({"key":"zone","operator":"In","values":[")" +
            zone + R"("]}]}]}}}})");
  }
  static PodInfo user_of(const std::string& claim, const std::string& name = "other") {
    return pod(name,
               R"({"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":")" + claim + R"("}}]})");
  }
  AssumedPod assume(const std::string& claim) {
    PodInfo info = user_of(claim, claim);
    const Decision decision = decide(info, cluster, 0, 0);
    REQUIRE_FALSE(decision.node.empty());
    info.details.add_all(decision.reserved);
    cluster.assume(share(info), decision.node);
    return {*cluster.pod(info.key()), *cluster.node(decision.node), cluster};
  }
  std::string nodes_for(const std::string& claim) const { return accepted_by(user_of(claim), cluster); }

  const Plugin& plugin = *plugin_named("VolumeBinding");
  Cluster cluster;
};

TEST_CASE("VolumeBinding: a claim takes the smallest free volume that is large enough") {
  Storage storage(R"("provisioner":"kubernetes.io/no-provisioner")");
  storage.add_volume("a", "1");
  storage.add_volume("b", "3");
  storage.add_volume("b", "2");
  CHECK(storage.nodes_for("one") == "b");
  CHECK(storage.plugin.pre_bind(storage.assume("one")).write.value().path == "/api/v1/persistentvolumes/b2");
  CHECK(storage.plugin.pre_bind(storage.assume("two")).write.value().path == "/api/v1/persistentvolumes/b3");
  storage.add_volume("c", "2");
  CHECK(storage.nodes_for("one") == "b");
}

TEST_CASE("VolumeBinding: pods that share a new claim go to one of the allowed nodes") {
  Storage storage(R"("allowedTopologies":[{"matchLabelExpressions":[{"key":"zone","values":["b","c"]}]}])");
  const AssumedPod first = storage.assume("one");
  CHECK(storage.nodes_for("one") == first.node.name);
  CHECK(storage.nodes_for("two") == "bc");

  storage.add_volume("a", "2");
  storage.set("PersistentVolumeClaim", "ns/one",
              R"({"spec":{"volumeName":"a2"},"status":{"phase":"Bound"}})");
  CHECK(storage.plugin.pre_bind(first).try_again);
  storage.set("PersistentVolumeClaim", "ns/two", R"({"spec":{"storageClassName":"s","volumeName":"lost"}})");
  CHECK(storage.nodes_for("two").empty());
}

}  // namespace
}  // namespace coxswain::scheduler
