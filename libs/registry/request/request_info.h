// The Kubernetes URL grammar: which resource, object and action a request means.
// /api/v1/..., /apis/GROUP/VERSION/..., [namespaces/NS/]RESOURCE[/NAME[/SUBRESOURCE...]]; the old
// /watch/ prefix is understood. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/http/server.h"
#include "libs/registry/catalogue/catalogue.h"

namespace coxswain::registry {

struct RequestInfo {
  bool is_resource = false;  // under /api/VERSION or /apis/GROUP/VERSION, with a resource
  std::string verb;          // get list watch create update patch delete deletecollection
  std::string group;
  std::string version;
  std::string ns;  // empty: cluster-scoped or all namespaces
  std::string resource;
  std::string name;
  std::string subresource;  // "status"; deeper paths keep their slashes: "status/a/b"
  std::string proxy_path;   // the raw path after "proxy": "", "/", "/a%20b/c"
};

// `is_resource` is false if the path does not follow this grammar or has malformed escapes.
RequestInfo parse_request_info(const Catalogue& catalogue, const http::Request& request);

}  // namespace coxswain::registry
