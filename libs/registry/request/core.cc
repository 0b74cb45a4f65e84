#include "libs/registry/request/core.h"

#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/authorization/node_relations.h"
#include "libs/registry/flow/flow_control.h"
#include "libs/registry/flow/write_pacer.h"
#include "libs/registry/read/parse_share.h"
#include "libs/registry/read/watch_router.h"
#include "libs/registry/write/admission.h"

namespace coxswain::registry {

Core::Core(store::Store& store_in, Options options_in)
    : store(store_in),
      options(std::move(options_in)),
      clock(options.clock == nullptr ? system_clock() : *options.clock),
      random(options.random == nullptr ? system_random() : *options.random),
      admission(admission_plugins(options.admission)),
      workers(options.workers),
      parse_shares(std::make_shared<ParseShares>()),
      watch_router(std::make_shared<WatchRouter>(store)),
      extensions(std::make_shared<ExtensionApis>()),
      node_relations(std::make_shared<NodeRelations>(store)),
      flow_control(std::make_shared<FlowControl>()),
      write_pacer(std::make_shared<WritePacer>()) {}

}  // namespace coxswain::registry
