// timeline: the Events and the changes of an object and its dependents, also of those that are gone.
#include <algorithm>

#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/members.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/change_filter.h"
#include "libs/registry/insight/relations.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostTimelineObjects = 100'000, kMostTimelineFields = 5, kMostTimelineBytes = 4 << 20;

// An object, its earlier namesakes, and all their present and deleted dependents.
struct Family {
  struct Member {
    std::string key, uid;
    const Kind* kind;
  };
  TextSet keys;
  TextMap<Member> by_uid;
};

api::ApiResult<Family> family_of(const Request& request, Past& past, const PastObject& root,
                                 ChangeFilter& filter, std::int64_t since_ms) {
  using Member = Family::Member;
  std::vector<Member> members;
  std::multimap<std::string, Member, std::less<>> deleted;  // by the uid of an owner
  if (const store::EntryPtr now = request.reader.unfiltered_get(*root.kind, root.ns, root.name))
    members.push_back({root.query.prefix, std::string(uid_text(now->value)), root.kind});
  // Every pod knows the uid of its Node, so any tenant could add its objects and their Events to this family.
  const bool is_node = name_of_kind(*root.kind) == "nodes";
  const Dependents present(request.reader, is_node ? "kube-node-lease" : root.ns);
  archive::Query query{.prefix = "/registry/", .since_ms = since_ms};
  query.wanted = [&](std::string_view key, archive::ChangeType type) {
    return type == archive::ChangeType::kDeleted &&
           (key == root.query.prefix || (!is_node && filter.folder_of(key).kind != nullptr));
  };
  COX_RETURN_IF_ERROR(past.unfiltered_changes(query, [&](const archive::Change& change) {
    if (change.before->value.empty()) return true;
    const ChangeFilter::Folder& folder = filter.folder_of(change.key());
    const Member one{std::string(change.key()), std::string(uid_text(change.before->value)), folder.kind};
    if (one.key == root.query.prefix) {
      if (change.revision > root.query.after) members.push_back({one.key, one.uid, root.kind});
    } else if (change.revision > folder.after) {
      for (const std::string_view owner : owner_uids(change.before->value)) deleted.emplace(owner, one);
    }
    if (deleted.size() + members.size() < kMostTimelineObjects) return true;
    request.reader.note_cut();
    return false;
  }));
  Family family{.keys = {root.query.prefix}};
  while (!members.empty() && !request.reader.is_out_of_time()) {
    const Member owner = std::move(members.back());
    members.pop_back();
    if (!family.by_uid.emplace(owner.uid, owner).second) continue;
    family.keys.insert(owner.key);
    for (auto [one, end] = deleted.equal_range(owner.uid); one != end; ++one) members.push_back(one->second);
    for (const auto& [kind, entry] : present.of(*owner.kind, owner.key, owner.uid))
      members.push_back({std::string(entry->key), std::string(uid_text(entry->value)), kind});
  }
  return family;
}

json::Value event_item(const archive::Change& change, const json::Value& event, json::Value object) {
  const auto shown = [&event](std::initializer_list<std::string_view> path) {
    return std::string(utf8_start(event.get_string_path(path), 1'024));
  };
  const json::Value* series = json::object_at(event, "series");
  const std::string source = shown({"source", "component"});
  return json::Value::object(
      {{"revision", change.revision},
       {"time", format_rfc3339_micro(change.unix_ms)},
       {"type", "event"},
       {"object", std::move(object)},
       {"eventType", shown({"type"})},
       {"reason", shown({"reason"})},
       {"message", shown({"message"})},
       {"count", std::max<std::int64_t>(1, (series != nullptr ? *series : event).get_int("count"))},
       {"source", source.empty() ? shown({"reportingComponent"}) : source}});
}

// Returns null unless the Event is about the family.
json::Value timeline_event(const archive::Change& change, const PastObject& root, const Family& family) {
  const std::string_view text = change.after->value;
  const std::size_t subject = json::find_member(text, 0, "involvedObject");
  const auto part = [&](std::string_view name) {
    const std::size_t at = json::find_member(text, subject, name);
    return at == text.npos ? std::string_view() : json::string_at(text, at);
  };
  // Kubelets name their node without its uid.
  const bool names_root = part("kind") == root.kind->resource->kind && part("name") == root.name;
  const auto member = family.by_uid.find(part("uid"));
  const bool is_member = member != family.by_uid.end();
  if (!names_root && !is_member) return {};
  const KeyParts key = split_key(is_member ? member->second.key : root.query.prefix);
  json::Value object = reference_to(is_member ? *member->second.kind : *root.kind, key.ns, key.name);
  // The user of another namespace can write Events about any object, but must give it some namespace.
  const std::string ns = object.get_string("namespace");
  if (part("namespace") != ns || (!ns.empty() && split_key(change.key()).ns != ns)) return {};
  return event_item(change, object_of(*change.after), std::move(object));
}

// Returns null for an update that has changed only the status or bookkeeping.
json::Value timeline_change(const archive::Change& change, const Kind& kind) {
  json::Value item = describe_change(change);
  item.set("object", reference_to(kind, *(change.after != nullptr ? change.after : change.before)));
  if (change.type() != archive::ChangeType::kUpdated) return item;
  if (decode_author(change.author).subresource == "status") return {};
  const Version before(change.before), after(change.after);
  std::vector<std::string> paths = api::changed_paths(before.fields(), after.fields());
  std::erase_if(paths, [](const std::string& path) {
    return path.starts_with("status") || path == "metadata.generation" ||
           path == "metadata.deletionGracePeriodSeconds";
  });
  if (paths.empty()) return {};
  const std::size_t count = std::min(paths.size(), kMostTimelineFields);
  for (std::size_t i = 0; i < count; ++i) {
    json::Value& field = item["fields"].push_back(json::Value::object({{"path", paths[i]}}));
    before.show(paths[i], "before", field);
    after.show(paths[i], "after", field);
  }
  item.set("omittedFields", paths.size() - count);
  return item;
}

// Adds to `answer` the items that `item_of` makes of the changes, as far as they fit. `item_of` returns null
// to skip a change.
api::ApiResult<json::Value> add_items(const Request& request, Past& past, archive::Query query,
                                      json::Value answer,
                                      const std::function<json::Value(const archive::Change&)>& item_of) {
  if (const std::int64_t upto = request.query.number("upto"); upto > 0) query.upto = upto;
  json::Array items;
  std::size_t bytes = 0;
  std::optional<store::Revision> next;
  const auto add = [&](const archive::Change& change) {
    json::Value item = item_of(change);
    if (item.is_null()) return true;
    if (std::ssize(items) >= request.query.number("limit") ||
        (bytes += json::write(item).size()) > kMostTimelineBytes) {
      next = change.revision;
      return false;
    }
    items.push_back(std::move(item));
    return true;
  };
  COX_ASSIGN_OR_RETURN(const archive::Coverage coverage, past.unfiltered_changes(std::move(query), add));
  answer.set("items", std::move(items));
  if (next || coverage.stopped_at) answer.set("next", next ? *next : *coverage.stopped_at);
  past.add_coverage(answer);
  return answer;
}

api::ApiResult<json::Value> timeline_of_object(const Request& request, Past& past, std::int64_t since_ms) {
  Reader& reader = request.reader;
  COX_ASSIGN_OR_RETURN(const PastObject root, past.object());
  ChangeFilter objects(past, reader, nullptr, root.ns),
      events(past, reader, reader.kind_of("v1", "Event"), root.ns);
  events.add_notes();
  COX_ASSIGN_OR_RETURN(const Family family, family_of(request, past, root, objects, since_ms));
  TextSet shown_events;  // a repeated Event is shown once, at its last time
  archive::Query query{.prefix = "/registry/", .since_ms = since_ms};
  query.wanted = [&](std::string_view key, archive::ChangeType type) {
    return family.keys.contains(key) ||
           (type != archive::ChangeType::kDeleted && events.folder_of(key).kind != nullptr &&
            !shown_events.contains(key));
  };
  const auto item_of = [&](const archive::Change& change) -> json::Value {
    const std::string_view key = change.key(),
                           text = (change.after != nullptr ? change.after : change.before)->value;
    const bool is_event = !family.keys.contains(key), is_root = key == root.query.prefix;
    const ChangeFilter::Folder folder = is_root ? ChangeFilter::Folder{root.kind, root.query.after}
                                                : (is_event ? events : objects).folder_of(key);
    if (folder.kind == nullptr || change.revision <= folder.after || text.empty()) return {};
    if (is_event ? shown_events.contains(key) : !is_root && !family.by_uid.contains(uid_text(text)))
      return {};
    json::Value item =
        is_event ? timeline_event(change, root, family) : timeline_change(change, *folder.kind);
    if (is_event && !item.is_null()) shown_events.emplace(key);
    return item;
  };
  return add_items(request, past, query,
                   json::Value::object({{"object", reference_to(*root.kind, root.ns, root.name)}}), item_of);
}

// The Events of a namespace, or of all namespaces.
api::ApiResult<json::Value> timeline_of_events(const Request& request, Past& past, std::int64_t since_ms) {
  Reader& reader = request.reader;
  const Kind& kind = *reader.kind_of("v1", "Event");
  const std::string ns = request.query.text("namespace");
  if (ns.contains('/')) return api::bad_request("a namespace may not contain a slash");
  if (!reader.may("list", kind, ns)) return reader.refusal("list", kind, ns, "");
  ChangeFilter events(past, reader, &kind, ns);
  TextSet shown;
  archive::Query query{.prefix = key_prefix(*kind.resource, ns), .since_ms = since_ms};
  query.wanted = [&](std::string_view key, archive::ChangeType type) {
    return type != archive::ChangeType::kDeleted && events.folder_of(key).kind != nullptr &&
           !shown.contains(key);
  };
  return add_items(request, past, query, json::Value::object(),
                   [&](const archive::Change& change) -> json::Value {
                     if (change.revision <= events.folder_of(change.key()).after ||
                         change.after->value.empty() || !shown.emplace(change.key()).second)
                       return {};
                     const json::Value event = object_of(*change.after);
                     const auto part = [&](std::string_view name) {
                       return std::string(utf8_start(event.get_string_path({"involvedObject", name}), 256));
                     };
                     // The writer of an Event can name any object, so the namespace is that of the Event.
                     return event_item(change, event,
                                       json::Value::object({{"apiVersion", part("apiVersion")},
                                                            {"kind", part("kind")},
                                                            {"namespace", split_key(change.key()).ns},
                                                            {"name", part("name")}}));
                   });
}

api::ApiResult<json::Value> answer_timeline(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_ASSIGN_OR_RETURN(const std::int64_t since_ms, since_unix_ms(request));
  const bool has_name = !request.query.text("name").empty();
  if (request.query.text("kind").empty() == has_name)
    return api::bad_request("give both `kind` and `name` of an object, or neither");
  return has_name ? timeline_of_object(request, past, since_ms) : timeline_of_events(request, past, since_ms);
}

}  // namespace

Endpoint make_timeline() {
  return {
      .name = "timeline",
      .help =
          "Lists the Events and changes of an object and its dependents, or all Events, the newest first.",
      .parameters =
          {text_parameter("kind", "The kind of the object."),
           text_parameter("namespace", "Its namespace, if its kind has namespaces."),
           text_parameter(
               "name",
               "Its name. Without an object, all Events of the namespace or of the cluster are listed."),
           text_parameter("since", "An age such as 2h or 3d, or a time in RFC 3339. The default is 1d."),
           number_parameter("limit", "The number of items.", 200, 2'000),
           number_parameter("upto", "The newest revision to show, such as `next` of an answer.", 0,
                            INT64_MAX)},
      .answer = answer_timeline,
      .reads_history = true};
}

}  // namespace coxswain::registry::insight
