// The topics as the metadata log has them. Every process of a cluster holds the same thousands of topics, and an
// invariant compares them after each commit. Copies of a table therefore share their rows, and a table keeps a hash of
// its rows up to date, as a PartitionTable does.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/base/shared.h"
#include "model/base/value.h"
#include "model/data/znode.h"

namespace model {

struct TopicRegistration {
  bool exists = false;
  TopicSettings settings;  // the configured ones before the first ConfigRecord
  FIELDS(exists, settings);
  bool operator==(const TopicRegistration&) const = default;
};

class TopicTable {
 public:
  TopicTable() = default;
  explicit TopicTable(std::vector<TopicRegistration> rows);

  std::size_t size() const { return rows_.is_empty() ? 0 : rows_->size(); }
  const TopicRegistration& operator[](std::size_t i) const { return (*rows_)[i]; }
  const TopicRegistration* begin() const { return rows_.is_empty() ? nullptr : rows_->data(); }
  const TopicRegistration* end() const { return begin() + size(); }

  // Replaces row i in this table alone.
  void set(std::size_t i, TopicRegistration row);

  bool operator==(const TopicTable& other) const { return content_ == other.content_; }
  friend void hash_append(Hasher& hasher, const TopicTable& table) { hasher.add(table.content_); }

 private:
  Shared<std::vector<TopicRegistration>> rows_;
  std::uint64_t content_ = 0;  // the sum of the hashes of all rows
};

}  // namespace model
