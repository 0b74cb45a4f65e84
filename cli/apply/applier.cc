#include "cli/apply/applier.h"

#include "cli/apply/field_changes.h"
#include "cli/waiting.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr int kApplyTries = 5;
constexpr const char* kConflictAdvice =
    "\nOther managers own these fields. You have three choices:\n"
    "* Take the fields over: run the command again with --force-conflicts.\n"
    "* Leave them to their managers: remove them from your file.\n"
    "* Share them: write their current values into your file.";

Change server_dry_run(ChangeOptions options) {
  options.dry_run = "server";
  return Change::make(options).value();  // complete_apply_options() has checked the other flags
}

// A set may have objects of the kinds that it defines.
void add_defined_kinds(const std::vector<Manifest>& manifests, Discovery& discovery) {
  std::vector<ServedKind> kinds = discovery.kinds();
  for (const auto& [object, source] : manifests) {
    if (object.get_string("kind") != "CustomResourceDefinition") continue;
    for (const json::Value& version : json::list_at_path(object, {"spec", "versions"})) {
      ServedKind kind{object.get_string_path({"spec", "group"}), version.get_string("name"),
                      object.get_string_path({"spec", "names", "kind"}),
                      object.get_string_path({"spec", "names", "plural"})};
      kind.singular = to_lower(kind.kind);
      kind.namespaced = object.get_string_path({"spec", "scope"}) != "Cluster";
      if (discovery.find_kind(kind.info().api_version(), kind.kind) == nullptr) kinds.push_back(kind);
    }
  }
  if (kinds.size() > discovery.kinds().size()) discovery = Discovery(std::move(kinds));
}

api::ApiResult<void> check_nothing_is_overwritten(const json::Value& wanted, const json::Value& live,
                                                  const json::Value& patched) {
  const std::vector<std::string> paths =
      contested_fields(field_changes(last_applied_of(live), live), field_changes(live, patched));
  if (paths.empty()) return {};
  return own_error(object_label(wanted) + " was changed since it was last applied, in " + join(paths, ", ") +
                   ": copy these values into the file, or leave out --overwrite=false");
}

}  // namespace

std::vector<Argument> apply_arguments(ApplyOptions& o) {
  return joined(
      {selection_arguments(o.selection, kByFile | kByLabel),
       {{"--server-side", &o.server_side, "Let the server merge the objects and check who owns their fields"},
        {"--force-conflicts", &o.force_conflicts,
         "With --server-side: take over the fields of other managers"},
        {"--field-manager", &o.change.field_manager,
         "The name that owns the fields (default: kubectl-client-side-apply; with --server-side: kubectl)"},
        {"--set", &o.set,
         "The files are the whole set of this name: members that they no longer have are deleted"},
        {"--applyset", &o.applyset, "With --prune: the same as --set, in the words of kubectl"},
        {"--prune-namespace", &o.prune_namespaces,
         "With --set: also delete members in this namespace, which the files do not name; may be repeated"},
        {"--prune", &o.prune,
         "Delete applied objects that match -l and are not in the files; --set is safer"},
        {"--prune-allowlist",
         &o.prune_allowlist,
         "With --prune: a kind to delete, such as core/v1/ConfigMap; may be repeated",
         {.one_value = true}}}});
}

Result<void> complete_apply_options(ApplyOptions& o) {
  if (o.atomic == "true" || o.atomic == "false") o.atomic = o.atomic == "true" ? "always" : "never";
  if (!o.applyset.empty()) {
    if (!o.prune || !o.set.empty() || !o.prune_allowlist.empty())
      return make_error(
          ErrorCode::kInvalidArgument,
          "--applyset requires --prune, and cannot be combined with --set or --prune-allowlist");
    o.set = std::exchange(o.applyset, "");
    o.prune = false;
  }
  const std::pair<bool, const char*> mistakes[] = {
      {!o.selection.has_files(), "--filename is required, or -k with the folder of a kustomization"},
      {o.force_conflicts && !o.server_side, "--force-conflicts only works with --server-side"},
      {!o.prune_allowlist.empty() && !o.prune, "--prune-allowlist needs --prune"},
      {o.atomic != "auto" && o.atomic != "always" && o.atomic != "never",
       "--atomic must be auto, always or never"},
      {o.atomic != "auto" && o.set.empty(), "--atomic needs --set"},
      {!o.prune_namespaces.empty() && o.set.empty(), "--prune-namespace needs --set"},
      {!o.set.empty() && (o.prune || o.selection.has_selector()),
       "a set takes all objects of the files, and deletes its own members: leave out -l, and with --set also "
       "--prune"}};
  for (const auto& [is_made, message] : mistakes)
    if (is_made) return make_error(ErrorCode::kInvalidArgument, message);
  if (o.change.field_manager.empty())
    o.change.field_manager = o.server_side ? "kubectl" : "kubectl-client-side-apply";
  o.change.save_config = !o.is_diff;
  COX_RETURN_IF_ERROR(delete_options_of(o.removal, DryRun::kNone));
  COX_RETURN_IF_ERROR(Change::make(o.change));
  return {};
}

Applier::Applier(ObjectSession connected, const ApplyOptions& given)
    : session(std::move(connected)),
      options(given),
      documents_(*session.api),
      dry_run_(server_dry_run(given.change)) {}

std::unique_ptr<Applier> Applier::open(const GlobalOptions& global, const ApplyOptions& options) {
  Result<std::vector<Manifest>> manifests = read_selected_files(options.selection);
  const bool may_be_empty = options.is_diff && !options.prune && options.set.empty();
  if (!manifests.ok() || (manifests->empty() && !may_be_empty)) {
    manifests.ok() ? fail_usage("no objects passed to apply") : fail(manifests.error());
    return nullptr;
  }
  std::optional<ObjectSession> connected = connect_and_discover(global);
  if (!connected) return nullptr;
  auto applier = std::make_unique<Applier>(*std::move(connected), options);
  if (!options.set.empty()) add_defined_kinds(*manifests, applier->session.discovery);
  for (auto& [object, source] : *manifests) {
    Result<ObjectReference> reference = reference_to(applier->session, object);
    if (!reference.ok()) {
      applier->code = fail_usage(source + ": " + reference.error().message);
      continue;
    }
    object["metadata"].erase("namespace");
    if (reference->kind->namespaced) object["metadata"].set("namespace", reference->ns);
    applier->items.push_back({*std::move(reference), std::move(object), source});
  }
  return applier;
}

api::ApiResult<Applied> Applier::apply(const Item& item, const Change& change) {
  if (options.server_side) return apply_on_server(item, change);
  const bool names_version = !item.object.get_string_path({"metadata", "resourceVersion"}).empty();
  for (int tries = 1;; ++tries) {
    Change::Answer live = api().raw("GET", item.path());
    if (!live.ok() && !client::is_not_found(live.error())) return std::move(live).error();
    if (!live.ok()) {
      Change::Answer created = change.create(api(), item);
      if (created.ok()) return Applied{{}, *std::move(created), "created"};
      if (!client::is_already_exists(created.error()) || tries == kApplyTries) return created.error();
      continue;
    }
    api::ApiResult<Applied> patched = patch_live(item, *live, change);
    if (patched.ok()) return patched;
    const bool is_conflict = client::is_conflict(patched.error());
    if (is_conflict && !names_version && tries < kApplyTries) continue;
    const bool may_delete = options.force && change.dry_run() == DryRun::kNone;
    if (may_delete && (is_conflict || patched.error().reason == "Invalid"))
      return create_again(item, *std::move(live), change);
    return patched;
  }
}

api::ApiResult<PreparedApply> Applier::prepare(const Item& item, const Change& change) {
  Change::Answer found = api().raw("GET", item.path());
  if (!found.ok() && !client::is_not_found(found.error())) return std::move(found).error();
  const json::Value live = found.value_or({});
  if (options.server_side)
    return PreparedApply{{live, {}, "serverside-applied"}, server_side_request(item, change)};
  if (live.is_null()) return PreparedApply{{{}, {}, "created"}, change.creation_of(item)};
  COX_ASSIGN_OR_RETURN(TypedPatch patch, patch_for(item, live));
  if (patch.body.is_null()) return PreparedApply{{live, live, "unchanged"}};
  return PreparedApply{{live, {}, "configured"}, change.patch_of(item, patch.type, std::move(patch.body))};
}

api::Status Applier::apply_error(api::Status error, const Item& item, const WriteRequest& request) const {
  if (!options.server_side)
    return with_source(std::move(error), request.method == "POST" ? "creating" : "patching", item.source);
  const bool is_owned = !error.causes.empty() && error.causes.front().reason == "FieldManagerConflict";
  return is_owned ? own_error(error.message + kConflictAdvice) : error;
}

api::ApiResult<TypedPatch> Applier::patch_for(const Item& item, const json::Value& live) {
  const auto make = [&](const Shape& shape) { return apply_patch(item.object, live, shape); };
  COX_ASSIGN_OR_RETURN(TypedPatch patch, patch_for_kind(documents_, *item.kind, make));
  if (patch.body.is_null()) return patch;
  if (json::Value* annotations = patch.body.find_path({"metadata", "annotations"});
      options.is_diff && annotations)
    annotations->erase(kLastApplied);
  if (!options.overwrite) {
    const Item target{item, live, item.source};
    COX_ASSIGN_OR_RETURN(const json::Value patched, dry_run_.patch(&api(), target, patch.type, patch.body));
    COX_RETURN_IF_ERROR(check_nothing_is_overwritten(item.object, live, patched));
  }
  return patch;
}

api::ApiResult<Applied> Applier::patch_live(const Item& item, json::Value live, const Change& change) {
  COX_ASSIGN_OR_RETURN(const TypedPatch patch, patch_for(item, live));
  if (patch.body.is_null()) return Applied{live, live, "unchanged"};
  Change::Answer patched = change.patch(&api(), {item, live, item.source}, patch.type, patch.body);
  if (!patched.ok()) return with_source(std::move(patched).error(), "patching", item.source);
  return Applied{std::move(live), *std::move(patched), "configured"};
}

api::ApiResult<Applied> Applier::create_again(const Item& item, json::Value live, const Change& change) {
  // The server validates an object before it looks for its name. An invalid file must not cost the old
  // object.
  if (const auto tried = dry_run_.create(api(), item); !tried.ok() && tried.error().reason == "Invalid")
    return tried.error();
  const std::string uid = live.get_string_path({"metadata", "uid"});
  json::Value how = delete_options_of(options.removal, DryRun::kNone).value();
  how["preconditions"].set("uid", uid);
  COX_RETURN_IF_ERROR(api().raw("DELETE", item.path(), json::write(how)));
  const std::int64_t timeout_ms = *parse_timeout("--timeout", options.removal.timeout);
  const StateCheck is_gone = [&](const json::Value* now) {
    return now == nullptr || now->get_string_path({"metadata", "uid"}) != uid;
  };
  COX_ASSIGN_OR_RETURN(const bool gone,
                       wait_for(api(), item, Deadline(timeout_ms == 0 ? kWeekMs : timeout_ms), is_gone));
  if (!gone) return own_error(item.label() + " is still being deleted: apply the file again when it is gone");
  Change::Answer created = change.create(api(), item);
  if (created.ok()) return Applied{std::move(live), *std::move(created), "configured"};
  member_at(live, {"metadata"}).erase("resourceVersion");
  const auto restored = api().raw("POST", item.kind->info().path(item.ns), json::write(live));
  complain(restored.ok()
               ? "The old " + item.label() + " was created again.\n"
               : item.label() + " is deleted, and could not be restored: " + error_text(restored.error()));
  return std::move(created).error();
}

WriteRequest Applier::server_side_request(const Item& item, const Change& change) const {
  return {
      "PATCH",
      item.path(options.change.subresource) + change.query() + (options.force_conflicts ? "&force=true" : ""),
      item.object, "application/apply-patch+yaml"};
}

api::ApiResult<Applied> Applier::apply_on_server(const Item& item, const Change& change) {
  Applied applied{.operation = "serverside-applied"};
  if (options.is_diff || options.what_if || !options.set.empty()) {
    Change::Answer live = api().raw("GET", item.path());
    if (!live.ok() && !client::is_not_found(live.error())) return std::move(live).error();
    applied.before = live.value_or({});
  }
  const WriteRequest request = server_side_request(item, change);
  Change::Answer answer = request.send(api());
  if (!answer.ok()) return apply_error(std::move(answer).error(), item, request);
  applied.after = *std::move(answer);
  json::Value owners = with_client_side_fields(applied.after, options.change.field_manager);
  if (owners.is_null() || change.dry_run() != DryRun::kNone || !options.change.subresource.empty())
    return applied;
  const json::Value metadata = json::Value::object(
      {{"managedFields", std::move(owners)},
       {"resourceVersion", applied.after.get_string_path({"metadata", "resourceVersion"})}});
  answer =
      change.patch(&api(), item, client::PatchType::kMerge, json::Value::object({{"metadata", metadata}}));
  if (answer.ok()) answer = request.send(api());
  if (answer.ok())
    applied.after = *std::move(answer);
  else
    complain("Warning: " + item.label() +
             " keeps the fields of earlier client-side applies until you apply it " +
             "again: " + answer.error().message + "\n");
  return applied;
}

api::ApiResult<TypedPatch> patch_for_kind(OpenApiDocuments& documents, const ServedKind& kind,
                                          const std::function<json::Value(const Shape&)>& make) {
  const api::ApiResult<json::Value>& document = documents.get(kind);
  if (!document.ok() && document.error().code != 404) return document.error();
  if (document.ok()) {
    const OpenApi api(*document);
    if (api.takes_strategic_merge(kind))
      return TypedPatch{make({api, api.find(kind)}), client::PatchType::kStrategicMerge};
  }
  return TypedPatch{make({})};
}

json::Value last_applied_of(const json::Value& live) {
  const json::Value parsed =
      json::parse(live.get_string_path({"metadata", "annotations", kLastApplied})).value_or({});
  return parsed.is_object() ? parsed : json::Value();
}

}  // namespace coxswain::cli
