// CowMap: an ordered map whose copies share everything until one of them changes.
//
// A B+ tree of reference-counted nodes. Copying a map copies one reference. A change copies the nodes on its way from
// the root that are still shared, sixteen references each at most; what only this map holds is changed in place, so a
// batch of changes pays for the copies once. That is what lets a metadata image of millions of partitions have a
// successor every few milliseconds.
//
// Ownership is read off the reference count: one reference means that nobody else can see the node, now or later.
// Nodes split when they overflow and neighbours join when they have become nearly empty; there is no further balancing.
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/shared.hpp"

namespace kraft::metadata {

/// Keys that `Less` does not order must be equal.
template <class K, class V, class Less = std::less<>>
class CowMap {
 public:
  struct Entry {
    K key;
    [[no_unique_address]] V value;
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  /// The key of a lookup, which need not own its characters.
  using KeyView = std::conditional_t<std::is_same_v<K, std::string>, std::string_view, K>;

 private:
  struct Node;
  using Link = boost::intrusive_ptr<Node>;
  struct Child {
    K low;  // no key below `node` is less, unless it is the first child, which takes whatever is less than the others
    Link node;
  };
  struct Node : Shared<Node> {
    std::vector<Entry> entries;   // of a leaf
    std::vector<Child> children;  // of an inner node
    Node() = default;
    /// With room for one more: nodes are copied to be changed.
    Node(const Node& other) : Shared<Node>(), children(other.children) {
      if (!other.is_leaf()) return;
      entries.reserve(std::min(other.entries.size() + 1, kMostEntries));
      entries.assign(other.entries.begin(), other.entries.end());
    }
    [[nodiscard]] bool is_leaf() const { return children.empty(); }
    [[nodiscard]] std::size_t fill() const { return entries.size() + children.size(); }
  };

 public:
  /// Walks in order of key. Valid until the map it came from changes.
  class const_iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = Entry;
    using difference_type = std::ptrdiff_t;
    using pointer = const Entry*;
    using reference = const Entry&;

    const_iterator() = default;
    reference operator*() const { return *entry_; }
    pointer operator->() const { return entry_; }
    const_iterator& operator++() {
      if (++entry_ == leaf_end_) *this = root_->is_leaf() ? const_iterator{} : seek(root_, entry_[-1].key, true);
      return *this;
    }
    const_iterator operator++(int) {
      const_iterator before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const const_iterator& a, const const_iterator& b) { return a.entry_ == b.entry_; }

   private:
    friend class CowMap;
    const_iterator(const Node* root, const Node* leaf, std::size_t index)
        : root_(root), entry_(leaf->entries.data() + index), leaf_end_(leaf->entries.data() + leaf->entries.size()) {}
    const Node* root_ = nullptr;
    const Entry* entry_ = nullptr;  // none: the end
    const Entry* leaf_end_ = nullptr;
  };

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }
  [[nodiscard]] const_iterator begin() const { return root_ ? first_below(root_.get(), root_.get()) : end(); }
  [[nodiscard]] const_iterator end() const { return {}; }
  /// The first entry whose key is not below `key`.
  [[nodiscard]] const_iterator lower_bound(const K& key) const { return root_ ? seek(root_.get(), key, false) : end(); }

  [[nodiscard]] const V* find(const KeyView& key) const {
    const Node* node = root_.get();
    if (node == nullptr) return nullptr;
    while (!node->is_leaf()) node = node->children[child_for(*node, key)].node.get();
    const auto [index, found] = position(*node, key);
    return found ? &node->entries[index].value : nullptr;
  }
  [[nodiscard]] bool contains(const KeyView& key) const { return find(key) != nullptr; }

  /// The value of `key`, ready to be changed; nullptr (and nothing copied) if there is none.
  [[nodiscard]] V* find_mutable(const K& key) {
    Node* node = root_.get();
    if (node == nullptr) return nullptr;
    bool is_shared = node->use_count() != 1;
    while (!node->is_leaf()) {
      node = node->children[child_for(*node, key)].node.get();
      is_shared = is_shared || node->use_count() != 1;
    }
    const auto [index, found] = position(*node, key);
    if (!found) return nullptr;
    return &(is_shared ? own_leaf(key) : *node).entries[index].value;
  }

  /// The value of `key`, ready to be changed; made by default if there was none.
  V& upsert(const K& key) {
    Put put = put_below(root_, key);
    if (put.added) ++size_;
    if (put.upper) {  // the root overflowed: the tree grows
      Link root(new Node);
      root->children.push_back({.low = low(*root_), .node = std::move(root_)});
      root->children.push_back({.low = low(*put.upper), .node = std::move(put.upper)});
      root_ = std::move(root);
    }
    return *put.value;
  }

  /// True if there was such an entry.
  bool erase(const K& key) {
    if (!root_ || !erase_below(root_, key)) return false;
    --size_;
    if (root_->fill() == 0) root_.reset();
    while (root_ && root_->children.size() == 1) root_ = Link(root_->children.front().node);
    return true;
  }

  /// Calls `changed(key, mine, theirs)` in key order for each key whose values differ; a missing value is nullptr.
  /// Subtrees that the two maps share are skipped.
  template <class Changed>
  void diff(const CowMap& other, Changed changed) const {
    if (root_ == other.root_) return;
    Cursor mine(root_.get());
    Cursor theirs(other.root_.get());
    while (true) {
      if (mine.entries.empty() && theirs.entries.empty()) {
        while (mine.next_subtree() != nullptr && mine.next_subtree() == theirs.next_subtree()) {
          mine.skip_subtree();
          theirs.skip_subtree();
        }
      }
      const Entry* const a = mine.current();
      const Entry* const b = theirs.current();
      if (a == b) {
        if (a == nullptr) return;
        mine.entries = theirs.entries = {};  // a shared leaf
        continue;
      }
      const bool in_both = a != nullptr && b != nullptr && a->key == b->key;
      const bool only_a = !in_both && (b == nullptr || (a != nullptr && Less{}(a->key, b->key)));
      const bool only_b = !in_both && !only_a;
      if (!in_both || a->value != b->value) {
        changed((only_b ? b : a)->key, only_b ? nullptr : &a->value, only_a ? nullptr : &b->value);
      }
      if (!only_b) mine.entries = mine.entries.subspan(1);
      if (!only_a) theirs.entries = theirs.entries.subspan(1);
    }
  }

  friend bool operator==(const CowMap& a, const CowMap& b) {
    return a.root_ == b.root_ || (a.size() == b.size() && std::equal(a.begin(), a.end(), b.begin()));
  }

 private:
  /// Copying a leaf of plain values costs a memcpy; a child costs a count up, and one down when the copy goes.
  /// Leaves of large entries are small, because a broker failure changes a few partitions in every topic.
  static constexpr std::size_t kMostEntries = std::is_trivially_copyable_v<Entry> ? 64 : sizeof(Entry) > 96 ? 8 : 16;
  static constexpr std::size_t kMostChildren = 16;

  /// A position in a walk in key order that can skip whole subtrees.
  struct Cursor {
    std::span<const Entry> entries;                                      // the rest of the current leaf
    boost::container::small_vector<std::span<const Child>, 8> subtrees;  // the rest of each ancestor, if any

    explicit Cursor(const Node* root) { enter(root); }
    [[nodiscard]] const Node* next_subtree() const {
      return subtrees.empty() ? nullptr : subtrees.back().front().node.get();
    }
    void skip_subtree() {
      subtrees.back() = subtrees.back().subspan(1);
      if (subtrees.back().empty()) subtrees.pop_back();
    }
    /// Moves to the next leaf if the current one is exhausted. Returns nullptr at the end.
    [[nodiscard]] const Entry* current() { return entries.empty() ? next_leaf() : entries.data(); }
    [[nodiscard]] const Entry* next_leaf() {
      const Node* const next = next_subtree();
      if (next == nullptr) return nullptr;
      skip_subtree();
      enter(next);
      return entries.data();
    }
    void enter(const Node* node) {
      if (node == nullptr) return;
      for (; !node->is_leaf(); node = node->children.front().node.get()) {
        if (node->children.size() > 1) subtrees.push_back(std::span(node->children).subspan(1));
      }
      entries = node->entries;
    }
  };

  static Node& own(Link& link) {
    if (!link) {
      link = new Node;
    } else if (link->use_count() != 1) {
      link = new Node(*link);
    }
    return *link;
  }

  Node& own_leaf(const K& key) {
    Node* node = &own(root_);
    while (!node->is_leaf()) node = &own(node->children[child_for(*node, key)].node);
    return *node;
  }

  /// The last of `size` items that satisfies `holds`, or the first item if none does. Unlike std::partition_point it
  /// does not branch on the comparisons, which random keys make unpredictable.
  static std::size_t last_where(std::size_t size, auto holds) {
    std::size_t index = 0;
    while (size > 1) {
      const std::size_t half = size / 2;
      index += half * static_cast<std::size_t>(holds(index + half));
      size -= half;
    }
    return index;
  }

  /// The child that holds `key` or would: the last that does not begin above it.
  static std::size_t child_for(const Node& node, const KeyView& key) {
    return last_where(node.children.size(), [&](std::size_t i) { return !Less{}(key, node.children[i].low); });
  }

  struct Position {
    std::size_t index;  // of the first entry that is not below the key
    bool found;
  };
  static Position position(const Node& leaf, const KeyView& key) {
    const std::vector<Entry>& entries = leaf.entries;
    if (entries.empty()) return {0, false};
    if constexpr (requires { std::int64_t{key.value()}; }) {  // broker and partition ids are usually consecutive
      const auto guess = static_cast<std::size_t>(std::int64_t{key.value()} - entries.front().key.value());
      if (guess < entries.size() && entries[guess].key == key) return {guess, true};
    }
    const std::size_t last = last_where(entries.size(), [&](std::size_t i) { return !Less{}(key, entries[i].key); });
    if (entries[last].key == key) return {last, true};
    return {last == 0 && Less{}(key, entries.front().key) ? 0 : last + 1, false};
  }

  static const K& low(const Node& node) {
    return node.is_leaf() ? node.entries.front().key : node.children.front().low;
  }

  static const_iterator first_below(const Node* root, const Node* node) {
    while (!node->is_leaf()) node = node->children.front().node.get();
    return {root, node, 0};
  }

  /// The first entry not below `key`, or above it if `past`.
  static const_iterator seek(const Node* root, const K& key, bool past) {
    const Node* node = root;
    const Node* right = nullptr;  // where the search goes on if this leaf holds nothing so large
    while (!node->is_leaf()) {
      const std::size_t i = child_for(*node, key);
      if (i + 1 < node->children.size()) right = node->children[i + 1].node.get();
      node = node->children[i].node.get();
    }
    const auto [index, found] = position(*node, key);
    const std::size_t first = past && found ? index + 1 : index;
    if (first < node->entries.size()) return {root, node, first};
    return right == nullptr ? const_iterator{} : first_below(root, right);
  }

  struct Put {
    V* value;
    bool added;
    Link upper;  // what no longer fits, as a new right neighbour
  };
  /// Finds `key`, or puts it in.
  static Put put_below(Link& link, const K& key) {
    Node& node = own(link);
    if (node.is_leaf()) return put_in_leaf(node, key);
    const std::size_t i = child_for(node, key);
    Put put = put_below(node.children[i].node, key);
    if (put.upper) {
      const auto after = node.children.begin() + static_cast<std::ptrdiff_t>(i) + 1;
      node.children.insert(after, {low(*put.upper), std::move(put.upper)});
      put.upper = node.children.size() > kMostChildren ? split(node, &Node::children, kMostChildren, i + 1) : nullptr;
    }
    return put;
  }

  static Put put_in_leaf(Node& leaf, const K& key) {
    const auto [index, found] = position(leaf, key);
    if (found) return {&leaf.entries[index].value, false, nullptr};
    Link upper = leaf.entries.size() == kMostEntries ? split(leaf, &Node::entries, kMostEntries, index) : nullptr;
    const bool goes_up = upper && index >= leaf.entries.size();
    const std::size_t at = goes_up ? index - leaf.entries.size() : index;
    std::vector<Entry>& entries = (goes_up ? *upper : leaf).entries;
    if (entries.size() == entries.capacity()) {
      entries.reserve(std::clamp<std::size_t>(4 * entries.size(), 4, kMostEntries));
    }
    Entry& entry = *entries.emplace(entries.begin() + static_cast<std::ptrdiff_t>(at));
    entry.key = key;
    return {&entry.value, true, std::move(upper)};
  }

  /// Halves a node that overflows at `index`, or leaves it full if that is its end: rising keys fill their nodes.
  template <class Items>
  static Link split(Node& node, Items Node::*items, std::size_t most, std::size_t index) {
    Items& all = node.*items;
    const auto middle = all.begin() + static_cast<std::ptrdiff_t>(index == most ? most : most / 2);
    Link upper(new Node);
    ((*upper).*items).assign(std::make_move_iterator(middle), std::make_move_iterator(all.end()));
    all.erase(middle, all.end());
    return upper;
  }

  static bool erase_below(Link& link, const K& key) {
    Node& node = own(link);
    if (node.is_leaf()) {
      const auto [index, found] = position(node, key);
      if (found) node.entries.erase(node.entries.begin() + static_cast<std::ptrdiff_t>(index));
      return found;
    }
    const std::size_t i = child_for(node, key);
    if (!erase_below(node.children[i].node, key)) return false;
    if (node.children[i].node->fill() == 0) {
      node.children.erase(node.children.begin() + static_cast<std::ptrdiff_t>(i));
    } else if (i + 1 < node.children.size()) {
      join(node, i);
    }
    return true;
  }

  /// Merges a child with its right neighbour if the two fill no more than half a node.
  static void join(Node& parent, std::size_t i) {
    Node& left = *parent.children[i].node;
    const Child& next = parent.children[i + 1];
    const Node& right = *next.node;
    if (left.fill() + right.fill() > (left.is_leaf() ? kMostEntries : kMostChildren) / 2) return;
    left.entries.insert(left.entries.end(), right.entries.begin(), right.entries.end());
    const std::size_t first = left.children.size();
    left.children.insert(left.children.end(), right.children.begin(), right.children.end());
    if (!right.is_leaf()) left.children[first].low = next.low;  // no longer a first child
    parent.children.erase(parent.children.begin() + static_cast<std::ptrdiff_t>(i) + 1);
  }

  Link root_;
  std::size_t size_ = 0;
};

/// The value of a set's entries.
struct Unit {
  friend bool operator==(const Unit&, const Unit&) = default;
};
template <class K>
using CowSet = CowMap<K, Unit>;

}  // namespace kraft::metadata
