#include "tools/cluster_files/readers/file_roles.h"

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "tools/cluster_files/deployments/compose_services.h"
#include "tools/cluster_files/deployments/strimzi.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/producer_file.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

constexpr const char* kChangesCluster = "creates or alters topics or settings";
constexpr const char* kHasClientSettings = "sets a client's acks in a form that is not read";

struct FileName {
  explicit FileName(std::string_view path) : whole(model::lower_case(file_name_of(path))) {}
  // `extensions` are separated by blanks, and "-" stands for none.
  bool ends_in(std::string_view extensions) const {
    const std::size_t dot = whole.rfind('.');
    return model::is_among(split_at_any(extensions, " "), dot == std::string::npos ? "-" : whole.substr(dot + 1));
  }
  bool has_word(std::string_view words) const {
    const std::vector<std::string_view> own = split_at_any(whole, "-_. 0123456789");
    return model::has_any(split_at_any(words, " "), [&](std::string_view word) { return model::is_among(own, word); });
  }
  bool is_export() const {
    return ends_in("txt out log -") && has_word("topics topic describe export configs brokers quorum kcat");
  }
  std::string whole;
};

// The functions below take this form of a text.
std::string lower_case_code(std::string_view text) {
  std::string code;
  for_each_text_line(text, [&](std::string_view line) {
    if (!line.starts_with('#') && !line.starts_with("//")) code.append(line.substr(0, line.find(" # "))).append("\n");
  });
  return model::lower_case(code);
}

bool is_monitoring(std::string_view code) {
  return contains_any(code,
                      {"expr:", "\"expr\"", "\"panels\"", "scrape_configs", "kind: prometheus", "kind: podmonitor",
                       "kind: servicemonitor", "<type=", ":type=", "init_config:", "[[inputs.", "jmx_metrics",
                       "datadog_monitor", "cloudwatch_metric_alarm", "zabbix_export"}) &&
         !contains_any(code, {"resource \"kafka_", "resource \"aws_msk", "replicacount:", "kind: job", "#!/"});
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

bool sets_acks(std::string_view code, bool counts_all) {
  return has_assignment(code, [&](std::string_view key, std::string_view value) {
    const bool is_acks = key.substr(key.find_last_of("._-") + 1) == "acks" && !has_text(key, "commit");
    return is_acks && (counts_all || (value != "all" && value != "-1"));
  });
}

// Databases have a replication factor too, and Kafka's clients choose one for their own topics.
bool sets_replication(const FileName& name, std::string_view code) {
  if (contains_any(code, {"kind: customresourcedefinition", "kind: kafkaconnect", "kind: kafkamirrormaker",
                          "\"connector.class\""}))
    return false;
  const bool is_about_kafka =
      contains_any(code, {"kafka", "topic", "msk", "partitions"}) || contains_any(name.whole, {"kafka", "topic"});
  return has_assignment(code, [&](std::string_view key, std::string_view value) {
    if (key == "kind") return value == "kafka" || value == "kafkatopic" || value == "kafkanodepool";
    if (!may_decide_replication(key) || contains_any(key, {"storage", "ksql", "control", "kafkastore", "under"}))
      return false;
    if (name.ends_in("sh bash")) return contains_any(key, {".", "kafka"});
    return is_about_kafka || contains_any(key, {"sync", "unclean", "default.replication"});
  });
}

bool is_error_line(std::string_view line) {
  const std::string_view first = line.substr(0, line.find(' '));
  if (has_text(first, "=")) return false;
  return first == "error" || first == "exception" || first == "ssh:" || first == "fatal:" || first == "error:" ||
         first == "failed" || first == "usage:" || line.starts_with("timed out") || line.starts_with("<html") ||
         line.starts_with("permission denied") || line.starts_with("no resources found") ||
         contains_any(line, {"exception:", "] error ", "] warn ", ": command not found", ": not found", ": no such ",
                             ": permission denied", ": connection ", "unable to connect", " was refused",
                             "could not be established", "not a recognized option"});
}

bool is_error_message(std::string_view code) {
  return model::has_any(split_at_any(code.substr(0, 4'096), "\n"), is_error_line);
}

// Prose may quote an export, a command or an error, but does not begin with one.
bool is_prose(const FileName& name, std::string_view code, std::ptrdiff_t sentences_least) {
  if (!name.ends_in("txt text -") || name.is_export() || code.empty()) return false;
  const std::vector<std::string_view> lines = split_at_any(code, "\n");
  const std::ptrdiff_t sentences = std::ranges::count_if(lines, [](std::string_view line) {
    return (line.ends_with('.') || line.ends_with(':')) && split_at_any(line, " ").size() > 2 &&
           !line.starts_with('[') && !is_error_line(line) &&
           !contains_any(line, {"--", "configs for ", " partitions:", "(from broker", "config values:", "echo "});
  });
  return sentences >= sentences_least && sentences * 6 >= std::ssize(lines) && !is_error_line(lines.front()) &&
         !code.starts_with("topic:");
}

// Of a file that describes no cluster. Returns an empty text if the file does not matter.
std::string problem_of_unread(const FileName& name, std::string_view code, const RecognisedFile& recognised) {
  const bool is_export = name.is_export();
  const bool may_be_input = is_export || name.ends_in("properties txt out env yaml yml json conf cfg");
  // kafka-features.sh prints nothing for a cluster without feature levels.
  const bool is_of_other = name.has_word("features requirements log logging zookeeper alerts rules prometheus gradle");
  if (may_be_input && !is_of_other && (recognised.is_empty || has_text(code, "items: []\nkind: list")))
    return "is empty, so its export may have failed";
  if (may_be_input && !is_of_other && !recognised.is_foreign && is_error_message(code)) return "holds an error message";
  const bool lacks_structure = (name.ends_in("properties env") && !has_text(code, "=")) ||
                               (name.ends_in("yaml yml") && !recognised.is_foreign && !has_text(code, ":"));
  if (recognised.is_unknown && !code.empty() && (is_export || lacks_structure))
    return "is in no form that Fencepost reads";
  if (name.ends_in("log")) return "";
  if (changes_cluster(code)) return kChangesCluster;
  if (name.ends_in("py js ts rb sh bash txt"))
    return name.ends_in("sh bash") && sets_replication(name, code) ? kChangesCluster : "";
  if (recognised.is_unknown && sets_replication(name, code))
    return "sets replicas or elections, but is " + recognised.name;
  return sets_acks(code, recognised.is_unknown) ? kHasClientSettings : "";
}

void append_code(const Value& value, std::string& text) {
  if (value.is_string()) text += value.text + "\n";
  for (const Value& item : value.items) append_code(item, text);
  if (value.find("name") != nullptr && value.find("value") != nullptr)
    text.append(text_at(value, "name")).append("=").append(text_at(value, "value")).append("\n");
  for (const Member& member : value.members) append_code(member.value, text.append(member.key).append(": "));
}

std::string code_of_tree(const Value& value) {
  std::string text;
  append_code(value, text);
  return lower_case_code(text);
}

// The reader of Compose files judges the commands of a service itself.
void add_unread_services(const Value& document, std::vector<UnreadPart>& unread) {
  for (const char* section : {"services", "configs"}) {
    const Value* all = document.find(section);
    for (Member service : all == nullptr ? std::vector<Member>() : all->members) {
      std::erase_if(service.value.members,
                    [](const Member& one) { return one.key == "command" || one.key == "entrypoint"; });
      const std::string code = code_of_tree(service.value);
      if (changes_cluster(code)) unread.push_back({kChangesCluster, shown_name(service.key)});
      if (sets_acks(code, false)) unread.push_back({kHasClientSettings, shown_name(service.key)});
    }
  }
}

void add_unread_documents(const FileName& name, const std::vector<Value>& documents, std::vector<UnreadPart>& unread) {
  for (const Value& document : documents) {
    if (const Value* items = document.find("items")) {
      add_unread_documents(name, items->items, unread);
    } else if (is_compose(document)) {
      add_unread_services(document, unread);
    } else if (const std::string code = code_of_tree(document);
               strimzi_resources_in(document).empty() && !is_monitoring(code)) {
      const std::string problem =
          problem_of_unread(name, code, {{}, "no resource that Fencepost reads", "", true, false, true});
      if (!problem.empty()) unread.push_back({problem, shown_name(text_at(document, "metadata name"))});
    }
  }
}

}  // namespace

bool is_unrelated_by_name(std::string_view path) {
  const FileName name(path);
  return name.ends_in(
             "md markdown mdx rst adoc asciidoc org html htm pdf doc docx ipynb java kt scala go rs c cpp h cs css "
             "png jpg jpeg gif svg jar class zip gz tgz index timeindex patch diff lock") ||
         (name.ends_in("txt text -") &&
          name.has_word("readme notes note todo runbook howto changelog changes license notice postmortem"));
}

bool has_admin_command(std::string_view text) { return changes_cluster(lower_case_code(text)); }

FileRole role_of_file(std::string_view path, std::string_view text) {
  if (is_unrelated_by_name(path)) return {};
  const FileName name(path);
  FileRole role{recognise_file(text)};
  std::vector<InputKind>& kinds = role.recognised.kinds;
  const std::string code = lower_case_code(text);
  const bool is_script =
      text.starts_with("#!") || name.ends_in("sh bash py js ts rb") || name.has_word("makefile dockerfile");
  if (!is_script && is_prose(name, code, kinds.empty() && !is_error_message(code) ? 1 : 2)) return {};
  // A REST proxy and a schema registry share some keys with a broker.
  if (kinds == std::vector{InputKind::process} && has_text("\n" + code, "\nlisteners=http")) return {};
  if (kinds == std::vector{InputKind::producer}) {
    const auto is_unread = [](const Property& one) {
      return !is_used_producer_key(one.key) && one.key.ends_with(".acks");
    };
    if (model::has_any(split_settings(text).entries, is_unread)) role.unread.push_back({kHasClientSettings});
  }
  if (kinds == std::vector{InputKind::deployment} && !is_script) {
    add_unread_documents(name, read_yaml(Source("", text)).value.value_or(std::vector<Value>()), role.unread);
    return role;
  }
  if (!is_script && (kinds.empty() || name.ends_in("yaml yml json")) && is_monitoring(code)) {
    role = {};
    if (name.ends_in("yaml yml"))
      add_unread_documents(name, read_yaml(Source("", text)).value.value_or(std::vector<Value>()), role.unread);
    return role;
  }
  // A script may export a broker's variables. Any other output in it is only quoted.
  if (is_script && (kinds != std::vector{InputKind::process} || !name.ends_in("sh bash -") || changes_cluster(code)))
    kinds.clear();
  if (role.recognised.is_foreign && !role.recognised.is_unknown) return role;  // a file of Fencepost
  std::string problem = kinds.empty() ? problem_of_unread(name, code, role.recognised) : "";
  if (!model::is_among(kinds, InputKind::server_log) && !kinds.empty() && has_text(code, "error while executing"))
    problem = "holds an error message, so it may be incomplete";
  if (!problem.empty()) role.unread.push_back({problem});
  return role;
}

}  // namespace scenarios
