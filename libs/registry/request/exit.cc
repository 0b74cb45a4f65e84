#include "libs/registry/request/exit.h"

#include <memory>
#include <utility>

#include "libs/http/chunks.h"
#include "libs/http/gzip.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/warnings.h"
#include "libs/registry/transaction/staged_exchange.h"

namespace coxswain::registry {
namespace {

void count(const Call& call, int code) {
  call.core.metrics.count(call.info.is_resource ? std::string_view(call.info.verb) : "other", code,
                          call.core.clock.now_ms() - call.started_ms);
}

void add_common_headers(const Call& call, http::Headers& headers) {
  headers.reserve(headers.size() + 4);
  // An answer depends on its user, so a shared cache must not keep it.
  if (http::find_header(headers, "Cache-Control").empty())
    headers.emplace_back("Cache-Control", "no-cache, private");
  add_priority_headers(call, headers);
  headers.emplace_back("Audit-Id", call.audit != nullptr ? call.audit->id : make_uuid(system_random()));
}

void record_answer(const Call& call, http::Response& response) {
  leave_seats(call);
  count(call, response.status);
  add_common_headers(call, response.headers);
  if (call.audit != nullptr)
    call.audit->answered(call.exchange == nullptr ? nullptr : &call.request(), response);
}

void record_stream(const Call& call, int code) {
  leave_seats(call);
  count(call, code);
  if (call.audit != nullptr) call.audit->stream_started(code);
}

void hand_over(const Call& call, http::Response response) {
  keep_list_open_until_sent(call, response);
  call.exchange->respond(std::move(response));
}

void pack_on_worker(const CallPtr& call, const std::shared_ptr<http::ResponsePacker>& packer,
                    FairQueue::Order order);

// Compressing a list can take seconds, so it yields its worker to other users. It stays ahead of its own
// user's other requests, because it holds memory.
void pack_slice(const CallPtr& call, const std::shared_ptr<http::ResponsePacker>& packer) {
  if (call->exchange->closed()) return;
  if (packer->pack_slice([&call] { give_way_if_one_of_many(*call); }))
    return pack_on_worker(call, packer, FairQueue::Order::kFirst);
  hand_over(*call, packer->take());
}

// Compression is too slow for I/O threads and the store's thread. If the workers' queue is full, the response
// is sent uncompressed.
void pack_on_worker(const CallPtr& call, const std::shared_ptr<http::ResponsePacker>& packer,
                    FairQueue::Order order) {
  const auto slice = [call, packer] { run_charged(*call, [&] { pack_slice(call, packer); }); };
  if (!call->core.workers.submit(lane_of(*call), call->payer, slice, order)) hand_over(*call, packer->take());
}

}  // namespace

void respond_raw(const CallPtr& call, http::Response response) {
  if (call->staged != nullptr) {  // the audit log must wait for the outcome of the transaction
    leave_seats(*call);
    count(*call, response.status);
    return staged_exchange_of(*call).answer(call, std::move(response));
  }
  add_warnings(call->warnings, response.headers);
  record_answer(*call, response);
  if (!http::should_pack(call->request(), response)) return hand_over(*call, std::move(response));
  const auto packer = std::make_shared<http::ResponsePacker>(
      std::move(response), [call](std::size_t bytes) { return call->exchange->hold_answer(bytes); });
  if (WorkerPool::runs_this_thread()) return pack_slice(call, packer);
  pack_on_worker(call, packer, FairQueue::Order::kLast);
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
  add_common_headers(*call, headers);
  record_stream(*call, code);
  call->exchange->begin(code, std::move(headers));
}

bool begin_upgrade(const CallPtr& call, http::Headers headers, http::Upgradable::OnBytes on_bytes) {
  add_common_headers(*call, headers);
  if (!http::upgrade(*call->exchange, std::move(headers), std::move(on_bytes))) return false;
  record_stream(*call, 101);
  return true;
}

void end_stream(const CallPtr& call) { call->exchange->end(); }

}  // namespace coxswain::registry
