#include "libs/api/apply/merge.h"

#include <algorithm>
#include <utility>

#include "libs/api/apply/field_set.h"
#include "libs/api/apply/shape.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::apply {
namespace {

constexpr std::size_t kMaxFindings = 100;
constexpr std::size_t kShownBytes = 256;  // messages truncate values and path steps to this size

// --- checks ----------------------------------------------------------------------------------------

// The current position of a walk. It is formatted only when there is something to report.
struct MergePath {
  const MergePath* parent = nullptr;
  char kind = 0;
  std::string_view name;
  std::size_t index = 0;  // the position in an atomic list, if the kind is 'i'

  std::string text() const {
    if (parent == nullptr) return {};
    const std::string step =
        kind == 'i' ? path_step(kind, std::to_string(index)) : path_step(kind, utf8_start(name, kShownBytes));
    return parent->text() + step;
  }
};

// Values and their types are shown as Go shows them: clients expect this wording.
std::string go_value(const json::Value& value) {
  return value.is_string() ? std::string(utf8_start(value.as_string(), kShownBytes))
                           : json::write_start(value, kShownBytes);
}

const char* go_type(const json::Value& value) {
  if (value.is_string()) return "string";
  if (value.is_bool()) return "bool";
  return value.is_array() ? "[]interface {}" : "map[string]interface {}";
}

// Returns "" if the value has the expected type.
std::string mismatch(Takes takes, const json::Value& value) {
  const auto expected = [&](const char* what) {
    return std::string("expected ") + what + ", got &{" + go_value(value) + "}";
  };
  switch (takes) {
    case Takes::kAnything:
      return {};
    case Takes::kScalar:
      return value.is_array() || value.is_object() ? expected("any scalar") : "";
    case Takes::kString:
      return value.is_string()
                 ? ""
                 : "expected string, got &value.valueUnstructured{Value:" + go_value(value) + "}";
    case Takes::kNumber:
      return value.is_number() ? "" : std::string("expected numeric (int or float), got ") + go_type(value);
    case Takes::kBool:
      return value.is_bool() ? "" : expected("boolean");
    case Takes::kList:
      return value.is_array() ? "" : expected("list");
    case Takes::kObject:
      return value.is_object() ? "" : expected("map");
  }
  return {};
}

// Returns why an element has no name, or "" if it has one.
std::string why_unnamed(const Shape& list, char kind, const Parts::Part& element) {
  const json::Value& value = *element.value;
  if (kind == 'v') {
    if (value.is_object()) return "associative list without keys has an element that's a map type";
    if (value.is_array()) return "not supported: associative list with lists as elements";
    return value.is_null() ? "associative list without keys has an element that's an explicit null" : "";
  }
  if (value.is_null()) return "associative list with keys may not have a null element";
  if (!value.is_object()) return "associative list with keys may not have non-map elements";
  if (element.name != "{}") return {};
  std::vector<std::string> keys;
  for (const std::string_view key : list.keys()) keys.push_back(json::write(key));
  return "associative list with keys has an element that omits all key fields [" + join(keys, " ") +
         "] (and doesn't have default values for any key fields)";
}

class Checker {
 public:
  void check(const Shape& shape, const json::Value& value, const MergePath& place) {
    if (value.is_null() || errors_.size() >= kMaxFindings) return;
    if (const std::string why = mismatch(shape.takes(), value); !why.empty()) return add(place, why);
    if (shape.takes() == Takes::kAnything && shape.form(value) == Form::kAtomic) return;
    if (value.is_object()) return check_members(shape, value.as_object(), place);
    if (!value.is_array()) return;
    if (shape.form(value) != Form::kAtomic) return check_named_elements(shape, value, place);
    std::size_t index = 0;
    for (const json::Value& element : value.as_array())
      check(shape.element(), element, {&place, 'i', {}, index++});
  }

  Result<void> result() const {
    if (errors_.empty()) return {};
    return make_error(ErrorCode::kInvalidArgument,
                      errors_.size() == 1 ? errors_.front() : "errors:\n  " + join(errors_, "\n  "));
  }

 private:
  void add(const MergePath& place, const std::string& why) {
    if (errors_.size() < kMaxFindings)
      errors_.push_back(place.parent == nullptr ? why : place.text() + ": " + why);
  }

  void check_members(const Shape& shape, const json::Object& members, const MergePath& place) {
    for (const auto& [name, value] : members) {
      const Shape inner = shape.member(name);
      const std::string written = needs_escapes(name) ? escaped(name) : "";
      const MergePath here{&place, 'f', written.empty() ? name : written};
      if (inner.is_refused()) return add(here, "field not declared in schema");
      check(inner, value, here);
    }
  }

  void check_named_elements(const Shape& shape, const json::Value& list, const MergePath& place) {
    const Parts parts(shape, &list);
    TextViewSet seen;
    for (std::size_t i = 0; i < parts.size() && errors_.size() < kMaxFindings; ++i) {
      const Parts::Part& part = parts[i];
      if (const std::string why = why_unnamed(shape, parts.kind(), part); !why.empty())
        return add(place, "element " + std::to_string(i) + ": " + why);
      if (parts.size() > 1 && !seen.insert(part.name).second)
        add(place,
            "duplicate entries for key " + path_step(parts.kind(), utf8_start(part.name, kShownBytes)));
      check(parts.shape_of(part), *part.value, {&place, parts.kind(), part.name});
    }
  }

  std::vector<std::string> errors_;
};

void add_atomic_parts(const Shape& shape, const json::Value& value, const MergePath& place,
                      std::vector<std::string>& paths) {
  if ((!value.is_array() && !value.is_object()) || paths.size() >= kMaxFindings) return;
  if (shape.form(value) == Form::kAtomic) return paths.push_back(place.text());
  const Parts parts(shape, &value);
  for (std::size_t i = 0; i < parts.size(); ++i)
    add_atomic_parts(parts.shape_of(parts[i]), *parts[i].value, {&place, parts.kind(), parts[i].name}, paths);
}

// --- merging ---------------------------------------------------------------------------------------

void merge_value(const Shape& shape, const json::Value& wanted, json::Value& live);

// Merges two lists. The wanted elements keep their order. Each other live element stays after the elements
// that preceded it, as far as that order allows.
class ListMerge {
 public:
  ListMerge(const Shape& shape, const json::Value& wanted, json::Value& live)
      : inner_(shape.element()),
        keys_(shape.keys()),
        wanted_(wanted.as_array()),
        live_(live.as_array()),
        wanted_at_(live_.size(), kNone),
        live_at_(wanted_.size(), kNone) {
    // Sorted in place, because a table of the names would take half as much memory again.
    Parts wanted_parts(shape, &wanted), live_parts(shape, &live);
    wanted_parts.sort();
    live_parts.sort();
    for (std::size_t i = 0, k = 0; i < live_parts.size(); ++i) {
      while (k < wanted_parts.size() && wanted_parts[k].name < live_parts[i].name) ++k;
      if (k == wanted_parts.size() || wanted_parts[k].name != live_parts[i].name) continue;
      const auto w = static_cast<std::size_t>(wanted_parts[k].value - wanted_.data());
      const auto l = static_cast<std::size_t>(live_parts[i].value - live_.data());
      wanted_at_[l] = w;
      live_at_[w] = live_at_[w] == kNone ? l : kSeveral;
    }
  }

  void run() {
    out_.reserve(live_.size() +
                 static_cast<std::size_t>(std::count(live_at_.begin(), live_at_.end(), kNone)));
    std::size_t l = 0;
    std::size_t shared = 0;  // the next wanted element that is also live
    while (l < live_.size() || taken_ < wanted_.size()) {
      while (shared < wanted_.size() && (shared < taken_ || live_at_[shared] == kNone)) ++shared;
      if (l == live_.size()) {
        take_wanted();
      } else if (wanted_at_[l] == kNone) {
        out_.push_back(std::move(live_[l++]));
      } else if (shared < wanted_.size() && wanted_at_[l] != shared) {
        ++l;  // this element has moved
      } else {
        if (wanted_at_[l] <= taken_) ++l;
        if (taken_ < wanted_.size()) take_wanted();
      }
    }
    live_ = std::move(out_);
  }

 private:
  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);
  static constexpr std::size_t kSeveral = kNone - 1;  // duplicates, which are all replaced

  void take_wanted() {
    const std::size_t l = live_at_[taken_];
    out_.push_back(l < kSeveral ? std::move(live_[l]) : json::Value());
    const json::Value& wanted = wanted_[taken_++];
    merge_value(inner_, wanted, out_.back());
    // A key that is null or empty must stay. Without it, the element would have the name of its default.
    for (const std::string_view key : keys_) {
      if (const json::Value* value = wanted.find(key); value != nullptr && out_.back().find(key) == nullptr)
        out_.back().set(key, *value);
    }
  }

  const Shape inner_;
  const std::vector<std::string_view> keys_;
  const json::Array& wanted_;
  json::Array& live_;
  std::vector<std::size_t> wanted_at_;  // the index of each live element in the wanted list
  std::vector<std::size_t> live_at_;    // the index of each wanted element in the live list
  std::size_t taken_ = 0;               // the number of wanted elements already merged
  json::Array out_;
};

void merge_value(const Shape& shape, const json::Value& wanted, json::Value& live) {
  if (wanted.is_null()) {
    const bool has_parts =
        (live.is_object() && !live.as_object().empty()) || (live.is_array() && !live.as_array().empty());
    if (!has_parts || shape.form(live) == Form::kAtomic) live = nullptr;
  } else if (shape.form(wanted) == Form::kAtomic) {
    live = wanted;
  } else if (wanted.is_array()) {
    if (!live.is_array()) live = json::Value::array();
    ListMerge(shape, wanted, live).run();
  } else {
    if (!live.is_object()) live = json::Value::object();
    // Reserves the capacity first, because a large map that grows by doubling would take three times the
    // memory.
    if (const json::Object& members = wanted.as_object(); members.size() > json::Object::kSmall)
      live.as_object().reserve(live.as_object().size() + members.size());
    for (const auto& [name, value] : wanted.as_object()) {
      const Shape inner = shape.member(name);
      // `annotations: {}` does not change an object without annotations.
      if (inner.as_in_go(&value) != nullptr || live.find(name) != nullptr)
        merge_value(inner, value, live[name]);
    }
  }
}

}  // namespace

Result<void> check_configuration(const KindSchema& kind, const json::Value& configuration) {
  Checker checker;
  checker.check(Shape(kind), configuration, {});
  return checker.result();
}

std::vector<std::string> atomic_parts(const KindSchema& kind, const json::Value& configuration) {
  std::vector<std::string> paths;
  add_atomic_parts(Shape(kind), configuration, {}, paths);
  return paths;
}

void merge(const KindSchema& kind, const json::Value& configuration, json::Value& object) {
  merge_value(Shape(kind), configuration, object);
}

}  // namespace coxswain::api::apply
