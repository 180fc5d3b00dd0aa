#include "sim/why/hindrance.h"

#include <algorithm>
#include <array>

#include "model/base/small_vec.h"

namespace sim {
namespace {

using Nodes = std::vector<model::NodeId>;

}  // namespace

bool is_time_out(model::TimerKind kind) {
  using enum model::TimerKind;
  static constexpr std::array kTimeOuts{zk_expire,
                                        zk_read_timeout,
                                        zk_connect_timeout,
                                        isr_check,
                                        produce_wait,
                                        fetcher_timeout,
                                        alter_partition_timeout,
                                        shutdown_timeout,
                                        sender_timeout,
                                        client_timeout,
                                        client_connect_timeout,
                                        delivery_timeout,
                                        metadata_timeout,
                                        quorum_election,
                                        quorum_fetch,
                                        quorum_check,
                                        quorum_request,
                                        lifecycle_timeout,
                                        lifecycle_give_up,
                                        fence_stale_brokers};
  return std::find(kTimeOuts.begin(), kTimeOuts.end(), kind) != kTimeOuts.end();
}

std::vector<model::NodeId> silent_ones(const model::Fact& fact) {
  if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact)) {
    return closed->expired ? std::vector{closed->owner} : std::vector<model::NodeId>{};
  }
  if (const auto* changed = std::get_if<model::BrokerChanged>(&fact)) {
    return changed->fenced ? std::vector{changed->broker} : std::vector<model::NodeId>{};
  }
  std::vector<model::NodeId> gone;
  if (const auto* shrunk = std::get_if<model::IsrShrinkProposed>(&fact)) {
    for (const model::NodeId node : shrunk->isr) {
      if (!shrunk->to.contains(node)) gone.push_back(node);
    }
  }
  return gone;
}

Hindrances::Hindrances(const Plan& plan, const CausalRun& run) : spans_(fault_spans(plan, run.outcome.faults)) {}

std::vector<Hindrance> Hindrances::between(model::NodeId speaker, model::NodeId listener, Time from, Time to) const {
  std::vector<Hindrance> found;
  for (const FaultSpan& span : spans_) {
    if (span.from > to || span.to <= from) continue;
    const AppliedFault& a = *span.applied;
    const FaultTraits::Disturbs disturbs = traits_of(span.kind).disturbs;
    const bool is_one = disturbs == FaultTraits::Disturbs::processes &&
                        (model::is_among(a.who, speaker) || model::is_among(a.who, listener));
    // Without acknowledgements a sender stops, so a cut of one direction blocks both.
    const bool is_way = disturbs == FaultTraits::Disturbs::ways &&
                        ((model::is_among(a.from, speaker) && model::is_among(a.to, listener)) ||
                         (model::is_among(a.from, listener) && model::is_among(a.to, speaker)));
    if (!is_one && !is_way) continue;
    found.push_back({span.number, span.to <= to ? span.ended_by : 0});
  }
  return found;
}

}  // namespace sim
