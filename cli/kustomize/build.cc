#include <set>

#include "cli/kustomize/kustomize.h"
#include "cli/kustomize/steps.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli::kustomize {
namespace {

// Bases can multiply their objects, and so can patches and replacements their values.
constexpr std::size_t kMaxDepth = 50;
constexpr std::size_t kMaxFiles = 50'000;
constexpr std::size_t kMaxBytes = 128 << 20;

constexpr Result<void> (*kTransformers[])(const Kustomization&, Resources&) = {apply_strategic_merge_patches,
                                                                               apply_patches,
                                                                               set_namespace,
                                                                               extend_names,
                                                                               add_labels_and_annotations,
                                                                               apply_json_patches,
                                                                               set_replicas,
                                                                               set_images,
                                                                               apply_replacements};

bool is_in(const std::string& path, const std::string& folder) {
  return folder == "/" || (path + "/").starts_with(folder + "/");
}

bool is_remote(const std::string& path) {
  return path.contains("://") || path.starts_with("git@") || path.starts_with("github.com/");
}

Result<void> check_unique(const Resources& resources) {
  std::set<std::string> seen;
  for (const Resource& resource : resources) {
    if (const std::string id = resource.id().text(); !seen.insert(id).second)
      return wrong(id + " is there twice: remove or rename one, or make it a patch");
  }
  return {};
}

class Builder {
 public:
  explicit Builder(const Files& files) : files_(files) {}

  // A component changes the resources that are there already. Returns the fields of the kustomization.
  Result<Value> add_folder(const std::string& folder, std::optional<bool> as_component,
                           Resources& resources) {
    for (const std::string& outer : open_)
      if (is_in(outer, folder))
        return wrong("cycle: " + folder +
                     " contains a kustomization that uses it; move the base to a folder of its own");
    if (open_.size() >= kMaxDepth) return wrong("the bases are nested too deeply");
    std::vector<std::string> names;
    for (const char* name : {"kustomization.yaml", "kustomization.yml", "Kustomization"})
      if (files_.find(folder + "/" + name).ok()) names.push_back(name);
    if (names.size() != 1)
      return wrong(
          folder +
          " must have exactly one of the files kustomization.yaml, kustomization.yml and Kustomization");
    open_.push_back(folder);
    Result<Value> fields = run(folder, names[0], as_component, resources);
    open_.pop_back();
    if (fields.ok() || std::exchange(error_has_place_, true)) return fields;
    return make_error(fields.error().code, folder + "/" + names[0] + ": " + fields.error().message);
  }

  Result<Place> find(const std::string& folder, const std::string& path) const {
    auto place = files_.find(path.starts_with('/') || folder.empty() ? path : folder + "/" + path);
    if (place.ok() || !is_remote(path)) return place;
    return make_error(ErrorCode::kUnimplemented,
                      "coxctl does not download " + path + ". Download it, and name the local copy");
  }

 private:
  Result<void> pay(std::size_t bytes) {
    if ((bytes_ += bytes) <= kMaxBytes && files_read_ <= kMaxFiles) return {};
    return make_error(ErrorCode::kResourceExhausted, "the kustomization is too large: divide it");
  }

  Result<std::string> read(const std::string& folder, const std::string& path) {
    COX_ASSIGN_OR_RETURN(const Place place, find(folder, path));
    if (place.is_folder) return wrong(place.path + " is a folder, but a file is needed here");
    if (files_.restricted && !is_in(place.path, folder)) {
      return make_error(
          ErrorCode::kPermissionDenied,
          "security: " + place.path + " is not in or below " + folder +
              ". Move it there, or run `coxctl kustomize --load-restrictor LoadRestrictionsNone`");
    }
    ++files_read_;
    COX_ASSIGN_OR_RETURN(std::string text, files_.read(place.path));
    COX_RETURN_IF_ERROR(pay(text.size()));
    return text;
  }

  Result<void> add_entry(const std::string& folder, const std::string& path, bool as_component,
                         Resources& resources) {
    COX_ASSIGN_OR_RETURN(const Place place, find(folder, path));
    if (place.is_folder) {
      if (path.starts_with('/')) return wrong("the path of the folder " + path + " must be relative");
      Resources own;
      COX_RETURN_IF_ERROR(add_folder(place.path, as_component, as_component ? resources : own));
      std::move(own.begin(), own.end(), std::back_inserter(resources));
      return {};
    }
    if (as_component) return wrong("the component " + path + " must be a folder");
    COX_ASSIGN_OR_RETURN(const std::string text, read(folder, path));
    auto objects = parse_objects(text);
    if (!objects.ok()) return wrong(path + ": " + objects.error().message);
    for (Value& object : *objects) resources.push_back({.object = std::move(object)});
    return {};
  }

  Result<Value> run(const std::string& folder, const std::string& name, std::optional<bool> as_component,
                    Resources& resources) {
    Kustomization k{.read = [&](const std::string& path) { return read(folder, path); },
                    .pay_for = [&](const Value& copied) { return pay(json::write(copied).size()); }};
    COX_ASSIGN_OR_RETURN(const std::string text, k.read(name));
    COX_ASSIGN_OR_RETURN(k.fields, yaml::parse(text));
    COX_RETURN_IF_ERROR(check_fields(k.fields));
    if (as_component && *as_component != (k.fields.get_string("kind") == "Component"))
      return wrong("a folder with `kind: Component` belongs in `components`, and any other in `resources`");
    for (const char* field : {"resources", "bases"})
      for (const Value& path : json::list_at(k.fields, field))
        COX_RETURN_IF_ERROR(add_entry(folder, path.as_string(), false, resources));
    COX_RETURN_IF_ERROR(check_unique(resources));
    COX_RETURN_IF_ERROR(generate(k, resources));
    for (const Value& path : json::list_at(k.fields, "components"))
      COX_RETURN_IF_ERROR(add_entry(folder, path.as_string(), true, resources));
    for (const auto transform : kTransformers) {
      COX_RETURN_IF_ERROR(transform(k, resources));
      for (const Resource& resource : resources) COX_RETURN_IF_ERROR(check_object(resource.object));
    }
    COX_RETURN_IF_ERROR(check_unique(resources));
    return std::move(k.fields);
  }

  const Files& files_;
  std::vector<std::string> open_;  // the folders from the outermost one to the current one
  std::size_t files_read_ = 0;
  std::size_t bytes_ = 0;
  bool error_has_place_ = false;
};

// Objects that others need come first, and webhooks, which could refuse the others, come last.
std::string sort_key(const Value& object) {
  constexpr std::string_view kOrder =
      " Namespace ResourceQuota StorageClass CustomResourceDefinition ServiceAccount PodSecurityPolicy Role "
      "ClusterRole "
      "RoleBinding ClusterRoleBinding ConfigMap Secret Endpoints Service LimitRange PriorityClass "
      "PersistentVolume "
      "PersistentVolumeClaim Deployment StatefulSet CronJob PodDisruptionBudget * "
      "MutatingWebhookConfiguration "
      "ValidatingWebhookConfiguration ";
  const Id id = Id::of(object);
  const std::size_t known = kOrder.find(" " + id.kind + " ");
  const std::string ns = object.get_string_path({"metadata", "namespace"});
  const std::string group = !id.group.empty() ? id.group : id.kind == "Namespace" ? "" : "~G";
  return std::to_string(1000 + (known == std::string_view::npos ? kOrder.find('*') : known)) + group + "_" +
         id.version + "_" + id.kind + " " + (ns.empty() ? "~X" : ns) + "|" + id.name;
}

// Returns false for an object that is only an input of the kustomization.
bool finish(Value& object) {
  Value* annotations = object["metadata"].find("annotations");
  if (annotations == nullptr) return true;
  if (!annotations->is_object() || annotations->as_object().empty())
    return object["metadata"].erase("annotations");
  for (json::Member& member : annotations->as_object())
    member.second = member.second.is_null() ? "" : scalar_text(member.second);
  return annotations->get_string("config.kubernetes.io/local-config", "false") == "false";
}

}  // namespace

Result<std::vector<Value>> build(const std::string& folder, const Files& files) {
  Builder builder(files);
  COX_ASSIGN_OR_RETURN(const Place place, builder.find("", folder));
  if (!place.is_folder) return wrong(folder + " is a file: name the folder that has the kustomization.yaml");
  Resources resources;
  COX_ASSIGN_OR_RETURN(const Value fields, builder.add_folder(place.path, std::nullopt, resources));
  add_hashes(resources);
  COX_RETURN_IF_ERROR(follow_renames(resources));
  const bool keeps_order = fields.get_string_path({"sortOptions", "order"}) == "fifo";
  std::vector<std::pair<std::string, std::size_t>> order;
  for (std::size_t i = 0; i < resources.size(); ++i)
    if (finish(resources[i].object)) order.emplace_back(keeps_order ? "" : sort_key(resources[i].object), i);
  std::sort(order.begin(), order.end());
  std::vector<Value> objects;
  for (const auto& [key, i] : order) objects.push_back(std::move(resources[i].object));
  return objects;
}

}  // namespace coxswain::cli::kustomize
