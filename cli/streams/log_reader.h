// Reads the logs of containers.
#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "cli/session.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_plan.h"

namespace coxswain::cli::streams {

struct LogSource {
  std::string ns, pod, container;
};

// Passes the bytes of one log to `take`, until the log ends or `take` returns false.
Outcome<void> read_log(const Session& session, const LogSource& source, const LogQuery& query,
                       const std::function<bool(std::string_view)>& take, std::stop_token stop = {});

// Prints a line in one piece, even if other threads print, too.
void print_log_line(std::string_view prefix, std::string_view line);
// "[pod/web-abc12/app] ", in a colour that depends on the number if colours are on.
std::string log_prefix(const LogSource& source, std::size_t pod_number);

struct FollowOptions {
  std::string ns, label_selector, field_selector;
  std::string container;  // "": the default container of each pod
  bool all_containers = false;
  bool prefix = true;
  LogQuery
      query;  // applies to the containers that exist at the start; later ones are read from their first line
  std::size_t most_logs = 50;
};

// Prints the logs of the selected pods, with pods that appear later and containers that restart. Says on
// stderr when a container starts or ends, and when a pod is gone. Returns only if the pods cannot be listed.
Failure follow_pods(const Session& session, const FollowOptions& options);

}  // namespace coxswain::cli::streams
