#include "sim/why/hindrance.h"

#include <algorithm>
#include <array>
#include <map>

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

Hindrances::Hindrances(const CausalRun& run) : spans_(spans_of(run.outcome.impairments)) {}

std::vector<Hindrance> Hindrances::between(model::NodeId speaker, model::NodeId listener, Time from, Time to) const {
  std::map<std::uint32_t, const ImpairmentSpan*> longest;  // by fault
  for (const ImpairmentSpan& span : spans_) {
    if (span.from > to || span.until <= from || span.what.fault == 0) continue;
    if (span.what.kind == Impairment::Kind::session_expired || !span.what.separates(speaker, listener)) continue;
    const ImpairmentSpan*& known = longest[span.what.fault];
    if (known == nullptr || span.until > known->until) known = &span;
  }
  std::vector<Hindrance> found;
  for (const auto& [fault, span] : longest) found.push_back({fault, span->until <= to ? span->ended_by : 0});
  return found;
}

}  // namespace sim
