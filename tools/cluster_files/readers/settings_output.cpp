// Reads the settings that a running Kafka reports: through kafka-configs.sh, and in its log.
#include <algorithm>
#include <map>
#include <utility>

#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/release_clues.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

// The settings of one process, while they are read.
struct ReportedProcess {
  ProcessPart part;
  std::set<std::string_view> keys{};  // all that this Kafka knows
  bool is_cut_off = false;
};

// `key` and `value` are views into the file.
StatedSetting reported_setting(Reading& file, std::string_view key, std::string_view value, SettingOrigin origin) {
  const InputPlace key_at = place_in(file, key), value_at = place_in(file, value);
  StatedSetting setting{
      {std::string(key), std::string(value), key_at.begin, key_at.end, value_at.begin, value_at.end}, &file, origin};
  setting.is_unset = value.empty() || value == "null";
  return setting;
}

// Kafka reports hundreds of keys. Only those that affect the scenario go into `settings`.
void keep_reported(StatedSetting setting, std::vector<StatedSetting>& settings,
                   std::vector<StatedSetting>& unmodelled) {
  const std::string key = setting.property.key;
  if (!shows_value(key) && !is_about_replication(key)) {
    if (!setting.is_unset && is_unmodelled<model::BrokerSettings>(key)) unmodelled.push_back(std::move(setting));
    return;
  }
  std::erase_if(settings, [&](const StatedSetting& earlier) { return earlier.property.key == key; });
  settings.push_back(std::move(setting));
}

// kafka-topics.sh --describe also lists each value that is not Kafka's default.
bool is_kept_for_topic(const StatedSetting& setting) {
  const std::string& key = setting.property.key;
  return !setting.is_unset && (find_setting<model::TopicConfig>(key) != nullptr ||
                               (!setting.is_default && std::ranges::binary_search(unmodelled_topic_keys(), key)));
}

class ConfigsReader {
 public:
  ConfigsReader(Reading& file, ClusterInput& input) : file_(file), input_(input) {}

  void read() {
    for_each_text_line(file_.text, [&](std::string_view line) {
      if (has_text(line, " sensitive=")) {
        read_entry(line);
      } else if (has_text(line, "onfig") && has_text(line, " for ") && line.ends_with(" are:")) {
        read_heading(line);
      }
    });
    end_section();
    // Without --entity-name the tool lists every running broker, and then the cluster's defaults.
    live_.is_complete = has_defaults_ && live_.ids.size() > 1;
    if (live_.ids.size() > 1) input_.live.push_back(live_);
  }

 private:
  enum class Section : std::uint8_t { none, broker, defaults, topic, other };

  void end_section() {
    if (section_ != Section::broker) return;
    if (!process_.part.is_partial) add_key_list_clue(process_.part.place, process_.keys, input_.clues);
    // With --bootstrap-controller, the tool calls a controller a broker too.
    const auto is_dedicated = [](const StatedSetting& setting) {
      return setting.property.key == "process.roles" && setting.property.value == "controller";
    };
    const std::vector<StatedSetting>& settings = process_.part.settings;
    if (std::none_of(settings.begin(), settings.end(), is_dedicated)) live_.ids.insert(process_.part.id.value_or(0));
    input_.processes.push_back(std::move(process_.part));
  }

  void read_heading(std::string_view line) {
    end_section();
    const InputPlace place = place_in(file_, line);
    section_ = Section::other;
    if (has_text(line, " for brokers in the cluster")) {
      section_ = Section::defaults;
      has_defaults_ = true;
    } else if (has_text(line, " for topic ")) {
      section_ = Section::topic;
      const std::string_view name = word_after(line, " for topic ");
      input_.topic_settings.push_back(topic_at(std::string(name), place_in(file_, name)));
    } else if (has_text(line, " for broker ")) {
      const std::optional<std::int32_t> id = whole_number<std::int32_t>(word_after(line, " for broker "));
      if (!id || *id < 0) return place.error("bad-value", "a broker's id is a number of 0 or more");
      section_ = Section::broker;
      process_ = {{place, SettingOrigin::in_force}};
      process_.part.id = id;
      process_.part.is_partial = !has_text(line, "All configs");
    }
  }

  // The result must not depend on the order of the files: the less safe value wins, or else the last file by name.
  void keep_default(StatedSetting setting) {
    setting.is_dynamic = true;
    const Property& added = setting.property;
    for (const StatedSetting& earlier : input_.cluster_defaults) {
      const Property& known = earlier.property;
      if (known.key != added.key || known.value == added.value) continue;
      const bool is_kept = is_less_safe(known.key, known.value, added.value) ||
                           (!is_less_safe(known.key, added.value, known.value) && earlier.file->name > file_.name);
      input_.disagree(earlier.key_place().line(), setting.key_place().line(), "the cluster's default of " + known.key,
                      kOlderExportCure);
      if (is_kept) return;
    }
    keep_reported(std::move(setting), input_.cluster_defaults, input_.unmodelled_defaults);
  }

  // KEY=VALUE sensitive=false synonyms={SOURCE:KEY=VALUE, ...}. The first synonym is the one in force.
  void read_entry(std::string_view line) {
    const std::string_view assignment = line.substr(0, line.find(" sensitive="));
    const std::size_t equals = assignment.find('=');
    // A sensitive key has no value. Kafka also reports a key that it does not know as sensitive.
    if (equals == std::string_view::npos || word_after(line, " sensitive=") == "true") return;
    const std::string_view key = assignment.substr(0, equals), sources = text_after(line, " synonyms={");
    const bool is_defaults = section_ == Section::defaults;
    StatedSetting setting = reported_setting(file_, key, assignment.substr(equals + 1),
                                             is_defaults ? SettingOrigin::cluster_default : SettingOrigin::in_force);
    setting.is_default = sources.starts_with("DEFAULT_CONFIG") || sources.starts_with('}');
    if (section_ == Section::topic)
      input_.note_throttle({input_.topic_settings.back().name, 0, std::string(key), setting.property.value});
    if (section_ == Section::broker) {
      if (sources.starts_with("DYNAMIC_BROKER_CONFIG") || process_.part.is_partial)
        input_.note_throttle({"", process_.part.id.value_or(0), std::string(key), setting.property.value});
      process_.keys.insert(key);
      setting.is_dynamic = sources.starts_with("DYNAMIC_") || process_.part.is_partial;
      // A default of the cluster also applies to the nodes that this file does not list, such as the controllers.
      if (sources.starts_with("DYNAMIC_DEFAULT_BROKER_CONFIG")) {
        keep_default({setting.property, &file_, SettingOrigin::cluster_default});
      }
      keep_reported(std::move(setting), process_.part.settings, process_.part.unmodelled);
    } else if (is_defaults) {
      keep_default(std::move(setting));
    } else if (section_ == Section::topic && is_kept_for_topic(setting)) {
      const Property& entry = setting.property;
      input_.topic_settings.back().configs.push_back(
          {entry.key, entry.value, entry.key_begin, entry.key_end, entry.value_end, &file_.problems,
           !sources.starts_with("DYNAMIC_TOPIC_CONFIG"), setting.is_default, sources.starts_with("DYNAMIC_")});
    } else if (section_ == Section::none) {
      section_ = Section::other;
      place_in(file_, key)
          .error("bad-line", "this output of kafka-configs.sh does not say whose settings it lists",
                 "keep the lines that begin with \"All configs for\"");
    }
  }

  Reading& file_;
  ClusterInput& input_;
  Section section_ = Section::none;
  ReportedProcess process_;
  LiveBrokers live_{&file_};
  bool has_defaults_ = false;
};

class ServerLogReader {
 public:
  ServerLogReader(Reading& file, ClusterInput& input) : file_(file), input_(input) {}

  void read() {
    for_each_text_line(file_.text, [&](std::string_view line) { read_line(line); });
    for (auto& [container, process] : open_) end_block(std::move(process), "");
    if (last_.empty()) {
      InputPlace{&file_}.error("no-broker", "no setting follows \"KafkaConfig values:\" in this log",
                               "also give the lines after it, which have the form \"key = value\"");
    }
    for (auto& [id, process] : last_) {
      if (process.is_cut_off) tell_cut_off(process.part.place);
      if (!process.is_cut_off) add_key_list_clue(process.part.place, process.keys, input_.clues);
      input_.processes.push_back(std::move(process.part));
    }
    for (const auto& [container, version] : versions_)
      add_software_clue(place_in(file_, version), version, input_.clues);
    for (const auto& [container, id] : cluster_ids_)
      input_.cluster_ids.push_back({std::string(id), place_in(file_, id).line()});
  }

 private:
  // These messages come from KafkaServer, BrokerLifecycleManager and QuorumController. A client inside a broker also
  // logs an id, which may be that of another cluster.
  static std::string_view cluster_id_in(std::string_view line) {
    if (line.ends_with(" is now STARTING.") || has_text(line, " is now STARTING. ("))
      return word_after(line, " in cluster ");
    if (has_text(line, "new QuorumController with clusterId "))
      return trimmed(word_after(line, " with clusterId "), ".");
    return word_after(line, " Cluster ID = ");
  }

  // `docker compose logs` interleaves the containers, and starts each line with "NAME |".
  static std::string_view container_of(std::string_view line) {
    const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
    return trimmed(line.substr(end), kLineBlanks).starts_with('|') ? line.substr(0, end) : std::string_view();
  }

  void read_line(std::string_view line) {
    const std::string_view container = container_of(line);
    const auto open = open_.find(container);
    if (open != open_.end()) {
      if (read_entry(line, open->second)) return;
      // A value can have several lines. The block ends with the logger's name or with the next message.
      const auto has = [&](std::string_view part) { return has_text(line, part); };
      if (!has("Config)") && !has("INFO") && !has("WARN") && !has("ERROR") && !has(" values:")) return;
      end_block(std::move(open->second), line);
      open_.erase(open);
    }
    if (has_text(line, "KafkaConfig values:")) {
      ProcessPart part{place_in(file_, line), SettingOrigin::log};
      part.logged_at = line.substr(0, line.find("KafkaConfig"));
      open_[container] = {std::move(part)};
    } else if (has_text(line, "Kafka version:") || has_text(line, "Kafka version :")) {
      const std::string_view version = word_after(text_after(line, "Kafka version"), ":");
      if (!version.empty()) versions_[container] = version;
    } else if (const std::string_view id = cluster_id_in(line); !id.empty()) {
      cluster_ids_[container] = id;
    }
  }

  // KEY = VALUE, where a list is written [a, b].
  bool read_entry(std::string_view line, ReportedProcess& process) {
    const std::size_t equals = line.find(" =");
    if (equals == std::string_view::npos) return false;
    const std::string_view before = line.substr(0, equals), key = before.substr(before.find_last_of(" \t") + 1);
    if (!is_plain_key(key)) return false;
    std::string_view value = text_after(line.substr(equals), "=");
    if (value.starts_with('[') && value.ends_with(']')) value = value.substr(1, value.size() - 2);
    StatedSetting setting = reported_setting(file_, key, value, SettingOrigin::log);
    // A log does not say which values were chosen. Forced flushes are chosen unless they never happen.
    setting.is_default = !key.starts_with("log.flush.interval.") || value == "9223372036854775807";
    const std::optional<std::int32_t> id = whole_number<std::int32_t>(value);
    if ((key == "broker.id" || key == "node.id") && id && *id >= 0) process.part.id = id;
    process.keys.insert(key);
    keep_reported(std::move(setting), process.part.settings, process.part.unmodelled);
    return true;
  }

  // `next` is the line that ends the block; it is empty at the end of the file. Kafka sorts the keys, so the last key
  // shows whether a block without the logger's name is complete.
  void end_block(ReportedProcess process, std::string_view next) {
    if (process.keys.empty()) return;
    const bool has_next_message = !next.empty() && !has_text(next, "KafkaConfig values:");
    const std::string_view last_needed = has_next_message ? "unclean.leader.election.enable" : "zookeeper.connect";
    process.is_cut_off = !has_text(next, "KafkaConfig)") && *process.keys.rbegin() < last_needed;
    ReportedProcess& last = last_[process.part.id.value_or(-1)];
    for (const StatedSetting& earlier : last.part.settings) {
      if (process.is_cut_off && !process.keys.contains(earlier.property.key)) process.part.settings.push_back(earlier);
    }
    last = std::move(process);
  }

  void tell_cut_off(const InputPlace& place) {
    place.warning("cut-off", "this list of settings is cut off", "give all lines up to \"(kafka.server.KafkaConfig)\"");
    const std::string assumption = "The settings in " + file_name_of(file_.name) +
                                   " are cut off, so the missing keys have their defaults unless the input sets them "
                                   "elsewhere; give the whole block.";
    input_.assumes_placement = true;
    if (input_.assumptions.empty() || input_.assumptions.back() != assumption) input_.assumptions.push_back(assumption);
  }

  Reading& file_;
  ClusterInput& input_;
  std::map<std::string_view, ReportedProcess> open_;                     // by container
  std::map<std::string_view, std::string_view> versions_, cluster_ids_;  // by container
  std::map<std::int32_t, ReportedProcess> last_;                         // by id
};

}  // namespace

bool is_less_safe(std::string_view key, std::string_view value, std::string_view other) {
  if (key == "unclean.leader.election.enable") return value == "true" && other != "true";
  return key == "min.insync.replicas" &&
         whole_number<std::int32_t>(value).value_or(1) < whole_number<std::int32_t>(other).value_or(1);
}

void read_configs_output(Reading& file, ClusterInput& input) { ConfigsReader(file, input).read(); }

void read_server_log(Reading& file, ClusterInput& input) { ServerLogReader(file, input).read(); }

}  // namespace scenarios
