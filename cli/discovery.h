// The kinds that the server serves: resolves what users type ("po", "deploy/web",
// "endpointslices.discovery.k8s.io").
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/client/api_client.h"
#include "libs/client/discovery.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

using client::ServedKind;

class Discovery {
 public:
  // Asks the server for its kinds. `client` must exist as long as the result.
  static api::ApiResult<Discovery> load(client::ApiClient& client);
  explicit Discovery(std::vector<ServedKind> kinds) : kinds_(std::move(kinds)) {}

  // Finds a kind by plural, singular, short name or kind, with an optional ".group" or ".version.group".
  const ServedKind* find(std::string_view name) const;
  const ServedKind* find_kind(std::string_view api_version, std::string_view kind) const;
  // Members of a category such as "all".
  std::vector<const ServedKind*> category(std::string_view name) const;
  const std::vector<ServedKind>& kinds() const { return kinds_; }

  // Asks the server why it lacks a kind that Kubernetes has, and returns the answer, for example "jobs.batch
  // is part of the Kubernetes API but not built yet in this release of Coxswain". Returns "" when Kubernetes
  // has no such kind, or the server gives no reason. The arguments are those of find() and find_kind().
  std::string why_missing(std::string_view name) const;
  std::string why_missing(std::string_view api_version, std::string_view kind) const;

  // Returns the message of the server's answer to a GET request for this path.
  using Ask = std::function<std::string(const std::string& path)>;
  void set_ask(Ask ask) { ask_ = std::move(ask); }

 private:
  std::string ask_why(const ServedKind* kind) const;
  std::vector<ServedKind> kinds_;
  Ask ask_;
};

// One object; or, when `name` is empty, all objects of the kind in the namespace ("": in all namespaces).
struct ObjectReference {
  const ServedKind* kind = nullptr;
  std::string ns;
  std::string name;
  std::string uid;  // "": any object of this name

  std::string label() const { return kind->qualified_singular() + "/" + name; }  // "deployment.apps/web"
};

// Finds the objects that a user names: `pods`, `pods a b`, `pod/a deploy/b` or `pods,services`. The error is
// for the user.
Result<std::vector<ObjectReference>> parse_targets(const Discovery& discovery, std::string_view ns,
                                                   const std::vector<std::string>& words);

}  // namespace coxswain::cli
