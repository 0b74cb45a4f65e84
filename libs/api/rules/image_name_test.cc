#include "libs/api/rules/image_name.h"

#include <catch2/catch.hpp>

#include <string>

using namespace coxswain::api;

TEST_CASE("image references follow the distribution grammar") {
  const std::string digest = "@sha256:" + std::string(64, 'a');
  const std::string good[] = {"busybox",
                              "busybox:1.36",
                              "library/busybox",
                              "docker.io/library/busybox:latest",
                              "localhost/a",
                              "localhost:5000/a/b:v1",
                              "registry.example.com/a__b/c-d--e.f:T_a.g-1",
                              "127.0.0.1:5000/x",
                              "[2001:db8::1]:5000/x",
                              "a" + digest,
                              "a:1" + digest,
                              "a@sha384:" + std::string(96, 'a'),
                              "a@sha512:" + std::string(128, 'a'),
                              "a_b",
                              "Example.COM/a",
                              "coxswain/e2e:1",
                              std::string(63, 'a')};
  for (const std::string& name : good) {
    INFO(name);
    CHECK(image_name_problem(name) == nullptr);
  }
  const std::string bad[] = {"",
                             " ",
                             "No Such:Image",
                             "a b",
                             "a:",
                             ":a",
                             "a@",
                             "a@sha256:ab",
                             "a@sha256:" + std::string(63, 'a'),
                             "a@sha256:" + std::string(65, 'a'),
                             "a@sha256:" + std::string(64, 'A'),
                             "a@md5:" + std::string(32, 'a'),
                             "a/",
                             "/a",
                             "a//b",
                             "a..b",
                             "a___b",
                             "-a",
                             "a-",
                             "_a",
                             "a.:1",
                             "localhost:/a",
                             "localhost:x/a",
                             "ä",
                             "a:" + std::string(129, 't'),
                             "a?b",
                             "a/../b",
                             "x-.example.com/a",
                             "a:b:c",
                             std::string(256, 'a'),
                             std::string(64, 'a'),
                             "a@:" + std::string(64, 'a')};
  for (const std::string& name : bad) {
    INFO(name);
    CHECK(image_name_problem(name) != nullptr);
  }
  CHECK(std::string(image_name_problem("Busybox")) == "repository name must be lowercase");
  CHECK(std::string(image_name_problem("a/B")) == "repository name must be lowercase");
}

TEST_CASE("a name without a tag means the latest image, which is pulled every time") {
  const std::string digest = "@sha256:" + std::string(64, 'a');
  struct Row {
    std::string name, tagged, policy;
  };
  for (const Row& row :
       {Row{"a", "a:latest", "Always"}, Row{"a:latest", "a:latest", "Always"},
        Row{"a:1", "a:1", "IfNotPresent"}, Row{"r.io:5000/a", "r.io:5000/a:latest", "Always"},
        Row{"r.io:5000/a:1", "r.io:5000/a:1", "IfNotPresent"},
        Row{"a" + digest, "a" + digest, "IfNotPresent"},
        Row{"a:latest" + digest, "a:latest" + digest, "Always"},  // Kubernetes does the same
        Row{"No Image", "No Image:latest", "IfNotPresent"}}) {
    INFO(row.name);
    CHECK(tagged_image_name(row.name) == row.tagged);
    CHECK(default_pull_policy(row.name) == row.policy);
  }
}

TEST_CASE("different spellings of an image name are equivalent") {
  const std::string pause = "coxswain/pause:1";
  for (const char* name :
       {"coxswain/pause:1", "docker.io/coxswain/pause:1", "index.docker.io/coxswain/pause:1",
        "coxswain/pause:1@sha256:0123456789abcdef0123456789abcdef"}) {
    INFO(name);
    CHECK(same_image_name(name, pause));
  }
  for (const char* name : {"coxswain/pause", "coxswain/pause:2", "pause:1", "r.io/coxswain/pause:1",
                           "localhost/coxswain/pause:1", "docker.io:5000/coxswain/pause:1"}) {
    INFO(name);
    CHECK_FALSE(same_image_name(name, pause));
  }
  CHECK(same_image_name("busybox", "docker.io/library/busybox:latest"));
}

TEST_CASE("the repository of an image") {
  for (const char* name : {"busybox", "library/busybox:1", "index.docker.io/busybox:1@sha256:12"})
    CHECK(image_repository(name) == "docker.io/library/busybox");
  for (const char* name : {"r.io:5000/a", "r.io:5000/a:1", "r.io:5000/a@sha256:12"})
    CHECK(image_repository(name) == "r.io:5000/a");
}

TEST_CASE("the digest of an image is chosen by its repository") {
  const std::vector<std::string> names = {"a:1", "b@sha256:1", "r.io:5000/a@sha256:2"};
  CHECK(image_digest("r.io:5000/a:7", names) == "r.io:5000/a@sha256:2");
  CHECK(image_digest("r.io:5000/a@sha256:2", names) == "r.io:5000/a@sha256:2");
  CHECK(image_digest("b", names) == "b@sha256:1");
  CHECK(image_digest("b", {"r.io/a@sha256:2", "docker.io/library/b@sha256:1"}) ==
        "docker.io/library/b@sha256:1");
  CHECK(image_digest("c:1", names) == "b@sha256:1");
  CHECK(image_digest("a:1", {"a:1"}).empty());
}
