#include "cli/commands/config_set.h"
#include "cli/connection/config_disk.h"
#include "cli/connection/config_edit.h"
#include "cli/connection/protection.h"
#include "cli/printer.h"
#include "cli/suggest.h"

namespace coxswain::cli {
namespace {

struct UseOptions {
  std::string place;
  bool protect = false, read_only = false, unprotect = false, force = false;
};

std::string namespace_of_context(const json::Value& context) {
  const std::string ns = context.get_string("namespace");
  return ns.empty() ? "default" : ns;
}

int list_places(const ConfigFiles& config) {
  std::vector<std::vector<std::string>> rows = {{"CURRENT", "CONTEXT", "NAMESPACE", "SERVER", "PROTECTION"}};
  for (const std::string& name : config.names(kContextSection)) {
    const json::Value& context = *config.find(kContextSection, name);
    const json::Value* cluster = config.find(kClusterSection, context.get_string("cluster"));
    rows.push_back({name == config.current_context() ? "*" : "", name, namespace_of_context(context),
                    cluster == nullptr ? "" : cluster->get_string("server"),
                    std::string(protection_name(protection_of(context)))});
  }
  if (rows.size() == 1)
    return fail_usage(config.paths() + " has no contexts: set KUBECONFIG to the file of your cluster");
  put(align(rows));
  return 0;
}

// Fails only if the server says that the namespace is missing. Many users may not read namespaces.
Result<void> check_namespace_exists(GlobalOptions global, const std::string& context, const std::string& ns) {
  const client::ResourceInfo namespaces{"", "v1", "Namespace", "namespaces", false};
  global.context = context;
  const Result<Session> session = connect(global, 3'000);
  const api::ApiResult<json::Value> found =
      session.ok() ? session->api->get_json(namespaces, "", ns)
                   : api::ApiResult<json::Value>(api::Status(0, "", session.error().message));
  if (found.ok() || found.error().code == 403) return {};
  if (!client::is_not_found(found.error())) {
    complain("Warning: cannot check that the namespace exists: " + found.error().message + "\n");
    return {};
  }
  std::vector<std::string> names;
  if (const auto page = session->api->list_page(namespaces, "", {.limit = 5'000, .metadata_only = true});
      page.ok())
    for (const json::Value& item : page->items) names.push_back(item.get_string_path({"metadata", "name"}));
  const std::string similar = suggest(ns, names);
  return make_error(ErrorCode::kNotFound, "the cluster of \"" + context + "\" has no namespace \"" + ns +
                                              "\"; " +
                                              (similar.empty() ? "" : "did you mean \"" + similar + "\"? ") +
                                              "--force uses it anyway");
}

int run_use(const GlobalOptions& global, const UseOptions& o) {
  const int marks = o.protect + o.read_only + o.unprotect;
  if (marks > 1) return fail_usage("choose one of --protect, --read-only and --unprotect");
  if (!(global.context + global.ns).empty())
    return fail_usage("write `coxctl use CONTEXT/NAMESPACE` instead of --context and -n");
  const Result<ConfigFiles> before = read_config_files(global.kubeconfig);
  if (!before.ok()) return fail(before.error());
  if (o.place.empty() && marks == 0) return list_places(*before);
  const Result<Place> wanted = find_place(*before, o.place);
  if (!wanted.ok()) return fail(wanted.error());
  // The server is asked before the files are locked, because a login may take minutes.
  if (wanted->ns && o.place != "-" && !o.force)
    if (const Result<void> exists = check_namespace_exists(global, wanted->context, *wanted->ns);
        !exists.ok())
      return fail(exists.error());
  return change_config(global, [&](ConfigFiles& config) -> Result<std::string> {
    if (config.find(kContextSection, wanted->context) == nullptr)
      return config.missing(kContextSection, wanted->context);
    go_to_place(config, *wanted);
    json::Value& context = config.find_or_add(kContextSection, wanted->context);
    if (marks > 0)
      set_protection(context, o.protect     ? Protection::kConfirm
                              : o.read_only ? Protection::kReadOnly
                                            : Protection::kNone);
    const std::string mark(protection_name(protection_of(context)));
    return "Using the " + (mark.empty() ? "" : mark + " ") + "context \"" + wanted->context +
           "\" with the namespace \"" + namespace_of_context(context) + "\".";
  });
}

}  // namespace

Command use_command() {
  auto o = std::make_shared<UseOptions>();
  return {
      .name = "use",
      .summary = "Switch the context and the namespace, or protect a context",
      .examples =
          "Examples:\n"
          "  coxctl use                  # list the contexts\n"
          "  coxctl use prod/shop        # a context and a namespace\n"
          "  coxctl use /kube-system     # only the namespace\n"
          "  coxctl use -                # go back\n"
          "  coxctl use prod --protect\n\n"
          "The marks stay in the kubeconfig. They prevent accidents with coxctl; other programs ignore them.",
      .arguments =
          {{"place", &o->place, "CONTEXT, CONTEXT/NAMESPACE, /NAMESPACE or -", {.offer = Offer::kPlaces}},
           {"--protect", &o->protect,
            "From now on, a change in this context needs its name, typed or in --confirm-context"},
           {"-r,--read-only", &o->read_only,
            "From now on, refuse all changes in this context, also exec and port-forward"},
           {"--unprotect", &o->unprotect, "Remove either mark"},
           {"--force", &o->force, "Do not ask the server whether the namespace exists"}},
      .run = [o](const GlobalOptions& global) { return run_use(global, *o); }};
}

}  // namespace coxswain::cli
