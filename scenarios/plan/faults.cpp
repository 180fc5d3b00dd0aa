#include "scenarios/plan/faults.h"

#include <algorithm>
#include <array>
#include <set>

#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/faults.h"
#include "scenarios/plan/code_places.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/fault_actions.h"
#include "scenarios/plan/fault_windows.h"
#include "scenarios/plan/kafka_acts.h"
#include "scenarios/plan/pins.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/rolling_restart.h"
#include "scenarios/plan/spoken_entries.h"
#include "scenarios/plan/state_words.h"

namespace scenarios {
namespace {

using sim::Fault;
using sim::FaultKind;

// These may stand in a fault of any kind.
constexpr auto kCommonKeys = std::to_array<std::string_view>({"after", "at", "note", "since", "times", "when"});
constexpr DurationRange kLater{{0}, model::seconds(86'400)};

std::string hint_for_unknown_fault(const std::string& key) {
  const std::string_view advice = advice_on_fault(key);
  return advice.empty() ? did_you_mean_or_list(key, fault_keys(), "known") : std::string(advice);
}

// Which of the members says what happens; null after a report.
const Member* find_verb(const Value& object, const sim::FaultTraits*& verb, Problems& problems) {
  const Member* found = nullptr;
  bool has_guess = false;
  for (const Member& member : object.members) {
    if (member.key == "throttle" && object.find("reassign") != nullptr) continue;  // it is the tool's option there
    const sim::FaultTraits* row = find_fault_kind(member.key);
    if (row == nullptr) {
      if (!std::ranges::binary_search(fault_keys(), std::string_view(member.key))) {
        problems.error_at_key("unknown-key", member, "\"" + member.key + "\" is not a fault or a member of one",
                              hint_for_unknown_fault(member.key));
        has_guess = true;
      }
    } else if (found != nullptr) {
      problems.error_at_key("conflict", member, "one fault is either \"" + found->key + "\" or \"" + member.key + "\"",
                            "make it two entries");
    } else {
      found = &member;
      verb = row;
    }
  }
  if (found == nullptr && !has_guess) {
    problems.error("missing-key", object, "what happens? No fault is named",
                   "add one such as \"crash\": \"b1\" or \"pause\": \"controller\"");
  }
  return found;
}

void check_members(const Value& object, const sim::FaultTraits& verb, Problems& problems) {
  const auto has = [](const auto& keys, std::string_view key) {
    return std::find(keys.begin(), keys.end(), key) != keys.end();
  };
  for (const Member& member : object.members) {
    const bool is_verb = find_fault_kind(member.key) != nullptr;
    // Another verb, or no key of a fault at all, has been reported.
    if (is_verb || !has(fault_keys(), member.key) || has(kCommonKeys, member.key) || has(verb.members, member.key))
      continue;
    if (member.key == "for" && verb.can_last()) continue;
    if (member.key == "pins" && (verb.kind == FaultKind::start || verb.ends_process)) continue;
    problems.error_at_key("unknown-key", member,
                          "\"" + member.key + "\" has no meaning for \"" + std::string(verb.name) + "\"",
                          std::string(advice_on_fault(member.key)));
  }
}

// {"fact": "became_leader", "node": "b2"}, {"isr(t-0)": ["b1"]} or a place.
void read_when(const Member& when, Fault& fault, const FaultContext& context) {
  Problems& problems = context.problems;
  if (!when.value.is_object()) {
    problems.error("wrong-type", when.value, "\"when\" is an object, not " + describe(when.value),
                   "write {\"fact\": \"became_leader\", \"node\": \"b2\"} or {\"isr(t-0)\": [\"b1\"]}");
    return;
  }
  fault.when_text = json_of(when.value);
  if (const Member* fact = when.value.find_member("fact")) {
    auto pattern = read_pattern(when.value, *fact, {}, context.names, problems);
    fault.when = pattern ? std::move(pattern) : sim::FactPattern{};
    return;
  }
  if (names_place(when.value)) return read_place_trigger(when, fault, context);
  const Member* state = nullptr;
  for (const Member& member : when.value.members) {
    if (member.key == kNoteKey) continue;
    const bool is_state = state_word_of(member.key) != nullptr;
    if (!is_state) {
      problems.error_at_key("unknown-key", member, "\"" + member.key + "\" is neither \"fact\" nor a state",
                            did_you_mean_or_list(member.key.substr(0, member.key.find('(')), state_words(), "states"));
      return;
    }
    if (state != nullptr) {
      problems.error_at_key("conflict", member, "a fault waits for one state; make it two entries");
      return;
    }
    state = &member;
  }
  if (state != nullptr) {
    fault.when_state = read_condition(*state, context.names, problems, StateUse::trigger);
    return;
  }
  problems.error("missing-key", when.value, "which fact, or which state?",
                 "add \"fact\": \"...\" or \"isr(t-0)\": [\"b1\"]");
}

void read_trigger(const Value& object, Fault& fault, const FaultContext& context) {
  Problems& problems = context.problems;
  const Member* at = object.find_member("at");
  const Member* when = object.find_member("when");
  if (at != nullptr && when != nullptr) {
    problems.error_at_key("conflict", *when,
                          "a fault happens either \"at\" a time or \"when\" a fact is emitted or a state becomes true");
  } else if (at == nullptr && when == nullptr) {
    problems.error("missing-key", object, "when does it happen?",
                   "add \"at\": \"10s\" or \"when\": {\"fact\": \"...\"}");
  }
  if (at != nullptr) {
    const DurationRange range{{context.plan.begins.us}, {context.plan.until.us}};
    const sim::FaultWindow window = read_fault_time(at->value, range, problems).value_or(sim::FaultWindow{});
    fault.at = window.first;
    if (window.first != window.last) fault.window = window;
  }
  if (when != nullptr) read_when(*when, fault, context);
  for (const std::string_view key : {std::string_view("after"), std::string_view("since"), std::string_view("times")}) {
    const Member* member = object.find_member(key);
    if (member == nullptr) continue;
    if (when == nullptr) {
      problems.error_at_key("unknown-key", *member, "\"" + member->key + "\" needs a \"when\"");
    } else if (key == "since") {
      fault.waits_from.us = read_duration(member->value, "\"since\"", kLater, problems).value_or(model::Duration{}).us;
    } else if (key == "after") {
      fault.after = read_duration(member->value, "\"after\"", kLater, problems).value_or(model::Duration{});
    } else {
      const auto times = read_integer(member->value, "\"times\"", 1, kFaultsMax, problems);
      fault.times = static_cast<std::int32_t>(times.value_or(1));
    }
  }
}

void read_fault(const Value& object, const FaultContext& context, std::vector<Fault>& faults) {
  if (!object.is_object()) {
    context.problems.error("wrong-type", object, "a fault is words or an object, not " + describe(object));
    return;
  }
  Fault fault;
  fault.line = object.at.line;
  const sim::FaultTraits* verb = nullptr;
  const Member* member = find_verb(object, verb, context.problems);
  read_trigger(object, fault, context);
  if (member == nullptr) return;
  fault.kind = verb->kind;
  if (fault.kind == FaultKind::external) fault.external = sim::ExternalAction{.traits = verb};
  check_members(object, *verb, context.problems);
  read_action(*member, object, fault, context);
  if (const Value* pins = object.find("pins")) read_fault_pins(*pins, fault, context.problems);
  const Value* lasts = object.find("for");
  if (lasts != nullptr && verb->can_last()) {
    fault.lasts = read_duration(*lasts, "\"for\"", {{1}, kLater.max}, context.problems);
    if (fault.lasts) fault.text += " for " + text_of(*fault.lasts);
  }
  faults.push_back(std::move(fault));
}

// All stops share the window of the first, so that they keep their distances.
void read_rolling_restart(const Value& object, const FaultContext& context, std::vector<Fault>& faults) {
  const std::size_t first = faults.size();
  for (const Value& stop : stops_of_rolling_restart(object, context)) read_fault(stop, context, faults);
  for (std::size_t i = first + 1; i < faults.size(); ++i) {
    const std::optional<sim::FaultWindow> shared = faults[first].window;
    if (shared) faults[i].window = sim::FaultWindow{shared->first, shared->last, faults[i].at - shared->first};
  }
}

// "restart" is a "stop" that ends, and "isolate" is a "cut" with one side. A second side "all" is everybody else.
Value without_shorthands(Value fault) {
  if (fault.find("restart") != nullptr && fault.find("for") == nullptr) {
    Value& length = member_in(fault, "for") = tree_of_json(json_string(text_of(kRestartDowntime)));
    move_to(length, *fault.find("restart"));
  }
  for (Member& member : fault.members) {
    std::vector<Value>& sides = member.value.items;
    if (member.key == "restart") member.key = "stop";
    if (member.key == "isolate") {
      member.key = "cut";
      if (!sides.empty() && !sides.front().is_array()) sides = {member.value};
    }
    if (member.key != "heal" && sides.size() == 2 && json_of(sides.back()) == R"(["all"])") sides.pop_back();
  }
  return fault;
}

void read_any_fault(const Value& object, const FaultContext& context, std::vector<Fault>& faults) {
  if (object.find(kRollingRestart) != nullptr) return read_rolling_restart(object, context, faults);
  read_fault(without_shorthands(object), context, faults);
}

}  // namespace

std::string_view advice_on_fault(std::string_view key) {
  struct Unmodelled {
    std::string_view key, hint;
  };
  constexpr std::string_view kOfDisks =
      R"(write "fail_disk" for a full or failed disk, or "hang_disk" for one that blocks)";
  constexpr std::string_view kOfRollbacks = R"(write "upgrade" with the older release, and use --on-kafka)";
  constexpr auto kUnmodelled = std::to_array<Unmodelled>({
      {"kill", R"(write "crash" for SIGKILL, or "stop" for SIGTERM)"},
      {"partition", R"(write "cut" or "isolate" for a network partition)"},
      {"until", R"(write how long the fault lasts in "for"; only a fault in words with an exact start takes "until")"},
      {"disk_full", kOfDisks},
      {"disk_failure", kOfDisks},
      {"disk_error", kOfDisks},
      {"downgrade", kOfRollbacks},
      {"rollback", kOfRollbacks},
      {"migrate", "the migration to KRaft is not modelled; the nearest is the same scenario run once in each --mode"},
  });
  const auto row = std::ranges::find(kUnmodelled, key, &Unmodelled::key);
  return row == kUnmodelled.end() ? "" : row->hint;
}

const std::vector<std::string_view>& fault_keys() {
  static const std::vector<std::string_view> kKeys = [] {
    std::set<std::string_view> keys{"every", "for", "isolate", "pins", "restart", kRollingRestart};
    keys.insert(kCommonKeys.begin(), kCommonKeys.end());
    for (const sim::FaultTraits& row : all_faults()) {
      keys.insert(row.name);
      keys.insert(row.members.begin(), row.members.end());
    }
    keys.erase("");
    return std::vector(keys.begin(), keys.end());
  }();
  return kKeys;
}

void read_faults(const Value& list, const Names& names, sim::Plan& plan, Problems& problems) {
  if (!list.is_array()) {
    problems.error("wrong-type", list, "\"faults\" is a list, not " + describe(list));
    return;
  }
  if (list.items.size() > kFaultsMax) {
    problems.error("out-of-range", list.items[kFaultsMax], "at most " + std::to_string(kFaultsMax) + " faults");
    return;
  }
  std::vector<Fault> faults;
  for (const Value& item : list.items) {
    read_entry(EntryKind::fault, item, plan, problems, [&](const Value& object, EntryUse use, Problems& own) {
      if (use == EntryUse::kept) return read_any_fault(object, {names, plan, own}, faults);
      sim::Plan endless = plan;  // a fault in words moves the end
      endless.until = {kUntilMax.us};
      std::vector<Fault> unused;
      read_any_fault(object, {names, endless, own}, unused);
    });
    if (faults.size() > kFaultsMax)
      return problems.error(
          "out-of-range", item,
          "at most " + std::to_string(kFaultsMax) + " faults, counting each server of a rolling restart");
  }
  plan.config.topic_configs_change = std::any_of(
      faults.begin(), faults.end(), [](const Fault& fault) { return fault.kind == FaultKind::alter_config; });
  mark_recreated_topics(plan.config, faults);
  plan.faults = std::move(faults);
}

}  // namespace scenarios
