#include "scenarios/write/shrink.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "model/base/stable_sort.h"
#include "scenarios/json/quantities.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/small_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/boot.h"
#include "sim/kernel/progress.h"
#include "sim/run/event_limit.h"

namespace scenarios {
namespace {

// Some seconds. A large cluster gets a number of runs instead.
constexpr std::uint64_t kShrinkEvents = 3'000'000, kShrinkRuns = 100;
constexpr std::int64_t kSecondUs = 1'000'000;

std::vector<Value>& faults_in(Value& scenario) { return member_in(scenario, "faults").items; }

void erase_item(std::vector<Value>& items, std::size_t at) {
  items.erase(items.begin() + static_cast<std::ptrdiff_t>(at));
}

std::optional<std::int64_t> time_in(const Value& object, std::string_view key) {
  const Value* value = object.find(key);
  if (value == nullptr) return std::nullopt;
  return std::get<model::Duration>(duration_of(value->text)).us;
}

class Shrinker {
 public:
  Shrinker(Shrunk start, const sim::Goal& goal, std::uint64_t events, IsKnownFailure is_known, ShrinkEffort effort)
      : best_(std::move(start)),
        goal_(goal),
        is_known_(std::move(is_known)),
        events_most_(effort == ShrinkEffort::fixed ? kShrinkEvents : std::max(kShrinkEvents, events * kShrinkRuns)),
        run_events_most_(std::max(kShrinkEvents / 10, events * 4)) {
    if (effort == ShrinkEffort::endless) events_most_ = UINT64_MAX;
  }

  Shrunk shrink(Shrinks how_far, FaultsAre origin, std::size_t fixed_faults) {
    sim::ProgressSteps steps(how_far == Shrinks::faults ? 1 : how_far == Shrinks::times ? 2 : 6);
    fixed_faults_ = fixed_faults;
    needs_defects_ = !best_.plan.defects.empty() && !fails_without_defects(best_.scenario);
    if (how_far == Shrinks::cluster && fixed_faults == 0 && is_large(best_.plan)) cut_down();
    drop_items("expect", Change::of_faults);
    end_earlier();
    keep_needed_faults();
    if (how_far != Shrinks::faults) {
      keeps_faults_ = origin == FaultsAre::kept;
      steps.next();
      simplify_faults();
      drop_faults();
      end_earlier();
    }
    if (how_far >= Shrinks::load) {
      steps.next();
      drop_topics();
      steps.next();
      drop_items("clients", Change::of_cluster);
      steps.next();
      drop_partitions();
      if (how_far == Shrinks::cluster) {
        drop_brokers();
        reset_settings();
      }
      steps.next();
      simplify_faults();
      drop_faults();
      drop_records();
      sort_faults();
    }
    end_earlier();
    best_.is_cut_short = is_cut_short_;
    return std::move(best_);
  }

 private:
  // Another number of nodes or records draws other latencies. So a change of the cluster gets more than one seed.
  // The first cut of a large cluster comes before the needless faults have gone.
  enum class Change : std::uint8_t { of_faults, of_cluster, first_cut };
  using Edit = std::function<void(Value&)>;

  std::optional<sim::Reached> reach(const sim::Plan& plan) {
    const auto ran = sim::run_within(run_events_most_, plan, sim::options_for(goal_));
    const auto* outcome = std::get_if<sim::Outcome>(&ran);
    ++best_.runs;
    events_ += outcome == nullptr ? run_events_most_ : outcome->events;
    if (outcome == nullptr) return std::nullopt;
    std::optional<sim::Reached> reached = sim::reached_by(goal_, plan, *outcome);
    return reached && reached->cause == best_.reached.cause ? reached : std::nullopt;
  }

  bool fails_without_defects(Value scenario) {
    erase_member(scenario, "defects");
    const std::optional<sim::Plan> plan = plan_of_tree(scenario);
    return plan && reach(*plan);
  }

  // A search wipes a voter only with kraft.version=1, because Raft promises nothing otherwise.
  bool leaves_limits_of_search(const sim::Plan& plan) const {
    return plan.config.quorum.kraft_version != best_.plan.config.quorum.kraft_version &&
           std::ranges::count(plan.faults, sim::FaultKind::wipe, &sim::Fault::kind) > 0;
  }

  bool needs_fault(Value scenario, std::size_t fault) {
    if (fault < fixed_faults_) return true;
    erase_item(faults_in(scenario), fault);
    const std::optional<sim::Plan> plan = plan_of_tree(scenario);
    return !plan || !reach(*plan);
  }

  bool attempt(Change change, const Edit& edit) {
    is_cut_short_ = events_ > events_most_;
    if (is_cut_short_) return false;
    Value scenario = best_.scenario;
    edit(scenario);
    // The scenario's expectations are about its own faults and its own cluster.
    if (faults_in(scenario).size() < fixed_faults_ || (fixed_faults_ > 0 && change == Change::of_cluster)) return false;
    for (std::size_t i = 0; i < fixed_faults_; ++i) {
      if (!same_value(faults_in(scenario)[i], faults_in(best_.scenario)[i])) return false;
    }
    std::optional<sim::Plan> plan = plan_of_tree(scenario);
    if (!plan || leaves_limits_of_search(*plan)) return false;
    std::optional<sim::Reached> reached = reach(*plan);
    for (std::uint64_t seed = 1; !reached && change != Change::of_faults && seed <= 3; ++seed) {
      plan->seed = seed;
      sim::fit_boot(*plan);
      member_in(scenario, "seed") = integer_value(static_cast<std::int64_t>(seed));
      if (seed != best_.plan.seed) reached = reach(*plan);
    }
    if (!reached) return false;
    for (std::size_t i = 0; (keeps_faults_ || change == Change::of_cluster) && i < faults_in(scenario).size(); ++i) {
      if (!needs_fault(scenario, i)) return false;
    }
    if (needs_defects_ && fails_without_defects(scenario)) return false;
    Shrunk smaller{std::move(scenario), std::move(*plan), std::move(*reached), best_.runs};
    if (is_known_ && is_known_(smaller)) return false;
    best_ = std::move(smaller);
    return true;
  }

  // Tries the smallest cluster first. Returns the one that has replaced the scenario.
  std::optional<SmallCluster> cut(Change change) {
    std::vector<SmallClusterOptions> cuts;
    if (best_.reached.partition) cuts = {{best_.reached.partition, true}, {best_.reached.partition, false}};
    cuts.insert(cuts.end(), {{std::nullopt, true}, {std::nullopt, false}});
    for (const SmallClusterOptions& options : cuts) {
      if (options.thins_traffic && can_load_decide(best_.plan, goal_)) continue;
      std::optional<SmallCluster> small = small_cluster_of(best_.scenario, best_.plan, goal_, options);
      if (small && attempt(change, [&](Value& scenario) { scenario = small->scenario; })) return small;
    }
    return std::nullopt;
  }

  // Whether the large scenario fails with the faults that the small one has kept, and needs each of them. A single
  // fault that the same failure needs in the small cluster is not worth a long run.
  bool needs_same_faults(const Value& large, const SmallCluster& small) {
    const Value scenario = with_faults_of(large, small, best_.scenario);
    const std::size_t count = faults_in(best_.scenario).size();
    if (count < large.find("faults")->items.size()) {
      const std::optional<sim::Plan> plan = plan_of_tree(scenario);
      if (!plan || !reach(*plan)) return false;
    }
    const bool is_clear = count == 1 && best_.reached.partition && !can_load_decide(best_.plan, goal_);
    for (std::size_t i = 0; i < count && !is_clear; ++i) {
      if (!needs_fault(scenario, i)) return false;
    }
    return true;
  }

  void cut_down() {
    if (faults_in(best_.scenario).size() > 1) end_earlier();  // more long runs will follow
    Shrunk large = best_;
    const std::optional<SmallCluster> small = cut(Change::first_cut);
    if (!small) return;
    keep_needed_faults();
    if (needs_same_faults(large.scenario, *small)) return;
    large.runs = best_.runs;
    best_ = std::move(large);
    keep_needed_faults();
    cut(Change::of_cluster);
  }

  // From the last to the first: of two faults that can replace each other, the earlier one was the cause.
  void drop_items(std::string_view list, Change change) {
    const Value* items = best_.scenario.find(list);
    for (std::size_t i = items == nullptr ? 0 : items->items.size(); i-- > 0;) {
      attempt(change, [&](Value& scenario) { erase_item(member_in(scenario, list).items, i); });
    }
  }

  void drop_faults() {
    for (std::size_t before = SIZE_MAX; faults_in(best_.scenario).size() < before;) {
      before = faults_in(best_.scenario).size();
      drop_items("faults", Change::of_faults);
    }
  }

  void keep_needed_faults() {
    std::vector<Value> needed;
    for (std::size_t i = 0; i < faults_in(best_.scenario).size() && events_ < events_most_ / 2; ++i) {
      if (needs_fault(best_.scenario, i)) needed.push_back(faults_in(best_.scenario)[i]);
    }
    if (needed.size() == faults_in(best_.scenario).size()) return;
    attempt(Change::of_faults, [&](Value& scenario) { faults_in(scenario) = needed; });
    drop_faults();
  }

  void end_earlier() {
    const auto end_at = [&](std::int64_t seconds) {
      return attempt(Change::of_faults, [&](Value& scenario) {
        member_in(scenario, "until") = time_value(model::seconds(seconds));
        std::erase_if(faults_in(scenario),
                      [&](const Value& fault) { return time_in(fault, "at") > seconds * kSecondUs; });
      });
    };
    // What is judged at the end of a run is decided by how long it lasts. Only liveness says how long is enough.
    if (best_.reached.at < best_.plan.until) {
      const std::int64_t soon = std::max<std::int64_t>(best_.reached.at.us / kSecondUs, 0) + 2;
      if (soon * kSecondUs < best_.plan.until.us) end_at(soon);
    } else if (goal_.kind == sim::Goal::Kind::breaks) {
      for (std::int64_t step = best_.plan.until.us / kSecondUs / 2; step > 1; step /= 2)
        end_at(best_.plan.until.us / kSecondUs - step);
    }
  }

  bool set_time(std::size_t fault, std::string_view key, std::int64_t us) {
    return attempt(Change::of_faults,
                   [&](Value& scenario) { member_in(faults_in(scenario)[fault], key) = time_value({us}); });
  }

  void round_time(std::size_t fault, std::string_view key) {
    const std::optional<std::int64_t> us = time_in(faults_in(best_.scenario)[fault], key);
    for (std::int64_t unit = kSecondUs; us > 0 && *us % unit != 0; unit /= 10) {
      const std::int64_t below = *us / unit * unit;
      if (below > 0 && (set_time(fault, key, below) || set_time(fault, key, below + unit))) return;
    }
  }

  void shorten(std::size_t fault) {
    constexpr auto kLengths = std::to_array<std::int64_t>({1, 2, 5, 10, 15, 20, 30, 45, 60, 120, 300, 600});
    const std::optional<std::int64_t> us = time_in(faults_in(best_.scenario)[fault], "for");
    // A broker that has not stopped by then would stay down: that is a longer fault, not a shorter one.
    if (faults_in(best_.scenario)[fault].find("stop") != nullptr) return;
    for (const std::int64_t seconds : kLengths) {
      if (us <= seconds * kSecondUs || set_time(fault, "for", seconds * kSecondUs)) return;
    }
  }

  // All by the same whole seconds, so that they keep their distances.
  void begin_earlier() {
    std::int64_t first = best_.plan.until.us;
    for (const Value& fault : faults_in(best_.scenario)) first = std::min(first, time_in(fault, "at").value_or(first));
    for (std::int64_t seconds = first / kSecondUs - 3; first < best_.plan.until.us && seconds > 1; seconds /= 2) {
      const auto shift = [&](Value& scenario) {
        for (Value& fault : faults_in(scenario)) {
          if (const auto at = time_in(fault, "at")) member_in(fault, "at") = time_value({*at - seconds * kSecondUs});
        }
      };
      if (attempt(Change::of_faults, shift)) return;
    }
  }

  void sort_faults() {
    attempt(Change::of_faults, [](Value& scenario) {
      model::stable_sort(faults_in(scenario), [](const Value& a, const Value& b) {
        return time_in(a, "at").value_or(INT64_MAX) < time_in(b, "at").value_or(INT64_MAX);
      });
    });
  }

  void simplify_faults() {
    begin_earlier();
    for (std::size_t i = faults_in(best_.scenario).size(); i-- > 0;) {
      for (const char* key : {"jitter", "one_way", "pins", "times"}) {
        if (faults_in(best_.scenario)[i].find(key) == nullptr) continue;
        attempt(Change::of_faults, [&](Value& scenario) { erase_member(faults_in(scenario)[i], key); });
      }
      shorten(i);
      for (const char* key : {"at", "after", "for", "by"}) round_time(i, key);
    }
  }

  // Halves, then quarters, down to single ones. `drop(first, end)` returns whether those could go.
  void drop_ranges(std::size_t first, std::size_t end, const std::function<bool(std::size_t, std::size_t)>& drop) {
    if (first == end || drop(first, end) || end - first == 1) return;
    drop_ranges((first + end) / 2, end, drop);
    drop_ranges(first, (first + end) / 2, drop);
  }

  void drop_topics() {
    drop_ranges(0, best_.plan.config.topics.size(), [&](std::size_t first, std::size_t end) {
      return attempt(Change::of_cluster, [&](Value& scenario) {
        const model::ClusterConfig& config = best_.plan.config;
        // Where a topic only counts its partitions, their places depend on the topics before it.
        for (std::size_t t = 0; t < config.topics.size(); ++t) {
          keep_partitions(scenario, config, t, 0, first <= t && t < end ? 0 : config.topics[t].assignment.size());
        }
      });
    });
  }

  void drop_partitions() {
    for (std::size_t t = 0; t < best_.plan.config.topics.size(); ++t) {
      const auto keep = [&](std::size_t first, std::size_t end) {
        return attempt(Change::of_cluster,
                       [&](Value& scenario) { keep_partitions(scenario, best_.plan.config, t, first, end); });
      };
      for (;;) {
        const std::size_t count = best_.plan.config.topics[t].assignment.size();
        if (count == 1 || !(keep(0, count / 2) || keep(count / 2, count))) break;
      }
    }
  }

  void drop_brokers() {
    drop_ranges(0, best_.plan.config.brokers.size(), [&](std::size_t first, std::size_t end) {
      std::vector<model::NodeId> kept;
      for (std::size_t i = 0; i < best_.plan.config.brokers.size(); ++i) {
        if (i < first || i >= end) kept.push_back(model::node_id(i + 1));
      }
      return attempt(Change::of_cluster, [&](Value& scenario) { keep_brokers(scenario, best_.plan.config, kept); });
    });
  }

  // The member `key` of what `owner` returns: as a whole, or else setting by setting.
  void reset(const std::function<Value&(Value&)>& owner, std::string_view key) {
    const Value* settings = owner(best_.scenario).find(key);
    if (settings == nullptr) return;
    const std::vector<Member> members = settings->members;
    if (attempt(Change::of_cluster, [&](Value& scenario) { erase_member(owner(scenario), key); }) ||
        members.size() == 1)
      return;
    for (const Member& member : members) {
      attempt(Change::of_cluster, [&](Value& scenario) { erase_member(member_in(owner(scenario), key), member.key); });
    }
  }

  void reset_settings() {
    const auto cluster = [](Value& scenario) -> Value& { return member_in(scenario, "cluster"); };
    for (const char* key : {"per_broker", "latency", "racks", "network", "disk", "other_partitions", "boot",
                            "boots_first", "config", "zookeeper_tick_ms", "down", "ephemeral"}) {
      reset(cluster, key);
    }
    // The plan can have __consumer_offsets although the scenario does not declare that topic.
    const Value* topics = cluster(best_.scenario).find("topics");
    const std::size_t declared = topics == nullptr ? 0 : topics->members.size();
    for (std::size_t t = 0; t < declared; ++t) {
      for (const char* key : {"config", "isr"}) {
        reset([&](Value& scenario) -> Value& { return member_in(cluster(scenario), "topics").members[t].value; }, key);
      }
    }
    for (std::size_t c = 0; c < best_.plan.config.producers.size() + best_.plan.config.consumers.size(); ++c) {
      for (const char* key : {"config", "version", "rack"})
        reset([&](Value& scenario) -> Value& { return member_in(scenario, "clients").items[c]; }, key);
    }
  }

  void drop_records() {
    for (std::size_t c = 0, p = 0; p < best_.plan.config.producers.size(); ++c) {
      if (member_in(best_.scenario, "clients").items[c].find("producer") == nullptr) continue;
      const auto set = [&](const char* key, const Value& value) {
        return attempt(Change::of_cluster,
                       [&](Value& scenario) { member_in(member_in(scenario, "clients").items[c], key) = value; });
      };
      if (best_.plan.config.producers[p].interval < model::seconds(1)) set("rate", string_value("1/s"));
      for (const std::int32_t count : {1, 5, 20, 100, 1'000}) {
        if (count >= best_.plan.config.producers[p].count || set("count", integer_value(count))) break;
      }
      ++p;
    }
  }

  Shrunk best_;
  sim::Goal goal_;
  IsKnownFailure is_known_;
  bool needs_defects_ = false;
  bool is_cut_short_ = false;
  std::size_t fixed_faults_ = 0;
  bool keeps_faults_ = false;  // each that is left has to stay necessary
  std::uint64_t events_ = 0, events_most_;
  std::uint64_t run_events_most_;  // a much longer run is no simplification
};

}  // namespace

std::optional<Shrunk> shrink(const Value& scenario, const sim::Goal& goal, Shrinks how_far, FaultsAre origin,
                             std::size_t fixed_faults, const IsKnownFailure& is_known, ShrinkEffort effort) {
  std::optional<sim::Plan> plan = plan_of_tree(scenario);
  if (!plan) return std::nullopt;
  const sim::Outcome outcome = sim::run(*plan, sim::options_for(goal));
  std::optional<sim::Reached> reached = sim::reached_by(goal, *plan, outcome);
  if (!reached) return std::nullopt;
  return Shrinker({scenario, std::move(*plan), std::move(*reached), 1}, goal, outcome.events, is_known, effort)
      .shrink(how_far, origin, fixed_faults);
}

std::string file_text(const Shrunk& shrunk) {
  std::string story;
  for (std::string line : fault_lines(shrunk.plan)) {
    line.front() = static_cast<char>(line.front() - 'a' + 'A');
    story += line + ". ";
  }
  const std::string& sentence = shrunk.reached.sentence;
  const std::string title = shrunk.reached.broken.empty() ? sentence : sentence.substr(0, sentence.find(':'));
  return file_text(shrunk.scenario, title, (story.empty() ? "Nothing fails. " : story) + sentence + ".",
                   FoundBy::search);
}

}  // namespace scenarios
