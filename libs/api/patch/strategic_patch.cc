#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>
#include <span>

#include "libs/api/patch/patch.h"
#include "libs/common/json/identity.h"

namespace coxswain::api {
namespace {

constexpr std::string_view kPatch = "$patch";
constexpr std::string_view kRetainKeys = "$retainKeys";
constexpr std::string_view kOrderPrefix = "$setElementOrder/";
constexpr std::string_view kDeletePrefix = "$deleteFromPrimitiveList/";
constexpr std::size_t kShownBytes = 1024;  // messages truncate values to this size

bool starts_with(std::string_view text, std::string_view prefix) {
  return text.substr(0, prefix.size()) == prefix;
}

Status unprocessable(std::string message) {
  Status status;
  status.code = 422;
  status.reason = "Invalid";
  status.message = std::move(message);
  return status;
}

Status no_merge_key(const json::Value& element, std::string_view key) {
  return unprocessable("map: " + json::write_start(element, kShownBytes) +
                       " does not contain declared merge key: " + std::string(key));
}
Status bad_order() { return bad_request("invalid patch format of setElementOrder list"); }

// How a member of an object merges.
struct Meta {
  const schema::Type* type = nullptr;  // the element type, if it is a struct
  bool merge = false;
  bool replace = false;  // a struct that is replaced as a whole
  std::string_view key;
};

// `type` describes the object itself; maps of structs pass their element type on.
Meta meta_of(const schema::Type* type, std::string_view member) {
  const schema::Field* field = type == nullptr ? nullptr : type->find(member);
  if (field == nullptr) return {};
  Meta meta;
  if (field->kind == schema::Kind::kStruct && field->container != schema::Container::kMap)
    meta.type = field->type;
  meta.merge = field->patch_merge && field->container == schema::Container::kList;
  meta.replace = field->patch_replace;
  meta.key = field->patch_merge_key;
  return meta;
}

// Removes nulls, which have no meaning in new values, and directives, which are never stored. Returns false
// if the value itself must be dropped.
bool clean(json::Value& value) {
  if (value.is_object()) {
    if (value.find(kPatch) != nullptr) return false;
    value.as_object().erase_if([](json::Member& member) {
      const bool directive = member.first == kRetainKeys || starts_with(member.first, kOrderPrefix) ||
                             starts_with(member.first, kDeletePrefix);
      return directive || member.second.is_null() || !clean(member.second);
    });
  } else if (value.is_array()) {
    json::Array& items = value.as_array();
    items.erase(std::remove_if(items.begin(), items.end(), [](json::Value& item) { return !clean(item); }),
                items.end());
  }
  return true;
}

// Returns an element's merge key value, or the whole element if the list has no merge key. Returns "" if the
// element lacks the key.
std::string identity(const json::Value& item, std::string_view key) {
  const json::Value* value = key.empty() ? &item : item.find(key);
  std::string text;
  if (value != nullptr) json::write_identity(*value, text);
  return text;
}

// The positions of a list's elements, by identity. A sorted vector takes half the memory of a map.
class Positions {
 public:
  Positions() = default;
  Positions(std::span<const json::Value> items, std::string_view key) {
    sorted_.reserve(items.size());
    for (const json::Value& item : items)
      sorted_.emplace_back(identity(item, key), static_cast<std::uint32_t>(sorted_.size()));
    std::sort(sorted_.begin(), sorted_.end());
  }
  // Returns the position of the first element with this identity, or -1 if there is none.
  std::ptrdiff_t find(const std::string& id) const {
    const auto found =
        std::lower_bound(sorted_.begin(), sorted_.end(), id,
                         [](const auto& element, const std::string& text) { return element.first < text; });
    if (id.empty() || found == sorted_.end() || found->first != id) return -1;
    return static_cast<std::ptrdiff_t>(found->second);
  }

 private:
  std::vector<std::pair<std::string, std::uint32_t>> sorted_;
};

// Drops the elements of `items` that `values` names.
void erase_all(json::Array& items, const json::Array& values, std::string_view key) {
  const Positions gone(values, key);
  std::erase_if(items, [&](const json::Value& item) { return gone.find(identity(item, key)) >= 0; });
}

bool holds_objects(const json::Value& a, const json::Value& b) {
  const json::Array& items = a.as_array().empty() ? b.as_array() : a.as_array();
  return !items.empty() && items[0].is_object();
}

ApiResult<void> require_keys(const json::Array& items, std::string_view key) {
  if (key.empty()) return {};
  for (const json::Value& item : items) {
    if (!item.is_object())
      return unprocessable("expected a map, but received a " + std::string(json::to_string(item.type())));
    if (item.find(key) == nullptr) return no_merge_key(item, key);
  }
  return {};
}

std::ptrdiff_t count_without_key(const json::Array& items, std::string_view key) {
  return std::count_if(items.begin(), items.end(),
                       [&](const json::Value& item) { return item.find(key) == nullptr; });
}

// An element with its positions in the patch's list and in the server's list.
struct Placed {
  json::Value value;
  std::ptrdiff_t in_patch = -1;
  std::ptrdiff_t on_server = -1;
};

// Elements that the patch names follow the patch's order, and the others keep the server's order. The two
// lists are interleaved so that a server-only element stays before those that followed it on the server.
json::Array ordered(json::Array merged, const Positions& patch_order, const Positions& server_order,
                    std::string_view key) {
  std::vector<Placed> named;
  std::vector<Placed> others;
  for (json::Value& item : merged) {
    const std::string id = identity(item, key);
    Placed placed{std::move(item), patch_order.find(id), server_order.find(id)};
    (placed.in_patch >= 0 ? named : others).push_back(std::move(placed));
  }
  std::stable_sort(named.begin(), named.end(),
                   [](const Placed& a, const Placed& b) { return a.in_patch < b.in_patch; });
  std::stable_sort(others.begin(), others.end(),
                   [](const Placed& a, const Placed& b) { return a.on_server < b.on_server; });
  json::Array out;
  out.reserve(named.size() + others.size());
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < others.size() || j < named.size()) {
    bool take_other = j == named.size();
    if (!take_other && i < others.size()) {
      const std::ptrdiff_t left = others[i].on_server;
      const std::ptrdiff_t right = named[j].on_server;
      take_other = left >= 0 && right >= 0 && left < right;
    }
    out.push_back(std::move(take_other ? others[i++].value : named[j++].value));
  }
  return out;
}

// Limits how much of the object is merged repeatedly. Merging each element once costs the sum of the sizes of
// the object and the patch; naming one element again and again would cost their product.
class Repetitions {
 public:
  ApiResult<void> add(const json::Value& element) {
    count(element);
    if (values_ <= kMaxPatchRepetitions) return {};
    return request_too_large(
        "the patch names the same elements of a list too often; name each element once, with all of its "
        "changes");
  }

 private:
  void count(const json::Value& value) {
    if (++values_ > kMaxPatchRepetitions) return;
    if (value.is_string()) values_ += value.as_string().size() / 64;
    if (value.is_array()) {
      for (const json::Value& item : value.as_array()) count(item);
    } else if (value.is_object()) {
      for (const json::Member& member : value.as_object()) {
        values_ += member.first.size() / 64;
        count(member.second);
      }
    }
  }
  std::size_t values_ = 0;
};

ApiResult<void> merge_object(json::Value& original, const json::Value& patch, const schema::Type* type,
                             Repetitions& repetitions);

// Merges a list of objects by merge key: first the directives, then each element. Does not order the result.
ApiResult<void> merge_elements(json::Array& original, const json::Array& patch, const Meta& meta,
                               Repetitions& repetitions) {
  bool replace = false;
  json::Array kept;
  json::Array deleted;
  for (const json::Value& item : patch) {
    if (!item.is_object())
      return unprocessable("expected a map, but received a " + std::string(json::to_string(item.type())));
    const json::Value* directive = item.find(kPatch);
    if (directive == nullptr) {
      kept.push_back(item);
    } else if (*directive == json::Value("delete")) {
      if (item.find(meta.key) == nullptr) return no_merge_key(item, meta.key);
      deleted.push_back(json::Value::object({{meta.key, *item.find(meta.key)}}));
    } else if (*directive == json::Value("replace")) {
      replace = true;
    } else {
      return unprocessable("unknown patch type: " + json::write_start(*directive, kShownBytes) +
                           " in map: " + json::write_start(item, kShownBytes));
    }
  }
  if (replace) {
    original.clear();
    for (json::Value& item : kept) {
      clean(item);
      original.push_back(std::move(item));
    }
    return {};
  }
  if (!deleted.empty()) erase_all(original, deleted, meta.key);
  const Positions positions(original, meta.key);
  std::map<std::string, std::size_t> added;  // the elements that this patch has added
  std::vector<bool> merged(original.size());
  for (json::Value& item : kept) {
    if (item.find(meta.key) == nullptr) return no_merge_key(item, meta.key);
    const std::string id = identity(item, meta.key);
    const std::ptrdiff_t before = positions.find(id);
    const std::size_t at =
        before >= 0 ? static_cast<std::size_t>(before) : added.emplace(id, original.size()).first->second;
    if (at < original.size()) {
      if (merged[at]) {
        COX_RETURN_IF_ERROR(repetitions.add(original[at]));
      }
      merged[at] = true;
      COX_RETURN_IF_ERROR(merge_object(original[at], item, meta.type, repetitions));
    } else {
      clean(item);
      original.push_back(std::move(item));
      merged.push_back(true);
    }
  }
  return {};
}

// Appends the values that `items` lacks, and removes duplicates.
void merge_primitives(json::Array& items, const json::Array& patch) {
  items.insert(items.end(), patch.begin(), patch.end());
  const Positions first(items, {});
  std::ptrdiff_t at = 0;
  std::erase_if(items, [&](const json::Value& item) { return first.find(identity(item, {})) != at++; });
}

// `order` overrides the patch's own order ($setElementOrder).
ApiResult<void> merge_list(json::Value& original, const json::Value& patch, const Meta& meta,
                           const json::Array* order, Repetitions& repetitions) {
  json::Array& items = original.as_array();
  const bool objects = holds_objects(original, patch);
  if (objects && meta.key.empty()) return unprocessable("cannot merge lists without merge key");
  const std::string_view key = objects ? meta.key : std::string_view();
  const std::size_t size_before = items.size();
  Positions server_order(items, key);
  if (objects) {
    // Stored elements without a merge key are kept. Otherwise the client that wrote them could block all
    // patches of the list.
    const std::ptrdiff_t stored_without_key = count_without_key(items, key);
    COX_RETURN_IF_ERROR(merge_elements(items, patch.as_array(), meta, repetitions));
    if (count_without_key(items, key) > stored_without_key) return require_keys(items, key);
    // With an explicit order, Kubernetes lets as many new elements as were deleted count as the last ones of
    // the server. So a renamed variable stays after those that others have added, and can refer to them.
    if (order != nullptr)
      server_order = Positions(std::span(items).first(std::min(size_before, items.size())), key);
  } else {
    merge_primitives(items, patch.as_array());
  }
  const Positions patch_order(order != nullptr ? *order : patch.as_array(), key);
  items = ordered(std::move(items), patch_order, server_order, key);
  return {};
}

// The patch list must be a sub-sequence of the order list.
ApiResult<void> check_order(const json::Value* patch, const json::Array& order, std::string_view key) {
  COX_RETURN_IF_ERROR(require_keys(order, key));
  if (patch == nullptr || order.empty()) return {};
  std::size_t at = 0;
  for (const json::Value& item : patch->as_array()) {
    if (item.find(kPatch) != nullptr) continue;
    if (!key.empty() && item.find(key) == nullptr) return no_merge_key(item, key);
    const std::string id = identity(item, key);
    while (at < order.size() && identity(order[at], key) != id) ++at;
    if (at++ >= order.size()) {
      return unprocessable("The order in patch list:\n" + json::write_start(*patch, kShownBytes) +
                           "\n doesn't match $setElementOrder list:\n" +
                           json::write_start(json::Value(order), kShownBytes));
    }
  }
  return {};
}

ApiResult<void> apply_order(json::Value& original, const json::Value& patch, const json::Member& directive,
                            const schema::Type* type, std::set<std::string>& done, Repetitions& repetitions) {
  if (!directive.second.is_array()) return bad_order();
  const std::string name = directive.first.substr(kOrderPrefix.size());
  const json::Array& order = directive.second.as_array();
  json::Value* list = original.find(name);
  const json::Value* change = patch.find(name);
  if (change != nullptr && change->is_null()) return {};
  if ((list != nullptr && !list->is_array()) || (change != nullptr && !change->is_array()))
    return bad_order();
  const Meta meta = meta_of(type, name);
  COX_RETURN_IF_ERROR(check_order(change, order, meta.key));
  if (list == nullptr && change == nullptr) return {};
  done.insert(name);
  if (change == nullptr) {
    const Positions server_order(list->as_array(), meta.key);
    list->as_array() =
        ordered(std::move(list->as_array()), Positions(order, meta.key), server_order, meta.key);
    return {};
  }
  if (list != nullptr && meta.merge) return merge_list(*list, *change, meta, &order, repetitions);
  json::Value fresh = *change;
  clean(fresh);
  COX_RETURN_IF_ERROR(require_keys(fresh.as_array(), meta.key));
  fresh.as_array() = ordered(std::move(fresh.as_array()), Positions(order, meta.key), {}, meta.key);
  original.set(name, std::move(fresh));
  return {};
}

ApiResult<void> apply_retain_keys(json::Value& original, const json::Value& patch) {
  const json::Value* keys = patch.find(kRetainKeys);
  if (keys == nullptr) return {};
  if (!keys->is_array()) return bad_request("invalid patch format of retainKeys");
  std::set<std::string_view> names;
  for (const json::Value& key : keys->as_array()) {
    if (key.is_string()) names.insert(key.as_string());
  }
  const auto retained = [&](const std::string& key) { return names.count(key) != 0; };
  for (const json::Member& member : patch.as_object()) {
    if (member.second.is_null() || starts_with(member.first, "$")) continue;
    if (!retained(member.first)) return bad_request("invalid patch format of retainKeys");
  }
  original.as_object().erase_if([&](const json::Member& member) { return !retained(member.first); });
  return {};
}

// `directive` is the member's full name, and `values` is its value.
ApiResult<void> delete_primitives(json::Value& original, std::string_view directive,
                                  const json::Value& values) {
  if (!values.is_array()) return bad_request("invalid patch format of primitive list");
  json::Value* list = original.find(directive.substr(kDeletePrefix.size()));
  if (list == nullptr || !list->is_array()) return {};
  erase_all(list->as_array(), values.as_array(), {});
  return {};
}

ApiResult<void> merge_member(json::Value& original, const json::Member& change, const schema::Type* type,
                             Repetitions& repetitions) {
  json::Value* before = original.find(change.first);
  const Meta meta = meta_of(type, change.first);
  if (before != nullptr && before->is_object() && change.second.is_object() && !meta.replace) {
    return merge_object(*before, change.second, meta.type, repetitions);
  }
  if (before != nullptr && before->is_array() && change.second.is_array() && meta.merge) {
    return merge_list(*before, change.second, meta, nullptr, repetitions);
  }
  json::Value fresh = change.second;
  if (clean(fresh))
    original.set(change.first, std::move(fresh));
  else
    original.erase(change.first);
  return {};
}

ApiResult<void> merge_object(json::Value& original, const json::Value& patch, const schema::Type* type,
                             Repetitions& repetitions) {
  if (const json::Value* directive = patch.find(kPatch)) {
    if (*directive == json::Value("replace")) {
      original = patch;
      original.erase(kPatch);
      clean(original);
      return {};
    }
    if (*directive == json::Value("delete")) {
      original = json::Value::object();
      return {};
    }
    if (!(*directive == json::Value("merge"))) {
      return unprocessable("unknown patch type: " + json::write_start(*directive, kShownBytes) +
                           " in map: " + json::write_start(patch, kShownBytes));
    }
  }
  COX_RETURN_IF_ERROR(apply_retain_keys(original, patch));
  std::set<std::string> done;
  for (const json::Member& member : patch.as_object()) {
    if (!starts_with(member.first, kOrderPrefix)) continue;
    // Deletions come first, so that only the remaining elements are ordered.
    const std::string deletion = std::string(kDeletePrefix) + member.first.substr(kOrderPrefix.size());
    if (const json::Value* gone = patch.find(deletion)) {
      COX_RETURN_IF_ERROR(delete_primitives(original, deletion, *gone));
    }
    COX_RETURN_IF_ERROR(apply_order(original, patch, member, type, done, repetitions));
  }
  for (const json::Member& member : patch.as_object()) {
    if (member.first == kPatch || member.first == kRetainKeys || starts_with(member.first, kOrderPrefix))
      continue;
    if (starts_with(member.first, kDeletePrefix)) {
      COX_RETURN_IF_ERROR(delete_primitives(original, member.first, member.second));
    } else if (member.second.is_null()) {
      original.erase(member.first);
    } else if (done.count(member.first) == 0) {
      COX_RETURN_IF_ERROR(merge_member(original, member, type, repetitions));
    }
  }
  return {};
}

// Whether the value is a number such as 2.0 or 1e3, which an integer can hold.
bool is_whole_double(const json::Value& value) {
  if (value.type() != json::Type::kDouble) return false;
  const double number = value.as_double();
  return std::trunc(number) == number && std::abs(number) < 0x1p63;
}

bool has_whole_double(const json::Value& value) {
  if (value.is_array()) return std::ranges::any_of(value.as_array(), has_whole_double);
  if (!value.is_object()) return is_whole_double(value);
  for (const json::Member& member : value.as_object()) {
    if (has_whole_double(member.second)) return true;
  }
  return false;
}

}  // namespace

void make_integers(json::Value& value) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) make_integers(item);
  } else if (value.is_object()) {
    for (auto& member : value.as_object()) make_integers(member.second);
  } else if (is_whole_double(value)) {
    value = static_cast<std::int64_t>(value.as_double());
  }
}

ApiResult<json::Value> apply_strategic_merge_patch(const json::Value& patch, json::Value document,
                                                   const schema::Type* type) {
  if (!patch.is_object()) return bad_request("a strategic merge patch must be a JSON object");
  if (!document.is_object()) document = json::Value::object();
  // Kubernetes accepts 2.0 for an integer in this kind of patch. Few patches have one, so few are copied.
  json::Value converted;
  if (has_whole_double(patch)) {
    converted = patch;
    make_integers(converted);
  }
  Repetitions repetitions;
  COX_RETURN_IF_ERROR(merge_object(document, converted.is_null() ? patch : converted, type, repetitions));
  return document;
}

}  // namespace coxswain::api
