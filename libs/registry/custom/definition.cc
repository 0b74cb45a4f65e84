#include "libs/registry/custom/definition.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "libs/api/meta/group_version.h"
#include "libs/api/meta/human_duration.h"
#include "libs/api/openapi/discovery.h"
#include "libs/api/rules/json_path.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/registry/custom/definition_cost.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/custom/value_rules.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kVerbs[] = {"delete", "deletecollection", "get",    "list",
                                       "patch",  "create",           "update", "watch"};

const json::Value& value_at(const json::Value& object, std::initializer_list<std::string_view> path) {
  static const json::Value none;
  const json::Value* found = object.find_path(path);
  return found == nullptr ? none : *found;
}

// The result is valid as long as `object` is.
std::string_view text_at(const json::Value& object, std::string_view key) {
  const json::Value* value = object.find(key);
  return value != nullptr && value->is_string() ? std::string_view(value->as_string()) : std::string_view();
}

std::vector<std::string_view> texts_at(const json::Value& object, std::string_view key) {
  std::vector<std::string_view> texts;
  for (const json::Value& each : json::list_at(object, key)) {
    if (each.is_string()) texts.emplace_back(each.as_string());
  }
  return texts;
}

json::Value without_schema(const json::Value& settings) {
  json::Value out = json::Value::object();
  for (const json::Member& member : settings.as_object()) {
    if (member.first != "schema") out.set(member.first, member.second);
  }
  return out;
}

// Go writes 1.0 as 1, and cannot read 1.0 into an integer, although the schema allows it there.
void drop_zero_fractions(json::Value& value) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) drop_zero_fractions(item);
  } else if (value.is_object()) {
    for (json::Member& member : value.as_object()) drop_zero_fractions(member.second);
  } else if (value.type() == json::Type::kDouble) {
    const double number = value.as_double();
    if (std::fabs(number) < 0x1p63 && std::trunc(number) == number) value = static_cast<std::int64_t>(number);
  }
}

// Clients in Go ignore the case of names when they look for the kind of an object, and would mistake these
// members for `kind` or `apiVersion`. In Unicode, the Kelvin sign is a K, and the long s is an s.
void refuse_other_spellings(const json::Value* old, const json::Value& object, FieldErrors& errors) {
  for (const json::Member& member : object.as_object()) {
    if (member.first == "kind" || member.first == "apiVersion") continue;
    // Accepts the member if an earlier release has already stored it.
    if (old != nullptr && old->find(member.first) != nullptr) continue;
    for (const char* name : {"kind", "\u212aind", "apiversion", "apiver\u017fion"}) {
      if (iequals(member.first, name))
        errors.forbidden(member.first, "clients would take this field for kind or apiVersion: rename it");
    }
  }
}

// "com.example.stable.v1.Shirt"
std::string type_name_of(const Definition& definition, std::string_view version) {
  std::vector<std::string> parts = split(definition.group, '.');
  std::reverse(parts.begin(), parts.end());
  parts.emplace_back(version);
  parts.push_back(definition.names.get_string("kind"));
  return join(parts, ".");
}

api::schema::Type object_type(std::string_view name) {
  static const api::schema::Field fields[] = {
      {.name = "apiVersion"},
      {.name = "kind"},
      {.name = "metadata", .kind = api::schema::Kind::kStruct, .type = &custom::metadata_type()}};
  return {.name = name, .fields = fields};
}

// The warning recommends the best version that is not deprecated, if that one is newer.
std::string deprecation_of(const CustomKind& kind) {
  if (kind.settings.find("deprecationWarning") != nullptr)
    return kind.settings.get_string("deprecationWarning");
  const CustomKind* best = &kind;
  for (const CustomKind& other : kind.definition.versions()) {
    if (other.served && !other.settings.get_bool("deprecated") &&
        api::openapi::is_preferred(other.version, best->version))
      best = &other;
  }
  const std::string name = " " + std::string(kind.kind);
  return kind.api_version + name + " is deprecated" +
         (best == &kind ? "" : "; use " + best->api_version + name);
}

void check_replicas(const json::Value& object, const std::string& path, FieldErrors& errors) {
  const json::Value* replicas = find_scale_value(object, path);
  if (replicas == nullptr) return;
  if (replicas->type() != json::Type::kInt || replicas->as_int() < 0)
    errors.invalid(path, *replicas, "should be a non-negative integer");
  else if (replicas->as_int() > INT32_MAX)
    errors.invalid(path, *replicas, "should be less than or equal to 2147483647");
}

json::Value cell_of(const api::schema::PrinterColumn& column, const json::Value& object,
                    std::int64_t now_unix_ms) {
  constexpr std::size_t kMostSteps = 100'000, kMostBytes = 16 * 1024;
  const Result<std::vector<const json::Value*>> found =
      api::find_json_path(column.json_path, object, kMostSteps);
  if (!found.ok() || found->empty() || found->front()->is_null()) return nullptr;
  const json::Value& value = *found->front();
  if (column.type == "string") {
    if (value.is_string()) return utf8_start(value.as_string(), kMostBytes);
    return utf8_repaired(json::write_start(value, kMostBytes));
  }
  if (column.type == "date" && value.is_string()) {
    std::int64_t then_ms = 0;
    if (value.as_string().empty()) return "<unknown>";
    return parse_rfc3339(value.as_string(), &then_ms) ? api::human_duration(now_unix_ms - then_ms)
                                                      : "<invalid>";
  }
  if (column.type == "integer" && value.type() == json::Type::kDouble) {
    if (std::fabs(value.as_double()) > 9e18) return nullptr;
    return static_cast<std::int64_t>(value.as_double());
  }
  const bool fits = column.type == "boolean" ? value.is_bool() : column.type != "date" && value.is_number();
  return fits ? value : json::Value();
}

void bring_into_shape(const custom::SchemaNode& schema, json::Value& object) {
  custom::prune(schema, object);
  custom::set_defaults(schema, object, kMaxDefaultBytesWithStatus);
}

// Built-in kinds refuse these names.
void warn_of_finalizers(const json::Value* old, const json::Value& object,
                        std::vector<std::string>& warnings) {
  constexpr std::size_t kMostWarnings = 50;
  const auto names_without_path = [](const json::Value& of) {
    std::set<std::string_view> names;
    for (const json::Value& name : json::list_at_path(of, {"metadata", "finalizers"})) {
      if (name.is_string() && !name.as_string().contains('/')) names.insert(name.as_string());
    }
    return names;
  };
  const auto known = old == nullptr ? std::set<std::string_view>() : names_without_path(*old);
  for (const std::string_view name : names_without_path(object)) {
    if (warnings.size() >= kMostWarnings) return;
    if (known.contains(name) || name == "kubernetes" || name == "orphan" || name == "foregroundDeletion")
      continue;
    warnings.push_back("metadata.finalizers: \"" + std::string(name) +
                       "\": prefer a domain-qualified finalizer name" +
                       (!name.contains('.') ? "" : " including a path (/)") +
                       " to avoid accidental conflicts with other finalizer writers");
  }
}

}  // namespace

CustomKind::CustomKind(const Definition& of, const json::Value& settings_in)
    : definition(of),
      settings(without_schema(settings_in)),
      api_version(api::join_api_version(of.group, text_at(settings, "name"))),
      has_status(settings.find_path({"subresources", "status"}) != nullptr),
      type_name_(type_name_of(of, text_at(settings, "name"))),
      type_(object_type(type_name_)) {
  if (has_status) subresources_.emplace_back("status");
  if (const json::Value* paths = settings.find_path({"subresources", "scale"})) {
    subresources_.emplace_back("scale");
    scale = ScalePaths{paths->get_string("specReplicasPath"), paths->get_string("statusReplicasPath"),
                       paths->get_string("labelSelectorPath")};
  }
  for (const json::Value& field : json::list_at(settings, "selectableFields")) {
    const std::string_view path = text_at(field, "jsonPath");
    if (!path.empty()) field_selectors_.push_back(path.substr(1));
  }
  add_columns();

  group = storage_group = of.group;
  version = text_at(settings, "name");
  kind = text_at(of.names, "kind");
  list_kind = text_at(of.names, "listKind");
  plural = of.plural;
  singular = text_at(of.names, "singular");
  short_names = of.short_names;
  categories = of.categories;
  namespaced = of.namespaced;
  verbs = kVerbs;
  custom = true;
  subresources = subresources_;
  field_selectors = field_selectors_;
  columns = columns_;
  served = settings.get_bool("served");
  type = &type_;
  stored_start_ = "{\"kind\":" + json::write(kind) + ",\"apiVersion\":" + json::write(api_version);
}

const custom::SchemaNode& CustomKind::schema() const {
  definition.compile();
  return schema_;
}

void CustomKind::add_columns() {
  columns_.push_back({"Name", "string", "name", "Name of the object.", ".metadata.name"});
  for (const json::Value& column : json::list_at(settings, "additionalPrinterColumns")) {
    std::string_view description = text_at(column, "description");
    if (description.empty()) {
      description = texts_.emplace_back("Custom resource definition column (in JSONPath format): " +
                                        column.get_string("jsonPath"));
    }
    columns_.push_back({text_at(column, "name"), text_at(column, "type"), text_at(column, "format"),
                        description, text_at(column, "jsonPath"),
                        static_cast<std::int32_t>(column.get_int("priority"))});
  }
  if (columns_.size() == 1)
    columns_.push_back(
        {"Age", "date", "", "Time since the object was created.", ".metadata.creationTimestamp"});
}

// The store counts versions from 1, so no stored entry has this one.
constexpr std::int64_t kVersionOfConverted = -1;

store::EntryPtr make_converted_entry(const store::Entry& stored, std::string_view bytes,
                                     std::size_t splice_at) {
  return store::make_entry(stored.key, bytes, stored.create_revision, stored.mod_revision,
                           kVersionOfConverted, splice_at);
}

bool is_converted_entry(const store::Entry& entry) { return entry.version == kVersionOfConverted; }

bool CustomKind::is_served_as_stored(const store::Entry& entry) const {
  if (is_converted_entry(entry)) return true;
  return entry.mod_revision > definition.unchanged_since && entry.value.starts_with(stored_start_);
}

bool CustomKind::needs_webhook(std::string_view stored) const {
  return !definition.webhook.is_null() && !stored.empty() && !stored.starts_with(stored_start_);
}

json::Value CustomKind::served_with_defaults(json::Value stored) const {
  const CustomKind* written = definition.find_version(text_at(stored, "apiVersion"));
  if (written != nullptr) bring_into_shape(written->schema(), stored);
  if (written == this) return stored;
  stored.set("apiVersion", api_version);
  custom::prune(schema(), stored);
  return stored;
}

json::Value CustomKind::stored_form(json::Value object) const {
  const CustomKind& storage = definition.storage_version();
  if (definition.webhook.is_null()) object.set("apiVersion", storage.api_version);
  bring_into_shape(text_at(object, "apiVersion") == storage.api_version ? storage.schema() : schema(),
                   object);
  drop_zero_fractions(object);
  return object;
}

void CustomKind::check(const json::Value* old, const json::Value& object, bool only_status,
                       api::StatusCauses& out, std::vector<std::string>& warnings) const {
  const DocumentPath root;
  if (!only_status) {
    custom::check_value(schema(), object, old, root, out);
  } else if (const custom::SchemaNode* node = schema().property("status");
             node != nullptr && object.find("status")) {
    // As in Kubernetes, a null in place of a missing status is no change.
    custom::check_value(*node, *object.find("status"), &json::member_or_null(*old, "status"),
                        root.member("status"), out);
  }
  rules_->check(object, old, out, warnings);
  FieldErrors errors(out);
  if (!only_status) refuse_other_spellings(old, object, errors);
  if (!only_status && out.empty()) warn_of_finalizers(old, object, warnings);
  if (!scale) return;
  if (!only_status) check_replicas(object, scale->spec_replicas, errors);
  check_replicas(object, scale->status_replicas, errors);
  if (const json::Value* selector = find_scale_value(object, scale->selector);
      selector && !selector->is_string())
    errors.invalid(scale->selector, *selector, "should be a string");
}

json::Array CustomKind::table_cells(const json::Value& object, std::int64_t now_unix_ms) const {
  json::Array cells;
  for (const api::schema::PrinterColumn& column : columns)
    cells.push_back(cell_of(column, object, now_unix_ms));
  return cells;
}

const CustomKind* custom_kind(const api::schema::Resource& resource) {
  return resource.custom ? static_cast<const CustomKind*>(&resource) : nullptr;
}

Definition::Definition(store::EntryPtr stored, const json::Value& object)
    : entry(std::move(stored)),
      name(object.get_string_path({"metadata", "name"})),
      fingerprint(fingerprint_of(object)),
      group(object.get_string_path({"spec", "group"})),
      plural(object.get_string_path({"spec", "names", "plural"})),
      namespaced(object.get_string_path({"spec", "scope"}) == "Namespaced"),
      names(value_at(object, {"status", "acceptedNames"})),
      webhook(object.get_string_path({"spec", "conversion", "strategy"}) == "Webhook"
                  ? value_at(object, {"spec", "conversion", "webhook"})
                  : json::Value()),
      unchanged_since(value_at(object, {"metadata"}).get_int("generation") == 1 ? entry->create_revision
                                                                                : entry->mod_revision),
      short_names(texts_at(names, "shortNames")),
      categories(texts_at(names, "categories")) {
  for (const json::Value& settings : json::list_at_path(object, {"spec", "versions"})) {
    const CustomKind& added = versions_.emplace_back(*this, settings);
    if (storage_ == nullptr || settings.get_bool("storage")) storage_ = &added;
  }
  for (CustomKind& kind : versions_) {
    if (kind.settings.get_bool("deprecated")) kind.deprecation_warning = deprecation_of(kind);
  }
}

void Definition::compile() const {
  if (is_compiled()) return;
  const std::lock_guard lock(compiling_);
  if (is_compiled()) return;
  const api::ApiResult<json::Value> object = decode_stored(*entry);
  // These bytes were parsed successfully before, so only a lack of memory can cause a failure.
  if (!object.ok()) throw std::bad_alloc();
  custom::DefinitionCost cost{.most_program_bytes = 32u << 20};  // earlier releases accepted this much
  custom::SchemaCompiler compiler;
  auto kind = versions_.begin();
  for (const json::Value& settings : json::list_at_path(*object, {"spec", "versions"})) {
    const json::Value& schema = value_at(settings, {"schema", "openAPIV3Schema"});
    kind->schema_ = compiler.compile(schema);
    kind->rules_.emplace(schema, kind->schema_, cost);
    ++kind;
  }
  is_compiled_.store(true, std::memory_order_release);
}

std::string Definition::fingerprint_of(const json::Value& object) {
  std::string text = json::write(value_at(object, {"spec"}));
  json::write_to(value_at(object, {"status", "acceptedNames"}), text);
  // Two specs with the same hash can be constructed, but their generations differ. A deletion also increments
  // the generation. It does not count, because watches must continue until the objects are deleted.
  const json::Value& metadata = value_at(object, {"metadata"});
  const std::int64_t generation =
      metadata.get_int("generation") - (metadata.get_string("deletionTimestamp").empty() ? 0 : 1);
  return metadata.get_string("uid") + "/" + std::to_string(generation) + "/" + std::to_string(fnv1a_64(text));
}

const CustomKind* Definition::find_version(std::string_view api_version) const {
  for (const CustomKind& kind : versions_) {
    if (kind.api_version == api_version) return &kind;
  }
  return nullptr;
}

void Definition::retire() const {
  std::unique_lock lock(mutex_);
  retired_ = true;
  const auto listeners = std::exchange(listeners_, {});
  lock.unlock();
  for (const auto& weak : listeners) {
    if (const auto listener = weak.lock()) (*listener)();
  }
}

void Definition::on_retired(const std::shared_ptr<std::function<void()>>& listener) const {
  std::unique_lock lock(mutex_);
  if (retired_) {
    lock.unlock();
    return (*listener)();
  }
  if (listeners_.size() == listeners_.capacity()) {
    std::erase_if(listeners_, [](const auto& weak) { return weak.expired(); });
    listeners_.reserve(2 * listeners_.size());  // amortizes the scan of all listeners
  }
  listeners_.push_back(listener);
}

const json::Value* find_scale_value(const json::Value& object, std::string_view path) {
  if (path.empty()) return nullptr;
  const json::Value* at = &object;
  for (const std::string_view name : PartsOf(path.substr(1), '.')) {
    if (at != nullptr) at = at->find(name);
  }
  return at == nullptr || at->is_null() ? nullptr : at;
}

}  // namespace coxswain::registry
