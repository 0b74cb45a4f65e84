#include "libs/registry/documents/zero_structs.h"

#include <algorithm>

namespace coxswain::registry {
namespace {

namespace schema = api::schema;

bool by_value_struct(const schema::Field& field) {
  return field.kind == schema::Kind::kStruct && field.type != nullptr && !field.nullable &&
         field.container == schema::Container::kOne;
}

void add_zero_scalar(const schema::Field& field, json::Value& object) {
  if ((!field.required && !field.keeps_zero) || field.nullable || field.container != schema::Container::kOne)
    return;
  switch (field.kind) {
    case schema::Kind::kString:
      object.set(field.name, "");
      return;
    case schema::Kind::kBool:
      object.set(field.name, false);
      return;
    case schema::Kind::kInt32:
    case schema::Kind::kInt64:
      object.set(field.name, 0);
      return;
    case schema::Kind::kQuantity:
      if (field.required) object.set(field.name, "0");
      return;
    default:
      return;
  }
}

// By-value structs cannot contain themselves, so the recursion ends.
json::Value zero_struct(const schema::Type& type) {
  json::Value object = json::Value::object();
  for (const schema::Field& field : type.fields) {
    if (by_value_struct(field))
      object.set(field.name, zero_struct(*field.type));
    else
      add_zero_scalar(field, object);
  }
  return object;
}

template <typename Visit>
void visit_structs(const schema::Field& field, json::Value& value, const Visit& visit) {
  if (field.container == schema::Container::kOne) return visit(*field.type, value);
  if (field.container == schema::Container::kList && value.is_array()) {
    for (json::Value& item : value.as_array()) visit(*field.type, item);
  } else if (field.container == schema::Container::kMap && value.is_object()) {
    for (json::Member& member : value.as_object()) visit(*field.type, member.second);
  }
}

bool means_absent(const schema::Field& field, const json::Value& value) {
  if (value.is_null()) return true;
  if (field.container != schema::Container::kOne) {
    return value.is_array() ? value.as_array().empty() : value.is_object() && value.as_object().empty();
  }
  if (field.nullable || field.kind == schema::Kind::kAny) return false;
  if (value.is_object()) return value.as_object().empty();
  if (field.kind == schema::Kind::kQuantity && value == json::Value("0")) return true;
  return value == json::Value("") || value == json::Value(false) || value == json::Value(0);
}

bool has_omitempty(const schema::Field& field) {
  using enum schema::Kind;
  if (field.required || field.keeps_zero || field.nullable) return false;
  return field.container != schema::Container::kOne || field.kind == kString || field.kind == kBytes ||
         field.kind == kBool || field.kind == kInt32 || field.kind == kInt64;
}

// These feature gates are off in Kubernetes, and Coxswain does not implement their fields. Clients may fail
// on such a field, because it is not validated. Fields that are strings never get here, so the file of their
// kind drops them (see lease.cc).
bool is_switched_off(const schema::Field& field) {
  static constexpr std::string_view kGates[] = {"ClusterTrustBundleProjection",
                                                "DRAListTypeAttributes",
                                                "DRANodeAllocatableResources",
                                                "GenericWorkload",
                                                "ImageVolumeWithDigest",
                                                "PodCertificateProjection",
                                                "VolumeLimitScaling"};
  return !field.feature_gate.empty() && std::ranges::count(kGates, field.feature_gate) != 0;
}

// Like means_absent(), but a by-value struct may have members that are zero themselves.
bool is_zero(const schema::Field& field, const json::Value& value) {
  if (!by_value_struct(field) || !value.is_object()) return means_absent(field, value);
  return std::ranges::all_of(value.as_object(), [&](const json::Member& member) {
    const schema::Field* inner = field.type->find(member.first);
    return inner != nullptr && is_zero(*inner, member.second);
  });
}

bool same_structs(const schema::Field& field, const json::Value& a, const json::Value& b,
                  const IgnoredField& is_ignored) {
  if (field.kind != schema::Kind::kStruct || field.type == nullptr) return false;
  const auto same = [&](const json::Value& left, const json::Value& right) {
    return same_but_for_zero_values(*field.type, left, right, is_ignored);
  };
  if (field.container == schema::Container::kOne) return same(a, b);
  if (field.container == schema::Container::kList)
    return a.is_array() && b.is_array() && std::ranges::equal(a.as_array(), b.as_array(), same);
  return a.is_object() && b.is_object() && a.as_object().size() == b.as_object().size() &&
         std::ranges::all_of(a.as_object(), [&](const json::Member& member) {
           const json::Value* other = b.find(member.first);
           return other != nullptr && same(member.second, *other);
         });
}

}  // namespace

bool omit_empty_fields(const schema::Type& type, json::Value& object) {
  if (!object.is_object()) return false;
  bool removed = false;
  const auto omit_below = [&](const schema::Type& inner, json::Value& part) {
    removed |= omit_empty_fields(inner, part);
  };
  object.as_object().erase_if([&](json::Member& member) {
    json::Value& value = member.second;
    if (value.is_string() && !value.as_string().empty()) return false;  // most members need no lookup
    const schema::Field* field = type.find(member.first);
    if (field == nullptr) return false;
    if (field->kind == schema::Kind::kStruct && field->type != nullptr)
      visit_structs(*field, value, omit_below);
    const bool is_omitted = (has_omitempty(*field) && means_absent(*field, value)) || is_switched_off(*field);
    removed |= is_omitted;
    return is_omitted;
  });
  return removed;
}

void add_zero_structs(const schema::Type& type, json::Value& object) {
  if (!object.is_object()) return;
  for (const schema::Field& field : type.fields) {
    if ((field.required || field.keeps_zero) && field.kind != schema::Kind::kStruct &&
        object.find(field.name) == nullptr)
      add_zero_scalar(field, object);
    if (field.kind != schema::Kind::kStruct || field.type == nullptr) continue;
    if (json::Value* value = object.find(field.name); value != nullptr && !value->is_null()) {
      visit_structs(field, *value, add_zero_structs);
    } else if (by_value_struct(field)) {
      object.set(field.name, zero_struct(*field.type));
    }
  }
}

bool same_but_for_zero_values(const schema::Type& type, const json::Value& a, const json::Value& b,
                              const IgnoredField& is_ignored) {
  if (!a.is_object() || !b.is_object()) return a == b;
  // `other` is null if the other object lacks the member.
  const auto matches = [&](const json::Member& member, const json::Value* other) {
    if (other != nullptr && *other == member.second) return true;
    const schema::Field* field = type.find(member.first);
    if (field == nullptr) return false;
    if (is_ignored(type, *field)) return true;
    if (is_zero(*field, member.second) && (other == nullptr || is_zero(*field, *other))) return true;
    return other != nullptr && same_structs(*field, member.second, *other, is_ignored);
  };
  return std::ranges::all_of(
             a.as_object(),
             [&](const json::Member& member) { return matches(member, b.find(member.first)); }) &&
         std::ranges::all_of(b.as_object(), [&](const json::Member& member) {
           return a.find(member.first) != nullptr || matches(member, nullptr);
         });
}

}  // namespace coxswain::registry
