// No probe field can inject a second request or change the destination.
#include "services/kubelet/core/http_probe.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

v1::HTTPGetAction action(const std::string& path, const std::string& host = "") {
  v1::HTTPGetAction out;
  out.path = path;
  out.host = host;
  out.scheme = "HTTP";
  out.port = api::IntOrString::of(80);
  return out;
}

std::string target(const std::string& path) {
  return http_probe(action(path), {}, "10.1.2.3").value().target;
}

}  // namespace

TEST_CASE("http probe: paths cannot end the request line") {
  CHECK(target("") == "/");
  CHECK(target("healthz") == "/healthz");
  CHECK(target("/a?b=c&d=%20#fragment") == "/a?b=c&d=%20");
  CHECK(target("/a HTTP/1.1\r\nHost: x\r\n\r\n") == "/a%20HTTP/1.1%0D%0AHost:%20x%0D%0A%0D%0A");
  CHECK(target("/\xc3\xa4\"<>") == "/%C3%A4%22%3C%3E");
  CHECK(target("/a b?x=\xc3\xa4") == "/a%20b?x=%C3%A4");
}

TEST_CASE("http probe: a path with an invalid escape is taken literally, as in Kubernetes") {
  CHECK(target("/100%") == "/100%25");
  CHECK(target("/100%/a b?c#d") == "/100%25/a%20b%3Fc%23d");
  CHECK(target("/%2") == "/%252");
  CHECK(target("%zz") == "/%25zz");
  CHECK(target("/%2Fa?x=100%") == "/%2Fa?x=100%");  // the query is not validated
}

TEST_CASE("http probe: a host is an address or a name") {
  const auto server = [](const std::string& host) {
    const auto made = http_probe(action("/", host), {}, "10.1.2.3");
    return made.ok() ? made->server() : "refused";
  };
  CHECK(server("") == "http://10.1.2.3:80");
  CHECK(server("fd00::1") == "http://[fd00::1]:80");
  CHECK(server("db.shop.svc") == "http://db.shop.svc:80");
  for (const char* host :
       {"127.0.0.1:2375/containers/json?x=", "a@b", "a/b", "a b", "a\r\nb", "[::1]", "x#", "x%00"}) {
    CAPTURE(host);
    CHECK(server(host) == "refused");
  }
}

TEST_CASE("http probe: headers") {
  const auto made = [](const std::string& name, const std::string& value) {
    v1::HTTPGetAction get = action("/");
    v1::HTTPHeader header;
    header.name = name;
    header.value = value;
    get.httpHeaders = {header};
    return http_probe(get, {}, "10.1.2.3");
  };
  CHECK(made("X-Token", "a\tb: c").value().headers.size() == 1);
  CHECK(made("Content-Length", "5").value().headers.empty());
  CHECK(made("transfer-encoding", "chunked").value().headers.empty());
  for (const auto& [name, value] : std::vector<std::pair<std::string, std::string>>{
           {"X", "a\r\nContent-Length: 0\r\n\r\nPOST /containers/create HTTP/1.1"},
           {"X", "a\nb"},
           {"X", std::string("a\0b", 3)},
           {"X", "\x7f"},
           {"X: y\r\nZ", "a"},
           {"X Y", "a"},
           {"", "a"}}) {
    CAPTURE(name, value);
    CHECK_FALSE(made(name, value).ok());
  }
}

TEST_CASE("http probe: ports by number and by name") {
  v1::Container container;
  v1::ContainerPort named;
  named.name = "web";
  named.containerPort = 8080;
  container.ports = {named};
  CHECK(container_port(api::IntOrString::of(1), container).value() == 1);
  CHECK(container_port(api::IntOrString::of(std::string("web")), container).value() == 8080);
  CHECK(container_port(api::IntOrString::of(std::string("90")), container).value() == 90);
  for (const auto& bad :
       {api::IntOrString::of(0), api::IntOrString::of(-1), api::IntOrString::of(65536),
        api::IntOrString::of(std::string("other")), api::IntOrString::of(std::string("80/x"))})
    CHECK_FALSE(container_port(bad, container).ok());
}

TEST_CASE("http probe: redirects are followed within the host") {
  const HttpProbe from = http_probe(action("/a/b?c"), {}, "10.1.2.3").value();
  const auto leads = [&](const std::string& location) {
    const auto to = redirected(from, location);
    return to ? to->server() + to->target : "nowhere";
  };
  CHECK(leads("/x?y") == "http://10.1.2.3:80/x?y");
  CHECK(leads("x") == "http://10.1.2.3:80/a/x");
  CHECK(leads("./x/") == "http://10.1.2.3:80/a/x/");
  CHECK(leads("../../x//y/..?/../z") == "http://10.1.2.3:80/x//?/../z");
  CHECK(leads("/a" + std::string(9000, '/')) == "nowhere");
  CHECK(leads("/..") == "http://10.1.2.3:80/");
  CHECK(leads("?z") == "http://10.1.2.3:80/a/b?z");
  CHECK(leads("https://10.1.2.3/x") == "https://10.1.2.3:443/x");
  CHECK(leads("http://10.1.2.3:81") == "http://10.1.2.3:81/");
  CHECK(leads("//10.1.2.3:82/z") == "http://10.1.2.3:82/z");
  CHECK(leads("/a\r\nX: y") == "http://10.1.2.3:80/a%0D%0AX:%20y");
  for (const char* away :
       {"http://10.1.2.4/x", "//other/", "ftp://10.1.2.3/", "http://10.1.2.3:0/", "http://a@10.1.2.3/"})
    CHECK(leads(away) == "nowhere");
}
