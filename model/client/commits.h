// The positions in each commit of one consumer. Records have no content in the model, so requests and logs carry only
// the number of a commit, and this table stands for the content.
#pragma once

#include <cstdint>
#include <vector>

#include "model/base/value.h"
#include "model/ids.h"

namespace model {

struct CommittedPosition {
  Offset offset = kUnknownOffset;
  LeaderEpoch epoch = kNoEpoch;  // of the record before it
  bool operator==(const CommittedPosition&) const = default;
};

class Commits {
 public:
  static constexpr bool kIsInternal = true;

  // Takes a position for each partition of the topic, and returns the number of the commit.
  std::int32_t add(const std::vector<CommittedPosition>& positions);
  // The offset is unknown if the commit has none for the partition with that number.
  CommittedPosition at(std::int32_t commit, std::size_t partition) const;
  std::int32_t latest() const { return count_ - 1; }

  friend void hash_append(Hasher& hasher, const Commits& commits) {
    hasher.add(static_cast<std::uint64_t>(commits.count_));
  }

 private:
  struct Changed {
    std::int32_t commit = 0;
    CommittedPosition to;
  };
  std::vector<std::vector<Changed>> changes_;  // by partition
  std::int32_t count_ = 0;
};

}  // namespace model
