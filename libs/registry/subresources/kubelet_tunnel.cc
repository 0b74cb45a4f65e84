#include "libs/registry/subresources/kubelet_tunnel.h"

#include <algorithm>
#include <array>

#include "libs/common/base/strings.h"
#include "libs/http/websocket.h"
#include "libs/registry/backends/backend_stream.h"
#include "libs/registry/backends/relayed_headers.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/pod_on_node.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kAnswerMs = 30'000;  // the timeout for the kubelet's response

// The request and response headers that both ends need to agree on a protocol.
constexpr std::array<std::string_view, 6> kPassedHeaders = {"Upgrade",
                                                            "X-Stream-Protocol-Version",
                                                            "Sec-WebSocket-Key",
                                                            "Sec-WebSocket-Version",
                                                            "Sec-WebSocket-Protocol",
                                                            "Sec-WebSocket-Accept"};

http::Headers passed_headers(const http::Headers& all) {
  http::Headers out = {{"Connection", "Upgrade"}};
  for (const http::Header& header : all) {
    if (std::any_of(kPassedHeaders.begin(), kPassedHeaders.end(),
                    [&](std::string_view name) { return iequals(name, header.first); }))
      out.emplace_back(header.first, iequals(header.first, "Sec-WebSocket-Protocol")
                                         ? without_token(header.second)
                                         : header.second);
  }
  return out;
}

std::string passed_query(const http::Request& request, PassedParameters parameters) {
  std::string out;
  for (const auto& [key, value] : request.query) {
    for (const auto& [theirs, ours] : parameters) {
      if (key != theirs) continue;
      const bool is_flag = key != "command" && key != "ports";  // kubelets want flags as "1" or "0"
      const std::string passed = !is_flag ? value : http::is_true(value) ? "1" : "0";
      out += (out.empty() ? "?" : "&") + std::string(ours) + "=" + url_encode(passed);
    }
  }
  return out;
}

void run(BackendStream& stream, const http::ClientOptions& kubelet, const http::ClientRequest& request) {
  const CallPtr& call = stream.call;
  const Result<http::TunnelAnswer> opened = http::open_tunnel(kubelet, request, stream.token());
  if (!opened.ok()) {
    return respond_status(call, api::internal_error("error dialing backend: " + opened.error().message));
  }
  if (opened->tunnel == nullptr) return respond_status(call, refusal_of_kubelet(*call, opened->response));
  stream.join(*opened->tunnel, passed_headers(opened->response.headers));
}

api::ApiResult<void> start(const CallPtr& call, bool of_container, std::string path,
                           PassedParameters parameters) {
  const http::Request& request = call->request();
  if (http::find_header(request.headers, "Upgrade").empty())
    return api::bad_request("Upgrade request required");
  if (http::websocket::is_foreign_page(request)) {  // browsers let each page open a WebSocket to any site
    return api::forbidden(call->group_resource(), call->info.name,
                          "a web page of another site may not connect to pods with a client certificate");
  }
  COX_ASSIGN_OR_RETURN(const json::Value pod, read_pod(*call));
  if (of_container) {
    COX_ASSIGN_OR_RETURN(const std::string container, choose_container(*call, pod));
    path += "/" + url_encode(container);
  }
  const std::string node = pod.get_string_path({"spec", "nodeName"});
  if (node.empty()) return api::bad_request("pod " + call->info.name + " does not have a host assigned");
  COX_ASSIGN_OR_RETURN(http::ClientOptions kubelet, find_kubelet(call->core, node));
  UserPlaces::Place place = take_place_for_stream(*call);
  if (place == nullptr)
    return api::too_many_requests("too many open connections to pods; try again when one has ended", 1);
  http::ClientRequest passed;
  passed.method = request.method;
  passed.target = path + passed_query(request, parameters);
  passed.headers = passed_headers(request.headers);
  passed.timeout_ms = kAnswerMs;
  run_backend_stream(call, std::move(place),
                     [kubelet, passed](BackendStream& stream) { run(stream, kubelet, passed); });
  return {};
}

}  // namespace

void open_kubelet_tunnel(const CallPtr& call, const std::string& path, bool of_container,
                         PassedParameters parameters) {
  const api::ApiResult<void> started =
      start(call, of_container, path + "/" + url_encode(call->info.ns) + "/" + url_encode(call->info.name),
            parameters);
  if (!started.ok()) respond_status(call, started.error());
}

}  // namespace coxswain::registry
