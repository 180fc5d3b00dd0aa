// Reads the outputs that list replicas but no settings: kcat's metadata, log directories and reassignments.
#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/topics.h"
#include "tools/cluster_files/readers/file_kinds.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

// Reports what the merging of topics must be able to rely on.
void check_listed_partition(const DescribedPartition& partition, const InputPlace& place) {
  const std::set<std::int32_t> replicas(partition.replicas.begin(), partition.replicas.end());
  const std::set<std::int32_t> isr(partition.isr.begin(), partition.isr.end());
  if (replicas.empty()) {
    place.error("missing-column", "the partition has no replicas");
  } else if (replicas.size() < partition.replicas.size() || isr.size() < partition.isr.size()) {
    place.error("bad-value", "a broker appears twice in a list of this partition");
  } else if (!std::includes(replicas.begin(), replicas.end(), isr.begin(), isr.end())) {
    place.error("bad-value", "a broker is in the ISR, but not among the replicas");
  }
}

// kcat lists a topic without partitions if the topic does not exist, or if the client may not see it.
void add_kcat_list(TopicList list, LiveBrokers live, ClusterInput& input) {
  std::erase_if(list.topics, [](const DescribedTopic& topic) {
    if (!topic.partitions.empty()) return false;
    topic.problems->warning("left-out", topic.at, topic.end, "kcat shows no partitions of this topic; it is left out");
    return true;
  });
  input.topic_lists.push_back(std::move(list));
  if (!live.ids.empty()) input.live.push_back(std::move(live));
}

// Reads the leading "1,2,3". kcat may append ", " and the partition's error.
std::optional<Ids> kcat_ids_in(std::string_view text) {
  Ids ids;
  std::string_view list = text.substr(0, text.find_first_not_of("0123456789,"));
  for (; !list.empty() && list != ","; list = text_after(list, ",")) {
    const auto id = whole_number<std::int32_t>(list.substr(0, list.find(',')));
    if (!id) return std::nullopt;
    ids.push_back(*id);
  }
  return ids;
}

// partition 0, leader 1, replicas: 1,2,3, isrs: 1,2,3
void read_kcat_partition(std::string_view line, const InputPlace& place, DescribedTopic& topic) {
  const auto number = whole_number<std::int32_t>(word_after(line, "partition"));
  const auto leader = whole_number<std::int32_t>(word_after(line, "leader"));
  const auto replicas = kcat_ids_in(text_after(line, "replicas:")), isr = kcat_ids_in(text_after(line, "isrs:"));
  if (!number || *number < 0 || !leader || !replicas || !isr || !has_text(line, "isrs:")) {
    return place.error("bad-line", "this is not a partition as kcat -L prints it", "join a wrapped line into one line");
  }
  DescribedPartition& partition = topic.partitions.emplace_back();
  partition.number = *number;
  if (*leader >= 0) partition.leader = leader;
  partition.replicas = *replicas;
  partition.isr = *isr;
  partition.has_isr = true;
  check_listed_partition(partition, place);
}

// Reads one JSON object of a file.
class ReplicaJsonReader {
 public:
  ReplicaJsonReader(Reading& file, std::string_view text, ClusterInput& input)
      : file_(file), text_(text), input_(input) {}

  void read(JsonKind kind, bool is_current) {
    const Source source(file_.name, text_);
    Problems problems(source);
    const std::optional<Value> root = parse_json(problems);
    const Result<int> parsed = problems.finish(0);
    if (!root || !parsed.ok()) return report(parsed.errors.front(), source);
    if (kind == JsonKind::kcat) return read_kcat(*root);
    if (kind == JsonKind::log_dirs) return read_log_dirs(*root);
    read_assignment(*root, is_current ? TopicSource::current_assignment : TopicSource::reassignment);
  }

 private:
  // The parser's message about a syntax error quotes the text, which may be a secret.
  void report(const Problem& problem, const Source& source) {
    const std::string_view line = source.line(problem.line);
    const auto column = std::min(static_cast<std::size_t>(problem.column - 1), line.size());
    const bool is_limit = problem.code.starts_with("too-");
    place_in(file_, line.data() == nullptr ? text_ : line.substr(column, 1))
        .error(problem.code, is_limit ? problem.message : "the JSON is damaged or incomplete here",
               is_limit ? "" : "give the whole output of the tool");
  }

  InputPlace place_of(const Value& value) const {
    return place_in(file_, text_.substr(value.at.offset, value.end - value.at.offset));
  }
  const Value* member(const Value& object, const std::string& key, Value::Kind kind, const std::string& kind_name) {
    const Value* value = object.find(key);
    if (value != nullptr && value->is(kind)) return value;
    place_of(value != nullptr ? *value : object).error("bad-value", "expected \"" + key + "\" with " + kind_name);
    return nullptr;
  }
  std::span<const Value> items(const Value& object, const std::string& key) {
    const Value* list = member(object, key, Value::Kind::array, "a list");
    return list != nullptr ? std::span(list->items) : std::span<const Value>();
  }
  std::int32_t id_in(const Value& value) {
    if (value.is_integer() && value.integer >= 0 && value.integer <= std::numeric_limits<std::int32_t>::max()) {
      return static_cast<std::int32_t>(value.integer);
    }
    place_of(value).error("bad-value", "expected a number of 0 or more");
    return 0;
  }
  std::int32_t number(const Value& object, const std::string& key) {
    const Value* value = member(object, key, Value::Kind::integer, "a number");
    return value != nullptr ? id_in(*value) : 0;
  }
  // [1, 2], or kcat's [{"id": 1}, {"id": 2}]
  Ids ids(const Value& object, const std::string& key) {
    Ids found;
    for (const Value& item : items(object, key)) found.push_back(item.is_object() ? number(item, "id") : id_in(item));
    return found;
  }
  DescribedTopic& topic_named(const std::string& name, const Value& at) {
    const auto [place, is_new] = places_.emplace(name, topics_.size());
    if (is_new) topics_.push_back(topic_at(name, place_of(at)));
    return topics_[place->second];
  }

  void read_kcat(const Value& root) {
    const Ids brokers = ids(root, "brokers");
    for (const Value& entry : items(root, "topics")) {
      const Value* name = member(entry, "topic", Value::Kind::string, "a name");
      if (name == nullptr) continue;
      DescribedTopic& topic = topic_named(name->text, *name);
      for (const Value& row : items(entry, "partitions")) {
        DescribedPartition& partition = topic.partitions.emplace_back();
        partition.number = number(row, "partition");
        const Value* leader = member(row, "leader", Value::Kind::integer, "a number");
        if (leader != nullptr && leader->integer >= 0) partition.leader = id_in(*leader);
        partition.replicas = ids(row, "replicas");
        partition.isr = ids(row, "isrs");
        partition.has_isr = true;
        check_listed_partition(partition, place_of(row));
      }
    }
    add_kcat_list({TopicSource::kcat, &file_, std::move(topics_)}, {&file_, {brokers.begin(), brokers.end()}}, input_);
  }

  void read_assignment(const Value& root, TopicSource source) {
    for (const Value& row : items(root, "partitions")) {
      const Value* name = member(row, "topic", Value::Kind::string, "a name");
      if (name == nullptr) continue;
      DescribedPartition& partition = topic_named(name->text, *name).partitions.emplace_back();
      partition.number = number(row, "partition");
      partition.replicas = ids(row, "replicas");
      check_listed_partition(partition, place_of(row));
    }
    input_.topic_lists.push_back({source, &file_, std::move(topics_)});
  }

  // {"partition": "orders-3", "size": 1024, "offsetLag": 0, "isFuture": false}
  void read_log(const Value& row, std::int32_t broker) {
    const Value* name = member(row, "partition", Value::Kind::string, "a name");
    const Value* size = member(row, "size", Value::Kind::integer, "a number");
    const Value* is_future = row.find("isFuture");  // a second copy on the same broker, while a log is being moved
    if (name == nullptr || size == nullptr || (is_future != nullptr && is_future->boolean)) return;
    const std::size_t hyphen = name->text.rfind('-');
    const auto partition = whole_number<std::int32_t>(std::string_view(name->text).substr(hyphen + 1));
    if (hyphen == std::string::npos || !partition) {
      return place_of(*name).error("bad-value", "a partition is written TOPIC-NUMBER");
    }
    const std::string topic = name->text.substr(0, hyphen);
    if (topic == "__cluster_metadata") return;
    topic_named(topic, *name);
    holders_[topic][*partition].insert(broker);
    std::int64_t& largest = input_.sizes[topic][*partition];
    largest = std::max(largest, size->integer);
  }

  void read_log_dirs(const Value& root) {
    LiveBrokers live{&file_, {}, false};  // --broker-list may have limited the output
    for (const Value& entry : items(root, "brokers")) {
      const std::int32_t broker = number(entry, "broker");
      live.ids.insert(broker);
      for (const Value& folder : items(entry, "logDirs")) {
        const Value* error = folder.find("error");
        if (error != nullptr && error->is_string()) input_.failed_disks.insert(broker);
        for (const Value& row : items(folder, "partitions")) read_log(row, broker);
      }
    }
    for (DescribedTopic& topic : topics_) {
      for (const auto& [partition, brokers] : holders_[topic.name]) {
        DescribedPartition& listed = topic.partitions.emplace_back();
        listed.number = partition;
        listed.replicas.assign(brokers.begin(), brokers.end());
        // The output names no leaders. Rotating the replicas spreads the leaders as Kafka does.
        const auto first = static_cast<std::ptrdiff_t>(static_cast<std::size_t>(partition) % brokers.size());
        std::rotate(listed.replicas.begin(), listed.replicas.begin() + first, listed.replicas.end());
      }
    }
    input_.topic_lists.push_back({TopicSource::log_dirs, &file_, std::move(topics_)});
    input_.live.push_back(std::move(live));
  }

  Reading& file_;
  std::string_view text_;
  ClusterInput& input_;
  std::vector<DescribedTopic> topics_;
  std::map<std::string, std::size_t> places_;  // in topics_
  std::map<std::string, std::map<std::int32_t, std::set<std::int32_t>>> holders_;
};

}  // namespace

DescribedTopic topic_at(std::string name, const InputPlace& place) {
  if (!is_topic_name(name)) {
    place.error("bad-name", "a topic's name has 1 to 249 letters, digits, dots, underscores and hyphens");
    name = "?";  // later messages repeat the name
  }
  DescribedTopic topic;
  topic.name = std::move(name);
  topic.problems = &place.file->problems;
  topic.at = place.file->source.position(place.begin);
  topic.end = place.end;
  return topic;
}

void read_kcat_output(Reading& file, ClusterInput& input) {
  TopicList list{TopicSource::kcat, &file};
  LiveBrokers live{&file};
  // Each heading announces how many lines follow, which shows whether the output is complete.
  std::size_t announced = 0, found = 0;
  const auto announce = [&](std::string_view count) { announced += whole_number<std::uint32_t>(count).value_or(0); };
  for_each_text_line(file.text, [&](std::string_view line) {
    if (line.ends_with(" brokers:") || line.ends_with(" topics:")) {
      announce(line.substr(0, line.find(' ')));
    } else if (line.starts_with("broker ") && has_text(line, " at ")) {
      const auto id = whole_number<std::int32_t>(word_after(line, "broker"));
      if (!id || *id < 0) return;
      live.ids.insert(*id);
      ++found;
    } else if (line.starts_with("topic \"")) {
      const std::string_view rest = text_after(line, "\""), name = rest.substr(0, rest.find('"'));
      list.topics.push_back(topic_at(std::string(name), place_in(file, name)));
      announce(word_after(rest, "\" with"));
      ++found;
    } else if (line.starts_with("partition ") && !list.topics.empty()) {
      read_kcat_partition(line, place_in(file, line), list.topics.back());
      ++found;
    }
  });
  if (found < announced || found == 0) {
    InputPlace{&file}.error("missing-partition", "lines are missing from this output of kcat",
                            "give the whole output of kcat -L");
  }
  add_kcat_list(std::move(list), std::move(live), input);
}

void read_json_output(Reading& file, ClusterInput& input) {
  const std::string_view text = file.text;
  std::size_t end = 0;
  for (const JsonDocument& document : json_documents_in(text)) {
    const InputPlace place = place_in(file, document.text);
    const std::string_view heading = text.substr(end, place.begin - end);
    const bool is_current = has_text(heading, "Current partition replica assignment") && !has_text(heading, "Proposed");
    if (document.kind != JsonKind::other) ReplicaJsonReader(file, document.text, input).read(document.kind, is_current);
    end = place.end;
  }
}

}  // namespace scenarios
