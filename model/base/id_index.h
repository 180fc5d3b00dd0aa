// Says in constant time whether an id is in a list that is stored beside the index. The index only repeats what the
// list says, so it is not hashed or printed with a node's state.
#pragma once

#include <cstddef>
#include <cstdint>

#include "model/base/small_vec.h"
#include "model/base/value.h"

namespace model {

template <typename Id>
class IdIndex {
 public:
  NO_FIELDS();

  // Returns false if the id was there already.
  bool insert(Id id) {
    while (words_.size() <= word_of(id)) words_.push_back(0);
    std::uint64_t& word = words_[word_of(id)];
    const bool is_new = (word & bit_of(id)) == 0;
    word |= bit_of(id);
    return is_new;
  }
  void erase(Id id) {
    if (word_of(id) < words_.size()) words_[word_of(id)] &= ~bit_of(id);
  }

 private:
  static std::size_t word_of(Id id) { return static_cast<std::size_t>(id) / 64; }
  static std::uint64_t bit_of(Id id) { return std::uint64_t{1} << (static_cast<std::size_t>(id) % 64); }

  SmallVec<std::uint64_t, 1> words_;
};

}  // namespace model
