// The schema of one position in a document, as far as merging and ownership depend on it. The rest of this
// library reads schemas only through this header. Pure.
#pragma once

#include <cstdint>
#include <forward_list>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/apply/kind_schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api::apply {

enum class Form : std::uint8_t {
  kAtomic,     // owned and replaced as a whole
  kObject,     // a struct or a map: each member is a part
  kKeyedList,  // each element is a part, named by the values of its keys
  kSet,        // each element is a part, named by its value
};

class Shape {
 public:
  explicit Shape(const KindSchema& root) : type_(root.type), custom_(root.custom), node_(root.node) {}

  int depth() const { return depth_; }
  Takes takes() const;
  // A value of the wrong type is atomic.
  Form form(const json::Value& value) const;

  Shape member(std::string_view name) const;
  Shape element() const;
  bool is_declared() const { return declared_; }  // a field of a struct, not an entry of a map
  bool is_refused() const { return refused_; }    // a member that its struct may not have

  // In Kubernetes, built-in kinds are Go structs, which cannot distinguish some absent fields from empty
  // ones. Returns the value as such a struct holds it, or null if it is absent or equivalent to absent.
  const json::Value* as_in_go(const json::Value* value) const;
  // Adds the members that the Go struct always has, even when `value` omits them.
  void add_implied(const json::Value& value, std::vector<std::string_view>& names) const;

  // The keys of a keyed list, in the order of the schema.
  std::vector<std::string_view> keys() const;
  // The JSON text of a key's default, used when an element omits the key. Empty if there is no default.
  std::string_view default_of_key() const;

 private:
  Shape() = default;
  Shape inner() const;
  bool is_list() const;
  bool is_map() const;
  Form custom_form(const json::Value& value) const;
  Shape custom_member(std::string_view name) const;

  // For a part without a schema, the next four pointers are null.
  const schema::Field* field_ = nullptr;  // the field in the schema table
  const schema::Type* type_ = nullptr;    // the struct type at this position; null if not a struct
  const CustomSchemas* custom_ = nullptr;
  const void* node_ = nullptr;  // the node in a custom schema
  std::uint8_t level_ = 0;      // the nesting depth within the field's lists and maps
  std::uint8_t depth_ = 0;
  bool declared_ = false;
  bool refused_ = false;
  bool keeps_unknown_ = false;  // an ancestor node keeps unknown fields
};

// The children (members or elements) of a value, named as in a field set (field_set.h).
class Parts {
 public:
  struct Part {
    std::string_view name;
    const json::Value* value;          // never null; a JSON null for an implied member
    const std::string* key = nullptr;  // the key of a member, if `name` differs from it
  };

  // In the order of the value. Null and atomic values have no parts.
  Parts(const Shape& shape, const json::Value* value);
  Parts(const Parts&) = delete;  // names refer to names_
  Parts& operator=(const Parts&) = delete;

  void add_implied(const json::Value& value);
  // Sorts by name. Elements with the same name keep their order.
  void sort();

  char kind() const { return kind_; }
  std::size_t size() const { return parts_.size(); }
  const Part& operator[](std::size_t i) const { return parts_[i]; }
  Shape shape_of(const Part& part) const;
  // Returns the index of the next part with a different name. Call sort() first.
  std::size_t next_name(std::size_t i) const;

 private:
  std::string_view keep(std::string_view name);

  const Shape shape_;
  char kind_ = 'f';
  std::vector<Part> parts_;
  std::forward_list<std::string> names_;  // blocks of the names that do not appear verbatim in the value
};

}  // namespace coxswain::api::apply
