#include "cli/describe.h"

#include <algorithm>
#include <map>

#include "cli/apply_patch.h"
#include "cli/printer.h"
#include "cli/terminal.h"
#include "libs/api/meta/human_duration.h"
#include "libs/api/meta/quantity.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

using api::Amounts;

std::string age_of(const std::string& timestamp, std::int64_t now_unix_ms) {
  std::int64_t then_ms = 0;
  if (timestamp.empty() || !parse_rfc3339(timestamp, &then_ms)) return "<unknown>";
  return api::human_duration(std::max<std::int64_t>(0, now_unix_ms - then_ms));
}

std::string field(std::string title, const std::string& value) {
  title.resize(std::max<std::size_t>(title.size() + 1, 14), ' ');
  return title + printable_line(value) + "\n";
}

std::string map_text(const char* title, const json::Value* map) {
  std::string out;
  if (map != nullptr && map->is_object()) {
    for (const auto& [key, value] : map->as_object()) {
      if (key == kLastApplied) continue;
      out += field(out.empty() ? title : "",
                   key + ": " + (value.is_string() ? value.as_string() : json::write(value)));
    }
  }
  return out.empty() ? field(title, "<none>") : out;
}

// A field of the object as indented YAML.
std::string section(std::string title, const json::Value& value) {
  if (value.is_null()) return "";
  if (title[0] >= 'a' && title[0] <= 'z') title[0] = static_cast<char>(title[0] - 32);
  std::string out = title + ":\n";
  std::string text = yaml::write(value, false, 0);
  if (text.ends_with('\n')) text.pop_back();
  for (const std::string& line : split(text, '\n'))
    out += line.empty() ? "\n" : "  " + printable(line) + "\n";
  return out;
}

json::Value sizes_of(const json::Value& data) {
  json::Value sizes = json::Value::object();
  if (!data.is_object()) return sizes;
  for (const auto& [key, value] : data.as_object()) {
    const auto bytes = value.is_string() ? base64_decode(value.as_string()) : std::nullopt;
    sizes.set(key, std::to_string(bytes ? bytes->size() : 0) + " bytes");
  }
  return sizes;
}

// The `requests` or `limits` of a pod.
Amounts pod_resources(const json::Value& pod, const char* which) {
  const json::Value* spec = pod.find("spec");
  return spec == nullptr ? Amounts() : api::pod_amounts_with_overhead(*spec, which);
}

// For example "250m (12%)": an amount, and its share of the node's allocatable amount.
std::string share(const Amounts& used, const std::string& name, const Amounts& allocatable) {
  const auto found = used.find(name);
  const api::Quantity quantity = found == used.end() ? api::Quantity() : found->second;
  const auto whole = allocatable.find(name);
  const auto amount = [&](const api::Quantity& q) {
    return static_cast<double>(name == "cpu" ? q.milli_value() : q.value());
  };
  const double of = whole == allocatable.end() ? 0 : amount(whole->second);
  const auto percent = of > 0 ? static_cast<std::int64_t>(amount(quantity) / of * 100) : 0;
  return quantity.to_string() + " (" + std::to_string(percent) + "%)";
}

std::string indented(const std::string& text) {
  std::string out;
  for (const std::string& line : split(text, '\n'))
    if (!line.empty()) out += "  " + line + "\n";
  return out;
}

std::string seen_at(const json::Value& event) {
  for (const char* key : {"lastTimestamp", "eventTime", "firstTimestamp"}) {
    if (const std::string time = event.get_string(key); !time.empty()) return time;
  }
  return event.get_string_path({"metadata", "creationTimestamp"});
}

}  // namespace

std::string describe_object(const ServedKind& kind, const json::Value& object, std::int64_t now_unix_ms) {
  const std::string created = object.get_string_path({"metadata", "creationTimestamp"});
  std::string out = field("Name:", object.get_string_path({"metadata", "name"}));
  if (kind.namespaced) out += field("Namespace:", object.get_string_path({"metadata", "namespace"}));
  out += map_text("Labels:", object.find_path({"metadata", "labels"}));
  out += map_text("Annotations:", object.find_path({"metadata", "annotations"}));
  out += field("Created:", created + " (" + age_of(created, now_unix_ms) + " ago)");
  if (const json::Value* status = object.find("status"); status != nullptr) out += section("Status", *status);
  const bool is_secret = kind.group.empty() && kind.kind == "Secret";
  for (const auto& [key, value] : object.as_object()) {
    if (key == "apiVersion" || key == "kind" || key == "metadata" || key == "status") continue;
    const bool hidden = is_secret && (key == "data" || key == "stringData");
    out += section(key, hidden ? sizes_of(value) : value);
  }
  return out;
}

std::string describe_node_pods(const json::Value& node, const std::vector<json::Value>& pods,
                               std::int64_t now_unix_ms) {
  Amounts allocatable = api::amounts_of(node.find_path({"status", "allocatable"}));
  if (allocatable.empty()) allocatable = api::amounts_of(node.find_path({"status", "capacity"}));
  Amounts requests, limits;
  std::vector<std::vector<std::string>> rows = {
      {"Namespace", "Name", "CPU Requests", "CPU Limits", "Memory Requests", "Memory Limits", "Age"}};
  for (const json::Value& pod : pods) {
    const Amounts wanted = pod_resources(pod, "requests");
    const Amounts most = pod_resources(pod, "limits");
    for (const auto& [name, amount] : wanted) requests[name].add(amount);
    for (const auto& [name, amount] : most) limits[name].add(amount);
    rows.push_back({pod.get_string_path({"metadata", "namespace"}), pod.get_string_path({"metadata", "name"}),
                    share(wanted, "cpu", allocatable), share(most, "cpu", allocatable),
                    share(wanted, "memory", allocatable), share(most, "memory", allocatable),
                    age_of(pod.get_string_path({"metadata", "creationTimestamp"}), now_unix_ms)});
  }
  std::string out = "Non-terminated Pods: (" + std::to_string(pods.size()) + " in total)\n";
  if (!pods.empty()) out += indented(align(rows));
  std::vector<std::string> names = {"cpu", "memory", "ephemeral-storage"};
  for (const auto& [name, quantity] : allocatable) {
    if (name != "pods" && std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  }
  std::vector<std::vector<std::string>> sums = {{"Resource", "Requests", "Limits"}};
  for (const std::string& name : names)
    sums.push_back({name, share(requests, name, allocatable), share(limits, name, allocatable)});
  return out + "Allocated resources: (limits may be over 100 percent together)\n" + indented(align(sums));
}

std::string describe_events(std::vector<json::Value> events, std::int64_t now_unix_ms) {
  if (events.empty()) return field("Events:", "<none>");
  std::stable_sort(events.begin(), events.end(),
                   [](const auto& a, const auto& b) { return seen_at(a) < seen_at(b); });
  std::vector<std::vector<std::string>> rows = {{"Type", "Reason", "Age", "From", "Message"}};
  for (const json::Value& event : events) {
    std::string from = event.get_string_path({"source", "component"});
    if (from.empty()) from = event.get_string("reportingComponent");
    std::int64_t count = event.get_int("count", 1);
    if (const json::Value* series = event.find("series"); series != nullptr)
      count = std::max(count, series->get_int("count"));
    const std::string times = count > 1 ? " (x" + std::to_string(count) + ")" : "";
    rows.push_back({event.get_string("type"), event.get_string("reason"),
                    age_of(seen_at(event), now_unix_ms) + times, from,
                    printable_line(std::string(trim(event.get_string("message"))))});
  }
  return "Events:\n" + indented(align(rows));
}

}  // namespace coxswain::cli
