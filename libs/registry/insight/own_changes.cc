#include "libs/registry/insight/own_changes.h"

#include <algorithm>

#include "libs/registry/documents/stored_object.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/reversal.h"

namespace coxswain::registry::insight {

api::ApiResult<void> check_may_search(const Request& request) {
  if (request.reader.may_read_anything(request.query.text("namespace"))) return {};
  return api::Status(403, "Forbidden",
                     "undo needs the permission to read the changed object: ask an administrator");
}

api::ApiResult<std::vector<archive::Change>> own_write(const Request& request, Past& past,
                                                       store::Revision upto, std::int64_t since_unix_ms) {
  const std::string ns = request.query.text("namespace");
  archive::Query query{.prefix = "/registry/", .upto = upto, .since_ms = since_unix_ms, .with_values = false};
  query.wanted = [&ns](std::string_view key, archive::ChangeType) {
    if (key.starts_with("/registry/core/events/")) return false;
    return ns.empty() || (std::ranges::count(key, '/') == 5 && split_key(key).ns == ns);
  };
  std::vector<archive::Change> found;
  COX_RETURN_IF_ERROR(past.unfiltered_changes(query, [&](const archive::Change& change) {
    if (!found.empty() && change.revision != found[0].revision) return false;
    const Author author = decode_author(change.author);
    // Programs renew their Leases and write statuses all the time.
    const bool is_routine =
        author.subresource == "status" || change.key().starts_with("/registry/coordination.k8s.io/");
    if (author.user == request.reader.user().name && (!is_routine || !author.command_id.empty()))
      found.push_back(change);
    return true;
  }));
  // A write also counts its object in the quotas, and takes or frees the addresses of a Service.
  const auto is_side_effect = [](const archive::Change& one) {
    return one.key().starts_with("/registry/networking.k8s.io/ipaddresses/") ||
           (one.key().starts_with("/registry/core/resourcequotas/") &&
            one.type() == archive::ChangeType::kUpdated);
  };
  if (!std::ranges::all_of(found, is_side_effect)) std::erase_if(found, is_side_effect);
  return found;
}

api::ApiResult<PastObject> object_of_own_change(const Request& request, Past& past,
                                                const archive::Change& change) {
  const std::string_view key = change.key();
  for (const Kind* kind : request.reader.kinds()) {
    if (!key.starts_with(key_prefix(*kind->resource, ""))) continue;
    PastObject object{kind, std::string(kind->resource->namespaced ? split_key(key).ns : ""),
                      std::string(split_key(key).name)};
    const std::optional<store::Revision> after = past.visible_after(*kind, object.ns, object.name);
    // An earlier user or ServiceAccount may have had this name, so the object is not named.
    if (!after)
      return api::Status(403, "Forbidden",
                         "you may not read the object of your last change: ask an administrator");
    if (change.revision <= *after)
      return api::expired(
          "the namespace of your last change was created again or restored: ask an administrator");
    object.query = {.prefix = std::string(key), .is_key = true, .after = *after};
    return object;
  }
  return api::Status(
      409, "Conflict",
      "the kind of your last change is no longer defined: look at `coxctl history --deleted -A`");
}

bool is_by_user(const archive::Change& change) {
  const Author author = decode_author(change.author);
  return author.subresource != "status" && !is_controller_user(author.user);
}

bool is_same_command(std::string_view author, std::string_view other) {
  const Author a = decode_author(author), b = decode_author(other);
  return a.user == b.user && a.command_id == b.command_id;
}

bool is_by_deletion(const archive::Change& change) {
  return change.after == nullptr || decode_author(change.author).verb.starts_with("delete");
}

}  // namespace coxswain::registry::insight
