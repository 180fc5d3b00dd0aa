// A sequence from which the oldest element is usually taken first. That takes constant time on average, however many
// elements wait. N elements are stored in place.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>

#include "model/base/small_vec.h"
#include "model/base/value.h"

namespace model {

template <typename T, std::size_t N>
class Queue {
 public:
  using value_type = T;

  std::size_t size() const { return items_.size() - taken_; }
  bool empty() const { return items_.empty(); }
  T* begin() { return items_.begin() + taken_; }
  T* end() { return items_.end(); }
  const T* begin() const { return items_.begin() + taken_; }
  const T* end() const { return items_.end(); }
  const T& operator[](std::size_t i) const { return items_[taken_ + i]; }
  T& front() { return items_[taken_]; }
  const T& front() const { return items_[taken_]; }
  T& back() { return items_.back(); }

  T& push_back(T value) { return items_.emplace_back(std::move(value)); }
  // Inserts the value behind `older` elements. The time grows with their number if an element has been taken since the
  // queue was last compacted, and otherwise with the size.
  void insert(std::size_t older, T value) {
    if (taken_ == 0) {
      push_back(std::move(value));
      std::rotate(begin() + older, end() - 1, end());
      return;
    }
    --taken_;
    *std::move(begin() + 1, begin() + 1 + older, begin()) = std::move(value);
  }

  // Removes the element and returns it. The time grows with the number of older elements.
  T take(T* at) {
    T value = std::move(*at);
    std::move_backward(begin(), at, at + 1);
    ++taken_;
    if (taken_ >= size()) items_.erase(items_.begin(), items_.begin() + std::exchange(taken_, 0));
    return value;
  }

 private:
  SmallVec<T, N> items_;
  std::size_t taken_ = 0;  // the first items have been moved out
};

template <typename T, std::size_t N>
void hash_append(Hasher& hasher, const Queue<T, N>& values) {
  hasher.add(values.size());
  for (const T& value : values) hash_append(hasher, value);
}

}  // namespace model
