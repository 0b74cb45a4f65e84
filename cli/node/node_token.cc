// coxctl node token: creates a bootstrap token, and prints the join command.
#include "cli/node/node_plan.h"
#include "libs/api/rules/join_token.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/pki/joining.h"

namespace coxswain::cli {
namespace {

std::string random_token_part(std::size_t size) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789";
  std::string out;
  while (out.size() < size) out += kLetters[system_random().below(kLetters.size())];
  return out;
}

// Kubeconfigs on the machine of the control plane may have a loopback address, which is of no use elsewhere.
Result<std::string> server_for_other_machines(const Session& session) {
  COX_ASSIGN_OR_RETURN(const ServerUrl url, parse_server_url(session.config.server));
  if (url.host != "localhost" && !url.host.starts_with("127.")) return session.config.server;
  const auto endpoints = session.api->raw("GET", "/api/v1/namespaces/default/endpoints/kubernetes");
  if (endpoints.ok()) {
    for (const json::Value& subset : json::list_at(*endpoints, "subsets"))
      for (const json::Value& address : json::list_at(subset, "addresses"))
        return "https://" + address.get_string("ip") + ":" + std::to_string(url.port);
  }
  return make_error(
      ErrorCode::kUnavailable,
      "cannot determine the address at which other machines reach the api-server: set it with --server");
}

}  // namespace

Result<void> print_join_line(const GlobalOptions& global, const NodeOptions& options) {
  const std::int64_t ttl_ms = parse_duration_ms(options.ttl).value_or(0);
  if (ttl_ms < 1000)
    return make_error(ErrorCode::kInvalidArgument, "--ttl must be a duration like 10m or 24h");
  if (options.nodes < 1) return make_error(ErrorCode::kInvalidArgument, "--nodes must be 1 or more");
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  const Result<pki::PinnedCa> ca = pki::pin_ca(session.config.ca_pem);
  if (!ca.ok())
    return make_error(
        ErrorCode::kInvalidArgument,
        "the join command needs the CA's hash: use a kubeconfig that has the CA of the cluster");
  std::string server = options.server;
  if (server.empty()) {
    COX_ASSIGN_OR_RETURN(server, server_for_other_machines(session));
  }
  COX_RETURN_IF_ERROR(parse_server_url(server));
  using json::Value;
  const std::string id = random_token_part(pki::kTokenIdSize),
                    secret = random_token_part(pki::kTokenSecretSize);
  const std::string name = pki::kTokenSecretPrefix + id;
  const std::string expiration = format_rfc3339(system_clock().unix_ms() + ttl_ms);
  const Value data = Value::object({{"token-id", id},
                                    {"token-secret", secret},
                                    {"expiration", expiration},
                                    {"usage-bootstrap-authentication", "true"},
                                    {"auth-extra-groups", pki::kJoiningGroup}});
  const Value metadata = Value::object(
      {{"name", name},
       {"annotations", Value::object({{api::kNodesLeftAnnotation, std::to_string(options.nodes)}})}});
  const auto made = session.api->create_json(
      {"", "v1", "Secret", "secrets", true}, "kube-system",
      Value::object({{"metadata", metadata}, {"type", pki::kTokenSecretType}, {"stringData", data}}));
  if (!made.ok())
    return make_error(ErrorCode::kUnavailable, "cannot create a token: " + made.error().message);
  const std::string token = id + "." + secret;
  if (options.output == "words") {
    put(token + " " + server + " " + ca->hash + "\n");
    return {};
  }
  // The shell has `echo` built in, so other users do not see the token in the list of processes.
  put("echo " + token + " | sudo coxctl node join " + server + " --ca-cert-hash " + ca->hash + "\n");
  const std::string where = options.nodes == 1 ? "one new machine (--nodes allows more)"
                                               : "up to " + std::to_string(options.nodes) + " new machines";
  complain("Run this on " + where + " before " + expiration +
           ". To revoke the token earlier: kubectl -n kube-system delete secret " + name + "\n");
  return {};
}

}  // namespace coxswain::cli
