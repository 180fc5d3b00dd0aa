#include "reports/page/page_focus.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/scene/boards.h"
#include "reports/text/words.h"
#include "sim/kernel/world.h"
#include "sim/run/alike.h"
#include "sim/why/slice.h"
#include "sim/why/thinned_causes.h"

namespace reports {
namespace {

// Up to here a browser opens the whole run in two seconds.
constexpr std::size_t kEventsMax = 300'000, kBrokersTimesPartitionsMax = 4'000;
constexpr std::size_t kPartitionsMax = 16, kClientsMax = 8;
// Of a node's steps that only move records one is kept in such a part of the run. Of those that change something, a
// few.
constexpr std::int64_t kParts = 500, kChangesOfPartMax = 50;

bool fits_whole(const model::ClusterConfig& config, std::uint64_t events) {
  return events <= kEventsMax && config.brokers.size() * config.partitions.size() <= kBrokersTimesPartitionsMax;
}

std::vector<sim::Alike> shown_groups(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<sim::Alike> groups = sim::alike_partitions(plan, outcome);
  groups.resize(std::min(groups.size(), kPartitionsMax));
  return groups;
}

// The picture has the logs of the groups' offsets too. The result is by PartitionId.
std::vector<bool> pictured_partitions(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<bool> is_pictured(plan.config.partitions.size());
  for (std::size_t i = 0; i < is_pictured.size(); ++i)
    is_pictured[i] = scene::is_internal(plan.config, model::partition_id(i));
  for (const sim::Alike& alike : shown_groups(plan, outcome)) is_pictured[model::index(alike.partition)] = true;
  return is_pictured;
}

class StateChanges final : public sim::Observer {
 public:
  explicit StateChanges(std::vector<sim::RecordedFact>& facts) : facts_(facts) {}
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override {
    if (std::holds_alternative<model::PartitionStateChanged>(fact)) facts_.push_back({at, node, fact});
  }

 private:
  std::vector<sim::RecordedFact>& facts_;
};

// Returns only the number of events and the changes of the partitions' states. Without checks and figures, a run costs
// about half.
sim::Outcome preview(const sim::Plan& plan) {
  sim::Outcome outcome;
  StateChanges changes(outcome.facts);
  sim::World world(plan, &changes);
  world.run();
  outcome.events = world.events();
  return outcome;
}

}  // namespace

sim::CausalRun run_for_page(const sim::Plan& plan) {
  if (scene::count_user_partitions(plan.config) <= scene::Boards::kPartitionsMax) return sim::run_with_causes(plan);
  const sim::Outcome previewed = preview(plan);
  if (fits_whole(plan.config, previewed.events)) return sim::run_with_causes(plan);
  const std::vector<bool> expected = pictured_partitions(plan, previewed);
  sim::CausalRun run = sim::run_following(plan, expected, previewed.events);
  std::vector<bool> pictured = pictured_partitions(plan, run.outcome);
  if (pictured == expected) return run;
  // Losses and broken invariants change the choice, and the preview cannot see them.
  run = {};
  return sim::run_following(plan, std::move(pictured), previewed.events);
}

PageFocus::PageFocus(const sim::Plan& plan, const sim::CausalRun& run) {
  const model::ClusterConfig& config = plan.config;
  is_whole_ = fits_whole(config, run.events.size());
  if (is_whole_) return;
  is_shown_.resize(config.partitions.size());
  topics_.resize(config.topics.size());
  std::size_t unshown = config.partitions.size();
  for (const sim::Alike& alike : shown_groups(plan, run.outcome)) {
    partitions_.push_back(alike.partition);
    alike_.push_back(static_cast<std::int64_t>(alike.count));
    is_shown_[model::index(alike.partition)] = true;
    topics_[model::index(config.partitions[model::index(alike.partition)].topic)] = true;
    unshown -= alike.count;
  }
  choose_nodes(plan, run);
  choose_steps(plan, run);
  note_ = fmt::format(
      "A large run: the picture has {} of {}, with their brokers and the steps that changed them. Each represents the "
      "partitions that behaved the same way. The story is complete.",
      partitions_.size(), counted(static_cast<std::int64_t>(config.partitions.size()), "partition"));
  if (unshown > 0) note_ += fmt::format(" {} changed later or never, and are like none of these.", grouped(unshown));
}

void PageFocus::choose_nodes(const sim::Plan& plan, const sim::CausalRun& run) {
  const model::ClusterConfig& config = plan.config;
  nodes_.resize(config.node_count());
  std::size_t clients = 0;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const model::NodeId node = model::node_id(i);
    if (config.is_producer(node) || config.is_consumer(node)) {
      const model::TopicId topic = config.is_producer(node) ? config.producer(node).topic : config.consumer(node).topic;
      nodes_[i] = (topics_[model::index(topic)] || node == config.application) && ++clients <= kClientsMax;
    } else {
      nodes_[i] = !config.is_broker(node) || config.voters.contains(node);
    }
  }
  constexpr model::FactSet kRoles =
      model::facts_of<model::BecameLeader, model::BecameFollower, model::BelievesController>();
  for (const sim::RecordedFact& told : run.outcome.facts) {
    if (model::contains(kRoles, told.fact.index()) && shows(told.fact))
      nodes_[static_cast<std::size_t>(told.node)] = true;
  }
}

void PageFocus::choose_steps(const sim::Plan& plan, const sim::CausalRun& run) {
  for (std::size_t i = 0; i < run.fault_orders.size(); ++i) {
    const sim::Fault& fault = plan.faults[run.outcome.faults[i].applied.row];
    if (!fault.is_old_topic || topics_[model::index(fault.topic)]) orders_.push_back(run.fault_orders[i]);
  }
  struct Kept {
    std::int64_t part = -1, steps = 0;
  };
  std::vector<Kept> kept(nodes_.size());
  for (const sim::CausalEvent& event : run.events) {
    if (!shows(event.node)) continue;
    std::int64_t most = event.kind == sim::EventKind::started ? INT64_MAX : 0;
    for (std::size_t i = event.facts_begin; i < event.facts_end; ++i) {
      const model::Fact& fact = run.outcome.facts[i].fact;
      if (shows(fact)) most = std::max<std::int64_t>(most, sim::is_routine(fact) ? 1 : kChangesOfPartMax);
    }
    Kept& there = kept[static_cast<std::size_t>(event.node)];
    const std::int64_t part = (event.at - plan.begins).us * kParts / (plan.until - plan.begins).us;
    if (there.part != part) there = {part};
    if (there.steps >= most) continue;
    ++there.steps;
    orders_.push_back(event.order);
    if (most > 1 && event.cause.is_event() && shows(run.event(event.cause.event()).node))
      orders_.push_back(run.order(event.cause));
  }
  std::sort(orders_.begin(), orders_.end());
  orders_.erase(std::unique(orders_.begin(), orders_.end()), orders_.end());
}

bool PageFocus::shows(const model::Fact& fact) const {
  if (is_whole_) return true;
  if (const auto* created = std::get_if<model::TopicCreated>(&fact)) return topics_[model::index(created->topic)];
  const model::PartitionId* partition = model::partition_of(fact);
  return partition == nullptr || is_shown_[model::index(*partition)];
}

bool PageFocus::has_row(std::size_t order) const {
  return is_whole_ || std::binary_search(orders_.begin(), orders_.end(), order);
}

std::int64_t PageFocus::row_of(std::size_t order) const {
  if (is_whole_) return static_cast<std::int64_t>(order);
  return std::max<std::int64_t>(std::upper_bound(orders_.begin(), orders_.end(), order) - orders_.begin() - 1, 0);
}

}  // namespace reports
