// Deletes objects as `coxctl delete` does, also for verbs that delete and create again.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/change.h"

namespace coxswain::cli {

struct RemovalOptions {
  std::string cascade = "background";
  std::int64_t grace_period = -1;  // -1: that of the object
  std::string timeout = "0";       // 0: no limit
  bool force = false;              // allows a grace period of 0, and makes it the default
  bool wait = true;
  bool ignore_not_found = false;
  bool names_only = false;  // prints "pod/web" instead of `pod "web" deleted`
};

// --cascade, --grace-period and --timeout. The other flags mean something else in each verb.
std::vector<Argument> removal_arguments(RemovalOptions& options);

// The DeleteOptions for the server, or what is wrong with the flags. Pure.
Result<json::Value> delete_options_of(const RemovalOptions& options, DryRun dry_run);

// With `options.wait`, waits until the deleted objects are gone. Returns the exit code.
int wait_until_removed(client::ApiClient& api, const std::vector<ObjectReference>& objects,
                       const RemovalOptions& options);

// Deletes the items, prints a line for each, and waits until they are gone. Returns the exit code.
int remove_items(client::ApiClient& api, const std::vector<Item>& items, const RemovalOptions& options,
                 const Change& change);

}  // namespace coxswain::cli
