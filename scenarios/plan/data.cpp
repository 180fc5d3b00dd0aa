#include "scenarios/plan/data.h"

#include <algorithm>
#include <string>

#include "model/client/partitioner.h"
#include "scenarios/json/bytes.h"
#include "scenarios/json/decode.h"
#include "scenarios/plan/names.h"

namespace scenarios {
namespace {

constexpr std::int32_t kUsualRecord = 1'000;
constexpr std::int64_t kHeldRecordsMax = 20'000'000'000, kHeldBytesMax = 1'000'000'000'000'000;
constexpr std::int64_t kBurstsMax = 5'000'000, kValuesOfBurstsMax = 2'000'000'000;
constexpr std::int64_t kKeysMax = 10'000;

// A twentieth of a second at once, as long as that fits into a request (max.request.size) and into every fetch.
void read_bytes_a_second(const Value& value, const model::ClusterConfig& config, model::ProducerConfig& producer,
                         Problems& problems) {
  const auto rate = read_byte_rate(value, "\"rate\"", {1'000, 10'000'000'000}, problems);
  if (!rate) return;
  if (producer.record_bytes == 0) producer.record_bytes = kUsualRecord;
  std::int64_t bytes = std::min<std::int64_t>(*rate / 20, 1'000'000);
  for (const model::BrokerSettings& broker : config.brokers)
    bytes = std::min<std::int64_t>(bytes, broker.replica_fetch_max_bytes);
  producer.burst = static_cast<std::int32_t>(std::max<std::int64_t>(bytes / producer.record_bytes, 1));
  producer.interval = model::time_for(std::int64_t{producer.burst} * producer.record_bytes, *rate);
}

void read_count(const ProducerParts& parts, model::Duration lasts, model::ProducerConfig& producer,
                Problems& problems) {
  const std::int64_t most = most_records(producer);
  std::int64_t count = (lasts.us / producer.interval.us + 1) * producer.burst;
  if (parts.count != nullptr) {
    count = read_integer(*parts.count, "\"count\"", 1, most, problems).value_or(1);
  } else if (count > most) {
    std::string hint = "add \"count\"";
    if (most == kValuesOfBurstsMax) hint += ", or give its topic a larger \"record_size\"";
    if (producer.record_bytes > 0 && parts.rate != nullptr && !is_about_bytes(*parts.rate))
      hint += ", or write the rate in bytes: \"40MB/s\"";
    problems.error("missing-key", *parts.name,
                   "until the end this producer would send more than " + std::to_string(most) + " records", hint);
  }
  producer.count = static_cast<std::int32_t>(std::min(count, most));
}

// ["alice", "bob"], or how many there are: 100 stands for "0" to "99".
std::vector<std::string> read_keys(const Value& value, Problems& problems) {
  std::vector<std::string> keys;
  if (value.is_integer()) {
    const std::int64_t count = read_integer(value, "\"keys\"", 1, kKeysMax, problems).value_or(0);
    for (std::int64_t i = 0; i < count; ++i) keys.push_back(std::to_string(i));
  } else if (value.is_array() && !value.items.empty() && value.items.size() <= kKeysMax) {
    for (const Value& item : value.items) keys.push_back(read_text(item, "a key", problems).value_or(""));
  } else {
    problems.error(
        "wrong-type", value,
        "\"keys\" is their number, or a list of 1 to " + std::to_string(kKeysMax) + " keys, not " + describe(value),
        "write 100 or [\"alice\", \"bob\"]");
  }
  return keys;
}

// 3 or "t-3".
std::int32_t read_partition(const Value& value, const model::ClusterConfig& config, model::TopicId id,
                            Problems& problems) {
  const model::TopicConfig& topic = config.topics[model::index(id)];
  const auto last = static_cast<std::int64_t>(topic.assignment.size()) - 1;
  if (!value.is_string())
    return static_cast<std::int32_t>(read_integer(value, "\"partition\"", 0, last, problems).value_or(0));
  const auto named = Names(config).find_partition(value.text, value.at, value.end, problems);
  if (!named) return 0;
  if (config.partitions[model::index(*named)].topic == id) return config.partitions[model::index(*named)].number;
  problems.error("conflict", value,
                 describe(value) + " is not a partition of " + topic.name + ", to which this producer writes");
  return 0;
}

void read_bandwidth(const Value& value, const std::string& what, std::int64_t sim::Bandwidth::*which, sim::Plan& plan,
                    Problems& problems) {
  const auto rate_of = [&](const Value& rate) {
    return read_byte_rate(rate, what, {1'000, kByteRates.max}, problems).value_or(0);
  };
  std::vector<sim::Bandwidth>& all = plan.links.bandwidths;
  all.resize(plan.config.node_count());
  if (const Value* usual = value.is_object() ? value.find("brokers") : &value) {
    const std::int64_t rate = rate_of(*usual);
    for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) all[id].*which = rate;
  }
  const Names names(plan.config);
  for (const Member& member : value.members) {
    if (member.key == "brokers" || member.key == kNoteKey) continue;
    const auto node = names.node(member.key);
    if (node && plan.config.is_broker(*node)) {
      all[static_cast<std::size_t>(*node)].*which = rate_of(member.value);
    } else {
      problems.error_at_key("unknown-node", member, "\"" + member.key + "\" is neither a broker nor \"brokers\"",
                            names.advice_on_broker(member.key));
    }
  }
}

}  // namespace

std::int64_t most_records(const model::ProducerConfig& producer) {
  return producer.burst == 1 ? kRecordsMax : std::min(kBurstsMax * producer.burst, kValuesOfBurstsMax);
}

void read_topic_data(const TopicParts& parts, model::TopicConfig& topic, Problems& problems) {
  if (parts.record_size == nullptr && parts.holds == nullptr) return;
  std::optional<std::int64_t> size;
  if (parts.record_size != nullptr)
    size = read_size(*parts.record_size, "\"record_size\"", {1, kRecordBytesMax}, problems);
  topic.record_bytes = static_cast<std::int32_t>(size.value_or(kUsualRecord));
  if (parts.holds == nullptr) return;
  const ByteRange range{0, std::min(kHeldRecordsMax * topic.record_bytes, kHeldBytesMax)};
  const std::int64_t bytes = read_size(*parts.holds, "\"holds\"", range, problems).value_or(0);
  topic.held_records = (bytes + topic.record_bytes - 1) / topic.record_bytes;
}

void read_records(const ProducerParts& parts, model::Duration lasts, const model::ClusterConfig& config,
                  model::ProducerConfig& producer, Problems& problems) {
  // A cluster without topics has been reported.
  const model::TopicConfig* topic = config.topics.empty() ? nullptr : &config.topics[model::index(producer.topic)];
  if (topic != nullptr) producer.record_bytes = topic->record_bytes;
  if (parts.rate != nullptr && is_about_bytes(*parts.rate)) {
    read_bytes_a_second(*parts.rate, config, producer, problems);
  } else if (parts.rate != nullptr) {
    producer.interval = read_rate(*parts.rate, problems).value_or(producer.interval);
  }
  read_count(parts, lasts, producer, problems);
  if (topic == nullptr) return;
  if (parts.partition != nullptr && parts.keys != nullptr) {
    problems.error("conflict", *parts.keys, "\"partition\" already says where the records go",
                   "leave out \"partition\" or \"keys\"");
  } else if (parts.partition != nullptr) {
    producer.partitions = {read_partition(*parts.partition, config, producer.topic, problems)};
  } else if (parts.keys != nullptr) {
    producer.keys = read_keys(*parts.keys, problems);
  }
}

void read_bandwidths(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  if (parts.network != nullptr) read_bandwidth(*parts.network, "\"network\"", &sim::Bandwidth::network, plan, problems);
  if (parts.disk != nullptr) read_bandwidth(*parts.disk, "\"disk\"", &sim::Bandwidth::disk, plan, problems);
}

void read_extra_records(const Value& times, sim::Time start, sim::Time end, model::ProducerConfig& producer,
                        Problems& problems) {
  constexpr std::size_t kExtraRecordsMax = 100;
  if (!times.is_array())
    return problems.error("wrong-type", times, "\"also_at\" is a list of times, not " + describe(times));
  if (times.items.size() > kExtraRecordsMax)
    return problems.error("too-many", times, "\"also_at\" has at most 100 times", "raise the \"rate\" instead");
  if (producer.burst > 1)
    return problems.error("conflict", times, "\"also_at\" needs a rate in records",
                          "write a \"rate\" such as \"20/s\"");
  for (const Value& item : times.items) {
    const auto at = read_duration(item, "a time of \"also_at\"", {{start.us}, {end.us}}, problems);
    if (!at) continue;
    producer.extra_records.push_back({at->us - start.us});
    ++producer.count;
  }
  std::ranges::sort(producer.extra_records);
}

}  // namespace scenarios
