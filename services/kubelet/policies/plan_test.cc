#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/test_time_limit.h"
#include "services/kubelet/policies/test_random.h"

namespace coxswain::kubelet::policies {
namespace {

constexpr const char *kDb = "10.244.0.2", *kWeb = "10.244.0.3", *kStranger = "10.244.0.4",
                     *kFarWeb = "10.244.1.2", *kThisNode = "192.0.2.10";
constexpr Port tcp(std::uint16_t number) { return port_of(IPPROTO_TCP, number); }
constexpr Port udp(std::uint16_t number) { return port_of(IPPROTO_UDP, number); }

struct Shop : World {
  Ruleset rules{netfilter::Range::parse("10.244.0.0/24")};
  ModelKernel kernel;

  Shop() {
    add_pod("shop", kDb, R"("app":"db")", "sql/TCP=5432");
    add_pod("shop", kWeb, R"("app":"web")", "http/TCP=80");
    add_pod("shop", kFarWeb, R"("app":"web")", "http/TCP=8080");
    add_pod("other", kStranger, R"("app":"web")");
  }
  std::size_t sync() {  // returns the number of commands
    std::size_t out = 0;
    update(rules, [&](const netfilter::Transaction& changes) {
      kernel.apply(changes);
      out += changes.size();
    });
    return out;
  }
  bool passes(const std::string& from, const std::string& to, Port port) const {
    return kernel.passes({ip(from), ip(to), port, to == kThisNode});
  }
};

std::string into_db(const std::string& rules) {
  return R"("podSelector":{"matchLabels":{"app":"db"}},"policyTypes":["Ingress"],"ingress":[)" + rules + "]";
}
std::string out_of_db(const std::string& rules) {
  return R"("podSelector":{"matchLabels":{"app":"db"}},"policyTypes":["Egress"],"egress":[)" + rules + "]";
}
template <typename Make>
std::string many(int count, const Make& make) {
  std::vector<std::string> out;
  for (int i = 0; i < count; ++i) out.push_back(make(i));
  return join(out, ",");
}

TEST_CASE("a policy allows only the traffic that it names") {
  struct Try {
    const char *from, *to;
    Port port;
  };
  struct Row {
    std::string spec;
    std::vector<Try> allowed, denied;
  };
  const std::string web = R"("podSelector":{"matchLabels":{"app":"web"}})";
  const std::string system = R"("namespaceSelector":{"matchLabels":{"name":"kube-system"}})";
  const Try query{kDb, kThisNode, udp(kTestDnsPort)}, long_query{kDb, kThisNode, tcp(kTestDnsPort)};
  const Row rows[] = {
      {into_db(""),
       {{kDb, kWeb, tcp(1)}, {kStranger, kWeb, tcp(1)}, {kDb, kDb, tcp(1)}},
       {{kWeb, kDb, tcp(1)}}},
      {into_db("{}"), {{"8.8.8.8", kDb, port_of(IPPROTO_ICMP, 0)}}, {}},
      {into_db(R"({"from":[{)" + web + "}]}"),
       {{kWeb, kDb, tcp(1)}, {kFarWeb, kDb, udp(1)}},
       {{kStranger, kDb, tcp(1)}}},
      {into_db(R"({"from":[{"namespaceSelector":{"matchLabels":{"name":"other"}},)" + web + "}]}"),
       {{kStranger, kDb, tcp(1)}},
       {{kWeb, kDb, tcp(1)}}},
      {into_db(R"({"ports":[{"port":"sql"},{"port":"http"},{"protocol":"SCTP","port":7,"endPort":9}]})"),
       {{kWeb, kDb, tcp(5432)}, {kWeb, kDb, port_of(IPPROTO_SCTP, 9)}},
       {{kWeb, kDb, tcp(80)}, {kWeb, kDb, udp(5432)}, {kWeb, kDb, port_of(IPPROTO_SCTP, 10)}}},
      {out_of_db(R"({"ports":[{"port":"http"}]})"),
       {{kDb, kWeb, tcp(80)}, {kDb, kFarWeb, tcp(8080)}},
       {{kDb, kFarWeb, tcp(80)}, {kDb, "8.8.8.8", tcp(80)}}},
      {out_of_db(R"({"to":[{"ipBlock":{"cidr":"0.0.0.0/0","except":["10.0.0.0/8","192.0.2.0/24"]}}]})"),
       {{kDb, "9.255.255.255", tcp(1)}, {kDb, "11.0.0.0", tcp(1)}},
       {{kDb, kWeb, tcp(1)}, {kDb, kThisNode, tcp(6443)}, query}},
      // Peers and ports that cannot be read must not count as an empty list, which would allow all.
      {into_db(R"({"from":[{},{"ipBlock":{"cidr":"::/0"}},{"ipBlock":{"cidr":"10.0.0.0/8","except":[1]}},
                           {"podSelector":{"matchExpressions":[{"key":"a","operator":"Odd"}]}}]},
                  {"ports":[{"protocol":"ICMP"},{"port":65537},{"port":2,"endPort":1},{"port":true}]})"),
       {},
       {{kWeb, kDb, tcp(1)}}},
      // Traffic to coxswain-dns.
      {out_of_db(""), {}, {query, long_query}},
      {out_of_db(R"({"ports":[{"protocol":"UDP","port":53}]})"), {query}, {long_query}},
      {out_of_db(R"({"to":[{)" + system + R"(,"podSelector":{"matchLabels":{"k8s-app":"kube-dns"}}}],
                     "ports":[{"protocol":"UDP","port":53},{"port":"dns-tcp"}]})"),
       {query, long_query},
       {{kDb, kThisNode, udp(53)}, {kDb, kThisNode, tcp(10250)}, {kDb, "8.8.8.8", udp(kTestDnsPort)}}},
      {out_of_db(R"({"to":[{"namespaceSelector":{}}]})"), {query}, {{kDb, kThisNode, tcp(22)}}},
      {out_of_db(R"({"to":[{"ipBlock":{"cidr":"10.96.0.10/32"}}]})"), {query}, {}},
      {out_of_db(R"({"to":[{"podSelector":{}},{)" + system + "," + web + "}]}"), {}, {query}},
  };
  for (const Row& row : rows) {
    Shop shop;
    shop.add_policy("shop", row.spec);
    shop.sync();
    for (const bool allowed : {true, false}) {
      for (const Try& each : allowed ? row.allowed : row.denied) {
        INFO(row.spec << "\n" << each.from << " to " << each.to << ":" << number_of(each.port));
        CHECK(shop.passes(each.from, each.to, each.port) == allowed);
      }
    }
  }
}

TEST_CASE("the rules agree with a naive evaluation of random policies") {
  std::size_t allowed = 0, denied = 0;
  for (std::uint64_t seed = 0; seed < seeds_to_try(150); ++seed) {
    const auto random = seeded_random(seed);
    RandomComparison comparison([&](std::size_t bound) { return random->below(bound); });
    for (int step = 0; step < 50; ++step) {
      CAPTURE(seed, step);
      REQUIRE(comparison.step() == "");
    }
    allowed += comparison.allowed;
    denied += comparison.denied;
  }
  CHECK(allowed > 67 * seeds_to_try(150));
  CHECK(denied > 67 * seeds_to_try(150));
}

TEST_CASE("a node has a table only while one of its pods is isolated") {
  Shop shop;
  shop.add_policy("shop", R"("podSelector":{"matchLabels":{"app":"none"}},"policyTypes":["Ingress"])");
  CHECK(shop.sync() == 0);
  shop.add_policy("shop", into_db(R"({"from":[{"podSelector":{}}]})"));
  CHECK(shop.sync() > 0);
  CHECK(shop.sync() == 0);
  shop.add_pod("shop", "10.244.1.3", "");
  CHECK(shop.sync() == 1);
  shop.policies.pop_back();
  shop.sync();
  CHECK(shop.kernel.size() == 0);
}

TEST_CASE("an address that is withdrawn is no peer any more") {
  Shop shop;
  shop.add_policy("shop", into_db(R"({"from":[{"namespaceSelector":{}}]})"));
  shop.sync();
  shop.kernel.apply(shop.rules.withdraw(ip(kStranger)));
  CHECK_FALSE(shop.passes(kStranger, kDb, tcp(1)));
  CHECK(shop.passes(kWeb, kDb, tcp(1)));
}

TEST_CASE("a pod that the API does not know is isolated by every policy of its namespace") {
  Shop shop;
  shop.pods.push_back({.address = ip("10.244.0.9"), .ns = "shop"});
  shop.add_policy("shop", into_db("{}"));
  shop.sync();
  CHECK_FALSE(shop.passes(kWeb, "10.244.0.9", tcp(1)));
}

TEST_CASE("rules, peers and ports add up") {
  Shop shop;
  for (int i = 0; i < 1000; ++i)
    shop.add_pod("far", ipv4_text(ip("10.244.8.0") + static_cast<Address>(i)), "");
  const std::string ports = many(100, [](int i) { return R"({"port":)" + std::to_string(1 + 2 * i) + "}"; });
  const std::string rule = R"({"from":[{"namespaceSelector":{}}],"ports":[)" + ports + "]}";
  shop.add_policy("shop", into_db(many(100, [&](int) { return rule; })));
  shop.sync();
  CHECK(shop.passes("10.244.9.9", kDb, tcp(199)));
  CHECK(shop.kernel.size() < 1000 + 100 * 100 + 500);
}

TEST_CASE("a policy that is too large isolates its pods, allows nothing, and harms no other namespace") {
  const auto text = [](int i) { return std::to_string(i); };
  const auto hole = [&](int i) { return '"' + ipv4_text(static_cast<Address>(i) * 40'009) + "/32\""; };
  const auto range = [&](int i) {
    return R"({"port":)" + text(4 * i + 1) + R"(,"endPort":)" + text(4 * i + 2) + "}";
  };
  const auto peer = [&](int i) {
    return R"({"namespaceSelector":{},"podSelector":{"matchExpressions":[{"operator":"DoesNotExist","key":"k)" +
           text(i) + R"("}]}})";
  };
  struct Row {
    const char* name;
    std::string rules;
    bool spares_later_policies;
  };
  const Row rows[] = {
      {"rules", many(5000, [](int) { return R"({"ports":[{"port":1}]})"; }), true},
      {"ranges", R"({"ports":[)" + many(10'000, range) + "]}", true},
      {"holes", R"({"from":[{"ipBlock":{"cidr":"0.0.0.0/0","except":[)" + many(10'000, hole) + "]}}]}", true},
      {"lists", many(100, [&](int i) { return R"({"from":[)" + peer(i) + "]}"; }), true},
      {"selectors", R"({"from":[)" + many(2000, peer) + "]}", false},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    Shop shop;
    for (int i = 0; i < 1000; ++i)
      shop.add_pod("far", ipv4_text(ip("10.244.8.0") + static_cast<Address>(i)), "");
    shop.add_policy("shop", into_db(R"({"ports":[{"port":70}]})"));
    shop.add_policy("shop", into_db(row.rules));
    shop.add_policy("shop",
                    R"("podSelector":{},"policyTypes":["Ingress"],"ingress":[{"ports":[{"port":71}]}])");
    shop.add_policy("other",
                    R"("podSelector":{},"policyTypes":["Ingress"],"ingress":[{"ports":[{"port":72}]}])");
    shop.sync();
    const auto too_large = shop.plan("shop", shop.rules).too_large;
    REQUIRE(too_large.size() == (row.spares_later_policies ? 1 : 2));
    CHECK(too_large[0]->metadata.name == "p1001");
    CHECK(shop.kernel.size() < 100);
    CHECK(shop.passes(kFarWeb, kDb, tcp(70)));
    CHECK_FALSE(shop.passes(kFarWeb, kDb, tcp(1)));
    CHECK(shop.passes(kFarWeb, kWeb, tcp(71)) == row.spares_later_policies);
    CHECK_FALSE(shop.passes(kFarWeb, kWeb, tcp(1)));
    CHECK(shop.passes(kFarWeb, kStranger, tcp(72)));
    CHECK_FALSE(shop.passes(kFarWeb, kStranger, tcp(1)));
  }
}

TEST_CASE("only the oldest policies of a namespace are read, and each version once") {
  Shop shop;
  const std::string to_all = R"("podSelector":{},"policyTypes":["Ingress"],"ingress":[{"ports":[{"port":)";
  const std::string padding = R"(,"padding":")" + std::string(kMostBytes / 2, 'x') + "\"";
  shop.add_policy("shop", into_db(R"({"ports":[{"port":1}]})") + padding);
  shop.add_policy("shop", into_db(R"({"ports":[{"port":2}]})") + padding);
  shop.add_policy("other", to_all + "3}]}]");
  shop.sync();
  CHECK(shop.passes(kStranger, kDb, tcp(1)));
  CHECK_FALSE(shop.passes(kStranger, kDb, tcp(2)));
  CHECK_FALSE(shop.passes(kStranger, kWeb, tcp(1)));  // the unread policy might select it
  CHECK(shop.passes(kWeb, kStranger, tcp(3)));
  CHECK(shop.plan("shop", shop.rules).too_large.size() == 1);

  const auto first = read_policies(shop.stored_in("shop"), {});
  CHECK(read_policies(shop.stored_in("shop"), first) == first);
  shop.policies[0]["metadata"].set("resourceVersion", "2");
  CHECK(read_policies(shop.stored_in("shop"), first).at(0) != first[0]);
  shop.policies.erase(shop.policies.begin());
  CHECK_FALSE(read_policies(shop.stored_in("shop"), first).at(0)->unread);
}

}  // namespace
}  // namespace coxswain::kubelet::policies
