#include "libs/registry/request/request_info.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {
namespace {

using std::string_view_literals::operator""sv;  // comparing with a char* would call strlen each time

// Returns false if a part is not valid UTF-8. A part can become the name of an object, which is stored as
// JSON.
bool split_path(std::string_view path, std::vector<std::string>& out) {
  while (!path.empty() && path.front() == '/') path.remove_prefix(1);
  while (!path.empty() && path.back() == '/') path.remove_suffix(1);
  constexpr std::size_t kUsualParts = 8;
  out.reserve(kUsualParts);
  while (!path.empty()) {
    const std::size_t slash = path.find('/');
    const std::string_view part = path.substr(0, slash);
    if (!part.contains('%')) {
      out.emplace_back(part);
    } else {
      std::optional<std::string> decoded = url_decode(part);
      if (!decoded) return false;
      out.push_back(std::move(*decoded));
    }
    if (!json::is_utf8(out.back())) return false;
    if (slash == std::string_view::npos) break;
    path.remove_prefix(slash + 1);
  }
  return true;
}

// The rest of a path after its first `count` parts.
std::string_view path_behind(std::string_view path, std::size_t count) {
  std::size_t at = path.find_first_not_of('/');
  for (std::size_t i = 0; i < count && at != std::string_view::npos; ++i) at = path.find('/', at + 1);
  return at == std::string_view::npos ? std::string_view() : path.substr(at);
}

std::string verb_of(const http::Request& request, const RequestInfo& info, bool watch_path) {
  const std::string& method = request.method;
  if (method == "POST"sv) return "create";
  if (method == "PUT"sv) return "update";
  if (method == "PATCH"sv) return "patch";
  if (method == "DELETE"sv) return info.name.empty() ? "deletecollection" : "delete";
  if (method == "HEAD"sv && info.subresource == "proxy"sv) return "get";
  // HEAD is not treated as GET. It is not a Kubernetes verb, and would let a client start lists and watches
  // without having to receive them.
  if (method == "HEAD"sv || method == "OPTIONS"sv) return to_lower(method);
  // Arbitrary HTTP methods must not become verbs. The method LIST with a name would be authorized for one
  // object, but would return all objects.
  if (method != "GET"sv) return "unknown";
  if (watch_path) return "watch";
  if (!info.name.empty()) return "get";
  return query_bool(request, "watch") ? "watch" : "list";
}

// namespaces/NAME/SUBRESOURCE looks like namespaces/NAME/RESOURCE.
bool is_subresource_of_namespaces(const Catalogue& catalogue, std::string_view name) {
  const CatalogueEntry* namespaces = catalogue.find("", "v1", "namespaces");
  if (namespaces == nullptr) return false;
  const std::span<const std::string_view> all = namespaces->resource->subresources;
  return std::ranges::contains(all, name);
}

}  // namespace

RequestInfo parse_request_info(const Catalogue& catalogue, const http::Request& request) {
  RequestInfo info;
  std::vector<std::string> parts;
  if (!split_path(request.path, parts) || parts.size() < 2) return info;
  std::size_t at = 0;
  if (parts[0] == "api"sv) {
    info.version = parts[1];
    at = 2;
  } else if (parts[0] == "apis"sv && parts.size() >= 3) {
    info.group = parts[1];
    info.version = parts[2];
    at = 3;
  } else {
    return info;
  }
  bool watch_path = false;
  if (at < parts.size() && parts[at] == "watch"sv) {
    watch_path = true;
    ++at;
  }
  const std::size_t left = parts.size() - at;
  if (left == 0) return info;
  const bool namespace_itself =
      left >= 3 && parts[at] == "namespaces"sv && is_subresource_of_namespaces(catalogue, parts[at + 2]);
  if (parts[at] == "namespaces"sv && left >= 3 && !namespace_itself) {
    info.ns = std::move(parts[at + 1]);
    at += 2;
  }
  info.resource = std::move(parts[at++]);
  if (at < parts.size()) info.name = std::move(parts[at++]);
  if (at < parts.size() && parts[at] == "proxy"sv) {
    info.proxy_path = path_behind(request.path, at + 1);
    parts.resize(at + 1);
  }
  for (; at < parts.size(); ++at) {
    if (!info.subresource.empty()) info.subresource += '/';
    info.subresource += parts[at];
  }
  // Kubernetes treats a Namespace as being in its own namespace only for authorization, not for storage.
  info.is_resource = true;
  info.verb = verb_of(request, info, watch_path);
  // POST .../bindings is how old schedulers bind. Other methods get the 405 of that subresource.
  if (info.group.empty() && info.resource == "bindings"sv && info.name.empty() && !info.ns.empty()) {
    info.resource = "pods";
    info.subresource = "binding";
  }
  return info;
}

}  // namespace coxswain::registry
