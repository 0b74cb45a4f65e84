#include "libs/why/words.h"

#include <algorithm>
#include <cstring>

#include "libs/common/base/clock.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/typos.h"

namespace coxswain::why {
namespace {

const Value kNothing;

std::string pointer_step(std::string_view key) {
  std::string out = "/";
  for (const char c : key) out += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
  return out;
}

// Appends the operations of a JSON Patch that turn `from` into `to`.
void differences(const Value& from, const Value& to, const std::string& path, Value& patch) {
  const auto add = [&patch](const char* op, const std::string& where, const Value* value) {
    Value& added = patch.push_back(Value::object({{"op", op}, {"path", where}}));
    if (value != nullptr) added.set("value", *value);
  };
  if (from.is_object() && to.is_object()) {
    for (const auto& [key, value] : from.as_object()) {
      if (to.find(key) == nullptr) add("remove", path + pointer_step(key), nullptr);
    }
    for (const auto& [key, value] : to.as_object()) {
      if (const Value* old = from.find(key))
        differences(*old, value, path + pointer_step(key), patch);
      else
        add("add", path + pointer_step(key), &value);
    }
  } else if (from.is_array() && to.is_array() && from.as_array().size() <= to.as_array().size()) {
    for (std::size_t i = 0; i < to.as_array().size(); ++i) {
      if (i < from.as_array().size())
        differences(from.as_array()[i], to.as_array()[i], path + "/" + std::to_string(i), patch);
      else
        add("add", path + "/-", &to.as_array()[i]);
    }
  } else if (!(from == to)) {
    add("replace", path, &to);
  }
}

}  // namespace

const std::string& text(const Value& object, std::string_view path) {
  static const std::string none;
  const Value& value = at(object, path);
  return value.is_string() ? value.as_string() : none;
}

std::int64_t number(const Value& object, std::string_view path, std::int64_t fallback) {
  const Value& value = at(object, path);
  return value.type() == json::Type::kInt ? value.as_int() : fallback;
}

std::int64_t time_at(const Value& object, std::string_view path) {
  std::int64_t unix_ms = 0;
  return parse_rfc3339(text(object, path), &unix_ms) ? unix_ms : 0;
}

const json::Array& items(const Value& object, std::string_view path) {
  static const json::Array none;
  const Value& value = at(object, path);
  return value.is_array() ? value.as_array() : none;
}

const json::Object& members(const Value& object, std::string_view path) {
  static const json::Object none;
  const Value& value = at(object, path);
  return value.is_object() ? value.as_object() : none;
}

const std::string& name_of(const Value& object) { return text(object, "metadata.name"); }
const std::string& ns_of(const Value& object) { return text(object, "metadata.namespace"); }

const Value& element(const json::Array& list, std::string_view key, std::string_view value) {
  for (const Value& one : list) {
    if (text(one, key) == value) return one;
  }
  return kNothing;
}

const Value& condition(const Value& object, std::string_view type) {
  return element(items(object, "status.conditions"), "type", type);
}
bool is_true(const Value& object, std::string_view type) {
  return text(condition(object, type), "status") == "True";
}
bool is_false(const Value& object, std::string_view type) {
  return text(condition(object, type), "status") == "False";
}

std::string condition_text(const Value& one) {
  if (one.is_null()) return "";
  const std::string &reason = text(one, "reason"), &message = text(one, "message");
  return text(one, "type") + " is " + text(one, "status") + (reason.empty() ? "" : " (" + reason + ")") +
         (message.empty() ? "" : ": " + message);
}

Strings keys_of(const json::Object& map) {
  Strings keys;
  for (const json::Member& member : map) keys.push_back(member.first);
  return keys;
}

bool has(std::string_view whole, std::string_view part) {
  return part.empty() ||
         (!whole.empty() && memmem(whole.data(), whole.size(), part.data(), part.size()) != nullptr);
}

std::string between(std::string_view whole, std::string_view before, std::string_view after) {
  const std::size_t start = whole.find(before);
  if (start == std::string_view::npos) return "";
  whole.remove_prefix(start + before.size());
  return std::string(whole.substr(0, whole.find(after)));
}

std::string counted(std::int64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string plain(const Value& value) {
  return value.is_string() ? value.as_string() : json::write_start(value, 200);
}

std::string listed(const Strings& names) {
  constexpr std::size_t kShown = 5;
  if (names.size() <= kShown) return join(names, ", ");
  return join({names.begin(), names.begin() + kShown}, ", ") + " and " +
         std::to_string(names.size() - kShown) + " more";
}

std::string labels_text(const json::Object& labels) {
  Strings pairs;
  for (const auto& [key, value] : labels) pairs.push_back(key + "=" + plain(value));
  return join(pairs, ",");
}

bool is_similar(std::string_view a, std::string_view b) {
  const std::size_t size = std::max(a.size(), b.size());
  return size < 256 && (iequals(a, b) || (size >= 3 && is_within_edits(a, b, size >= 8 ? 2 : 1)));
}

std::string similar_among(std::string_view word, const Strings& candidates) {
  for (const std::string& candidate : candidates) {
    if (candidate != word && is_similar(word, candidate)) return candidate;
  }
  return "";
}

std::string target_of(const Value& object) {
  const std::string& version = text(object, "apiVersion");
  const std::string group = has(version, "/") ? version.substr(0, version.find('/')) : "";
  const bool is_unique =
      !has(group, ".") || group == "networking.k8s.io" || group == "apiregistration.k8s.io";
  return to_lower(text(object, "kind")) + (is_unique ? "" : "." + group) + "/" + name_of(object);
}

std::string title_of(const Value& object) { return text(object, "kind") + " " + name_of(object); }

std::string command(const Strings& words, const std::string& ns) {
  std::string out = "coxctl";
  for (const std::string& word : words) out += " " + shell_word(word);
  if (!ns.empty()) out += " -n " + shell_word(ns);
  const bool is_printable = std::ranges::all_of(out, [](char c) { return c >= ' ' && c <= '~'; });
  return is_printable ? out : "";
}

std::string command_on(const Value& object, std::string_view verb, const Strings& more) {
  Strings words = split(verb, ' ');
  words.push_back(target_of(object));
  words.insert(words.end(), more.begin(), more.end());
  return command(words, ns_of(object));
}

std::string patch_command(const Value& object, std::string_view path, const Value& changed) {
  Value patch;
  differences(at(object, path), changed, "/" + join(split(path, '.'), "/"), patch);
  return patch.is_null() ? "" : command_on(object, "patch", {"--type=json", "-p", json::write(patch)});
}

}  // namespace coxswain::why
