// Turns the words of a fault into JSON, and explains the mistakes that have no counterpart in JSON.
#include <algorithm>
#include <array>
#include <utility>

#include "model/base/lower_case.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/faults.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/rolling_restart.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/spoken_parts.h"

namespace scenarios::spoken {
namespace {

using Parts = std::vector<std::string_view>;

constexpr auto kTwoSided = std::to_array<std::string_view>({"cut", "delay", "heal", "isolate", "lose", "reset"});
constexpr auto kMembers = std::to_array<std::string_view>(
    {"at", "by", "every", "factor", "for", "jitter", "one_way", "rate", "ratio", "throttle", "type", "until"});

// The timeline prints "lose packets between b1 and b2".
constexpr auto kFillers = std::to_array<std::string_view>({"between", "connections", "of", "packets"});

bool alters_settings(std::string_view verb) { return verb == "alter_config" || verb == "alter_broker_config"; }

// Whether the word is a member of a fault of kKafkaFaults, as "before" is in "delete_records t-0 before 40".
bool is_own_member(std::string_view verb, std::string_view word) {
  const auto row = std::ranges::find(kKafkaFaults, verb, &sim::FaultTraits::name);
  return row != kKafkaFaults.end() && word != "config" && std::ranges::contains(row->members, word);
}

// "key=value" as a member of "config". The value null deletes the setting.
std::string json_of_setting(std::string_view word) {
  const std::string_view value = word.substr(word.find('=') + 1);
  return json_string(word.substr(0, word.find('='))) + ": " + (value == "null" ? "null" : plain_or_quoted(value));
}

std::string side_of(const std::vector<std::string_view>& names) {
  std::string json;
  for (const std::string_view name : names) json += (json.empty() ? "" : ", ") + json_string(name);
  return "[" + json + "]";
}

// "b1", ["b1", "b2"], [["b1"], ["b2", "b3"]]
std::string json_of_targets(std::string_view verb, const std::vector<std::vector<std::string_view>>& sides) {
  if (sides.size() > 1) {
    std::string json;
    for (const auto& side : sides) json += (json.empty() ? "" : ", ") + side_of(side);
    return "[" + json + "]";
  }
  if (sides.front().empty()) return verb == "rolling_restart" ? R"("brokers")" : "true";
  if (sides.front().size() == 1) return json_string(sides.front().front());
  return std::ranges::contains(kTwoSided, verb) ? "[" + side_of(sides.front()) + "]" : side_of(sides.front());
}

// Split at blanks and commas, but for the comma in a member's number: what is wrong with "for 1,5s" is told of all of
// it.
std::vector<std::string_view> parts_of_fault(std::string_view words) {
  std::vector<std::string_view> parts;
  for (const std::string_view word : split(words, " ")) {
    const std::size_t comma = word.find(','), digit = word.find_first_of("0123456789", comma);
    if (std::ranges::count(word, '=') == 1 && !word.ends_with(',') && comma > word.find('=')) {
      parts.push_back(word);  // as in cleanup.policy=compact,delete
      continue;
    }
    const bool is_value = parts.size() > 1 && std::ranges::contains(kMembers, parts.back());
    if (is_value && comma != std::string_view::npos && digit == comma + 1 &&
        word.find_first_not_of("0123456789.-") == comma) {
      parts.push_back(word);
      continue;
    }
    if (!parts.empty() && parts.back() == "broker" && is_digit(word.front())) {
      parts.back() = {parts.back().data(), word.data() + word.size()};  // one wrong name, for which there is a hint
      continue;
    }
    for (const std::string_view part : split(word, ",")) parts.push_back(part);
  }
  return parts;
}

std::optional<model::Duration> spoken_duration(std::string_view text) {
  const std::variant<model::Duration, Mistake> read = duration_of(text);
  const auto* duration = std::get_if<model::Duration>(&read);
  return duration == nullptr ? std::nullopt : std::optional(*duration);
}

// "after 10s until 40s" and "from 10s to 40s" mean "at 10s for 30s". The parts then refer to `length`. An "until"
// without an exact, earlier start stays.
void use_keys_of_times(std::vector<std::string_view>& parts, std::string& length) {
  std::optional<model::Duration> start;
  for (std::size_t i = 1; i + 1 < parts.size(); ++i) {
    const std::optional<model::Duration> time = spoken_duration(parts[i + 1]);
    if (parts[i] == "from" && time && i + 3 < parts.size() && parts[i + 2] == "to" && spoken_duration(parts[i + 3]))
      parts[i + 2] = "until";
    if (parts[i] == "after" || (parts[i] == "from" && time)) parts[i] = "at";
    if (parts[i] == "at") start = time;
    if (parts[i] != "until" || !start || !time || *time <= *start || !length.empty()) continue;
    length = spelled_time({(*time - *start).us});
    parts[i] = "for";
    parts[i + 1] = length;
  }
}

// The timeline prints "power loss of b1 for 5 s", which means "power_loss b1 for 5s".
std::string without_phrases(std::string_view words) {
  constexpr auto kPhrases = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"power loss ", "power_loss "},
      {"slow disk ", "slow_disk "},
      {"failed disk ", "fail_disk "},
      {"hung disk ", "hang_disk "},
      {"expire the session ", "expire_session "},
      {"rolling restart ", "rolling_restart "},
      {"rolling upgrade ", "upgrade "},
  });
  std::string text;
  for (const auto& [phrase, verb] : kPhrases) {
    if (!text.empty() || !words.starts_with(phrase)) continue;
    text = verb;
    words.remove_prefix(phrase.size());
    if (words.starts_with("of ")) words.remove_prefix(3);
  }
  bool follows_number = false;
  for (const std::string_view word : split(words, " ")) {
    // A window may have blanks too: "10 s .. 25 s".
    const std::size_t dots = word.find("..");
    const std::string unit(word.substr(0, dots));
    const bool is_unit = unit == "%" || (!unit.empty() && !is_digit(unit.front()) && spoken_duration("1" + unit));
    const bool extends_duration = is_digit(word.front()) && spoken_duration(text.substr(text.rfind(' ') + 1));
    const bool ends_window = text.ends_with("..") && !text.ends_with("=...");  // the latter is a hidden value
    const bool joins = (follows_number && is_unit) || extends_duration || dots == 0 || ends_window;
    text.append(joins ? "" : " ").append(word);
    follows_number =
        word.find_first_not_of("0123456789.", dots == std::string_view::npos ? 0 : dots) == std::string_view::npos;
  }
  return text;
}

Parts fault_verbs() {
  Parts verbs{"isolate", "restart", kRollingRestart};
  for (const sim::FaultTraits& row : all_faults()) verbs.push_back(row.name);
  return verbs;
}

std::string hint_for_verb(Parts parts) {
  constexpr auto kSynonyms = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"pause", "gc freeze hang suspend sigstop"},
      {"crash", "kill fail down sigkill"},
      {"stop", "shutdown terminate sigterm"},
      {"restart", "reboot bounce"},
      {"isolate", "partition disconnect unplug"},
      {"cut", "split block"},
      {"resume", "unpause unfreeze"},
      {"heal", "uncut unblock"},
      {"lose", "drop loss"},
      {"delay", "latency slow lag"},
      {"fail_disk", "disk_full disk_failure disk_error"},
      {kRollingRestart, "roll"},
  });
  const std::string word = model::lower_case(parts.front());
  for (const auto& [verb, synonyms] : kSynonyms) {
    if (!std::ranges::contains(split(synonyms, " "), word)) continue;
    const bool has_sides = std::ranges::contains(parts, "from") || std::ranges::contains(parts, "and");
    parts.front() = verb == "isolate" && has_sides ? "cut" : verb;
    return parts.size() == 1 ? hint_on_fault(parts.front()) : write_one_of({joined(parts)});
  }
  if (const std::string_view advice = advice_on_fault(word); !advice.empty() && word != "until")
    return std::string(advice);
  const Parts verbs = fault_verbs();
  for (const std::string_view verb : verbs) {
    if (parts.size() == 1 || !parts[1].starts_with(verb)) continue;  // "b1 crashes"
    parts[1] = std::exchange(parts.front(), verb);
    return write_one_of({joined(parts)});
  }
  const std::string near = did_you_mean(parts.front(), verbs);
  return near.empty() ? "begin with crash, restart, pause, cut or isolate; `fencepost describe faults` lists all"
                      : near;
}

// Removes a member such as "at 10s", and returns its time.
std::optional<model::Duration> take_time(Parts& parts, std::string_view key) {
  const auto at = std::find(parts.begin(), parts.end() - 1, key);
  if (at == parts.end() - 1) return std::nullopt;
  const std::optional<model::Duration> time = spoken_duration(at[1]);
  parts.erase(at, at + 2);
  return time;
}

std::string hint_for_repetition(Parts parts) {
  const bool has_start = std::ranges::contains(parts, "at");
  const model::Duration interval = take_time(parts, "every").value_or(model::Duration{});
  const std::optional<model::Duration> start = take_time(parts, "at");
  if (interval.us <= 0 || has_start != start.has_value()) return "give each time its own fault";
  const model::Duration first = start.value_or(model::seconds(10));
  const sim::FaultTraits* row = find_fault_kind(parts.front());
  std::string fault = joined(parts);
  // A fault that has not ended cannot strike again.
  if ((row == nullptr || row->can_last()) && !std::ranges::contains(parts, "for"))
    fault += " for " + spelled_time({interval.us / 2});
  return "give each time its own fault: '" + fault + " at " + spelled_time({first.us}) + "' and '" + fault + " at " +
         spelled_time({(first + interval).us}) + "'";
}

std::string hint_for_bare_time(Parts parts, std::size_t place) {
  if (std::ranges::contains(split("during duration lasting over", " "), parts[place - 1])) {
    parts[place - 1] = "for";
    return write_one_of({joined(parts)});
  }
  if (parts[place - 1] == "in") {
    parts[place - 1] = "at";
    return write_one_of({joined(parts)});
  }
  const bool adds_time = parts.front() == "delay" || parts.front() == "slow_disk";
  const sim::FaultTraits* row = find_fault_kind(parts.front());
  Parts keys{"at"};
  if (row == nullptr || row->can_last()) keys.emplace_back("for");
  if (adds_time && !std::ranges::contains(parts, "by") && !std::ranges::contains(parts, "factor")) keys = {"by"};
  std::vector<std::string> choices;
  for (const std::string_view key : keys) {
    Parts changed = parts;
    changed.insert(changed.begin() + static_cast<std::ptrdiff_t>(place), key);
    if (!std::ranges::contains(parts, key)) choices.push_back(joined(changed));
  }
  return write_one_of(choices);
}

// "leader of t-1" means "leader(t-1)".
std::string hint_for_role(Parts parts, std::size_t place) {
  const std::string role = std::string(parts[place]) + "(" + std::string(parts[place + 2]) + ")";
  const auto at = parts.begin() + static_cast<std::ptrdiff_t>(place);
  *parts.erase(at, at + 2) = role;
  return write_one_of({joined(parts)});
}

// Returns the problem of the first word that cannot be where it is.
std::optional<Result<std::string>> misplaced_word(const Parts& parts) {
  const std::string_view verb = parts.front();
  const std::string example = hint_on_fault(joined(parts));
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string word = in_quotes(parts[i]);
    if (parts[i] == "when" || parts[i] == "if")
      return wrong("a fault in words cannot wait for an event", R"(write this fault in JSON, which has "when")");
    if (i + 2 < parts.size() && parts[i + 1] == "of" &&
        std::ranges::contains(split("leader follower followers isr", " "), parts[i]))
      return wrong(word + " takes its partition in parentheses", hint_for_role(parts, i));
    if (parts[i].find('=') != std::string_view::npos && !alters_settings(verb))
      return wrong(in_quotes(verb) + " cannot change a setting", "");
    if (i + 1 == parts.size() && (parts[i] == "to" || parts[i] == "from" || is_own_member(verb, parts[i])))
      return wrong(word + " needs a value", example);
    if (spoken_duration(parts[i]))
      return wrong("the time " + word + " needs a word before it", hint_for_bare_time(parts, i));
    if (!std::ranges::contains(kMembers, parts[i]) || parts[i] == "one_way") continue;
    if (i + 1 == parts.size() || std::ranges::contains(kMembers, parts[i + 1]))
      return wrong(word + " needs a value", example);
    if (std::ranges::count(parts, parts[i]) > 1) return wrong(word + " appears twice", "give each fault its own entry");
    if (parts[i] == "every" && verb != kRollingRestart)
      return wrong(in_quotes(verb) + " does not repeat", hint_for_repetition(parts));
    if (parts[i] == "until")
      return wrong(R"("until" needs an exact, earlier start)", R"(write how long the fault lasts in "for")");
    if (parts[i] == "throttle" && verb != "reassign")
      return wrong(R"("throttle" has no meaning for )" + in_quotes(verb), example);
    ++i;
  }
  return std::nullopt;
}

// In "cut b1 and b2 from b3", "and" joins the names of one side. In "cut b1 and b2", it separates the sides.
bool names_sides(const Parts& parts) {
  for (std::size_t i = 2; i < parts.size(); ++i) {
    if ((parts[i] == "from" || parts[i] == "to") && !std::ranges::contains(kFillers, parts[i - 1])) return true;
  }
  return false;
}

// Returns the member that a value implies, as in "lose 5% b1", or an empty text.
std::string_view implied_key(std::string_view verb, std::string_view word, bool has_target) {
  if (word.ends_with('%') || word.ends_with("‰")) return verb == "lose" ? "ratio" : verb == "clock_rate" ? "rate" : "";
  return verb == "elect" && has_target ? "type" : "";
}

}  // namespace

std::string hint_on_fault(std::string_view words) {
  constexpr auto kExamples = std::to_array<std::string_view>({"add_voter c4",
                                                              "alter_config t min.insync.replicas=1",
                                                              "clock_rate b1 rate 110% for 10s",
                                                              "create_topic t",
                                                              "cut b1 from b2 for 10s",
                                                              "delay b1 from b2 by 100ms for 10s",
                                                              "elect t-0 type preferred",
                                                              "heal b1 from b2",
                                                              "lose b1 ratio 5% for 10s",
                                                              "move_controller",
                                                              "reassign t-0 to b2 b3",
                                                              "remove_voter c1",
                                                              "reset b1 from b2",
                                                              "rolling_restart brokers every 30s for 10s",
                                                              "slow_disk b1 by 100ms for 10s",
                                                              "stall app for 10s",
                                                              "throttle 10MB/s",
                                                              "upgrade cluster to 4.4",
                                                              "add_partitions t to 5",
                                                              "alter_broker_config b1 log.retention.ms=5000",
                                                              "cancel_reassignment t-0",
                                                              "delete_records t-0 before 40",
                                                              "delete_topic t",
                                                              "move_replica t-0 on b1"});
  constexpr std::string_view kForms = "`fencepost describe faults` shows the forms";
  const std::string plain = without_phrases(words);
  const Parts parts = split(plain, " ,");
  const std::string_view verb = parts.empty() ? "crash" : parts.front();
  for (const std::string_view example : kExamples) {
    if (example.substr(0, example.find(' ')) == verb) return hint_with_example(plain, std::string(example), kForms);
  }
  const sim::FaultTraits* row = find_fault_kind(verb);
  const std::string example = std::string(verb) + (row == nullptr || row->can_last() ? " b1 for 10s" : " b1");
  return hint_with_example(plain, example, kForms);
}

Result<std::string> members_of_fault(std::string_view words) {
  const std::string plain = without_phrases(words);
  Parts parts = parts_of_fault(plain);
  if (parts.empty()) return wrong("which fault?", hint_on_fault(""), "missing-key");
  const std::string_view verb = parts.front();
  if (!std::ranges::contains(fault_verbs(), verb))
    return wrong(in_quotes(verb) + " is not a fault", hint_for_verb(parts), "unknown-key");
  std::string length, members, config;
  use_keys_of_times(parts, length);
  if (std::optional<Result<std::string>> mistake = misplaced_word(parts)) return *std::move(mistake);
  const bool is_two_sided = std::ranges::contains(kTwoSided, verb);
  std::vector<Parts> sides(1);
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string_view word = parts[i], implied = implied_key(verb, word, !sides.front().empty());
    const bool is_between =
        word == "from" || (word == "and" && verb != "isolate" && !names_sides(parts)) || word == "to";
    if (word == "to" && verb == "reassign") {
      Parts replicas;
      while (i + 1 < parts.size() && !std::ranges::contains(kMembers, parts[i + 1])) replicas.push_back(parts[++i]);
      std::erase(replicas, "and");
      members += ", \"to\": " + side_of(replicas);
    } else if (word == "to" && verb == "upgrade") {
      if (i + 2 < parts.size() && parts[i + 1] == "Kafka") ++i;
      if (i + 1 < parts.size()) members += ", \"to\": " + json_string(parts[++i]);
    } else if (is_between && is_two_sided) {
      if (!sides.front().empty()) sides.emplace_back();
    } else if (word == "one_way") {
      members += ", \"one_way\": true";
    } else if ((std::ranges::contains(kMembers, word) || is_own_member(verb, word)) && i + 1 < parts.size()) {
      members += ", " + json_string(word) + ": " + plain_or_quoted(parts[++i]);
    } else if (word.find('=') != std::string_view::npos && alters_settings(verb)) {
      config += (config.empty() ? "" : ", ") + json_of_setting(word);
    } else if (!implied.empty()) {
      members += ", " + json_string(implied) + ": " + json_string(word);
    } else if (word != "and" && word != "the" && !(is_two_sided && std::ranges::contains(kFillers, word))) {
      sides.back().push_back(word);
    }
  }
  if (verb == "upgrade" && sides.back().size() > 1 && sides.back().front() == "cluster")
    return wrong(in_quotes(sides.back()[1]) + R"( has no meaning after "cluster")", hint_on_fault(words), "bad-target");
  if (!config.empty()) members += ", \"config\": {" + config + "}";
  if (verb != kRollingRestart && sides.back().empty() != (verb == "move_controller"))
    return wrong(in_quotes(verb) + (sides.back().empty() ? " needs a target" : " takes no target"),
                 hint_on_fault(words), "bad-target");
  return {json_string(verb) + ": " + json_of_targets(verb, sides) + members, {}, {}};
}

}  // namespace scenarios::spoken
