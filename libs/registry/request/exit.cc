#include "libs/registry/request/exit.h"

#include <memory>
#include <utility>

#include "libs/registry/audit/record.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/warnings.h"

namespace coxswain::registry {
namespace {

void count(const Call& call, int code) {
  call.core.metrics.count(call.info.is_resource ? std::string_view(call.info.verb) : "other", code,
                          call.core.clock.now_ms() - call.started_ms);
}

void add_ids(const Call& call, http::Headers& headers) {
  headers.reserve(headers.size() + 3);
  add_priority_headers(call, headers);
  headers.emplace_back("Audit-Id", call.audit != nullptr ? call.audit->id : make_uuid(system_random()));
}

void record_answer(const Call& call, http::Response& response) {
  leave_seats(call);
  count(call, response.status);
  add_ids(call, response.headers);
  if (call.audit != nullptr)
    call.audit->answered(call.exchange == nullptr ? nullptr : &call.request(), response);
}

void record_stream(const Call& call, int code) {
  leave_seats(call);
  count(call, code);
  if (call.audit != nullptr) call.audit->stream_started(code);
}

// Compression is too slow for I/O threads and the store's thread. If the workers' queue is full, the response
// is sent uncompressed.
void pack_on_worker(const CallPtr& call, http::Response response) {
  const auto shared = std::make_shared<http::Response>(std::move(response));
  if (call->core.workers.submit(lane_of(*call), call->payer,
                                [call, shared] { call->exchange->respond(std::move(*shared)); }))
    return;
  shared->may_pack = false;
  call->exchange->respond(std::move(*shared));
}

}  // namespace

void respond_raw(const CallPtr& call, http::Response response) {
  add_warnings(call->warnings, response.headers);
  record_answer(*call, response);
  std::size_t bytes = 0;
  for (const http::Chunk& chunk : response.body) bytes += chunk.bytes.size();
  if (!WorkerPool::runs_this_thread() && http::will_pack(call->request(), bytes))
    return pack_on_worker(call, std::move(response));
  call->exchange->respond(std::move(response));
}

http::Response refusal_of(const Call& call, http::Response response) {
  record_answer(call, response);
  return response;
}

void note_transport_error(Core& core, int status) { core.metrics.count("other", status, 0); }

void begin_stream(const CallPtr& call, std::string content_type) {
  begin_stream(call, 200, {{"Content-Type", std::move(content_type)}});
}

void begin_stream(const CallPtr& call, int code, http::Headers headers) {
  add_warnings(call->warnings, headers);
  add_ids(*call, headers);
  record_stream(*call, code);
  call->exchange->begin(code, std::move(headers));
}

bool begin_upgrade(const CallPtr& call, http::Headers headers, http::Upgradable::OnBytes on_bytes) {
  add_ids(*call, headers);
  if (!http::upgrade(*call->exchange, std::move(headers), std::move(on_bytes))) return false;
  record_stream(*call, 101);
  return true;
}

void end_stream(const CallPtr& call) { call->exchange->end(); }

}  // namespace coxswain::registry
