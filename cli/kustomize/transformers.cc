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

// `entry` is an element of `labels`, or has the same form.
Result<void> add_everywhere(const Kustomization& k, const Value& entry, const std::string& what,
                            std::vector<Spot> spots, Resources& resources) {
  const Value* pairs = json::object_at(entry, "pairs");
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
    for (const Value& field : json::list_at(entry, "fields")) {
      const std::string path = field.get_string("path");
      if (path.empty() || std::count(path.begin(), path.end(), '/') > 30)
        return wrong("labels.fields needs a path of 1 to 30 names");
      const auto fits = [&](const char* key, const std::string& actual) {
        return field.get_string(key).empty() || field.get_string(key) == actual;
      };
      if (fits("group", id.group) && fits("version", id.version) && fits("kind", id.kind))
        visit(resource.object, path, field.get_bool("create"), add);
    }
  }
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
    if (!prefix.empty()) resource.prefixes.push_back(prefix);
    if (!suffix.empty()) resource.suffixes.push_back(suffix);
  }
  return {};
}

Result<void> add_labels_and_annotations(const Kustomization& k, Resources& resources) {
  const auto entry_of = [&](const char* field) {
    const Value* pairs = k.fields.find(field);
    return Value::object({{"pairs", pairs == nullptr ? Value() : *pairs}, {"includeSelectors", true}});
  };
  json::Array entries = json::list_at(k.fields, "labels");
  entries.push_back(entry_of("commonLabels"));
  for (const Value& entry : entries) {
    COX_RETURN_IF_ERROR(add_everywhere(
        k, entry, "labels",
        label_spots(entry.get_bool("includeTemplates"), entry.get_bool("includeSelectors")), resources));
  }
  return add_everywhere(k, entry_of("commonAnnotations"), "annotations", template_spots("annotations"),
                        resources);
}

Result<void> set_replicas(const Kustomization& k, Resources& resources) {
  for (const Value& entry : json::list_at(k.fields, "replicas")) {
    const std::string name = entry.get_string("name");
    bool found = false;
    for (Resource& resource : resources) {
      for (const Id& id : resource.all_ids()) {
        if (id.name != name || !is_one_of(id.kind, "Deployment ReplicationController ReplicaSet StatefulSet"))
          continue;
        visit(resource.object, "spec/replicas", true, [&](Value& field) { field = entry.get_int("count"); });
        found = true;
      }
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
  for (Resource& resource : resources)
    if (resource.id().kind != "CustomResourceDefinition") find_images(resource.object, images);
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
