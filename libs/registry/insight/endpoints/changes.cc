// changes: the recent changes or deletions in a namespace or in the cluster.
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/change_filter.h"

namespace coxswain::registry::insight {
namespace {

api::ApiResult<json::Value> answer_changes(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  std::string ns = request.query.text("namespace");
  archive::Query query{.prefix = "/registry/", .with_values = false};
  const Kind* only = nullptr;
  if (const std::string name = request.query.text("kind"); !name.empty()) {
    COX_ASSIGN_OR_RETURN(only, request.reader.kind_named(name));
    if (!only->resource->namespaced) ns.clear();
    query.prefix = key_prefix(*only->resource, ns);
  }
  if (!request.query.text("since").empty()) {
    COX_ASSIGN_OR_RETURN(query.since_ms, since_unix_ms(request));
  }
  if (const std::int64_t upto = request.query.number("upto"); upto > 0) query.upto = upto;
  ChangeFilter filter(past, request.reader, only, ns);
  filter.add_notes();
  // Every pod has a token, so a caller without roles must not cause a scan of the whole history.
  if (!request.reader.may_read_anything(ns)) query.after = INT64_MAX;
  query.wanted = [&, deleted = request.query.flag("deleted")](std::string_view key,
                                                              archive::ChangeType type) {
    return (!deleted || type == archive::ChangeType::kDeleted) && filter.folder_of(key).kind != nullptr;
  };
  json::Array items;
  std::optional<store::Revision> next;
  const auto add = [&](const archive::Change& change) {
    const ChangeFilter::Folder& folder = filter.folder_of(change.key());
    if (change.revision <= folder.after) return true;
    // A page ends between two transactions, because the next page begins at a revision.
    if (std::ssize(items) >= request.query.number("limit") &&
        (items.empty() || items.back().get_int("revision") != change.revision)) {
      next = change.revision;
      return false;
    }
    const KeyParts key = split_key(change.key());
    items.emplace_back(describe_change(change)).set("object", reference_to(*folder.kind, key.ns, key.name));
    return true;
  };
  COX_ASSIGN_OR_RETURN(const archive::Coverage coverage, past.unfiltered_changes(query, add));
  json::Value answer = json::Value::object({{"items", std::move(items)}});
  if (next || coverage.stopped_at) answer.set("next", next ? *next : *coverage.stopped_at);
  past.add_coverage(answer);
  return answer;
}

}  // namespace

Endpoint make_changes() {
  return {
      .name = "changes",
      .help = "Lists the recent changes of all objects, the newest first, with their authors.",
      .parameters = {text_parameter("namespace", "The namespace. Without it, the whole cluster is searched."),
                     text_parameter("kind", "Only this kind. Without it, all kinds but Events are listed."),
                     flag_parameter("deleted", "Only deletions."),
                     text_parameter("since", "An age such as 2h or 3d, or a time in RFC 3339."),
                     number_parameter("limit", "The number of changes.", 50, 1'000),
                     number_parameter("upto", "The newest revision to show, such as `next` of an answer.", 0,
                                      INT64_MAX)},
      .answer = answer_changes,
      .reads_history = true};
}

}  // namespace coxswain::registry::insight
