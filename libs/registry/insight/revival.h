// Plans the requests that create deleted objects again (decision 0098). Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry::insight {

struct Deleted {
  json::Value object;  // as it was when the deletion began
  std::string plural;
  std::int64_t revision = 0;  // when this version was written; 0 if its content is not used
};

// Returns an object as it is now, null if it is absent, or nothing if the caller may not know. `ns` is
// ignored for a kind without namespaces. Of other kinds than volumes and claims, only the uid is used.
using LiveObject = std::function<std::optional<json::Value>(
    const std::string& api_version, const std::string& kind, const std::string& ns, const std::string& name)>;

struct Revival {
  json::Array steps;           // in the order of their execution; docs/insight.md has the members
  json::Array notes;           // {object, text}: what does not come back, or comes back changed
  std::size_t recreated = 0;   // the objects that are left to their controllers
  bool is_unfinished = false;  // the time ran out, so the plan must not be used
};

// `all[0]` is the object that the user has deleted. The others went with it.
Revival plan_revival(const std::vector<Deleted>& all, const LiveObject& live,
                     const std::function<bool()>& is_late = {});

// Whether the controller of this object makes a new one by itself.
bool is_recreated_by_owner(const json::Value& object);

// Returns a step without a body. `action` is "create" or "patch".
json::Value step_for(const json::Value& object, const std::string& plural, std::string_view action);

}  // namespace coxswain::registry::insight
