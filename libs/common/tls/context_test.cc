#include "libs/common/tls/context.h"

#include <catch2/catch.hpp>
#include <unistd.h>

#include <filesystem>

#include "libs/common/base/clock.h"
#include "libs/common/pki/pki.h"

using namespace coxswain;

TEST_CASE("errors explain why certificate files cannot be used") {
  const std::string dir =
      std::filesystem::temp_directory_path() / ("coxswain-tls-" + std::to_string(::getpid()));
  std::filesystem::create_directories(dir);
  const std::int64_t now = system_clock().unix_ms();
  const auto ca = pki::ensure_ca(dir, now);
  REQUIRE(ca.ok());
  pki::CertificateRequest request;
  request.common_name = "me";
  const auto own = pki::ensure_certificate(dir, "own", *ca, request, now);
  const auto other = pki::ensure_certificate(dir, "other", *ca, request, now);
  REQUIRE(own.ok());
  REQUIRE(other.ok());
  const std::string missing = dir + "/missing";
  for (const auto role : {tls::Role::kServer, tls::Role::kClient, tls::Role::kMember}) {
    const auto context = tls::make_context(role);
    REQUIRE(context.ok());
    CHECK(tls::trust(context->get(), ca->certificate_path).ok());
    CHECK(tls::use_certificate(context->get(), own->certificate_path, own->key_path).ok());
    struct Row {
      Result<void> said;
      std::string names;
    };
    for (const Row& row : {Row{tls::trust(context->get(), missing), missing},
                           Row{tls::trust(context->get(), own->key_path), own->key_path},
                           Row{tls::use_certificate(context->get(), missing, own->key_path), missing},
                           Row{tls::use_certificate(context->get(), own->certificate_path, other->key_path),
                               other->key_path}}) {
      REQUIRE_FALSE(row.said.ok());
      INFO(row.said.error().message);
      CHECK(row.said.error().message.contains(row.names + ": "));
      CHECK(!row.said.error().message.contains("unknown error"));
    }
  }
  const auto context = tls::make_context(tls::Role::kClient);
  REQUIRE(context.ok());
  CHECK(tls::trust(context->get(), missing).error().message.ends_with("No such file or directory"));
  std::filesystem::remove_all(dir);
}
