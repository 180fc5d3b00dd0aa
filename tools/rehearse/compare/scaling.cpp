#include "tools/rehearse/compare/scaling.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/data/sizes.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/write/writer.h"
#include "tools/rehearse/compare/shortening.h"

namespace scenarios {
namespace {

// Of all producers together, in a second. Two cores carry this load while a server restarts.
constexpr std::int64_t kPlayedRecordsMax = 2'000, kPlayedBytesMax = 1'000'000;

std::int64_t whole_rate_of(const model::ProducerConfig& producer) {
  return producer.burst * model::seconds(1).us / producer.interval.us;
}

void lower_rates(const model::ClusterConfig& config, ScaledScenario& scaled) {
  std::int64_t records = 0, bytes = 0;
  for (const model::ProducerConfig& producer : config.producers) {
    records += whole_rate_of(producer);
    bytes += whole_rate_of(producer) * model::record_bytes(config, producer);
  }
  const std::int64_t divisor = 1 + std::max((records - 1) / kPlayedRecordsMax, (bytes - 1) / kPlayedBytesMax);
  if (divisor == 1) return;
  auto next = config.producers.begin();
  for (Value& client : member_in(scaled.scenario, "clients").items) {
    if (client.find("producer") == nullptr) continue;
    const model::ProducerConfig& producer = *next++;
    const std::int64_t before = whole_rate_of(producer), now = std::max<std::int64_t>(before / divisor, 1);
    if (now >= before) continue;
    member_in(client, "rate") =
        string_value(producer.burst > 1 ? fmt::format("{}B/s", now * producer.record_bytes) : fmt::format("{}/s", now));
    member_in(client, "count") = integer_value((producer.count * now + before - 1) / before);
    scaled.changes.push_back(fmt::format("{} sends {} records a second instead of {}", producer.name, now, before));
  }
}

void remove_bulk(const model::ClusterConfig& config, ScaledScenario& scaled) {
  const auto remove = [&](Value& object, std::string_view key, const std::string& change) {
    if (object.find(key) == nullptr) return;
    erase_member(object, key);
    if (std::ranges::count(scaled.changes, change) == 0) scaled.changes.push_back(change);
  };
  Value& cluster = member_in(scaled.scenario, "cluster");
  remove(cluster, "network", "the network has no limit on its bandwidth");
  remove(cluster, "disk", "the disks have no limit on their speed");
  remove(cluster, "other_partitions", "the idle partitions (\"other_partitions\") are left out");
  for (const model::TopicConfig& topic : config.topics) {
    if (topic.held_records == 0) continue;
    Value& written = member_in(member_in(cluster, "topics"), topic.name);
    remove(written, "holds",
           fmt::format("the partitions of {} start empty instead of holding {}", topic.name,
                       model::bytes_text(topic.held_records * topic.record_bytes)));
    member_in(written, "record_size") = string_value(fmt::format("{}B", topic.record_bytes));
  }
  for (Value& fault : member_in(scaled.scenario, "faults").items) {
    if (fault.find("reassign") != nullptr) remove(fault, "throttle", "reassignments are not throttled");
  }
}

}  // namespace

std::optional<ScaledScenario> scaled_down(const sim::Plan& plan, const Value& scenario) {
  for (const bool lowers_rates : {true, false}) {
    ScaledScenario scaled{scenario, {}, {}};
    if (lowers_rates) lower_rates(plan.config, scaled);
    remove_bulk(plan.config, scaled);
    if (scaled.changes.empty()) break;
    std::optional<sim::Plan> loaded = plan_of_tree(scaled.scenario);
    if (!loaded) continue;
    scaled.plan = std::move(*loaded);
    scaled.plan.expectations = plan.expectations;
    if (sim::Gist(plan, sim::Gist::Waits::compared).is_kept_by(scaled.plan)) return scaled;
    // A scenario with expectations has said what it is about.
    if (plan.expectations.empty() || !sim::Gist(plan, sim::Gist::Waits::ignored).is_kept_by(scaled.plan)) continue;
    scaled.changes.emplace_back(
        "in the model, the expectations and the harmed records stay the same, but the waits differ");
    return scaled;
  }
  return std::nullopt;
}

}  // namespace scenarios
