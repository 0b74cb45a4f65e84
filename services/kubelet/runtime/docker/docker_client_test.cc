#include "services/kubelet/runtime/docker/docker_client.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <cstdio>
#include <thread>

#include "services/kubelet/runtime/docker/docker_runtime.h"
#include "services/kubelet/runtime/docker/fake_engine.h"
#include "services/kubelet/runtime/host/socket_limit.h"

using namespace coxswain;
using namespace coxswain::kubelet;

// Docker 29.0 refuses versions before 1.44.
TEST_CASE("an Engine is asked with the oldest version of its API that is new enough") {
  int oldest = 12;
  const FakeEngine engine([&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    int version = 0;
    if (std::sscanf(line.c_str(), "GET /v1.%d/", &version) != 1)
      return {200, R"({"MinAPIVersion":"1.)" + std::to_string(oldest) + "\"}"};
    if (version < oldest || version > oldest + 30) return {400, R"({"message":"client version is too old"})"};
    return {200, R"({"Asked":)" + std::to_string(version) + "}"};
  });
  const auto client = DockerClient::make(engine.path());
  REQUIRE(client.ok());
  // The last pair simulates a downgrade of the Engine.
  for (const auto& [next, asked] : {std::pair{12, 41}, {44, 44}, {50, 50}, {12, 41}}) {
    oldest = next;
    const auto called = client->call("GET", "/info");
    REQUIRE(called.ok());
    CHECK(called->get_int("Asked") == asked);
    std::string text;
    http::ClientRequest request;
    request.target = "/events";
    const auto take = [&](std::string_view bytes) {
      text += bytes;
      return true;
    };
    CHECK(client->stream(request, take).ok());
    CHECK(text == R"({"Asked":)" + std::to_string(asked) + "}");
  }
}

TEST_CASE(
    "an image with very many volumes is refused, because Docker makes each of them for each container") {
  int volumes = 100;
  const FakeEngine engine([&](const std::string&, const std::string&) {
    std::string all;
    for (int i = 0; i < volumes; ++i) all += (i == 0 ? "\"/v" : ",\"/v") + std::to_string(i) + "\":{}";
    return FakeEngine::Answer{200, R"({"Id":"sha256:1","Config":{"Volumes":{)" + all + "}}}"};
  });
  const auto runtime = make_docker_runtime(engine.path(), "owner");
  REQUIRE(runtime.ok());
  CHECK((*runtime)->find_image("app:1").ok());
  volumes = 101;
  const auto refused = (*runtime)->find_image("app:1");
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().message ==
        "image app:1 has 101 volumes, and this kubelet takes at most 100: use an image with fewer");
}

TEST_CASE("an image tells which variables and commands its containers inherit") {
  const FakeEngine engine([](const std::string&, const std::string&) {
    return FakeEngine::Answer{
        200, R"({"Id":"sha256:1","Config":{"Env":["A=1"],"Entrypoint":["sh"],"Cmd":["-c"]}})"};
  });
  const ImageInfo image = *make_docker_runtime(engine.path(), "owner").value()->find_image("app:1").value();
  CHECK(image.env == std::vector<std::string>{"A=1"});
  CHECK(image.command == std::vector<std::string>{"sh", "-c"});
}

// The Engine never gets the end of a very long request, so the call would time out.
TEST_CASE("a request with a very long path or header is not sent to the Engine") {
  const FakeEngine engine([](const std::string&, const std::string&) {
    return FakeEngine::Answer{200, "{}"};
  });
  const auto client = DockerClient::make(engine.path());
  REQUIRE(client.ok());
  for (const auto& [bytes, sent] : {std::pair<std::size_t, bool>{20'000, true}, {40'000, false}}) {
    CHECK(client->call("GET", "/" + std::string(bytes, 'x')).ok() == sent);
    http::ClientRequest request;
    request.target = "/images/create";
    request.headers = {{"X-Registry-Auth", std::string(bytes, 'x')}};
    CHECK(client->stream(request, [](std::string_view) { return true; }).ok() == sent);
  }
}

TEST_CASE("a container's size includes the settings that the Engine's list does not show") {
  std::string labels;
  const FakeEngine engine([&](const std::string& line, const std::string& body) -> FakeEngine::Answer {
    if (line.contains("/images/")) return {200, "{}"};
    if (line.starts_with("GET"))
      return {200, R"([{"Id":"a","Names":["/k8s_c_u_0"],"Labels":)" + labels + "}]"};
    labels = json::write(json::parse(body).value()["Labels"]);
    return {201, R"({"Id":"a"})"};
  });
  const auto runtime = make_docker_runtime(engine.path(), "owner");
  REQUIRE(runtime.ok());
  ContainerSpec spec;
  spec.pod_uid = "u";
  spec.groups.assign(10'000, "1000000");
  spec.env = {"A=" + std::string(100'000, 'x')};
  REQUIRE((*runtime)->create(spec).ok());
  const auto all = (*runtime)->list();
  REQUIRE(all.ok());
  REQUIRE(all->size() == 1);
  CHECK(all->front().listed_bytes > 200'000);
}

TEST_CASE("callers that wait for a list of images share the next one") {
  constexpr int kCallers = 20;
  std::atomic<int> called = 0, lists = 0, answered = 0;
  const FakeEngine engine([&](const std::string&, const std::string&) {
    while (called < kCallers) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    if (++lists == 1) std::this_thread::sleep_for(std::chrono::milliseconds(300));
    return FakeEngine::Answer{200, R"([{"Labels":{"Id":"x"},"Id":"sha256:1","RepoTags":["a:1"],"Size":7}])"};
  });
  const auto runtime = make_docker_runtime(engine.path(), "owner");
  REQUIRE(runtime.ok());
  {
    std::vector<std::jthread> callers;
    for (int i = 0; i < kCallers; ++i) {
      callers.emplace_back([&] {
        ++called;
        answered += (*runtime)->images().ok();
      });
    }
  }
  CHECK(answered == kCallers);
  const int shared = lists;
  CHECK(shared < kCallers / 2);
  const ImageInfo image = (*runtime)->images().value().at(0);
  CHECK(lists == shared + 1);  // a later caller never gets an old list
  CHECK((image.id == "sha256:1" && image.names == std::vector<std::string>{"a:1"} && image.size_bytes == 7));
}

TEST_CASE("a start is repeated only if runc could not read the table of mounts") {
  const bool mounts = GENERATE(true, false);
  int starts = 0;
  const FakeEngine engine([&](const std::string&, const std::string&) -> FakeEngine::Answer {
    if (++starts > 2) return {204, ""};
    return {400, mounts ? R"({"message":"runc create failed: bufio.Scanner: token too long"})"
                        : R"({"message":"no such file"})"};
  });
  CHECK(make_docker_runtime(engine.path(), "owner").value()->start("a").ok() == mounts);
  remove_socket_limit("a");  // on a machine that has run pods, start() has created a real cgroup
}

TEST_CASE("a stream without a time limit ends when the Engine stays silent") {
  std::atomic<bool> has_ended = false;
  const FakeEngine engine([&](const std::string&, const std::string&) -> FakeEngine::Answer {
    for (int i = 0; i < 3'000 && !has_ended; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return {200, "{}"};
  });
  const http::ClientRequest request{.target = "/images/create", .timeout_ms = 0, .silence_timeout_s = 1};
  const auto pulled =
      DockerClient::make(engine.path())->stream(request, [](std::string_view) { return true; });
  has_ended = true;
  REQUIRE_FALSE(pulled.ok());
  CHECK(pulled.error().code == ErrorCode::kDeadlineExceeded);
}
