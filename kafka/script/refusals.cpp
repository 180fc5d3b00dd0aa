#include "kafka/script/refusals.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "kafka/script/timing.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/upgrade.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/world.h"

namespace scenarios {
namespace {

struct UnplayableKey {
  std::string_view key, what;
};
constexpr auto kUnplayableInCluster = std::to_array<UnplayableKey>({
    {"disk", "limit the speed of a disk"},
    {"network", "limit the bandwidth of a network"},
    {"without", "undo a change of Kafka"},
});

class RefusalList {
 public:
  void add(std::string_view key, std::string_view what) {
    std::string sentence = "\"" + std::string(key) + "\": a rehearsal cannot " + std::string(what);
    if (std::ranges::find(sentences_, sentence) == sentences_.end()) sentences_.push_back(std::move(sentence));
  }
  std::vector<std::string> take() { return std::move(sentences_); }

 private:
  std::vector<std::string> sentences_;
};

constexpr std::string_view kThrottles = "set replication throttles",
                           kPins = "pin the times that a process takes to start";

void refuse_in_cluster(const sim::Plan& plan, const Value& cluster, RefusalList& refusals) {
  for (const UnplayableKey& row : kUnplayableInCluster) {
    const Value* value = cluster.find(row.key);
    if (value != nullptr && !(value->is_array() && value->items.empty())) refusals.add(row.key, row.what);
  }
  if (model::has_any(plan.config.producers, [](const auto& producer) { return !producer.extra_records.empty(); }))
    refusals.add("also_at", "send single records at given times");
  const auto lists_no_broker = [&](const auto& client) {
    for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) {
      if (plan.config.is_listed(client.bootstrap_servers, model::node_id(id))) return false;
    }
    return true;
  };
  if (model::has_any(plan.config.producers, lists_no_broker) || model::has_any(plan.config.consumers, lists_no_broker))
    refusals.add("bootstrap.servers", "start a client whose list has no broker of the cluster");
  if (plan.config.startup.log_recovery.us > 0)
    refusals.add("log_recovery", "make the recovery of a log take a given time");
  if (plan.config.other_partitions.count > 0) refusals.add("other_partitions", "add partitions that are only a count");
  if (const Value* boot = cluster.find("boot"); boot != nullptr && boot->text == "together") {
    refusals.add("boot", "play the boot itself, because it begins with a cluster that is up");
  }
  for (const model::TopicConfig& topic : plan.config.topics) {
    if (const Value* written = cluster.find("topics")->find(topic.name);
        written != nullptr && written->find("isr") != nullptr) {
      refusals.add("isr", "start with replicas that are out of sync");
    }
    if (topic.held_records > 0) refusals.add("holds", "start with records in a topic");
    if (!topic.leader_replication_throttled_replicas.empty()) refusals.add(kThrottledLeaders, kThrottles);
    if (!topic.follower_replication_throttled_replicas.empty()) refusals.add(kThrottledFollowers, kThrottles);
  }
}

// Notes the faults whose trigger fires during the boot.
struct EarlyTriggers final : sim::Observer {
  std::vector<std::size_t> rows;
  void on_fault(const sim::AppliedFault& applied) override { rows.push_back(applied.row); }
};

void refuse_in_faults(const sim::Plan& plan, RefusalList& refusals) {
  for (const sim::Fault& fault : plan.faults) {
    if (fault.pin_connect || fault.pin_register || fault.pin_isr_check) refusals.add("pins", kPins);
    if (fault.kind == sim::FaultKind::reassign && fault.throttle) refusals.add("throttle", kThrottles);
    if (fault.kind == sim::FaultKind::slow_disk && fault.by.us == 0)
      refusals.add("slow_disk", "slow a disk down by a \"factor\"; give a time in \"by\"");
    if (fault.throttled_leaders) refusals.add(kThrottledLeaders, kThrottles);
    if (fault.throttled_followers) refusals.add(kThrottledFollowers, kThrottles);
  }
  if (std::ranges::none_of(plan.faults, sim::has_trigger)) return;
  EarlyTriggers early;
  sim::World(plan, &early).run_until(sim::Time{-1});
  for (const std::size_t row : early.rows) {
    const sim::Fault& fault = plan.faults[row];
    if (sim::has_trigger(fault))
      refusals.add("when", "play a fault whose trigger fires during the boot (" + fault.text + ")");
  }
}

// Returns the first two numbers of a release, or of a feature level such as "3.9-IV0".
std::pair<int, int> line_of(std::string_view text) {
  const std::size_t dot = std::min(text.find('.'), text.size());
  const std::string_view rest = text.substr(std::min(dot + 1, text.size()));
  return {whole_number<int>(text.substr(0, dot)).value_or(0),
          whole_number<int>(rest.substr(0, rest.find_first_of(".-"))).value_or(0)};
}

// The limits are MetadataVersion.MINIMUM_BOOTSTRAP_VERSION of Kafka 3, and MINIMUM_VERSION of Kafka 4. A level without
// "-IV" means the last one of its release.
void refuse_old_metadata(const std::string& release, const std::string& level, RefusalList& refusals) {
  const std::string least = line_of(release) >= line_of("4.0") ? "3.3-IV3" : "3.3-IV0";
  if (line_of(level) > line_of(least)) return;
  if (line_of(level) == line_of(least) && (level.find("-IV") == std::string::npos || level >= least)) return;
  refusals.add(kMetadataVersion,
               fmt::format("start Kafka {} with the level {}, because it needs {} or later", release, level, least));
}

// Kafka cannot lower a feature level across changes of the metadata, nor inter.broker.protocol.version at all.
void refuse_in_levels(const sim::Plan& plan, const Value& cluster, RefusalList& refusals) {
  const std::string key(feature_level_key(plan.config.is_kraft()));
  const Value* written = part_or_null(cluster, "config").find(key);
  std::string level = written != nullptr ? written->text : plan.version;
  if (plan.config.is_kraft()) refuse_old_metadata(plan.version, level, refusals);
  std::string cure = "begin with a lower level, by --set " + key + "=RELEASE";
  std::vector<sim::Fault> upgrades = plan.faults;
  std::erase_if(upgrades, [](const sim::Fault& fault) { return !is_upgrade(fault); });
  std::ranges::stable_sort(upgrades, {},
                           [](const sim::Fault& one) { return std::pair(sim::has_trigger(one), one.at); });
  for (const sim::Fault& upgrade : upgrades) {
    const std::string release = target_release(upgrade);
    if (plan.config.is_kraft()) refuse_old_metadata(release, level, refusals);
    if (line_of(release) < line_of(level))
      refusals.add("upgrade",
                   fmt::format("start Kafka {}, which does not support the {} of {}; {}", release, key, level, cure));
    for (const sim::ClientVersion& client : plan.clients) {
      if (line_of(release) >= line_of("4.0") && line_of(client.version) < line_of("2.1"))
        refusals.add("upgrade", "keep a client of Kafka " + client.version + ", because Kafka 4 needs 2.1 or later");
    }
    if (!upgrade.who.empty() || line_of(release) <= line_of(level)) continue;
    level = release;
    cure = R"("cluster" raises that level, so upgrade "brokers" and "controllers" before a rollback)";
  }
}

void refuse_in_features(const sim::Plan& plan, const Value& scenario, RefusalList& refusals) {
  const Value& config = part_or_null(*scenario.find("cluster"), "config");
  if (const Value* level = config.find(kTransactionVersion)) {
    if (!plan.config.is_kraft() || line_of(plan.version) < line_of("4.0"))
      refusals.add(kTransactionVersion,
                   "set this feature level in Kafka " + plan.version + ", because it came with 4.0");
    if (level->text != "0" && level->text != "1" && level->text != "2")
      refusals.add(kTransactionVersion, "set this feature level to " + json_of(*level) + "; write 0, 1 or 2");
  }
  if (!plan.config.is_kraft() || log_directories_of(scenario) == 1) return;
  const Value* written = config.find(kMetadataVersion);
  const std::string level = written != nullptr ? written->text : plan.version;
  if (line_of(level) < line_of("3.7") || level == "3.7-IV0" || level == "3.7-IV1")  // KIP-858
    refusals.add(
        kLogDirectories,
        fmt::format("give a broker several directories in KRaft mode with {} {}; that needs {} or later",
                    written != nullptr ? kMetadataVersion : "Kafka", level, written != nullptr ? "3.7-IV2" : "3.7"));
}

}  // namespace

std::vector<std::string> refusals_of(const sim::Plan& plan, const Value& scenario) {
  RefusalList refusals;
  if (!plan.defects.empty())
    refusals.add("defects", "plant a defect in Kafka's own code; --defect plants one in the model only");
  if (scenario.find("pins") != nullptr) refusals.add("pins", kPins);
  refuse_in_cluster(plan, *scenario.find("cluster"), refusals);
  refuse_in_faults(plan, refusals);
  refuse_in_levels(plan, *scenario.find("cluster"), refusals);
  refuse_in_features(plan, scenario, refusals);
  return refusals.take();
}

std::string warning_of_downgrade(const sim::Plan& plan) {
  // Kafka 4.4 changed the layout of a formatted disk (KAFKA-19648), and its upgrade notes have had this rule since.
  if (line_of(plan.version) < line_of("4.4")) return "";
  for (const sim::Fault& fault : plan.faults) {
    const std::string release = target_release(fault);
    if (release.empty() || line_of(release) >= line_of(plan.version)) continue;
    return fmt::format(
        "Kafka does not support a server of {0} on a disk that {1} has formatted; to test a rollback, "
        "begin with {0}",
        release, plan.version);
  }
  return "";
}

}  // namespace scenarios
