#include "cli/openapi.h"

#include "libs/common/json/members.h"

namespace coxswain::cli {

const json::Value* OpenApi::schemas() const {
  const json::Value* found = document_->find_path({"components", "schemas"});
  if (found == nullptr) found = document_->find("definitions");
  return found != nullptr && found->is_object() ? found : nullptr;
}

const json::Value* OpenApi::find(const ServedKind& kind) const {
  if (schemas() == nullptr) return nullptr;
  for (const auto& [name, schema] : schemas()->as_object()) {
    for (const json::Value& one : json::list_at(schema, "x-kubernetes-group-version-kind")) {
      if (one.get_string("group") == kind.group && one.get_string("version") == kind.version &&
          one.get_string("kind") == kind.kind)
        return &schema;
    }
  }
  return nullptr;
}

bool OpenApi::takes_strategic_merge(const ServedKind& kind) const {
  client::ResourceInfo collection = kind.info();
  collection.namespaced = false;
  std::string path = collection.path("");  // /apis/apps/v1/deployments
  if (kind.namespaced) path.insert(path.size() - kind.plural.size(), "namespaces/{namespace}/");
  return document_->find_path({"paths", path + "/{name}", "patch", "requestBody", "content",
                               "application/strategic-merge-patch+json"}) != nullptr;
}

std::string OpenApi::reference(const json::Value& schema) {
  const json::Array& all_of = json::list_at(schema, "allOf");
  constexpr std::size_t kMostBytes = 512;  // a reference is read again at each use
  const json::Value* ref = (all_of.size() == 1 ? all_of.front() : schema).find("$ref");
  if (ref == nullptr || !ref->is_string() || ref->as_string().size() > kMostBytes) return "";
  return ref->as_string().substr(ref->as_string().rfind('/') + 1);
}

const json::Value& OpenApi::resolve(const json::Value& schema) const {
  const json::Value* found = schemas() == nullptr ? nullptr : schemas()->find(reference(schema));
  return found == nullptr ? schema : *found;
}

const json::Value& OpenApi::element(const json::Value& schema) const { return *layers(schema).back(); }

std::vector<const json::Value*> OpenApi::layers(const json::Value& schema) const {
  constexpr std::size_t kMostLayers = 16;
  std::vector<const json::Value*> found = {&schema};
  while (found.size() < kMostLayers) {
    const json::Value& last = *found.back();
    const json::Value* next = last.find("items");
    if (next == nullptr && last.find("properties") == nullptr) next = last.find("additionalProperties");
    if (next == nullptr || !next->is_object()) next = &resolve(last);
    if (std::ranges::contains(found, next)) break;
    found.push_back(next);
  }
  return found;
}

const api::ApiResult<json::Value>& OpenApiDocuments::get(const ServedKind& kind) {
  const std::string group = kind.group.empty() ? "api/" : "apis/" + kind.group + "/";
  const std::string path = "/openapi/v3/" + group + kind.version;
  const auto known = documents_.find(path);
  return known != documents_.end() ? known->second
                                   : documents_.emplace(path, client_.raw("GET", path)).first->second;
}

}  // namespace coxswain::cli
