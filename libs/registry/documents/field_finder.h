// Looks up all fields of a type in one object. Most of them are absent, and need no search.
#pragma once

#include <bitset>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

class FieldFinder {
 public:
  // Members that are added to `object` later may not be found.
  FieldFinder(const api::schema::Type& type, json::Object& object) : type_(type), object_(object) {
    for (const json::Member& member : object) {
      if (!member.first.empty()) tags_[api::schema::field_tag(member.first)] = true;
    }
  }

  // `field` must be an element of the type's fields.
  json::Value* find(const api::schema::Field& field) const {
    if (!type_.tags.empty() && !tags_[type_.tags[&field - type_.fields.data()]]) return nullptr;
    return object_.find(field.name);
  }

 private:
  const api::schema::Type& type_;
  json::Object& object_;
  std::bitset<256> tags_;
};

}  // namespace coxswain::registry
