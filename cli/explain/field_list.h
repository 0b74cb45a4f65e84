// What the two formats of `explain` share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/openapi.h"

namespace coxswain::cli {

// Returns the schema of the field that `path` names, or that of the kind if `path` is empty.
Result<const json::Value*> find_field(const OpenApi& api, const ServedKind& kind,
                                      const std::vector<std::string>& path);

// Collects the text of a list of fields, and limits its cost. A small document can describe billions of
// fields, because schemas refer to each other.
class FieldList {
 public:
  struct Field {
    std::string name;
    const json::Value* schema;
    bool is_required;
  };
  // Returns the fields sorted by name, or none if a limit is reached. `depth` counts the enclosing schemas.
  std::vector<Field> fields_of(const json::Value& schema, std::size_t depth);
  // Returns false if a limit is reached. The caller must then stop.
  bool add(std::string_view lines);
  // Fails if a limit was reached.
  Result<std::string> text() const;

 private:
  bool spend(std::size_t bytes);

  std::string text_;
  std::size_t spent_ = 0;
};

}  // namespace coxswain::cli
