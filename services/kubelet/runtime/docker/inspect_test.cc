#include "services/kubelet/runtime/docker/inspect.h"

#include <catch2/catch.hpp>

#include "services/kubelet/runtime/docker/fake_engine.h"

namespace coxswain::kubelet {
namespace {

TEST_CASE("only the command and the environment are removed from a description") {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {R"({"Args":["","a"],"Id":"1"})", R"({"Args":[],"Id":"1"})"},
      {R"({"Config":{"Env":["]\"[","\\"],"Cmd":null,"Entrypoint":[],"Tty":true}})",
       R"({"Config":{"Env":[],"Cmd":null,"Entrypoint":[],"Tty":true}})"},
      {R"({"Labels":{"Cmd":"\"Env\":[1]"},"MyArgs":["a"]})",
       R"({"Labels":{"Cmd":"\"Env\":[1]"},"MyArgs":["a"]})"},
  };
  for (const auto& [text, kept] : rows) {
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
      CommandRemover remover;
      remover.feed(text.substr(0, cut));
      remover.feed(text.substr(cut));
      REQUIRE(remover.text() == kept);
    }
  }
}

TEST_CASE("an inspection has the Engine's errors, and no command") {
  const FakeEngine engine([](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (line.contains("/gone/")) return {404, R"({"message":"no such container"})"};
    return {200, R"({"Id":"1","Args":["a"]})"};
  });
  const DockerClient client = DockerClient::make(engine.path()).value();
  CHECK(json::write(inspect_container(client, "1").value()) == R"({"Id":"1","Args":[]})");
  CHECK(inspect_container(client, "gone").error().code == ErrorCode::kNotFound);
}

}  // namespace
}  // namespace coxswain::kubelet
