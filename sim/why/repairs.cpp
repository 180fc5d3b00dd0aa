#include "sim/why/repairs.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "model/rules/changes.h"
#include "model/rules/defect.h"
#include "model/rules/releases.h"
#include "model/rules/rules.h"

namespace sim {
namespace {

bool lists(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Builds the rules of `choice` with the plan's defects, leaving out what `repair` corrects. The name and the metadata
// version are those of `present`, because they describe the cluster and not a decision.
model::Rules rules_with(const Repair& repair, model::ReleaseChoice choice, const Plan& plan,
                        const model::Rules& present) {
  std::erase_if(choice.without, [&](std::string_view id) { return lists(repair.changes, id); });
  model::Rules rules = model::profile_of(choice).rules;
  for (const std::string& name : plan.defects) {
    if (!lists(repair.defects, name)) model::find_defect(name)->plant(rules);
  }
  rules.name = present.name;
  rules.kraft.metadata_version = present.kraft.metadata_version;
  return rules;
}

// Describes a release as the newest release without the later changes, so that a repair can add any one of them.
model::ReleaseChoice as_newest_release(const model::Release& release, const Plan& plan) {
  model::ReleaseChoice choice{model::releases().back(), {}, {plan.without.begin(), plan.without.end()}};
  for (const model::Change& change : model::changes()) {
    model::Change bug;
    bug.since = {change.broken_since};
    const bool has_bug = change.broken_since.empty() || model::has(release, bug);
    if (has_bug && !model::has(release, change)) choice.without.push_back(change.id);
  }
  return choice;
}

// A plan keeps its rules, but not the feature level that they came from. So this looks for a choice that gives exactly
// the present rules. There is none if a program has changed the rules by hand.
std::optional<model::ReleaseChoice> choice_behind(const model::Rules& present, const std::string& version,
                                                  const Plan& plan) {
  const std::optional<model::Release> release = model::release_of(version);
  if (!release) return std::nullopt;
  std::vector<model::ReleaseChoice> choices{as_newest_release(*release, plan)};
  for (const model::Release& level : model::releases()) {
    choices.push_back({*release, level, {plan.without.begin(), plan.without.end()}});
  }
  for (const model::ReleaseChoice& choice : choices) {
    if (rules_with({}, choice, plan, present) == present) return choice;
  }
  return std::nullopt;
}

// Returns false if the repair changes no rule.
bool fill_in_rules(Repair& repair, const Plan& plan) {
  bool changes_a_rule = false;
  const auto repaired = [&](const model::Rules& present, const std::string& version) {
    const std::optional<model::ReleaseChoice> choice = choice_behind(present, version, plan);
    model::Rules rules = choice ? rules_with(repair, *choice, plan, present) : present;
    changes_a_rule = changes_a_rule || rules != present;
    return rules;
  };
  repair.rules = repaired(plan.rules, plan.version);
  for (const ClientVersion& client : plan.clients) {
    repair.client_rules.emplace_back(repaired(client.rules, client.version));
  }
  return changes_a_rule;
}

}  // namespace

std::vector<Repair> repairs_of(const Plan& plan, std::string_view invariant) {
  Repair all;
  all.defects = plan.defects;
  all.changes = plan.without;
  const std::optional<model::Release> release = model::release_of(plan.version);
  for (const model::Change& change : model::changes()) {
    const bool is_later = release && !model::has(*release, change) && !lists(all.changes, change.id);
    if (is_later && std::ranges::count(change.mends, invariant) > 0) all.changes.emplace_back(change.id);
  }
  std::vector<Repair> candidates;
  for (const std::string& name : all.defects) candidates.emplace_back().defects = {name};
  for (const std::string& id : all.changes) candidates.emplace_back().changes = {id};
  if (candidates.size() > 1) candidates.push_back(std::move(all));
  std::vector<Repair> repairs;
  for (Repair& repair : candidates) {
    if (fill_in_rules(repair, plan)) repairs.push_back(std::move(repair));
  }
  return repairs;
}

void apply(const Repair& repair, Plan& plan) {
  // Assigning a HeldRules would move the rules to another address.
  const auto overwrite = [](model::Rules& rules, const model::Rules& with) { rules = with; };
  overwrite(plan.rules, repair.rules);
  for (std::size_t i = 0; i < plan.clients.size(); ++i) overwrite(plan.clients[i].rules, repair.client_rules[i]);
}

}  // namespace sim
