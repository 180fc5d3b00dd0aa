#include "sim/why/divergence.h"

#include <algorithm>
#include <map>
#include <string>

#include "model/text.h"
#include "sim/kernel/world.h"
#include "sim/run/node_digests.h"
#include "sim/why/slice.h"

namespace sim {
namespace {

// How many replicas may be hashed for each event, on average.
constexpr std::size_t kReplicasPerEvent = 32;

// Hashes each event as it begins and, when their step is over, the nodes where something happened.
class Digester final : public Observer {
 public:
  Digester(const Plan& plan, const Looks& looks)
      : looks_(looks), nodes_(plan.config.node_count()), touched_(plan.config.node_count(), false) {}

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    model::Hasher hasher;
    hash_append(hasher, event);
    digests_.steps.push_back({hasher.value(), 0});
    at_.push_back(event.node);
  }
  void on_fact(Time, model::NodeId node, const model::Fact& fact) override { nodes_.on_fact(node, fact); }

  // The nodes are as the events that were told last have left them.
  void look(const std::vector<model::Node>& nodes) {
    for (; seen_ < digests_.steps.size(); ++seen_) {
      touched_[static_cast<std::size_t>(at_[seen_])] = true;
      const std::uint64_t event = seen_ + 1;
      if (event >= looks_.from && event % looks_.every == 0) digests_.steps[seen_].after = digest_of(nodes);
    }
  }
  // The run is over, or as far as it was asked for.
  Digests take(const std::vector<model::Node>& nodes) {
    std::vector<StepDigest>& steps = digests_.steps;
    if (!steps.empty() && steps.back().after == 0) steps.back().after = digest_of(nodes);
    if (steps.size() > looks_.to) steps.resize(looks_.to);
    digests_.taken_in = nodes_.taken_in();
    return std::move(digests_);
  }

 private:
  std::uint64_t digest_of(const std::vector<model::Node>& nodes) {
    model::Hasher hasher;
    for (std::size_t i = 0; i < touched_.size(); ++i) {
      if (touched_[i]) hasher.add(nodes_.of(model::node_id(i), nodes[i]));
      touched_[i] = false;
    }
    return hasher.value();
  }

  Looks looks_;
  NodeDigests nodes_;
  Digests digests_;
  std::vector<model::NodeId> at_;  // by event
  std::vector<bool> touched_;      // by NodeId: since the last look
  std::size_t seen_ = 0;
};

// The first event from `from` on that differs, or after which a look found something else.
std::uint64_t first_difference(const Digests& a, const Digests& b, std::uint64_t from) {
  const std::size_t common = std::min(a.steps.size(), b.steps.size());
  for (std::size_t i = from - 1; i < common; ++i) {
    if (a.steps[i] != b.steps[i]) return i + 1;
  }
  return a.steps.size() == b.steps.size() ? 0 : common + 1;
}

// By node: places of its notable facts, and each as text without what counts transactions.
struct NodeStory {
  std::vector<std::size_t> facts;
  std::vector<std::string> texts;
};

std::map<model::NodeId, NodeStory> stories_of(const Plan& plan, const CausalRun& run) {
  std::map<model::NodeId, NodeStory> stories;
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const RecordedFact& told = run.outcome.facts[i];
    // Truncations of no records come in any order of the partitions.
    if (is_routine(told.fact) || cuts_nothing(told.fact)) continue;
    std::string text(model::name_of(told.fact));
    for (const model::FieldText& field : model::fields_of(told.fact, plan.config)) {
      const bool counts = field.name == "zxid" || field.name == "session" || field.name == "offset" ||
                          field.name.find("offset") != std::string_view::npos ||
                          field.name.find("high_watermark") != std::string_view::npos;
      if (!counts) text += " " + field.text;
    }
    NodeStory& story = stories[told.node];
    story.facts.push_back(i);
    story.texts.push_back(std::move(text));
  }
  return stories;
}

}  // namespace

Digests digests_of(const Plan& plan, const Looks& looks) {
  Digester digester(plan, looks);
  World world(plan, &digester);
  while (world.events() < looks.to && world.step()) digester.look(world.nodes());
  digester.look(world.nodes());
  return digester.take(world.nodes());
}

Looks looks_at(const Plan& a, const Plan& b) {
  return {1 + std::max(a.config.partitions.size(), b.config.partitions.size()) / kReplicasPerEvent};
}

Divergence divergence_of(const Plan& a, const Plan& b) {
  const Looks looks = looks_at(a, b);
  const Digests in_a = digests_of(a, looks), in_b = digests_of(b, looks);
  const auto found = [](const Digests& one, const Digests& two, std::uint64_t event) -> Divergence {
    const std::size_t common = std::min(one.steps.size(), two.steps.size());
    return {event, event <= common && one.steps[event - 1].event == two.steps[event - 1].event};
  };
  std::uint64_t event = first_difference(in_a, in_b, 1);
  if (event == 0 || looks.every == 1) return event == 0 ? Divergence{} : found(in_a, in_b, event);
  while (event != 0) {
    // Since the look before, a state may have been another one earlier.
    const std::uint64_t from = (event - 1) / looks.every * looks.every + 1;
    const Digests near_a = digests_of(a, {1, from, event}), near_b = digests_of(b, {1, from, event});
    if (const std::uint64_t first = first_difference(near_a, near_b, from)) return found(near_a, near_b, first);
    event = first_difference(in_a, in_b, event + 1);
  }
  return {};
}

std::vector<model::Node> nodes_at(const Plan& plan, std::uint64_t event, bool after) {
  World world(plan);
  const std::uint64_t events = after ? event : event - 1;
  while (world.events() < events && world.step()) {
  }
  return world.nodes();
}

StoryParting story_parting(const Plan& plan, const CausalRun& a, const CausalRun& b) {
  const auto in_a = stories_of(plan, a), in_b = stories_of(plan, b);
  StoryParting first;
  Time when{INT64_MAX};
  for (std::size_t n = 0; n < plan.config.node_count(); ++n) {
    const auto node = model::node_id(n);
    static const NodeStory kNoStory;
    const NodeStory& one = in_a.contains(node) ? in_a.at(node) : kNoStory;
    const NodeStory& two = in_b.contains(node) ? in_b.at(node) : kNoStory;
    std::size_t i = 0;
    while (i < one.texts.size() && i < two.texts.size() && one.texts[i] == two.texts[i]) ++i;
    StoryParting parting;
    Time at{INT64_MAX};
    if (i < one.facts.size()) parting.a = one.facts[i], at = a.outcome.facts[one.facts[i]].at;
    if (i < two.facts.size()) parting.b = two.facts[i], at = std::min(at, b.outcome.facts[two.facts[i]].at);
    if (at >= when) continue;
    when = at;
    first = parting;
  }
  return first;
}

}  // namespace sim
