#include "cli/commands/random_clusters.h"

#include <span>
#include <utility>

#include "cli/load.h"
#include "cli/output.h"
#include "model/rules/defect.h"
#include "sim/kernel/dice.h"

namespace cli {
namespace {

constexpr std::uint64_t kAttemptsMost = 100;

// Returns false if the options ask for different modes, after printing that.
bool narrow_mode(model::Modes wanted, const std::string& option, model::Modes& modes, std::string& chosen_by) {
  if (wanted == model::Modes::both || wanted == modes) return true;
  if (modes != model::Modes::both) {
    const bool is_kraft = wanted == model::Modes::kraft;
    print_error("fencepost: " + option + " needs " + (is_kraft ? "KRaft" : "ZooKeeper") + " mode, but " + chosen_by +
                " needs " + (is_kraft ? "ZooKeeper" : "KRaft") + " mode\n");
    return false;
  }
  modes = wanted;
  chosen_by = option;
  return true;
}

std::optional<model::Modes> modes_for(const RunArguments& run, const model::Invariant* invariant) {
  std::vector<std::pair<model::Modes, std::string>> wishes;
  if (!run.mode.empty())
    wishes.emplace_back(run.mode == "kraft" ? model::Modes::kraft : model::Modes::zookeeper, "--mode " + run.mode);
  if (!run.version.empty()) wishes.emplace_back(scenarios::modes_of(run.version), "--kafka-version " + run.version);
  if (invariant != nullptr) wishes.emplace_back(invariant->modes, "--breaks " + std::string(invariant->name));
  // The gate plants a defect in every scenario, and must draw the same clusters as without it.
  for (const std::string& name : std::span(run.defects).subspan(run.shared_defects)) {
    if (const model::Defect* defect = model::find_defect(name)) wishes.emplace_back(defect->modes, "--defect " + name);
  }
  model::Modes modes = model::Modes::both;
  std::string chosen_by;
  for (const auto& [wanted, option] : wishes) {
    if (!narrow_mode(wanted, option, modes, chosen_by)) return std::nullopt;
  }
  return modes;
}

}  // namespace

RandomClusters::RandomClusters(RunArguments run, scenarios::ClusterLimits limits)
    : run_(std::move(run)), limits_(std::move(limits)) {
  run_.seed = run_.seed.value_or(1);
}

std::optional<RandomClusters> RandomClusters::of(const RunArguments& run, const model::Invariant* invariant) {
  const std::optional<model::Modes> modes = modes_for(run, invariant);
  if (!modes) return std::nullopt;
  RandomClusters clusters(run, {*modes, run.version});
  RunArguments sound = clusters.run_;
  sound.defects.clear();
  if (!clusters.draw(0, sound)) clusters.warnings_ = Warnings::ignored;
  // Loading a cluster aloud prints the mistakes of the options, or the warnings that every cluster gets.
  std::uint64_t attempt = 0;
  while (attempt < kAttemptsMost && !searched_quietly(clusters.text_of(0, attempt), sound, clusters.warnings_))
    ++attempt;
  int exit = kUsage;
  if (!searched_of_text("random cluster", clusters.text_of(0, attempt % kAttemptsMost), clusters.run_, exit))
    return std::nullopt;
  return clusters;
}

std::string RandomClusters::text_of(std::uint64_t number, std::uint64_t attempt) const {
  return scenarios::random_cluster(sim::mix(sim::mix(run_.seed.value_or(1)) + number * kAttemptsMost + attempt),
                                   {limits_.modes, limits_.version, scenarios::reserved_feature(number)});
}

std::optional<Searched> RandomClusters::draw(std::uint64_t number, const RunArguments& run) const {
  for (std::uint64_t attempt = 0; attempt < kAttemptsMost; ++attempt) {
    if (std::optional<Searched> searched = searched_quietly(text_of(number, attempt), run, warnings_)) return searched;
  }
  return std::nullopt;
}

Searched RandomClusters::at(std::uint64_t number, sim::Defects defects) const {
  RunArguments run = run_;
  if (defects == sim::Defects::left_out) run.defects.clear();
  std::optional<Searched> searched = draw(number, run);
  if (!searched) searched = draw(0, run);  // of() has checked that this one exists
  return std::move(searched).value();
}

}  // namespace cli
