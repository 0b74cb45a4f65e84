// Tests requests of users who are not administrators.
#include <chrono>
#include <thread>

#include "libs/registry/authorization/role_bindings.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kRbac = "/apis/rbac.authorization.k8s.io/v1";
const std::string kPods = "/api/v1/namespaces/default/pods";

// Adds a second registry on the same store, which authenticates users by their certificates.
struct UserCluster : Cluster {
  Registry users{*store, Options()};
  UserCluster() { REQUIRE(users.bootstrap().ok()); }

  std::string as(const std::string& user, const std::string& method, const std::string& target,
                 const std::string& body = {}, const std::vector<std::string>& groups = {}) {
    http::Request request = make_request(method, target, body);
    request.peer.common_name = user;
    request.peer.organizations = groups;
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    users.handle(exchange);
    REQUIRE(exchange->wait_done());
    return std::to_string(exchange->status()) + " " + exchange->body();
  }
  // A change of roles takes effect a moment later.
  bool soon(const std::string& user, const std::string& target, const std::string& status) {
    for (int i = 0; i < 3'000; ++i) {
      if (as(user, "GET", target).starts_with(status)) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
  }
};

std::string binding(const std::string& user, const std::string& role, const std::string& name = "b") {
  return R"({"metadata":{"name":")" + name + R"("},"roleRef":{"kind":"ClusterRole","name":")" + role +
         R"(","apiGroup":"rbac.authorization.k8s.io"},"subjects":[{"kind":"User","name":")" + user +
         R"("}]})";
}

}  // namespace

TEST_CASE("an idle watch ends when its binding is gone") {
  Cluster cluster;
  cluster.json("POST", kRbac + "/clusterrolebindings", 201, binding("jane", "cluster-admin"));
  Options options;
  options.bookmark_interval_ms = 50;
  cluster.restart(options);
  auto watch = std::make_shared<LocalExchange>(make_request("GET", kPods + "?watch=1"));
  watch->mutable_request().headers.emplace_back("Impersonate-User", "jane");
  cluster.registry->handle(watch);
  cluster.json("DELETE", kRbac + "/clusterrolebindings/b", 200);
  CHECK(watch->wait_done());
  CHECK(watch->status() == 200);
}

TEST_CASE("users have the permissions of a role for as long as their binding exists") {
  UserCluster cluster;
  const std::string refused = cluster.as("jane", "GET", kPods);
  CHECK(refused.starts_with("403"));
  CHECK(
      refused.contains(R"(pods is forbidden: User \"jane\" cannot list resource \"pods\" in API group \"\" )"
                       R"(in the namespace \"default\")"));
  CHECK(cluster.as("jane", "GET", "/apis").starts_with("200"));  // every user may read discovery
  CHECK(cluster.as("jane", "GET", "/metrics").starts_with("403"));

  cluster.json("POST", kRbac + "/clusterroles", 201,
               R"({"metadata":{"name":"reader"},"rules":[{"verbs":["get","list"],"apiGroups":[""],)"
               R"("resources":["pods","configmaps"]}]})");
  cluster.json("POST", kRbac + "/namespaces/default/rolebindings", 201, binding("jane", "reader"));
  REQUIRE(cluster.soon("jane", kPods, "200"));
  CHECK(cluster.as("jane", "GET", "/api/v1/namespaces/kube-system/pods").starts_with("403"));
  CHECK(cluster.as("jane", "GET", "/api/v1/pods").starts_with("403"));
  CHECK(cluster.as("jane", "DELETE", kPods + "/x").starts_with("403"));
  CHECK(cluster.as("john", "GET", kPods).starts_with("403"));

  const auto can = [&](const std::string& verb) {
    const std::string answer =
        cluster.as("jane", "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                   R"({"spec":{"resourceAttributes":{"namespace":"default","verb":")" + verb +
                       R"(","resource":"pods"}}})");
    CAPTURE(answer);
    CHECK(answer.starts_with("201"));
    return answer.contains(R"("allowed":true)");
  };
  CHECK(can("list"));
  CHECK_FALSE(can("delete"));
  const std::string rules =
      cluster.as("jane", "POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                 R"({"spec":{"namespace":"default"}})");
  CHECK(rules.contains(R"("resources":["pods","configmaps"])"));

  cluster.json("DELETE", kRbac + "/namespaces/default/rolebindings/b", 200);
  CHECK(cluster.soon("jane", kPods, "403"));
}

TEST_CASE("a rule for one name does not allow creating objects with other names") {
  UserCluster cluster;
  const std::string maps = "/api/v1/namespaces/default/configmaps",
                    of_mine = "?fieldSelector=metadata.name%3Dmine";
  cluster.json("POST", kRbac + "/clusterroles", 201,
               R"({"metadata":{"name":"owner"},"rules":[{"verbs":["*"],"apiGroups":[""],)"
               R"("resources":["configmaps"],"resourceNames":["mine"]}]})");
  cluster.json("POST", kRbac + "/namespaces/default/rolebindings", 201, binding("jane", "owner"));
  REQUIRE(cluster.soon("jane", maps + of_mine, "200"));
  CHECK(cluster.as("jane", "GET", maps).starts_with("403"));
  CHECK(cluster.as("jane", "POST", maps + of_mine, R"({"metadata":{"name":"other"}})").starts_with("403"));
}

TEST_CASE("read-only users cannot run commands in containers") {
  UserCluster cluster;
  cluster.json("POST", kRbac + "/clusterroles", 201,
               R"({"metadata":{"name":"auditor"},"rules":[{"verbs":["get","list","watch"],)"
               R"("apiGroups":["*"],"resources":["*"]}]})");
  cluster.json("POST", kRbac + "/clusterrolebindings", 201, binding("jane", "auditor"));
  REQUIRE(cluster.soon("jane", kPods, "200"));
  CHECK(cluster.as("jane", "GET", kPods + "/x/log").starts_with("404"));
  for (const char* way : {"/x/exec?command=id", "/x/attach", "/x/portforward"}) {
    CAPTURE(way);
    const std::string refused = cluster.as("jane", "GET", kPods + way);
    CHECK(refused.starts_with("403"));
    CHECK(refused.contains("cannot create resource"));
  }
}

TEST_CASE("a request that impersonates a user has only the rights of this user") {
  UserCluster cluster;
  const auto ask = [&](const std::string& user, const std::string& group, const http::Headers& headers) {
    http::Request request = make_request("GET", kPods);
    request.headers = headers;
    request.peer = {user, {group}};
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    cluster.users.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange->status();
  };
  cluster.json(
      "POST", kRbac + "/clusterroles", 201,
      R"({"metadata":{"name":"reader"},"rules":[{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}]})");
  cluster.json("POST", kRbac + "/namespaces/default/rolebindings", 201, binding("jane", "reader"));
  REQUIRE(cluster.soon("jane", kPods, "200"));
  CHECK(ask("root", "system:masters", {}) == 200);
  CHECK(ask("root", "system:masters", {{"Impersonate-User", "jane"}}) == 200);
  CHECK(ask("root", "system:masters", {{"Impersonate-User", "john"}}) == 403);
  CHECK(ask("root", "system:masters",
            {{"Impersonate-User", "john"}, {"Impersonate-Group", "system:masters"}}) == 200);
  CHECK(ask("root", "system:masters", {{"Impersonate-Group", "x"}}) == 400);
  CHECK(ask("root", "system:masters", {{"Impersonate-User", "jane"}, {"Impersonate-Extra-a", "x"}}) == 200);
  CHECK(ask("root", "system:masters", {{"Impersonate-Uid", "x"}}) == 400);
  CHECK(ask("root", "system:masters", {{"Impersonate-User", "\xff"}}) == 400);
  CHECK(ask("john", "users", {{"Impersonate-User", "jane"}}) == 403);

  cluster.json("POST", kRbac + "/clusterroles", 201, R"({"metadata":{"name":"actor"},"rules":[
      {"verbs":["impersonate","list"],"apiGroups":[""],"resources":["users","pods"]},
      {"verbs":["impersonate"],"apiGroups":["authentication.k8s.io"],"resources":["userextras/a/b"],"resourceNames":["x"]}]})");
  cluster.json("POST", kRbac + "/clusterrolebindings", 201, binding("john", "actor"));
  REQUIRE(cluster.soon("john", kPods, "200"));
  CHECK(ask("john", "users", {{"Impersonate-User", "jane"}, {"Impersonate-Extra-A%2Fb", "x"}}) == 200);
  for (const http::Header& more : http::Headers{
           {"Impersonate-Extra-A%2Fb", "y"}, {"Impersonate-Extra-C", "x"}, {"Impersonate-Uid", "x"}})
    CHECK(ask("john", "users", {{"Impersonate-User", "jane"}, more}) == 403);
}

TEST_CASE("users can grant only what they have") {
  UserCluster cluster;
  const auto rule = [](const std::string& verbs) {
    return R"({"verbs":[)" + verbs +
           R"(],"apiGroups":["rbac.authorization.k8s.io"],"resources":["roles","rolebindings"]})";
  };
  cluster.json(
      "POST", kRbac + "/clusterroles", 201,
      R"({"metadata":{"name":"granter"},"rules":[)" + rule(R"("get","list","create","update")") + "]}");
  cluster.json("POST", kRbac + "/namespaces/default/rolebindings", 201, binding("jane", "granter"));
  const std::string roles = kRbac + "/namespaces/default/roles",
                    bindings = kRbac + "/namespaces/default/rolebindings";
  REQUIRE(cluster.soon("jane", roles, "200"));
  CHECK(cluster.as("jane", "POST", roles, R"({"metadata":{"name":"a"},"rules":[)" + rule(R"("get")") + "]}")
            .starts_with("201"));
  const std::string more =
      cluster.as("jane", "POST", roles, R"({"metadata":{"name":"c"},"rules":[)" + rule(R"("delete")") + "]}");
  CHECK(more.starts_with("403"));
  CHECK(more.contains("attempting to grant RBAC permissions not currently held"));
  CHECK(cluster.as("jane", "POST", bindings, binding("john", "granter", "d")).starts_with("201"));
  CHECK(cluster.as("jane", "POST", bindings, binding("jane", "cluster-admin", "e")).starts_with("403"));
}

TEST_CASE("users cannot gain the rules of a ClusterRole by changing its labels") {
  UserCluster cluster;
  const std::string roles = kRbac + "/clusterroles";
  cluster.json("POST", roles, 201,
               R"({"metadata":{"name":"editor"},"rules":[{"verbs":["get","list","update"],)"
               R"("apiGroups":["rbac.authorization.k8s.io"],"resources":["clusterroles"]}]})");
  cluster.json("POST", kRbac + "/clusterrolebindings", 201, binding("jane", "editor"));
  REQUIRE(cluster.soon("jane", roles, "200"));
  for (const auto& [name, status] : {std::pair("cluster-admin", "403"), std::pair("editor", "200")}) {
    json::Value role = cluster.json("GET", roles + "/" + name, 200);
    role["metadata"]["labels"].set("rbac.authorization.k8s.io/aggregate-to-view", "true");
    CHECK(cluster.as("jane", "PUT", roles + "/" + name, json::write(role)).substr(0, 3) == status);
  }
  // A PUT that creates an object is authorized as `create`.
  CHECK(cluster.as("jane", "PUT", roles + "/new", R"({"metadata":{"name":"new"},"rules":[]})")
            .starts_with("403"));
}

// One small RoleBinding can name a user thousands of times, and one Role can have thousands of rules.
TEST_CASE("a request checks a limited number of rules, cluster-wide rules first") {
  RoleBindings roles;
  const UserInfo jane{"jane", {"readers"}};
  const auto set = [&](const char* resource, const char* ns, const char* name, const std::string& text) {
    const json::Value object = json::parse(text).value();
    roles.set(resource, ns, name, &object);
  };
  const auto bound = [](const std::string& kind, const std::string& role, const std::string& subjects) {
    return R"({"roleRef":{"kind":")" + kind + R"(","name":")" + role + R"("},"subjects":[)" + subjects + "]}";
  };
  const auto list = [](std::size_t count, const std::string& element) {
    std::string text = element;
    for (std::size_t i = 1; i < count; ++i) text += "," + element;
    return text;
  };
  const std::string rule = R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"]})";
  const std::string me = R"({"kind":"User","name":"jane"})";
  set("roles", "shop", "many", R"({"rules":[)" + list(1'000, rule) + "]}");
  set("rolebindings", "shop", "b", bound("Role", "many", list(1'000, me)));
  CHECK(roles.rules_of(jane, "shop").size() == 1'000);  // without the limit, there would be a million rules
  CHECK(roles.allows(jane, {.verb = "get", .resource = "pods", .ns = "shop"}));

  set("roles", "shop", "more", R"({"rules":[)" + list(RoleBindings::kMostTexts, rule) + "]}");
  set("rolebindings", "shop", "a", bound("Role", "more", me));
  CHECK(roles.rules_of(jane, "shop").size() == 1'000);
  set("clusterroles", "", "reader",
      R"({"rules":[{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}]})");
  set("clusterrolebindings", "", "readers",
      bound("ClusterRole", "reader", R"({"kind":"Group","name":"readers"})"));
  CHECK(roles.allows(jane, {.verb = "list", .resource = "pods", .ns = "shop"}));

  roles.set("rolebindings", "shop", "b", nullptr);
  CHECK_FALSE(roles.allows(jane, {.verb = "get", .resource = "pods", .ns = "shop"}));
}

TEST_CASE("a long string in a role counts as several towards the limit") {
  RoleBindings roles;
  const json::Value role =
      json::parse(R"({"rules":[{"verbs":["get"],"resourceNames":[")" + std::string(500'000, 'x') + R"("]}]})")
          .value();
  for (const std::string name : {"a", "b", "c", "d"}) {
    const json::Value bound = json::parse(binding("jane", name)).value();
    roles.set("clusterroles", "", name, &role);
    roles.set("rolebindings", "shop", name, &bound);
  }
  CHECK(roles.rules_of({"jane", {}}, "shop").size() == 2);
}

TEST_CASE("the name servers may write only their own Service and EndpointSlices") {
  UserCluster cluster;
  std::vector<std::string> groups;
  const auto make = [&](const std::string& ns, const std::string& node, const std::string& service) {
    const std::string slice =
        R"({"metadata":{"name":"kube-dns-)" + node + R"(","labels":{"kubernetes.io/service-name":")" +
        service + R"("}},"addressType":"IPv4","endpoints":[{"addresses":["192.0.2.1"],"nodeName":")" + node +
        R"("}]})";
    return cluster
        .as("system:coxswain-dns", "POST", "/apis/discovery.k8s.io/v1/namespaces/" + ns + "/endpointslices",
            slice, groups)
        .substr(0, 3);
  };
  REQUIRE(cluster.soon("system:coxswain-dns", "/apis/discovery.k8s.io/v1/endpointslices", "200"));
  // The old certificate, which all nodes shared, names no node.
  CHECK(make("kube-system", "n0", "kube-dns") == "403");
  groups = {"coxswain:on:n1"};
  CHECK(make("kube-system", "n2", "kube-dns") == "403");
  CHECK(make("kube-system", "n1", "metrics") == "403");
  CHECK(make("default", "n1", "kube-dns") == "403");
  CHECK(make("kube-system", "n1", "kube-dns") == "201");

  // One node must not create a Service that leaves the pods of all nodes without DNS.
  const auto make_service = [&](std::string_view from, std::string_view to) {
    std::string service =
        R"({"metadata":{"name":"kube-dns"},"spec":{"clusterIP":"10.96.0.10","internalTrafficPolicy":"Local",)"
        R"("ports":[{"name":"dns","protocol":"UDP","port":53},{"name":"dns-tcp","port":53}]}})";
    service.replace(service.find(from), from.size(), to);
    return cluster
        .as("system:coxswain-dns", "POST", "/api/v1/namespaces/kube-system/services", service, groups)
        .substr(0, 3);
  };
  const std::pair<const char*, const char*> harmful[] = {
      {"10.96.0.10", "10.96.0.11"},
      {"10.96.0.10", "None"},
      {"53", "54"},
      {"dns-tcp", "other"},
      {R"("name")", R"("labels":{"service.kubernetes.io/service-proxy-name":"x"},"name")"},
      {R"("name")", R"("finalizers":["a.b/c"],"name")"},
      {R"("name")", R"("ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"p","uid":"1"}],"name")"}};
  for (const auto& [from, to] : harmful) {
    INFO(to);
    CHECK(make_service(from, to) == "403");
  }
  CHECK(make_service("", "") == "201");
}

TEST_CASE("neither a node nor a user can make a pod too large for other writers") {
  UserCluster cluster;
  const std::string merge = "application/merge-patch+json", target = kPods + "/p";
  cluster.json(
      "POST", kPods, 201,
      R"({"metadata":{"name":"p","annotations":{"a":"1"}},"spec":{"nodeName":"n1","containers":[{"name":"c","image":"i"}]}})");
  const auto filled = [](std::size_t bytes) {
    return R"({"metadata":{"name":"p","annotations":{"a":"1"}},"status":{"message":")" +
           std::string(bytes, 'x') + "\"}}";
  };
  const auto fill_as_node = [&](std::size_t bytes) {
    return cluster.as("system:node:n1", "PUT", target + "/status", filled(bytes), {"system:nodes"})
        .substr(0, 3);
  };
  CHECK(fill_as_node(1'000'000) == "200");
  CHECK(fill_as_node(1'100'000) == "413");
  constexpr std::size_t kMost = 1536 << 10;
  cluster.json("PUT", target + "/status", 413, filled(kMost - 4'000));
  cluster.json("PUT", target + "/status", 200, filled(kMost - 20'000));
  cluster.json("PATCH", target, 413, R"({"metadata":{"managedFields":[{}],"annotations":{"a":"12"}}})",
               merge);
  cluster.json("PATCH", target, 200, R"({"metadata":{"annotations":{"a":"2"}}})", merge);
  cluster.json("DELETE", target + "?propagationPolicy=Foreground", 200);
  cluster.json("PATCH", target, 422,
               R"({"metadata":{"finalizers":["foregroundDeletion","foregroundDeletion"]}})", merge);
  cluster.json("PATCH", target, 413, R"({"metadata":{"finalizers":null,"annotations":{"a":"12"}}})", merge);
  cluster.json("PATCH", target, 200, R"({"metadata":{"finalizers":null}})", merge);
}

TEST_CASE("kubelets write the objects of their own node") {
  UserCluster cluster;
  const auto pod = [](const std::string& name, const std::string& node) {
    return R"({"metadata":{"name":")" + name + R"("},"spec":{"nodeName":")" + node +
           R"(","containers":[{"name":"c","image":"i"}]}})";
  };
  cluster.json("POST", kPods, 201, pod("mine", "n1"));
  cluster.json("POST", kPods, 201, pod("other", "n2"));
  const auto as_node = [&](const std::string& method, const std::string& target,
                           const std::string& body = {}) {
    return cluster.as("system:node:n1", method, target, body, {"system:nodes"}).substr(0, 3);
  };
  std::string tainted = R"({"metadata":{"name":"n1"},"spec":{"taints":[{"key":"k","effect":"NoExecute"})";
  for (int i = 0; i < 100; ++i) tainted += R"(,{"key":"k)" + std::to_string(i) + R"(","effect":"NoExecute"})";
  CHECK(as_node("POST", "/api/v1/nodes", tainted + "]}}") == "403");
  std::string labelled = R"({"metadata":{"name":"n1","labels":{"k":"")";
  for (int i = 0; i < 1000; ++i) labelled += ",\"k" + std::to_string(i) + "\":\"\"";
  CHECK(as_node("POST", "/api/v1/nodes", labelled + "}}}") == "403");
  CHECK(as_node("POST", "/api/v1/nodes", R"({"metadata":{"name":"n1","finalizers":["a/b"]}})") == "403");
  CHECK(as_node("PUT", kPods + "/mine/status", R"({"metadata":{"name":"mine","finalizers":["a/b"]}})") ==
        "403");
  CHECK(as_node("POST", "/api/v1/nodes", R"({"metadata":{"name":"n1"}})") == "201");
  CHECK(as_node("POST", "/api/v1/nodes", R"({"metadata":{"name":"n3"}})") == "403");
  json::Value node = cluster.json("GET", "/api/v1/nodes/n1", 200);
  CHECK(as_node("PUT", "/api/v1/nodes/n1", json::write(node)) == "200");
  node = cluster.json("GET", "/api/v1/nodes/n1", 200);
  const json::Value taint = json::Value::object({{"key", "a"}, {"effect", "NoSchedule"}});
  node.set("spec", json::Value::object({{"taints", json::Value::array({taint})}}));
  CHECK(as_node("PUT", "/api/v1/nodes/n1", json::write(node)) == "403");
  for (const char* spec : {R"({"podCIDR":"10.244.7.0/24"})", R"({"podCIDRs":["10.244.7.0/24"]})"}) {
    node.set("spec", json::parse(spec).value());
    CHECK(as_node("PUT", "/api/v1/nodes/n1", json::write(node)) == "403");
  }
  // A kubelet must keep its Node small enough that taints can still be added.
  const auto with_status = [](std::size_t bytes) {
    return R"({"metadata":{"name":"n1"},"status":{"volumesInUse":[")" + std::string(bytes, 'v') + R"("]}})";
  };
  CHECK(as_node("PUT", "/api/v1/nodes/n1/status", with_status(1'560'000)) == "403");
  CHECK(as_node("PUT", "/api/v1/nodes/n1/status", with_status(1'000'000)) == "200");
  CHECK(as_node("GET", "/api/v1/pods?fieldSelector=spec.nodeName%3Dn1") == "200");
  CHECK(as_node("GET", "/api/v1/pods") == "403");
  CHECK(as_node("GET", "/api/v1/secrets") == "403");
  CHECK(as_node("DELETE", kPods + "/other", R"({"gracePeriodSeconds":0})") == "403");
  // A long grace period would keep the pod's tokens valid.
  CHECK(as_node("DELETE", kPods + "/mine", R"({"gracePeriodSeconds":31})") == "403");
  CHECK(as_node("POST", kPods + "/mine/eviction",
                R"({"metadata":{"name":"mine"},"deleteOptions":{"gracePeriodSeconds":31}})") == "403");
  CHECK(as_node("POST", kPods + "/mine/eviction",
                R"({"metadata":{"name":"mine"},"deleteOptions":{"gracePeriodSeconds":30}})") == "201");
  CHECK(as_node("DELETE", kPods + "/mine", R"({"gracePeriodSeconds":0})") == "200");
  CHECK(as_node("POST", kPods, pod("new", "n1")) == "403");
}

TEST_CASE("a node can neither attract pods nor displace the pods of a controller") {
  UserCluster cluster;
  const auto as_node = [&](const std::string& method, const std::string& target, const json::Value& body) {
    return cluster.as("system:node:n1", method, target, json::write(body), {"system:nodes"}).substr(0, 3);
  };
  // Returns the HTTP status of a PUT that changes one member of the metadata.
  const auto change = [&](const std::string& target, const char* member, const std::string& value) {
    json::Value object = cluster.json("GET", target, 200);
    object["metadata"].set(member, json::parse(value).value());
    return as_node("PUT", target, object);
  };
  const auto create = [&](const std::string& target, const std::string& text) {
    return as_node("POST", target, json::parse(text).value());
  };
  const std::string node = "/api/v1/nodes/n1";

  // The garbage collector would delete the Node, and it could come back without its taints.
  const std::string lost = R"([{"apiVersion":"v1","kind":"Namespace","name":"none","uid":"1"}])";
  CHECK(create("/api/v1/nodes?dryRun=All", R"({"metadata":{"name":"n1","ownerReferences":)" + lost + "}}") ==
        "403");
  REQUIRE(create("/api/v1/nodes", R"({"metadata":{"name":"n1"}})") == "201");
  CHECK(change(node, "ownerReferences", lost) == "403");

  for (const auto& [label, status] :
       {std::pair("disk", "200"), std::pair("example.com/rack", "200"),
        std::pair("notkubernetes.io/a", "200"), std::pair("kubernetes.io/hostname", "200"),
        std::pair("topology.kubernetes.io/zone", "200"), std::pair("node.kubernetes.io/a", "200"),
        std::pair("a.kubelet.kubernetes.io/b", "200"),
        std::pair("node-role.kubernetes.io/control-plane", "403"), std::pair("a.k8s.io/b", "403"),
        std::pair("node-restriction.kubernetes.io/a", "403"),
        std::pair("a.node-restriction.kubernetes.io/b", "403")}) {
    CAPTURE(label);
    CHECK(change(node + "/status", "labels", "{" + json::write(label) + R"(:"x"})") == status);
  }
  cluster.json("PATCH", node, 200, R"({"metadata":{"labels":{"node-role.kubernetes.io/worker":""}}})",
               "application/merge-patch+json");
  CHECK(change(node, "annotations", R"({"a":"b"})") == "200");
  CHECK(change(node, "labels", "{}") == "403");

  const std::string csi_nodes = "/apis/storage.k8s.io/v1/csinodes";
  CHECK(create(csi_nodes, R"({"metadata":{"name":"n1"},"spec":{"drivers":[]}})") == "201");
  CHECK(create(csi_nodes, R"({"metadata":{"name":"n2"},"spec":{"drivers":[]}})") == "403");

  // This role includes the permission for mirror pods.
  cluster.json("POST", kRbac + "/namespaces/default/rolebindings", 201,
               binding("system:node:n1", "cluster-admin"));
  REQUIRE(cluster.soon("system:node:n1", kPods, "200"));
  // A ReplicaSet would adopt a pod without a controller, and delete one of its own.
  const auto mirror = [&](const std::string& owners) {
    return create(kPods, R"({"metadata":{"name":"m","annotations":{"kubernetes.io/config.mirror":"x"},)"
                         R"("ownerReferences":[)" +
                             owners +
                             R"(]},"spec":{"nodeName":"n1","containers":[{"name":"c","image":"i"}]}})");
  };
  const std::string uid = cluster.json("GET", node, 200).get_string_path({"metadata", "uid"});
  const std::string own = R"({"apiVersion":"v1","kind":"Node","name":"n1","uid":")";
  CHECK(mirror("") == "403");
  CHECK(mirror(own + uid + "\"}") == "403");
  CHECK(mirror(own + R"(1","controller":true})") == "403");
  CHECK(mirror(R"({"apiVersion":"apps/v1","kind":"ReplicaSet","name":"n1","controller":true,"uid":")" + uid +
               "\"}") == "403");
  CHECK(mirror(own + uid + R"(","controller":true})") == "201");
  CHECK(change(kPods + "/m/status", "annotations", R"({"kubernetes.io/config.mirror":"x","a":"b"})") ==
        "403");
  CHECK(change(kPods + "/m/status", "annotations", R"({"kubernetes.io/config.mirror":"x"})") == "200");
  CHECK(change(kPods + "/m/status", "labels", R"({"app":"web"})") == "403");
}
