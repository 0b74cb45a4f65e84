// Keeps this api-server in the endpoints of the Service `kubernetes`, and removes dead api-servers from them.
// Recreates the Service, its endpoints and the system namespaces if they were deleted.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/result.h"
#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"
#include "libs/registry/system/server_endpoints_plan.h"
#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// Converts the refusal of an internal request to an error, which is kUnavailable if a retry may succeed.
Error error_of(const std::string& what, const Registry::Answer& answer);

class ServerEndpoints {
 public:
  struct Settings {
    ServerAddress self;
    // Whether other api-servers may share the store. If not, there are no leases, and any other endpoint is
    // left over from an earlier run of this api-server.
    bool shared = false;
    // Creates the Service and the system namespaces if they are missing.
    std::function<Result<void>(std::stop_token)> make_objects;
    std::int64_t look_every_ms = kServerLeaseRenewMs;
    std::int64_t removal_timeout_ms = 3'000;
  };
  // `store` and `clock` must outlive this object.
  ServerEndpoints(store::Store& store, Clock& clock, OwnCall call, Settings settings);
  ~ServerEndpoints();

  // Renews the lease and reconciles the objects. Call it before the first request is served. It waits for the
  // store. Retry after kUnavailable; after any other error, start() retries.
  Result<void> register_self(std::stop_token stop);
  // Starts the thread, which renews the lease and reconciles every 10 s. It also reconciles when a lease is
  // added, removed or expires, and when a client changes the objects.
  void start();
  // Removes this server from the endpoints. It gives up after removal_timeout_ms, so that a store without
  // quorum does not delay a shutdown; the other api-servers then see the lease expire. Safe to call again.
  // Does nothing before start().
  void stop();

 private:
  struct Watched {
    std::string_view prefix;
    std::unique_ptr<store::Watcher> watcher = nullptr;
  };
  void watch_all();  // wakes the thread after the next change
  void run(std::stop_token stop);
  Result<void> renew(std::stop_token stop);
  // `leaving`: leaves this server out of the endpoints.
  Result<void> look(std::stop_token stop, bool leaving);
  Result<std::vector<ServerLease>> read_leases() const;
  // Returns true if all changes were made, and false if an object has changed meanwhile and must be read
  // again.
  Result<bool> settle(const std::vector<ServerAddress>& live, std::stop_token stop);
  Result<store::TxnResult> commit(store::Txn txn, std::stop_token stop);
  void remove_expired(const std::vector<ServerLease>& expired, std::stop_token stop);
  void remove_self();

  store::Store& store_;
  Clock& clock_;
  const OwnCall call_;
  const Settings settings_;
  const std::shared_ptr<Wake> wake_;
  // Used by the thread while it runs, and otherwise by the caller.
  ServerLeases leases_;
  std::vector<Watched> watched_;
  bool registered_ = false;  // register_self() has succeeded
  std::int64_t renewals_ = 0;
  std::int64_t next_renewal_ms_ = 0;
  std::int64_t next_expiry_ms_ = 0;
  std::jthread thread_;
};

}  // namespace coxswain::registry
