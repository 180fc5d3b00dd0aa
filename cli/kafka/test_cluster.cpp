#include "cli/kafka/test_cluster.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "model/rules/releases.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

constexpr std::string_view kFirstKraft = "3.3.0";  // that Fencepost plays

}  // namespace

std::string release_near(const std::string& clients, const std::string& mode) {
  std::string number = clients.substr(0, clients.find_first_not_of("0123456789."));
  if (number.ends_with('.')) number.pop_back();
  const bool is_apache = number == clients;
  const bool is_confluent = clients.ends_with("-ccs") || clients.ends_with("-ce");
  const std::optional<model::Release> known =
      is_confluent ? model::release_of_confluent(number) : model::nearest_release(number);
  if (!known) return "";
  if (known < model::release_of("2.6.0") && mode != "kraft") return "2.6";
  if (known < model::release_of(kFirstKraft) && mode == "kraft") return "3.3";
  if (known >= model::release_of("4.0.0") && mode == "zookeeper") return "3.9";
  // Maven has no servers for a vendor's number or a snapshot.
  return is_apache ? number : model::text_of(*known);
}

void choose_test_cluster(const std::string& clients, const RehearseArguments& kafka, RunArguments& run) {
  if (run.has_cluster_files() || !std::ranges::all_of(run.files, &std::string::empty)) return;
  scenarios::ScenarioEdits& edits = run.edits;
  const bool names_controllers = edits.is_combined || !edits.controllers.empty();
  if (run.version.empty() && kafka.kafka_home.empty())
    run.version = release_near(clients, run.mode.empty() && names_controllers ? "kraft" : run.mode);
  const std::optional<model::Release> release = model::nearest_release(scenarios::played_version_of(run.version));
  const bool is_kraft = run.mode != "zookeeper" && (!release || release >= model::release_of(kFirstKraft));
  // One controller costs least. It is separate, so that it can elect a successor for any broker.
  if (is_kraft && !names_controllers) edits.controllers = "1";
  edits.omits_default_topic = edits.consumers.empty();
}

}  // namespace cli
