// Sends objects of built-in kinds through the write path of a registry. No request may crash the process or
// get a 500, and each stored object must stay readable and writable. Webhooks, admission policies,
// APIServices and CustomResourceDefinitions get only a dry run.
//
// An input is a JSON list: an object to create, an index into kWrites, and the body of that second write.
#include <cstdio>

#include "libs/api/meta/group_version.h"
#include "libs/registry/registry.h"
#include "libs/registry/request/local_exchange.h"
#include "libs/store/open.h"
#include "tests/fuzz/object_mutator.h"

namespace {
using namespace coxswain;

constexpr const char* kJson = "application/json";
constexpr const char* kMergePatch = "application/merge-patch+json";
constexpr struct {
  const char* method;
  const char* suffix;
  const char* type;
} kWrites[] = {{"PUT", "", kJson},
               {"PATCH", "/status", kMergePatch},
               {"PATCH", "", kMergePatch},
               {"PATCH", "", "application/strategic-merge-patch+json"},
               {"PATCH", "?fieldManager=a&force=true", "application/apply-patch+yaml"},
               {"PUT", "/status", kJson},
               {"PUT", "/resize", kJson},
               {"PUT", "/ephemeralcontainers", kJson},
               {"PUT", "/approval", kJson}};

class Server {
 public:
  Server() {
    COX_CHECK(registry_.bootstrap().ok());
    // A server that refuses everything would pass all other checks.
    expect(send("POST", "/api/v1/namespaces/default/configmaps", R"({"metadata":{"name":"first"}})") == 201);
  }

  // Returns the status. answer() then has the body.
  int send(const std::string& method, const std::string& target, const std::string& body = {},
           const char* type = kJson, const char* accept = kJson) {
    http::Request request = registry::make_request(method, target, body, type);
    request.headers.push_back({"Accept", accept});
    const auto exchange = std::make_shared<registry::LocalExchange>(std::move(request));
    registry_.handle(exchange);
    COX_CHECK(exchange->wait_done());
    answer_ = exchange->body();
    // Kubernetes, too, answers 500 to an applied object that does not fit the schema, and to a new object
    // with a resourceVersion.
    expect(exchange->status() != 500 || answer_.contains("typed patch object") ||
           answer_.contains("resourceVersion should not be set"));
    return exchange->status();
  }
  const std::string& answer() const { return answer_; }
  void expect(bool holds) const {
    if (!holds) std::fprintf(stderr, "unexpected answer: %s\n", answer_.c_str());
    COX_CHECK(holds);
  }

 private:
  static registry::Options options() {
    registry::Options out;
    out.authenticate = false;
    return out;
  }
  std::unique_ptr<store::Store> store_ = store::open_memory_store().value();
  registry::Registry registry_{*store_, options()};
  std::string answer_;
};

// Returns null if `input` does not have the form of an input.
const api::schema::Resource* resource_of(const Result<json::Value>& input) {
  if (!input.ok() || !input->is_array()) return nullptr;
  const json::Array& parts = input->as_array();
  if (parts.size() != 3 || parts[1].type() != json::Type::kInt) return nullptr;
  const std::string api_version = parts[0].get_string("apiVersion");
  const auto [group, version] = api::split_api_version(api_version);
  return api::schema::find_kind(group, version, parts[0].get_string("kind"));
}

void check_stored(Server& server, const std::string& path) {
  for (const char* accept :
       {"application/json;as=Table;v=v1;g=meta.k8s.io", "application/vnd.kubernetes.protobuf", kJson}) {
    server.expect(server.send("GET", path, {}, kJson, accept) == 200);
  }
  const int status = server.send("PUT", path, server.answer());
  server.expect(status == 200 || status == 409);  // the registry itself updates the status of some kinds
}

// The inputs share a server. It is not destroyed at exit, because it uses static objects that may be gone by
// then.
std::optional<Server>& server = *new std::optional<Server>;

}  // namespace

void finish_fuzz_target() { server.reset(); }

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto input = json::parse({reinterpret_cast<const char*>(data), size});
  const api::schema::Resource* resource = resource_of(input);
  if (resource == nullptr) return 0;
  const json::Array& parts = input->as_array();
  if (!server) server.emplace();

  const std::string_view group = resource->group;
  const std::string collection = (group.empty() ? "/api/" : "/apis/") + parts[0].get_string("apiVersion") +
                                 (resource->namespaced ? "/namespaces/default/" : "/") +
                                 std::string(resource->plural);
  // Stored objects of these groups could make the registry connect to the addresses in them.
  const bool dry = group.ends_with("registration.k8s.io") || group == "apiextensions.k8s.io";
  const std::string name = parts[0].get_string_path({"metadata", "name"});
  if (dry || name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") != name.npos) {
    server->send("POST", collection + "?dryRun=All", json::write(parts[0]));
    return 0;
  }
  if (server->send("POST", collection, json::write(parts[0])) != 201) return 0;
  if (resource->verbs.size() == 1) return 0;  // reviews are not stored

  const std::string path = collection + "/" + name;
  const auto& write = kWrites[static_cast<std::size_t>(parts[1].as_int()) % std::size(kWrites)];
  server->send(write.method, path + write.suffix, json::write(parts[2]), write.type);
  check_stored(*server, path);

  server->send("DELETE", path + "?gracePeriodSeconds=0");
  if (server->send("PATCH", path, R"({"metadata":{"finalizers":null}})", kMergePatch) == 404) return 0;
  if (resource->kind == "Namespace")
    server->send("PUT", path + "/finalize", R"({"metadata":{"name":")" + name + R"("}})");
  if (server->send("GET", path) != 404) server.reset();
  return 0;
}

// Random bytes are hardly ever a valid object, so libFuzzer changes the inputs with this function.
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max_size,
                                               unsigned seed) {
  auto input = json::parse({reinterpret_cast<const char*>(data), size});
  const api::schema::Resource* resource = resource_of(input);
  if (resource == nullptr) return size;
  json::Array& parts = input->as_array();
  ObjectMutator mutator(seed);
  if (mutator.one_in(6)) parts[1] = mutator.below(std::size(kWrites));
  const bool first = mutator.one_in(2);
  mutator.change(*resource->type, parts[first ? 0 : 2]);
  if (first && !mutator.one_in(3)) parts[2] = parts[0];
  const std::string text = json::write(*input);
  return text.size() > max_size ? size : text.copy(reinterpret_cast<char*>(data), max_size);
}
