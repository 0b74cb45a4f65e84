#include "services/kubelet/volumes/sub_path_sources.h"

#include <catch2/catch.hpp>

#include <fcntl.h>

#include <cstdlib>
#include <filesystem>

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the subPaths of a container share one limit for the length of their paths") {
  std::string folder = (std::filesystem::temp_directory_path() / "coxswain-sources-XXXXXX").string();
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  const std::string path = folder + "/" + std::string(60, 'a');
  std::filesystem::create_directory(path);
  const Descriptor volume(::open(folder.c_str(), O_PATH)), source(::open(path.c_str(), O_PATH));
  SubPathSources sources;
  const auto accepted = [&](const std::string& container) {
    int count = 0;
    while (count < 500 && sources.add({"uid", container}, volume, source).ok()) ++count;
    return count;
  };
  CHECK(accepted("first") == 500);
  CHECK(sources.too_long().empty());
  std::filesystem::rename(path, folder + "/" + std::string(250, ' '));  // a space counts four times
  CHECK(accepted("second") == 32);
  CHECK(sources.too_long() == std::vector<SubPathSources::Owner>{{"uid", "first"}});
  sources.forget_pod("uid");
  CHECK(sources.too_long().empty());
  std::filesystem::remove_all(folder);
}
