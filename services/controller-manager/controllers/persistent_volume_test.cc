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

TEST_CASE("a claim gets the volume that it names when that is created later") {
  TestCluster cluster;
  const std::string claims = "/api/v1/namespaces/default/persistentvolumeclaims";
  for (const std::string name : {"a", "b"})
    cluster.api.json("POST", claims, 201,
                     R"({"metadata":{"name":")" + name + R"("},"spec":{"volumeName":")" + name +
                         R"(","storageClassName":"","accessModes":["ReadWriteOnce"],)"
                         R"("resources":{"requests":{"storage":"1"}}}})");
  cluster.run("persistent_volume_claim");
  for (const std::string name : {"b", "a"}) {
    cluster.api.json("POST", "/api/v1/persistentvolumes", 201,
                     R"({"metadata":{"name":")" + name +
                         R"("},"spec":{"capacity":{"storage":"1"},)"
                         R"("accessModes":["ReadWriteOnce"],"hostPath":{"path":"/a"}}})");
    CHECK(eventually([&] {
      return cluster.api.json("GET", claims + "/" + name, 200).get_string_path({"status", "phase"}) ==
             "Bound";
    }));
  }
}

TEST_CASE("a reserved volume is free again when its claim takes another one") {
  TestCluster cluster;
  const std::string claims = "/api/v1/namespaces/default/persistentvolumeclaims";
  const json::Value claim = cluster.api.json("POST", claims, 201, R"({"metadata":{"name":"c"},
    "spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1"}}}})");
  cluster.api.json("POST", "/api/v1/persistentvolumes", 201,
                   R"({"metadata":{"name":"v",
    "annotations":{"pv.kubernetes.io/bound-by-controller":"yes"}},"spec":{
    "capacity":{"storage":"1"},"accessModes":["ReadWriteOnce"],"hostPath":{"path":"/a"},
    "claimRef":{"namespace":"default","name":"c","uid":")" +
                       claim.get_string_path({"metadata", "uid"}) + R"("}}})");
  cluster.run("persistent_volume");
  for (const char* phase : {"Bound", "Available"}) {
    CHECK(eventually([&] {
      return cluster.api.json("GET", "/api/v1/persistentvolumes/v", 200)
                 .get_string_path({"status", "phase"}) == phase;
    }));
    cluster.api.json("PATCH", claims + "/c", 200, R"({"spec":{"volumeName":"other"}})",
                     "application/merge-patch+json");
  }
}

TEST_CASE("a namespace gets no new volume on a node for which a hundred deleted ones wait") {
  TestCluster cluster;
  const std::string volumes = "/api/v1/persistentvolumes";
  for (int i = 0; i < 100; ++i) {
    const std::string name = "v" + std::to_string(i);
    cluster.api.json("POST", volumes, 201,
                     R"({"metadata":{"name":")" + name +
                         R"(","finalizers":["coxswain.io/local-volume"]},"spec":{)"
                         R"("capacity":{"storage":"1"},"accessModes":["ReadWriteOnce"],)"
                         R"("csi":{"driver":"local.coxswain.io","volumeHandle":"v"},)"
                         R"("nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[)"
                         R"({"key":"kubernetes.io/hostname","operator":"In","values":["slow"]}]}]}},)"
                         R"("claimRef":{"namespace":"default","name":"old","uid":"gone"}}})");
    cluster.api.json("DELETE", volumes + "/" + name, 200);
    cluster.api.json("PATCH", volumes + "/" + name, 200,
                     R"({"metadata":{"finalizers":["coxswain.io/local-volume"]}})",
                     "application/merge-patch+json");
  }
  for (const std::string node : {"slow", "other"})
    cluster.api.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":")" + node + R"("}})");
  cluster.api.json("POST", "/apis/storage.k8s.io/v1/storageclasses", 201,
                   R"({"metadata":{"name":"own"},"volumeBindingMode":"WaitForFirstConsumer",)"
                   R"("provisioner":"coxswain.io/local"})");
  const auto create_claim = [&](const std::string& ns, const std::string& node) {
    const std::string claims = "/api/v1/namespaces/" + ns + "/persistentvolumeclaims";
    cluster.api.json("POST", claims, 201,
                     R"({"metadata":{"name":")" + node +
                         R"(","annotations":{"volume.kubernetes.io/selected-node":")" + node +
                         R"("}},"spec":{"storageClassName":"own","accessModes":["ReadWriteOnce"],)"
                         R"("resources":{"requests":{"storage":"1"}}}})");
    return claims + "/" + node;
  };
  create_claim("default", "slow");
  const std::string bound[] = {create_claim("default", "other"), create_claim("kube-system", "slow")};
  cluster.run("persistent_volume_claim");
  for (const std::string& claim : bound)
    CHECK(eventually([&] {
      return cluster.api.json("GET", claim, 200).get_string_path({"status", "phase"}) == "Bound";
    }));
  CHECK(cluster.api.json("GET", volumes, 200).find("items")->as_array().size() == 102);
}

}  // namespace
}  // namespace coxswain::controllers
