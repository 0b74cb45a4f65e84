// Copies chosen fields out of compact JSON text (compact_text.h). Skipping the other fields is much faster
// than parsing them. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::json {

class Projection {
 public:
  // Chooses a field with everything in it. A path applies to all elements of a list, as in
  // "spec.containers.name". Names that JSON writes with a backslash cannot be chosen.
  void add(std::string_view path);

  // Appends `object` without the fields that were not chosen. Lists keep their length.
  void copy(std::string_view object, std::string& out) const { copy_element(object, 0, out); }

 private:
  // These copy the value at `at`, and return the position after it.
  std::size_t copy_value(std::string_view text, std::size_t at, std::string& out) const;
  std::size_t copy_element(std::string_view text, std::size_t at, std::string& out) const;

  std::string name_;
  bool is_whole_ = false;
  std::vector<Projection> fields_;
};

}  // namespace coxswain::json
