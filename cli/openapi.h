// Reads the schemas of the server's kinds from the OpenAPI v3 documents of their API groups, or from the v2
// document.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/discovery.h"

namespace coxswain::cli {

// A view of one OpenAPI document. The document must outlive the view and the values that it returns.
class OpenApi {
 public:
  explicit OpenApi(const json::Value& document) : document_(&document) {}

  // The schema of a kind; null: the document does not describe it.
  const json::Value* find(const ServedKind& kind) const;
  // Whether objects of this kind can be changed with a strategic merge patch.
  bool takes_strategic_merge(const ServedKind& kind) const;

  // The name of the schema that `schema` refers to, "" if it refers to none.
  static std::string reference(const json::Value& schema);
  // The schema that `schema` refers to, or `schema` itself.
  const json::Value& resolve(const json::Value& schema) const;
  // Returns the schema of the values of a list or map. Any other schema is only resolved.
  const json::Value& element(const json::Value& schema) const;
  // Follows references, lists and maps: returns `schema` itself, and each schema on the way to its element.
  std::vector<const json::Value*> layers(const json::Value& schema) const;

 private:
  const json::Value* schemas() const;  // by name; may be null

  const json::Value* document_;
};

// The documents that a command has asked for. Each is requested once.
class OpenApiDocuments {
 public:
  explicit OpenApiDocuments(client::ApiClient& client) : client_(client) {}
  // Returns the document that describes this kind. Fails if the server does not answer, or with 404 if it has
  // no such document.
  const api::ApiResult<json::Value>& get(const ServedKind& kind);

 private:
  client::ApiClient& client_;
  std::map<std::string, api::ApiResult<json::Value>> documents_;  // by path
};

}  // namespace coxswain::cli
