#include "kafka/report/played_timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "reports/run/impact_words.h"
#include "reports/story/change_words.h"
#include "reports/story/fault_words.h"
#include "reports/story/story.h"
#include "reports/story/waits.h"
#include "reports/text/words.h"
#include "sim/run/impact/episodes.h"

namespace reports {
namespace {

// A fact that is not in the recording's story. The value of `field` follows the words.
struct ShownWords {
  std::string_view fact, words, field{};
  Ink ink = Ink::plain;
};
constexpr auto kShownWords = std::to_array<ShownWords>({
    {"assignment_changed", "is assigned to", "replicas"},
    {"controller_resigned", "resigns as controller"},
    {"controller_vacated", "/controller is gone"},
    {"halted", "halts", "", Ink::red},
    {"start_failed", "fails to start", "", Ink::red},
    {"stopped", "stopped"},
    {"truncates", "truncates to offset", "to"},
    {"voters_changed", "the voters are", "voters"},
});

std::vector<model::NodeId> nodes_of_targets(const std::vector<sim::Target>& targets) {
  std::vector<model::NodeId> nodes;
  nodes.reserve(targets.size());
  for (const sim::Target& target : targets) nodes.push_back(target.node);
  return nodes;
}

// Only the terminal shows these lines. It folds routine lines by their label, and needs no other plain form.
Draft played_draft(sim::Time at, std::string who, std::string what, std::string_view label, Ink ink = Ink::plain) {
  return {.at = at, .who = std::move(who), .what = std::move(what), .ink = ink, .plain = {std::string(label), ""}};
}

class PlayedTimeline {
 public:
  PlayedTimeline(const sim::Recording& recording, bool lists_all)
      : recording_(recording), config_(recording.setup.config), lists_all_(lists_all) {}

  std::vector<Line> lines() {
    add_faults();
    for (const sim::StoryFact& fact : recording_.observed.story) add_stored(fact);
    for (const sim::ShownFact& fact : recording_.facts) add_shown(fact);
    std::ranges::stable_sort(drafts_, {}, &Draft::at);
    Story story;
    for (Draft& draft : drafts_) story.tell(std::move(draft));
    return story.lines(Telling::in_short, config_);
  }

 private:
  void add_faults() {
    sim::Plan played;
    played.config = config_;
    played.faults = recording_.setup.faults;
    const auto add = [&](const sim::AppliedFault& applied) {
      const std::string_view actor = actor_of(played, applied);
      drafts_.push_back(played_draft(applied.at, std::string(actor), fault_text(played, applied), "fault",
                                     actor == kAct ? Ink::cyan : Ink::yellow));
      drafts_.back().is_alone = true;
    };
    for (std::size_t row = 0; row < played.faults.size(); ++row) {
      const sim::Fault& fault = played.faults[row];
      sim::AppliedFault applied{
          fault.at, row, false, nodes_of_targets(fault.who), nodes_of_targets(fault.from), nodes_of_targets(fault.to),
          ""};
      add(applied);
      if (!fault.lasts || fault.kind == sim::FaultKind::heal || fault.kind == sim::FaultKind::reset) continue;
      applied.at = fault.at + *fault.lasts;
      applied.undo = true;
      if (applied.at <= sim::time_of(recording_.setup.end)) add(applied);
    }
  }

  // A recording does not say who wrote to ZooKeeper. In KRaft mode only the leader of the quorum writes.
  std::string store_at(sim::Millis t) const {
    model::NodeId writer = config_.is_kraft() ? model::kNoNode : model::kZooKeeper;
    for (const auto& [from, leader] : quorum_leaders_) {
      if (from <= t) writer = leader;
    }
    return short_name(writer, config_);
  }

  bool is_routine(model::PartitionId partition) const { return !lists_all_ && sim::is_unused(config_, partition); }

  void add_partition_state(const sim::StoryFact& fact) {
    model::PartitionState state;
    state.leader = fact.node;
    state.leader_epoch = fact.epoch;
    state.isr = fact.isr;
    const std::optional<model::PartitionState> before = std::exchange(states_[fact.partition], state);
    if (is_routine(fact.partition) || before == state) return;
    const bool is_led = state.leader != model::kNoNode, only_isr = changes_only_isr(before, state);
    const Ink ink = fact.t < 0 ? Ink::dim : Ink::plain;
    Draft draft = played_draft(sim::time_of(fact.t), store_at(fact.t), partition_change_text(before, state, config_),
                               only_isr ? "isr" : "leader", is_led ? ink : Ink::red);
    draft.subjects = {config_.name_of(fact.partition)};
    if (is_led && !only_isr) draft.nodes = {config_.name_of(state.leader)};
    draft.alike = change_in_common(before, state, false, config_);
    drafts_.push_back(std::move(draft));
  }

  void add_registration(const sim::StoryFact& fact, std::string_view words) {
    if (fact.t < 0) return;
    drafts_.push_back(played_draft(sim::time_of(fact.t), store_at(fact.t), fmt::format("{} {}", kNodes, words), words));
    drafts_.back().nodes = {config_.name_of(fact.node)};
  }

  void add_controller(const sim::StoryFact& fact, std::string what) {
    drafts_.push_back(played_draft(sim::time_of(fact.t),
                                   fact.node == model::kNoNode ? store_at(fact.t) : config_.name_of(fact.node),
                                   std::move(what), "controller", fact.t < 0 ? Ink::dim : Ink::green));
  }

  void add_stored(const sim::StoryFact& fact) {
    switch (fact.kind) {
      case sim::StoryFact::Kind::partition_state:
        return add_partition_state(fact);
      case sim::StoryFact::Kind::broker_registered:
        return add_registration(fact, "registered");
      case sim::StoryFact::Kind::broker_unregistered:
        return add_registration(fact, "unregistered");
      case sim::StoryFact::Kind::broker_changed:
        if (fact.in_controlled_shutdown) add_registration(fact, "in controlled shutdown");
        if (fact.fenced) add_registration(fact, *fact.fenced ? "fenced" : "unfenced");
        return;
      case sim::StoryFact::Kind::controller_epoch:
        open_terms_.emplace_back(fact.t, config_.name_of(fact.node));
        return add_controller(fact, fmt::format("controller, epoch {}", fact.epoch));
      case sim::StoryFact::Kind::leader_change:
        quorum_leaders_.emplace_back(fact.t, fact.node);
        return add_controller(fact, std::string(kLeadsQuorum));
    }
  }

  // Every broker logs a resignation when it stops, even if it is not the controller.
  bool ends_term(const sim::ShownFact& resignation) {
    const std::string* node = sim::field_of(resignation.fields, "node");
    const auto is_own = [&](const auto& term) { return term.first <= resignation.t && term.second == *node; };
    return node != nullptr && std::erase_if(open_terms_, is_own) > 0;
  }

  void add_shown(const sim::ShownFact& fact) {
    if (fact.name == "controller_resigned" && !ends_term(fact)) return;
    const auto row = std::ranges::find(kShownWords, fact.name, &ShownWords::fact);
    if (row == kShownWords.end() || fact.t < 0) return;
    const std::string *node = sim::field_of(fact.fields, "node"), *value = sim::field_of(fact.fields, row->field);
    Draft draft = played_draft(sim::time_of(fact.t), node != nullptr ? *node : store_at(fact.t),
                               std::string(row->words) + (value != nullptr ? " " + *value : ""), row->words, row->ink);
    if (const std::string* partition = sim::field_of(fact.fields, "partition")) draft.subjects = {*partition};
    drafts_.push_back(std::move(draft));
  }

  const sim::Recording& recording_;
  const model::ClusterConfig& config_;
  bool lists_all_;
  std::map<model::PartitionId, std::optional<model::PartitionState>> states_;
  std::vector<std::pair<sim::Millis, model::NodeId>> quorum_leaders_;
  std::vector<std::pair<sim::Millis, std::string>> open_terms_;  // the elections in ZooKeeper without a resignation
  std::vector<Draft> drafts_;
};

// "21 records skipped in t-0", at the time of the last one.
Line line_of_harmed_records(const model::ClusterConfig& config, const sim::Episode& episode) {
  std::vector<std::string> names;
  for (const model::NodeId client : episode.clients) {
    if (std::string name = account_name(config, client); !std::ranges::contains(names, name))
      names.push_back(std::move(name));
  }
  const bool is_alone = episode.clients.size() == 1;
  return {.at = episode.until,
          .who = is_alone ? config.name_of(episode.clients.front()) : "",
          .what = fmt::format("{} in {}{}", harm_in_brief(config, episode), harmed_partitions(config, episode),
                              is_alone ? "" : " (" + first_few(names, "clients") + ")"),
          .why = "",
          .ink = Ink::red};
}

}  // namespace

std::vector<Line> played_timeline(const sim::Recording& recording, const scenarios::PlayedImpact& played,
                                  bool lists_all) {
  std::vector<Line> lines = PlayedTimeline(recording, lists_all).lines();
  for (const sim::Episode& episode : played.outcome.impact.episodes) {
    if (counts_records(episode.kind)) lines.push_back(line_of_harmed_records(played.plan.config, episode));
  }
  std::ranges::move(lines_of_waits(played.plan.config, played.outcome), std::back_inserter(lines));
  std::ranges::stable_sort(lines, {}, &Line::at);
  return lines;
}

}  // namespace reports
