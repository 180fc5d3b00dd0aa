#include "tools/remedies/proposals.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/ensure.h"
#include "scenarios/json/value_tree.h"
#include "sim/kernel/fault_moment.h"
#include "sim/kernel/number_words.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

bool has_change(const Proposal& proposal, std::initializer_list<Remedy> ids) {
  return std::ranges::any_of(ids,
                             [&](Remedy id) { return std::ranges::count(proposal.names, change_of(id).name) > 0; });
}

}  // namespace

Proposal proposal_of(Remedy id, Options options) {
  const Change& change = change_of(id);
  Proposal proposal{{std::string(change.name)}, {price_of(id)}, change.kind, change.removes_cause, std::move(options)};
  if (id != Remedy::more_brokers && std::ranges::count(proposal.options, "--brokers", &Option::name) > 0)
    proposal.prices.emplace_back(change_of(Remedy::more_brokers).name);
  return proposal;
}

Option setting_option(std::string_view key, const std::string& value) {
  return {"--set", fmt::format("{}={}", key, value)};
}
Option setting_option(std::string_view key, std::int64_t value) { return setting_option(key, std::to_string(value)); }

std::string whole_seconds(model::Duration time) { return fmt::format("{}s", (time.us + 999'999) / 1'000'000); }

std::string reaction_price(model::Duration time) {
  return "an alarm and an operator must react within " + sim::short_seconds(time);
}

void end_later_by(const Symptom& symptom, model::Duration time, Options& options) {
  if (!symptom.plan.origins.has_open_end)
    options.push_back({"--until", whole_seconds({(symptom.plan.until + time).us})});
}

void add_faults(const Symptom& symptom, const std::vector<std::string>& faults, const std::string& instruction,
                Proposal& proposal) {
  constexpr std::size_t kMostOptions = 12;
  std::size_t place = part_or_null(symptom.scenario, "faults").items.size();
  for (const std::string& words : faults) {
    if (faults.size() <= kMostOptions) {
      proposal.options.push_back({"--fault", words});
    } else {
      proposal.edits.push_back({{"faults", place++}, scenarios::json_string(words)});
    }
  }
  if (!proposal.edits.empty()) proposal.instructions = {instruction};
}

std::map<std::size_t, std::size_t> written_places(const Symptom& symptom, const std::vector<sim::FaultKind>& kinds) {
  std::vector<std::size_t> rows, places;
  for (std::size_t i = 0; i < symptom.plan.faults.size(); ++i) {
    const sim::Fault& fault = symptom.plan.faults[i];
    if (std::ranges::contains(kinds, fault.kind) && fault.at >= sim::Time{0}) rows.push_back(i);
  }
  const std::vector<scenarios::Value>& faults = part_or_null(symptom.scenario, "faults").items;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto is_written = [&](sim::FaultKind kind) {
      return faults[i].find(name_of(kind)) != nullptr ||
             (kind == sim::FaultKind::stop && faults[i].find("restart") != nullptr) ||
             (kind == sim::FaultKind::cut && faults[i].find("isolate") != nullptr);
    };
    if (model::has_any(kinds, is_written)) places.push_back(i);
  }
  std::map<std::size_t, std::size_t> by_row;
  for (std::size_t i = 0; i < rows.size() && rows.size() == places.size(); ++i) by_row[rows[i]] = places[i];
  return by_row;
}

bool keeps_moments(const Symptom& symptom, Proposal proposal) {
  const std::optional<sim::Plan> plan = symptom.load(proposal);
  if (!plan) return false;
  const std::map<sim::Window, sim::Time> now = windows_of(*plan), before = windows_of(symptom.plan);
  const auto is_same = [](const auto& a, const auto& b) { return a.first == b.first; };
  return std::ranges::mismatch(now, before, is_same).in1 == now.end();
}

Proposal together(Proposal a, const Proposal& b) {
  const auto add_new = [](const auto& more, auto& known) {
    for (const auto& one : more) {
      if (!std::ranges::contains(known, one)) known.push_back(one);
    }
  };
  add_new(b.names, a.names);
  add_new(b.prices, a.prices);
  add_new(b.edits, a.edits);
  add_new(b.instructions, a.instructions);
  const auto subject = [](const Option& one) {
    return one.name + (one.name == "--fault" ? one.value : one.value.substr(0, one.value.find('=') + 1));
  };
  for (const Option& option : b.options) {
    const auto known = std::ranges::find(a.options, subject(option), subject);
    if (known == a.options.end()) {
      a.options.push_back(option);
    } else if (std::pair(option.value.size(), option.value) > std::pair(known->value.size(), known->value)) {
      *known = option;
    }
  }
  a.kind = std::max(a.kind, b.kind);
  a.removes_cause = a.removes_cause && b.removes_cause;
  a.shortened_ms = 0;
  a.prevented_faults = std::max(a.prevented_faults, b.prevented_faults);
  if (a.new_release.empty()) std::tie(a.old_release, a.new_release) = std::pair(b.old_release, b.new_release);
  return a;
}

bool is_part_of(const Proposal& part, const Proposal& whole) {
  return part.names.size() < whole.names.size() &&
         std::ranges::all_of(
             part.names, [&](const std::string& name) { return std::ranges::contains(whole.names, name); });
}

bool share_name(const Proposal& a, const Proposal& b) {
  return model::has_any(a.names, [&](const std::string& name) { return std::ranges::contains(b.names, name); });
}

bool needs_brokers(const Proposal& proposal) {
  return std::ranges::count(proposal.options, "--brokers", &Option::name) > 0;
}

bool is_immediate(const Proposal& proposal) {
  using enum Remedy;
  return proposal.names.size() == (has_change(proposal, {rebootstrap}) ? 2U : 1U) &&
         (has_change(proposal, {start_server, wait_for_isr, replace_replicas, forced_election}) ||
          takes_out_server(proposal));
}

bool takes_out_server(const Proposal& proposal) {
  using enum Remedy;
  return has_change(proposal, {stop_sick_broker, stop_cut_broker, stop_slow_broker, stop_controller, keep_down,
                               move_leaders, move_replicas});
}

bool accepts_loss(const Proposal& proposal) {
  return has_change(proposal, {Remedy::forced_election, Remedy::unclean_elections});
}

bool can_combine(const Proposal& a, const Proposal& b) {
  const auto resizes = [](const Proposal& one) {
    return model::has_any(one.edits, [](const scenarios::JsonEdit& edit) {
      return edit.path.size() == 2 && edit.path.front() == scenarios::PathStep("faults");
    });
  };
  const auto changes_faults = [](const Proposal& one) {
    const auto is_of_fault = [](const scenarios::JsonEdit& edit) {
      return edit.path.front() == scenarios::PathStep("faults");
    };
    return model::has_any(one.edits, is_of_fault) || std::ranges::count(one.options, "--fault", &Option::name) > 0;
  };
  return !(resizes(a) && changes_faults(b)) && !(resizes(b) && changes_faults(a));
}

void add_to_load_options(const Proposal& proposal, scenarios::LoadOptions& options) {
  for (const Option& option : proposal.options) {
    if (option.name == "--kafka-version") {
      options.version = option.value;
    } else if (option.name == "--without") {
      options.without.push_back(option.value);
    } else if (option.name == "--set") {
      options.settings.push_back(option.value);
    } else if (option.name == "--fault") {
      options.edits.faults.push_back(option.value);
    } else if (option.name == "--acks") {
      options.settings.push_back("acks=" + option.value);
    } else {
      const auto edit = std::ranges::find(scenarios::kEditOptions, option.name, &scenarios::EditOption::name);
      ENSURE(edit != scenarios::kEditOptions.end());
      options.edits.*edit->member = option.value;
    }
  }
  options.edits.of_remedy = proposal.edits;
}

bool Symptom::waits_for(sim::PhaseKind kind) const {
  return std::ranges::any_of(outcome.impact.episodes,
                             [&](const sim::Episode& one) { return one.time_in(kind) >= sim::kLate; });
}

sim::Time Symptom::first_need_after(sim::Time from) const {
  using enum sim::PhaseKind;
  if (measure == sim::harm_index("under_replicated_us") || measure == sim::harm_index("recovery_us")) return from;
  sim::Time first = sim::kNoEnd;
  for (const sim::Episode& episode : outcome.impact.episodes) {
    if (is_loss() && episode.kind == harm && episode.until > from) first = std::min(first, episode.until);
    for (const sim::Phase& phase : episode.phases) {
      const bool is_of_server = phase.kind == eligible_replica || phase.kind == isr_growth ||
                                phase.kind == quorum_majority || phase.kind == group_coordinator ||
                                phase.kind == fault_end;
      if (is_outage() && is_of_server && phase.until - std::max(phase.from, from) >= sim::kLate)
        first = std::min(first, std::max(phase.from, from));
    }
  }
  return first;
}

bool Symptom::is_loss() const { return severity_of_harm(harm) == Severity::lost; }

bool Symptom::is_outage() const { return !is_loss() && severity_of_harm(harm) != Severity::duplicated; }

}  // namespace remedies
