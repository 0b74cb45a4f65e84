#include <algorithm>

#include "cli/commands/config_set.h"
#include "cli/connection/config_disk.h"
#include "cli/connection/config_edit.h"
#include "cli/output.h"
#include "cli/printer.h"
#include "cli/selection.h"
#include "cli/terminal.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

struct ConfigOptions {
  std::string name, value, format;
  std::vector<std::string> names;
  bool minify = false, flatten = false, raw = false, merge = true, no_headers = false;
  OutputOptions output;
};

using ConfigAction = std::function<int(const GlobalOptions&)>;
using SharedConfigOptions = std::shared_ptr<ConfigOptions>;

ConfigAction reading_config(std::function<int(const ConfigFiles&, const GlobalOptions&)> show) {
  return [show = std::move(show)](const GlobalOptions& global) {
    const Result<ConfigFiles> config = read_config_files(global.kubeconfig);
    return config.ok() ? show(*config, global) : fail(config.error());
  };
}

ConfigAction changing_config(std::function<Result<std::string>(ConfigFiles&)> change) {
  return [change = std::move(change)](const GlobalOptions& global) { return change_config(global, change); };
}

int print_config(const ConfigFiles& config, const GlobalOptions& global, ConfigOptions o) {
  if (!o.merge && global.kubeconfig.empty()) return fail_usage("--merge=false needs --kubeconfig");
  if (o.output.format == "name") return fail_usage("a kubeconfig has no name: choose another output format");
  if ((o.output.format + o.output.template_text).empty()) o.output.format = "yaml";
  Result<Output> output = Output::make(o.output);
  if (!output.ok()) return fail(output.error());
  ConfigView view{.raw = o.raw || o.flatten};
  if (o.minify) view.only_context = global.context.empty() ? config.current_context() : global.context;
  if (o.flatten) view.read = &read_file;
  const Result<json::Value> document = view_config(config, view);
  if (!document.ok()) return fail(document.error());
  const Result<void> printed = output->print(*document);
  return printed.ok() ? 0 : fail(printed.error());
}

int print_contexts(const ConfigFiles& config, const ConfigOptions& o) {
  std::vector<std::vector<std::string>> rows;
  if (!o.no_headers && o.format.empty())
    rows.push_back({"CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"});
  for (const std::string& name : config.names(kContextSection)) {
    if (!o.names.empty() && std::ranges::count(o.names, name) == 0) continue;
    const json::Value& context = *config.find(kContextSection, name);
    rows.push_back({name == config.current_context() ? "*" : "", name, context.get_string("cluster"),
                    context.get_string("user"), context.get_string("namespace")});
    if (!o.format.empty()) rows.back() = {name};
  }
  put(align(rows));
  int code = 0;
  for (const std::string& name : o.names)
    if (config.find(kContextSection, name) == nullptr) code = fail(config.missing(kContextSection, name));
  return code;
}

Command config_names_command(ConfigSection section) {
  return {.name = "get-" + std::string(section.list),
          .summary = "List the names of the " + std::string(section.list),
          .run = reading_config([section](const ConfigFiles& config, const GlobalOptions&) {
            put("NAME\n");
            for (const std::string& name : config.names(section)) put(printable_line(name) + "\n");
            return 0;
          })};
}

std::vector<Command> config_reading_commands(const SharedConfigOptions& o) {
  return {{.name = "view",
           .summary = "Print the kubeconfig files as one, without their secrets",
           .examples = "Examples:\n"
                       "  coxctl config view --minify -o jsonpath='{.clusters[0].cluster.server}'\n"
                       "  KUBECONFIG=a.conf:b.conf coxctl config view --flatten > both.conf",
           .arguments =
               joined({{{"--minify", &o->minify, "Show only the current context, its cluster and its user"},
                        {"--raw", &o->raw, "Show tokens, keys and certificates"},
                        {"--flatten", &o->flatten,
                         "Like --raw, and replace the paths of certificates and keys by their contents"},
                        {"--merge", &o->merge, "With =false, insist on the one file of --kubeconfig"}},
                       output_arguments(o->output)}),
           .run = reading_config([o](const ConfigFiles& config, const GlobalOptions& global) {
             return print_config(config, global, *o);
           })},
          {.name = "current-context",
           .summary = "Print the name of the current context",
           .run = reading_config([](const ConfigFiles& config, const GlobalOptions&) {
             if (config.current_context().empty())
               return fail_usage("current-context is not set: choose one with `coxctl use`");
             put(printable_line(config.current_context()) + "\n");
             return 0;
           })},
          {.name = "get-contexts",
           .summary = "List the contexts",
           .arguments = {{"name", &o->names, "Only these contexts", {.offer = Offer::kContexts}},
                         {"--no-headers", &o->no_headers, "Leave out the first line"},
                         {"-o,--output", &o->format, "Print only the names", {.one_of = {"name"}}}},
           .run = reading_config(
               [o](const ConfigFiles& config, const GlobalOptions&) { return print_contexts(config, *o); })},
          config_names_command(kClusterSection),
          config_names_command(kUserSection)};
}

Command config_delete_command(const SharedConfigOptions& o, ConfigSection section, Offer offer) {
  const std::string member(section.member);
  return {.name = "delete-" + member,
          .summary = "Remove a " + member + " from the kubeconfig",
          .arguments = {{"name", &o->name, "The name of the " + member, {.required = true, .offer = offer}}},
          .run = changing_config([o, section, member](ConfigFiles& config) -> Result<std::string> {
            const ConfigFile* file = config.file_of(section, o->name);
            if (file == nullptr) return config.missing(section, o->name);
            config.remove(section, o->name);
            if (member == "context" && o->name == config.current_context())
              complain("warning: this was the current context; choose another one with `coxctl use`\n");
            return "deleted " + member + " " + o->name + " from " + file->path;
          })};
}

Result<std::string> rename_context(ConfigFiles& config, const std::string& name,
                                   const std::string& new_name) {
  if (config.find(kContextSection, name) == nullptr) return config.missing(kContextSection, name);
  if (new_name.empty() || config.find(kContextSection, new_name) != nullptr)
    return make_error(ErrorCode::kAlreadyExists,
                      "the name \"" + new_name + "\" is taken or empty: choose another one");
  config.rename(kContextSection, name, new_name);
  if (config.current_context() == name) config.set_current_context(new_name);
  return "Context \"" + name + "\" renamed to \"" + new_name + "\".";
}

std::vector<Command> config_changing_commands(const SharedConfigOptions& o) {
  const Argument context{
      "name", &o->name, "The name of the context", {.required = true, .offer = Offer::kContexts}};
  const Argument property{
      "property", &o->name, "For example current-context or clusters.NAME.server", {.required = true}};
  const ConfigAction use = changing_config([o](ConfigFiles& config) -> Result<std::string> {
    if (config.find(kContextSection, o->name) == nullptr) return config.missing(kContextSection, o->name);
    if (config.current_context() != o->name) config.set_current_context(o->name);
    return "Switched to context \"" + o->name + "\".";
  });
  return {{.name = "use-context",
           .summary = "Set the current context; `coxctl use` can do more",
           .arguments = {context},
           .run = use},
          {.name = "use", .summary = "The same as use-context", .arguments = {context}, .run = use},
          {.name = "rename-context",
           .summary = "Give a context another name",
           .arguments = {context, {"new-name", &o->value, "Its new name", {.required = true}}},
           .run = changing_config(
               [o](ConfigFiles& config) { return rename_context(config, o->name, o->value); })},
          {.name = "set",
           .summary = "Set one field",
           .arguments = {property,
                         {"value", &o->value, "The value; base64 for the fields *-data", {.required = true}},
                         {"--set-raw-bytes", &o->raw, "The value of a field *-data is not yet base64"}},
           .run = changing_config([o](ConfigFiles& config) -> Result<std::string> {
             COX_RETURN_IF_ERROR(set_config_property(config, o->name, o->value, o->raw));
             return "Property \"" + o->name + "\" set.";
           })},
          {.name = "unset",
           .summary = "Remove one field or entry",
           .arguments = {property},
           .run = changing_config([o](ConfigFiles& config) -> Result<std::string> {
             COX_RETURN_IF_ERROR(set_config_property(config, o->name, std::nullopt));
             return "Property \"" + o->name + "\" unset.";
           })},
          config_delete_command(o, kClusterSection, Offer::kClusters),
          config_delete_command(o, kContextSection, Offer::kContexts),
          config_delete_command(o, kUserSection, Offer::kUsers)};
}

}  // namespace

Command config_command() {
  auto o = std::make_shared<ConfigOptions>();
  std::vector<Command> commands = config_reading_commands(o);
  for (Command& command : config_set_commands()) commands.push_back(std::move(command));
  for (Command& command : config_changing_commands(o)) commands.push_back(std::move(command));
  return {
      .name = "config",
      .summary = "Show and change kubeconfig files",
      .examples =
          "The files are that of --kubeconfig, or those of $KUBECONFIG, or ~/.kube/config. An entry is "
          "changed in\n"
          "the first file that has it. New entries and the current context go to the first file that exists.",
      .commands = std::move(commands)};
}

}  // namespace coxswain::cli
