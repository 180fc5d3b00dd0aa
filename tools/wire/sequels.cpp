// Compares the contents of records at the end of a session: what followed on each record that got no acknowledgement,
// and how many records were distinct or out of order. A program may send a record again to another partition or through
// another producer, so all records of a topic are compared.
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
  const std::size_t process = writers_[copy.writer].process;
  if (process < successes_.size() && !successes_[process]) return killed;
  if (next != nullptr && writers_[next->writer].process != process) return killed;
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

std::vector<sim::OutputCount> Writers::outputs() const {
  std::map<std::string, std::vector<std::uint64_t>> contents;
  for (std::size_t writer = 0; writer < writers_.size(); ++writer) {
    std::vector<std::uint64_t>& hashes = contents[config_.topics[index(listed_[writer].topic)].name];
    for (const auto& [partition, stream] : writers_[writer].streams) {
      for (const Record& record : stream.records) {
        if (record.answer != Answer::none) hashes.push_back(record.summary.hash);
      }
    }
  }
  std::vector<sim::OutputCount> counts;
  for (auto& [topic, hashes] : contents) {
    std::ranges::sort(hashes);
    counts.push_back({topic, std::ssize(hashes), std::unique(hashes.begin(), hashes.end()) - hashes.begin()});
  }
  return counts;
}

std::map<const Writers::Record*, Writers::Copy> Writers::first_attempts() const {
  std::map<const Record*, Copy> firsts;
  for (const std::vector<Copy>& copies : copies_of_open_records()) {
    const auto has_failed = [](const Copy& one) { return one.record->answer == Answer::none; };
    if (!std::all_of(copies.begin(), copies.end() - 1, has_failed))
      continue;  // the program repeats this content anyway
    for (const Copy& copy : copies) {
      if (writers_[copy.writer].process == writers_[copies.front().writer].process)
        firsts[copy.record] = copies.front();
    }
  }
  return firsts;
}

std::optional<std::int64_t> Writers::reordered(
    const std::function<const model::Log*(model::PartitionId)>& log_of) const {
  std::set<model::PartitionId> keyed;
  for (const Writer& writer : writers_) {
    for (const auto& [partition, stream] : writer.streams) {
      if (std::ranges::any_of(stream.records, [](const Record& one) { return one.summary.key != 0; }))
        keyed.insert(partition);
    }
  }
  if (keyed.empty()) return std::nullopt;
  const std::map<const Record*, Copy> firsts = first_attempts();
  std::vector<bool> is_stored(arrivals_);
  std::int64_t count = 0;
  for (const model::PartitionId partition : keyed) {
    const model::Log* log = log_of(partition);
    if (log == nullptr) continue;
    std::map<std::pair<std::size_t, std::uint64_t>, const Record*> latest;  // by writer and key
    const auto note_stored = [&](const Copy& first) {
      const Record& record = *first.record;
      if (record.summary.key == 0 || is_stored[record.arrival] || listed_[first.writer].is_ambiguous) return;
      is_stored[record.arrival] = true;
      const Record*& other = latest[{first.writer, record.summary.key}];
      if (other == nullptr || other->arrival < record.arrival) other = &record;
      // The other record may be the older one, if its first attempt never reached the wire.
      if (other != &record && other->summary.timestamp >= record.summary.timestamp) ++count;
    };
    for (const model::Batch& batch : log->batches) {
      if (static_cast<std::size_t>(batch.producer) < config_.machine_count()) continue;
      const std::size_t writer = static_cast<std::size_t>(batch.producer) - config_.machine_count();
      const std::vector<Record>& records = writers_[writer].streams.at(partition).records;
      for (std::int32_t i = first_index(batch); i < end_index(batch); ++i) {
        const Record* record = &records[static_cast<std::size_t>(i)];
        note_stored(firsts.contains(record) ? firsts.at(record) : Copy{record, writer});
      }
    }
  }
  return count;
}

}  // namespace wire
