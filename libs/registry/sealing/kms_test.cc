// Tests master keys that a KMS keeps.
#include <atomic>
#include <filesystem>
#include <string>

#include <catch2/catch.hpp>

#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

TEST_CASE("Secrets move from the key file to a KMS, to its next key, and back") {
  KmsPlugin plugin;
  Sealing s;
  s.start();
  s.put("a/b", "canary");
  for (const int version : {1, 2}) {
    plugin.version = version;
    plugin.restart(s);
    CHECK(s.reads("a/b", "canary"));
    s.rotate();
    CHECK(s.ring().master == "kms:" + std::to_string(version));
  }
  s.start();
  CHECK(fails_with(s.sealed->get(kSecrets + "a/b"), ErrorCode::kCorruption, "--kms-endpoint"));
  CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
  s.start({.kms_key_is_lost = true});
  CHECK(s.sealed->keeper().reset(/*dry_run=*/true, {}).value() == 1);
  plugin.restart(s, /*decrypt_only=*/true);
  s.rotate();
  s.start();
  CHECK(s.reads("a/b", "canary"));
}

TEST_CASE("a failing KMS loses no Secret") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  CHECK_FALSE(std::filesystem::exists(s.dir + "/keys"));
  for (std::atomic<bool>* fault : {&plugin.is_down, &plugin.has_wrong_key}) {
    *fault = true;
    CHECK_FALSE(s.sealed->keeper().rotate({}).ok());
    s.put("a/c", "a running server has the keys");
    plugin.restart(s);
    CHECK(fails_with(s.sealed->get(kSecrets + "a/b"), ErrorCode::kUnavailable, "KMS"));
    CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
    CHECK_FALSE(s.sealed->keeper().kms_problem().empty());
    *fault = false;
    CHECK(soon([&] { return s.reads("a/b", "canary"); }));
  }
}

TEST_CASE("a running server notices that its key in the KMS is gone, and can save the Secrets") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  plugin.version = plugin.oldest = 2;
  CHECK_THAT(s.sealed->keeper().status()->problem, Catch::Contains("could not read Secrets after a restart"));
  CHECK(s.sealed->keeper().reset(false, {}).value() == 0);
  plugin.restart(s);
  CHECK(s.reads("a/b", "canary"));
  // An api-server that has restarted too early must let the other api-servers rescue the Secrets, and must
  // not delete any Secret.
  plugin.version = plugin.oldest = 3;
  plugin.restart(s);
  CHECK(s.sealed->keeper().status()->masters.at(0) == "kms:3");
  CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
}

TEST_CASE("a running server notices that its key in the KMS was replaced under the same id") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s, false, {.server = "10.0.0.1:6443"});
  s.put("a/b", "canary");
  ++plugin.material;
  CHECK_THAT(s.sealed->keeper().status()->problem, Catch::Contains("could not read Secrets after a restart"));
  CHECK_FALSE(s.sealed->keeper().rotate({}).ok());
  s.add_server("10.0.0.2:6443", {{"kms:1"}});
  CHECK(fails_with(s.sealed->keeper().reset(false, {}), ErrorCode::kConflict, "check the plugins"));
  s.add_server("10.0.0.2:6443", {{"kms:1"}}, /*check_fails=*/true);
  CHECK(s.sealed->keeper().reset(false, {}).value() == 0);
  CHECK(s.sealed->keeper().status()->problem.empty());
  plugin.restart(s);
  CHECK(s.reads("a/b", "canary"));
}

TEST_CASE("a restarted server repairs a damaged ring of a KMS from its copy") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  s.sealed.reset();
  KeyRing damaged = s.ring();
  damaged.keys.back().wrapped.back() ^= 1;
  s.put_raw(std::string(kKeyRingKey), encode_key_ring(damaged));
  plugin.restart(s);
  CHECK(soon([&] { return s.reads("a/b", "canary"); }));
}
