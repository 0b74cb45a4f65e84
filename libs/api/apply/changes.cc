#include "libs/api/apply/changes.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "libs/api/apply/shape.h"

namespace coxswain::api::apply {
namespace {

// A part with its shape. Parts does not keep the shapes, because they would double its memory.
struct Part : Parts::Part {
  Part(const Parts& parts, std::size_t i) : Parts::Part(parts[i]), shape(parts.shape_of(parts[i])) {}
  const Shape shape;
};

bool is_metadata(const Part& part) { return part.shape.depth() == 1 && part.name == "metadata"; }

bool has_no_owner(const Part& part, bool in_metadata) {
  constexpr std::string_view kOfServer[] = {"name",     "namespace",  "uid",           "creationTimestamp",
                                            "selfLink", "generation", "managedFields", "resourceVersion"};
  if (part.shape.depth() == 1) return part.name == "apiVersion" || part.name == "kind";
  return in_metadata &&
         std::find(std::begin(kOfServer), std::end(kOfServer), part.name) != std::end(kOfServer);
}

// Elements of a list that have the same key. Duplicates are owned together, as if they were atomic.
struct Group {
  const Parts& parts;
  std::size_t first = 0;
  std::size_t end = 0;

  std::size_t size() const { return end - first; }
  const json::Value* value() const { return size() == 0 ? nullptr : parts[first].value; }
  bool operator==(const Group& other) const {
    if (size() != other.size()) return false;
    for (std::size_t i = 0; i < size(); ++i) {
      if (!(*parts[first + i].value == *other.parts[other.first + i].value)) return false;
    }
    return true;
  }
};

class Comparer {
 public:
  explicit Comparer(const Comparison& how) : how_(how) {}

  // `before` is null if the value did not exist.
  void compare_parts(const Shape& shape, const json::Value* before, const json::Value& after,
                     bool in_metadata) {
    Parts left(shape, before), right(shape, &after);
    if (before == nullptr && !how_.applied) right.add_implied(after);
    left.sort();
    right.sort();
    for (std::size_t l = 0, r = 0; l < left.size() || r < right.size();) {
      const int order = l == left.size() ? 1 : r == right.size() ? -1 : left[l].name.compare(right[r].name);
      const Group was{left, l, order <= 0 ? left.next_name(l) : l};
      const Group is{right, r, order >= 0 ? right.next_name(r) : r};
      const Part part = order <= 0 ? Part(left, l) : Part(right, r);
      l = was.end;
      r = is.end;
      if (has_no_owner(part, in_metadata)) continue;
      if (how_.without_status && part.shape.depth() == 1 && part.name == "status") continue;
      if (was.size() <= 1 && is.size() <= 1) {
        const json::Value* old = before == nullptr ? nullptr : part.shape.as_in_go(was.value());
        compare_part(right.kind(), part, old, is.value());
      } else if (is.size() == 0) {
        removed_.add(right.kind(), part.name);
      } else if (!(was == is)) {
        changed_.add(right.kind(), part.name);
      }
    }
  }

  Changes take() { return {changed_.take(), removed_.take()}; }

 private:
  // Subtrees that are equal before and after the write are skipped, but only down to this depth. At deeper
  // levels, the equality check would compare the same values too often.
  static constexpr int kShortcutDepth = 8;

  void compare_part(char kind, const Part& part, const json::Value* before, const json::Value* given) {
    const json::Value* after = part.shape.as_in_go(given);
    if (after == before) return;
    if (how_.applied && given != nullptr) after = given;
    if (after == nullptr) return removed_.add(kind, part.name);
    const bool atomic = part.shape.form(*after) == Form::kAtomic;
    if (before != nullptr && (atomic || part.shape.depth() <= kShortcutDepth) && *before == *after) return;
    if (atomic) return changed_.add(kind, part.name);
    if (before != nullptr && part.shape.form(*before) == Form::kAtomic) before = nullptr;
    const auto changed = changed_.open(kind, part.name, before == nullptr && !is_metadata(part));
    if (before == nullptr || before->is_null()) {
      compare_parts(part.shape, before, *after, is_metadata(part));
    } else {
      const auto removed = removed_.open(kind, part.name, false);
      compare_parts(part.shape, before, *after, is_metadata(part));
      removed_.close(removed);
    }
    changed_.close(changed);
  }

  const Comparison how_;
  SetWriter changed_;
  SetWriter removed_;
};

void write_fields(const Shape& shape, const json::Value& value, bool in_metadata, SetWriter& out) {
  Parts parts(shape, &value);
  parts.sort();
  for (std::size_t i = 0; i < parts.size(); i = parts.next_name(i)) {
    const Part part(parts, i);
    if (has_no_owner(part, in_metadata)) continue;
    const json::Value& given = *part.value;
    if (part.shape.form(given) == Form::kAtomic || parts.next_name(i) > i + 1) {
      out.add(parts.kind(), part.name);
      continue;
    }
    // A struct field is itself added to the field set only if its value is null or `{}`. Otherwise only its
    // children are added.
    const bool is_empty = given.is_null() || (given.is_object() && given.as_object().empty());
    const bool member = !is_metadata(part) && (is_empty || !part.shape.is_declared());
    const auto node = out.open(parts.kind(), part.name, member);
    write_fields(part.shape, given, is_metadata(part), out);
    out.close(node);
  }
}

// Erases in place; each part is tested while it is still at its original position.
void erase_marked(const std::vector<bool>& marked, json::Value& value) {
  if (value.is_array()) {
    const json::Value* first = value.as_array().data();
    std::erase_if(value.as_array(), [&](const json::Value& element) { return marked[&element - first]; });
  } else {
    const json::Member* first = &*value.as_object().begin();
    value.as_object().erase_if([&](const json::Member& member) { return marked[&member - first]; });
  }
}

void prune_parts(const Shape& shape, const FieldSet& given_up, const FieldSet* owned, bool in_metadata,
                 json::Value& value) {
  const Parts parts(shape, &value);
  std::vector<bool> goes(parts.size());
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const Part part(parts, i);
    const FieldSet* last = given_up.find(parts.kind(), part.name);
    // Clients may write managedFields, so a field set can name fields that no manager may own.
    if (last == nullptr || has_no_owner(part, in_metadata)) continue;
    const FieldSet* kept = owned == nullptr ? nullptr : owned->find(parts.kind(), part.name);
    // Owning any child of a struct field counts as holding the field itself.
    const auto holds = [&](const FieldSet* set) {
      return set != nullptr && (set->is_member() || part.shape.is_declared());
    };
    goes[i] = holds(last) && !holds(kept) && !is_metadata(part);
    if (goes[i] || last->is_leaf()) continue;
    json::Value& inner = value.is_array() ? value.as_array()[i] : (value.as_object().begin() + i)->second;
    prune_parts(part.shape, *last, kept, is_metadata(part), inner);
  }
  if (std::ranges::contains(goes, true)) erase_marked(goes, value);
}

}  // namespace

Changes compare(const KindSchema& kind, const json::Value& before, const json::Value& after,
                const Comparison& how) {
  Comparer comparer(how);
  comparer.compare_parts(Shape(kind), &before, after, false);
  return comparer.take();
}

std::string fields_of(const KindSchema& kind, const json::Value& configuration) {
  SetWriter out;
  write_fields(Shape(kind), configuration, false, out);
  return out.take();
}

void prune(const KindSchema& kind, const FieldSet& given_up, const FieldSet& owned, json::Value& object) {
  prune_parts(Shape(kind), given_up, &owned, false, object);
}

}  // namespace coxswain::api::apply
