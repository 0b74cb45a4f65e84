// Discovery documents, made from the served resources of the catalogue. Pure; the caller caches them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api::openapi {

// The built-in resources that are served.
std::vector<const schema::Resource*> served_resources();

// Whether `a` comes before `b` among the versions of a group: v10, v2, v1, v2beta1, v1alpha1, then other
// names.
bool is_preferred(std::string_view a, std::string_view b);

// How a subresource presents itself: its kind, group and version, and verbs.
struct SubresourceInfo {
  std::string_view kind;
  std::string_view group;
  std::string_view version;
  std::vector<std::string_view> verbs;
  bool streams = false;           // the answer is a stream of bytes
  bool connects = false;          // neither the request nor the answer is an API object
  bool is_proxy = false;          // any path may follow the name of the subresource
  std::string_view query_kind{};  // the kind whose fields are the query parameters; empty: none
};
// Describes a subresource of a resource. libs/registry/subresources implements this function.
using DescribeSubresource = SubresourceInfo (*)(const schema::Resource& resource, std::string_view name);

// Legacy: /api, /apis, /apis/GROUP, /api/v1 and /apis/GROUP/VERSION. Null when there is no such group.
json::Value api_versions(std::string_view server_address);  // APIVersions
json::Value api_group_list(const std::vector<const schema::Resource*>& resources);
json::Value api_group(const std::vector<const schema::Resource*>& resources, std::string_view group);
json::Value api_resource_list(const std::vector<const schema::Resource*>& resources, std::string_view group,
                              std::string_view version, DescribeSubresource describe);

// Aggregated (KEP-3352): apidiscovery.k8s.io/v2 APIGroupDiscoveryList, for /api (core) or /apis.
json::Value aggregated_discovery(const std::vector<const schema::Resource*>& resources, bool core,
                                 DescribeSubresource describe);

}  // namespace coxswain::api::openapi
