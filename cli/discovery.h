// The kinds that the server serves: resolves what users type ("po", "deploy/web",
// "endpointslices.discovery.k8s.io").
#pragma once

#include <functional>
#include <memory>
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
  // Asks the server only when a kind is needed that not every Kubernetes has. So `get pods` is one request.
  // The result must be used by one thread only.
  static Discovery on_demand(const std::shared_ptr<client::ApiClient>& client);
  explicit Discovery(std::vector<ServedKind> kinds) : kinds_(std::move(kinds)) {}
  // After on_demand(), a kind may be missing because the server did not answer. This returns that error.
  Result<void> loaded() const;
  // Whether find() knows this name without the server.
  bool knows_without_asking(std::string_view name) const;

  // Finds a kind by plural, singular, short name or kind, with an optional ".group" or ".version.group".
  const ServedKind* find(std::string_view name) const;
  const ServedKind* find_kind(std::string_view api_version, std::string_view kind) const;
  // Members of a category such as "all".
  std::vector<const ServedKind*> category(std::string_view name) const;
  const std::vector<ServedKind>& kinds() const;
  // Each kind once, in its preferred version.
  std::vector<const ServedKind*> preferred_kinds() const;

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
  mutable std::vector<ServedKind> kinds_;
  mutable std::shared_ptr<client::ApiClient> not_asked_;  // the server, until kinds() has asked it
  mutable std::optional<Error> load_error_;
  std::vector<ServedKind> common_kinds_;  // only after on_demand()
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

// False for "", "." and "..": a path with such a name would address a collection.
bool is_object_name(std::string_view name);

// Finds the objects that a user names: `pods`, `pods a b`, `pod/a deploy/b` or `pods,services`. The error is
// for the user.
Result<std::vector<ObjectReference>> parse_targets(const Discovery& discovery, std::string_view ns,
                                                   const std::vector<std::string>& words);

}  // namespace coxswain::cli
