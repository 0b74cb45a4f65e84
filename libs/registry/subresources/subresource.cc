#include "libs/registry/subresources/subresource.h"

#include <algorithm>

namespace coxswain::registry {

#define COXSWAIN_LISTED(subresource) Subresource subresource();
#include "lists/registry_subresources.inc"
#undef COXSWAIN_LISTED

namespace {

const std::vector<Subresource>& all_subresources() {
#define COXSWAIN_LISTED(subresource) subresource(),
  static const std::vector<Subresource> all = {
#include "lists/registry_subresources.inc"
  };
#undef COXSWAIN_LISTED
  return all;
}

}  // namespace

bool is_review(const Call& call) {
  return call.subresource != nullptr && call.subresource->name.empty() && call.info.verb == "create";
}

bool is_connection_name(std::string_view name) {
  return !name.empty() && std::ranges::any_of(all_subresources(), [&](const Subresource& one) {
    return one.connects() && one.name == name;
  });
}

bool is_long_running_name(std::string_view name) {
  return !name.empty() && std::ranges::any_of(all_subresources(), [&](const Subresource& one) {
    return (one.streams || one.connects()) && one.name == name;
  });
}

const Subresource* find_subresource(std::string_view resource, std::string_view name) {
  const Subresource* shared = nullptr;
  for (const Subresource& one : all_subresources()) {
    if (one.name != name) continue;
    if (one.resource == resource) return &one;
    if (one.resource.empty()) shared = &one;
  }
  return shared;
}

Call::Handler find_handler(const Subresource& subresource, std::string_view verb) {
  if (subresource.is_proxy && verb == "options") verb = "get";  // discovery has no verb for OPTIONS
  for (const Subresource::Verb& known : subresource.verbs) {
    if (known.name == verb) return known.handler;
  }
  return nullptr;
}

api::openapi::SubresourceInfo describe_subresource(const api::schema::Resource& resource,
                                                   std::string_view name) {
  api::openapi::SubresourceInfo info{resource.kind, resource.group, resource.version, {}};
  const Subresource* subresource = find_subresource(resource.plural, name);
  if (subresource == nullptr) return info;
  if (const Subresource::Body& body = subresource->body; !body.kind.empty())
    info = {body.kind, body.group, body.version, {}};
  for (const Subresource::Verb& verb : subresource->verbs) info.verbs.push_back(verb.name);
  std::sort(info.verbs.begin(), info.verbs.end());
  info.streams = subresource->streams;
  info.connects = subresource->connects();
  info.is_proxy = subresource->is_proxy;
  info.query_kind = subresource->leaves_http ? info.kind : subresource->query_kind;
  return info;
}

}  // namespace coxswain::registry
