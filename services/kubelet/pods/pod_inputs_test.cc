// Tests how pod workers get images, pull secrets and the files of volumes.
#include <chrono>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("changed labels and annotations reach the downward API's volumes of a running pod") {
  Node node;
  auto pod = pod_from(R"({"volumes":[{"name":"v","downwardAPI":{"items":[
    {"path":"labels","fieldRef":{"fieldPath":"metadata.labels"}},
    {"path":"notes","fieldRef":{"fieldPath":"metadata.annotations"}}]}}],"containers":[)" +
                      container("c", kServe) + "]}");
  pod->metadata.labels = {{"a", "1"}};
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto text = [&](const std::string& file) {
    std::ifstream in(node.volumes->pod_dir("uid-1") + "/volumes/v/" + file);
    std::ostringstream out;
    out << in.rdbuf();
    return out.str();
  };
  CHECK(text("labels") == "a=\"1\"");
  auto labelled = std::make_shared<v1::Pod>(*pod);
  labelled->metadata.labels["b"] = "2";
  node.run(labelled);
  CHECK(node.eventually([&] { return text("labels") == "a=\"1\"\nb=\"2\""; }));
  auto annotated = std::make_shared<v1::Pod>(*labelled);
  annotated->metadata.annotations["n"] = "x";
  node.run(annotated);
  CHECK(node.eventually([&] { return text("notes") == "n=\"x\""; }));
}

TEST_CASE("images: absent, never, invalid, and one that appears in the registry") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "late:1";
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
  CHECK(node.status().state.waiting->message.contains("manifest unknown"));
  node.clock.advance_ms(5'000);
  REQUIRE(node.eventually([&] { return node.waiting() == "ImagePullBackOff"; }));
  CHECK(node.runtime.calls("pull").size() == 1);
  node.runtime.add_image("late:1", true);
  REQUIRE(node.eventually([&] { return node.ready(); }, 100));
  CHECK(node.runtime.calls("pull").size() == 2);
  for (const auto& [image, reason] :
       {std::pair{"never:1", "ErrImageNeverPull"}, std::pair{"Bad Name", "InvalidImageName"}}) {
    Node other;
    auto refused = pod_from(simple());
    refused->spec.containers[0].image = image;
    refused->spec.containers[0].imagePullPolicy = "Never";
    other.run(refused);
    CHECK(other.eventually([&] { return other.waiting() == reason; }));
    CHECK(other.runtime.calls("pull").empty());
  }
}

TEST_CASE("a repeated pull secret is read once per pull, and pull secrets have a total limit") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "absent:1";
  for (const char* name : {"a", "b", "c", "d"})
    node.cluster.secrets[name].data[".dockercfg"] = std::string(900'000, 'x');
  pod->spec.imagePullSecrets.resize(1'000);
  for (auto& ref : pod->spec.imagePullSecrets) ref.name = "a";
  SECTION("one Secret") {
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
    CHECK(node.cluster.secret_reads == 1);
  }
  SECTION("several") {
    for (const char* name : {"b", "c", "d"}) pod->spec.imagePullSecrets.emplace_back().name = name;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
    CHECK(node.cluster.secret_reads == 3);
    CHECK(node.cluster.all_events().contains("The imagePullSecret \"d\" and all later ones"));
  }
}

// A patch of 40 bytes is cheap, but reading and comparing the files of large ConfigMaps is expensive.
TEST_CASE("small changes do not make the kubelet read all files of a pod again and again") {
  using std::chrono::milliseconds;
  struct Row {
    const char* name;
    bool shown;  // a file of the pod shows its annotations
    milliseconds takes;
    bool objects;  // a ConfigMap of the namespace changes, and not the annotations
    bool read;     // whether the files are eventually read
  };
  const std::string map = R"({"name":"m","configMap":{"name":"m"}})";
  const std::string shown =
      R"(,{"name":"d","downwardAPI":{"items":[{"path":"a","fieldRef":{"fieldPath":"metadata.annotations"}}]}})";
  for (const Row& row : {Row{"no file shows them", false, milliseconds(0), false, false},
                         Row{"a file shows them", true, milliseconds(0), false, true},
                         Row{"expensive files that show them", true, milliseconds(60), false, true},
                         Row{"expensive files of a ConfigMap", false, milliseconds(60), true, true}}) {
    INFO(row.name);
    Node node;
    node.cluster.put_config_map("m", {{"key", "value"}});
    node.cluster.config_map_takes = row.takes;
    const auto began = std::chrono::steady_clock::now();
    node.run(pod_from(R"({"volumes":[)" + map + (row.shown ? shown : "") + R"(],"containers":[)" +
                      container("c", kServe) + "," + container("d", kServe) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.settle();
    const int before = node.cluster.config_map_reads;
    const auto read = [&] { return node.cluster.config_map_reads > before; };
    for (int i = 0; i < 20; ++i) {
      auto patched = std::make_shared<v1::Pod>(*node.pod);
      patched->metadata.annotations["a"] = std::to_string(i);
      if (row.objects) {
        node.manager->references_changed("default");
      } else {
        node.run(patched);
      }
      std::this_thread::sleep_for(milliseconds(10));
    }
    // The pod does not wait for its files.
    node.runtime.end_container(node.runtime.id_of("d"), 1);
    REQUIRE(node.eventually([&] { return node.status(1).restartCount == 1; }, 1000));
    const bool early = read();
    // The next read waits 50 times as long as the last one took.
    if (std::chrono::steady_clock::now() - began < 50 * row.takes) CHECK_FALSE(early);
    if (row.read)
      CHECK(node.eventually(read));
    else
      CHECK_FALSE(early);
  }
}
