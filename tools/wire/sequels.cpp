// Finds out at the end of a session what followed on each record that got no acknowledgement. A program may send the
// record again to another partition or through another producer, so all records of a topic are compared.
#include <algorithm>

#include "tools/wire/writers.h"

namespace wire {

// Each list has the records of one topic and content, in the order of their arrival.
std::vector<std::vector<Writers::Copy>> Writers::copies_of_open_records() const {
  const auto for_each_record = [&](const auto& visit) {
    for (std::size_t writer = 0; writer < writers_.size(); ++writer) {
      for (const auto& [partition, stream] : writers_[writer].streams) {
        std::int32_t position = 0;
        for (const Record& record : stream.records)
          visit(std::pair(listed_[writer].topic, record.summary.hash), Copy{&record, writer, partition, position++});
      }
    }
  };
  std::map<std::pair<model::TopicId, std::uint64_t>, std::size_t> numbers;
  for_each_record([&](const auto& content, const Copy& copy) {
    if (copy.record->answer != Answer::acknowledged) numbers.try_emplace(content, numbers.size());
  });
  std::vector<std::vector<Copy>> lists(numbers.size());
  for_each_record([&](const auto& content, const Copy& copy) {
    if (numbers.contains(content)) lists[numbers.at(content)].push_back(copy);
  });
  for (std::vector<Copy>& copies : lists)
    std::ranges::sort(copies, {}, [](const Copy& one) { return one.record->arrival; });
  return lists;
}

sim::Sequel Writers::sequel_of(const Copy& copy, const Copy* next, bool repeats_anyway) const {
  using enum sim::Sequel;
  if (copy.record->answer == Answer::implied) return implied;
  if (copy.writer < killed_) return killed;
  // An ambiguous writer may have repeated a record whose acknowledgement it had missed.
  if (next == nullptr) return repeats_anyway && listed_[copy.writer].is_ambiguous ? unclear : nothing;
  if (repeats_anyway) return unclear;
  if (!listed_[copy.writer].is_idempotent) return writers_[copy.writer].keeps_timestamps ? sent_again : restamped;
  const bool is_retry = next->writer != copy.writer && next->partition == copy.partition &&
                        next->record->summary.timestamp == copy.record->summary.timestamp;
  return is_retry && next->record->answer == Answer::acknowledged ? retried : sent_again;
}

std::optional<std::vector<sim::UnacknowledgedRecords>> Writers::unacknowledged() const {
  std::vector<sim::UnacknowledgedRecords> singles, ranges;
  for (const std::vector<Copy>& copies : copies_of_open_records()) {
    const auto is_acknowledged = [](const Copy& one) { return one.record->answer == Answer::acknowledged; };
    const bool repeats_anyway = std::any_of(copies.begin(), copies.end() - 1, is_acknowledged);
    for (std::size_t i = 0; i < copies.size(); ++i) {
      const Copy& copy = copies[i];
      const sim::Sequel sequel = sequel_of(copy, i + 1 < copies.size() ? &copies[i + 1] : nullptr, repeats_anyway);
      if (is_acknowledged(copy) || (copy.record->answer == Answer::repeatable && sequel != sim::Sequel::restamped))
        continue;
      singles.push_back({model::node_id(config_.machine_count() + copy.writer), copy.partition, copy.index, 1, sequel});
    }
  }
  std::ranges::sort(singles, {}, [](const auto& one) { return std::tuple(one.writer, one.partition, one.first); });
  for (const sim::UnacknowledgedRecords& one : singles) {
    const auto continues = [&](const sim::UnacknowledgedRecords& last) {
      return last.writer == one.writer && last.partition == one.partition && last.sequel == one.sequel &&
             last.first + last.count == one.first;
    };
    if (!ranges.empty() && continues(ranges.back())) {
      ++ranges.back().count;
    } else {
      ranges.push_back(one);
    }
  }
  if (ranges.size() > sim::kUnacknowledgedMax) return std::nullopt;
  return ranges;
}

}  // namespace wire
