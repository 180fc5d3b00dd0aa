// Defects that only make a decision early or late. Each row of the table of timeouts has one of each.
#include <array>

#include "model/rules/defects.h"

namespace model {
namespace {

template <TimeoutId Timeout, std::int8_t Percent>
void mistime(Rules& rules) {
  std::get<static_cast<std::size_t>(Timeout)>(rules.timeouts.error_percent) = Percent;
}

constexpr std::array kTimeoutDefects{
    Defect{"zookeeper-session-early", Modes::zookeeper, "ZooKeeper expires a session a quarter of the timeout early.",
           mistime<TimeoutId::zookeeper_session, -25>},
    Defect{"zookeeper-session-late", Modes::zookeeper, "ZooKeeper expires a session a quarter of the timeout late.",
           mistime<TimeoutId::zookeeper_session, 25>},
    Defect{"broker-session-early", Modes::kraft,
           "The controller fences a silent broker a quarter of the timeout early.",
           mistime<TimeoutId::broker_session, -25>},
    Defect{"broker-session-late", Modes::kraft, "The controller fences a silent broker a quarter of the timeout late.",
           mistime<TimeoutId::broker_session, 25>},
    Defect{"replica-lag-early", Modes::both,
           "A leader removes a lagging follower from the ISR a quarter of the timeout early.",
           mistime<TimeoutId::replica_lag, -25>},
    Defect{"replica-lag-late", Modes::both,
           "A leader removes a lagging follower from the ISR a quarter of the timeout late.",
           mistime<TimeoutId::replica_lag, 25>},
    Defect{"quorum-fetch-early", Modes::kraft,
           "A follower gives up the quorum's leader a quarter of the timeout early.",
           mistime<TimeoutId::quorum_fetch, -25>},
    Defect{"quorum-fetch-late", Modes::kraft, "A follower gives up the quorum's leader a quarter of the timeout late.",
           mistime<TimeoutId::quorum_fetch, 25>},
    Defect{"check-quorum-early", Modes::kraft,
           "A quorum leader without a majority resigns a quarter of the timeout early.",
           mistime<TimeoutId::check_quorum, -25>},
    Defect{"check-quorum-late", Modes::kraft,
           "A quorum leader without a majority resigns a quarter of the timeout late.",
           mistime<TimeoutId::check_quorum, 25>},
    Defect{"member-session-early", Modes::both, "A coordinator removes a silent member a quarter of the timeout early.",
           mistime<TimeoutId::member_session, -25>},
    Defect{"member-session-late", Modes::both, "A coordinator removes a silent member a quarter of the timeout late.",
           mistime<TimeoutId::member_session, 25>},
    Defect{"read-replica-lease-early", Modes::both,
           "A consumer leaves its read replica a quarter of the timeout early.",
           mistime<TimeoutId::read_replica_lease, -25>},
    Defect{"read-replica-lease-late", Modes::both, "A consumer leaves its read replica a quarter of the timeout late.",
           mistime<TimeoutId::read_replica_lease, 25>},
};

}  // namespace

std::span<const Defect> timeout_defects() { return kTimeoutDefects; }

}  // namespace model
