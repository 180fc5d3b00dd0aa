// Single steps of a run, and faults, put into words: those of the story where it has a line about the step.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

class StepWords {
 public:
  // Both outlive it.
  StepWords(const sim::Plan& plan, const sim::CausalRun& run);

  std::string who(sim::Cause step) const;      // "zk", "b2", "FAULT", "CLEAR", "ACT"
  std::string name(model::NodeId node) const;  // "zk", "b2"
  // What happened in the step, in the words of the story, else by its facts, notable ones first, else by what it began
  // with. "b3: controller, epoch 2 (was b1, epoch 1)"
  // With `about`, only what concerns this partition, if the step has any.
  std::string what(sim::Cause step, std::optional<model::PartitionId> about = {}) const;
  // The same for an event that the run has not kept, with the facts that it has reported.
  std::string what(std::uint64_t number, const sim::CausalEvent& event,
                   const std::vector<sim::RecordedFact>& facts) const;
  // The story has a line about it.
  bool is_told(sim::Cause step) const { return step.is_fault() || lines_of_.contains(step.event()); }
  // What it began with: "Fetch from b1", "timer isr_check", "connected to b2".
  std::string beginning(const sim::CausalEvent& event) const;

 private:
  std::string what_of_event(std::uint64_t number, std::optional<model::PartitionId> about) const;
  std::vector<std::string> told_parts(std::uint64_t number, model::NodeId node,
                                      std::optional<model::PartitionId> about) const;
  std::vector<std::string> fact_parts(const std::vector<const model::Fact*>& facts) const;
  bool is_about(const std::vector<std::size_t>& facts, model::PartitionId partition) const;
  std::string words_of(const model::Fact& fact) const;

  const sim::Plan& plan_;
  const sim::CausalRun& run_;
  struct Told {
    std::string who, text;
    std::vector<std::size_t> facts;
  };
  std::vector<Told> lines_;
  std::map<std::uint64_t, std::vector<std::size_t>> lines_of_;  // by event; few have a line
  std::vector<bool> is_in_line_;                                // by fact
};

// Returns a fact of the run. A step reports each batch that it appends, so an append is widened to all of them.
sim::RecordedFact whole_fact(const sim::CausalRun& run, std::size_t fact);

}  // namespace reports
