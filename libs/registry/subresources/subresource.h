// A subresource: a URL of an object with its own verbs, such as pods/NAME/log. Each subresource is one file
// RESOURCE/NAME.cc that defines `Subresource RESOURCE_NAME()`; RESOURCE is `any` for those that several
// resources have. The build lists the files. All that the request chain, discovery and OpenAPI know of a
// subresource is in the value that this function returns. Which resources have it is written in
// api/openapi.yaml.
#pragma once

#include <string_view>
#include <vector>

#include "libs/api/openapi/discovery.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct Subresource {
  struct Verb {
    std::string_view name;
    Call::Handler handler;
  };
  struct Body {
    std::string_view group;  // "" is core
    std::string_view version;
    std::string_view kind;
  };
  std::string_view resource;  // empty for a subresource that several resources share
  std::string_view name;      // "": a virtual resource such as TokenReview, which is never stored
  std::vector<Verb> verbs;
  // The kind of the request and response bodies. If it is empty, they have the resource's kind.
  Body body;
  // The answer is a stream of bytes. It has no other form, and browsers can also get it over a WebSocket.
  bool streams = false;
  // The connection is upgraded from HTTP to another protocol. Such a request needs the permission to
  // `create`, even if it is a GET.
  bool leaves_http = false;
  // The request is passed on to another server, with any method. Its query and its body belong to that
  // server.
  bool is_proxy = false;
  // The answer is about the request itself, so it does not wait for fresh data.
  bool needs_no_data = false;
  // The kind whose fields OpenAPI lists as the query parameters. If `leaves_http` is set, that is
  // the kind of `body`.
  std::string_view query_kind;
  // The fields, including their children, that a server-side apply to this subresource can own
  // (libs/api/apply/field_set.h). Empty means all fields.
  std::string_view writes;
  // Converts the stored object for the response; null: the object itself.
  json::Value (*present)(const api::schema::Resource& resource, const json::Value& served) = nullptr;
  // The inverse of `present`: copies a webhook's changes into `object`.
  void (*take_over)(const api::schema::Resource& resource, const json::Value& presented,
                    json::Value& object) = nullptr;
  // The columns of the Table for the result of `present`.
  std::span<const api::schema::PrinterColumn> columns{};
  // Sets the defaults of a `create` body, so that admission sees the values that take effect.
  void (*default_body)(json::Value& body) = nullptr;

  bool connects() const { return leaves_http || is_proxy; }
};

// Returns null if there is no such subresource.
const Subresource* find_subresource(std::string_view resource, std::string_view name);

// Whether the call creates a review, such as a TokenReview. Reviews are never stored, so a subresource
// without a name handles them.
bool is_review(const Call& call);

// As in Kubernetes, these decide by the name alone. So they also apply to refused requests, and to the
// subresources of APIServices.
bool is_connection_name(std::string_view name);
bool is_long_running_name(std::string_view name);  // a connection or a stream

// Returns null if the subresource does not have this verb.
Call::Handler find_handler(const Subresource& subresource, std::string_view verb);

// Describes a subresource for discovery and OpenAPI.
api::openapi::SubresourceInfo describe_subresource(const api::schema::Resource& resource,
                                                   std::string_view name);

}  // namespace coxswain::registry
