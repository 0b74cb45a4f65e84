#include <utility>

#include "libs/common/json/json.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

// The uid keeps a new pod with the same name from getting this node. The API server allows only names that
// need no encoding in a path.
Write bind(const AssumedPod& assumed) {
  const PodInfo& pod = assumed.pod;
  // The JSON is written directly, which is faster than a json::Value: scheduling waits for this function.
  std::string body;
  const auto add = [&](const char* text, const std::string& value) {
    body += text;
    json::write_string(value, body);
  };
  add(R"({"apiVersion":"v1","kind":"Binding","metadata":{"name":)", pod.name);
  add(R"(,"namespace":)", pod.ns);
  add(R"(,"uid":)", pod.uid);
  add(R"(},"target":{"apiVersion":"v1","kind":"Node","name":)", assumed.node.name);
  body += "}}";
  return {.method = "POST",
          .path = "/api/v1/namespaces/" + pod.ns + "/pods/" + pod.name + "/binding",
          .body = std::move(body)};
}

}  // namespace

Plugin default_binder() { return {.name = "DefaultBinder", .order = 180, .bind = bind}; }

}  // namespace coxswain::scheduler
