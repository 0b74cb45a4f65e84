// Keeps Core::extensions in sync with the APIServices in the store, asks their servers what they serve, and
// writes the condition Available. Each api-server does this by itself.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>

#include "libs/registry/request/core.h"
#include "libs/registry/system/own_call.h"
#include "libs/registry/system/prefix_follower.h"

namespace coxswain::registry {

class ApiServiceWatch {
 public:
  // `core` must outlive this object.
  ApiServiceWatch(Core& core, OwnCall call);
  ~ApiServiceWatch() { stop(); }

  // Call it before the first request is served, and not after start(). It does not contact the extension
  // servers.
  Result<void> read();
  // Maintains the APIServices of local_api_services.h. Call it after read(), and not after start().
  void keep_local(const std::stop_token& stop);
  void catalogue_changed() { follower_.wake(); }  // any thread
  void start() { follower_.start(); }
  void stop();

 private:
  // The result of a check. ExtensionApi explains the members.
  struct Findings {
    json::Value condition;  // null: not checked yet
    std::shared_ptr<const std::string> resources{};
    bool has_openapi = false;
    std::shared_ptr<const std::string> openapi_v2;
    std::string openapi_v2_etag;
  };
  struct Check;
  struct Known {
    ParsedObjects::Pointer object;
    Findings found;
    std::int64_t due_ms = 0;  // the time of the next check
    std::shared_ptr<Check> running;
  };
  Result<PrefixFollower::Next> look(const std::stop_token& stop);
  void publish() const;
  void limit_sum(std::shared_ptr<const std::string> Findings::*part, std::size_t most_bytes);
  void start_due_checks();
  void start_check(Known& known);
  static void end_check(Known& known, Findings found);
  void report(const Known& known, std::stop_token stop) const;

  Core& core_;
  const OwnCall call_;
  std::map<std::string, Known> known_;  // by the key in the store
  bool is_starting_ = true;             // the APIServices of built-in groups are not yet restored
  PrefixFollower follower_;             // last, because its thread uses the other members
};

}  // namespace coxswain::registry
