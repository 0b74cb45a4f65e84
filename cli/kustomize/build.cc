#include <map>
#include <set>

#include "cli/download.h"
#include "cli/kustomize/kustomize.h"
#include "cli/kustomize/steps.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/json/memory_use.h"

namespace coxswain::cli::kustomize {
namespace {

// Bases can multiply their objects, and so can patches and replacements their values.
constexpr std::size_t kMaxDepth = 50;
constexpr std::size_t kMaxFiles = 50'000;
constexpr std::size_t kMaxClones = 100;
constexpr std::size_t kMaxConfigured = 2'000;  // entries in one list of `configurations`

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

Result<void> check_objects(const Resources& resources) {
  for (const Resource& resource : resources) COX_RETURN_IF_ERROR(check_object(resource.object));
  return {};
}

Result<void> check_unique(const Resources& resources) {
  std::set<std::string> seen;
  for (const Resource& resource : resources) {
    if (const std::string id = resource.id().text(); !seen.insert(id).second)
      return wrong(id + " is there twice: remove or rename one, or make it a patch");
  }
  return {};
}

// What a kustomization passes to the one that uses it.
struct Bundle {
  Resources resources;
  Value configuration;
  json::Array variables;
};

Result<void> merge_configuration(Value& all, const Value& more) {
  if (!more.is_object()) return {};
  for (const json::Member& list : more.as_object()) {
    for (const Value& entry : json::list_at(more, list.first)) {
      if (std::ranges::contains(json::list_at(all, list.first), entry)) continue;
      all[list.first].push_back(entry);
      if (json::list_at(all, list.first).size() > kMaxConfigured)
        return wrong("`configurations` has too many entries for " + list.first + ": remove some");
    }
  }
  return {};
}

Result<void> read_configurations(const Kustomization& k, Value& all) {
  for (const Value& path : json::list_at(k.fields, "configurations")) {
    COX_ASSIGN_OR_RETURN(const std::string text, k.read(path.as_string()));
    COX_ASSIGN_OR_RETURN(Value configuration, yaml::parse(text));
    COX_RETURN_IF_ERROR(k.pay_for(configuration));
    if (const auto checked = check_form(configuration, "configuration"); !checked.ok())
      return wrong(without_password(path.as_string()) + ": " + checked.error().message);
    COX_RETURN_IF_ERROR(merge_configuration(all, configuration));
  }
  return {};
}

class Builder {
 public:
  explicit Builder(const Files& files) : files_(files) {}

  // Returns the kustomization itself, for the last steps. It can read no more files.
  Result<Kustomization> add_top(const std::string& path, Bundle& bundle) {
    const auto place = find("", path);
    if (!place.ok() && !is_remote(path)) return place.error();
    if (place.ok() && !place->is_folder)
      return wrong(path + " is a file: name the folder that has the kustomization.yaml");
    COX_ASSIGN_OR_RETURN(Value fields, place.ok() ? add_folder(place->path, std::nullopt, bundle)
                                                  : add_remote_folder(path, std::nullopt, bundle));
    return Kustomization{
        .fields = std::move(fields), .configuration = bundle.configuration, .pay_for = payer()};
  }

 private:
  struct Clone {
    std::string root;
    bool is_local = true;                // it has a URL with file://
    std::int64_t timeout_s = INT64_MAX;  // the repositories that it uses get no more time
  };

  // A component changes the resources that are there already. Returns the fields of the kustomization.
  Result<Value> add_folder(const std::string& folder, std::optional<bool> as_component, Bundle& bundle) {
    if (!clone_.root.empty() && !is_in(folder, clone_.root))
      return make_error(
          ErrorCode::kPermissionDenied,
          "security: a kustomization in a repository may use only folders of that repository, but not " +
              folder);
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
    const std::string outer_namespace = chart_namespace_;
    Result<Value> fields = run(folder, names[0], as_component, bundle);
    chart_namespace_ = outer_namespace;
    open_.pop_back();
    if (fields.ok() || std::exchange(error_has_place_, true)) return fields;
    return make_error(fields.error().code, folder + "/" + names[0] + ": " + fields.error().message);
  }

  Result<Clone> clone_of(Repository repository) {
    repository.timeout_s = std::min(repository.timeout_s, clone_.timeout_s);
    const bool is_local = repository.url.starts_with("file://");
    if (is_local && !clone_.is_local)
      return make_error(ErrorCode::kPermissionDenied,
                        "security: a downloaded kustomization may not use a repository on this machine");
    if (const auto known = clones_.find(repository); known != clones_.end()) return known->second;
    if (clones_.size() >= kMaxClones) return wrong("the kustomization uses too many repositories: divide it");
    COX_ASSIGN_OR_RETURN(const std::string path, files_.clone(repository));
    COX_ASSIGN_OR_RETURN(const Place root, files_.find(path));
    return clones_[repository] = {root.path, is_local, repository.timeout_s};
  }

  Result<Value> add_remote_folder(const std::string& url, std::optional<bool> as_component, Bundle& bundle) {
    const auto add = [&]() -> Result<Value> {
      COX_ASSIGN_OR_RETURN(const RemoteFolder remote, parse_remote_folder(url));
      COX_ASSIGN_OR_RETURN(clone_, clone_of(remote.repository));
      const auto place = files_.find(remote.path.empty() ? clone_.root : clone_.root + "/" + remote.path);
      if (!place.ok() || !place->is_folder)
        return wrong("the repository has no folder " + remote.path + ": check the URL");
      return add_folder(place->path, as_component, bundle);
    };
    ++remote_uses_;
    const Clone outer = clone_;
    Result<Value> fields = add();
    clone_ = outer;
    if (fields.ok()) return fields;
    return make_error(fields.error().code, without_password(url) + ": " + fields.error().message);
  }

  Result<Place> find(const std::string& folder, const std::string& path) const {
    return files_.find(path.starts_with('/') || folder.empty() ? path : folder + "/" + path);
  }

  Result<void> pay(std::size_t bytes) {
    if ((bytes_ += bytes) <= files_.max_bytes && files_read_ <= kMaxFiles) return {};
    return make_error(ErrorCode::kResourceExhausted, "the kustomization is too large: divide it");
  }

  std::function<Result<void>(const Value&)> payer() {
    return [this](const Value& copied) { return pay(json::memory_of(copied)); };
  }

  Result<std::string> read_local(const std::string& folder, const std::string& path) const {
    if (path.contains("://")) return wrong("the URL of a file must begin with http:// or https://");
    COX_ASSIGN_OR_RETURN(const Place place, find(folder, path));
    if (place.is_folder) return wrong(place.path + " is a folder, but a file is needed here");
    const bool is_cloned = !clone_.root.empty();
    if (is_cloned && is_in(place.path, clone_.root + "/.git"))  // it has the URL, and so perhaps a password
      return make_error(ErrorCode::kPermissionDenied,
                        "security: a kustomization in a repository may not read " + path);
    if (is_in(place.path, folder) || !(files_.restricted || is_cloned)) return files_.read(place.path);
    return make_error(
        ErrorCode::kPermissionDenied,
        "security: " + place.path + " is not in or below " + folder + ". Move it there" +
            (is_cloned ? "" : ", or run `coxctl kustomize --load-restrictor LoadRestrictionsNone`"));
  }

  Result<std::string> read(const std::string& folder, const std::string& path) {
    ++files_read_;
    remote_uses_ += is_url(path);
    COX_ASSIGN_OR_RETURN(std::string text, is_url(path) ? files_.download(path) : read_local(folder, path));
    COX_RETURN_IF_ERROR(pay(text.size()));
    return text;
  }

  Result<void> add_objects(const std::string& text, const std::string& source, Resources& resources) {
    auto objects = parse_objects(text);
    if (!objects.ok()) return wrong(without_password(source) + ": " + objects.error().message);
    for (Value& object : *objects) {
      COX_RETURN_IF_ERROR(pay(json::memory_of(object)));
      resources.push_back({.object = std::move(object)});
    }
    return {};
  }

  // A URL may name a file or a repository. For a repository, a server answers with an error or a web page.
  Result<void> add_url(const std::string& url, Bundle& bundle) {
    const auto text = read("", url);
    const Result<void> added = text.ok() ? add_objects(*text, url, bundle.resources) : text.error();
    const std::string path = url.substr(0, url.find('?'));
    if (added.ok() || path.ends_with(".yaml") || path.ends_with(".yml") || path.ends_with(".json") ||
        !parse_remote_folder(url).ok())
      return added;
    const Result<Value> fields = add_remote_folder(url, false, bundle);
    if (fields.ok()) return {};
    if (fields.error().code != ErrorCode::kUnavailable) return fields.error();
    return make_error(
        ErrorCode::kUnavailable,
        fields.error().message + ". Reading it as a file failed, too: " + added.error().message);
  }

  Result<void> add_entry(const std::string& folder, const std::string& path, bool as_component,
                         Bundle& bundle) {
    Bundle own;
    Bundle& filled = as_component ? bundle : own;
    const auto place = find(folder, path);
    if (is_url(path) && !as_component) {
      COX_RETURN_IF_ERROR(add_url(path, own));
    } else if (!place.ok()) {
      if (!is_remote(path)) return place.error();
      COX_RETURN_IF_ERROR(add_remote_folder(path, as_component, filled));
    } else if (place->is_folder) {
      if (path.starts_with('/')) return wrong("the path of the folder " + path + " must be relative");
      COX_RETURN_IF_ERROR(add_folder(place->path, as_component, filled));
    } else {
      if (as_component) return wrong("the component " + path + " must be a folder");
      COX_ASSIGN_OR_RETURN(const std::string text, read(folder, path));
      COX_RETURN_IF_ERROR(add_objects(text, path, own.resources));
    }
    std::ranges::move(own.resources, std::back_inserter(bundle.resources));
    std::ranges::move(own.variables, std::back_inserter(bundle.variables));
    return merge_configuration(bundle.configuration, own.configuration);
  }

  Result<void> add_charts(const std::string& folder, const Kustomization& k, Resources& resources) {
    for (Value chart : json::list_at(k.fields, "helmCharts")) {
      // Helm would write to the folders that the kustomization names.
      if (!clone_.root.empty())
        return make_error(
            ErrorCode::kPermissionDenied,
            "security: a downloaded kustomization may not run Helm: clone its repository yourself");
      if (chart.get_string("namespace").empty()) chart.set("namespace", chart_namespace_);
      COX_ASSIGN_OR_RETURN(const std::string text, render_chart(k, chart, folder, files_));
      COX_RETURN_IF_ERROR(pay(text.size()));
      const std::size_t first = resources.size();
      COX_RETURN_IF_ERROR(add_objects(text, "the chart " + chart.get_string("name"), resources));
      for (std::size_t i = first; i < resources.size(); ++i) resources[i].is_from_helm = true;
    }
    return {};
  }

  // An entry is a path, or the YAML of transformers.
  Result<void> run_transformers(const std::string& folder, const Kustomization& k, Resources& resources) {
    for (const Value& entry : json::list_at(k.fields, "transformers")) {
      const std::string& text = entry.as_string();
      Bundle transformers;
      const std::size_t uses_before = remote_uses_;
      COX_RETURN_IF_ERROR(text.find_first_of("\n{") == text.npos
                              ? add_entry(folder, text, false, transformers)
                              : add_objects(text, "transformers", transformers.resources));
      // A kustomization can compute a transformer, and so put anything that it has read into a URL.
      const bool is_foreign = remote_uses_ != uses_before && clone_.root.empty();
      const auto read_own = [&](const std::string& path) -> Result<std::string> {
        if (!is_foreign && !is_url(path)) return k.read(path);
        return make_error(
            ErrorCode::kPermissionDenied,
            is_foreign
                ? "security: a downloaded transformer may not read your files: copy it into your folder"
                : "security: a transformer may not name a URL: use `patches`");
      };
      const Kustomization confined{.read = read_own, .pay_for = k.pay_for};
      for (const Resource& transformer : transformers.resources) {
        COX_RETURN_IF_ERROR(run_transformer(confined, transformer.object, resources));
        COX_RETURN_IF_ERROR(check_objects(resources));
      }
    }
    return {};
  }

  Result<Value> run(const std::string& folder, const std::string& name, std::optional<bool> as_component,
                    Bundle& bundle) {
    Kustomization k{.read = [&](const std::string& path) { return read(folder, path); }, .pay_for = payer()};
    Resources& resources = bundle.resources;
    COX_ASSIGN_OR_RETURN(const std::string text, k.read(name));
    COX_ASSIGN_OR_RETURN(k.fields, yaml::parse(text));
    COX_RETURN_IF_ERROR(k.pay_for(k.fields));
    COX_RETURN_IF_ERROR(check_fields(k.fields));
    if (as_component && *as_component != (k.fields.get_string("kind") == "Component"))
      return wrong("a folder with `kind: Component` belongs in `components`, and any other in `resources`");
    chart_namespace_ = k.fields.get_string("namespace", chart_namespace_);
    for (const char* field : {"resources", "bases"})
      for (const Value& path : json::list_at(k.fields, field))
        COX_RETURN_IF_ERROR(add_entry(folder, path.as_string(), false, bundle));
    COX_RETURN_IF_ERROR(check_unique(resources));
    COX_RETURN_IF_ERROR(read_configurations(k, bundle.configuration));
    COX_RETURN_IF_ERROR(generate(k, resources));
    COX_RETURN_IF_ERROR(add_charts(folder, k, resources));
    for (const Value& path : json::list_at(k.fields, "components"))
      COX_RETURN_IF_ERROR(add_entry(folder, path.as_string(), true, bundle));
    k.configuration = bundle.configuration;
    for (const auto transform : kTransformers) {
      COX_RETURN_IF_ERROR(transform(k, resources));
      COX_RETURN_IF_ERROR(check_objects(resources));
    }
    COX_RETURN_IF_ERROR(run_transformers(folder, k, resources));
    COX_RETURN_IF_ERROR(check_unique(resources));
    COX_RETURN_IF_ERROR(tie_variables(k, resources));
    bundle.variables.append_range(json::list_at(k.fields, "vars"));
    return std::move(k.fields);
  }

  const Files& files_;
  std::vector<std::string> open_;  // the folders from the outermost one to the current one
  std::map<Repository, Clone> clones_;
  Clone clone_;  // the one that contains the current folder; its root is empty for the user's own folders
  std::string chart_namespace_;  // that of the innermost open kustomization that has one
  std::size_t files_read_ = 0;
  std::size_t remote_uses_ = 0;  // of URLs and repositories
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
  Bundle bundle;
  COX_ASSIGN_OR_RETURN(const Kustomization top, builder.add_top(folder, bundle));
  Resources& resources = bundle.resources;
  add_hashes(resources);
  COX_RETURN_IF_ERROR(follow_renames(top, resources));
  COX_RETURN_IF_ERROR(expand_variables(top, bundle.variables, resources));
  const bool keeps_order = top.fields.get_string_path({"sortOptions", "order"}) == "fifo";
  std::vector<std::pair<std::string, std::size_t>> order;
  for (std::size_t i = 0; i < resources.size(); ++i)
    if (finish(resources[i].object)) order.emplace_back(keeps_order ? "" : sort_key(resources[i].object), i);
  std::sort(order.begin(), order.end());
  std::vector<Value> objects;
  for (const auto& [key, i] : order) objects.push_back(std::move(resources[i].object));
  return objects;
}

}  // namespace coxswain::cli::kustomize
