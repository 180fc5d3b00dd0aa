#include "kafka/history/history_file.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "scenarios/json/text_file.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

// `needs` has a letter for each word that must be there: a client, a consumer (reader), a partition, a number, a
// record (value), or a record with a producer (written).
struct HistoryKindRow {
  std::string_view name, needs;
};
constexpr auto kHistoryKinds = std::to_array<HistoryKindRow>({
    {"starts", "c"},      {"reads_committed", "rn"},
    {"due", "w"},         {"acknowledged", "pw"},
    {"failed", "w"},      {"owns", "rp"},
    {"reset", "rpn"},     {"read", "rpnv"},
    {"leader", "p"},      {"dropped", "p"},
    {"committed", "pnv"}, {"removed", "pn"},
    {"written", "pv"},    {"stored", "pv"},
    {"marker", "pv"},     {"aborted", "pv"},
    {"compacted", "pv"},  {"vanished", "pv"},
    {"end", ""},
});
static_assert(kHistoryKinds.size() == static_cast<std::size_t>(HistoryLine::Kind::end) + 1);

// The separator is taken too, but not returned.
std::string_view take_until(char separator, std::string_view& text) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

class HistoryReader {
 public:
  explicit HistoryReader(const model::ClusterConfig& config) : history_{config, {}, {}} {
    for (std::size_t i = 1; i < config.node_count(); ++i) nodes_[config.name_of(model::node_id(i))] = model::node_id(i);
    for (std::size_t i = 0; i < config.partitions.size(); ++i)
      partitions_[config.name_of(model::partition_id(i))] = model::partition_id(i);
  }

  std::optional<PlayedHistory> read(std::string_view text) {
    std::vector<HistoryLine>& lines = history_.lines;
    while (!text.empty()) {
      const std::optional<HistoryLine> line = line_of(take_until('\n', text));
      if (!line) return std::nullopt;
      lines.push_back(*line);
    }
    if (lines.empty() || lines.back().kind != HistoryLine::Kind::end) return std::nullopt;
    history_.end = lines.back().at;
    std::ranges::stable_sort(
        lines, {}, [](const HistoryLine& one) { return std::pair(one.at.us, one.kind > HistoryLine::Kind::due); });
    return std::move(history_);
  }

 private:
  std::optional<HistoryLine> line_of(std::string_view row) {
    std::array<std::string_view, 7> words;
    for (std::string_view& word : words) word = take_until(' ', row);
    const auto& [at_word, kind_word, node, partition, number_word, producer, value_word] = words;
    const auto at = whole_number<std::int32_t>(at_word), number = whole_number<std::int32_t>(number_word),
               value = whole_number<std::int32_t>(value_word);
    const auto kind = std::ranges::find(kHistoryKinds, kind_word, &HistoryKindRow::name);
    if (!at || !number || !value || kind == kHistoryKinds.end() || !row.empty()) return std::nullopt;
    HistoryLine line{sim::Time{0} + model::milliseconds(*at),
                     static_cast<HistoryLine::Kind>(kind - kHistoryKinds.begin())};
    line.number = *number;
    line.record.value = *value;
    if (!look_up(partitions_, partition, line.partition)) return std::nullopt;
    if (line.kind == HistoryLine::Kind::starts && line.partition && !nodes_.contains(node))
      add_copier(node, *line.partition);
    if (!look_up(nodes_, node, line.node) || !look_up(nodes_, producer, line.record.producer)) return std::nullopt;
    const bool is_whole = std::ranges::all_of(kind->needs, [&](char need) { return has(line, need); });
    return is_whole && fits_topics(line) ? std::optional(line) : std::nullopt;
  }

  // Leaves `id` as it is for "-".
  template <typename Ids, typename Id>
  static bool look_up(const Ids& ids, std::string_view name, Id& id) {
    const auto found = ids.find(name);
    if (found != ids.end()) id = found->second;
    return found != ids.end() || name == "-";
  }

  // The consumers have the highest ids, so no other id changes.
  void add_copier(std::string_view name, model::PartitionId input) {
    model::ClusterConfig& config = history_.config;
    model::ConsumerConfig& copier = config.consumers.emplace_back();
    copier.name = name;
    copier.topic = config.partitions[model::index(input)].topic;
    nodes_[copier.name] = config.consumer_id(config.consumers.size() - 1);
  }

  bool has(const HistoryLine& line, char need) const {
    const model::ClusterConfig& config = history_.config;
    if (need == 'c') return config.is_producer(line.node) || config.is_consumer(line.node);
    if (need == 'r') return config.is_consumer(line.node);
    if (need == 'p') return line.partition.has_value();
    if (need == 'n') return line.number >= 0;
    return line.record.value >= 0 && (need == 'v' || line.record.producer != model::kNoNode);
  }

  // A client uses only its own topic.
  bool fits_topics(const HistoryLine& line) const {
    const model::ClusterConfig& config = history_.config;
    const auto is_of = [&](model::TopicId topic) {
      return !line.partition || config.partitions[model::index(*line.partition)].topic == topic;
    };
    if (config.is_consumer(line.node) && !is_of(config.consumer(line.node).topic)) return false;
    const model::NodeId producer = line.record.producer;
    return producer == model::kNoNode || (config.is_producer(producer) && is_of(config.producer(producer).topic));
  }

  PlayedHistory history_;
  std::map<std::string, model::NodeId, std::less<>> nodes_;
  std::map<std::string, model::PartitionId, std::less<>> partitions_;
};

}  // namespace

std::optional<PlayedHistory> read_played_history(const std::string& path, const model::ClusterConfig& config) {
  constexpr std::size_t kHistoryBytesMax = INT32_MAX;  // a record that one consumer reads takes about 160 bytes
  const std::optional<std::string> text = read_file(path, kHistoryBytesMax).value;
  return text ? HistoryReader(config).read(*text) : std::nullopt;
}

}  // namespace scenarios
