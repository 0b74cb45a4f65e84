#include "libs/registry/insight/past.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/secret_values.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry::insight {
namespace {

api::Status status_of_history_error(const Error& error) {
  if (error.code == ErrorCode::kCompacted) return api::expired(error.message);
  if (error.code == ErrorCode::kOutOfRange) return api::bad_request(error.message);
  return status_of_store_error(error);
}

// Returns the manager whose entry in managedFields the change has written, or "".
std::string manager_of_change(const archive::Change& change) {
  if (change.after == nullptr || (change.before != nullptr && change.before->value.empty())) return {};
  const auto list_of = [](const store::EntryPtr& version) {
    Result<json::Value> list = json::parse(version == nullptr ? "" : managed_fields_text(version->value));
    return list.ok() && list->is_array() && list->as_array().size() <= 100 ? std::move(list->as_array())
                                                                           : json::Array();
  };
  const json::Array before = list_of(change.before);
  std::string manager, latest;
  for (const json::Value& entry : list_of(change.after)) {
    // A manager that has only lost fields keeps its time.
    if (std::ranges::count(before, entry) > 0 || entry.get_string("time") < latest) continue;
    manager = entry.get_string("manager");
    latest = entry.get_string("time");
  }
  return manager;
}

}  // namespace

std::vector<Parameter> parameters_of_object(std::vector<Parameter> more) {
  more.insert(more.begin(), {required_parameter("kind", "The kind of the object."),
                             text_parameter("namespace", "Its namespace, if its kind has namespaces."),
                             required_parameter("name", "Its name. The object may have been deleted.")});
  return more;
}

api::ApiResult<Past> Past::open(const Request& request) {
  History* history = history_of(request.reader.unfiltered_call().core.store);
  if (history == nullptr)
    return api::Status(501, "NotImplemented",
                       "this api-server keeps no history: start it with --history-max-mib and "
                       "--history-max-hours above 0");
  const store::Revision revision = request.reader.unfiltered_call().core.store.revision();
  Result<archive::Coverage> coverage = history->changes({.after = INT64_MAX}, nullptr);
  if (!coverage.ok()) return status_of_history_error(coverage.error());
  return Past(request, *history, revision, *std::move(coverage));
}

// The roles in a namespace open only what has happened since that namespace was created. An earlier one with
// the same name may have belonged to another tenant, and so may one that a restore has undone.
std::optional<store::Revision> Past::visible_after(const Kind& kind, std::string_view ns,
                                                   std::string_view name) {
  Reader& reader = request_.reader;
  if (reader.may("list", kind, "", name)) return 0;
  if (!(name.empty() ? reader.may("list", kind, ns) : reader.may_read(kind, ns, name))) return std::nullopt;
  // No real request gets an object outside of its namespace, and a webhook may deny only that namespace. So
  // this question decides how far back the caller sees, but not whether it sees anything.
  const Access anywhere{
      .verb = "get", .group = kind.resource->group, .resource = kind.resource->plural, .name = name};
  if (!name.empty() && reader.may(anywhere)) return 0;
  if (!kind.resource->namespaced) ns = name_of_kind(kind) == "namespaces" ? name : "";
  const store::EntryPtr home = reader.unfiltered_get(*reader.kind_of("v1", "Namespace"), "", ns);
  if (home == nullptr) return std::nullopt;
  return std::max(home->create_revision - 1, coverage_.restored_after);
}

api::ApiResult<PastObject> Past::object() {
  PastObject object{.ns = request_.query.text("namespace"), .name = request_.query.text("name")};
  COX_ASSIGN_OR_RETURN(object.kind, request_.reader.kind_named(request_.query.text("kind")));
  if (!object.kind->resource->namespaced) object.ns.clear();
  if (object.kind->resource->namespaced && object.ns.empty())
    return api::bad_request(name_of_kind(*object.kind) + " are in namespaces: name the namespace, too");
  if ((object.ns + object.name).contains('/'))
    return api::bad_request("a name or a namespace may not contain a slash");
  const std::optional<store::Revision> after = visible_after(*object.kind, object.ns, object.name);
  if (!after) return request_.reader.refusal("get", *object.kind, object.ns, object.name);
  object.query = {
      .prefix = object_key(*object.kind->resource, object.ns, object.name), .is_key = true, .after = *after};
  return object;
}

std::optional<std::int64_t> parse_past_time(const std::string& text, std::int64_t now_unix_ms) {
  if (std::int64_t unix_ms = 0; parse_rfc3339(text, &unix_ms)) return unix_ms;
  const std::size_t unit = text.find('d');
  const std::int64_t days = unit == text.npos ? 0 : parse_int64(text.substr(0, unit)).value_or(-1);
  const std::string rest = unit == text.npos ? text : text.substr(unit + 1);
  const std::optional<std::int64_t> ms = unit != text.npos && rest.empty() ? 0 : parse_duration_ms(rest);
  if (!ms || days < 0 || days > 10'000) return std::nullopt;
  return now_unix_ms - days * 86'400'000 - *ms;
}

api::ApiResult<std::int64_t> since_unix_ms(const Request& request) {
  const std::string since = request.query.text("since");
  if (const auto unix_ms = parse_past_time(since.empty() ? "1d" : since, request.now_unix_ms))
    return *unix_ms;
  return api::bad_request("`since` must be an age such as 2h or 3d, or a time in RFC 3339");
}

api::ApiResult<store::Revision> Past::revision_named(const std::string& text) {
  if (const std::optional<std::int64_t> revision = parse_int64(text); revision > 0) return *revision;
  const std::optional<std::int64_t> unix_ms = parse_past_time(text, request_.now_unix_ms);
  if (!unix_ms)
    return api::bad_request("\"" + text +
                            "\" is not a revision, an age such as 2h or 3d, or a time such as " +
                            format_rfc3339(request_.now_unix_ms));
  const Result<store::Revision> revision = history_.revision_at(*unix_ms);
  if (!revision.ok()) return status_of_history_error(revision.error());
  return *revision;
}

api::ApiResult<archive::Coverage> Past::unfiltered_changes(archive::Query query,
                                                           const archive::Visit& visit) {
  if (!query.is_late) query.is_late = [this] { return request_.reader.is_out_of_time(); };
  Result<archive::Coverage> coverage = history_.changes(query, visit);
  if (!coverage.ok()) return status_of_history_error(coverage.error());
  coverage_.gaps.insert(coverage_.gaps.end(), coverage->gaps.begin(), coverage->gaps.end());
  // The recorder lags behind a burst of writes, so the newest changes may be missing.
  if (coverage->last < revision_ && query.upto > coverage->last)
    coverage_.gaps.push_back({coverage->last, revision_, request_.now_unix_ms, request_.now_unix_ms});
  return *std::move(coverage);
}

api::ApiResult<Entries> Past::unfiltered_state(archive::Query keys, store::Revision revision,
                                               std::size_t max_bytes) {
  keys.is_late = [this] { return request_.reader.is_out_of_time(); };
  Result<archive::PastState> state = history_.state_at(keys, revision, max_bytes);
  if (!state.ok()) return status_of_history_error(state.error());
  coverage_.gaps.insert(coverage_.gaps.end(), state->gaps.begin(), state->gaps.end());
  return std::move(state->entries);
}

std::optional<archive::Change> Past::unfiltered_creation(std::string_view key, store::Revision revision) {
  const archive::Query query{.prefix = std::string(key),
                             .is_key = true,
                             .after = revision - 1,
                             .upto = revision,
                             .with_values = false};
  std::optional<archive::Change> found;
  static_cast<void>(unfiltered_changes(query, [&](const archive::Change& change) {
    if (change.before == nullptr) found = change;
    return false;
  }));
  return found;
}

api::ApiResult<store::EntryPtr> Past::unfiltered_current(const PastObject& object) const {
  const Result<store::EntryPtr> entry = request_.reader.unfiltered_call().core.store.get(object.query.prefix);
  if (!entry.ok() && entry.error().code != ErrorCode::kNotFound) return status_of_store_error(entry.error());
  return entry.value_or(nullptr);
}

void Past::add_coverage(json::Value& answer) const {
  constexpr std::size_t kMostGaps = 100;
  json::Array gaps;
  for (const archive::Gap& gap : coverage_.gaps) {
    if (gaps.size() == kMostGaps) break;
    gaps.push_back(json::Value::object({{"firstRevision", gap.after + 1},
                                        {"lastRevision", gap.upto},
                                        {"from", format_rfc3339(gap.from_ms)},
                                        {"to", format_rfc3339(std::min(gap.to_ms, request_.now_unix_ms))}}));
  }
  answer.set("since", format_rfc3339(coverage_.since_ms));
  answer.set("gaps", std::move(gaps));
  answer.set("problem", coverage_.problem);
  if (coverage_.restored_after > coverage_.first) answer.set("restoredAfter", coverage_.restored_after);
}

json::Value describe_change(const archive::Change& change) {
  constexpr const char* kTypes[] = {"", "created", "deleted", "updated"};
  const Author author = decode_author(change.author);
  const std::string manager =
      change.author.empty() ? manager_of_change(change) : std::string(author.field_manager);
  const std::pair<std::string_view, std::string_view> parts[] = {
      {"user", author.user},     {"impersonator", author.impersonator},
      {"verb", author.verb},     {"subresource", author.subresource},
      {"fieldManager", manager}, {"userAgent", author.user_agent}};
  json::Value shown = json::Value::object();
  for (const auto& [name, text] : parts) {
    if (!text.empty()) shown.set(name, utf8_repaired(text));
  }
  return json::Value::object({{"revision", change.revision},
                              {"time", format_rfc3339_micro(change.unix_ms)},
                              {"type", kTypes[static_cast<int>(change.type())]},
                              {"author", std::move(shown)}});
}

Version::Version(const store::EntryPtr& entry) {
  if (entry == nullptr || entry->value.empty()) return;
  object_ = object_of(*entry);
  fields_ = api::fields_of(object_);
  if (const store::EntryPtr shown = without_secret_values(entry); shown != entry) {
    shown_object_ = object_of(*shown);
    shown_fields_ = api::fields_of(shown_object_);
  }
}

bool Version::is_hidden(const std::string& path) const {
  return !shown_object_.is_null() &&
         !api::is_same_value(api::value_at(fields_, path), api::value_at(shown_fields_, path));
}

void Version::show(const std::string& path, std::string_view member, json::Value& out) const {
  constexpr std::size_t kMostValueBytes = 200;
  const json::Value* value = api::value_at(fields_, path);
  if (value == nullptr) return;
  if (is_hidden(path)) out.set("hidden", true);
  out.set(member, is_hidden(path) ? std::string("(hidden)")
                                  : utf8_repaired(json::write_start(*value, kMostValueBytes)));
}

}  // namespace coxswain::registry::insight
