// The memory of a list is counted while it is built, and a list that exceeds the limit is refused.
#include "libs/registry/read/list_writer.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "libs/api/yaml/yaml.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;
using namespace coxswain::registry;

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";
constexpr const char* kTable = "application/json;as=Table;v=v1;g=meta.k8s.io";

std::string text_of(const http::Response& response) {
  std::string out;
  for (const http::Chunk& chunk : response.body) out += chunk.bytes;
  return out;
}

// A client whose answers may take `room` bytes.
struct NarrowExchange : LocalExchange {
  NarrowExchange(http::Request request, std::size_t bytes) : LocalExchange(std::move(request)), room(bytes) {}
  bool hold_answer(std::size_t bytes) override {
    most = std::max(most, bytes);
    return bytes <= room;
  }
  const std::size_t room;
  std::size_t most = 0;
};

struct Maps : Cluster {
  static constexpr int kCount = 60;
  Maps() {
    const std::string data(10'000, 'x');
    for (int i = 0; i < kCount; ++i) {
      json("POST", kMaps, 201,
           R"({"metadata":{"name":"m)" + std::to_string(i) + R"("},"data":{"a":")" + data + "\"}}");
    }
  }
  std::shared_ptr<NarrowExchange> ask(const std::string& method, const std::string& query, const char* accept,
                                      std::size_t room) {
    http::Request request = make_request(method, kMaps + query);
    request.headers.emplace_back("Accept", accept);
    auto exchange = std::make_shared<NarrowExchange>(std::move(request), room);
    registry->handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange;
  }
};

}  // namespace

TEST_CASE("a list that is written object by object equals a list that is written at once") {
  json::Value head = json::parse(R"({"kind":"List","metadata":{"resourceVersion":"7"}})").value();
  const json::Value object = json::parse(R"({"metadata":{"name":"a","labels":{}},"lines":"one\n\n  two\n",)"
                                         R"("deep":[[1,{"x":[]}],[]],"long":")" +
                                         std::string(60, 'l') + " " + std::string(60, 'm') + " n\"}")
                                 .value();
  const int count = GENERATE(0, 1, 2, 300);
  for (const bool yaml : {false, true}) {
    for (const bool pretty : {false, true}) {
      CAPTURE(count, yaml, pretty);
      LocalExchange exchange(make_request("GET", "/"));
      ListWriter writer(exchange, {Output::Shape::kFull, yaml ? BodyType::kYaml : BodyType::kJson, pretty},
                        head, "items");
      json::Value whole = head;
      whole.set("items", json::Value::array());
      for (int i = 0; i < count; ++i) {
        REQUIRE(writer.add(object));
        whole["items"].push_back(object);
      }
      const std::string expected = yaml     ? yaml::write(whole)
                                   : pretty ? json::write_pretty(whole) + "\n"
                                            : json::write(whole) + "\n";
      CHECK(text_of(writer.finish()) == expected);
    }
  }
}

TEST_CASE("a list in any format is aborted as soon as it exceeds the memory limit") {
  Maps cluster;
  const auto [query, accept] = GENERATE(table<const char*, const char*>(
      {{"", "application/yaml"}, {"?pretty=1", "application/json"}, {"?includeObject=Object", kTable}}));
  CAPTURE(query, accept);
  const auto refused = cluster.ask("GET", query, accept, 200'000);
  CHECK(refused->status() == 429);
  CHECK(http::find_header(refused->headers(), "Retry-After") == "5");
  CHECK(refused->most < 300'000);  // the whole list has 600,000 bytes
  const auto answered = cluster.ask("GET", query, accept, 1'000'000);
  CHECK(answered->status() == 200);
  CHECK(answered->most > 500'000);
}

TEST_CASE("deletecollection stops when its response exceeds the memory limit, and can be repeated") {
  Maps cluster;
  const auto left = [&] { return cluster.json("GET", kMaps, 200).find("items")->as_array().size(); };
  const auto refused = cluster.ask("DELETE", "", "application/json", 200'000);
  CHECK(refused->status() == 429);
  CHECK(refused->most < 300'000);
  CHECK(left() > 0);
  CHECK(left() < Maps::kCount);
  for (int i = 0; i < 10 && left() > 0; ++i) cluster.ask("DELETE", "", "application/json", 200'000);
  CHECK(left() == 0);
}

TEST_CASE("a collection is not deleted if its keys exceed the memory limit") {
  Maps cluster;
  const auto refused = cluster.ask("DELETE", "", "application/json", 1'000);
  CHECK(refused->status() == 429);
  CHECK(cluster.json("GET", kMaps, 200).find("items")->as_array().size() == Maps::kCount);
}
