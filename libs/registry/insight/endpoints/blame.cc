// blame: for each field of an object, the change that gave it its present value.
#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostBlamedFields = 5'000;

class Blame {
 public:
  explicit Blame(const store::EntryPtr& current) : current_(current) {
    for (const auto& [path, value] : current_.fields()) {
      if (open_.size() < kMostBlamedFields) open_.emplace(path, value);
    }
    for (const auto& [path, value] : open_)
      current_.show(path, "value", fields_[path] = json::Value::object({{"path", path}}));
  }

  // Takes the changes from the newest to the oldest. Returns whether older ones are needed.
  bool add(const archive::Change& change) {
    if (change.after == nullptr || change.after->value.empty() ||
        (change.before != nullptr && change.before->value.empty()))
      return false;
    // If changes in between are not recorded, the fields that they wrote have no known author.
    if (change.revision != expected_) {
      const Version after(change.after);
      std::erase_if(open_, [&](const auto& field) {
        return !api::is_same_value(api::value_at(after.fields(), field.first), field.second);
      });
    }
    const Version before(change.before);
    const std::size_t blamed = std::erase_if(open_, [&](const auto& field) {
      if (api::is_same_value(api::value_at(before.fields(), field.first), field.second)) return false;
      fields_[field.first].set("revision", change.revision);
      return true;
    });
    if (blamed > 0) changes_.push_back(describe_change(change));
    expected_ = change.before == nullptr ? 0 : change.before->mod_revision;
    return !open_.empty();
  }

  bool is_cut() const { return fields_.size() < current_.fields().size(); }
  json::Value answer() {
    json::Array fields;
    for (auto& [path, field] : fields_) fields.push_back(std::move(field));
    return json::Value::object({{"fields", std::move(fields)}, {"changes", std::move(changes_)}});
  }

 private:
  const Version current_;
  api::Fields open_;  // the fields whose change has not been found yet
  std::map<std::string, json::Value> fields_;
  json::Array changes_;
  store::Revision expected_ = 0;
};

api::ApiResult<json::Value> answer_blame(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_ASSIGN_OR_RETURN(PastObject object, past.object());
  COX_ASSIGN_OR_RETURN(const store::EntryPtr current, past.unfiltered_current(object));
  if (current == nullptr)
    return api::not_found(
        {std::string(object.kind->resource->group), std::string(object.kind->resource->plural)}, object.name);
  object.query.after = std::max(object.query.after, current->create_revision - 1);
  object.query.upto = current->mod_revision;
  Blame blame(current);
  COX_RETURN_IF_ERROR(past.unfiltered_changes(object.query, [&](const archive::Change& change) {
    return blame.add(change) && !request.reader.is_out_of_time();
  }));
  if (blame.is_cut()) request.reader.note_cut();
  json::Value answer = blame.answer();
  answer.set("object", reference_to(*object.kind, object.ns, object.name));
  past.add_coverage(answer);
  return answer;
}

}  // namespace

Endpoint make_blame() {
  return {.name = "blame",
          .help = "Names for each field of an object the change that gave it its value.",
          .parameters = parameters_of_object({}),
          .answer = answer_blame,
          .reads_history = true};
}

}  // namespace coxswain::registry::insight
