#include "libs/registry/request/fairness.h"

#include <algorithm>
#include <ctime>

#include "libs/common/base/cpu_time.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kSystemBytes = 256 * 1024;  // more than any lease or node status has
constexpr std::int64_t kFullMs = 20;              // the retry interval while the workers' queue is full
constexpr std::size_t kUnknown = static_cast<std::size_t>(-1);

std::int64_t monotonic_us() {
  timespec time{};
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1'000'000 + time.tv_nsec / 1000;
}

// Returns the CPU time of `work`, or 0 if it is below `least_us`. Reading the CPU clock needs a system call,
// which would cost small requests 2 %. So that clock is read once a millisecond, and after work that has
// taken long by the monotonic clock.
template <typename Work>
std::int64_t processor_us(std::int64_t least_us, const Work& work) {
  constexpr std::int64_t kOldUs = 1'000;
  thread_local std::int64_t read_us = -kOldUs;
  thread_local std::int64_t spent_us = 0;
  const std::int64_t began_us = monotonic_us();
  if (began_us - read_us >= kOldUs) {
    read_us = began_us;
    spent_us = thread_cpu_us();
  }
  work();
  const std::int64_t ended_us = monotonic_us();
  if (ended_us - began_us < least_us) return 0;
  const std::int64_t now_spent_us = thread_cpu_us();
  // Subtracts the time between the last reading and this request, which other requests may have used.
  const std::int64_t used_us = now_spent_us - spent_us - (began_us - read_us);
  read_us = ended_us;
  spent_us = now_spent_us;
  return used_us < least_us ? 0 : used_us;
}

// A sanitizer slows every request down so much that all users would count as slow.
void note_time(const Call& call, std::int64_t took_us) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  took_us /= 20;
#endif
  if (took_us > 0) call.core.slow_users.add(call.payer, took_us, call.core.clock.now_ms());
}

std::size_t stored_bytes(const Call& call, const std::string& key) {
  const Result<store::EntryPtr> entry = call.core.store.get(key);
  return entry.ok() ? (*entry)->value.size() : 0;
}

std::size_t plus(std::size_t a, std::size_t b) { return a > kUnknown - b ? kUnknown : a + b; }

// Returns the key for a list or watch of one object by name, which kubelets often use. Otherwise returns "".
std::string only_key(const Call& call) {
  constexpr std::string_view kByName = "metadata.name=";
  const http::Request& request = call.request();
  const std::string_view fields = request.query_value("fieldSelector");
  if (!request.query_value("labelSelector").empty() || !fields.starts_with(kByName) ||
      fields.find_first_of(",!=", kByName.size()) != std::string_view::npos ||
      (call.resource->namespaced && call.info.ns.empty()))
    return {};
  return object_key(*call.resource, call.info.ns, fields.substr(kByName.size()));
}

// Whether a list has more objects than an I/O thread should put together.
bool lists_many(const Call& call) {
  constexpr std::size_t kMany = 1'000;
  const std::optional<std::uint64_t> limit = parse_uint64(call.request().query_value("limit"));
  if (limit && *limit > 0 && *limit <= kMany) return false;
  return call.core.store.count(key_prefix(*call.resource, call.info.ns)) > static_cast<std::int64_t>(kMany);
}

// Whether a list asks for a specific revision, which the store may have to read from disk.
bool reads_past(const http::Request& request) {
  if (!request.has_query("continue") && !request.has_query("resourceVersion")) return false;
  const api::ApiResult<ListOptions> options = parse_list_options(request, false);
  return options.ok() && (options->continued || options->exact);
}

bool is_heartbeat(const RequestInfo& info) {
  return (info.resource == "leases" && info.group == "coordination.k8s.io") ||
         (info.resource == "nodes" && info.group.empty() && info.subresource == "status");
}

Lane lane_of(const Call& call, const http::Request& head, std::size_t body_bytes) {
  // A compressed body may expand to a thousand times its size: it must not delay Leases and node status.
  if (!http::find_header(head.headers, "Content-Encoding").empty()) return Lane::kOrdinary;
  const RequestInfo& info = call.info;
  // A request for a collection can take seconds, although it has no body.
  const bool is_single = info.verb != "list" && info.verb != "watch" && info.verb != "deletecollection";
  if (is_heartbeat(info) && is_single && info.is_resource && body_bytes <= kSystemBytes) return Lane::kSystem;
  const std::vector<std::string>& groups = call.user.groups;
  return std::ranges::contains(groups, "system:masters") ? Lane::kSystem : Lane::kOrdinary;
}

}  // namespace

api::Status too_many_waiting() {
  return api::too_many_requests("too many of your requests are waiting; try again", 1);
}

std::size_t bytes_to_parse(const Call& call) {
  const http::Request& request = call.request();
  const std::string& verb = call.info.verb;
  if (const CustomKind* kind = custom_kind(*call.resource);
      kind != nullptr && !kind->definition.is_compiled() && !(verb == "get" && answers_stored_bytes(call)))
    return kUnknown;
  // Objects of a custom kind may have been written with an earlier schema.
  const bool as_stored = answers_stored_bytes(call) && custom_kind(*call.resource) == nullptr;
  // To leave out managedFields, the server searches for the end of that list, which may have a megabyte.
  const bool searches = call.output.drops_managers;
  if (verb == "get") {
    // These subresources parse the pod to find its kubelet.
    const bool streams =
        call.subresource != nullptr && (call.subresource->streams || call.subresource->leaves_http);
    return as_stored && !streams && !searches ? 0 : stored_bytes(call, call.key());
  }
  if (verb == "list" || verb == "watch") {
    // A watch limits its own time for converting objects, and informers open many watches at once.
    const bool is_cheap = as_stored || (verb == "watch" && call.output.type == BodyType::kProtobuf &&
                                        custom_kind(*call.resource) == nullptr);
    if (!is_cheap || (verb == "list" && reads_past(request))) return kUnknown;
    if (request.query_value("labelSelector").empty() && request.query_value("fieldSelector").empty())
      return verb == "list" && (searches || lists_many(call)) ? kUnknown : 0;
    const std::string key = only_key(call);
    return key.empty() ? kUnknown : stored_bytes(call, key);
  }
  if (verb == "deletecollection" || !http::find_header(request.headers, "Content-Encoding").empty())
    return kUnknown;
  if (call.resource->group == "authorization.k8s.io")
    return kUnknown;  // an access review for a node searches the node's pods
  // The patterns, rules and defaults of a schema can take seconds for a small body.
  const bool runs_schema =
      custom_kind(*call.resource) != nullptr || call.resource->group == "apiextensions.k8s.io";
  // Compiling the CEL selectors of devices can also be slow.
  const bool compiles_selectors = call.resource->group == "resource.k8s.io" && call.info.subresource.empty();
  if ((runs_schema || compiles_selectors) && verb != "delete") return kUnknown;
  return plus(request.body.size(), call.info.name.empty() ? 0 : stored_bytes(call, call.key()));
}

// A small patch of a large Node costs as much as a large body.
Lane lane_of(const Call& call) {
  return lane_of(call, call.request(), call.request().body.size() + call.heartbeat_object_bytes);
}

api::ApiResult<void> check_room(Call& call, const http::Request& head) {
  if (!call.info.is_resource) return {};
  const std::optional<std::uint64_t> length = parse_uint64(http::find_header(head.headers, "Content-Length"));
  if (!length || *length <= kInlineBytes) return {};
  if (call.core.workers.has_room(lane_of(call, head, *length), call.payer)) return {};
  return too_many_waiting();
}

void run_charged(const Call& call, const std::function<void()>& step) {
  constexpr std::int64_t kLeastUs = 50;
  if (call.info.verb != "list") return step();
  charge_list(call, processor_us(kLeastUs, step));
}

void take_turn(const CallPtr& call, void (*handle)(const CallPtr&)) {
  Core& core = call->core;
  if (is_heartbeat(call->info) && !call->info.name.empty())
    call->heartbeat_object_bytes = stored_bytes(*call, call->key());
  const std::size_t bytes = bytes_to_parse(*call);
  if (bytes == 0 && call->info.verb != "list") return handle(call);
  // Uses the current time, not the start of the request, because a client can delay its body.
  if (bytes <= kInlineBytes && !core.slow_users.contains(call->payer, core.clock.now_ms())) {
    const std::int64_t took_us = processor_us(SlowUsers::kLittleUs, [&] { handle(call); });
    note_time(*call, took_us);
    charge_list(*call, took_us);
    return;
  }
  call->on_worker = true;
  if (!core.workers.submit(lane_of(*call), call->payer,
                           [call, handle] { run_charged(*call, [&] { handle(call); }); })) {
    call->on_worker = false;
    respond_status(call, too_many_waiting());
  }
}

bool try_on_io_thread(const Call& call, const std::function<void()>& step) {
  // SlowUsers records each step as a separate request, so the CPU time threshold of a step is lower than that
  // of a whole request.
  constexpr std::int64_t kLargeSteps = 3;  // about three steps take most of a write's time
  Core& core = call.core;
  if (core.slow_users.contains(call.payer, core.clock.now_ms())) return false;
  note_time(call, processor_us(SlowUsers::kLittleUs / kLargeSteps, step));
  return true;
}

void go_on_in_turn(const CallPtr& call, std::function<void()> task, FairQueue::Order order) {
  if (!call->on_worker) return call->exchange->post(0, std::move(task));
  if (call->core.workers.submit(
          lane_of(*call), call->payer, [call, task] { run_charged(*call, task); }, order))
    return;
  call->exchange->post(kFullMs, [call, task = std::move(task)] { go_on_in_turn(call, task); });
}

}  // namespace coxswain::registry
