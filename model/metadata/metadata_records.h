// The records of one batch. Every process of a cluster has a copy of the metadata log; copies of a batch share its
// records.
#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <utility>

#include "model/base/shared.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/metadata/records.h"

namespace model {

class MetadataRecords {
 public:
  using List = SmallVec<MetadataRecord, 1>;
  using value_type = MetadataRecord;
  MetadataRecords() = default;
  MetadataRecords(std::initializer_list<MetadataRecord> records) : MetadataRecords(List(records)) {}
  MetadataRecords(List records) : size_(records.size()), list_(std::move(records)) {
    for (const MetadataRecord& record : *list_) hash_append(content_, record);
  }

  std::size_t size() const { return size_; }
  std::uint64_t content() const { return content_.value(); }  // a hash of all records
  bool empty() const { return size() == 0; }
  const MetadataRecord& operator[](std::size_t i) const { return (*list_)[i]; }
  const MetadataRecord* begin() const { return list_.is_empty() ? nullptr : list_->begin(); }
  const MetadataRecord* end() const { return list_.is_empty() ? nullptr : list_->end(); }
  bool operator==(const MetadataRecords& other) const {
    return list_.is_one_with(other.list_) || std::equal(begin(), end(), other.begin(), other.end());
  }

  void push_back(const MetadataRecord& record) {
    if (list_.is_empty()) list_ = Shared(List{});
    list_.own().push_back(record);
    ++size_;
    hash_append(content_, record);
  }

 private:
  // Hundreds of logs hold the same records, and each is searched and judged.
  std::size_t size_ = 0;
  Hasher content_;
  Shared<List> list_;
};

inline void hash_append(Hasher& hasher, const MetadataRecords& records) {
  hasher.add(records.size());
  for (const MetadataRecord& record : records) hash_append(hasher, record);
}

}  // namespace model
