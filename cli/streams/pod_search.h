// Finds the pod that a command line means, and waits for pods.
#pragma once

#include <functional>
#include <map>
#include <stop_token>
#include <string>
#include <vector>

#include "cli/session.h"
#include "cli/streams/failure.h"

namespace coxswain::cli::streams {

// An object as the server has it, and the path at which it can be read again.
struct NamedObject {
  json::Value value;
  std::string path;
  std::string ns;

  bool is(std::string_view core_kind) const;
  std::string name() const { return value.get_string_path({"metadata", "name"}); }
};

// Returns the pod's name if `name` is POD or pod/POD, and else "".
std::string pod_named_by(const std::string& name);
// `name` is POD or TYPE/NAME.
Outcome<NamedObject> get_named(const Session& session, const std::string& name);
// The objects that the names and the files (-f) stand for.
Outcome<std::vector<NamedObject>> get_all_named(const Session& session, const std::vector<std::string>& names,
                                                const std::vector<std::string>& files);

// The value of --pod-running-timeout in milliseconds.
Result<std::int64_t> parse_pod_timeout(const std::string& text);

// The object itself if it is a pod. Else the pods that it selects, the best one first; waits for the first
// one.
Outcome<std::vector<json::Value>> pods_of(const Session& session, const NamedObject& object,
                                          std::int64_t timeout_ms);

using PodsByUid = std::map<std::string, json::Value>;
// Calls `look` with all selected pods, at once and after each change, until it returns false or `stop` is
// requested. It outlasts restarts of the server. kDeadlineExceeded: `timeout_ms` are over; 0 means never.
Outcome<void> watch_pods(const Session& session, const std::string& ns, const client::ListOptions& selectors,
                         std::int64_t timeout_ms, const std::function<bool(const PodsByUid&)>& look,
                         std::stop_token stop = {});

// Returns the pod when this container runs or has ended. Unless `quiet`, says on stderr what delays it.
Outcome<json::Value> wait_for_start(const Session& session, const json::Value& created,
                                    const std::string& container, bool quiet, std::int64_t timeout_ms);

}  // namespace coxswain::cli::streams
