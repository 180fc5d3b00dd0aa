#include "sim/kernel/fault_moment.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/kernel/boot.h"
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

bool is_in(const Fault& fault, const std::optional<Window>& window) {
  return fault.window && Window(fault.window->first, fault.window->last) == window;
}

// The loader gives a producer without a count as many records as fit before the end.
std::int64_t fitting_records(const model::ProducerConfig& producer, Time start, Time end) {
  return ((end - start).us / producer.interval.us + 1) * producer.burst + std::ssize(producer.extra_records);
}

void set_count(model::ProducerConfig& producer, std::int64_t count) {
  producer.count = static_cast<std::int32_t>(std::clamp<std::int64_t>(count, 1, INT32_MAX));
}

std::optional<Time> start_of_schedule(const Plan& plan) {
  std::optional<Time> first;
  for (const Fault& fault : plan.faults) {
    const Time time = has_trigger(fault) ? fault.waits_from : fault.at;
    if (is_disturbance(fault.kind) && !fault.window && time >= Time{0}) first = std::min(time, first.value_or(time));
  }
  return first && *first <= plan.until ? first : std::nullopt;
}

// One move of a schedule. Each test compares with the written time of the first fault, so it gives the same answer
// after any earlier move.
struct ScheduleMove {
  Time first;
  model::Duration from, to;  // Plan::schedule_shift

  void apply(Time& time) const {
    if (time >= first && time.us != INT64_MAX) time = time + (to - from);
  }
};

// A client that runs before the first fault keeps its start, so the faults meet its own periodic tasks at other moments
// too. Its writes still end at the same distance from the faults.
void move_client(const ScheduleMove& move, Start& start, Plan& plan) {
  const model::Duration more = move.to - move.from;
  model::ProducerConfig* producer =
      plan.config.is_producer(start.node) ? &plan.config.producers[plan.config.producer_index(start.node)] : nullptr;
  const bool is_shifted = producer != nullptr && producer->extra_records.empty();
  const Time written = start.at - (is_shifted ? plan.write_shift : model::Duration{});
  if (written >= move.first && written > Time{0}) {
    start.at = start.at + more;
    return;
  }
  if (producer == nullptr) return;
  for (model::Duration& extra : producer->extra_records) {
    if (written + extra + model::seconds(1) >= move.first) extra = extra + more;
  }
  const std::int64_t interval = producer->interval.us;
  const std::int64_t bursts = (producer->count - std::ssize(producer->extra_records)) / producer->burst;
  if (producer->count == fitting_records(*producer, start.at, plan.until)) {
    set_count(*producer, fitting_records(*producer, start.at, plan.until + more));
  } else if (written + producer->interval * bursts >= move.first) {
    set_count(*producer, producer->count + (move.to.us / interval - move.from.us / interval) * producer->burst);
  }
}

void shift_schedule(Plan& plan, Time first, model::Duration shift) {
  const ScheduleMove move{first, std::exchange(plan.schedule_shift, shift), shift};
  const model::Duration more = move.to - move.from;
  for (Fault& fault : plan.faults) {
    if (fault.window && !is_in(fault, plan.schedule)) {
      fault.window->offset = fault.window->offset + more;
      fault.at = fault.at + more;
    } else {
      move.apply(has_trigger(fault) ? fault.waits_from : fault.at);
    }
  }
  for (Start& start : plan.starts) move_client(move, start, plan);
  for (Expectation& row : plan.expectations) {
    move.apply(row.from);
    move.apply(row.to);
  }
  plan.until = plan.until + more;
}

}  // namespace

std::string moment_words(const Fault& fault, std::string (*spell)(model::Duration)) {
  if (const auto& window = fault.window)
    return "at " + spell({(window->first + window->offset).us}) + ".." + spell({(window->last + window->offset).us});
  if (!has_trigger(fault)) return "at " + spell({fault.at.us});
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
  if (window == plan.schedule) return shift_schedule(plan, window.first, at - window.first);
  for (Fault& fault : plan.faults) {
    if (is_in(fault, window)) fault.at = at + fault.window->offset;
  }
}

void set_seed(Plan& plan, std::uint64_t seed) {
  plan.seed = seed;
  fit_boot(plan);
  if (plan.schedule) set_time(plan, *plan.schedule, plan.schedule->first);
  std::vector<Window> seen;
  for (Fault& fault : plan.faults) {
    if (!fault.window || is_in(fault, plan.schedule)) continue;
    const FaultWindow window = *fault.window;
    const auto number =
        static_cast<std::size_t>(std::ranges::find(seen, std::pair(window.first, window.last)) - seen.begin());
    if (number == seen.size()) seen.emplace_back(window.first, window.last);
    fault.at = window.first + window.offset + part_of_window(window.last - window.first, seed, number);
  }
}

void make_movable(Plan& plan, model::Duration length) {
  const std::optional<Time> first = start_of_schedule(plan);
  if (!first || plan.schedule) return;
  Window window{*first, *first + length};
  // A window is known by its times, so the schedule's must differ from the others.
  while (windows_of(plan).contains(window)) window.second = window.second + model::microseconds(1);
  for (Fault& fault : plan.faults) {
    if (fault.window || has_trigger(fault) || fault.at < *first) continue;
    fault.window = FaultWindow{window.first, window.second, fault.at - *first};
    plan.schedule = window;
  }
}

void draw_schedule(Plan& plan) {
  if (!plan.schedule) return;
  const auto [first, last] = *plan.schedule;
  shift_schedule(plan, first, part_of_window(last - first, plan.seed, windows_of(plan).size() - 1));
}

void fix_times(Plan& plan) {
  for (Fault& fault : plan.faults) fault.window.reset();
  plan.schedule.reset();
}

void shift_writes(Plan& plan, model::Duration shift) {
  const model::Duration more = shift - std::exchange(plan.write_shift, shift);
  for (Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer = plan.config.producers[plan.config.producer_index(start.node)];
    if (!producer.extra_records.empty()) continue;
    const bool writes_until_end = producer.count == fitting_records(producer, start.at, plan.until);
    start.at = start.at + more;
    if (writes_until_end) set_count(producer, fitting_records(producer, start.at, plan.until));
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
  if (nth == 0) return plan;
  draw_schedule(plan);
  const std::optional<Time> first = has_windows(plan) ? std::nullopt : start_of_schedule(plan);
  if (first && period.us > 0) {
    const model::Duration earlier = plan.schedule_shift;  // of --moment
    shift_schedule(plan, *first - earlier, earlier + part_of_window(period, nth, 0));
  }
  return plan;
}

Plan with_later_end(Plan plan, model::Duration more) {
  const Time end = plan.until + more;
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer = plan.config.producers[plan.config.producer_index(start.node)];
    if (producer.count == fitting_records(producer, start.at, plan.until))
      set_count(producer, fitting_records(producer, start.at, end));
  }
  for (Expectation& row : plan.expectations) {
    if (row.lasts_to_end) row.to = end;
  }
  plan.until = end;
  return plan;
}

}  // namespace sim
