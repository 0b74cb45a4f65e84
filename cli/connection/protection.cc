#include "cli/connection/protection.h"

#include <algorithm>

#include "cli/connection/config_files.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kProtectionExtension = "coxswain.io/protection";

// The parts of /apis/GROUP/VERSION/namespaces/NAMESPACE/RESOURCE/NAME/SUBRESOURCE.
struct RequestedResource {
  std::string group, resource, subresource;
};

RequestedResource requested_resource(const std::string& path) {
  std::vector<std::string> parts = split(url_decode(path).value_or(path), '/');
  std::erase(parts, "");
  if (parts.empty() || (parts[0] != "api" && parts[0] != "apis")) return {};
  std::size_t at = parts[0] == "api" ? 2 : 3;
  if (parts.size() > at + 2 && parts[at] == "namespaces") at += 2;
  parts.resize(std::max(parts.size(), at + 3));
  return {parts[0] == "api" ? "" : parts[1], parts[at], parts[at + 2]};
}

bool asks_for_dry_run(const http::ClientRequest& request, const std::string& query) {
  // The server ignores the query of a DELETE that has a body.
  if (request.method == "DELETE" && !request.body.empty())
    return !json::list_at(json::parse(request.body).value_or({}), "dryRun").empty();
  const std::vector<std::string> parameters = split(query, '&');
  return std::ranges::contains(parameters, "dryRun=All");
}

}  // namespace

Protection protection_of(const json::Value& context) {
  const json::Value* mark = find_extension(context, kProtectionExtension);
  if (mark == nullptr) return Protection::kNone;
  return mark->get_string("mode") == protection_name(Protection::kConfirm) ? Protection::kConfirm
                                                                           : Protection::kReadOnly;
}

void set_protection(json::Value& context, Protection protection) {
  set_extension(context, kProtectionExtension,
                protection == Protection::kNone
                    ? json::Value()
                    : json::Value::object({{"mode", protection_name(protection)}}));
}

std::string_view protection_name(Protection protection) {
  return protection == Protection::kNone      ? ""
         : protection == Protection::kConfirm ? "protected"
                                              : "read-only";
}

bool may_change_cluster(const http::ClientRequest& request) {
  const std::size_t question = request.target.find('?');
  const auto [group, resource, subresource] = requested_resource(request.target.substr(0, question));
  if (!http::find_header(request.headers, "Upgrade").empty() || subresource == "exec" ||
      subresource == "attach" || subresource == "portforward")
    return true;
  if (request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS") return false;
  // The server may understand such a target differently: it never gets the text after a '#'.
  if (request.target.contains('#') ||
      url_decode(request.target.substr(0, question)).value_or("/..").contains("/.."))
    return true;
  if (request.target.starts_with("/insight/v1/")) return false;  // these endpoints only read, also for a POST
  if (resource.empty() || subresource == "proxy") return true;   // these servers may ignore dryRun
  if ((group == "authorization.k8s.io" || group == "authentication.k8s.io") && resource.ends_with("reviews"))
    return false;
  if (subresource == "eviction" &&
      !json::list_at_path(json::parse(request.body).value_or({}), {"deleteOptions", "dryRun"}).empty())
    return false;
  return !asks_for_dry_run(request, question == std::string::npos ? "" : request.target.substr(question + 1));
}

}  // namespace coxswain::cli
