// What the layouts of all kinds are written with. A layout is text with fields in braces:
//
//   {spec.nodeName}           the field, or nothing; {} is the value itself
//   {spec.nodeName|<none>}    with a text for an empty field
//   {spec.nodeName?}          the line is left out if the field is empty
//   {status.startTime:time}   in a style of styles.cc
//
// Tabs separate columns, which are aligned at the end.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/describe/describe.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli::describe {

using json::Value;

// Tolerant reads of a path such as "spec.nodeName". What is missing is null, "" or an empty list.
using json::at;
std::string text_at(const Value& value, std::string_view path);  // control characters are made visible
const json::Array& items_at(const Value& value, std::string_view path);
bool has(const Value& value, std::string_view path);  // is not null, "" or []

// The elements of a list, in the order of the texts that `layout` makes of them.
json::Array sorted_by(json::Array items, std::string_view layout);

// A value in a style. The result is safe to print.
std::string styled(std::string_view style, const Value& value, std::int64_t now_unix_ms);
std::string filled(std::string_view layout, const Value& value, std::int64_t now_unix_ms = 0);

// Pads the cells that end with a tab, as Go's tabwriter does: a column spans adjacent lines.
std::string aligned(std::string_view text);

class Page {
 public:
  Page(const Value& described, const Cluster& source) : object(described), cluster(source) {}

  void add(std::string_view layout) { add(layout, object); }
  void add(std::string_view layout, const Value& value) {
    text += filled(layout, value, cluster.now_unix_ms);
  }
  // The heading and a row for each item, or `if_empty`.
  void list(std::string_view heading, const json::Array& items, std::string_view row,
            std::string_view if_empty = "");
  // A title with values below each other, or <none>. The values must be safe to print.
  void column(std::string_view title, const std::vector<std::string>& values);

  // Other objects. They are in the namespace of the object unless the query names another one.
  Result<json::Array> read(Query query, const std::function<bool(const Value&)>& keep = {}) const;

  const Value& object;
  const Cluster& cluster;
  std::string text;
};

inline constexpr char kNames[] = "Name:\t{metadata.name}\nNamespace:\t{metadata.namespace}\n";
inline constexpr char kLabels[] =
    "Labels:\t{metadata.labels:labels}\nAnnotations:\t{metadata.annotations:annotations}\n";
inline constexpr char kCreated[] = "CreationTimestamp:\t{metadata.creationTimestamp:time}\n";
inline constexpr char kController[] = "Controlled By:\t{metadata.ownerReferences:controller?}\n";

struct Layout {
  std::string_view type;  // "apps/v1/Deployment"
  void (*write)(Page& page);
  bool has_events = true;
};

// Each of these is a file.
std::vector<Layout> workload_layouts();
std::vector<Layout> network_layouts();
std::vector<Layout> storage_layouts();
std::vector<Layout> cluster_layouts();
void write_pod(Page& page);

// Parts that several kinds share.
void write_pod_template(Page& page, const Value& pod_template);
void write_volume_source(Page& page, const Value& volume);
void write_phase(Page& page, bool is_terminating);
void write_amounts(Page& page, const Value& amounts, const std::string& indent);
// All fields of an object, as for custom resources.
void write_fields(Page& page, const Value& object, const std::string& indent);

}  // namespace coxswain::cli::describe
