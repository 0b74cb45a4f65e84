#include "libs/registry/request/definition.h"

#include "libs/registry/custom/definition.h"
#include "libs/registry/custom/definition_status.h"
#include "libs/registry/request/chain.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kLookEveryMs = 5;
constexpr std::int64_t kMostMs = 30'000;  // the longest wait, counted from the request's arrival

bool is_current(const Call& call, const Catalogue& catalogue) {
  const std::string name = call.info.resource + "." + call.info.group;
  const Result<store::EntryPtr> entry = call.core.store.get(std::string(kDefinitionPrefix) + name);
  if (!entry.ok() && entry.error().code != ErrorCode::kNotFound) return false;
  return catalogue.definition(name).revision == (entry.ok() ? (*entry)->mod_revision : 0);
}

void look_for_catalogue(const CallPtr& call) {
  if (call->exchange->closed()) return;
  if (call->core.clock.now_ms() - call->started_ms > kMostMs || call->core.stopping) {
    return respond_status(call, api::service_unavailable(
                                    "the CustomResourceDefinition of this kind is changing; try again", 1));
  }
  const auto again = std::make_shared<Call>(call->core);
  if (!is_current(*call, *again->catalogue))
    return call->exchange->post(kLookEveryMs, [call] { look_for_catalogue(call); });
  pass_again(*call, again);
}

}  // namespace

bool could_be_custom(const RequestInfo& info) {
  return info.group.contains('.') && !is_built_in_group(info.group);
}

void handle_unknown_kind(const CallPtr& call) { respond_status(call, api::page_not_found()); }

bool has_current_definition(const Call& call) { return is_current(call, *call.catalogue); }

void with_current_definition(const CallPtr& call, void (*go_on)(const CallPtr&)) {
  const bool unknown = call->handler == handle_unknown_kind;
  const bool custom = call->resource != nullptr && custom_kind(*call->resource) != nullptr;
  if ((unknown || custom) && !has_current_definition(*call)) return start_again(call);
  if (unknown) return call->handler(call);
  go_on(call);
}

void start_again(const CallPtr& call) {
  call->exchange->post(0, [call] { look_for_catalogue(call); });
}

}  // namespace coxswain::registry
