#include "services/kubelet/core/pull_secrets.h"

#include <ctime>
#include <catch2/catch.hpp>

#include "libs/common/base/test_time_limit.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::string config(const std::string& server, const std::string& user = "u") {
  return R"({"auths":{")" + server + R"(":{"username":")" + user + R"(","password":"p"}}})";
}

}  // namespace

TEST_CASE("a credential goes to its registry and to no other") {
  struct Row {
    const char* key;
    const char* image;
    bool matches;
  };
  const Row rows[] = {
      {"registry.example.com", "registry.example.com/a/b:1", true},
      {"registry.example.com", "registry.example.com:5000/a", false},
      {"registry.example.com:5000", "registry.example.com:5000/a", true},
      {"https://registry.example.com/v2/", "registry.example.com/a", true},
      {"https://r.io/v2/team", "r.io/team/app", true},
      {"*a*b*.io", "xaxxb.io/app", true},
      {"*a*b.io", "abx.io/app", false},
      {"example.com", "registry.example.com/a", false},
      {"registry.example.com", "registry.example.com.evil.org/a", false},
      {"*.example.com", "registry.example.com/a", true},
      {"*.example.com", "a.b.example.com/a", false},
      {"reg?stry.example.com", "registry.example.com/a", true},
      {"registry.example.com/team", "registry.example.com/team/app:1", true},
      {"registry.example.com/team", "registry.example.com/team:1", true},
      {"registry.example.com/team", "registry.example.com/teammate/app", false},
      {"127.0.0.1:5000", "127.0.0.1:5000/a@sha256:0123", true},
      {"https://index.docker.io/v1/", "busybox", true},
      {"docker.io", "library/busybox:1", true},
      {"index.docker.io", "docker.io/me/app", true},
      {"docker.io", "Myhost/app", false},
      {"Myhost", "Myhost/app", true},
      {"docker.io/library", "busybox", true},
      {"mydocker.io", "busybox", false},
      {"localhost:5000", "localhost:5000/a", true},
  };
  for (const Row& row : rows) {
    INFO(row.key << " for " << row.image);
    CHECK(credentials_for(row.image, {config(row.key)}).size() == (row.matches ? 1 : 0));
  }
}

TEST_CASE("all pull secret formats are read, the longest key wins, and damaged secrets are skipped") {
  const std::string image = "r.example.com/team/app";
  const auto found =
      credentials_for(image, {"not json", "[]", R"({"auths":7})", config("r.example.com", "wide"),
                              R"({"r.example.com/team":{"username":"x","auth":"bmFycm93OmE6Yg=="}})"});
  REQUIRE(found.size() == 2);
  CHECK(found[0].user == "narrow");
  CHECK(found[0].password == "a:b");
  CHECK(found[1].user == "wide");
}

TEST_CASE("a credential that does not fit into a header is skipped") {
  CHECK(credentials_for("r.example.com/a", {config("r.example.com", std::string(60'000, 'u'))}).size() == 1);
  CHECK(credentials_for("r.example.com/a", {config("r.example.com", std::string(70'000, 'u'))}).empty());
}

TEST_CASE("wildcards cannot make matching expensive") {
  const std::string hostile = config("**" + std::string(50, '?') + "x.a");
  const std::clock_t before = std::clock();
  for (const std::size_t length : {63U, 248U})
    CHECK(credentials_for(std::string(length, 'a') + ".a/x", std::vector<std::string_view>(8'000, hostile))
              .empty());
  CHECK(std::clock() - before < processor_time_limit(4));
}
