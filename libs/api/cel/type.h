// The types of CEL. They also say how a JSON document is read, and how large its parts can be.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::api::cel {

enum class Kind : std::uint8_t {
  kNull,
  kBool,
  kInt,
  kUint,
  kDouble,
  kString,
  kBytes,
  kDuration,
  kTimestamp,
  kList,
  kMap,
  kOptional,
  kType,
  kOpaque,  // a type of a function library, such as a URL
  kError,
  // The following kinds exist only as types. At run time an object is a map.
  kObject,
  kDyn,
  kUnknown,    // the items of an empty list: any type fits
  kParameter,  // a type parameter in a function signature
};

inline constexpr std::uint64_t kUnbounded = UINT64_MAX;

struct Type;
using TypePtr = std::shared_ptr<const Type>;

struct Field {
  std::string name;  // the unescaped JSON name
  TypePtr type;
};

struct Type {
  enum class Order : std::uint8_t { kAtomic, kSet, kMap };  // x-kubernetes-list-type

  Kind kind = Kind::kDyn;
  std::string name;           // the name of an object, opaque type or parameter
  TypePtr key;                // a map's key type
  TypePtr element;            // the element type of a list, map or optional
  std::vector<Field> fields;  // an object's fields, sorted by name
  bool open = false;          // any field name is allowed, and has the type dyn
  Order order = Order::kAtomic;
  std::vector<std::string> list_keys;   // the key fields for Order::kMap
  std::uint64_t max_size = kUnbounded;  // the bytes of a text, or the elements of a list or map
  std::uint64_t min_json_bytes = 1;     // the size of the shortest JSON value of this type

  const Field* find(std::string_view field) const;
};

const TypePtr& simple_type(Kind kind);  // `kind` must need no element types or name
TypePtr list_type(TypePtr element, std::uint64_t max_size = kUnbounded);
TypePtr map_type(TypePtr key, TypePtr element, std::uint64_t max_size = kUnbounded);
TypePtr optional_type(TypePtr element);
// Objects have the same type only when they have the same TypePtr, or are open and have the same name.
TypePtr object_type(std::string name, std::vector<Field> fields);
TypePtr with_max_size(const TypePtr& type, std::uint64_t max_size);

// The opaque type that signatures call "url", "quantity" and so on; null when there is none.
const TypePtr& opaque_type(std::string_view short_name);
inline const TypePtr& authorizer_type() { return opaque_type("authorizer"); }
inline const TypePtr& resource_check_type() { return opaque_type("resource_check"); }
const TypePtr& json_patch_type();

std::string to_string(const Type& type);  // "list(string)"

// Unescapes a field name from an expression: "a__dash__b" is "a-b", and "__if__" is "if".
std::string unescape_field(std::string_view escaped);
bool is_reserved_word(std::string_view word);

}  // namespace coxswain::api::cel
