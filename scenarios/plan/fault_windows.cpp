#include "scenarios/plan/fault_windows.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/data.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/spoken_entries.h"
#include "scenarios/plan/upgrade.h"
#include "sim/kernel/fault_moment.h"

namespace scenarios {
namespace {

constexpr std::string_view kWindowSign = "..", kDigits = "0123456789.";
// By then the clients have connected, and a group has formed.
constexpr sim::Time kWindowStart{10'000'000};

bool is_window(const Value* at) { return at != nullptr && at->text.find(kWindowSign) != std::string::npos; }
bool lacks_time(const Value& fault) { return fault.find("at") == nullptr && fault.find("when") == nullptr; }
bool is_drawn(const Value& fault) { return lacks_time(fault) || is_window(fault.find("at")); }

Value typed_text(const std::string& text) {
  Value value = tree_of_json(json_string(text));
  value.at.line = value.at.column = 0;
  return value;
}

void put_typed(Value& object, std::string_view key, const std::string& text) {
  member_in(object, key) = typed_text(text);
}

void give_window(Value& root, sim::Time last) {
  if (root.find("faults") == nullptr) return;
  for (Value& fault : member_in(root, "faults").items) {
    if (!is_from_words(fault) || !lacks_time(fault)) continue;
    put_typed(fault, "at", fmt::format("{}..{}", spelled_time(kWindowStart), spelled_time(last)));
    move_to(member_in(fault, "at"), fault);
    std::rotate(fault.members.begin(), fault.members.end() - 1, fault.members.end());
  }
}

// It stands for the end of the window of a fault without a time, until the settings are known.
constexpr sim::Time kOpenWindowEnd = kWindowStart + model::microseconds(1);

// The periods and the faults are known only once the scenario has been read. The real load reports any mistake.
sim::Plan draft_of(const LoadOptions& options, Value draft, const Source& source) {
  Problems ignored(source);
  give_window(draft, kOpenWindowEnd);
  if (draft.find("faults") != nullptr) {
    for (Value& fault : member_in(draft, "faults").items) {
      if (is_from_words(fault)) fault.at.line = 0;  // end_of_recovery() knows them by that
    }
  }
  put_typed(draft, "until", spelled_time({kUntilMax.us}));
  if (draft.find("clients") != nullptr) {
    for (Value& client : member_in(draft, "clients").items) {
      // Until so late an end, a producer would exceed the limit of records.
      if (client.find("producer") != nullptr) member_in(client, "count") = tree_of_json("1");
    }
  }
  sim::Plan plan = read_plan(draft, "", ignored, options);
  if (!ignored.has_errors()) apply_settings(plan, options.settings);
  return plan;
}

// A member's session lasts 45 s.
model::Duration time_to_recover(const sim::Plan& plan) {
  const bool has_group =
      std::ranges::any_of(plan.config.consumers, &model::ConsumerConfig::subscribes) || has_copiers(plan);
  return model::seconds(has_group ? 60 : 30);
}

model::Duration time_for_upgrades(const sim::Plan& plan) {
  return time_for_upgrade(std::ssize(plan.config.brokers), plan.config.controllers) *
         std::ranges::count_if(plan.faults, is_upgrade);
}

// Covers the faults with windows. An eviction from the ISR takes up to three periods.
sim::Time end_of_recovery(const sim::Plan& plan, model::Duration period, bool only_of_words) {
  sim::Time end;
  for (const sim::Fault& fault : plan.faults) {
    if (!fault.window || (only_of_words && fault.line != 0)) continue;
    const sim::Time last = fault.window->last == kOpenWindowEnd ? kWindowStart + period : fault.window->last;
    if (is_upgrade(fault)) end = std::max(end, last + time_for_upgrades(plan));
    end =
        std::max(end, last + fault.window->offset + (fault.lasts ? *fault.lasts + time_to_recover(plan) : period * 4));
  }
  return std::min(end, sim::Time{kUntilMax.us});
}

// Covers the other faults, and each time that a client or an expectation names. If a producer's records would exceed
// their limit by the end of a long fault, only the run goes on (sim/run/story_end.h).
sim::Time earliest_end(const sim::Plan& plan) {
  sim::Time last_change{model::seconds(30).us}, last_named = sim::Plan{}.until, last_record{kUntilMax.us};
  for (const sim::Fault& fault : plan.faults) {
    const sim::Time at = fault.window ? sim::Time{} : std::max({fault.at, fault.waits_from, sim::Time{}});
    last_change = std::max(last_change, at + fault.lasts.value_or(model::Duration{}));
    last_named = std::max(last_named, at);
  }
  for (const sim::Start& start : plan.starts) {
    last_change = std::max(last_change, start.at > sim::Plan{}.until ? start.at : sim::Time{});
    if (!plan.config.is_producer(start.node)) continue;
    const model::ProducerConfig& producer = plan.config.producer(start.node);
    if (!producer.extra_records.empty()) last_named = std::max(last_named, start.at + producer.extra_records.back());
    const std::int64_t bursts = most_records(producer) / producer.burst - 1;
    if (bursts < kUntilMax.us / producer.interval.us)
      last_record = std::min(last_record, start.at + producer.interval * bursts - model::seconds(1));
  }
  for (const sim::Expectation& row : plan.expectations) {
    last_named = std::max({last_named, row.from, row.lasts_to_end || row.to.us == INT64_MAX ? sim::Time{} : row.to});
  }
  const sim::Time end =
      std::max(last_named, std::min(last_change + time_for_upgrades(plan) + time_to_recover(plan), last_record));
  constexpr std::int64_t kSecondUs = model::seconds(1).us;
  return {(end.us + kSecondUs - 1) / kSecondUs * kSecondUs};
}

void refuse_moment(std::size_t windows, Problems& problems) {
  Value nowhere;
  nowhere.at.line = nowhere.at.column = 0;
  problems.error("conflict", nowhere,
                 fmt::format("--moment takes one time for each window, and the faults have {}", windows),
                 windows == 0 ? "give one time for the first fault with an exact time, or leave out --moment"
                              : "separate the times by commas, the earliest window first");
}

}  // namespace

std::optional<sim::FaultWindow> read_fault_time(const Value& at, DurationRange range, Problems& problems) {
  Value from = at, to = at;
  if (is_window(&at)) {
    const std::string_view text = at.text;
    from.text = trimmed(text.substr(0, text.find(kWindowSign)));
    to.text = trimmed(text.substr(text.find(kWindowSign) + kWindowSign.size()));
    if (from.text.find_first_not_of(kDigits) == std::string::npos)  // "10..25s"
      from.text += to.text.substr(to.text.find_last_of(kDigits) + 1);
    range.min = {};
  }
  const auto first = read_duration(from, is_window(&at) ? "the start of the window" : "\"at\"", range, problems);
  if (!first) return std::nullopt;
  const auto last = read_duration(to, "the end of the window", range, problems);
  if (!last) return std::nullopt;
  if (*last < *first) {
    problems.error("out-of-range", at, "the window ends before it starts", "write the earlier time first");
    return std::nullopt;
  }
  return sim::FaultWindow{{first->us}, {last->us}};
}

std::string add_windows_and_end(const LoadOptions& options, Value& root, Problems& problems) {
  const auto any_typed = [&](bool (*holds)(const Value&)) {
    return std::ranges::any_of(part_or_null(root, "faults").items,
                               [&](const Value& fault) { return is_from_words(fault) && holds(fault); });
  };
  const bool has_end = root.find("until") != nullptr;
  const bool is_open = !has_end && root.find("lesson") == nullptr && !options.served;
  if (!is_open && !any_typed(is_drawn)) return "";
  const sim::Plan plan = draft_of(options, root, problems.source());
  const model::Duration period = options.edits.period.us > 0 ? options.edits.period : sim::longest_period(plan);
  Problems ignored(problems.source());
  const std::optional<model::Duration> until = has_end
                                                   ? read_duration(*root.find("until"), "", {{1}, kUntilMax}, ignored)
                                                   : model::Duration{sim::Plan{}.until.us};
  const sim::Time last = kWindowStart + period;
  const sim::Time end = std::max(end_of_recovery(plan, period, !is_open), is_open ? earliest_end(plan) : sim::Time{});
  std::string note;
  if (until && options.edits.until.empty() && until->us < end.us) {
    if (options.edits.faults.empty() && has_end)
      note = fmt::format(R"(the run lasts {} instead of "until", so that it covers the recovery from each moment)",
                         spelled_time(end));
    put_typed(root, "until", spelled_time(end));
  }
  if (until && !options.edits.until.empty() && until->us < last.us && any_typed(lacks_time)) {
    problems.error("out-of-range", *root.find("until"),
                   fmt::format("a fault without a time strikes at {}..{}, but the run ends earlier",
                               spelled_time(kWindowStart), spelled_time(last)),
                   "raise --until, or give the fault a time");
    put_typed(root, "until", spelled_time(end));
  }
  give_window(root, last);
  return note;
}

bool fix_moment(const std::string& times, Value& root, Problems& problems) {
  if (times.empty()) return true;
  std::map<sim::Window, std::vector<Value*>> by_window;
  if (root.find("faults") != nullptr) {
    for (Value& fault : member_in(root, "faults").items) {
      if (!is_window(fault.find("at"))) continue;
      Problems ignored(problems.source());
      const std::optional<sim::FaultWindow> window = read_fault_time(*fault.find("at"), {{}, kUntilMax}, ignored);
      if (!window) return true;  // the real load reports the mistake
      if (window->first < window->last) by_window[{window->first, window->last}].push_back(&fault);
    }
  }
  const std::vector<std::string> each = comma_separated(times);
  if (each.size() == by_window.size() + 1) return false;
  if (each.size() != by_window.size()) {
    refuse_moment(by_window.size(), problems);
    return true;
  }
  auto time = each.begin();
  for (const auto& [window, faults] : by_window) {
    for (Value* fault : faults) put_typed(*fault, "at", *time);
    ++time;
  }
  return true;
}

void move_to_moment(const std::string& times, sim::Plan& plan, Problems& problems) {
  std::vector<sim::Window> windows;
  for (const auto& [window, at] : windows_of(plan)) windows.push_back(window);
  make_movable(plan, {});
  if (!plan.schedule) return refuse_moment(windows.size(), problems);
  windows.push_back(*plan.schedule);
  const std::vector<std::string> each = comma_separated(times);
  for (std::size_t i = 0; i < windows.size(); ++i) {
    // The schedule moves only to later times, because the boot and the clients that stay come before it.
    const DurationRange range{{windows[i] == plan.schedule ? windows[i].first.us : 0}, kUntilMax};
    const auto at = read_duration(typed_text(each.at(i)), "--moment", range, problems);
    if (at) set_time(plan, windows[i], {at->us});
  }
  fix_times(plan);
}

model::Duration read_write_shift(const std::string& time, Problems& problems) {
  if (time.empty()) return {};
  return read_duration(typed_text(time), "--shift-writes", {{}, kUntilMax}, problems).value_or(model::Duration{});
}

void shift_starts(const std::string& time, Value& root, Problems& problems) {
  if (time.empty()) return;
  const sim::Time shifted_zero = sim::Time{0} + read_write_shift(time, problems);
  const auto can_shift = [](const Value& client) {
    return client.find("producer") != nullptr && client.find("also_at") == nullptr;
  };
  if (std::ranges::none_of(part_or_null(root, "clients").items, can_shift))
    return problems.error("conflict", typed_text(time), R"(--shift-writes needs a producer without "also_at")");
  for (Value& client : member_in(root, "clients").items) {
    if (!can_shift(client)) continue;
    Problems ignored(problems.source());  // the real load reports a mistake
    const Value* written = client.find("start");
    const std::optional<model::Duration> start =
        written == nullptr ? model::Duration{} : read_duration(*written, "", {{}, kUntilMax}, ignored);
    if (start) put_typed(client, "start", spelled_time(shifted_zero + *start));
  }
}

}  // namespace scenarios
