// version: one object as it was at a revision or a time, and as it is now.
#include "libs/registry/insight/past.h"
#include "libs/registry/insight/secret_values.h"

namespace coxswain::registry::insight {
namespace {

json::Value shown_version(const store::EntryPtr& entry) {
  return entry == nullptr ? json::Value() : object_of(*without_secret_values(entry));
}

// Returns the fields that differ, although the answer does not show it.
json::Array hidden_changes(const store::EntryPtr& then, const store::EntryPtr& now) {
  constexpr std::size_t kMostPaths = 1'000;
  json::Array paths;
  if (then == nullptr || now == nullptr || without_secret_values(now) == now) return paths;
  const Version before(then), after(now);
  for (const std::string& path : api::changed_paths(before.fields(), after.fields())) {
    if ((before.is_hidden(path) || after.is_hidden(path)) && paths.size() < kMostPaths)
      paths.emplace_back(path);
  }
  return paths;
}

api::ApiResult<json::Value> answer_version(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_ASSIGN_OR_RETURN(const PastObject object, past.object());
  COX_ASSIGN_OR_RETURN(const store::Revision revision, past.revision_named(request.query.text("at")));
  if (revision <= object.query.after)
    return api::expired(
        "the namespace was created or restored later: name a later time, or ask a user who may read " +
        name_of_kind(*object.kind) + " in all namespaces");
  COX_ASSIGN_OR_RETURN(const Entries found, past.unfiltered_state(object.query, revision, 8 << 20));
  store::EntryPtr then = found.empty() ? nullptr : found[0];
  if (past.has_gaps()) {
    // The change that has written this version may still be recorded.
    archive::Query own = object.query;
    own.after = revision - 1;
    own.upto = revision;
    bool is_known = false;
    COX_RETURN_IF_ERROR(past.unfiltered_changes(own, [&](const archive::Change& change) {
      then = change.after;
      return is_known = true;
    }));
    if (!is_known)
      return api::expired("the history does not reach back to the revision " + std::to_string(revision) +
                          " without a gap: `coxctl history` lists the known versions");
  }
  if (then != nullptr && then->value.empty())
    return api::expired(
        "this version is unreadable: its encryption key is gone, or it was dropped because its "
        "namespace wrote too much. Name another version");
  COX_ASSIGN_OR_RETURN(const store::EntryPtr now, past.unfiltered_current(object));
  return json::Value::object({{"object", reference_to(*object.kind, object.ns, object.name)},
                              {"revision", revision},
                              {"then", shown_version(then)},
                              {"now", shown_version(now)},
                              {"hiddenChanges", hidden_changes(then, now)}});
}

}  // namespace

Endpoint make_version() {
  return {.name = "version",
          .help = "Returns an object as it was at a revision or a time, and as it is now.",
          .parameters = parameters_of_object(
              {required_parameter("at", "A revision, an age such as 2h or 3d, or a time in RFC 3339.")}),
          .answer = answer_version,
          .reads_history = true};
}

}  // namespace coxswain::registry::insight
