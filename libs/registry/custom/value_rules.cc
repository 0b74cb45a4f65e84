#include "libs/registry/custom/value_rules.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/identity.h"
#include "libs/registry/custom/formats.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry::custom {
namespace {

using api::StatusCauses;
using api::schema::ListType;

// Limits the validation work, because a schema can apply thousands of checks to each value. Real objects take
// less than a million steps.
constexpr std::size_t kMostSteps = 10'000'000;
constexpr std::size_t kShownBytes = 2048;
constexpr char kNoField[] = "<nil>";  // Kubernetes' field name for errors that concern several fields

bool is_whole(const json::Value& value) {
  constexpr double kMostExact = 9007199254740991.0;
  if (value.type() != json::Type::kDouble) return value.type() == json::Type::kInt;
  return std::fabs(value.as_double()) <= kMostExact && std::trunc(value.as_double()) == value.as_double();
}

bool has_type(const SchemaNode& node, const json::Value& value) {
  if (value.is_null()) return node.nullable || node.type == ValueType::kAny;
  switch (node.type) {
    case ValueType::kString:
      return value.is_string();
    case ValueType::kBoolean:
      return value.is_bool();
    case ValueType::kInteger:
      return is_whole(value);
    case ValueType::kNumber:
      return value.is_number();
    case ValueType::kArray:
      return value.is_array();
    case ValueType::kObject:
      return value.is_object();
    case ValueType::kIntOrString:
      return value.is_string() || is_whole(value);
    case ValueType::kAny:
      break;
  }
  return true;
}

std::string number_text(double number) {
  if (is_whole(number)) return std::to_string(static_cast<std::int64_t>(number));
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, number).ptr};
}

json::Value keys_of(const SchemaNode& list, const json::Value& item) {
  json::Value keys = json::Value::object();
  for (const std::string& key : list.details->map_keys) {
    if (const json::Value* value = item.find(key)) keys.set(key, *value);
  }
  return keys;
}

// The text that identifies an item of a list of type set or map.
std::string identity_of(const SchemaNode& list, const json::Value& item) {
  std::string text;
  if (list.list_type == ListType::kMap)
    json::write_identity(keys_of(list, item), text);
  else
    json::write_identity(item, text);
  return text;
}

bool has_duplicates(const SchemaNode& node, const json::Value* list) {
  TextSet seen;
  return list != nullptr && list->is_array() &&
         std::ranges::any_of(list->as_array(), [&](const json::Value& item) {
           return !seen.insert(identity_of(node, item)).second;
         });
}

// Whether any list of type set or map in `value` has duplicates. Adds its work to `steps`.
bool contains_duplicates(const SchemaNode& node, const json::Value& value, std::size_t& steps) {
  if (++steps > kMostSteps) return false;
  if (value.is_object()) {
    return std::ranges::any_of(value.as_object(), [&](const json::Member& member) {
      const SchemaNode* child = node.member(member.first);
      return child != nullptr && contains_duplicates(*child, member.second, steps);
    });
  }
  if (!value.is_array() || node.items == nullptr) return false;
  if (node.list_type == ListType::kMap) steps += value.as_array().size() * node.details->map_keys.size();
  if (node.list_type != ListType::kAtomic && steps <= kMostSteps && has_duplicates(node, &value)) return true;
  return std::ranges::any_of(value.as_array(), [&](const json::Value& item) {
    return contains_duplicates(*node.items, item, steps);
  });
}

bool has_same_keys(const SchemaNode& list, const json::Value& item, const json::Value& other) {
  return std::ranges::all_of(list.details->map_keys, [&](const std::string& key) {
    const json::Value *left = item.find(key), *right = other.find(key);
    return left == nullptr || right == nullptr ? left == right : *left == *right;
  });
}

bool is_unchanged_map_list(const SchemaNode& node, const json::Value& list, const json::Value& old) {
  if (list.as_array().size() != old.as_array().size()) return false;
  std::optional<OldItems> moved;  // built only when an item has moved, because that is rare
  std::size_t index = 0;
  for (const json::Value& item : list.as_array()) {
    const json::Value* before = &old.as_array()[index++];
    if (!has_same_keys(node, item, *before)) {
      if (!moved) moved.emplace(node, &old);
      before = moved->take(item);
    }
    if (before == nullptr || !is_unchanged(*node.items, item, *before)) return false;
  }
  return !moved || !has_duplicates(node, &list);  // a duplicate would hide that another item is gone
}

void check_embedded(const json::Value& object, const DocumentPath& place, StatusCauses& out) {
  FieldErrors errors(out);
  for (const std::string_view key : {"apiVersion", "kind"}) {
    const json::Value* value = object.find(key);
    const std::string path = place.member(key).text();
    if (value == nullptr) {
      errors.required(path);
    } else if (!value->is_string()) {
      errors.invalid(path, *value, "must be a string");
    } else if (const std::string& text = value->as_string(); text.empty()) {
      errors.invalid(path, *value, "must not be empty");
    } else if (key == "apiVersion") {
      if (std::count(text.begin(), text.end(), '/') > 1)
        errors.invalid(path, *value, "unexpected GroupVersion string: " + text);
    } else if (const api::NameErrors wrong = api::check_dns1035_label(to_lower(text)); !wrong.empty()) {
      errors.invalid(path, *value, "may have mixed case, but should otherwise match: " + join(wrong, ","));
    }
  }
  const json::Value* given = json::object_at(object, "metadata");
  if (given == nullptr) return;
  json::Value metadata = *given;
  if (metadata.get_string("name").empty()) metadata.set("name", "unnamed");  // templates need no name
  metadata.erase("finalizers");  // which names are allowed depends on the kind of the object
  StatusCauses causes;
  FieldErrors of_metadata(causes);
  validate_object_meta(metadata, api::check_path_segment, !metadata.get_string("namespace").empty(),
                       of_metadata);
  for (const api::StatusCause& cause : causes)
    out.push_back({cause.reason, cause.message, place.member(cause.field).text()});
}

class Checker {
 public:
  // `out` is null when only the verdict is needed, as for the alternatives of oneOf.
  // `root` is the place at which the check begins.
  Checker(StatusCauses* out, std::size_t& steps, const DocumentPath& root)
      : out_(out), steps_(steps), root_(root) {}

  void check_root(const SchemaNode& schema, const json::Value& value, const json::Value* old) {
    root_schema_ = &schema;
    root_old_ = old;
    check(schema, value, old, root_);
    if (old == nullptr || root_.step != DocumentPath::Step::kRoot) return;
    // The old object was converted to the version of the request, so its type cannot excuse the new one.
    for (const std::string_view key : {"apiVersion", "kind"}) {
      const SchemaNode* node = schema.property(key);
      const json::Value* type = value.find(key);
      if (node != nullptr && type != nullptr) check(*node, *type, nullptr, root_.member(key));
    }
  }

 private:
  void check(const SchemaNode& node, const json::Value& value, const json::Value* old,
             const DocumentPath& place) {
    if (!spend(1) || (old != nullptr && is_unchanged(node, value, *old))) return;
    // Go reads an integer above the range of int64 as a floating-point number.
    const json::Type type = value.type() == json::Type::kUint ? json::Type::kDouble : value.type();
    if (!has_type(node, value)) wrong_type(place, to_string(node.type), json::to_string(type));
    if (node.details != nullptr) check_details(node, value, place);
    if (value.is_array()) check_items(node, value, old, place);
    if (value.is_object()) check_members(node, value, old, place);
  }

  // An object with duplicates is older than the types of its lists. As in Kubernetes, none of them is
  // enforced until it has no duplicates.
  bool had_duplicates() {
    if (!had_duplicates_)
      had_duplicates_ = root_old_ != nullptr && contains_duplicates(*root_schema_, *root_old_, steps_);
    return *had_duplicates_;
  }

  bool spend(std::size_t steps) {
    steps_ += steps;
    return steps_ <= kMostSteps;
  }

  // Counts an error. Returns false if its text is not needed.
  bool fail() {
    ++failures_;
    if (out_ == nullptr) return false;
    if (!out_->full()) return true;
    out_->count_one();
    return false;
  }

  // The text of a message names the field from the root of the check: `size` for `status.size`.
  std::string name_of(const DocumentPath& place) const {
    std::string path = place.text();
    path.erase(0, root_.text().size());
    if (path.starts_with('.')) path.erase(0, 1);
    return path;
  }

  void wrong_type(const DocumentPath& place, std::string_view wanted, std::string_view found) {
    if (!fail()) return;
    const std::string shown = json::write_start(found.substr(0, kShownBytes), kShownBytes);
    out_->push_back({"FieldValueTypeInvalid",
                     "Invalid value: " + shown + ": " + name_of(place) + " in body must be of type " +
                         std::string(wanted) + ": " + shown,
                     place.text()});
  }

  // Reports the error "PATH in body should TEXT".
  void should(const DocumentPath& place, const json::Value& value, std::string_view text,
              std::string_view limit = {}, std::string_view end = {}) {
    if (!fail()) return;
    FieldErrors(*out_).invalid(
        place.text(), value,
        (name_of(place) + " in body should ").append(text).append(limit.substr(0, kShownBytes)).append(end));
  }

  void must(const DocumentPath& place, const std::string& text) {
    if (fail()) FieldErrors(*out_).invalid(kNoField, "", json::write(place.text()) + " must " + text);
  }

  void check_details(const SchemaNode& node, const json::Value& value, const DocumentPath& place) {
    const RareKeywords& details = *node.details;
    if (!value.is_null()) check_alternatives(details, value, place);
    if (value.is_string()) check_string(details, value, place);
    if (value.is_number()) check_number(node, value, place);
    if (value.is_array())
      check_size(value.as_array().size(), details.min_items, details.max_items, " items", place);
    if (!details.choices.empty()) check_choices(details.choices, value, place);
    if (value.is_object())
      check_size(value.as_object().size(), details.min_properties, details.max_properties, " properties",
                 place);
  }

  void check_choices(const json::Array& choices, const json::Value& value, const DocumentPath& place) {
    if (!spend(choices.size()) || std::ranges::contains(choices, value) || !fail()) return;
    std::string text = "Unsupported value: " + json::write_start(value, kShownBytes) + ": supported values: ";
    for (const json::Value& choice : choices) {
      if (text.size() > StatusCauses::kMaxTextBytes) break;
      if (&choice != &choices.front()) text += ", ";
      const std::string shown = json::write_start(choice, kShownBytes);
      text += choice.is_string() ? shown : json::write(shown);
    }
    out_->push_back({"FieldValueNotSupported", std::move(text), place.text()});
  }

  void check_size(std::size_t size, std::optional<std::int64_t> least, std::optional<std::int64_t> most,
                  std::string_view of, const DocumentPath& place) {
    if (least && std::cmp_less(size, *least))
      should(place, size, "have at least ", std::to_string(*least), of);
    if (!most || std::cmp_less_equal(size, *most) || !fail()) return;
    out_->push_back({"FieldValueTooMany",
                     "Too many: " + std::to_string(size) + ": must have at most " + std::to_string(*most) +
                         (*most == 1 ? " item" : " items"),
                     place.text()});
  }

  void check_string(const RareKeywords& details, const json::Value& value, const DocumentPath& place) {
    const std::string& text = value.as_string();
    if (!spend(text.size() / 16)) return;
    if (details.max_length && static_cast<std::int64_t>(utf8_length(text)) > *details.max_length) {
      if (fail()) {
        out_->push_back({"FieldValueTooLong",
                         "Too long: may not be more than " + std::to_string(*details.max_length) +
                             (*details.max_length == 1 ? " byte" : " bytes"),
                         place.text()});
      }
    } else if (details.min_length && static_cast<std::int64_t>(utf8_length(text)) < *details.min_length) {
      should(place, value, "be at least ", std::to_string(*details.min_length), " chars long");
    } else if (const Pattern* pattern = details.pattern.get()) {
      if (spend((text.size() + 1) * pattern->size() / 64) && !pattern->found_in(text))
        should(place, value, "match '", pattern->text(), "'");
    }
    const FormatCheck has_format = find_format(details.format);
    if (has_format != nullptr && !has_format(text)) wrong_type(place, details.format, text);
  }

  void check_number(const SchemaNode& node, const json::Value& value, const DocumentPath& place) {
    const RareKeywords& details = *node.details;
    // A long double holds every 64-bit integer exactly.
    const long double number = value.type() == json::Type::kInt ? static_cast<long double>(value.as_int())
                                                                : static_cast<long double>(value.as_double());
    if (node.type == ValueType::kInteger && details.format == "int32" &&
        (number < INT32_MIN || number > INT32_MAX) && fail()) {
      FieldErrors(*out_).invalid(
          kNoField, "", "Checked value must be of type integer with format int32 in " + place.text());
    }
    constexpr long double kBeyondFloat = 0x1.ffffffp127L;  // smaller numbers are rounded to a finite float
    if (node.type == ValueType::kNumber && details.format == "float" && std::fabs(number) >= kBeyondFloat &&
        fail()) {
      FieldErrors(*out_).invalid(kNoField, "",
                                 "Checked value must be of type number with format float in " + place.text());
    }
    if (details.multiple_of) {
      const long double times = *details.multiple_of > 0 ? number / *details.multiple_of : 0.5L;
      // A factor such as 0.1 is not exact, and its error grows with the quotient.
      const long double error = is_whole(*details.multiple_of) ? 0 : std::fabs(times) * 1e-15L;
      if (std::fabs(times - std::round(times)) > 1e-9L + error)
        should(place, value, "be a multiple of ", number_text(*details.multiple_of));
    }
    if (const auto least = details.minimum;
        least && (details.exclusive_minimum ? number <= *least : number < *least))
      should(place, value, details.exclusive_minimum ? "be greater than " : "be greater than or equal to ",
             number_text(*least));
    if (const auto most = details.maximum;
        most && (details.exclusive_maximum ? number >= *most : number > *most))
      should(place, value, details.exclusive_maximum ? "be less than " : "be less than or equal to ",
             number_text(*most));
  }

  std::size_t failures_of(const SchemaNode& node, const json::Value& value, const DocumentPath& place) {
    Checker trial(nullptr, steps_, root_);
    trial.check(node, value, nullptr, place);
    return trial.failures_;
  }

  struct Tried {
    std::size_t valid = 0;
    const SchemaNode* nearest = nullptr;  // the alternative with the fewest errors
  };
  Tried try_each(const std::vector<SchemaPtr>& nodes, const json::Value& value, const DocumentPath& place) {
    Tried tried;
    std::size_t fewest = SIZE_MAX;
    for (const SchemaPtr& node : nodes) {
      if (!spend(1)) break;
      const std::size_t failures = failures_of(*node, value, place);
      if (failures == 0) ++tried.valid;
      if (failures < fewest) tried.nearest = node.get();
      fewest = std::min(fewest, failures);
    }
    return tried;
  }

  void check_alternatives(const RareKeywords& details, const json::Value& value, const DocumentPath& place) {
    const auto explain = [&](const Tried& tried) {
      if (out_ != nullptr && tried.nearest != nullptr) check(*tried.nearest, value, nullptr, place);
    };
    if (const Tried tried = try_each(details.any_of, value, place);
        tried.nearest != nullptr && tried.valid == 0) {
      must(place, "validate at least one schema (anyOf)");
      explain(tried);
    }
    if (const Tried tried = try_each(details.one_of, value, place);
        tried.nearest != nullptr && tried.valid != 1) {
      must(place,
           "validate one and only one schema (oneOf). Found " +
               (tried.valid == 0 ? "none valid" : std::to_string(tried.valid) + " valid alternatives"));
      explain(tried);
    }
    std::size_t valid = 0;
    for (const SchemaPtr& node : details.all_of) {
      if (!spend(1)) return;
      const std::size_t before = failures_;
      check(*node, value, nullptr, place);
      if (failures_ == before) ++valid;
    }
    if (valid != details.all_of.size())
      must(place, valid == 0 ? "validate all the schemas (allOf). None validated"
                             : "validate all the schemas (allOf)");
    if (details.negated != nullptr && failures_of(*details.negated, value, place) == 0)
      must(place, "not validate the schema (not)");
  }

  void check_items(const SchemaNode& node, const json::Value& list, const json::Value* old,
                   const DocumentPath& place) {
    if (node.items == nullptr) return;
    const std::size_t keys = node.list_type == ListType::kMap ? node.details->map_keys.size() : 1;
    const std::size_t old_items = old != nullptr && old->is_array() ? old->as_array().size() : 0;
    if (!spend((list.as_array().size() + old_items) * keys)) return;
    OldItems before(node, old);
    TextMap<int> seen;
    std::size_t index = 0;
    for (const json::Value& item : list.as_array()) {
      const DocumentPath here = place.element(index++);
      check(*node.items, item, before.take(item), here);
      if (node.list_type == ListType::kAtomic || ++seen[identity_of(node, item)] != 2) continue;
      if (had_duplicates() || !fail()) continue;
      FieldErrors(*out_).duplicate(here.text(),
                                   node.list_type == ListType::kMap ? keys_of(node, item) : item);
    }
  }

  void check_members(const SchemaNode& node, const json::Value& object, const json::Value* old,
                     const DocumentPath& place) {
    if (!spend(node.required.size() + object.as_object().size())) return;
    for (const std::string& name : node.required) {
      if (object.find(name) == nullptr && fail()) FieldErrors(*out_).required(place.member(name).text());
    }
    if (node.embedded && out_ != nullptr) check_embedded(object, place, *out_);
    for (const json::Member& member : object.as_object()) {
      const DocumentPath here = place.member(member.first);
      const SchemaNode* child = node.member(member.first);
      if (child == nullptr) continue;
      if (child != node.others.get() || !node.forbids_others)
        check(*child, member.second, old == nullptr ? nullptr : old->find(member.first), here);
      else if (fail())
        FieldErrors(*out_).invalid(place.text(), member.first,
                                   name_of(here) + " in body is a forbidden property");
    }
  }

  StatusCauses* const out_;
  std::size_t& steps_;
  const DocumentPath& root_;
  const SchemaNode* root_schema_ = nullptr;
  const json::Value* root_old_ = nullptr;
  std::optional<bool> had_duplicates_;  // computed when the first duplicate is found
  std::size_t failures_ = 0;
};

}  // namespace

void check_value(const SchemaNode& schema, const json::Value& value, const json::Value* old,
                 const DocumentPath& place, StatusCauses& out) {
  std::size_t steps = 0;
  check_value(schema, value, old, place, steps, out);
}

void check_value(const SchemaNode& schema, const json::Value& value, const json::Value* old,
                 const DocumentPath& place, std::size_t& steps, StatusCauses& out) {
  if (steps > kMostSteps) return;  // an earlier call has reported this
  Checker(&out, steps, place).check_root(schema, value, old);
  if (steps > kMostSteps)
    FieldErrors(out).forbidden(kNoField,
                               "checking this object against its schema takes too long: make the "
                               "object smaller, or the schema simpler");
}

bool is_unchanged(const SchemaNode& schema, const json::Value& value, const json::Value& old) {
  if (schema.list_type == ListType::kMap && schema.items != nullptr && value.is_array() && old.is_array())
    return is_unchanged_map_list(schema, value, old);
  if (!value.is_object() || !old.is_object()) return value == old;
  return value.as_object().size() == old.as_object().size() &&
         std::ranges::all_of(value.as_object(), [&](const json::Member& member) {
           const json::Value* before = old.find(member.first);
           if (before == nullptr) return false;
           const SchemaNode* child = schema.member(member.first);
           return child == nullptr ? member.second == *before : is_unchanged(*child, member.second, *before);
         });
}

OldItems::OldItems(const SchemaNode& list, const json::Value* old) : list_(list) {
  if (list.list_type != ListType::kMap || old == nullptr || !old->is_array()) return;
  for (const json::Value& item : old->as_array()) by_identity_.try_emplace(identity_of(list, item), &item);
}

const json::Value* OldItems::take(const json::Value& item) {
  if (by_identity_.empty()) return nullptr;
  const auto found = by_identity_.find(identity_of(list_, item));
  return found == by_identity_.end() ? nullptr : std::exchange(found->second, nullptr);
}

}  // namespace coxswain::registry::custom
