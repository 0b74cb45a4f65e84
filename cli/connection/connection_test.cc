#include <catch2/catch.hpp>

#include "cli/connection/config_edit.h"
#include "cli/connection/endpoint.h"
#include "libs/http/client.h"

namespace coxswain::cli {

TEST_CASE("only reads, dry runs and reviews pass a protected context") {
  struct Case {
    bool changes;
    const char *method, *target, *body = "";
  };
  const Case cases[] = {
      {false, "GET", "/api/v1/namespaces/a/pods/exec"},
      {false, "GET", "/api/v1/namespaces/exec"},
      {false, "GET", "/api/v1/namespaces/a/pods/b/log"},
      {false, "GET", "/api/v1/nodes/n/proxy/metrics"},
      {true, "GET", "/api/v1/namespaces/a/pods/b/exec?command=sh"},
      {true, "GET", "/api/v1/namespaces/a/pods/b/%61ttach"},
      {true, "POST", "/api/v1/namespaces/a/pods/b/portforward?dryRun=All"},
      {true, "POST", "/api/v1/namespaces/a/services/b/proxy/x?dryRun=All"},
      {true, "POST", "/api/v1/namespaces"},
      {false, "POST", "/api/v1/namespaces?fieldManager=a&dryRun=All"},
      {true, "POST", "/api/v1/namespaces?fieldManager=dryRun=All"},
      {false, "DELETE", "/api/v1/namespaces/a?dryRun=All"},
      {true, "DELETE", "/api/v1/namespaces/a?dryRun=All", "{}"},
      {false, "DELETE", "/api/v1/namespaces/a", R"({"dryRun":["All"]})"},
      {true, "PUT", "/api/v1/namespaces/a", R"({"dryRun":["All"]})"},
      {true, "POST", "/api/v1/namespaces/a/pods/b/eviction", "{}"},
      {false, "POST", "/api/v1/namespaces/a/pods/b/eviction", R"({"deleteOptions":{"dryRun":["All"]}})"},
      {true, "POST", "/api/v1/namespaces/a/serviceaccounts/b/token"},
      {false, "POST", "/apis/authorization.k8s.io/v1/namespaces/a/localsubjectaccessreviews"},
      {true, "POST", "/apis/example.com/v1/bookreviews"},
      {true, "POST", "/store/v1/compact?dryRun=All"},
      {false, "POST", "/insight/v1/find"},
      {true, "POST", "/insight/v1/%2e./../api/v1/namespaces"},
      {true, "DELETE", "/api/v1/namespaces/a#?dryRun=All"},
  };
  for (const Case& c : cases) {
    INFO(c.method << " " << c.target << " " << c.body);
    CHECK(may_change_cluster({.method = c.method, .target = c.target, .body = c.body}) == c.changes);
  }
  CHECK(may_change_cluster(
      {.target = "/api/v1/nodes/n/proxy/exec/a/b/c", .headers = {{"upgrade", "websocket"}}}));
}

TEST_CASE("NO_PROXY has domains, addresses, ranges and ports") {
  struct Case {
    bool bypasses;
    const char *url, *no_proxy;
  };
  const Case cases[] = {
      {false, "https://a.example", ""},
      {true, "https://127.0.0.9:6443", ""},
      {true, "https://[::1]:6443", ""},
      {true, "https://a.example", "x, *"},
      {true, "https://A.example", "example"},
      {false, "https://anexample", "example"},
      {true, "https://a.example", "*.example"},
      {false, "https://example", ".example"},
      {true, "https://example", "example:443"},
      {false, "https://example:6443", "example:443"},
      {true, "https://10.1.255.3", "10.0.0.0/15"},
      {false, "https://10.2.0.3", "10.0.0.0/15,2.0.3,10.0.0.0/99"},
      {true, "https://[fd00::1]", "fd00::/8"},
      {true, "https://[fd00::1]:1", "fd00:0::1"},
  };
  for (const Case& c : cases) {
    INFO(c.url << " " << c.no_proxy);
    CHECK(bypasses_proxy(*split_url(c.url), c.no_proxy) == c.bypasses);
  }
}

TEST_CASE("a wrong kubeconfig is explained") {
  const std::string start = "current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\n";
  const std::string cluster = start + "clusters: [{name: c, cluster: {server: 'https://a'}}]\n";
  const std::pair<std::string, const char*> cases[] = {
      {"kind: Pod", "not a kubeconfig"},
      {"contexts: [{name: x, context: {namespace: 123}}]", "put it in quotes"},
      {"users: [{name: u}, {name: u}]", "appears twice"},
      {"users: [{name: u, user: []}]", "must be a mapping"},
      {"", "no current-context"},
      {start, "has no cluster \"c\""},
      {start + "clusters: [{name: c, cluster: {server: 'ftp://a'}}]", "is not a URL"},
      {cluster + "users: [{name: u, user: {client-key-data: '!'}}]", "not base64"},
      {cluster + "users: [{name: u, user: {as-groups: [a]}}]", "add --as"},
      {cluster + "users: [{name: u, user: {auth-provider: {name: gcp}}}]", "exec plugin"},
      {cluster + "users: [{name: u, user: {exec: {apiVersion: client.authentication.k8s.io/v1}}}]",
       "interactiveMode"},
  };
  for (const auto& [text, said] : cases) {
    INFO(text);
    const Result<ConfigFile> file = parse_config_file("f", text);
    const Result<Endpoint> endpoint =
        file.ok() ? choose_endpoint({{*file}}, {}) : Result<Endpoint>(file.error());
    REQUIRE_FALSE(endpoint.ok());
    CHECK_THAT(endpoint.error().message, Catch::Contains(said));
  }
}

TEST_CASE("the first file wins, and its paths are relative to it") {
  const ConfigFiles config{
      {*parse_config_file("/a/f", "users: [{name: u, user: {tokenFile: t}}]"),
       *parse_config_file("/b/f",
                          "current-context: x\n"
                          "contexts: [{name: x, context: {cluster: c, user: u, extensions: "
                          "[{name: coxswain.io/protection, extension: {mode: future}}]}}]\n"
                          "clusters: [{name: c, cluster: {server: a/, certificate-authority: ca}}]\n"
                          "users: [{name: u, user: {token: other}}]")}};
  const Endpoint endpoint = *choose_endpoint(config, {});
  CHECK(endpoint.server + " " + endpoint.ca.path + " " + endpoint.token_file + endpoint.token ==
        "https://a /b/ca /a/t");
  CHECK(endpoint.protection == Protection::kReadOnly);
  CHECK(path_for_config("../b/./pki/ca", "/b/f", "/a") == "pki/ca");
  CHECK(path_for_config("ca", "/b/f", "/bb") == "/bb/ca");
}

}  // namespace coxswain::cli
