#include "scenarios/lab/subjects.h"

#include <algorithm>

#include "scenarios/json/value_tree.h"
#include "scenarios/lab/rounds.h"
#include "scenarios/plan/names.h"

namespace scenarios {
namespace {

class SubjectCollector {
 public:
  explicit SubjectCollector(const model::ClusterConfig& config) : names_(config) {}

  void add_expectation(const sim::Expectation& row) {
    if (row.form == sim::Expectation::Form::state) add_state(row.condition);
    for (const auto& field : row.pattern.fields) add_name(field.second);
  }

  void add_fact(const sim::RecordedFact& told) {
    const model::PartitionId* partition = model::partition_of(told.fact);
    if (partition != nullptr && !partition_) partition_ = *partition;
    if (!nodes_.empty()) return;
    const bool is_loss = told.fact.index() == model::kFactIndex<model::RecordLost>;
    add_name(sim::field_text(is_loss ? "producer" : "broker", names_.config(), told.node, told.fact));
  }

  Subjects subjects() const {
    const model::ClusterConfig& config = names_.config();
    Subjects found;
    if (is_about_controller_ && config.is_kraft()) found.partition = "";
    if (partition_) found.partition = config.name_of(*partition_);
    for (const model::NodeId node : nodes_) {
      found.nodes.push_back(config.name_of(node));
      if (!found.partition) found.partition = first_log_of(node);
    }
    return found;
  }

 private:
  void add_state(const sim::Condition& state) {
    using enum sim::Condition::Word;
    const sim::Condition::Word word = state.word;
    const bool has_partition =
        word == isr || word == leader || word == high_watermark || word == log_end_offset || word == role;
    if (has_partition && !partition_) partition_ = state.partition;
    is_about_controller_ = is_about_controller_ || word == controller || word == believes_controller;
    add_node(state.broker);
    add_node(state.client);
    for (const model::NodeId node : state.nodes) add_node(node);
  }

  void add_name(std::string_view name) {
    if (!partition_) partition_ = names_.partition(name);
    add_node(names_.node(name).value_or(model::kNoNode));
  }

  void add_node(model::NodeId node) {
    if (node != model::kNoNode && node != model::kZooKeeper && std::ranges::count(nodes_, node) == 0) {
      nodes_.push_back(node);
    }
  }

  // A broker has no log of its own, and every picture draws it.
  std::optional<std::string> first_log_of(model::NodeId node) const {
    const model::ClusterConfig& config = names_.config();
    if (config.is_controller(node)) return "";
    if (config.is_consumer(node)) return config.name_of(config.partition_of(config.consumer(node).topic, 0));
    if (!config.is_producer(node)) return std::nullopt;
    const model::ProducerConfig& producer = config.producer(node);
    const std::int32_t number = producer.partitions.empty() ? 0 : producer.partitions.front();
    return config.name_of(config.partition_of(producer.topic, number));
  }

  Names names_;
  std::optional<model::PartitionId> partition_;
  std::vector<model::NodeId> nodes_;
  bool is_about_controller_ = false;
};

Subjects subjects_named_by(const Lesson& lesson, const Question& question, const Value& answer) {
  const Source nowhere("", "");
  Problems ignored(nowhere);
  const std::optional<sim::Plan> plan = plan_of(lesson, question, answer, ignored);
  if (!plan) return {};
  SubjectCollector collector(plan->config);
  for (sim::Expectation row : plan->expectations) {
    row.condition.nodes = {};  // the learner chooses among all nodes, not only among the known answers
    collector.add_expectation(row);
  }
  return collector.subjects();
}

}  // namespace

Subjects subjects_of_question(const Lesson& lesson, const Question& question) {
  Subjects common = subjects_named_by(lesson, question, question.answer);
  const auto narrow = [&](const Value& answer) {
    const Subjects other = subjects_named_by(lesson, question, answer);
    if (other.partition != common.partition) common.partition.reset();
    std::erase_if(common.nodes, [&](const std::string& node) { return std::ranges::count(other.nodes, node) == 0; });
  };
  for (const WrongAnswer& wrong : question.wrong) narrow(wrong.answer);
  for (const Choice& choice : question.choices) narrow(tree_of_json(json_string(choice.word)));
  return common;
}

Subjects subjects_of_answer(const JudgedRun& run, const JudgedAnswer& answer) {
  const std::size_t proof = answer.mark == Mark::wrong ? answer.expectation : answer.rows_begin;
  const sim::Expectation& row = run.plan.expectations[proof];
  const auto& facts = run.run.outcome.facts;
  SubjectCollector collector(run.plan.config);
  collector.add_expectation(row);
  if (row.form != sim::Expectation::Form::state) {
    if (const auto fact = first_fact_of(run, row)) collector.add_fact(facts[*fact]);
  } else if (sim::is_count(row.condition.word)) {
    const auto last = std::find_if(facts.rbegin(), facts.rend(), [&](const sim::RecordedFact& told) {
      return told.at <= run.run.outcome.expectations[proof].at &&
             sim::counted_by(row.condition, told.node, told.fact) > 0;
    });
    if (last != facts.rend()) collector.add_fact(*last);
  }
  for (std::size_t i = answer.rows_begin; i < answer.rows_end; ++i) collector.add_expectation(run.plan.expectations[i]);
  return collector.subjects();
}

}  // namespace scenarios
