// Decides which api-servers are alive, and plans the endpoints of the Service `kubernetes`. Pure.
//
// Every server has a lease: a key that it rewrites every 10 s. The clocks of servers are never compared. A
// server counts as dead when its lease has not changed for 15 s on the observer's clock. Kubernetes' lease
// endpoint reconciler uses the same periods.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/store/store.h"

namespace coxswain::registry {

inline constexpr std::int64_t kServerLeaseTtlMs = 15'000;
inline constexpr std::int64_t kServerLeaseRenewMs = 10'000;
inline constexpr std::string_view kServerLeasePrefix = "/coxswain/masterleases/";
// The store keys of the objects through which pods reach the API.
inline constexpr std::string_view kServerObjectKeys[] = {
    "/registry/core/services/default/kubernetes", "/registry/core/endpoints/default/kubernetes",
    "/registry/discovery.k8s.io/endpointslices/default/kubernetes"};

struct ServerAddress {
  std::string ip;
  std::int32_t port = 0;
  auto operator<=>(const ServerAddress&) const = default;
};
std::string server_lease_key(const ServerAddress& server);
std::optional<ServerAddress> parse_server_lease_key(std::string_view key);

struct ServerLease {
  ServerAddress server;
  store::Revision renewed = 0;  // the revision of the last renewal
};

// Remembers the leases of the api-servers between checks.
class ServerLeases {
 public:
  struct Outcome {
    std::vector<ServerAddress> live;   // sorted; always includes the observer
    std::vector<ServerLease> expired;  // to be removed, unless they are renewed first
    std::int64_t next_expiry_ms = 0;   // when the next lease may expire, or 0
  };
  // After a gap between checks, renewals may have been missed, so every lease gets its full duration again.
  // So does a lease that is seen for the first time.
  Outcome look(const ServerAddress& observer, const std::vector<ServerLease>& leases, std::int64_t now_ms);

 private:
  struct Seen {
    store::Revision renewed = 0;
    std::int64_t since_ms = 0;
  };
  std::map<ServerAddress, Seen> seen_;
  std::optional<std::int64_t> looked_ms_;
};

struct ObjectChange {
  enum class Type { kCreate, kReplace, kDelete };
  Type type = Type::kCreate;
  std::string collection;  // "/api/v1/namespaces/default/endpoints"
  std::string name;
  json::Value body;  // kDelete: the DeleteOptions
};

// Whether Endpoints or an EndpointSlice give the addresses of the api-servers, which kube-proxy trusts on
// every node. These are, in the namespace `default`, the Endpoints `kubernetes`, and the slices that belong
// to the Service `kubernetes` or have a name that the api-servers use.
bool are_server_endpoints(const json::Value& endpoints);
bool is_server_slice(const json::Value& slice);
// Whether a slice has a name that the api-servers use, and also belongs to the Service `kubernetes`.
bool is_made_by_servers(const json::Value& slice);

// Returns the changes that give the objects the addresses of `live`. `endpoints` is the stored object, or
// null. `slices` are all slices of the Service, including those that other clients created under an earlier
// release. An object is replaced only if it is unchanged since it was read. Endpoints have one subset for
// each port, and there is one slice for each port: `kubernetes` has the lowest port, and the other slices
// have their port in the name. If no server is alive, nothing changes, because there is no better address.
std::vector<ObjectChange> plan_server_endpoints(std::vector<ServerAddress> live, const json::Value& endpoints,
                                                const std::vector<json::Value>& slices);

}  // namespace coxswain::registry
