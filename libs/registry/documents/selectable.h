// The parts of a stored object that selectors compare: labels and a few fields. Most objects have a
// Selectable in memory, so it is small: it takes four bytes for each label, whose text stays in the object,
// and a copy of the fields. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/compact_text.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// The metadata of a stored object, as it is written there. The text after it is not scanned.
std::string_view metadata_text(std::string_view text);

// The uid of a stored object, without parsing the object.
std::string_view uid_text(std::string_view text);

// Calls `visit` with the positions of the key and the value of each label, until it returns false.
template <typename Visit>
void visit_labels(std::string_view text, Visit visit) {
  const std::size_t labels = json::find_member(text, json::find_member(text, 0, "metadata"), "labels");
  json::visit_members(text, labels, [&](std::size_t key, std::size_t value) {
    return text[value] != '"' || visit(key, value);
  });
}

// A stored object with all of its lists emptied. They are most of a pod, and have no selectable fields.
std::string without_list_items(std::string_view text);

class Selectable {
 public:
  Selectable() = default;  // no labels and no fields
  // `text` is the output of encode(), with or without the resourceVersion.
  Selectable(std::string_view text, const FieldValues& fields);

  // `text`: the stored bytes.
  std::optional<std::string_view> label(std::string_view text, std::string_view key) const;
  struct Label {
    std::string_view key;
    std::string_view value;
  };
  Label label_at(std::string_view text, std::size_t index) const;  // labels are sorted by key
  std::size_t labels() const { return labels_.size(); }
  // Returns "" if the object does not have the field.
  std::string_view field(std::string_view name) const;
  std::vector<Label> fields() const;  // the fields that are not empty
  std::size_t bytes() const { return labels_.capacity() * sizeof(labels_[0]) + fields_.capacity(); }

 private:
  // The offsets of the label keys, sorted by key. They count from the end of the text, because the
  // resourceVersion is inserted before the labels.
  std::vector<std::uint32_t> labels_;
  std::string fields_;  // each field as: name length, value length, name, value
};

}  // namespace coxswain::registry
