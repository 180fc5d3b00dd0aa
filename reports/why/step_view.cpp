#include "reports/why/step_view.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/text.h"
#include "reports/state/page_state.h"
#include "reports/state/state_fields.h"
#include "reports/text/colour.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/roles.h"

namespace reports {
namespace {

constexpr std::size_t kNumberWidth = 9, kTimeWidth = 9, kWhoWidth = 6;
constexpr std::size_t kIndent = kNumberWidth + 2 + kTimeWidth + 2 + kWhoWidth + 1;

std::string number_of(sim::Cause step) { return step.is_event() ? grouped(step.event()) : ""; }

std::string_view process_text(const sim::TimeMachine& machine, model::NodeId node) {
  const sim::World& world = machine.world();
  if (!world.is_running(node)) {
    const auto starts_later = [&](const sim::Start& start) { return start.node == node && start.at >= machine.now(); };
    return std::ranges::any_of(machine.plan().starts, starts_later) ? "not started" : "down";
  }
  return world.is_paused(node) ? "paused" : "up";
}

// "zk, b1, b3 up · b2 paused"
std::string processes_text(const sim::TimeMachine& machine) {
  std::vector<std::string> parts;
  for (const std::string_view state : {"up", "paused", "down", "not started"}) {
    std::vector<std::string> names;
    for (const model::NodeId node : nodes_of(machine.plan().config)) {
      if (process_text(machine, node) == state) names.push_back(short_name(node, machine.plan().config));
    }
    if (!names.empty()) parts.push_back(fmt::format("{} {}", joined(names, " "), state));
  }
  return joined(parts, " · ");
}

std::string offset_text(model::Offset offset) { return offset == model::kUnknownOffset ? "-" : std::to_string(offset); }

// "b2 follower, epoch 3, log to 181, high watermark 180"
std::string replica_text(const sim::TimeMachine& machine, model::PartitionId partition, model::NodeId node) {
  const model::ClusterConfig& config = machine.plan().config;
  const sim::ClusterView view = machine.world().view();
  const auto value = [&](sim::Condition::Word word) {
    sim::Condition condition;
    condition.word = word;
    condition.partition = partition;
    condition.broker = node;
    return sim::value_text(condition, view);
  };
  const std::string role = value(sim::Condition::Word::role);
  const auto& broker = std::get<model::Broker>(machine.world().nodes()[static_cast<std::size_t>(node)]);
  const std::size_t index = model::index(partition);
  const bool knows = index < broker.memory.partitions.size() && role != "none";
  std::string text = fmt::format("{} {}", config.name_of(node), role == "none" ? "no role" : role);
  if (knows) text += fmt::format(" of epoch {}", broker.memory.partitions[index].leader_epoch);
  return text + fmt::format(", log to {}, high watermark {}", value(sim::Condition::Word::log_end_offset),
                            value(sim::Condition::Word::high_watermark));
}

std::string padded_line(std::string_view name, std::string_view value, std::size_t width) {
  return fmt::format("  {}  {}\n", padded(name, width), value);
}

// Nodes that took a step in the last move, each once.
std::vector<model::NodeId> stepped_in(const sim::TimeMachine& machine) {
  std::vector<model::NodeId> nodes;
  const auto add = [&](model::NodeId node) {
    if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) nodes.push_back(node);
  };
  for (const sim::WalkedStep& step : machine.last_steps()) {
    if (step.id.is_event()) {
      add(step.event.node);
    } else {
      for (const model::NodeId node : machine.story().fault(step.id.fault()).applied.who) add(node);
    }
  }
  return nodes;
}

}  // namespace

std::string text_of_move(const sim::TimeMachine& machine, const StepWords& words,
                         const std::vector<sim::WalkedStep>& steps, const StepViewOptions& options) {
  std::string text;
  for (const auto& [step, event, facts] : steps) {
    const bool is_fault = step.is_fault();
    const sim::Time at = is_fault ? machine.story().at(step) : event.at;
    const std::string who = padded(is_fault ? words.who(step) : words.name(event.node), kWhoWidth);
    text += fmt::format("{:>{}}  {:>{}}  {} ", number_of(step), kNumberWidth, seconds_text(at.us), kTimeWidth,
                        paint(who, is_fault ? Ink::yellow : Ink::bold, options.colour));
    const std::string what = is_fault ? words.what(step) : words.what(step.event(), event, facts);
    const std::string began = is_fault ? what : words.beginning(event);
    append_wrapped(text, what == began ? what : fmt::format("{} → {}", began, what), kIndent, options.columns);
  }
  return text;
}

std::string text_of_place(const sim::TimeMachine& machine) {
  if (machine.place() == 0) return fmt::format("before the first event, at {} s", seconds_text(machine.now().us));
  const std::vector<sim::Cause> steps = machine.steps_of(machine.place());
  const sim::Cause last = steps.back();
  const std::string what = last.is_event()
                               ? fmt::format("event {} of {}", grouped(last.event()), grouped(machine.events()))
                               : fmt::format("fault {} of {}", last.fault(), machine.story().outcome.faults.size());
  return fmt::format("after {}, at {} s{}", what, seconds_text(machine.now().us),
                     machine.place() == machine.moves() ? ", the last one" : "");
}

std::string text_of_cluster(const sim::TimeMachine& machine, const StepViewOptions& options) {
  const model::ClusterConfig& config = machine.plan().config;
  const sim::World& world = machine.world();
  std::string text = paint(text_of_place(machine), Ink::bold, options.colour) + "\n";
  text += padded_line("processes", processes_text(machine), 10);
  text += padded_line("controller", config.name_of(world.controller()), 10);
  for (std::size_t p = 0; p < config.partitions.size(); ++p) {
    const auto partition = model::partition_id(p);
    const model::PartitionState* state = world.partition_state(partition);
    text += padded_line(config.name_of(partition),
                        state == nullptr
                            ? std::string("not created yet")
                            : fmt::format("leader {} · leader epoch {} · isr {}", config.name_of(state->leader),
                                          state->leader_epoch, model::text_of(state->isr, config)),
                        10);
    if (state == nullptr) continue;
    for (const model::NodeId node : world.assignment(partition)) {
      text += padded_line("", replica_text(machine, partition, node), 10);
    }
  }
  return text;
}

std::string text_of_node(const sim::TimeMachine& machine, model::NodeId node, const StepViewOptions& options) {
  const model::ClusterConfig& config = machine.plan().config;
  TextTable texts;
  PageState state(config, texts);
  state.sample_node(machine.world(), node, 0);
  std::string text =
      paint(fmt::format("{} {}", config.name_of(node), text_of_place(machine)), Ink::bold, options.colour) + "\n";
  std::vector<std::string> names;
  std::size_t width = 0;
  for (const PageField& field : state.fields()) {
    const auto partition = model::partition_id(field.partition);
    names.push_back(field.partition < 0 ? field.name : fmt::format("{} {}", config.name_of(partition), field.name));
    width = std::max(width, names.back().size());
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::int64_t value = state.values()[i];
    const bool is_text = state.fields()[i].is_text;
    text += padded_line(names[i], is_text ? texts.texts()[static_cast<std::size_t>(value)] : offset_text(value), width);
  }
  return text;
}

std::string text_of_fields(const sim::TimeMachine& machine, model::NodeId node, std::string_view prefix) {
  std::string text;
  const model::Node& state = machine.world().nodes()[static_cast<std::size_t>(node)];
  for (const StateField& field : state_fields(state, machine.plan().config)) {
    if (field.name.starts_with(prefix)) text += fmt::format("  {} = {}\n", field.name, field.text);
  }
  return text;
}

std::string text_of_change(const sim::TimeMachine& machine, const StepViewOptions& options) {
  if (machine.place() == 0) return "nothing has happened yet\n";
  const model::ClusterConfig& config = machine.plan().config;
  sim::World before(machine.plan());
  machine.advance(before, 0, machine.place() - 1);
  std::string text;
  for (const model::NodeId node : stepped_in(machine)) {
    const auto i = static_cast<std::size_t>(node);
    for (const FieldDifference& field : differences(before.nodes()[i], machine.world().nodes()[i], config)) {
      text += fmt::format("  {}  {} → {}\n", paint(config.name_of(node) + "." + field.field, Ink::bold, options.colour),
                          field.a, field.b);
    }
  }
  return text.empty() ? "it changed no field of its node\n" : text;
}

std::string value_of(const Watch& watch, const sim::World& world, const model::ClusterConfig& config) {
  if (const auto* condition = std::get_if<sim::Condition>(&watch.what)) {
    return sim::value_text(*condition, world.view());
  }
  const NodeField& wanted = std::get<NodeField>(watch.what);
  for (const StateField& field : state_fields(world.nodes()[static_cast<std::size_t>(wanted.node)], config)) {
    if (field.name == wanted.name) return field.text;
  }
  return "-";
}

std::string value_of(const Watch& watch, const sim::TimeMachine& machine) {
  const auto* condition = std::get_if<sim::Condition>(&watch.what);
  if (condition != nullptr && sim::is_count(condition->word)) return std::to_string(machine.counted(*condition));
  return value_of(watch, machine.world(), machine.plan().config);
}

}  // namespace reports
