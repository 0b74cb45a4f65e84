#include "libs/api/apply/shape.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "libs/api/apply/field_set.h"

namespace coxswain::api::apply {
namespace {

using schema::Container;
using schema::Field;
using schema::Kind;

const json::Value& null_value() {
  static const json::Value null;
  return null;
}

// Only the fields of built-in kinds have a protobuf field number.
bool is_of_go(const Field& field) { return field.protobuf_number != 0; }

// Whether Go writes the field even when it has its zero value.
bool is_implied(const Field& field) {
  if (!is_of_go(field)) return false;
  if (field.required) return true;
  if (field.nullable || field.container != Container::kOne) return false;
  if (field.kind == Kind::kTime) return field.name != "creationTimestamp";
  return field.kind == Kind::kStruct || field.kind == Kind::kMicroTime || field.kind == Kind::kQuantity ||
         field.kind == Kind::kIntOrString;
}

bool is_zero(const Field& field, const json::Value& value) {
  if (value.is_null()) return true;
  if (field.container == Container::kOne && (field.nullable || field.kind == Kind::kAny)) return false;
  switch (value.type()) {
    case json::Type::kArray:
      return value.as_array().empty();
    case json::Type::kObject:
      return value.as_object().empty();
    case json::Type::kString:
      return value.as_string().empty() || (field.kind == Kind::kQuantity && value.as_string() == "0");
    case json::Type::kBool:
      return !value.as_bool();
    default:
      return value.as_double() == 0;
  }
}

// Appends the JSON text of `value` as it is written inside of a JSON string.
void append_escaped(const json::Value& value, std::string& out) {
  if (value.is_string() && !needs_escapes(value.as_string())) {
    out.append("\\\"").append(value.as_string()).append("\\\"");
  } else if (value.type() == json::Type::kInt) {
    out += std::to_string(value.as_int());
  } else {
    out += escaped(json::write(value));
  }
}

// `keys` is sorted.
std::string name_by_keys(const Shape& shape, const std::vector<std::string_view>& keys,
                         const json::Value& element) {
  std::string name;
  name.reserve(48);
  name += '{';
  for (const std::string_view key : keys) {
    const json::Value* value = element.find(key);
    const std::string_view fallback = value == nullptr ? shape.member(key).default_of_key() : "";
    if (value == nullptr && fallback.empty()) continue;
    if (name.size() > 1) name += ',';
    name.append("\\\"").append(escaped(escaped(key))).append("\\\":");
    if (value != nullptr)
      append_escaped(*value, name);
    else
      name += escaped(fallback);
  }
  name += '}';
  return name;
}

}  // namespace

bool Shape::is_list() const {
  return field_ != nullptr && ((field_->container == Container::kList && level_ == 0) ||
                               (field_->container == Container::kMapOfList && level_ == 1));
}

bool Shape::is_map() const {
  return field_ != nullptr && level_ == 0 &&
         (field_->container == Container::kMap || field_->container == Container::kMapOfList);
}

Takes Shape::takes() const {
  if (node_ != nullptr) return custom_->facts(node_).takes;
  if (type_ != nullptr || is_map()) return Takes::kObject;
  if (field_ == nullptr) return Takes::kAnything;
  if (is_list()) return Takes::kList;
  switch (field_->kind) {
    case Kind::kBool:
      return Takes::kBool;
    case Kind::kInt32:
    case Kind::kInt64:
    case Kind::kDouble:
      return Takes::kNumber;
    case Kind::kString:
    case Kind::kBytes:
    case Kind::kDuration:
      return Takes::kString;
    case Kind::kAny:
    case Kind::kStruct:
      return Takes::kAnything;
    default:
      return Takes::kScalar;
  }
}

Form Shape::form(const json::Value& value) const {
  if (value.type() != json::Type::kNull && value.type() < json::Type::kArray) return Form::kAtomic;
  if (depth_ >= kMaxSetDepth) return Form::kAtomic;
  if (node_ != nullptr) return custom_form(value);
  if (is_list()) {
    if (value.is_object() || level_ != 0 || field_->list_type == schema::ListType::kAtomic)
      return Form::kAtomic;
    return field_->list_type == schema::ListType::kSet ? Form::kSet : Form::kKeyedList;
  }
  if (value.is_array() || (field_ != nullptr && field_->map_atomic)) return Form::kAtomic;
  if (field_ != nullptr && field_->map_granular) return Form::kObject;
  if (type_ != nullptr) return type_->map_atomic ? Form::kAtomic : Form::kObject;
  if (is_map()) return Form::kObject;
  // Without a schema, objects are maps, and lists are atomic.
  const bool is_raw = field_ != nullptr && (field_->any == schema::AnyKind::kRawExtension ||
                                            field_->any == schema::AnyKind::kFieldsV1);
  return value.is_object() && takes() == Takes::kAnything && !is_raw ? Form::kObject : Form::kAtomic;
}

Form Shape::custom_form(const json::Value& value) const {
  const CustomSchemas::Facts facts = custom_->facts(node_);
  if (facts.takes == Takes::kList && !value.is_object() && facts.list_type != schema::ListType::kAtomic)
    return facts.list_type == schema::ListType::kSet ? Form::kSet : Form::kKeyedList;
  const bool is_object = facts.takes == Takes::kObject ? !value.is_array()
                                                       : facts.takes == Takes::kAnything && value.is_object();
  return is_object && !facts.atomic_map ? Form::kObject : Form::kAtomic;
}

Shape Shape::custom_member(std::string_view name) const {
  const CustomSchemas::Member member = custom_->member(node_, name, depth_ == 0);
  Shape shape = inner();
  shape.node_ = member.node;
  shape.type_ = member.type;
  shape.declared_ = member.declared;
  shape.refused_ = member.unknown && !shape.keeps_unknown_;
  return shape;
}

Shape Shape::inner() const {
  Shape shape;
  shape.depth_ = static_cast<std::uint8_t>(depth_ + 1);
  shape.custom_ = custom_;
  shape.keeps_unknown_ = keeps_unknown_ || (node_ != nullptr && custom_->facts(node_).keeps_unknown);
  return shape;
}

Shape Shape::member(std::string_view name) const {
  if (node_ != nullptr) return custom_member(name);
  if (is_map()) return element();
  Shape shape = inner();
  if (type_ == nullptr) return shape;
  shape.field_ = type_->find(name);
  shape.declared_ = shape.field_ != nullptr;
  if (!shape.declared_) {
    shape.refused_ = depth_ > 0 || (name != "apiVersion" && name != "kind");
  } else if (shape.field_->container == Container::kOne && shape.field_->kind == Kind::kStruct) {
    shape.type_ = shape.field_->type;
  }
  return shape;
}

Shape Shape::element() const {
  Shape shape = inner();
  if (node_ != nullptr) shape.node_ = custom_->element(node_);
  if (!is_list() && !is_map()) return shape;
  shape.field_ = field_;
  shape.level_ = static_cast<std::uint8_t>(level_ + 1);
  if (!shape.is_list() && field_->kind == Kind::kStruct) shape.type_ = field_->type;
  return shape;
}

const json::Value* Shape::as_in_go(const json::Value* value) const {
  if (!declared_ || field_ == nullptr || !is_of_go(*field_) ||
      (value != nullptr && !is_zero(*field_, *value)))
    return value;
  return is_implied(*field_) ? &null_value() : nullptr;
}

void Shape::add_implied(const json::Value& value, std::vector<std::string_view>& names) const {
  if (type_ == nullptr || (value.is_null() && field_ != nullptr && field_->nullable)) return;
  for (const Field& field : type_->fields) {
    if (is_implied(field) && value.find(field.name) == nullptr) names.push_back(field.name);
  }
}

std::vector<std::string_view> Shape::keys() const {
  if (node_ == nullptr) return {field_->list_map_keys.begin(), field_->list_map_keys.end()};
  const std::span<const std::string> names = custom_->facts(node_).keys;
  return {names.begin(), names.end()};
}

std::string_view Shape::default_of_key() const {
  if (node_ != nullptr) return custom_->facts(node_).default_json;
  if (field_ == nullptr) return {};
  if (!field_->default_json.empty() || !is_implied(*field_) || field_->nullable) return field_->default_json;
  return takes() == Takes::kString ? "\"\"" : takes() == Takes::kNumber ? "0" : "";
}

Parts::Parts(const Shape& shape, const json::Value* value) : shape_(shape) {
  const Form form = value == nullptr ? Form::kAtomic : shape.form(*value);
  if (form == Form::kAtomic) return;
  kind_ = form == Form::kObject ? 'f' : form == Form::kSet ? 'v' : 'k';
  if (value->is_object()) {
    parts_.reserve(value->as_object().size());
    for (const auto& [name, member] : value->as_object())
      parts_.push_back(needs_escapes(name) ? Part{keep(escaped(name)), &member, &name} : Part{name, &member});
  } else if (value->is_array()) {
    std::vector<std::string_view> keys = shape.keys();
    std::sort(keys.begin(), keys.end());
    const Shape inner = shape.element();
    parts_.reserve(value->as_array().size());
    for (const json::Value& element : value->as_array()) {
      std::string name;
      if (form == Form::kSet)
        append_escaped(element, name);
      else
        name = name_by_keys(inner, keys, element);
      parts_.push_back({keep(name), &element});
    }
  }
}

// A block never grows, so the names in it stay where they are.
std::string_view Parts::keep(std::string_view name) {
  constexpr std::size_t kBlockBytes = 512;
  if (names_.empty() || names_.front().capacity() - names_.front().size() < name.size())
    names_.emplace_front().reserve(std::max(kBlockBytes, name.size()));
  const std::string_view block = names_.front().append(name);
  return block.substr(block.size() - name.size());
}

Shape Parts::shape_of(const Part& part) const {
  if (kind_ != 'f') return shape_.element();
  return shape_.member(part.key == nullptr ? part.name : std::string_view(*part.key));
}

void Parts::add_implied(const json::Value& value) {
  std::vector<std::string_view> names;
  shape_.add_implied(value, names);
  for (const std::string_view name : names) parts_.push_back({name, &null_value()});
}

void Parts::sort() {
  std::sort(parts_.begin(), parts_.end(), [](const Part& a, const Part& b) {
    const int order = a.name.compare(b.name);
    return order != 0 ? order < 0 : std::less<>()(a.value, b.value);
  });
}

std::size_t Parts::next_name(std::size_t i) const {
  std::size_t next = i + 1;
  while (kind_ != 'f' && next < parts_.size() && parts_[next].name == parts_[i].name) ++next;
  return next;
}

}  // namespace coxswain::api::apply
