#include "sim/run/impact/impairment_index.h"

#include <algorithm>

namespace sim {

bool blocks(const Impairment& impairment) {
  using enum Impairment::Kind;
  return impairment.kind == down || impairment.kind == paused || impairment.kind == no_power ||
         impairment.kind == cut || impairment.kind == hung_disk || impairment.kind == recovering ||
         impairment.kind == stalled;
}

bool slows(const Impairment& impairment) {
  using enum Impairment::Kind;
  return impairment.kind == slow_disk || impairment.kind == delayed || impairment.kind == lossy;
}

Time first_after(const std::vector<Time>& times, Time at) {
  const auto next = std::upper_bound(times.begin(), times.end(), at);
  return next == times.end() ? kNoEnd : *next;
}

ImpairmentIndex::ImpairmentIndex(const model::ClusterConfig& config, const std::vector<ImpairmentSpan>& spans,
                                 const Evidence& evidence)
    : config_(config) {
  for (ImpairmentSpan span : spans) {
    if (span.what.kind == Impairment::Kind::down && config.is_broker(span.what.node)) {
      if (span.from < span.until) without_process_[span.what.node].try_emplace(span.until, span.from);
      changes_.push_back(span.until);
      span.until = first_after(evidence.of(span.what.node).registrations, span.until);
    }
    spans_[{span.what.node, span.what.peer}].push_back(span);
    changes_.insert(changes_.end(), {span.from, span.until});
  }
  std::sort(changes_.begin(), changes_.end());
}

void ImpairmentIndex::collect(Place place, Time from, Time until, Spans& found) const {
  const auto there = spans_.find({config_.machine_of(place.first), config_.machine_of(place.second)});
  if (there == spans_.end()) return;
  for (const ImpairmentSpan& span : there->second) {
    if (span.from > until) break;
    if (span.until > from || span.from == from) found.push_back(&span);
  }
}

void ImpairmentIndex::of_node(model::NodeId node, Time from, Time until, Spans& found) const {
  collect({node, model::kNoNode}, from, until, found);
}

void ImpairmentIndex::of_link(model::NodeId a, model::NodeId b, Time from, Time until, Spans& found) const {
  if (a == model::kNoNode || b == model::kNoNode) return;
  collect({a, b}, from, until, found);
  collect({b, a}, from, until, found);
}

bool ImpairmentIndex::awaits_registration(model::NodeId broker, Time at) const {
  const auto periods = without_process_.find(broker);
  Time unused;
  return periods == without_process_.end() || !is_within(periods->second, at, unused);
}

Time ImpairmentIndex::next_change(Time at) const { return first_after(changes_, at); }

}  // namespace sim
