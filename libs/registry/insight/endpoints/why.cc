// why: what is wrong with an object, a namespace or the cluster. The rules are in libs/why; this file lets
// them read as the caller.
#include "libs/why/why.h"

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/paths.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/insight/undo_plans.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry::insight {
namespace {

std::string user_of(const archive::Change& change) {
  const json::Value described = describe_change(change);
  const std::string sender = described.get_string_path({"author", "impersonator"});
  return (sender.empty() ? "" : sender + " as ") + described.get_string_path({"author", "user"});
}

class CallersObjects : public why::Source {
 public:
  explicit CallersObjects(const Request& request) : request_(request), reader_(request.reader) {}

  std::optional<std::string_view> get(const std::string& resource, const std::string& ns,
                                      const std::string& name) override {
    const auto kind = reader_.kind_named(resource);
    if (!kind.ok()) return std::nullopt;
    api::ApiResult<store::EntryPtr> entry = reader_.get(**kind, ns, name);
    if (entry.ok()) return held_.emplace_back(*std::move(entry))->value;
    if (entry.error().code == 404) return "";
    reader_.note_not_searched(**kind);
    return std::nullopt;
  }

  // The rules conclude from what a list lacks, so a part of it is of no use to them.
  std::optional<std::vector<std::string_view>> list(const std::string& resource,
                                                    const std::string& ns) override {
    const auto kind = reader_.kind_named(resource);
    if (!kind.ok()) return std::nullopt;
    if (!reader_.may("list", **kind, ns)) {
      reader_.note_not_searched(**kind);
      return std::nullopt;
    }
    std::vector<std::string_view> texts;
    for (store::EntryPtr& entry : reader_.list(**kind, ns))
      texts.push_back(held_.emplace_back(std::move(entry))->value);
    return texts;
  }

  std::vector<std::string> namespaced_resources() override {
    std::vector<std::string> names;
    for (const Kind* kind : reader_.kinds()) {
      if (kind->resource->namespaced) names.push_back(name_of_kind(*kind));
    }
    return names;
  }

  std::optional<ServedKind> find_kind(const std::string& api_version, const std::string& kind) override {
    const CatalogueEntry* entry = reader_.unfiltered_call().catalogue->find_kind(api_version, kind);
    if (entry == nullptr || !entry->resource->served) return std::nullopt;
    return ServedKind{name_of_kind(*entry), entry->resource->namespaced};
  }

  std::optional<PastWrite> find_deletion(const std::string& resource, const std::string& ns,
                                         const std::string& name) override {
    std::optional<PastWrite> found;
    bool is_gone = false;
    // The newest change may only have removed a finalizer, so the search goes on to the request that began
    // the deletion.
    search_history(resource, ns, name, [&](const archive::Change& change) {
      is_gone |= change.type() == archive::ChangeType::kDeleted;
      if (!is_gone || !check_readable(change).ok()) return false;
      if (begins_deletion(change)) found = {change.unix_ms, user_of(change)};
      return !found;
    });
    return found;
  }

  std::optional<PastWrite> find_change(const std::string& resource, const json::Value& object,
                                       std::string_view field) override {
    const auto has_present_value = [&](const store::Entry& version) {
      const api::ApiResult<json::Value> parsed = decode_stored(version);
      return parsed.ok() && json::at(*parsed, field) == json::at(object, field);
    };
    std::optional<PastWrite> found;
    search_history(resource, object.get_string_path({"metadata", "namespace"}),
                   object.get_string_path({"metadata", "name"}), [&](const archive::Change& change) {
                     if (change.before == nullptr || change.after == nullptr || !check_readable(change).ok())
                       return false;
                     if (has_present_value(*change.before)) return true;
                     // If the history lacks the write that we look for, this is an older one.
                     if (has_present_value(*change.after)) found = {change.unix_ms, user_of(change)};
                     return false;
                   });
    return found;
  }

  std::optional<pki::ServerCertificate> read_certificate(const std::string& ns,
                                                         const std::string& secret) override {
    const Kind& secrets = *reader_.kind_of("v1", "Secret");
    if (!reader_.may_read(secrets, ns, secret)) return std::nullopt;
    const store::EntryPtr entry =
        reader_.unfiltered_call().core.store.get(object_key(*secrets.resource, ns, secret)).value_or(nullptr);
    if (entry == nullptr) return std::nullopt;
    return pki::read_server_certificate(
        base64_decode(object_of(*entry).get_string_path({"data", "tls.crt"})).value_or(""));
  }

  bool is_out_of_time() override { return reader_.is_out_of_time(); }

 private:
  // Visits the changes of an object that the caller may see, the newest first. The answer is useful without
  // them, so the search is short, and its failures are ignored.
  void search_history(const std::string& resource, const std::string& ns, const std::string& name,
                      const archive::Visit& visit) {
    constexpr std::int64_t kSearchMs = 20;
    const auto kind = reader_.kind_named(resource);
    api::ApiResult<Past> past = Past::open(request_);
    if (!kind.ok() || !past.ok() || (ns + name).contains('/')) return;
    const std::optional<store::Revision> after = past->visible_after(**kind, ns, name);
    const store::EntryPtr home = reader_.unfiltered_get(*reader_.kind_of("v1", "Namespace"), "", ns);
    if (!after || home == nullptr) return;
    const auto is_late = [end_ms = system_clock().now_ms() + kSearchMs] {
      return system_clock().now_ms() > end_ms;
    };
    // undelete refuses the objects of an earlier namespace with this name.
    const archive::Query query{.prefix = object_key(*(*kind)->resource, ns, name),
                               .is_key = true,
                               .after = std::max(*after, home->create_revision),
                               .is_late = is_late};
    static_cast<void>(past->unfiltered_changes(
        query, [&](archive::Change& change) { return visit(change) && !is_late(); }));
  }

  const Request& request_;
  Reader& reader_;
  Entries held_;
};

api::ApiResult<json::Value> explain_subject(const Request& request) {
  Reader& reader = request.reader;
  std::string kind_name = request.query.text("kind"), name = request.query.text("name");
  const std::string ns = request.query.text("namespace");
  if (kind_name.empty() != name.empty())
    return api::bad_request("give both `kind` and `name` of an object, or neither");
  CallersObjects objects(request);
  if (name.empty() && ns.empty()) return why::explain_cluster(objects, request.now_unix_ms);
  if (name.empty()) name = ns;
  COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(kind_name.empty() ? "namespaces" : kind_name));
  const api::ApiResult<store::EntryPtr> entry = reader.get(*kind, ns, name);
  json::Value answer;
  if (entry.ok()) {
    COX_ASSIGN_OR_RETURN(const json::Value object, decode_stored(**entry));
    answer = why::explain(object, objects, request.now_unix_ms);
  } else if (kind_name.empty() && entry.error().code == 403) {
    // Many users may read what is in their namespace, but not the Namespace itself.
    answer = why::explain_namespace(ns, objects, request.now_unix_ms);
  } else {
    api::Status error = entry.error();
    if (const auto deletion = error.code == 404 && kind->resource->namespaced
                                  ? objects.find_deletion(kind_name, ns, name)
                                  : std::nullopt)
      error.message += ": it was deleted at " + format_rfc3339(deletion->unix_ms) +
                       (deletion->user.empty() ? "" : " by " + deletion->user) +
                       ". If no controller replaces it, `coxctl undelete` can bring it back";
    return error;
  }
  answer.set("object", reference_to(*kind, ns, name));
  return answer;
}

api::ApiResult<json::Value> answer_why(const Request& request) {
  COX_ASSIGN_OR_RETURN(json::Value answer, explain_subject(request));
  for (json::Value& finding : answer["findings"].as_array()) {
    json::Value& object = finding["object"];
    if (const Kind* its = request.reader.kind_of(object.get_string("apiVersion"), object.get_string("kind")))
      object.set("resource", name_of_kind(*its));
  }
  return answer;
}

}  // namespace

Endpoint make_why() {
  return {
      .name = "why",
      .help =
          "Explains why an object is pending, failing, not ready, not reachable or not deleted, and what to "
          "do next.",
      .parameters = {text_parameter("kind", "The kind of the object, such as pods or deploy."),
                     text_parameter("name", "The name of the object."),
                     text_parameter(
                         "namespace",
                         "The namespace of the object. Without an object, everything in it is examined. "
                         "Without both, the whole cluster is.")},
      .answer = answer_why};
}

}  // namespace coxswain::registry::insight
