#include "services/kubelet/node/claims.h"

#include <catch2/catch.hpp>

#include <filesystem>

#include "libs/client/fake_transport.h"

namespace coxswain::kubelet {
namespace {

namespace fs = std::filesystem;

std::string deleted_volume(const std::string& name,
                           const std::string& finalizer = "coxswain.io/local-volume") {
  return R"({"metadata":{"name":")" + name + R"(","uid":"u","finalizers":[")" + finalizer + R"("],
      "deletionTimestamp":"2027-01-01T00:00:00Z"},
      "spec":{"persistentVolumeReclaimPolicy":"Delete","csi":{"driver":"local.coxswain.io","volumeHandle":")" +
         name +
         R"("},"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[
      {"key":"kubernetes.io/hostname","operator":"In","values":["n"]}]}]}}}})";
}

TEST_CASE("the files of a deleted volume do not wait for the other volumes of their node") {
  std::string root = (fs::temp_directory_path() / "coxswain-claims-XXXXXX").string();
  REQUIRE(::mkdtemp(root.data()) != nullptr);
  const fs::path folders = root + "/local-volumes";
  for (int i = 100; i < 200; ++i) fs::create_directories(folders / ("used-" + std::to_string(i)));
  for (const char* name : {"with-label", "without-label"}) fs::create_directories(folders / name);
  const auto transport = std::make_shared<client::FakeTransport>([](const http::ClientRequest& request) {
    const std::string name = request.target.substr(request.target.rfind('/') + 1);
    if (name.contains("labelSelector"))
      return client::answer_of(200, R"({"metadata":{},"items":[)" + deleted_volume("with-label") + "," +
                                        deleted_volume("finished", "example.com/backup") + "]}");
    return client::answer_of(200, name.starts_with("with") ? deleted_volume(name) : "{}");
  });
  client::ApiClient client(transport, {});
  VolumeManager manager(root);
  LocalVolumes volumes(client, manager, "n");
  volumes.run_round({});
  CHECK_FALSE(fs::exists(folders / "with-label"));
  CHECK(transport->requests().size() < 10);
  for (const http::ClientRequest& request : transport->requests())
    CHECK_FALSE(request.target.contains("finished"));
  for (int round = 0; round < 20; ++round) volumes.run_round({});
  CHECK_FALSE(fs::exists(folders / "without-label"));
  CHECK(manager.local_volumes().size() == 100);
  fs::remove_all(root);
}

}  // namespace
}  // namespace coxswain::kubelet
