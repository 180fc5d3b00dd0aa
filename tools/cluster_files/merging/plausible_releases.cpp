#include "tools/cluster_files/merging/plausible_releases.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/rules/changes.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/settings.h"
#include "tools/cluster_files/readers/release_clues.h"

namespace scenarios {
namespace {

struct ReleaseCandidate {
  bool is_kraft = false;
  std::int32_t line = 0;
  bool has_elr = false;
};
using ReleaseCandidates = std::vector<ReleaseCandidate>;

ReleaseCandidates all_candidates() {
  ReleaseCandidates all;
  for (const bool is_kraft : {false, true}) {
    std::int32_t line = 0;
    for (const model::Profile& profile : model::profiles()) {
      if (is_kraft ? profile.kraft : profile.zookeeper) all.push_back({is_kraft, line, false});
      if (is_kraft && profile.kraft && profile.rules.kraft.eligible_leader_replicas) all.push_back({true, line, true});
      ++line;
    }
  }
  return all;
}

// Returns false, and changes nothing, if no candidate would be left.
template <typename Allows>
bool narrow_candidates(ReleaseCandidates& candidates, const Allows& allows) {
  if (std::none_of(candidates.begin(), candidates.end(), allows)) return false;
  std::erase_if(candidates, [&](const ReleaseCandidate& candidate) { return !allows(candidate); });
  return true;
}

bool is_beyond(const ReleaseClue& clue, const ReleaseClue& other) {
  return (clue.oldest && other.newest && *clue.oldest > *other.newest) ||
         (clue.has_eligible_leader_replicas == true && other.has_eligible_leader_replicas == false);
}

class ReleaseDecider {
 public:
  ReleaseDecider(const ClusterFiles& options, const std::vector<NodeFile>& nodes, ClusterInput& input)
      : options_(options), nodes_(nodes), input_(input), version_(kafka_version_of(options.version)) {}

  std::optional<ReleaseDecision> decide() {
    if (!apply_options()) return std::nullopt;
    check_modes();
    for (const NodeFile& node : nodes_) add_process_clues(node, input_);
    // The result must not depend on the order of the files. Among clues of equal weight, "off" is the safer one.
    model::stable_sort(input_.clues, [](const ReleaseClue& a, const ReleaseClue& b) {
      const auto order = [](const ReleaseClue& clue) {
        return std::tuple(clue.weight, clue.weight == ReleaseClue::Weight::required && clue.is_kraft != true,
                          clue.has_eligible_leader_replicas == true, std::string_view(clue.place.file->name));
      };
      return order(a) < order(b);
    });
    allow_rolling_upgrade();
    for (const ReleaseClue& clue : input_.clues) {
      if (!apply(clue)) return std::nullopt;
    }
    ReleaseDecision decision;
    const ReleaseCandidate chosen = choose();
    decision.release = release_of(chosen);
    for (const ReleaseCandidate& candidate : candidates_) decision.plausible.push_back(release_of(candidate));
    decision.doubt = doubt();
    set_levels(chosen, decision);
    return decision;
  }

 private:
  bool refuse(std::string option, std::string message) {
    Problem& problem = input_.errors.emplace_back();
    problem.file = std::move(option);
    problem.code = "wrong-mode";
    problem.message = std::move(message);
    return false;
  }
  bool refuse_version(bool is_kraft) { return refuse("--kafka-version", refusal_of_mode(options_.version, is_kraft)); }

  bool apply_options() {
    const auto release = model::release_of(version_);
    if (!version_.empty() && !release) return refuse("--kafka-version", "this is not a known release of Kafka");
    if (release) narrow_candidates(candidates_, [&](const ReleaseCandidate& c) { return c.line == release->line; });
    const bool is_kraft = options_.mode == "kraft";
    const auto has_mode = [&](const ReleaseCandidate& c) { return options_.mode.empty() || c.is_kraft == is_kraft; };
    if (!narrow_candidates(candidates_, has_mode)) return refuse_version(is_kraft);
    const auto has_feature = [&](const ReleaseCandidate& c) {
      return c.has_elr == options_.has_eligible_leader_replicas.value_or(c.has_elr);
    };
    return narrow_candidates(candidates_, has_feature) ||
           refuse("--kafka-version", "eligible leader replicas need KRaft mode and Kafka 4.0 or later");
  }

  void check_modes() const {
    if (std::none_of(nodes_.begin(), nodes_.end(), [](const NodeFile& node) { return node.says_kraft; })) return;
    for (const NodeFile& node : nodes_) {
      const InputPlace place = node.place_of("zookeeper.connect");
      if (node.says_zookeeper && !node.says_kraft) {
        place.error("conflict", "the other files are for KRaft mode, but this file is not",
                    "add process.roles, or leave this file out");
      } else if (node.says_zookeeper) {
        place.warning("not-modelled", "a migration from ZooKeeper is not modelled; the scenario is in KRaft mode");
      }
    }
  }

  // During a rolling upgrade the processes report different versions. Every version between them is then plausible.
  void allow_rolling_upgrade() {
    constexpr std::int32_t kNoBound = 1'000;
    std::int32_t latest_start = 0, earliest_end = kNoBound;
    for (const ReleaseClue& clue : input_.clues) {
      if (clue.weight != ReleaseClue::Weight::software) continue;
      latest_start = std::max(latest_start, clue.oldest.value_or(0));
      earliest_end = std::min(earliest_end, clue.newest.value_or(kNoBound));
    }
    if (latest_start <= earliest_end) return;
    for (ReleaseClue& clue : input_.clues) {
      if (clue.weight != ReleaseClue::Weight::software) continue;
      clue.oldest = earliest_end;
      clue.newest = latest_start;
      clue.says = "and another file show different versions";
    }
  }

  bool apply(const ReleaseClue& clue) {
    const auto has_mode = [&](const ReleaseCandidate& c) { return c.is_kraft == clue.is_kraft.value_or(c.is_kraft); };
    const bool fits_mode = narrow_candidates(candidates_, has_mode);
    // Only the options can refuse a call. A mode that another file contradicts is reported as a conflict.
    if (!fits_mode && clue.weight == ReleaseClue::Weight::required && !has_required_mode_) {
      if (options_.mode.empty()) return refuse_version(clue.is_kraft == true);
      return refuse("--mode", file_name_of(clue.place.file->name) + " " + clue.says);
    }
    has_required_mode_ = has_required_mode_ || clue.weight == ReleaseClue::Weight::required;
    const std::size_t before = candidates_.size();
    const bool fits_version = narrow_candidates(candidates_, [&](const ReleaseCandidate& c) {
      return c.line >= clue.oldest.value_or(c.line) && c.line <= clue.newest.value_or(c.line);
    });
    if (candidates_.size() < before && (telling_ == nullptr || !telling_->newest)) telling_ = &clue;
    const bool fits_feature = narrow_candidates(candidates_, [&](const ReleaseCandidate& c) {
      return c.has_elr == clue.has_eligible_leader_replicas.value_or(c.has_elr);
    });
    if (!fits_mode || !fits_version || !fits_feature) tell_contradiction(clue);
    return true;
  }

  // An export may be older than an upgrade, and then the better evidence decides. But one from the other mode may
  // describe another cluster.
  void tell_contradiction(const ReleaseClue& clue) {
    for (const ReleaseClue& other : input_.clues) {
      if (&other == &clue) break;
      if (clue.is_kraft && other.is_kraft && clue.is_kraft != other.is_kraft)
        return input_.disagree(other.place.line(), clue.place.line(), "the mode of the cluster",
                               "leave out the older file");
      if (!is_beyond(clue, other) && !is_beyond(other, clue)) continue;
      return clue.place.warning("conflict", "this file " + clue.says + ", which contradicts " +
                                                input_.name_of(other.place.line()) +
                                                (version_.empty() ? "; that file is used" : ""));
    }
    const bool has_options = !version_.empty() || !options_.mode.empty() || options_.has_eligible_leader_replicas;
    clue.place.warning("conflict", "this file " + clue.says + ", which contradicts the " +
                                       (has_options ? "options; the options are used" : "other files; they are used"));
  }

  // The oldest inter.broker.protocol.version that somebody has chosen.
  std::optional<std::int32_t> protocol_line() const {
    std::optional<std::int32_t> oldest;
    const NodeFile* first = nullptr;
    for (const NodeFile& node : nodes_) {
      const std::optional<std::int32_t> line = release_line_of(node.protocol);
      if (!line || node.says_kraft) continue;
      if (first == nullptr) first = &node;
      if (release_line_of(first->protocol) != line) {
        input_.disagree(first->place_of(kProtocolVersion).line(), node.place_of(kProtocolVersion).line(),
                        std::string(kProtocolVersion),
                        "give these nodes the same value, because the model has only one");
      }
      oldest = std::min(*line, oldest.value_or(*line));
    }
    return oldest;
  }

  ReleaseCandidate choose() const {
    ReleaseCandidates likely = candidates_;
    const auto is_old_style = [](const NodeFile& node) { return node.has_broker_id; };
    if (std::any_of(nodes_.begin(), nodes_.end(), is_old_style)) {
      narrow_candidates(likely, [](const ReleaseCandidate& c) { return !c.is_kraft; });
    }
    const std::optional<std::int32_t> protocol = protocol_line();
    narrow_candidates(likely, [&](const ReleaseCandidate& c) { return !c.is_kraft && c.line == protocol; });
    return *std::max_element(likely.begin(), likely.end(), [](const ReleaseCandidate& a, const ReleaseCandidate& b) {
      return std::tuple(a.line, a.is_kraft, !a.has_elr) < std::tuple(b.line, b.is_kraft, !b.has_elr);
    });
  }

  KafkaRelease release_of(const ReleaseCandidate& candidate) const {
    const std::string& minor = model::profiles()[static_cast<std::size_t>(candidate.line)].version;
    return {candidate.is_kraft ? "kraft" : "zookeeper", version_.empty() ? named_release(minor) : version_,
            candidate.has_elr};
  }

  std::string doubt() const {
    const auto varies = [&](auto ReleaseCandidate::*member) {
      return std::any_of(candidates_.begin(), candidates_.end(),
                         [&](const ReleaseCandidate& c) { return c.*member != candidates_.front().*member; });
    };
    if (varies(&ReleaseCandidate::line)) {
      const std::string reason = telling_ == nullptr ? "the files name no version"
                                                     : file_name_of(telling_->place.file->name) + " " + telling_->says;
      return reason + "; set --kafka-version";
    }
    if (varies(&ReleaseCandidate::is_kraft)) return "the files do not show the mode; add a broker's settings";
    if (!varies(&ReleaseCandidate::has_elr)) return "";
    return "eligible leader replicas may be on or off; add the output of kafka-features.sh describe";
  }

  void set_levels(const ReleaseCandidate& chosen, ReleaseDecision& decision) const {
    model::ReleaseChoice choice{model::release_of(decision.release.version).value_or(model::Release{})};
    std::optional<std::int32_t> level = chosen.is_kraft ? input_.metadata_version : protocol_line();
    // The model has no older metadata.version than that of its first KRaft release.
    if (level && chosen.is_kraft) level = std::max(*level, release_line_of("3.3").value_or(0));
    const model::Profile* held_back = level ? &model::profiles()[static_cast<std::size_t>(*level)] : nullptr;
    if (level && *level < chosen.line && (!chosen.has_elr || held_back->rules.kraft.eligible_leader_replicas)) {
      choice.feature_level = model::release_of(held_back->version);
      decision.feature_levels.push_back({std::string(feature_level_key(chosen.is_kraft)), held_back->version, true});
    }
    decision.profile = model::profile_of(choice);
    if (!chosen.is_kraft) return;
    if (chosen.has_elr != (decision.profile.quorum.eligible_leader_replicas_version > 0)) {
      decision.feature_levels.push_back({"eligible.leader.replicas.version", chosen.has_elr ? "1" : "0"});
    }
    // Voters that no file names stand in the log (KIP-853).
    const auto has_voters = [](const NodeFile& node) { return !node.voters.empty(); };
    const auto has_servers = [](const NodeFile& node) { return node.bootstrap_servers > 0; };
    const bool is_dynamic = std::any_of(nodes_.begin(), nodes_.end(), has_servers) &&
                            std::none_of(nodes_.begin(), nodes_.end(), has_voters);
    const bool is_possible = chosen.line >= release_line_of("3.9");
    if (is_possible && input_.kraft_version.value_or(is_dynamic ? 1 : 0) > 0) {
      decision.feature_levels.push_back({"kraft.version", "1"});
    }
  }

  // A minor version stands for its last patch release. Returns the oldest patch release in the files instead, if that
  // release lacks some fixes.
  std::string named_release(std::string version) const {
    for (const ReleaseClue& clue : input_.clues) {
      const auto used = model::release_of(version), named = model::release_of(clue.patch_release);
      if (!used || !named || named->line != used->line) continue;
      const auto is_later_fix = [&](const model::Change& change) {
        return change.gate != model::Gate::client && model::has(*used, change) && !model::has(*named, change);
      };
      if (std::any_of(model::changes().begin(), model::changes().end(), is_later_fix)) version = clue.patch_release;
    }
    return version;
  }

  const ClusterFiles& options_;
  const std::vector<NodeFile>& nodes_;
  ClusterInput& input_;
  std::string version_;  // of the option, in Kafka's numbers
  ReleaseCandidates candidates_ = all_candidates();
  const ReleaseClue* telling_ = nullptr;  // the clue that says the most about the version
  bool has_required_mode_ = false;
};

}  // namespace

std::optional<ReleaseDecision> decide_release(const ClusterFiles& options, const std::vector<NodeFile>& nodes,
                                              ClusterInput& input) {
  return ReleaseDecider(options, nodes, input).decide();
}

}  // namespace scenarios
