#include <cstdio>

#include "cli/command.h"
#include "cli/object_format.h"
#include "cli/objects.h"
#include "cli/printer.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct GetOptions {
  std::vector<std::string> targets;
  std::vector<std::string> files;  // -f; then there are no targets
  std::string output;              // "", wide, yaml, json, name, jsonpath=..., custom-columns=...
  std::string label_selector;
  std::string field_selector;
  std::string sort_by;                     // a JSONPath
  std::vector<std::string> label_columns;  // -L
  bool watch = false;
  bool no_headers = false;
  bool show_labels = false;
  bool show_kind = false;
  bool ignore_not_found = false;
  bool show_managed_fields = false;
};

constexpr std::string_view kTableAccept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

bool is_table_output(const GetOptions& options) { return options.output.empty() || options.output == "wide"; }

Result<std::vector<ObjectReference>> find_references(const ObjectSession& session,
                                                     const GlobalOptions& global, const GetOptions& options) {
  if (!options.files.empty()) {
    std::vector<ObjectReference> references;
    COX_ASSIGN_OR_RETURN(const std::vector<json::Value> objects, read_objects(options.files));
    for (const json::Value& object : objects) {
      COX_ASSIGN_OR_RETURN(ObjectReference reference, reference_to(session, object));
      references.push_back(std::move(reference));
    }
    return references;
  }
  COX_ASSIGN_OR_RETURN(
      std::vector<ObjectReference> references,
      parse_targets(session.discovery, global.all_namespaces ? "" : session.ns, options.targets));
  for (const ObjectReference& target : references) {
    if (!target.name.empty() && global.all_namespaces) {
      return make_error(ErrorCode::kInvalidArgument, "a name cannot be combined with -A: use -n NAMESPACE");
    }
    if (!target.name.empty() && !(options.label_selector + options.field_selector).empty())
      return make_error(ErrorCode::kInvalidArgument, "a name cannot be combined with a selector");
  }
  return references;
}

std::string path_of(const ObjectReference& reference, const GetOptions& options, bool watch) {
  std::string fields = options.field_selector;
  if (watch && !reference.name.empty()) fields = "metadata.name=" + reference.name;
  return reference.kind->info().path(reference.ns, watch ? "" : reference.name) +
         client::make_query({{"labelSelector", options.label_selector},
                             {"fieldSelector", fields},
                             {"includeObject", options.sort_by.empty() ? "" : "Object"},
                             {"watch", watch ? "true" : ""}});
}

TableOptions table_options(const GlobalOptions& global, const GetOptions& options, const ServedKind& kind,
                           bool several_kinds) {
  TableOptions table;
  table.wide = options.output == "wide";
  table.headers = !options.no_headers;
  table.with_namespace = global.all_namespaces && kind.namespaced;
  for (const std::string& labels : options.label_columns) {
    for (std::string& label : split(labels, ',')) table.label_columns.push_back(std::move(label));
  }
  table.show_labels = options.show_labels;
  if (several_kinds || options.show_kind) table.name_prefix = kind.qualified_singular() + "/";
  return table;
}

// Calls `take` with the server's answer for each reference. Prints errors, and returns the exit code.
int fetch(Session& session, const GetOptions& options, const std::vector<ObjectReference>& references,
          const std::function<void(const ObjectReference&, json::Value)>& take) {
  int code = 0;
  for (const ObjectReference& one : references) {
    auto answer = session.api->raw("GET", path_of(one, options, false), {}, {},
                                   is_table_output(options) ? kTableAccept : "application/json");
    if (answer.ok())
      take(one, *std::move(answer));
    else if (!options.ignore_not_found || !client::is_not_found(answer.error()))
      code |= fail(answer.error());
  }
  return code;
}

void say_nothing_found(const Session& session, const GlobalOptions& global, const ObjectReference& first) {
  const bool everywhere = !first.kind->namespaced || global.all_namespaces;
  complain(everywhere ? "No resources found\n" : "No resources found in " + session.ns + " namespace.\n");
}

// Prints one table for each kind. Objects of the same kind that were named one by one are rows of one table.
int get_tables(Session& session, const GlobalOptions& global, const GetOptions& options,
               const std::vector<ObjectReference>& references) {
  struct Group {
    const ServedKind* kind;
    json::Value table;
  };
  std::vector<Group> groups;
  int code = fetch(session, options, references, [&](const ObjectReference& one, json::Value table) {
    json::Value* rows = table.find("rows");
    if (groups.empty() || groups.back().kind != one.kind || rows == nullptr || !rows->is_array()) {
      groups.push_back({one.kind, std::move(table)});
      return;
    }
    for (json::Value& row : rows->as_array()) groups.back().table["rows"].push_back(std::move(row));
  });
  bool several_kinds = false;
  for (const ObjectReference& one : references) several_kinds |= one.kind != references.front().kind;
  bool printed = false;
  for (Group& group : groups) {
    json::Value* rows = group.table.find("rows");
    if (!options.sort_by.empty() && rows != nullptr && rows->is_array()) {
      const Result<void> sorted = sort_by(rows->as_array(), options.sort_by, "object");
      if (!sorted.ok()) return fail(sorted.error());
    }
    const std::string text =
        format_table(group.table, table_options(global, options, *group.kind, several_kinds));
    if (printed && !text.empty()) say("\n");
    say(text);
    printed |= !text.empty();
  }
  if (!printed && code == 0 && !options.ignore_not_found)
    say_nothing_found(session, global, references.front());
  return code;
}

// Adds the object that the server answered, or all items of a list. The items of a list have no apiVersion
// and kind of their own, so both are set.
void add_objects(const ServedKind& kind, json::Value answer, std::vector<json::Value>& out) {
  json::Value* items = answer.find("items");
  if (items == nullptr || !items->is_array() || !answer.get_string("kind").ends_with("List")) {
    out.push_back(std::move(answer));
    return;
  }
  for (json::Value& item : items->as_array()) {
    item.set("apiVersion", kind.info().api_version());
    item.set("kind", kind.kind);
    out.push_back(std::move(item));
  }
}

Result<std::string> format_all(const Discovery& discovery, const GetOptions& options,
                               std::vector<json::Value> objects, bool single) {
  if (options.output == "name") {
    std::string names;
    for (const json::Value& object : objects) {
      const ServedKind* kind =
          discovery.find_kind(object.get_string("apiVersion"), object.get_string("kind"));
      names += (kind == nullptr ? to_lower(object.get_string("kind")) : kind->qualified_singular()) + "/" +
               printable_line(object.get_string_path({"metadata", "name"})) + "\n";
    }
    return names;
  }
  if (options.output.starts_with("custom-columns="))
    return format_custom_columns(std::string_view(options.output).substr(15), objects, !options.no_headers);
  if (!options.show_managed_fields && (options.output == "yaml" || options.output == "json")) {
    for (json::Value& object : objects) {
      if (json::Value* metadata = object.find("metadata")) metadata->erase("managedFields");
    }
  }
  return format_object(single ? objects[0] : list_of(std::move(objects)), options.output);
}

int get_objects(ObjectSession& session, const GetOptions& options,
                const std::vector<ObjectReference>& references) {
  std::vector<json::Value> objects;
  const int code = fetch(session, options, references, [&](const ObjectReference& one, json::Value answer) {
    add_objects(*one.kind, std::move(answer), objects);
  });
  const bool single = references.size() == 1 && !references[0].name.empty();
  if (objects.empty() && (single || code != 0)) return code;
  if (!options.sort_by.empty()) {
    const Result<void> sorted = sort_by(objects, options.sort_by);
    if (!sorted.ok()) return fail(sorted.error());
  }
  const auto text = format_all(session.discovery, options, std::move(objects), single);
  if (!text.ok()) return fail(text.error());
  put(*text);
  return code;
}

int watch(ObjectSession& session, const GlobalOptions& global, const GetOptions& options,
          const ObjectReference& reference) {
  const bool table = is_table_output(options);
  if (!reference.name.empty()) {
    auto there = session.api->get_json(reference.kind->info(), reference.ns, reference.name);
    if (!there.ok()) return fail(there.error());
  }
  TablePrinter printer(table_options(global, options, *reference.kind, false));
  bool first = true;
  int code = 0;
  const auto on_line = [&](std::string_view line) {
    auto event = json::parse(line);
    json::Value* object = event.ok() ? event->find("object") : nullptr;
    if (object == nullptr || event->get_string("type") == "BOOKMARK") return true;
    if (event->get_string("type") == "ERROR") {
      code = fail(api::Status::from_json(*object));
      return false;
    }
    if (table) {
      say(printer.format(*object));
    } else {
      GetOptions shape = options;
      shape.no_headers |= !first;
      const auto text = format_all(session.discovery, shape, {std::move(*object)}, true);
      if (!text.ok()) {
        code = fail(text.error());
        return false;
      }
      put(options.output == "yaml" && !first ? "---\n" + *text : *text);
    }
    first = false;
    std::fflush(stdout);
    return true;
  };
  auto done = session.api->stream_lines(path_of(reference, options, true),
                                        table ? kTableAccept : "application/json", 0, on_line, {});
  return done.ok() ? code : fail(done.error());
}

int run_get(const GlobalOptions& global, const GetOptions& options) {
  const Result<void> format = check_format(options.output);
  if (!format.ok()) return fail_usage(format.error().message);
  if (options.watch && !options.sort_by.empty())
    return fail_usage("--watch cannot be combined with --sort-by");
  if (!options.files.empty() && !options.targets.empty())
    return fail_usage("name the objects to get or use -f FILE, not both");
  auto session = connect_and_discover(global);
  if (!session) return 1;
  const auto references = find_references(*session, global, options);
  if (!references.ok()) return fail(references.error());
  if (options.watch) {
    if (references->size() != 1) return fail_usage("--watch works with one kind or one object only");
    return watch(*session, global, options, references->front());
  }
  return is_table_output(options) ? get_tables(*session, global, options, *references)
                                  : get_objects(*session, options, *references);
}

}  // namespace

Command get_command() {
  auto o = std::make_shared<GetOptions>();
  return {
      .name = "get",
      .summary = "Show objects as a table or in another format",
      .examples =
          "Examples:\n"
          "  coxctl get pods -A -o wide\n"
          "  coxctl get deploy/web svc/web -o yaml\n"
          "  coxctl get pods -l app=web --sort-by=.metadata.creationTimestamp\n"
          "  coxctl get pods -o custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[*].image",
      .arguments = {{"target", &o->targets, "TYPE [NAME...] or TYPE/NAME...", {.offer = Offer::kObjects}},
                    {"-f,--filename",
                     &o->files,
                     "Take the objects from a file or folder; - is standard input",
                     {.offer = Offer::kFiles}},
                    {"-o,--output", &o->output,
                     "wide, yaml, json, name, jsonpath=TEMPLATE or custom-columns=HEADER:PATH,..."},
                    {"-l,--selector", &o->label_selector, "Label selector, for example app=web,tier!=cache"},
                    {"--field-selector", &o->field_selector,
                     "Field selector, for example status.phase=Running"},
                    {"--sort-by", &o->sort_by, "Order by a field, for example .metadata.creationTimestamp"},
                    {"-L,--label-columns",
                     &o->label_columns,
                     "Add a column for each of these labels, for example app,tier",
                     {.one_value = true}},
                    {"-w,--watch", &o->watch, "Keep running and show changes"},
                    {"--no-headers", &o->no_headers, "Print no header line"},
                    {"--show-labels", &o->show_labels, "Add a column with all labels"},
                    {"--show-kind", &o->show_kind, "Put the kind before each name"},
                    {"--show-managed-fields", &o->show_managed_fields,
                     "Keep metadata.managedFields in YAML and JSON"},
                    {"--ignore-not-found", &o->ignore_not_found, "Do not treat missing objects as errors"}},
      .run = [o](const GlobalOptions& global) { return run_get(global, *o); },
      .all_namespaces = true,
      .kubectl_flags =
          "--allow-missing-template-keys --chunk-size --kustomize -k --output-watch-events --raw "
          "--recursive -R --server-print --subresource --template --watch-only",
  };
}

}  // namespace coxswain::cli
