// The fields of a kustomization that change all its objects in a fixed way.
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

// Adds the pairs to the metadata of all objects, at the spots, and at the field specs.
Result<void> add_everywhere(const Kustomization& k, const Value* pairs, const std::string& what,
                            std::vector<Spot> spots, const json::Array& specs, Resources& resources) {
  if (pairs == nullptr || pairs->as_object().empty()) return {};
  spots.push_back({"", "metadata/" + what, true});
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

// Adds text around the fields that `configurations` lists. The name itself is changed separately.
Result<void> extend_fields(const Kustomization& k, const char* list, const std::string& prefix,
                           const std::string& suffix, Resource& resource) {
  if (prefix.empty() && suffix.empty()) return {};
  json::Array specs = configured(k, list);
  std::erase_if(specs, [](const Value& spec) { return spec.get_string("path") == "metadata/name"; });
  Result<void> paid;
  visit_specs(resource, specs, [&](Value& field) {
    if (!paid.ok() || !is_scalar(field)) return;
    field = prefix + (field.is_null() ? "" : scalar_text(field)) + suffix;
    paid = k.pay_for(field);
  });
  return paid;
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
    const Id id = resource.id();
    resource.remember_id();
    if (!id.ns.empty()) visit(resource.object, "metadata/namespace", true, set);
    if (id.kind == "Namespace" && id.group.empty()) visit(resource.object, "metadata/name", true, set);
    if (id.kind == "APIService") visit(resource.object, "spec/service/namespace", true, set);
    if (id.kind == "CustomResourceDefinition")
      visit(resource.object, "spec/conversion/webhook/clientConfig/service/namespace", false, set);
    visit_specs(resource, specs, set);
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
  const std::string prefix = k.fields.get_string("namePrefix");
  const std::string suffix = k.fields.get_string("nameSuffix");
  if (prefix.empty() && suffix.empty()) return {};
  for (Resource& resource : resources) {
    const Id id = resource.id();
    if (is_one_of(id.kind, "CustomResourceDefinition APIService Namespace")) continue;
    COX_RETURN_IF_ERROR(k.pay_for(prefix + id.name + suffix));
    resource.rename(prefix + id.name + suffix);
    COX_RETURN_IF_ERROR(extend_fields(k, "namePrefix", prefix, "", resource));
    COX_RETURN_IF_ERROR(extend_fields(k, "nameSuffix", "", suffix, resource));
    if (!prefix.empty()) resource.prefixes.push_back(prefix);
    if (!suffix.empty()) resource.suffixes.push_back(suffix);
  }
  return {};
}

Result<void> add_pairs_at(const Kustomization& k, const Value* pairs, const json::Array& specs,
                          Resources& resources) {
  if (pairs == nullptr || pairs->as_object().empty()) return {};
  Result<void> paid;
  for (Resource& resource : resources) {
    visit_specs(resource, specs, [&](Value& map) {
      if (paid.ok() && (paid = k.pay_for(*pairs)).ok()) add_pairs(map, pairs);
    });
  }
  return paid;
}

Result<void> add_labels_and_annotations(const Kustomization& k, Resources& resources) {
  for (const Value& entry : json::list_at(k.fields, "labels")) {
    const bool templates = entry.get_bool("includeTemplates"), selectors = entry.get_bool("includeSelectors");
    json::Array specs = json::list_at(entry, "fields");
    specs.append_range(configured(k, "labels"));
    if (templates || selectors)
      specs.append_range(configured(k, selectors ? "commonLabels" : "templateLabels"));
    COX_RETURN_IF_ERROR(add_everywhere(k, json::object_at(entry, "pairs"), "labels",
                                       label_spots(templates, selectors), specs, resources));
  }
  COX_RETURN_IF_ERROR(add_everywhere(k, json::object_at(k.fields, "commonLabels"), "labels",
                                     label_spots(true, true), configured(k, "commonLabels"), resources));
  return add_everywhere(k, json::object_at(k.fields, "commonAnnotations"), "annotations",
                        template_spots("annotations"), configured(k, "commonAnnotations"), resources);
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
      visit_specs(resource, specs, [&](Value& field) {
        field = entry.get_int("count");
        found = true;
      });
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
  json::Array specs = configured(k, "images");
  for (Value& spec : specs) spec.erase("create");  // a new field would move those that were found
  for (Resource& resource : resources) {
    if (resource.id().kind == "CustomResourceDefinition") continue;
    find_images(resource.object, images);
    visit_specs(resource, specs, [&](Value& image) {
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
