#include "libs/registry/backends/relay.h"

#include <memory>
#include <optional>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/http/browser.h"
#include "libs/http/pauses.h"
#include "libs/http/websocket.h"
#include "libs/registry/backends/backend_stream.h"
#include "libs/registry/backends/links.h"
#include "libs/registry/backends/relayed_headers.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kUpgradeMs = 30'000;
constexpr std::size_t kMostPageBytes = 1024 * 1024;  // links in larger pages are not rewritten

std::string query_of(const http::Request& request) {
  std::string out;
  for (const auto& [key, value] : request.query)
    out += (out.empty() ? "?" : "&") + url_encode(key) + "=" + url_encode(value);
  return out;
}

api::Status unreachable(const std::string& why) {
  return api::service_unavailable("error trying to reach service: " + why);
}

// Limits the response headers, because any pod can be the backend, and each Location header grows when it is
// rewritten.
bool is_too_large(const http::Headers& headers) {
  std::size_t bytes = 0;
  for (const auto& [name, value] : headers) bytes += name.size() + value.size();
  return headers.size() > 100 || bytes > 32 * 1024;
}

api::Status large_head() {
  return api::Status(502, "",
                     "the answer of the backend has more than 100 headers, or more than 32 KiB of them");
}

api::Status foreign_redirect() {
  return api::Status(502, "",
                     "the backend redirects to an address outside of its proxy, where a client would send "
                     "its credentials: use a browser or port-forward");
}

// Returns why an answer with this head may not reach the client.
std::optional<api::Status> refusal_of(int status, const http::Headers& headers, bool may_redirect) {
  if (is_too_large(headers)) return large_head();
  if (status < 200 || status > 599) return unreachable("its answer has no valid status");
  if (!may_redirect && status / 100 == 3 && !http::find_header(headers, "Location").empty())
    return api::Status(502, "", "the backend attempted to redirect this request, which is not permitted");
  return std::nullopt;
}

// Forwards the backend's response to the client.
class RelayedAnswer {
 public:
  RelayedAnswer(BackendStream& stream, const Backend& backend)
      : stream_(stream),
        call_(stream.call),
        may_redirect_(backend.may_redirect),
        has_deadline_(backend.timeout_ms != 0) {
    const std::string& url = backend.server.base_url;
    places_ = {.backend_host = url.substr(url.find("://") + 3),
               .client_host = std::string(http::find_header(call_->request().headers, "Host")),
               .prefix = backend.prefix};
  }

  void take_head(int status, const http::Headers& headers) {
    status_ = status;
    refusal_ = refusal_of(status, headers, may_redirect_);
    if (refusal_) return;
    headers_ = headers_for_client(headers, false);
    // A browser would give a pod's page the origin of the API, and with it the client certificate and the
    // console's token. Behind a proxy such as `kubectl proxy`, pages keep their origin: dashboards need it.
    if (!http::is_forwarded(call_->request())) {
      headers_.emplace_back("Content-Security-Policy", "sandbox allow-scripts allow-forms allow-downloads");
      // Large cookies would make every later request of this browser too large, at all ports of the host.
      if (http::is_from_browser(call_->request()))
        std::erase_if(headers_, [](const http::Header& one) { return iequals(one.first, "Set-Cookie"); });
    }
    for (auto& [name, value] : headers_) {
      if (!iequals(name, "Location")) continue;
      value = rewrite_link(value, places_);
      if (status / 100 == 3 && !may_follow(value)) refusal_ = foreign_redirect();
    }
    if (refusal_) return;
    const std::string_view type = http::find_header(headers, "Content-Type");
    is_page_ = iequals(trim(type.substr(0, type.find(';'))), "text/html") &&
               http::find_header(headers, "Content-Encoding").empty();
    // Sends the headers at once, so that the client of a quiet stream knows that it has begun.
    if (status < 300 && status != 204 && !is_page_) begin();
  }

  bool is_refused() const { return refusal_.has_value(); }

  bool take_bytes(std::string_view bytes) {
    if (refusal_) return false;
    held_ += bytes;
    if (has_begun_) return held_.empty() || stream_.push(std::exchange(held_, {}));
    if (held_.size() <= kMostPageBytes && call_->exchange->hold_answer(held_.capacity())) return true;
    call_->exchange->hold_answer(0);  // from here on, the stream accounts for the memory
    begin();
    return stream_.push(std::exchange(held_, {}));
  }

  void finish(const Result<http::ClientResponse>& response) {
    if (refusal_) return respond_status(call_, *refusal_);
    if (has_begun_) {
      if (response.ok()) end_stream(call_);  // otherwise the client sees a truncated response
      return;
    }
    if (!response.ok() && has_deadline_ && response.error().code == ErrorCode::kDeadlineExceeded)
      return respond_status(call_, deadline_exceeded());
    if (!response.ok()) return respond_status(call_, unreachable(response.error().message));
    if (call_->request().method == "HEAD" && status_ != 204 && status_ != 304) {
      begin();  // a non-streamed response would have the length 0
      return end_stream(call_);
    }
    std::optional<std::string> rewritten = is_page_ ? rewrite_page(held_, places_) : std::nullopt;
    http::Response whole{status_, std::move(headers_), {}, false};
    whole.body.push_back(http::Chunk::of(rewritten ? *std::move(rewritten) : std::move(held_)));
    respond_raw(call_, std::move(whole));
  }

 private:
  // kubectl and client-go follow any redirect with their method and their token, even to another host.
  // Browsers send no token to other hosts, and need such redirects for logins.
  bool may_follow(std::string_view link) const {
    const http::Request& request = call_->request();
    return http::is_from_browser(request) || stays_below_prefix(link, request.path, places_);
  }

  void begin() {
    has_begun_ = true;
    http::allow_pauses(*call_->exchange, http::kLongestPauseMs);
    begin_stream(call_, status_, std::move(headers_));
  }

  BackendStream& stream_;
  const CallPtr& call_;
  const bool may_redirect_, has_deadline_;
  LinkPlaces places_;
  int status_ = 0;
  http::Headers headers_;
  std::optional<api::Status> refusal_;
  bool is_page_ = false;
  bool has_begun_ = false;
  std::string held_;
};

void pass_upgrade(BackendStream& stream, const Backend& backend, http::ClientRequest request) {
  request.timeout_ms = kUpgradeMs;
  std::erase_if(request.headers, [](const http::Header& header) { return header.second.empty(); });
  Result<http::TunnelAnswer> opened = http::open_tunnel(backend.server, request, stream.token());
  if (!opened.ok()) return respond_status(stream.call, unreachable(opened.error().message));
  if (is_too_large(opened->response.headers)) return respond_status(stream.call, large_head());
  if (opened->tunnel != nullptr)
    return stream.join(*opened->tunnel, headers_for_client(opened->response.headers, true));
  // Old clients follow such a redirect with their credentials, for example to `exec` in another pod
  // (CVE-2020-8559).
  if (const auto refusal = refusal_of(opened->response.status, opened->response.headers, false))
    return respond_status(stream.call, *refusal);
  RelayedAnswer answer(stream, backend);
  answer.take_head(opened->response.status, opened->response.headers);
  if (answer.is_refused() || answer.take_bytes(opened->response.body)) answer.finish(http::ClientResponse());
}

void pass_request(BackendStream& stream, const Backend& backend) {
  const CallPtr& call = stream.call;
  const http::Request& from = call->request();
  const bool upgrades = stream.sent != nullptr;
  // Relative links on the root page work only if its URL ends with a slash.
  if (backend.path.empty() && !upgrades && (from.method == "GET" || from.method == "HEAD"))
    return respond_raw(call, {301, {{"Location", backend.prefix + "/" + query_of(from)}}, {}});
  const std::string path = backend.path.empty() ? "/" : backend.path;
  http::ClientRequest request;
  request.method = from.method;
  request.target = path + query_of(from);
  request.headers = headers_for_backend(from, upgrades);
  request.headers.emplace_back("X-Forwarded-Uri", backend.prefix + path);
  request.headers.insert(request.headers.end(), backend.headers.begin(), backend.headers.end());
  request.body = std::move(call->exchange->mutable_request().body);
  request.timeout_ms = backend.timeout_ms;
  request.streams_errors = true;  // so that an error page also counts against the user's memory budget
  if (upgrades) return pass_upgrade(stream, backend, std::move(request));
  const Result<std::unique_ptr<http::Client>> client = http::make_client(backend.server);
  if (!client.ok()) return respond_status(call, unreachable(client.error().message));
  RelayedAnswer answer(stream, backend);
  answer.finish((*client)->stream(
      request, [&](int status, const http::Headers& headers) { answer.take_head(status, headers); },
      [&](std::string_view bytes) { return answer.take_bytes(bytes); }, stream.token()));
}

}  // namespace

void relay(const CallPtr& call, UserPlaces& places, std::function<api::ApiResult<Backend>(const Call&)> find,
           const std::string& destination) {
  const http::Request& request = call->request();
  // Browsers let any web page open a WebSocket to any site, so the origin must be checked here.
  if (!http::find_header(request.headers, "Upgrade").empty() && http::websocket::is_foreign_page(request)) {
    return respond_status(
        call,
        api::forbidden(call->group_resource(), call->info.name,
                       "a web page of another site may not open a connection with a client certificate"));
  }
  UserPlaces::Place place = places.take(call->payer, destination);
  if (place == nullptr) {
    return respond_status(
        call,
        api::too_many_requests(
            "too many open requests to " +
                (destination.empty() ? "other servers" : "APIServices, or to the Service " + destination) +
                "; try again when one has ended",
            1));
  }
  // `find` may parse large objects. A user has few workers, but many threads for streams.
  const auto start = [call, place = std::move(place), find = std::move(find)] {
    api::ApiResult<Backend> backend = find(*call);
    if (!backend.ok()) return respond_status(call, backend.error());
    run_backend_stream(call, place,
                       [found = *std::move(backend)](BackendStream& stream) { pass_request(stream, found); });
  };
  if (call->on_worker) return start();
  continue_on_worker(call, lane_of(*call), start);
}

}  // namespace coxswain::registry
