#include "sim/run/experiment/races.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "sim/kernel/fault_moment.h"
#include "sim/kernel/harm_measures.h"
#include "sim/kernel/world.h"
#include "sim/run/checks.h"
#include "sim/run/impact/mechanisms.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

// A follower is late for about one write in twenty, so a slow producer may need many seeds.
constexpr std::uint64_t kRaceSeeds = 200, kRaceEvents = 1'000'000;
// The writes of a long window are alike, and all of them stay in memory.
constexpr std::size_t kWatchedWrites = 20'000;
// A planned fault comes before all other events of its time.
constexpr model::Duration kJustAfter = model::microseconds(1);

// The part of a write's path that the faults hit.
enum class Struck : std::uint8_t { nothing, follower, producer, leaders_link, leader };

struct WatchedWrite {
  model::NodeId producer{};
  model::PartitionId partition{};
  model::Offset end = 0;
  Struck struck{};
  model::NodeId successor = model::kNoNode;  // the replica that would be elected
  Time appended{};
  std::optional<Time> copied{}, answered{};
  bool is_queued = false;  // the successor still lacked an earlier write, so it had no fetch waiting

  model::Duration copy_time() const { return copied.value_or(appended) - appended; }
};

class WriteWatcher final : public Observer {
 public:
  WriteWatcher(const Plan& plan, Window window, std::vector<const Fault*> faults)
      : config_(plan.config), window_(std::move(window)), faults_(std::move(faults)), world_(plan, this) {}

  std::vector<WatchedWrite> watch() {
    bool goes_on = true;
    while (goes_on && writes_.size() < kWatchedWrites) goes_on = world_.step_until(window_.second - kJustAfter);
    return std::move(writes_);
  }
  std::uint64_t events() const { return world_.events(); }

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override { sender_ = event.peer; }
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    if (at < window_.first) return;
    const auto* appended = std::get_if<model::RecordsAppended>(&fact);
    const auto* answered = std::get_if<model::AcksAllAnswered>(&fact);
    if (appended != nullptr && appended->as_leader) {
      add_write(at, node, *appended);
    } else if (appended != nullptr) {
      complete(uncopied_[{appended->partition, node}], appended->base_offset + appended->count, &WatchedWrite::copied,
               at);
    } else if (answered != nullptr) {
      complete(unanswered_[answered->partition], answered->base_offset + answered->count, &WatchedWrite::answered, at);
    }
  }

 private:
  void complete(std::vector<std::size_t>& open, model::Offset end, std::optional<Time> WatchedWrite::*stage, Time at) {
    auto next = open.begin();
    for (; next != open.end() && writes_[*next].end <= end; ++next) writes_[*next].*stage = at;
    open.erase(open.begin(), next);
  }

  void add_write(Time at, model::NodeId leader, const model::RecordsAppended& appended) {
    const model::PartitionState* state = world_.partition_state(appended.partition);
    if (state == nullptr || sender_ == model::kNoNode || !config_.is_producer(sender_)) return;
    std::vector<model::NodeId> near, far;
    for (const Fault* fault : faults_) {
      std::ranges::copy(resolve(fault->who, world_.view()), std::back_inserter(near));
      std::ranges::copy(resolve_side(fault->from, world_.view()), std::back_inserter(near));
      std::ranges::copy(resolve_side(fault->to, world_.view()), std::back_inserter(far));
      const bool moves_leader = fault->kind == FaultKind::elect || fault->kind == FaultKind::reassign;
      if (moves_leader && fault->partition == appended.partition) near.push_back(leader);
    }
    const auto is_hit = [&](model::NodeId node) { return model::is_among(near, node) || model::is_among(far, node); };
    WatchedWrite write{sender_, appended.partition, appended.base_offset + appended.count};
    if (model::has_any(state->isr, is_hit)) write.struck = Struck::follower;
    if (is_hit(sender_)) write.struck = Struck::producer;
    if (is_hit(leader)) write.struck = model::is_among(near, leader) ? Struck::leader : Struck::leaders_link;
    if (write.struck == Struck::nothing) return;
    for (const model::NodeId replica : world_.assignment(write.partition)) {
      if (write.successor == model::kNoNode && replica != leader && state->isr.contains(replica) &&
          !model::is_among(near, replica))
        write.successor = replica;
    }
    write.appended = at;
    std::vector<std::size_t>& lacking = uncopied_[{write.partition, write.successor}];
    write.is_queued = !lacking.empty();
    lacking.push_back(writes_.size());
    if (config_.producer(sender_).acks == model::Acks::all) {
      unanswered_[write.partition].push_back(writes_.size());
    } else {
      write.answered = at;
    }
    writes_.push_back(write);
  }

  const model::ClusterConfig& config_;
  Window window_;
  std::vector<const Fault*> faults_;
  model::NodeId sender_ = model::kNoNode;
  std::vector<WatchedWrite> writes_;
  // Indexes into `writes_`.
  std::map<std::pair<model::PartitionId, model::NodeId>, std::vector<std::size_t>> uncopied_;
  std::map<model::PartitionId, std::vector<std::size_t>> unanswered_;
  World world_;
};

// One race, and the best write for it so far.
struct WantedRace {
  Race race{};
  FactPattern filters{model::kFactIndex<model::RecordLost>, {}};
  std::optional<WatchedWrite> write{};
  std::uint64_t seed = 0;
  bool is_missed = false;
  std::optional<std::size_t> limit{};  // a row of Plan::expectations
};

std::vector<WantedRace> wanted_races(const Plan& plan) {
  std::vector<WantedRace> wanted{{Race::uncopied}, {Race::unanswered}};
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const Expectation& row = plan.expectations[i];
    const bool is_guard = row.form == Expectation::Form::never;
    if (!limited_harm(row) || (!is_guard && row.most > 0)) continue;
    wanted.push_back(
        {.race = limited_harm(row) == harm_index("records_lost") ? Race::uncopied : Race::unanswered, .limit = i});
    if (is_guard) wanted.back().filters = stream_filters_of(row.pattern);
  }
  return wanted;
}

EpisodeKind harm_of(Race race) {
  return race == Race::uncopied ? EpisodeKind::records_lost : EpisodeKind::records_duplicated;
}

void consider(const Plan& plan, const WatchedWrite& write, WantedRace& wanted) {
  const model::ClusterConfig& config = plan.config;
  const model::RecordLost loss{write.partition, write.producer, 0, 1,
                               static_cast<std::int32_t>(config.producer(write.producer).acks)};
  if (wanted.race == Race::unanswered && !write.answered) return;
  if (!wanted.filters.fields.empty() && !matches(wanted.filters, config, write.producer, loss)) return;
  const auto rank = [&](const WatchedWrite& one) {
    const model::ProducerConfig& producer = config.producer(one.producer);
    const bool is_copy = wanted.race == Race::uncopied;
    return std::tuple(one.struck, is_exposed(producer, harm_of(wanted.race)),
                      is_copy ? one.is_queued : producer.acks == model::Acks::all,
                      is_copy ? one.copy_time() : model::Duration{});
  };
  if (wanted.write && rank(write) <= rank(*wanted.write)) return;
  wanted.write = write;
  wanted.seed = plan.seed;
}

// A leader's answer to a fetch outlives most faults. Only the end of the process loses an answer that a stall holds up
// (sim/kernel/delays.h).
bool misses_race(const Plan& plan, const WantedRace& wanted, const std::vector<WatchedWrite>& writes,
                 bool ends_process) {
  if (wanted.race != Race::uncopied || !wanted.write) return false;
  const WatchedWrite& best = *wanted.write;
  if (best.is_queued || best.struck != Struck::leader || best.successor == model::kNoNode ||
      !is_exposed(plan.config.producer(best.producer), harm_of(wanted.race)))
    return false;
  const bool is_stalled = std::ranges::any_of(writes, [&](const WatchedWrite& other) {
    return other.partition == best.partition && other.copied &&
           other.copy_time() * 2 + model::milliseconds(2) < best.copy_time();
  });
  return !is_stalled || !ends_process;
}

void add_races(Plan plan, Window window, std::uint64_t seed, std::vector<AimedRace>& races) {
  std::vector<const Fault*> faults;
  for (const Fault& fault : plan.faults) {
    if (fault.window == FaultWindow{window.first, window.second}) faults.push_back(&fault);
  }
  const bool ends_process = model::has_any(faults, [](const Fault* one) { return traits_of(one->kind).ends_process; });
  std::vector<WantedRace> wanted = wanted_races(plan);
  // With no seed does a write queue behind one that came long before it.
  const auto needs_other_seed = [&](const WantedRace& one) {
    if (!one.is_missed || !one.write) return false;
    return ends_process ||
           plan.config.producer(one.write->producer).interval < plan.links.stall_max + one.write->copy_time();
  };
  for (std::uint64_t tried = 0, events = 0; tried < kRaceSeeds && events < kRaceEvents; ++tried) {
    set_seed(plan, seed + tried);
    set_time(plan, window, window.second);
    WriteWatcher watcher(plan, window, faults);
    const std::vector<WatchedWrite> writes = watcher.watch();
    events += watcher.events() + plan.config.partitions.size();
    for (WantedRace& one : wanted) {
      for (const WatchedWrite& write : writes) consider(plan, write, one);
      one.is_missed = misses_race(plan, one, writes, ends_process);
    }
    if (!model::has_any(wanted, needs_other_seed)) break;
  }
  // A reset drops the answer on its way, whereas every other fault must keep the leader from sending it.
  const bool resets = model::has_any(faults, [](const Fault* one) { return one->kind == FaultKind::reset; });
  for (const WantedRace& one : wanted) {
    if (!one.write) continue;
    const Time step = one.race == Race::uncopied ? one.write->appended : one.write->answered.value();
    set_seed(plan, one.seed);
    set_time(plan, window, one.race == Race::uncopied || resets ? step + kJustAfter : step);
    const Moment moment{one.seed, moment_of(plan).times, one.race};
    auto known = std::ranges::find(races, moment, &AimedRace::moment);
    if (known == races.end()) known = races.insert(known, AimedRace{moment});
    if (one.is_missed && one.limit && plan.expectations[*one.limit].from <= step) known->unproven.push_back(*one.limit);
  }
}

}  // namespace

std::string_view name_of(Race race) {
  if (race == Race::none) return "";
  return race == Race::uncopied ? "appended but not copied" : "committed but not answered";
}

bool is_exposed(const model::ProducerConfig& producer, EpisodeKind harm) {
  if (harm == EpisodeKind::records_lost) return producer.acks != model::Acks::all;
  const bool repeats = !producer.enable_idempotence && producer.retries > 0 && producer.acks != model::Acks::none;
  if (harm == EpisodeKind::records_reordered) return repeats && producer.max_in_flight > 1;
  return repeats && harm == EpisodeKind::records_duplicated;
}

Moment moment_of(const Plan& plan) {
  Moment moment{plan.seed};
  for (const auto& [window, at] : windows_of(plan)) moment.times.push_back(at);
  return moment;
}

Plan plan_at(Plan plan, const Moment& moment) {
  plan.seed = moment.seed;
  auto at = moment.times.begin();
  for (const auto& drawn : windows_of(plan)) set_time(plan, drawn.first, *at++);
  return plan;
}

std::vector<AimedRace> races_of(const Plan& plan, std::uint64_t seed) {
  std::vector<AimedRace> races;
  if (plan.config.producers.empty()) return races;
  // The seed in a scenario file has no more than 63 bits.
  if (seed > INT64_MAX - kRaceSeeds) seed = 1;
  for (const auto& drawn : windows_of(plan)) add_races(plan, drawn.first, seed, races);
  return races;
}

void doubt_missed_race(const Plan& plan, const AimedRace& race, Outcome& outcome) {
  const bool has_failover = model::has_any(outcome.impact.episodes, [](const Episode& episode) {
    return episode.kind == EpisodeKind::no_leader && episode.time_in(PhaseKind::leader_election).us > 0;
  });
  if (!has_failover || race.unproven.empty()) return;
  for (const std::size_t row : race.unproven) {
    if (!outcome.expectations[row].met) continue;
    outcome.expectations[row] = {
        .at = {},
        .found = "without acks=all this failover can lose a write in flight, but the follower was never late enough",
        .cure = "use acks=all, or raise --rate"};
  }
  outcome.checks = checks_of(plan, outcome);
  outcome.verdict = verdict_of(outcome.checks);
}

}  // namespace sim
