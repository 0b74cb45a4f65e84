// JSON documents as values. This header does not include RapidJSON.
//
//   Value pod = Value::object();
//   pod.set("kind", "Pod");
//   const Value* name = pod.find_path({"metadata", "name"});   // nullptr when absent
//
// Objects keep insertion order. Integers stay integers (int64; uint64 above that), as
// Kubernetes clients expect. A Value is a plain value: copy is deep, const access is thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::json {

class Value;
struct Member;
using Array = std::vector<Value>;

// Members in insertion order, with unique keys. Most objects are small and are searched from front to back;
// an object with more than kSmall members gets a hash index at its first search, so that the cost of a
// search never depends on how many members a client sent.
class Object {
 public:
  static constexpr std::size_t kSmall = 64;

  Object();
  Object(const Object& other);
  Object(Object&& other) noexcept;
  Object& operator=(const Object& other);
  Object& operator=(Object&& other) noexcept;
  ~Object();

  Value* find(std::string_view key);
  const Value* find(std::string_view key) const;
  Value& set(std::string_view key, Value value);  // replaces or appends
  Value& operator[](std::string_view key);        // appends null when absent
  // In an object with more than kSmall members the last member moves to the position of the erased one.
  bool erase(std::string_view key);
  // Erases all members for which `condition(member)` holds; the others keep their order.
  template <typename Condition>
  void erase_if(const Condition& condition);
  // Appends without looking for the key; for callers that know it is new (parsers).
  Value& append(std::string key, Value value);
  void reserve(std::size_t members);
  std::size_t size() const;
  bool empty() const;
  // Values may be changed through these iterators, but keys may not (but a key may be moved out of an object
  // that is discarded).
  std::vector<Member>::iterator begin();
  std::vector<Member>::iterator end();
  std::vector<Member>::const_iterator begin() const;
  std::vector<Member>::const_iterator end() const;

 private:
  struct Index;
  Value* search(std::string_view key);
  void drop_index();
  static Index* index_in(std::uintptr_t lookup);  // null if there is none
  Index* index() const;                           // builds the index on first use

  std::vector<Member> members_;
  // Either a tagged pointer or a Bloom filter. An odd value is the address of the index plus one. An even
  // value includes the key_bit() of every member, so most searches for a missing key read no member. It is
  // atomic because concurrent const searches may build the index.
  mutable std::atomic<std::uintptr_t> lookup_{0};
};

enum class Type { kNull, kBool, kInt, kUint, kDouble, kString, kArray, kObject };
const char* to_string(Type type);  // "null", "boolean", "integer", "number", "string", "array", "object"

// Not a std::variant, and copied, moved and destroyed by functions in json.cc: most source files use values,
// and a variant takes the compiler several times as long.
class Value {
 public:
  Value() {}
  Value(std::nullptr_t) {}
  Value(bool b) : type_(Type::kBool), int_(b) {}
  Value(int n) : type_(Type::kInt), int_(n) {}
  Value(long n) : type_(Type::kInt), int_(n) {}
  Value(long long n) : type_(Type::kInt), int_(n) {}
  Value(unsigned n) : type_(Type::kInt), int_(n) {}
  Value(unsigned long n);  // an int64 when it fits
  Value(double d) : type_(Type::kDouble), double_(d) {}
  Value(const char* s);
  Value(std::string_view s);
  Value(std::string s);
  Value(Array a);
  Value(Object o);
  Value(const Value& other);
  Value(Value&& other) noexcept;
  Value& operator=(const Value& other);
  Value& operator=(Value&& other) noexcept;
  ~Value() {
    if (type_ >= Type::kString) destroy();
  }
  static Value array(std::initializer_list<Value> items = {});
  static Value object();
  static Value object(std::initializer_list<std::pair<std::string_view, Value>> members);

  Type type() const { return type_; }
  bool is_null() const { return type() == Type::kNull; }
  bool is_bool() const { return type() == Type::kBool; }
  bool is_integer() const { return type() == Type::kInt || type() == Type::kUint; }
  bool is_number() const { return is_integer() || type() == Type::kDouble; }
  bool is_string() const { return type() == Type::kString; }
  bool is_array() const { return type() == Type::kArray; }
  bool is_object() const { return type() == Type::kObject; }

  // The as_* accessors require the right type (checked).
  bool as_bool() const;
  std::int64_t as_int() const;    // kInt only
  std::uint64_t as_uint() const;  // kUint only: above INT64_MAX
  double as_double() const;       // any number
  const std::string& as_string() const;
  std::string& as_string();
  const Array& as_array() const;
  Array& as_array();
  const Object& as_object() const;
  Object& as_object();

  // Object helpers; on anything but an object, look-ups find nothing. set() and operator[] turn
  // null into an object and require an object otherwise.
  const Value* find(std::string_view key) const;
  Value* find(std::string_view key);
  const Value* find_path(std::initializer_list<std::string_view> path) const;
  Value* find_path(std::initializer_list<std::string_view> path);
  Value& set(std::string_view key, Value value);
  Value& operator[](std::string_view key);
  bool erase(std::string_view key);
  // Tolerant reads: the fallback when absent or of another type.
  std::string get_string(std::string_view key, std::string_view fallback = {}) const;
  std::int64_t get_int(std::string_view key, std::int64_t fallback = 0) const;
  bool get_bool(std::string_view key, bool fallback = false) const;
  std::string get_string_path(std::initializer_list<std::string_view> path) const;

  // Array helper: turns null into an array.
  Value& push_back(Value value);

  // Deep equality; object member order does not matter; 1 and 1.0 are equal.
  friend bool operator==(const Value& a, const Value& b);

 private:
  void destroy() noexcept;           // frees a string, an array or an object
  void take(Value& other) noexcept;  // moves `other` into this value, which must own nothing

  Type type_ = Type::kNull;
  union {
    std::int64_t int_ = 0;  // also the bits of kBool and kUint
    double double_;
    std::string string_;
    Array array_;
    Object object_;
  };
};

struct Member {
  std::string first;
  Value second;
};

template <typename Condition>
void Object::erase_if(const Condition& condition) {
  const auto kept = std::remove_if(members_.begin(), members_.end(), condition);
  if (kept == members_.end()) return;
  members_.erase(kept, members_.end());
  drop_index();
}
inline void Object::reserve(std::size_t members) { members_.reserve(members); }
inline std::size_t Object::size() const { return members_.size(); }
inline bool Object::empty() const { return members_.empty(); }
inline std::vector<Member>::iterator Object::begin() { return members_.begin(); }
inline std::vector<Member>::iterator Object::end() { return members_.end(); }
inline std::vector<Member>::const_iterator Object::begin() const { return members_.begin(); }
inline std::vector<Member>::const_iterator Object::end() const { return members_.end(); }

// The maximum depth of an API object in any input format. The object must still be readable when it is nested
// in a list, a watch event or a Table row.
inline constexpr int kMaxObjectDepth = 64;
inline constexpr int kMaxDocumentDepth = kMaxObjectDepth + 16;

inline constexpr std::size_t kMaxDuplicateKeys = 100;

struct ParseOptions {
  int max_depth = kMaxDocumentDepth;
  std::size_t max_values = 2'000'000;  // bound on the number of nodes; see max_values_of()
  // If not null, collects the paths of up to kMaxDuplicateKeys duplicate keys, such as `spec.replicas`. Long
  // paths are truncated. The last value of a key wins.
  std::vector<std::string>* duplicate_keys = nullptr;
};

// Strict RFC 8259, UTF-8 checked. The error's message has the byte offset. Iterative: depth bounded.
Result<Value> parse(std::string_view text, const ParseOptions& options = {});

// The limit on values in a client's text of this size: two per five bytes, plus an allowance for small
// documents. A value takes 40 bytes, so a text of small numbers or empty lists could otherwise take 20 times
// its size in memory. The limit lowers that to 16 times.
constexpr std::size_t max_values_of(std::size_t bytes) { return 16'384 + bytes / 5 * 2; }

// Builds a path such as "spec.containers[3].name". Long paths are cut, so that the messages about a document
// never get larger than the document.
class PathText {
 public:
  static constexpr std::size_t kMaxBytes = 256;
  void name(std::string_view name);  // ".name"; without the dot at the start
  void index(std::size_t position);  // "[3]"
  void key(std::string_view key);    // "[key]"
  std::string take() { return std::move(text_); }

 private:
  void add(std::string_view part);
  std::string text_;
};

// The levels of arrays and objects: 0 for text, 1 for `[]` and `{"a":1}`.
int depth(const Value& value);

// RFC 3629: no overlong forms, no surrogates, nothing above U+10FFFF.
bool is_utf8(std::string_view text);

std::string write(const Value& value);                // compact
void write_to(const Value& value, std::string& out);  // appends
// Compact text for messages, cut soon after `max_bytes`. The cost depends only on `max_bytes`.
std::string write_start(const Value& value, std::size_t max_bytes);
std::string write_pretty(const Value& value);                // indents by two spaces
void write_string(std::string_view text, std::string& out);  // one quoted, escaped string

}  // namespace coxswain::json
