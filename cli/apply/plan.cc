#include "cli/apply/plan.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// The same kinds as in kubectl.
constexpr std::string_view kPrunedKinds =
    "core/v1/ConfigMap core/v1/Endpoints core/v1/PersistentVolumeClaim core/v1/Pod "
    "core/v1/ReplicationController core/v1/Secret core/v1/Service batch/v1/Job batch/v1/CronJob "
    "networking.k8s.io/v1/Ingress apps/v1/DaemonSet apps/v1/Deployment apps/v1/ReplicaSet "
    "apps/v1/StatefulSet "
    "core/v1/Namespace core/v1/PersistentVolume";

// Adds the objects of a kind that match the selector and are not in the files.
api::ApiResult<void> add_unlisted(Applier& applier, const ServedKind& kind,
                                  const std::set<std::string>& namespaces, const std::string& selector,
                                  std::vector<Item>& out) {
  std::set<std::string> listed;
  for (const Item& item : applier.items) listed.insert(identity_of(item));
  const Selection selection{.label_selector = selector};
  const auto take = [&](json::Value chunk) {
    for (Item& item : listed_items(kind, std::move(chunk)))
      if (listed.insert(identity_of(item)).second) out.push_back(std::move(item));
  };
  for (const std::string& ns : kind.namespaced ? namespaces : std::set<std::string>{""}) {
    const auto done = list_chunks(applier.api(), {&kind, ns, "", ""}, selection, take);
    if (!done.ok() && done.error().code != 404) return done.error();
  }
  return {};
}

api::ApiResult<NamedSet> read_set(Applier& applier) {
  const std::string& text = applier.options.set;
  const std::size_t slash = text.find('/');
  const ServedKind* kind =
      applier.session.discovery.find(slash == text.npos ? "secrets" : text.substr(0, slash));
  NamedSet set{{{kind, applier.session.ns, text.substr(slash + 1), ""}, {}, ""}};
  if (kind == nullptr || (group_kind_of(*kind) != "Secret" && group_kind_of(*kind) != "ConfigMap") ||
      !is_object_name(set.parent.name))
    return own_error("--set takes NAME or configmap/NAME, not \"" + text + "\"");
  Change::Answer live = applier.api().raw("GET", set.parent.path());
  if (!live.ok() && !client::is_not_found(live.error())) return std::move(live).error();
  set.parent.object = live.value_or({});
  set.id = set_id_of(set.parent);
  Result<SetScope> recorded = scope_of_set(set.parent);
  if (!recorded.ok()) return own_error(recorded.error().message);
  set.recorded = *std::move(recorded);
  return set;
}

api::ApiResult<void> enrol(std::vector<Item>& items, NamedSet& set) {
  std::set<std::string> seen;
  for (Item& item : items) {
    if (identity_of(item) == identity_of(set.parent))
      return own_error(item.label() +
                       " would be both a member and the record of the set: choose another name");
    if (!seen.insert(identity_of(item)).second)
      return own_error(item.source + ": the files have " + item.label() + " twice: remove one of them");
    json::Value& labels = item.object["metadata"]["labels"];
    if (!labels.is_null() && (!labels.is_object() || labels.get_string(kPartOfSet, set.id) != set.id))
      return own_error(item.source + ": the labels of " + item.label() + " must be a map without " +
                       kPartOfSet);
    labels.set(kPartOfSet, set.id);
    set.wanted.add(item);
  }
  // The namespace of the parent comes first, because the parent is written before all other members.
  std::ranges::stable_sort(items, {}, [&](const Item& item) {
    return std::pair(stage_of(*item.kind), item.label() != "namespace/" + set.parent.ns);
  });
  return {};
}

api::ApiResult<std::vector<Item>> find_former_members(Applier& applier, NamedSet& set) {
  std::vector<Item> found;
  for (const std::string& name : set.recorded.kinds) {
    const std::vector<ServedKind>& served = applier.session.discovery.kinds();
    const auto kind = std::ranges::find(served, name, group_kind_of);
    if (kind != served.end()) {
      COX_RETURN_IF_ERROR(
          add_unlisted(applier, *kind, set.recorded.namespaces, kPartOfSet + ("=" + set.id), found));
      continue;
    }
    // The server of this kind may be down, so the parent must remember where its members are.
    complain("Warning: the server does not serve " + name + " now, so such members are not pruned\n");
    set.wanted.kinds.insert(name);
    set.wanted.namespaces.insert(set.recorded.namespaces.begin(), set.recorded.namespaces.end());
    set.wanted.members = set.recorded.members;
  }
  std::erase_if(found, [&](const Item& item) {
    if (!is_member_of_set(item.object, set.id) || item.object.find_path({"metadata", "deletionTimestamp"}))
      return true;
    // A user who may only patch an object can give it the label, and must not get it deleted that way.
    if (set.recorded.members.contains(item.uid) || set.recorded.members.contains(identity_of(item)))
      return false;
    complain("Warning: " + item.label() + (item.ns.empty() ? "" : " in the namespace " + item.ns) +
             " has the label of the set, but the set has not written it, so it is not pruned. Remove the "
             "label, or delete it\n");
    return true;
  });
  std::ranges::stable_sort(found, std::greater(), [](const Item& item) { return stage_of(*item.kind); });
  return found;
}

// A user who may patch the parent can add any namespace to it, so only the command decides where it deletes.
bool may_prune_in(const Applier& applier, const std::string& ns) {
  return ns.empty() || ns == applier.session.ns ||
         std::ranges::count(applier.options.prune_namespaces, ns) != 0 ||
         std::ranges::any_of(applier.items, [&](const Item& item) { return item.ns == ns; });
}

// Whether the object is wrong in any namespace.
bool is_malformed(const api::Status& status) {
  if (status.reason == "Invalid") return !status.causes.empty() && !status.causes.front().field.empty();
  return status.code == 400 && status.message.contains("cannot be handled as");
}

ApplyStep check_step(Applier& applier, const ApplyPlan& plan, const Item& item) {
  api::ApiResult<Applied> checked = check_apply(applier, plan, item);
  if (checked.ok()) return {item, *std::move(checked)};
  const ApplyStep* awaited =
      checked.error().code == 0 ? nullptr : awaited_step(plan.steps, item, checked.error());
  if (awaited == nullptr) return {item, {}, checked.error()};
  if (awaited->item.kind->kind == "Namespace") {
    // A namespace that exists can stand in for the new one to find mistakes in the object itself.
    Item moved = item;
    moved.object["metadata"].set("namespace", moved.ns = "default");
    const Change::Answer tried = applier.dry_run().create(applier.api(), moved);
    if (!tried.ok() && is_malformed(tried.error())) return {item, {}, tried.error()};
  }
  return {item, {applier.api().raw("GET", item.path()).value_or({})}, {}, awaited->item.label()};
}

}  // namespace

const ApplyStep* awaited_step(const std::vector<ApplyStep>& earlier, const Item& item,
                              const api::Status& refusal) {
  for (const ApplyStep& step : earlier) {
    const Item& other = step.item;
    if (step.refusal || stage_of(*other.kind) > Stage::kPrerequisite) continue;
    const bool is_new = step.applied.before.is_null();
    if (other.kind->kind == "CustomResourceDefinition") {
      if (other.name == item.kind->plural + "." + item.kind->group &&
          (is_new || step.applied.before != step.applied.after))
        return &step;
    } else if (is_new && other.kind->kind == "Namespace") {
      if (other.name == item.ns) return &step;
    } else if (is_new && stage_of(*item.kind) > Stage::kPrerequisite &&
               (refusal.code == 403 || refusal.code == 404) &&
               to_lower(refusal.message).contains(to_lower(other.kind->kind)) &&
               refusal.message.contains(other.name)) {
      return &step;
    }
  }
  return nullptr;
}

api::ApiResult<Applied> check_apply(Applier& applier, const ApplyPlan& plan, const Item& item) {
  COX_ASSIGN_OR_RETURN(Applied applied, applier.apply(item, applier.dry_run()));
  if (!plan.set) return applied;
  const std::string owner = applied.before.get_string_path({"metadata", "labels", kPartOfSet});
  if (!owner.empty() && owner != plan.set->id)
    return own_error(item.label() + " belongs to another set: to move it, first remove its label " +
                     kPartOfSet);
  if (applied.before.find_path({"metadata", "deletionTimestamp"}) != nullptr)
    return own_error(item.label() + " is being deleted: try again when it is gone");
  return applied;
}

api::ApiResult<ApplyPlan> plan_apply(Applier& applier) {
  ApplyPlan plan;
  std::vector<Item> leaving;
  if (!applier.options.set.empty()) {
    COX_ASSIGN_OR_RETURN(plan.set, read_set(applier));
    COX_RETURN_IF_ERROR(enrol(applier.items, *plan.set));
    COX_ASSIGN_OR_RETURN(leaving, find_former_members(applier, *plan.set));
  } else if (applier.options.prune) {
    COX_ASSIGN_OR_RETURN(leaving, find_pruned(applier));
  }
  for (const Item& item : applier.items) plan.steps.push_back(check_step(applier, plan, item));
  for (Item& item : leaving) {
    if (plan.set && stage_of(*item.kind) == Stage::kContainer) {
      plan.released.push_back(std::move(item));
      continue;
    }
    const auto checked = prune_object(applier, item, "", DryRun::kServer);
    plan.pruned.push_back({item, {item.object, {}, "pruned"}});
    if (!checked.ok()) plan.pruned.back().refusal = checked.error();
    if (plan.set && !may_prune_in(applier, item.ns))
      plan.pruned.back().refusal =
          own_error(item.label() + " would be pruned in a namespace that neither the files nor -n name. " +
                    "If that is intended, add --prune-namespace=" + item.ns);
  }
  return plan;
}

api::ApiResult<std::vector<Item>> find_pruned(Applier& applier) {
  SetScope scope;
  for (const Item& item : applier.items) scope.add(item);
  if (applier.session.ns_is_given) scope.namespaces.insert(applier.session.ns);
  const std::vector<std::string>& allowed = applier.options.prune_allowlist;
  std::vector<Item> found;
  for (const std::string& name : allowed.empty() ? split(kPrunedKinds, ' ') : allowed) {
    const std::size_t slash = name.rfind('/'), start = name.starts_with("core/") ? 5 : name.starts_with('/');
    const ServedKind* kind =
        applier.session.discovery.find_kind(name.substr(start, slash - start), name.substr(slash + 1));
    if (kind == nullptr)
      return own_error("the server has no kind " + name +
                       " to prune: write GROUP/VERSION/KIND, as in core/v1/Pod");
    COX_RETURN_IF_ERROR(
        add_unlisted(applier, *kind, scope.namespaces, applier.options.selection.label_selector, found));
  }
  std::erase_if(found, [](const Item& item) {
    return item.object.find_path({"metadata", "annotations", kLastApplied}) == nullptr;
  });
  return found;
}

api::ApiResult<bool> prune_object(Applier& applier, const Item& item, const std::string& set_id,
                                  DryRun dry_run) {
  if (dry_run == DryRun::kClient) return true;
  json::Value how = delete_options_of(applier.options.removal, dry_run).value();
  how["preconditions"].set("uid", item.uid);
  json::Value live = item.object;
  for (int tries = 1;; ++tries) {
    if (!set_id.empty())
      how["preconditions"].set("resourceVersion", live.get_string_path({"metadata", "resourceVersion"}));
    Change::Answer answer = applier.api().raw("DELETE", item.path(), json::write(how));
    if (answer.ok()) return true;
    if (client::is_conflict(answer.error()) && tries < 10) answer = applier.api().raw("GET", item.path());
    if (!answer.ok())
      return client::is_not_found(answer.error()) ? api::ApiResult<bool>(false) : answer.error();
    live = *std::move(answer);
    if (live.get_string_path({"metadata", "uid"}) != item.uid ||
        (!set_id.empty() && !is_member_of_set(live, set_id)))
      return false;
  }
}

api::ApiResult<std::optional<WriteRequest>> prepare_pruning(Applier& applier, const Item& item,
                                                            const std::string& set_id) {
  const Change::Answer live = applier.api().raw("GET", item.path());
  if (!live.ok() && !client::is_not_found(live.error())) return live.error();
  if (!live.ok() || live->get_string_path({"metadata", "uid"}) != item.uid ||
      !is_member_of_set(*live, set_id))
    return std::optional<WriteRequest>();
  json::Value how = delete_options_of(applier.options.removal, DryRun::kNone).value();
  how["preconditions"].set("uid", item.uid);
  how["preconditions"].set("resourceVersion", live->get_string_path({"metadata", "resourceVersion"}));
  return std::optional(WriteRequest{"DELETE", item.path(), std::move(how)});
}

int wait_for_pruned(Applier& applier, const std::vector<Item>& items) {
  return wait_until_removed(applier.api(), {items.begin(), items.end()}, applier.options.removal);
}

WriteRequest parent_request(const Item& parent, const SetScope& scope, DryRun dry_run) {
  const bool is_new = parent.object.is_null();
  return {is_new ? "POST" : "PUT",
          parent.kind->info().path(parent.ns, is_new ? "" : parent.name) + "?fieldManager=coxctl-applyset" +
              (dry_run == DryRun::kNone ? "" : "&dryRun=All"),
          parent_with_scope(parent, scope)};
}

json::Value label_removal_patch() {
  json::Value patch;
  member_at(patch, {"metadata", "labels"}).set(kPartOfSet, nullptr);
  return patch;
}

}  // namespace coxswain::cli
