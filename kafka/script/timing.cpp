#include "kafka/script/timing.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace sim {
namespace {

// How many records a producer sends in that time, if it does not run out of them.
std::int64_t records_within(const model::ProducerConfig& producer, model::Duration time) {
  return (time.us / producer.interval.us + 1) * producer.burst;
}

}  // namespace

std::size_t Timing::moment_at(Time written) const {
  const auto later = std::ranges::upper_bound(moments, written, {}, &Moment::written);
  return later == moments.begin() ? 0 : static_cast<std::size_t>(later - moments.begin()) - 1;
}

Time Timing::played(Time written) const {
  if (written.us <= 0 || written.us == INT64_MAX) return written;
  const std::size_t i = moment_at(written);
  const Time moved = moments[i].played + (written - moments[i].written);
  return i + 1 < moments.size() ? std::min(moved, moments[i + 1].played) : moved;
}

void Timing::widen(std::size_t moment, model::Duration by) {
  for (std::size_t i = moment; i < moments.size(); ++i) moments[i].played = moments[i].played + by;
}

Timing timing_of(const Plan& plan) {
  std::vector<Time> times{Time{0}, plan.until};
  for (const Fault& fault : plan.faults) {
    if (has_trigger(fault)) continue;
    times.push_back(fault.at);
    if (fault.lasts) times.push_back(fault.at + *fault.lasts);
  }
  std::ranges::sort(times);
  times.erase(std::unique(times.begin(), times.end()), times.end());
  Timing timing;
  for (const Time time : times) {
    if (time.us >= 0 && time <= plan.until) timing.moments.push_back({time, time});
  }
  return timing;
}

Plan retimed(const Plan& plan, const Timing& timing) {
  Plan moved = plan;
  moved.until = timing.played(plan.until);
  for (Fault& fault : moved.faults) {
    fault.waits_from = timing.played(fault.waits_from);
    if (has_trigger(fault)) continue;
    if (fault.lasts) fault.lasts = timing.played(fault.at + *fault.lasts) - timing.played(fault.at);
    fault.at = timing.played(fault.at);
  }
  for (Start& start : moved.starts) {
    const Time written = start.at;
    start.at = timing.played(written);
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer =
        moved.config.producers[static_cast<std::size_t>(start.node) - 1 - plan.config.brokers.size()];
    if (producer.count < records_within(producer, plan.until - written)) continue;
    const std::int64_t needed = records_within(producer, moved.until - start.at);
    producer.count = static_cast<std::int32_t>(std::clamp<std::int64_t>(needed, producer.count, INT32_MAX));
  }
  for (Expectation& expectation : moved.expectations) {
    expectation.from = timing.played(expectation.from);
    expectation.to = timing.played(expectation.to);
  }
  return moved;
}

Plan with_last_writes(Plan plan) {
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer =
        plan.config.producers[static_cast<std::size_t>(start.node) - 1 - plan.config.brokers.size()];
    producer.count = static_cast<std::int32_t>(
        std::min<std::int64_t>(producer.count, records_within(producer, plan.until - start.at)));
  }
  return plan;
}

Plan stopped_at_end(Plan plan) {
  for (Fault& fault : plan.faults) {
    if (!has_trigger(fault) && fault.lasts && fault.at + *fault.lasts > plan.until) fault.lasts.reset();
  }
  return with_last_writes(std::move(plan));
}

}  // namespace sim
