#include "tools/remedies/proposals.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/ensure.h"
#include "tools/remedies/safety.h"

namespace remedies {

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

Option end_later_by(const Symptom& symptom, model::Duration time) {
  return {"--until", whole_seconds({(symptom.plan.until + time).us})};
}

Proposal together(Proposal a, const Proposal& b) {
  const auto add_new = [](const auto& more, auto& known) {
    for (const auto& one : more) {
      if (!model::is_among(known, one)) known.push_back(one);
    }
  };
  add_new(b.names, a.names);
  add_new(b.prices, a.prices);
  add_new(b.edits, a.edits);
  add_new(b.instructions, a.instructions);
  const auto subject = [](const Option& one) { return one.name + one.value.substr(0, one.value.find('=') + 1); };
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
  if (a.new_release.empty()) std::tie(a.old_release, a.new_release) = std::pair(b.old_release, b.new_release);
  return a;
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

bool Symptom::is_loss() const { return severity_of_harm(harm) == Severity::lost; }

bool Symptom::is_outage() const { return !is_loss() && severity_of_harm(harm) != Severity::duplicated; }

}  // namespace remedies
