#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kafka/recording/shown.h"
#include "model/base/stable_sort.h"
#include "model/text.h"

namespace sim {
namespace {

// A state has this value until the next change. The words are those of a scenario, with nodes in ascending order.
struct StateValue {
  Millis from = INT64_MIN;
  std::string text;
};
using StateValues = std::vector<StateValue>;

std::string set_text(model::Replicas nodes, const model::ClusterConfig& config) {
  std::sort(nodes.begin(), nodes.end());
  return model::text_of(nodes, config);
}

bool has_field(const ShownFact& fact, std::string_view name, std::string_view value) {
  const std::string* found = field_of(fact.fields, name);
  return found != nullptr && *found == value;
}

void sort_by_time(StateValues& values) { model::stable_sort(values, {}, &StateValue::from); }

StateValues partition_values(const Condition& condition, const Recording& recording) {
  const model::ClusterConfig& config = recording.setup.config;
  StateValues values{{INT64_MIN, "none"}};
  for (const StoryFact& fact : recording.observed.story) {
    if (fact.kind != StoryFact::Kind::partition_state || fact.partition != condition.partition) continue;
    const std::string text =
        condition.word == Condition::Word::isr ? set_text(fact.isr, config) : config.name_of(fact.node);
    if (text != values.back().text) values.push_back({fact.t, text});
  }
  return values;
}

StateValues registered_values(model::NodeId broker, const Recording& recording) {
  StateValues values{{INT64_MIN, "false"}};
  for (const StoryFact& fact : recording.observed.story) {
    if (subject_of(fact) != Subject{Subject::Form::broker, model::number(broker)} || fact.in_controlled_shutdown)
      continue;
    // In KRaft mode a broker registers as fenced.
    const bool is_usable =
        recording.setup.config.is_kraft() ? fact.fenced == false : fact.kind == StoryFact::Kind::broker_registered;
    values.push_back({fact.t, is_usable ? "true" : "false"});
  }
  return values;
}

// A process that is asked to stop runs until it says that it has stopped.
StateValues running_values(model::NodeId node, const Recording& recording) {
  const RecordingSetup& setup = recording.setup;
  StateValues values{{INT64_MIN, std::ranges::binary_search(setup.down, node) ? "false" : "true"}};
  for (const Fault& fault : setup.faults) {
    if (std::ranges::count(fault.who, node, &Target::node) == 0 || fault.kind == FaultKind::stop) continue;
    if (fault.kind == FaultKind::start) values.push_back({millis_of(fault.at), "true"});
    if (traits_of(fault.kind).ends_process) values.push_back({millis_of(fault.at), "false"});
  }
  for (const ShownFact& fact : recording.facts) {
    const bool is_exit = fact.t > 0 && (fact.name == "stopped" || fact.name == "halted" || fact.name == "start_failed");
    if (is_exit && has_field(fact, "node", setup.config.name_of(node))) values.push_back({fact.t, "false"});
  }
  sort_by_time(values);
  return values;
}

// A leader of the quorum holds its office until it takes another role or its process ends.
Millis end_of_office(const StoryFact& elected, const Recording& recording) {
  Millis end = INT64_MAX;
  for (const StateValue& running : running_values(elected.node, recording)) {
    if (running.from > elected.t && running.text == "false") end = std::min(end, running.from);
  }
  const std::string name = recording.setup.config.name_of(elected.node);
  // The node may log the roles that led to its election after the time that the record of the election has.
  bool is_leading = false;
  for (const ShownFact& fact : recording.facts) {
    if (fact.name != "quorum_role" || !has_field(fact, "node", name)) continue;
    if (is_leading && fact.t > elected.t) end = std::min(end, fact.t);
    is_leading = has_field(fact, "role", "leader");
  }
  return end;
}

StateValues controller_values(const Recording& recording) {
  StateValues values{{INT64_MIN, "none"}};
  for (const ShownFact& fact : recording.facts) {
    const std::string* broker = field_of(fact.fields, "broker");
    if (fact.name == "controller_elected" && broker != nullptr) values.push_back({fact.t, *broker});
    if (fact.name == "controller_vacated") values.push_back({fact.t, "none"});
  }
  for (const StoryFact& fact : recording.observed.story) {
    if (fact.kind != StoryFact::Kind::leader_change) continue;
    if (values.back().from > fact.t) values.pop_back();  // the earlier leader learned of its successor only later
    values.push_back({fact.t, recording.setup.config.name_of(fact.node)});
    values.push_back({end_of_office(fact, recording), "none"});
  }
  return values;
}

// Returns the values that the state has at some instant from `from` to `to`.
StateValues values_within(const StateValues& values, Millis from, Millis to) {
  StateValues within;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].from <= to && (i + 1 == values.size() || values[i + 1].from > from)) within.push_back(values[i]);
  }
  return within;
}

std::string value_since(const StateValue& value) {
  return "it was " + value.text +
         (value.from > 0 ? " from " + recorded_time_text(value.from) + " s on" : " from the start");
}

CheckedExpectation check_values(const Expectation& expectation, const StateValues& values, const std::string& wanted,
                                const RecordingSetup& setup) {
  const Millis from = millis_of(expectation.from), to = millis_of(expectation.to);
  const StateValues within = values_within(values, from, to);
  const auto is_other = [&](const StateValue& value) { return value.text != wanted; };
  if (expectation.always) {
    const auto other = std::ranges::find_if(within, is_other);
    if (other == within.end()) return {Shown::met, ""};
    const bool holds_inside = to - from > 2 * kTolerance &&
                              std::ranges::none_of(values_within(values, from + kTolerance, to - kTolerance), is_other);
    return {holds_inside ? Shown::met_at_another_time : Shown::not_met, value_since(*other)};
  }
  if (!std::ranges::all_of(within, is_other)) return {Shown::met, ""};
  // The value that was there before the last fault does not count, unless it ended only just before the window.
  const Millis cause = cause_of_window(expectation, setup);
  const StateValues wider = values_within(values, std::min(cause, from), setup.end);
  for (std::size_t i = 0; i < wider.size(); ++i) {
    const bool ended_just_before = i + 1 < wider.size() && wider[i + 1].from >= from - kTolerance;
    if (is_other(wider[i]) || (wider[i].from < cause && !ended_just_before)) continue;
    const std::string until = i + 1 < wider.size() ? ", until " + recorded_time_text(wider[i + 1].from) + " s" : "";
    return {Shown::met_at_another_time, value_since(wider[i]) + until};
  }
  return {Shown::not_met, within.empty() ? "" : value_since(within.back())};
}

// A recording has only the total of a count, and the time at which the count reached it.
CheckedExpectation check_count(const Expectation& expectation, const Recording& recording) {
  const model::ClusterConfig& config = recording.setup.config;
  const Condition& condition = expectation.condition;
  std::int64_t total = 0;
  Millis reached = INT64_MIN;
  if (config.is_consumer(condition.client)) {
    const ReaderResult& reader = recording.observed.readers[config.consumer_index(condition.client)];
    total = reader.read;
    reached = reader.last_read.value_or(INT64_MIN);
  } else {
    const std::size_t producer = static_cast<std::size_t>(condition.client) - 1 - config.brokers.size();
    for (const ClientPartition& written : recording.observed.clients[producer].partitions) {
      total += written.acked;
      reached = std::max(reached, written.last_ack);
    }
  }
  const std::string found = "the count at the end is " + std::to_string(total);
  if (total < condition.least) return {Shown::not_met, found};
  const bool fits = total <= condition.most;
  const bool is_total_throughout = reached <= millis_of(expectation.from);
  const bool reaches_total = reached <= millis_of(expectation.to) && !expectation.always;
  if (fits && (condition.least == 0 || is_total_throughout || reaches_total)) return {Shown::met, ""};
  if (is_total_throughout) return {Shown::not_met, found};
  return {Shown::not_shown, "a recording does not show the count at that time; " + found};
}

}  // namespace

Millis cause_of_window(const Expectation& expectation, const RecordingSetup& setup) {
  Millis cause = 0;
  for (const Fault& fault : setup.faults) {
    if (fault.at <= expectation.from) cause = std::max(cause, millis_of(fault.at));
  }
  return cause;
}

bool is_shown_state(Condition::Word word) {
  using enum Condition::Word;
  return word == isr || word == leader || word == controller || word == registered || word == running ||
         word == acknowledged || word == consumed;
}

CheckedExpectation check_state(const Expectation& expectation, const Recording& recording) {
  using Word = Condition::Word;
  const Condition& condition = expectation.condition;
  const RecordingSetup& setup = recording.setup;
  if (!is_shown_state(condition.word)) return {Shown::not_shown, why_never_shown(expectation, setup.config.is_kraft())};
  if (condition.word == Word::acknowledged || condition.word == Word::consumed)
    return check_count(expectation, recording);
  if (condition.word == Word::registered || condition.word == Word::running) {
    const StateValues values = condition.word == Word::running ? running_values(condition.broker, recording)
                                                               : registered_values(condition.broker, recording);
    return check_values(expectation, values, condition.yes ? "true" : "false", setup);
  }
  const StateValues values =
      condition.word == Word::controller ? controller_values(recording) : partition_values(condition, recording);
  return check_values(expectation, values, set_text(condition.nodes, setup.config), setup);
}

}  // namespace sim
