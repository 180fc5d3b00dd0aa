// Turns the catalogue into the changes that are worth trying against the harm of one run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/json_edits.h"
#include "scenarios/plan/plan_reader.h"
#include "sim/run/run.h"
#include "tools/remedies/catalogue.h"

namespace model {
struct Change;
}

namespace remedies {

// An option of the command line, such as {"--set", "acks=all"}.
struct Option {
  std::string name, value;
  bool operator==(const Option&) const = default;
};
using Options = std::vector<Option>;

struct Proposal {
  std::vector<std::string> names{};  // of its rows in the catalogue; a timeout has its key
  std::vector<std::string> prices{};
  Kind kind{};
  bool removes_cause = false;
  Options options{};
  // What no option can change, and the same in words.
  std::vector<scenarios::JsonEdit> edits{};
  std::vector<std::string> instructions{};
  std::int64_t shortened_ms = 0;             // the new value, if it only lowers one timeout
  std::string old_release{}, new_release{};  // if it upgrades the brokers or the clients
  std::int64_t prevented_faults = 0;         // that strike in the asked run, and that its edits remove
};
Proposal proposal_of(Remedy id, Options options = {});
Option setting_option(std::string_view key, const std::string& value);
Option setting_option(std::string_view key, std::int64_t value);
// An option that both have keeps its larger number.
Proposal together(Proposal a, const Proposal& b);
// These two compare the names, and ignore the values.
bool is_part_of(const Proposal& part, const Proposal& whole);
bool share_name(const Proposal& a, const Proposal& b);
bool needs_brokers(const Proposal& proposal);  // that the cluster does not have
// Whether an operator can do it during the incident, with the cluster as it is. A combination counts only if its
// other part lets the clients find the brokers again.
bool is_immediate(const Proposal& proposal);
// Whether it takes the work away from a server that has a bad link or disk, or that fails again and again.
bool takes_out_server(const Proposal& proposal);
// Whether its purpose is to give up records for the end of an outage.
bool accepts_loss(const Proposal& proposal);
// False if one adds or removes faults by an edit, and the other changes the faults too. The indexes would be wrong.
bool can_combine(const Proposal& a, const Proposal& b);
void add_to_load_options(const Proposal& proposal, scenarios::LoadOptions& options);

// Loads the scenario as the command line would with this further change. It may respell the options. nullopt: the
// change does not apply.
using Loader = std::function<std::optional<sim::Plan>(Proposal&)>;

// A run, and the harm to cure in it.
struct Symptom {
  const sim::Plan& plan;
  const sim::Outcome& outcome;
  const scenarios::Value& scenario;  // after the user's options (scenarios::edited_scenario)
  const Loader& load;
  std::size_t measure = 0;  // an index into sim::kHarmMeasures
  sim::EpisodeKind harm{};  // the kind of episode that is nearest to it

  bool waits_for(sim::PhaseKind kind) const;
  bool is_loss() const;
  bool is_outage() const;
  // Returns the first time after `from` at which the harm needed a missing server or replica, or sim::kNoEnd.
  sim::Time first_need_after(sim::Time from) const;
};

// A change may come with several values. The one to prefer at equal effect comes first.
std::vector<Proposal> client_proposals(const Symptom& symptom);
std::vector<Proposal> design_proposals(const Symptom& symptom);
std::vector<Proposal> action_proposals(const Symptom& symptom);
std::vector<Proposal> recovery_proposals(const Symptom& symptom);  // for servers that stay down
std::vector<Proposal> flapping_proposals(const Symptom& symptom);  // for servers that fail again and again
std::vector<Proposal> trouble_proposals(const Symptom& symptom);   // for running servers with a bad link or disk
// The same actions, done as soon as the trouble begins. A percentile or a rare stall shows no later action, and an ISR
// may soon have only the troubled broker left.
std::vector<Proposal> trouble_proposals_at_once(const Symptom& symptom);
std::vector<Proposal> timeout_proposals(const Symptom& symptom);
std::vector<Proposal> upgrade_proposals(const Symptom& symptom);  // to the newest release
Proposal rebootstrap_proposal();
// Returns 5 s for the clients' request timeout, for the age of their metadata, and for both.
std::vector<Proposal> short_client_timeouts(const Symptom& symptom);
// Returns sets of longer timeouts with which a quorum may outlast its slow or stalled voters, the shorter set first.
// Each proposal changes one timeout, which may do nothing without the others of its set.
std::vector<std::vector<Proposal>> longer_quorum_timeouts(const Symptom& symptom);

// Returns the minor releases between the two of an upgrade, the oldest first.
std::vector<std::string> releases_within(const Proposal& upgrade);
Proposal with_new_release(Proposal upgrade, const std::string& release);
// Returns the changes of Kafka that the upgrade's new release has, and that `earlier` lacks.
std::vector<const model::Change*> changes_since(const std::string& earlier, const Proposal& upgrade, bool is_kraft);

// A wait that two timeouts guard lasts until both have expired. So if both proposals lower a timeout, both get the
// shorter value.
Proposal pair_of(const Symptom& symptom, const Proposal& a, const Proposal& b);
// Adds a consumer group if the scenario has none, so that the plan has __consumer_offsets and a run uses that topic.
Proposal with_group(const Symptom& symptom, Proposal proposal);
// Returns the scenario's stops of brokers, each delayed until the ISRs are full again. nullopt: none must wait.
std::optional<Proposal> stops_in_turn(const Symptom& symptom);
// Returns the scenario with its planned stops and rolling restarts postponed, from the first one that begins before the
// cluster has recovered from earlier faults. nullopt: there is no such stop, or the cluster never recovers.
std::optional<Proposal> stops_after_recovery(const Symptom& symptom);
// Returns the stops of brokers before their wipes, which follow each other only when the ISRs are full again. nullopt:
// the wipes are no maintenance, because there is only one, or because a fault wipes several brokers.
std::optional<Proposal> wipes_in_turn(const Symptom& symptom);

// Returns the groups of servers that a fault singles out: its targets, or each side of its links. A group with more
// than half of the brokers or of the dedicated controllers does not count.
std::vector<std::vector<model::NodeId>> servers_hit_by(const model::ClusterConfig& config,
                                                       const sim::AppliedFault& fault);
// Returns the index in "faults" for each row of Plan::faults with one of these kinds, or nothing if they do not
// correspond.
std::map<std::size_t, std::size_t> written_places(const Symptom& symptom, const std::vector<sim::FaultKind>& kinds);
// Returns the faults, without a time, that replace these brokers in each partition by others that run at that time.
std::vector<std::string> reassignments_off(const Symptom& symptom, const std::vector<model::NodeId>& brokers,
                                           sim::Time at);
// A fault that is moved or removed loses its window, and a moment lists its times in the order of the windows. Returns
// whether the changed scenario can still run at the moments of the asked one.
bool keeps_moments(const Symptom& symptom, Proposal proposal);
// Adds faults in words. Nobody reads a command with dozens of options, so a long list becomes edits with the
// instruction.
void add_faults(const Symptom& symptom, const std::vector<std::string>& faults, const std::string& instruction,
                Proposal& proposal);

template <typename Nodes>
std::vector<std::string> names_of(const model::ClusterConfig& config, const Nodes& nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const model::NodeId node : nodes) names.push_back(config.name_of(node));
  return names;
}

// An alarm and an operator usually need this long.
inline constexpr model::Duration kUsualReaction = model::seconds(30);
std::string whole_seconds(model::Duration time);   // rounded up: "40s"
std::string reaction_price(model::Duration time);  // of an action that comes so long after its cause
// Adds --until, unless the end is open and follows the faults by itself.
void end_later_by(const Symptom& symptom, model::Duration time, Options& options);
// Returns --brokers if the cluster has fewer, and the --until that a rolling restart of them needs.
Options options_for_brokers(const Symptom& symptom, std::size_t brokers);

}  // namespace remedies
