#include <set>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kTokenType = "bootstrap.kubernetes.io/token";

std::string secrets_in(const std::string& ns) { return "/api/v1/namespaces/" + ns + "/secrets"; }

std::set<std::string> names_in(TestCluster& cluster, const std::string& ns) {
  std::set<std::string> out;
  const json::Value list = cluster.api.json("GET", secrets_in(ns), 200);
  for (const auto& secret : list.find("items")->as_array())
    out.insert(secret.get_string_path({"metadata", "name"}));
  return out;
}

TEST_CASE("bootstrap tokens are deleted when they expire, and nothing else is") {
  TestCluster cluster;
  const std::int64_t now_ms = system_clock().unix_ms();
  const std::string past = format_rfc3339(now_ms - 60'000);
  struct Row {
    std::string ns;
    std::string name;
    std::string type;
    std::string expiration;
    bool stays;
  };
  const std::vector<Row> rows = {
      {"kube-system", "expired", kTokenType, past, false},
      {"kube-system", "soon", kTokenType, format_rfc3339(now_ms + 2'000), false},
      {"kube-system", "unreadable", kTokenType, "tomorrow", false},
      {"kube-system", "valid", kTokenType, format_rfc3339(now_ms + 3'600'000), true},
      {"kube-system", "forever", kTokenType, "", true},
      {"kube-system", "other-type", "Opaque", past, true},
      {"default", "other-namespace", kTokenType, past, true},
  };
  std::set<std::string> wanted, wanted_elsewhere;
  for (const Row& row : rows) {
    const std::string data =
        row.expiration.empty() ? "" : R"("expiration":")" + base64_encode(row.expiration) + "\"";
    cluster.api.json(
        "POST", secrets_in(row.ns), 201,
        R"({"metadata":{"name":")" + row.name + R"("},"type":")" + row.type + R"(","data":{)" + data + "}}");
    if (row.stays) (row.ns == "default" ? wanted_elsewhere : wanted).insert(row.name);
  }
  cluster.run("token_cleaner");
  CHECK(eventually([&] { return names_in(cluster, "kube-system") == wanted; }));
  CHECK(names_in(cluster, "default") == wanted_elsewhere);
}

}  // namespace
}  // namespace coxswain::controllers
