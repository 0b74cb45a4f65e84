#include "libs/common/json/projection.h"

#include <algorithm>

#include "libs/common/json/compact_text.h"

namespace coxswain::json {
namespace {

bool is_at(std::string_view text, std::size_t at, char wanted) {
  return at < text.size() && text[at] == wanted;
}

std::size_t copy_whole(std::string_view text, std::size_t at, std::string& out) {
  const std::size_t end = behind_value(text, at);
  if (at < end) out += text.substr(at, end - at);
  return end;
}

}  // namespace

void Projection::add(std::string_view path) {
  const std::string_view name = path.substr(0, path.find('.'));
  const auto known = std::ranges::find(fields_, name, &Projection::name_);
  Projection& field = known != fields_.end() ? *known : fields_.emplace_back();
  field.name_ = name;
  if (name.size() == path.size())
    field.is_whole_ = true;
  else
    field.add(path.substr(name.size() + 1));
}

std::size_t Projection::copy_value(std::string_view text, std::size_t at, std::string& out) const {
  if (is_whole_) return copy_whole(text, at, out);
  if (!is_at(text, at, '[')) return copy_element(text, at, out);
  do {
    out += text[at];
    at = copy_element(text, at + 1, out);
  } while (is_at(text, at, ','));
  out += ']';
  return at + 1;
}

// A list within a list is copied whole. So the recursion depth depends on the chosen paths, not on the input.
std::size_t Projection::copy_element(std::string_view text, std::size_t at, std::string& out) const {
  if (!is_at(text, at, '{')) return copy_whole(text, at, out);
  out += text[at++];
  const std::size_t empty_size = out.size();
  while (is_at(text, at, '"')) {
    const std::string_view name = string_at(text, at);
    const std::size_t value = at + name.size() + 3;  // after two quotes and the colon
    const auto field = std::ranges::find(fields_, name, &Projection::name_);
    if (field == fields_.end()) {
      at = behind_value(text, value);
    } else {
      if (out.size() != empty_size) out += ',';
      out += text.substr(at, value - at);
      at = field->copy_value(text, value, out);
    }
    if (is_at(text, at, ',')) ++at;
  }
  out += '}';
  return at + 1;
}

}  // namespace coxswain::json
