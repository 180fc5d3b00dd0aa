// The causes of an event: as numbered prose for people, as diagrams, as JSON.
//
//   1.  10.000  FAULT             pause b1 (controller, leader of t-1) for 25 s
//   2.  16.205  zk     event 801  session of b1 expired: /controller and … are gone — no message came after 9.023 s,
//   because of step 1
//   3.  16.210  zk     event 812  b3: controller, epoch 2 (was b1, epoch 1) — follows from step 2
//
//   without 1 it does not happen (tried with the same seed)
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/story/step_words.h"
#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"
#include "sim/why/explain.h"

namespace sim {
struct WrongStep;
}

namespace reports {

struct WhyOptions {
  bool colour = false;
  std::size_t columns = 100;
  std::string question;                        // "controller_elected"
  bool is_state = false;                       // it asks for a state, and the last target is what made it so
  const sim::WrongStep* wrong_step = nullptr;  // of a safety violation; it is shown before the causes
};

std::string text_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                        const WhyOptions& options);

struct ReasonedStep {
  sim::Cause step;
  std::string what;
  std::string why;  // "follows from step 3": numbers are those of the steps, from 1
};
// Some of a slice's steps, in their order.
std::vector<ReasonedStep> reasoned_steps(const StepWords& words, const sim::CausalRun& run, const sim::Slice& slice,
                                         const std::vector<sim::Cause>& steps);

// A sequence diagram: steps as notes, messages as arrows.
std::string mermaid_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation);
std::string dot_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation);
std::string json_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                        const std::string& question, const sim::WrongStep* wrong_step,
                        const std::optional<sim::Episode>& episode,
                        const std::function<void(JsonWriter&)>& write_more = {});

// The most important steps that led to a broken invariant, at most eight lines without indentation. For a liveness
// invariant, the sentences of standstill.h instead. Empty: it held. `command` shows the rest.
std::string short_why(const sim::Plan& plan, const sim::CausalRun& run, std::size_t invariant,
                      const std::string& command);

}  // namespace reports
