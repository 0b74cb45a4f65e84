// Keeps this api-server among the endpoints of the Service `kubernetes`, and the dead ones out of them. Makes
// the Service, its endpoints and the system namespaces again when they were deleted.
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

// Why a call from inside was refused: kUnavailable when it may be asked again later.
Error error_of(const std::string& what, const Registry::Answer& answer);

class ServerEndpoints {
 public:
  struct Settings {
    ServerAddress self;
    // Whether others may share the store. If not, there are no leases: any other endpoint is left over from
    // an earlier start.
    bool shared = false;
    // Makes the Service and the system namespaces, each unless it is there.
    std::function<Result<void>(std::stop_token)> make_objects;
    std::int64_t look_every_ms = kServerLeaseRenewMs;
    std::int64_t removal_timeout_ms = 3'000;
  };
  // `store` and `clock` outlive it.
  ServerEndpoints(store::Store& store, Clock& clock, OwnCall call, Settings settings);
  ~ServerEndpoints();

  // Renews the lease and brings the objects into line: before the first request is served. Waits for the
  // store; kUnavailable: try again. After any other error start() tries again.
  Result<void> register_self(std::stop_token stop);
  // From then on: looks every 10 s, and renews the lease then; looks also when any lease comes, goes or
  // expires, and when others change the objects.
  void start();
  // Takes this server out; bounded by removal_timeout_ms, so that a store without quorum does not hold up a
  // shutdown: then the others notice by themselves. Safe to call again. Nothing happens before start().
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
  // True when everything was done; false: something moved meanwhile, read again.
  Result<bool> settle(const std::vector<ServerAddress>& live, std::stop_token stop);
  Result<store::TxnResult> commit(store::Txn txn, std::stop_token stop);
  void remove_expired(const std::vector<ServerLease>& expired, std::stop_token stop);
  void remove_self();

  store::Store& store_;
  Clock& clock_;
  const OwnCall call_;
  const Settings settings_;
  const std::shared_ptr<Wake> wake_;
  // Used by the thread, once start() has started it; before that and after its end, by the caller.
  ServerLeases leases_;
  std::vector<Watched> watched_;
  bool registered_ = false;  // register_self() has succeeded
  std::int64_t renewals_ = 0;
  std::int64_t next_renewal_ms_ = 0;
  std::int64_t next_expiry_ms_ = 0;
  std::jthread thread_;
};

}  // namespace coxswain::registry
