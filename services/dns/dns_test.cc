#include <catch2/catch.hpp>

#include "libs/common/base/ipv4.h"
#include "services/dns/names.h"

using namespace coxswain;
using namespace coxswain::dns;

namespace {

std::shared_ptr<const Service> service(const std::string& name, const std::string& ip,
                                       const std::string& external = "") {
  Service out;
  out.metadata.namespace_ = "shop";
  out.metadata.name = name;
  out.spec.clusterIP = ip;
  if (!external.empty()) {
    out.spec.type = "ExternalName";
    out.spec.externalName = external;
  }
  api::core::v1::ServicePort port;
  port.name = "http";
  port.protocol = "TCP";
  port.port = 80;
  out.spec.ports.push_back(port);
  return std::make_shared<const Service>(out);
}

std::shared_ptr<EndpointSlice> slice(const std::string& of) {
  auto out = std::make_shared<EndpointSlice>();
  out->metadata.namespace_ = "shop";
  out->metadata.name = of + "-x";
  out->metadata.labels["kubernetes.io/service-name"] = of;
  for (const char* address : {"10.244.0.5", "10.244.0.6", "10.244.0.7"}) {
    api::discovery::v1::Endpoint endpoint;
    endpoint.addresses = {address};
    if (out->endpoints.empty()) endpoint.hostname = "db-0";
    if (out->endpoints.size() == 2) endpoint.conditions.ready = false;
    out->endpoints.push_back(std::move(endpoint));
  }
  api::discovery::v1::EndpointPort port;
  port.name = "http";
  port.port = 8080;
  out->ports.push_back(port);
  return out;
}

std::string described(const Names::Answer& answer) {
  if (!answer.is_ours) return "others know it";
  if (!answer.exists) return "no such name";
  std::string out;
  for (const Record& record : answer.records) {
    if (!out.empty()) out += " ";
    if (record.type == kA) {
      std::uint32_t address = 0;
      for (const char c : record.data) address = address << 8 | static_cast<std::uint8_t>(c);
      out += ipv4_text(address);
    } else {
      out += "record " + std::to_string(record.type) + " of " + std::to_string(record.data.size());
    }
  }
  return out + (answer.alias.empty() ? "" : " alias " + answer.alias);
}

}  // namespace

TEST_CASE("names of Services and pods") {
  Names names("cluster.local");
  names.set_service(service("web", "10.96.0.20"), false);
  names.set_service(service("db", "None"), false);
  names.set_service(service("out", "", "Example.com"), false);
  names.set_service(service("long", "", std::string(64, 'a') + ".com"), false);
  names.set_slice(slice("db"), false);
  names.set_slice(slice("web"), false);
  struct Row {
    const char* name;
    std::uint16_t type;
    const char* wanted;
  };
  for (const Row& row : {
           Row{"web.shop.svc.cluster.local", kA, "10.96.0.20"},
           Row{"web.shop.svc.cluster.local", kAaaa, ""},  // the name exists, but has no IPv6 address
           Row{"db.shop.svc.cluster.local", kA, "10.244.0.5 10.244.0.6"},
           Row{"db-0.db.shop.svc.cluster.local", kA, "10.244.0.5"},
           Row{"10-244-0-6.db.shop.svc.cluster.local", kA, "10.244.0.6"},
           Row{"db-0.web.shop.svc.cluster.local", kA, "10.244.0.5"},
           Row{"db.shop.svc.cluster.local", kSrv, "record 33 of 38 record 33 of 44"},
           Row{"web.shop.svc.cluster.local", kSrv, "record 33 of 34"},
           Row{"dns-version.cluster.local", kTxt, "record 16 of 6"},
           Row{"_http._tcp.web.shop.svc.cluster.local", kSrv, "record 33 of 34"},
           Row{"_http._tcp.db.shop.svc.cluster.local", kSrv, "record 33 of 38 record 33 of 44"},
           Row{"_http._udp.web.shop.svc.cluster.local", kSrv, "no such name"},
           Row{"out.shop.svc.cluster.local", kA, "record 5 of 13 alias example.com"},
           Row{"long.shop.svc.cluster.local", kA, ""},
           Row{"10-1-2-3.shop.pod.cluster.local", kA, "10.1.2.3"},
           Row{"20.0.96.10.in-addr.arpa", kPtr, "record 12 of 28"},
           Row{"1.1.1.1.in-addr.arpa", kPtr, "others know it"},
           Row{"none.shop.svc.cluster.local", kA, "no such name"},
           Row{"web.none.svc.cluster.local", kA, "no such name"},
           Row{"shop.svc.cluster.local", kA, ""},
           Row{"cluster.local", kA, ""},
           Row{"example.com", kA, "others know it"},
           Row{"evilcluster.local", kA, "others know it"},
       }) {
    CAPTURE(row.name, row.type);
    CHECK(described(names.look_up({row.name, row.type})) == row.wanted);
  }
  names.set_service(service("web", "10.96.0.21"), false);
  CHECK(described(names.look_up({"web.shop.svc.cluster.local", kA})) == "10.96.0.21");
  CHECK(described(names.look_up({"20.0.96.10.in-addr.arpa", kPtr})) == "others know it");
  names.set_service(service("next", "10.96.0.21"), false);
  names.set_service(service("web", "10.96.0.21"), true);
  CHECK(described(names.look_up({"web.shop.svc.cluster.local", kA})) == "no such name");
  CHECK(described(names.look_up({"21.0.96.10.in-addr.arpa", kPtr})) == "record 12 of 29");
}

TEST_CASE("a slice whose label changes leaves its old Service") {
  Names names("cluster.local");
  names.set_service(service("db", "None"), false);
  names.set_service(service("new", "None"), false);
  names.set_slice(slice("db"), false);
  const auto moved = slice("db");
  moved->metadata.labels["kubernetes.io/service-name"] = "new";
  names.set_slice(moved, false);
  CHECK(described(names.look_up({"db.shop.svc.cluster.local", kA})) == "no such name");
  CHECK(described(names.look_up({"new.shop.svc.cluster.local", kA})) == "10.244.0.5 10.244.0.6");
  moved->metadata.labels.clear();
  names.set_slice(moved, false);
  CHECK(described(names.look_up({"new.shop.svc.cluster.local", kA})) == "no such name");
}

TEST_CASE("messages are read and written, and damaged ones are refused") {
  const std::string message = make_query(7, {"Web.Shop", kA});
  const std::optional<Query> query = parse_query(message);
  REQUIRE(query);
  CHECK(query->id == 7);
  CHECK(query->question.name == "web.shop");
  const std::vector<Record> records = {{"web.shop", kA, address_data(0x0a600014)},
                                       {"web.shop", kCname, name_data("a.b")}};
  const std::string answer = make_answer(message, *query, kNoError, records, 512);
  CHECK(parse_answer(answer, kA)->size() == 1);
  CHECK(parse_answer(answer, kA)->front().data == address_data(0x0a600014));
  CHECK_FALSE(parse_query(answer));

  const std::string cut = make_answer(message, *query, kNoError, std::vector<Record>(50, records[0]), 512);
  CHECK(parse_answer(cut, kA)->size() == 30);
  CHECK((static_cast<std::uint8_t>(cut[2]) & 2) != 0);  // the truncation flag is set
  for (std::size_t size = 0; size < message.size(); ++size) CHECK_FALSE(parse_query(message.substr(0, size)));
  std::string circle = message;
  circle[12] = '\xc0';
  circle[13] = '\x0c';  // the name refers to itself
  CHECK_FALSE(parse_query(circle));
}

TEST_CASE("a name with a long chain of compression pointers is refused") {
  // Each question after the first refers to the one before it.
  const auto chain = [](int questions) {
    std::string message = make_query(7, {"a", kA});
    message[5] = static_cast<char>(questions);
    for (std::size_t before = 12; --questions > 0; before = message.size() - 6) {
      message += {static_cast<char>(0xc0 | before >> 8), static_cast<char>(before), 0, 1, 0, 1};
    }
    return message;
  };
  CHECK(parse_answer(chain(100), kA));
  CHECK_FALSE(parse_answer(chain(200), kA));
}

TEST_CASE("the answer for a Service with very many pods has as many records as fit") {
  Names names("cluster.local");
  names.set_service(service("db", "None"), false);
  for (int i = 0; i < 20; ++i) {
    const auto large = slice("db");
    large->metadata.name += std::to_string(100 + i);
    large->endpoints.assign(1000, large->endpoints[1]);
    large->endpoints.back().hostname = "last-" + std::to_string(i);
    names.set_slice(large, false);
  }
  for (const Question& question :
       {Question{"db.shop.svc.cluster.local", kA}, Question{"_http._tcp.db.shop.svc.cluster.local", kSrv}}) {
    const std::string message = make_query(1, question);
    const std::vector<Record> records = names.look_up(question).records;
    const std::string answer = make_answer(message, parse_query(message).value(), kNoError, records, 65535);
    CHECK(records.size() == (question.type == kA ? 1561 : 696));
    CHECK(parse_answer(answer, question.type).value().size() == records.size());
  }
  CHECK(names.look_up({"last-8.db.shop.svc.cluster.local", kA}).exists);
  CHECK_FALSE(
      names.look_up({"last-19.db.shop.svc.cluster.local", kA}).exists);  // beyond the limit of the search
}

TEST_CASE("aliases are followed, and the order of addresses rotates") {
  Names names("cluster.local");
  names.set_service(service("db", "None"), false);
  names.set_slice(slice("db"), false);
  const auto duplicate = slice("db");
  duplicate->metadata.name = "again";
  names.set_slice(duplicate, false);
  names.set_service(service("a", "", "b.shop.svc.cluster.local."), false);
  names.set_service(service("b", "", "db.shop.svc.cluster.local"), false);
  names.set_service(service("loop", "", "loop.shop.svc.cluster.local"), false);
  const Question question{"a.shop.svc.cluster.local", kA};
  CHECK(described(names.resolve(question, 0)) == "record 5 of 26 record 5 of 27 10.244.0.5 10.244.0.6");
  CHECK(described(names.resolve(question, 1)) == "record 5 of 26 record 5 of 27 10.244.0.6 10.244.0.5");
  CHECK(names.resolve({"loop.shop.svc.cluster.local", kA}, 0).alias.empty());
}

TEST_CASE("forwarding keeps EDNS, truncation and failures") {
  std::string message = make_query(7, {"Example.COM", kA}) + std::string("\0\0\x29\x04\0\0\0\x80\0\0\0", 11);
  message[11] = 1;
  const Query query = parse_query(message).value();
  CHECK(forwarded_query(message, query, 7) == message);
  for (const std::string& other : {make_answer(message, query, kNoError, {{"x", kA, address_data(1)}}, 0),
                                   make_answer(message, query, kServerFailure, {}, 512)})
    CHECK(make_alias_answer(message, query, {}, "x", other, 512) == other);
}
