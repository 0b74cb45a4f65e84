#include "libs/registry/insight/serve.h"

#include <algorithm>

#include "libs/common/base/cpu_time.h"
#include "libs/registry/history/history.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/request/body.h"
#include "libs/registry/request/freshness.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"

namespace coxswain::registry {
namespace insight {

#define COXSWAIN_LISTED(endpoint) Endpoint make_##endpoint();
#include "lists/insight_endpoints.inc"
#undef COXSWAIN_LISTED

namespace {

constexpr std::size_t kMostAnswerBytes = 8 << 20;
// The bounds of all runs of one request. The webhook is asked about once for each kind.
constexpr std::int64_t kMostRequestUs = 10'000'000, kMostAskingUs = 2'000'000;
constexpr int kMostQuestions = 100, kMostRuns = 1'000;
constexpr int kHistoryWaitMs = 5, kMostHistoryWaits = 200;

const std::vector<Endpoint>& all_endpoints() {
#define COXSWAIN_LISTED(endpoint) make_##endpoint(),
  static const std::vector<Endpoint> all = {
#include "lists/insight_endpoints.inc"
  };
#undef COXSWAIN_LISTED
  return all;
}

json::Value endpoint_index() {
  json::Array endpoints;
  for (const Endpoint& endpoint : all_endpoints()) {
    json::Array parameters;
    for (const Parameter& parameter : endpoint.parameters)
      parameters.push_back(describe_parameter(parameter));
    endpoints.push_back(json::Value::object({{"name", endpoint.name},
                                             {"method", endpoint.method},
                                             {"description", endpoint.help},
                                             {"parameters", std::move(parameters)}}));
  }
  return json::Value::object({{"endpoints", std::move(endpoints)}});
}

// One request, over all runs of its endpoint.
struct Work {
  CallPtr call;
  const Endpoint* endpoint = nullptr;
  Query query;
  store::Revision revision = 0;  // of the store, when the request began
  int runs = 0, questions = 0, history_waits = 0;
  std::int64_t spent_us = 0;
};

api::ApiResult<std::shared_ptr<Work>> work_of(const CallPtr& call) {
  const http::Request& request = call->request();
  const std::string_view name = std::string_view(request.path).substr(kInsightPath.size() + 1);
  const auto endpoint = std::ranges::find(all_endpoints(), name, &Endpoint::name);
  if (endpoint == all_endpoints().end())
    return api::Status(404, "NotFound", "this api-server has no such endpoint; GET /insight/v1 lists them");
  if (request.method != endpoint->method)
    return api::Status(405, "MethodNotAllowed",
                       "use " + std::string(endpoint->method) + " for this endpoint");
  if (!call->core.bootstrapped) return api::service_unavailable("the server is starting", 1);
  COX_ASSIGN_OR_RETURN(Query query, Query::parse(endpoint->parameters, request.query));
  return std::make_shared<Work>(Work{call, &*endpoint, std::move(query), call->core.store.revision()});
}

api::ApiResult<json::Value> run_endpoint(const Work& work, Reader& reader) {
  json::Value body;
  if (work.endpoint->method == "POST") {
    if (work.runs == 1) COX_RETURN_IF_ERROR(unpack_body(*work.call));
    const std::string& text = work.call->request().body;
    Result<json::Value> parsed = json::parse(text, {.max_values = json::max_values_of(text.size())});
    if (!parsed.ok() || !parsed->is_object()) return api::bad_request("the body must be a JSON object");
    body = *std::move(parsed);
  }
  api::ApiResult<json::Value> answer =
      work.endpoint->answer({work.query, body, reader, work.call->now_unix_ms});
  if (reader.failure()) return *reader.failure();
  if (answer.ok() && answer->is_object()) reader.add_notes(*answer);
  return answer;
}

void send_answer(const CallPtr& call, const json::Value& answer) {
  std::string text = (call->output.pretty ? json::write_pretty(answer) : json::write(answer)) + "\n";
  if (text.size() > kMostAnswerBytes)
    return respond_status(call, api::bad_request("the answer would be larger than 8 MiB: ask for less"));
  if (!call->exchange->hold_answer(text.size()))
    return respond_status(call, api::too_many_requests("too many answers are waiting; try again", 1));
  http::Response response;
  response.headers = {{"Content-Type", "application/json"},
                      {"Cache-Control", "no-store"},
                      {"X-Content-Type-Options", "nosniff"}};
  response.body.push_back(http::Chunk::of(std::move(text)));
  respond_raw(call, std::move(response));
}

bool waits_for_history(const Work& work) {
  History* const history = work.endpoint->reads_history ? history_of(work.call->core.store) : nullptr;
  return history != nullptr && work.history_waits < kMostHistoryWaits && history->is_behind(work.revision);
}

// Even administrators use the ordinary lane, because a run must not delay the heartbeats of nodes.
void queue_run(const std::shared_ptr<Work>& work) {
  continue_on_worker(work->call, Lane::kOrdinary, [work] {
    const CallPtr& call = work->call;
    if (call->exchange->closed()) return;
    if (waits_for_history(*work)) {
      ++work->history_waits;
      return call->exchange->post(kHistoryWaitMs, [work] { queue_run(work); });
    }
    const std::int64_t began_us = thread_cpu_us();
    ++work->runs;
    Reader reader(*call, work->questions < kMostQuestions && work->spent_us < kMostAskingUs);
    const api::ApiResult<json::Value> answer = run_endpoint(*work, reader);
    const std::int64_t took_us = thread_cpu_us() - began_us;
    work->spent_us += took_us;
    charge_list(*call, took_us);
    if (has_open_review(*call)) {
      ++work->questions;
      return send_open_review(call, [work] { queue_run(work); });
    }
    if (!answer.ok()) return respond_status(call, answer.error());
    if (reader.runs_again() && work->runs < kMostRuns && work->spent_us < kMostRequestUs)
      return queue_run(work);
    send_answer(call, *answer);
  });
}

}  // namespace
}  // namespace insight

void handle_insight(const CallPtr& call) {
  if (call->request().path.size() <= kInsightPath.size() + 1) {
    if (call->request().method != "GET") return respond_status(call, api::page_not_found());
    return respond_json(call, 200, insight::endpoint_index());
  }
  when_fresh(call, [](const CallPtr& fresh) {
    const auto work = insight::work_of(fresh);
    if (!work.ok()) return respond_status(fresh, work.error());
    insight::queue_run(*work);
  });
}

}  // namespace coxswain::registry
