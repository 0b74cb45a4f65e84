// Tests the records of pulls, also when they are damaged or a pull is interrupted.
#include <filesystem>
#include <string>

#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"
#include "services/kubelet/pods/test_image_registry.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("private images: access is denied during a pull and after an interrupted pull") {
  NodeWithRegistry node;
  node.docker.put("sha256:01", {"r.io/private:0", "r.io/private@sha256:" + std::string(64, '0')});
  node.docker.hangs = true;
  node.manager->set_pod(node.new_pod(kPrivateImage, "right"));
  REQUIRE(node.eventually([&] { return node.docker.hanging.load(); }));
  const auto check = [&] {
    CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
    CHECK(node.outcome("sha256:bb", "", "Never") == "ErrImageNeverPull");
    CHECK(node.outcome("r.io/private:0", "", "Never") == "Running");
  };
  check();
  const auto begun = node.records();
  REQUIRE(begun.size() == 1);
  node.restart();
  CHECK(node.records() == begun);  // the records look as if the kubelet had been killed
  check();
  REQUIRE(node.eventually([&] { return !std::filesystem::exists(begun[0]); }, 1'000));
  node.restart();
  check();
  node.docker.hangs = false;
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
}

TEST_CASE("private images: a record contains no credentials, and a damaged record grants no access") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  const auto records = node.records();
  REQUIRE(records.size() == 1);
  const std::string text = read_file(records[0]).value_or("");
  CHECK(text.find_first_not_of("0123456789abcdef\n") == std::string::npos);
  REQUIRE(write_file_atomic(records[0], GENERATE("", "\n\n", "damaged"), 0600).ok());
  CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
  CHECK(node.docker.pulls == 2);
}

TEST_CASE("private images: an interrupted pull does not restrict images that were already present") {
  NodeWithRegistry node;
  const std::string pinned = "r.io/private@sha256:" + std::string(64, '0');
  node.docker.put("sha256:01", {pinned});
  node.docker.hangs = true;
  node.manager->set_pod(node.new_pod(kPrivateImage, "right"));
  REQUIRE(node.eventually([&] { return node.docker.hanging.load(); }));
  CHECK(node.outcome(pinned, "", "Never") == "Running");
  const auto begun = node.records();
  REQUIRE(begun.size() == 1);
  node.restart();
  REQUIRE(node.eventually([&] { return !std::filesystem::exists(begun[0]); }, 1'000));
  CHECK(node.outcome(pinned, "", "Never") == "Running");
}
