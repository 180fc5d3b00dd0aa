// Records that a leader of the metadata quorum writes at once, without waiting for more.
#pragma once

#include <cstdint>

#include "tests/support/model/raft/stepped_quorum.h"

namespace sim::test {

inline void append_records(SteppedMember& leader, std::int32_t records) {
  model::SmallVec<model::MetadataRecord, 1> made;
  for (std::int32_t i = 0; i < records; ++i) made.emplace_back(model::NoOpRecord{});
  leader.with([&](const model::Context& context, model::Raft raft) {
    return model::prepare_append(context, raft, raft.memory.epoch, made);
  });
  leader.fire(model::TimerKind::quorum_linger);
}

}  // namespace sim::test
