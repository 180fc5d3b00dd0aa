// Passes each file of a cluster to the reader for its kind.
#include <algorithm>
#include <utility>

#include "scenarios/json/lookalikes.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/file_kinds.h"
#include "tools/cluster_files/readers/joined_values.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/release_clues.h"
#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

// Does the value have a placeholder in a part that the scenario needs? It needs no hosts.
bool is_open(const Property& property) {
  const std::string_view value = property.value;
  if (property.key == "zookeeper.connect" || property.key == "controller.quorum.bootstrap.servers") return false;
  if (property.key != "controller.quorum.voters") return !placeholder_in(value).empty();
  if (has_text(placeholder_in(value), ",")) return true;  // it joins a list
  for (std::size_t begin = 0; begin < value.size();) {    // 1@host:9093,2@host:9093
    const std::size_t end = std::min(value.find(',', begin), value.size());
    const std::string_view voter = value.substr(begin, end - begin);
    if (!placeholder_in(voter.substr(0, voter.find('@'))).empty()) return true;
    begin = end + 1;
  }
  return false;
}

// Drops properties whose placeholder nobody has filled in. Else three brokers with the same placeholder as their rack
// would stand in one rack.
ProcessPart part_of_properties(std::vector<Property> properties, Reading& file, bool (*is_used)(std::string_view)) {
  ProcessPart part{{&file}};
  for (Property& property : properties) {
    StatedSetting setting{std::move(property), &file};
    const std::string& key = setting.property.key;
    if (!is_used(key) || !is_open(setting.property) || holds_other_setting(setting.property.value)) {
      part.settings.push_back(std::move(setting));
      continue;
    }
    part.has_open_id = part.has_open_id || key == "broker.id" || key == "node.id";
    part.has_open_rack = part.has_open_rack || key == "broker.rack";
    setting.value_place().warning("placeholder", "this placeholder is not filled in, so \"" + key + "\" is unknown",
                                  "write its value, or take the file as the process gets it");
    part.open.push_back(std::move(setting));
  }
  return part;
}

// A condition or a loop of a template can add or remove any setting.
void note_template_logic(const ProcessPart& part, ClusterInput& input) {
  const auto logic = std::ranges::find_if(part.settings, [](const StatedSetting& setting) {
    const std::string& key = setting.property.key;
    return key.starts_with("{{") || key.starts_with("{%") || key.starts_with("<%") || key.starts_with("${");
  });
  if (logic == part.settings.end()) return;
  input.assumes_settings = input.hides_settings = input.knowledge.has_stand_ins = true;
  input.knowledge.not_understood.push_back("Any setting is unknown, because " +
                                           input.name_of(logic->key_place().line()) +
                                           " is the code of a template; give the file as the process gets it.");
}

// The lines are those of meta.properties, of a container's variables and of kafka-metadata-quorum.sh.
void note_cluster_ids(Reading& file, ClusterInput& input) {
  for_each_text_line(file.text, [&](std::string_view line) {
    if (line.starts_with("export ")) line = text_after(line, " ");
    for (const std::string_view label :
         {"cluster.id=", "CLUSTER_ID=", "KAFKA_CLUSTER_ID=", "KAFKA_KRAFT_CLUSTER_ID=", "ClusterId:"}) {
      if (!line.starts_with(label) || !placeholder_in(line).empty()) continue;
      const std::string_view id = trimmed(word_after(line, label), "\"'");
      if (!id.empty()) input.cluster_ids.push_back({std::string(id), place_in(file, line).line()});
    }
  });
}

ProcessPart read_settings_file(const ClusterFile& file, bool (*is_used)(std::string_view), ClusterInput& input) {
  const PropertiesText text = split_settings(file.text);
  Reading& reading = input.readings.emplace_back(file.name, file.text);
  return part_of_properties(read_properties(text, reading.problems), reading, is_used);
}

void read_description_file(const ClusterFile& file, bool is_alone, ClusterInput& input) {
  Reading& reading = input.readings.emplace_back(file.name, is_alone ? file.text : description_lines_of(file.text));
  TopicList list{TopicSource::description, &reading, read_topic_description(reading.problems)};
  add_column_clues(list, input.clues);
  input.topic_lists.push_back(std::move(list));
}

DescribedTopic topic_of_deployment(const DeployedTopic& deployed, Reading& file) {
  DescribedTopic topic = topic_at(deployed.name, {&file, deployed.begin, deployed.end});
  topic.has_settings = true;
  topic.partition_count = deployed.partitions;
  topic.replication_factor = deployed.replicas;
  for (const Property& config : deployed.config) {
    topic.configs.push_back(
        {config.key, config.value, config.key_begin, config.key_end, config.value_end, &file.problems});
  }
  return topic;
}

void read_deployment_files(const std::vector<ClusterFile>& files, ClusterInput& input) {
  Result<Deployment> read = read_deployment(files);
  input.errors.insert(input.errors.end(), read.errors.begin(), read.errors.end());
  input.warnings.insert(input.warnings.end(), read.warnings.begin(), read.warnings.end());
  if (!read.value) return;
  Deployment& deployment = *read.value;
  std::vector<Reading*> readings;
  readings.reserve(files.size());
  for (const ClusterFile& file : files) {
    readings.push_back(&input.readings.emplace_back(file.name, file.text));
  }
  for (DeployedProcess& process : deployment.processes) {
    ProcessPart part = part_of_properties(std::move(process.properties), *readings[process.file], shows_value);
    part.host = process.name;
    part.place = {readings[process.file], process.begin, process.end};
    for (Property& open : process.open) part.open.push_back({std::move(open), part.place.file});
    if (const Property& id = process.cluster_id; !id.value.empty())
      input.cluster_ids.push_back({id.value, InputPlace{part.place.file, id.key_begin, id.key_end}.line()});
    part.has_guessed_rack = !deployment.guessed_racks.empty();
    part.is_deployed = true;
    part.is_ephemeral = process.is_ephemeral;
    input.processes.push_back(std::move(part));
  }
  TopicList list{TopicSource::deployment, readings.front()};
  for (const DeployedTopic& topic : deployment.topics) {
    list.topics.push_back(topic_of_deployment(topic, *readings[topic.file]));
  }
  input.topic_lists.push_back(std::move(list));
  Reading* versioned = readings[deployment.processes.empty() ? 0 : deployment.processes.front().file];
  add_software_clue({versioned}, deployment.version, input.clues);
  input.assumptions.insert(input.assumptions.end(), deployment.assumptions.begin(), deployment.assumptions.end());
  const bool has_description = std::ranges::count(input.topic_lists, TopicSource::description, &TopicList::source) > 0;
  for (const auto& [sentence, about] : deployment.doubts) {
    if (about != Doubt::topics || !has_description) input.knowledge.not_understood.push_back(sentence);
  }
  input.knowledge.sources = std::move(deployment.sources);
  input.deployed_settings = std::move(deployment.other_settings);
  input.hides_settings = input.hides_settings || deployment.hides_settings;
  input.host_names = std::move(deployment.host_names);
  input.guessed_racks = deployment.guessed_racks;
  if (deployment.is_spread && !has_description) input.guessed_racks.clear();
  input.assumes_placement = input.assumes_placement || deployment.assumes_placement;
  input.assumes_settings = input.assumes_settings || deployment.assumes_settings;
}

struct GivenFile {
  const ClusterFile* file = nullptr;
  RecognisedFile recognised;
  bool is_topics_option = false;
};

// Returns false after reporting one file that does not describe a cluster.
bool are_usable(const std::vector<GivenFile>& given, ClusterInput& input) {
  const GivenFile* wrong = nullptr;
  for (const GivenFile& each : given) {
    if (!each.recognised.kinds.empty()) continue;
    if (wrong == nullptr || (each.recognised.is_foreign && !wrong->recognised.is_foreign)) wrong = &each;
  }
  if (wrong == nullptr) return true;
  const RecognisedFile& recognised = wrong->recognised;
  const char* code = wrong->is_topics_option ? "no-topic" : "no-broker";
  InputPlace{&input.readings.emplace_back(wrong->file->name, "")}.error(recognised.is_foreign ? "wrong-file" : code,
                                                                        "this is " + recognised.name, recognised.hint);
  return false;
}

void read_given_file(const GivenFile& given, InputKind kind, std::vector<ClusterFile>& deployments,
                     ClusterInput& input) {
  const ClusterFile& file = *given.file;
  const auto output = [&]() -> Reading& { return input.readings.emplace_back(file.name, file.text); };
  const bool is_alone = given.recognised.kinds.size() == 1;
  const auto settings = [&] { return is_alone ? file : ClusterFile{file.name, setting_lines_of(file.text)}; };
  switch (kind) {
    case InputKind::process:
      input.processes.push_back(read_settings_file(settings(), shows_value, input));
      if (is_alone) input.processes.back().editable_text = file.text;
      note_cluster_ids(input.readings.back(), input);
      break;
    case InputKind::client:
      // read_clients() decides what a placeholder means.
      input.clients.push_back(read_settings_file(
          settings(), [](std::string_view) { return false; }, input));
      if (is_alone) input.clients.back().editable_text = file.text;
      break;
    case InputKind::deployment:
      deployments.push_back(file);
      break;
    case InputKind::description:
      read_description_file(file, is_alone, input);
      if (given.is_topics_option) input.topics_option = &input.readings.back();
      break;
    case InputKind::server_log:
      read_server_log(output(), input);
      break;
    case InputKind::configs:
      read_configs_output(output(), input);
      break;
    case InputKind::features:
      read_features_output(output(), input);
      break;
    case InputKind::quorum:
      read_quorum_output(output(), input);
      note_cluster_ids(input.readings.back(), input);
      break;
    case InputKind::log_folder:
      note_cluster_ids(output(), input);
      break;
    case InputKind::kcat:
      read_kcat_output(output(), input);
      break;
    case InputKind::json:
      read_json_output(output(), input);
      break;
  }
}

}  // namespace

void read_cluster_input(const ClusterFiles& files, ClusterInput& input) {
  std::vector<GivenFile> given;
  given.reserve(files.properties.size() + 1);
  for (const ClusterFile& file : files.properties) given.push_back({&file, recognise_file(file.text)});
  if (files.topics) given.push_back({&*files.topics, recognise_file(files.topics->text), true});
  if (!are_usable(given, input)) return;
  std::vector<ClusterFile> deployments;
  for (const GivenFile& each : given) {
    for (const InputKind kind : each.recognised.kinds) read_given_file(each, kind, deployments, input);
  }
  if (!deployments.empty()) read_deployment_files(deployments, input);
  refuse_joined_values(input);
  for (const ProcessPart& part : input.processes) note_template_logic(part, input);
  if (!input.has_errors()) note_sources(input);
  const bool has_cluster = !input.processes.empty() || !input.topic_lists.empty() || !input.voters.empty() ||
                           !input.topic_settings.empty() || !input.cluster_defaults.empty();
  if (has_cluster || input.has_errors()) return;
  const bool is_client = !input.clients.empty();
  if (input.readings.empty()) input.readings.emplace_back("--from", "");
  Reading& file = is_client ? *input.clients.front().place.file : input.readings.front();
  InputPlace{&file}.error("no-broker",
                          is_client ? "this is a client's configuration, which does not describe a cluster"
                                    : "this file names no broker and no topic",
                          "also give a broker's server.properties, or the output of kafka-topics.sh --describe");
}

}  // namespace scenarios
