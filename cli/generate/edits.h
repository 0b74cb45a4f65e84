// What `coxctl set` changes in an object. Pure.
#pragma once

#include "cli/generate/parts.h"

namespace coxswain::cli::generate {

// The containers, and then the init containers, whose names match `pattern`, in which * stands for any text.
Result<std::vector<Value*>> containers_matching(Value& object, const std::string& pattern);

// `images` maps names of containers, or "*", to images.
Result<void> set_images(Value& object, const Value& images);
// `amounts` is {limits: ..., requests: ...}. Other resources stay.
Result<void> set_amounts(Value& object, const std::string& pattern, const Value& amounts);
Result<void> set_account(Value& object, const std::string& name);
Result<void> set_selector(Value& object, const std::string& selector);
Result<void> add_subjects(Value& object, Subjects subjects, const std::string& default_ns);

struct EnvChange {
  json::Array variables;
  Words removed;
  bool overwrite = true;

  Result<void> add(const std::string& word);  // NAME=VALUE or NAME-
  Result<void> add_lines(const std::string& text);
  // Adds references to the `keys`, or to all keys, of a ConfigMap or a Secret. Returns warnings.
  Result<Words> add_keys_of(const Value& source, const Words& keys);
  Result<void> apply_to(Value& container) const;
};

// Describes the valueFrom of a variable: "secret db, key password".
std::string reference_text(const Value& from);
// The value of a fieldRef or a resourceFieldRef, if the object determines it.
Result<std::string> value_of_field(const Value& from, const Value& object, const Value& container);

}  // namespace coxswain::cli::generate
