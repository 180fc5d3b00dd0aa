#include "scenarios/plan/pins.h"

#include <algorithm>

#include "model/invariants/history/write_history.h"
#include "scenarios/json/bytes.h"
#include "scenarios/json/decode.h"
#include "scenarios/plan/data.h"

namespace scenarios {
namespace {

constexpr DurationRange kPinned{{0}, model::seconds(86'400)};

// False: it is no object. Other keys than these are reported.
bool is_object_of(const Value& value, std::initializer_list<std::string_view> keys, const std::string& what,
                  Problems& problems) {
  if (value.is_object()) {
    check_keys(value, keys, what, problems);
  } else {
    problems.error("wrong-type", value, what + " is an object, not " + describe(value),
                   "write {\"" + std::string(*keys.begin()) + "\": ...}");
  }
  return value.is_object();
}

// A member that is missing or wrong leaves `pin` as it is.
template <typename Pin>
void read_pin(const Value& object, std::string_view key, Pin& pin, Problems& problems, DurationRange range = kPinned) {
  const Value* value = object.find(key);
  if (value == nullptr) return;
  if (const auto read = read_duration(*value, "\"" + std::string(key) + "\"", range, problems)) pin = {read->us};
}

void read_server_pins(const Value& pins, sim::Start& start, Problems& problems) {
  read_pin(pins, "connect", start.connect, problems);
  read_pin(pins, "registration", start.registration, problems);
  read_pin(pins, "isr_check", start.isr_check, problems);
}

void read_producer_pins(const Value& pins, model::ProducerConfig& producer, Problems& problems) {
  read_pin(pins, "interval", producer.interval, problems, {{1}, kPinned.max});
  if (const Value* burst = pins.find("burst")) {
    producer.burst = static_cast<std::int32_t>(read_integer(*burst, "\"burst\"", 1, 1'000'000, problems).value_or(1));
  }
  if (const Value* size = pins.find("record_size")) {
    producer.record_bytes =
        static_cast<std::int32_t>(read_size(*size, "\"record_size\"", {1, 2 * kRecordBytesMax}, problems).value_or(1));
  }
}

void read_consumer_pins(const Value& pins, const Names& names, model::ConsumerConfig& consumer, Problems& problems) {
  read_pin(pins, "group_join", consumer.group_join, problems);
  read_pin(pins, "first_metadata_max", consumer.first_metadata_max, problems, {{0}, consumer.group_join});
  const Value* offsets = consumer.has_group_id() ? nullptr : pins.find("group_offsets");
  if (const auto name = offsets == nullptr ? std::nullopt : read_text(*offsets, "a partition", problems)) {
    consumer.group_offsets = names.find_partition(*name, offsets->at, offsets->end, problems);
  }
}

void read_pinned_start(const Value& row, const Names& names, sim::Plan& plan, std::vector<sim::Start>& starts,
                       Problems& problems) {
  const Value* named = row.find("node");
  if (named == nullptr || row.find("at") == nullptr) {
    return problems.error("missing-key", row, "which process starts, and when?",
                          R"(write {"node": "b1", "at": "-10s"})");
  }
  const auto name = read_text(*named, "\"node\"", problems);
  const auto node = name ? names.find_node(*name, *named, problems) : std::nullopt;
  if (!node) return;
  if (model::has_any(starts, [&](const sim::Start& start) { return start.node == *node; })) {
    return problems.error("conflict", *named, "\"" + *name + "\" appears twice in the list",
                          "a later start is a fault");
  }
  sim::Start& start = starts.emplace_back();
  start.node = *node;
  read_pin(row, "at", start.at, problems, {{plan.begins.us}, kPinned.max});
  model::ClusterConfig& config = plan.config;
  if (config.is_producer(*node)) {
    is_object_of(row, {"node", "at", "interval", "burst", "record_size"}, "the start of a producer", problems);
    read_producer_pins(row, config.producers[config.producer_index(*node)], problems);
  } else if (config.is_consumer(*node)) {
    is_object_of(row, {"node", "at", "group_join", "first_metadata_max", "group_offsets"}, "the start of a consumer",
                 problems);
    read_consumer_pins(row, names, config.consumers[config.consumer_index(*node)], problems);
  } else {
    is_object_of(row, {"node", "at", "connect", "registration", "isr_check"}, "the start of a server", problems);
    read_server_pins(row, start, problems);
  }
}

void read_machine_pins(const Value& pins, sim::Plan& plan, Problems& problems) {
  model::StartupTimes& times = plan.config.startup;
  for (const StartupPin& pin : kStartupPins) read_pin(pins, pin.key, times.*pin.member, problems);
  times.quorum_serve_min = std::min(times.quorum_serve_min, times.quorum_serve_max);
  times.ready_min = std::min(times.ready_min, times.ready_max);
  times.first_office_max = std::max(times.first_office_min, times.first_office_max);
  const Value* network = pins.find("network");
  if (network == nullptr) return;
  const std::int64_t rate = read_byte_rate(*network, "\"network\"", {1'000, kByteRates.max}, problems).value_or(0);
  plan.links.bandwidths.resize(plan.config.node_count());
  for (sim::Bandwidth& machine : plan.links.bandwidths) {
    if (machine.network == 0) machine.network = rate;
  }
}

}  // namespace

void read_fault_pins(const Value& pins, sim::Fault& fault, Problems& problems) {
  if (!is_object_of(pins, {"connect", "registration", "isr_check"}, "\"pins\"", problems)) return;
  sim::Start start;
  read_server_pins(pins, start, problems);
  fault.pin_connect = start.connect;
  fault.pin_register = start.registration;
  fault.pin_isr_check = start.isr_check;
}

std::vector<sim::Start> read_boot_pins(const Value& pins, const Names& names, sim::Plan& plan, Problems& problems) {
  std::vector<sim::Start> starts;
  if (!is_object_of(pins,
                    {"starts", "begins", "boot_draw", "network", "quorum_serve_max", "ready_max", "first_office_min",
                     "first_office_max"},
                    "\"pins\"", problems))
    return starts;
  read_pin(pins, "begins", plan.begins, problems, {{-kPinned.max.us}, {-1}});
  if (const Value* draw = pins.find("boot_draw")) {
    plan.boot_draw =
        static_cast<std::uint64_t>(read_integer(*draw, "\"boot_draw\"", 0, INT64_MAX, problems).value_or(0));
  }
  read_machine_pins(pins, plan, problems);
  const Value* rows = pins.find("starts");
  if (rows == nullptr || rows->items.empty()) {
    problems.error("missing-key", pins, "\"pins\" needs a list of the processes that start",
                   R"(add "starts": [{"node": "b1", "at": "-10s"}])");
    return starts;
  }
  for (const Value& row : rows->items) read_pinned_start(row, names, plan, starts, problems);
  for (const sim::Start& client : plan.starts) {
    if (!model::has_any(starts, [&](const sim::Start& start) { return start.node == client.node; }))
      starts.push_back(client);
  }
  return starts;
}

}  // namespace scenarios
