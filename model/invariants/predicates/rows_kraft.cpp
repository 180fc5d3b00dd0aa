// KRaft mode: the controller above the metadata log, and brokers as it sees them.
#include <algorithm>
#include <array>

#include "model/invariants/liveness.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

// --- the controller -------------------------------------------------------------------------------

bool controller_claims_its_own_epoch(const View& view, const Told& told, Breach& breach) {
  const auto& claim = std::get<BelievesController>(told.fact);
  const RaftMemory* raft = raft_at(view, told.teller);
  if (!view.config.is_kraft() || raft == nullptr) return true;
  const auto& claimed = quorum(view).claimed;
  const bool is_taken = std::find(claimed.begin(), claimed.end(), claim.epoch) != claimed.end();
  if (!is_taken && raft->epoch == claim.epoch && is_leader(*raft)) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " acts as controller in epoch " + number_text(claim.epoch) +
                (is_taken ? ", in which another controller has acted" : ", in which it does not lead the quorum");
  return false;
}

// Whether the image is what the log says up to the offset that the image has read.
bool is_the_logs_word(const View& view, const MetadataImage& image) {
  if (image.offset >= quorum(view).idle_since && is_equal_but_for_no_ops(image, quorum(view).image)) return true;
  const auto& images = quorum(view).images;
  const auto at = std::lower_bound(images.begin(), images.end(), image.offset,
                                   [](const ImageAt& known, Offset offset) { return known.offset < offset; });
  return at == images.end() || at->offset != image.offset || at->hash == hash_of(image);
}

bool images_are_the_logs_word(const View& view, const Told& told, Breach& breach) {
  const QuorumController* controller = controller_at(view, told.teller);
  const MetadataImage* published = published_at(view, told.teller);
  const bool controller_is = controller == nullptr || is_the_logs_word(view, controller->stable);
  if (controller_is && (published == nullptr || is_the_logs_word(view, *published))) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + "'s " + (controller_is ? "published metadata" : "controller") +
                " is not what the metadata log says up to offset " +
                number_text(controller_is ? published->offset : controller->stable.offset);
  return false;
}

bool renouncing_reverts(const View& view, const Told& told, Breach& breach) {
  const QuorumController* controller = controller_at(view, told.teller);
  if (!view.config.is_kraft() || controller == nullptr) return true;
  if (is_active(*controller)) return true;  // in office again within the step
  if (controller->stable.offset <= committed_end(quorum(view)) && is_the_logs_word(view, controller->stable))
    return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " is no longer controller, and keeps what was never committed";
  return false;
}

// --- brokers --------------------------------------------------------------------------------------

bool broker_epochs_grow(const View& view, const Told& told, Breach& breach) {
  const auto& registered = std::get<BrokerRegistered>(told.fact);
  if (!view.config.is_kraft()) return true;
  const BrokerHistory& past = view.history.brokers[static_cast<std::size_t>(registered.broker)];
  if (past.registrations == 0) return true;
  // A process that missed the answer and registers again keeps its epoch.
  const bool may_be_equal = incarnation_of(view, told.teller, registered) == past.incarnation;
  const bool grows = may_be_equal ? registered.session >= past.session : registered.session > past.session;
  if (grows && registered.session <= registered.zxid) return true;
  breach.broker = registered.broker;
  breach.what = name_of(view, registered.broker) + " is registered with broker epoch " +
                number_text(registered.session) + " at offset " + number_text(registered.zxid) + " after epoch " +
                number_text(past.session);
  return false;
}

// --- partitions -----------------------------------------------------------------------------------

bool inactive_brokers_lead_nothing(const View& view, PartitionId p, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  const MetadataImage& image = quorum(view).image;
  const PartitionRegistration& partition = image.partitions[index(p)];
  if (!partition.exists) return true;
  if (partition.leader != kNoNode && !is_active(image, partition.leader)) {
    breach.broker = partition.leader;
    breach.what = name_of(view, partition.leader) + " is stored as leader, and is fenced or shutting down";
    return false;
  }
  // The last member stays in an ISR without a leader: otherwise it would be forgotten which replica has the records.
  const bool is_last = partition.leader == kNoNode && partition.isr.size() == 1;
  for (const NodeId member : partition.isr) {
    if (is_last || is_active(image, member)) continue;
    breach.broker = member;
    breach.what = name_of(view, member) + " is stored in the ISR, and is fenced or shutting down";
    return false;
  }
  return true;
}

bool eligible_replicas_are_consistent(const View& view, PartitionId p, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  const PartitionRegistration& partition = quorum(view).image.partitions[index(p)];
  if (!partition.exists || partition.eligible_leader_replicas.empty()) return true;
  const std::int32_t min_isr =
      quorum(view).image.topics[index(view.config.partitions[index(p)].topic)].settings.min_insync_replicas;
  for (const NodeId member : partition.eligible_leader_replicas) {
    if (!partition.isr.contains(member)) continue;
    breach.broker = member;
    breach.what = name_of(view, member) + " is stored as eligible, and is in the ISR too";
    return false;
  }
  if (static_cast<std::int32_t>(partition.isr.size()) < min_isr) return true;
  breach.what = "eligible leader replicas are stored although the ISR has min.insync.replicas members";
  return false;
}

// An eligible replica can be elected without loss: no record could be committed after it left the ISR. If its machine
// loses records later, the replica stays eligible until the broker's next process registers. Then the controller
// removes it (ReplicationControlManager.handleBrokerUncleanShutdown), and it cannot be elected before that.
bool eligible_replicas_are_complete(const View& view, PartitionId p, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  const PartitionHistory& past = history_of(view, p);
  for (const NodeId member : past.eligible_leader_replicas) {
    const Offset held = past.replicas[static_cast<std::size_t>(member)].committed_held;
    if (held >= past.committed.end() || has_lost_since_registration(view, member)) continue;
    breach.broker = member;
    breach.what = name_of(view, member) + " is eligible to lead and holds committed records only below offset " +
                  number_text(held) + " of " + number_text(past.committed.end());
    return false;
  }
  return true;
}

// --- when the faults are over ---------------------------------------------------------------------

bool quorum_has_a_leader(const View& view, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  const NodeId leader = quorum_leader_of(view.nodes);
  if (leader == kNoNode) {
    breach.what = "a majority of the voters is alive, but the quorum has no leader";
    return false;
  }
  const LeaderEpoch epoch = raft_at(view, leader)->epoch;
  for (std::size_t id = 0; id < view.nodes.size(); ++id) {
    const auto node = node_id(id);
    const RaftMemory* raft = raft_at(view, node);
    if (raft == nullptr || raft->shutting_down || (raft->epoch == epoch && leader_of(*raft) == leader)) continue;
    breach.broker = node;
    breach.what = name_of(view, node) + " has not heard that " + name_of(view, leader) + " leads the quorum in epoch " +
                  number_text(epoch);
    return false;
  }
  return true;
}

bool metadata_has_arrived(const View& view, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  const MetadataImage& image = quorum(view).image;
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    const auto broker = node_id(id);
    const MetadataImage* published = published_at(view, broker);
    if (published == nullptr || !is_alive(view, broker)) continue;
    if (published->partitions == image.partitions && published->brokers == image.brokers) continue;
    breach.broker = broker;
    breach.what = name_of(view, broker) + " has read the metadata log up to offset " + number_text(published->offset) +
                  ", but its view of partitions and brokers differs from the log up to offset " +
                  number_text(image.offset);
    return false;
  }
  return true;
}

bool has_fresh_commit(const View& view) {
  return view.history.writes.moment.now.us < quorum(view).changed_at.us + kCommitSpreads.us;
}

bool brokers_are_seen_as_they_are(const View& view, Breach& breach) {
  if (!view.config.is_kraft()) return true;
  for (const BrokerRegistration& registration : quorum(view).image.brokers) {
    const BrokerPhase phase = broker_at(view, registration.broker).memory.phase;
    const bool runs = phase == BrokerPhase::running || phase == BrokerPhase::loading;
    const bool is_gone = phase == BrokerPhase::down;
    if ((!runs || !registration.fenced) && (!is_gone || registration.fenced)) continue;
    breach.broker = registration.broker;
    breach.what = name_of(view, registration.broker) +
                  (runs ? " is alive, but is still fenced" : " has been down for a long time, but is not fenced");
    return false;
  }
  return true;
}

Duration election_time(const ClusterConfig& config) {
  const QuorumSettings& quorum = config.quorum;
  return quorum.controller_quorum_fetch_timeout * 2 + quorum.controller_quorum_election_timeout * 4 +
         quorum.controller_quorum_request_timeout * 2 + seconds(5);
}
Duration fencing_time(const ClusterConfig& config) {
  return election_time(config) + config.quorum.broker_session_timeout * 5 / 4 + seconds(10);
}

// --- preconditions --------------------------------------------------------------------------------

bool is_in_kraft_mode(const View& view, const Told&) { return view.config.is_kraft(); }
bool has_registered_in_the_log(const View& view, const Told& told) {
  const auto& registered = std::get<BrokerRegistered>(told.fact);
  return view.config.is_kraft() && view.history.brokers[static_cast<std::size_t>(registered.broker)].registrations > 0;
}
bool fences(const View&, const Told& told) { return std::get<BrokerChanged>(told.fact).fenced; }
bool is_elr(const View&, const Told& told) { return !std::get<ElrChanged>(told.fact).eligible_leader_replicas.empty(); }

const std::array kKraftRows{
    Invariant{
        .name = "controller-leads-quorum",
        .statement = "A controller acts only in an epoch in which its node leads the quorum, and no other controller "
                     "acts in that epoch.",
        .precondition = "a controller becomes active",
        .facts = facts_of<BelievesController>(),
        .exposed_by = facts_of<BelievesController>(),
        .occurs = is_in_kraft_mode,
        .allows = controller_claims_its_own_epoch,
        .broken_by = "quorum-minority-elects",
        .is_absolute = true,
    },
    Invariant{
        .name = "metadata-is-the-log",
        .statement =
            "Controllers and brokers that have read the metadata log up to the same offset hold the same metadata.",
        .precondition = "a high watermark of the metadata log moves",
        .facts = facts_of<MetadataHighWatermarkMoved, MetadataSnapshot>(),
        .exposed_by = facts_of<MetadataHighWatermarkMoved>(),
        .allows = images_are_the_logs_word,
        .broken_by = "standby-skips-records",
        .is_absolute = true,
    },
    Invariant{
        .name = "renouncing-reverts",
        .statement = "A controller that becomes inactive forgets what was never committed.",
        .precondition = "a controller becomes inactive",
        .facts = facts_of<ControllerResigned>(),
        .exposed_by = facts_of<ControllerResigned>(),
        .occurs = is_in_kraft_mode,
        .allows = renouncing_reverts,
        .broken_by = "keeps-uncommitted-on-renounce",
        .is_absolute = true,
    },
    Invariant{
        .name = "broker-epochs-grow",
        .statement = "Every new process of a broker is registered with a higher broker epoch.",
        .precondition = "a broker registers again",
        .facts = facts_of<BrokerRegistered>(),
        .exposed_by = facts_of<BrokerRegistered>(),
        .occurs = has_registered_in_the_log,
        .allows = broker_epochs_grow,
        .broken_by = "broker-epoch-reused",
        .is_absolute = true,
    },
    Invariant{
        .name = "inactive-brokers-lead-nothing",
        .statement =
            "A fenced broker, or one that is shutting down, neither leads nor is in an ISR, except as its last member.",
        .precondition = "a broker is fenced",
        .facts = facts_of<PartitionStateChanged, BrokerChanged, BrokerRegistered>(),
        .exposed_by = facts_of<BrokerChanged>(),
        .occurs = fences,
        .holds = inactive_brokers_lead_nothing,
        .broken_by = "fenced-broker-stays-in-isr",
        .relies_on = {Property::fencing},
    },
    Invariant{
        .name = "eligible-replicas-consistent",
        .statement = "Eligible leader replicas are not in the ISR, and none are kept once the ISR has "
                     "min.insync.replicas members.",
        .precondition = "a replica becomes eligible outside the ISR",
        .facts = facts_of<PartitionStateChanged, ElrChanged>(),
        .exposed_by = facts_of<ElrChanged>(),
        .occurs = is_elr,
        .holds = eligible_replicas_are_consistent,
        .broken_by = "elr-kept",
        .is_absolute = true,
    },
    Invariant{
        .name = "eligible-replicas-complete",
        .statement = "Every eligible leader replica holds everything that was committed, unless its machine has lost "
                     "records since its broker last registered.",
        .precondition = "a replica becomes eligible outside the ISR",
        .facts =
            facts_of<ElrChanged, HighWatermarkMoved, Truncated, LogLost, PartitionStateChanged, BrokerRegistered>(),
        .exposed_by = facts_of<ElrChanged>(),
        .occurs = is_elr,
        .holds = eligible_replicas_are_complete,
        .broken_by = "elr-kept",
        .relies_on = {Property::committed_log, Property::eligible_replicas},
    },
    Invariant{
        .name = "quorum-led",
        .statement = "While a majority of the voters is alive, the quorum has a leader that every member knows.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds_everywhere = quorum_has_a_leader,
        .settles = election_time,
        .broken_by = "never-gives-up-leader",
        .relies_on = {Property::controller, Property::node_view},
    },
    Invariant{
        .name = "metadata-arrives",
        .statement = "Every live broker acts on the metadata that was committed last.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds_everywhere = metadata_has_arrived,
        .settles = fencing_time,
        .is_under_way = has_fresh_commit,
        .broken_by = "broker-stops-reading",
        .relies_on = {Property::controller, Property::node_view},
    },
    Invariant{
        .name = "fencing-follows-life",
        .statement = "A live broker is not fenced, and a broker that has been down for a long time is fenced.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds_everywhere = brokers_are_seen_as_they_are,
        .settles = fencing_time,
        .broken_by = "unfences-at-log-end-only",
        .relies_on = {Property::controller, Property::node_view},
    },
};

}  // namespace

std::span<const Invariant> kraft_rows() { return kKraftRows; }

}  // namespace model
