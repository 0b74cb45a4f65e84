#include "libs/store/mvcc/index.h"

#include <algorithm>
#include <atomic>
#include <mutex>

#include "libs/common/base/prefetch.h"
#include "libs/store/mvcc/leaf_summary.h"

namespace coxswain::store {
namespace {
constexpr std::size_t kMaxFanout = LeafSummary::kMostEntries;
constexpr std::size_t kMergeBelow = kMaxFanout / 4;
constexpr std::size_t kSpare = 8;  // a leaf's capacity grows by this much; doubling would leave half unused
}  // namespace

struct Index::Node {
  std::atomic<std::uint32_t> refs{1};
  bool leaf = true;
  std::int64_t count = 0;         // the number of entries in this subtree
  std::uint64_t bytes = 0;        // their bytes_in_memory()
  std::vector<EntryPtr> entries;  // leaf: sorted by key
  std::vector<Node*> children;    // branch: owns one reference to each child
  std::vector<std::string> lows;  // branch: no key of child i is below lows[i]; lows[0] is unused

  // leaf: readers with a Sieve refresh it. So it needs the mutex, unless the writer owns the node.
  mutable LeafSummary summary;
  mutable std::mutex summary_mutex;

  LeafSummary copy_of_summary() const {
    const std::lock_guard lock(summary_mutex);
    return summary;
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
  if (node->refs.load(std::memory_order_acquire) == 1) return node;
  auto* copy = new Node;
  copy->leaf = node->leaf;
  copy->count = node->count;
  copy->bytes = node->bytes;
  copy->entries = node->entries;
  copy->summary = node->copy_of_summary();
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

// Returns the bytes of the first `count` entries or children.
std::uint64_t bytes_of_first(const Node& node, std::size_t count) {
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < count; ++i)
    total += node.leaf ? bytes_in_memory(*node.entries[i]) : node.children[i]->bytes;
  return total;
}

// Returns the bytes of all entries with smaller keys.
std::uint64_t bytes_before(const Node* node, std::string_view key) {
  std::uint64_t before = 0;
  while (!node->leaf) {
    const std::size_t i = child_for(*node, key);
    before += bytes_of_first(*node, i);
    node = node->children[i];
  }
  return before + bytes_of_first(*node, leaf_position(*node, key));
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
    right->summary = node->summary.split_off(at);
    split.low = right->entries.front()->key;
  } else {
    move_tail(&node->children, &right->children, at);
    move_tail(&node->lows, &right->lows, at);
    split.low = right->lows.front();
  }
  node->count = count_of(*node);
  right->count = count_of(*right);
  right->bytes = bytes_of_first(*right, right->size());
  node->bytes -= right->bytes;
  return split;
}

// `replaced_bytes` stays 0 if the key is new.
Split insert(Node* node, EntryPtr entry, std::uint64_t* replaced_bytes) {
  bool at_end = false;
  node->bytes += bytes_in_memory(*entry);
  if (node->leaf) {
    const std::size_t i = leaf_position(*node, entry->key);
    if (i < node->entries.size() && node->entries[i]->key == entry->key) {
      *replaced_bytes = bytes_in_memory(*node->entries[i]);
      node->bytes -= *replaced_bytes;
      node->entries[i] = std::move(entry);
      node->summary.replace(i);
      return {};
    }
    at_end = i == node->entries.size();
    if (node->entries.size() == node->entries.capacity())
      node->entries.reserve(node->entries.size() + kSpare);
    node->entries.insert(node->entries.begin() + static_cast<std::ptrdiff_t>(i), std::move(entry));
    node->summary.insert(i);
  } else {
    const std::size_t i = child_for(*node, entry->key);
    Split split = insert(own(&node->children[i]), std::move(entry), replaced_bytes);
    if (split.right != nullptr) {
      at_end = i + 1 == node->children.size();
      const auto next = static_cast<std::ptrdiff_t>(i + 1);
      node->children.insert(node->children.begin() + next, split.right);
      node->lows.insert(node->lows.begin() + next, std::move(split.low));
    }
  }
  node->count += *replaced_bytes == 0 ? 1 : 0;
  node->bytes -= *replaced_bytes;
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
  left->bytes += right->bytes;
  release(right);
  const auto gone = static_cast<std::ptrdiff_t>(i + 1);
  branch->children.erase(branch->children.begin() + gone);
  branch->lows.erase(branch->lows.begin() + gone);
}

// `key` must be in the subtree of `node`, and its entry must have `bytes`.
void remove(Node* node, std::string_view key, std::uint64_t bytes) {
  --node->count;
  node->bytes -= bytes;
  if (node->leaf) {
    const std::size_t i = leaf_position(*node, key);
    node->entries.erase(node->entries.begin() + static_cast<std::ptrdiff_t>(i));
    node->summary.erase(i);
    return;
  }
  const std::size_t i = child_for(*node, key);
  Node* child = own(&node->children[i]);
  remove(child, key, bytes);
  if (child->size() >= kMergeBelow) return;
  if (i + 1 < node->children.size()) merge_children(node, i);
  if (i > 0) merge_children(node, i - 1);
}

// The work is done without the mutex, so the writer never waits for it.
void refresh_summary(const Node& leaf, const Sieve& sieve, LeafSummary& summary) {
  summary.refresh(leaf.entries, sieve);
  const std::lock_guard lock(leaf.summary_mutex);
  leaf.summary = summary;
}

// Returns a mask of the positions that the read must visit.
std::uint64_t candidates_of(const Node& leaf, const Sieve& sieve) {
  constexpr std::size_t kTolerated = 4;  // the caller checks so few entries faster than a table is made
  LeafSummary summary = leaf.copy_of_summary();
  if (summary.is_stale(leaf.entries.size(), kTolerated, sieve)) refresh_summary(leaf, sieve, summary);
  return summary.candidates(leaf.entries.size(), sieve);
}

// Returns false if the sieve ends the read.
bool prepare_leaf(const Node& leaf, const Sieve& sieve) {
  LeafSummary summary = leaf.copy_of_summary();
  if (!summary.is_stale(leaf.entries.size(), 0, sieve)) return true;
  if (!sieve.keeps_preparing()) return false;
  refresh_summary(leaf, sieve, summary);
  return true;
}

// The ranks `first` and `end` count from the first entry of `node`.
bool sift_node(const Node& node, std::int64_t first, std::int64_t end, const Sieve& sieve,
               const std::function<bool(const EntryPtr&)>& visit) {
  if (end <= 0 || first >= node.count) return true;
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const Node* child = node.children[i];
    if (i + 2 < node.children.size()) prefetch(node.children[i + 2], sizeof(Node));
    if (!sift_node(*child, first, end, sieve, visit)) return false;
    first -= child->count;
    end -= child->count;
  }
  if (!node.leaf) return true;
  // The sieve cannot describe entries outside of its range, so the leaves at both ends are never skipped.
  const bool is_inside = first <= 0 && end >= node.count;
  if (sieve.keeps_preparing) return !is_inside || prepare_leaf(node, sieve);
  const std::uint64_t candidates = is_inside ? candidates_of(node, sieve) : ~std::uint64_t{0};
  if (candidates == 0) return true;
  for (std::int64_t i = std::max<std::int64_t>(first, 0); i < std::min(end, node.count); ++i) {
    if ((candidates >> i & 1) != 0 && !visit(node.entries[static_cast<std::size_t>(i)])) return false;
  }
  return true;
}

// Entries are scattered in memory. The prefetching continues into the `next` leaf, because a scan would
// otherwise wait for each of the first entries of every leaf. `next` may be null.
bool visit_leaf(const Node& leaf, std::size_t first, const Node* next,
                const std::function<bool(const EntryPtr&)>& visit) {
  const std::size_t size = leaf.entries.size();
  if (next != nullptr) prefetch(next->entries.data(), next->entries.size() * sizeof(EntryPtr));
  for (std::size_t i = first; i < size; ++i) {
    const std::size_t ahead = i + kItemsAhead;
    if (ahead < size)
      prefetch_item(leaf.entries[ahead]);
    else if (next != nullptr && ahead - size < next->entries.size())
      prefetch_item(next->entries[ahead - size]);
    if (!visit(leaf.entries[i])) return false;
  }
  return true;
}

bool visit_from(const Node& node, std::string_view from, const Node* next,
                const std::function<bool(const EntryPtr&)>& visit) {
  if (node.leaf) return visit_leaf(node, from.empty() ? 0 : leaf_position(node, from), next, visit);
  const std::size_t first = from.empty() ? 0 : child_for(node, from), count = node.children.size();
  for (std::size_t i = first; i < count; ++i) {
    if (i + 2 < count) prefetch(node.children[i + 2], sizeof(Node));
    const Node* sibling = i + 1 < count ? node.children[i + 1] : nullptr;
    if (!visit_from(*node.children[i], i == first ? from : std::string_view(), sibling, visit)) return false;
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
  std::uint64_t replaced_bytes = 0;
  Split split = insert(own(&root_), std::move(entry), &replaced_bytes);
  if (split.right == nullptr) return;
  auto* root = new Node;
  root->leaf = false;
  root->count = root_->count + split.right->count;
  root->bytes = root_->bytes + split.right->bytes;
  root->children = {root_, split.right};
  root->lows = {std::string(), std::move(split.low)};
  root_ = root;
}

bool Index::erase(std::string_view key) {
  const EntryPtr entry = find(key);
  if (entry == nullptr) return false;
  remove(own(&root_), key, bytes_in_memory(*entry));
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

std::uint64_t Index::bytes() const { return root_ == nullptr ? 0 : root_->bytes; }

std::uint64_t Index::bytes_of_prefix(std::string_view prefix) const {
  if (!contains_prefix(prefix)) return 0;
  const std::string end = prefix_end(prefix);
  return (end.empty() ? bytes() : bytes_before(root_, end)) - bytes_before(root_, prefix);
}

void Index::scan(std::string_view from, const std::function<bool(const EntryPtr&)>& visit) const {
  if (root_ != nullptr) visit_from(*root_, from, nullptr, visit);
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
