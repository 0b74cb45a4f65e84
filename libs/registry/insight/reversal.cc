#include "libs/registry/insight/reversal.h"

#include <algorithm>
#include <map>
#include <optional>

#include "libs/api/rules/changed_fields.h"
#include "libs/api/rules/field_paths.h"

namespace coxswain::registry::insight {
namespace {

// The versions of one field. Null means that it is absent.
struct ThreeVersions {
  const json::Value *before = nullptr, *after = nullptr, *now = nullptr;
};

class Reversal {
 public:
  explicit Reversal(std::set<std::string>& conflicts) : conflicts_(conflicts) {}

  std::optional<json::Value> of(const ThreeVersions& field, const std::string& path) {
    if (api::is_same_value(field.before, field.after) || api::is_same_value(field.before, field.now))
      return copy(field.now);
    if (api::is_same_value(field.after, field.now)) return copy(field.before);
    // An item that was added or removed is one unit, but a map such as the labels may come and go.
    const bool can_divide = (field.before != nullptr && field.after != nullptr) || !path.ends_with(']');
    const auto all_are = [&field](json::Type type) {
      return field.now != nullptr && field.now->type() == type &&
             (field.before == nullptr || field.before->type() == type) &&
             (field.after == nullptr || field.after->type() == type);
    };
    if (can_divide && all_are(json::Type::kObject)) return of_members(field, path);
    if (can_divide && all_are(json::Type::kArray)) {
      if (std::optional<json::Value> list = of_items(field, path)) return list;
    }
    conflicts_.insert(path);
    return copy(field.now);
  }

 private:
  static std::optional<json::Value> copy(const json::Value* value) {
    return value == nullptr ? std::nullopt : std::optional<json::Value>(*value);
  }

  json::Value of_members(const ThreeVersions& field, const std::string& path) {
    json::Value out = json::Value::object();
    const auto add = [&](const std::string& name) {
      const auto in = [&name](const json::Value* map) { return map == nullptr ? nullptr : map->find(name); };
      if (std::optional<json::Value> value =
              of({in(field.before), in(field.after), in(field.now)},
                 api::longer_path(path, api::step_to_member(name, path.empty()))))
        out.set(name, *std::move(value));
    };
    for (const json::Member& member : field.now->as_object()) add(member.first);
    if (field.before == nullptr) return out;
    for (const json::Member& member : field.before->as_object()) {
      if (field.now->find(member.first) == nullptr) add(member.first);
    }
    return out;
  }

  // Returns nothing unless the same member names the items of all three lists.
  std::optional<json::Value> of_items(const ThreeVersions& field, const std::string& path) {
    constexpr std::size_t kMostItems = 2'000;
    std::map<std::string, ThreeVersions> items;
    std::set<std::string> naming;
    std::vector<std::string> steps[3];
    const auto versions = {&ThreeVersions::before, &ThreeVersions::after, &ThreeVersions::now};
    std::vector<std::string>* own = steps;
    for (const auto version : versions) {
      static const json::Array none;
      const json::Array& list = field.*version == nullptr ? none : (field.*version)->as_array();
      if (list.size() > kMostItems || !std::ranges::all_of(list, &json::Value::is_object)) return {};
      *own = api::steps_to_items(list);
      for (std::size_t i = 0; i < list.size(); ++i) items[(*own)[i]].*version = &list[i];
      if (!list.empty()) naming.insert(own->front().substr(0, own->front().find('=') + 1));
      ++own;
    }
    if (naming.size() > 1 || naming.contains("")) return {};
    const auto shared_order = [&items](std::vector<std::string> order) {
      std::erase_if(order,
                    [&](const std::string& step) { return !items[step].before || !items[step].after; });
      return order;
    };
    if (shared_order(steps[0]) != shared_order(steps[1])) return {};  // the change has moved items
    // A removed item comes back behind its old predecessor, because the order of variables matters.
    std::vector<std::string> order = steps[2];
    auto place = order.begin();
    for (const std::string& step : steps[0])
      place = 1 + (items[step].now != nullptr ? std::ranges::find(order, step) : order.insert(place, step));
    json::Array out;
    for (const std::string& step : order) {
      if (std::optional<json::Value> item = of(items[step], api::longer_path(path, step)))
        out.push_back(*std::move(item));
    }
    return json::Value(std::move(out));
  }

  std::set<std::string>& conflicts_;
};

}  // namespace

json::Value editable_part(json::Value object) {
  if (!object.is_object()) return json::Value::object();
  json::Value metadata = json::Value::object();
  for (const char* name : {"labels", "annotations"}) {
    if (json::Value* map = object.find_path({"metadata", name})) metadata.set(name, std::move(*map));
  }
  // `replace` drops this annotation, and the controller then writes another value, which is no conflict.
  if (json::Value* annotations = metadata.find("annotations"))
    annotations->erase("deployment.kubernetes.io/revision");
  for (const char* name : {"apiVersion", "kind", "status"}) object.erase(name);
  object.set("metadata", std::move(metadata));
  return object;
}

json::Value take_back(const json::Value& before, const json::Value& after, const json::Value& now,
                      std::set<std::string>& conflicts) {
  return Reversal(conflicts).of({&before, &after, &now}, "").value_or(now);
}

bool is_controller_user(std::string_view user) {
  constexpr std::string_view kPrefixes[] = {
      "system:kube-",  "system:node:",     "system:coxswain-",
      "system:cloud-", "system:apiserver", "system:serviceaccount:kube-system:"};
  return std::ranges::any_of(kPrefixes, [user](std::string_view prefix) { return user.starts_with(prefix); });
}

}  // namespace coxswain::registry::insight
