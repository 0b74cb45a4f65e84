#include "services/kubelet/node/referenced_objects.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <memory>
#include <utility>

#include "api/types/core_v1.h"
#include "libs/client/fake_transport.h"
#include "services/kubelet/core/pod_references.h"

using namespace coxswain;
using namespace coxswain::kubelet;
namespace v1 = api::core::v1;

namespace {

// An API with ConfigMaps in the namespace "a".
struct Api {
  Result<http::ClientResponse> operator()(const http::ClientRequest& request) {
    const std::string name = request.target.substr(request.target.rfind('/') + 1);
    ++asked[name];
    if (down) return make_error(ErrorCode::kUnavailable, "down");
    if (std::exchange(refuses_once, false) || (refuses && name.starts_with("refused")))
      return client::answer_of(403, R"({"code":403,"reason":"Forbidden"})");
    const auto version = versions.find(name);
    if (version == versions.end()) return client::answer_of(404, R"({"code":404,"reason":"NotFound"})");
    return client::answer_of(200, R"({"metadata":{"name":")" + name + R"(","resourceVersion":")" +
                                      std::to_string(version->second) + R"("},"data":{"k":")" +
                                      std::string(value_bytes, 'x') + "\"}}");
  }
  std::size_t value_bytes = 1;
  std::map<std::string, int> versions, asked;
  bool down = false, refuses_once = false, refuses = true;
};

struct Fixture {
  std::string version(const std::string& name) {
    const auto object = objects.get("a", name);
    return object ? object->metadata.resourceVersion : "none";
  }
  Api api;
  int changes = 0;
  ManualClock clock{1'000'000};
  std::shared_ptr<client::FakeTransport> transport =
      std::make_shared<client::FakeTransport>([this](const auto& request) { return api(request); });
  client::ApiClient client{transport, {}};
  ReferencedObjects<v1::ConfigMap> objects{client, [this](const std::string&) { ++changes; }, clock};
};

}  // namespace

TEST_CASE("referenced objects: a container gets the current version, or the last copy when the API is down") {
  Fixture f;
  f.api.versions = {{"one", 1}};
  CHECK(f.version("one") == "none");  // no pod names the object
  f.objects.add("a", {"one", "later"}, "pod");
  CHECK(f.version("one") == "1");
  CHECK(f.version("later") == "none");
  CHECK_FALSE(f.objects.is_unread("a", "later"));
  CHECK(f.version("one") == "1");
  CHECK(f.api.asked["one"] == 1);

  f.api.versions = {{"one", 2}, {"later", 1}};
  f.objects.add("a", {"one"}, "new pod");  // a new pod must not get a stale copy
  CHECK(f.version("one") == "2");
  f.clock.advance_ms(f.objects.kFreshMs);
  CHECK(f.version("later") == "1");
  CHECK(f.changes == 2);

  f.api.down = true;
  f.clock.advance_ms(f.objects.kFreshMs);
  CHECK(f.version("one") == "2");
  CHECK(f.version("later") == "1");
  CHECK(f.api.asked["later"] == 2);  // the previous request failed, so the API is not asked again

  f.objects.remove("pod");
  CHECK(f.version("later") == "none");
  CHECK(f.version("one") == "2");
  f.objects.remove("new pod");
  CHECK(f.version("one") == "none");
}

TEST_CASE("referenced objects: a pod that names thousands of objects does not delay other pods' updates") {
  Fixture f;
  std::vector<std::string> many;
  for (int i = 0; i < 25'000; ++i) many.push_back("absent" + std::to_string(i));
  f.api.versions = {{"one", 1}};
  f.objects.add("a", many, "greedy");
  CHECK(f.transport->requests().empty());
  f.objects.add("a", {"one"}, "pod");
  CHECK(f.version("one") == "1");
  f.api.versions["one"] = 2;
  f.clock.advance_ms(f.objects.kRefreshMs);
  f.objects.refresh();
  CHECK(f.changes == 1);
  CHECK(f.transport->requests().size() == 3);  // one request per pod
  f.objects.refresh();
  CHECK(f.transport->requests().size() == 4);  // the other pod's copy is still fresh
}

TEST_CASE("referenced objects: the total size of the copies is limited") {
  Fixture f;
  f.api.versions = {{"small", 1}};
  std::vector<std::string> large;
  for (int i = 0; i < 100; ++i) large.push_back("large" + std::to_string(i));
  for (const std::string& name : large) f.api.versions[name] = 1;
  f.objects.add("a", {"small"}, "pod");
  f.objects.add("a", large, "greedy");
  CHECK(f.version("small") == "1");

  f.api.value_bytes = 1 << 20;
  std::vector<std::weak_ptr<const v1::ConfigMap>> copies;
  for (const std::string& name : large) {
    const auto object = f.objects.get("a", name);
    REQUIRE(object);
    CHECK(object->data.at("k").size() == f.api.value_bytes);
    copies.push_back(object);
  }
  const auto kept = std::count_if(copies.begin(), copies.end(), [](const auto& c) { return !c.expired(); });
  CHECK(kept > 50);
  CHECK(kept < 64);
  CHECK(f.changes == 0);
  f.api.down = true;
  f.clock.advance_ms(f.objects.kRefreshMs);
  CHECK(f.version("small") == "1");  // the copy of the other pod has stayed

  f.objects.remove("greedy");
  CHECK(std::all_of(copies.begin(), copies.end(), [](const auto& c) { return c.expired(); }));
}

TEST_CASE("referenced objects: a refusal does not mean that the object is missing") {
  Fixture f;
  f.api.versions = {{"one", 1}};
  f.api.refuses_once = true;
  f.objects.add("a", {"one"}, "pod");
  CHECK(f.version("one") == "1");
  CHECK(f.api.asked["one"] == 2);
}

// The API would refuse such requests, and a refusal pauses the reads of the pod's other objects.
TEST_CASE("referenced objects: objects with invalid names are not requested") {
  v1::Pod pod;
  for (const char* name : {"", "a/b", "..", "UPPER", "good"}) {
    pod.spec.imagePullSecrets.emplace_back().name = name;
    pod.spec.volumes.emplace_back().configMap.emplace().name = name;
  }
  CHECK(references_of(pod).secrets == std::vector<std::string>{"good"});
  CHECK(references_of(pod).config_maps == std::vector<std::string>{"good"});
}

TEST_CASE("referenced objects: after a refusal, nothing is read for that pod for a while") {
  Fixture f;
  f.api.versions = {{"refused1", 1}, {"shared", 1}};
  f.objects.add("a", {"refused1", "refused2", "refused3", "shared"}, "refused pod");
  f.objects.add("a", {"shared"}, "pod");
  CHECK(f.version("refused1") == "none");
  CHECK(f.version("shared") == "1");
  const std::size_t requests = f.transport->requests().size();
  CHECK(requests == 3);
  for (const char* name : {"refused1", "refused2", "refused3"}) {
    CHECK(f.version(name) == "none");
    CHECK(f.objects.is_unread("a", name));
    f.objects.refresh();
  }
  CHECK(f.transport->requests().size() == requests);

  f.api.refuses = false;
  SECTION("a new pod does not wait for that") {
    f.objects.add("a", {"refused1"}, "new pod");
    CHECK(f.version("refused1") == "1");
  }
  SECTION("later, the pod is told that its object is there") {
    f.clock.advance_ms(60'000);
    f.objects.refresh();
    CHECK(f.changes == 1);
    CHECK(f.version("refused1") == "1");
  }
}
