#include "sim/run/blame.h"

#include <algorithm>

namespace sim {
namespace {

using model::NodeId;

// A shorter outage needs no fault to explain it.
constexpr model::Duration kShort = model::seconds(1);

std::int32_t index_of(const ImpairmentSpan& span) { return static_cast<std::int32_t>(span.what.fault) - 1; }

bool can_make(Impairment::Kind kind, Absence how) {
  switch (how) {
    case Absence::dead:
      return kind == Impairment::Kind::down;
    case Absence::paused:
      return kind == Impairment::Kind::paused;
    case Absence::stopping:
      return kind == Impairment::Kind::stopping;
    case Absence::cut_off:
      return kind == Impairment::Kind::cut;
    case Absence::behind:
      return true;
  }
  return false;
}

bool is_act(FaultKind kind) {
  return kind == FaultKind::elect || kind == FaultKind::alter_config || kind == FaultKind::reassign;
}

}  // namespace

Blame::Blame(const Plan& plan, const Outcome& outcome)
    : plan_(plan), faults_(outcome.faults), spans_(spans_of(outcome.impairments)), by_node_(plan.config.node_count()) {
  std::erase_if(spans_, [](const ImpairmentSpan& span) { return span.what.fault == 0; });
  for (std::size_t i = 0; i < spans_.size(); ++i) {
    for (const NodeId node : {spans_[i].what.node, spans_[i].what.peer}) {
      if (node != model::kNoNode) by_node_[static_cast<std::size_t>(node)].push_back(i);
    }
  }
  for (std::size_t i = 0; i < faults_.size(); ++i) {
    if (is_act(plan.faults[faults_[i].applied.row].kind)) acts_.push_back(i);
  }
  // The time in which the cluster notices that a broker is gone, and that it is back.
  for (const model::BrokerSettings& broker : plan.config.brokers) {
    aftermath_ = std::max(
        aftermath_, broker.replica_lag_time_max + (plan.config.is_kraft() ? plan.config.quorum.broker_session_timeout
                                                                          : broker.zookeeper_session_timeout));
  }
}

const ImpairmentSpan* Blame::latest_of(const AbsentBroker& absent, Time at) const {
  const std::vector<std::size_t>& hits = by_node_[static_cast<std::size_t>(absent.broker)];
  auto next = std::upper_bound(hits.begin(), hits.end(), at, [&](Time t, std::size_t i) { return t < spans_[i].from; });
  while (next != hits.begin()) {
    const ImpairmentSpan& span = spans_[*--next];
    const bool shows = span.until >= at || at - span.until <= aftermath_;
    if (shows && can_make(span.what.kind, absent.how)) return &span;
  }
  return nullptr;
}

// The last act of an operator that changed a leader, or how many replicas a write needs.
std::int32_t Blame::act_before(Time at) const {
  const auto next = std::upper_bound(acts_.begin(), acts_.end(), at,
                                     [&](Time t, std::size_t i) { return t < faults_[i].applied.at; });
  if (next == acts_.begin() || at - faults_[*(next - 1)].applied.at > kShort) return kNoFault;
  return static_cast<std::int32_t>(*(next - 1));
}

std::int32_t Blame::of(const PartitionOutage& outage) const {
  const ImpairmentSpan* latest = nullptr;
  for (const AbsentBroker& absent : outage.why.brokers) {
    const ImpairmentSpan* span = latest_of(absent, outage.from);
    if (span != nullptr && (latest == nullptr || span->what.fault > latest->what.fault)) latest = span;
  }
  return latest != nullptr ? index_of(*latest) : act_before(outage.from);
}

// The longest fault that came when the silence began; or the last one before; or the first one in it.
std::int32_t Blame::around(const Silence& silence, NodeId client) const {
  const model::ClusterConfig& config = plan_.config;
  const Time end = silence.from + silence.lasted;
  const ImpairmentSpan *before = nullptr, *within = nullptr;
  for (const ImpairmentSpan& span : spans_) {
    if (span.from > end) break;
    const auto concerns = [&](NodeId node) {
      return node == client || (!config.is_producer(node) && !config.is_consumer(node));
    };
    if (!concerns(span.what.node) || (span.what.is_of_link() && !concerns(span.what.peer))) continue;
    if (span.from >= silence.from) {
      if (within == nullptr || (span.from - silence.from <= kShort && span.until > within->until)) within = &span;
    } else if (span.until >= silence.from || silence.from - span.until <= aftermath_) {
      before = &span;
    }
  }
  const bool begins_it = within != nullptr && within->from - silence.from <= kShort;
  if (before != nullptr && !begins_it) return index_of(*before);
  if (within != nullptr) return index_of(*within);
  return act_before(silence.from + kShort / 2);
}

std::int32_t Blame::of(const Silence& silence, NodeId client, model::TopicId topic, model::Duration usual,
                       const std::vector<PartitionOutage>& outages) const {
  if (silence.lasted <= std::max(kShort, usual)) return kNoFault;
  // In most cases a partition had an outage for a large part of the silence. Take the last one that began before it.
  const auto shared = [&](const PartitionOutage& outage) {
    const Time from = std::max(outage.from, silence.from);
    return std::min(outage.from + outage.longest(), silence.from + silence.lasted) - from;
  };
  const PartitionOutage* cause = nullptr;
  for (const PartitionOutage& outage : outages) {
    const bool is_near = outage.from <= silence.from + kShort && shared(outage) > silence.lasted / 10;
    if (!is_near || plan_.config.partitions[model::index(outage.partition)].topic != topic) continue;
    if (cause == nullptr || outage.from > cause->from) cause = &outage;
  }
  return cause != nullptr ? cause->why.fault : around(silence, client);
}

}  // namespace sim
