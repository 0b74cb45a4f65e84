#include <algorithm>
#include <map>

#include "cli/change.h"
#include "cli/printer.h"
#include "cli/rbac_rules.h"
#include "cli/suggest.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

struct AuthOptions {
  std::string verb, target, subresource;
  bool list = false, quiet = false, no_headers = false;
  OutputOptions output;
  Selection selection;
  ChangeOptions change;
  ReconcileOptions reconcile;
};

api::ApiResult<json::Value> send_review(Session& session, const std::string& api_version,
                                        const std::string& kind, json::Value spec) {
  json::Value review = json::Value::object({{"apiVersion", api_version}, {"kind", kind}});
  if (!spec.is_null()) review.set("spec", std::move(spec));
  return session.api->raw("POST", "/apis/" + api_version + "/" + to_lower(kind) + "s", json::write(review));
}

int list_permissions(const GlobalOptions& global, const AuthOptions& o) {
  if (!(o.verb + o.subresource).empty() || o.quiet || global.all_namespaces)
    return fail_usage("--list takes no verb, and none of --quiet, --all-namespaces and --subresource");
  Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  auto review = send_review(*session, "authorization.k8s.io/v1", "SelfSubjectRulesReview",
                            json::Value::object({{"namespace", session->ns}}));
  if (!review.ok()) return fail(review.error());
  const json::Value& status = member_at(*review, {"status"});
  if (status.get_bool("incomplete"))
    complain("Warning: the list may be incomplete: " + status.get_string("evaluationError") + "\n");
  auto rows = permission_rows(status);
  if (!rows.ok()) return fail(rows.error());
  if (!o.no_headers)
    rows->insert(rows->begin(),
                 std::vector<std::string>{"Resources", "Non-Resource URLs", "Resource Names", "Verbs"});
  put(align(*rows));
  return 0;
}

json::Value resource_attributes(const ObjectSession& session, const AuthOptions& o, bool all_namespaces) {
  const std::size_t slash = o.target.find('/');
  const std::string type = o.target.substr(0, slash);
  const ServedKind* kind = type == "*" ? nullptr : session.discovery.find(type);
  if (kind == nullptr && type != "*" && type != "users" && type != "groups")
    complain("Warning: the server doesn't have a resource type '" + type + "'\n");
  if (kind != nullptr && !kind->namespaced && !all_namespaces)
    complain("Warning: resource '" + kind->plural +
             "' is not namespace scoped; add -A, or roles of the namespace count, too\n");
  return json::Value::object({{"verb", o.verb},
                              {"namespace", all_namespaces ? "" : session.ns},
                              {"group", kind == nullptr ? "" : kind->group},
                              {"resource", kind == nullptr ? type : kind->plural},
                              {"subresource", o.subresource},
                              {"name", slash == std::string::npos ? "" : o.target.substr(slash + 1)}});
}

int run_can_i(const GlobalOptions& global, const AuthOptions& o) {
  if (o.list) return list_permissions(global, o);
  if (o.target.empty())
    return fail_usage(
        "name a verb and a resource, for example `coxctl auth can-i create pods`, or use --list");
  const bool is_url = o.target.starts_with('/');
  if (o.no_headers) return fail_usage("--no-headers needs --list");
  if (is_url && !o.subresource.empty())
    return fail_usage("a URL has no subresource: leave out --subresource");
  std::optional<ObjectSession> session = connect_and_discover(global);
  if (!session) return 1;
  complain(warning_about_verb(o.verb, is_url));
  const json::Value attributes = is_url ? json::Value::object({{"verb", o.verb}, {"path", o.target}})
                                        : resource_attributes(*session, o, global.all_namespaces);
  auto review = send_review(
      *session, "authorization.k8s.io/v1", "SelfSubjectAccessReview",
      json::Value::object({{is_url ? "nonResourceAttributes" : "resourceAttributes", attributes}}));
  if (!review.ok()) return fail(review.error());
  const json::Value& status = member_at(*review, {"status"});
  std::string refusal = "no";
  for (const char* field : {"reason", "evaluationError"})
    if (!status.get_string(field).empty()) refusal += " - " + status.get_string(field);
  if (!o.quiet) say((status.get_bool("allowed") ? "yes" : refusal) + "\n");
  return status.get_bool("allowed") ? 0 : 1;
}

int run_whoami(const GlobalOptions& global, const AuthOptions& o) {
  Result<Output> output = Output::make(o.output);
  if (!output.ok()) return fail(output.error());
  Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  auto review = send_review(*session, "authentication.k8s.io/v1", "SelfSubjectReview", nullptr);
  if (!review.ok() && review.error().code == 404)  // Kubernetes before 1.28
    review = send_review(*session, "authentication.k8s.io/v1beta1", "SelfSubjectReview", nullptr);
  if (!review.ok()) return fail(review.error());
  if (!output->is_for_people()) {
    const Result<void> printed = output->print(*review);
    return printed.ok() ? 0 : fail(printed.error());
  }
  json::Value& user = member_at(*review, {"status", "userInfo"});
  std::vector<std::vector<std::string>> rows = {{"ATTRIBUTE", "VALUE"}};
  const auto listed = [](const json::Array& list) { return "[" + join(json::strings_in(list), " ") + "]"; };
  if (!user.get_string("username").empty()) rows.push_back({"Username", user.get_string("username")});
  if (!user.get_string("uid").empty()) rows.push_back({"UID", user.get_string("uid")});
  if (!json::list_at(user, "groups").empty())
    rows.push_back({"Groups", listed(json::list_at(user, "groups"))});
  const json::Value& extras = member_at(user, {"extra"});
  std::map<std::string, std::string> sorted;
  for (const json::Member& extra : extras.as_object())
    sorted[extra.first] = listed(json::list_at(extras, extra.first));
  for (const auto& [name, values] : sorted) rows.push_back({"Extra: " + name, values});
  put(align(rows));
  return 0;
}

// `item` has the object that the server should get.
Change::Answer write_reconciled(client::ApiClient& api, const Change& change, const Item& item,
                                const std::string& operation, const json::Value& existing) {
  if (change.dry_run() == DryRun::kClient) return item.object;
  if (operation == "update") return change.replace(api, item);
  if (operation == "recreate") {
    // The old binding stays unless the server would accept the new one.
    Change::Answer tried =
        api.raw("POST", item.kind->info().path(item.ns) + "?dryRun=All", json::write(item.object));
    if (!tried.ok() && !client::is_already_exists(tried.error())) return tried;
    if (change.dry_run() == DryRun::kServer) return item.object;
    COX_RETURN_IF_ERROR(api.remove_json(item.kind->info(), item.ns, item.name,
                                        {.precondition_uid = existing.get_string_path({"metadata", "uid"})}));
  }
  Change::Answer created = change.create(api, item);
  if (created.ok() || !client::is_not_found(created.error()) || item.ns.empty() ||
      change.dry_run() != DryRun::kNone)
    return created;
  const json::Value ns = json::Value::object({{"metadata", json::Value::object({{"name", item.ns}})}});
  return api.raw("POST", "/api/v1/namespaces", json::write(ns)).ok() ? change.create(api, item) : created;
}

int reconcile_item(client::ApiClient& api, Change& change, Item item, const ReconcileOptions& options) {
  const json::Value wanted = item.object;
  for (int tries = 1;; ++tries) {
    const Change::Answer found = api.raw("GET", item.path());
    if (!found.ok() && !client::is_not_found(found.error())) return fail(found.error());
    const json::Value existing = found.value_or({});
    const Result<Reconciliation> plan = reconcile_rbac(existing, wanted, options);
    if (!plan.ok()) return fail(plan.error());
    item.object = plan->object;
    Change::Answer answer = plan->operation.empty() || plan->has_opted_out
                                ? Change::Answer(existing)
                                : write_reconciled(api, change, item, plan->operation, existing);
    if (!answer.ok() && answer.error().code == 409 && tries < 5) continue;
    const int code = change.report(std::move(answer), "reconciled");
    if (code == 0) complain(plan->report);
    return code;
  }
}

int run_reconcile(const GlobalOptions& global, const AuthOptions& o) {
  if (!o.selection.has_files()) return fail_usage("name the files with -f");
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  std::optional<Selected> selected = select_objects(global, o.selection, Want::kAsGiven);
  if (!selected) return 1;
  for (const Item& item : selected->items) {
    if (item.kind->group != "rbac.authorization.k8s.io") continue;
    if (item.name.empty())
      return fail_usage("a " + item.kind->kind + " in " + item.source + " has no metadata.name: add one");
    selected->code |= reconcile_item(*selected->api, *change, item, o.reconcile);
  }
  return selected->code;
}

}  // namespace

Command auth_command() {
  auto o = std::make_shared<AuthOptions>();
  return {.name = "auth",
          .summary = "Ask who you are and what you may do, and bring roles up to date",
          .commands = {
              {.name = "can-i",
               .summary = "Ask whether you may do something; the exit code is 0 if you may",
               .examples = "Examples:\n"
                           "  coxctl auth can-i delete deployments -n shop\n"
                           "  coxctl auth can-i create pods --subresource exec --as ann\n"
                           "  coxctl auth can-i --list",
               .arguments = {{"verb", &o->verb, "For example get, create or delete; * means all"},
                             {"resource", &o->target,
                              "TYPE, TYPE/NAME or a URL such as /healthz; * means all types"},
                             {"--subresource", &o->subresource, "For example log or scale"},
                             {"-q,--quiet", &o->quiet, "Print no answer"},
                             {"--list", &o->list, "List all that you may do in the namespace"},
                             {"--no-headers", &o->no_headers, "Leave out the first line of that list"}},
               .run = [o](const GlobalOptions& global) { return run_can_i(global, *o); },
               .all_namespaces = true},
              {.name = "whoami",
               .summary = "Show your name and groups as the server sees them",
               .arguments = output_arguments(o->output),
               .run = [o](const GlobalOptions& global) { return run_whoami(global, *o); }},
              {.name = "reconcile",
               .summary = "Add the missing rules and subjects of the roles and bindings in files",
               .examples = "Example:\n  coxctl auth reconcile -f roles.yaml\n\n"
                           "Missing objects and namespaces are created, and a binding to another role is "
                           "replaced. Objects of\n"
                           "other kinds are skipped.",
               .arguments = joined({selection_arguments(o->selection, kByFile),
                                    {{"--remove-extra-permissions", &o->reconcile.remove_extra_permissions,
                                      "Remove the rules that the files do not have"},
                                     {"--remove-extra-subjects", &o->reconcile.remove_extra_subjects,
                                      "Remove the subjects that the files do not have"}},
                                    change_arguments(o->change, kDryRunFlag),
                                    output_arguments(o->output)}),
               .run = [o](const GlobalOptions& global) { return run_reconcile(global, *o); }}}};
}

}  // namespace coxswain::cli
