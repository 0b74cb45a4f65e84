// API discovery: asks a server which kinds it serves.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/client/api_client.h"
#include "libs/client/resource.h"
#include "libs/common/json/json.h"

namespace coxswain::client {

struct ServedKind {
  std::string group;  // "" is core
  std::string version;
  std::string kind;
  std::string plural;
  std::string singular;
  std::vector<std::string> short_names;
  std::vector<std::string> categories;
  std::vector<std::string> verbs;
  bool namespaced = true;

  ResourceInfo info() const { return {group, version, kind, plural, namespaced}; }
  bool has_verb(std::string_view verb) const;
  // "deployment.apps", "pod": how messages name an object of this kind.
  std::string qualified_singular() const;
};

struct ServedKinds {
  std::vector<ServedKind> kinds;  // in all their versions; the preferred version of a group comes first
  // The group versions whose kinds the server cannot list now, because another server serves them:
  // "metrics.k8s.io/v1beta1".
  std::vector<std::string> unknown;

  // Adds the kinds of an APIGroupDiscoveryList.
  void add(const json::Value& document);
};

ApiResult<ServedKinds> discover(ApiClient& client);

// Whether a 404 is about the kind or its version, and says nothing about an object.
bool is_kind_not_served(const api::Status& status);

// The kinds whose objects can be listed, watched and deleted, each in its most preferred version. While
// `unknown` is not empty, a caller must not conclude that no objects are left.
ApiResult<ServedKinds> discover_deletable(ApiClient& client);

}  // namespace coxswain::client
