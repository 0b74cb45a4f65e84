#include "libs/registry/documents/entry_limit.h"

#include <algorithm>
#include <string>

namespace coxswain::registry {
namespace {

// The types of the members have not been checked yet.
std::size_t entries_in(const api::schema::Type& type, const json::Value& object, bool is_top = false) {
  using api::schema::Container;
  using api::schema::Kind;
  if (!object.is_object()) return 0;
  std::size_t count = 0;
  for (const auto& [name, value] : object.as_object()) {
    const api::schema::Field* field = value.is_object() || value.is_array() ? type.find(name) : nullptr;
    if (field == nullptr) continue;
    const bool is_struct = field->kind == Kind::kStruct;
    if (value.is_object()) {
      if (is_struct && field->container == Container::kOne) count += entries_in(*field->type, value);
      if (field->kind == Kind::kString && !is_top) count += value.as_object().size();
    } else if (type.name.ends_with(".ObjectMeta")) {  // counts finalizers and owner references
      count += value.as_array().size();
    } else if (is_struct) {
      for (const json::Value& element : value.as_array()) count += entries_in(*field->type, element);
    }
  }
  return count;
}

// Estimates the bytes of a value. The numbers are constants, so that all api-servers accept the same objects.
struct Footprint {
  static constexpr std::size_t kValue = 40, kKey = 32, kAllocation = 16, kInlineText = 15;
  std::size_t parsed = 0;
  std::size_t text = 0;

  void add_text(const std::string& string) {
    text += string.size() + 2;
    if (string.size() > kInlineText) parsed += string.size() + kAllocation;
  }

  void add(const json::Value& value) {
    parsed += kValue;
    text += 1;  // the comma
    if (value.is_string()) return add_text(value.as_string());
    if (!value.is_array() && !value.is_object()) {
      text += json::write(value).size();
      return;
    }
    parsed += kAllocation;
    text += 1;
    if (value.is_array()) {
      for (const json::Value& element : value.as_array()) add(element);
      return;
    }
    for (const json::Member& member : value.as_object()) {
      parsed += kKey;
      text += 1;
      add_text(member.first);
      add(member.second);
    }
  }

  // Returns by how many bytes the parsed value exceeds its limit. Two such objects take less than 20 times
  // their text plus the 8 MiB of decision 0067, and less than 20 times a body of 1.5 MiB.
  std::size_t excess() const {
    constexpr std::size_t kFree = 2560 << 10, kMost = 13 << 20;
    return parsed - std::min({parsed, kMost, kFree + 10 * text});
  }
};

bool is_too_dense(const json::Value* old, const json::Value& object, bool is_status_write) {
  constexpr std::size_t kRoomForStatus = 256 << 10;
  Footprint now, before;
  now.add(object);
  if (now.excess() <= (is_status_write ? kRoomForStatus : 0)) return false;
  if (old != nullptr) before.add(*old);
  // The removal of a finalizer shortens the text and so lowers the limit, but it must succeed.
  return now.parsed > before.parsed && now.excess() > before.excess();
}

}  // namespace

std::size_t values_in(const json::Value& value) {
  std::size_t count = 0;
  if (value.is_object()) {
    for (const json::Member& member : value.as_object()) count += 1 + values_in(member.second);
  } else if (value.is_array()) {
    for (const json::Value& element : value.as_array()) count += 1 + values_in(element);
  }
  return count;
}

void check_entry_limit(const api::schema::Type& type, const json::Value* old, const json::Value& object,
                       bool is_status_write, api::StatusCauses& out) {
  const std::size_t values = values_in(object);
  if (values <= kMostEntries) return;
  if (is_too_dense(old, object, is_status_write)) {
    out.push_back({"FieldValueTooMany",
                   "Too many: " + std::to_string(values) +
                       ": the object has too many short values: shorten its longest lists, or put their "
                       "content into strings",
                   ""});
  }
  const std::size_t count = entries_in(type, object, true);
  if (count <= kMostEntries || (old != nullptr && count <= entries_in(type, *old, true))) return;
  out.push_back({"FieldValueTooMany",
                 "Too many: " + std::to_string(count) + ": must have at most " +
                     std::to_string(kMostEntries) +
                     " labels, annotations, finalizers, owner references and keys of selectors together",
                 "metadata"});
}

}  // namespace coxswain::registry
