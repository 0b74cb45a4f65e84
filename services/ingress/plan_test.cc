#include "services/ingress/plan.h"

#include <ctime>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/base/test_time_limit.h"
#include "libs/common/json/json.h"

using namespace coxswain;
using namespace coxswain::ingress;

namespace {

template <typename T>
std::shared_ptr<T> object_of(const std::string& text) {
  auto out = std::make_shared<T>();
  from_json(*json::parse(text), *out);
  return out;
}

// The Service "N" has the endpoint 10.244.0.N. Other names are addresses of endpoints.
std::string to_service(const std::string& name) {
  return R"({"service":{"name":")" + name + R"(","port":{"number":80}}})";
}

std::string rule(const std::string& host, const std::string& type, const std::string& path,
                 const std::string& service) {
  return R"({"host":")" + host + R"(","http":{"paths":[{"path":")" + path + R"(","pathType":")" + type +
         R"(","backend":)" + to_service(service) + "}]}}";
}

struct World : Objects {
  World() {
    service = [](const std::string&) {
      return object_of<api::core::v1::Service>(R"({"spec":{"ports":[{"port":80,"protocol":"TCP"}]}})");
    };
    slices = [this](const std::string& key) {
      const std::string name = key.substr(key.find('/') + 1);
      const std::shared_ptr<const api::discovery::v1::EndpointSlice> slice =
          object_of<api::discovery::v1::EndpointSlice>(
              R"({"addressType":"IPv4","ports":[{"port":)" + std::to_string(target_port) +
              R"(}],"endpoints":[{"addresses":[")" + (parse_int64(name) ? "10.244.0." : "") + name +
              R"("]},{"addresses":["10.244.9.9"],"conditions":{"ready":false}}]})");
      return std::vector{slice};
    };
    certificate = [this](const std::string& key) -> Result<CertificatePtr> {
      secrets.push_back(key);
      return CertificatePtr(CertificatePtr(),
                            reinterpret_cast<const Certificate*>(this));  // never dereferenced
    };
  }

  // Adds an Ingress that is newer than all earlier Ingresses.
  World& add(const std::string& ns, const std::vector<std::string>& rules, const std::string& more = "") {
    const auto ingress =
        object_of<Ingress>(R"({"spec":{)" + more + R"("rules":[)" + join(rules, ",") + "]}}");
    ingress->metadata.namespace_ = ns;
    ingress->metadata.creationTimestamp.unix_ms = static_cast<std::int64_t>(ingresses.size());
    ingresses.push_back(ingress);
    return *this;
  }

  Plan plan() const {
    return make_plan(*this, {.pods = Ipv4Range::parse("10.244.0.0/16"),
                             .proxies = {{0xc0000201, 80}, {0x0af40007, 80}},
                             .docker_bridges = {{.ipv4 = 0xac120001, .ipv4_mask = 0xffff0000}}});
  }

  // The last byte of the endpoint's address, or the status of the answer.
  unsigned route(const std::string& host, const std::string& path) const {
    const Backend backend = plan().table.route(host, path);
    return !backend ? 404 : backend->size() != 1 ? 503 : backend->front().address % 256;
  }

  int target_port = 8080;
  std::vector<std::string> secrets;
};

}  // namespace

TEST_CASE("hosts and paths match as Kubernetes documents it") {
  World world;
  world.add("a", {rule("a.test", "Prefix", "/aaa", "1"), rule("a.test", "Prefix", "/aaa/bbb/", "2"),
                  rule("a.test", "Exact", "/aaa", "3"), rule("*.a.test", "Prefix", "/", "4"),
                  rule("x.a.test", "Exact", "/x/", "5"), rule("", "ImplementationSpecific", "/all", "6")});
  const std::vector<std::tuple<std::string, std::string, unsigned>> rows{
      {"a.test", "/aaa", 3},       {"a.test", "/aaa/", 1},
      {"a.test", "/aaa/bbbx", 1},  {"a.test", "/aaa/bbb", 2},
      {"a.test", "/aaa/bbb/c", 2}, {"a.test", "/aaab", 404},
      {"a.test", "/AAA", 404},     {"y.a.test", "/", 4},
      {"z.y.a.test", "/", 404},    {"x.a.test", "/x/", 5},
      {"x.a.test", "/x", 4},       {"other", "/all/x", 6},
      {"a.test", "/all", 6},       {"a.test", "/aaa/" + std::string(5000, 'x'), 1}};
  for (const auto& [host, path, expected] : rows) {
    INFO(host << path);
    CHECK(world.route(host, path) == expected);
  }
}

TEST_CASE("paths that another controller would protect are closed instead of open to all") {
  struct Row {
    std::map<std::string, std::string> annotations;  // of the Ingress for /admin
    unsigned root, admin;
  };
  const Row rows[] = {
      {{{"auth-url", "http://login"}}, 2, 503},
      {{{"whitelist-source-range", "10.0.0.0/8"}}, 2, 503},
      {{{"auth-tls-secret", "a/ca"}}, 503, 503},
      {{{"auth-type", "basic"}, {"use-regex", "true"}}, 503, 503},
      {{{"auth-url", ""}, {"allowlist-source-range", "0.0.0.0/0"}, {"use-regex", "true"}}, 2, 2}};
  for (const Row& row : rows) {
    INFO(row.annotations.begin()->first);
    World world;
    world.add("a", {rule("a.test", "Prefix", "/", "2")}).add("a", {rule("a.test", "Prefix", "/admin", "2")});
    auto& annotations = std::const_pointer_cast<Ingress>(world.ingresses.back())->metadata.annotations;
    for (const auto& [name, value] : row.annotations)
      annotations["nginx.ingress.kubernetes.io/" + name] = value;
    CHECK(world.route("a.test", "/") == row.root);
    CHECK(world.route("a.test", "/admin/users") == row.admin);
    CHECK(world.plan().reports.back().problems.size() == (row.admin == 503 ? 1 : 0));
  }
}

TEST_CASE("a host is closed if ingress-nginx would protect more than whole segments") {
  const auto [type, namespace_with_patterns, expected] = GENERATE(table<std::string, std::string, unsigned>(
      {{"ImplementationSpecific", "b", 503}, {"Prefix", "a", 503}, {"Prefix", "b", 2}}));
  World world;
  const auto annotate = [&](const std::string& name, const std::string& value) {
    std::const_pointer_cast<Ingress>(world.ingresses.back())
        ->metadata.annotations["nginx.ingress.kubernetes.io/" + name] = value;
  };
  world.add("a", {rule("a.test", "Prefix", "/", "2")})
      .add("a", {rule("a.test", type, "/admin", "2"), rule("b.test", "Prefix", "/admin", "2")});
  annotate("auth-url", "http://login");
  world.add(namespace_with_patterns, {rule("a.test", "Prefix", "/other", "3")});
  annotate("use-regex", "True");
  CHECK(world.route("a.test", "/admin.php") == expected);
  world.add("a", {rule("b.test", "Prefix", "/", "4")});
  annotate("use-regex", "False");
  CHECK(world.route("b.test", "/") == 4);
}

TEST_CASE("a large annotation is not read again for each path") {
  World world;
  world.add("a", std::vector(10'000, rule("a.test", "Prefix", "/", "2")));
  auto& annotations = std::const_pointer_cast<Ingress>(world.ingresses.back())->metadata.annotations;
  annotations["nginx.ingress.kubernetes.io/allowlist-source-range"] = std::string(250'000, '0');
  const std::clock_t began = std::clock();
  CHECK(world.route("a.test", "/") == 503);
  CHECK(std::clock() - began < processor_time_limit(3));
}

TEST_CASE("a default backend gets unmatched requests, except for the hosts of other namespaces") {
  World world;
  world.add("a", {rule("a.test", "Exact", "/", "1")}, R"("defaultBackend":)" + to_service("2") + ",");
  world.add("b", {rule("b.test", "Exact", "/", "3")});
  CHECK(world.route("a.test", "/x") == 2);
  CHECK(world.route("unknown", "/") == 2);
  CHECK(world.route("b.test", "/x") == 404);
  world.add("c", {}, R"("defaultBackend":)" + to_service("4") + ",");
  CHECK(world.route("unknown", "/") == 4);
  CHECK(world.route("a.test", "/x") == 2);
}

TEST_CASE("a namespace cannot take paths, names or TLS handshakes from another namespace's host") {
  World world;
  world.add("a", {rule("a.test", "Prefix", "/", "1"), rule("*.w.test", "Prefix", "/", "1")});
  world.add("thief", {rule("a.test", "Exact", "/login", "9"), rule("x.w.test", "Prefix", "/", "9")},
            R"("tls":[{"hosts":["a.test"],"secretName":"s"}],)");
  world.add("thief", {rule("*.test", "Prefix", "/", "9")}, R"("tls":[{"secretName":"s"}],)");
  CHECK(world.route("a.test", "/login") == 1);
  CHECK(world.route("x.w.test", "/") == 1);
  const Plan plan = world.plan();
  CHECK(plan.table.site_with_certificate("a.test") == nullptr);
  CHECK(plan.table.site_with_certificate("free.test") != nullptr);
  CHECK(world.secrets.at(0) == "thief/s");
  CHECK(!plan.reports[1].served);
  CHECK(plan.reports[1].problems.size() == 2);
  CHECK(plan.owners == Owners{{"_.test", "thief"}, {"_.w.test", "a"}, {"a.test", "a"}});
}

TEST_CASE("a namespace keeps a recorded host while it uses the host, even against older Ingresses") {
  World world;
  world.add("old", {rule("a.test", "Prefix", "/", "9")}).add("a", {rule("a.test", "Prefix", "/", "1")});
  world.owners = {{"a.test", "a"}};
  CHECK(world.route("a.test", "/") == 1);
  world.ingresses.pop_back();
  CHECK(world.route("a.test", "/") == 9);
}

TEST_CASE("endpoints cannot expose the node's protected addresses and ports") {
  const std::vector<std::tuple<std::string, int, unsigned>> rows{
      {"127.0.0.1", 8080, 503},  {"0.0.0.0", 8080, 503},  {"169.254.169.254", 80, 503},
      {"192.0.2.1", 10250, 503}, {"192.0.2.1", 22, 503},  {"192.0.2.1", 80, 503},
      {"192.0.2.1", 8080, 1},    {"10.244.0.7", 6443, 7}, {"10.244.0.7", 80, 7}};
  for (const auto& [address, port, expected] : rows) {
    World world;
    world.target_port = port;
    INFO(address << ":" << port);
    CHECK(world.add("a", {rule("", "Prefix", "/", address)}).route("", "/") == expected);
  }
}

TEST_CASE("containers outside of the cluster are no backends") {
  for (const auto& [address, expected] :
       {std::pair{"172.18.0.2", 503U}, {"172.18.0.1", 1U}, {"172.19.0.2", 2U}})
    CHECK(World().add("a", {rule("", "Prefix", "/", address)}).route("", "/") == expected);
}

TEST_CASE("the limit on backends applies to each namespace separately") {
  std::vector<std::string> rules;
  for (int i = 0; i < 1'500; ++i)
    rules.push_back(rule("a.test", "Exact", "/" + std::to_string(i), "s" + std::to_string(i)));
  World world;
  world.add("a", rules).add("b", {rule("b.test", "Prefix", "/", "1")});
  int searches = 0;
  world.service = [&searches, find = world.service](const std::string& key) {
    ++searches;
    return find(key);
  };
  CHECK(world.route("b.test", "/") == 1);
  CHECK(searches == 1'001);
}

TEST_CASE("a namespace has a limited number of names, so that it cannot delay the endpoints of others") {
  World world;
  world.add("a", {rule("a.test", "Prefix", "/", "1")});
  world.add("a", {rule("more.test", "Prefix", "/", "1")},
            R"("tls":[{"hosts":[)" + join(std::vector<std::string>(20'000, "\"x\""), ",") + "]}],");
  world.add("b", {rule("b.test", "Prefix", "/", "2")});
  CHECK(world.route("a.test", "/") == 1);
  CHECK(world.route("b.test", "/") == 2);
  const Report last = world.plan().reports.back();
  CHECK_FALSE(last.served);
  CHECK_THAT(last.problems.at(0), Catch::Contains("20000 rules, paths and TLS hosts"));
  std::const_pointer_cast<Ingress>(world.ingresses[1])
      ->metadata.annotations["nginx.ingress.kubernetes.io/auth-type"] = "basic";
  CHECK(world.route("a.test", "/") == 503);
}

TEST_CASE("a namespace has a limited number of endpoints") {
  std::vector<std::string> rules;
  for (int i = 0; i < 200; ++i)
    rules.push_back(rule("a.test", "Exact", "/" + std::to_string(i), std::to_string(i)));
  World world;
  world.add("a", rules).add("b", {rule("b.test", "Prefix", "/", "1")});
  auto large = std::make_shared<api::discovery::v1::EndpointSlice>(*world.slices("a/1").at(0));
  large->endpoints.resize(998, large->endpoints.front());
  world.slices = [&large](const std::string&) {
    return std::vector<std::shared_ptr<const api::discovery::v1::EndpointSlice>>{large};
  };
  const Plan plan = world.plan();
  CHECK(plan.table.route("a.test", "/99")->size() == 997);
  CHECK(plan.table.route("a.test", "/100")->empty());
  CHECK_THAT(plan.reports[0].problems.at(0), Catch::Contains("100000 endpoints"));
  CHECK(plan.table.route("b.test", "/")->size() == 997);
}

TEST_CASE("requests to an address go to the rules without a host") {
  World world;
  world.add("a", {rule("", "Prefix", "/", "1")});
  world.add("thief", {rule("*.0.2.10", "Prefix", "/", "9"), rule("10.example", "Prefix", "/", "8")},
            R"("tls":[{"hosts":["192.0.2.11"]}],)");
  CHECK(world.route("192.0.2.10", "/") == 1);
  CHECK(world.route("192.0.2.11", "/") == 1);
  CHECK(world.route("10.example", "/") == 8);
}
