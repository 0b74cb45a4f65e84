#include <algorithm>
#include <cstdio>

#include "cli/colour.h"
#include "cli/object_format.h"
#include "cli/output.h"
#include "cli/printer.h"
#include "cli/raw_request.h"
#include "cli/selection.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct GetOptions {
  Selection selection{.all = true};
  OutputOptions output{.has_tables = true};
  std::string sort_by;                     // a JSONPath
  std::vector<std::string> label_columns;  // -L
  std::string raw;
  bool watch = false;
  bool watch_only = false;
  bool watch_events = false;
  bool show_labels = false;
  bool show_kind = false;
  bool server_print = true;
  bool decode = false;

  bool wants_everything() const { return selection.words == std::vector<std::string>{"everything"}; }
};

// Every kind that is stored, except events. Kinds without a namespace come only with -A.
std::optional<Selected> select_everything(const GlobalOptions& global) {
  std::optional<ObjectSession> session = connect_and_discover(global);
  if (!session) return std::nullopt;
  Selected selected{*std::move(session), {}, false, 0, {}};
  for (const ServedKind* kind : selected.discovery.preferred_kinds()) {
    if (kind->has_verb("list") && kind->has_verb("watch") && kind->plural != "events" &&
        (kind->namespaced || global.all_namespaces))
      selected.items.push_back({{kind, global.all_namespaces ? "" : selected.ns, "", ""}, {}, ""});
  }
  return selected;
}

class Getter {
 public:
  Getter(const GlobalOptions& global, const GetOptions& options, Selected& selected, Output& output)
      : global_(global), options_(options), selected_(selected), output_(output), code_(selected.code) {}

  int get() {
    for (const Item& target : selected_.items) {
      if (const api::ApiResult<std::string> done = fetch(target); !done.ok())
        note_error(target, done.error());
    }
    if (const Result<void> printed = output_.is_for_people() ? print_tables() : print_objects();
        !printed.ok())
      return fail(printed.error());
    if (!forbidden_.empty()) complain("Warning: you may not list " + join(forbidden_, ", ") + "\n");
    return code_;
  }

  // Like kubectl, this ends when the server ends the watch.
  int watch(const Item& target) {
    const api::ApiResult<std::string> version = fetch(target);
    if (!version.ok()) {
      note_error(target, version.error());
      return code_;
    }
    TablePrinter printer(table_options(*target.kind, false));
    Result<void> printed = sort_fetched();
    for (json::Value& object : objects_)
      if (printed.ok() && !options_.watch_only) printed = print_event(printer, "ADDED", std::move(object));
    if (printed.ok() && !options_.watch_only && !tables_.empty())
      printed = print_event(printer, "ADDED", std::move(tables_[0].table));
    if (!printed.ok()) return fail(printed.error());
    // The version of a single object may be too old for a watch. So that watch begins with the present state.
    const bool is_named = !target.name.empty();
    const auto on_line = [&](std::string_view line) {
      Result<json::Value> event = json::parse(line);
      json::Value* object = event.ok() ? event->find("object") : nullptr;
      const std::string type = object == nullptr ? "BOOKMARK" : event->get_string("type");
      if (type == "BOOKMARK" || (type == "ADDED" && is_named &&
                                 object->get_string_path({"metadata", "resourceVersion"}) == *version))
        return true;
      printed = type == "ERROR" ? make_error(ErrorCode::kUnavailable,
                                             "the watch has ended: " + object->get_string("message"))
                                : print_event(printer, type, std::move(*object));
      return printed.ok();
    };
    const Selection& selection = options_.selection;
    const std::string query = client::make_query(
        {{"labelSelector", is_named ? "" : selection.label_selector},
         {"fieldSelector", is_named ? "metadata.name=" + target.name : selection.field_selector},
         {"resourceVersion", is_named ? "" : *version},
         {"watch", "true"}});
    const auto done =
        selected_.api->stream_lines(target.kind->info().path(target.ns) + query, accept(), 0, on_line, {});
    if (!printed.ok()) return fail(printed.error());
    const bool is_over = done.ok() || (done.error().code == 504 && !global_.request_timeout.empty());
    return is_over ? 0 : fail(done.error());
  }

 private:
  struct KindTable {
    const ServedKind* kind;
    json::Value table;
  };

  std::string_view accept() const {
    return output_.is_for_people() && options_.server_print
               ? "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"
               : "application/json";
  }

  // The metadata is most of a table, so the server sends it only when a column needs it.
  std::string table_query() const {
    if (!output_.is_for_people() || !options_.server_print) return "";
    if (!options_.sort_by.empty()) return "includeObject=Object";
    return global_.all_namespaces || options_.show_labels || !options_.label_columns.empty()
               ? ""
               : "includeObject=None";
  }

  // Adds the answers to `tables_` or `objects_`, and returns their resourceVersion.
  api::ApiResult<std::string> fetch(const Item& target) {
    const std::string query = table_query();
    if (target.name.empty()) {
      const auto take = [&](json::Value chunk) {
        if (output_.is_for_people()) return add_table(*target.kind, std::move(chunk));
        for (json::Value& object : items_of(*target.kind, std::move(chunk)))
          objects_.push_back(std::move(object));
      };
      return list_chunks(*selected_.api, target, options_.selection, take, accept(), query);
    }
    const std::string path = target.path(options_.selection.subresource) + (query.empty() ? "" : "?" + query);
    COX_ASSIGN_OR_RETURN(json::Value answer, selected_.api->raw("GET", path, {}, {}, accept()));
    std::string version = answer.get_string_path({"metadata", "resourceVersion"});
    if (output_.is_for_people())
      add_table(*target.kind, std::move(answer));
    else
      objects_.push_back(std::move(answer));
    return version;
  }

  // Chunks, and objects of one kind that were named one by one, are rows of one table.
  void add_table(const ServedKind& kind, json::Value answer) {
    json::Value table = as_table(std::move(answer), system_clock().unix_ms());
    if (tables_.empty() || tables_.back().kind != &kind) return tables_.push_back({&kind, std::move(table)});
    for (json::Value& row : table["rows"].as_array()) tables_.back().table["rows"].push_back(std::move(row));
  }

  void note_error(const Item& target, const api::Status& error) {
    if (options_.wants_everything() && error.code == 403)
      forbidden_.push_back(target.kind->plural);
    else if (!options_.selection.ignore_not_found || !client::is_not_found(error))
      code_ = fail_about(*selected_.api, target, error);
  }

  TableOptions table_options(const ServedKind& kind, bool with_kind) const {
    TableOptions table;
    table.wide = options_.output.format == "wide";
    table.headers = !options_.output.no_headers;
    table.with_namespace = global_.all_namespaces && kind.namespaced;
    for (const std::string& labels : options_.label_columns)
      for (std::string& label : split(labels, ',')) table.label_columns.push_back(std::move(label));
    table.show_labels = options_.show_labels;
    table.with_event = options_.watch_events;
    if (with_kind || options_.show_kind) table.name_prefix = kind.qualified_singular() + "/";
    return table;
  }

  Result<void> sort_fetched() {
    if (options_.sort_by.empty()) return {};
    for (KindTable& one : tables_) {
      // As in kubectl, a single row need not have the field.
      if (json::Array& rows = one.table["rows"].as_array(); rows.size() > 1)
        COX_RETURN_IF_ERROR(sort_by(rows, options_.sort_by, "object"));
    }
    return sort_by(objects_, options_.sort_by);
  }

  Result<void> print_tables() {
    COX_RETURN_IF_ERROR(sort_fetched());
    const bool with_kind =
        std::ranges::any_of(tables_, [&](const KindTable& one) { return one.kind != tables_[0].kind; });
    bool printed = false, in_namespace = !global_.all_namespaces;
    for (const KindTable& one : tables_) {
      in_namespace &= one.kind->namespaced;
      const std::string text = format_table(one.table, table_options(*one.kind, with_kind));
      if (printed && !text.empty() && !options_.output.no_headers) put("\n");
      put(painted_table(text, !options_.output.no_headers));
      printed |= !text.empty();
    }
    if (printed || code_ != 0 || options_.selection.ignore_not_found) return {};
    complain(in_namespace ? "No resources found in " + selected_.ns + " namespace.\n"
                          : "No resources found\n");
    if (in_namespace) warn_if_namespace_is_missing(*selected_.api, selected_.ns);
    return {};
  }

  Result<void> print_objects() {
    if (objects_.empty() && (selected_.is_single || options_.selection.ignore_not_found)) return {};
    if (options_.decode) std::ranges::for_each(objects_, decode_secret);
    if (selected_.is_single) return output_.print(std::move(objects_[0]));
    COX_RETURN_IF_ERROR(sort_fetched());
    return output_.print_list(std::move(objects_));
  }

  Result<void> print_event(TablePrinter& printer, const std::string& type, json::Value object) {
    if (output_.is_for_people()) {
      const bool with_header = printer.header_comes_next();
      put(painted_table(printer.format(as_table(std::move(object), system_clock().unix_ms()), type),
                        with_header));
    } else {
      if (options_.decode) decode_secret(object);
      COX_RETURN_IF_ERROR(options_.watch_events ? output_.print_event(type, std::move(object))
                                                : output_.print(std::move(object)));
    }
    std::fflush(stdout);
    return {};
  }

  const GlobalOptions& global_;
  const GetOptions& options_;
  Selected& selected_;
  Output& output_;
  int code_;
  std::vector<KindTable> tables_;
  std::vector<json::Value> objects_;
  std::vector<std::string> forbidden_;
};

// Says which flags contradict each other; "" when none do.
std::string contradiction_in(const GetOptions& options, const Output& output) {
  const Selection& selection = options.selection;
  const bool watches = options.watch || options.watch_only;
  if (!options.raw.empty() && (watches || !selection.words.empty() || selection.has_files() ||
                               selection.has_selector() || !options.output.format.empty()))
    return "--raw cannot be combined with objects, selectors, --watch or --output";
  if (options.watch_events && !watches) return "--output-watch-events needs --watch or --watch-only";
  if (watches && !selection.subresource.empty()) return "--subresource cannot be combined with --watch";
  if (options.show_labels && !output.is_for_people()) return "--show-labels works only with tables";
  if (options.decode && output.is_for_people()) return "--decode does not work with tables";
  return "";
}

int run_get(const GlobalOptions& global, GetOptions& options) {
  if (options.decode && options.output.format.empty() && options.output.template_text.empty())
    options.output.format = "yaml";
  Result<Output> output = Output::make(options.output);
  if (!output.ok()) return fail(output.error());
  if (const std::string wrong = contradiction_in(options, *output); !wrong.empty()) return fail_usage(wrong);
  if (!options.raw.empty()) return send_raw_request(global, "GET", options.raw, {});
  auto selected = options.wants_everything() ? select_everything(global)
                                             : select_objects(global, options.selection, Want::kTargets);
  if (!selected) return 1;
  if (options.decode &&
      std::ranges::none_of(selected->items, [](const Item& item) { return item.kind->kind == "Secret"; }))
    return fail_usage("--decode is for Secrets");
  Getter getter(global, options, *selected, *output);
  if (!options.watch && !options.watch_only) return getter.get();
  if (selected->items.size() != 1) return fail_usage("--watch works with one kind or one object only");
  if (!options.sort_by.empty())
    complain("warning: --watch requested, --sort-by will be ignored for watch events received\n");
  return getter.watch(selected->items[0]);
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
          "  coxctl get everything -n shop\n"
          "  coxctl get secret db --decode\n"
          "  coxctl get pods -l app=web --sort-by=.metadata.creationTimestamp\n"
          "  coxctl get pods -o custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[*].image",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile | kByLabel | kByField | kChunkFlag),
           output_arguments(o->output),
           {{"--sort-by", &o->sort_by, "Order by a field, for example .metadata.creationTimestamp"},
            {"-L,--label-columns",
             &o->label_columns,
             "Add a column for each of these labels, for example app,tier",
             {.one_value = true}},
            {"-w,--watch", &o->watch, "Keep running and show changes"},
            {"--watch-only", &o->watch_only, "Show only changes, without the present objects"},
            {"--output-watch-events", &o->watch_events,
             "Show whether each object was added, modified or deleted"},
            {"--no-headers", &o->output.no_headers, "Print no header line"},
            {"--show-labels", &o->show_labels, "Add a column with all labels"},
            {"--show-kind", &o->show_kind, "Put the kind before each name"},
            {"--server-print", &o->server_print, "With =false, tables have only names and ages"},
            {"--subresource", &o->selection.subresource,
             "Show this subresource, for example status or scale"},
            {"--decode", &o->decode, "Show the values of Secrets as plain text, in the field stringData"},
            {"--ignore-not-found", &o->selection.ignore_not_found, "Do not treat missing objects as errors"},
            {"--raw", &o->raw, "Print the server's answer for this path, for example /readyz"}}}),
      .run = [o](const GlobalOptions& global) { return run_get(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
