// The styles of fields in layouts, such as {status.startTime:time}.
#include <ctime>

#include "cli/apply_patch.h"
#include "cli/describe/page.h"
#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/api/meta/controller_reference.h"
#include "libs/api/meta/human_duration.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::cli::describe {
namespace {

constexpr std::size_t kAnnotationWidth = 140;

std::string or_none(std::string text) { return text.empty() ? "<none>" : text; }

std::string each(const Value& list, std::string_view layout, std::string_view separator) {
  std::vector<std::string> parts;
  for (const Value& item : items_at(list, "")) parts.push_back(filled(layout, item));
  return join(parts, separator);
}

std::string pairs(const Value& map, std::string_view separator) {
  std::vector<std::string> parts;
  for (const json::Member* member : sorted_members(map))
    parts.push_back(printable_line(member->first) + "=" + text_at(member->second, ""));
  return or_none(join(parts, separator));
}

std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines = split(text, '\n');
  for (std::string& line : lines) line = printable_line(line);
  return lines;
}

std::string annotations(const Value& map) {
  std::vector<std::string> lines;
  for (const json::Member* member : sorted_members(map)) {
    if (member->first == kLastApplied) continue;
    std::string value = go_text(member->second);
    if (value.ends_with('\n')) value.pop_back();
    lines.push_back(printable_line(member->first) + ":");
    if (member->first.size() + value.size() + 2 <= kAnnotationWidth && !value.contains('\n')) {
      lines.back() += " " + printable_line(value);
      continue;
    }
    for (const std::string& line : lines_of(value)) {
      const std::string_view start = utf8_start(line, kAnnotationWidth - 2);
      lines.push_back("  " + std::string(start) + (start.size() < line.size() ? "..." : ""));
    }
  }
  return or_none(join(lines, "\n\t"));
}

std::string local_time(const Value& value, const char* format) {
  std::int64_t unix_ms = 0;
  if (!parse_rfc3339(text_at(value, ""), &unix_ms)) return "Mon, 01 Jan 0001 00:00:00 +0000";
  const std::time_t seconds = unix_ms / 1000;
  std::tm parts{};
  localtime_r(&seconds, &parts);
  char text[80];
  return {text, std::strftime(text, sizeof text, format, &parts)};
}

std::string selector(const Value& value) {
  const auto parsed = api::LabelSelector::from_json(value);
  if (!parsed.ok()) return "<error>";
  return value.is_null() ? "<none>" : or_none(printable_line(parsed->to_string()));
}

std::string controller(const Value& owners) {
  const Value* owner = api::controller_among(items_at(owners, ""));
  return owner == nullptr ? "" : filled("{kind}/{name}", *owner);
}

std::string toleration(const Value& value) {
  std::string out = text_at(value, "key") + filled("={value?}", value) + filled(":{effect?}", value);
  if (value.get_string("operator") == "Exists" && !has(value, "value"))
    out += out.empty() ? "op=Exists" : " op=Exists";
  return out + filled(" for {tolerationSeconds?}s", value);
}

std::string access_modes(const Value& modes) {
  std::vector<std::string> names;
  for (const auto& [name, mode] : {std::pair{"RWO", "ReadWriteOnce"},
                                   {"ROX", "ReadOnlyMany"},
                                   {"RWX", "ReadWriteMany"},
                                   {"RWOP", "ReadWriteOncePod"}}) {
    const json::Array& list = items_at(modes, "");
    if (std::ranges::contains(list, Value(mode))) names.push_back(name);
  }
  return join(names, ",");
}

// Of a claim or a volume. The old annotation counts more than the field.
std::string storage_class(const Value& object) {
  const Value* old = object.find_path({"metadata", "annotations", "volume.beta.kubernetes.io/storage-class"});
  return old != nullptr ? text_at(*old, "") : text_at(object, "spec.storageClassName");
}

std::string size_of_bytes(const Value& value) {
  return std::to_string(base64_decode(text_at(value, "")).value_or("").size()) + " bytes";
}

std::string probe(const Value& value) {
  const char* action = has(value, "exec")        ? "exec {exec.command:list}"
                       : has(value, "httpGet")   ? "http-get {httpGet:url}"
                       : has(value, "tcpSocket") ? "tcp-socket {tcpSocket.host}:{tcpSocket.port}"
                       : has(value, "grpc")      ? "grpc <pod>:{grpc.port} {grpc.service}"
                                                 : "unknown";
  return filled(action, value) +
         filled(
             " delay={initialDelaySeconds|0}s timeout={timeoutSeconds|0}s period={periodSeconds|0}s "
             "#success={successThreshold|0} #failure={failureThreshold|0}",
             value);
}

std::string url(const Value& get) {
  const std::string path = text_at(get, "path");
  return to_lower(text_at(get, "scheme")) + filled("://{host}:{port}", get) +
         (path.starts_with('/') ? "" : "/") + path;
}

struct Style {
  std::string_view name;
  std::string (*text)(const Value& value);
};

constexpr Style kStyles[] = {
    {"annotations", annotations},
    {"bytes", size_of_bytes},
    {"class", storage_class},
    {"commas", [](const Value& v) { return each(v, "{}", ","); }},
    {"commas and spaces", [](const Value& v) { return each(v, "{}", ", "); }},
    {"controller", controller},
    {"date", [](const Value& v) { return local_time(v, "%Y-%m-%d %H:%M:%S %z %Z"); }},
    {"labels", [](const Value& v) { return pairs(v, "\n\t"); }},
    // Further lines stay in the column of the value, so that they cannot pose as fields.
    {"lines", [](const Value& v) { return join(lines_of(go_text(v)), "\n\t"); }},
    {"list", [](const Value& v) { return "[" + each(v, "{}", " ") + "]"; }},
    {"modes", access_modes},
    {"names", [](const Value& v) { return each(v, "{name}", ", "); }},
    {"pairs", [](const Value& v) { return pairs(v, ","); }},
    {"probe", probe},
    {"quoted", [](const Value& v) { return printable_line(go_quoted(go_text(v))); }},
    {"selector", selector},
    {"time", [](const Value& v) { return local_time(v, "%a, %d %b %Y %H:%M:%S %z"); }},
    {"toleration", toleration},
    {"tolerations",
     [](const Value& v) {
       return or_none(each(sorted_by(items_at(v, ""), "{key}"), "{:toleration}", "\n\t"));
     }},
    {"truth", [](const Value& v) { return std::string(v == Value(true) ? "True" : "False"); }},
    {"url", url},
};

}  // namespace

std::string styled(std::string_view style, const Value& value, std::int64_t now_unix_ms) {
  for (const Style& known : kStyles)
    if (known.name == style) return known.text(value);
  COX_CHECK(style == "age");
  std::int64_t then_ms = 0;
  if (!parse_rfc3339(text_at(value, ""), &then_ms)) return "<unknown>";
  return api::human_duration(std::max<std::int64_t>(0, now_unix_ms - then_ms));
}

}  // namespace coxswain::cli::describe
