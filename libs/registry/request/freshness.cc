#include "libs/registry/request/freshness.h"

#include "libs/common/base/strings.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

// Polls until this member has applied the requested revision. The client has seen that revision at another
// api-server, so it either arrives within milliseconds or does not exist.
constexpr std::int64_t kLookEveryMs = 20;
constexpr int kLooks = 3'000 / kLookEveryMs;

constexpr Freshness kAny{Freshness::Need::kAny, 0};
constexpr Freshness kLatest{Freshness::Need::kLatest, 0};

// All pages of a list have the revision of the first page, which another server may have served.
Freshness of_continuation(const http::Request& request) {
  const api::ApiResult<ListOptions> options = parse_list_options(request, false);
  if (!options.ok()) return kAny;
  if (!options->continued || options->continue_revision == 0) return kLatest;
  return {Freshness::Need::kRevision, options->continue_revision};
}

// A waiting request. It is shared by the thread that requests the barrier and the thread of the callback.
struct Wait {
  CallPtr call;
  void (*go_on)(const CallPtr&);
  store::Revision revision = 0;  // 0 if the request waits only for the read barrier
  Result<void> passed;
  // Both threads set this flag. The thread that finds it already set continues the request.
  std::atomic<bool> met{false};
  int looks_left = kLooks;
};

// The read barrier has shown that this store never had the revision. So the revision comes from another
// history, for example from before a restore, and the client must list again.
bool resumes_watch(const Call& call) {
  return call.info.verb == "watch" && !query_bool(call.request(), "sendInitialEvents");
}

void look_for_revision(const std::shared_ptr<Wait>& wait) {
  const CallPtr& call = wait->call;
  const store::Revision current = call->core.store.revision();
  if (current >= wait->revision) return wait->go_on(call);
  if (call->exchange->closed()) return;
  if (--wait->looks_left < 0) {
    if (resumes_watch(*call)) return wait->go_on(call);  // the watch ends with 410
    return respond_status(call, api::resource_version_too_large(wait->revision, current));
  }
  call->exchange->post(kLookEveryMs, [wait] { look_for_revision(wait); });
}

void after_barrier(const std::shared_ptr<Wait>& wait) {
  if (wait->passed.ok()) return look_for_revision(wait);
  respond_status(wait->call, api::service_unavailable(wait->passed.error().message, 1));
}

}  // namespace

Freshness freshness_of(const RequestInfo& info, const http::Request& request) {
  if (info.verb != "get" && info.verb != "list" && info.verb != "watch") return kLatest;
  if (info.verb == "list" && !request.query_value("continue").empty()) return of_continuation(request);
  const std::string_view text = request.query_value("resourceVersion");
  if (text.empty()) return kLatest;
  const std::optional<std::int64_t> revision = parse_int64(text);
  if (!revision || *revision <= 0) return kAny;
  return {Freshness::Need::kRevision, *revision};
}

void when_fresh(const CallPtr& call, void (*go_on)(const CallPtr&)) {
  if (call->subresource != nullptr && call->subresource->needs_no_data) return go_on(call);
  const bool is_proxy = call->subresource != nullptr && call->subresource->is_proxy;
  Freshness wanted = is_proxy ? kLatest : freshness_of(call->info, call->request());
  // The node's access depends on a pod that it may have seen at another api-server.
  if (call->needs_relation) wanted.need = Freshness::Need::kLatest;
  store::Store& store = call->core.store;
  if (wanted.need == Freshness::Need::kAny) return go_on(call);
  if (wanted.need == Freshness::Need::kRevision && store.revision() >= wanted.revision) return go_on(call);
  auto wait = std::make_shared<Wait>();
  wait->call = call;
  wait->go_on = go_on;
  wait->revision = wanted.revision;
  store.barrier([wait](Result<void> passed) {
    wait->passed = std::move(passed);
    if (!wait->met.exchange(true)) return;  // the callback came first, so the requesting thread continues
    wait->call->exchange->post(0, [wait] {
      if (!wait->call->exchange->closed()) after_barrier(wait);
    });
  });
  if (wait->met.exchange(true)) after_barrier(wait);
}

}  // namespace coxswain::registry
