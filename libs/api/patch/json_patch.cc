#include <algorithm>
#include <optional>

#include "libs/api/patch/patch.h"
#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/paths.h"

namespace coxswain::api {
namespace {

using Path = std::vector<std::string>;

Status does_not_apply(const std::string& why) {
  Status status;
  status.code = 422;
  status.reason = "Invalid";
  status.message = "the server rejected our request due to an error in our request: " + why;
  status.causes.push_back({"UnexpectedServerResponse", why, ""});
  return status;
}

// Parses a JSON pointer (RFC 6901). Returns false if it is malformed.
bool parse_pointer(const std::string& text, Path& out) {
  constexpr std::size_t kMostParts = 1000;  // far more than the depth of any document
  if (text.empty()) return true;
  if (text[0] != '/') return false;
  for (const std::string_view raw : PartsOf(std::string_view(text).substr(1), '/')) {
    if (out.size() == kMostParts) return false;
    std::string part;
    for (std::size_t i = 0; i < raw.size(); ++i) {
      if (raw[i] != '~') {
        part += raw[i];
        continue;
      }
      if (++i == raw.size() || (raw[i] != '0' && raw[i] != '1')) return false;
      part += raw[i] == '0' ? '~' : '/';
    }
    out.push_back(std::move(part));
  }
  return true;
}

// Returns the position that `part` names among `count` positions. A negative index counts from the end.
std::optional<std::size_t> position_of(const std::string& part, std::size_t count) {
  const std::optional<std::int64_t> index = parse_int64(part);
  const auto size = static_cast<std::int64_t>(count);
  if (!index || *index < -size || *index >= size) return std::nullopt;
  return static_cast<std::size_t>(*index < 0 ? *index + size : *index);
}

// An existing element; nullptr when `part` is not an index or is out of range.
json::Value* child(json::Value& parent, const std::string& part) {
  if (parent.is_object()) return parent.find(part);
  if (!parent.is_array()) return nullptr;
  const auto index = position_of(part, parent.as_array().size());
  return index ? &parent.as_array()[*index] : nullptr;
}

json::Value* locate(json::Value& root, const Path& path, std::size_t count) {
  json::Value* at = &root;
  for (std::size_t i = 0; i < count && at != nullptr; ++i) at = child(*at, path[i]);
  return at;
}

struct Operation {
  std::string op;
  std::string path_text;
  Path path;
  Path from;
  const json::Value* value = nullptr;  // never null after decode()
};

ApiResult<Operation> decode(const json::Value& source, std::size_t index) {
  const auto malformed = [&](const std::string& why) {
    return bad_request("error decoding patch: operation " + std::to_string(index) + ": " + why);
  };
  if (!source.is_object()) return malformed("must be an object");
  static constexpr std::string_view kKnown[] = {"add", "remove", "replace", "move", "copy", "test"};
  Operation out;
  out.op = source.get_string("op");
  if (std::find(std::begin(kKnown), std::end(kKnown), out.op) == std::end(kKnown)) {
    return malformed("unknown op \"" + out.op + "\"");
  }
  const json::Value* path = source.find("path");
  if (path == nullptr || !path->is_string() || !parse_pointer(path->as_string(), out.path)) {
    return malformed("\"path\" must be a JSON pointer");
  }
  out.path_text = path->as_string();
  out.value = &json::member_or_null(source, "value");
  if (out.op == "move" || out.op == "copy") {
    const json::Value* from = source.find("from");
    if (from == nullptr || !from->is_string() || !parse_pointer(from->as_string(), out.from)) {
      return malformed("\"from\" must be a JSON pointer");
    }
  }
  return out;
}

class Applier {
 public:
  Applier(json::Value& document, std::size_t most_copied_bytes)
      : document_(document), most_copied_bytes_(most_copied_bytes) {}

  ApiResult<void> apply(const Operation& operation) {
    if (operation.op == "test") return test(operation);
    if (operation.op == "remove") return settle(operation, remove(operation.path, nullptr));
    if (operation.op == "add") return insert(operation, *operation.value);
    if (operation.op == "replace") return replace(operation);
    return operation.op == "move" ? move(operation) : copy(operation);
  }

 private:
  ApiResult<void> settle(const Operation& operation, bool applied) const {
    if (work_ > kMaxPatchWork) {
      return request_too_large(
          "the patch moves too many values of long lists; use a merge patch with the whole "
          "list instead");
    }
    if (applied) return {};
    return does_not_apply(operation.op +
                          " operation does not apply: doc is missing path: " + operation.path_text);
  }

  // Charges the list elements that an operation shifts against kMaxPatchWork. Returns false if that limit is
  // exceeded.
  bool shift(const json::Array& items, std::size_t from) {
    work_ += items.size() - from;
    return work_ <= kMaxPatchWork;
  }

  bool add(const Path& path, json::Value value) {
    if (path.empty()) {
      document_ = std::move(value);
      return true;
    }
    json::Value* parent = locate(document_, path, path.size() - 1);
    if (parent == nullptr) return false;
    const std::string& last = path.back();
    if (parent->is_object()) {
      parent->set(last, std::move(value));
      return true;
    }
    if (!parent->is_array()) return false;
    json::Array& items = parent->as_array();
    if (last == "-") {
      items.push_back(std::move(value));
      return true;
    }
    const auto index = position_of(last, items.size() + 1);
    if (!index || !shift(items, *index)) return false;
    items.insert(items.begin() + static_cast<std::ptrdiff_t>(*index), std::move(value));
    return true;
  }

  bool remove(const Path& path, json::Value* removed) {
    if (path.empty()) return false;
    json::Value* parent = locate(document_, path, path.size() - 1);
    json::Value* target = parent == nullptr ? nullptr : child(*parent, path.back());
    if (target == nullptr) return false;
    if (parent->is_array() &&
        !shift(parent->as_array(), static_cast<std::size_t>(target - parent->as_array().data()))) {
      return false;
    }
    if (removed != nullptr) *removed = std::move(*target);
    if (parent->is_object()) {
      parent->erase(path.back());
    } else {
      json::Array& items = parent->as_array();
      items.erase(items.begin() + (target - items.data()));
    }
    return true;
  }

  // Returns the depth of a value. Each visited value counts as work.
  std::size_t depth_of(const json::Value& value) {
    ++work_;
    std::size_t deepest = 0;
    if (value.is_array()) {
      for (const json::Value& item : value.as_array()) deepest = std::max(deepest, depth_of(item));
    } else if (value.is_object()) {
      for (const json::Member& member : value.as_object())
        deepest = std::max(deepest, depth_of(member.second));
    } else {
      return 0;
    }
    return deepest + 1;
  }

  ApiResult<void> insert(const Operation& operation, json::Value value) {
    if (operation.path.size() + depth_of(value) > kMaxPatchedDepth) {
      return does_not_apply("the patched document would be nested too deeply");
    }
    return settle(operation, add(operation.path, std::move(value)));
  }

  // Whether the last part of a path that is not empty names a member of an object that exists.
  bool ends_in_object(const Path& path) {
    const json::Value* parent = locate(document_, path, path.size() - 1);
    return parent != nullptr && parent->is_object();
  }

  ApiResult<void> test(const Operation& operation) {
    const json::Value* target = locate(document_, operation.path, operation.path.size());
    if (target == nullptr && !ends_in_object(operation.path)) return settle(operation, false);
    if (target == nullptr ? operation.value->is_null() : *target == *operation.value) return {};
    return does_not_apply("testing value " + operation.path_text + " failed: test failed");
  }

  ApiResult<void> replace(const Operation& operation) {
    json::Value* target = locate(document_, operation.path, operation.path.size());
    if (target == nullptr) {
      // As in Kubernetes, a member that is missing is added. An element of a list has to be there.
      if (!ends_in_object(operation.path)) return settle(operation, false);
      return insert(operation, *operation.value);
    }
    if (operation.path.size() + depth_of(*operation.value) > kMaxPatchedDepth) {
      return does_not_apply("the patched document would be nested too deeply");
    }
    *target = *operation.value;
    return settle(operation, true);
  }

  ApiResult<void> move(const Operation& operation) {
    if (operation.from == operation.path) {
      return settle(operation, locate(document_, operation.from, operation.from.size()) != nullptr);
    }
    const bool inside = operation.from.size() < operation.path.size() &&
                        std::equal(operation.from.begin(), operation.from.end(), operation.path.begin());
    json::Value moved;
    if (inside || !remove(operation.from, &moved)) return settle(operation, false);
    // Only a value that moves to a deeper level can exceed the depth limit, so other values are not scanned.
    if (operation.path.size() <= operation.from.size())
      return settle(operation, add(operation.path, std::move(moved)));
    return insert(operation, std::move(moved));
  }

  ApiResult<void> copy(const Operation& operation) {
    const json::Value* source = locate(document_, operation.from, operation.from.size());
    if (source == nullptr) return settle(operation, false);
    // Without this limit, repeated copies could grow the document exponentially.
    copied_bytes_ += json::write(*source).size();
    if (copied_bytes_ > most_copied_bytes_)
      return does_not_apply("the patch copies more than " + std::to_string(most_copied_bytes_) + " bytes");
    // A parsed value takes up to 20 times its text, so the values have a limit of their own.
    constexpr std::size_t kMostCopiedValues = 20'000;
    const std::size_t work_before = work_;
    depth_of(*source);
    copied_values_ += work_ - work_before;
    if (copied_values_ > kMostCopiedValues)
      return does_not_apply("the patch copies more than " + std::to_string(kMostCopiedValues) + " values");
    return insert(operation, json::Value(*source));
  }

  json::Value& document_;
  const std::size_t most_copied_bytes_;
  std::size_t copied_bytes_ = 0;
  std::size_t copied_values_ = 0;
  std::size_t work_ = 0;  // see kMaxPatchWork
};

// A small patch of a small object runs on an I/O thread, so it must not be able to copy megabytes.
std::size_t most_copied_bytes(const json::Value& patch, const json::Value& document) {
  const auto is_copy = [](const json::Value& operation) { return operation.get_string("op") == "copy"; };
  if (std::ranges::none_of(patch.as_array(), is_copy)) return 0;
  return std::min(kMaxPatchCopyBytes,
                  (256 << 10) + 2 * (json::write(patch).size() + json::write(document).size()));
}

}  // namespace

ApiResult<json::Value> apply_json_patch(const json::Value& patch, json::Value document) {
  if (!patch.is_array()) return bad_request("error decoding patch: must be an array of operations");
  const json::Array& operations = patch.as_array();
  if (operations.size() > kMaxPatchOperations) {
    return request_too_large("The allowed maximum operations in a JSON patch is " +
                             std::to_string(kMaxPatchOperations) + ", got " +
                             std::to_string(operations.size()));
  }
  Applier applier(document, most_copied_bytes(patch, document));
  for (std::size_t i = 0; i < operations.size(); ++i) {
    COX_ASSIGN_OR_RETURN(const Operation operation, decode(operations[i], i));
    COX_RETURN_IF_ERROR(applier.apply(operation));
  }
  return document;
}

}  // namespace coxswain::api
