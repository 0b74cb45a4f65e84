#include "libs/api/apply/field_set.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/escapes.h"

namespace coxswain::api::apply {
namespace {

constexpr std::string_view kSelf = R"(".":{})";
constexpr std::size_t kMaxPathBytes = 1024;
constexpr std::size_t kManyChildren = 256;

char kind_of(const FieldSet& node) { return node.key().front(); }
std::string_view name_of(const FieldSet& node) { return node.key().substr(2); }
const FieldSet* same_in(const FieldSet& parent, const FieldSet& node) {
  return parent.find(kind_of(node), name_of(node));
}
void copy(const FieldSet& node, SetWriter& out) { out.add(kind_of(node), name_of(node), node.text()); }

void write_union(const FieldSet& a, const FieldSet& b, SetWriter& out) {
  auto right = b.children().begin();
  const auto end = b.children().end();
  for (const FieldSet& left : a.children()) {
    for (; right != end && right->key() < left.key(); ++right) copy(*right, out);
    const FieldSet* same = right != end && right->key() == left.key() ? &*right++ : nullptr;
    if (same == nullptr || same->text() == left.text()) {
      copy(left, out);
      continue;
    }
    const auto node = out.open(kind_of(left), name_of(left), left.is_member() || same->is_member());
    write_union(left, *same, out);
    out.close(node);
  }
  for (; right != end; ++right) copy(*right, out);
}

enum class Selection { kDifference, kOutside, kInside, kOverlap };

void write_selection(Selection selection, const FieldSet& a, const FieldSet& b, SetWriter& out) {
  const bool subtracts = selection == Selection::kDifference || selection == Selection::kOutside;
  for (const FieldSet& left : a.children()) {
    const FieldSet* right = same_in(b, left);
    if (right == nullptr) {
      if (subtracts) copy(left, out);
    } else if (right->is_leaf() && selection != Selection::kDifference) {
      if (!subtracts) copy(selection == Selection::kInside ? left : *right, out);
    } else {
      const bool member = left.is_member() && right->is_member() != subtracts;
      const auto node = out.open(kind_of(left), name_of(left), member);
      write_selection(selection, left, *right, out);
      out.close(node);
    }
  }
}

std::string select(Selection selection, const FieldSet& a, const FieldSet& b) {
  SetWriter out;
  write_selection(selection, a, b, out);
  return out.take();
}

std::string unescaped(std::string_view name) {
  if (!name.contains('\\')) return std::string(name);
  const Result<json::Value> text = json::parse("\"" + std::string(name) + "\"");
  return text.ok() && text->is_string() ? text->as_string() : std::string();
}

// Lists the members of each level before those of deeper levels, as Kubernetes' messages do.
std::size_t add_paths(const FieldSet& set, const std::string& path, std::size_t most,
                      std::vector<std::string>& paths) {
  const auto path_of = [&](const FieldSet& child) {
    if (paths.size() >= most || path.size() >= kMaxPathBytes) return path;
    return path + std::string(utf8_start(path_step(kind_of(child), name_of(child)), kMaxPathBytes));
  };
  std::size_t members = 0;
  for (const FieldSet& child : set.children()) {
    if (!child.is_member()) continue;
    ++members;
    if (paths.size() < most) paths.push_back(path_of(child));
  }
  for (const FieldSet& child : set.children()) {
    if (!child.is_leaf()) members += add_paths(child, path_of(child), most, paths);
  }
  return members;
}

// Returns the key as this library writes it, or "" if the key is malformed.
std::string canonical_key(std::string_view key) {
  if (key.size() < 2 || key[1] != ':') return {};
  if (key[0] == 'f') return escaped(key);
  if (key[0] == 'i') return parse_int64(key.substr(2)) ? std::string(key) : std::string();
  json::ParseOptions bounds;
  bounds.max_values = 100;
  Result<json::Value> value = json::parse(key.substr(2), bounds);
  if (!value.ok() || (key[0] == 'k' && !value->is_object())) return {};
  if (key[0] == 'k') {
    std::vector<json::Member> members(value->as_object().begin(), value->as_object().end());
    std::sort(members.begin(), members.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
    *value = json::Value::object();
    for (json::Member& member : members) value->set(member.first, std::move(member.second));
  }
  return std::string(key.substr(0, 2)) + escaped(json::write(*value));
}

bool write_json(const json::Value& fields, int depth, SetWriter& out) {
  std::vector<std::pair<std::string, const json::Value*>> children;
  children.reserve(fields.as_object().size());
  for (const auto& [key, value] : fields.as_object()) {
    // Unknown kinds of keys, which a later Kubernetes version may add, are dropped.
    const bool unknown = key.size() >= 2 && key[1] == ':' && key.find_first_of("fkvi") != 0;
    if (key == "." || unknown) continue;
    children.emplace_back(canonical_key(key), &value);
    if (children.back().first.empty() || !value.is_object() || depth >= kMaxSetDepth) return false;
  }
  std::sort(children.begin(), children.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (std::size_t i = 0; i < children.size(); ++i) {
    const auto& [key, value] = children[i];
    if (i > 0 && key == children[i - 1].first) return false;
    const bool member = value->as_object().empty() || value->find(".") != nullptr;
    const auto node = out.open(key[0], std::string_view(key).substr(2), member);
    if (!write_json(*value, depth + 1, out)) return false;
    out.close(node);
  }
  return true;
}

}  // namespace

const std::vector<FieldSet>& FieldSet::children() const {
  static const std::vector<FieldSet> none;
  if (text_.size() <= 2) return none;
  if (children_ != nullptr) return *children_;
  children_ = std::make_unique<std::vector<FieldSet>>();
  children_->reserve(std::min<std::size_t>(text_.size() / 9 + 1, 16));
  for (std::size_t at = 1; at < text_.size() && text_[at] == '"';) {
    const std::string_view key = json::string_at(text_, at);
    const std::size_t value = at + key.size() + 3;
    if (value >= text_.size()) break;
    const std::size_t end = json::behind_value(text_, value);
    if (key.size() >= 2) children_->emplace_back(key, text_.substr(value, end - value));
    at = end + 1;
  }
  if (children_->size() > kManyChildren) children_->shrink_to_fit();
  return *children_;
}

const FieldSet* FieldSet::find(char kind, std::string_view name) const {
  const std::vector<FieldSet>& all = children();
  const auto found = std::partition_point(all.begin(), all.end(), [&](const FieldSet& child) {
    return kind_of(child) != kind ? kind_of(child) < kind : name_of(child) < name;
  });
  return found != all.end() && kind_of(*found) == kind && name_of(*found) == name ? &*found : nullptr;
}

SetWriter::Open SetWriter::open(char kind, std::string_view name, bool member) {
  const std::size_t start = text_.size();
  add(kind, name, member ? R"({".":{})" : "{");
  return {start, text_.size(), member};
}

void SetWriter::close(const Open& node) {
  if (text_.size() == node.children) {
    if (!node.member) return text_.resize(node.start);
    text_.resize(node.children - kSelf.size());
  }
  text_ += '}';
}

void SetWriter::add(char kind, std::string_view name, std::string_view text) {
  if (text_.empty()) text_.reserve(512);
  const bool first = !text_.empty() && text_.back() == '{';
  const char head[] = {text_.empty() ? '{' : ',', '"', kind, ':'};
  text_.append(head + first, sizeof head - first).append(name).append("\":", 2).append(text);
}

std::string SetWriter::take() {
  if (!text_.empty()) text_ += '}';
  return std::exchange(text_, {});
}

std::string unite(const FieldSet& a, const FieldSet& b) {
  SetWriter out;
  write_union(a, b, out);
  return out.take();
}

std::string difference(const FieldSet& a, const FieldSet& b) { return select(Selection::kDifference, a, b); }
std::string outside(const FieldSet& a, const FieldSet& b) { return select(Selection::kOutside, a, b); }
std::string inside(const FieldSet& a, const FieldSet& b) { return select(Selection::kInside, a, b); }
std::string overlap(const FieldSet& a, const FieldSet& b) { return select(Selection::kOverlap, a, b); }

std::size_t list_paths(const FieldSet& set, std::size_t most, std::vector<std::string>& paths) {
  return add_paths(set, "", most, paths);
}

std::string path_step(char kind, std::string_view name) {
  const std::string text = unescaped(name);
  if (kind == 'f') return "." + text;
  if (kind != 'k') return (kind == 'v' ? "[=" : "[") + text + "]";
  const Result<json::Value> keys = json::parse(text);
  if (!keys.ok() || !keys->is_object()) return "[" + text + "]";
  std::vector<std::string> shown;
  for (const auto& [key, value] : keys->as_object()) shown.push_back(key + "=" + json::write(value));
  return "[" + join(shown, ",") + "]";
}

std::optional<std::string> set_of_json(const json::Value& fields) {
  SetWriter out;
  if (!fields.is_object() || !write_json(fields, 0, out)) return std::nullopt;
  return out.take();
}

bool needs_escapes(std::string_view text) { return json::bytes_before_escape(text) != text.size(); }

std::string escaped(std::string_view text) {
  if (!needs_escapes(text)) return std::string(text);
  std::string out;
  json::write_string(text, out);
  return out.substr(1, out.size() - 2);
}

}  // namespace coxswain::api::apply
