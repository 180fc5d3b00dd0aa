// Newer releases for the brokers, for the clients, and for both.
#include <algorithm>
#include <map>

#include "model/rules/changes.h"
#include "scenarios/json/value_tree.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/design_rules.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

constexpr std::string_view kBrokersOption = "--kafka-version", kClientsOption = "--client-version";

Option eligible_replicas_option() { return setting_option("eligible.leader.replicas.version", 1); }

bool is_older(const std::string& a, const std::string& b) { return model::release_of(a) < model::release_of(b); }

// The releases of the Java clients, by their indexes in "clients". An empty release is that of the brokers.
std::map<std::size_t, std::string> java_releases(const Symptom& symptom) {
  std::map<std::size_t, std::string> releases;
  const std::vector<scenarios::Value>& clients = part_or_null(symptom.scenario, "clients").items;
  for (std::size_t i = 0; i < clients.size(); ++i) {
    if (part_or_null(clients[i], "library").text != "librdkafka")
      releases[i] = part_or_null(clients[i], "version").text;
  }
  return releases;
}

// --kafka-version alone would also replace the clients that have no release of their own.
Proposal with_present_clients(const Symptom& symptom, Proposal upgrade) {
  const std::string& present = symptom.plan.version;
  const std::map<std::size_t, std::string> releases = java_releases(symptom);
  for (const auto& [place, release] : releases) {
    if (release.empty()) upgrade.edits.push_back({{"clients", place, "version"}, scenarios::json_string(present)});
  }
  if (upgrade.edits.empty()) return upgrade;
  if (upgrade.edits.size() == releases.size()) {
    upgrade.edits.clear();
    upgrade.options.push_back({std::string(kClientsOption), present});
  } else {
    upgrade.instructions = {R"(give the clients that have no version "version": ")" + present + '"'};
  }
  return upgrade;
}

Proposal upgrade_of(Remedy id, std::string_view option, const std::string& from, const std::string& to) {
  Proposal upgrade = proposal_of(id, {{std::string(option), to}});
  upgrade.old_release = from;
  upgrade.new_release = to;
  return upgrade;
}

}  // namespace

std::vector<Proposal> upgrade_proposals(const Symptom& symptom) {
  const sim::Plan& plan = symptom.plan;
  std::vector<Proposal> found;
  const bool could_use_feature = plan.config.is_kraft() &&
                                 (symptom.is_loss() || symptom.waits_for(sim::PhaseKind::eligible_replica)) &&
                                 plan.config.quorum.eligible_leader_replicas_version == 0;
  if (could_use_feature && plan.rules->kraft.eligible_leader_replicas)
    found.push_back(proposal_of(Remedy::eligible_leader_replicas, {eligible_replicas_option()}));

  const std::string newest = model::profiles().back().version, newest_in_mode = newest_release_in_mode(plan).version;
  std::string oldest_client = newest;
  for (const auto& [place, release] : java_releases(symptom))
    oldest_client = std::min(oldest_client, release.empty() ? plan.version : release, is_older);
  if (is_older(oldest_client, newest))
    found.push_back(upgrade_of(Remedy::newer_clients, kClientsOption, oldest_client, newest));
  if (!is_older(plan.version, newest_in_mode)) return found;

  Proposal brokers = upgrade_of(Remedy::newer_kafka, kBrokersOption, plan.version, newest_in_mode);
  // Only a new cluster gets the feature by itself.
  if (could_use_feature) brokers.options.push_back(eligible_replicas_option());
  brokers.prices = {"an upgrade of the brokers"};
  found.push_back(with_present_clients(symptom, brokers));
  if (!is_older(oldest_client, newest_in_mode)) return found;
  found.push_back(together(brokers, upgrade_of(Remedy::newer_clients, kClientsOption, oldest_client, newest_in_mode)));
  found.back().prices = {"an upgrade of both the brokers and the clients"};
  return found;
}

std::vector<std::string> releases_within(const Proposal& upgrade) {
  std::vector<std::string> releases;
  for (const model::Profile& profile : model::profiles()) {
    if (is_older(upgrade.old_release, profile.version) && is_older(profile.version, upgrade.new_release))
      releases.push_back(profile.version);
  }
  return releases;
}

Proposal with_new_release(Proposal upgrade, const std::string& release) {
  for (Option& option : upgrade.options) {
    if ((option.name == kBrokersOption || option.name == kClientsOption) && option.value == upgrade.new_release)
      option.value = release;
  }
  const bool is_of_brokers = std::ranges::count(upgrade.options, kBrokersOption, &Option::name) > 0;
  if (is_of_brokers && !model::find_profile(release)->rules.kraft.eligible_leader_replicas)
    std::erase(upgrade.options, eligible_replicas_option());
  upgrade.new_release = release;
  return upgrade;
}

std::vector<const model::Change*> changes_since(const std::string& earlier, const Proposal& upgrade, bool is_kraft) {
  const std::optional<model::Release> from = model::release_of(earlier), to = model::release_of(upgrade.new_release);
  std::vector<const model::Change*> found;
  for (const model::Change& change : model::changes()) {
    const std::string_view option = change.gate == model::Gate::client ? kClientsOption : kBrokersOption;
    const bool is_upgraded = std::ranges::contains(upgrade.options, Option{std::string(option), upgrade.new_release});
    if (is_upgraded && from && to && !has(*from, change) && has(*to, change) && !change.is_check &&
        model::applies_in(change.modes, is_kraft))
      found.push_back(&change);
  }
  return found;
}

}  // namespace remedies
