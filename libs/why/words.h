// What all rules use to read objects, and to write sentences and commands.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/common/json/paths.h"

namespace coxswain::why {

using json::Value;
using Strings = std::vector<std::string>;

// These read the field at a path such as "spec.nodeName". A missing field, or one of another type, is empty.
using json::at;
const std::string& text(const Value& object, std::string_view path);
std::int64_t number(const Value& object, std::string_view path, std::int64_t fallback = 0);
std::int64_t time_at(const Value& object, std::string_view path);
const json::Array& items(const Value& object, std::string_view path);
const json::Object& members(const Value& object, std::string_view path);
const std::string& name_of(const Value& object);
const std::string& ns_of(const Value& object);
// Returns the first element whose field `key` has this value, or a null value.
const Value& element(const json::Array& list, std::string_view key, std::string_view value);
const Value& condition(const Value& object, std::string_view type);
bool is_true(const Value& object, std::string_view condition_type);
bool is_false(const Value& object, std::string_view condition_type);
std::string condition_text(const Value& condition);  // "Ready is False (REASON): MESSAGE"
Strings keys_of(const json::Object& map);

bool has(std::string_view text, std::string_view part);
// Returns what follows `before` in the text, up to `after` or to the end; "" if the text lacks `before`.
std::string between(std::string_view text, std::string_view before, std::string_view after);
std::string counted(std::int64_t count, std::string_view noun);  // "1 pod", "2 pods"
std::string plain(const Value& value);                           // a string or a number, without quotes
std::string listed(const Strings& names);                        // "a, b, c, d, e and 7 more"
std::string labels_text(const json::Object& labels);             // "a=b,c=d"
// Whether one word may be a mistyped form of the other.
bool is_similar(std::string_view a, std::string_view b);
std::string similar_among(std::string_view word, const Strings& candidates);  // "" if there is none

std::string target_of(const Value& object);  // "deployment/web", "certificate.cert-manager.io/web"
std::string title_of(const Value& object);   // "Deployment web"

// Returns a command line of coxctl, with each word quoted for the shell as needed. It returns "" if a word
// has control characters, because a terminal could not show what is pasted.
std::string command(const Strings& words, const std::string& ns = "");
// `coxctl VERB TYPE/NAME MORE -n NAMESPACE`. The verb may have several words.
std::string command_on(const Value& object, std::string_view verb, const Strings& more = {});
// Returns the `coxctl patch` that changes the field at `path` of the object to `changed`; "" if they are
// equal.
std::string patch_command(const Value& object, std::string_view path, const Value& changed);

}  // namespace coxswain::why
