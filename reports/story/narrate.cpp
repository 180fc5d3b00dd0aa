#include "reports/story/narrate.h"

#include "model/base/stable_sort.h"
#include "reports/story/narrator.h"
#include "reports/story/waits.h"
#include "sim/run/impact/episodes.h"

namespace reports {
namespace {

// A fault comes after the fact that it waited for, and before what it causes at the same instant.
bool comes_first(const sim::RecordedFault& fault, const sim::Outcome& outcome, std::size_t fact) {
  const sim::Time told = outcome.facts[fact].at;
  return fault.applied.at < told || (fault.applied.at == told && fault.facts_before <= fact);
}

}  // namespace

std::vector<Line> narrate(const sim::Plan& plan, const sim::Outcome& outcome, Telling telling) {
  Narrator narrator(plan, outcome);
  std::size_t fault = 0, change = 0;
  const auto impairments_before = [&](std::size_t fact) {
    for (; change < outcome.impairments.size(); ++change) {
      const sim::RecordedImpairment& next = outcome.impairments[change];
      if (next.faults_before > fault || next.facts_before > fact) break;
      narrator.impairment(next.change);
    }
  };
  const auto faults_before = [&](auto wanted) {
    while (fault < outcome.faults.size() && wanted(outcome.faults[fault])) {
      if (outcome.faults[fault].applied.at >= sim::Time{0}) narrator.boot_ends();
      impairments_before(outcome.facts.size());
      narrator.fault(outcome.faults[fault++]);
    }
  };
  for (std::size_t i = 0; i < outcome.facts.size(); ++i) {
    faults_before([&](const sim::RecordedFault& recorded) { return comes_first(recorded, outcome, i); });
    if (outcome.facts[i].at >= sim::Time{0}) narrator.boot_ends();
    impairments_before(i);
    const model::PartitionId* partition = model::partition_of(outcome.facts[i].fact);
    const bool is_routine = partition != nullptr && model::index(*partition) < plan.config.partitions.size() &&
                            sim::is_unused(plan.config, *partition) &&
                            !std::holds_alternative<model::InvariantViolated>(outcome.facts[i].fact);
    if (telling != Telling::without_routine || !is_routine) narrator.fact(i);
  }
  faults_before([](const sim::RecordedFault&) { return true; });
  narrator.boot_ends();
  std::vector<Line> lines = narrator.lines(telling);
  for (Line& line : lines_of_waits(plan.config, outcome)) lines.push_back(std::move(line));
  model::stable_sort(lines, [](const Line& a, const Line& b) { return a.at < b.at; });
  return lines;
}

}  // namespace reports
