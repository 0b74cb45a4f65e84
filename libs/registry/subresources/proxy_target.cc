#include "libs/registry/subresources/proxy_target.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "libs/api/meta/names.h"
#include "libs/api/rules/addresses.h"
#include "libs/api/rules/quota_usage.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/own_addresses.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/projection.h"
#include "libs/registry/backends/service_address.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/system/service_addresses.h"
#include "libs/registry/system/service_cidrs.h"

namespace coxswain::registry {
namespace {

// Returns why the address must not be called, or an empty string.
std::string why_not_called(const std::string& address, const OwnAddresses& own) {
  const std::optional<api::AddressTraits> traits = api::address_traits(address);
  if (!traits) return "is not an IP address";
  if (traits->unspecified || traits->reserved || traits->multicast) return "is not the address of a host";
  if (traits->link_local) return "is a link-local address";
  if (traits->loopback) return "is a loopback address";
  const std::string ip = api::canonical_ip(address);
  if (std::ranges::contains(own.of_machine, ip)) return "belongs to the machine of the api-server";
  const std::optional<std::uint32_t> v4 = parse_ipv4(ip);
  for (const std::string& range : own.service_ranges) {
    if (v4 && Ipv4Range::parse(range).contains(*v4)) return "is in the range of Services";
  }
  return {};
}

api::ApiResult<std::vector<std::string>> addresses_of_machine() {
  const Result<std::vector<InterfaceAddress>> all = own_addresses();
  if (!all.ok()) return api::service_unavailable(all.error().message);
  std::vector<std::string> out;
  for (const InterfaceAddress& address : *all) out.push_back(api::canonical_ip(address.text));
  return out;
}

// Generated clients encode the slashes of the path, and Kubernetes decodes them.
std::string with_plain_slashes(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const bool is_slash = path.starts_with("%2F") || path.starts_with("%2f");
    out += is_slash ? '/' : path.front();
    path.remove_prefix(is_slash ? 3 : 1);
  }
  return out;
}

}  // namespace

std::optional<ProxyName> split_proxy_name(std::string_view text) {
  std::vector<std::string> parts = split(text, ':');
  if (parts.size() == 1) parts.emplace_back();
  if (parts.size() == 2) parts.insert(parts.begin(), std::string());
  // Limits the length of the port, because each rewritten link repeats it as the client wrote it.
  constexpr std::size_t kLongestPort = 63;
  if (parts.size() != 3 || parts[1].empty() || parts[2].size() > kLongestPort) return std::nullopt;
  if (parts[0].empty()) parts[0] = "http";
  if (parts[0] != "http" && parts[0] != "https") return std::nullopt;
  return ProxyName{parts[0], parts[1], parts[2]};
}

api::ApiResult<http::ClientOptions> client_of_address(const std::string& scheme, const std::string& ip,
                                                      const std::string& port, const OwnAddresses& own) {
  if (const std::string why = why_not_called(ip, own); !why.empty())
    return api::bad_request("address not allowed: " + json::write(ip) + " " + why);
  const std::optional<std::uint64_t> number =
      port.empty() ? (scheme == "https" ? 443 : 80) : parse_uint64(port);
  if (!number || *number < 1 || *number > 65535)
    return api::bad_request("the port must be a number between 1 and 65535, not " + json::write(port));
  std::string host = join_host_port(api::canonical_ip(ip), static_cast<std::int64_t>(*number));
  if (port.empty()) host.erase(host.rfind(':'));
  http::ClientOptions client;
  client.base_url = scheme + "://" + host;
  client.insecure_skip_verify = true;
  return client;
}

api::ApiResult<http::ClientOptions> client_of_address(const Call& call, const std::string& scheme,
                                                      const std::string& ip, const std::string& port) {
  const Options& options = call.core.options;
  COX_ASSIGN_OR_RETURN(ServiceCidrs cidrs, read_service_cidrs(call.core));
  OwnAddresses own{{}, std::move(cidrs.all)};
  own.service_ranges.push_back(options.settings.service_cluster_ip_range);
  COX_ASSIGN_OR_RETURN(own.of_machine, addresses_of_machine());
  own.of_machine.push_back(api::canonical_ip(options.advertise_address));
  return client_of_address(scheme, ip, port, own);
}

api::ApiResult<ParsedObjects::Pointer> read_core_object(const Call& call, const std::string& resource,
                                                        const std::string& name) {
  const Result<ParsedObjects::Pointer> object =
      find_core_object(call.core.store, call.core.parsed_objects, resource, call.info.ns, name);
  if (!object.ok()) return status_of_store_error(object.error());
  if (*object == nullptr) return api::not_found({"", resource}, name);
  return *object;
}

api::ApiResult<json::Value> read_addresses_of_pod(const Call& call, const std::string& name) {
  static const json::Projection fields = [] {
    json::Projection made;
    for (const char* path : {"metadata.deletionTimestamp", "metadata.deletionGracePeriodSeconds",
                             "status.phase", "status.podIP", "status.podIPs"})
      made.add(path);
    return made;
  }();
  if (!api::check_path_segment(name).empty()) return api::not_found({"", "pods"}, name);
  const Result<store::EntryPtr> entry =
      call.core.store.get("/registry/core/pods/" + call.info.ns + "/" + name);
  if (!entry.ok()) return status_of_read_error(entry.error(), {"", "pods"}, name);
  std::string text;
  fields.copy((*entry)->value, text);
  return decode_stored(text);
}

bool has_lost_address(const json::Value& pod, std::int64_t now_unix_ms) {
  const std::string phase = pod.get_string_path({"status", "phase"});
  const std::int64_t overdue_ms = api::pod_overdue_ms(pod);
  return phase == "Succeeded" || phase == "Failed" || (overdue_ms != 0 && now_unix_ms >= overdue_ms);
}

void relay_to(const CallPtr& call, FindServer find) {
  relay(call, call->core.relay_places, [find](const Call& asked) -> api::ApiResult<Backend> {
    const RequestInfo& info = asked.info;
    const std::optional<ProxyName> named = split_proxy_name(info.name);
    if (!named) {
      return api::bad_request("invalid " + std::string(asked.resource->singular) + " request " +
                              json::write(info.name));
    }
    Backend backend;
    COX_ASSIGN_OR_RETURN(backend.server, find(asked, *named));
    // libcurl would drop a URL fragment, and so request a different path from the one that admission has
    // checked.
    backend.path = join(split(with_plain_slashes(info.proxy_path), '#'), "%23");
    // Uses the names of the objects that were found, not the raw path, so the prefix is safe in a header and
    // in HTML.
    backend.prefix = "/api/v1/" + (info.ns.empty() ? "" : "namespaces/" + info.ns + "/") + info.resource +
                     "/" + info.name + "/proxy";
    return backend;
  });
}

Subresource proxy_of(std::string_view resource, std::string_view options_kind, Call::Handler handler) {
  return {.resource = resource,
          .name = "proxy",
          .verbs = {{"create", handler},
                    {"delete", handler},
                    {"get", handler},
                    {"patch", handler},
                    {"update", handler}},
          .body = {"", "v1", options_kind},
          .is_proxy = true};
}

}  // namespace coxswain::registry
