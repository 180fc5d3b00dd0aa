// A server that fails again and again costs a failover each time, so an operator keeps it down until it is repaired.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/json/value_tree.h"
#include "sim/kernel/number_words.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using sim::FaultKind;

// One time at which a fault has struck a server. The rows are those of Plan::faults.
struct Failure {
  std::size_t row = 0, repair_row = 0;  // they are equal if the fault has ended by itself, or not at all
  sim::Time from, until;
  model::Duration slack;  // by how much it may come later than in this run
};

// Returns the failures of each server that do not overlap, the earliest first.
std::map<model::NodeId, std::vector<Failure>> failures_by_server(const Symptom& symptom) {
  const std::vector<sim::ImpairmentSpan> spans = sim::spans_of(symptom.outcome.impairments);
  std::map<model::NodeId, std::vector<Failure>> found;
  for (const sim::RecordedFault& recorded : symptom.outcome.faults) {
    const sim::AppliedFault& applied = recorded.applied;
    const sim::Fault& fault = symptom.plan.faults[applied.row];
    if (applied.undo || applied.at.us < 0 || !is_disturbance(fault.kind) || traits_of(fault).is_asked) continue;
    Failure failure{applied.row, applied.row, applied.at, applied.at + fault.lasts.value_or(model::Duration{}),
                    fault.window ? fault.window->last + fault.window->offset - applied.at : model::Duration{}};
    for (const sim::ImpairmentSpan& span : spans) {
      if (fault.lasts || span.what.fault != applied.number || span.until <= failure.until) continue;
      failure.until = span.until;
      if (span.ended_by != 0) failure.repair_row = symptom.outcome.faults[span.ended_by - 1].applied.row;
    }
    for (const std::vector<model::NodeId>& servers : servers_hit_by(symptom.plan.config, applied)) {
      if (servers.size() > 1) continue;
      std::vector<Failure>& known = found[servers.front()];
      if (known.empty() || known.back().until < failure.from) known.push_back(failure);
    }
  }
  return found;
}

// Returns the rows of the later failures and of their repairs. A process stays down without the repair of its first.
std::set<std::size_t> needless_rows(const std::vector<Failure>& failures, bool ends_process) {
  std::set<std::size_t> rows;
  for (const Failure& failure : failures) rows.insert({failure.row, failure.repair_row});
  rows.erase(failures.front().row);
  if (!ends_process) rows.erase(failures.front().repair_row);
  return rows;
}

// A server that is down cannot fail again, so its later faults are removed.
std::optional<Proposal> kept_down(const Symptom& symptom, model::NodeId server, const std::vector<Failure>& failures) {
  const Failure &first = failures.front(), &last = failures.back();
  const sim::Fault& fault = symptom.plan.faults[first.row];
  const bool ends_process = traits_of(fault).ends_process || fault.kind == FaultKind::fail_disk;
  std::vector<FaultKind> kinds;
  for (const Failure& failure : failures)
    kinds.insert(kinds.end(), {symptom.plan.faults[failure.row].kind, symptom.plan.faults[failure.repair_row].kind});
  const std::map<std::size_t, std::size_t> places = written_places(symptom, kinds);
  if (places.empty()) return std::nullopt;
  const std::size_t place = places.at(first.row);
  const std::string name = symptom.plan.config.name_of(server);
  const sim::Time repaired = std::min(last.until, symptom.plan.until) + last.slack;
  Proposal proposal = proposal_of(Remedy::keep_down);
  std::vector<std::string> steps;
  if (fault.times > 1) {
    proposal.edits.push_back({{"faults", place, "times"}});
    steps.emplace_back(R"(remove "times")");
  }
  if (!ends_process) {
    // The server needs a moment to reconnect, or its shutdown is not a controlled one.
    const sim::Time at = first.until + first.slack + std::min((failures[1].from - first.until) / 2, model::seconds(10));
    proposal.options.push_back(
        {"--fault", fmt::format("stop {} at {} for {}", name, whole_seconds({at.us}), whole_seconds(repaired - at))});
  } else {
    const std::string length = whole_seconds(repaired - first.from);
    proposal.edits.push_back({{"faults", place, "for"}, scenarios::json_string(length)});
    steps.push_back(fmt::format("let its first {} last {}", traits_of(fault).noun, length));
  }
  const std::set<std::size_t> rows = needless_rows(failures, ends_process);
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) proposal.edits.push_back({{"faults", places.at(*row)}});
  proposal.prevented_faults = std::ranges::count_if(symptom.outcome.faults, [&](const sim::RecordedFault& one) {
    const bool is_repetition = one.applied.row == first.row && one.applied.at > first.from;
    return !one.applied.undo && one.effect.any() && (is_repetition || rows.contains(one.applied.row));
  });
  if (!rows.empty()) steps.push_back("remove its " + sim::counted(std::ssize(rows), "later fault"));
  proposal.instructions = {fmt::format("keep {} down: {}", name, sim::joined(steps, ", and "))};
  return keeps_moments(symptom, proposal) ? std::optional(proposal) : std::nullopt;
}

}  // namespace

std::vector<Proposal> flapping_proposals(const Symptom& symptom) {
  std::vector<Proposal> found;
  for (const auto& [server, failures] : failures_by_server(symptom)) {
    if (failures.size() < 2) continue;
    if (std::optional<Proposal> proposal = kept_down(symptom, server, failures)) found.push_back(*std::move(proposal));
  }
  return found;
}

}  // namespace remedies
