#include "libs/common/json/series_projection.h"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "libs/common/json/compact_text.h"

namespace coxswain::json {
namespace {

std::size_t same_start(std::string_view a, std::string_view b) {
  constexpr std::size_t kWord = 8;
  const std::size_t size = std::min(a.size(), b.size());
  std::size_t at = 0;
  const auto differ = [&](std::size_t word) {
    std::uint64_t x = 0, y = 0;
    std::memcpy(&x, a.data() + at + word * kWord, kWord);
    std::memcpy(&y, b.data() + at + word * kWord, kWord);
    return x ^ y;
  };
  while (at + 4 * kWord <= size && (differ(0) | differ(1) | differ(2) | differ(3)) == 0) at += 4 * kWord;
  while (at + kWord <= size && differ(0) == 0) at += kWord;
  while (at < size && a[at] == b[at]) ++at;
  return at;
}

}  // namespace

SeriesProjection::SeriesProjection(std::vector<std::string_view> paths,
                                   const std::vector<std::string_view>& taken_paths)
    : taken_(taken_paths.size()), taken_of_model_(taken_paths.size()) {
  paths.insert(paths.begin(), taken_paths.begin(), taken_paths.end());
  for (std::size_t i = 0; i < paths.size(); ++i) {
    Field* field = &root_;
    for (std::string_view path = paths[i]; !path.empty();) {
      const std::string name(path.substr(0, path.find('.')));
      path.remove_prefix(std::min(name.size() + 1, path.size()));
      const auto known = std::ranges::find(field->fields, name, &Field::name);
      field = known != field->fields.end() ? &*known : &field->fields.emplace_back(Field{name});
      names_.push_back(name);
    }
    field->is_whole = true;
    if (i < taken_paths.size()) field->taken = i;
  }
  std::ranges::sort(names_);
}

std::string_view SeriesProjection::copy(std::string_view object) {
  if (follow_model(object)) return out_;
  ++scans_;
  model_ = object;
  projected_model_.clear();
  pieces_.clear();
  texts_.clear();
  std::ranges::fill(taken_of_model_, std::string_view());
  scan(root_, 0, true);
  taken_ = taken_of_model_;
  return projected_model_;
}

bool SeriesProjection::is_chosen_name(std::string_view name) const {
  return std::binary_search(names_.begin(), names_.end(), name);
}

// Returns false if the object differs from the model outside of strings, or in a name that may be chosen.
bool SeriesProjection::follow_model(std::string_view object) {
  const std::string_view model = model_;
  std::size_t in_model = 0, in_object = 0, next_text = 0, piece = 0, copied = 0;
  out_.clear();
  taken_ = taken_of_model_;
  while (in_model <= model.size() && in_object <= object.size()) {
    const std::size_t same = same_start(model.substr(in_model), object.substr(in_object));
    in_model += same;
    in_object += same;
    if (in_model == model.size() && in_object == object.size()) {
      out_.append(projected_model_, copied);
      return true;
    }
    while (texts_.empty() || texts_.back().to < in_model) {
      const std::size_t quote = model.find('"', texts_.empty() ? 0 : texts_.back().to + 1);
      if (quote == std::string_view::npos) return false;
      texts_.push_back({quote + 1, behind_string(model, quote) - 1});
    }
    while (texts_[next_text].to < in_model) ++next_text;
    const auto [from, to] = texts_[next_text];
    if (from > in_model || to >= model.size()) return false;
    in_object -= in_model - from;
    const std::string_view changed = string_at(object, in_object - 1);
    if (model.substr(to + 1).starts_with(':') &&
        (is_chosen_name(changed) || is_chosen_name(model.substr(from, to - from))))
      return false;
    for (std::size_t i = 0; i < taken_.size(); ++i) {
      if (taken_of_model_[i].data() == model.data() + from) taken_[i] = changed;
    }
    while (piece < pieces_.size() && pieces_[piece].to <= to) ++piece;
    if (piece < pieces_.size() && pieces_[piece].from < from) {
      const std::size_t at = pieces_[piece].copied_at + (from - pieces_[piece].from);
      out_.append(projected_model_, copied, at - copied).append(changed);
      copied = at + (to - from);
    }
    in_model = to + 1;
    in_object += changed.size() + 1;
  }
  return false;
}

std::size_t SeriesProjection::keep(std::size_t from, std::size_t to) {
  if (from >= std::min(to, model_.size())) return to;
  pieces_.push_back({from, std::min(to, model_.size()), projected_model_.size()});
  projected_model_.append(model_, from, to - from);
  return to;
}

// Projects the value at `at` of the model, and returns the position after it.
std::size_t SeriesProjection::scan(const Field& field, std::size_t at, bool is_element) {
  const auto is_at = [&](char wanted) { return at < model_.size() && model_[at] == wanted; };
  if (!field.is_whole && !is_element && is_at('[')) {
    do {
      projected_model_ += model_[at];
      at = scan(field, at + 1, true);
    } while (is_at(','));
    projected_model_ += ']';
    return at + 1;
  }
  if (field.taken < taken_.size() && is_at('"')) {
    taken_of_model_[field.taken] = string_at(model_, at);
    projected_model_ += R"("")";
    return behind_string(model_, at);
  }
  if (field.is_whole || !is_at('{')) return keep(at, behind_value(model_, at));
  projected_model_ += model_[at++];
  for (const std::size_t empty_size = projected_model_.size(); is_at('"'); at += is_at(',')) {
    const std::string_view name = string_at(model_, at);
    const std::size_t value = at + name.size() + 3;  // after two quotes and the colon
    const auto chosen = std::ranges::find(field.fields, name, &Field::name);
    if (chosen != field.fields.end() && projected_model_.size() != empty_size) projected_model_ += ',';
    at = chosen == field.fields.end() ? behind_value(model_, value) : scan(*chosen, keep(at, value), false);
  }
  projected_model_ += '}';
  return at + 1;
}

}  // namespace coxswain::json
