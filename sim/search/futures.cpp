#include "sim/search/futures.h"

#include <algorithm>
#include <optional>
#include <span>

#include "sim/run/recorder.h"

namespace sim {
namespace {

// Snapshots take time too, and many are never used.
constexpr std::uint64_t kEventsWorthSaving = 300;

// A generous guess at the memory of a world that has had so many events.
std::uint64_t bytes_of_world(const model::ClusterConfig& config, std::uint64_t events) {
  return 50'000 * config.node_count() + 30'000 * config.partitions.size() + 50 * events;
}

Plan with_first_faults(Plan plan, std::size_t count) {
  plan.faults.resize(count);
  return plan;
}

RunOptions watched_by(RunOptions options, Observer& observer) {
  options.observer = &observer;
  return options;
}

bool has_only_invariants(const Plan& plan) {
  return std::ranges::all_of(plan.expectations, &Expectation::is_invariant);
}

// Sets an earlier end of `plan`, if the cluster recovers. Returns Future::recovered.
model::RowSet run_until_recovered(Plan& plan, World& world, Recorder& recorder, Time from) {
  int good_looks = 0;
  for (Time at = from; at < plan.until; at = at + kLookEvery) {
    world.run_until(at);
    good_looks = recorder.has_recovered() ? good_looks + 1 : 0;
    if (good_looks == kLooksInARow) plan.until = at;
  }
  return good_looks == kLooksInARow ? recorder.tested_by_recovery() : 0;
}

Future run_from_boot(Plan plan, const RunOptions& options, std::optional<Time> may_end) {
  Future alone;
  const RunOptions watched = watched_by(options, alone.scout);
  Recorder recorder(plan, watched, alone.outcome);
  World world(plan, &recorder);
  recorder.watch(world);
  if (may_end) alone.recovered = run_until_recovered(plan, world, recorder, *may_end);
  finish_run(plan, world, recorder, alone.outcome);
  return alone;
}

}  // namespace

// The runs of one boot. They take turns in one world, since snapshots fit only the addresses that they came from.
class Futures::Trunk {
 public:
  Trunk(const Plan& first, std::size_t own_faults, const RunOptions& options)
      : plan_(with_first_faults(first, own_faults)),
        options_(watched_by(options, now_.scout)),
        recorder_(std::in_place, plan_, options_, now_.outcome),
        world_(plan_, &*recorder_) {
    world_.expect_more_faults();
    recorder_->watch(world_);
    save();
  }

  bool has_boot_of(const Plan& plan) const {
    return plan.seed == plan_.seed && plan.config.topic_configs_change == plan_.config.topic_configs_change;
  }
  std::uint64_t bytes() const { return bytes_; }

  // It takes new snapshots while bytes() is below `bytes_most`. `live` may be null.
  Future run(const Plan& plan, std::optional<Time> may_end, const LiveFaults* live, std::uint64_t bytes_most) {
    const Past* best = &pasts_.front();
    for (const Past& past : pasts_) {
      const bool is_too_late = live != nullptr && past.at > live->from;
      if (past.events > best->events && !is_too_late && lies_before(past, plan)) best = &past;
    }
    rewind(*best, plan);
    std::uint64_t saved = best->events;
    const auto advance = [&](Time until) {
      take_samples_until(until, world_, *recorder_);
      world_.run_until(until);
      if (world_.events() < saved + kEventsWorthSaving || bytes_ >= bytes_most) return;
      saved = world_.events();
      save();
    };
    for (const Fault& fault : std::span(plan.faults).subspan(plan_.faults.size())) {
      advance(fault.at - model::microseconds(1));
      add(fault);
    }
    if (live != nullptr) {
      advance(live->from);
      while (const std::optional<Fault> fault = live->next(world_, now_.scout)) add(*fault);
      may_end = live->set_end(plan_);
    }
    if (may_end) now_.recovered = run_until_recovered(plan_, world_, *recorder_, *may_end);
    finish_run(plan_, world_, *recorder_, now_.outcome);
    now_.events_shared = best->events;
    return std::move(now_);
  }

 private:
  struct Past {
    explicit Past(const Trunk& trunk)
        : world(trunk.world_),
          recorder(*trunk.recorder_),
          seen(trunk.now_),
          faults(trunk.plan_.faults),
          at(trunk.world_.now()),
          until(trunk.plan_.until),
          events(trunk.world_.events()) {
      const model::ClusterConfig& config = trunk.plan_.config;
      for (std::size_t i = 0; i < config.producers.size(); ++i) {
        const model::Node& node = trunk.world_.nodes()[static_cast<std::size_t>(config.producer_id(i))];
        records.push_back({std::get<model::Producer>(node).memory.due_records, config.producers[i].count});
      }
    }
    struct Records {
      std::int32_t due = 0, in_all = 0;
    };
    World::Snapshot world;
    Recorder recorder;
    Future seen;
    std::vector<Fault> faults;  // that the world knows
    Time at, until;
    std::uint64_t events;
    std::vector<Records> records;  // by producer
  };

  static bool lies_before(const Past& past, const Plan& plan) {
    const auto [left, next] =
        std::mismatch(past.faults.begin(), past.faults.end(), plan.faults.begin(), plan.faults.end());
    if (left != past.faults.end() || (next != plan.faults.end() && next->at <= past.at)) return false;
    // The end of a run shows before it comes: in figures, and in a producer that has reached its last record.
    if (past.at + kStillOnTheWay >= std::min(past.until, plan.until)) return false;
    for (std::size_t i = 0; i < past.records.size(); ++i) {
      const auto [due, in_all] = past.records[i];
      const std::int32_t wanted = plan.config.producers[i].count;
      if (wanted != in_all && due >= std::min(wanted, in_all)) return false;
    }
    return true;
  }

  void add(const Fault& fault) {
    plan_.faults.push_back(fault);
    world_.take_added_fault();
  }

  void save() {
    pasts_.emplace_back(*this);
    bytes_ += bytes_of_world(plan_.config, world_.events());
  }

  void rewind(const Past& past, const Plan& plan) {
    plan_.faults = past.faults;
    plan_.until = plan.until;
    plan_.config.producers = plan.config.producers;
    now_ = past.seen;
    recorder_.emplace(past.recorder);
    world_.rewind(past.world);
  }

  Plan plan_;  // gets the faults of a schedule one by one
  Future now_;
  RunOptions options_;
  std::optional<Recorder> recorder_;
  World world_;
  std::list<Past> pasts_;  // the first is from before the boot
  std::uint64_t bytes_ = 0;
};

Futures::Futures(const Plan& base, const RunOptions& options, std::uint64_t bytes_most)
    : base_(base), options_(options), bytes_most_(bytes_most) {}
Futures::~Futures() = default;

Future Futures::run(const Plan& plan, std::optional<Time> may_end) {
  // Both are set up with the plan's end.
  ENSURE(!may_end || (has_only_invariants(plan) && !options_.keep_figures));
  const auto added = std::span(plan.faults).subspan(base_.faults.size());
  const bool has_room = 4 * bytes_of_world(plan.config, 0) <= bytes_most_;
  if (!has_room || !has_only_invariants(plan) || !std::all_of(added.begin(), added.end(), can_be_added) ||
      !std::ranges::is_sorted(added, {}, &Fault::at) || (!added.empty() && added.front().at <= plan.begins)) {
    return run_from_boot(plan, options_, may_end);
  }
  return trunk_for(plan).run(plan, may_end, nullptr, bytes_most_);
}

Future Futures::run(const Plan& plan, const LiveFaults& live) {
  ENSURE(has_only_invariants(plan) && !options_.keep_figures);
  return trunk_for(plan).run(plan, {}, &live, bytes_most_);
}

Futures::Trunk& Futures::trunk_for(const Plan& plan) {
  std::uint64_t bytes = 0;
  for (const Trunk& trunk : trunks_) bytes += trunk.bytes();
  if (bytes >= bytes_most_) trunks_.clear();
  auto trunk = std::find_if(trunks_.begin(), trunks_.end(), [&](const Trunk& one) { return one.has_boot_of(plan); });
  if (trunk == trunks_.end()) trunk = trunks_.emplace(trunks_.end(), plan, base_.faults.size(), options_);
  return *trunk;
}

}  // namespace sim
