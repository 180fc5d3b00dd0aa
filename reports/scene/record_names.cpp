#include "reports/scene/record_names.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/node.h"
#include "reports/text/words.h"
#include "sim/kernel/world.h"

namespace reports::scene {
namespace {

const model::RecordNumbers& record_numbers_in(const sim::World& world, model::NodeId producer) {
  return std::get<model::Producer>(world.nodes()[static_cast<std::size_t>(producer)]).numbers;
}

// Returns the first number from `from` up to `end` that fails the test, or `end`. No later number may pass the test.
template <typename Test>
std::int32_t first_failing(std::int32_t from, std::int32_t end, const Test& passes) {
  while (from < end) {
    const std::int32_t middle = from + (end - from) / 2;
    if (passes(middle)) {
      from = middle + 1;
    } else {
      end = middle;
    }
  }
  return from;
}

}  // namespace

std::vector<std::int32_t> values_of_extra_records(const model::ProducerConfig& producer) {
  const auto steady = producer.count - std::ssize(producer.extra_records);
  std::vector<std::int32_t> values;
  for (const model::Duration due : producer.extra_records) {
    const std::int64_t before = std::min<std::int64_t>(steady, due.us / producer.interval.us + 1);
    values.push_back(static_cast<std::int32_t>(before + std::ssize(values)));
  }
  return values;
}

void RecordNames::take_new_records(model::NodeId producer) {
  Writer& writer = writers_[producer];
  const std::int32_t sent = record_numbers_in(world_, producer).next_value();
  if (sent == writer.named) return;
  const std::int64_t of_others = named_ - writer.named;
  if (writer.turns.empty() || writer.turns.back().of_others != of_others)
    writer.turns.push_back({writer.named, of_others});
  named_ += sent - writer.named;
  writer.named = sent;
}

std::int32_t RecordNames::value_of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const {
  return record_numbers_in(world_, producer).value_at(config_.partitions[model::index(partition)].number, index);
}

std::int64_t RecordNames::number_of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const {
  const std::int32_t value = value_of(partition, producer, index);
  const std::vector<Turn>& turns = writers_.at(producer).turns;
  const auto next = std::ranges::upper_bound(turns, value, {}, &Turn::first_value);
  ENSURE(next != turns.begin());
  return value + std::prev(next)->of_others;
}

std::string RecordNames::of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const {
  constexpr std::int64_t kLetters = 26;
  const std::int64_t number = number_of(partition, producer, index);
  const std::string letter(1, static_cast<char>('A' + number % kLetters));
  return number < kLetters ? letter : letter + std::to_string(number / kLetters + 1);
}

Label RecordNames::of(model::PartitionId partition, const model::Batch& batch) const {
  constexpr std::int32_t kRangeMax = 12;
  constexpr std::int32_t kListMax = 4;
  if (batch.producer == model::kNoNode || batch.count > kRangeMax) return records_label(batch.count);
  const auto name = [&](std::int32_t index) { return of(partition, batch.producer, index); };
  const std::int32_t first = first_index(batch);
  const std::int32_t last = end_index(batch) - 1;
  // A range would also claim the records that went to other partitions or came from other producers.
  const bool is_range =
      number_of(partition, batch.producer, last) - number_of(partition, batch.producer, first) == last - first;
  if (is_range && batch.count > 2) return Label("records {} to {}", name(first), name(last));
  if (batch.count > kListMax) return records_label(batch.count);
  std::vector<std::string> names;
  for (std::int32_t index = first; index < last; ++index) names.push_back(name(index));
  return names.empty() ? Label("record {}", name(last)) : Label("records {} and {}", joined(names, ", "), name(last));
}

bool RecordNames::has_extra_record(model::PartitionId partition, const model::Batch& batch) const {
  if (batch.producer == model::kNoNode) return false;
  return std::ranges::any_of(values_of_extra_records(config_.producer(batch.producer)), [&](std::int32_t value) {
    const std::int32_t index = first_failing(first_index(batch), end_index(batch), [&](std::int32_t candidate) {
      return value_of(partition, batch.producer, candidate) < value;
    });
    return index < end_index(batch) && value_of(partition, batch.producer, index) == value;
  });
}

}  // namespace reports::scene
