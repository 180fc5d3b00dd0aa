// Two sequence types for state that is copied and hashed often.
//
// FixedVec<T, N>: at most N trivially copyable elements in place. Going past N is a broken program:
// whatever fills one from input checks the size first.
// SmallVec<T, N>: N elements in place, the heap beyond that. Growing past 4 GiB throws std::bad_alloc.
//
// Boost's static_vector and small_vector do the same and are 8 bytes larger each. A node's state holds thousands.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

#include "model/base/ensure.h"
#include "model/base/value.h"

namespace model {

// std::any_of for sequences of two or three elements: its unrolled loop takes longer to set up than to run there.
template <typename Items, typename Which>
[[gnu::always_inline]] inline bool has_any(const Items& items, Which&& which) {
  for (const auto& item : items) {
    if (which(item)) return true;
  }
  return false;
}

[[gnu::always_inline]] inline std::size_t checked_index(std::size_t index, [[maybe_unused]] std::size_t size) {
  ENSURE_INDEX(index < size);
  return index;
}

template <typename T, std::size_t N>
class FixedVec {
  static_assert(std::is_trivially_copyable_v<T> && N < 256);

 public:
  using value_type = T;
  FixedVec() = default;
  FixedVec(std::initializer_list<T> values) {
    for (const T& value : values) push_back(value);
  }
  static constexpr std::size_t capacity() { return N; }
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T* begin() { return items_.data(); }
  T* end() { return items_.data() + size_; }
  const T* begin() const { return items_.data(); }
  const T* end() const { return items_.data() + size_; }
  T& operator[](std::size_t i) { return items_[checked_index(i, size_)]; }
  const T& operator[](std::size_t i) const { return items_[checked_index(i, size_)]; }
  const T& front() const { return (*this)[0]; }
  const T& back() const { return (*this)[size() - 1]; }
  void push_back(const T& value) {
    ENSURE(size_ < N);
    items_[size_] = value;
    ++size_;
  }
  void clear() { size_ = 0; }
  void erase(const T* at) {
    ENSURE_INDEX(begin() <= at && at < end());
    std::copy(at + 1, static_cast<const T*>(end()), begin() + (at - begin()));
    --size_;
  }
  bool contains(const T& value) const {
    return has_any(*this, [&](const T& item) { return item == value; });
  }
  void remove(const T& value) {
    const T* at = std::find(begin(), end(), value);
    if (at != end()) erase(at);
  }
  friend bool operator==(const FixedVec& a, const FixedVec& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  std::uint8_t size_ = 0;
  std::array<T, N> items_{};
};

template <typename T, std::size_t N>
class SmallVec {
 public:
  using value_type = T;
  SmallVec() {}  // not defaulted: `SmallVec{}` would zero the unused places
  SmallVec(std::initializer_list<T> values) {
    for (const T& value : values) push_back(value);
  }
  SmallVec(const SmallVec& other) { append_copies(other); }
  SmallVec(SmallVec&& other) noexcept { take(other); }
  SmallVec& operator=(const SmallVec& other) {
    if (this != &other) {
      clear();
      append_copies(other);
    }
    return *this;
  }
  SmallVec& operator=(SmallVec&& other) noexcept {
    if (this != &other) {
      release();
      take(other);
    }
    return *this;
  }
  ~SmallVec() { release(); }

  std::size_t size() const { return static_cast<std::size_t>(end() - begin()); }
  bool empty() const { return used_bytes_ == 0; }
  T* data() { return items_; }
  const T* data() const { return items_; }
  T* begin() { return data(); }
  T* end() { return at_byte(used_bytes_); }
  const T* begin() const { return data(); }
  const T* end() const { return at_byte(used_bytes_); }
  T& operator[](std::size_t i) { return data()[checked_index(i, size())]; }
  const T& operator[](std::size_t i) const { return data()[checked_index(i, size())]; }
  T& front() { return (*this)[0]; }
  const T& front() const { return (*this)[0]; }
  T& back() { return *last(); }
  const T& back() const { return *last(); }

  void push_back(const T& value) { emplace_back(value); }
  void push_back(T&& value) { emplace_back(std::move(value)); }
  template <typename... A>
  [[gnu::always_inline]] T& emplace_back(A&&... arguments) {
    // The value is made first: an argument may refer to an element that moves.
    if (used_bytes_ == capacity_bytes_) return grow_and_push(T{std::forward<A>(arguments)...});
    const std::uint32_t before = used_bytes_;
    void* const at = at_byte(before);
    T* made = nullptr;
    // Braces would zero the whole of a large value first. `new const T` compiles only if no member needs that.
    if constexpr (sizeof...(A) == 0 && requires { new const T; }) {
      made = ::new (at) T;
    } else {
      made = ::new (at) T{std::forward<A>(arguments)...};
    }
    used_bytes_ = before + kItemBytes;  // only now: a value that could not be made must not be destroyed
    return *made;
  }
  void pop_back() {
    ENSURE_INDEX(!empty());
    used_bytes_ -= kItemBytes;
    std::destroy_at(end());
  }
  void clear() {
    for (T& item : *this) {
      if constexpr (requires { item.needs_destructor(); }) {
        if (!item.needs_destructor()) continue;
      }
      std::destroy_at(&item);
    }
    used_bytes_ = 0;
  }
  T* erase(T* at) {
    ENSURE_INDEX(begin() <= at && at < end());
    std::move(at + 1, end(), at);
    pop_back();
    return at;
  }
  T* erase(T* first, T* last) {
    ENSURE_INDEX(begin() <= first && first <= last && last <= end());
    if (first == last) return first;  // moving an element onto itself would empty it
    T* kept = std::move(last, end(), first);
    while (end() != kept) pop_back();
    return first;
  }
  bool contains(const T& value) const {
    return has_any(*this, [&](const T& item) { return item == value; });
  }
  void remove(const T& value) {
    T* at = std::find(begin(), end(), value);
    if (at != end()) erase(at);
  }
  friend bool operator==(const SmallVec& a, const SmallVec& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  static constexpr std::uint32_t kItemBytes = sizeof(T);
  static constexpr std::uint32_t kInlineBytes = N * kItemBytes;
  static constexpr std::size_t kMaxSize = UINT32_MAX / kItemBytes;

  T* at_byte(std::uint32_t byte) const { return reinterpret_cast<T*>(reinterpret_cast<std::byte*>(items_) + byte); }
  T* last() const {
    ENSURE_INDEX(!empty());
    return at_byte(used_bytes_) - 1;
  }
  T* inline_items() { return reinterpret_cast<T*>(storage_); }
  bool is_on_heap() const { return static_cast<const void*>(items_) != storage_; }
  [[gnu::noinline, gnu::cold]] T& grow_and_push(T&& made) {
    if (size() == kMaxSize) throw std::bad_alloc();
    grow(std::min(size() * 2 + 1, kMaxSize));
    T* const added = ::new (static_cast<void*>(end())) T(std::move(made));
    used_bytes_ += kItemBytes;
    return *added;
  }
  void append_copies(const SmallVec& other) {
    if (other.used_bytes_ > capacity_bytes_) grow(other.size());
    std::uninitialized_copy(other.begin(), other.end(), data());
    used_bytes_ = other.used_bytes_;
  }
  void take(SmallVec& other) noexcept {
    if (other.is_on_heap()) [[unlikely]] {
      items_ = std::exchange(other.items_, other.inline_items());
      used_bytes_ = std::exchange(other.used_bytes_, 0U);
      capacity_bytes_ = std::exchange(other.capacity_bytes_, kInlineBytes);
      return;
    }
    const std::uint32_t bytes = used_bytes_ = std::exchange(other.used_bytes_, 0U);
    T* const from = other.items_;
    // The bound N lets the compiler replace the loop with a few moves.
    for (std::size_t i = 0; i < N && i * kItemBytes < bytes; ++i) {
      std::construct_at(inline_items() + i, std::move(from[i]));
      std::destroy_at(from + i);
    }
  }
  // Out of line: it is rare, and must not keep the common case from being inlined.
  [[gnu::noinline]] void grow(std::size_t wanted) {
    static_assert(alignof(T) <= alignof(std::max_align_t));
    // A long log grows where it is: realloc moves its pages without touching them.
    const bool is_moved = std::is_trivially_copyable_v<T> && is_on_heap();
    T* items = static_cast<T*>(std::realloc(is_moved ? static_cast<void*>(items_) : nullptr, wanted * sizeof(T)));
    if (items == nullptr) throw std::bad_alloc();
    if (!is_moved) {
      std::uninitialized_move(begin(), end(), items);
      std::destroy(begin(), end());
      if (is_on_heap()) std::free(items_);
    }
    items_ = items;
    capacity_bytes_ = static_cast<std::uint32_t>(wanted * kItemBytes);
  }
  void release() {
    clear();
    if (!is_on_heap()) [[likely]]
      return;
    std::free(items_);
    items_ = inline_items();
    capacity_bytes_ = kInlineBytes;
  }

  T* items_ = inline_items();
  // Both count bytes, so that end() and emplace_back() need no multiplication.
  std::uint32_t used_bytes_ = 0;
  std::uint32_t capacity_bytes_ = kInlineBytes;
  alignas(T) std::byte storage_[N * sizeof(T)];
};

template <typename T, std::size_t N>
void hash_append(Hasher& hasher, const FixedVec<T, N>& values) {
  hasher.add(values.size());
  for (const auto& value : values) hash_append(hasher, value);
}
template <typename T, std::size_t N>
void hash_append(Hasher& hasher, const SmallVec<T, N>& values) {
  hasher.add(values.size());
  for (const auto& value : values) hash_append(hasher, value);
}

}  // namespace model
