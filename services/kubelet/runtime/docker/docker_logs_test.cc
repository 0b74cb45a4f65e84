#include "services/kubelet/runtime/docker/docker_logs.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <filesystem>
#include <fstream>

#include "libs/common/base/sleep.h"
#include "services/kubelet/runtime/docker/fake_engine.h"

namespace coxswain::kubelet {
namespace {

TEST_CASE("Docker's records become the text that the program has written") {
  const std::string log = R"({"log":"a\u003c\u0000 ","stream":"stdout","time":"1970-01-01T00:00:01.5Z"}
[]
{"log":7,"stream":"stdin"}
{"log":"line\n","stream":"stdout","time":"1970-01-01T00:00:01.123456789Z"}
{"log":"\n","stream":"stderr","time":"1970-01-01T00:00:02Z"}
{"log":"not whole)";
  const auto read = [&](const LogOptions& options) {
    return LogRecords(parse_docker_log_record, options).feed(log);
  };
  const std::string line = std::string("a<") + '\0' + " line\n";
  CHECK(read({}) == line + "\n");
  CHECK(read({.timestamps = true}) ==
        "1970-01-01T00:00:01.500000000Z " + line + "1970-01-01T00:00:02.000000000Z \n");
  CHECK(read({.since_unix_s = 2}) == "\n");
}

TEST_CASE("a follower gets each line once while Docker rotates its files") {
  std::string folder = std::filesystem::temp_directory_path() / "coxswain-log-XXXXXX";
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  const std::string path = folder + "/id-json.log";
  int lines = 0;
  const auto write = [&] {
    std::ofstream(path, std::ios::app) << R"({"stream":"stdout","log":")" << lines++ << "\"}\n";
  };
  const auto rotate = [&] {
    const auto name = [&](int age) { return age == 0 ? path : path + "." + std::to_string(age); };
    for (int age = kDockerLogFiles - 1; age > 0; --age)
      (void)std::rename(name(age - 1).c_str(), name(age).c_str());
  };
  // Each digit is the number of rotations between two polls by the reader. The last rotations delete the
  // reader's open file.
  std::string_view rotations = "10215";
  const auto runs = [&] {
    if (rotations.empty()) return false;
    write();
    for (char count = '0'; count < rotations.front(); ++count) {
      rotate();
      write();
    }
    rotations.remove_prefix(1);
    return true;
  };
  std::string read;
  const auto open_after = [&](std::int64_t id) { return open_docker_logs(path, id); };
  const auto take = [&](std::string_view bytes) { return !(read += bytes).empty(); };
  LogTurns turns;
  CHECK(read_log_files({parse_docker_log_record, open_after, runs, turns, "default"}, {.follow = true}, take,
                       {})
            .ok());
  CHECK(read == "012345678910111213");
  std::filesystem::remove_all(folder);
}

TEST_CASE("the Engine is asked for a log if the kubelet cannot see its folder") {
  const FakeEngine engine([](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (line.contains("/logs?")) return {200, "text"};
    return {200, R"({"LogPath":"/no/such/folder/id-json.log","Config":{"Tty":true}})"};
  });
  std::string read;
  const auto take = [&](std::string_view bytes) { return !(read += bytes).empty(); };
  const DockerClient client = DockerClient::make(engine.path()).value();
  CHECK(DockerLogs(client).read("id", {}, take, {}).ok());
  CHECK(read == "text");
}

TEST_CASE("the Engine searches only two logs for a start time at once") {
  std::atomic<int> searching = 0, most = 0, answered = 0;
  const auto answer = [&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (!line.contains("/logs?")) return {200, R"({"Config":{"Tty":true}})"};
    most = std::max<int>(most, ++searching);
    // The first search waits for the second, and then leaves time for a third search to start.
    for (int i = 0; i < 12'000 && most < 2; ++i) sleep_for_ms(5, {});
    sleep_for_ms(50, {});
    --searching;
    return {200, "line\n"};
  };
  const FakeEngine engine(answer, FakeEngine::Serving::kAtOnce);
  const DockerClient client = DockerClient::make(engine.path()).value();
  DockerLogs logs(client);
  const auto take = [&](std::string_view bytes) { return (answered += bytes == "line\n") > 0; };
  std::vector<std::jthread> readers;
  for (int i = 0; i < 8; ++i)
    readers.emplace_back([&] { (void)logs.read("id", {.since_unix_s = 1}, take, {}); });
  readers.clear();
  CHECK(answered == 8);
  CHECK(most == 2);
}

}  // namespace
}  // namespace coxswain::kubelet
