// YAML documents as JSON values and back, in the dialect that Kubernetes manifests use: YAML 1.1 scalars
// (yes, no, on, off, y and n are booleans, 0o17 and 017 octal, 0x1f hex), merge keys, anchors; timestamps
// stay strings, mapping keys become strings. Pure. Only yaml_parse.cc includes libyaml.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::yaml {

struct ParseOptions {
  int max_depth = 64;
  // The limit on nodes after aliases are expanded. It stops alias bombs.
  std::size_t max_values = 500'000;
  // Collects duplicate keys, as in json::ParseOptions. The last value of a key wins.
  std::vector<std::string>* duplicate_keys = nullptr;
};

// One document; an empty one is null. More than one document is an error. Messages have line:column.
Result<json::Value> parse(std::string_view text, const ParseOptions& options = {});
// All documents of a stream; empty ones are skipped.
Result<std::vector<json::Value>> parse_all(std::string_view text, const ParseOptions& options = {});
// All documents of a file that a user wrote, by the rules of `kubectl apply -f`: a line that begins with
// "---" separates documents, and only a comment may follow on it ("---# Source: a.yaml" is fine); JSON
// objects may follow each other without a separator.
Result<std::vector<json::Value>> parse_manifests(std::string_view text, const ParseOptions& options = {});

// As kubectl writes it: block style, strings quoted when they would read back as something else, and lines
// broken at a space after column `width` (0: never). Keys in the order of the value, or sorted.
std::string write(const json::Value& value, bool sort_keys = false, std::size_t width = 80);

// As `kubectl -o kyaml` writes it: a document with braces and brackets, in which all strings are quoted. Keys
// are sorted by their bytes.
std::string write_kyaml(const json::Value& value);

// Returns the value of an unquoted scalar. Shared by the parser and by the writer's quoting.
json::Value resolve_scalar(std::string_view text);
// Resolves a scalar that has a tag. `tag` is in its long form: "tag:yaml.org,2002:int", "!mine".
Result<json::Value> resolve_tagged(std::string_view tag, std::string_view text);
// Converts a scalar to a field name.
Result<std::string> mapping_key(const json::Value& value);

// Scalars that are strings here, but not to every parser: 2024-01-02, and .inf, which JSON does not have.
bool is_timestamp(std::string_view text);
bool is_infinite_or_nan(std::string_view text);

}  // namespace coxswain::yaml
