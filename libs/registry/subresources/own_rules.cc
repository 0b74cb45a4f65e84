#include "libs/registry/subresources/own_rules.h"

#include <utility>

#include "libs/registry/write/verbs.h"

namespace coxswain::registry {

void write_with_rules(const CallPtr& call, decltype(Strategy::prepare_update) prepare,
                      decltype(Strategy::validate_update) validate) {
  Strategy rules = *call->strategy;
  rules.prepare_update = prepare;
  rules.validate_update = validate;
  call->set_strategy(std::move(rules));
  if (call->info.verb == "patch") return handle_patch(call);
  handle_update(call);
}

}  // namespace coxswain::registry
