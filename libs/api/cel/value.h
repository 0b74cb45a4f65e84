// Values at run time. A value owns nothing: it points into a JSON document, a program, or the Machine that
// created it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <memory_resource>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "libs/api/cel/type.h"
#include "libs/common/json/json.h"

namespace coxswain {
class Regex;
}

namespace coxswain::api::cel {

struct OpaqueBase {
  std::string_view identity;  // values of one type are equal if their identities are equal
};

struct Value {
  Kind kind = Kind::kNull;
  bool in_document = false;  // a list or map is `document`, not `items`
  std::uint8_t depth = 0;    // the nesting depth of `items`
  std::uint32_t size = 0;    // bytes of a text, items of a list, entries of a map, nanoseconds of a timestamp
  union {
    std::int64_t integer = 0;  // also a bool, the nanoseconds of a duration, and the seconds of a timestamp
    std::uint64_t natural;
    double number;
    const char* chars;  // the text of a string, bytes, error or type name
    // A map alternates keys and values, sorted by key. An optional has one item, or a null pointer.
    const Value* items;
    const json::Value* document;
    const OpaqueBase* opaque;
  };
  const Type* type = nullptr;  // set for objects, opaque values and documents with a schema

  bool is_error() const { return kind == Kind::kError; }
  bool is_true() const { return kind == Kind::kBool && integer != 0; }
  bool is_object() const { return type != nullptr && type->kind == Kind::kObject; }
  std::string_view text() const { return {chars, size}; }
  template <typename T>
  const T& as() const {
    return *static_cast<const T*>(opaque);
  }
};

Value integer_value(std::int64_t integer, Kind kind = Kind::kInt);
inline Value bool_value(bool is_true) { return integer_value(is_true ? 1 : 0, Kind::kBool); }
inline Value uint_value(std::uint64_t natural) {
  return integer_value(static_cast<std::int64_t>(natural), Kind::kUint);
}
Value double_value(double number);
Value text_view(std::string_view text, Kind kind = Kind::kString);  // does not copy
inline Value fixed_error(const char* message) { return text_view(message, Kind::kError); }
inline Value no_overload() { return fixed_error("no such overload"); }
Value none();

// Memory that is freed all at once.
class Arena {
 public:
  template <typename T>
  std::span<T> copy(std::span<const T> items) {
    static_assert(std::is_trivially_destructible_v<T>);
    if (items.empty()) return {};
    bytes_ += items.size_bytes();
    T* made = static_cast<T*>(memory_.allocate(items.size_bytes(), alignof(T)));
    std::uninitialized_copy(items.begin(), items.end(), made);
    return {made, items.size()};
  }
  std::string_view copy_text(std::string_view text);
  std::size_t bytes() const { return bytes_; }

 private:
  std::pmr::monotonic_buffer_resource memory_{256};
  std::size_t bytes_ = 0;
};

// The cost of one expression so far. Kubernetes' cost model misses some work: joining two long lists costs
// only 1. So evaluation steps are counted too, and the larger of the two costs is charged.
struct Meter {
  static constexpr std::uint64_t kStepsPerCost = 8;
  static constexpr std::uint64_t kBytesPerStep = 8;

  std::uint64_t limit = 0;
  std::uint64_t cost = 0;
  std::uint64_t steps = 0;
  bool stopped = false;

  std::uint64_t spent() const { return cost > steps / kStepsPerCost ? cost : steps / kStepsPerCost; }
};

using Entry = std::pair<Value, Value>;

// Creates and reads values, and meters the cost. Once a limit is reached, all results are invalid, and the
// evaluator discards them.
class Machine {
 public:
  explicit Machine(Arena& arena) : arena_(arena) {}

  // These return false when the expression must stop.
  bool charge(std::uint64_t cost);
  bool work(std::uint64_t steps);
  bool scan(std::uint64_t bytes) { return work(bytes / Meter::kBytesPerStep); }
  static Value stop() { return fixed_error("operation cancelled: actual cost limit exceeded"); }

  Value text(std::string_view text, Kind kind = Kind::kString);
  Value error(std::string_view message);
  Value list(std::span<const Value> items);
  enum class Repeated : std::uint8_t { kFails, kReplaces };  // what a repeated key does
  Value map(std::vector<Entry> entries, Repeated repeated = Repeated::kFails);
  Value some(const Value& value);
  template <typename T>
  Value opaque(const TypePtr& type, const T& content) {
    if (!reserve(sizeof(T))) return stop();
    Value made{.kind = Kind::kOpaque, .type = type.get()};
    made.opaque = arena_.copy(std::span<const T>(&content, 1)).data();
    return made;
  }
  // A copy that lives as long as the values. Empty when the expression must stop.
  std::string_view keep(std::string_view text) { return reserve(text.size()) ? arena_.copy_text(text) : ""; }

  Value read(const json::Value& document, const Type* type);
  Value item(const Value& list, std::size_t index);
  // Appends all items of the list. Returns the first error.
  std::optional<Value> append_items(const Value& list, std::vector<Value>& to);
  Value key_at(const Value& map, std::size_t index);
  Value value_at(const Value& map, std::size_t index);
  std::optional<Value> find(const Value& map, const Value& key);
  bool equal(const Value& a, const Value& b);
  // Returns a negative number, zero or a positive number, or nullopt if the values cannot be ordered.
  std::optional<int> compare(const Value& a, const Value& b);
  Result<json::Value> to_json(const Value& value);

  Meter meter;
  const Regex* literal_pattern = nullptr;  // the precompiled regex of the current call

 private:
  bool reserve(std::size_t bytes);
  Value container(Kind kind, std::span<const Value> items, std::size_t size);
  Value read_text(const std::string& text, const Type* type);
  bool equal_lists(const Value& a, const Value& b);
  bool equal_maps(const Value& a, const Value& b);
  std::optional<Value> find_member(const Value& map, std::string_view name);
  Result<json::Value> map_to_json(const Value& map);

  Arena& arena_;
};

// A hash index that finds a value without comparing it with all the others.
class ValueIndex {
 public:
  explicit ValueIndex(Machine& machine) : machine_(machine) {}
  std::optional<std::size_t> find(const Value& value);
  // Adds the value unless an equal one is present. In both cases, returns its index in values().
  std::size_t add(const Value& value);
  const std::vector<Value>& values() const { return values_; }

 private:
  std::size_t fingerprint(const Value& value);
  std::size_t& slot_of(const Value& value, std::size_t print);

  Machine& machine_;
  std::vector<Value> values_;
  std::vector<std::size_t> prints_;
  std::vector<std::size_t> slots_ = std::vector<std::size_t>(8);  // an index into values_ plus 1; 0: free
};

std::string_view type_name(const Value& value);
std::string double_text(double number);  // formats like Go's %g
// A string, number, bool, duration or timestamp as string() writes it.
std::optional<std::string> scalar_text(const Value& value);

}  // namespace coxswain::api::cel
