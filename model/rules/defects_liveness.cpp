// Defects that lose no records, but keep something from ever happening.
#include <array>

#include "model/rules/defects.h"

namespace model {
namespace {

constexpr std::array kLivenessDefects{
    Defect{"vacancy-ignored", Modes::zookeeper, "No broker runs for controller when /controller is deleted.",
           [](Rules& rules) { rules.brokers_run_for_vacancy = false; }},
    Defect{"broker-failure-ignored", Modes::zookeeper,
           "A controller does not elect leaders for the partitions of a broker that died.",
           [](Rules& rules) { rules.broker_failure_elects = false; }},
    Defect{"never-rejoins-isr", Modes::both,
           "A replica that left the ISR never joins it again, even when it has caught up.",
           [](Rules& rules) { rules.may_join_isr = [](const Partition&, const Remote&, bool) { return false; }; }},
    Defect{"alter-partition-not-retried", Modes::both,
           "A leader does not ask again when the answer to AlterPartition is lost.",
           [](Rules& rules) { rules.lost_alter_partition = LostAnswer::forgotten; }},
    Defect{"stopped-replica-fetcher", Modes::both, "A follower does not switch to fetching from a new leader.",
           [](Rules& rules) { rules.follower_fetches_from_new_leader = false; }},
    Defect{"delivery-never-times-out", Modes::both, "A producer never gives up on a record.",
           [](Rules& rules) { rules.deliveries_time_out = false; }},
    Defect{"produce-never-times-out", Modes::both,
           "A producer waits for each answer without a limit, and never gives up on a record.",
           [](Rules& rules) {
             rules.requests_time_out = false;
             rules.deliveries_time_out = false;
           }},
    Defect{"consumer-keeps-old-leader", Modes::both,
           "A consumer does not look up the new leader when the old leader refuses its fetch.",
           [](Rules& rules) { rules.fetch_errors_renew_metadata = false; }},
    Defect{"no-preferred-election", Modes::zookeeper, "The rebalance finds which leaders should move, and moves none.",
           [](Rules& rules) { rules.rebalance_elects_preferred = false; }},
    Defect{"reassignment-not-resumed", Modes::zookeeper,
           "A new controller does not resume the previous controller's reassignments.",
           [](Rules& rules) { rules.failover_resumes_reassignments = false; }},
    Defect{"isr-notifications-kept", Modes::zookeeper,
           "A controller does not delete the notifications of ISR changes that it has read.",
           [](Rules& rules) { rules.isr_notifications_are_deleted = false; }},
};

}  // namespace

std::span<const Defect> liveness_defects() { return kLivenessDefects; }

}  // namespace model
