#include "cli/apply_patch.h"
#include "cli/command.h"
#include "cli/openapi.h"
#include "cli/selection.h"

namespace coxswain::cli {
namespace {

struct ApplyOptions {
  Selection selection;
  std::string dry_run;        // "", none, client, server
  std::string field_manager;  // "": coxctl
  bool server_side = false;
  bool force_conflicts = false;
};

enum class DryRun { kNone, kClient, kServer };

Result<DryRun> parse_dry_run(const std::string& text) {
  if (text.empty() || text == "none") return DryRun::kNone;
  if (text == "client") return DryRun::kClient;
  if (text == "server") return DryRun::kServer;
  return make_error(ErrorCode::kInvalidArgument,
                    "--dry-run must be client, server or none, not '" + text + "'");
}

struct ApplySession : ObjectSession {
  std::string field_manager;
  OpenApiDocuments documents{*api};
};

std::string query_of(const ApplySession& session, DryRun dry_run) {
  return client::make_query({{"fieldManager", session.field_manager},
                             {"fieldValidation", "Strict"},
                             {"dryRun", dry_run == DryRun::kServer ? "All" : ""}});
}

api::ApiResult<const char*> create(ApplySession& session, const ObjectReference& reference,
                                   const json::Value& object, DryRun dry_run) {
  if (dry_run == DryRun::kClient) return "created";
  const std::string path = reference.kind->info().path(reference.ns) + query_of(session, dry_run);
  auto created = session.api->raw("POST", path, json::write(with_last_applied(object)));
  if (!created.ok()) return std::move(created).error();
  return "created";
}

struct Patch {
  json::Value body;  // null: there is nothing to change
  const char* content_type = nullptr;
};

// The OpenAPI schema determines how objects are merged. A kind without a schema gets a JSON merge patch, as
// with kubectl, and so does a kind that supports no strategic merge.
api::ApiResult<Patch> make_patch(ApplySession& session, const ServedKind& kind, const json::Value& object,
                                 const json::Value& live) {
  const api::ApiResult<json::Value>& document = session.documents.get(kind);
  if (!document.ok() && document.error().code != 404) return document.error();
  if (document.ok()) {
    const OpenApi api(*document);
    if (api.takes_strategic_merge(kind))
      return Patch{apply_patch(object, live, {api, api.find(kind)}),
                   "application/strategic-merge-patch+json"};
  }
  return Patch{apply_patch(object, live, {}), "application/merge-patch+json"};
}

// Returns "created", "configured" or "unchanged". When another client changes the object at the same moment,
// this tries again with the new state, unless the file has a resourceVersion.
api::ApiResult<const char*> apply_one(ApplySession& session, const ObjectReference& reference,
                                      const json::Value& object, DryRun dry_run) {
  constexpr int kTries = 5;
  const bool names_version = !object.get_string_path({"metadata", "resourceVersion"}).empty();
  const std::string path = reference.kind->info().path(reference.ns, reference.name);
  api::Status last_error;
  for (int attempt = 0; attempt < kTries; ++attempt) {
    auto live = session.api->raw("GET", path);
    if (!live.ok() && client::is_not_found(live.error())) {
      auto created = create(session, reference, object, dry_run);
      if (created.ok() || !client::is_already_exists(created.error())) return created;
      last_error = created.error();
      continue;
    }
    if (!live.ok()) return std::move(live).error();
    const api::ApiResult<Patch> patch = make_patch(session, *reference.kind, object, *live);
    if (!patch.ok()) return patch.error();
    if (patch->body.is_null()) return "unchanged";
    if (dry_run == DryRun::kClient) return "configured";
    auto patched = session.api->raw("PATCH", path + query_of(session, dry_run), json::write(patch->body),
                                    patch->content_type);
    if (patched.ok()) return "configured";
    last_error = patched.error();
    if (!client::is_conflict(last_error) || names_version) break;
  }
  return last_error;
}

api::ApiResult<const char*> apply_on_server(ApplySession& session, const ObjectReference& reference,
                                            const json::Value& object, DryRun dry_run, bool force) {
  const std::string target = reference.kind->info().path(reference.ns, reference.name) +
                             query_of(session, dry_run) + (force ? "&force=true" : "");
  auto applied = session.api->raw("PATCH", target, json::write(object), "application/apply-patch+yaml");
  if (applied.ok()) return "serverside-applied";
  api::Status error = std::move(applied).error();
  if (!error.causes.empty() && error.causes.front().reason == "FieldManagerConflict") {
    error.message +=
        "\nOther managers own these fields. Remove them from the file, or take them over with "
        "--force-conflicts.";
  }
  return error;
}

int run_apply(const GlobalOptions& global, const ApplyOptions& options) {
  const auto dry_run = parse_dry_run(options.dry_run);
  if (!dry_run.ok()) return fail_usage(dry_run.error().message);
  if (options.force_conflicts && !options.server_side)
    return fail_usage("--force-conflicts only works with --server-side");
  if (options.server_side && *dry_run == DryRun::kClient)
    return fail_usage("--dry-run=client does not work with --server-side; use --dry-run=server");
  if (!options.selection.has_files())
    return fail_usage("--filename is required, or -k with the folder of a kustomization");
  auto objects = read_selected_files(options.selection);
  if (!objects.ok()) return fail(objects.error());
  auto connected = connect_and_discover(global);
  if (!connected) return 1;
  ApplySession session{*std::move(connected),
                       options.field_manager.empty() ? "coxctl" : options.field_manager};
  const char* how = *dry_run == DryRun::kServer   ? " (server dry run)"
                    : *dry_run == DryRun::kClient ? " (dry run)"
                                                  : "";
  int code = 0;
  for (auto& [object, source] : *objects) {
    auto reference = reference_to(session, object);
    if (!reference.ok()) {
      code |= fail(reference.error());
      continue;
    }
    if (reference->kind->namespaced) object["metadata"].set("namespace", reference->ns);
    auto done = options.server_side
                    ? apply_on_server(session, *reference, object, *dry_run, options.force_conflicts)
                    : apply_one(session, *reference, object, *dry_run);
    if (!done.ok()) {
      complain(reference->label() + ": ");
      code |= fail(done.error());
      continue;
    }
    say(reference->label() + " " + *done + how + "\n");
  }
  return code;
}

}  // namespace

Command apply_command() {
  auto o = std::make_shared<ApplyOptions>();
  return {
      .name = "apply",
      .summary = "Create or update objects from files",
      .examples = "Examples:\n  coxctl apply -f app.yaml\n  coxctl apply -f app.yaml --dry-run=server",
      .arguments =
          {{"-f,--filename",
            &o->selection.files,
            "Read the objects from files or folders; - is standard input",
            {.offer = Offer::kFiles}},
           {"-k,--kustomize",
            &o->selection.kustomization,
            "Take the objects from the kustomization in this folder",
            {.offer = Offer::kFiles}},
           {"--dry-run",
            &o->dry_run,
            "Change nothing. server (default): the server checks the objects; client: they are not sent",
            {.without_value = "server"}},
           {"--server-side", &o->server_side,
            "Let the server merge the objects and check who owns their fields"},
           {"--force-conflicts", &o->force_conflicts,
            "With --server-side: take over the fields of other managers"},
           {"--field-manager", &o->field_manager, "Name of the field manager (default: coxctl)"}},
      .run = [o](const GlobalOptions& global) { return run_apply(global, *o); },
      .kubectl_flags =
          "--all --allow-missing-template-keys --cascade --force "
          "--grace-period --openapi-patch --output -o --overwrite --prune "
          "--prune-allowlist --recursive -R --selector -l --show-managed-fields "
          "--subresource --template --timeout --validate --wait",
  };
}

}  // namespace coxswain::cli
