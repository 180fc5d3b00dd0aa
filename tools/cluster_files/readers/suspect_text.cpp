#include "tools/cluster_files/readers/suspect_text.h"

#include "model/base/lower_case.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

// The functions below take this form of a text.
std::string lower_case_code(std::string_view text) {
  std::string code;
  for_each_text_line(text, [&](std::string_view line) {
    if (!line.starts_with('#') && !line.starts_with("//")) code.append(line.substr(0, line.find(" # "))).append("\n");
  });
  return model::lower_case(code);
}

bool changes_cluster(std::string_view code) {
  const bool has_topic_option = contains_any(code, {"kafka-topics", "--topic ", "--topic="});
  const bool is_about_clients = contains_any(code, {"users", "--user", "clients", "--client"}) &&
                                !contains_any(code, {"topics", "brokers", "--topic", "--broker"});
  return (has_topic_option && contains_any(code, {"--create", "--alter"})) ||
         (contains_any(code, {"--add-config", "--delete-config"}) && has_text(code, "--alter") && !is_about_clients) ||
         (has_text(code, "reassign") && has_text(code, "--execute")) ||
         (contains_any(code, {"rpk ", "kaf ", "confluent "}) &&
          contains_any(code, {"topic create", "topic alter", "topic update"})) ||
         contains_any(code, {"kafkactl create", "kafkactl alter", "topicctl apply", "newtopic(", ".create_topics(",
                             ".createtopics(", "alter_configs(", "alterconfigs("});
}

// Calls `holds` with the key and the first word of the value of each KEY=VALUE and KEY: VALUE.
bool has_assignment(std::string_view code, const auto& holds) {
  constexpr std::string_view kOfKeys = "abcdefghijklmnopqrstuvwxyz0123456789._-";
  std::size_t begin = 0;
  for (std::size_t at = code.find_first_of("=:"); at != std::string_view::npos; at = code.find_first_of("=:", begin)) {
    const std::string_view left = trimmed(code.substr(begin, at - begin), " \t\"'[]");
    begin = at + 1;
    const std::string_view right = trimmed(code.substr(begin, 80), " \t\"'");
    if (holds(left.substr(left.find_last_not_of(kOfKeys) + 1), right.substr(0, right.find_first_not_of(kOfKeys))))
      return true;
  }
  return false;
}

bool is_weak_acks(std::string_view key, std::string_view value) {
  const bool is_acks = key.substr(key.find_last_of("._-") + 1) == "acks" && !has_text(key, "commit");
  return is_acks && value != "all" && value != "-1";
}

bool configures_brokers(std::string_view code) {
  // Kafka Connect's own topics hold no records of the user.
  const auto is_of_replication = [](std::string_view key, std::string_view) {
    return may_decide_replication(key) && !has_text(key, "storage");
  };
  return has_assignment(code, is_of_replication) ||
         contains_any(code, {"process.roles", "process_roles", "kafka_broker_id", "kafka_cfg_", "kind: kafkatopic"});
}

void append_code(const Value& value, std::string& text) {
  if (value.is_string()) text += value.text + "\n";
  for (const Value& item : value.items) append_code(item, text);
  if (value.find("name") != nullptr && value.find("value") != nullptr)
    text.append(text_at(value, "name")).append("=").append(text_at(value, "value")).append("\n");
  for (const Member& member : value.members) {
    if (member.key != "labels" && member.key != "selector")
      append_code(member.value, text.append(member.key).append(": "));
  }
}

}  // namespace

bool has_admin_command(std::string_view text) { return changes_cluster(lower_case_code(text)); }

std::string suspicion_of(std::string_view text, Suspected level) {
  const std::string code = lower_case_code(text);
  if (changes_cluster(code)) return "creates or alters topics or settings";
  if (level >= Suspected::acks && has_assignment(code, is_weak_acks))
    return "sets a client's acks in a form that is not read";
  if (level >= Suspected::settings && configures_brokers(code))
    return "sets brokers, replicas or elections in a form that is not read";
  return "";
}

std::string suspicion_of(const Value& document, Suspected level) {
  std::string text;
  append_code(document, text);
  return suspicion_of(text, level);
}

}  // namespace scenarios
