#include "cli/apply_patch.h"
#include "cli/command.h"
#include "cli/objects.h"
#include "cli/openapi.h"

namespace coxswain::cli {
namespace {

struct ApplyOptions {
  std::vector<std::string> files;  // paths, folders, "-"
  std::string dry_run;             // "", none, client, server
};

enum class DryRun { kNone, kClient, kServer };

Result<DryRun> parse_dry_run(const std::string& text) {
  if (text.empty() || text == "none") return DryRun::kNone;
  if (text == "client") return DryRun::kClient;
  if (text == "server") return DryRun::kServer;
  return make_error(ErrorCode::kInvalidArgument,
                    "--dry-run must be client, server or none, not '" + text + "'");
}

std::string with_dry_run(std::string path, DryRun dry_run) {
  path += "?fieldManager=coxctl&fieldValidation=Strict";
  return dry_run == DryRun::kServer ? path + "&dryRun=All" : path;
}

struct ApplySession : ObjectSession {
  OpenApiDocuments documents{*api};
};

api::ApiResult<const char*> create(Session& session, const ObjectReference& reference,
                                   const json::Value& object, DryRun dry_run) {
  if (dry_run == DryRun::kClient) return "created";
  const std::string path = with_dry_run(reference.kind->info().path(reference.ns), dry_run);
  auto created = session.api->raw("POST", path, json::write(with_last_applied(object)));
  if (!created.ok()) return std::move(created).error();
  return "created";
}

struct Patch {
  json::Value body;  // null: there is nothing to change
  const char* content_type = nullptr;
};

// The server says how it merges objects of this kind. A kind that it does not describe gets a JSON merge
// patch, as from kubectl, and so does a kind that supports no strategic merge.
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
    auto patched =
        session.api->raw("PATCH", with_dry_run(path, dry_run), json::write(patch->body), patch->content_type);
    if (patched.ok()) return "configured";
    last_error = patched.error();
    if (!client::is_conflict(last_error) || names_version) break;
  }
  return last_error;
}

int run_apply(const GlobalOptions& global, const ApplyOptions& options) {
  const auto dry_run = parse_dry_run(options.dry_run);
  if (!dry_run.ok()) return fail_usage(dry_run.error().message);
  auto objects = read_objects(options.files);
  if (!objects.ok()) return fail(objects.error());
  auto connected = connect_and_discover(global);
  if (!connected) return 1;
  ApplySession session{*std::move(connected)};
  const char* how = *dry_run == DryRun::kServer   ? " (server dry run)"
                    : *dry_run == DryRun::kClient ? " (dry run)"
                                                  : "";
  int code = 0;
  for (json::Value& object : *objects) {
    auto reference = reference_to(session, object);
    if (!reference.ok()) {
      code |= fail(reference.error());
      continue;
    }
    if (reference->kind->namespaced) object["metadata"].set("namespace", reference->ns);
    auto done = apply_one(session, *reference, object, *dry_run);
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
            &o->files,
            "Read the objects from files or folders; - is standard input",
            {.required = true, .offer = Offer::kFiles}},
           {"--dry-run",
            &o->dry_run,
            "Change nothing. server (default): the server checks the objects; client: they are not sent",
            {.without_value = "server"}}},
      .run = [o](const GlobalOptions& global) { return run_apply(global, *o); },
      .kubectl_flags =
          "--all --allow-missing-template-keys --cascade --field-manager --force --force-conflicts "
          "--grace-period --kustomize -k --openapi-patch --output -o --overwrite --prune "
          "--prune-allowlist --recursive -R --selector -l --server-side --show-managed-fields "
          "--subresource --template --timeout --validate --wait",
  };
}

}  // namespace coxswain::cli
