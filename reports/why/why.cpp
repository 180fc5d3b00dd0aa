#include "reports/why/why.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>

#include "reports/story/step_words.h"
#include "reports/text/colour.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/standstill.h"
#include "reports/why/wrong_step_report.h"

namespace reports {
namespace {

using sim::Cause;
using sim::LinkKind;

std::string event_text(Cause step) { return step.is_event() ? "event " + grouped(step.event()) : ""; }

// A list of steps, each with its number from 1.
class Told {
 public:
  // All but the steps outlive it. `partition`: what the question is about, if it is one's.
  Told(const StepWords& words, const sim::CausalRun& run, const sim::Slice& slice,
       std::optional<model::PartitionId> partition, std::vector<Cause> steps)
      : words_(words), run_(run), slice_(slice), partition_(partition), steps_(std::move(steps)) {
    for (const Cause step : steps_) {
      time_ = std::max(time_, time(step).size());
      who_ = std::max(who_, width_of(words_.who(step)));
      event_ = std::max(event_, width_of(event_text(step)));
    }
  }

  std::string line(std::size_t i, const WhyOptions& options) const {
    const Cause step = steps_[i];
    const std::string who = padded(words_.who(step), who_);
    const Ink ink = step.is_fault() ? Ink::yellow : Ink::bold;
    const std::size_t digits = std::to_string(steps_.size()).size();
    std::string text = fmt::format("{:>{}}.  {:>{}}  {}  {}  ", i + 1, digits, time(step), time_,
                                   paint(who, ink, options.colour), padded(event_text(step), event_));
    const std::size_t indent = digits + 1 + 2 + time_ + 2 + who_ + 2 + event_ + 2;
    const std::string because = reasons(step);
    append_wrapped(text, words_.what(step, partition_) + (because.empty() ? "" : " — " + because), indent,
                   options.columns);
    return text;
  }

 private:
  std::string time(Cause step) const { return seconds_text(run_.at(step).us); }

  // 0: it is not told.
  std::size_t number(Cause step) const {
    const auto found = std::find(steps_.begin(), steps_.end(), step);
    return found == steps_.end() ? 0 : static_cast<std::size_t>(found - steps_.begin()) + 1;
  }

  std::string numbers(Cause step, LinkKind kind) const {
    std::vector<std::string> texts;
    for (const sim::Link& link : slice_.links) {
      if (link.to == step && link.kind == kind && number(link.from) != 0)
        texts.push_back(std::to_string(number(link.from)));
    }
    return texts.empty() ? "" : (texts.size() == 1 ? "step " : "steps ") + listed(texts);
  }

  // "no message came after 9.023 s, because of step 1"
  std::string missing(Cause step, LinkKind kind, const char* what) const {
    std::uint64_t last = 0;
    for (const sim::Link& link : slice_.links) {
      if (link.to == step && link.kind == kind) last = std::max(last, link.last);
    }
    const std::string since = last == 0 ? "" : fmt::format(" after {} s", seconds_text(run_.event(last).at.us));
    return fmt::format("no {}{}, because of {}", what, since, numbers(step, kind));
  }

  static std::string way(const sim::Link& link, std::size_t from) {
    if (link.kind == LinkKind::timer && link.through.empty()) return fmt::format("a timer that step {} set", from);
    if (link.kind == LinkKind::connection && link.through.empty()) return fmt::format("through step {}", from);
    if (link.kind == LinkKind::fault && link.through.empty()) return fmt::format("caused by step {}", from);
    if (link.through.empty()) return fmt::format("sent in step {}", from);
    return fmt::format("follows from step {}", from);
  }

  std::vector<const sim::Link*> ways_to(Cause step) const {
    std::vector<const sim::Link*> ways;
    for (const sim::Link& link : slice_.links) {
      const bool is_way = link.kind == LinkKind::message || link.kind == LinkKind::timer ||
                          link.kind == LinkKind::connection || link.kind == LinkKind::fault;
      if (link.to == step && is_way && number(link.from) != 0) ways.push_back(&link);
    }
    return ways;
  }

 public:
  // "no message came after 9.023 s, because of step 1; follows from step 3"
  std::string reasons(Cause step) const {
    std::vector<std::string> parts;
    if (!numbers(step, LinkKind::not_copied).empty()) {
      parts.push_back(missing(step, LinkKind::not_copied, "record was copied"));
    }
    if (!numbers(step, LinkKind::silence).empty()) parts.push_back(missing(step, LinkKind::silence, "message came"));
    const std::vector<const sim::Link*> ways = ways_to(step);
    if (ways.size() == 1) parts.push_back(way(*ways.front(), number(ways.front()->from)));
    if (ways.size() > 1) {
      std::vector<std::string> numbers;
      for (const sim::Link* link : ways) numbers.push_back(std::to_string(number(link->from)));
      parts.push_back("follows from steps " + listed(numbers));
    }
    const auto add = [&](LinkKind kind, const char* format) {
      const std::string which = numbers(step, kind);
      if (!which.empty()) parts.push_back(fmt::format(fmt::runtime(format), which));
    };
    add(LinkKind::held_back, "delayed by {}");
    add(LinkKind::undoing, "the end of {}");
    add(LinkKind::trigger, "triggered by {}");
    add(LinkKind::decided, "decided in {}");
    add(LinkKind::state, "depends on {}");
    add(LinkKind::needed, "does not happen without {}");
    return joined(parts, "; ");
  }

 private:
  const StepWords& words_;
  const sim::CausalRun& run_;
  const sim::Slice& slice_;
  std::optional<model::PartitionId> partition_;
  std::vector<Cause> steps_;
  std::size_t time_ = 0, who_ = 0, event_ = 0;
};

// What was found by running again without the faults.
class Tried {
 public:
  Tried(const sim::CausalRun& run, const sim::Explanation& explanation) : needs_(explanation.needs) {
    const std::vector<Cause>& steps = explanation.story.steps;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (steps[i].is_fault()) numbers_.emplace(run.fault(steps[i].fault()).applied.row, i + 1);
    }
  }

  std::string text(bool is_state) const {
    if (!needs_.is_known) {
      return numbers_.empty() ? "no fault is known to have led here"
                              : counted(static_cast<std::int64_t>(numbers_.size()), "fault") + " led here" +
                                    (needs_.has_met_budget ? "; --no-budget tests which are needed" : "");
    }
    if (needs_.tried == 0) return "no fault came before it";
    if (needs_.enough.empty()) {
      return fmt::format("no fault led here: without the {} before it, it {}", needs_.tried == 1 ? "fault" : "faults",
                         is_state ? "is the same" : "still happens");
    }
    std::vector<std::string> parts = without_each(is_state);
    std::vector<std::size_t> others;
    std::set_difference(needs_.enough.begin(), needs_.enough.end(), needs_.each.begin(), needs_.each.end(),
                        std::back_inserter(others));
    if (!others.empty()) {
      parts.push_back(fmt::format("{} led here too, but without {} alone something else does the same",
                                  listed(others, "and"), others.size() == 1 ? "it" : "one of them"));
    }
    return joined(parts, "; ") + " (tried with the same seed)";
  }

 private:
  // Faults without which the same comes instead are told together.
  std::vector<std::string> without_each(bool is_state) const {
    std::vector<std::pair<std::string, std::vector<std::size_t>>> by_text;
    for (std::size_t i = 0; i < needs_.each.size(); ++i) {
      const sim::Instead& instead = needs_.instead[i];
      const std::string text = is_state     ? "would be " + instead.value
                               : instead.at ? fmt::format("comes at {} s", seconds_text(instead.at->us))
                                            : "does not happen";
      auto known = std::find_if(by_text.begin(), by_text.end(), [&](const auto& one) { return one.first == text; });
      if (known == by_text.end()) known = by_text.insert(by_text.end(), {text, {}});
      known->second.push_back(needs_.each[i]);
    }
    std::vector<std::string> parts;
    for (const auto& [text, rows] : by_text) parts.push_back(fmt::format("without {} it {}", listed(rows, "or"), text));
    return parts;
  }

  std::string listed(const std::vector<std::size_t>& rows, const char* last) const {
    std::vector<std::size_t> numbers;
    for (const std::size_t row : rows) numbers.push_back(numbers_.at(row));
    std::sort(numbers.begin(), numbers.end());
    std::string text;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      text += i == 0 ? "" : i + 1 == numbers.size() ? fmt::format(" {} ", last) : ", ";
      text += std::to_string(numbers[i]);
    }
    return text;
  }

  const sim::Needs& needs_;
  std::map<std::size_t, std::size_t> numbers_;  // in the story, by row of the plan
};

std::string place_text(const sim::CausalRun& run, const sim::Slice& story, bool is_state) {
  if (story.targets.empty()) return is_state ? "since the beginning" : "at the end of the run";
  const Cause last = story.targets.back();
  return fmt::format("{}{} at {} s", is_state ? "since " : "", last.is_event() ? event_text(last) : "a fault",
                     seconds_text(run.at(last).us));
}

}  // namespace

std::string text_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                        const WhyOptions& options) {
  const sim::Slice& story = explanation.story;
  std::string text;
  append_wrapped(text,
                 fmt::format("why {}: {}, in {} with seed {}", options.question,
                             place_text(run, story, options.is_state), plan.file, run.outcome.seed),
                 0, options.columns);
  if (options.colour) text = paint(text.substr(0, text.size() - 1), Ink::bold, true) + "\n";
  text += "\n";
  if (options.wrong_step != nullptr) text += text_of_wrong_step(plan, run, *options.wrong_step, options.columns) + "\n";
  const StepWords words(plan, run);
  const Told told(words, run, story, explanation.partition, story.steps);
  for (std::size_t i = 0; i < story.steps.size(); ++i) {
    text += told.line(i, options);
    for (const sim::Repeated& one : explanation.repeated) {
      if (one.step == story.steps[i]) text += fmt::format("{:>9}… {} more like this\n", "", grouped(one.times));
    }
  }
  const std::vector<std::string> standstill = standstill_sentences(plan, run, explanation.finding);
  if (!story.steps.empty()) text += "\n";
  for (const std::string& sentence : standstill) append_wrapped(text, sentence, 0, options.columns);
  // A fault that killed the leader did not change who leads, but "no fault led here" would mislead.
  if (options.is_state && !standstill.empty() && explanation.needs.enough.empty()) return text;
  if (!standstill.empty()) text += "\n";
  append_wrapped(text, Tried(run, explanation).text(options.is_state), 0, options.columns);
  return text;
}

std::vector<ReasonedStep> reasoned_steps(const StepWords& words, const sim::CausalRun& run, const sim::Slice& slice,
                                         const std::vector<Cause>& steps) {
  const Told told(words, run, slice, {}, steps);
  std::vector<ReasonedStep> reasoned;
  for (const Cause step : steps) reasoned.push_back({step, words.what(step), told.reasons(step)});
  return reasoned;
}

std::string short_why(const sim::Plan& plan, const sim::CausalRun& run, std::size_t invariant,
                      const std::string& command) {
  constexpr std::size_t kBriefLines = 8;
  const sim::Question question = sim::question_of_breach(run, invariant);
  if (question.targets.empty()) {
    std::string text = fmt::format("why: {}\n", command);
    for (const std::string& sentence : standstill_sentences(plan, run, question.finding))
      text += "  " + sentence + "\n";
    return run.outcome.invariants[invariant].broken ? text : "";
  }
  const sim::Explanation explanation = sim::explain(plan, run, question);
  const sim::Slice& story = explanation.story;
  const std::vector<Cause> steps = sim::essence_of(story, kBriefLines - 2);
  std::string text = fmt::format("why: {}\n", command);
  const StepWords words(plan, run);
  const Told told(words, run, story, explanation.partition, steps);
  // A line for each: a terminal breaks what is longer.
  const WhyOptions options{false, 10'000, {}, false};
  for (std::size_t i = 0; i < steps.size(); ++i) text += "  " + told.line(i, options);
  if (story.steps.size() > steps.size()) {
    text += fmt::format("  … {}\n", counted(static_cast<std::int64_t>(story.steps.size() - steps.size()), "more step"));
  }
  return text;
}

}  // namespace reports
