#include "cli/output.h"

#include <algorithm>

#include "cli/apply_patch.h"
#include "cli/colour.h"
#include "cli/json_text.h"
#include "cli/jsonpath.h"
#include "cli/object_format.h"
#include "cli/printer.h"
#include "cli/template/go_template.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

using Renderer = std::function<Result<std::string>(const json::Value& document)>;

template <bool kAsJson>
Result<Renderer> jsonpath_renderer(const std::string& text, bool allow_missing_keys) {
  COX_RETURN_IF_ERROR(check_jsonpath(text));
  const JsonPathOptions options{.allow_missing_keys = allow_missing_keys, .as_json = kAsJson};
  return Renderer([=](const json::Value& document) { return eval_jsonpath(text, document, options); });
}

Result<Renderer> go_template_renderer(const std::string& text, bool allow_missing_keys) {
  COX_RETURN_IF_ERROR(check_go_template(text));
  const TemplateOptions options{.allow_missing_keys = allow_missing_keys};
  return Renderer([=](const json::Value& document) { return eval_go_template(text, document, options); });
}

// A format that takes a template: -o NAME=TEMPLATE, or -o NAME --template=TEMPLATE.
struct TemplateFormat {
  std::string_view name;
  bool is_file;  // the template is the name of a file
  Result<Renderer> (*make)(const std::string& text, bool allow_missing_keys);  // null: custom columns
};
constexpr TemplateFormat kTemplateFormats[] = {
    {"custom-columns", false, nullptr},
    {"custom-columns-file", true, nullptr},
    {"go-template", false, &go_template_renderer},
    {"go-template-file", true, &go_template_renderer},
    {"jsonpath", false, &jsonpath_renderer<false>},
    {"jsonpath-as-json", false, &jsonpath_renderer<true>},
    {"jsonpath-file", true, &jsonpath_renderer<false>},
    {"template", false, &go_template_renderer},
    {"templatefile", true, &go_template_renderer},
};

std::string format_names() {
  std::string names = "json, yaml, kyaml, name";
  for (const TemplateFormat& format : kTemplateFormats) names += ", " + std::string(format.name);
  return names;
}

Error bad_format(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

}  // namespace

std::vector<Argument> output_arguments(OutputOptions& options) {
  return {
      {"-o,--output", &options.format,
       "Output format: " + std::string(options.has_tables ? "wide, " : "") + format_names() +
           ". A template follows after =, for example jsonpath={.metadata.name}"},
      {"--template", &options.template_text, "The template of the output format, or the name of its file"},
      {"--allow-missing-template-keys", &options.allow_missing_keys,
       "With =false, a field that a template names must exist"},
      {"--show-managed-fields", &options.show_managed_fields, "Keep metadata.managedFields in YAML and JSON"},
      {"--full", &options.full, "On a terminal, keep uid, resourceVersion and similar fields in YAML"},
      colour_argument()};
}

Result<Output> Output::make(const OutputOptions& options) {
  Output output;
  output.options_ = options;
  const std::size_t equals = options.format.find('=');
  output.format_ = to_lower(options.format.substr(0, equals));
  if (options.format.empty() && !options.template_text.empty()) output.format_ = "go-template";
  const std::string& name = output.format_;
  const auto* format = std::ranges::find(kTemplateFormats, name, &TemplateFormat::name);
  if (format == std::end(kTemplateFormats)) {
    const bool is_plain = name.empty() || name == "json" || name == "yaml" || name == "kyaml" ||
                          name == "name" || (name == "wide" && options.has_tables);
    if (!is_plain || equals != std::string::npos) {
      return bad_format("there is no output format \"" + options.format + "\"; choose " +
                        (options.has_tables ? "wide, " : "") + format_names());
    }
    if (!options.template_text.empty()) return bad_format("-o " + name + " takes no --template");
    return output;
  }
  std::string text = equals == std::string::npos ? options.template_text : options.format.substr(equals + 1);
  if (text.empty()) return bad_format("the output format needs a template: write -o " + name + "=...");
  if (format->is_file) {
    COX_ASSIGN_OR_RETURN(text, read_file(text));
  }
  if (format->make != nullptr) {
    COX_ASSIGN_OR_RETURN(output.render_, format->make(text, options.allow_missing_keys));
    return output;
  }
  if (format->is_file) {
    COX_ASSIGN_OR_RETURN(text, custom_columns_in_file(text));
  }
  COX_RETURN_IF_ERROR(custom_column_rows(text, {}, false));
  output.columns_ = std::move(text);
  return output;
}

void Output::hide_fields(json::Value& object) {
  if ((format_ != "yaml" && format_ != "kyaml" && format_ != "json") || options_.show_managed_fields) return;
  if (json::Value* metadata = object.find("metadata")) metadata->erase("managedFields");
  if (format_ != "yaml" || options_.full || !stdout_is_terminal() || !remove_noise(object)) return;
  if (!std::exchange(has_cleaned_, true))
    put(painted("# --full also shows uid, resourceVersion and similar fields.", Colour::kFaint) + "\n");
}

Result<void> Output::print_document(const json::Value& document) {
  COX_ASSIGN_OR_RETURN(std::string text, render_ ? render_(document) : format_object(document, format_));
  if (std::exchange(has_printed_, true) && format_ == "yaml") put("---\n");
  if (stdout_is_terminal()) text = printable(text);
  put(render_ ? text : painted_document(text));
  return {};
}

Result<std::string> Output::text_of_list(json::Value list) const {
  if (render_) return render_(list);
  if (!columns_.empty()) return bad_format("this command prints no columns: choose another output format");
  std::string names, kind = list.get_string("kind");
  if (kind.ends_with("List")) kind.resize(kind.size() - 4);
  for (json::Value& object : list["items"].as_array()) {
    json::Value named = json::Value::object({{"apiVersion", list.get_string("apiVersion")}, {"kind", kind}});
    named["metadata"].set("name", object.get_string_path({"metadata", "name"}));
    names += object_label(named) + "\n";
    if (json::Value* metadata = object.find("metadata"); metadata != nullptr && !options_.show_managed_fields)
      metadata->erase("managedFields");
  }
  return format_ == "name" ? names : format_object(list, format_);
}

Result<void> Output::print_columns(const std::vector<json::Value>& objects) {
  const bool with_header = !std::exchange(has_printed_, true) && !options_.no_headers;
  COX_ASSIGN_OR_RETURN(const auto rows, custom_column_rows(columns_, objects, with_header));
  put(painted_table(align(rows, widths_), with_header));
  return {};
}

Result<void> Output::print(json::Value object, std::string_view operation) {
  if (is_for_people() || format_ == "name") {
    const bool is_short = format_ == "name" || operation.empty();
    put(printable_line(object_label(object) + (is_short ? "" : " " + std::string(operation))) + "\n");
    return {};
  }
  if (!columns_.empty()) return print_columns({std::move(object)});
  hide_fields(object);
  return print_document(object);
}

Result<void> Output::print_event(const std::string& type, json::Value object) {
  if (format_ == "name") return print(std::move(object));
  hide_fields(object);
  const json::Value event = json::Value::object({{"type", type}, {"object", std::move(object)}});
  if (format_ != "json") return columns_.empty() ? print_document(event) : print_columns({event});
  const std::string line =
      "{\"type\":" + compact_json(type) + ",\"object\":" + compact_json(*event.find("object")) + "}\n";
  stdout_is_terminal() ? say(line) : put(line);
  return {};
}

Result<void> Output::print_list(std::vector<json::Value> objects) {
  if (!columns_.empty()) return print_columns(objects);
  if (is_for_people() || format_ == "name") {
    for (json::Value& object : objects) COX_RETURN_IF_ERROR(print(std::move(object)));
    return {};
  }
  for (json::Value& object : objects) hide_fields(object);
  return print_document(list_of(std::move(objects)));
}

std::string object_label(const json::Value& object) {
  const std::string api_version = object.get_string("apiVersion");
  const std::string name = object.get_string_path({"metadata", "name"});
  const std::size_t slash = api_version.find('/');
  return to_lower(object.get_string("kind")) +
         (slash == std::string::npos ? "" : "." + api_version.substr(0, slash)) + "/" +
         (name.empty() ? "<unknown>" : name);
}

void decode_secret(json::Value& object) {
  json::Value* data = object.get_string("kind") == "Secret" ? object.find("data") : nullptr;
  if (data == nullptr || !data->is_object()) return;
  json::Value texts = json::Value::object();
  for (const auto& member : data->as_object()) {
    const std::optional<std::string> text = base64_decode(data->get_string(member.first));
    if (text && json::is_utf8(*text)) texts.set(member.first, *text);
  }
  data->as_object().erase_if([&](const json::Member& member) { return texts.find(member.first) != nullptr; });
  if (data->as_object().empty()) object.erase("data");
  if (!texts.as_object().empty()) object.set("stringData", std::move(texts));
}

bool remove_noise(json::Value& object) {
  json::Value* metadata = object.find("metadata");
  if (metadata == nullptr) return false;
  bool removed = false;
  for (const char* field : {"uid", "resourceVersion", "generation", "selfLink", "managedFields"})
    removed |= metadata->erase(field);
  json::Value* annotations = metadata->find("annotations");
  if (annotations == nullptr || !annotations->erase(kLastApplied)) return removed;
  if (annotations->as_object().empty()) metadata->erase("annotations");
  return true;
}

}  // namespace coxswain::cli
