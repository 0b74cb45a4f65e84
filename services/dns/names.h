// The names of Services and of the pods behind them, as Kubernetes' DNS specification 1.1 has them:
//
//   SERVICE.NAMESPACE.svc.cluster.local         its ClusterIP; without one, the addresses of its pods
//   HOSTNAME.SERVICE.NAMESPACE.svc...           one of these pods
//   _PORT._PROTOCOL.SERVICE.NAMESPACE.svc...    the number of a port (SRV)
//   10-244-0-5.NAMESPACE.pod.cluster.local      the address in the name
//   10.0.96.10.in-addr.arpa                     the Service with this address (PTR)
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/core_v1.h"
#include "api/types/discovery_v1.h"
#include "services/dns/message.h"

namespace coxswain::dns {

using Service = api::core::v1::Service;
using EndpointSlice = api::discovery::v1::EndpointSlice;

// Thread-safe.
class Names {
 public:
  explicit Names(std::string domain) : domain_(std::move(domain)) {}

  void set_service(const std::shared_ptr<const Service>& service, bool is_deleted);
  void set_slice(const std::shared_ptr<const EndpointSlice>& slice, bool is_deleted);

  struct Answer {
    bool is_ours = false;  // false: the query must be forwarded upstream
    bool exists = false;
    std::vector<Record> records;
    std::string alias;  // the Service's externalName, which must be resolved too
  };
  Answer look_up(const Question& question) const;
  // Follows aliases within the cluster, so an alias in the result is an external name. `turn` rotates the
  // order of the addresses, because many clients use only the first one.
  Answer resolve(const Question& question, std::uint64_t turn) const;

 private:
  using Slices = std::map<std::string, std::shared_ptr<const EndpointSlice>>;  // by name
  struct Known {
    std::shared_ptr<const Service> service;  // null: only its slices are known
    Slices slices;
  };
  const Known* find(std::string_view ns, std::string_view name) const;
  void look_up_service(const Question& question, const std::vector<std::string>& labels, Answer& out) const;
  void add_service(const Question& question, const Known& known, Answer& out) const;
  void add_port(const Question& question, const Known& known, std::string port, std::string protocol,
                Answer& out) const;
  void look_up_address(const Question& question, Answer& out) const;
  std::string name_of(const Service& service) const;

  const std::string domain_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, Known> known_;                   // by NAMESPACE/NAME
  std::map<std::string, std::string> by_address_;        // the key of the Service with this ClusterIP
  std::map<std::string, std::string> service_of_slice_;  // Service keys, by the slice's NAMESPACE/NAME
};

}  // namespace coxswain::dns
