#include "reports/run/text_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <span>
#include <utility>

#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/check_words.h"
#include "reports/run/closing.h"
#include "reports/run/gaps.h"
#include "reports/run/invariants.h"
#include "reports/run/limits.h"
#include "reports/run/session_words.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/story/fault_words.h"
#include "reports/story/folding.h"
#include "reports/story/narrate.h"
#include "reports/story/story.h"
#include "reports/story/timeline.h"
#include "reports/story/waits.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/session.h"

namespace reports {
namespace {

constexpr std::size_t kRowIndent = 10;

// "t: 2 partitions × 3", for one or for several topics.
std::string shape_of(const std::string& name, std::span<const model::TopicConfig> topics) {
  std::size_t least = model::kReplicasMax, most = 0, partitions = 0;
  for (const model::TopicConfig& topic : topics) {
    for (const model::Replicas& replicas : topic.assignment) {
      least = std::min(least, replicas.size());
      most = std::max(most, replicas.size());
    }
    partitions += topic.assignment.size();
  }
  return fmt::format("{}: {} × {}", name, counted(static_cast<std::int64_t>(partitions), "partition"),
                     least == most ? std::to_string(most) : fmt::format("{}..{}", least, most));
}

// Each topic by its name, or all together if there are many.
std::vector<std::string> topic_texts(const std::vector<model::TopicConfig>& topics) {
  constexpr std::size_t kNamedMax = 16;
  if (topics.size() > kNamedMax) return {shape_of(counted(static_cast<std::int64_t>(topics.size()), "topic"), topics)};
  std::vector<std::string> texts;
  for (const model::TopicConfig& topic : topics) texts.push_back(shape_of(topic.name, {&topic, 1}));
  return texts;
}

// Parts that stay whole, on a line that is `used` columns long and on further ones.
void append_row_parts(std::string& text, const std::vector<std::string>& parts, std::size_t used, std::size_t columns) {
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string part = parts[i] + (i + 1 < parts.size() ? "," : "");
    const bool breaks = used > kRowIndent && used + 1 + width_of(part) > columns;
    if (i > 0 || breaks) text += breaks ? "\n" + std::string(kRowIndent, ' ') : " ";
    used = (breaks ? kRowIndent : used + (i > 0 ? 1 : 0)) + width_of(part);
    text += part;
  }
  text += '\n';
}

// "east b1 b2, west b3"; empty without racks.
std::string racks_text(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  std::vector<std::string> names;  // in the order of the brokers, and then of the other servers
  std::map<std::string, std::vector<std::string>> brokers;
  for (std::size_t i = 0; i < config.racks.size(); ++i) {
    if (config.racks[i].empty()) continue;
    std::vector<std::string>& there = brokers[config.racks[i]];
    if (there.empty()) names.push_back(config.racks[i]);
    there.push_back(config.name_of(model::node_id(i + 1)));
  }
  std::map<std::string, std::string> others;
  for (std::size_t i = 0; i < config.first_consumer(); ++i) {
    const model::NodeId node = model::node_id(i);
    const std::string rack(plan.place_of(node));
    if (rack.empty() || config.is_broker(node) || config.is_producer(node)) continue;
    if (!brokers.contains(rack) && !others.contains(rack)) names.push_back(rack);
    others[rack] += " " + config.name_of(node);
  }
  for (std::string& name : names) {
    const std::vector<std::string>& there = brokers[name];
    const std::string listed_brokers =
        there.size() <= kNodesNamed ? joined(there, " ") : fmt::format("{} brokers", there.size());
    name += (there.empty() ? "" : " " + listed_brokers) + others[name];
  }
  const std::string unplaced = unplaced_text(plan);
  return joined(names, ", ") + (unplaced.empty() ? "" : "; " + unplaced);
}

// A session has shown its timeline while it ran.
bool answers_first(const sim::Plan& plan) { return plan.origins.has_typed_faults && !plan.config.has_application(); }

std::string header(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  const model::ClusterConfig& config = plan.config;
  std::vector<std::string> parts;
  if (config.controllers > 0) parts.push_back(counted(config.controllers, "controller"));
  for (std::string& topics : topic_texts(config.topics)) parts.push_back(std::move(topics));
  if (config.other_partitions.count > 0) {
    parts.push_back(
        fmt::format("{} more partitions", grouped(static_cast<std::uint64_t>(config.other_partitions.count))));
  }
  const std::string file = one_line(plan.file);
  std::string text = paint(file, Ink::bold, options.colour);
  const std::string seed = fmt::format("  seed {}  ", outcome.seed);
  append_row_parts(text += seed, parts, width_of(file) + seed.size(), options.columns);
  const auto row = [&](std::string_view name, const std::string& value) {
    if (value.empty()) return;
    text += paint(padded(name, kRowIndent), Ink::dim, options.colour);
    append_wrapped(text, value, kRowIndent, options.columns);
  };
  if (!answers_first(plan)) row("cluster", assumptions_sentence(plan));
  if (!std::ranges::contains(note_lines(plan), plan.title)) row("about", plan.title);
  row("racks", racks_text(plan));
  std::vector<std::string> clients;
  for (const model::ProducerConfig& producer : config.producers) clients.push_back(producer_text(plan, producer));
  for (const model::ConsumerConfig& consumer : config.consumers) clients.push_back(consumer_text(plan, consumer));
  constexpr std::size_t kSampledClientsShown = 12;
  if (plan.origins.samples_clients && clients.size() > kSampledClientsShown && !options.is_verbose)
    clients = {clients.front(), fmt::format("and {} more (-v)", clients.size() - 1)};
  for (std::size_t i = 0; i < clients.size(); ++i) row(i == 0 ? "clients" : "", clients[i]);
  for (const auto& [name, values] : {std::pair{"settings", changed_settings(plan)}, std::pair{"data", data_texts(plan)},
                                     std::pair{"planted", plan.defects}}) {
    if (values.empty()) continue;
    text += paint(padded(name, kRowIndent), Ink::dim, options.colour);
    append_row_parts(text, values, kRowIndent, options.columns);
  }
  if (answers_first(plan)) return text;
  for (const std::string& line : answer_notes(plan, outcome.impact.harms)) row("note", one_line(line));
  return text;
}

// The effects of the scenario's faults, without the acts of the boot.
std::vector<std::string> effects(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> texts;
  for (const sim::RecordedFault& fault : outcome.faults) {
    if (fault.applied.undo || fault.applied.at < sim::Time{0}) continue;
    std::string text = effect_text(plan, fault);
    if (!text.empty()) texts.push_back(std::move(text));
  }
  return texts;
}

std::string story_of_run(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  const bool has_answer = answers_first(plan);
  std::string text = has_answer ? text_of_answer(plan, outcome, options) + "\n" : "";
  if (!options.shown_until) text += header(plan, outcome, options) + "\n";
  text += text_of_timeline(plan, outcome, options) + "\n";
  for (const std::string& line :
       (has_answer ? figure_lines : closing_lines)(plan, outcome, options.is_verbose, options.columns))
    text += with_broken_lines(one_line(line) + "\n", options.columns);
  return text + (outcome.has_figures ? "\n" : "") + (has_answer ? "" : text_of_checks(plan, outcome, options));
}

// A failure needs no warning that it had no limit.
std::vector<std::string> leading_findings(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> parts = findings_of(outcome);
  if (outcome.failing_loss > 0 && plan.config.has_application()) parts.front() = real_loss_text(plan, outcome);
  if (outcome.expectations.empty() && outcome.verdict != sim::Verdict::passed) parts.pop_back();
  return parts;
}

VerdictLine verdict_of_range(const sim::Plan& plan, const sim::Outcome& worst, const sim::Summary& range) {
  std::vector<std::string> parts = leading_findings(plan, worst);
  if (!worst.expectations.empty()) parts.back() = score_text(range);
  count_dropped(plan.notes.dropped_expectations, parts);
  const auto losing = std::ranges::count_if(range.runs, &sim::RunResult::has_loss);
  parts.push_back(word_of(range) == "LOST" ? fmt::format("{} of {} runs lost records", losing, range.runs.size())
                                           : passed_text(range));
  return verdict_line(parts, "", "");
}

VerdictLine verdict_of_run(const sim::Plan& plan, const sim::Outcome& outcome, bool is_verbose) {
  std::vector<std::string> parts = leading_findings(plan, outcome);
  count_dropped(plan.notes.dropped_expectations, parts);
  const auto& invariants = outcome.invariants;
  const bool has_breach = std::ranges::any_of(invariants, [](const auto& one) { return one.broken && one.promised; });
  const bool has_exception =
      !has_breach && std::ranges::any_of(invariants, [](const auto& one) { return one.broken || one.suspended; });
  if (has_breach) parts.push_back(invariants_in_brief(outcome));
  const std::vector<std::string> checks = checks_in_brief(outcome);
  parts.insert(parts.end(), checks.begin(), checks.end());
  parts.push_back(command_stop_text(plan));
  if (plan.config.has_application() && !plan.session->refusals.empty())
    parts.push_back(counted(std::ssize(plan.session->refusals), "refusal"));
  const std::int64_t named_loss =
      outcome.verdict == sim::Verdict::passed ? lost_with_reason(outcome) : outcome.failing_loss;
  const std::string harms = joined(harms_in_brief(plan, outcome, named_loss), ", ");
  const bool have_held = checks.empty() && !has_breach && !has_exception;
  VerdictLine line = verdict_line(parts, have_held ? invariants_in_brief(outcome) : "", harms);
  std::erase(line.remarks, harms);  // every report has told of them
  if (is_verbose) {
    line.remarks.push_back(invariants_text(plan, outcome));
  } else if (has_exception && checks.empty()) {
    line.remarks.push_back(invariants_in_brief(outcome));
  }
  return line;
}

std::string after_verdict(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  std::string rest;
  for (const std::string& proof : proofs_of(plan, outcome, options.whys, !options.is_verbose))
    rest += indented(options.is_quiet ? proof.substr(0, proof.find('\n') + 1) : proof);
  for (const std::string& defect : options.idle) {
    rest += "planted " + defect + ": it had no effect, and the run is the same without it\n";
  }
  if (options.is_quiet) return rest;
  if (const std::string losses = losses_text(plan, outcome); !losses.empty()) {
    rest += losses + "\n";
    if (!options.why_lost.empty()) rest += "why: " + options.why_lost + "\n";
  }
  if (options.is_verbose) rest += gaps_in_detail(plan, outcome);
  if (const std::string unjudged = unjudged_text(plan, outcome); !unjudged.empty()) rest += unjudged + "\n";
  if (const std::string unexposed = unexposed_text(plan, outcome); options.is_verbose && !unexposed.empty()) {
    rest += unexposed + "\n";
  }
  rest += fmt::format("fingerprint {} · {} events · {} s simulated\n", hex16(outcome.fingerprint),
                      grouped(outcome.events), seconds_text(outcome.simulated.us));
  return options.repeat.empty() ? rest : rest + "again: " + options.repeat + "\n";
}

std::string commands_of_range(const sim::Plan& plan, const sim::Outcome& worst, const TextOptions& options) {
  std::string text;
  if (worst.verdict != sim::Verdict::passed) text += "again: " + one_line(options.repeat) + "\n";
  const bool has_question =
      !worst.impact.episodes.empty() || !worst.impact.server_waits.empty() || sim::ends_with_breach(plan, worst);
  if (has_question) text += "the worst: " + one_line(options.why_lost) + "\n";
  return text + options.race_command;
}

}  // namespace

std::string text_of_timeline(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options,
                             sim::Time until) {
  std::vector<Line> timeline = timeline_of(plan, outcome, options.is_verbose);
  // The live part of a timeline lacks the harmed records, so later ones would read as if they were all.
  const auto tells_harm = [&](const Line& line) {
    if (line.facts.empty()) return false;
    const model::Fact& fact = outcome.facts[line.facts.front()].fact;
    return std::holds_alternative<model::RecordLost>(fact) || std::holds_alternative<model::RecordDuplicated>(fact) ||
           std::holds_alternative<model::RecordReordered>(fact) || std::holds_alternative<model::RecordsFailed>(fact);
  };
  if (options.shown_until) std::erase_if(timeline, tells_harm);
  std::erase_if(timeline, [&](const Line& line) { return line.at <= options.shown_until || until < line.at; });
  return joined(rows_of(options.is_verbose ? timeline : folded_timeline(timeline), options.colour, options.columns),
                "");
}

std::string text_of_run(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  const std::string stored = stored_result_text(plan, outcome);
  if (!stored.empty())
    return stored + with_broken_lines(fmt::format("{}  {}\n", word_of(outcome), check_text(outcome.checks.front())),
                                      options.columns);
  const bool is_range = options.range != nullptr;
  std::string text =
      options.is_quiet || is_range ? text_of_answer(plan, outcome, options) : story_of_run(plan, outcome, options);
  const VerdictLine line =
      is_range ? verdict_of_range(plan, outcome, *options.range) : verdict_of_run(plan, outcome, options.is_verbose);
  if (!line.remarks.empty()) append_wrapped(text, capitalized(joined(line.remarks, "; ")) + ".", 0, options.columns);
  std::string rest;
  if (!is_range) {
    for (const std::string& effect : options.is_verbose ? effects(plan, outcome) : std::vector<std::string>())
      rest += "  " + one_line(effect) + "\n";
    rest = with_broken_lines(rest + after_verdict(plan, outcome, options), options.columns);
  } else if (!options.is_quiet) {
    rest = commands_of_range(plan, outcome, options);
  }
  const std::string_view word = is_range ? word_of(*options.range) : word_of(outcome);
  text += paint(word, ink_of_word(word), options.colour) + "  ";
  const std::string scope = plan.config.has_application() ? "" : " · " + scope_text(plan, is_range);
  append_parts(text, line.text + scope, " · ", word.size() + 2, options.columns, word.size() + 2);
  return text + rest;
}

std::string text_of_seed(const sim::Outcome& outcome, const TextOptions& options) {
  const std::string_view word = word_of(outcome);
  const std::string seed = fmt::format("seed {}  ", outcome.seed);
  std::string text = seed + paint(word, ink_of_word(word), options.colour) + "  ";
  const std::string run = fmt::format("{} events, fingerprint {}", grouped(outcome.events), hex16(outcome.fingerprint));
  append_parts(text, verdict_line(findings_of(outcome), run, "").text, " · ", seed.size(), options.columns,
               seed.size() + word.size() + 2);
  return text;
}

std::string text_of_tally(const sim::Summary& summary) {
  const std::vector<sim::RunResult>& runs = summary.runs;
  std::map<sim::Verdict, std::uint64_t, std::greater<>> others;
  for (const sim::RunResult& run : runs) {
    if (run.verdict != sim::Verdict::passed) ++others[run.verdict];
  }
  std::vector<std::string> parts{grouped(static_cast<std::uint64_t>(count_passed(summary))) + " passed"};
  for (const auto& [verdict, count] : others)
    parts.push_back(fmt::format("{} {}", grouped(count), sim::text_of(verdict)));
  std::string text = fmt::format("{}: {}", counted(std::ssize(runs), "seed"), joined(parts, ", "));
  const auto append = [&](std::int64_t sim::RunResult::*lost, std::string_view cause) {
    const sim::RunResult& worst = *std::ranges::max_element(runs, {}, lost);
    if (worst.*lost == 0) return;
    text += fmt::format("; {} lost acknowledged records {}, at most {} (seed {})",
                        grouped(static_cast<std::uint64_t>(std::ssize(runs) - std::ranges::count(runs, 0, lost))),
                        cause, grouped(static_cast<std::uint64_t>(worst.*lost)), worst.moment.seed);
  };
  append(&sim::RunResult::lost_to_bugs, "to a Kafka bug");
  append(&sim::RunResult::lost_by_design, "by design");
  const auto is_own = [](const sim::RecordedFault& fault) { return fault.applied.at >= sim::Time{0}; };
  if (summary.worst_moment.times.empty() && model::has_any(summary.worst.faults, is_own))
    text += "; the faults did not move";
  if (summary.worst.expectations.empty()) text += fmt::format("; {}", kNoLimit);
  return text + "\n";
}

}  // namespace reports
