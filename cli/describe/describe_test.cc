// tests/parity/describe.sh compares the layouts with kubectl. These are the cases in which coxctl differs.
#include "cli/describe/describe.h"

#include <catch2/catch.hpp>

#include "cli/describe/page.h"
#include "libs/common/files/whole_file.h"

using namespace coxswain;
using Catch::Contains;

namespace {
// `related` is the answer to every query; without it, every query is refused.
std::string described(std::string_view type, const json::Value& object, const char* related = nullptr) {
  const cli::describe::Cluster cluster{
      .read = [&](const cli::describe::Query&, const std::function<void(json::Value)>& take) -> Result<void> {
        if (related == nullptr) return make_error(ErrorCode::kPermissionDenied, "forbidden\x1b");
        take(*json::parse(related));
        return {};
      }};
  return cli::describe::describe_object(type, object, cluster);
}

void replace_leaves(json::Value& value, const json::Value& replacement) {
  if (value.is_object()) {
    for (json::Member& member : value.as_object()) replace_leaves(member.second, replacement);
  } else if (value.is_array()) {
    for (json::Value& item : value.as_array()) replace_leaves(item, replacement);
  } else {
    value = replacement;
  }
}
}  // namespace

TEST_CASE("describe shows no secret") {
  const json::Value secret = *json::parse(R"({"metadata":{"name":"s",
    "annotations":{"a":"b","kubectl.kubernetes.io/last-applied-configuration":"hunter3"}},
    "data":{"token":"aHVudGVyMw=="},"stringData":{"q":"hunter4"},"type":"kubernetes.io/service-account-token"})");
  const std::string text = described("v1/Secret", secret);
  CHECK_THAT(text, Contains("token:  7 bytes") && Contains("Annotations:  a: b\n"));
  CHECK_THAT(text, !Contains("hunter") && !Contains("aHVudGVyMw"));
  // The annotation is hidden for every kind: an operator's object may hold a password, too.
  CHECK_THAT(described("example.com/v1/Database", secret), !Contains("hunter3"));
}

TEST_CASE("describe prints no control character and survives any type, whatever a server sends") {
  using namespace cli::describe;
  for (const auto& layouts : {workload_layouts, network_layouts, storage_layouts, cluster_layouts}) {
    for (const Layout& layout : layouts()) {
      std::string file(layout.type);
      std::replace(file.begin(), file.end(), '/', '.');
      if (file.starts_with("v1.")) file.insert(0, "core.");
      INFO(file);
      // These objects have all fields of their kinds.
      const auto text = read_file("libs/api/protobuf/testdata/" + file + ".json");
      REQUIRE(text.ok());
      json::Value object = *json::parse(*text);
      for (const json::Value& leaf : {json::Value("\x1b[2J\r\xc2\x9b{"), json::Value(-1), json::Value()}) {
        replace_leaves(object, leaf);
        const std::string related = json::write(object);
        CHECK(described(layout.type, object, related.c_str()).find_first_of("\x1b\r\x9b") ==
              std::string::npos);
      }
    }
  }
}

TEST_CASE("a message cannot pose as a line of describe") {
  const std::string text = described("v1/Pod", *json::parse(R"({"status":{"message":"a\nEvents:"}})"),
                                     R"({"message":"x\nfake","eventTime":"1970-01-01T00:00:00.000000Z"})");
  CHECK_THAT(text, Contains("x\\nfake") && Contains("   Events:\n"));
}

TEST_CASE("describe says what it may not read") {
  const std::string text = described("v1/Node", json::Value::object());
  CHECK_THAT(text, Contains("Non-terminated Pods:          <unknown: forbidden^[>"));
  CHECK_THAT(text, Catch::EndsWith("<unknown: forbidden^[>\n") && Contains("Events:"));
}

TEST_CASE("a small role cannot make describe print billions of rows") {
  json::Value many;
  for (int i = 0; i < 1000; ++i) many.push_back(std::to_string(i));
  const json::Value rule = json::Value::object(
      {{"apiGroups", many}, {"resources", many}, {"resourceNames", many}, {"verbs", many}});
  CHECK_THAT(described("rbac.authorization.k8s.io/v1/Role",
                       json::Value::object({{"rules", json::Value::array({rule})}})),
             Contains("allows more than this"));
}
