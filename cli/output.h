// How a command prints objects: kubectl's flags -o, --template and so on.
//
//   .arguments = joined({selection_arguments(...), output_arguments(o->output)})
//   COX_ASSIGN_OR_RETURN(Output output, Output::make(options));
//   output.print(object, "restarted");     // "deployment.apps/web restarted", or what -o asks for
//
// In a pipe the text is exactly that of kubectl. On a terminal it has colours, and YAML is clean.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/command.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

struct OutputOptions {
  std::string format;         // -o
  std::string template_text;  // --template
  bool allow_missing_keys = true;
  bool show_managed_fields = false;
  bool full = false;        // YAML is not cleaned on a terminal
  bool no_headers = false;  // for custom-columns; a command with tables adds the flag itself
  bool has_tables = false;  // the command prints tables itself, so it accepts -o wide
};

// -o, --template, --allow-missing-template-keys, --show-managed-fields, --full and --color.
std::vector<Argument> output_arguments(OutputOptions& options);

class Output {
 public:
  // Checks the format and reads template files. Call it before anything is changed.
  static Result<Output> make(const OutputOptions& options);

  // Whether the user has chosen no format, or -o wide: the command then prints its own text.
  bool is_for_people() const { return format_.empty() || format_ == "wide"; }

  // Prints one object. Without a format, this is its label and `operation`: "pod/web labeled".
  Result<void> print(json::Value object, std::string_view operation = {});
  // Prints an event of a watch: {"type": "ADDED", "object": ...}.
  Result<void> print_event(const std::string& type, json::Value object);
  // Prints the objects as one document of `kind: List`; names and columns have a line for each object.
  Result<void> print_list(std::vector<json::Value> objects);
  // Returns the text that a list of objects has in a file. Fails for the formats with columns.
  Result<std::string> text_of_list(json::Value list) const;

 private:
  // Turns a document into text. Each format with a template has a function that makes one (output.cc).
  using Render = std::function<Result<std::string>(const json::Value& document)>;
  Result<void> print_document(const json::Value& document);
  Result<void> print_columns(const std::vector<json::Value>& objects);
  void hide_fields(json::Value& object);

  OutputOptions options_;
  std::string format_;   // without its template: "jsonpath"
  std::string columns_;  // for custom-columns
  Render render_;
  std::vector<std::size_t> widths_;
  bool has_printed_ = false;
  bool has_cleaned_ = false;
};

// "deployment.apps/web", from the apiVersion, kind and name of the object. Pure.
std::string object_label(const json::Value& object);

// Moves the values of a Secret from `data` to `stringData`, unless they are not text. Pure.
void decode_secret(json::Value& object);

// Removes the bookkeeping from the metadata: uid, resourceVersion, generation, managedFields and the
// annotation last-applied-configuration. Returns whether there was any. Pure.
bool remove_noise(json::Value& object);

}  // namespace coxswain::cli
