#include "libs/client/api_client.h"

#include <algorithm>
#include <thread>

#include "libs/client/without_managers.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/http/async_client.h"

namespace coxswain::client {
namespace {

constexpr std::string_view kJsonBody = "application/json";
constexpr unsigned kMaxLoops = 4;                             // threads for all watches of a client
constexpr int kNewConnections = 4, kKeptConnections = 1'000;  // limits per thread
constexpr std::string_view kNoAnswer = "ConnectionError";  // Status::reason when there was no answer at all

Status from_transport(const Error& error) {
  // The client refused to send the request. Callers must back off, and not wait for the server to return.
  if (error.code == ErrorCode::kInvalidArgument) return api::bad_request(error.message);
  Status status;
  status.code = error.code == ErrorCode::kDeadlineExceeded ? 504 : 503;
  status.reason = kNoAnswer;
  status.message = error.message;
  return status;
}

Status from_answer(const http::ClientResponse& response) {
  const auto parsed = json::parse(response.body);
  if (parsed.ok() && parsed->is_object()) {
    Status status = Status::from_json(*parsed);
    status.code = response.status;
    return status;
  }
  Status status;
  status.code = response.status;
  status.reason = response.status == 404 ? "NotFound" : "Unknown";
  status.message =
      "the server answered " + std::to_string(response.status) + ": " + response.body.substr(0, 200);
  return status;
}

const char* content_type_of(PatchType type) {
  switch (type) {
    case PatchType::kJson:
      return "application/json-patch+json";
    case PatchType::kMerge:
      return "application/merge-patch+json";
    case PatchType::kStrategicMerge:
      return "application/strategic-merge-patch+json";
  }
  return "";
}

bool has_cause(const Status& status, std::string_view reason) {
  return std::any_of(status.causes.begin(), status.causes.end(),
                     [reason](const api::StatusCause& cause) { return cause.reason == reason; });
}

ApiResult<json::Value> parse_answer(const Result<http::ClientResponse>& answer, bool with_managers) {
  if (!answer.ok()) return from_transport(answer.error());
  if (answer->status < 200 || answer->status >= 300) return from_answer(*answer);
  if (answer->body.empty()) return json::Value();
  json::ParseOptions options;
  options.max_values = 50'000'000;  // lists of a whole cluster
  std::string buffer;
  auto parsed = json::parse(
      with_managers ? std::string_view(answer->body) : without_managers(answer->body, buffer), options);
  if (!parsed.ok())
    return from_transport(
        make_error(ErrorCode::kUnavailable, "the server's answer is not JSON: " + parsed.error().message));
  return std::move(*parsed);
}

// Strips managedFields (without_managers.h). Only raw() returns objects unchanged.
void drop_managers(json::Value& object) {
  if (json::Value* metadata = object.find("metadata")) metadata->erase("managedFields");
}
ApiResult<json::Value> object_of(ApiResult<json::Value> answer) {
  if (answer.ok()) drop_managers(*answer);
  return answer;
}

std::string list_target(const ResourceInfo& resource, std::string_view ns, const ListOptions& options) {
  return resource.path(ns) +
         make_query({{"labelSelector", options.label_selector},
                     {"fieldSelector", options.field_selector},
                     {"limit", options.limit > 0 ? std::to_string(options.limit) : ""},
                     {"resourceVersion", options.continue_token.empty() ? options.resource_version : ""},
                     {"continue", options.continue_token}});
}

http::ClientRequest get_request(std::string target, std::string_view accept, std::int64_t timeout_ms) {
  http::ClientRequest request;
  request.target = std::move(target);
  request.headers.emplace_back("Accept", accept.empty() ? "application/json" : std::string(accept));
  request.timeout_ms = timeout_ms;
  return request;
}

// Splits a stream into lines, regardless of its chunk boundaries.
class Lines {
 public:
  using OnLine = std::function<bool(std::string_view)>;
  explicit Lines(OnLine on_line) : on_line_(std::move(on_line)) {}

  // Returns false if the reader wants no more lines.
  bool take(std::string_view data) {
    while (!ended_) {
      const std::size_t newline = data.find('\n');
      if (newline == std::string_view::npos) break;
      bool go_on = false;
      if (pending_.empty()) {
        go_on = on_line_(data.substr(0, newline));
      } else {
        pending_.append(data.substr(0, newline));
        go_on = on_line_(pending_);
        pending_.clear();
      }
      data.remove_prefix(newline + 1);
      if (!go_on) ended_ = true;
    }
    if (!ended_) pending_.append(data);
    return !ended_;
  }
  ApiResult<void> end(const Result<http::ClientResponse>& answer, const std::stop_token& stop) {
    if (stop.stop_requested() || ended_) return {};
    if (!answer.ok()) return from_transport(answer.error());
    if (answer->status < 200 || answer->status >= 300) return from_answer(*answer);
    if (!pending_.empty()) on_line_(pending_);
    return {};
  }

 private:
  const OnLine on_line_;
  std::string pending_;
  bool ended_ = false;
};

// Some servers leave out the kind of the items of a list. Decoders do not need it.
ListPage page_of(json::Value answer) {
  ListPage page;
  page.resource_version = answer.get_string_path({"metadata", "resourceVersion"});
  page.continue_token = answer.get_string_path({"metadata", "continue"});
  if (json::Value* items = answer.find("items"); items != nullptr && items->is_array()) {
    page.items = std::move(items->as_array());
  }
  for (json::Value& item : page.items) drop_managers(item);
  return page;
}

}  // namespace

bool is_connection_error(const Status& status) { return status.reason == kNoAnswer; }
bool is_not_found(const Status& status) { return status.code == 404 && status.reason == "NotFound"; }
bool is_conflict(const Status& status) { return status.code == 409 && status.reason == "Conflict"; }
bool is_of_another_object(const Status& status) {
  return status.code == 422 && std::any_of(status.causes.begin(), status.causes.end(),
                                           [](const auto& cause) { return cause.field == "metadata.uid"; });
}
bool is_already_exists(const Status& status) {
  return status.code == 409 && status.reason == "AlreadyExists";
}
bool is_expired(const Status& status) { return status.code == 410; }

bool is_version_too_large(const Status& status) {
  return status.code == 504 && has_cause(status, "ResourceVersionTooLarge");
}

bool is_namespace_terminating(const Status& status) {
  if (status.code != 403) return false;
  if (has_cause(status, "NamespaceTerminating")) return true;
  return status.message.contains("because it is being terminated");
}

std::string make_query(const std::vector<std::pair<std::string_view, std::string>>& parameters) {
  std::string out;
  for (const auto& [key, value] : parameters) {
    if (value.empty()) continue;
    out += out.empty() ? '?' : '&';
    out += std::string(key) + "=" + url_encode(value);
  }
  return out;
}

ApiClient::ApiClient(std::shared_ptr<http::AsyncClient> transport, Options options, Clock& clock)
    : transport_(std::move(transport)),
      options_(std::move(options)),
      clock_(clock),
      tokens_(options_.burst),
      refilled_ms_(clock.now_ms()) {}

ApiClient::~ApiClient() = default;

// A token bucket: `burst` calls at once, `qps` a second over time.
void ApiClient::wait_for_token() {
  if (options_.qps <= 0) return;
  while (true) {
    double missing = 0;
    {
      std::lock_guard lock(mutex_);
      const std::int64_t now_ms = clock_.now_ms();
      tokens_ = std::min<double>(options_.burst,
                                 tokens_ + static_cast<double>(now_ms - refilled_ms_) * options_.qps / 1000);
      refilled_ms_ = now_ms;
      if (tokens_ >= 1) {
        tokens_ -= 1;
        return;
      }
      missing = 1 - tokens_;
    }
    std::this_thread::sleep_for(
        std::chrono::milliseconds(1 + static_cast<std::int64_t>(missing * 1000 / options_.qps)));
  }
}

ApiResult<json::Value> ApiClient::raw(std::string_view method, std::string target, std::string body,
                                      std::string_view content_type, std::string_view accept) {
  wait_for_token();
  http::ClientRequest request;
  request.method = method;
  request.target = std::move(target);
  if (!body.empty()) request.headers.emplace_back("Content-Type", std::string(content_type));
  request.headers.emplace_back("Accept", accept.empty() ? "application/json" : std::string(accept));
  // Messages contain text from users and container runtimes, and may be truncated inside a UTF-8 character.
  // The api-server would then reject the whole write.
  if (content_type.ends_with("json") && !json::is_utf8(body)) body = utf8_repaired(body);
  request.body = std::move(body);
  request.timeout_ms = options_.timeout_ms;
  return parse_answer(transport_->send(request), true);
}

ApiResult<json::Value> ApiClient::get_json(const ResourceInfo& resource, std::string_view ns,
                                           std::string_view name) {
  return object_of(raw("GET", resource.path(ns, name), {}, {}, kAcceptObjects));
}

ApiResult<json::Value> ApiClient::create_json(const ResourceInfo& resource, std::string_view ns,
                                              json::Value object, std::string_view name,
                                              std::string_view subresource) {
  return object_of(
      raw("POST", resource.path(ns, name, subresource), json::write(object), kJsonBody, kAcceptObjects));
}

ApiResult<json::Value> ApiClient::update_json(const ResourceInfo& resource, std::string_view ns,
                                              std::string_view name, json::Value object,
                                              std::string_view subresource) {
  return object_of(
      raw("PUT", resource.path(ns, name, subresource), json::write(object), kJsonBody, kAcceptObjects));
}

ApiResult<json::Value> ApiClient::patch_json(const ResourceInfo& resource, std::string_view ns,
                                             std::string_view name, PatchType type, const json::Value& body,
                                             std::string_view subresource) {
  return object_of(raw("PATCH", resource.path(ns, name, subresource), json::write(body),
                       content_type_of(type), kAcceptObjects));
}

ApiResult<void> ApiClient::remove_json(const ResourceInfo& resource, std::string_view ns,
                                       std::string_view name, const DeleteOptions& options) {
  // With these names the path would address a collection, at least after a proxy has normalized it.
  if (name.empty() || name == "." || name == "..")
    return api::bad_request("\"" + std::string(name) + "\" is not the name of an object");
  json::Value body = json::Value::object({{"kind", "DeleteOptions"}, {"apiVersion", "v1"}});
  if (!options.propagation_policy.empty()) body.set("propagationPolicy", options.propagation_policy);
  if (options.grace_period_seconds)
    body.set("gracePeriodSeconds", json::Value(static_cast<long>(*options.grace_period_seconds)));
  if (!options.precondition_uid.empty()) body["preconditions"].set("uid", options.precondition_uid);
  if (!options.precondition_resource_version.empty()) {
    body["preconditions"].set("resourceVersion", options.precondition_resource_version);
  }
  auto answer = raw("DELETE", resource.path(ns, name), json::write(body), kJsonBody, kAcceptObjects);
  if (!answer.ok()) return std::move(answer).error();
  return {};
}

ApiResult<ListPage> ApiClient::list_page(const ResourceInfo& resource, std::string_view ns,
                                         const ListOptions& options) {
  auto answer = raw("GET", list_target(resource, ns, options), {}, {},
                    options.metadata_only ? kAcceptMetadataList : kAcceptObjects);
  if (!answer.ok()) return std::move(answer).error();
  return page_of(std::move(*answer));
}

ApiResult<std::string> ApiClient::for_each(const ResourceInfo& resource, std::string_view ns,
                                           ListOptions options,
                                           const std::function<void(json::Value)>& take) {
  while (true) {
    auto page = list_page(resource, ns, options);
    if (!page.ok()) return std::move(page).error();
    for (json::Value& item : page->items) take(std::move(item));
    if (page->continue_token.empty()) return page->resource_version;
    options.continue_token = page->continue_token;
  }
}

ApiResult<void> ApiClient::stream_lines(std::string target, std::string_view accept, std::int64_t timeout_ms,
                                        const std::function<bool(std::string_view)>& on_line,
                                        std::stop_token stop) {
  Lines lines(on_line);
  const auto answer = transport_->stream(
      get_request(std::move(target), accept, timeout_ms), [](int, const http::Headers&) {},
      [&lines](std::string_view data) { return lines.take(data); }, stop);
  return lines.end(answer, stop);
}

http::CallLoop& ApiClient::shared_loop() {
  const std::lock_guard lock(mutex_);
  if (loops_.size() < std::min(kMaxLoops, std::thread::hardware_concurrency()) || loops_.empty()) {
    loops_.push_back(std::make_unique<http::CallLoop>());
    // Limits concurrent handshakes. Otherwise a Lease request would wait behind the handshakes of a hundred
    // starting informers.
    loops_.back()->limit_new_connections(kNewConnections);
    loops_.back()->keep_connections(kKeptConnections);  // queued calls reuse these connections
    return *loops_.back();
  }
  return *loops_[next_loop_++ % loops_.size()];
}

void ApiClient::begin_list_page(http::CallLoop& loop, const ResourceInfo& resource, std::string_view ns,
                                const ListOptions& options, std::function<void(ApiResult<ListPage>)> done,
                                std::stop_token stop) {
  transport_->begin(
      loop,
      get_request(list_target(resource, ns, options),
                  options.metadata_only ? kAcceptMetadataList : kAcceptObjects, options_.timeout_ms),
      nullptr,
      [done = std::move(done)](Result<http::ClientResponse> answer) {
        auto parsed = parse_answer(answer, false);
        if (parsed.ok())
          done(page_of(std::move(*parsed)));
        else
          done(std::move(parsed).error());
      },
      std::move(stop));
}

void ApiClient::begin_lines(http::CallLoop& loop, std::string target, std::string_view accept,
                            std::int64_t timeout_ms, std::function<bool(std::string_view)> on_line,
                            std::function<void(ApiResult<void>)> done, std::stop_token stop) {
  const auto lines = std::make_shared<Lines>(std::move(on_line));
  transport_->begin(
      loop, get_request(std::move(target), accept, timeout_ms),
      [lines](std::string_view data) { return lines->take(data); },
      [lines, done = std::move(done), stop](Result<http::ClientResponse> answer) {
        done(lines->end(answer, stop));
      },
      stop);
}

}  // namespace coxswain::client
