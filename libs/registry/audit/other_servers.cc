#include "libs/registry/audit/other_servers.h"

#include <algorithm>
#include <future>

#include "libs/common/base/host_port.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/audit/auditor.h"
#include "libs/registry/system/server_endpoints_plan.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostAskedServers = 16;

struct ServerAnswer {
  SearchedServer server;
  std::string member{};  // see own_member_id()
};

// The addresses come from the leases of the api-servers, which no client can write.
Result<std::vector<std::string>> addresses_of_servers(const Core& core) {
  store::RangeRequest range;
  range.prefix = kServerLeasePrefix;
  COX_ASSIGN_OR_RETURN(const store::RangeResult found, core.store.range(range));
  std::vector<std::string> addresses;
  for (const store::EntryPtr& entry : found.entries) {
    if (const auto server = parse_server_lease_key(entry->key))
      addresses.push_back(join_host_port(server->ip, server->port));
  }
  return addresses;
}

Result<json::Value> fetch_event_list(const Core& core, const std::string& address, const std::string& target,
                                     const std::stop_token& stop) {
  http::ClientOptions options = core.options.auditor->settings.other_servers;
  options.base_url = "https://" + address;
  options.server_common_name = "kube-apiserver";  // a kubelet's certificate can be valid for the same address
  options.user_agent = "kube-apiserver";
  COX_ASSIGN_OR_RETURN(const auto client, http::make_client(options));
  const Result<http::ClientResponse> answer =
      client->send({.target = target, .timeout_ms = 20'000, .max_body_bytes = 16 << 20}, stop);
  if (!answer.ok() && answer.error().code == ErrorCode::kResourceExhausted)
    return make_error(ErrorCode::kResourceExhausted, "its answer is too large, so lower the limit");
  if (!answer.ok()) return answer.error();
  Result<json::Value> body = json::parse(answer->body);
  if (answer->status == 200) return body;
  const std::string message = body.ok() ? body->get_string("message") : "";
  return make_error(ErrorCode::kUnavailable, "it answered " + std::to_string(answer->status) + ": " +
                                                 std::string(utf8_start(message, 512)));
}

ServerAnswer ask_server(const Core& core, const std::string& address, const std::string& target,
                        const std::stop_token& stop) {
  Result<json::Value> list = fetch_event_list(core, address, target, stop);
  if (!list.ok()) return {{.address = address, .error = utf8_repaired(list.error().message)}};
  json::Value* items = list->find("items");
  if (items == nullptr || !items->is_array())
    return {{.address = address, .error = "it sent no list of events"}};
  return {{.address = address, .found = {std::move(items->as_array()), list->get_string("completeSince")}},
          list->get_string("member")};
}

// An api-server that has stopped has no lease, but it is still a member of the store.
void add_members(const Core& core, std::vector<ServerAnswer>& answers) {
  if (core.options.store_admin == nullptr) return;
  for (const store::MemberStatus& status : core.options.store_admin->status().members) {
    const store::MemberRecord& member = status.record;
    if (member.role == store::MemberRole::kRemoved) continue;
    auto answer = std::ranges::find(answers, std::to_string(member.id), &ServerAnswer::member);
    // The URL is only the second choice, because the member may have moved since it reported the URL.
    if (answer == answers.end())
      answer = std::ranges::find_if(answers, [&](const ServerAnswer& one) {
        return one.member.empty() && "https://" + one.server.address == member.client_url;
      });
    if (answer != answers.end())
      answer->server.name = member.name;
    else
      answers.push_back({{.name = member.name, .error = "it is not running, or cannot reach the store"}});
  }
}

}  // namespace

void FoundEvents::add(FoundEvents more) {
  std::ranges::move(more.events, std::back_inserter(events));
  complete_since = std::max(complete_since, more.complete_since);
}

std::string own_member_id(const Core& core) {
  const store::StoreAdmin* admin = core.options.store_admin;
  return admin == nullptr ? "" : std::to_string(admin->status().member);
}

std::vector<SearchedServer> search_other_servers(const Core& core, const std::string& target,
                                                 const std::stop_token& stop) {
  const std::string self = join_host_port(core.options.advertise_address, core.options.advertise_port);
  std::vector<ServerAnswer> answers{{{.address = self}, own_member_id(core)}};
  const Result<std::vector<std::string>> addresses = addresses_of_servers(core);
  if (!addresses.ok())
    answers.push_back({{.error = "the list of api-servers cannot be read: " + addresses.error().message}});
  std::vector<std::future<ServerAnswer>> asked;
  for (const std::string& address : addresses.value_or({})) {
    if (address == self) continue;
    if (asked.size() == kMostAskedServers)
      answers.push_back({{.address = address, .error = "one search asks at most 16 other api-servers"}});
    else
      asked.push_back(std::async(std::launch::async, ask_server, std::cref(core), address, target, stop));
  }
  for (std::future<ServerAnswer>& answer : asked) answers.push_back(answer.get());
  add_members(core, answers);
  std::vector<SearchedServer> servers;
  for (ServerAnswer& answer : answers) servers.push_back(std::move(answer.server));
  return servers;
}

}  // namespace coxswain::registry
