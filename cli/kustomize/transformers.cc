// The fields of a kustomization that change all its objects in a fixed way.
#include <set>

#include "cli/kustomize/steps.h"

namespace coxswain::cli::kustomize {
namespace {

// Where labels or annotations go.
struct Spot {
  std::string_view kinds;  // "": all
  std::string path;
  bool create = false;
};

std::vector<Spot> template_spots(const std::string& what) {
  return {{"ReplicationController Deployment ReplicaSet DaemonSet StatefulSet Job",
           "spec/template/metadata/" + what, true},
          {"CronJob", "spec/jobTemplate/metadata/" + what, true},
          {"CronJob", "spec/jobTemplate/spec/template/metadata/" + what, true}};
}

std::vector<Spot> label_spots(bool templates, bool selectors) {
  std::vector<Spot> spots;
  if (!templates && !selectors) return spots;
  spots = template_spots("labels");
  spots.push_back({"StatefulSet", "spec/volumeClaimTemplates[]/metadata/labels", true});
  if (!selectors) return spots;
  spots.insert(spots.end(),
               {{"Service ReplicationController", "spec/selector", true},
                {"Deployment ReplicaSet DaemonSet StatefulSet", "spec/selector/matchLabels", true},
                {"Job PodDisruptionBudget", "spec/selector/matchLabels"},
                {"CronJob", "spec/jobTemplate/spec/selector/matchLabels"},
                {"NetworkPolicy", "spec/podSelector/matchLabels"},
                {"NetworkPolicy", "spec/ingress/from/podSelector/matchLabels"},
                {"NetworkPolicy", "spec/egress/to/podSelector/matchLabels"}});
  for (const char* place :
       {"topologySpreadConstraints", "affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution",
        "affinity/podAffinity/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm",
        "affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution",
        "affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm"})
    spots.push_back({"Deployment StatefulSet",
                     std::string("spec/template/spec/") + place + "/labelSelector/matchLabels"});
  return spots;
}

// Like visit_specs(), but it creates the fields of specs with `create`, and follows each path only once.
Result<void> change_fields(const Kustomization& k, Resource& resource, const json::Array& specs,
                           const std::function<Result<void>(Value& field, const std::string& path)>& change) {
  if (specs.empty()) return {};
  const Id id = resource.id();
  std::set<std::string> followed;
  Result<void> result;
  for (const Value& spec : specs) {
    const std::string path = spec.get_string("path");
    if (!names_kind(spec, id) || followed.contains(path)) continue;
    const auto may_create = [&](const std::string& name) {
      return spec.get_bool("create") && result.ok() &&
             (result = k.pay_for(Value::object({{name, nullptr}}))).ok();
    };
    visit_creating(resource.object, path, may_create, [&](Value& field) {
      followed.insert(path);
      if (result.ok()) result = change(field, path);
    });
  }
  if (result.ok()) return {};
  return make_error(result.error().code, id.text() + ": " + result.error().message);
}

// `value_for` gets the old text of each field.
Result<void> set_scalars(const Kustomization& k, Resource& resource, const json::Array& specs,
                         const std::function<Value(const std::string& old)>& value_for) {
  return change_fields(k, resource, specs, [&](Value& field, const std::string& path) -> Result<void> {
    if (!is_scalar(field)) return wrong(path + " is a list or a map: correct the path of its field spec");
    field = value_for(field.is_null() ? "" : scalar_text(field));
    return k.pay_for(field);
  });
}

// As in kustomize, a field spec for a path in `metadata` replaces the default, which is for all kinds.
bool has_path(const json::Array& specs, const std::string& path) {
  return std::ranges::any_of(specs, [&](const Value& spec) { return spec.get_string("path") == path; });
}

// Adds the pairs at the spots and at the field specs.
Result<void> add_everywhere(const Kustomization& k, const Value* pairs, const std::vector<Spot>& spots,
                            const json::Array& specs, Resources& resources) {
  if (pairs == nullptr || pairs->as_object().empty()) return {};
  Result<void> paid;
  const auto add = [&](Value& map) {
    if (paid.ok() && (paid = k.pay_for(*pairs)).ok()) add_pairs(map, pairs);
  };
  for (Resource& resource : resources) {
    const Id id = resource.id();
    // The Services of Knative, for example, have no selector.
    const bool is_foreign =
        is_one_of(id.kind, "Service StatefulSet Job CronJob PodDisruptionBudget NetworkPolicy") &&
        !id.group.empty() && !is_one_of(id.group, "apps batch policy networking.k8s.io");
    for (const Spot& spot : spots)
      if (spot.kinds.empty() || (is_one_of(id.kind, spot.kinds) && !is_foreign))
        visit(resource.object, spot.path, spot.create, add);
  }
  return paid.ok() ? add_pairs_at(k, pairs, specs, resources) : paid;
}

const json::Array& configured(const Kustomization& k, const char* list) {
  return json::list_at(k.configuration, list);
}

Result<void> extend_fields(const Kustomization& k, const std::string& list, Resources& resources) {
  const std::string text = k.fields.get_string(list);
  if (text.empty()) return {};
  const bool is_prefix = list == "namePrefix";
  json::Array specs = json::list_at(k.configuration, list);
  if (!has_path(specs, "metadata/name")) specs.push_back(Value::object({{"path", "metadata/name"}}));
  for (Resource& resource : resources) {
    const Id id = resource.id();
    if (is_one_of(id.kind, "CustomResourceDefinition APIService Namespace")) continue;
    resource.remember_id();
    COX_RETURN_IF_ERROR(set_scalars(
        k, resource, specs, [&](const std::string& old) { return is_prefix ? text + old : old + text; }));
    if (resource.id().name != id.name) (is_prefix ? resource.prefixes : resource.suffixes).push_back(text);
  }
  return {};
}

std::string changed_image(const std::string& image, const Value& change, const Regex& names) {
  const std::size_t at = std::min(image.find('@'), image.size());
  const std::size_t slash = image.rfind('/', at);
  const std::size_t colon = std::min(image.find(':', slash == std::string::npos ? 0 : slash), at);
  if (!names.search(image.substr(0, colon)) && !names.search(image.substr(0, at)) && !names.search(image))
    return image;
  const auto part = [&](const char* start, const char* key) {
    return change.get_string(key).empty() ? "" : start + change.get_string(key);
  };
  std::string version = part(":", "newTag") + part("@", "digest");
  if (version.empty() && !change.get_string("tagSuffix").empty())
    version = (colon == at ? ":" : image.substr(colon, at - colon)) + change.get_string("tagSuffix");
  const std::string name = change.get_string("newName");
  return (name.empty() ? image.substr(0, colon) : name) + (version.empty() ? image.substr(colon) : version);
}

// Containers are found at any depth, so also in custom resources.
void find_images(Value& value, std::vector<Value*>& images) {
  if (value.is_array())
    for (Value& item : value.as_array()) find_images(item, images);
  if (!value.is_object()) return;
  for (json::Member& member : value.as_object()) find_images(member.second, images);
  for (const char* path : {"containers/image", "initContainers/image", "volumes/image/reference"}) {
    visit(value, path, false, [&](Value& image) {
      if (image.is_string()) images.push_back(&image);
    });
  }
}

}  // namespace

Result<void> set_namespace(const Kustomization& k, Resources& resources) {
  const std::string ns = k.fields.get_string("namespace");
  if (ns.empty()) return {};
  // kustomize ignores these field specs, because its fixed rules cover their fields.
  json::Array specs = configured(k, "namespace");
  std::erase_if(specs, [](const Value& spec) {
    const std::string path = spec.get_string("path");
    return is_one_of(path, "metadata/namespace metadata/name") ||
           (path == "subjects/namespace" &&
            is_one_of(spec.get_string("kind"), "RoleBinding ClusterRoleBinding"));
  });
  Result<void> paid;
  const auto set = [&](Value& field) {
    if (paid.ok() && (paid = k.pay_for(ns)).ok()) field = ns;
  };
  for (Resource& resource : resources) {
    if (resource.is_from_helm) continue;
    const Id id = resource.id();
    resource.remember_id();
    if (!id.ns.empty()) visit(resource.object, "metadata/namespace", true, set);
    if (id.kind == "Namespace" && id.group.empty()) visit(resource.object, "metadata/name", true, set);
    if (id.kind == "APIService") visit(resource.object, "spec/service/namespace", true, set);
    if (id.kind == "CustomResourceDefinition")
      visit(resource.object, "spec/conversion/webhook/clientConfig/service/namespace", false, set);
    COX_RETURN_IF_ERROR(set_scalars(k, resource, specs, [&](const std::string&) { return ns; }));
    // Other subjects follow their ServiceAccount (references.cc). The one named "default" is in no file.
    Value* subjects =
        is_one_of(id.kind, "RoleBinding ClusterRoleBinding") ? resource.object.find("subjects") : nullptr;
    if (subjects == nullptr || !subjects->is_array()) continue;
    for (Value& subject : subjects->as_array())
      if (subject.get_string("name") == "default") set(subject["namespace"]);
  }
  return paid;
}

Result<void> extend_names(const Kustomization& k, Resources& resources) {
  COX_RETURN_IF_ERROR(extend_fields(k, "namePrefix", resources));
  return extend_fields(k, "nameSuffix", resources);
}

Result<void> add_pairs_at(const Kustomization& k, const Value* pairs, const json::Array& specs,
                          Resources& resources) {
  if (pairs == nullptr || pairs->as_object().empty()) return {};
  const auto add = [&](Value& map, const std::string& path) -> Result<void> {
    if (!map.is_object() && !map.is_null())
      return wrong(path + " is not a map: correct the path of its field spec");
    add_pairs(map, pairs);
    return k.pay_for(*pairs);
  };
  for (Resource& resource : resources) COX_RETURN_IF_ERROR(change_fields(k, resource, specs, add));
  return {};
}

Result<void> add_labels_and_annotations(const Kustomization& k, Resources& resources) {
  json::Array entries = json::list_at(k.fields, "labels");
  if (const Value* common = json::object_at(k.fields, "commonLabels"))
    entries.push_back(Value::object({{"pairs", *common}, {"includeSelectors", true}}));
  for (const Value& entry : entries) {
    const bool templates = entry.get_bool("includeTemplates"), selectors = entry.get_bool("includeSelectors");
    const bool is_common = &entry == &entries.back() && json::object_at(k.fields, "commonLabels") != nullptr;
    json::Array specs = json::list_at(entry, "fields");
    if (!is_common) specs.append_range(configured(k, "labels"));
    std::vector<Spot> spots = label_spots(templates, selectors);
    if (!has_path(specs, "metadata/labels")) spots.push_back({"", "metadata/labels", true});
    if (templates || selectors)
      specs.append_range(configured(k, selectors ? "commonLabels" : "templateLabels"));
    COX_RETURN_IF_ERROR(add_everywhere(k, json::object_at(entry, "pairs"), spots, specs, resources));
  }
  std::vector<Spot> spots = template_spots("annotations");
  spots.push_back({"", "metadata/annotations", true});
  return add_everywhere(k, json::object_at(k.fields, "commonAnnotations"), spots,
                        configured(k, "commonAnnotations"), resources);
}

Result<void> set_replicas(const Kustomization& k, Resources& resources) {
  json::Array specs = configured(k, "replicas");
  for (const char* kind : {"Deployment", "ReplicationController", "ReplicaSet", "StatefulSet"})
    specs.push_back(Value::object({{"kind", kind}, {"path", "spec/replicas"}, {"create", true}}));
  for (const Value& entry : json::list_at(k.fields, "replicas")) {
    const std::string name = entry.get_string("name");
    bool found = false;
    for (Resource& resource : resources) {
      if (!std::ranges::contains(resource.all_ids(), name, &Id::name)) continue;
      found |= std::ranges::any_of(specs,
                                   [id = resource.id()](const Value& spec) { return names_kind(spec, id); });
      COX_RETURN_IF_ERROR(
          set_scalars(k, resource, specs, [&](const std::string&) { return entry.get_int("count"); }));
    }
    if (!found)
      return wrong("replicas: there is no Deployment, ReplicaSet or StatefulSet \"" + name +
                   "\": check the name");
  }
  return {};
}

Result<void> set_images(const Kustomization& k, Resources& resources) {
  if (json::list_at(k.fields, "images").empty()) return {};
  std::vector<Value*> images;
  for (Resource& resource : resources) {
    if (resource.id().kind == "CustomResourceDefinition") continue;
    find_images(resource.object, images);
    visit_specs(resource, configured(k, "images"), [&](Value& image) {
      if (image.is_string()) images.push_back(&image);
    });
  }
  std::ranges::sort(images);
  images.erase(std::ranges::unique(images).begin(), images.end());
  for (const Value& change : json::list_at(k.fields, "images")) {
    COX_ASSIGN_OR_RETURN(const Regex names, Regex::compile_small("^(?:" + change.get_string("name") + ")$"));
    for (Value* image : images) {
      std::string changed = changed_image(image->as_string(), change, names);
      if (changed != image->as_string()) COX_RETURN_IF_ERROR(k.pay_for(changed));
      *image = std::move(changed);
    }
  }
  return {};
}

}  // namespace coxswain::cli::kustomize
