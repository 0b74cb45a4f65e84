#include "libs/registry/kinds/event_rules.h"

#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/table.h"

namespace coxswain::registry {
namespace {

struct Rename {
  const char* core;
  const char* events;
};
constexpr Rename kRenames[] = {{"involvedObject", "regarding"},
                               {"message", "note"},
                               {"reportingComponent", "reportingController"},
                               {"source", "deprecatedSource"},
                               {"firstTimestamp", "deprecatedFirstTimestamp"},
                               {"lastTimestamp", "deprecatedLastTimestamp"},
                               {"count", "deprecatedCount"}};

json::Value rename(json::Value object, bool to_core) {
  json::Value out = json::Value::object();
  for (json::Member& member : object.as_object()) {
    std::string key = member.first;
    for (const Rename& row : kRenames) {
      if (key == (to_core ? row.events : row.core)) {
        key = to_core ? row.core : row.events;
        break;
      }
    }
    out.set(key, std::move(member.second));
  }
  out.set("apiVersion", to_core ? "v1" : "events.k8s.io/v1");
  return out;
}

const json::Value& either(const json::Value& object, const char* core, const char* events) {
  static const json::Value null;
  if (const json::Value* value = object.find(core)) return *value;
  if (const json::Value* value = object.find(events)) return *value;
  return null;
}

std::string age(const json::Value& a, const json::Value& b, std::int64_t now_unix_ms) {
  const json::Value& value = a.is_string() ? a : b;
  return human_age(&value, now_unix_ms);
}

bool has_time(const json::Value& event, const char* key) { return !event.get_string(key).empty(); }

void at_most(const json::Value& event, const char* key, std::size_t limit, FieldErrors& errors) {
  if (event.get_string(key).size() > limit)
    errors.invalid(key, "", "can have at most " + std::to_string(limit) + " characters");
}

void required_text(const json::Value& event, const char* key, std::size_t limit, FieldErrors& errors) {
  if (event.get_string(key).empty()) errors.required(key);
  at_most(event, key, limit, errors);
}

// An event without eventTime must be in the namespace of its involvedObject. An event with eventTime must
// name its reporter, action and reason.
void validate_always(const json::Value& event, const char* controller_path, FieldErrors& errors) {
  const std::string ns = event.get_string_path({"metadata", "namespace"});
  const std::string involved = event.get_string_path({"involvedObject", "namespace"});
  const auto mismatch = [&] {
    errors.invalid("involvedObject.namespace", involved, "does not match event.namespace");
  };
  if (!has_time(event, "eventTime")) {
    if (involved.empty() ? (!ns.empty() && ns != "default") : ns != involved) mismatch();
  } else {
    if (involved.empty() && ns != "default" && ns != "kube-system") mismatch();
    const std::string controller = event.get_string("reportingComponent");
    if (controller.empty()) errors.required(controller_path);
    errors.invalid_each(controller_path, controller, api::check_qualified_name(controller));
    required_text(event, "reportingInstance", 128, errors);
    required_text(event, "action", 128, errors);
    required_text(event, "reason", 128, errors);
    at_most(event, "message", 1024, errors);
  }
  errors.invalid_each("namespace", ns, api::check_dns1123_subdomain(ns));
}

void validate_series(const json::Value& event, FieldErrors& errors) {
  const json::Value* series = object_at(event, "series");
  if (series == nullptr) return;
  if (series->get_int("count") < 2) errors.invalid("series.count", "", "should be at least 2");
  if (!has_time(*series, "lastObservedTime")) errors.required("series.lastObservedTime");
}

void validate_new(const json::Value& event, FieldErrors& errors) {
  const std::string name = event.get_string_path({"metadata", "name"});
  if (!name.empty()) errors.invalid_each("metadata.name", name, api::check_dns1123_subdomain(name));
  validate_series(event, errors);
  if (!has_time(event, "eventTime")) errors.required("eventTime");
  const std::string type = event.get_string("type");
  if (type != "Normal" && type != "Warning") errors.invalid("type", "", "has invalid value: " + type);
  for (const char* key : {"firstTimestamp", "lastTimestamp"}) {
    if (has_time(event, key)) errors.invalid(key, "", "needs to be unset");
  }
  if (event.get_int("count") != 0) errors.invalid("count", "", "needs to be unset");
  const json::Value* source = object_at(event, "source");
  if (source != nullptr &&
      (!source->get_string("component").empty() || !source->get_string("host").empty())) {
    errors.invalid("source", "", "needs to be unset");
  }
}

void validate_change(const json::Value& old, const json::Value& event, FieldErrors& errors) {
  static const json::Value none;
  const json::Value* before = old.find("series");
  const json::Value* now = event.find("series");
  if (!((before == nullptr ? none : *before) == (now == nullptr ? none : *now)))
    validate_series(event, errors);
  for (const char* key : {"involvedObject", "reason", "message", "source", "firstTimestamp", "lastTimestamp",
                          "count", "type", "eventTime", "action", "related", "reportingInstance"}) {
    errors.immutable(key, old.find(key), event.find(key));
  }
  errors.immutable("reportingController", old.find("reportingComponent"), event.find("reportingComponent"));
}

}  // namespace

json::Value core_event_of(json::Value event) { return rename(std::move(event), true); }

json::Value new_event_of(json::Value event) {
  // Only the core group shows these fields when they are empty.
  for (const char* key : {"reportingComponent", "reportingInstance"}) {
    if (event.get_string(key).empty()) event.erase(key);
  }
  return rename(std::move(event), false);
}

void validate_event(const json::Value* old, const json::Value& event, bool strict, FieldErrors& errors) {
  validate_always(event, strict ? "reportingController" : "reportingComponent", errors);
  if (!strict) return;
  if (old == nullptr)
    validate_new(event, errors);
  else
    validate_change(*old, event, errors);
}

json::Value event_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms) {
  const json::Value& regarding = either(object, "involvedObject", "regarding");
  const json::Value* event_time = object.find("eventTime");
  const json::Value none;
  const json::Value& time = event_time == nullptr ? none : *event_time;
  const json::Value& first = either(object, "firstTimestamp", "deprecatedFirstTimestamp");
  const json::Value& last = either(object, "lastTimestamp", "deprecatedLastTimestamp");
  const auto text = [](const json::Value& value) {
    return value.is_string() ? value.as_string() : std::string();
  };
  const json::Value* series = object.find("series");
  if (series != nullptr && !series->is_object()) series = nullptr;
  if (column == "Last Seen") {
    if (series != nullptr) return human_age(series->find("lastObservedTime"), now_unix_ms);
    return last.is_string() ? human_age(&last, now_unix_ms) : age(first, time, now_unix_ms);
  }
  if (column == "First Seen") return age(first, time, now_unix_ms);
  if (column == "Object") {
    const std::string kind = to_lower(regarding.get_string("kind"));
    const std::string name = regarding.get_string("name");
    return name.empty() ? kind : kind + "/" + name;
  }
  if (column == "Subobject") return regarding.get_string("fieldPath");
  if (column == "Source") {
    const json::Value& source = either(object, "source", "deprecatedSource");
    std::string component = source.get_string("component");
    if (component.empty()) component = text(either(object, "reportingComponent", "reportingController"));
    std::string instance = source.get_string("host");
    if (instance.empty()) instance = object.get_string("reportingInstance");
    return instance.empty() ? component : component + ", " + instance;
  }
  if (column == "Message") return std::string(trim(text(either(object, "message", "note"))));
  if (column == "Count") {
    if (series != nullptr) return series->get_int("count");
    const json::Value& count = either(object, "count", "deprecatedCount");
    return count.type() == json::Type::kInt && count.as_int() != 0 ? count.as_int() : 1;
  }
  return nullptr;
}

// Reads the selectable fields from the stored (core) form, under the names of both API groups.
void event_fields(const json::Value& object, FieldValues& out) {
  for (const char* key : {"kind", "namespace", "name", "uid", "apiVersion", "resourceVersion", "fieldPath"}) {
    const std::string value = object.get_string_path({"involvedObject", key});
    out.emplace_back(std::string("involvedObject.") + key, value);
    out.emplace_back(std::string("regarding.") + key, value);
  }
  const std::string component = object.get_string("reportingComponent");
  const std::string source = object.get_string_path({"source", "component"});
  out.emplace_back("reason", object.get_string("reason"));
  out.emplace_back("type", object.get_string("type"));
  out.emplace_back("reportingComponent", component);
  out.emplace_back("reportingController", component);
  out.emplace_back("source", source.empty() ? component : source);
}

}  // namespace coxswain::registry
