// history: the changes of one object, each with its time, its author and the fields that it changed.
#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostChangedFields = 50;

json::Value describe_version(const archive::Change& change) {
  json::Value item = describe_change(change);
  const auto is_lost = [](const store::EntryPtr& version) {
    return version != nullptr && version->value.empty();
  };
  if (is_lost(change.before) || is_lost(change.after)) {
    item.set("unreadable", true);
    return item;
  }
  if (change.type() != archive::ChangeType::kUpdated) return item;
  const Version before(change.before), after(change.after);
  const std::vector<std::string> paths = api::changed_paths(before.fields(), after.fields());
  json::Array fields;
  for (const std::string& path : paths) {
    if (fields.size() == kMostChangedFields) break;
    json::Value& field = fields.emplace_back(json::Value::object({{"path", path}}));
    before.show(path, "before", field);
    after.show(path, "after", field);
  }
  item.set("omittedFields", paths.size() - fields.size());
  item.set("fields", std::move(fields));
  return item;
}

api::ApiResult<json::Value> answer_history(const Request& request) {
  constexpr std::size_t kMostItemBytes = 4 << 20;
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_ASSIGN_OR_RETURN(PastObject object, past.object());
  if (const std::int64_t upto = request.query.number("upto"); upto > 0) object.query.upto = upto;
  json::Array items;
  std::size_t bytes = 0;
  std::optional<store::Revision> next;
  const auto add = [&](const archive::Change& change) {
    if (std::ssize(items) >= request.query.number("limit") || bytes > kMostItemBytes ||
        request.reader.is_out_of_time()) {
      next = change.revision;
      return false;
    }
    bytes += json::write(items.emplace_back(describe_version(change))).size();
    return true;
  };
  COX_ASSIGN_OR_RETURN(const archive::Coverage coverage, past.unfiltered_changes(object.query, add));
  const api::ApiResult<store::EntryPtr> current = past.unfiltered_current(object);
  const bool is_there = !current.ok() || *current != nullptr;  // an object without its key cannot be read
  json::Value answer = json::Value::object({{"object", reference_to(*object.kind, object.ns, object.name)},
                                            {"exists", is_there},
                                            {"items", std::move(items)}});
  if (next || coverage.stopped_at) answer.set("next", next ? *next : *coverage.stopped_at);
  past.add_coverage(answer);
  return answer;
}

}  // namespace

Endpoint make_history() {
  return {.name = "history",
          .help = "Lists the changes of an object, the newest first, with their authors and changed fields.",
          .parameters = parameters_of_object(
              {number_parameter("limit", "The number of changes.", 50, 1'000),
               number_parameter("upto", "The newest revision to show, such as `next` of an answer.", 0,
                                INT64_MAX)}),
          .answer = answer_history,
          .reads_history = true};
}

}  // namespace coxswain::registry::insight
