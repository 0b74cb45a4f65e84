#include "cli/describe/page.h"
#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
bool is_lower(char c) { return c >= 'a' && c <= 'z'; }

// "apiVersion" becomes "API Version". A name with digits or dots stays as it is.
std::string title_of(const std::string& name) {
  std::vector<std::string> words;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const char c = name[i];
    if (!is_upper(c) && !is_lower(c) && c != '-') return printable_line(name);
    if (i == 0 || (c == '-') != (name[i - 1] == '-') || (is_upper(c) && is_lower(name[i - 1])))
      words.emplace_back();
    words.back() += c;
  }
  for (std::string& word : words) {
    const std::string lower = to_lower(word);
    const bool is_acronym = lower == "api" || lower == "url" || lower == "uid" || lower == "guid";
    for (std::size_t i = 0; i < (is_acronym ? word.size() : 1); ++i)
      if (is_lower(word[i])) word[i] = static_cast<char>(word[i] - 32);
  }
  return join(words, " ");
}

void write_any_kind(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  Value rest = page.object;
  if (Value* metadata = rest.find("metadata"))
    for (const char* shown : {"name", "namespace", "labels", "annotations", "managedFields"})
      metadata->erase(shown);
  write_fields(page, rest, "");
}

Query events_about(std::string_view type, const Value& object) {
  // A user of any namespace can write events that claim that a Node is in that namespace.
  Query query{.plural = "events",
              .fields = filled("involvedObject.name={name},involvedObject.namespace={namespace}",
                               at(object, "metadata"))};
  query.fields += ",involvedObject.kind=" + std::string(type.substr(type.rfind('/') + 1));
  // Kubelets do not use the UID of the object in events about their node and their static pods.
  const std::string mirrored =
      object.get_string_path({"metadata", "annotations", "kubernetes.io/config.mirror"});
  if (type != "v1/Node" && (type != "v1/Pod" || mirrored.empty()))
    query.fields += filled(",involvedObject.uid={metadata.uid?}", object);
  return query;
}

void write_events(Page& page, std::string_view type) {
  auto events = page.read(events_about(type, page.object));
  if (!events.ok()) return page.column("Events", {"<unknown: " + events.error().message + ">"});
  for (Value& event : *events) {
    if (!event.is_object()) event = Value::object();
    const auto first_of = [&](std::initializer_list<const char*> paths) {
      for (const char* path : paths)
        if (has(event, path)) return at(event, path);
      return Value();
    };
    event = Value::object(
        {{"first", first_of({"eventTime", "firstTimestamp"})},
         {"last", first_of({"series.lastObservedTime", "lastTimestamp", "eventTime", "firstTimestamp"})},
         {"count", first_of({"series.count", "count"})},
         {"from", first_of({"source.component", "reportingComponent"})},
         {"message", trim(event.get_string("message"))},
         {"type", at(event, "type")},
         {"reason", at(event, "reason")}});
  }
  page.add(events->empty()
               ? "Events:\t<none>\n"
               : "Events:\n  Type\tReason\tAge\tFrom\tMessage\n  ----\t------\t----\t----\t-------\n");
  for (const Value& event : sorted_by(*std::move(events), "{last}")) {
    page.add(event.get_int("count") > 1
                 ? "  {type}\t{reason}\t{last:age} (x{count} over {first:age})\t{from}\t{message}\n"
                 : "  {type}\t{reason}\t{first:age}\t{from}\t{message}\n",
             event);
  }
}

Layout layout_of(std::string_view type) {
  for (const auto& layouts : {workload_layouts, network_layouts, storage_layouts, cluster_layouts})
    for (const Layout& layout : layouts())
      if (layout.type == type) return layout;
  return {type, write_any_kind};
}

}  // namespace

void write_fields(Page& page, const Value& object, const std::string& indent) {
  for (const json::Member* member : sorted_members(object)) {
    const Value& value = member->second;
    page.text += indent + title_of(member->first);
    page.text += value.is_object() || value.is_array() ? ":\n" : ":\t" + styled("lines", value, 0) + "\n";
    write_fields(page, value, indent + "  ");
    for (const Value& item : items_at(value, "")) {
      if (item.is_object())
        write_fields(page, item, indent + "  ");
      else
        page.text += indent + "  " + styled("lines", item, 0) + "\n";
    }
  }
}

void write_phase(Page& page, bool is_terminating) {
  page.add(is_terminating ? "Status:\tTerminating (lasts {metadata.deletionTimestamp:age})\n"
                          : "Status:\t{status.phase}\n");
}

std::string describe_object(std::string_view type, const Value& object, const Cluster& cluster) {
  const Layout layout = layout_of(type);
  Page page(object, cluster);
  layout.write(page);
  if (layout.has_events && cluster.show_events) write_events(page, type);
  return aligned(page.text);
}

}  // namespace coxswain::cli::describe
