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

// Returns why the object must not be deleted, or "".
std::string reason_to_keep(Reader& reader, const PastObject& object, const store::EntryPtr& current) {
  if (holds_data(*object.kind)) return "it may hold data";
  const Dependents dependents(reader, object.ns);
  std::vector<Dependents::Object> removed = {{object.kind, current}};
  TextViewSet keys = {current->key};
  for (std::size_t i = 0; i < removed.size() && !reader.is_out_of_time(); ++i) {
    for (const Dependents::Object& one : dependents.of(*removed[i].kind, *removed[i].entry)) {
      // A controller adopts the matching objects that exist already.
      if (holds_data(*one.kind) || one.entry->create_revision < current->create_revision)
        return "it would take " + name_of_kind(*one.kind) + "/" +
               std::string(split_key(one.entry->key).name) + " with it, which " +
               (holds_data(*one.kind) ? "may hold data" : "is older");
      if (keys.insert(one.entry->key).second) removed.push_back(one);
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
  if (const std::string why = reason_to_keep(request.reader, object, current); !why.empty())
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
