#include "services/kubelet/runtime/docker/list_reader.h"

#include <catch2/catch.hpp>

#include <vector>

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

struct Seen {
  std::vector<json::Value> containers;
  std::vector<std::size_t> bytes;
  bool good = true;
};

Seen read(const std::string& text, std::size_t step) {
  Seen out;
  ListReader reader(kContainerMembers, [&](const json::Value& container, std::size_t bytes) {
    out.containers.push_back(container);
    out.bytes.push_back(bytes);
  });
  for (std::size_t at = 0; at < text.size() && out.good; at += step)
    out.good = reader.feed(std::string_view(text).substr(at, step));
  out.good = out.good && reader.complete();
  return out;
}

}  // namespace

TEST_CASE("the list of containers is read in pieces, and unused fields are dropped") {
  const std::string first =
      R"({"Id":"a","Names":["/k8s_c"],"Command":"sh -c 'echo \"}],\\\" ' {[","Created":7,)"
      R"("Ports":[{"PrivatePort":1}],"Labels":{"x":"a,\"b\"}","Id":"{"},"State":"running","Mounts":[]})";
  const std::string second = R"({"Command":"","Id":"b", "HostConfig":{"NetworkMode":"none"} })";
  const std::string text = " [" + first + ",\n" + second + "]\n";
  for (const std::size_t step : {std::size_t{1}, std::size_t{2}, std::size_t{7}, text.size()}) {
    INFO("pieces of " << step);
    const Seen seen = read(text, step);
    REQUIRE(seen.good);
    REQUIRE(seen.containers.size() == 2);
    CHECK(seen.containers[0] == *json::parse(R"({"Id":"a","Names":["/k8s_c"],"Created":7,)"
                                             R"("Labels":{"x":"a,\"b\"}","Id":"{"},"State":"running"})"));
    CHECK(seen.containers[1] == *json::parse(R"({"Id":"b"})"));
    CHECK(seen.bytes == std::vector<std::size_t>{first.size(), second.size()});
  }
}

TEST_CASE("an invalid or truncated list of containers is not taken for a short one") {
  CHECK(read("[]", 1).good);
  for (const char* text : {"", "[", "null", R"({"message":"no"})", R"([{"Id":"a"})", R"([{"Id":"a"}],)",
                           "[[]]", R"([{"Id":a}])"}) {
    INFO(text);
    CHECK_FALSE(read(text, 1).good);
  }
}
