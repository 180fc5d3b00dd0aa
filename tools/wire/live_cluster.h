// A simulated cluster that takes the inputs of a real application as they come, and records them for the replay. It
// checks no invariant and counts no record: the verdict on a session comes from its replay.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/session_inputs.h"
#include "sim/kernel/world.h"
#include "sim/run/story_facts.h"

namespace wire {

// What the simulated network has brought to the application's machine.
struct Delivery {
  sim::EventKind kind{};  // connected, message or disconnected
  std::uint32_t connection = 0;
  model::Body answer{};
};

// What modelled producers, such as the feed, have written so far.
struct ModelledWrites {
  std::int64_t open = 0;                               // records that have no outcome yet
  std::map<model::PartitionId, model::Offset> ends{};  // of the acknowledged records
  std::map<model::PartitionId, std::int32_t> fed{};    // how many of the feed's records are acknowledged
};

// How long the controller may need to notice that a broker is gone.
model::Duration time_to_notice(const model::ClusterConfig& config);

class LiveCluster final : private sim::Observer {
 public:
  // Boots the cluster of a session that has not begun. The plan was loaded from the scenario.
  LiveCluster(sim::Plan plan, scenarios::Value scenario);

  const sim::Plan& plan() const { return plan_; }
  const scenarios::Value& scenario() const { return scenario_; }
  scenarios::Value saved() const;  // the scenario with its finished session
  sim::Session& session() { return plan_.session.own(); }
  const sim::World& world() const { return *world_; }
  const sim::Outcome& story() const { return story_; }  // the facts, faults and impairments so far
  const scenarios::SessionInputWriter& inputs() const { return inputs_; }
  const ModelledWrites& modelled_writes() const { return modelled_; }
  std::vector<std::int32_t> fed_numbers() const;  // of the acknowledged records, ascending
  bool has_begun() const { return has_begun_; }

  // These times count from the opening of the ports.
  model::Duration elapsed() const { return {world_->now().us + plan_.session->lead_in.us}; }
  model::Duration next_event() const;
  // Runs up to `until`, but stops at the first instant with deliveries, and returns them.
  std::vector<Delivery> advance(model::Duration until);

  // Makes the next microsecond second 0, unless the session has begun.
  void begin();
  // The input happens in the next microsecond. A write or a read begins the session.
  void add_input(sim::SessionInput input);
  // Begins the session. The faults were read from `written`, and must suit World::take_added_fault.
  void add_fault(const scenarios::Value& written, const std::vector<sim::Fault>& faults);
  // Likewise for the words of --fault without a time. Returns why that fault cannot happen now, or "".
  std::string add_spoken_fault(std::string_view words);
  // Adds topics to the plan, which an input can then create. `topics` is like "cluster.topics". The model sizes its
  // arrays once, so this boots again and repeats the session. Returns why the plan cannot have the topics, or "".
  // A deleted topic gives up its name to a new one, and becomes NAME.deleted-1 or the like. Faults that have happened
  // stay with the deleted topic. All other faults, and the expectations, then mean the new one.
  std::string add_topics(const scenarios::Value& topics);
  // The run does not change, because only the edge hides the topic.
  void note_deletion(model::TopicId topic) { deleted_.insert(topic); }
  const std::set<model::TopicId>& deleted_topics() const { return deleted_; }
  // Returns a complaint if the fault, or a text such as "leader(t-0)", names a deleted topic, or else "".
  std::string obstacle_to_naming(const scenarios::Value& written) const;
  model::GroupId add_group(model::RealGroup group);
  // The application has ended. A record that a deposed leader holds is lost only later, so the cluster runs on until
  // the faults are over and have been noticed, and at least until `least`. That time becomes Plan::until.
  // The cluster still takes inputs afterwards, which only a text that saved() has returned before leaves out.
  void finish(sim::Time least);

 private:
  std::vector<std::size_t> past_faults() const;  // their positions in the scenario's list
  void free_name(const std::string& name, const scenarios::Value& new_topics, scenarios::Value& scenario) const;
  void boot();
  void repeat_until(sim::Time end);
  bool wants_events() const override { return true; }
  bool wants_impairments() const override { return true; }
  void on_event(const sim::EventView& event) override;
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override;
  void on_fault(const sim::AppliedFault& applied) override;
  void on_impairments(std::span<const sim::ImpairmentChange> changes) override;

  sim::Plan plan_;
  scenarios::Value scenario_;
  std::unique_ptr<sim::World> world_;
  std::unique_ptr<sim::StoryFacts> story_facts_;
  sim::Outcome story_;
  ModelledWrites modelled_;
  scenarios::SessionInputWriter inputs_;
  std::vector<Delivery> deliveries_;
  std::set<model::TopicId> deleted_;
  bool has_begun_ = false, is_repeating_ = false;
};

}  // namespace wire
