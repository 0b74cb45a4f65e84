#include "libs/registry/documents/selectable.h"

#include <algorithm>
#include <cstring>

namespace coxswain::registry {
namespace {

// The text is compact JSON that was checked before it was stored.
using json::behind_string;
using json::behind_value;
using json::find_member;
using json::string_at;  // labels that a selector can name have no escapes
constexpr std::size_t kNowhere = std::string_view::npos;

void append_length(std::string& out, std::size_t length) {
  const auto number = static_cast<std::uint32_t>(length);
  out.append(reinterpret_cast<const char*>(&number), sizeof(number));
}

std::string_view take(std::string_view& from, std::size_t length) {
  const std::string_view taken = from.substr(0, length);
  from.remove_prefix(taken.size());
  return taken;
}

std::uint32_t take_length(std::string_view& from) {
  std::uint32_t length = 0;
  std::memcpy(&length, take(from, sizeof(length)).data(), sizeof(length));
  return length;
}

Selectable::Label take_field(std::string_view& from) {
  const std::size_t name_bytes = take_length(from);
  const std::size_t value_bytes = take_length(from);
  return {take(from, name_bytes), take(from, value_bytes)};
}

}  // namespace

std::string_view uid_text(std::string_view text) {
  const std::size_t uid = find_member(text, find_member(text, 0, "metadata"), "uid");
  return uid < text.size() && text[uid] == '"' ? string_at(text, uid) : std::string_view();
}

std::string_view metadata_text(std::string_view text) {
  const std::size_t at = find_member(text, 0, "metadata");
  return at == kNowhere ? "{}" : text.substr(at, behind_value(text, at) - at);
}

std::string without_list_items(std::string_view text) {
  std::string out;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == '"') {
      at = behind_string(text, at);
    } else if (text[at] == '[') {
      out.append(text.substr(copied, at - copied)).append("[]");
      copied = at = json::behind_container(text, at);
    } else {
      ++at;
    }
  }
  out.append(text.substr(copied));
  return out;
}

Selectable::Selectable(std::string_view text, const FieldValues& fields) {
  visit_labels(text, [&](std::size_t key, std::size_t) {
    labels_.push_back(static_cast<std::uint32_t>(text.size() - key));
    return true;
  });
  labels_.shrink_to_fit();
  std::sort(labels_.begin(), labels_.end(), [text](std::uint32_t a, std::uint32_t b) {
    return string_at(text, text.size() - a) < string_at(text, text.size() - b);
  });
  std::size_t bytes = 0;
  for (const auto& [name, value] : fields) {
    if (!value.empty()) bytes += 2 * sizeof(std::uint32_t) + name.size() + value.size();
  }
  fields_.reserve(bytes);
  for (const auto& [name, value] : fields) {
    if (value.empty()) continue;
    append_length(fields_, name.size());
    append_length(fields_, value.size());
    fields_.append(name).append(value);
  }
}

std::optional<std::string_view> Selectable::label(std::string_view text, std::string_view key) const {
  const auto found = std::lower_bound(labels_.begin(), labels_.end(), key,
                                      [text](std::uint32_t label, std::string_view name) {
                                        return string_at(text, text.size() - label) < name;
                                      });
  if (found == labels_.end()) return std::nullopt;
  const Label label = label_at(text, static_cast<std::size_t>(found - labels_.begin()));
  return label.key == key ? std::optional(label.value) : std::nullopt;
}

Selectable::Label Selectable::label_at(std::string_view text, std::size_t index) const {
  const std::size_t at = text.size() - labels_[index];
  return {string_at(text, at), string_at(text, behind_string(text, at) + 1)};
}

std::string_view Selectable::field(std::string_view name) const {
  for (std::string_view rest = fields_; !rest.empty();) {
    if (const Label next = take_field(rest); next.key == name) return next.value;
  }
  return {};
}

std::vector<Selectable::Label> Selectable::fields() const {
  std::vector<Label> all;
  for (std::string_view rest = fields_; !rest.empty();) all.push_back(take_field(rest));
  return all;
}

}  // namespace coxswain::registry
