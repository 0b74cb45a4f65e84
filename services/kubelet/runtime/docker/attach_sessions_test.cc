#include "services/kubelet/runtime/docker/attach_sessions.h"

#include <catch2/catch.hpp>

#include <atomic>

#include "services/kubelet/runtime/docker/fake_engine.h"

namespace coxswain::kubelet {

TEST_CASE("an attach session ends if its container has ended just before it began") {
  std::atomic<bool> is_attached = false;
  const auto answer = [&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (!line.contains("/attach"))
      return {200, is_attached ? R"({"State":{"Status":"exited"}})" : R"({"State":{"Status":"running"}})"};
    is_attached = true;
    return {101, ""};
  };
  const FakeEngine engine(answer, FakeEngine::Serving::kAtOnce);
  struct WaitingClient : ProcessStreams {
    const Wanted& wanted() const override { return streams; }
    int fd() const override { return -1; }
    Input take() override { return {}; }
    bool gone() const override { return false; }
    bool give(Output, std::string_view) override { return true; }
    Wanted streams{.output = true};
  } client;
  const auto docker = DockerClient::make(engine.path());
  const Result<void> attached = AttachSessions(*docker).run("a", client, /*is_counted=*/false);
  CHECK(is_attached);
  REQUIRE_FALSE(attached.ok());
  CHECK(attached.error().code == ErrorCode::kConflict);
}

}  // namespace coxswain::kubelet
