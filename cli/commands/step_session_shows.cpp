// What a walk shows and watches.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/commands/step_session.h"
#include "model/facts/facts.h"
#include "model/node.h"
#include "reports/state/state_fields.h"
#include "reports/text/colour.h"
#include "reports/text/words.h"
#include "reports/why/why.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/state_words.h"
#include "sim/why/slice.h"

namespace cli {
namespace {

// 0: none.
std::size_t count_of(std::string_view words, std::size_t if_none) {
  if (words.empty()) return if_none;
  return scenarios::whole_number<std::size_t>(words).value_or(0);
}

}  // namespace

std::optional<model::NodeId> StepSession::node_named(std::string_view word) const {
  return scenarios::Names(machine_->plan().config).node(word == "zk" ? "zookeeper" : word);
}

StepAnswer StepSession::look(std::string_view words) {
  if (words.empty()) return {StepAnswer::Kind::good, reports::text_of_cluster(*machine_, view_)};
  const model::ClusterConfig& config = machine_->plan().config;
  const std::size_t end = std::min(words.find_first_of(" ."), words.size());
  const auto node = node_named(words.substr(0, end));
  if (!node) {
    return StepAnswer::refused(fmt::format("\"{}\" is no node; there are {}", words.substr(0, end),
                                           reports::names_of(reports::nodes_of(config), config)));
  }
  if (end == words.size()) return {StepAnswer::Kind::good, reports::text_of_node(*machine_, *node, view_)};
  std::string_view prefix = words.substr(end + 1);
  if (prefix == "*") prefix = {};
  std::string text = reports::text_of_fields(*machine_, *node, prefix);
  if (!text.empty()) return {StepAnswer::Kind::good, std::move(text)};
  return StepAnswer::refused(fmt::format("no field of {} begins with \"{}\"; \"look {} *\" shows all",
                                         config.name_of(*node), prefix, config.name_of(*node)));
}

StepAnswer StepSession::change(std::string_view) {
  return {StepAnswer::Kind::good, reports::text_of_change(*machine_, view_)};
}

StepAnswer StepSession::around(std::string_view words) {
  constexpr std::size_t kAround = 5;
  const std::size_t count = count_of(words, kAround), place = machine_->place();
  if (count == 0) return StepAnswer::refused(fmt::format("how many steps? \"{}\" is no number above 0", words));
  StepAnswer answer;
  const std::size_t first = place > count ? place - count : 1;
  const auto show = [&](std::size_t move, const std::vector<sim::WalkedStep>& steps) {
    std::string text = reports::text_of_move(*machine_, *words_, steps, view_);
    if (move == place) text.front() = '>';
    answer.text += text;
    return true;
  };
  machine_->visit_moves(first, std::min(place + count, machine_->moves()), show);
  return answer;
}

StepAnswer StepSession::why(std::string_view) {
  if (machine_->place() == 0) return StepAnswer::refused("nothing has happened yet: \"next\" takes the first step");
  const std::vector<sim::Cause> steps = machine_->steps_of(machine_->place());
  const sim::Plan& plan = machine_->plan();
  const sim::CausalRun run = sim::run_with_causes(plan);  // any earlier event may have led to this one
  const sim::Explanation explanation = sim::explain(plan, run, sim::question_of(plan, run, steps.back()));
  const reports::WhyOptions options{view_.colour, view_.columns, "this step", false};
  return {StepAnswer::Kind::good, reports::text_of_why(plan, run, explanation, options)};
}

// --- watching ----------------------------------------------------------------------------------------

std::optional<reports::Watch> StepSession::read_watch(std::string_view words, std::string& wrong) const {
  const model::ClusterConfig& config = machine_->plan().config;
  const std::size_t dot = words.find('.');
  if (const auto node = dot == std::string_view::npos ? std::nullopt : node_named(words.substr(0, dot))) {
    const std::string name(words.substr(dot + 1));
    const model::Node& state = machine_->world().nodes()[static_cast<std::size_t>(*node)];
    std::vector<std::string> names;
    for (const reports::StateField& field : reports::state_fields(state, config)) names.push_back(field.name);
    if (std::find(names.begin(), names.end(), name) != names.end()) {
      return reports::Watch{config.name_of(*node) + "." + name, reports::NodeField{*node, name}};
    }
    const std::vector<std::string_view> known(names.begin(), names.end());
    const std::string hint = scenarios::did_you_mean(name, known);
    wrong = fmt::format("{} has no field \"{}\" now; {}", config.name_of(*node), name,
                        hint.empty() ? fmt::format("\"look {} *\" shows all", config.name_of(*node)) : hint);
    return std::nullopt;
  }
  const std::string state = scenarios::spelled_out(words);
  if (scenarios::state_word_of(state) != nullptr) {
    const auto condition = scenarios::spoken_state(words, machine_->plan());
    if (condition.ok()) return reports::Watch{scenarios::state_text(*condition.value, config), *condition.value};
    wrong = scenarios::sentences_of(condition.errors);
    return std::nullopt;
  }
  std::vector<std::string_view> known;
  for (const std::string_view word : scenarios::state_words()) known.push_back(word);
  for (const model::FactRow& row : model::fact_rows()) known.push_back(row.name);
  const std::string_view word = words.substr(0, std::min(words.find_first_of("( "), words.size()));
  const std::string hint = scenarios::did_you_mean(word, known);
  wrong = fmt::format("\"{}\" is no state, no fact, no node and no field; {}", words,
                      hint.empty() ? "write isr(t-0), controller_elected, b2 or b2.memory.controller_epoch" : hint);
  return std::nullopt;
}

StepAnswer StepSession::watch(std::string_view words) {
  if (!words.empty()) {
    std::string wrong;
    auto watch = read_watch(words, wrong);
    if (!watch) return StepAnswer::refused(wrong);
    std::string value = reports::value_of(*watch, *machine_);
    watched_.push_back({std::move(*watch), std::move(value)});
  }
  StepAnswer answer;
  for (std::size_t i = words.empty() ? 0 : watched_.size() - 1; i < watched_.size(); ++i) {
    answer.text += fmt::format("  {}. {} = {}\n", i + 1, watched_[i].watch.text, watched_[i].last);
  }
  if (answer.text.empty()) answer.text = "nothing is watched; write watch hw(t-0, b2) or watch isr(t-0)\n";
  return answer;
}

StepAnswer StepSession::unwatch(std::string_view words) {
  if (words.empty()) {
    watched_.clear();
    return {};
  }
  const std::size_t number = count_of(words, 0);
  if (number == 0 || number > watched_.size()) {
    return StepAnswer::refused(
        fmt::format("\"{}\" is no number of what is watched: there are {}", words, watched_.size()));
  }
  watched_.erase(watched_.begin() + static_cast<std::ptrdiff_t>(number) - 1);
  return {};
}

StepAnswer StepSession::expect(std::string_view words) {
  const auto read = scenarios::spoken_condition(words, machine_->plan());
  if (!read.ok()) return StepAnswer::refused(scenarios::sentences_of(read.errors));
  const sim::Condition& condition = *read.value;
  const model::ClusterConfig& config = machine_->plan().config;
  const std::string found = reports::value_of({{}, condition}, *machine_);
  bool is_so = false;
  if (sim::is_count(condition.word)) {
    const std::int64_t count = machine_->counted(condition);
    is_so = condition.least <= count && count <= condition.most;
  } else {
    is_so = sim::holds(condition, machine_->world().view());
  }
  const std::string text = scenarios::text_of(condition, config);
  if (is_so) return {StepAnswer::Kind::good, fmt::format("so: {}\n", text)};
  return StepAnswer::not_so(fmt::format("not so: {}; it is {}", text, found));
}

// --- help --------------------------------------------------------------------------------------------

StepAnswer StepSession::help(std::string_view words) {
  std::size_t width = 0;
  for (const Command& row : commands()) width = std::max(width, row.name.size() + row.usage.size());
  StepAnswer answer;
  for (const Command& row : commands()) {
    if (!words.empty() && words != row.name && words != row.key) continue;
    answer.text +=
        fmt::format("  {:1}  {:<{}}  {}\n", row.key, fmt::format("{} {}", row.name, row.usage), width + 1, row.about);
    if (!words.empty()) answer.text += row.examples;
  }
  if (answer.text.empty()) return StepAnswer::refused(fmt::format("\"{}\" is no command; \"help\" lists them", words));
  if (words.empty()) answer.text += "An empty line repeats the last command that moved. \"help run\" shows examples.\n";
  return answer;
}

std::vector<std::string> StepSession::completions(std::string_view line) const {
  const std::size_t blank = line.find(' ');
  std::vector<std::string> words;
  if (blank == std::string_view::npos) {
    for (const Command& row : commands()) words.emplace_back(row.name);
    return words;
  }
  const Command* command = find_command(line.substr(0, blank));
  if (command == nullptr) return words;
  const model::ClusterConfig& config = machine_->plan().config;
  const auto add_nodes = [&] {
    for (const model::NodeId node : reports::nodes_of(config)) words.push_back(config.name_of(node));
  };
  const auto add_states = [&] {
    for (const scenarios::StateWord& row : scenarios::kStateWords) {
      words.push_back(row.takes_partition || row.takes_broker || row.takes_producer || row.takes_consumer
                          ? std::string(row.word) + "("
                          : std::string(row.word));
    }
  };
  if (command->name == "run" || command->name == "back") {
    words = fact_names();
    words.insert(words.end(), {"to", "fault", "told", "start", "end"});
    add_states();
    add_nodes();
  } else if (command->name == "watch" || command->name == "expect") {
    add_states();
  } else if (command->name == "look") {
    add_nodes();
  } else if (command->name == "fork") {
    for (std::size_t i = 0; i < sim::kFaultKinds; ++i) words.emplace_back(name_of(static_cast<sim::FaultKind>(i)));
    words.insert(words.end(), {"from", "for", "controller", "zookeeper", "others(", "leader(", "follower("});
    add_nodes();
  } else if (command->name == "help") {
    for (const Command& row : commands()) words.emplace_back(row.name);
  } else if (command->name == "goto") {
    words.insert(words.end(), {"event", "fault", "violation", "start", "end"});
  }
  return words;
}

}  // namespace cli
