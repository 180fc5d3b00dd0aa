// The partitions as the metadata log has them. In a large cluster hundreds of processes hold the same hundred thousand,
// and most records change one. So copies of a table share its rows, in blocks, until one of them changes a row.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/base/shared.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/data/znode.h"
#include "model/ids.h"
#include "model/metadata/records.h"

namespace model {

struct PartitionRegistration {
  bool exists = false;
  bool recovering = false;  // its leader was chosen by an unclean election
  ReplicaAssignment assignment;
  Replicas isr;
  Replicas eligible_leader_replicas, last_known_elr;  // KIP-966
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  PartitionEpoch partition_epoch = -1;
  SmallVec<ReplicaKey, 1> directories;  // of replicas whose log is not on their broker's first disk
  FIELDS(exists, recovering, assignment, isr, eligible_leader_replicas, last_known_elr, leader, leader_epoch,
         partition_epoch, directories);
  bool operator==(const PartitionRegistration&) const = default;
};

class PartitionTable {
 public:
  PartitionTable() = default;
  explicit PartitionTable(std::size_t size);  // none of them exists yet

  std::size_t size() const { return root_.is_empty() ? 0 : root_->size; }
  const PartitionRegistration& operator[](std::size_t i) const { return root_->blocks[i / kBlock]->rows[i % kBlock]; }

  // Whether a partition is not led by its preferred replica; whether one has no leader.
  bool any_imbalanced() const { return !root_.is_empty() && root_->imbalanced > 0; }
  bool any_leaderless() const { return !root_.is_empty() && root_->leaderless > 0; }

  // Lets `edit` change row i, for this table alone.
  template <typename Edit>
  void change(std::size_t i, Edit&& edit) {
    Root& root = root_.own();
    PartitionRegistration& row = root.blocks[i / kBlock].own().rows[i % kBlock];
    count(root, i, row, -1);
    edit(row);
    count(root, i, row, 1);
  }

  // Visits the places at which two tables of one size differ, ascending, and perhaps some at which they do not.
  template <typename Visit>
  void for_each_change(const PartitionTable& before, Visit&& visit) const {
    if (root_.is_one_with(before.root_)) return;
    for (std::size_t b = 0; b < root_->blocks.size(); ++b) {
      if (root_->blocks[b].is_one_with(before.root_->blocks[b])) continue;
      for (std::size_t i = b * kBlock; i < std::min(size(), (b + 1) * kBlock); ++i) visit(i);
    }
  }

  // Takes the rows of `other` if they are the same, so that both are kept once.
  void share_with(const PartitionTable& other) {
    if (!root_.is_one_with(other.root_) && *this == other) root_ = other.root_;
  }

  bool operator==(const PartitionTable& other) const {
    return root_.is_one_with(other.root_) || (size() == other.size() && root_->content == other.root_->content);
  }
  friend void hash_append(Hasher& hasher, const PartitionTable& table) {
    hasher.add(table.size());
    hasher.add(table.size() == 0 ? 0 : table.root_->content);
  }

  class Iterator {
   public:
    using difference_type = std::ptrdiff_t;
    using value_type = PartitionRegistration;
    using reference = const PartitionRegistration&;
    Iterator(const PartitionTable& table, std::size_t at) : table_(&table), at_(at) {}
    reference operator*() const { return (*table_)[at_]; }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    bool operator==(const Iterator& other) const { return at_ == other.at_; }

   private:
    const PartitionTable* table_;
    std::size_t at_;
  };
  Iterator begin() const { return {*this, 0}; }
  Iterator end() const { return {*this, size()}; }

 private:
  static constexpr std::size_t kBlock = 64;
  struct Block {
    std::vector<PartitionRegistration> rows;
  };
  struct Root {
    std::size_t size = 0;
    std::uint64_t content = 0;  // the sum of the hashes of all rows that are not empty
    std::int32_t imbalanced = 0, leaderless = 0;
    std::vector<Shared<Block>> blocks;
  };

  static void count(Root& root, std::size_t i, const PartitionRegistration& row, std::int32_t sign) {
    if (!row.exists && row == PartitionRegistration{}) return;
    Hasher hasher;
    hasher.add(i);
    hash_append(hasher, row);
    root.content += static_cast<std::uint64_t>(sign) * hasher.value();
    if (!row.exists) return;
    if (row.leader != row.assignment.replicas.front()) root.imbalanced += sign;
    if (row.leader == kNoNode) root.leaderless += sign;
  }

  Shared<Root> root_;
};

}  // namespace model
