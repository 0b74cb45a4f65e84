// One round of kube-proxy: plans the Services that have changed, and changes the nftables table accordingly.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "services/kube-proxy/dataplane.h"
#include "services/kube-proxy/dump_budget.h"
#include "services/kube-proxy/ruleset.h"

namespace coxswain::proxy {

struct ServiceInput {
  std::string name;    // "namespace/name"
  ServicePtr service;  // nullptr: the Service no longer exists
  std::vector<EndpointSlicePtr> slices;
};

// A part of a Service that kube-proxy cannot apply. It is reported to the Service's owner, and does not
// affect other Services.
struct Complaint {
  ServicePtr service;
  std::string message;
};

// Not thread-safe: called by one worker.
class Proxy {
 public:
  explicit Proxy(Dataplane& dataplane) : dataplane_(dataplane) {}

  // The first call gets all Services, later ones those that changed. The table is replaced as a whole by the
  // first call, after a failure, and when another program changed it; else only what differs is touched. If
  // the kernel refuses the rules of a Service, that Service is left out until it changes, and all others are
  // applied. After an error, call it again soon; the same Services need not be passed again.
  Result<void> sync(const ProxySettings& settings, const std::vector<ServiceInput>& changed,
                    std::int64_t now_ms);
  // A call takes only a limited amount of changes from each namespace, so that one namespace cannot keep the
  // others waiting. If changes are left, call sync() again at once.
  bool has_waiting_changes() const { return !before_.empty(); }
  // Returns how soon sync() must be called again, if it has left work: waiting changes, or stale UDP flows.
  std::optional<std::int64_t> next_sync_in_ms() const { return has_waiting_changes() ? 1 : dump_in_ms_; }

  // Returns the plans whose rules are installed in the kernel, by Service.
  const std::map<std::string, Ruleset::PlanPtr>& plans() const { return ruleset_.plans(); }
  std::vector<Complaint> take_complaints() { return std::exchange(complaints_, {}); }

 private:
  using PlanPtr = Ruleset::PlanPtr;
  struct Known {
    ServiceInput input;
    PlanPtr plan;
    bool refused = false;    // the kernel has refused this Service's rules
    std::uint64_t turn = 0;  // pending changes with lower numbers are older
  };

  void replan(Known& known);
  std::vector<std::string> next_changes() const;
  Result<void> apply();
  void note_applied(const std::string& name);
  Result<void> rebuild();
  Ruleset::Clients remembered_clients();
  Result<void, netfilter::Failure> set_all(std::vector<PlanPtr> plans, Changes& changes);
  Result<void, netfilter::Failure> commit(const Changes& changes);
  bool leave_out_refused(const Changes& changes, const netfilter::Failure& failure);
  void verify(std::int64_t now_ms);
  void collect(std::int64_t now_ms);
  void forget_udp(std::int64_t now_ms);
  void forget_clients();

  Dataplane& dataplane_;
  ProxySettings settings_;
  std::map<std::string, Known> services_;
  Ruleset ruleset_;
  bool standing_ = false;                  // the kernel's table matches ruleset_
  std::map<std::string, PlanPtr> before_;  // the old plans of Services whose new plan is not applied yet
  std::map<std::string, std::string> clients_to_forget_;  // map -> Service
  DumpBudget dumps_;
  std::optional<std::int64_t> dump_in_ms_;  // set if the latest sync() has postponed a dump
  std::set<std::pair<Address, std::uint16_t>>
      old_udp_;  // UDP destinations that may have gone; address 0: a node port
  std::uint64_t last_turn_ = 0;
  std::int64_t verified_ms_ = 0, collected_ms_ = 0;
  std::vector<Complaint> complaints_;
};

}  // namespace coxswain::proxy
