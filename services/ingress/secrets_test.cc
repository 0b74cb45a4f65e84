#include "services/ingress/secrets.h"

#include <filesystem>

#include <catch2/catch.hpp>

#include "libs/client/api_client.h"
#include "libs/client/fake_transport.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/pki.h"

using namespace coxswain;
using namespace coxswain::ingress;

namespace {

json::Value data_with_certificate() {
  std::string dir = std::filesystem::temp_directory_path() / "coxswain-secrets-XXXXXX";
  REQUIRE(mkdtemp(dir.data()) != nullptr);
  const pki::KeyPair pair = pki::ensure_ca(dir, system_clock().unix_ms()).value();
  json::Value data =
      json::Value::object({{"tls.crt", base64_encode(read_file(pair.certificate_path).value())},
                           {"tls.key", base64_encode(read_file(pair.key_path).value())}});
  std::filesystem::remove_all(dir);
  return data;
}

// The informer's cache, and an api-server that answers each read with the same Secret.
struct WatchedSecrets {
  void watch(const std::string& ns, const std::string& name, const std::string& seen_version = "1") {
    cache.put(ns + "/" + name, std::make_shared<TlsSecret>(TlsSecret{{ns, name, seen_version}}));
  }
  Result<http::ClientResponse> answer() const {
    if (failure) return *failure;
    json::Value items = json::Value::array();
    if (exists)
      items.push_back(json::Value::object(
          {{"metadata", json::Value::object({{"resourceVersion", version}})}, {"data", data}}));
    return client::answer_of(200, json::write(json::Value::object({{"items", items}})));
  }
  std::size_t reads() const { return server->requests().size(); }
  bool fails_with(const std::string& key, const std::string& words) {
    const Result<CertificatePtr> found = secrets.get(key).certificate;
    return !found.ok() && found.error().message.contains(words);
  }

  json::Value data = json::Value::object();
  std::string version = "1";
  bool exists = true;
  std::optional<Result<http::ClientResponse>> failure;
  const std::shared_ptr<client::FakeTransport> server =
      std::make_shared<client::FakeTransport>([this](const http::ClientRequest&) { return answer(); });
  client::ApiClient api{server, {}};
  client::ObjectCache cache;
  const client::Lister<TlsSecret> all{cache};
  Secrets secrets{api, all};
};

}  // namespace

TEST_CASE_METHOD(WatchedSecrets, "only the Secrets that are asked for are read, once for each version") {
  data = data_with_certificate();
  watch("ns", "a");
  watch("ns", "unused");
  secrets.begin_round(0);
  CHECK(fails_with("ns/missing", "does not exist"));
  CHECK(secrets.find("ns/a") == nullptr);
  CHECK(reads() == 0);
  const CertificatePtr first = secrets.get("ns/a").certificate.value();
  CHECK(secrets.find("ns/a")->version == "1");
  const std::string target = server->requests().at(0).target;
  CHECK(target.starts_with("/api/v1/namespaces/ns/secrets?"));
  CHECK(target.contains(url_encode("metadata.name=a,type=kubernetes.io/tls")));
  secrets.begin_round(0);
  CHECK(secrets.get("ns/a").certificate.value() == first);
  CHECK(reads() == 1);

  watch("ns", "a", "2");
  version = "3";  // the read is ahead of the watch
  CHECK(secrets.get("ns/a").certificate.value() != first);
  CHECK(secrets.get("ns/a").version == "3");
  CHECK(reads() == 2);
}

TEST_CASE_METHOD(WatchedSecrets, "a key is forgotten when its Secret is deleted or no longer used") {
  data = data_with_certificate();
  watch("ns", "a");
  secrets.begin_round(0);
  const std::weak_ptr<const Certificate> key = secrets.get("ns/a").certificate.value();
  secrets.begin_round(0);
  std::int64_t later_ms = Secrets::kKeepUnusedMs;
  SECTION("deleted") {
    later_ms = 1;
    cache.take("ns/a");
    CHECK(fails_with("ns/a", "does not exist"));
  }
  SECTION("unused") { CHECK_FALSE(key.expired()); }
  CHECK(secrets.find("ns/a") == nullptr);
  secrets.begin_round(later_ms);
  CHECK(key.expired());
  CHECK_FALSE(secrets.has_unused());
}

TEST_CASE_METHOD(WatchedSecrets, "a Secret that is used only in every third round is read once") {
  watch("ns", "a");
  for (int round = 0; round < 30; ++round) {
    secrets.begin_round(round * 60'000);
    if (round % 3 == 0) secrets.get("ns/a");
  }
  CHECK(reads() == 1);
}

TEST_CASE_METHOD(WatchedSecrets, "a Secret without a usable certificate is an error, and is not read again") {
  watch("ns", "a");
  secrets.begin_round(0);
  std::string words;
  SECTION("it was deleted after the watch saw it") {
    exists = false;
    words = "does not exist";
  }
  SECTION("it is too large") {
    data.set("tls.crt", std::string(64 * 1024 + 4, 'A'));
    words = "too large";
  }
  SECTION("it is not base64") { data = json::Value::object({{"tls.crt", "%"}, {"tls.key", 7}}); }
  for (int i = 0; i < 2; ++i) CHECK(fails_with("ns/a", words));
  CHECK(reads() == 1);
  CHECK_FALSE(secrets.has_failed());
}

TEST_CASE_METHOD(WatchedSecrets, "the previous version stays while the new one cannot be read") {
  watch("ns", "a");
  watch("ns", "b");
  secrets.begin_round(0);
  CHECK(secrets.get("ns/a").version == "1");
  watch("ns", "a", version = "2");
  std::size_t failed_reads = 2;
  SECTION("a refusal does not stop other reads") { failure = client::answer_of(403, "{}"); }
  SECTION("without a connection, other reads wait for the next round") {
    failure = make_error(ErrorCode::kDeadlineExceeded, "slow");
    failed_reads = 1;
  }
  secrets.begin_round(0);
  CHECK(secrets.get("ns/a").version == "1");
  CHECK(fails_with("ns/b", "has not been read yet"));
  CHECK(reads() == 1 + failed_reads);
  CHECK(secrets.has_failed());
  failure.reset();
  secrets.begin_round(0);
  CHECK(secrets.get("ns/a").version == "2");
  CHECK_FALSE(secrets.has_failed());
}

TEST_CASE_METHOD(WatchedSecrets, "a round reads a limited number of Secrets in each namespace") {
  constexpr int kCount = 560;
  for (int i = 0; i < kCount; ++i) watch("many", std::to_string(i));
  watch("other", "a");
  for (const std::size_t so_far : {501U, 551U, 561U}) {
    secrets.begin_round(0);
    for (int i = 0; i < kCount; ++i) secrets.get("many/" + std::to_string(i));
    CHECK(secrets.get("other/a").version == "1");
    CHECK(reads() == so_far);
    CHECK(secrets.has_more() == (so_far <= kCount));
  }
}
