// Defects of the metadata quorum: which member may lead it, what counts as committed. Most of them were Kafka's own.
#include <array>

#include "model/rules/defects.h"

namespace model {
namespace {

// "Half of us is enough." But then two leaders can have half each.
std::int32_t half(std::int32_t voters) { return voters < 2 ? 1 : voters / 2; }

constexpr std::array kQuorumDefects{
    Defect{"quorum-minority-elects", Modes::kraft, "Half of the voters elect a leader, and commit records.",
           [](Rules& rules) { rules.quorum.majority = half; }},
    Defect{"votes-twice", Modes::kraft, "A member votes for every candidate that asks, also twice in an epoch.",
           [](Rules& rules) { rules.quorum.votes_once_per_epoch = false; }},
    Defect{"votes-despite-leader", Modes::kraft,
           "A member that knows the epoch's leader, but does not follow that leader, grants its vote.",
           [](Rules& rules) { rules.quorum.known_leader_prevents_vote = false; }},
    Defect{"resigned-leader-votes", Modes::kraft, "A former leader grants its vote in the epoch that it led.",
           [](Rules& rules) { rules.quorum.resigned_leader_refuses_votes = false; }},
    Defect{"vote-not-written", Modes::kraft, "A member's vote is not written to disk before it is given.",
           [](Rules& rules) { rules.quorum.votes_are_durable = false; }},
    Defect{"election-state-not-written", Modes::kraft, "A member writes neither its epoch nor its vote to disk.",
           [](Rules& rules) { rules.quorum.election_state_is_durable = false; }},
    Defect{"leader-drops-unconfirmed", Modes::kraft,
           "A new leader truncates the records that it does not know to be committed.",
           [](Rules& rules) { rules.quorum.new_leader_keeps_its_log = false; }},
    Defect{"votes-for-shorter-log", Modes::kraft,
           "A member votes for a candidate whose log lacks records that its own log has.",
           [](Rules& rules) {
             rules.quorum.is_up_to_date = [](const OffsetAndEpoch&, const OffsetAndEpoch&) { return true; };
           }},
    Defect{"votes-by-length-alone", Modes::kraft,
           "A member compares the lengths of logs and ignores their last epochs.",
           [](Rules& rules) {
             rules.quorum.is_up_to_date = [](const OffsetAndEpoch& candidate, const OffsetAndEpoch& own) {
               return candidate.offset >= own.offset;
             };
           }},
    Defect{"restarted-leader-leads-on", Modes::kraft,
           "A leader that restarts still leads in its epoch (before KAFKA-10527).",
           [](Rules& rules) { rules.quorum.restarted_leader_resigns = false; }},
    Defect{"metadata-follower-does-not-flush", Modes::kraft,
           "A voter fetches more before its records are on disk (before KAFKA-10533).",
           [](Rules& rules) { rules.quorum.voters_flush_before_fetching = false; }},
    Defect{"commits-older-epochs", Modes::kraft,
           "A leader of the quorum commits what earlier leaders left before a record of its own (before KAFKA-12619).",
           [](Rules& rules) {
             rules.quorum.high_watermark_may_be = [](Offset candidate, Offset epoch_start) {
               return candidate >= epoch_start;
             };
           }},
    Defect{"metadata-never-truncates", Modes::kraft,
           "A member keeps records that its leader does not have, and appends after them.",
           [](Rules& rules) { rules.quorum.truncates_when_diverging = false; }},
    Defect{"truncation-keeps-voters", Modes::kraft, "A member keeps the voters of a record that it has truncated.",
           [](Rules& rules) { rules.quorum.truncation_restores_voters = false; }},
    Defect{"no-check-quorum", Modes::kraft,
           "A leader does not resign when no majority fetches from it (before KAFKA-15489).",
           [](Rules& rules) { rules.quorum.check_quorum = false; }},
    Defect{"log-starts-anywhere", Modes::kraft,
           "Retention deletes records beyond the latest snapshot (before KAFKA-14238).",
           [](Rules& rules) { rules.quorum.log_starts_at_snapshots = false; }},
    Defect{"never-gives-up-leader", Modes::kraft, "A follower does not start an election when its leader is silent.",
           [](Rules& rules) { rules.quorum.fetch_timeout_ends_following = false; }},
    Defect{"late-answers-count", Modes::kraft, "A member accepts answers to requests that it sent in an earlier role.",
           [](Rules& rules) { rules.quorum.drops_answers_of_older_roles = false; }},
    Defect{"older-epoch-answers-count", Modes::kraft, "A member accepts the answer of a member in an older epoch.",
           [](Rules& rules) { rules.quorum.drops_answers_of_older_epochs = false; }},
    Defect{"pre-votes-always-refused", Modes::kraft, "A follower refuses every pre-vote (before KAFKA-17641).",
           [](Rules& rules) { rules.quorum.fresh_follower_grants_pre_vote = false; }},
    Defect{"pre-votes-always-granted", Modes::kraft,
           "A follower grants pre-votes although its leader answers its fetches.",
           [](Rules& rules) { rules.quorum.fetching_follower_refuses_pre_vote = false; }},
};

}  // namespace

std::span<const Defect> quorum_defects() { return kQuorumDefects; }

}  // namespace model
