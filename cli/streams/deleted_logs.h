// Prints the logs that nodes have kept of deleted pods (decision 0127).
#pragma once

#include "cli/streams/log_reader.h"

namespace coxswain::cli::streams {

struct DeletedPods {
  std::string name;   // "": those that `options.label_selector` selects
  std::string since;  // "": as long as nodes keep logs
  std::int64_t most = 20;
  bool is_optional = false;  // the user has not asked for them, so missing logs are not reported
};

// Prints the oldest pod first, and says on stderr when each one was deleted. Returns the exit code.
Outcome<int> print_deleted_logs(const Session& session, const DeletedPods& pods,
                                const FollowOptions& options);

// Whether a pod of this name was deleted recently. False if the cluster cannot tell.
bool was_deleted(const Session& session, const std::string& pod);

}  // namespace coxswain::cli::streams
