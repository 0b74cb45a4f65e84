// Tests the write path with asynchronous plugins and concurrent writers.
#include "libs/registry/write/path.h"

#include <atomic>
#include <ctime>
#include <stdexcept>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/registry/admission/request.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/write/commit_group.h"

using namespace coxswain;
using namespace coxswain::registry;

namespace {

// Simulated webhook calls that have no response yet.
struct Sent {
  std::string key;
  Question::Answer answer;
};
std::vector<Sent> sent;

const json::Value* ask(AdmissionView& view, const std::string& key) {
  return view.ask({.key = key, .send = [key](Question::Answer answer) {
                     sent.push_back({key, std::move(answer)});
                   }});
}

bool is_asked_about(const Operation& operation) {
  return operation.writes("", "configmaps") &&
         operation.object.find_path({"metadata", "labels", "ask"}) != nullptr;
}

// Adds the webhook's response to the object's data. The call includes the uid that the object will have.
std::string add_answer(AdmissionView& view, Operation& operation) {
  if (!is_asked_about(operation)) return {};
  const std::string uid = operation.object.get_string_path({"metadata", "uid"});
  const json::Value* answer = ask(view, "mutate " + uid);
  if (answer != nullptr) operation.object["data"].set("answer", *answer);
  return {};
}

std::string refuse_by_answer(AdmissionView& view, const std::string& who) {
  const json::Value* answer = ask(view, who);
  return answer == nullptr || answer->as_string().empty() ? "" : who + " says " + answer->as_string();
}
std::string refuse_as_a(AdmissionView& view, const Operation& operation) {
  return is_asked_about(operation) ? refuse_by_answer(view, "a") : "";
}
std::string refuse_as_b(AdmissionView& view, const Operation& operation) {
  return is_asked_about(operation) ? refuse_by_answer(view, "b") : "";
}

std::string add_holder(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "configmaps")) return {};
  const json::Value* service = view.find_holder("", "services", "nodeport/TCP/30080");
  operation.object["data"].set("holder",
                               service == nullptr ? "none" : service->get_string_path({"metadata", "name"}));
  return {};
}

// The Secrets of the namespace, as the last write of a ConfigMap has seen them.
ObjectList listed;
std::string list_secrets(AdmissionView& view, const Operation& operation) {
  if (operation.writes("", "configmaps")) listed = view.list("", "secrets", operation.ns);
  return {};
}

const std::string kMaps = "/api/v1/namespaces/default/configmaps";

// The writes of users that validating plugins have seen, such as "update pods/status default/p".
std::vector<std::string> seen;
std::string note(AdmissionView&, const Operation& operation) {
  // The server may write its system objects at any time.
  if (operation.user->name == "system:apiserver") return {};
  constexpr const char* kActions[] = {"create", "update", "delete"};
  std::string text = kActions[static_cast<int>(operation.action)];
  text += " " + std::string(operation.resource);
  if (!operation.subresource.empty()) text += "/" + std::string(operation.subresource);
  text += " " + operation.ns + "/" + operation.name;
  if (operation.dry_run) text += " dry";
  REQUIRE((operation.old == nullptr) == (operation.action == Action::kCreate));
  REQUIRE(operation.object.get_string_path({"metadata", "name"}) == operation.name);
  seen.push_back(text);
  return {};
}

// Rewrites the ConfigMap "m" directly in the store during each attempt, as another api-server could.
store::Store* shared_store = nullptr;
std::string win_every_race(AdmissionView&, const Operation& operation) {
  if (!is_asked_about(operation)) return {};
  const Encoded same = encode(json::Value(*operation.old));
  store::Txn txn;
  txn.ops.push_back(
      {store::Op::Type::kPut, "/registry/core/configmaps/default/m", same.bytes, same.splice_at});
  shared_store->txn(std::move(txn), [](const Result<store::TxnResult>&) {});
  return {};
}

struct Asking : Cluster {
  explicit Asking(std::vector<AdmissionPlugin> plugins) : Cluster({.admission = std::move(plugins)}) {
    sent.clear();
  }
  std::shared_ptr<LocalExchange> begin(const std::string& method, const std::string& target,
                                       const std::string& body,
                                       const std::string& type = "application/json") {
    auto exchange = std::make_shared<LocalExchange>(make_request(method, target, body, type));
    registry->handle(exchange);
    return exchange;
  }
  // Answers from another thread, as a webhook client would.
  static void answer(std::size_t question, const char* text) {
    std::thread([&] { sent[question].answer(text); }).join();
  }
};

}  // namespace

TEST_CASE("a write waits for the answer to a plugin's question without blocking a thread") {
  Asking cluster({{.name = "asks", .mutate = add_answer}});
  const auto exchange =
      cluster.begin("POST", kMaps, R"({"metadata":{"generateName":"a-","labels":{"ask":"yes"}}})");
  REQUIRE(sent.size() == 1);
  CHECK_FALSE(exchange->wait_done(20));
  cluster.json("GET", "/api/v1/configmaps", 200);  // other requests are served meanwhile
  cluster.answer(0, "fine");
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 201);
  const json::Value map = json::parse(exchange->body()).value();
  CHECK(map.get_string_path({"data", "answer"}) == "fine");
  CHECK(sent.size() == 1);  // the second attempt had the same object, and so the same webhook call
}

TEST_CASE("a plugin finds the object that has a claim") {
  Asking cluster({{.name = "holder", .mutate = add_holder}});
  const auto holder = [&](const char* map) {
    return cluster.json("POST", kMaps, 201, std::string(R"({"metadata":{"name":")") + map + "\"}}")
        .get_string_path({"data", "holder"});
  };
  CHECK(holder("a") == "none");
  const std::string services = "/api/v1/namespaces/default/services";
  cluster.json(
      "POST", services, 201,
      R"({"metadata":{"name":"s"},"spec":{"type":"NodePort","ports":[{"port":1,"nodePort":30080}]}})");
  CHECK(holder("b") == "s");
  // Other versions than v1 are found, too.
  std::vector<CatalogueEntry> entries = Catalogue::built_in()->entries();
  api::schema::Resource renamed = *Catalogue::built_in()->find("", "services")->resource;
  renamed.version = "v2beta1";
  for (CatalogueEntry& entry : entries) {
    if (entry.resource->kind == "Service") entry.resource = &renamed;
  }
  cluster.registry->catalogue().publish(std::make_shared<const Catalogue>(std::move(entries)));
  CHECK(holder("c") == "s");
  cluster.registry->catalogue().publish(Catalogue::built_in());
  cluster.json("DELETE", services + "/s", 200);
  CHECK(holder("d") == "none");
}

TEST_CASE("a plugin lists the objects of a namespace, which are parsed once for each of their versions") {
  Asking cluster({{.name = "lists", .validate = list_secrets}});
  const std::string secrets = "/api/v1/namespaces/default/secrets";
  const auto write_map = [&](int code) {
    return cluster.json("POST", kMaps, code, R"({"metadata":{"generateName":"m"}})");
  };
  write_map(201);
  CHECK(listed.empty());
  for (const char* name : {"a", "b"})
    cluster.json("POST", secrets, 201, std::string(R"({"metadata":{"name":")") + name + "\"}}");
  cluster.json("POST", "/api/v1/namespaces/kube-system/secrets", 201, R"({"metadata":{"name":"other"}})");
  write_map(201);
  REQUIRE(listed.size() == 2);
  CHECK(listed[1]->get_string_path({"metadata", "name"}) == "b");

  const ObjectList before = listed;
  const std::string merge = "application/merge-patch+json";
  cluster.json("PATCH", secrets + "/b", 200, R"({"metadata":{"labels":{"c":"d"}}})", merge);
  write_map(201);
  CHECK(listed.at(0) == before[0]);
  CHECK(listed.at(1) != before[1]);

  const std::string large = R"({"stringData":{"k":")" + std::string(600'000, 'x') + "\"}}";
  cluster.json("PATCH", secrets + "/a", 200, large, merge);
  cluster.json("PATCH", secrets + "/b", 200, large, merge);
  CHECK(write_map(403).get_string("message").contains("secrets in the namespace default"));
  cluster.json("DELETE", secrets + "/a", 200);
  write_map(201);
}

TEST_CASE("an object that changes while a plugin waits is not overwritten") {
  Asking cluster({{.name = "asks", .mutate = add_answer}});
  cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"m"},"data":{"a":"1"}})");
  const std::string merge = "application/merge-patch+json";
  const auto exchange =
      cluster.begin("PATCH", kMaps + "/m", R"({"metadata":{"labels":{"ask":"yes"}}})", merge);
  REQUIRE(sent.size() == 1);
  cluster.json("PATCH", kMaps + "/m", 200, R"({"data":{"b":"2"}})", merge);
  cluster.answer(0, "fine");
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 200);
  const json::Value map = cluster.json("GET", kMaps + "/m", 200);
  CHECK(json::write(*map.find("data")) == R"({"a":"1","b":"2","answer":"fine"})");
}

TEST_CASE("a write that loses every race gets 429, and releases the lock of its object") {
  Asking cluster({{.name = "races", .validate = win_every_race}});
  shared_store = cluster.store.get();
  cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"m"}})");
  const std::string merge = "application/merge-patch+json";
  cluster.json("PATCH", kMaps + "/m", 429, R"({"metadata":{"labels":{"ask":"yes"}}})", merge);
  cluster.json("PATCH", kMaps + "/m", 200, R"({"data":{"a":"1"}})", merge);
}

TEST_CASE("the questions of validating plugins are sent concurrently") {
  Asking cluster({{.name = "a", .validate = refuse_as_a}, {.name = "b", .validate = refuse_as_b}});
  const std::string body = R"({"metadata":{"name":"m","labels":{"ask":"yes"}}})";
  const auto refused = cluster.begin("POST", kMaps, body);
  REQUIRE(sent.size() == 2);
  cluster.answer(1, "no");
  CHECK_FALSE(refused->wait_done(20));
  cluster.answer(0, "");
  REQUIRE(refused->wait_done());
  CHECK(refused->status() == 403);
  CHECK(refused->body().contains("b says no"));
  cluster.json("GET", kMaps + "/m", 404);
}

TEST_CASE("a creation continues after the answers of validating webhooks") {
  static std::atomic<int> mutations;
  static std::atomic<bool> on_worker;
  mutations = 0;
  const auto count = [](AdmissionView& view, Operation& operation) -> std::string {
    if (!is_asked_about(operation)) return {};
    ++mutations;
    view.context.warnings->push_back("early");
    return {};
  };
  const auto consult = [](AdmissionView& view, const AdmissionRequest& request) -> api::ApiResult<void> {
    if (request.name != "m") return {};
    on_worker = view.is_on_worker();
    view.context.warnings->push_back(ask(view, "verdict") == nullptr ? "waiting" : "answered");
    return {};
  };
  Asking cluster({{.name = "counts", .mutate = count}, {.name = "consults", .validate_request = consult}});
  cluster.json("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", 201,
               R"({"metadata":{"name":"empty"}})");
  cluster.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"brief"}})");
  const auto exchange = cluster.begin("POST", "/api/v1/namespaces/brief/configmaps",
                                      R"({"metadata":{"name":"m","labels":{"ask":"yes"}}})");
  REQUIRE(sent.size() == 1);
  const auto status_after = [&](const std::string& answer) {
    cluster.answer(0, answer.c_str());
    return exchange->wait_done() ? exchange->status() : 0;
  };
  SECTION("the earlier steps run once, and only their warnings are kept") {
    CHECK(status_after("") == 201);
    CHECK(mutations == 1);
    CHECK_FALSE(on_worker);
    std::string warnings;
    for (const auto& [name, value] : exchange->headers()) warnings += name == "Warning" ? value : "";
    CHECK(warnings == R"(299 - "early"299 - "answered")");
  }
  SECTION("a large answer is read on a worker") {
    CHECK(status_after(std::string(20'000, 'x')) == 201);
    CHECK(on_worker);
  }
  SECTION("the namespace has begun to terminate") {
    cluster.json("DELETE", "/api/v1/namespaces/brief", 200);
    CHECK(status_after("") == 403);
  }
  SECTION("a quota was created meanwhile") {
    const std::string quotas = "/api/v1/namespaces/brief/resourcequotas";
    cluster.json("POST", quotas, 201, R"({"metadata":{"name":"q"},"spec":{"hard":{"configmaps":"0"}}})");
    cluster.json(
        "PUT", quotas + "/q/status", 200,
        R"({"metadata":{"name":"q"},"status":{"hard":{"configmaps":"0"},"used":{"configmaps":"0"}}})");
    CHECK(status_after("") == 403);
  }
}

TEST_CASE("a plugin that never stops asking fails only its own request") {
  static int questions = 0;
  questions = 0;
  const auto ask_again = [](AdmissionView& view, Operation& operation) -> std::string {
    if (!is_asked_about(operation)) return {};
    view.ask({.key = std::to_string(++questions),
              .send = [](const Question::Answer& answer) { answer(nullptr); }});
    return {};
  };
  Asking cluster({{.name = "endless", .mutate = ask_again}});
  const json::Value status =
      cluster.json("POST", kMaps, 500, R"({"metadata":{"name":"m","labels":{"ask":"yes"}}})");
  CHECK(status.get_string("message").contains("too many rounds"));
  CHECK(questions < 100);
}

TEST_CASE("every verb and subresource that writes passes the plugins") {
  Cluster cluster({.admission = {{.name = "notes", .validate = note}}});
  const std::string pods = "/api/v1/namespaces/default/pods";
  const std::string sets = "/apis/apps/v1/namespaces/default/replicasets";
  const std::string pod = R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}})";
  const std::string set =
      R"({"metadata":{"name":"r"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{
          "metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})";
  const std::string merge = "application/merge-patch+json";
  const std::string json = "application/json";
  struct Row {
    const char* method;
    std::string target;
    std::string body;
    std::string type;
    std::vector<std::string> expected;
  };
  const Row rows[] = {
      {"POST", pods, pod, json, {"create pods default/p"}},
      {"POST",
       pods + "?dryRun=All",
       R"({"metadata":{"name":"q"},"spec":{"containers":[{"name":"c","image":"i"}]}})",
       json,
       {"create pods default/q dry"}},
      {"PATCH", pods + "/p", R"({"metadata":{"labels":{"a":"b"}}})", merge, {"update pods default/p"}},
      {"PATCH",
       pods + "/p/status",
       R"({"status":{"phase":"Pending"}})",
       merge,
       {"update pods/status default/p"}},
      {"POST", pods + "/p/binding", R"({"target":{"name":"n"}})", json, {"update pods/binding default/p"}},
      {"POST",
       "/api/v1/namespaces/default/bindings",
       R"({"metadata":{"name":"p"},"target":{"name":"n"}})",
       json,
       {}},
      {"POST",
       pods + "/p/eviction",
       R"({"metadata":{"name":"p"}})",
       json,
       {"delete pods/eviction default/p"}},
      {"POST", sets, set, json, {"create replicasets default/r"}},
      {"PUT", sets + "/r", set, json, {"update replicasets default/r"}},
      {"PUT", sets + "/r/scale", R"({"spec":{"replicas":2}})", json, {"update replicasets/scale default/r"}},
      {"DELETE", sets + "/r", "", json, {"delete replicasets default/r"}},
      {"PUT",
       "/apis/coordination.k8s.io/v1/namespaces/default/leases/l",
       R"({"metadata":{"name":"l"}})",
       json,
       {"create leases default/l"}},
      {"POST", kMaps, R"({"metadata":{"name":"a"}})", json, {"create configmaps default/a"}},
      {"POST", kMaps, R"({"metadata":{"name":"b"}})", json, {"create configmaps default/b"}},
      {"DELETE", kMaps, "", json, {"delete configmaps default/a", "delete configmaps default/b"}},
      {"POST", "/api/v1/namespaces", R"({"metadata":{"name":"n"}})", json, {"create namespaces /n"}},
      {"DELETE", "/api/v1/namespaces/n", "", json, {"delete namespaces /n"}},
      {"PUT",
       "/api/v1/namespaces/n/finalize",
       R"({"metadata":{"name":"n"}})",
       json,
       {"update namespaces/finalize /n"}},
  };
  for (const Row& row : rows) {
    seen.clear();
    const auto exchange = cluster.send(row.method, row.target, row.body, row.type);
    INFO(row.method << " " << row.target << " -> " << exchange->status() << " " << exchange->body());
    CHECK((exchange->status() < 300) == !row.expected.empty());
    CHECK(seen == row.expected);
  }
}

TEST_CASE("the final update of a terminating Service releases its old ports and takes no new ones") {
  Cluster cluster;
  const std::string services = "/api/v1/namespaces/default/services";
  const auto service = [](const std::string& name, int port, const std::string& metadata = "") {
    return R"({"metadata":{"name":")" + name + "\"" + metadata +
           R"(},"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":)" + std::to_string(port) + "}]}}";
  };
  cluster.json("POST", services, 201, service("a", 30001, R"(,"finalizers":["example.com/wait"])"));
  cluster.json("DELETE", services + "/a", 200);
  cluster.json("PATCH", services + "/a", 200,
               R"([{"op":"remove","path":"/metadata/finalizers"},
                   {"op":"replace","path":"/spec/ports/0/nodePort","value":30002}])",
               "application/json-patch+json");
  cluster.json("GET", services + "/a", 404);
  cluster.json("POST", services, 201, service("b", 30001));
  cluster.json("POST", services, 201, service("c", 30002));
}

TEST_CASE("an open namespace opens no other namespace for its group, and is not open for the next group") {
  Cluster cluster;
  cluster.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"brief"}})");
  const auto write_group = [&] {
    while (!groups_next_write()) {
    }
    std::vector<std::shared_ptr<LocalExchange>> group;
    for (const std::string ns : {"brief", "default", "missing", "brief", "brief"}) {
      // A dry run has no commit that could correct a wrong decision.
      http::Request request = make_request("POST", "/api/v1/namespaces/" + ns + "/configmaps?dryRun=All",
                                           R"({"metadata":{"name":"m"}})");
      request.remote_address = "127.0.0.1:1";
      cluster.registry->handle(group.emplace_back(std::make_shared<LocalExchange>(std::move(request))));
    }
    std::vector<int> codes;
    for (const auto& exchange : group) codes.push_back(exchange->wait_done() ? exchange->status() : 0);
    return codes;
  };
  CHECK(write_group() == std::vector{201, 201, 404, 201, 201});
  cluster.json("DELETE", "/api/v1/namespaces/brief", 200);
  CHECK(write_group() == std::vector{403, 201, 404, 403, 403});
}

TEST_CASE("in a group, an exception fails one write, and a slow step moves its user to a worker") {
  static std::atomic<bool> slow_on_worker;
  slow_on_worker = false;
  const auto misbehave = [](AdmissionView&, Operation& operation) -> std::string {
    if (operation.name == "throws") throw std::length_error("planted");
    // This is long enough for builds with a sanitizer, which count only a twentieth of the time.
    for (const auto began = std::clock();
         operation.name == "slow" && std::clock() - began < CLOCKS_PER_SEC / 4;) {
    }
    return {};
  };
  const auto look = [](AdmissionView& view, const Operation& operation) -> std::string {
    if (operation.name == "slow") slow_on_worker = view.is_on_worker();
    return {};
  };
  Asking cluster({{.name = "misbehaves", .mutate = misbehave, .validate = look}});
  while (!groups_next_write()) {
  }
  std::vector<std::shared_ptr<LocalExchange>> group;
  for (const std::string name : {"throws", "twin", "twin", "slow", "Invalid"}) {
    http::Request request = make_request("POST", kMaps, R"({"metadata":{"name":")" + name + "\"}}");
    request.remote_address = "127.0.0.1:1";
    cluster.registry->handle(group.emplace_back(std::make_shared<LocalExchange>(std::move(request))));
  }
  std::vector<int> codes;
  for (const auto& exchange : group) codes.push_back(exchange->wait_done() ? exchange->status() : 0);
  CHECK_THAT(codes, Catch::UnorderedEquals(std::vector{503, 201, 409, 201, 422}));
  CHECK(slow_on_worker);
}

TEST_CASE(
    "the writes of a group share what plugins read, but not a failed read, and not with the next group") {
  const auto count_secrets = [](AdmissionView& view, const Operation& operation) -> std::string {
    if (!operation.writes("", "configmaps")) return {};
    return view.list("", "secrets", operation.ns).size() == 1 ? "there is one Secret" : "";
  };
  Asking cluster({{.name = "counts", .validate = count_secrets}});
  const auto write_group = [&] {
    while (!groups_next_write()) {
    }
    std::vector<std::shared_ptr<LocalExchange>> group;
    for (const std::string ns : {"default", "kube-public", "default", "kube-public"}) {
      http::Request request = make_request("POST", "/api/v1/namespaces/" + ns + "/configmaps",
                                           R"({"metadata":{"generateName":"m"}})");
      request.remote_address = "127.0.0.1:1";
      cluster.registry->handle(group.emplace_back(std::make_shared<LocalExchange>(std::move(request))));
    }
    std::vector<int> codes;
    for (const auto& exchange : group) codes.push_back(exchange->wait_done() ? exchange->status() : 0);
    return codes;
  };
  const auto add_secret = [&](std::size_t bytes) {
    cluster.json(
        "POST", "/api/v1/namespaces/default/secrets", 201,
        R"({"metadata":{"generateName":"s"},"stringData":{"k":")" + std::string(bytes, 'x') + "\"}}");
  };
  CHECK(write_group() == std::vector{201, 201, 201, 201});
  add_secret(1);
  CHECK(write_group() == std::vector{403, 201, 403, 201});
  add_secret(1);
  CHECK(write_group() == std::vector{201, 201, 201, 201});
  for (int i = 0; i < 100; ++i) add_secret(8'000);  // the list is now too large
  CHECK(write_group() == std::vector{403, 201, 403, 201});
}
