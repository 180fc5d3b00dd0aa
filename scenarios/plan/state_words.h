// The words for a state of the cluster and the values that they take: in "when" of a fault and in "expect".
//   "isr(t-0)": ["b1", "b2"]             as a set
//   "leader(t-0)": "b2", "controller": "none" (or null)
//   "high_watermark(t-0, b1)": 5, "log_end_offset(t-0, b1)": {"at_least": 5, "at_most": 9} (or ">= 5")
//   "role(t-0, b1)": "leader", "follower", "none"
//   "running(b1)": true, "registered(b1)": false, "in_sync(b1)": true, "believes_controller(b1)": true
//   "acknowledged(p1)": {"at_least": 100}, "consumed(c)": 5     numbers like the offsets; in "expect" only
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/condition.h"

namespace scenarios {

struct StateWord {
  std::string_view word;
  sim::Condition::Word kind;
  bool takes_partition = false;
  bool takes_broker = false;
  bool takes_producer = false;
  bool takes_consumer = false;
  std::string_view example;  // of the key: "isr(t-0)"
  std::string_view value;    // of its value, in JSON: "[\"b1\", \"b2\"]"
};
inline constexpr std::array kStateWords{
    StateWord{.word = "isr",
              .kind = sim::Condition::Word::isr,
              .takes_partition = true,
              .example = "isr(t-0)",
              .value = "[\"b1\", \"b2\"]"},
    StateWord{.word = "leader",
              .kind = sim::Condition::Word::leader,
              .takes_partition = true,
              .example = "leader(t-0)",
              .value = "\"b2\""},
    StateWord{
        .word = "controller", .kind = sim::Condition::Word::controller, .example = "controller", .value = "\"b2\""},
    StateWord{.word = "high_watermark",
              .kind = sim::Condition::Word::high_watermark,
              .takes_partition = true,
              .takes_broker = true,
              .example = "high_watermark(t-0, b1)",
              .value = "\">= 5\""},
    StateWord{.word = "log_end_offset",
              .kind = sim::Condition::Word::log_end_offset,
              .takes_partition = true,
              .takes_broker = true,
              .example = "log_end_offset(t-0, b1)",
              .value = "5"},
    StateWord{.word = "role",
              .kind = sim::Condition::Word::role,
              .takes_partition = true,
              .takes_broker = true,
              .example = "role(t-0, b1)",
              .value = "\"follower\""},
    StateWord{.word = "running",
              .kind = sim::Condition::Word::running,
              .takes_broker = true,
              .example = "running(b1)",
              .value = "false"},
    StateWord{.word = "registered",
              .kind = sim::Condition::Word::registered,
              .takes_broker = true,
              .example = "registered(b1)",
              .value = "true"},
    StateWord{.word = "in_sync",
              .kind = sim::Condition::Word::in_sync,
              .takes_broker = true,
              .example = "in_sync(b1)",
              .value = "true"},
    StateWord{.word = "believes_controller",
              .kind = sim::Condition::Word::believes_controller,
              .takes_broker = true,
              .example = "believes_controller(b1)",
              .value = "true"},
    StateWord{.word = "acknowledged",
              .kind = sim::Condition::Word::acknowledged,
              .takes_producer = true,
              .example = "acknowledged(p1)",
              .value = "{\"at_least\": 100}"},
    StateWord{.word = "consumed",
              .kind = sim::Condition::Word::consumed,
              .takes_consumer = true,
              .example = "consumed(c)",
              .value = "{\"at_least\": 100}"},
};

std::array<std::string_view, kStateWords.size()> state_words();

// The row of a key's word, without its arguments. Null if the key names no state.
const StateWord* state_word_of(std::string_view key);

// `member`: its key is the state, with a value of any kind. nullopt after a report.
std::optional<sim::Condition> read_state(const Member& member, const Names& names, Problems& problems);

// `member`: the key names a state, the value is what it must be. Empty after a report. A trigger sees the
// cluster's state alone; an expectation also what has been counted since the run began.
enum class StateUse : std::uint8_t { trigger, expectation };
std::optional<sim::Condition> read_condition(const Member& member, const Names& names, Problems& problems,
                                             StateUse use = StateUse::trigger);

// What a number may be: 5, {"at_least": 5, "at_most": 9}, ">= 5". False after a report.
bool read_count(const Value& value, sim::Condition& condition, Problems& problems);

// "high_watermark(t-0, b1)"
std::string state_text(const sim::Condition& condition, const model::ClusterConfig& config);
// "isr(t-0) is b1 b2", "controller is none", "high_watermark(t-0, b1) >= 5"
std::string text_of(const sim::Condition& condition, const model::ClusterConfig& config);

}  // namespace scenarios
