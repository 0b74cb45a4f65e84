// Tests definitions and their objects, using a registry with an in-memory store.
#include <algorithm>
#include <chrono>
#include <functional>
#include <thread>

#include "libs/common/json/members.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/request/chain.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

using Catch::Contains;

const std::string kDefinitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const std::string kDefinition = kDefinitions + "/shirts.example.com";
const std::string kShirts = "/apis/example.com/v1/namespaces/default/shirts";
const std::string kShirtsV2 = "/apis/example.com/v2beta1/namespaces/default/shirts";

// The texts of these tests are written with single quotes.
std::string quoted_json(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  return text;
}

bool eventually(const std::function<bool()>& holds) {
  for (int i = 0; i < 12'000; ++i) {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return false;
}

const std::string kSchema =
    R"('schema':{'openAPIV3Schema':{'type':'object','description':'A shirt.','properties':{
    'spec':{'type':'object','properties':{'color':{'type':'string'},'count':{'type':'integer','minimum':0},
                                          'size':{'type':'string','default':'M','x-kubernetes-validations':[{'rule':'self == oldSelf'}]}}},
    'status':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}})";

std::string definition(const std::string& plural, const std::string& names) {
  return "{'metadata':{'name':'" + plural +
         ".example.com'},'spec':{'group':'example.com','scope':'Namespaced'," + "'names':{'plural':'" +
         plural + "'," + names + "},'versions':[" +
         "{'name':'v2beta1','served':true,'storage':false,'deprecated':true," + kSchema + "}," +
         "{'name':'v1','served':true,'storage':true,'selectableFields':[{'jsonPath':'.spec.size'}]," +
         kSchema + R"(,
          'subresources':{'status':{},'scale':{'specReplicasPath':'.spec.count','statusReplicasPath':'.status.count'}},
          'additionalPrinterColumns':[{'name':'Count','type':'integer','jsonPath':'.spec.count'},
            {'name':'Ready','type':'string','jsonPath':'.status.conditions[?(@.type==\'Ready\')].status'}]}]}})";
}

struct Shop : Cluster {
  Shop() {
    ask("POST", kDefinitions, 201, definition("shirts", "'kind':'Shirt','shortNames':['sh']"));
    wait_for("shirts", "Established", "InitialNamesAccepted");
  }
  json::Value ask(const std::string& method, const std::string& target, int code, std::string body = {}) {
    if ((method == "POST" || method == "PUT") && target.starts_with(kShirts))
      body.insert(1, "'apiVersion':'example.com/v1','kind':'Shirt',");
    const char* type = method != "PATCH"       ? "application/json"
                       : body.starts_with('[') ? "application/json-patch+json"
                                               : "application/merge-patch+json";
    return json(method, target, code, quoted_json(body), type);
  }
  void wait_for(const std::string& plural, const std::string& type, const std::string& reason) {
    REQUIRE(eventually([&] {
      const json::Value object = json("GET", kDefinitions + "/" + plural + ".example.com", 200);
      const json::Array& conditions = json::list_at_path(object, {"status", "conditions"});
      return std::any_of(conditions.begin(), conditions.end(), [&](const json::Value& condition) {
        return condition.get_string("type") == type && condition.get_string("reason") == reason;
      });
    }));
  }
  std::shared_ptr<LocalExchange> watch(const std::string& target) {
    auto exchange = std::make_shared<LocalExchange>(make_request("GET", target + "?watch=true"));
    registry->handle(exchange);
    REQUIRE(exchange->wait_body([](const std::string& body) { return body.contains("ADDED"); }, 60'000));
    return exchange;
  }
  std::size_t count(const std::string& target) {
    return json::list_at(json("GET", target, 200), "items").size();
  }
};

TEST_CASE_METHOD(Shop, "a field selector over many objects follows the changes of their definition") {
  for (int i = 100; i < 400; ++i) {
    ask("POST", kShirts, 201,
        "{'metadata':{'name':'s" + std::to_string(i) + "','labels':{'n':'" + std::to_string(i % 3) +
            "'}},'spec':{'size':'" + (i % 2 == 0 ? "S" : "L") + "'" + (i == 250 ? ",'color':'red'}}" : "}}"));
  }
  CHECK(count(kShirtsV2 + "?labelSelector=n%3D1") == 100);
  CHECK(count(kShirts + "?fieldSelector=spec.size%3DS&labelSelector=n%3D1") == 50);
  CHECK(count(kShirts + "?fieldSelector=spec.size!%3DS") == 150);
  ask("PATCH", kDefinition, 200,
      "[{'op':'add','path':'/spec/versions/0/selectableFields','value':[{'jsonPath':'.spec.color'}]},"
      "{'op':'add','path':'/spec/versions/1/selectableFields/-','value':{'jsonPath':'.spec.count'}},"
      "{'op':'add','path':'/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties/count/default',"
      "'value':7}]");
  REQUIRE(
      eventually([&] { return send("GET", kShirts + "?fieldSelector=spec.count%3D7")->status() == 200; }));
  CHECK(count(kShirts + "?fieldSelector=spec.count%3D7") == 300);
  CHECK(count(kShirtsV2 + "?fieldSelector=spec.color%3Dred") == 1);
}

std::string part(const json::Value& object, std::initializer_list<std::string_view> path) {
  const json::Value* found = object.find_path(path);
  std::string text = found == nullptr ? "" : json::write(*found);
  std::replace(text.begin(), text.end(), '"', '\'');
  return text;
}

TEST_CASE("custom objects are pruned, get defaults and are checked") {
  Shop shop;
  const json::Value made = shop.ask(
      "POST", kShirts, 201,
      "{'metadata':{'name':'a','finalizers':['plain.example.com']},'spec':{'x':1},'status':{'count':1}}");
  CHECK(part(made, {"spec"}) == "{'size':'M'}");
  CHECK(made.find("status") == nullptr);
  CHECK_THAT(
      shop.ask("POST", kShirts + "?fieldValidation=Strict", 400, "{'metadata':{'name':'b'},'spec':{'x':1}}")
          .get_string("message"),
      Contains("strict decoding error: unknown field \"spec.x\""));
  CHECK_THAT(
      shop.ask("POST", kShirts, 422, "{'metadata':{'name':'b'},'spec':{'color':1}}").get_string("message"),
      Contains("spec.color in body must be of type string"));
  shop.ask("POST", kShirts, 400, "{'metadata':{'name':'b','labels':[]}}");
  CHECK_THAT(shop.ask("PATCH", kShirts + "/a", 422, "{'spec':{'size':'L'}}").get_string("message"),
             Contains("failed rule: self == oldSelf"));
  shop.ask("PUT", kShirts + "/a", 422, "{'metadata':{'name':'a'}}");  // a PUT needs a resourceVersion
  shop.json("PATCH", kShirts + "/a", 415, "{}", "application/strategic-merge-patch+json");
  shop.ask("GET", "/apis/example.com/v3/shirts", 404);
  shop.ask("GET", "/apis/example.com/v1/socks", 404);
}

TEST_CASE("custom objects have status, scale, columns and selectable fields") {
  Shop shop;
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'a'}}");
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'b'},'spec':{'size':'L'}}");
  json::Value shirt = shop.ask(
      "PATCH", kShirts + "/a/status", 200,
      "{'spec':{},'status':{'count':2,'conditions':[{'type':'A'},{'type':'Ready','status':'True'}]}}");
  CHECK(shirt.find("spec") == nullptr);
  CHECK(part(shirt, {"metadata", "generation"}) == "1");
  const json::Value scale = shop.ask("PATCH", kShirts + "/a/scale", 200, "{'spec':{'replicas':3}}");
  CHECK(part(scale, {"spec"}) + part(scale, {"status"}) == "{'replicas':3}{'replicas':2}");
  shirt = shop.ask("GET", kShirts + "/a", 200);
  CHECK(part(shirt, {"spec", "count"}) + " " + part(shirt, {"metadata", "generation"}) == "3 2");
  shop.ask("PATCH", kShirts + "/a/status", 422, "{'status':{'count':-1}}");
  shop.ask("GET", kShirtsV2 + "/a/status", 404);
  CHECK(part(shop.ask("PATCH", kShirtsV2 + "/a", 200, "{'status':{'x':1}}"), {"metadata", "generation"}) ==
        "3");

  const std::string table =
      shop.send("GET", kShirts, "", "", {{"Accept", "application/json;as=Table;g=meta.k8s.io;v=v1"}})->body();
  CHECK_THAT(table, Contains(R"(["a",3,"True"])") && Contains(R"(["b",null,null])"));
  CHECK(shop.count(kShirts + "?fieldSelector=spec.size%3DM") == 1);
  shop.ask("GET", kShirtsV2 + "?fieldSelector=spec.size%3DM", 400);
  shop.ask("DELETE", kShirts + "?fieldSelector=spec.size%3DL", 200);
  CHECK(shop.count(kShirts) == 1);
}

TEST_CASE("server-side apply merges custom objects according to their schema") {
  Shop shop;
  const auto apply = [&](const std::string& manager, const std::string& spec, int code) {
    return shop.json("PATCH", kShirts + "/a?fieldManager=" + manager, code,
                     "{apiVersion: example.com/v1, kind: Shirt, metadata: {name: a}, spec: " + spec + "}",
                     "application/apply-patch+yaml");
  };
  apply("one", "{color: red}", 201);
  CHECK(part(apply("two", "{count: 1}", 200), {"spec", "color"}) == "'red'");
  apply("two", "{color: blue}", 409);
  CHECK_THAT(apply("two", "{x: 1}", 500).get_string("message"),
             Contains(".spec.x: field not declared in schema"));
}

TEST_CASE("all versions of a custom kind show the same objects") {
  Shop shop;
  const auto made = shop.send(
      "POST", kShirtsV2, R"({"apiVersion":"example.com/v2beta1","kind":"Shirt","metadata":{"name":"a"}})");
  CHECK_THAT(made->body(), Contains(R"("apiVersion":"example.com/v2beta1","metadata")"));
  CHECK(http::find_header(made->headers(), "Warning") ==
        R"(299 - "example.com/v2beta1 Shirt is deprecated; use example.com/v1 Shirt")");
  CHECK(shop.ask("GET", kShirts + "/a", 200).get_string("apiVersion") == "example.com/v1");
  const std::string revision = part(shop.ask("GET", kShirts + "/a", 200), {"metadata", "resourceVersion"});
  CHECK(part(shop.ask("PATCH", kShirtsV2 + "/a", 200, "{}"), {"metadata", "resourceVersion"}) == revision);

  const json::Value changed = shop.ask("PATCH", kDefinition, 200,
                                       "[{'op':'add','path':'/spec/versions/0/storage','value':true},"
                                       "{'op':'add','path':'/spec/versions/1/storage','value':false}]");
  CHECK(part(changed, {"status", "storedVersions"}) == "['v1','v2beta1']");
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'b'}}");
  CHECK(shop.store->get("/registry/example.com/shirts/default/b")
            .value()
            ->value.starts_with(R"({"kind":"Shirt","apiVersion":"example.com/v2beta1")"));
  const json::Value list = shop.ask("GET", kShirtsV2, 200);
  REQUIRE(json::list_at(list, "items").size() == 2);
  for (const json::Value& item : json::list_at(list, "items"))
    CHECK(item.get_string("apiVersion") == "example.com/v2beta1");
}

TEST_CASE("a schema change applies to the next request and to stored objects, and ends watches") {
  Shop shop;
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'a'},'spec':{'count':1}}");
  const auto watch = shop.watch(kShirts);
  shop.ask("PATCH", kDefinition, 200, "{'metadata':{'labels':{'a':'b'}}}");
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'later'}}");
  CHECK(watch->wait_body([](const std::string& body) { return body.contains("later"); }, 60'000));

  const std::string fields = "'/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties/";
  shop.ask("PATCH", kDefinition, 200,
           "[{'op':'add','path':" + fields + "color/default','value':'red'},{'op':'remove','path':" + fields +
               "count'}]");
  const std::string wanted = R"("spec":{"size":"M","color":"red"})";
  CHECK_THAT(shop.send("GET", kShirts + "/a")->body(), Contains(wanted));
  CHECK_THAT(shop.send("GET", kShirts)->body(), Contains(wanted));
  CHECK(watch->wait_done(60'000));
  const auto again = shop.watch(kShirts);
  CHECK_THAT(again->body(), Contains(wanted));
  again->close();
}

TEST_CASE("small definitions and custom objects are written on a worker") {
  Shop shop;
  const Result<store::EntryPtr> entry =
      shop.store->get(std::string(kDefinitionPrefix) + "shirts.example.com");
  REQUIRE(entry.ok());
  const Definition shirts(*entry, shop.ask("GET", kDefinition, 200));
  Options options;
  options.authenticate = false;
  Core core(*shop.store, options);
  core.bootstrapped = true;
  http::Request request = make_request("POST", kDefinitions, "{}");
  Call call(core);
  REQUIRE(pass_head(call, request).ok());
  call.exchange = std::make_shared<LocalExchange>(std::move(request));
  CHECK(bytes_to_parse(call) > std::size_t{1'000'000});
  call.resource = &shirts.storage_version();
  shirts.compile();
  CHECK(bytes_to_parse(call) > std::size_t{1'000'000});
}

TEST_CASE("a definition is compiled only when its kind has objects") {
  Shop shop;
  const auto is_compiled = [&] {
    return custom_kind(*shop.registry->catalogue().get()->find("example.com", "shirts")->resource)
        ->definition.is_compiled();
  };
  shop.ask("GET", kShirts, 200);
  shop.ask("GET", "/openapi/v2", 200);
  CHECK_FALSE(is_compiled());
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'a'}}");
  CHECK(is_compiled());
  shop.restart();
  CHECK(is_compiled());
}

// The first object may come from another api-server. The watch would then compile on its I/O thread.
TEST_CASE_METHOD(Shop, "a definition is compiled before a watch that may need its schemas begins") {
  const auto [target, accept, compiles] = GENERATE(table<std::string, std::string, bool>(
      {{kShirts + "?watch=1", "application/json", false},
       {kShirtsV2 + "?watch=1", "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", false},
       {kShirtsV2 + "?watch=1", "application/json", true},
       {kShirts + "?watch=1&resourceVersion=1", "application/json", true}}));
  CAPTURE(target, accept);
  http::Request request = make_request("GET", target);
  request.headers.emplace_back("Accept", accept);
  const auto exchange = std::make_shared<LocalExchange>(std::move(request));
  registry->handle(exchange);
  // The watch starts in a posted task, which runs only while the exchange waits.
  REQUIRE(eventually([&] {
    exchange->wait_done(1);
    return exchange->status() == 200;
  }));
  CHECK(custom_kind(*registry->catalogue().get()->find("example.com", "shirts")->resource)
            ->definition.is_compiled() == compiles);
  exchange->close();
}

TEST_CASE("a table has a limited number of columns") {
  Shop shop;
  std::string body = definition("shoes", "'kind':'Shoe'");
  const std::string list = "'additionalPrinterColumns':[";
  for (int i = 0; i < 100; ++i)
    body.insert(body.find(list) + list.size(), "{'name':'A','type':'string','jsonPath':'.spec'},");
  CHECK_THAT(shop.ask("POST", kDefinitions, 422, body).get_string("message"),
             Contains("must have at most 100 items"));
}

TEST_CASE("a definition is removed only after its objects") {
  Shop shop;
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'free'}}");
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'held','finalizers':['example.com/f']}}");
  const auto watch = shop.watch(kShirts);
  CHECK(part(shop.ask("DELETE", kDefinition, 200), {"metadata", "finalizers"}) ==
        "['customresourcecleanup.apiextensions.k8s.io']");
  CHECK_THAT(shop.ask("POST", kShirts, 403, "{'metadata':{'name':'late'}}").get_string("message"),
             Contains("is terminating"));
  shop.wait_for("shirts", "Terminating", "InstanceDeletionInProgress");
  CHECK(shop.count(kShirts) == 1);
  shop.ask("PATCH", kShirts + "/held", 200, "{'metadata':{'finalizers':null}}");
  REQUIRE(watch->wait_done(60'000));
  CHECK_THAT(
      watch->body(),
      Contains(
          R"("DELETED","object":{"kind":"Shirt","apiVersion":"example.com/v1","metadata":{"name":"held")"));
  shop.ask("GET", kDefinition, 404);
  shop.ask("GET", kShirts, 404);
  shop.ask("GET", "/apis/example.com", 404);
  CHECK(shop.store->count("/registry/example.com/") == 0);
}

TEST_CASE("the objects of a definition are deleted also when none of its versions is served") {
  Shop shop;
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'a'}}");
  shop.ask("PATCH", kDefinition, 200,
           "[{'op':'add','path':'/spec/versions/0/served','value':false},{'op':'add','path':'/spec/versions/"
           "1/served','value':false}]");
  shop.ask("GET", kShirts, 404);
  shop.ask("DELETE", kDefinition, 200);
  CHECK(eventually([&] { return shop.send("GET", kDefinition)->status() == 404; }));
  CHECK(shop.store->count("/registry/example.com/") == 0);
}

TEST_CASE("a definition waits while another definition holds its name") {
  Shop shop;
  const std::string shoes = "/apis/example.com/v1/shoes";
  shop.ask("POST", kDefinitions, 201, definition("shoes", "'kind':'Shoe','shortNames':['sh']"));
  shop.wait_for("shoes", "NamesAccepted", "ShortNamesConflict");
  shop.ask("GET", shoes, 404);
  shop.ask("PATCH", kDefinition, 200, "{'spec':{'names':{'shortNames':null}}}");
  shop.wait_for("shoes", "Established", "InitialNamesAccepted");
  shop.ask("GET", shoes, 200);
}

TEST_CASE("a custom kind may have the plural of a built-in one") {
  Shop shop;
  shop.ask("POST", kDefinitions, 201, definition("tokenreviews", "'kind':'TokenReview'"));
  shop.wait_for("tokenreviews", "Established", "InitialNamesAccepted");
  shop.ask("POST", "/apis/example.com/v1/namespaces/default/tokenreviews", 201,
           "{'apiVersion':'example.com/v1','kind':'TokenReview','metadata':{'name':'a'}}");
  CHECK(shop.count("/apis/example.com/v1/tokenreviews") == 1);
}

TEST_CASE("custom kinds are in discovery and OpenAPI") {
  Shop shop;
  shop.ask("GET", kShirts, 200);                                                // waits for the catalogue
  CHECK(part(json::list_at(shop.ask("GET", "/apis", 200), "groups").end()[-2],  // metrics.k8s.io is last
             {"preferredVersion", "groupVersion"}) == "'example.com/v1'");
  CHECK_THAT(shop.send("GET", "/apis/example.com/v1")->body(),
             Contains(R"("shortNames":["sh"])") && Contains("shirts/scale"));
  const json::Value v3 = shop.ask("GET", "/openapi/v3/apis/example.com/v1", 200);
  CHECK(part(v3, {"components", "schemas", "com.example.v1.Shirt", "properties", "spec", "properties", "size",
                  "default"}) == "'M'");
  CHECK_THAT(json::write(*v3.find("paths")), !Contains("strategic-merge-patch"));
  const json::Value v2 = shop.ask("GET", "/openapi/v2", 200);
  CHECK(part(v2, {"definitions", "com.example.v2beta1.Shirt", "properties", "status"}) ==
        "{'x-kubernetes-preserve-unknown-fields':true}");
}

TEST_CASE("a newly started api-server serves custom kinds from its first response") {
  Shop shop;
  shop.ask("POST", kShirts, 201, "{'metadata':{'name':'a'}}");
  Registry other(*shop.store, {});
  CHECK(other.call("GET", "/apis").code == 503);
  REQUIRE(other.bootstrap().ok());
  CHECK(other.call("GET", "/apis/example.com/v1").code == 200);
  CHECK(other.call("GET", kShirts + "/a").code == 200);
  shop.ask("PATCH", kDefinition, 200, "[{'op':'add','path':'/spec/versions/0/name','value':'v3'}]");
  CHECK(other.call("GET", "/apis/example.com/v3/shirts").code == 200);
}

TEST_CASE("the fingerprint of a definition changes with each new spec, but not with its deletion") {
  Shop shop;
  const auto patched = [&](const char* patch) {
    return Definition::fingerprint_of(shop.ask("PATCH", kDefinition, 200, patch));
  };
  const std::string first = patched("{'metadata':{'finalizers':['example.com/keep']}}");
  patched("[{'op':'replace','path':'/spec/versions/0/served','value':false}]");
  const std::string last = patched("[{'op':'replace','path':'/spec/versions/0/served','value':true}]");
  CHECK(last != first);
  shop.ask("DELETE", kDefinition, 200);
  CHECK(patched("{'metadata':{'labels':{'a':'b'}}}") == last);
}

}  // namespace
}  // namespace coxswain::registry
