#include "cli/removal.h"

#include <cstdio>
#include <set>

#include "cli/colour.h"
#include "cli/deletion.h"
#include "cli/waiting.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kExplainAfterMs = 5'000;

int wait_until_gone(client::ApiClient& api, const ObjectReference& object, const Deadline& deadline) {
  json::Value last;
  const StateCheck is_gone = [&](const json::Value* live) {
    if (live != nullptr) last = *live;
    return live == nullptr ||
           (!object.uid.empty() && live->get_string_path({"metadata", "uid"}) != object.uid);
  };
  auto gone = wait_for(api, object, Deadline(std::min(kExplainAfterMs, deadline.left_ms())), is_gone);
  if ((!gone.ok() || !*gone) && deadline.left_ms() > 0) {
    if (gone.ok()) hint("Waiting for " + object.label() + ": " + why_still_there(last) + "\n");
    gone = wait_for(api, object, deadline, is_gone);
  }
  // A user may have the permission to delete an object, but not to read it.
  if (!gone.ok()) return gone.error().code == 403 || gone.error().code == 405 ? 0 : fail(gone.error());
  if (*gone) return 0;
  return fail(own_error("timed out waiting for the condition on " + object.kind->plural + "/" + object.name +
                        ": " + why_still_there(last)));
}

// Whether the item has disappeared with a Namespace or a CustomResourceDefinition that came earlier in the
// same command. `deleted` has their labels.
bool went_with_its_container(const Item& item, const std::set<std::string>& deleted) {
  return deleted.contains("namespace/" + item.ns) ||
         deleted.contains("customresourcedefinition.apiextensions.k8s.io/" + item.kind->plural + "." +
                          item.kind->group);
}

}  // namespace

std::vector<Argument> removal_arguments(RemovalOptions& options) {
  return {{"--cascade",
           &options.cascade,
           "How to delete dependent objects: background (default), foreground or orphan",
           {.without_value = "background"}},
          {"--grace-period", &options.grace_period, "How many seconds each pod gets to stop"},
          {"--timeout", &options.timeout,
           "How long to wait for the deletion at most: 30s, 5m (default: no limit)"}};
}

Result<json::Value> delete_options_of(const RemovalOptions& options, DryRun dry_run) {
  COX_RETURN_IF_ERROR(parse_timeout("--timeout", options.timeout));
  const std::string& cascade = options.cascade;
  const std::string policy = cascade == "background" || cascade == "true" ? "Background"
                             : cascade == "orphan" || cascade == "false"  ? "Orphan"
                             : cascade == "foreground"                    ? "Foreground"
                                                                          : "";
  if (policy.empty())
    return make_error(ErrorCode::kInvalidArgument, "--cascade must be background, foreground or orphan");
  if (options.force && options.grace_period > 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "--force gives containers no time to stop: leave out --now and --grace-period");
  json::Value body =
      json::Value::object({{"apiVersion", "v1"}, {"kind", "DeleteOptions"}, {"propagationPolicy", policy}});
  // Only --force kills containers at once. As in kubectl, --grace-period=0 alone means one second, so that no
  // data is lost by mistake.
  if (options.force || options.grace_period >= 0)
    body.set("gracePeriodSeconds", options.force ? 0 : std::max<std::int64_t>(1, options.grace_period));
  if (dry_run != DryRun::kNone) body["dryRun"].push_back("All");
  return body;
}

int wait_until_removed(client::ApiClient& api, const std::vector<ObjectReference>& objects,
                       const RemovalOptions& options) {
  if (!options.wait) return 0;
  const std::int64_t timeout_ms = *parse_timeout("--timeout", options.timeout);
  const Deadline deadline(timeout_ms == 0 ? kWeekMs : timeout_ms);
  int code = 0;
  for (const ObjectReference& object : objects) code |= wait_until_gone(api, object, deadline);
  return code;
}

int remove_items(client::ApiClient& api, const std::vector<Item>& items, const RemovalOptions& options,
                 const Change& change) {
  const Result<json::Value> body = delete_options_of(options, change.dry_run());
  if (!body.ok()) return fail(body.error());
  int code = 0;
  std::vector<ObjectReference> leaving;
  std::set<std::string> deleted;
  for (const Item& item : items) {
    const auto answer = change.dry_run() == DryRun::kClient
                            ? api::ApiResult<json::Value>(json::Value())
                            : api.raw("DELETE", item.path(), json::write(*body));
    const bool is_missing = !answer.ok() && client::is_not_found(answer.error());
    if (is_missing && options.ignore_not_found) continue;
    if (!answer.ok() && !(is_missing && went_with_its_container(item, deleted))) {
      code = fail_about(api, item, with_source(answer.error(), "deleting", item.source));
      continue;
    }
    if (!item.kind->namespaced) deleted.insert(item.label());
    say(options.names_only ? item.label() + "\n"
                           : item.kind->qualified_singular() + " \"" + item.name +
                                 (options.force ? "\" force deleted" : "\" deleted") +
                                 (item.ns.empty() ? "" : " from " + item.ns + " namespace") +
                                 change.dry_run_suffix() + "\n");
    std::fflush(stdout);
    if (!answer.ok() || change.dry_run() != DryRun::kNone) continue;
    const char* holder = answer->get_string("kind") == "Status" ? "details" : "metadata";
    leaving.push_back({item.kind, item.ns, item.name, answer->get_string_path({holder, "uid"})});
  }
  return code | wait_until_removed(api, leaving, options);
}

}  // namespace coxswain::cli
