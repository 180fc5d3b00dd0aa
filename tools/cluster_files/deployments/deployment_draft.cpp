#include "tools/cluster_files/deployments/deployment_draft.h"

#include <algorithm>
#include <utility>

#include "model/rules/releases.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/topics.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {

YamlPlace place_of_value(std::size_t file, const Value& value) { return {file, value.at.offset, value.end}; }

DeploymentDraft::DeploymentDraft(std::span<const ClusterFile> files) : files_(files) {
  for (const ClusterFile& file : files) sources_.emplace_back(file.name, file.text);
}

Problem DeploymentDraft::problem_at(const YamlPlace& at, std::string_view code, std::string message,
                                    std::string hint) const {
  const Position position = source(at.file).position(at.begin);
  Problem problem;
  problem.file = source(at.file).name();
  problem.line = position.line;
  problem.column = position.column;
  problem.code = code;
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return problem;
}

void DeploymentDraft::fail(Problem problem) {
  if (!has_failed()) result_.errors.push_back(std::move(problem));
}

void DeploymentDraft::fail(const YamlPlace& at, std::string_view code, std::string message, std::string hint) {
  fail(problem_at(at, code, std::move(message), std::move(hint)));
}

void DeploymentDraft::warn(const YamlPlace& at, std::string_view code, std::string message, std::string hint) {
  constexpr std::ptrdiff_t kWarningsMax = 20;
  const auto is_same = [&](const Problem& problem) { return problem.message == message; };
  std::vector<Problem>& warnings = result_.warnings;
  // Some kinds prevent a pass, so each kind has its own limit.
  if (std::ranges::count(warnings, code, &Problem::code) >= kWarningsMax || std::ranges::any_of(warnings, is_same))
    return;
  warnings.push_back(problem_at(at, code, std::move(message), std::move(hint)));
  warnings.back().severity = Problem::Severity::warning;
}

void DeploymentDraft::assume_placement(std::string sentence) {
  deployment_.assumes_placement = true;
  assume(std::move(sentence));
}

void DeploymentDraft::assume_settings(std::string sentence) {
  deployment_.assumes_settings = true;
  assume_placement(std::move(sentence));
}

void DeploymentDraft::doubt(Doubt about, std::string sentence) {
  deployment_.doubts.emplace(sentence, about);
  if (about == Doubt::cluster) return assume_settings(std::move(sentence));
  assume(std::move(sentence));
}

void DeploymentDraft::guess_rack(std::int32_t broker, bool is_spread) {
  deployment_.guessed_racks.insert(broker);
  deployment_.is_spread = deployment_.is_spread && is_spread;
}

std::optional<std::string> DeploymentDraft::read_beside(std::size_t file, const std::string& path) const {
  return files_[file].read_beside ? files_[file].read_beside(path) : std::nullopt;
}

void DeploymentDraft::assume(std::string sentence) {
  if (assumed_.insert(sentence).second) deployment_.assumptions.push_back(std::move(sentence));
}

bool DeploymentDraft::count_copy(const YamlPlace& at, std::size_t bytes) {
  constexpr std::size_t kBytesMax = 4 * kTextBytesMax;
  copied_bytes_ += sizeof(Property) + bytes;
  if (copied_bytes_ > kBytesMax) {
    fail(at, "too-large", "the settings of all services or pods take more than " + std::to_string(kBytesMax) + " bytes",
         "leave out what does not belong to the Kafka cluster");
  }
  return !has_failed();
}

bool DeploymentDraft::has_room_for(const YamlPlace& at, std::size_t processes) {
  constexpr std::size_t kProcessesMax = std::size_t{kBrokersMax} + std::size_t{kControllersMax};
  if (deployment_.processes.size() + processes > kProcessesMax) {
    fail(at, "out-of-range",
         "a cluster has at most " + std::to_string(kBrokersMax) + " brokers and " + std::to_string(kControllersMax) +
             " controllers",
         "use fewer replicas");
  }
  return !has_failed();
}

void DeploymentDraft::add_process(const YamlPlace& at, DeployedProcess process) {
  for (const Property& property : process.properties) count_copy(at, property.key.size() + property.value.size());
  process.begin = at.begin;
  process.end = at.end;
  if (has_room_for(at, 1)) deployment_.processes.push_back(std::move(process));
}

void DeploymentDraft::add_topic(DeployedTopic topic) {
  const YamlPlace at{topic.file, topic.begin, topic.end};
  if (!is_topic_name(topic.name)) {
    return fail(at, "bad-value", "this is not a valid topic name", "use up to 249 letters, digits, '.', '_' and '-'");
  }
  const auto [place, is_new] = topic_places_.emplace(topic.name, deployment_.topics.size());
  if (is_new) return deployment_.topics.push_back(std::move(topic));
  const DeployedTopic& first = deployment_.topics[place->second];
  const auto replication_of = [](const DeployedTopic& one) {
    std::map<std::string, std::string> settings;
    for (const Property& setting : one.config) {
      if (find_setting<model::TopicConfig>(setting.key) != nullptr) settings[setting.key] = setting.value;
    }
    return std::pair(one.replicas, settings);
  };
  if (replication_of(first) == replication_of(topic)) return;
  const auto name_of_line = [&](const DeployedTopic& one) {
    return file_name_of(source(one.file).name()) + ":" + std::to_string(source(one.file).position(one.begin).line);
  };
  doubt(Doubt::topics, name_of_line(first) + " and " + name_of_line(topic) + " disagree about the topic " + topic.name +
                           "; declare it once, or add the output of kafka-topics.sh --describe.");
}

void DeploymentDraft::add_version(std::string_view number) {
  std::string_view known = number;
  while (!model::release_of(known) && has_text(known, ".")) known = known.substr(0, known.rfind('.'));
  const auto release = model::release_of(known);
  if (!release) {
    assume("The files name Kafka " + shown_name(number) +
           ", which is not a known release, so the version counts as unknown; set --kafka-version.");
    return;
  }
  versions_.emplace(known);
  if (deployment_.version.empty() || release < model::release_of(deployment_.version)) deployment_.version = known;
}

Result<Deployment> DeploymentDraft::finish() {
  if (versions_.size() > 1) {
    assume("The images have different versions (" + shown_names(versions_) + "), and all nodes run " +
           deployment_.version + "; set --kafka-version.");
  }
  if (has_failed()) {
    result_.warnings.clear();
  } else {
    result_.value = std::move(deployment_);
  }
  return std::move(result_);
}

bool is_worth_keeping(std::string_view key) {
  if (key.starts_with("confluent.")) return false;
  if (shows_value(key) || is_unmodelled<model::BrokerSettings>(key)) return true;
  return is_plain_key(key) && (key.starts_with("replica") || key.starts_with("min.i") || key.starts_with("unclean") ||
                               edit_distance(key, "default.replication.factor") <= 3);
}

const Property* find_property(const std::vector<Property>& properties, std::string_view key) {
  const auto found =
      std::find_if(properties.begin(), properties.end(), [&](const Property& each) { return each.key == key; });
  return found == properties.end() ? nullptr : &*found;
}

void imply_property(std::vector<Property>& properties, std::string_view key, std::string value, const YamlPlace& at) {
  std::erase_if(properties, [&](const Property& each) { return each.key == key; });
  properties.push_back({std::string(key), std::move(value), at.begin, at.end, at.begin, at.end});
}

std::vector<std::string_view> split_at_any(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, begin), text.size());
    const std::string_view part = trimmed(text.substr(begin, end - begin), " \t\r\n");
    if (!part.empty()) parts.push_back(part);
    begin = end + 1;
  }
  return parts;
}

bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) { return has_text(text, part); });
}

std::string shown_name(std::string_view name) {
  constexpr std::size_t kShownMax = 63;
  std::string shown(name.substr(0, kShownMax));
  std::replace_if(
      shown.begin(), shown.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
  return shown;
}

std::string shown_names(const std::set<std::string>& names) {
  constexpr std::size_t kShownMax = 4;
  std::string text;
  std::size_t count = 0;
  for (const std::string& name : names) {
    if (count == kShownMax) return text + " and " + std::to_string(names.size() - count) + " more";
    ++count;
    if (count > 1) text += count == names.size() ? " and " : ", ";
    text += shown_name(name);
  }
  return text;
}

}  // namespace scenarios
