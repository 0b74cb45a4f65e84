// Tests the rotation of data keys and of the master key.
#include <chrono>
#include <filesystem>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

TEST_CASE_METHOD(Sealing, "a rotation rewrites all values, and keeps old keys while old versions need them") {
  start();
  const store::Revision first = put("ns/a", "one");
  rotate();
  rotate();
  start();
  CHECK(key_number_of(stored("ns/a")) == 3);
  CHECK(reads("ns/a", "one"));
  CHECK(sealed->get(kSecrets + "ns/a", first).value()->value == secret_at(first, "one"));
  REQUIRE(sealed->compact(sealed->revision()).ok());
  rotate();
  CHECK(ring().keys.front().number == 3);
  CHECK(reads("ns/a", "one"));
}

// A watch resumes after the revision of its last event, and would miss other events of that revision.
TEST_CASE_METHOD(Sealing, "a rotation and a reset give each Secret a revision of its own") {
  start();
  const store::Revision before = put("ns/a", "one");
  put("ns/b", "two");
  rotate();
  for (const char* name : {"thief/a", "thief/b"}) put_raw(kSecrets + name, stored("ns/a"));
  REQUIRE(sealed->keeper().reset(false, {}).value() == 2);
  const store::WatchBatch batch = raw->watch(kSecrets, before).value()->poll(100).value();
  REQUIRE(batch.events.size() >= 7);
  for (std::size_t i = 1; i < batch.events.size(); ++i)
    CHECK(batch.events[i - 1]->revision < batch.events[i]->revision);
}

TEST_CASE_METHOD(Sealing, "when the api-server that rewrites is gone, the next one continues") {
  write("keys", key_line('a'));
  add_server("10.0.0.1:6443", {{id_of('a')}});
  add_server("10.0.0.2:6443", std::nullopt);
  start({.server = "10.0.0.2:6443"});
  put("ns/a", "one");
  REQUIRE(sealed->keeper().rotate({}).ok());
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  CHECK(key_number_of(stored("ns/a")) == 1);
  REQUIRE(
      raw->txn_wait({{}, {{Op::Type::kDelete, std::string(registry::kServerLeasePrefix) + "10.0.0.1:6443"}}})
          .ok());
  CHECK(soon([this] { return key_number_of(stored("ns/a")) == 2; }));
  CHECK(soon([this] { return raw->count(kReportPrefix) == 1; }));
}

TEST_CASE_METHOD(Sealing,
                 "a reset keeps all Secrets if the api-server still has the lost master key in memory") {
  write("keys", key_line('a'));
  start();
  put("ns/a", "one");
  std::filesystem::remove(dir + "/keys");
  CHECK(sealed->keeper().status().value().problem.contains("before you restart"));
  CHECK(sealed->keeper().reset(false, {}).value() == 0);
  start();
  CHECK(soon([this] { return key_number_of(stored("ns/a")) == 2; }));
  CHECK(reads("ns/a", "one"));
}

TEST_CASE_METHOD(Sealing, "a value that was sealed before a rotation is not stored after it") {
  start();
  put("ns/a", "one");
  borrowed->before_late = [this] { rotate(); };
  CHECK_FALSE(sealed->txn_wait(put_secret("ns/late", "late")).value().succeeded);
}

TEST_CASE_METHOD(Sealing, "the master key changes when all api-servers have the new one") {
  start({.server = "10.0.0.1:6443"});
  put("ns/a", "one");
  const std::string old_file = read_file(dir + "/keys").value(), old_id = ring().master;
  add_server("10.0.0.2:6443", {{old_id}});
  write("keys", key_line('n') + old_file);
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, "10.0.0.2:6443 does not have"));
  add_server("10.0.0.2:6443", {{id_of('n'), old_id}});
  write("keys", key_line('n'));
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, "is no longer in"));
  write("keys", key_line('n') + old_file);
  rotate();
  CHECK(ring().master == id_of('n'));
  write("keys", key_line('n'));
  start();
  CHECK(reads("ns/a", "one"));
}
