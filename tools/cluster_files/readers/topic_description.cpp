#include "tools/cluster_files/readers/topic_description.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

#include "model/base/stable_sort.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

// The columns. Those behind `last_known` are of Confluent's tool.
enum class Label : std::uint8_t {
  topic,
  id,
  count,
  factor,
  configs,
  deleted,
  partition,
  leader,
  replicas,
  isr,
  adding,
  removing,
  elr,
  last_known,
  offline,
  observers,
};
struct LabelRow {
  std::string_view text;
  Label label;
};
constexpr std::array kLabels{
    LabelRow{"Topic", Label::topic},
    LabelRow{"TopicId", Label::id},
    LabelRow{"PartitionCount", Label::count},
    LabelRow{"ReplicationFactor", Label::factor},
    LabelRow{"Configs", Label::configs},
    LabelRow{"MarkedForDeletion", Label::deleted},
    LabelRow{"Partition", Label::partition},
    LabelRow{"Leader", Label::leader},
    LabelRow{"Replicas", Label::replicas},
    LabelRow{"Isr", Label::isr},
    LabelRow{"Adding Replicas", Label::adding},
    LabelRow{"Adding  Replicas", Label::adding},  // with a no-break space, which has two bytes
    LabelRow{"Removing Replicas", Label::removing},
    LabelRow{"Removing  Replicas", Label::removing},
    LabelRow{"Elr", Label::elr},
    LabelRow{"LastKnownElr", Label::last_known},
    LabelRow{"Offline", Label::offline},
    LabelRow{"LiveObservers", Label::observers},
    LabelRow{"Observers", Label::observers},
};

bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\r'; }

// A column of a line: its name and value, as places in the file.
struct Column {
  Label label{};
  std::size_t begin = 0;  // of the name
  std::size_t value_begin = 0, value_end = 0;
};

const LabelRow* label_at(std::string_view text, std::size_t i) {
  for (const LabelRow& row : kLabels) {
    if (text.compare(i, row.text.size(), row.text) == 0 && text.substr(i + row.text.size(), 1) == ":") return &row;
  }
  return nullptr;
}

// Empty: the line does not begin with a column.
std::vector<Column> columns_of(std::string_view text, std::size_t begin, std::size_t end) {
  std::vector<Column> columns;
  const std::string_view line = text.substr(0, end);
  for (std::size_t i = begin; i < end;) {
    const bool is_start = i == begin || is_blank(line[i - 1]);
    const LabelRow* row = is_start ? label_at(line, i) : nullptr;
    if (row == nullptr) {
      if (columns.empty()) return {};
      ++i;
      continue;
    }
    if (!columns.empty()) columns.back().value_end = i;
    i += row->text.size() + 1;
    columns.push_back({row->label, i - row->text.size() - 1, i, end});
  }
  for (Column& column : columns) {
    while (column.value_begin < column.value_end && is_blank(line[column.value_begin])) ++column.value_begin;
    while (column.value_end > column.value_begin && is_blank(line[column.value_end - 1])) --column.value_end;
  }
  return columns;
}

// "ada@kafka-1:~$", "PS C:\\kafka>", "/ #", perhaps with the next command behind it.
bool is_prompt(std::string_view line) {
  constexpr std::size_t kPromptMax = 120;
  const std::size_t mark = line.find_first_of("$#%>");
  if (mark != std::string_view::npos && mark < kPromptMax) {
    return mark + 1 == line.size() || is_blank(line[mark + 1]);
  }
  constexpr auto kOfThemes = std::to_array<std::string_view>({"\u276F", "\u279C", "\u03BB"});
  return std::any_of(kOfThemes.begin(), kOfThemes.end(),
                     [&](std::string_view sign) { return line.starts_with(sign) || line.ends_with(sign); });
}

// With blanks in the place of what a web page or a terminal adds to it: no-break spaces and colours. No byte moves.
std::string plain_text(std::string_view text) {
  constexpr std::string_view kNoBreakSpace = "\u00A0", kColour = "\x1B[";
  std::string plain(text);
  const auto blank_out = [&](std::size_t begin, std::size_t end) {
    std::fill(plain.begin() + static_cast<std::ptrdiff_t>(begin), plain.begin() + static_cast<std::ptrdiff_t>(end),
              ' ');
  };
  for (std::size_t at = plain.find(kNoBreakSpace); at != std::string::npos; at = plain.find(kNoBreakSpace, at)) {
    blank_out(at, at + kNoBreakSpace.size());
  }
  for (std::size_t at = plain.find(kColour); at != std::string::npos; at = plain.find(kColour, at + 1)) {
    const std::size_t end = plain.find_first_not_of("0123456789;", at + kColour.size());
    if (end != std::string::npos && (plain[end] == 'm' || plain[end] == 'K')) blank_out(at, end + 1);
  }
  return plain;
}

class Reader {
 public:
  explicit Reader(Problems& problems)
      : problems_(problems), source_(problems.source()), plain_(plain_text(source_.text())), text_(plain_) {}

  std::vector<DescribedTopic> read() {
    std::size_t begin = text_.size() - without_mark(text_).size();
    while (begin < text_.size() && !is_full_) {
      const std::size_t end = std::min(text_.find('\n', begin), text_.size());
      read_line(begin, end);
      begin = end + 1;
    }
    for (DescribedTopic& topic : topics_) finish(topic);
    tell_observers();
    return std::move(topics_);
  }

 private:
  std::string_view value_of(const Column& column) const {
    return text_.substr(column.value_begin, column.value_end - column.value_begin);
  }
  void error(std::string_view code, std::size_t begin, std::size_t end, std::string message, std::string hint = {}) {
    problems_.error(code, source_.position(begin), end, std::move(message), std::move(hint));
  }

  void read_line(std::size_t begin, std::size_t end) {
    while (begin < end && is_blank(text_[begin])) ++begin;
    while (end > begin && is_blank(text_[end - 1])) --end;
    if (begin == end) return;
    const std::vector<Column> columns = columns_of(text_, begin, end);
    if (columns.empty() || columns.front().label != Label::topic) {
      report_foreign(begin, end, !columns.empty());
      return;
    }
    const bool is_partition = std::any_of(columns.begin(), columns.end(),
                                          [](const Column& column) { return column.label == Label::partition; });
    for (std::size_t i = 1; i < columns.size(); ++i) {
      if (columns[i].label != Label::topic) continue;
      error("bad-line", columns[i].begin, columns[i].value_end, "a second \"Topic:\" in one line",
            "begin a new line here");
      is_damaged_ = true;
      return;
    }
    DescribedTopic* topic = topic_of(columns.front(), !is_partition);
    if (topic == nullptr) return;
    if (is_partition) {
      read_partition(columns, *topic);
    } else {
      read_header(columns, *topic);
    }
  }

  // What is pasted with the output: the command, warnings of Java and of log4j.
  void report_foreign(std::size_t begin, std::size_t end, bool has_column) {
    const std::string_view line = text_.substr(begin, end - begin);
    const bool is_noise = line.front() == '[' || line.find("kafka-topics") != std::string_view::npos ||
                          line.find("WARN") != std::string_view::npos ||
                          line.find("VM warning") != std::string_view::npos || line.starts_with("Picked up ") ||
                          line.starts_with("SLF4J");
    if (!has_column && is_noise) {
      problems_.warning("foreign-line", source_.position(begin), end, "this line is not about a topic; it is skipped");
      return;
    }
    const bool is_last = text_.find_first_not_of(" \t\r\n", end) == std::string_view::npos;
    if (!has_column && is_last && is_prompt(line)) {
      problems_.warning("foreign-line", source_.position(begin), end, "this is a copied shell prompt; it is skipped");
      return;
    }
    error("bad-line", begin, end,
          has_column ? "a line begins with \"Topic:\"; this line seems to be wrapped"
                     : "this line is not output of kafka-topics.sh --describe",
          "write its output to a file: kafka-topics.sh --describe ... > topics.txt");
  }

  DescribedTopic* topic_of(const Column& column, bool is_header) {
    const std::string name(value_of(column));
    if (!is_topic_name(name)) {
      error("bad-name", column.value_begin, std::max(column.value_end, column.value_begin + 1),
            "a topic's name has 1 to 249 letters, digits, dots, underscores and hyphens");
      return nullptr;
    }
    const auto [place, is_new] = places_.emplace(name, topics_.size());
    if (is_new) {
      DescribedTopic topic;
      topic.name = name;
      topic.problems = &problems_;
      topic.at = source_.position(column.value_begin);
      topic.end = column.value_end;
      topics_.push_back(std::move(topic));
    }
    DescribedTopic& topic = topics_[place->second];
    if (!is_header) return &topic;
    if (topic.has_header || !topic.partitions.empty()) {
      error("duplicate-topic", column.value_begin, column.value_end,
            "\"" + name + "\" is described in line " + std::to_string(topic.at.line) + " already");
      return nullptr;
    }
    topic.has_header = topic.has_settings = true;
    return &topic;
  }

  void read_header(const std::vector<Column>& columns, DescribedTopic& topic) {
    for (const Column& column : columns) {
      switch (column.label) {
        case Label::count:
          topic.partition_count = read_number(column);
          break;
        case Label::configs:
          read_configs(column, topic);
          break;
        case Label::deleted:
          topic.is_deleted = value_of(column) == "true";
          break;
        case Label::id:
          topic.has_id = value_of(column).find_first_not_of('A') != std::string_view::npos;  // all A: the zero id
          break;
        case Label::topic:
        case Label::factor:
        case Label::partition:
        case Label::leader:
        case Label::replicas:
        case Label::isr:
        case Label::adding:
        case Label::removing:
        case Label::elr:
        case Label::last_known:
        case Label::offline:
        case Label::observers:
          break;
      }
    }
  }

  // A comma may stand in a value (cleanup.policy=compact,delete): what has no '=' belongs to the key before it.
  void read_configs(const Column& column, DescribedTopic& topic) {
    for (std::size_t begin = column.value_begin; begin < column.value_end;) {
      const std::size_t end = std::min(text_.find(',', begin), column.value_end);
      const std::string_view part = text_.substr(begin, end - begin);
      const std::size_t equals = part.find('=');
      if (equals != std::string_view::npos) {
        topic.configs.push_back({std::string(part.substr(0, equals)), std::string(part.substr(equals + 1)), begin,
                                 begin + equals, end, &problems_});
      } else if (!topic.configs.empty()) {
        topic.configs.back().value += "," + std::string(part);
        topic.configs.back().value_end = end;
      } else {
        error("bad-line", begin, std::max(end, begin + 1), "a configuration is written key=value");
      }
      begin = end + 1;
    }
  }

  std::optional<std::int32_t> read_number(const Column& column) {
    const auto number = whole_number<std::int32_t>(value_of(column));
    if (number && *number >= 0) return number;
    error("bad-value", column.begin, std::max(column.value_end, column.begin + 1), "expected a number of 0 or more");
    return std::nullopt;
  }

  // "1,2,3"; empty, and "N/A", for nobody.
  std::vector<std::int32_t> read_brokers(const Column& column) {
    std::vector<std::int32_t> brokers;
    const std::string_view list = value_of(column);
    if (list == "N/A") return brokers;
    for (std::size_t begin = column.value_begin; begin < column.value_end;) {
      const std::size_t end = std::min(text_.find(',', begin), column.value_end);
      std::string_view part = text_.substr(begin, end - begin);
      while (!part.empty() && is_blank(part.front())) part.remove_prefix(1);
      const auto broker = whole_number<std::int32_t>(part);
      if (!broker || *broker < 0) {
        error("bad-value", begin, std::max(end, begin + 1), "brokers are numbers with commas between them");
        return brokers;
      }
      if (brokers.size() == static_cast<std::size_t>(kBrokersMax)) {
        error("too-many", begin, end, "a list has at most " + std::to_string(kBrokersMax) + " brokers");
        return brokers;
      }
      if (std::find(brokers.begin(), brokers.end(), *broker) != brokers.end()) {
        error("bad-value", begin, end, "broker " + std::to_string(*broker) + " appears twice in the list");
        return brokers;
      }
      brokers.push_back(*broker);
      begin = end + 1;
    }
    return brokers;
  }

  void read_leader(const Column& column, DescribedPartition& partition) {
    const std::string_view value = value_of(column);
    if (value == "none" || value == "-1") return;
    partition.leader = read_number(column);
  }

  void read_partition(const std::vector<Column>& columns, DescribedTopic& topic) {
    if (++partitions_ > kDescribedPartitionsMax) {
      error("too-many", columns.front().begin, columns.front().value_end,
            "at most " + std::to_string(kDescribedPartitionsMax) + " partitions are read");
      is_full_ = true;
      return;
    }
    DescribedPartition partition;
    bool has_replicas = false;
    for (const Column& column : columns) {
      switch (column.label) {
        case Label::partition:
          partition.at = source_.position(column.value_begin);
          partition.end = column.value_end;
          partition.number = read_number(column).value_or(-1);
          break;
        case Label::leader:
          read_leader(column, partition);
          break;
        case Label::replicas:
          partition.replicas = read_brokers(column);
          has_replicas = true;
          break;
        case Label::isr:
          partition.isr = read_brokers(column);
          partition.has_isr = true;
          break;
        case Label::adding:
          partition.adding = read_brokers(column);
          break;
        case Label::removing:
          partition.removing = read_brokers(column);
          break;
        case Label::deleted:
          topic.is_deleted = topic.is_deleted || value_of(column) == "true";
          break;
        case Label::observers:
          partition.observers = read_brokers(column);
          if (!partition.observers.empty() && observers_ == 0) first_observers_ = column;
          break;
        case Label::elr:
        case Label::last_known:
          partition.elr_column = value_of(column) == "N/A" ? ElrColumn::unavailable : ElrColumn::reported;
          if (partition.eligible.empty()) partition.eligible = read_brokers(column);
          break;
        case Label::topic:
        case Label::id:
        case Label::count:
        case Label::factor:
        case Label::configs:
        case Label::offline:
          break;
      }
    }
    if (partition.number < 0) {
      is_damaged_ = true;
      return;
    }
    check_replicas(partition, has_replicas);
    topic.partitions.push_back(std::move(partition));
  }

  void check_replicas(DescribedPartition& partition, bool has_replicas) {
    if (!has_replicas || partition.replicas.empty()) {
      problems_.error("missing-column", partition.at, partition.end,
                      has_replicas ? "the partition has no replicas" : "the line has no \"Replicas:\"",
                      "join a wrapped line into one line");
    }
    leave_out_observers(partition);
    for (const std::int32_t member : partition.isr) {
      if (partition.replicas.empty() || contains(partition.replicas, member)) continue;
      problems_.error("bad-value", partition.at, partition.end,
                      "broker " + std::to_string(member) + " is in the ISR, but not among the replicas");
    }
  }

  static bool contains(const std::vector<std::int32_t>& list, std::int32_t broker) {
    return std::find(list.begin(), list.end(), broker) != list.end();
  }

  // Observers copy records, but are not in the ISR and are not elected. No write waits for them.
  void leave_out_observers(DescribedPartition& partition) {
    if (partition.observers.empty()) return;
    const auto is_observer = [&](std::int32_t broker) { return contains(partition.observers, broker); };
    if (std::all_of(partition.replicas.begin(), partition.replicas.end(), is_observer)) return;
    ++observers_;
    std::erase_if(partition.replicas, is_observer);
    std::erase_if(partition.isr, is_observer);
  }

  void tell_observers() {
    if (observers_ == 0) return;
    problems_.warning("not-modelled", source_.position(first_observers_.begin), first_observers_.value_end,
                      "observers are not modelled; they are left out of the replicas of " + std::to_string(observers_) +
                          (observers_ == 1 ? " partition" : " partitions"));
  }

  // A scenario lists a topic's partitions from 0 on: none may be missing.
  void finish(DescribedTopic& topic) {
    model::stable_sort(topic.partitions,
                       [](const DescribedPartition& a, const DescribedPartition& b) { return a.number < b.number; });
    for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
      const DescribedPartition& partition = topic.partitions[i];
      if (partition.number == static_cast<std::int32_t>(i)) continue;
      const bool is_twice = i > 0 && topic.partitions[i - 1].number == partition.number;
      const std::string name = topic.name + "-" + std::to_string(is_twice ? partition.number : static_cast<int>(i));
      problems_.error(is_twice ? "duplicate-partition" : "missing-partition", partition.at, partition.end,
                      is_twice ? name + " is described twice" : name + " is missing before this one",
                      is_twice ? "" : "give the whole output of kafka-topics.sh --describe");
      return;
    }
    const std::size_t count = topic.partitions.size();
    const bool is_short = topic.partition_count && static_cast<std::size_t>(*topic.partition_count) != count;
    if (is_damaged_ || is_full_ || (count > 0 && !is_short)) return;
    problems_.error("missing-partition", topic.at, topic.end,
                    "\"" + topic.name + "\" has " + std::to_string(topic.partition_count.value_or(0)) +
                        " partitions, but " + std::to_string(count) + " are described",
                    "give the whole output of kafka-topics.sh --describe");
  }

  Problems& problems_;
  const Source& source_;
  const std::string plain_;
  const std::string_view text_;
  std::vector<DescribedTopic> topics_;
  std::map<std::string, std::size_t> places_;
  std::size_t partitions_ = 0;
  std::size_t observers_ = 0;  // partitions that have some
  Column first_observers_;
  bool is_full_ = false;     // the rest is not read
  bool is_damaged_ = false;  // some line's number is unknown, which is reported: whether one is missing is not known
};

}  // namespace

std::vector<DescribedTopic> read_topic_description(Problems& problems) {
  const Source& source = problems.source();
  if (source.text().size() > kDescriptionBytesMax) {
    problems.error("too-large", source.position(0), 0,
                   "the file has " + std::to_string(source.text().size()) + " bytes; at most " +
                       std::to_string(kDescriptionBytesMax) + " are read");
    return {};
  }
  std::vector<DescribedTopic> topics = Reader(problems).read();
  if (topics.empty() && !problems.has_errors()) {
    problems.error("no-topic", source.position(0), 0, "no topic is described here",
                   "give the output of kafka-topics.sh --describe");
  }
  return topics;
}

}  // namespace scenarios
