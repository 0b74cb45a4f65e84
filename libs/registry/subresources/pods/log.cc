// pods/log: streams a container's log from its kubelet, with back-pressure. The HTTP client blocks, so each
// open log takes a thread. The number of these threads is limited.
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/http/blocking_stream.h"
#include "libs/http/client.h"
#include "libs/http/pauses.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/pod_on_node.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

// The kubelet refuses values that are not numbers.
api::ApiResult<void> check_log_options(const Call& call) {
  const auto number = [&](const char* key) { return parse_int64(call.request().query_value(key)); };
  api::StatusCauses causes;
  FieldErrors errors(causes);
  const auto positive = [&](const char* key) {
    if (const auto value = number(key); value && *value < 1)
      errors.invalid(key, *value, "must be greater than 0");
  };
  errors.non_negative("tailLines", number("tailLines").value_or(0));
  positive("limitBytes");
  if (number("sinceSeconds") && !call.request().query_value("sinceTime").empty())
    errors.forbidden("[]", "at most one of `sinceTime` or `sinceSeconds` may be specified");
  else
    positive("sinceSeconds");
  if (causes.empty()) return {};
  return api::invalid({"", "PodLogOptions"}, call.info.name, std::move(causes));
}

std::string log_target(const Call& call, const std::string& container) {
  std::string target = "/containerLogs/" + url_encode(call.info.ns) + "/" + url_encode(call.info.name) + "/" +
                       url_encode(container);
  char separator = '?';
  for (const char* key : {"follow", "tailLines", "sinceSeconds", "sinceTime", "timestamps", "previous",
                          "limitBytes", "stream"}) {
    if (!call.request().has_query(key)) continue;
    target += separator;
    target += std::string(key) + "=" + url_encode(call.request().query_value(key));
    separator = '&';
  }
  return target;
}

bool is_of_deleted_pod(const Call& call) { return !call.request().query_value("deletedUID").empty(); }

// Shared between the thread that reads from the kubelet and the connection.
struct LogStream : http::BlockingStream {
  explicit LogStream(CallPtr c) : BlockingStream(c->exchange), call(std::move(c)) {}
  const CallPtr call;
  UserPlaces::Place place;
  http::ClientOptions options;
  std::string target;
  bool follow = false;
};

// The client names the node of a deleted pod, so an error must not tell it anything about that node.
void refuse_log(const CallPtr& call, const api::Status& status) {
  if (!is_of_deleted_pod(*call)) return respond_status(call, status);
  respond_status(call, api::bad_request(
                           "the node cannot be reached, or does not have this log. If the pod is still "
                           "stopping, try again. A node keeps the logs of deleted "
                           "pods for a day, as far as they fit into 16 MiB, and until its kubelet restarts"));
}

void pump_log(const std::shared_ptr<LogStream>& stream) {
  const CallPtr& call = stream->call;
  Result<std::unique_ptr<http::Client>> client = http::make_client(stream->options);
  if (!client.ok()) return respond_status(call, api::internal_error(client.error().message));
  http::ClientRequest request;
  request.target = stream->target;
  request.timeout_ms = stream->follow ? 0 : http::kLongestPauseMs;
  bool begun = false;
  const auto begin = [&] {
    if (begun) return;
    begun = true;
    http::allow_pauses(*call->exchange, http::kLongestPauseMs);
    begin_stream(call, "text/plain");
  };
  Result<http::ClientResponse> response = (*client)->stream(
      request,
      [&](int status, const http::Headers&) {
        if (status < 300) begin();
      },
      [&](std::string_view data) {
        begin();
        return stream->push(std::string(data));
      },
      stream->token());
  if (begun) {
    // After an error the stream is not ended, so the client sees that the log is truncated.
    if (response.ok()) end_stream(call);
    return;
  }
  if (!response.ok()) {
    return refuse_log(call, api::internal_error("Get \"" + stream->options.base_url + stream->target +
                                                "\": " + response.error().message));
  }
  if (response->status >= 300) return refuse_log(call, refusal_of_kubelet(*call, *response));
  begin();
  end_stream(call);
}

struct LogPlace {
  std::string node_name;  // "": the pod is not scheduled
  std::string target;
};

api::ApiResult<LogPlace> place_of_log(const Call& call) {
  COX_ASSIGN_OR_RETURN(const json::Value pod, read_pod(call));
  COX_ASSIGN_OR_RETURN(const std::string container, choose_container(call, pod));
  return LogPlace{pod.get_string_path({"spec", "nodeName"}), log_target(call, container)};
}

// The client has the pod's uid and node from /insight/v1/deleted-pods (decision 0127).
api::ApiResult<LogPlace> place_of_kept_log(const Call& call) {
  const auto given = [&](const char* key) { return std::string(call.request().query_value(key)); };
  for (const char* key : {"node", "container"}) {
    if (!api::check_dns1123_subdomain(given(key)).empty())
      return api::bad_request("`deletedUID` needs the names of the `node` and the `container`");
  }
  const Result<store::EntryPtr> home = call.core.store.get("/registry/core/namespaces/" + call.info.ns);
  if (!home.ok()) return status_of_read_error(home.error(), {"", "namespaces"}, call.info.ns);
  COX_ASSIGN_OR_RETURN(const json::Value ns, decode_stored(**home));
  std::int64_t created_ms = 0;
  parse_rfc3339(ns.get_string_path({"metadata", "creationTimestamp"}), &created_ms);
  std::string target = log_target(call, given("container"));
  target += std::string(target.contains('?') ? "&" : "?") + "deletedUID=" + url_encode(given("deletedUID")) +
            "&namespaceCreated=" + std::to_string(created_ms / 1000);
  return LogPlace{given("node"), std::move(target)};
}

void handle(const CallPtr& call) {
  if (const auto valid = check_log_options(*call); !valid.ok()) return respond_status(call, valid.error());
  const api::ApiResult<LogPlace> log =
      is_of_deleted_pod(*call) ? place_of_kept_log(*call) : place_of_log(*call);
  if (!log.ok()) return respond_status(call, log.error());
  if (log->node_name.empty()) return respond_raw(call, {.status = 204});
  UserPlaces::Place place = take_place_for_stream(*call);
  if (place == nullptr)
    return respond_status(
        call, api::too_many_requests("too many open log streams; try again when one has ended", 1));
  api::ApiResult<http::ClientOptions> kubelet = find_kubelet(call->core, log->node_name);
  if (!kubelet.ok()) return refuse_log(call, kubelet.error());
  auto stream = std::make_shared<LogStream>(call);
  stream->place = std::move(place);
  stream->options = std::move(*kubelet);
  stream->target = log->target;
  stream->follow = query_bool(call->request(), "follow");
  stream->watch_client();
  call->core.log_threads.run(
      [stream] {
        contain("log stream", [&] { pump_log(stream); });
        stream->place = nullptr;
      },
      [stream] { stream->cancel(); });
}

}  // namespace

Subresource pods_log() {
  return {.resource = "pods",
          .name = "log",
          .verbs = {{"get", handle}},
          .streams = true,
          .query_kind = "PodLogOptions"};
}

}  // namespace coxswain::registry
