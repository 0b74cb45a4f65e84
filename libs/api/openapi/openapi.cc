#include "libs/api/openapi/openapi.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <span>

#include "libs/api/openapi/discovery.h"
#include "libs/api/openapi/extension_part.h"
#include "libs/api/openapi/gnostic.h"
#include "libs/api/openapi/schemas.h"
#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"

namespace coxswain::api::openapi {
namespace {

using schema::Resource;
using Resources = std::vector<const Resource*>;

constexpr std::string_view kMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.";

bool has_verb(const Resource& resource, std::string_view verb) {
  return std::ranges::contains(resource.verbs, verb);
}

// The type of a kind in the group and version of a subresource. Such kinds have no resource of their own.
const schema::Type& type_of(const SubresourceInfo& info, std::string_view kind) {
  const std::string_view package = info.group.empty() ? "core" : info.group.substr(0, info.group.find('.'));
  const schema::Type* type = schema::find_type("io.k8s.api." + std::string(package) + "." +
                                               std::string(info.version) + "." + std::string(kind));
  COX_CHECK(type != nullptr);
  return *type;
}

struct Operation {
  const char* method;  // "get"
  const char* action;  // x-kubernetes-action
  const char* verb;    // the verb that the resource must support
  bool collection;
  const char* name;  // the first word of the operationId
};

constexpr Operation kOperations[] = {{"get", "list", "list", true, "list"},
                                     {"post", "post", "create", true, "create"},
                                     {"delete", "deletecollection", "deletecollection", true, "delete"},
                                     {"get", "get", "get", false, "read"},
                                     {"put", "put", "update", false, "replace"},
                                     {"patch", "patch", "patch", false, "patch"},
                                     {"delete", "delete", "delete", false, "delete"}};
// The operations of the deprecated paths below /watch/.
constexpr Operation kWatches[] = {{"get", "watchlist", "watch", true, "watch"},
                                  {"get", "watch", "watch", false, "watch"}};

// "cert-manager.io" becomes "CertManagerIo".
std::string camel_case(std::string_view text) {
  std::string out;
  bool starts_word = true;
  for (const unsigned char c : text) {
    if (std::isalnum(c) != 0) out += static_cast<char>(starts_word ? std::toupper(c) : c);
    starts_word = std::isalnum(c) == 0;
  }
  return out;
}

// "rbac.authorization.k8s.io" becomes "RbacAuthorization".
std::string group_in_names(std::string_view group) {
  constexpr std::string_view kOwnDomain = ".k8s.io";
  if (group.ends_with(kOwnDomain)) group.remove_suffix(kOwnDomain.size());
  return camel_case(group.empty() ? "core" : group);
}

std::string tag_of(std::string_view group) {
  const std::string name = group_in_names(group);
  return to_lower(name.substr(0, 1)) + name.substr(1);
}

// Returns an operation with only its tag and its operationId, such as "apps_v1" and
// "readAppsV1NamespacedDeploymentScale". Client generators name their classes and methods after them.
json::Value named_operation(const Operation& how, const Resource& resource, std::string_view path,
                            bool connects = false) {
  constexpr std::string_view kName = "/{name}/";
  const std::string group = group_in_names(resource.group);
  const bool in_namespace = path.contains("{namespace}");
  std::string id = (connects ? "connect" : how.name) + group + camel_case(resource.version);
  if (connects) id += camel_case(how.method);
  if (std::string_view(how.verb) == "deletecollection") id += "Collection";
  id.append(in_namespace ? "Namespaced" : "").append(resource.kind);
  if (std::string_view(how.action) == "watchlist") id += "List";
  if (const std::size_t at = path.find(kName); at != path.npos) {
    const std::string_view subresource = path.substr(at + kName.size());
    id += camel_case(subresource.substr(0, subresource.find('/')));
  }
  if (path.ends_with("{path}")) id += "WithPath";
  if (resource.namespaced && !in_namespace) id += "ForAllNamespaces";
  const std::string tag = tag_of(resource.group) + "_" + std::string(resource.version);
  return json::Value::object({{"tags", json::Value::array({tag})}, {"operationId", std::move(id)}});
}

class DocumentWriter {
 public:
  DocumentWriter(Dialect dialect, const CustomSchemas& custom, DescribeSubresource describe)
      : dialect_(dialect), custom_(custom), describe_(describe) {}

  void add(const Resource& resource) {
    const std::string base =
        resource.group.empty() ? "/api/v1"
                               : "/apis/" + std::string(resource.group) + "/" + std::string(resource.version);
    const std::string scope = resource.namespaced ? "/namespaces/{namespace}" : "";
    const std::string plural = "/" + std::string(resource.plural), collection = base + scope + plural;
    const auto add_paths = [&](const std::string& root, std::span<const Operation> operations) {
      add_path(root + scope + plural, resource, operations, true);
      add_path(root + scope + plural + "/{name}", resource, operations, false);
      // Only the first operation, which reads the collection, works across namespaces.
      if (resource.namespaced) add_path(root + plural, resource, operations.first(1), true);
    };
    add_paths(base, kOperations);
    if (!custom_.has(resource)) add_paths(base + "/watch", kWatches);
    if (describe_ != nullptr) {
      for (const std::string_view name : resource.subresources)
        add_subresource(collection + "/{name}/" + std::string(name), resource, describe_(resource, name));
    }
    roots_.push_back(custom_.has(resource) ? resource.type->find("metadata")->type : resource.type);
    resources_.push_back(&resource);
  }

  // Clients that build their methods from the v2 document ask for the version with this path.
  void add_version() {
    json::Value& get = paths_["/version/"].set(
        "get",
        json::Value::object({{"tags", json::Value::array({"version"})}, {"operationId", "getCodeVersion"}}));
    get["responses"].set("200", json::Value::object({{"description", "OK"},
                                                     {"schema", json::Value::object({{"type", "object"}})}}));
  }

  json::Value paths() { return std::move(paths_); }

  json::Value schemas() {
    for (const char* name :
         {"DeleteOptions", "Status", "ListMeta", "APIResourceList", "APIGroup", "WatchEvent"}) {
      roots_.push_back(schema::find_type(std::string(kMeta) + name));
    }
    roots_.push_back(schema::find_type("io.k8s.api.autoscaling.v1.Scale"));
    json::Value out = json::Value::object();
    std::vector<const schema::Type*> types;
    for (const schema::Type* type : reachable(roots_)) types.push_back(type);
    std::sort(types.begin(), types.end(), [](const auto* a, const auto* b) { return a->name < b->name; });
    for (const schema::Type* type : types)
      out.as_object().append(std::string(type->name), schema_of(*type, dialect_));
    for (const Resource* resource : resources_) {
      if (custom_.has(*resource)) {
        if (dialect_ == Dialect::kV3) out.set(resource->type->name, custom_.schema(*resource, dialect_));
        out.set(list_type_name(*resource), list_schema_of(*resource, dialect_));
        continue;
      }
      out.find(resource->type->name)
          ->set("x-kubernetes-group-version-kind",
                json::Value::array({group_version_kind(resource->group, resource->version, resource->kind)}));
      if (has_verb(*resource, "list"))
        out.set(list_type_name(*resource), list_schema_of(*resource, dialect_));
    }
    for (const auto& [name, kind] : subresource_kinds_)
      out.find(name)->set("x-kubernetes-group-version-kind", json::Value::array({kind}));
    for (const char* kind : {"Status", "APIResourceList", "APIGroup"}) {
      out.find(std::string(kMeta) + kind)
          ->set("x-kubernetes-group-version-kind", json::Value::array({group_version_kind("", "v1", kind)}));
    }
    add_scalars(out);
    return out;
  }

 private:
  // Types that JSON shows as plain values.
  void add_scalars(json::Value& out) const {
    const auto text = [](const char* format) {
      json::Value schema = json::Value::object({{"type", "string"}});
      if (format != nullptr) schema.set("format", format);
      return schema;
    };
    out.set(std::string(kMeta) + "Time", text("date-time"));
    out.set(std::string(kMeta) + "MicroTime", text("date-time"));
    json::Value either = json::Value::object();
    either.set("oneOf", json::Value::array({text(nullptr), json::Value::object({{"type", "number"}})}));
    out.set("io.k8s.apimachinery.pkg.api.resource.Quantity",
            dialect_ == Dialect::kV3 ? either : text(nullptr));
    json::Value port = dialect_ == Dialect::kV3 ? json::Value::object() : text("int-or-string");
    if (dialect_ == Dialect::kV3) {
      port.set("format", "int-or-string");
      port.set("oneOf", json::Value::array({json::Value::object({{"type", "integer"}}), text(nullptr)}));
    }
    out.set("io.k8s.apimachinery.pkg.util.intstr.IntOrString", std::move(port));
  }

  json::Value parameter(std::string_view name, const char* where, const char* type) const {
    json::Value out = json::Value::object({{"name", name}, {"in", where}});
    if (std::string_view(where) == "path") out.set("required", true);
    if (dialect_ == Dialect::kV3) {
      out.set("schema", json::Value::object({{"type", type}, {"uniqueItems", true}}));
    } else {
      out.set("type", type);
      out.set("uniqueItems", true);
    }
    return out;
  }

  json::Value parameters(const Operation& operation) const {
    json::Value out = json::Value::array();
    const std::string_view verb = operation.verb;
    if (verb == "create" || verb == "update" || verb == "patch") {
      for (const char* name : {"dryRun", "fieldManager", "fieldValidation"})
        out.push_back(parameter(name, "query", "string"));
      if (verb == "patch") out.push_back(parameter("force", "query", "boolean"));
    }
    if (verb == "delete" || verb == "deletecollection") {
      out.push_back(parameter("dryRun", "query", "string"));
      out.push_back(parameter("gracePeriodSeconds", "query", "integer"));
      out.push_back(parameter("propagationPolicy", "query", "string"));
    }
    if (verb == "list" || verb == "watch" || verb == "deletecollection") {
      for (const char* name :
           {"continue", "fieldSelector", "labelSelector", "resourceVersion", "resourceVersionMatch"}) {
        out.push_back(parameter(name, "query", "string"));
      }
      for (const char* name : {"limit", "timeoutSeconds"}) out.push_back(parameter(name, "query", "integer"));
      for (const char* name : {"allowWatchBookmarks", "sendInitialEvents", "watch"})
        out.push_back(parameter(name, "query", "boolean"));
    }
    return out;
  }

  json::Value content(const char* media_type, std::string_view type_name) const {
    json::Value media = json::Value::object();
    media[media_type].set("schema", reference_to(type_name, dialect_));
    return media;
  }

  void add_body(const Operation& operation, const Resource& resource, const schema::Type& body_type,
                json::Value& out) const {
    const std::string_view verb = operation.verb;
    const bool deletes = verb.starts_with("delete");
    if (!deletes && verb != "create" && verb != "update" && verb != "patch") return;
    const std::string body_name =
        deletes ? std::string(kMeta) + "DeleteOptions" : std::string(body_type.name);
    static constexpr const char* kPatches[] = {"application/json-patch+json", "application/merge-patch+json",
                                               "application/strategic-merge-patch+json",
                                               "application/apply-patch+yaml"};
    const auto takes = [&](std::string_view type) {
      return !custom_.has(resource) || type != "application/strategic-merge-patch+json";
    };
    if (dialect_ == Dialect::kV2) {
      json::Value body = json::Value::object({{"name", "body"}, {"in", "body"}, {"required", !deletes}});
      body.set("schema", verb == "patch" ? json::Value::object({{"type", "object"}})
                                         : reference_to(body_name, dialect_));
      out["parameters"].push_back(std::move(body));
      json::Value consumes = json::Value::array();
      if (verb == "patch") {
        for (const char* type : kPatches) {
          if (takes(type)) consumes.push_back(type);
        }
      } else {
        consumes.push_back("*/*");
      }
      out.set("consumes", std::move(consumes));
      return;
    }
    json::Value media = json::Value::object();
    if (verb == "patch") {
      for (const char* type : kPatches) {
        if (takes(type)) media[type].set("schema", json::Value::object({{"type", "object"}}));
      }
    } else {
      media = content("*/*", body_name);
    }
    out["requestBody"] = json::Value::object({{"required", !deletes}});
    out["requestBody"].set("content", std::move(media));
  }

  json::Value operation(const Operation& how, const Resource& resource, const schema::Type& type,
                        const std::string& path) const {
    json::Value out = named_operation(how, resource, path);
    if (json::Value list = parameters(how); !list.as_array().empty()) out.set("parameters", std::move(list));
    add_body(how, resource, type, out);
    const std::string_view verb = how.verb;
    const std::string answer = verb == "list"    ? list_type_name(resource)
                               : verb == "watch" ? std::string(kMeta) + "WatchEvent"
                               : verb == "delete" || verb == "deletecollection"
                                   ? std::string(kMeta) + "Status"
                                   : std::string(type.name);
    json::Value ok = json::Value::object({{"description", "OK"}});
    if (dialect_ == Dialect::kV3)
      ok.set("content", content("application/json", answer));
    else
      ok.set("schema", reference_to(answer, dialect_));
    out["responses"].set("200", ok);
    if (verb == "create" || verb == "update" || verb == "patch")
      out["responses"].set("201", std::move(ok)).set("description", "Created");
    out.set("x-kubernetes-action", how.action);
    return out;
  }

  // An operation that answers with bytes instead of an API object, such as that of pods/log or pods/exec.
  json::Value stream_operation(const Operation& how, const Resource& resource, const SubresourceInfo& info,
                               const std::string& path) const {
    json::Value out = named_operation(how, resource, path, info.connects);
    json::Value ok = json::Value::object({{"description", "OK"}});
    (dialect_ == Dialect::kV3 ? ok["content"]["*/*"] : ok)
        .set("schema", json::Value::object({{"type", "string"}}));
    out["responses"].set("200", std::move(ok));
    out.set("x-kubernetes-action", info.connects ? "connect" : how.action);
    return out;
  }

  json::Value query_parameters(const schema::Type& options) const {
    json::Value out = json::Value::array();
    for (const schema::Field& field : options.fields) {
      if (field.name == "apiVersion" || field.name == "kind") continue;
      const bool is_integer = field.kind == schema::Kind::kInt32 || field.kind == schema::Kind::kInt64;
      const char* type = field.kind == schema::Kind::kBool ? "boolean" : is_integer ? "integer" : "string";
      out.push_back(parameter(field.name, "query", type));
    }
    return out;
  }

  void add_subresource(const std::string& path, const Resource& resource, const SubresourceInfo& info) {
    const json::Value kind = group_version_kind(info.group, info.version, info.kind);
    const bool has_objects = !info.streams && !info.connects;
    const schema::Type* type = resource.type;
    if (has_objects && (info.kind != resource.kind || info.group != resource.group)) {
      type = &type_of(info, info.kind);
      if (subresource_kinds_.emplace(type->name, kind).second) roots_.push_back(type);
    }
    const auto add_at = [&](const std::string& at) {
      json::Value item = json::Value::object();
      for (const Operation& how : kOperations) {
        if (std::ranges::count(info.verbs, std::string_view(how.verb)) == 0) continue;
        item.set(how.method, has_objects ? operation(how, resource, *type, at)
                                         : stream_operation(how, resource, info, at))
            .set("x-kubernetes-group-version-kind", kind);
      }
      if (!info.query_kind.empty()) item.set("parameters", query_parameters(type_of(info, info.query_kind)));
      set_path(at, std::move(item));
    };
    add_at(path);
    if (info.is_proxy) add_at(path + "/{path}");
  }

  void add_path(const std::string& path, const Resource& resource, std::span<const Operation> operations,
                bool collection) {
    json::Value item = json::Value::object();
    for (const Operation& how : operations) {
      if (how.collection != collection || !has_verb(resource, how.verb)) continue;
      item.set(how.method, operation(how, resource, *resource.type, path))
          .set("x-kubernetes-group-version-kind",
               group_version_kind(resource.group, resource.version, resource.kind));
    }
    set_path(path, std::move(item));
  }

  // Publishes the operations in `item`, with a parameter for each variable of the path.
  void set_path(const std::string& path, json::Value item) {
    if (item.as_object().empty()) return;
    for (const std::string_view variable : {"{namespace}", "{name}", "{path}"}) {
      if (path.contains(variable))
        item["parameters"].push_back(parameter(variable.substr(1, variable.size() - 2), "path", "string"));
    }
    paths_.set(path, std::move(item));
  }

  Dialect dialect_;
  const CustomSchemas custom_;
  const DescribeSubresource describe_;
  std::map<std::string_view, json::Value>
      subresource_kinds_;  // group, version and kind, by the name of the type
  json::Value paths_ = json::Value::object();
  std::vector<const schema::Type*> roots_;
  Resources resources_;
};

// The fingerprint of all custom kinds in the group and version of `one`. It is much cheaper to compute than
// their OpenAPI document.
std::string fingerprint_of(const Resources& resources, const Resource& one, const CustomSchemas& custom) {
  std::string text(kVersion);
  for (const Resource* resource : resources) {
    if (resource->group == one.group && resource->version == one.version)
      text += custom.fingerprint(*resource);
  }
  return text;
}

json::Value info() { return json::Value::object({{"title", "Kubernetes"}, {"version", kKubernetesVersion}}); }

// A path that has a document of its own, although it has no resources.
struct PlainPath {
  std::string path, tag, operation;
  std::string_view kind{};  // the kind of the answer, if it is one of discovery
  const char* media_type = "application/json";
};

// As in Kubernetes, the groups of custom kinds are left out.
std::vector<PlainPath> plain_paths(const Resources& resources, const CustomSchemas& custom) {
  std::vector<PlainPath> out = {
      {"version", "version", "getCodeVersion"},
      {"api", "core", "getCoreAPIVersions", "APIVersions"},
      {"apis", "apis", "getAPIVersions", "APIGroupList"},
      {".well-known/openid-configuration", "WellKnown", "getServiceAccountIssuerOpenIDConfiguration"},
      {"openid/v1/jwks", "openid", "getServiceAccountIssuerOpenIDKeyset", "", "application/jwk-set+json"}};
  for (const Resource* resource : resources) {
    if (resource->group.empty() || custom.has(*resource)) continue;
    std::string path = "apis/" + std::string(resource->group);
    if (std::ranges::count(out, path, &PlainPath::path) != 0) continue;
    out.push_back({std::move(path), tag_of(resource->group),
                   "get" + group_in_names(resource->group) + "APIGroup", "APIGroup"});
  }
  return out;
}

// Adds the schema of /version to `schemas`, and returns a reference to it.
json::Value add_version_schema(json::Value& schemas) {
  constexpr std::string_view kName = "io.k8s.apimachinery.pkg.version.Info";
  json::Value& schema = schemas.set(kName, json::Value::object({{"type", "object"}}));
  for (const std::string_view field :
       {"major", "minor", "emulationMajor", "emulationMinor", "gitVersion", "gitCommit", "gitTreeState",
        "buildDate", "goVersion", "compiler", "platform"}) {
    schema["properties"][field].set("type", "string");
    if (!field.starts_with("emulation")) schema["required"].push_back(field);
  }
  return reference_to(kName, Dialect::kV3);
}

json::Value add_discovery_schema(std::string_view kind, json::Value& schemas) {
  const std::string name = std::string(kMeta).append(kind);
  for (const schema::Type* type : reachable({schema::find_type(name)}))
    schemas.set(type->name, schema_of(*type, Dialect::kV3));
  schemas[name].set("x-kubernetes-group-version-kind",
                    json::Value::array({group_version_kind("", "v1", kind)}));
  return reference_to(name, Dialect::kV3);
}

json::Value plain_document(const PlainPath& plain) {
  json::Value schemas = json::Value::object();
  json::Value ok = json::Value::object({{"description", "OK"}});
  ok["content"][plain.media_type].set("schema",
                                      !plain.kind.empty()       ? add_discovery_schema(plain.kind, schemas)
                                      : plain.path == "version" ? add_version_schema(schemas)
                                                                : json::Value::object({{"type", "string"}}));
  json::Value get =
      json::Value::object({{"tags", json::Value::array({plain.tag})}, {"operationId", plain.operation}});
  get["responses"].set("200", std::move(ok));
  json::Value out = json::Value::object({{"openapi", "3.0.0"}, {"info", info()}});
  out["paths"]["/" + plain.path + "/"].set("get", std::move(get));
  out["components"].set("schemas", std::move(schemas));
  return out;
}

}  // namespace

std::string group_version_path(std::string_view group, std::string_view version) {
  return group.empty() ? "api/" + std::string(version)
                       : "apis/" + std::string(group) + "/" + std::string(version);
}

json::Value openapi_v3(const Resources& resources, std::string_view group, std::string_view version,
                       const CustomSchemas& custom, DescribeSubresource describe) {
  DocumentWriter writer(Dialect::kV3, custom, describe);
  bool any = false;
  for (const Resource* resource : resources) {
    if (resource->group != group || resource->version != version) continue;
    writer.add(*resource);
    any = true;
  }
  if (!any) return {};
  json::Value out = json::Value::object({{"openapi", "3.0.0"}});
  out.set("info", info());
  out.set("paths", writer.paths());
  out["components"].set("schemas", writer.schemas());
  return out;
}

json::Value openapi_v3_plain(const Resources& resources, std::string_view path, const CustomSchemas& custom) {
  for (const PlainPath& plain : plain_paths(resources, custom)) {
    if (plain.path == path) return plain_document(plain);
  }
  return {};
}

json::Value openapi_v3_root(const Resources& resources, const CustomSchemas& custom,
                            DescribeSubresource describe) {
  json::Value paths = json::Value::object();
  const auto link = [&paths](const std::string& path, std::string_view content) {
    const std::uint64_t hash = fnv1a_64(content);
    paths[path].set("serverRelativeURL",
                    "/openapi/v3/" + path +
                        "?hash=" + hex_encode(std::string_view(reinterpret_cast<const char*>(&hash), 8)));
  };
  for (const Resource* resource : resources) {
    const std::string path = group_version_path(resource->group, resource->version);
    if (paths.find(path) != nullptr) continue;
    link(path, custom.has(*resource)
                   ? fingerprint_of(resources, *resource, custom)
                   : json::write(openapi_v3(resources, resource->group, resource->version, {}, describe)));
  }
  for (const PlainPath& plain : plain_paths(resources, custom))
    link(plain.path, json::write(plain_document(plain)));
  json::Value out = json::Value::object();
  out.set("paths", std::move(paths));
  return out;
}

json::Value openapi_v2(const Resources& resources, const CustomSchemas& custom,
                       DescribeSubresource describe) {
  DocumentWriter writer(Dialect::kV2, custom, describe);
  for (const Resource* resource : resources) writer.add(*resource);
  writer.add_version();
  json::Value out = json::Value::object({{"swagger", "2.0"}});
  out.set("info", info());
  out.set("paths", writer.paths());
  out.set("definitions", writer.schemas());
  return out;
}

// `definitions` is the last member of the JSON document. In protobuf, repeated occurrences of a field are
// merged.
std::string write_openapi_v2(const Resources& resources, const CustomSchemas& custom,
                             const std::vector<std::string_view>& extension_parts, bool protobuf,
                             DescribeSubresource describe) {
  json::Value document = openapi_v2(resources, custom, describe);
  TextSet own_names;
  for (const json::Member& definition : document["definitions"].as_object())
    own_names.insert(definition.first);
  // A custom kind can have the name of a built-in definition. Then only the built-in one is published.
  Resources custom_kinds;
  for (const Resource* resource : resources) {
    if (own_names.emplace(resource->type->name).second && custom.has(*resource))
      custom_kinds.push_back(resource);
  }
  for (const std::string_view text : extension_parts) {
    if (Result<json::Value> part = json::parse(text); part.ok())
      merge_extension_part(*std::move(part), own_names, document);
  }
  std::string out = protobuf ? openapi_v2_protobuf(document) : json::write(document);
  document = nullptr;
  if (!protobuf) out.resize(out.size() - 2);
  for (const Resource* resource : custom_kinds) {
    json::Value part;
    const json::Value& made =
        part["definitions"].set(resource->type->name, custom.schema(*resource, Dialect::kV2));
    if (protobuf) {
      out += openapi_v2_protobuf(part);
    } else {
      out.append(",").append(json::write(resource->type->name)).append(":");
      json::write_to(made, out);
    }
  }
  if (!protobuf) out += "}}\n";
  return out;
}

}  // namespace coxswain::api::openapi
