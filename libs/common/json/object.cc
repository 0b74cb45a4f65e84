// json::Object: its members, and how they are found.
#include <bit>
#include <memory>

#include "libs/common/base/same_name.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"

namespace coxswain::json {

// Open addressing with linear probing. A slot holds a position in the members, or one of two marks.
struct Object::Index {
  static constexpr std::uint32_t kFree = 0xffffffff;
  static constexpr std::uint32_t kErased = 0xfffffffe;  // searches continue past such a slot

  explicit Index(const std::vector<Member>& members) {
    const std::size_t room = std::max(members.size() + members.size() / 4, members.capacity());
    slots.assign(std::bit_ceil(room + room / 3), kFree);
    for (std::size_t i = 0; i < members.size(); ++i) add(members[i].first, i);
  }

  // The slot of `key`, or null.
  std::uint32_t* find(const std::vector<Member>& members, std::string_view key) {
    for (std::size_t at = hash_text(key);; ++at) {
      std::uint32_t& slot = slots[at & (slots.size() - 1)];
      if (slot == kFree) return nullptr;
      if (slot != kErased && members[slot].first == key) return &slot;
    }
  }

  // Updates the index for a member that is about to move from `from` to `to`.
  void move(std::string_view key, std::size_t from, std::size_t to) {
    std::size_t at = hash_text(key);
    while (slots[at & (slots.size() - 1)] != from) ++at;
    slots[at & (slots.size() - 1)] = static_cast<std::uint32_t>(to);
  }

  void add(std::string_view key, std::size_t position) {
    std::size_t at = hash_text(key);
    while (slots[at & (slots.size() - 1)] != kFree) ++at;
    slots[at & (slots.size() - 1)] = static_cast<std::uint32_t>(position);
    ++used;
  }

  bool full() const { return used + used / 3 >= slots.size(); }

  std::vector<std::uint32_t> slots;
  std::size_t used = 0;  // occupied slots, including kErased slots
};

namespace {

constexpr std::uintptr_t kAllKeyBits = ~std::uintptr_t{1};

// Returns the key's bit in the object's Bloom filter. A few keys get 0, so the filter never rules them out.
std::uintptr_t key_bit(std::string_view key) {
  if (key.empty()) return 0;
  const std::size_t hash = key.size() * 9 + static_cast<std::size_t>(key.front() * 5 + key.back());
  return std::uintptr_t{2} << hash % (8 * sizeof(std::uintptr_t));
}

}  // namespace

Object::Object() = default;
Object::Object(const Object& other) : members_(other.members_) {
  const std::uintptr_t lookup = other.lookup_.load(std::memory_order_relaxed);
  lookup_.store(index_in(lookup) == nullptr ? lookup : kAllKeyBits, std::memory_order_relaxed);
}
Object::Object(Object&& other) noexcept
    : members_(std::move(other.members_)), lookup_(other.lookup_.load(std::memory_order_relaxed)) {
  other.lookup_.store(0, std::memory_order_relaxed);
}
Object& Object::operator=(const Object& other) {
  if (this != &other) *this = Object(other);
  return *this;
}
Object& Object::operator=(Object&& other) noexcept {
  if (this == &other) return *this;
  drop_index();
  lookup_.store(other.lookup_.load(std::memory_order_relaxed), std::memory_order_relaxed);
  other.lookup_.store(0, std::memory_order_relaxed);
  members_ = std::move(other.members_);  // moved last, because the old members may own `other`
  return *this;
}
Object::~Object() { delete index_in(lookup_.load(std::memory_order_relaxed)); }

Object::Index* Object::index_in(std::uintptr_t lookup) {
  return lookup % 2 == 0 ? nullptr : reinterpret_cast<Index*>(lookup - 1);
}

Object::Index* Object::index() const {
  std::uintptr_t lookup = lookup_.load(std::memory_order_acquire);
  if (Index* made = index_in(lookup)) return made;
  auto fresh = std::make_unique<Index>(members_);
  // Another reader may have built an equivalent index first.
  if (lookup_.compare_exchange_strong(lookup, reinterpret_cast<std::uintptr_t>(fresh.get()) + 1,
                                      std::memory_order_acq_rel))
    return fresh.release();
  return index_in(lookup);
}

void Object::drop_index() {
  const std::unique_ptr<Index> index(index_in(lookup_.load(std::memory_order_relaxed)));
  if (index != nullptr) lookup_.store(kAllKeyBits, std::memory_order_relaxed);
}

Value* Object::find(std::string_view key) {
  const std::uintptr_t lookup = lookup_.load(std::memory_order_relaxed);
  return lookup % 2 == 0 && (key_bit(key) & ~lookup) != 0 ? nullptr : search(key);
}

// Inlining would make find() save registers even when it returns early.
[[gnu::noinline]] Value* Object::search(std::string_view key) {
  if (members_.size() > kSmall) {
    const std::uint32_t* slot = index()->find(members_, key);
    return slot == nullptr ? nullptr : &members_[*slot].second;
  }
  for (Member& member : members_) {
    if (same_name(member.first, key)) return &member.second;
  }
  return nullptr;
}

const Value* Object::find(std::string_view key) const { return const_cast<Object*>(this)->find(key); }

Value& Object::set(std::string_view key, Value value) { return (*this)[key] = std::move(value); }

Value& Object::operator[](std::string_view key) {
  if (Value* found = find(key)) return *found;
  return append(std::string(key), Value());
}

Value& Object::append(std::string key, Value value) {
  Member& member = members_.emplace_back();  // a temporary Member would move both parts twice
  member.first = std::move(key);
  if (!value.is_null()) member.second = std::move(value);
  const std::uintptr_t lookup = lookup_.load(std::memory_order_relaxed);
  if (Index* index = index_in(lookup)) {
    if (index->full())
      drop_index();  // the next search builds a larger index
    else
      index->add(members_.back().first, members_.size() - 1);
  } else {
    lookup_.store(lookup | key_bit(member.first), std::memory_order_relaxed);
  }
  return members_.back().second;
}

bool Object::erase(std::string_view key) {
  if (members_.size() <= kSmall) {
    const auto found = std::find_if(members_.begin(), members_.end(),
                                    [key](const Member& member) { return member.first == key; });
    if (found == members_.end()) return false;
    members_.erase(found);
    drop_index();
    return true;
  }
  std::uint32_t* slot = index()->find(members_, key);
  if (slot == nullptr) return false;
  const std::size_t position = *slot;
  *slot = Index::kErased;
  if (position + 1 != members_.size()) {
    index()->move(members_.back().first, members_.size() - 1, position);
    members_[position] = std::move(members_.back());
  }
  members_.pop_back();
  return true;
}

}  // namespace coxswain::json
