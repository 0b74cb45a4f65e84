#include <string>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a deleted local volume gets the label by which its node finds it") {
  TestCluster cluster;
  const std::string volumes = "/api/v1/persistentvolumes";
  for (const std::string name : {"deleted", "kept", "unprotected"}) {
    cluster.api.json(
        "POST", volumes, 201,
        R"({"metadata":{"name":")" + name + R"(","finalizers":["coxswain.io/local-volume"]},"spec":{)" +
            R"("capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],)"
            R"("csi":{"driver":"local.coxswain.io","volumeHandle":"v"},"nodeAffinity":{"required":{)"
            R"("nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In",)"
            R"("values":["n1"]}]}]}}}})");
    if (name != "kept") cluster.api.json("DELETE", volumes + "/" + name, 200);
  }
  // This is the state in which an earlier release left such a volume.
  cluster.api.json("PATCH", volumes + "/unprotected", 200,
                   R"({"metadata":{"finalizers":["coxswain.io/local-volume"]}})",
                   "application/merge-patch+json");
  cluster.run("persistent_volume");
  CHECK(eventually([&] {
    const json::Value list =
        cluster.api.json("GET", volumes + "?labelSelector=coxswain.io%2Fdeleted-on-node%3Dn1", 200);
    std::string names;
    for (const json::Value& volume : list.find("items")->as_array())
      names += volume.get_string_path({"metadata", "name"}) + " ";
    return names == "deleted unprotected ";
  }));
}

}  // namespace
}  // namespace coxswain::controllers
