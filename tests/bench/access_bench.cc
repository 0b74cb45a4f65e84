// Measures authorization and the tokens of ServiceAccounts in this process. Prints the CPU microseconds per
// call as JSON, for security_goals.py.
#include <cstdio>
#include <ctime>
#include <thread>

#include "libs/common/flags/command_line.h"
#include "libs/common/memory/fast_allocation.h"
#include "libs/registry/kinds/rbac/default_roles.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/identity.h"
#include "libs/store/open.h"

namespace {

using namespace coxswain;
using namespace coxswain::registry;
using json::Value;

constexpr int kRoles = 1'000, kBindings = 10'000, kAccounts = 2'000, kNamespaces = 100;

std::string name_of(const char* kind, int number) { return kind + ("-" + std::to_string(number)); }
std::string namespace_of(int account) { return name_of("namespace", account % kNamespaces); }

// `work` returns whether it got the expected result.
double microseconds(int count, const std::function<bool(int)>& work) {
  const std::clock_t began = std::clock();
  for (int i = 0; i < count; ++i) COX_CHECK(work(i));
  return 1e6 * static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC / count;
}

// Besides the default roles, each account gets five roles with three rules each.
void add_roles(RoleBindings& roles) {
  for (const Value& role : default_cluster_roles())
    roles.set("clusterroles", "", role.get_string_path({"metadata", "name"}), &role);
  for (const Value& binding : default_cluster_role_bindings())
    roles.set("clusterrolebindings", "", binding.get_string_path({"metadata", "name"}), &binding);
  const auto rule = [](const std::string& resource) {
    return R"({"apiGroups":[""],"verbs":["get","list","watch"],"resources":[")" + resource + "\"]}";
  };
  for (int i = 0; i < kRoles; ++i) {
    const Value role = *json::parse(R"({"rules":[)" + rule("pods") + "," + rule("services") + "," +
                                    rule(name_of("things", i)) + "]}");
    roles.set("clusterroles", "", name_of("role", i), &role);
  }
  for (int i = 0; i < kBindings; ++i) {
    const int account = i / (kBindings / kAccounts);
    const Value binding = *json::parse(
        R"({"roleRef":{"kind":"ClusterRole","name":")" + name_of("role", i % kRoles) +
        R"("},"subjects":[{"kind":"ServiceAccount","name":")" + name_of("account", account) + "\"}]}");
    roles.set("rolebindings", namespace_of(account), name_of("binding", i), &binding);
  }
}

// Stores a ServiceAccount and a pod, and returns the pod's token.
std::string add_pod(Core& core, int number) {
  TokenClaims claims;
  claims.ns = namespace_of(number);
  claims.account = claims.pod = name_of("account", number);
  claims.node = "node-1";
  claims.id = claims.account_uid = claims.pod_uid = claims.node_uid = make_uuid(core.random);
  claims.audiences = {kDefaultTokenIssuer};
  claims.issued_s = core.clock.unix_ms() / 1000;
  claims.expires_s = claims.issued_s + kDefaultPodTokenSeconds;
  const std::string object = R"({"kind":"Any","apiVersion":"v1","metadata":{"name":")" + claims.pod +
                             R"(","namespace":")" + claims.ns + R"(","uid":")" + claims.id + "\"}}";
  store::Txn txn;
  for (const char* prefix : {"/registry/core/serviceaccounts/", "/registry/core/pods/"})
    txn.ops.push_back(
        {store::Op::Type::kPut, prefix + claims.ns + "/" + claims.pod, object, store::kNoSplice});
  COX_CHECK(core.store.txn_wait(std::move(txn)).ok());
  return *core.account_tokens.issue(claims);
}

}  // namespace

int main(int argc, char** argv) {
  memory::use_fast_allocation();  // as the api-server does
  int count = 200'000;
  CommandLine line("access_bench measures authorization and tokens");
  line.add_option("--count", count, "Number of calls for each measurement").positive();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  const auto store = store::open_memory_store().value();
  Core core(*store, Options());
  while (core.account_tokens.complete_key()) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  add_roles(core.roles);
  struct Client {
    std::string token, ns, resource;
    UserInfo user{};
  };
  std::vector<Client> clients;  // they take turns, so that the processor's caches do not flatter the result
  for (int i = 0; i < kAccounts; ++i)
    clients.push_back({add_pod(core, i), namespace_of(i), name_of("things", (i * 5 + i % 5) % kRoles)});
  const std::vector<std::string> audiences;  // as in identify()
  const auto authenticates = [&](int i) {
    return user_of_token(core, clients[i % kAccounts].token, audiences).ok();
  };
  const double fresh = microseconds(kAccounts, authenticates), cached = microseconds(count, authenticates);
  const double lookup = microseconds(
      count, [&](int i) { return core.account_tokens.verify(clients[i % kAccounts].token, 0) != nullptr; });
  for (Client& client : clients) client.user = user_of_token(core, client.token, audiences)->user;
  const Call call(core);
  const auto decide = [&](bool allowed) {
    return microseconds(count, [&](int i) {
      const Client& client = clients[i % kAccounts];
      const std::string_view resource = allowed ? std::string_view(client.resource) : "secrets";
      return may(call, client.user, {.verb = "get", .resource = resource, .ns = client.ns, .name = "x"}) ==
             allowed;
    });
  };
  std::printf("{\"allowed\":%f,\"refused\":%f,\"new\":%f,\"cached\":%f,\"lookup\":%f}\n", decide(true),
              decide(false), fresh, cached, lookup);
  return 0;
}
