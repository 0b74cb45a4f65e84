#include "cli/kustomize/kustomize.h"

#include <fstream>

#include "cli/colour.h"
#include "cli/command.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli {
namespace {

struct KustomizeOptions {
  std::string folder = ".";
  std::string output;
  std::string load_restrictor = "LoadRestrictionsRootOnly";
  bool enables_helm = false, debugs_helm = false;
  std::string helm_command = "helm", kube_version;
  std::vector<std::string> api_versions;
};

int run_kustomize(const KustomizeOptions& options) {
  kustomize::Files files = kustomize::files_on_disk();
  files.restricted = options.load_restrictor != "LoadRestrictionsNone";
  if (options.enables_helm) files.run_helm = std::bind_front(kustomize::run_helm, options.helm_command);
  if (options.debugs_helm) files.chart_settings.set("debug", true);
  if (!options.kube_version.empty()) files.chart_settings.set("kubeVersion", options.kube_version);
  for (const std::string& version : options.api_versions)
    files.chart_settings["apiVersions"].push_back(version);
  const auto objects = kustomize::build(options.folder, files);
  if (!objects.ok()) return fail(objects.error());
  std::string text;
  for (const json::Value& object : *objects)
    text += (text.empty() ? "" : "---\n") + yaml::write(object, true);
  if (options.output.empty()) {
    stdout_is_terminal() ? say(text) : put(text);
    return 0;
  }
  if (std::ofstream file(options.output); file << text << std::flush) return 0;
  return fail(make_error(
      ErrorCode::kIo, "cannot write " + options.output + ": name a file in a folder that you may write to"));
}

}  // namespace

Command kustomize_command() {
  auto o = std::make_shared<KustomizeOptions>();
  return {
      .name = "kustomize",
      .summary = "Print the objects that a kustomization.yaml describes",
      .examples = "Examples:\n  coxctl kustomize overlays/production\n  coxctl apply -k overlays/production",
      .arguments = {{"folder",
                     &o->folder,
                     "The folder with the kustomization.yaml, or its URL in a Git repository",
                     {.show_default = true, .offer = Offer::kFiles}},
                    {"-o,--output", &o->output, "Write to this file", {.offer = Offer::kFiles}},
                    {"--enable-helm", &o->enables_helm,
                     "Let `helmCharts` run Helm. The kustomization can then download charts and run Helm's "
                     "plugins, so you must trust it"},
                    {"--helm-command", &o->helm_command, "The program of Helm", {.show_default = true}},
                    {"--helm-kube-version", &o->kube_version,
                     "The version of Kubernetes that the charts see"},
                    {"--helm-api-versions",
                     &o->api_versions,
                     "An API version that the charts see",
                     {.one_value = true}},
                    {"--helm-debug", &o->debugs_helm, "Run Helm with --debug"},
                    {"--load-restrictor",
                     &o->load_restrictor,
                     "Whether a kustomization may read files outside its folder",
                     {.show_default = true, .one_of = {"LoadRestrictionsRootOnly", "LoadRestrictionsNone"}}}},
      .run = [o](const GlobalOptions&) { return run_kustomize(*o); },
      .connects = false,
      .kubectl_flags = "--as-current-user --enable-alpha-plugins --env -e --mount --network --network-name",
  };
}

}  // namespace coxswain::cli
