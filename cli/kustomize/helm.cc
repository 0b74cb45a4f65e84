// `helmCharts`: the arguments and the values with which Helm renders a chart.
#include "cli/kustomize/steps.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli::kustomize {
namespace {

using Words = std::vector<std::string>;

void add_flags(Words& words, const Value& chart,
               std::initializer_list<std::pair<std::string_view, std::string>> flags_of_fields) {
  for (const auto& [field, flag] : flags_of_fields) {
    if (chart.get_bool(field)) words.push_back(flag);
    if (const std::string text = chart.get_string(field); !text.empty()) words.push_back(flag + "=" + text);
    for (const std::string& item : json::strings_in(json::list_at(chart, field)))
      words.push_back(flag + "=" + item);
  }
}

Words arguments_to_pull(const Value& chart, const std::string& home) {
  Words words = {"pull", "--untar", "--untardir=" + home};
  const std::string repository = chart.get_string("repo"), name = chart.get_string("name");
  const bool is_registry = repository.starts_with("oci://");
  if (!is_registry) words.push_back("--repo=" + repository);
  words.push_back(is_registry ? repository + (repository.ends_with('/') ? "" : "/") + name : name);
  add_flags(words, chart, {{"version", "--version"}, {"devel", "--devel"}});
  return words;
}

Result<Words> values_of_chart(const Kustomization& k, const Value& chart, const std::string& path) {
  const std::string merge = chart.get_string("valuesMerge", "override"),
                    file = chart.get_string("valuesFile");
  if (!is_one_of(merge, "override merge replace"))
    return wrong("valuesMerge must be override, merge or replace");
  const Value* inline_values = chart.find("valuesInline");
  Words values;
  if (inline_values != nullptr && !inline_values->is_null()) values.push_back(json::write(*inline_values));
  // This read also keeps a kustomization from printing the values of a chart outside of its folder.
  const bool file_wins = merge == "merge";
  if (merge != "replace" || values.empty()) {
    COX_ASSIGN_OR_RETURN(std::string text, k.read(file.empty() ? path + "/values.yaml" : file));
    values.insert(file_wins ? values.end() : values.begin(), std::move(text));
  }
  for (const Value& more : json::list_at(chart, "additionalValuesFiles")) {
    COX_ASSIGN_OR_RETURN(values.emplace_back(), k.read(more.as_string()));
  }
  return values;
}

}  // namespace

Result<std::string> render_chart(const Kustomization& k, Value chart, const std::string& folder,
                                 const Files& files) {
  if (!files.run_helm)
    return wrong(
        "`helmCharts` runs Helm, which you must allow: coxctl kustomize --enable-helm FOLDER | coxctl ... -f "
        "-");
  for (const auto& [field, value] : files.chart_settings.as_object()) {
    if (chart.find(field) == nullptr) chart.set(field, value);
  }
  const std::string name = chart.get_string("name"), release = chart.get_string("releaseName");
  if (name.empty() || name.starts_with('-') || release.starts_with('-'))
    return wrong("a chart needs a name. Neither that nor its releaseName may begin with a hyphen");
  std::string home = k.fields.get_string_path({"helmGlobals", "chartHome"});
  if (!home.starts_with('/')) home = folder + "/" + (home.empty() ? "charts" : home);
  const std::string version = chart.get_string("version"), repository = chart.get_string("repo");
  if (!version.empty() && !repository.empty()) home += "/" + name + "-" + version;
  const std::string path = home + "/" + name;
  HelmCall call{.config_home = k.fields.get_string_path({"helmGlobals", "configHome"})};
  if (!files.find(path).ok()) {
    if (repository.empty())
      return wrong("there is no chart at " + path + ": put it there, or name its `repo`");
    if (files.restricted && (!path.starts_with(folder + "/") || (path + "/").contains("/../")))
      return make_error(ErrorCode::kPermissionDenied,
                        "security: a chart may not be downloaded to " + path + ", which is outside of " +
                            folder + ". Change chartHome, or add --load-restrictor LoadRestrictionsNone");
    call.arguments = arguments_to_pull(chart, home);
    COX_RETURN_IF_ERROR(files.run_helm(call));
  }
  COX_ASSIGN_OR_RETURN(call.values, values_of_chart(k, chart, path));
  call.arguments = {"template", release.empty() ? "--generate-name" : release, path};
  add_flags(call.arguments, chart,
            {{"namespace", "--namespace"},
             {"nameTemplate", "--name-template"},
             {"apiVersions", "--api-versions"},
             {"kubeVersion", "--kube-version"},
             {"includeCRDs", "--include-crds"},
             {"skipTests", "--skip-tests"},
             {"skipHooks", "--no-hooks"},
             {"debug", "--debug"},
             {"devel", "--devel"}});
  return files.run_helm(call);
}

}  // namespace coxswain::cli::kustomize
