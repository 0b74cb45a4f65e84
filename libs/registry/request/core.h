// The state that all requests share: the store, the clock, the catalogue, threads and counters. Internal to
// libs/registry; users see registry.h.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "libs/api/rules/pod_streams.h"
#include "libs/common/base/clock.h"
#include "libs/common/threads/stream_threads.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authentication/account_tokens.h"
#include "libs/registry/authorization/role_bindings.h"
#include "libs/registry/backends/webhook_caller.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/read/health_results.h"
#include "libs/registry/registry.h"
#include "libs/registry/request/metrics.h"
#include "libs/registry/request/slow_users.h"
#include "libs/registry/request/user_places.h"
#include "libs/registry/request/worker_pool.h"
#include "libs/registry/system/event_shares.h"
#include "libs/registry/system/surcharges.h"
#include "libs/registry/write/parsed_objects.h"
#include "libs/registry/write/turns.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class ExtensionApis;
class FlowControl;
class NodeRelations;
class ParseShares;
class WatchRouter;
class WritePacer;

// Constant after construction except for the atomics; thread-safe.
struct Core {
  Core(store::Store& store_in, Options options_in);

  store::Store& store;
  const Options options;
  Clock& clock;
  Random& random;
  const std::vector<AdmissionPlugin> admission;  // sorted by `order`
  CurrentCatalogue catalogue;
  ParsedObjects parsed_objects;  // a cache of the objects that admission plugins read
  RoleBindings roles;
  AccountTokens account_tokens{store, options.token_issuers};
  WriteTurns turns;  // serializes a namespace's writes that also change a shared object, such as a quota
  EventShares event_shares;
  Surcharges surcharges{store, clock};
  Metrics metrics;
  HealthResults health_results;
  const std::int64_t started_unix_ms = clock.unix_ms();
  WorkerPool workers;
  SlowUsers slow_users;
  StreamThreads log_threads;
  // See take_place_for_stream().
  UserPlaces log_places{api::kPodStreams, 60}, spare_log_places{api::kSparePodStreams, 4};
  // For writes that wait for flow/write_pacer.h.
  UserPlaces paced_write_places{4096, 64, UserPlaces::Holds::kNoDescriptor};
  UserPlaces transaction_places{1024, 8, UserPlaces::Holds::kNoDescriptor};
  UserPlaces relay_places{512, 128};  // slots for proxied requests, which run on log_threads
  WebhookCaller webhooks{store, parsed_objects, random};
  StreamThreads store_threads;                          // snapshots, hashes, compactions
  std::atomic<std::int64_t> store_tasks{0};             // the number of tasks on store_threads
  std::atomic<bool> stopping{false};                    // readyz fails, watches end
  std::atomic<bool> bootstrapped{false};                // requests for objects are served
  std::atomic<bool> has_system_objects{false};          // in a full store, this can follow `bootstrapped`
  const std::shared_ptr<ParseShares> parse_shares;      // throttles watches; see read/parse_share.h
  const std::shared_ptr<WatchRouter> watch_router;      // see read/watch_router.h
  const std::shared_ptr<ExtensionApis> extensions;      // see aggregation/extension_apis.h
  const std::shared_ptr<NodeRelations> node_relations;  // see authorization/node_relations.h
  const std::shared_ptr<FlowControl> flow_control;      // see flow/flow_control.h
  const std::shared_ptr<WritePacer> write_pacer;        // see flow/write_pacer.h
};

}  // namespace coxswain::registry
