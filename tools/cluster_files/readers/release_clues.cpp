#include "tools/cluster_files/readers/release_clues.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <utility>

#include "model/rules/releases.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

using Weight = ReleaseClue::Weight;

// "3.6-IV2" is {3, 6}
std::vector<std::int32_t> version_numbers(std::string_view text) {
  std::vector<std::int32_t> numbers;
  for (const char *at = text.data(), *end = at + text.size(); at < end; ++at) {
    std::int32_t number = 0;
    const auto [next, error] = std::from_chars(at, end, number);
    if (error != std::errc{} || number < 0) return {};
    numbers.push_back(number);
    at = next;
    if (at == end || *at != '.') break;
  }
  return numbers;
}

std::string name_of_line(std::int32_t line) {
  return std::string(model::release_lines()[static_cast<std::size_t>(line)].name);
}
std::int32_t known_line(std::string_view version) { return release_line_of(version).value_or(0); }

// A metadata.version is given by its name or by its number.
std::optional<std::int32_t> line_of_level(std::string_view level) {
  const std::optional<std::int32_t> number = whole_number<std::int32_t>(level);
  if (!number) return release_line_of(level);
  if (*number <= 0) return std::nullopt;
  const auto lines = model::release_lines();
  const auto has_level = [&](const model::ReleaseLine& line) { return line.metadata_version >= *number; };
  return static_cast<std::int32_t>(std::find_if(lines.begin(), lines.end() - 1, has_level) - lines.begin());
}

struct MarkerKey {
  std::string_view since, key;
  bool is_always_listed = true;  // false: kafka-configs.sh may omit the key as internal
};
constexpr auto kMarkerKeys = std::to_array<MarkerKey>({
    {"0.10.2", "unclean.leader.election.enable"},
    {"0.11.0", "transaction.max.timeout.ms"},
    {"1.0", "queued.max.request.bytes"},
    {"1.1", "delegation.token.expiry.time.ms"},
    {"2.0", "sasl.login.refresh.window.factor"},
    {"2.1", "connection.failed.authentication.delay.ms"},
    {"2.2", "group.max.size"},
    {"2.3", "max.connections"},
    {"2.4", "replica.selector.class"},
    {"2.5", "fetch.max.bytes"},
    {"2.6", "ssl.engine.factory.class"},
    {"2.7", "controller.quota.window.num"},
    {"2.8", "broker.session.timeout.ms", false},
    {"3.0", "metadata.log.segment.ms"},
    {"3.1", "sasl.login.retry.backoff.ms"},
    {"3.2", "socket.listen.backlog.size"},
    {"3.3", "metadata.max.idle.interval.ms"},
    {"3.4", "producer.id.expiration.ms"},
    {"3.5", "server.max.startup.time.ms", false},
    {"3.6", "log.message.timestamp.after.max.ms"},
    {"3.7", "telemetry.max.bytes"},
    {"3.8", "compression.gzip.level"},
    {"3.9", "group.share.session.timeout.ms", false},
    {"4.0", "share.coordinator.state.topic.min.isr", false},
    {"4.1", "sasl.oauthbearer.assertion.claim.aud"},
    {"4.2", "controller.quorum.auto.join.enable"},
    {"4.3", "cordoned.log.dirs", false},
    {"4.4", "log.remote.copy.lag.ms", false},
});

}  // namespace

std::optional<std::int32_t> release_line_of(std::string_view version) {
  const std::vector<std::int32_t> numbers = version_numbers(version);
  if (numbers.size() < 2) return std::nullopt;
  const std::string minor = std::to_string(numbers[0]) + "." + std::to_string(numbers[1]);
  if (const auto release = model::release_of_confluent(minor)) return release->line;
  std::int32_t found = 0, index = 0;
  for (const model::ReleaseLine& line : model::release_lines()) {
    if (version_numbers(line.name) <= numbers) found = index;
    ++index;
  }
  return found;
}

void add_software_clue(const InputPlace& place, std::string_view version, std::vector<ReleaseClue>& clues) {
  const std::optional<std::int32_t> line = release_line_of(version);
  if (!line) return;
  ReleaseClue clue{place, "names Kafka " + name_of_line(*line), Weight::software, {}, line, line};
  const std::string number(version.substr(0, version.find_first_not_of("0123456789.")));
  const std::vector<std::int32_t> numbers = version_numbers(number), known = version_numbers(name_of_line(*line));
  const std::string minor = std::to_string(numbers[0]) + "." + std::to_string(numbers[1]);
  if (model::release_of(number)) {
    clue.patch_release = number;
  } else if (!model::release_of_confluent(minor) && (numbers[0] != known[0] || numbers[1] != known[1])) {
    place.warning("unknown-version",
                  "Kafka " + minor + " is not modelled; the closest version is " + name_of_line(*line));
  }
  clues.push_back(std::move(clue));
}

void add_supported_level_clue(const InputPlace& place, std::string_view level, std::vector<ReleaseClue>& clues) {
  const std::optional<std::int32_t> line = line_of_level(level);
  if (!line) return;
  // A release that adds no level cannot be told from the release before it.
  const auto lines = model::release_lines();
  auto newest = static_cast<std::size_t>(*line);
  while (newest + 1 < lines.size() && lines[newest + 1].metadata_version == lines[newest].metadata_version) ++newest;
  clues.push_back({place,
                   "supports metadata.version " + name_of_line(*line),
                   Weight::software,
                   {},
                   line,
                   static_cast<std::int32_t>(newest)});
}

void add_finalized_level(const InputPlace& place, std::string_view level, ClusterInput& input) {
  const std::optional<std::int32_t> line = line_of_level(level);
  if (!line) return;
  input.metadata_version = std::min(*line, input.metadata_version.value_or(*line));
  ReleaseClue clue{place, "has metadata.version " + name_of_line(*line), Weight::inferred, true, line};
  if (*line < known_line("4.0")) clue.has_eligible_leader_replicas = false;
  input.clues.push_back(std::move(clue));
}

void add_feature_clue(const InputPlace& place, bool is_on, std::vector<ReleaseClue>& clues) {
  ReleaseClue clue{place, std::string("shows that eligible leader replicas are ") + (is_on ? "on" : "off")};
  clue.has_eligible_leader_replicas = is_on;
  clues.push_back(std::move(clue));
}

void add_key_list_clue(const InputPlace& place, const std::set<std::string_view>& keys,
                       std::vector<ReleaseClue>& clues) {
  constexpr std::size_t kCompleteMin = 100;  // the oldest release has more keys than this
  if (keys.size() < kCompleteMin) return;
  ReleaseClue clue{place, "", Weight::software};
  for (const MarkerKey& marker : kMarkerKeys) {
    const bool is_listed = keys.contains(marker.key);
    if (is_listed && clue.newest) return;  // an older key is missing, so the list is not complete
    if (is_listed) clue.oldest = known_line(marker.since);
    if (!is_listed && marker.is_always_listed && !clue.newest) clue.newest = known_line(marker.since) - 1;
  }
  if (!clue.oldest) return;
  const std::int32_t last_with_zookeeper = known_line("3.9");
  if (keys.contains("zookeeper.connect") && *clue.oldest <= last_with_zookeeper) {
    clue.newest = std::min(clue.newest.value_or(last_with_zookeeper), last_with_zookeeper);
  }
  if (!keys.contains("zookeeper.connect") && clue.newest.value_or(last_with_zookeeper + 1) > last_with_zookeeper) {
    clue.oldest = std::max(*clue.oldest, last_with_zookeeper + 1);
  }
  const std::string last = !clue.newest ? " or later" : " to " + name_of_line(*clue.newest);
  clue.says = "lists the keys of Kafka " + name_of_line(*clue.oldest) + (clue.newest == clue.oldest ? "" : last);
  clues.push_back(std::move(clue));
}

void add_column_clues(const TopicList& list, std::vector<ReleaseClue>& clues) {
  bool has_id = false, is_unavailable = false, is_reported = false, is_used = false;
  for (const DescribedTopic& topic : list.topics) {
    has_id = has_id || topic.has_id;
    for (const DescribedPartition& partition : topic.partitions) {
      is_unavailable = is_unavailable || partition.elr_column == ElrColumn::unavailable;
      is_reported = is_reported || partition.elr_column == ElrColumn::reported;
      is_used = is_used || !partition.eligible.empty();
    }
  }
  const InputPlace place{list.file};
  if (has_id)
    clues.push_back({place, "has the topic ids of Kafka 2.8 or later", Weight::inferred, {}, known_line("2.8")});
  if (is_reported) {
    clues.push_back({place, "has the Elr column of KRaft 3.8 or later", Weight::inferred, true, known_line("3.8")});
  } else if (is_unavailable) {
    clues.push_back({place, "shows no eligible leader replicas", Weight::inferred, {}, {}, known_line("3.9")});
  }
  if (is_used) add_feature_clue(place, true, clues);
}

void add_process_clues(const NodeFile& node, ClusterInput& input) {
  std::vector<ReleaseClue>& clues = input.clues;
  const StatedSetting* protocol = node.find("inter.broker.protocol.version");
  const std::optional<std::int32_t> line = release_line_of(node.protocol);
  if (node.says_kraft) {
    clues.push_back({node.place_of("process.roles"), "is for KRaft mode", Weight::required, true});
  } else if (node.says_zookeeper || (line && node.has_broker_id)) {
    clues.push_back({node.place_of("zookeeper.connect"), "is for ZooKeeper mode", Weight::required, false});
  }
  if (node.bootstrap_servers > 0 && node.voters.empty()) {
    clues.push_back({node.place_of("controller.quorum.bootstrap.servers"),
                     "has the dynamic quorum of Kafka 3.9 or later", Weight::inferred, true, known_line("3.9")});
  }
  if (protocol != nullptr && line && !node.says_kraft) {
    clues.push_back({protocol->key_place(),
                     "has inter.broker.protocol.version " + name_of_line(*line),
                     Weight::inferred,
                     {},
                     line});
  }
  // These two are feature levels and not keys of a process, but a deployment can state them.
  if (const StatedSetting* level = node.find("metadata.version"); level != nullptr && node.says_kraft) {
    add_finalized_level(level->key_place(), trimmed(level->property.value), input);
  }
  if (const StatedSetting* level = node.find("eligible.leader.replicas.version")) {
    add_feature_clue(level->key_place(), trimmed(level->property.value) != "0", clues);
  }
}

}  // namespace scenarios
