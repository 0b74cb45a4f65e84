#include "libs/client/renewing_client.h"

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/client/fake_transport.h"

namespace coxswain::client {
namespace {

TEST_CASE("the client picks up a rewritten kubeconfig, and ignores a broken one") {
  std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-client-XXXXXX").string();
  const std::filesystem::path dir = ::mkdtemp(pattern.data());
  const std::string path = dir / "admin.conf";
  const auto write = [&path](const std::string& text) { std::ofstream(path) << text; };
  write("first");
  std::atomic<int> made{0};
  const auto make = [&]() -> Result<std::shared_ptr<http::AsyncClient>> {
    ++made;
    std::string text;
    std::ifstream(path) >> text;
    if (text.empty()) return make_error(ErrorCode::kInvalidArgument, "half of it");
    return std::shared_ptr<http::AsyncClient>(
        std::make_shared<FakeTransport>([text](const auto&) { return answer_of(200, text); }));
  };
  const auto client = make_renewing_client(path, make).value();
  const auto who = [&] { return client->send({}).value().body; };
  const auto soon = [](const std::function<bool()>& done) {
    for (int i = 0; i < 6000 && !done(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return done();
  };
  CHECK(who() == "first");
  write("");
  CHECK(soon([&] { return who() == "first" && made > 1; }));
  write("second");
  CHECK(soon([&] { return who() == "second"; }));
  const int before = made;
  for (int i = 0; i < 100; ++i) CHECK(who() == "second");
  CHECK(made == before);
  std::filesystem::remove_all(dir);
}

}  // namespace
}  // namespace coxswain::client
