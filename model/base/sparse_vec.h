// A vector of which most places hold the usual value. It has its places in stretches, and a stretch takes memory only
// once one of its places is used. A broker of a large cluster has few of the cluster's partitions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "model/base/value.h"

namespace model {

template <typename T, std::size_t kStretch = 16>
class SparseVec {
 public:
  using value_type = T;
  SparseVec() = default;
  void assign(std::size_t size, const T& usual) {
    size_ = size;
    usual_ = usual;
    stretches_.assign((size + kStretch - 1) / kStretch, {});
    first_ = {};
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  [[gnu::always_inline]] const T& operator[](std::size_t i) const {
    return i < first_.size ? first_.places[i] : look_up(i);
  }
  // A caller that may change a place uses it.
  [[gnu::always_inline]] T& operator[](std::size_t i) { return i < first_.size ? first_.places[i] : use(i); }
  T& front() { return (*this)[0]; }
  // Null: no place of its stretch is used.
  T* find(std::size_t i) {
    std::vector<T>& stretch = stretches_[i / kStretch];
    return stretch.empty() ? nullptr : &stretch[i % kStretch];
  }
  // The first place from i on whose stretch is used; size() if there is none.
  std::size_t next_used(std::size_t i) const {
    while (i < size_ && stretches_[i / kStretch].empty()) i = (i / kStretch + 1) * kStretch;
    return std::min(i, size_);
  }
  // visit(place, value), ascending, where the stretch is used.
  template <typename Visit>
  void for_each_used(Visit&& visit) {
    for (std::size_t i = next_used(0); i < size_; i = next_used(i + 1))
      visit(i, stretches_[i / kStretch][i % kStretch]);
  }

  template <typename Which>
  bool any_used(Which&& which) const {
    return std::any_of(stretches_.begin(), stretches_.end(), [&](const std::vector<T>& stretch) {
      return std::any_of(stretch.begin(), stretch.end(), which);
    });
  }

  class Iterator {
   public:
    using difference_type = std::ptrdiff_t;
    using value_type = T;
    Iterator(const SparseVec& values, std::size_t at) : values_(&values), at_(at) {}
    const T& operator*() const { return (*values_)[at_]; }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    bool operator==(const Iterator& other) const { return at_ == other.at_; }

   private:
    const SparseVec* values_;
    std::size_t at_;
  };
  Iterator begin() const { return {*this, 0}; }
  Iterator end() const { return {*this, size_}; }

 private:
  // The short way to the first stretch, which is all that a small cluster has. A copy has to find its own.
  struct Shortcut {
    Shortcut() = default;
    Shortcut(const Shortcut&) noexcept {}
    Shortcut& operator=(const Shortcut&) noexcept {
      size = 0;
      return *this;
    }
    T* places = nullptr;
    std::size_t size = 0;
  };

  [[gnu::noinline, gnu::cold, gnu::pure]] const T& look_up(std::size_t i) const {
    const std::vector<T>& stretch = stretches_[i / kStretch];
    return stretch.empty() ? usual_ : stretch[i % kStretch];
  }
  [[gnu::noinline, gnu::cold]] T& use(std::size_t i) {
    std::vector<T>& stretch = stretches_[i / kStretch];
    if (stretch.empty()) stretch.assign(std::min(kStretch, size_ - i / kStretch * kStretch), usual_);
    if (i < kStretch) {
      first_.places = stretch.data();
      first_.size = stretch.size();
    }
    return stretch[i % kStretch];
  }

  Shortcut first_;
  std::size_t size_ = 0;
  T usual_{};
  std::vector<std::vector<T>> stretches_;  // empty: each of its places has the usual value
};

// Whether a stretch is used makes no difference.
template <typename T, std::size_t kStretch>
void hash_append(Hasher& hasher, const SparseVec<T, kStretch>& values) {
  hasher.add(values.size());
  for (const T& value : values) hash_append(hasher, value);
}

}  // namespace model
