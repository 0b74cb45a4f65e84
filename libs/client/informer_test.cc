// The informer against a scripted server: paging, resume, bookmarks, 410, restarts.
#include "libs/client/informer.h"

#include <catch2/catch.hpp>

#include "api/types/core_v1.h"
#include "libs/client/api_client.h"
#include "libs/client/fake_transport.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"

namespace coxswain::client {
namespace {

using api::core::v1::Pod;

std::string pod_json(const std::string& name, int version, const std::string& node = "") {
  return R"({"metadata":{"namespace":"ns","name":")" + name + R"(","resourceVersion":")" +
         std::to_string(version) + R"("},"spec":{"nodeName":")" + node + R"("}})";
}
std::string event(const std::string& type, const std::string& object) {
  return R"({"type":")" + type + R"(","object":)" + object + "}\n";
}
std::string list_json(int version, const std::vector<std::string>& items) {
  return R"({"metadata":{"resourceVersion":")" + std::to_string(version) + R"("},"items":[)" +
         join(items, ",") + "]}";
}

std::vector<std::string> node_of(const Pod& pod) { return {pod.spec.nodeName}; }
std::vector<std::string> name_of(const Pod& pod) { return {pod.metadata.name}; }

TEST_CASE("informer handles paging, broken watches, expired versions and server restarts") {
  std::atomic<int> lists{0}, watches{0};
  // The resourceVersions of the watch requests. Only the informer thread writes them.
  std::vector<std::string> seen_versions;
  auto transport = std::make_shared<FakeTransport>(
      [&](const http::ClientRequest&) -> Result<http::ClientResponse> {
        switch (lists++) {
          case 0:
            return make_error(ErrorCode::kUnavailable, "not up yet");
          case 1:
            return answer_of(200, list_json(10, {pod_json("a", 3, "n1"), pod_json("b", 4, "n2")}));
          default:
            return answer_of(200, list_json(30, {pod_json("a", 12, "n2"), pod_json("d", 25)}));
        }
      },
      [&](const http::ClientRequest& r, const http::Client::OnData& data,
          std::stop_token stop) -> Result<http::ClientResponse> {
        const auto at = r.target.find("resourceVersion=") + 16;
        seen_versions.push_back(r.target.substr(at, r.target.find('&', at) - at));
        switch (watches++) {
          case 0: {
            const std::string text =
                event("ADDED", pod_json("c", 11)) + event("MODIFIED", pod_json("a", 12, "n2"));
            for (char c : text) data({&c, 1});  // delivers the stream byte by byte
            return make_error(ErrorCode::kUnavailable, "connection reset");
          }
          case 1:
            data(event("BOOKMARK", R"({"metadata":{"resourceVersion":"20"}})"));
            return http::ClientResponse{200, {}, ""};
          case 2:
            data(event("ERROR", R"({"code":410,"reason":"Expired","message":"too old"})"));
            return http::ClientResponse{200, {}, ""};
          case 3:
            data(event("DELETED", pod_json("d", 31)));
            [[fallthrough]];
          default: {
            while (!stop.stop_requested()) sleep_for_ms(2, stop);
            return make_error(ErrorCode::kCancelled, "stopped");
          }
        }
      });
  ApiClient client(transport, {});
  std::mutex mutex;
  std::vector<std::string> changes;
  Informer<Pod> informer(client, {.backoff_min_ms = 2, .backoff_max_ms = 4});
  // This creates the index, which must then track all later changes.
  REQUIRE(informer.lister().by_index(node_of, "n2").empty());
  informer.add_handler([&](const Change<Pod>& c) {
    std::lock_guard lock(mutex);
    changes.push_back(std::string(1, "+~-"[static_cast<int>(c.type)]) + c.object->metadata.name +
                      (c.old_object ? c.old_object->spec.nodeName : ""));
  });
  informer.start();
  for (int i = 0; i < 20'000 && informer.lister().size() != 1; ++i) sleep_for_ms(2, {});
  for (int i = 0; i < 20'000 && watches < 4; ++i) sleep_for_ms(2, {});
  for (int i = 0; i < 20'000; ++i) {
    {
      std::lock_guard lock(mutex);
      if (!changes.empty() && changes.back() == "-d") break;
    }
    sleep_for_ms(2, {});
  }
  REQUIRE(informer.synced());
  REQUIRE(informer.lister().get("ns", "a")->spec.nodeName == "n2");
  REQUIRE(informer.lister().by_index(node_of, "n2").size() == 1);
  REQUIRE(informer.lister().by_index(node_of, "n1").empty());
  REQUIRE(informer.lister().list("ns").size() == 1);
  // This index is built from the objects that are already cached.
  REQUIRE(informer.lister().by_index(name_of, "a").size() == 1);
  informer.stop();
  REQUIRE(seen_versions == std::vector<std::string>{"10", "12", "20", "30"});
  // "a" was unchanged by the relist: no event. "b" and "c" vanished during the gap.
  std::sort(changes.begin() + 4, changes.end());
  REQUIRE(changes == std::vector<std::string>{"+a", "+b", "+c", "~an1", "+d", "-b", "-c", "-d"});
}

TEST_CASE("informer lists again when the store is behind the last seen revision") {
  // The store was restored: it is at revision 10 and may never reach 500.
  std::atomic<int> lists{0}, watches{0};
  auto transport = std::make_shared<FakeTransport>(
      [&](const http::ClientRequest&) {
        return lists++ == 0 ? answer_of(200, list_json(500, {pod_json("lost", 400)}))
                            : answer_of(200, list_json(10, {pod_json("restored", 4)}));
      },
      [&](const http::ClientRequest& r, const http::Client::OnData&,
          std::stop_token stop) -> Result<http::ClientResponse> {
        ++watches;
        if (r.target.contains("resourceVersion=500"))
          return answer_of(
              504, R"({"reason":"Timeout","details":{"causes":[{"reason":"ResourceVersionTooLarge"}]}})");
        while (!stop.stop_requested()) sleep_for_ms(2, stop);
        return make_error(ErrorCode::kCancelled, "stopped");
      });
  ApiClient client(transport, {});
  Informer<Pod> informer(client, {.backoff_min_ms = 2, .backoff_max_ms = 4});
  informer.start();
  for (int i = 0; i < 20'000 && informer.lister().get("ns", "restored") == nullptr; ++i) sleep_for_ms(2, {});
  for (int i = 0; i < 20'000 && informer.lister().get("ns", "lost") != nullptr; ++i) sleep_for_ms(2, {});
  CHECK(informer.lister().get("ns", "restored") != nullptr);
  CHECK(informer.lister().get("ns", "lost") == nullptr);
  informer.stop();
}

TEST_CASE("informer: the back-off starts over after progress and never exceeds its cap") {
  // Every list works and every watch breaks: each failure follows progress, so the back-off never grows.
  std::atomic<int> watches{0};
  auto transport = std::make_shared<FakeTransport>(
      [&](const http::ClientRequest&) { return answer_of(200, list_json(10, {})); },
      [&](const http::ClientRequest&, const http::Client::OnData& data,
          std::stop_token) -> Result<http::ClientResponse> {
        ++watches;
        data(event("BOOKMARK", R"({"metadata":{"resourceVersion":"20"}})"));
        return make_error(ErrorCode::kUnavailable, "connection reset");
      });
  ApiClient client(transport, {});
  Informer<Pod> informer(client, {.backoff_min_ms = 2, .backoff_max_ms = 1'000'000});
  informer.start();
  // Doubling would be at 2 s after ten failures and at 1000 s after twenty.
  for (int i = 0; i < 20'000 && watches < 25; ++i) sleep_for_ms(2, {});
  informer.stop();
  CHECK(watches >= 25);
  CHECK(ReflectorOptions().backoff_max_ms <= 5'000);
}

TEST_CASE("informers of one kind with different selectors do not affect each other") {
  // The server has two pods, and the selector matches one of them.
  auto transport = std::make_shared<FakeTransport>(
      [&](const http::ClientRequest& r) {
        const bool some = r.target.contains("fieldSelector=");
        return answer_of(200, list_json(10, some ? std::vector{pod_json("a", 3)}
                                                 : std::vector{pod_json("a", 3), pod_json("b", 4)}));
      },
      [](const http::ClientRequest&, const http::Client::OnData&,
         std::stop_token stop) -> Result<http::ClientResponse> {
        while (!stop.stop_requested()) sleep_for_ms(2, stop);
        return make_error(ErrorCode::kCancelled, "stopped");
      });
  ApiClient client(transport, {});
  InformerSet informers(client);
  auto& some = informers.get<Pod>({.field_selector = "metadata.name=a"});
  auto& all = informers.get<Pod>();
  CHECK(&informers.get<Pod>({.field_selector = "metadata.name=a"}) == &some);
  CHECK(&informers.get<Pod>() == &all);
  informers.start();
  REQUIRE(informers.wait_for_sync({}));
  CHECK(some.lister().size() == 1);
  CHECK(all.lister().size() == 2);
  informers.stop();
}

}  // namespace
}  // namespace coxswain::client
