// A vector of which most places hold the usual value. It has its places in stretches, and a stretch takes memory only
// once one of its places is used. A broker of a large cluster has few of the cluster's partitions.
#pragma once

#include <algorithm>
#include <bit>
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
    shift_ = static_cast<unsigned>(std::countr_zero(size < kLong ? kStretch : kStretch / 2));
    stretches_.assign((size + stretch_size() - 1) >> shift_, {});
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
    std::vector<T>& stretch = stretches_[i >> shift_];
    return stretch.empty() ? nullptr : &stretch[place_of(i)];
  }
  // The first place from i on whose stretch is used; size() if there is none.
  std::size_t next_used(std::size_t i) const {
    while (i < size_ && stretches_[i >> shift_].empty()) i = ((i >> shift_) + 1) << shift_;
    return std::min(i, size_);
  }
  // visit(place, value), ascending, where the stretch is used.
  template <typename Visit>
  void for_each_used(Visit&& visit) {
    for (std::size_t i = next_used(0); i < size_; i = next_used(i + 1)) visit(i, stretches_[i >> shift_][place_of(i)]);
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
  // From this size on a stretch has half as many places, because most places of a used stretch are wasted.
  static constexpr std::size_t kLong = 4096;
  static_assert(std::has_single_bit(kStretch) && kStretch > 1);

  std::size_t stretch_size() const { return std::size_t{1} << shift_; }
  std::size_t place_of(std::size_t i) const { return i & (stretch_size() - 1); }  // in its stretch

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
    const std::vector<T>& stretch = stretches_[i >> shift_];
    return stretch.empty() ? usual_ : stretch[place_of(i)];
  }
  [[gnu::noinline, gnu::cold]] T& use(std::size_t i) {
    std::vector<T>& stretch = stretches_[i >> shift_];
    if (stretch.empty()) stretch.assign(std::min(stretch_size(), size_ - (i - place_of(i))), usual_);
    if (i < stretch_size()) {
      first_.places = stretch.data();
      first_.size = stretch.size();
    }
    return stretch[place_of(i)];
  }

  Shortcut first_;
  std::size_t size_ = 0;
  unsigned shift_ = 0;  // a stretch has 2 ^ shift_ places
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
