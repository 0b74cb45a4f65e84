#include "libs/registry/insight/removal_plan.h"

#include <algorithm>

#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/own_changes.h"
#include "libs/registry/insight/relations.h"
#include "libs/registry/insight/revival.h"
#include "libs/registry/insight/undo_plans.h"

namespace coxswain::registry::insight {
namespace {

// An undelete could not bring back the data or the other objects that go with these.
bool holds_data(const Kind& kind) {
  constexpr std::string_view kKinds[] = {"namespaces", "persistentvolumeclaims", "persistentvolumes",
                                         "customresourcedefinitions.apiextensions.k8s.io"};
  return std::ranges::contains(kKinds, name_of_kind(kind));
}

// Returns why a dependent must not be deleted with the object of `creation`, or "".
std::string_view reason_to_keep_dependent(Past& past, const Dependents::Object& one,
                                          const archive::Change& creation) {
  if (holds_data(*one.kind)) return "may hold data";
  // A controller adopts the matching objects that exist already.
  if (one.entry->create_revision < creation.revision) return "is older";
  if (is_recreated_by_owner(object_of(*one.entry))) return "";
  const std::optional<archive::Change> own =
      past.unfiltered_creation(one.entry->key, one.entry->create_revision);
  const bool is_foreign = !own || (is_by_user(*own) && !is_same_command(own->author, creation.author));
  return is_foreign ? "another command has created" : "";
}

// Returns why the object must not be deleted, or "".
std::string reason_to_keep(Reader& reader, Past& past, const Dependents::Object& object,
                           const std::string& ns, const archive::Change& creation) {
  if (holds_data(*object.kind)) return "it may hold data";
  const Dependents dependents(reader, ns, true);
  std::vector<Dependents::Object> removed = {object};
  TextViewSet keys = {object.entry->key};
  for (std::size_t i = 0; i < removed.size() && !reader.is_out_of_time(); ++i) {
    for (const Dependents::Object& one : dependents.of(*removed[i].kind, *removed[i].entry)) {
      if (reader.is_out_of_time() || !keys.insert(one.entry->key).second) continue;
      removed.push_back(one);
      const std::string_view reason = reason_to_keep_dependent(past, one, creation);
      if (reason.empty()) continue;
      const KeyParts key = split_key(one.entry->key);
      if (!reader.may_read(*one.kind, key.ns, key.name))
        return "it would take an object with it that you may not read";
      return "it would take " + name_of_kind(*one.kind) + "/" + std::string(key.name) + " with it, which " +
             std::string(reason);
    }
  }
  return reader.is_out_of_time() ? "the search for its dependents took too long" : "";
}

json::Value step_to_delete(const PastObject& object, const store::Entry& current) {
  json::Value step = step_for(object_of(current), std::string(object.kind->resource->plural), "patch");
  step.set("method", "DELETE");
  step.set("contentType", "application/json");
  json::Value& body = step.set("body", json::Value::object({{"propagationPolicy", "Background"}}));
  body["preconditions"].set("resourceVersion", std::to_string(current.mod_revision));
  return step;
}

}  // namespace

api::ApiResult<json::Value> plan_removal(const Request& request, Past& past, const PastObject& object,
                                         const store::EntryPtr& current) {
  archive::Query query = object.query;
  query.after = current->create_revision - 1;
  query.upto = current->mod_revision;
  query.newest_first = query.with_values = false;
  std::optional<archive::Change> creation;
  bool was_changed = false;
  COX_RETURN_IF_ERROR(past.unfiltered_changes(query, [&](const archive::Change& change) {
    if (!creation) creation = change;
    was_changed = is_by_user(change) && !is_same_command(creation->author, change.author);
    return !was_changed;
  }));
  if (request.reader.is_out_of_time() || !creation || creation->revision != current->create_revision)
    return api::expired("the history does not have the creation of " + label_of(object) +
                        ". To remove it, use `coxctl delete " + label_of(object) + "`");
  const json::Value reference = reference_to(*object.kind, object.ns, object.name);
  json::Array notes, conflicts, steps;
  if (const std::string why =
          reason_to_keep(request.reader, past, {object.kind, current}, object.ns, *creation);
      !why.empty())
    notes.push_back(json::Value::object(
        {{"object", reference},
         {"text", "stays, because " + why + ". `coxctl delete --preview` shows what would go with it"}}));
  else if (was_changed)
    conflicts.emplace_back("the object");
  else
    steps.push_back(step_to_delete(object, *current));
  json::Value answer = json::Value::object({{"object", reference},
                                            {"action", "delete"},
                                            {"ofCommand", true},
                                            {"changes", json::Value::array({describe_change(*creation)})},
                                            {"conflicts", std::move(conflicts)},
                                            {"notes", std::move(notes)},
                                            {"steps", std::move(steps)}});
  past.add_coverage(answer);
  return answer;
}

}  // namespace coxswain::registry::insight
