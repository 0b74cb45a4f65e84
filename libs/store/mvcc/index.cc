#include "libs/store/mvcc/index.h"

#include <algorithm>
#include <atomic>

#include "libs/common/base/prefetch.h"
#include "libs/store/sieve.h"

namespace coxswain::store {
namespace {
constexpr std::size_t kMaxFanout = 64;
constexpr std::size_t kMergeBelow = kMaxFanout / 4;
constexpr std::size_t kSpare = 8;  // a leaf's capacity grows by this much; doubling would leave half unused
}  // namespace

struct Index::Node {
  std::atomic<std::uint32_t> refs{1};
  bool leaf = true;
  std::int64_t count = 0;         // the number of entries in this subtree
  std::vector<EntryPtr> entries;  // leaf: sorted by key
  std::vector<Node*> children;    // branch: owns one reference to each child
  std::vector<std::string> lows;  // branch: no key of child i is below lows[i]; lows[0] is unused

  // leaf: the sorted terms of all entries, or null. The first reader with a Sieve sets them.
  mutable std::atomic<const Terms*> terms{nullptr};
  mutable std::atomic<const Traits*> traits{nullptr};  // leaf: the traits that all entries share, or null

  ~Node() { forget_terms(); }
  // No other thread may use the node.
  void forget_terms() {
    delete terms.load(std::memory_order_relaxed);
    terms.store(nullptr, std::memory_order_relaxed);
    delete traits.load(std::memory_order_relaxed);
    traits.store(nullptr, std::memory_order_relaxed);
  }
  std::size_t size() const { return leaf ? entries.size() : children.size(); }
};

namespace {
using Node = Index::Node;

Node* retain(Node* node) {
  if (node != nullptr) node->refs.fetch_add(1, std::memory_order_relaxed);
  return node;
}

void release(Node* node) {
  if (node == nullptr || node->refs.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
  for (Node* child : node->children) release(child);
  delete node;
}

// Copies *slot if it is shared, so that it may be changed in place. The acquire pairs with release() of the
// snapshot that shared it last.
Node* own(Node** slot) {
  Node* node = *slot;
  if (node->refs.load(std::memory_order_acquire) == 1) {
    node->forget_terms();
    return node;
  }
  auto* copy = new Node;
  copy->leaf = node->leaf;
  copy->count = node->count;
  copy->entries = node->entries;
  copy->lows = node->lows;
  copy->children = node->children;
  for (Node* child : copy->children) retain(child);
  release(node);
  return *slot = copy;
}

std::size_t leaf_position(const Node& leaf, std::string_view key) {
  const auto it = std::lower_bound(leaf.entries.begin(), leaf.entries.end(), key,
                                   [](const EntryPtr& entry, std::string_view k) { return entry->key < k; });
  return static_cast<std::size_t>(it - leaf.entries.begin());
}

std::size_t child_for(const Node& branch, std::string_view key) {
  const auto it = std::upper_bound(branch.lows.begin() + 1, branch.lows.end(), key,
                                   [](std::string_view k, const std::string& low) { return k < low; });
  return static_cast<std::size_t>(it - branch.lows.begin()) - 1;
}

std::int64_t count_of(const Node& node) {
  if (node.leaf) return static_cast<std::int64_t>(node.entries.size());
  std::int64_t total = 0;
  for (const Node* child : node.children) total += child->count;
  return total;
}

template <typename T>
void move_tail(std::vector<T>* from, std::vector<T>* to, std::size_t at) {
  to->insert(to->end(), std::make_move_iterator(from->begin() + static_cast<std::ptrdiff_t>(at)),
             std::make_move_iterator(from->end()));
  from->resize(at);
}

struct Split {
  Node* right = nullptr;
  std::string low;
};

// When keys arrive in ascending order, as at startup, a split leaves a full node instead of a half-full one.
Split split_if_full(Node* node, bool grew_at_end) {
  if (node->size() <= kMaxFanout) return {};
  const std::size_t at = grew_at_end ? kMaxFanout - 2 : kMaxFanout / 2;
  auto* right = new Node;
  right->leaf = node->leaf;
  Split split{right, {}};
  if (node->leaf) {
    move_tail(&node->entries, &right->entries, at);
    node->entries.shrink_to_fit();
    split.low = right->entries.front()->key;
  } else {
    move_tail(&node->children, &right->children, at);
    move_tail(&node->lows, &right->lows, at);
    split.low = right->lows.front();
  }
  node->count = count_of(*node);
  right->count = count_of(*right);
  return split;
}

Split insert(Node* node, EntryPtr entry, bool* added) {
  bool at_end = false;
  if (node->leaf) {
    const std::size_t i = leaf_position(*node, entry->key);
    if (i < node->entries.size() && node->entries[i]->key == entry->key) {
      node->entries[i] = std::move(entry);
      return {};
    }
    at_end = i == node->entries.size();
    if (node->entries.size() == node->entries.capacity())
      node->entries.reserve(node->entries.size() + kSpare);
    node->entries.insert(node->entries.begin() + static_cast<std::ptrdiff_t>(i), std::move(entry));
    *added = true;
  } else {
    const std::size_t i = child_for(*node, entry->key);
    Split split = insert(own(&node->children[i]), std::move(entry), added);
    if (split.right != nullptr) {
      at_end = i + 1 == node->children.size();
      const auto next = static_cast<std::ptrdiff_t>(i + 1);
      node->children.insert(node->children.begin() + next, split.right);
      node->lows.insert(node->lows.begin() + next, std::move(split.low));
    }
  }
  node->count += *added ? 1 : 0;
  return split_if_full(node, at_end);
}

// Merges child i + 1 into child i if both fit into one node.
void merge_children(Node* branch, std::size_t i) {
  if (branch->children[i]->size() + branch->children[i + 1]->size() > kMaxFanout) return;
  Node* left = own(&branch->children[i]);
  Node* right = own(&branch->children[i + 1]);
  if (!right->leaf) right->lows.front() = branch->lows[i + 1];
  move_tail(&right->entries, &left->entries, 0);
  move_tail(&right->children, &left->children, 0);
  move_tail(&right->lows, &left->lows, 0);
  left->count += right->count;
  release(right);
  const auto gone = static_cast<std::ptrdiff_t>(i + 1);
  branch->children.erase(branch->children.begin() + gone);
  branch->lows.erase(branch->lows.begin() + gone);
}

// `key` must be in the subtree of `node`.
void remove(Node* node, std::string_view key) {
  --node->count;
  if (node->leaf) {
    node->entries.erase(node->entries.begin() + static_cast<std::ptrdiff_t>(leaf_position(*node, key)));
    return;
  }
  const std::size_t i = child_for(*node, key);
  Node* child = own(&node->children[i]);
  remove(child, key);
  if (child->size() >= kMergeBelow) return;
  if (i + 1 < node->children.size()) merge_children(node, i);
  if (i > 0) merge_children(node, i - 1);
}

// After each write to a leaf, the next reader recomputes the leaf's search terms (sieve.h). To limit that
// cost, a leaf with very many terms stores only kAnyTerm, and is never skipped.
constexpr std::size_t kMostTerms = 4096;
constexpr std::uint32_t kAnyTerm = 0;

// Returns the cached value, which another reader may have stored first.
template <typename T>
const T& cache(std::atomic<const T*>& slot, const T& value) {
  auto made = std::make_unique<const T>(value);  // a copy has no spare capacity
  const T* known = nullptr;
  return slot.compare_exchange_strong(known, made.get(), std::memory_order_acq_rel) ? *made.release()
                                                                                    : *known;
}

Traits traits_of_first(const Node& leaf, const Sieve& sieve) {
  Traits traits;
  if (!leaf.entries.empty()) sieve.list_traits(*leaf.entries.front(), traits);
  return traits;
}

// `shared` begins with the traits of the first entry.
const Traits& cache_shared_traits(const Node& leaf, const Sieve& sieve, Traits shared) {
  Traits own;
  for (std::size_t i = 1; i < leaf.entries.size() && !shared.empty(); ++i) {
    own.clear();
    sieve.list_traits(*leaf.entries[i], own);
    std::erase_if(shared,
                  [&](std::uint64_t trait) { return std::find(own.begin(), own.end(), trait) == own.end(); });
  }
  return cache(leaf.traits, shared);
}

bool is_unwanted(const Node& leaf, const Sieve& sieve) {
  if (sieve.unwanted.empty()) return false;
  const auto has_unwanted = [&](const Traits& traits) {
    return std::find_first_of(traits.begin(), traits.end(), sieve.unwanted.begin(), sieve.unwanted.end()) !=
           traits.end();
  };
  if (const Traits* known = leaf.traits.load(std::memory_order_acquire)) return has_unwanted(*known);
  // Most selectors exclude few entries, so the first entry usually makes it needless to look at the others.
  Traits first = traits_of_first(leaf, sieve);
  return has_unwanted(first) && has_unwanted(cache_shared_traits(leaf, sieve, std::move(first)));
}

const Terms& terms_of(const Node& leaf, const Sieve& sieve) {
  const Terms* known = leaf.terms.load(std::memory_order_acquire);
  if (known != nullptr) return *known;
  Terms all;
  for (const EntryPtr& entry : leaf.entries) {
    if (all.size() <= kMostTerms) sieve.describe(*entry, all);
  }
  if (all.size() > kMostTerms) all = {kAnyTerm};
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return cache(leaf.terms, all);
}

bool may_be_wanted(const Node& leaf, const Sieve& sieve) {
  if (sieve.wanted.empty()) return true;
  const Terms& terms = terms_of(leaf, sieve);
  if (!terms.empty() && terms.front() == kAnyTerm) return true;
  const auto is_present = [&](std::uint32_t term) {
    return std::binary_search(terms.begin(), terms.end(), term);
  };
  return std::all_of(sieve.wanted.begin(), sieve.wanted.end(), [&](const Terms& choices) {
    return std::any_of(choices.begin(), choices.end(), is_present);
  });
}

// Returns false if the sieve ends the read.
bool prepare_leaf(const Node& leaf, const Sieve& sieve) {
  const bool has_traits = leaf.traits.load(std::memory_order_acquire) != nullptr;
  if (has_traits && leaf.terms.load(std::memory_order_acquire) != nullptr) return true;
  if (!sieve.keeps_preparing()) return false;
  terms_of(leaf, sieve);
  if (!has_traits) cache_shared_traits(leaf, sieve, traits_of_first(leaf, sieve));
  return true;
}

// The ranks `first` and `end` count from the first entry of `node`.
bool sift_node(const Node& node, std::int64_t first, std::int64_t end, const Sieve& sieve,
               const std::function<bool(const EntryPtr&)>& visit) {
  if (end <= 0 || first >= node.count) return true;
  for (const Node* child : node.children) {
    if (!sift_node(*child, first, end, sieve, visit)) return false;
    first -= child->count;
    end -= child->count;
  }
  if (!node.leaf) return true;
  // The sieve cannot describe entries outside of its range, so the leaves at both ends are never skipped.
  const bool is_inside = first <= 0 && end >= node.count;
  if (sieve.keeps_preparing) return !is_inside || prepare_leaf(node, sieve);
  if (is_inside && (!may_be_wanted(node, sieve) || is_unwanted(node, sieve))) return true;
  for (std::int64_t i = std::max<std::int64_t>(first, 0); i < std::min(end, node.count); ++i) {
    if (!visit(node.entries[static_cast<std::size_t>(i)])) return false;
  }
  return true;
}

bool visit_from(const Node& node, std::string_view from, const std::function<bool(const EntryPtr&)>& visit) {
  if (node.leaf) {
    for (std::size_t i = from.empty() ? 0 : leaf_position(node, from); i < node.entries.size(); ++i) {
      prefetch_ahead(node.entries, i);
      if (!visit(node.entries[i])) return false;
    }
    return true;
  }
  const std::size_t first = from.empty() ? 0 : child_for(node, from);
  for (std::size_t i = first; i < node.children.size(); ++i) {
    if (!visit_from(*node.children[i], i == first ? from : std::string_view(), visit)) return false;
  }
  return true;
}

}  // namespace

Index::Index(const Index& other) : root_(retain(other.root_)) {}
Index::Index(Index&& other) noexcept : root_(std::exchange(other.root_, nullptr)) {}
Index& Index::operator=(Index other) noexcept {
  std::swap(root_, other.root_);
  return *this;
}
Index::~Index() { release(root_); }

EntryPtr Index::find(std::string_view key) const {
  const Node* node = root_;
  if (node == nullptr) return nullptr;
  while (!node->leaf) node = node->children[child_for(*node, key)];
  const std::size_t i = leaf_position(*node, key);
  return i < node->entries.size() && node->entries[i]->key == key ? node->entries[i] : nullptr;
}

void Index::put(EntryPtr entry) {
  if (root_ == nullptr) root_ = new Node;
  bool added = false;
  Split split = insert(own(&root_), std::move(entry), &added);
  if (split.right == nullptr) return;
  auto* root = new Node;
  root->leaf = false;
  root->count = root_->count + split.right->count;
  root->children = {root_, split.right};
  root->lows = {std::string(), std::move(split.low)};
  root_ = root;
}

bool Index::erase(std::string_view key) {
  if (find(key) == nullptr) return false;
  remove(own(&root_), key);
  while (!root_->leaf && root_->children.size() == 1) {
    Node* only = retain(root_->children.front());
    release(root_);
    root_ = only;
  }
  return true;
}

std::int64_t Index::size() const { return root_ == nullptr ? 0 : root_->count; }

std::int64_t Index::rank(std::string_view key) const {
  const Node* node = root_;
  if (node == nullptr) return 0;
  std::int64_t before = 0;
  while (!node->leaf) {
    const std::size_t i = child_for(*node, key);
    for (std::size_t j = 0; j < i; ++j) before += node->children[j]->count;
    node = node->children[i];
  }
  return before + static_cast<std::int64_t>(leaf_position(*node, key));
}

bool Index::contains_prefix(std::string_view prefix) const {
  bool found = false;
  scan(prefix, [&](const EntryPtr& first) {
    found = has_prefix(first->key, prefix);
    return false;
  });
  return found;
}

std::int64_t Index::count_prefix(std::string_view prefix) const {
  if (!contains_prefix(prefix)) return 0;
  const std::string end = prefix_end(prefix);
  return (end.empty() ? size() : rank(end)) - rank(prefix);
}

void Index::scan(std::string_view from, const std::function<bool(const EntryPtr&)>& visit) const {
  if (root_ != nullptr) visit_from(*root_, from, visit);
}

void Index::sift(std::int64_t first, std::int64_t end, const Sieve& sieve,
                 const std::function<bool(const EntryPtr&)>& visit) const {
  if (root_ != nullptr) sift_node(*root_, first, end, sieve, visit);
}

std::string prefix_end(std::string_view prefix) {
  std::string end(prefix);
  while (!end.empty() && static_cast<unsigned char>(end.back()) == 0xff) end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

}  // namespace coxswain::store
