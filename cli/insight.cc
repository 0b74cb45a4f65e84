#include "cli/insight.h"

#include "libs/api/meta/group_version.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

void print_skipped_kinds(const json::Value& answer, const char* member, const std::string& start) {
  constexpr std::size_t kMostNamed = 5;
  std::vector<std::string> kinds = json::strings_in(json::list_at(answer, member));
  if (kinds.empty()) return;
  std::string rest;
  if (kinds.size() > kMostNamed) {
    rest = " and " + std::to_string(kinds.size() - kMostNamed) + " more kinds (-o json lists them)";
    kinds.resize(kMostNamed);
  }
  complain(start + join(kinds, ", ") + rest + ".\n");
}

}  // namespace

std::optional<std::string> version_of_other_kubernetes(const Session& session) {
  const api::ApiResult<json::Value> server = session.api->raw("GET", "/version");
  if (!server.ok()) return std::nullopt;
  const std::string version = server->get_string("gitVersion");
  return !version.contains("+coxswain") ? std::optional(version) : std::nullopt;
}

api::ApiResult<json::Value> ask_insight(const Session& session, std::string_view endpoint,
                                        const InsightQuery& query, const std::string& body) {
  std::string target = "/insight/v1/" + std::string(endpoint);
  char separator = '?';
  for (const auto& [name, value] : query) {
    if (!value.empty()) target += std::exchange(separator, '&') + std::string(name) + "=" + url_encode(value);
  }
  api::ApiResult<json::Value> answer = session.api->raw(body.empty() ? "GET" : "POST", target, body);
  if (answer.ok() || (answer.error().code != 403 && answer.error().code != 404)) return answer;
  const std::optional<std::string> version = version_of_other_kubernetes(session);
  if (!version) return answer;
  return api::Status(404, "NotFound",
                     "this command needs a Coxswain cluster, but this one is Kubernetes " + *version +
                         ". Use get, describe or auth can-i, or choose another cluster with --context");
}

void print_insight_notes(const json::Value& answer, std::string_view if_cut) {
  print_skipped_kinds(answer, "partlySearched", "Searched only where you have permission: ");
  print_skipped_kinds(answer, "notSearched",
                      answer.get_bool("cut") ? "Not searched, for lack of permission or time: "
                                             : "Not searched, for lack of permission: ");
  if (answer.get_bool("cut")) complain("The answer may be incomplete. " + std::string(if_cut) + "\n");
}

std::string label_of_reference(const json::Value& reference) {
  if (reference.find("kind") == nullptr)
    return reference.get_string("resource") + "/" + reference.get_string("name");
  const std::string version = reference.get_string("apiVersion");
  const std::string group(api::split_api_version(version).group);
  return to_lower(reference.get_string("kind")) + (group.empty() ? "" : "." + group) + "/" +
         reference.get_string("name");
}

}  // namespace coxswain::cli
