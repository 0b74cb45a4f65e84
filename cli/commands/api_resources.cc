#include <algorithm>
#include <tuple>

#include "cli/colour.h"
#include "cli/object_format.h"
#include "cli/objects.h"
#include "cli/printer.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct ApiResourcesOptions {
  std::string group = "*";  // "" is the core group
  std::string namespaced;   // "", "true" or "false"
  std::vector<std::string> verbs, categories;
  std::string sort_by, output;
  bool no_headers = false;
  bool cached = false, shows_managed_fields = false;
};

// Each of `wanted` may be several words with commas between them.
bool has_all_of(const std::vector<std::string>& words, const std::vector<std::string>& wanted) {
  return wanted.empty() || std::ranges::all_of(split(join(wanted, ","), ','), [&](const std::string& word) {
           return std::ranges::contains(words, word);
         });
}

json::Value resource_list_of(const std::vector<const ServedKind*>& kinds) {
  json::Value list = json::Value::object({{"apiVersion", "v1"},
                                          {"kind", "APIResourceList"},
                                          {"groupVersion", ""},
                                          {"resources", json::Value::array()}});
  for (const ServedKind* kind : kinds) {
    json::Value one = json::Value::object({{"name", kind->plural},
                                           {"singularName", kind->singular},
                                           {"kind", kind->kind},
                                           {"namespaced", kind->namespaced},
                                           {"version", kind->version}});
    if (!kind->group.empty()) one.set("group", kind->group);
    for (const std::string& verb : kind->verbs) one["verbs"].push_back(verb);
    for (const std::string& name : kind->short_names) one["shortNames"].push_back(name);
    for (const std::string& name : kind->categories) one["categories"].push_back(name);
    list["resources"].push_back(std::move(one));
  }
  return list;
}

std::string resources_text(const std::vector<const ServedKind*>& kinds, const ApiResourcesOptions& options) {
  if (options.output == "json" || options.output == "yaml" || options.output == "kyaml")
    return *format_object(resource_list_of(kinds), options.output);
  const bool with_header = !options.no_headers && options.output != "name";
  std::vector<std::vector<std::string>> rows;
  if (with_header)
    rows.push_back({"NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND", "VERBS", "CATEGORIES"});
  for (const ServedKind* kind : kinds) {
    const std::string group = options.output == "name" && !kind->group.empty() ? "." + kind->group : "";
    rows.push_back({kind->plural + group, join(kind->short_names, ","), kind->info().api_version(),
                    kind->namespaced ? "true" : "false", kind->kind, join(kind->verbs, ","),
                    join(kind->categories, ",")});
  }
  for (std::vector<std::string>& row : rows)
    row.resize(options.output == "name" ? 1 : options.output == "wide" ? 7 : 5);
  return painted_table(align(rows), with_header);
}

int run_api_resources(const GlobalOptions& global, const ApiResourcesOptions& options) {
  const auto session = connect_and_discover(global);
  if (!session) return 1;
  std::vector<const ServedKind*> kinds = session->discovery.preferred_kinds();
  std::erase_if(kinds, [&](const ServedKind* kind) {
    return kind->verbs.empty() || (options.group != "*" && kind->group != options.group) ||
           options.namespaced == (kind->namespaced ? "false" : "true") ||
           !has_all_of(kind->verbs, options.verbs) || !has_all_of(kind->categories, options.categories);
  });
  std::ranges::stable_sort(kinds, {}, [&](const ServedKind* kind) {
    return std::tie(options.sort_by == "name"   ? kind->plural
                    : options.sort_by == "kind" ? kind->kind
                                                : kind->group,
                    kind->plural);
  });
  put(resources_text(kinds, options));
  return 0;
}

}  // namespace

Command api_resources_command() {
  auto o = std::make_shared<ApiResourcesOptions>();
  return {
      .name = "api-resources",
      .summary = "List the kinds of objects that the server has",
      .examples = "Example:\n  coxctl api-resources --namespaced --verbs=list -o name",
      .arguments =
          {{"--api-group", &o->group, "Only the kinds of this group; \"\" is the core group"},
           {"--namespaced",
            &o->namespaced,
            "Only the kinds with a namespace, or without one",
            {.one_of = {"true", "false"}, .without_value = "true"}},
           {"--verbs",
            &o->verbs,
            "Only the kinds with all these verbs, for example list,watch",
            {.one_value = true}},
           {"--categories", &o->categories, "Only the kinds in all these categories", {.one_value = true}},
           {"--sort-by",
            &o->sort_by,
            "Order by this column (default: by group)",
            {.one_of = {"name", "kind"}}},
           {"-o,--output",
            &o->output,
            "Output format",
            {.one_of = {"wide", "name", "json", "yaml", "kyaml"}}},
           {"--no-headers", &o->no_headers, "Print no header line"},
           {"--cached", &o->cached, "Allow an old list, as kubectl does; coxctl always has the newest one"},
           {"--show-managed-fields", &o->shows_managed_fields,
            "Accepted for scripts of kubectl; kinds have no managedFields"},
           colour_argument()},
      .run = [o](const GlobalOptions& global) { return run_api_resources(global, *o); }};
}

}  // namespace coxswain::cli
