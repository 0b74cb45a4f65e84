#include "libs/api/apply/managed_fields.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "libs/api/apply/changes.h"
#include "libs/api/apply/field_set.h"
#include "libs/api/apply/managers.h"
#include "libs/api/apply/merge.h"
#include "libs/api/apply/other_versions.h"
#include "libs/common/base/clock.h"

namespace coxswain::api::apply {
namespace {

constexpr std::string_view kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
constexpr std::string_view kKubectl = "kubectl";
constexpr std::size_t kMaxAnnotationBytes = 256 * 1024;
constexpr std::size_t kMaxNameBytes = 512;  // the limit for an entry's apiVersion or subresource

Manager identity_of(const Writer& writer, bool applies, Managers& managers) {
  const auto written = [&](std::string_view text) {
    return needs_escapes(text) ? managers.keep(escaped(text)) : text;
  };
  return {written(writer.manager.empty() ? "unknown" : writer.manager), applies, written(writer.api_version),
          written(writer.subresource)};
}

std::string writable(std::string fields, const Writer& writer) {
  if (writer.without_status) fields = outside(FieldSet(fields), FieldSet(R"({"f:status":{}})"));
  return writer.only.empty() ? fields : inside(FieldSet(fields), FieldSet(writer.only));
}

Changes writable(Changes changes, const Writer& writer) {
  return {writable(std::move(changes.changed), writer), writable(std::move(changes.removed), writer)};
}

// For each changed or removed field that has another path in the other API version, adds that path too.
Changes with_renamed(const Writer& writer, Changes changes) {
  for (const RenamedField& field : writer.renamed) {
    for (std::string* set : {&changes.changed, &changes.removed}) {
      if (!inside(FieldSet(*set), FieldSet(field.here)).empty())
        *set = unite(FieldSet(*set), FieldSet(field.there));
    }
  }
  return changes;
}

bool needs_conversion(const Writer& writer, const Manager& manager) {
  return writer.other_versions != nullptr && !manager.fields.empty() &&
         manager.api_version != writer.api_version && writer.other_versions->schema_of(manager.api_version);
}

// The changes of a write, as paths in the API version of each manager.
class VersionedChanges {
 public:
  struct Sets {
    explicit Sets(Changes given) : texts(std::move(given)) {}
    const Changes texts;
    const FieldSet changed{texts.changed}, removed{texts.removed};
  };

  VersionedChanges(const Writer& writer, Changes changes)
      : writer_(writer), own_(with_renamed(writer, std::move(changes))) {}

  // After an error, the remaining versions have the writer's paths.
  ApiResult<void> convert(const json::Value& old, const json::Value& object, const Comparison& how,
                          Managers& managers) {
    if (writer_.other_versions == nullptr || are_only_in_metadata()) return {};
    for (const Manager& other : managers.all()) {
      if (!needs_conversion(writer_, other) || converted_.contains(other.api_version)) continue;
      COX_ASSIGN_OR_RETURN(Changes changes,
                           compare_in(*writer_.other_versions, other.api_version, old, object, how));
      converted_.emplace(other.api_version, writable(std::move(changes), writer_));
    }
    return {};
  }

  const Sets& of(const Manager& manager) const {
    const auto found = converted_.find(manager.api_version);
    return found == converted_.end() ? own_ : found->second;
  }

 private:
  // Metadata is the same in all versions. So finalizers can be removed while the conversion webhook is down.
  bool are_only_in_metadata() const {
    const FieldSet metadata(R"({"f:metadata":{}})");
    return outside(own_.changed, metadata).empty() && outside(own_.removed, metadata).empty();
  }

  const Writer& writer_;
  const Sets own_;
  std::map<std::string_view, Sets> converted_;
};

// Other managers lose ownership of the fields that were changed or removed.
void take_from_others(const VersionedChanges& changes, const Manager& writer, Managers& managers) {
  for (Manager& other : managers.all()) {
    if (&other == &writer) continue;
    for (const FieldSet* lost : {&changes.of(other).changed, &changes.of(other).removed}) {
      if (!lost->text().empty()) managers.set_fields(other, outside(FieldSet(other.fields), *lost));
    }
  }
}

void add_update(const KindSchema& kind, const json::Value* old, const json::Value& object,
                const Writer& writer, Managers& managers) {
  const json::Value nothing;
  Changes changes =
      compare(kind, old == nullptr ? nothing : *old, object, {.without_status = writer.without_status});
  Manager& own = managers.entry(identity_of(writer, false, managers));
  if (managers.all().size() > 1) {
    VersionedChanges in_all_versions(writer, changes);
    // As in Kubernetes, an update does not fail because of its managedFields.
    if (old != nullptr) (void)in_all_versions.convert(*old, object, {}, managers);
    take_from_others(in_all_versions, own, managers);
  }
  if (!changes.removed.empty())
    managers.set_fields(own, outside(FieldSet(own.fields), FieldSet(changes.removed)));
  if (changes.changed.empty()) return;
  own.time = writer.time;
  managers.set_fields(own, own.fields.empty() ? std::move(changes.changed)
                                              : unite(FieldSet(own.fields), FieldSet(changes.changed)));
}

// Removes the fields that the writer applied `earlier`, and that no manager owns now.
ApiResult<void> remove_given_up(const KindSchema& kind, const Writer& writer, const Manager& earlier,
                                const Manager& own, Managers& managers, json::Value& object) {
  const auto is_foreign = [&](const Manager& manager) { return needs_conversion(writer, manager); };
  if (!is_foreign(earlier) && (earlier.fields.empty() || earlier.fields == own.fields)) return {};
  if (is_foreign(earlier) || std::ranges::any_of(managers.all(), is_foreign)) {
    const Manager given_up{.api_version = is_foreign(earlier) ? earlier.api_version : writer.api_version,
                           .fields = earlier.fields};
    COX_ASSIGN_OR_RETURN(object, prune_across_versions(*writer.other_versions, given_up, managers, object));
    return {};
  }
  std::vector<std::string_view> sets;
  for (const Manager& manager : managers.all()) sets.push_back(manager.fields);
  const std::string united = sets.size() == 1 ? "" : unite_all(sets);
  prune(kind, FieldSet(earlier.fields), FieldSet(sets.size() == 1 ? sets.front() : united), object);
  return {};
}

// --- client-side apply -----------------------------------------------------------------------------

// Returns the annotation in which client-side apply keeps its configuration, or null if there is none.
const json::Value* last_applied(const json::Value& object) {
  const json::Value* text = object.find_path({"metadata", "annotations", kLastApplied});
  return text != nullptr && text->is_string() && !text->as_string().empty() ? text : nullptr;
}

// Returns the fields that still have the values of the last client-side apply. They count as kubectl's.
std::string fields_of_last_applied(const KindSchema& kind, const json::Value& live, const Writer& writer) {
  const json::Value* text = last_applied(live);
  if (text == nullptr) return {};
  json::ParseOptions bounds;
  bounds.max_values = json::max_values_of(text->as_string().size());
  const Result<json::Value> last = json::parse(text->as_string(), bounds);
  if (!last.ok() || last->get_string("apiVersion") != writer.api_version) return {};
  if (!check_configuration(kind, *last).ok()) return {};
  const Changes since = compare(kind, *last, live, {});
  const std::string applied = fields_of(kind, *last);
  const std::string present = outside(FieldSet(applied), FieldSet(since.removed));
  return outside(FieldSet(present), FieldSet(since.changed));
}

json::Value sorted(json::Value value) {
  if (value.is_array()) {
    for (json::Value& element : value.as_array()) element = sorted(std::move(element));
  }
  if (!value.is_object()) return value;
  std::vector<json::Member*> members;
  for (json::Member& member : value.as_object()) members.push_back(&member);
  std::sort(members.begin(), members.end(), [](const auto* a, const auto* b) { return a->first < b->first; });
  json::Object out;
  for (json::Member* member : members)
    out.append(std::move(member->first), sorted(std::move(member->second)));
  return out;
}

// Keeps the last-applied annotation up to date, so that a user can go back to client-side apply.
void renew_last_applied(json::Value configuration, json::Value& object) {
  if (json::Value* given = configuration.find_path({"metadata", "annotations"})) given->erase(kLastApplied);
  json::Value& annotations = object["metadata"]["annotations"];
  annotations.set(kLastApplied, json::write(sorted(std::move(configuration))) + "\n");
  std::size_t bytes = 0;
  for (const auto& [name, value] : annotations.as_object())
    bytes += name.size() + (value.is_string() ? value.as_string().size() : 0);
  if (bytes > kMaxAnnotationBytes) annotations.erase(kLastApplied);
}

// --- conflicts -------------------------------------------------------------------------------------

struct Conflict {
  const Manager* manager;
  std::string fields;
};

std::string describe(const Manager& manager) {
  std::string text = "\"" + std::string(manager.name) + "\"";
  if (!manager.subresource.empty()) text += " with subresource \"" + std::string(manager.subresource) + "\"";
  if (!manager.applies) text += " using " + std::string(manager.api_version);
  return text;
}

Status status_of(std::vector<Conflict> conflicts) {
  std::sort(conflicts.begin(), conflicts.end(), [](const Conflict& a, const Conflict& b) {
    return a.manager->identity() < b.manager->identity();
  });
  Status status(409, "Conflict", "");
  std::size_t count = 0;
  std::string lines;
  for (const Conflict& conflict : conflicts) {
    std::vector<std::string> paths;
    count += list_paths(FieldSet(conflict.fields), StatusCauses::kMax - status.causes.size(), paths);
    if (paths.empty()) continue;
    const std::string other = describe(*conflict.manager);
    lines += (lines.empty() ? "" : "\n") + ("conflicts with " + other + ":");
    for (std::string& path : paths) {
      lines += "\n- " + path;
      status.causes.push_back({"FieldManagerConflict", "conflict with " + other, std::move(path)});
    }
  }
  if (count > status.causes.size())
    lines += "\nand " + std::to_string(count - status.causes.size()) + " more";
  status.message = count == 1 ? "Apply failed with 1 conflict: " + status.causes.front().message + ": " +
                                    status.causes.front().field
                              : "Apply failed with " + std::to_string(count) + " conflicts: " + lines;
  return status;
}

std::vector<Conflict> find_conflicts(const VersionedChanges& changes, const Manager& writer,
                                     Managers& managers) {
  std::vector<Conflict> conflicts;
  for (const Manager& other : managers.all()) {
    const FieldSet& changed = changes.of(other).changed;
    if (&other == &writer || changed.text().empty()) continue;
    std::string fields = overlap(FieldSet(other.fields), changed);
    if (!fields.empty()) conflicts.push_back({&other, std::move(fields)});
  }
  return conflicts;
}

void allow(const FieldSet& allowed, std::vector<Conflict>& conflicts) {
  for (Conflict& conflict : conflicts) conflict.fields = difference(FieldSet(conflict.fields), allowed);
  std::erase_if(conflicts, [](const Conflict& conflict) { return conflict.fields.empty(); });
}

// --- managedFields from clients --------------------------------------------------------------------

std::optional<Manager> manager_of(const json::Value& entry, Managers& managers) {
  const std::string name = entry.get_string("manager"), operation = entry.get_string("operation");
  const std::string version = entry.get_string("apiVersion"), subresource = entry.get_string("subresource");
  if ((operation != "Apply" && operation != "Update") || entry.get_string("fieldsType") != "FieldsV1" ||
      version.empty() || name.size() > kMaxManagerBytes || version.size() > kMaxNameBytes ||
      subresource.size() > kMaxNameBytes)
    return std::nullopt;
  const json::Value* given = entry.find("fieldsV1");
  std::optional<std::string> fields = given == nullptr ? std::string() : set_of_json(*given);
  if (!fields) return std::nullopt;
  const auto keep = [&](std::string text) { return text.empty() ? "" : managers.keep(std::move(text)); };
  std::int64_t unix_ms = 0;
  const bool has_time = parse_rfc3339(entry.get_string("time"), &unix_ms);
  return Manager{keep(escaped(name)),
                 operation == "Apply",
                 keep(escaped(version)),
                 keep(escaped(subresource)),
                 keep(has_time ? format_rfc3339(unix_ms) : ""),
                 keep(*std::move(fields))};
}

}  // namespace

ManagedFields record_update(const KindSchema& kind, const json::Value* old, const json::Value& object,
                            std::string_view managed_fields, const Writer& writer) {
  if (old != nullptr && managed_fields.empty()) return {};
  Managers managers(managed_fields);
  add_update(kind, old, object, writer, managers);
  managers.limit_updaters();
  return {managers.write(), managers.owners_changed()};
}

ApiResult<ApplyResult> apply_configuration(const KindSchema& kind, const json::Value* old,
                                           const json::Value& configuration, std::string_view managed_fields,
                                           const Writer& writer, bool force) {
  Managers managers(managed_fields);
  if (old != nullptr && managed_fields.empty()) {
    Writer unknown = writer;
    unknown.manager = "before-first-apply";
    add_update(kind, nullptr, *old, unknown, managers);
    for (Manager& manager : managers.all())
      managers.set_fields(manager, writable(std::string(manager.fields), writer));
  }
  const Manager identity = identity_of(writer, true, managers);
  const auto found = std::ranges::find(managers.all(), identity.identity(), &Manager::identity);
  const Manager earlier = found == managers.all().end() ? identity : *found;
  Manager& own = managers.entry(identity);
  managers.set_fields(own, writable(fields_of(kind, configuration), writer));

  json::Value object = old == nullptr ? json::Value() : *old;
  merge(kind, configuration, object);
  COX_RETURN_IF_ERROR(remove_given_up(kind, writer, earlier, own, managers, object));
  if (old == nullptr || !(object == *old)) own.time = writer.time;

  if (old != nullptr && managers.all().size() > 1) {
    VersionedChanges changes(writer, writable(compare(kind, *old, object, {.applied = true}), writer));
    COX_RETURN_IF_ERROR(changes.convert(*old, object, {.applied = true}, managers));
    std::vector<Conflict> conflicts;
    if (!force) conflicts = find_conflicts(changes, own, managers);
    if (!conflicts.empty() && writer.manager == kKubectl)
      allow(FieldSet(managers.keep(fields_of_last_applied(kind, *old, writer))), conflicts);
    if (!conflicts.empty()) return status_of(std::move(conflicts));
    take_from_others(changes, own, managers);
  }
  if (writer.manager == kKubectl && last_applied(object) != nullptr)
    renew_last_applied(configuration, object);
  return ApplyResult{std::move(object), {managers.write(), managers.owners_changed()}};
}

std::optional<std::string> managed_fields_of(const json::Value& list) {
  if (!list.is_array()) return std::nullopt;
  const json::Array& entries = list.as_array();
  if (entries.size() == 1 && entries.front() == json::Value::object()) return std::string();
  Managers managers("");
  std::vector<Manager>& all = managers.all();
  for (const json::Value& entry : entries) {
    const std::optional<Manager> manager = manager_of(entry, managers);
    if (!manager) return std::nullopt;
    all.push_back(*manager);
  }
  // If several entries have the same manager identity, the last one wins.
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.identity() < b.identity(); });
  for (std::size_t i = 1; i < all.size(); ++i) {
    if (all[i - 1].identity() == all[i].identity()) all[i - 1].fields = {};
  }
  return managers.write();
}

}  // namespace coxswain::api::apply
