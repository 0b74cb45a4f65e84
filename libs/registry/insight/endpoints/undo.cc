// undo: the request that takes back changes of an object, or the caller's own last change.
#include "libs/api/meta/apply_set.h"
#include "libs/api/patch/difference.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/own_changes.h"
#include "libs/registry/insight/removal_plan.h"
#include "libs/registry/insight/reversal.h"
#include "libs/registry/insight/revival.h"
#include "libs/registry/insight/undo_plans.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostUndoneChanges = 200, kMostUndoneFields = 200;

api::Status nothing_to_undo(const std::string& why) { return api::Status(409, "Conflict", why); }

// Takes back changes of one object, the newest first.
class Undoing {
 public:
  Undoing(const Request& request, Past& past, const PastObject& object, store::EntryPtr current)
      : object_(object),
        current_(std::move(current)),
        is_part_(request.query.flag("ofCommand")),
        secrets_(request, past) {}

  // Returns false if the change has touched nothing that undo changes.
  api::ApiResult<bool> add(const archive::Change& change) {
    const std::string label = label_of(object_);
    if (is_part_ && !author_of_newest_) author_of_newest_ = change.author;
    if (is_part_ && !is_same_command(*author_of_newest_, change.author)) return false;
    if (change.revision <= current_->create_revision && change.before != nullptr)
      return nothing_to_undo(label + " was deleted and created again since then: `coxctl history " + label +
                             "` shows the old versions");
    if (change.before == nullptr)
      return nothing_to_undo("there is no earlier version: " + label + " was created at the revision " +
                             std::to_string(change.revision) + ". To remove it, use `coxctl delete " + label +
                             "`");
    if (change.after == nullptr || !is_by_user(change)) return false;
    COX_RETURN_IF_ERROR(check_readable(change));
    const json::Value before = editable_part(object_of(*change.before));
    const json::Value after = editable_part(object_of(*change.after));
    if (before == after) return false;
    if (changes_.size() == kMostUndoneChanges)
      return api::bad_request("that would take back more than 200 changes: name a later time");
    wanted_ = take_back(before, after, wanted_, conflicts_);
    changes_.push_back(describe_change(change));
    return true;
  }

  api::ApiResult<json::Value> answer() {
    for (const json::Value& change : changes_) {
      if (name_of_kind(*object_.kind) != "secrets") break;
      COX_ASSIGN_OR_RETURN(const bool may_read,
                           secrets_.may_read(object_.ns, object_.name, change.get_int("revision")));
      if (!may_read)
        return api::Status(
            403, "Forbidden",
            "you may not write this Secret, or could not read it before that change: ask an administrator");
    }
    const Version now(archive::with_value(*current_, json::write(now_)));
    const Version then(archive::with_value(*current_, json::write(wanted_)));
    const std::vector<std::string> paths = api::changed_paths(now.fields(), then.fields());
    json::Array fields, steps;
    for (const std::string& path : paths) {
      if (fields.size() == kMostUndoneFields) break;
      json::Value& field = fields.emplace_back(json::Value::object({{"path", path}}));
      now.show(path, "before", field);
      then.show(path, "after", field);
    }
    if (wanted_ != now_) {
      json::Value& step = steps.emplace_back(
          step_for(object_of(*current_), std::string(object_.kind->resource->plural), "patch"));
      json::Value& patch = step.set("body", api::merge_patch_between(now_, wanted_));
      patch["metadata"].set("resourceVersion", std::to_string(current_->mod_revision));
      secrets_.withhold(step);
    }
    std::vector<std::string> conflicts(conflicts_.begin(), conflicts_.end());
    conflicts.resize(std::min(conflicts.size(), kMostUndoneFields));
    return json::Value::object({{"object", reference_to(*object_.kind, object_.ns, object_.name)},
                                {"action", "undo"},
                                {"ofCommand", is_part_},
                                {"changes", changes_},
                                {"fields", fields},
                                {"omittedFields", paths.size() - fields.size()},
                                {"conflicts", json::list_of_strings(conflicts)},
                                {"notes", notes()},
                                {"steps", steps}});
  }

  bool is_empty() const { return changes_.empty(); }

 private:
  json::Array notes() const {
    if (is_part_ || wanted_ == now_ || now_.find_path({"metadata", "labels", api::kPartOfSet}) == nullptr)
      return {};
    return {json::Value::object({{"object", reference_to(*object_.kind, object_.ns, object_.name)},
                                 {"text",
                                  "belongs to a set, whose other objects stay as they are. `coxctl undo` "
                                  "without an object takes back all of your last command"}})};
  }

  const PastObject& object_;
  const store::EntryPtr current_;
  const bool is_part_;  // of a command that is taken back as a whole
  std::optional<std::string> author_of_newest_;
  OldSecrets secrets_;
  const json::Value now_ = editable_part(object_of(*current_));
  json::Value wanted_ = now_;
  std::set<std::string> conflicts_;
  json::Array changes_;
};

// Takes back all changes by users that `query` selects, or only the last one. Returns null if there is none.
api::ApiResult<json::Value> plan_undo(const Request& request, Past& past, const PastObject& object,
                                      const archive::Query& query, bool only_last) {
  const std::string label = label_of(object);
  COX_ASSIGN_OR_RETURN(const store::EntryPtr current, past.unfiltered_current(object));
  if (current == nullptr)
    return nothing_to_undo(label + " does not exist. If it was deleted, use `coxctl undelete " + label + "`");
  Undoing undoing(request, past, object, current);
  api::ApiResult<bool> added = false;
  archive::Query upto_current = query;
  upto_current.upto = std::min(query.upto, current->mod_revision);
  COX_ASSIGN_OR_RETURN(
      const archive::Coverage coverage,
      past.unfiltered_changes(upto_current, [&](const archive::Change& change) {
        if (begins_deletion(change) && change.revision > current->create_revision)
          added = nothing_to_undo(label + " is being deleted. When it is gone, use `coxctl undelete " +
                                  label + "`");
        else
          added = undoing.add(change);
        return added.ok() && !(only_last && *added);
      }));
  if (!added.ok()) return added.error();
  if (coverage.stopped_at)
    return api::timeout("the history took too long to read: name a later time, or try again");
  if (!only_last && (past.has_gaps() || query.after < coverage.first))
    return api::expired("the history does not reach back to that time without a gap: name a later time");
  if (undoing.is_empty()) return json::Value();
  COX_ASSIGN_OR_RETURN(json::Value answer, undoing.answer());
  past.add_coverage(answer);
  return answer;
}

// For a write of a command that leaves nothing to take back.
json::Value empty_plan(const PastObject& object) {
  return json::Value::object({{"object", reference_to(*object.kind, object.ns, object.name)},
                              {"action", "undo"},
                              {"steps", json::Value::array()}});
}

api::ApiResult<json::Value> undo_named(const Request& request, Past& past) {
  COX_ASSIGN_OR_RETURN(const PastObject object, past.object());
  archive::Query query = object.query;
  const std::string at = request.query.text("at");
  const store::Revision only = request.query.number("revision");
  if (request.query.flag("ofCommand")) {
    COX_ASSIGN_OR_RETURN(const store::EntryPtr current, past.unfiltered_current(object));
    if (current != nullptr && current->create_revision == only && only > query.after && at.empty())
      return plan_removal(request, past, object, current);
    if (current == nullptr && only > query.after && past.unfiltered_creation(query.prefix, only))
      return empty_plan(object);
  }
  if (!at.empty()) {
    if (only != 0) query.upto = only;
    COX_ASSIGN_OR_RETURN(query.after, past.revision_named(at));
    if (query.after <= object.query.after)
      return api::expired("the namespace was created or restored later: name a later time");
  } else if (only != 0) {
    query.after = std::max(query.after, only - 1);
    query.upto = only;
  } else {
    COX_ASSIGN_OR_RETURN(const store::EntryPtr current, past.unfiltered_current(object));
    if (current == nullptr) return plan_undelete(request, past, object);
  }
  COX_ASSIGN_OR_RETURN(json::Value answer, plan_undo(request, past, object, query, at.empty()));
  if (answer.is_null() && request.query.flag("ofCommand")) return empty_plan(object);
  if (answer.is_null())
    return nothing_to_undo("the history has no such change by a user: `coxctl history " + label_of(object) +
                           "` lists all changes");
  return answer;
}

api::ApiResult<json::Value> undo_own(const Request& request, Past& past) {
  const Query& given = request.query;
  if (!given.text("kind").empty() || !given.text("at").empty() || given.number("revision") != 0 ||
      given.flag("secretValues"))
    return api::bad_request("`kind`, `at`, `revision` and `secretValues` need the `name` of an object");
  COX_RETURN_IF_ERROR(check_may_search(request));
  for (store::Revision upto = INT64_MAX; !request.reader.is_out_of_time();) {
    COX_ASSIGN_OR_RETURN(const std::vector<archive::Change> write, own_write(request, past, upto));
    if (write.empty()) break;
    upto = write[0].revision - 1;
    for (const archive::Change& change : write) {
      if (request.reader.is_out_of_time()) break;
      COX_ASSIGN_OR_RETURN(const PastObject object, object_of_own_change(request, past, change));
      if (is_by_deletion(change)) return plan_undelete(request, past, object);
      archive::Query query = object.query;
      query.after = upto;
      query.upto = change.revision;
      COX_ASSIGN_OR_RETURN(json::Value answer, plan_undo(request, past, object, query, true));
      if (!answer.is_null()) return answer;
    }
  }
  if (request.reader.is_out_of_time())
    return api::timeout("the search for your last change took too long: name the object");
  return nothing_to_undo("no recent change by " + request.reader.user().name +
                         " was found: name an object, or look at `coxctl history`");
}

api::ApiResult<json::Value> answer_undo(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  return request.query.text("name").empty() ? undo_own(request, past) : undo_named(request, past);
}

}  // namespace

Endpoint make_undo() {
  return {
      .name = "undo",
      .help = "Plans the request that takes back the last change of an object by a user. It changes nothing.",
      .parameters = {text_parameter("kind", "The kind of the object."),
                     text_parameter("namespace", "Its namespace."),
                     text_parameter("name", "Its name. Without it, the caller's own last change is chosen."),
                     text_parameter("at",
                                    "Takes back all changes by users after this revision, age or time."),
                     number_parameter(
                         "revision",
                         "Takes back only the change with this revision, or with `at`, the changes up to it.",
                         0, INT64_MAX),
                     flag_parameter("ofCommand",
                                    "The change is part of a command. If it is the object's creation, the "
                                    "plan deletes the object."),
                     secret_values_parameter()},
      .answer = answer_undo,
      .reads_history = true};
}

}  // namespace coxswain::registry::insight
