#include "libs/registry/insight/undo_plans.h"

#include <algorithm>

#include "libs/common/base/cpu_time.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/members.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authorization/bound_subject.h"
#include "libs/registry/documents/selectable.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/change_filter.h"
#include "libs/registry/insight/relations.h"
#include "libs/registry/insight/reversal.h"
#include "libs/registry/insight/revival.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::int64_t kLongestCascadeMs = 3'600'000;
// An answer has at most 8 MiB.
constexpr std::size_t kMostCandidateBytes = 64 << 20, kMostRevivedBytes = 16 << 20, kMostStepBytes = 6 << 20;

bool is_marked_for_deletion(const store::EntryPtr& version) {
  const std::string_view text = version->value;
  return json::find_member(text, json::find_member(text, 0, "metadata"), "deletionTimestamp") != text.npos;
}

// A plan that is cut must still have these objects, although a namespace loses them last.
bool is_limit(std::string_view key) {
  return key.starts_with("/registry/core/resourcequotas/") || key.starts_with("/registry/core/limitranges/");
}

api::Status plan_is_late() {
  return api::timeout("the plan took too long to make: try again, or take the objects back one by one");
}

bool is_revival_by(const UserInfo& user, const archive::Change& creation) {
  const Author author = decode_author(creation.author);
  return author.user == user.name && author.field_manager == kUndoManager;
}

json::Value note_about(const Deleted& one, const std::string& text) {
  return json::Value::object(
      {{"object", *step_for(one.object, one.plural, "create").find("object")}, {"text", text}});
}

// The changes that have begun and ended the last deletion of an object.
struct LastDeletion {
  archive::Change begin, end;
};

api::ApiResult<LastDeletion> last_deletion(const Request& request, Past& past, const PastObject& object) {
  const std::string label = label_of(object);
  COX_ASSIGN_OR_RETURN(const store::EntryPtr current, past.unfiltered_current(object));
  if (current != nullptr && is_marked_for_deletion(current))
    return api::Status(409, "Conflict",
                       label +
                           " is still being deleted, which cannot be stopped. Try again when it is gone; " +
                           "`coxctl why " + label + "` says what it waits for");
  LastDeletion found;
  bool is_own_revival = false;
  COX_RETURN_IF_ERROR(past.unfiltered_changes(object.query, [&](const archive::Change& change) {
    if (current != nullptr && change.revision == current->create_revision) {
      is_own_revival = is_revival_by(request.reader.user(), change);
      return is_own_revival;
    }
    if (found.end.revision == 0 && change.after != nullptr) return true;
    if (found.end.revision == 0) found.end = change;
    if (change.before == nullptr) return false;
    found.begin = change;
    return is_marked_for_deletion(change.before);
  }));
  if (request.reader.is_out_of_time()) return plan_is_late();
  // Only an interrupted undelete is continued. Another namespace of this name may belong to another tenant.
  if (current != nullptr && !is_own_revival)
    return api::Status(409, "AlreadyExists",
                       label + " exists. To take back a change of it, use `coxctl undo " + label + "`");
  if (found.end.revision == 0)
    return api::Status(404, "NotFound",
                       label + (current == nullptr ? " does not exist" : " exists") +
                           ", and the history has no deletion of it that you may see: check the name and the "
                           "namespace, or look at `coxctl history --deleted -A`");
  COX_RETURN_IF_ERROR(check_readable(found.begin));
  return found;
}

// Finds the objects that a deletion took with it, as far as the caller may see them.
class LostObjects {
 public:
  LostObjects(const Request& request, Past& past, const PastObject& root, const LastDeletion& deletion)
      : reader_(request.reader), past_(past), root_(root), deletion_(deletion) {}

  api::ApiResult<std::vector<Deleted>> find(json::Array& notes) {
    COX_RETURN_IF_ERROR(read_deletions());
    std::vector<Deleted> all = {{object_of(*deletion_.begin.before),
                                 std::string(root_.kind->resource->plural),
                                 deletion_.begin.before->mod_revision}};
    Entries taken = is_namespace_ || is_definition_ ? candidates_ : dependents();
    std::ranges::stable_partition(taken, [](const store::EntryPtr& one) { return is_limit(one->key); });
    COX_ASSIGN_OR_RETURN(const TextMap<store::EntryPtr> earlier, versions_before_marks(taken));
    std::size_t bytes = 0;
    versions_ = {deletion_.begin.before};
    for (store::EntryPtr entry : taken) {
      if (reader_.is_out_of_time()) break;
      if (const auto found = earlier.find(entry->key); found != earlier.end()) entry = found->second;
      const std::vector<std::string> parts = split(entry->key, '/');  // "", "registry", group, plural, ...
      const auto lose = [&](std::string_view why) {
        const json::Value object = json::Value::object({{"kind", parts[3]}, {"name", parts.back()}});
        notes.push_back(json::Value::object({{"object", object}, {"text", why}}));
      };
      if (entry->value.empty()) {
        lose("cannot come back: the history has lost its content");
      } else if (!is_definition_ && !kinds_.contains(parts[2] + "/" + parts[3])) {
        lose("cannot come back before its kind: undelete crd/" + parts[3] + "." + parts[2] +
             ", and then this again");
      } else if (bytes > kMostRevivedBytes) {
        reader_.note_cut();
        break;
      } else if (json::Value object = object_of(*entry);
                 parts[3] == "pods" && is_recreated_by_owner(object)) {
        object.as_object().erase_if(
            [](const json::Member& one) { return one.first == "spec" || one.first == "status"; });
        object["metadata"].erase("deletionTimestamp");
        all.push_back({std::move(object), parts[3]});
      } else {
        // A node chooses the size of a pod's status, of which the plan needs only the phase.
        if (parts[3] == "pods")
          object.set("status", json::Value::object({{"phase", object.get_string_path({"status", "phase"})}}));
        bytes += parts[3] == "pods" ? json::write(object).size() : entry->value.size();
        versions_.push_back(entry);
        all.push_back({std::move(object), parts[3], entry->mod_revision});
      }
    }
    return all;
  }

  // Sets `writer` in each step that creates an object: its last writer that is not a controller, or else its
  // creator. Old objects need a long search, so it has its own time limit, after which writers stay unknown.
  api::ApiResult<void> name_writers(json::Array& steps) {
    constexpr std::int64_t kMostSearchUs = 200'000;
    TextMap<json::Value*> by_uid;
    for (json::Value& step : steps) by_uid[step.get_string("oldUid")] = &step;
    TextViewMap<store::EntryPtr> open;
    archive::Query query{.prefix = "/registry/", .after = INT64_MAX, .upto = 0, .with_values = false};
    for (const store::EntryPtr& version : versions_) {
      if (!by_uid.contains(uid_text(version->value))) continue;
      open.emplace(version->key, version);
      query.after = std::min(query.after, version->create_revision - 1);
      query.upto = std::max(query.upto, version->mod_revision);
    }
    if (open.empty()) return {};
    query.wanted = [&open](std::string_view key, archive::ChangeType) { return open.contains(key); };
    query.is_late = [end_us = thread_cpu_us() + kMostSearchUs, calls = 0]() mutable {
      return ++calls % 16 == 0 && thread_cpu_us() > end_us;
    };
    Past earlier = past_;  // a gap before the deletion does not make the plan incomplete
    ChangeFilter filter(past_, reader_, nullptr, "");
    COX_RETURN_IF_ERROR(earlier.unfiltered_changes(query, [&](const archive::Change& change) {
      const auto found = open.find(change.key());
      if (found == open.end() || change.revision > found->second->mod_revision) return true;
      const Author author = decode_author(change.author);
      if (change.before != nullptr && (author.subresource == "status" || is_controller_user(author.user)))
        return true;
      if (!author.user.empty() && change.revision >= found->second->create_revision &&
          change.revision > filter.folder_of(change.key()).after)
        by_uid.find(uid_text(found->second->value))->second->set("writer", utf8_repaired(author.user));
      open.erase(found);
      return !open.empty();
    }));
    return {};
  }

 private:
  // The objects of a kind whose definition is gone need a permission for the whole cluster.
  bool may_see_undefined(std::string_view key) {
    const std::vector<std::string> parts = split(key, '/');
    if (parts.size() < 5 || (kinds_.contains(parts[2] + "/" + parts[3]))) return false;
    if (is_namespace_ && (parts.size() != 6 || parts[4] != root_.name)) return false;
    return (is_namespace_ || is_definition_) &&
           reader_.may({.verb = "list", .group = parts[2], .resource = parts[3]});
  }

  api::ApiResult<void> read_deletions() {
    for (const Kind* kind : reader_.kinds()) {
      const std::string_view group = kind->resource->group;
      kinds_.insert(std::string(group.empty() ? "core" : group) + "/" + std::string(kind->resource->plural));
    }
    archive::Query query{
        .prefix = "/registry/", .after = deletion_.begin.revision - 1, .newest_first = false};
    if (is_namespace_ || is_definition_)
      query.upto = deletion_.end.revision;
    else
      query.until_ms = deletion_.end.unix_ms + kLongestCascadeMs;
    ChangeFilter filter(past_, reader_, nullptr, is_namespace_ ? root_.name : root_.ns);
    if (const std::size_t dot = root_.name.find('.'); is_definition_) {
      const std::string group = root_.name.substr(dot + 1), plural = root_.name.substr(0, dot);
      query.prefix += group + "/" + plural + "/";
      if (!reader_.may({.verb = "list", .group = group, .resource = plural}))
        return api::Status(403, "Forbidden",
                           "to restore its objects, you must be allowed to list " + root_.name +
                               " in all namespaces: ask an administrator");
    } else {
      filter.add_notes();
    }
    std::size_t bytes = 0;
    query.wanted = [&](std::string_view key, archive::ChangeType type) {
      return type == archive::ChangeType::kDeleted && key != root_.query.prefix &&
             (bytes <= kMostCandidateBytes || is_limit(key)) &&
             (filter.folder_of(key).kind != nullptr || may_see_undefined(key));
    };
    COX_RETURN_IF_ERROR(past_.unfiltered_changes(query, [&](const archive::Change& change) {
      if (change.revision <= filter.folder_of(change.key()).after) return true;
      const store::EntryPtr& entry = change.before;
      // The lost object may be a dependent, such as the NetworkPolicy that protects a workload.
      if (entry->value.empty()) reader_.note_cut();
      if (!is_namespace_ && !is_definition_ && owner_uids(entry->value).empty()) return true;
      // Controllers create some objects again while their namespace is emptied.
      if (entry->create_revision > deletion_.begin.revision) return true;
      candidates_.push_back(entry);
      if ((bytes += entry->value.size()) > kMostCandidateBytes) reader_.note_cut();
      return bytes <= kMostCandidateBytes || is_namespace_;
    }));
    return {};
  }

  Entries dependents() const {
    std::multimap<std::string_view, store::EntryPtr> by_owner;
    for (const store::EntryPtr& entry : candidates_) {
      if (reader_.is_out_of_time()) break;
      for (const std::string_view uid : owner_uids(entry->value)) by_owner.emplace(uid, entry);
    }
    Entries found = {deletion_.begin.before};
    TextViewSet seen;
    for (std::size_t i = 0; i < found.size() && !reader_.is_out_of_time(); ++i) {
      for (auto [one, end] = by_owner.equal_range(uid_text(found[i]->value)); one != end; ++one) {
        if (seen.insert(one->second->key).second) found.push_back(one->second);
      }
    }
    found.erase(found.begin());
    return found;
  }

  // The last version of an object that was deleted in several steps has lost its finalizers and its status.
  api::ApiResult<TextMap<store::EntryPtr>> versions_before_marks(const Entries& taken) {
    TextViewSet open;
    for (const store::EntryPtr& entry : taken) {
      const bool is_owned_pod =
          entry->key.starts_with("/registry/core/pods/") && entry->value.contains(R"("controller":true)");
      // Roles and bindings of different times could grant a permission that their users never had.
      const bool is_rbac = is_namespace_ && entry->key.starts_with("/registry/rbac.authorization.k8s.io/");
      if (is_rbac || (is_marked_for_deletion(entry) && !is_owned_pod)) open.insert(entry->key);
    }
    TextMap<store::EntryPtr> versions;
    if (open.empty()) return versions;
    archive::Query query{
        .prefix = "/registry/", .after = deletion_.begin.revision - 1, .newest_first = false};
    query.wanted = [&open](std::string_view key, archive::ChangeType) { return open.contains(key); };
    COX_RETURN_IF_ERROR(past_.unfiltered_changes(query, [&](const archive::Change& change) {
      if (change.before != nullptr && open.erase(change.key()) != 0)
        versions.emplace(change.key(), change.before);
      return !open.empty();
    }));
    return versions;
  }

  Reader& reader_;
  Past& past_;
  const PastObject& root_;
  const LastDeletion& deletion_;
  const bool is_namespace_ = name_of_kind(*root_.kind) == "namespaces";
  const bool is_definition_ = name_of_kind(*root_.kind) == "customresourcedefinitions.apiextensions.k8s.io";
  TextSet kinds_;  // "GROUP/PLURAL", as in keys
  Entries candidates_;
  Entries versions_;  // of the objects that find() has returned, without the pods of controllers
};

// An object that was created after a deletion may have the old name, but belong to another tenant.
class Replacements {
 public:
  Replacements(Reader& reader, const Past& past, store::Revision deletion)
      : reader_(reader), past_(past), deletion_(deletion) {}

  // Whether the object is newer than the deletion, unless only the caller's undeletes have created it since.
  bool is_replaced(const Kind& kind, const std::string& ns, const std::string& name) {
    const std::string key = object_key(*kind.resource, ns, name);
    const auto [known, is_new] = known_.try_emplace(key, false);
    if (!is_new) return known->second;
    const store::EntryPtr live = reader_.unfiltered_get(kind, ns, name);
    if (live == nullptr || live->create_revision <= deletion_) return false;
    archive::Query query{.prefix = key,
                         .is_key = true,
                         .after = deletion_,
                         .upto = live->create_revision,
                         .with_values = false};
    query.wanted = [](std::string_view, archive::ChangeType type) {
      return type == archive::ChangeType::kCreated;
    };
    bool has_live = false, are_own = true;
    const auto coverage = past_.unfiltered_changes(query, [&](const archive::Change& change) {
      has_live |= change.revision == live->create_revision;
      return are_own = is_revival_by(reader_.user(), change);
    });
    return known->second =
               !coverage.ok() || coverage->stopped_at || !coverage->gaps.empty() || !has_live || !are_own;
  }

  bool is_replaced_claim(const Deleted& one) {
    return one.plural == "persistentvolumeclaims" && one.object.get_string("apiVersion") == "v1" &&
           is_replaced(*reader_.kind_of("v1", "PersistentVolumeClaim"),
                       one.object.get_string_path({"metadata", "namespace"}),
                       one.object.get_string_path({"metadata", "name"}));
  }

  // Returns why the object must not come back into its present namespace or definition, or "".
  std::string objection_to(const Deleted& one) {
    const std::string ns = one.object.get_string_path({"metadata", "namespace"});
    const Kind* kind = reader_.kind_of(one.object.get_string("apiVersion"), one.object.get_string("kind"));
    const Kind* definitions = reader_.kind_of("apiextensions.k8s.io/v1", "CustomResourceDefinition");
    std::string home;
    if (!ns.empty() && is_replaced(*reader_.kind_of("v1", "Namespace"), "", ns))
      home = "the namespace " + ns;
    else if (kind != nullptr && kind->resource->custom && is_replaced(*definitions, "", name_of_kind(*kind)))
      home = "the definition " + name_of_kind(*kind);
    if (home.empty()) return {};
    return home +
           " was created again after the deletion, and may belong to another tenant. If its users may have "
           "the old "
           "objects, add --into-recreated to `coxctl undelete`";
  }

 private:
  Reader& reader_;
  Past past_;  // a copy, because its gaps are not those of the plan
  const store::Revision deletion_;
  TextMap<bool> known_;  // by key
};

// Removes the objects that must not come back, with a note for each. For the first one, it fails instead.
api::ApiResult<std::vector<Deleted>> permitted(
    std::vector<Deleted> found, const std::function<bool()>& is_late,
    const std::function<api::ApiResult<std::optional<api::Status>>(const Deleted&)>& refusal_of,
    json::Array& notes) {
  std::vector<Deleted> all;
  for (Deleted& one : found) {
    if (is_late()) return plan_is_late();
    COX_ASSIGN_OR_RETURN(const std::optional<api::Status> refusal, refusal_of(one));
    if (refusal && all.empty()) return *refusal;
    if (refusal)
      notes.push_back(note_about(one, "does not come back, because " + refusal->message));
    else
      all.push_back(std::move(one));
  }
  return all;
}

LiveObject live_objects(Reader& reader) {
  return [&reader](const std::string& api_version, const std::string& kind_name, const std::string& ns,
                   const std::string& name) -> std::optional<json::Value> {
    const Kind* kind = reader.kind_of(api_version, kind_name);
    if (kind == nullptr) return json::Value();
    const std::string home = kind->resource->namespaced ? ns : "";
    if (!reader.may_read(*kind, home, name)) return std::nullopt;
    const store::EntryPtr entry = reader.unfiltered_get(*kind, home, name);
    if (entry == nullptr) return json::Value();
    if (name_of_kind(*kind) == "persistentvolumes" || name_of_kind(*kind) == "persistentvolumeclaims")
      return object_of(*entry);
    return json::Value::object({{"metadata", json::Value::object({{"uid", uid_text(entry->value)}})}});
  };
}

}  // namespace

api::ApiResult<json::Value> plan_undelete(const Request& request, Past& past, const PastObject& object,
                                          bool into_recreated) {
  COX_ASSIGN_OR_RETURN(const LastDeletion deletion, last_deletion(request, past, object));
  json::Array notes;
  LostObjects lost(request, past, object, deletion);
  COX_ASSIGN_OR_RETURN(std::vector<Deleted> found, lost.find(notes));
  // If the search for dependents has used all the time, a few more steps still give a cut plan for the object
  // itself.
  int free_steps = 8;
  const std::function<bool()> is_late = [&] { return --free_steps < 0 && request.reader.is_out_of_time(); };
  OldSecrets secrets(request, past);
  Replacements replacements(request.reader, past, deletion.begin.revision);
  using Refusal = std::optional<api::Status>;
  const auto refusal_of = [&](const Deleted& one) -> api::ApiResult<Refusal> {
    if (const std::string why = into_recreated ? "" : replacements.objection_to(one); !why.empty())
      return Refusal(api::Status(409, "Conflict", why));
    // Such a claim must not get the retained volume.
    if (replacements.is_replaced_claim(one))
      return Refusal(api::Status(
          409, "Conflict",
          "another claim has taken its name: `coxctl get pv` shows whether the old volume still exists"));
    if (one.plural != "secrets" || one.object.get_string("apiVersion") != "v1") return Refusal();
    // A dependent can get new values while a finalizer delays the deletion of its owner.
    const store::Revision revision = std::max<store::Revision>(deletion.begin.revision, one.revision + 1);
    COX_ASSIGN_OR_RETURN(const bool may_read,
                         secrets.may_read(one.object.get_string_path({"metadata", "namespace"}),
                                          one.object.get_string_path({"metadata", "name"}), revision));
    if (may_read) return Refusal();
    return Refusal(api::Status(
        403, "Forbidden",
        "you may not write this Secret, or could not read it when it was deleted: ask an administrator"));
  };
  COX_ASSIGN_OR_RETURN(const std::vector<Deleted> all,
                       permitted(std::move(found), is_late, refusal_of, notes));
  Revival revival = plan_revival(all, live_objects(request.reader), is_late);
  if (revival.is_unfinished) return plan_is_late();
  std::ranges::move(revival.notes, std::back_inserter(notes));
  json::Array steps;
  std::size_t bytes = 0;
  for (json::Value& step : revival.steps) {
    if ((bytes += json::write(step).size()) > kMostStepBytes) {
      request.reader.note_cut();
      break;
    }
    secrets.withhold(steps.emplace_back(std::move(step)));
  }
  if (constexpr std::size_t kMostNotes = 1'000; notes.size() > kMostNotes) {
    notes.resize(kMostNotes);
    request.reader.note_cut();
  }
  json::Value answer =
      json::Value::object({{"object", reference_to(*object.kind, object.ns, object.name)},
                           {"action", "undelete"},
                           {"changes", json::Value::array({describe_change(deletion.begin)})},
                           {"leftToControllers", revival.recreated}});
  COX_RETURN_IF_ERROR(lost.name_writers(steps));
  if (into_recreated) answer.set("intoRecreated", true);
  answer.set("steps", std::move(steps));
  answer.set("notes", std::move(notes));
  past.add_coverage(answer);
  return answer;
}

std::string label_of(const PastObject& object) {
  return shell_word(name_of_kind(*object.kind) + "/" + object.name);
}

bool begins_deletion(const archive::Change& change) {
  if (change.before == nullptr || is_marked_for_deletion(change.before)) return false;
  return change.after == nullptr || is_marked_for_deletion(change.after);
}

api::ApiResult<void> check_readable(const archive::Change& change) {
  for (const store::EntryPtr& version : {change.before, change.after}) {
    if (version != nullptr && version->value.empty())
      return api::expired(
          "the change " + std::to_string(change.revision) +
          " is unreadable: its encryption key is gone, or its namespace wrote too much. Use a backup");
  }
  return {};
}

api::ApiResult<std::vector<PolicyRule>> OldSecrets::rules_at(const std::string& ns, store::Revision revision,
                                                             store::Revision read_at) {
  const std::string rbac = "/registry/rbac.authorization.k8s.io/";
  const std::string cluster_bindings = rbac + "clusterrolebindings/", cluster_roles = rbac + "clusterroles/";
  const std::string bindings = rbac + "rolebindings/" + ns + "/", roles = rbac + "roles/" + ns + "/";
  // Each folder is read by itself, so that the roles of other namespaces cost nothing.
  Entries state;  // sorted by key
  for (const std::string& prefix : {cluster_bindings, cluster_roles, bindings, roles}) {
    COX_ASSIGN_OR_RETURN(const Entries part,
                         past_.unfiltered_state({.prefix = prefix}, read_at, kMostCandidateBytes / 2));
    state.insert(state.end(), part.begin(), part.end());
  }
  std::vector<PolicyRule> rules;
  TextSet taken_roles;
  for (const store::EntryPtr& entry : state) {
    // The state may have versions from a later time, also after a gap.
    const bool is_binding = entry->key.starts_with(cluster_bindings) || entry->key.starts_with(bindings);
    if (!is_binding || entry->mod_revision > revision) continue;
    if (request_.reader.is_out_of_time()) return plan_is_late();
    const json::Value binding = object_of(*entry);
    const auto is_caller = [&](const json::Value& subject) {
      return bound_subject(subject, binding.get_string_path({"metadata", "namespace"}))
          .includes(request_.reader.user());
    };
    if (std::ranges::none_of(json::list_at(binding, "subjects"), is_caller)) continue;
    const std::string key = (binding.get_string_path({"roleRef", "kind"}) == "Role" ? roles : cluster_roles) +
                            binding.get_string_path({"roleRef", "name"});
    const auto role =
        std::ranges::lower_bound(state, key, {}, [](const store::EntryPtr& one) { return one->key; });
    if (role != state.end() && (*role)->key == key && (*role)->mod_revision <= revision &&
        taken_roles.insert(key).second)
      std::ranges::move(rules_of_role(object_of(**role)), std::back_inserter(rules));
  }
  return rules;
}

// Old bindings name a ServiceAccount only by its name, which a later account may have taken. And a new editor
// of the Secret's namespace can impersonate its accounts, or get their tokens.
bool OldSecrets::may_be_another_user(const std::string& ns, store::Revision revision) const {
  Reader& reader = request_.reader;
  if (!reader.user().name.starts_with(kAccountUserPrefix)) return false;
  const std::vector<std::string> parts = split(reader.user().name.substr(kAccountUserPrefix.size()), ':');
  const store::EntryPtr account =
      parts.size() == 2 ? reader.unfiltered_get(*reader.kind_of("v1", "ServiceAccount"), parts[0], parts[1])
                        : nullptr;
  return account == nullptr || parts[0] == ns || account->create_revision >= revision;
}

api::ApiResult<bool> OldSecrets::may_read(const std::string& ns, const std::string& name,
                                          store::Revision revision) {
  Reader& reader = request_.reader;
  const Kind& secrets = *reader.kind_of("v1", "Secret");
  if (!reader.may_read(secrets, ns, name)) return false;
  // Only a caller that can carry out the plan needs the old values.
  if (!reader.may("patch", secrets, ns, name) && !reader.may("create", secrets, ns)) return false;
  if (is_administrator(reader.user()) || !reader.unfiltered_call().core.options.authorize) return true;
  if (may_be_another_user(ns, revision)) return false;
  const auto opens = [&](const PolicyRule& rule) {
    return allows(rule, {.verb = "get", .resource = "secrets", .ns = ns, .name = name}) ||
           allows(rule, {.verb = "list", .resource = "secrets", .ns = ns, .name = name});
  };
  // The present roles are usually old enough. They are in memory, where other tenants cannot slow a read
  // down.
  for (const bool reads_past : {false, true}) {
    const auto [known, is_new] = rules_.try_emplace({ns, revision, reads_past});
    if (is_new) {
      const store::Revision read_at =
          reads_past ? revision - 1 : reader.unfiltered_call().core.store.revision();
      COX_ASSIGN_OR_RETURN(known->second, rules_at(ns, revision - 1, read_at));
    }
    if (std::ranges::any_of(known->second, opens)) return true;
  }
  return false;
}

void OldSecrets::withhold(json::Value& step) const {
  if (step.get_string_path({"object", "resource"}) != "secrets") return;
  if (request_.query.flag("secretValues")) {
    if (const auto& audit = request_.reader.unfiltered_call().audit)
      audit->mark_secret_read(step.get_string_path({"object", "namespace"}));
    return;
  }
  step.erase("body");
  step.set("withheld", true);
}

Parameter secret_values_parameter() {
  return flag_parameter("secretValues", "Includes the bodies of the steps for Secrets. It needs `name`.");
}

}  // namespace coxswain::registry::insight
