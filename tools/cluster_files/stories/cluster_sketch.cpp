#include "tools/cluster_files/stories/cluster_sketch.h"

#include <algorithm>

#include "model/rules/rules.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "tools/cluster_files/stories/cluster_story.h"

namespace scenarios {

std::string quoted(const std::string& word) { return "\"" + word + "\""; }
std::string seconds(std::int64_t count) { return quoted(std::to_string(count) + "s"); }
std::string brokers_of(const std::vector<std::int32_t>& ids) {
  std::string text;
  for (const std::int32_t id : ids) text += (text.empty() ? "" : ", ") + quoted("b" + std::to_string(id));
  return "[" + text + "]";
}

std::string producer_of(const std::string& name, const std::string& topic, std::int64_t until) {
  const std::int64_t count = std::min<std::int64_t>(20 * (until - 10), 1'000'000);
  return "{\"producer\": " + quoted(name) + ", \"topic\": " + quoted(topic) +
         ", \"acks\": \"all\", \"rate\": \"20/s\", \"start\": \"1s\", \"count\": " + std::to_string(count) + "}";
}

namespace {

using model::Duration;

constexpr std::size_t kColumns = 100;

// Paragraphs as the "note" of an object: strings of one line each. The second and later lines of a paragraph are
// indented.
std::string note_of(const std::string& indent, const std::vector<std::string>& paragraphs) {
  constexpr std::size_t kWordMax = 1'000;  // the key of a file may be longer than a string of a scenario
  std::string lines, line;
  const auto flush = [&] { lines += (lines.empty() ? "" : ",\n") + indent + "  " + json_string(line); };
  for (const std::string& text : paragraphs) {
    line.clear();
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = std::min(text.find(' ', begin), text.size());
      const std::string word = text.substr(begin, std::min(end - begin, kWordMax));
      if (begin > 0 && line.size() + word.size() + 1 > kColumns - indent.size()) {
        flush();
        line = " ";
      }
      line += (begin == 0 ? "" : " ") + word;
      begin = end + 1;
    }
    flush();
  }
  return indent + "\"note\": [\n" + lines + "\n" + indent + "],\n";
}

std::string list_of(const std::vector<std::int32_t>& ids) {
  std::string text;
  for (const std::int32_t id : ids) text += (text.empty() ? "" : ", ") + std::to_string(id);
  return "[" + text + "]";
}

// A list in as many lines as it needs. `indent`: of the line that it begins in.
std::string lines_of(const std::vector<std::string>& items, const std::string& indent) {
  std::string lines, line;
  for (const std::string& item : items) {
    if (!line.empty() && line.size() + item.size() > kColumns - 20) {
      lines += line + ",\n" + indent + "  ";
      line.clear();
    }
    line += (line.empty() ? "" : ", ") + item;
  }
  if (lines.empty()) return "[" + line + "]";
  return "[\n" + indent + "  " + lines + line + "\n" + indent + "]";
}

std::vector<std::string> words_of(const std::vector<std::int32_t>& ids) {
  std::vector<std::string> words;
  for (const std::int32_t id : ids) words.push_back(std::to_string(id));
  return words;
}

// How many nodes there are, or their ids if these are not 1, 2, ...
std::string nodes_of(const std::vector<std::int32_t>& ids) {
  const bool is_plain = ids.front() == 1 && ids.back() == static_cast<std::int32_t>(ids.size());
  return is_plain ? std::to_string(ids.size()) : lines_of(words_of(ids), "    ");
}

// The names of brokers and controllers, as a list.
std::string servers_of(const ClusterSketch& sketch, const std::vector<std::int32_t>& ids) {
  std::vector<std::string> names;
  for (const std::int32_t id : ids) {
    const bool is_controller = std::binary_search(sketch.controllers.begin(), sketch.controllers.end(), id) &&
                               !std::binary_search(sketch.brokers.begin(), sketch.brokers.end(), id);
    names.push_back(quoted((is_controller ? "c" : "b") + std::to_string(id)));
  }
  return lines_of(names, "    ");
}

std::vector<std::string> members_of(const SketchRack& rack) {
  std::vector<std::string> members = words_of(rack.brokers);
  for (const std::int32_t id : rack.controllers) members.push_back(quoted("c" + std::to_string(id)));
  return members;
}

std::string text_of_racks(const std::vector<SketchRack>& racks) {
  std::string text;
  for (const SketchRack& rack : racks) {
    std::string members;
    for (const std::string& member : members_of(rack)) members += (members.empty() ? "" : ", ") + member;
    text += (text.empty() ? "" : ", ") + quoted(rack.name) + ": [" + members + "]";
  }
  if (text.size() <= kColumns) return "{" + text + "}";
  text.clear();
  for (const SketchRack& rack : racks) {
    text += (text.empty() ? "      " : ",\n      ") + quoted(rack.name) + ": " + lines_of(members_of(rack), "      ");
  }
  return "{\n" + text + "\n    }";
}

std::string object_of(const std::vector<SketchSetting>& settings, const std::string& separator) {
  std::string text;
  for (const SketchSetting& setting : settings) {
    text += (text.empty() ? "" : separator) + quoted(setting.key) + ": " +
            (setting.is_quoted ? quoted(setting.value) : setting.value);
  }
  return text;
}

std::string text_of_topic(const SketchTopic& topic) {
  std::vector<std::string> partitions;
  for (const std::vector<std::int32_t>& partition : topic.partitions) partitions.push_back(list_of(partition));
  std::string text = "      " + quoted(topic.name) + ": {\"partitions\": " + lines_of(partitions, "      ");
  if (!topic.isr.empty()) {
    std::vector<std::string> rows;
    rows.reserve(topic.isr.size());
    for (const auto& [number, isr] : topic.isr) rows.push_back(quoted(std::to_string(number)) + ": " + list_of(isr));
    const std::string list = lines_of(rows, "      ");
    text += ", \"isr\": {" + list.substr(1, list.size() - 2) + "}";
  }
  if (!topic.holds.empty()) text += ", \"holds\": " + quoted(topic.holds);
  if (!topic.config.empty()) text += ", \"config\": {" + object_of(topic.config, ", ") + "}";
  return text + "}";
}

// What its keys mean here.
std::vector<std::string> notes_on_cluster(const ClusterSketch& sketch) {
  std::vector<std::string> notes;
  if (!sketch.version_note.empty()) notes.push_back("version: " + sketch.version_note);
  if (!sketch.combined.empty()) notes.emplace_back("controllers: brokers with both roles.");
  if (!sketch.config.empty()) notes.emplace_back("config: Kafka's own keys.");
  if (!sketch.network.empty()) {
    notes.emplace_back(
        "network: the bandwidth of each broker. The files say nothing about data, so this value, the producers' rates "
        "and the partitions' sizes are guesses. Write your own values, add a \"disk\", and set an \"until\" if "
        "copying takes longer.");
  }
  if (!sketch.down.empty()) notes.emplace_back("down: these servers do not run until a \"start\" fault starts them.");
  if (!sketch.ephemeral.empty()) notes.emplace_back("ephemeral: these servers lose their disk whenever they stop.");
  if (!sketch.others_note.empty()) notes.push_back("other_partitions: " + sketch.others_note);
  notes.emplace_back("topics: the replicas of each partition, the preferred leader first.");
  if (std::any_of(sketch.topics.begin(), sketch.topics.end(), [](const SketchTopic& t) { return !t.isr.empty(); })) {
    notes.emplace_back("isr: the ISR of a partition at the start, the leader first. The other replicas are behind.");
  }
  return notes;
}

std::string text_of_cluster(const ClusterSketch& sketch) {
  std::string text = "  \"cluster\": {\n" + note_of("    ", notes_on_cluster(sketch));
  text += "    \"mode\": " + quoted(sketch.is_kraft ? "kraft" : "zookeeper") + ",\n";
  text += "    \"version\": " + quoted(sketch.version) + ",\n";
  text += "    \"brokers\": " + nodes_of(sketch.brokers) + ",\n";
  if (!sketch.combined.empty()) {
    text += "    \"controllers\": " + brokers_of(sketch.combined) + ",\n";
  } else if (sketch.is_kraft) {
    text += "    \"controllers\": " + nodes_of(sketch.controllers) + ",\n";
  }
  if (!sketch.down.empty()) text += "    \"down\": " + servers_of(sketch, sketch.down) + ",\n";
  if (!sketch.ephemeral.empty()) text += "    \"ephemeral\": " + servers_of(sketch, sketch.ephemeral) + ",\n";
  if (!sketch.network.empty()) text += "    \"network\": " + quoted(sketch.network) + ",\n";
  if (!sketch.racks.empty()) text += "    \"racks\": " + text_of_racks(sketch.racks) + ",\n";
  if (!sketch.config.empty()) {
    text += "    \"config\": {\n      " + object_of(sketch.config, ",\n      ") + "\n    },\n";
  }
  if (!sketch.per_broker.empty()) {
    std::string rows;
    for (const auto& [broker, settings] : sketch.per_broker) {
      rows += (rows.empty() ? "" : ",\n") + std::string("      ") + quoted("b" + std::to_string(broker)) + ": {" +
              object_of(settings, ", ") + "}";
    }
    text += "    \"per_broker\": {\n" + rows + "\n    },\n";
  }
  if (sketch.other_partitions > 0) {
    text += "    \"other_partitions\": " + std::to_string(sketch.other_partitions) + ",\n";
  }
  text += "    \"topics\": {\n";
  for (std::size_t i = 0; i < sketch.topics.size(); ++i) {
    text += (i == 0 ? "" : ",\n") + text_of_topic(sketch.topics[i]);
  }
  return text + "\n    }\n  }";
}

// How much longer it is than usual.
std::int64_t excess(Duration duration, Duration usual) { return duration > usual ? rounded_up(duration - usual) : 0; }

}  // namespace

SketchFacts facts_of(const ClusterSketch& sketch) {
  const auto loaded = load_scenario("sketch", "{\n" + text_of_cluster(sketch) + "\n}\n");
  SketchFacts facts;
  if (!loaded.ok()) return facts;
  const sim::Plan& plan = *loaded.value;
  facts.broker = plan.config.broker(plan.config.topics.front().assignment.front().front());
  facts.quorum = plan.config.quorum;
  facts.min_insync = plan.config.topics.front().min_insync_replicas;
  facts.is_capped = plan.rules->min_isr_capped_by_replicas;
  facts.clears_dead_leader = plan.rules->failover_takes_replicas_offline;
  facts.is_unclean = plan.config.topics.front().unclean_leader_election_enable &&
                     (!sketch.is_kraft || plan.rules->kraft.unclean_election_is_configurable);
  return facts;
}

std::int64_t rounded_up(Duration duration) { return (duration.us + 999'999) / 1'000'000; }

StoryTimes times_of(const ClusterSketch& sketch, const SketchFacts& facts) {
  const model::QuorumSettings &quorum = facts.quorum, usual;
  const std::int64_t election =
      excess(quorum.controller_quorum_election_timeout, usual.controller_quorum_election_timeout) * 3 +
      excess(quorum.controller_quorum_election_backoff_max, usual.controller_quorum_election_backoff_max) +
      excess(quorum.controller_quorum_fetch_timeout, usual.controller_quorum_fetch_timeout);
  const std::int64_t heartbeat = excess(quorum.broker_heartbeat_interval, usual.broker_heartbeat_interval) * 2;
  const std::int64_t fetch = excess(facts.broker.replica_fetch_backoff, model::seconds(1));
  const std::int64_t slow = fetch + (sketch.is_kraft ? election + heartbeat : 0);
  // A controller of ZooKeeper mode that takes over reads the state of every partition.
  std::int64_t partitions = sketch.other_partitions;
  for (const SketchTopic& topic : sketch.topics) partitions += static_cast<std::int64_t>(topic.partitions.size());
  const std::int64_t reading = sketch.is_kraft ? 0 : partitions / 1'000;
  const std::int64_t session =
      rounded_up(sketch.is_kraft ? quorum.broker_session_timeout : facts.broker.zookeeper_session_timeout);
  StoryTimes times;
  times.crash += slow;
  times.length = std::max<std::int64_t>(times.length, session + 10 + slow + reading);
  times.until = times.back() + 30 + slow + reading;
  return times;
}

bool is_calm(const SketchFacts& facts) {
  return facts.broker.replica_lag_time_max >= facts.broker.replica_fetch_wait_max * 2 + model::seconds(1);
}

namespace {

std::string rows_of(const std::vector<std::string>& rows) {
  std::string text;
  for (const std::string& row : rows) text += (text.empty() ? "    " : ",\n    ") + row;
  return text + "\n  ]";
}

}  // namespace

std::string text_of(const ClusterSketch& sketch, const ClusterStory& story) {
  std::vector<std::string> notes{
      "Run this with: fencepost run FILE. Notes like this one may appear in the cluster, a topic, a client, a fault or "
      "an expectation; // comments are read too."};
  notes.insert(notes.end(), sketch.notes.begin(), sketch.notes.end());
  notes.emplace_back("faults: what goes wrong, and when. fencepost describe faults lists what else there is.");
  notes.emplace_back("expect: what must be true with every seed.");
  std::string text = "{\n  \"title\": " + quoted(story.title) + ",\n";
  text += "  \"story\": " + quoted(story.story) + ",\n" + note_of("  ", notes) + text_of_cluster(sketch) + ",\n";
  text += "  \"clients\": [\n" + rows_of(story.clients) + ",\n";
  text += "  \"faults\": [\n" + rows_of(story.faults) + ",\n";
  return text + "  \"expect\": [\n" + rows_of(story.expectations) + "\n}\n";
}

}  // namespace scenarios
