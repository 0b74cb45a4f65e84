#include "libs/common/pki/pki.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>
#include <filesystem>
#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"

using namespace coxswain;

namespace {

constexpr std::int64_t kNowMs = 1'790'000'000'000;
constexpr std::int64_t kDayMs = 24LL * 3600 * 1000;

struct TempDir {
  TempDir() {
    std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-pki-XXXXXX").string();
    path = mkdtemp(pattern.data());
  }
  ~TempDir() { std::filesystem::remove_all(path); }
  std::string path;
};

pki::CertificateRequest server_request() {
  pki::CertificateRequest request;
  request.common_name = "kube-apiserver";
  request.dns_names = {"localhost", "kubernetes.default.svc"};
  request.ip_addresses = {"127.0.0.1", "10.96.0.1"};
  request.server = true;
  return request;
}

X509* read_certificate(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "r");
  REQUIRE(file != nullptr);
  X509* certificate = PEM_read_X509(file, nullptr, nullptr, nullptr);
  std::fclose(file);
  REQUIRE(certificate != nullptr);
  return certificate;
}

// Verifies like `openssl verify -purpose` at a given time. Returns X509_V_OK or the error code.
int verify(const std::string& ca_path, const std::string& path, int purpose, std::int64_t at_unix_ms) {
  X509* ca = read_certificate(ca_path);
  X509* certificate = read_certificate(path);
  X509_STORE* store = X509_STORE_new();
  X509_STORE_add_cert(store, ca);
  X509_STORE_CTX* context = X509_STORE_CTX_new();
  X509_STORE_CTX_init(context, store, certificate, nullptr);
  X509_STORE_CTX_set_purpose(context, purpose);
  X509_STORE_CTX_set_time(context, 0, static_cast<std::time_t>(at_unix_ms / 1000));
  X509_verify_cert(context);
  const int result = X509_STORE_CTX_get_error(context);
  X509_STORE_CTX_free(context);
  X509_STORE_free(store);
  X509_free(certificate);
  X509_free(ca);
  return result;
}

}  // namespace

TEST_CASE("OpenSSL verifies the chain, purpose, validity period and names") {
  TempDir dir, other_dir;
  const auto ca = pki::ensure_ca(dir.path, kNowMs);
  const auto other = pki::ensure_ca(other_dir.path, kNowMs);
  const auto server = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
  pki::CertificateRequest admin;
  admin.common_name = "kubernetes-admin";
  admin.organizations = {"system:masters"};
  admin.client = true;
  const auto client = pki::ensure_certificate(dir.path, "admin", *ca, admin, kNowMs);
  struct Row {
    std::string ca;
    std::string certificate;
    int purpose;
    std::int64_t days;
    int expected;
  };
  const Row rows[] = {
      {ca->certificate_path, server->certificate_path, X509_PURPOSE_SSL_SERVER, 0, X509_V_OK},
      {ca->certificate_path, client->certificate_path, X509_PURPOSE_SSL_CLIENT, 0, X509_V_OK},
      {ca->certificate_path, server->certificate_path, X509_PURPOSE_SSL_SERVER, 364, X509_V_OK},
      {ca->certificate_path, server->certificate_path, X509_PURPOSE_SSL_SERVER, 366,
       X509_V_ERR_CERT_HAS_EXPIRED},
      // The clock was more than a year ahead when the certificate was issued, and has since been corrected.
      {ca->certificate_path, server->certificate_path, X509_PURPOSE_SSL_SERVER, -400, X509_V_OK},
      {ca->certificate_path, server->certificate_path, X509_PURPOSE_SSL_CLIENT, 0,
       X509_V_ERR_INVALID_PURPOSE},
      {ca->certificate_path, client->certificate_path, X509_PURPOSE_SSL_SERVER, 0,
       X509_V_ERR_INVALID_PURPOSE},
      {other->certificate_path, client->certificate_path, X509_PURPOSE_SSL_CLIENT, 0,
       X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY},
  };
  for (const Row& row : rows) {
    INFO(row.certificate << " purpose " << row.purpose << " day " << row.days);
    CHECK(verify(row.ca, row.certificate, row.purpose, kNowMs + row.days * kDayMs) == row.expected);
  }
  X509* certificate = read_certificate(server->certificate_path);
  CHECK(X509_check_ip_asc(certificate, "10.96.0.1", 0) == 1);
  CHECK(X509_check_ip_asc(certificate, "10.96.0.2", 0) == 0);
  CHECK(X509_check_host(certificate, "kubernetes.default.svc", 0, 0, nullptr) == 1);
  CHECK(X509_check_host(certificate, "example.org", 0, 0, nullptr) == 0);
  X509_free(certificate);
}

TEST_CASE("a machine whose clock says 1970 has valid certificates before and after the clock is set") {
  TempDir dir;
  const auto ca = pki::ensure_ca(dir.path, 0);
  REQUIRE(ca.ok());
  const std::int64_t right_ms = 1'770'000'000'000;
  for (const std::int64_t now_ms : {std::int64_t{0}, right_ms}) {  // the certificate of the server is renewed
    const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), now_ms);
    REQUIRE(made.ok());
    CHECK(verify(ca->certificate_path, made->certificate_path, X509_PURPOSE_SSL_SERVER, now_ms) == X509_V_OK);
  }
}

TEST_CASE("an interrupted certificate setup is completed at the next start") {
  TempDir dir;
  auto ca = pki::ensure_ca(dir.path, kNowMs);
  SECTION("the CA's key without its certificate") {
    std::filesystem::remove(ca->certificate_path);
    ca = pki::ensure_ca(dir.path, kNowMs);
  }
  SECTION("a leaf's key without its certificate, and a half-written temporary file") {
    const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
    std::filesystem::remove(made->certificate_path);
    REQUIRE(write_file_atomic(made->certificate_path + ".tmp", "half", 0644).ok());
  }
  SECTION("a leaf whose bytes were lost") {
    const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
    REQUIRE(write_file_atomic(made->certificate_path, "", 0644).ok());
    REQUIRE(write_file_atomic(made->key_path, "", 0600).ok());
  }
  REQUIRE(ca.ok());
  const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
  REQUIRE(made.ok());
  CHECK(verify(ca->certificate_path, made->certificate_path, X509_PURPOSE_SSL_SERVER, kNowMs) == X509_V_OK);
}

TEST_CASE("certificates are made once and kept") {
  TempDir dir;
  const auto ca = pki::ensure_ca(dir.path, kNowMs);
  REQUIRE(ca.ok());
  const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
  REQUIRE(made.ok());
  const std::string first = *read_file(made->certificate_path);
  REQUIRE(pki::ensure_ca(dir.path, kNowMs).ok());
  REQUIRE(pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs + kDayMs).ok());
  CHECK(*read_file(made->certificate_path) == first);
  struct stat info {};
  REQUIRE(stat(made->key_path.c_str(), &info) == 0);
  CHECK((info.st_mode & 0777) == 0600);
}

TEST_CASE("a certificate is reissued when necessary") {
  TempDir dir;
  const auto ca = pki::ensure_ca(dir.path, kNowMs);
  const auto made = pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs);
  const std::string first = *read_file(made->certificate_path);

  SECTION("close to its end") {
    REQUIRE(
        pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs + 340 * kDayMs).ok());
  }
  SECTION("other names") {
    auto request = server_request();
    request.ip_addresses.push_back("192.0.2.1");
    REQUIRE(pki::ensure_certificate(dir.path, "apiserver", *ca, request, kNowMs).ok());
  }
  SECTION("a damaged file") {
    REQUIRE(write_file_atomic(made->certificate_path, "junk", 0644).ok());
    REQUIRE(pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs).ok());
  }
  SECTION("a lost key") {
    std::filesystem::remove(made->key_path);
    REQUIRE(pki::ensure_certificate(dir.path, "apiserver", *ca, server_request(), kNowMs).ok());
  }
  CHECK(*read_file(made->certificate_path) != first);
  CHECK(read_file(made->certificate_path)->contains("BEGIN CERTIFICATE"));
}

TEST_CASE("special characters in a name cannot inject another name") {
  TempDir dir;
  const auto ca = pki::ensure_ca(dir.path, kNowMs);
  const auto issue = [&](const std::string& dns, const std::string& ip) {
    pki::CertificateRequest request;
    request.common_name = "system:node:a";
    request.dns_names = {dns};
    request.ip_addresses = {ip};
    request.server = true;
    return pki::ensure_certificate(dir.path, "node", *ca, request, kNowMs);
  };
  for (const char* dns :
       {"a,DNS:kubernetes.default.svc", "a, DNS:b", "", "a b", "a\nb", "email:copy", "dir/name"}) {
    CAPTURE(dns);
    const auto made = issue(dns, "192.0.2.7");
    REQUIRE_FALSE(made.ok());
    CHECK(made.error().code == ErrorCode::kInvalidArgument);
  }
  for (const char* ip : {"192.0.2.7,DNS:b", "192.0.2", "host", ""}) {
    CAPTURE(ip);
    CHECK_FALSE(issue("a", ip).ok());
  }
  const auto made = issue("node-7.example", "2001:db8::7");
  REQUIRE(made.ok());
  X509* certificate = read_certificate(made->certificate_path);
  CHECK(X509_check_host(certificate, "node-7.example", 0, 0, nullptr) == 1);
  CHECK(X509_check_host(certificate, "kubernetes.default.svc", 0, 0, nullptr) == 0);
  CHECK(X509_check_ip_asc(certificate, "2001:db8::7", 0) == 1);
  X509_free(certificate);
  CHECK(pki::certificate_end_unix_ms(made->certificate_path).value() == kNowMs + 365 * kDayMs);
  CHECK_FALSE(pki::certificate_end_unix_ms(made->key_path).ok());
}

TEST_CASE("a damaged CA is refused, never replaced behind the user's back") {
  TempDir dir;
  const auto ca = pki::ensure_ca(dir.path, kNowMs);
  SECTION("damaged") { REQUIRE(write_file_atomic(ca->certificate_path, "junk", 0644).ok()); }
  SECTION("key lost") { std::filesystem::remove(ca->key_path); }
  CHECK_FALSE(pki::ensure_ca(dir.path, kNowMs).ok());
}
