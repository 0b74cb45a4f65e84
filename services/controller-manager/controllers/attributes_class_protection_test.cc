#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a deleted VolumeAttributesClass stays while a claim or a volume names it") {
  TestCluster cluster;
  const std::string classes = "/apis/storage.k8s.io/v1/volumeattributesclasses",
                    claims = "/api/v1/namespaces/default/persistentvolumeclaims",
                    volumes = "/api/v1/persistentvolumes";
  const char* const merge = "application/merge-patch+json";
  cluster.api.json("POST", claims, 201,
                   R"({"metadata":{"name":"c"},"spec":{"volumeAttributesClassName":"wanted",)"
                   R"("accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1"}}}})");
  cluster.api.json("PATCH", claims + "/c/status", 200,
                   R"({"status":{"currentVolumeAttributesClassName":"current","modifyVolumeStatus":)"
                   R"({"targetVolumeAttributesClassName":"next","status":"Pending"}}})",
                   merge);
  cluster.api.json("POST", volumes, 201,
                   R"({"metadata":{"name":"v"},"spec":{"volumeAttributesClassName":"of-volume",)"
                   R"("capacity":{"storage":"1"},"accessModes":["ReadWriteOnce"],)"
                   R"("csi":{"driver":"disk","volumeHandle":"v"}}})");
  for (const std::string name : {"current", "next", "of-volume", "wanted", "without-user"}) {
    cluster.api.json("POST", classes, 201,
                     R"({"metadata":{"name":")" + name + R"("},"driverName":"disk","parameters":{"a":"b"}})");
    cluster.api.json("DELETE", classes + "/" + name, 200);
  }
  const auto names = [&] {
    std::string text;
    const json::Value list = cluster.api.json("GET", classes, 200);
    for (const json::Value& item : list.find("items")->as_array())
      text += item.get_string_path({"metadata", "name"}) + " ";
    return text;
  };
  const auto remove = [&](const std::string& path) {
    cluster.api.json("PATCH", path, 200, R"({"metadata":{"finalizers":null}})", merge);
    cluster.api.json("DELETE", path, 200);
  };
  cluster.run("attributes_class_protection");
  CHECK(eventually([&] { return names() == "current next of-volume wanted "; }));
  remove(volumes + "/v");
  CHECK(eventually([&] { return names() == "current next wanted "; }));
  remove(claims + "/c");
  CHECK(eventually([&] { return names().empty(); }));
}

TEST_CASE("a VolumeAttributesClass without the finalizer gets it, and keeps its other finalizers") {
  TestCluster cluster;
  const std::string classes = "/apis/storage.k8s.io/v1/volumeattributesclasses";
  cluster.api.json("POST", classes, 201,
                   R"({"metadata":{"name":"old"},"driverName":"disk","parameters":{"a":"b"}})");
  cluster.api.json("PATCH", classes + "/old", 200, R"({"metadata":{"finalizers":["a.io/b"]}})",
                   "application/merge-patch+json");
  cluster.run("attributes_class_protection");
  CHECK(eventually([&] {
    const std::string text =
        json::write(*cluster.api.json("GET", classes + "/old", 200).find_path({"metadata", "finalizers"}));
    return text.contains("kubernetes.io/vac-protection") && text.contains("a.io/b");
  }));
}

}  // namespace
}  // namespace coxswain::controllers
