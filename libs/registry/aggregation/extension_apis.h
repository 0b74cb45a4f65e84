// The versions of API groups that other servers serve (APIService), as this api-server knows them.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/request/user_places.h"
#include "libs/registry/usage/node_reports.h"

namespace coxswain::registry {

struct ExtensionApi {
  std::string group;
  std::string version;
  json::Value spec;  // the APIService's spec; it has no `service` for usage/metrics_api.h
  // The text of resources_for_discovery(), or null if its server does not answer or the list does not fit.
  // Parsed, it would take ten times the memory.
  std::shared_ptr<const std::string> resources;
  bool has_openapi = false;                         // its server has a document at openapi_path()
  std::shared_ptr<const std::string> openapi_v2{};  // the text of its extension_part(), or null
  bool has_failed_check = false;                    // its server did not answer the latest check

  std::string openapi_path() const { return "/openapi/v3/apis/" + group + "/" + version; }
  bool operator==(const ExtensionApi&) const = default;
};

// Returns the resources of a version in the form of aggregated discovery, from an APIResourceList or an
// APIGroupDiscoveryList. Returns null if the document does not describe them, or has too many. Pure.
// Only known members of the right type are copied, because one malformed member would break discovery for all
// clients.
json::Value resources_for_discovery(const json::Value& document, const std::string& group,
                                    const std::string& version);

// Adds the extension APIs to an APIGroupList or APIGroupDiscoveryList, and sorts all groups by their
// priorities. `apis` are in the order of their priorities. Pure.
// Each member `resources` gets only the index of its API in `apis`, which write_discovery() replaces.
void add_to_discovery(const std::vector<ExtensionApi>& apis, json::Value& document);

// Returns the text of a document from add_to_discovery(), with the resources in their places. Pure.
std::string write_discovery(const std::vector<ExtensionApi>& apis, const json::Value& document);

// The files of a client certificate, the CA that has signed it, and the other CAs that the api-server
// publishes.
struct FrontProxy {
  std::string certificate_path;
  std::string key_path;
  std::string ca_pem;
  std::string client_ca_pem;
  std::string serving_ca_pem;
};

// Thread-safe.
class ExtensionApis {
 public:
  FrontProxy front_proxy;  // does not change once requests are served
  // APIServices have their own request slots, because users can hold the proxies' slots indefinitely. That
  // would make APIServices unreachable, and so block namespace deletion and autoscaling.
  UserPlaces places{1024, 256};
  NodeReports node_reports;  // used for metrics.k8s.io unless another server serves that group

  struct Snapshot {
    std::vector<ExtensionApi> apis;  // in the order of their priorities
    const ExtensionApi* find(std::string_view group, std::string_view version) const;
    bool has_group(std::string_view group) const;
  };
  // Returns null if there are no extension APIs.
  std::shared_ptr<const Snapshot> get() const;
  void publish(std::vector<ExtensionApi> apis);

  // Returns the cache of the discovery documents for this snapshot and this catalogue.
  std::shared_ptr<DocumentCache> documents(const std::shared_ptr<const Snapshot>& snapshot,
                                           const std::shared_ptr<const Catalogue>& catalogue);

 private:
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const Snapshot> snapshot_;
  std::shared_ptr<DocumentCache> documents_;
  std::weak_ptr<const Snapshot> documents_snapshot_;
  std::weak_ptr<const Catalogue> documents_catalogue_;
};

}  // namespace coxswain::registry
