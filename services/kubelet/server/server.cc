#include "services/kubelet/server/server.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>
#include <utility>

#include "libs/api/rules/pod_streams.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/common/metrics/metrics.h"
#include "libs/common/threads/stream_threads.h"
#include "libs/http/pauses.h"
#include "services/kubelet/network/inside.h"
#include "services/kubelet/pods/usage_meter.h"
#include "services/kubelet/server/command_session.h"
#include "services/kubelet/server/log_query.h"
#include "services/kubelet/server/port_forward.h"
#include "services/kubelet/server/stream_slots.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRefusedReviewMs = 1'000;
constexpr std::size_t kMaxUsageReaders = 16;
constexpr std::int64_t kFirstErrorMs = 500;       // how long a followed log waits for an early error
constexpr std::size_t kMaxBodyBytes = 4096;       // no request here needs a body
constexpr std::size_t kMaxQueuedBytes = 1 << 20;  // the limit per stream for a slow reader

void answer(http::Exchange& exchange, int status, std::string text,
            std::string type = "text/plain; charset=utf-8") {
  http::Response response;
  response.status = status;
  response.headers = {{"Content-Type", std::move(type)}};
  response.body = {http::Chunk::of(std::move(text))};
  exchange.respond(std::move(response));
}

void answer_error(http::Exchange& exchange, const Error& error) {
  const ErrorCode code = error.code;
  const int status = code == ErrorCode::kNotFound            ? 404
                     : code == ErrorCode::kInvalidArgument   ? 400
                     : code == ErrorCode::kUnauthenticated   ? 401
                     : code == ErrorCode::kPermissionDenied  ? 403
                     : code == ErrorCode::kResourceExhausted ? 429
                                                             : 500;
  answer(exchange, status, error.message + "\n");
}

class ServerImpl : public KubeletServer {
 public:
  ServerImpl(PodManager& pods, Runtime& runtime) : pods_(pods), runtime_(runtime) {}
  ~ServerImpl() override { stop(); }

  Result<void> start(const ServerSettings& settings) {
    node_name_ = settings.node_name;
    create_review_ = settings.create_review;
    http::ServerOptions options;
    options.address = settings.address;
    options.port = settings.port;
    options.tls = settings.tls;
    options.tls.require_client_certificate = false;  // a client may send a token instead
    options.io_threads = 1;
    options.max_body_bytes = kMaxBodyBytes;
    options.write_stall_timeout_ms = http::kLongestPauseMs;
    COX_ASSIGN_OR_RETURN(
        server_, http::serve(options, [this](std::shared_ptr<http::Exchange> e) { handle(std::move(e)); }));
    return {};
  }
  std::uint16_t port() const override { return server_->port(); }
  void stop() override {
    stop_.request_stop();
    if (server_) server_->shutdown(500);
    reviewers_.stop();
    streams_.stop();
    usage_readers_.stop();
    server_.reset();
  }

 private:
  void handle(std::shared_ptr<http::Exchange> exchange) {
    const http::Request& request = exchange->request();
    if (is_from_api_server(request)) return handle_api_server(exchange);
    if (request.peer.common_name.empty() && http::find_header(request.headers, "Authorization").empty())
      return answer(*exchange, 401, "Unauthorized\n");
    if (subresource_for(request).empty())
      return answer(*exchange, 403, "Forbidden: only the api-server may request this path\n");
    const ReviewBook::Step step = reviews_.begin(request, system_clock().now_ms());
    if (step == ReviewBook::Step::kAllow) return route(exchange);
    if (step == ReviewBook::Step::kRefuse)
      return answer(*exchange, 429, "too many requests are being authorized; try again\n");
    if (!contain("review", [&] { reviewers_.run([this, exchange] { review(exchange); }); }))
      reviews_.end(request, make_error(ErrorCode::kInternal, "the review did not start"), 0);
  }

  void handle_api_server(const std::shared_ptr<http::Exchange>& exchange) {
    using enum ApiServerReviews::Step;
    const auto step = api_server_reviews_.begin(exchange->request(), exchange, system_clock().now_ms());
    if (step == kAllow) return route(exchange);
    if (step == kRefuse) return answer(*exchange, 429, "too many requests are being authorized; try again\n");
    if (step == kWait) return;
    const auto run = [this, exchange] { answer_api_servers(exchange->request(), ask(exchange->request())); };
    if (!contain("review", [&] { reviewers_.run(run); }))
      answer_api_servers(exchange->request(), make_error(ErrorCode::kInternal, "the review did not start"));
  }

  void answer_api_servers(const http::Request& reviewed, const Result<void>& outcome) {
    const auto verdict = api_server_reviews_.end(reviewed, outcome, system_clock().now_ms());
    for (const auto& exchange : verdict.waiting) {
      if (verdict.allowed.ok())
        exchange->post(0, [this, exchange] { route(exchange); });
      else
        answer_error(*exchange, verdict.allowed.error());
    }
  }

  Result<void> ask(const http::Request& request) {
    Result<void> allowed = make_error(ErrorCode::kInternal, "the review failed; try again");
    contain("review", [&] { allowed = review_request(create_review_, node_name_, request); });
    if (allowed.ok() || allowed.error().code != ErrorCode::kUnavailable) return allowed;
    // Only the log gets the cause, because the client may be a stranger.
    if (failed_reviews_.due())
      log_warning("the api-server could not check a request's permissions",
                  {{"error", allowed.error().message}});
    return make_error(ErrorCode::kUnavailable,
                      "the api-server could not check this request's permissions; try again");
  }

  void review(const std::shared_ptr<http::Exchange>& exchange) {
    const Result<void> allowed = ask(exchange->request());
    // A refusal is delayed, so that unauthorized clients cannot flood the api-server in this node's name.
    if (!allowed.ok()) sleep_for_ms(kRefusedReviewMs, stop_.get_token());
    reviews_.end(exchange->request(), allowed, system_clock().now_ms());
    if (allowed.ok()) return route(exchange);
    answer_error(*exchange, allowed.error());
  }

  void route(const std::shared_ptr<http::Exchange>& exchange) {
    const http::Request& request = exchange->request();
    const auto parts = split(request.path, '/');
    if (parts.size() == 5 && (parts[1] == "exec" || parts[1] == "attach"))
      return run_command(exchange, parts);
    if (parts.size() == 4 && parts[1] == "portForward") return forward_ports(exchange, parts[2], parts[3]);
    if (request.method != "GET") return answer(*exchange, 405, "only GET is served here\n");
    if (request.path == "/healthz") return answer(*exchange, 200, "ok");
    if (request.path == "/pods") return list_pods(*exchange);
    if (request.path == "/metrics/resource" || request.path == "/stats/summary")
      return report_usage(exchange);
    if (parts.size() == 5 && parts[1] == "containerLogs") {
      const StreamSlots::Slot slot = take_slot(*exchange, parts[2]);
      if (slot == nullptr) return;
      auto query = parse_log_query(request, system_clock().unix_ms());
      if (!query.ok()) return answer(*exchange, 400, query.error().message + "\n");
      streams_.run([this, exchange, parts, slot, query = *query] {
        stream_logs(exchange, parts[2], parts[3], parts[4], query);
      });
      return;
    }
    answer(*exchange, 404, "404 page not found\n");
  }

  void list_pods(http::Exchange& exchange) {
    json::Value items = json::Value::array();
    for (const auto& pod : pods_.pods()) items.push_back(to_json(*pod));
    answer(exchange, 200,
           json::write(
               json::Value::object({{"kind", "PodList"}, {"apiVersion", "v1"}, {"items", std::move(items)}})),
           "application/json");
  }

  // Usage requests have threads of their own: users who keep many logs open must not stop the autoscalers of
  // others.
  void report_usage(const std::shared_ptr<http::Exchange>& exchange) {
    if (usage_readers_.running() >= kMaxUsageReaders)
      return answer(*exchange, 429, "too many requests for metrics; try again\n");
    usage_readers_.run([this, exchange] {
      if (exchange->request().path == "/metrics/resource")
        return answer(*exchange, 200, resource_metrics_text(sample_usage(pods_, runtime_)),
                      std::string(metrics::kContentType));
      answer(*exchange, 200, json::write(meter_.summary(node_name_, pods_, runtime_, stop_.get_token())),
             "application/json");
    });
  }

  // Returns the runtime's view of a running container.
  Result<ObservedContainer> find_running(const std::string& ns, const std::string& pod,
                                         const std::string& container) {
    COX_ASSIGN_OR_RETURN(const std::string id, pods_.log_container(ns, pod, container, false));
    Result<ObservedContainer> seen = runtime_.inspect(id);
    if (seen.ok() && seen->state == RunState::kRunning) return seen;
    return make_error(ErrorCode::kInternal, "container not found (\"" + container + "\"): it is not running");
  }

  // Answers 429 and returns null if the namespace has no free slot.
  StreamSlots::Slot take_slot(http::Exchange& exchange, const std::string& ns) {
    StreamSlots::Slot slot = stream_slots_.take(ns);
    if (slot == nullptr)
      answer(exchange, 429,
             "the pods of this namespace have too many open logs and connections on their node\n");
    return slot;
  }

  // Runs `session` in its own thread, until it ends or the client disconnects.
  template <typename Session, typename Body>
  void run_session(const std::shared_ptr<http::Exchange>& exchange, const std::string& ns,
                   const Result<std::shared_ptr<Session>>& session, Body body) {
    if (!session.ok()) return answer_error(*exchange, session.error());
    const StreamSlots::Slot slot = take_slot(*exchange, ns);
    if (slot == nullptr) return;
    streams_.run([session = *session, slot, body] { body(*session); },
                 [session = *session] { session->leave(); });
  }

  // The path segments are "", "exec" or "attach", namespace, pod and container.
  void run_command(const std::shared_ptr<http::Exchange>& exchange, const std::vector<std::string>& path) {
    run_session(exchange, path[2], CommandSession::make(exchange),
                [this, exchange, path](CommandSession& session) {
                  const Result<ObservedContainer> container = find_running(path[2], path[3], path[4]);
                  if (!container.ok()) return answer_error(*exchange, container.error());
                  if (!session.open()) return;
                  if (path[1] == "attach") {
                    const Result<void> attached = runtime_.attach(container->id, session);
                    return session.finish(attached.ok() ? Result<int>(0) : attached.error());
                  }
                  std::vector<std::string> command;
                  for (const auto& [name, value] : exchange->request().query)
                    if (name == "command") command.push_back(value);
                  session.finish(runtime_.exec(container->id, command, session));
                });
  }

  void forward_ports(const std::shared_ptr<http::Exchange>& exchange, const std::string& ns,
                     const std::string& pod) {
    run_session(exchange, ns, PortForward::make(exchange), [this, exchange, ns, pod](PortForward& session) {
      const Result<ObservedContainer> any = find_any_running(ns, pod);
      if (!any.ok()) return answer_error(*exchange, any.error());
      // The container is looked up for each connection: after it exits, the kernel may reuse its PID, perhaps
      // for a process in the host network.
      const auto connect = [this, ns, pod](std::uint16_t port, std::stop_token stop) -> Result<Descriptor> {
        COX_ASSIGN_OR_RETURN(const ObservedContainer now, find_any_running(ns, pod));
        if (now.process != 0) return connect_inside(static_cast<pid_t>(now.process), port, stop);
        COX_ASSIGN_OR_RETURN(const ObservedContainer sandbox, runtime_.inspect(now.sandbox_id));
        return connect_from_node(sandbox.ip, port, stop);
      };
      session.run(connect, forwarded_connections_);
    });
  }

  // All containers of a pod have the same network.
  Result<ObservedContainer> find_any_running(const std::string& ns, const std::string& name) {
    for (const auto& pod : pods_.pods()) {
      if (pod->metadata.namespace_ != ns || pod->metadata.name != name) continue;
      std::vector<std::string> names;
      for (const auto& container : pod->spec.containers) names.push_back(container.name);
      for (const auto& container : pod->spec.initContainers) names.push_back(container.name);
      for (const auto& container : pod->spec.ephemeralContainers) names.push_back(container.name);
      for (const std::string& container : names) {
        if (Result<ObservedContainer> seen = find_running(ns, name, container); seen.ok()) return seen;
      }
      return make_error(ErrorCode::kInternal, "no container of pod \"" + name + "\" runs");
    }
    return make_error(ErrorCode::kNotFound, "pod \"" + name + "\" is not on this node");
  }

  // Waits until the reader has taken most of the queued bytes. Returns false if the reader is gone.
  bool has_room(http::Exchange& exchange) {
    for (int pause_ms = 5; exchange.queued_bytes() > kMaxQueuedBytes;
         pause_ms = std::min(pause_ms * 2, 200)) {
      if (exchange.closed() || stop_.stop_requested()) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
    }
    return !exchange.closed();
  }

  void send_kept_log(http::Exchange& exchange, const std::string& ns, const std::string& pod,
                     const std::string& container, const LogQuery& query) {
    const auto log = pods_.logs_of_deleted_pods().find(ns, pod, query.deleted_uid, container);
    if (log == nullptr || log->pod_created_unix_s < query.namespace_created_unix_s)
      return answer(exchange, 400, "this node does not have the log of that deleted pod\n");
    std::string text =
        select_lines(log->text, query.options.tail, query.options.since_unix_s, query.options.timestamps);
    if (query.limit_bytes >= 0 && query.limit_bytes < std::ssize(text))
      text.resize(static_cast<std::size_t>(query.limit_bytes));
    answer(exchange, 200, text);
  }

  void stream_logs(const std::shared_ptr<http::Exchange>& exchange, const std::string& ns,
                   const std::string& pod, const std::string& container, const LogQuery& query) {
    if (!query.deleted_uid.empty()) return send_kept_log(*exchange, ns, pod, container, query);
    const auto id = pods_.log_container(ns, pod, container, query.previous);
    if (!id.ok()) return answer_error(*exchange, id.error());
    std::stop_source ended;
    exchange->on_closed([ended]() mutable { ended.request_stop(); });
    const std::stop_callback chained(stop_.get_token(), [&] { ended.request_stop(); });
    const auto once = std::make_shared<std::once_flag>();  // the response headers are sent only once
    const auto begin = [exchange, once] {
      std::call_once(*once, [&] { exchange->begin(200, {{"Content-Type", "text/plain; charset=utf-8"}}); });
    };
    // The first bytes may never come, so the headers are sent after a short delay. An earlier error still
    // gets an error response.
    if (query.options.follow) exchange->post(kFirstErrorMs, begin);
    std::int64_t left = query.limit_bytes;
    const auto sink = [&](std::string_view bytes) {
      begin();
      if (query.limit_bytes >= 0) bytes = bytes.substr(0, static_cast<std::size_t>(left));
      left -= static_cast<std::int64_t>(bytes.size());
      if (!has_room(*exchange) || !exchange->write({http::Chunk::of(std::string(bytes))})) return false;
      return query.limit_bytes < 0 || left > 0;
    };
    const auto read = runtime_.logs(*id, query.options, sink, ended.get_token());
    if (!read.ok()) {
      bool answered = false;
      std::call_once(*once, [&] {
        answered = true;
        answer(*exchange, 500, "cannot read the logs: " + read.error().message + "\n");
      });
      if (answered) return;
      log_warning("cannot read the logs of a container",
                  {{"pod", ns + "/" + pod}, {"container", container}, {"error", read.error().message}});
    }
    // The response is left unfinished, so the reader sees that the log was cut off.
    if (!read.ok() || stop_.stop_requested()) return;
    begin();
    exchange->end();
  }

  PodManager& pods_;
  Runtime& runtime_;
  std::atomic<std::size_t> forwarded_connections_ = 0;
  std::stop_source stop_;
  StreamSlots stream_slots_{api::kPodStreamsOfKubelet};
  StreamThreads streams_;
  std::string node_name_;
  UsageMeter meter_;
  StreamThreads usage_readers_;
  CreateReview create_review_;
  LogThrottle failed_reviews_{60'000};
  ReviewBook reviews_;
  ApiServerReviews api_server_reviews_;
  StreamThreads reviewers_;
  std::unique_ptr<http::Server> server_;
};

Result<std::int64_t> number(const http::Request& request, const char* name) {
  const auto value = parse_int64(request.query_value(name));
  if (!value || *value < 0)
    return make_error(ErrorCode::kInvalidArgument, std::string(name) + " must be a number of at least 0");
  return *value;
}

}  // namespace

Result<LogQuery> parse_log_query(const http::Request& request, std::int64_t now_unix_ms) {
  LogQuery out;
  out.options.follow = query_bool(request, "follow");
  out.options.timestamps = query_bool(request, "timestamps");
  out.previous = query_bool(request, "previous");
  out.deleted_uid = request.query_value("deletedUID");
  if (request.has_query("namespaceCreated")) {
    COX_ASSIGN_OR_RETURN(out.namespace_created_unix_s, number(request, "namespaceCreated"));
  }
  if (request.has_query("tailLines")) {
    COX_ASSIGN_OR_RETURN(out.options.tail, number(request, "tailLines"));
  }
  if (request.has_query("limitBytes")) {
    COX_ASSIGN_OR_RETURN(out.limit_bytes, number(request, "limitBytes"));
  }
  if (request.has_query("sinceSeconds")) {
    COX_ASSIGN_OR_RETURN(const std::int64_t seconds, number(request, "sinceSeconds"));
    out.options.since_unix_s = now_unix_ms / 1000 - seconds;
  }
  if (request.has_query("sinceTime")) {
    std::int64_t ms = 0;
    if (!parse_rfc3339(std::string(request.query_value("sinceTime")), &ms)) {
      return make_error(ErrorCode::kInvalidArgument, "sinceTime must be an RFC 3339 time");
    }
    out.options.since_unix_s = ms / 1000;
  }
  return out;
}

Result<std::unique_ptr<KubeletServer>> serve_kubelet(const ServerSettings& settings, PodManager& pods,
                                                     Runtime& runtime) {
  auto server = std::make_unique<ServerImpl>(pods, runtime);
  COX_RETURN_IF_ERROR(server->start(settings));
  return std::unique_ptr<KubeletServer>(std::move(server));
}

}  // namespace coxswain::kubelet
