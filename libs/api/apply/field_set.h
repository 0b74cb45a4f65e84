// Sets of fields. A set is the text of its FieldsV1 form, exactly as it is stored and served:
//
//   {"f:spec":{"f:ports":{".":{},"k:{\"port\":80}":{"f:name":{}}}}}
//
// A key names a field (f:), an element of a list by its keys (k:) or by its value (v:). `{}` marks a member
// of the set, and so does "." in a node that also has children. The text is compact and its keys are sorted
// by their bytes, so equal sets have equal texts. The empty set is the empty text. Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::api::apply {

// The maximum depth of a set. The object that contains the set is five levels deeper.
inline constexpr int kMaxSetDepth = json::kMaxObjectDepth - 5;

// Reads a set, or a node of it. The children of a node are found when they are first asked for, so the parts
// that a write does not touch are only copied. The text must outlive this object. Not thread-safe.
class FieldSet {
 public:
  explicit FieldSet(std::string_view text) : FieldSet({}, text) {}
  FieldSet(std::string_view key, std::string_view text) : key_(key), text_(text) {}

  std::string_view key() const { return key_; }  // the key with its JSON escapes, without quotes
  std::string_view text() const { return text_; }
  bool is_leaf() const { return text_.size() == 2; }
  bool is_member() const { return is_leaf() || text_.starts_with(R"({".")"); }
  const std::vector<FieldSet>& children() const;
  // Returns null if there is no such child. `name` is the key without its first two characters.
  const FieldSet* find(char kind, std::string_view name) const;

 private:
  std::string_view key_;
  std::string_view text_;
  mutable std::unique_ptr<std::vector<FieldSet>> children_;
};

// Writes a set. The children of a node must come in the order of their keys.
class SetWriter {
 public:
  struct Open {
    std::size_t start;     // the offset of the key
    std::size_t children;  // the offset of the first child
    bool member;
  };
  Open open(char kind, std::string_view name, bool member);
  void close(const Open& node);  // a node that is not a member and has no children is left out
  void add(char kind, std::string_view name, std::string_view text = "{}");
  std::string take();

 private:
  std::string text_;  // the output so far, without the closing brace
};

std::string unite(const FieldSet& a, const FieldSet& b);
std::string difference(const FieldSet& a, const FieldSet& b);

// In the next three functions, a leaf of `b` also stands for everything below it. Their running time is
// proportional to the size of `a`.
std::string outside(const FieldSet& a, const FieldSet& b);  // the members of `a` that `b` does not cover
std::string inside(const FieldSet& a, const FieldSet& b);   // the members of `a` that `b` covers
// The members of `b` that cover a member of `a`.
std::string overlap(const FieldSet& a, const FieldSet& b);

// Appends the paths of the set's members, such as `.spec.ports[port=80].name`, up to a total of `most` paths.
// Returns the number of members, including those that were not listed.
std::size_t list_paths(const FieldSet& set, std::size_t most, std::vector<std::string>& paths);
// One step of such a path.
std::string path_step(char kind, std::string_view name);

// The set of a FieldsV1 value that a client sent. Returns nullopt if it is malformed.
std::optional<std::string> set_of_json(const json::Value& fields);

// `text` as it is written between the quotes of a JSON string.
std::string escaped(std::string_view text);
bool needs_escapes(std::string_view text);

}  // namespace coxswain::api::apply
