#include "reports/text/loss_words.h"

namespace reports {

// reports/page/src/picture/korean.ts translates each clause.
LossWords words_of_loss(sim::LossCause cause) {
  using enum model::LossReason;
  if (cause.has_lost_disk)
    return {"lost disk, no replica that could lead still had them",
            "No replica that can lead has kept [c:it|them] on disk."};
  switch (cause.reason) {
    case none:
      return {"Kafka's guarantee is broken", "Kafka promises that this cannot happen."};
    case acks:
      return {"acks=1, the leader did not wait for its followers",
              "With acks=1, the old leader did not wait for its followers."};
    case unclean_election:
      return {"unclean election, a replica outside the ISR leads", "The unclean election has caused this."};
    case power_loss:
      return {"power loss, no replica that could lead still had them",
              "No replica that can lead has kept [c:it|them] on disk."};
    case lost_isr_write:
      return {"before KIP-497, the leader never learned that its ISR change was stored",
              "By a Kafka bug, the old leader missed its own ISR change."};
    case reassignment:
      return {"reassignment, the ISR kept a replica that was being removed",
              "By a Kafka bug, the ISR kept a replica that was being removed."};
    case forgotten_isr_change:
      return {"the leader had abandoned an ISR change that was applied anyway",
              "By a Kafka bug, the old leader forgot an ISR change."};
    case raised_min_isr:
      return {"the leader had not heard yet that min.insync.replicas was raised",
              "By a Kafka bug, the old leader used an old min.insync.replicas."};
    case skipped_leader_epoch:
      return {"the leader skipped an epoch and trusted stale follower offsets",
              "By a Kafka bug, the old leader trusted outdated follower offsets."};
    case reused_sequence:
      return {"the producer reused a sequence number, so the leader took new records for a duplicate",
              "By a Kafka bug, the producer reused a sequence number."};
    case fixed_replication_bug:
      return {"a flaw in replication that a later release has fixed", "A later Kafka release has fixed this bug."};
  }
  return {};
}

}  // namespace reports
