#include "sim/kernel/fault_moment.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/kernel/dice.h"
#include "sim/kernel/writeback.h"

namespace sim {
namespace {

// The multiples of an irrational number leave no large gap modulo 1, whereas 20 random draws often do. The strides are
// the fractions of the golden ratio and of the square roots of 2, 3 and 7.
model::Duration part_of_window(model::Duration length, std::uint64_t seed, std::size_t window) {
  constexpr auto kStrides =
      std::to_array<std::uint64_t>({kGoldenGamma, 0x6a09e667f3bcc909, 0xbb67ae8584caa73b, 0xa54ff53a5f1d36f1});
  const std::uint64_t fraction =
      window < kStrides.size() ? seed * kStrides[window] : stream_key(seed, StreamKind::faults, window);
  const auto us =
      static_cast<std::int64_t>((static_cast<Wide>(fraction) * static_cast<std::uint64_t>(length.us + 1)) >> 64U);
  // A coarser time would never fall inside a write, which takes less than a millisecond.
  constexpr std::int64_t kStepUs = 100;
  return {length < model::seconds(1) ? us : us - us % kStepUs};
}

void move_writes(model::ProducerConfig& producer, model::Duration first_fault, model::Duration shift) {
  const std::int64_t bursts = (producer.count - std::ssize(producer.extra_records)) / producer.burst;
  for (model::Duration& extra : producer.extra_records) {
    if (extra + model::seconds(1) >= first_fault) extra = extra + shift;
  }
  if (producer.interval * bursts < first_fault) return;
  const std::int64_t more = shift.us / producer.interval.us * producer.burst;
  if (producer.count + more < INT32_MAX) producer.count += static_cast<std::int32_t>(more);
}

void move_faults(Plan& plan, model::Duration shift) {
  Time first{INT64_MAX};
  for (Fault& fault : plan.faults) {
    Time& time = fault.when || fault.when_state ? fault.waits_from : fault.at;
    if (time < Time{0}) continue;
    first = std::min(first, time);
    time = time + shift;
  }
  if (first > plan.until) return;
  plan.until = plan.until + shift;
  for (Start& start : plan.starts) {
    if (start.at > first) {
      start.at = start.at + shift;
    } else if (plan.config.is_producer(start.node)) {
      move_writes(plan.config.producers[plan.config.producer_index(start.node)], first - start.at, shift);
    }
  }
  for (Expectation& row : plan.expectations) {
    for (Time* bound : {&row.from, &row.to}) {
      if (first <= *bound && bound->us != INT64_MAX) *bound = *bound + shift;
    }
  }
}

}  // namespace

std::string moment_words(const Fault& fault, std::string (*spell)(model::Duration)) {
  if (const auto& window = fault.window)
    return "at " + spell({(window->first + window->offset).us}) + ".." + spell({(window->last + window->offset).us});
  if (!fault.when && !fault.when_state) return "at " + spell({fault.at.us});
  std::string words = "when " + fault.when_text;
  if (fault.waits_from.us > 0) words += " from " + spell({fault.waits_from.us}) + " on";
  if (fault.after.us != 0) words += ", " + spell(fault.after) + " later";
  if (fault.times != 1) words += ", up to " + std::to_string(fault.times) + " times";
  return words;
}

bool has_windows(const Plan& plan) {
  return std::ranges::any_of(plan.faults, [](const Fault& fault) { return fault.window.has_value(); });
}

std::map<Window, Time> windows_of(const Plan& plan) {
  std::map<Window, Time> times;
  for (const Fault& fault : plan.faults) {
    if (fault.window) times[{fault.window->first, fault.window->last}] = fault.at - fault.window->offset;
  }
  return times;
}

void set_time(Plan& plan, Window window, Time at) {
  for (Fault& fault : plan.faults) {
    if (fault.window && Window(fault.window->first, fault.window->last) == window) fault.at = at + fault.window->offset;
  }
}

void set_seed(Plan& plan, std::uint64_t seed) {
  plan.seed = seed;
  std::vector<Window> seen;
  for (Fault& fault : plan.faults) {
    if (!fault.window) continue;
    const FaultWindow window = *fault.window;
    const auto number =
        static_cast<std::size_t>(std::ranges::find(seen, std::pair(window.first, window.last)) - seen.begin());
    if (number == seen.size()) seen.emplace_back(window.first, window.last);
    fault.at = window.first + window.offset + part_of_window(window.last - window.first, seed, number);
  }
}

void shift_writes(Plan& plan, model::Duration shift) {
  const model::Duration more = shift - std::exchange(plan.write_shift, shift);
  for (Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer = plan.config.producers[plan.config.producer_index(start.node)];
    if (!producer.extra_records.empty()) continue;
    // The loader gives a producer without a count as many records as fit before the end.
    const auto fitting = [&] { return ((plan.until - start.at).us / producer.interval.us + 1) * producer.burst; };
    const bool writes_until_end = producer.count == fitting();
    start.at = start.at + more;
    if (writes_until_end) producer.count = static_cast<std::int32_t>(std::clamp<std::int64_t>(fitting(), 1, INT32_MAX));
  }
}

model::Duration longest_period(const Plan& plan) {
  constexpr model::Duration kRare = model::seconds(300), kRareRefresh = model::seconds(60);
  // This is the default interval of the ISR check. Shorter timeouts keep it, so that they meet the same moments.
  model::Duration longest = model::seconds(15);
  const auto cover = [&](model::Duration period) {
    if (period < kRare) longest = std::max(longest, period);
  };
  const model::ClusterConfig& config = plan.config;
  for (const model::BrokerSettings& broker : config.brokers) {
    cover(broker.replica_lag_time_max / 2);
    cover(broker.replica_high_watermark_checkpoint_interval);
    cover(config.is_kraft() ? config.quorum.broker_heartbeat_interval
                            : std::max(broker.zookeeper_session_timeout / 3, config.zookeeper_tick));
  }
  for (const model::ProducerConfig& producer : config.producers) {
    if (producer.metadata_max_age <= kRareRefresh) cover(producer.metadata_max_age);
  }
  for (const model::ConsumerConfig& consumer : config.consumers) {
    if (consumer.metadata_max_age <= kRareRefresh) cover(consumer.metadata_max_age);
    if (consumer.has_group_id() && consumer.enable_auto_commit) cover(consumer.auto_commit_interval);
    if (consumer.subscribes) cover(consumer.heartbeat_interval);
  }
  if (std::ranges::count(plan.faults, FaultKind::power_loss, &Fault::kind) > 0)
    cover({Writeback::kDirtyFor + Writeback::kWakesEvery});
  return model::seconds((longest.us + 999'999) / 1'000'000);
}

Plan at_moment(Plan plan, std::uint64_t nth, model::Duration period) {
  set_seed(plan, plan.seed + nth);
  if (period.us > 0 && !has_windows(plan)) move_faults(plan, part_of_window(period, nth, 0));
  return plan;
}

Plan with_later_end(Plan plan, model::Duration more) {
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer = plan.config.producers[plan.config.producer_index(start.node)];
    const std::int64_t bursts = (producer.count - std::ssize(producer.extra_records)) / producer.burst;
    const std::int64_t added = (more.us / producer.interval.us + 1) * producer.burst;
    if (start.at + producer.interval * bursts >= plan.until && producer.count + added < INT32_MAX)
      producer.count += static_cast<std::int32_t>(added);
  }
  plan.until = plan.until + more;
  return plan;
}

Plan with_window(Plan plan, model::Duration length) {
  const auto is_timed = [](const Fault& fault) { return !fault.when && !fault.when_state && fault.at >= Time{0}; };
  Time first{INT64_MAX};
  for (const Fault& fault : plan.faults) first = is_timed(fault) ? std::min(first, fault.at) : first;
  if (has_windows(plan) || first > plan.until) return plan;
  for (Fault& fault : plan.faults) {
    if (is_timed(fault)) fault.window = FaultWindow{first, first + length, fault.at - first};
  }
  set_seed(plan, plan.seed);
  return with_later_end(std::move(plan), length);
}

}  // namespace sim
