// Shows through the API that a sealed Secret is bound to its namespace, name and uid, although the attacker
// can write to the store below (decision 0034).
#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "libs/registry/registry.h"
#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

namespace {

struct BoundSecrets : Sealing {
  BoundSecrets() {
    start();
    put("kube-system/first", "");  // waits until sealing has begun
    api = std::make_unique<registry::Registry>(*sealed, registry::Options{});
    REQUIRE(api->bootstrap().ok());
  }

  // `name` is NAMESPACE/NAME.
  static std::string path_of(const std::string& name) {
    const std::vector<std::string> parts = split(name, '/');
    return "/api/v1/namespaces/" + parts[0] + "/secrets/" + parts[1];
  }
  // Returns the uid.
  std::string create(const std::string& name, const std::string& text) const {
    const std::string path = path_of(name);
    const std::size_t slash = path.rfind('/');
    const auto made = api->call(
        "POST", path.substr(0, slash),
        R"({"metadata":{"name":")" + path.substr(slash + 1) + R"("},"stringData":{"k":")" + text + "\"}}");
    REQUIRE(made.code == 201);
    REQUIRE(is_sealed(stored(name)));
    return json::parse(made.body).value().get_string_path({"metadata", "uid"});
  }
  bool is_refused(const std::string& name) const {
    const auto answer = api->call("GET", path_of(name));
    return answer.code >= 500 && answer.body.contains("cannot be decrypted");
  }
  // Returns "UID TEXT".
  static std::string content_of(const json::Value& secret) {
    return secret.get_string_path({"metadata", "uid"}) + " " +
           base64_decode(secret.get_string_path({"data", "k"})).value();
  }
  std::string content_after(const std::string& method, const std::string& name,
                            const std::string& body = {}) const {
    return content_of(json::parse(api->call(method, path_of(name), body).body).value());
  }

  std::unique_ptr<registry::Registry> api;
};

}  // namespace

TEST_CASE_METHOD(BoundSecrets, "a sealed Secret that is moved to another name or namespace is refused") {
  const std::string uid = create("default/a", "canary");
  create("default/taken", "other");
  for (const char* place : {"default/b", "default/aa", "default/taken", "kube-public/a"}) {
    INFO(place);
    put_raw(kSecrets + place, stored("default/a"));
    CHECK(is_refused(place));
  }
  CHECK(api->call("GET", "/api/v1/namespaces/kube-public/secrets").code >= 500);
  CHECK(content_after("GET", "default/a") == uid + " canary");
}

TEST_CASE_METHOD(BoundSecrets, "a sealed Secret with any altered byte is refused") {
  const std::string uid = create("default/a", "canary"), value = stored("default/a");
  CHECK(!value.contains(uid));  // so the bytes of the uid are among the encrypted ones
  for (std::size_t i = 0; i < value.size(); ++i) {
    INFO("byte " << i);
    std::string changed = value;
    changed[i] ^= 1;
    put_raw(kSecrets + "default/a", changed);
    CHECK(is_refused("default/a"));
  }
  put_raw(kSecrets + "default/a", value);
  CHECK(content_after("GET", "default/a") == uid + " canary");
}

TEST_CASE_METHOD(BoundSecrets,
                 "the sealed value of a deleted Secret never appears with the uid of a new one") {
  const std::string old_uid = create("default/a", "old"), old_value = stored("default/a");
  REQUIRE(api->call("DELETE", path_of("default/a")).code == 200);
  const std::string new_uid = create("default/a", "new");
  REQUIRE(content_after("GET", "default/a") == new_uid + " new");  // fills the caches

  SECTION("the old value keeps the old uid in reads and writes") {
    put_raw(kSecrets + "default/a", old_value);
    CHECK(content_after("GET", "default/a") == old_uid + " old");
    json::Value list = json::parse(api->call("GET", "/api/v1/namespaces/default/secrets").body).value();
    CHECK(content_of(list["items"].as_array().at(0)) == old_uid + " old");
    const std::string with_new_uid = R"({"metadata":{"name":"a","uid":")" + new_uid + "\"}}";
    CHECK(api->call("PUT", path_of("default/a"), with_new_uid).code == 409);
    CHECK(api->call("PATCH", path_of("default/a"), with_new_uid).code >= 400);
    CHECK(content_after("PATCH", "default/a", R"({"metadata":{"labels":{"a":"b"}}})") == old_uid + " old");
  }
  // Without the tag, this would work: a bit that is flipped in the cipher text is flipped in the plain text.
  SECTION("the old uid cannot be turned into the new one at any offset") {
    constexpr std::size_t kHeaderBytes = 26;
    for (std::size_t at = kHeaderBytes; at + old_uid.size() <= old_value.size(); ++at) {
      std::string changed = old_value;
      for (std::size_t i = 0; i < old_uid.size(); ++i)
        changed[at + i] = static_cast<char>(changed[at + i] ^ old_uid[i] ^ new_uid[i]);
      put_raw(kSecrets + "default/a", changed);
      INFO("offset " << at);
      CHECK(is_refused("default/a"));
    }
  }
}
