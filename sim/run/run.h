// One run of a plan, and what came of it.
#pragma once

#include <string>
#include <vector>

#include "model/invariants/gaps/open_gap.h"
#include "model/invariants/invariant.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/trace_ring.h"
#include "sim/run/impact/impact.h"
#include "sim/run/impairment_spans.h"
#include "sim/verdict/check.h"

namespace sim {

struct RecordedFault {
  AppliedFault applied;
  FaultEffect effect;
  std::size_t facts_before = 0;  // of Outcome::facts, those that had been told when it happened
  std::uint64_t events_before = 0;
  model::NodeId controller = model::kNoNode;  // when the fault struck
};
struct ExpectationResult {
  bool decided = false;  // false: the run could not judge it
  bool met = false;
  Time at;                    // when it was decided
  std::string found;          // what was there instead, or the nearest fact of that name
  std::int64_t culprit = 0;   // of a broken invariant: which fact of its pattern's kind broke it, from 1
  bool is_exercised = false;  // of an invariant: the run had a fact that could have broken it
  std::string cure{};         // if it is undecided, for the reason in `found`
  bool needs_later_end = false;
};

struct InvariantResult {  // by model::InvariantId
  std::int64_t exposures = 0;
  bool promised = true;        // false: a known gap of this version of Kafka...
  std::string_view closed_by;  // ...and the change that closed it: "KAFKA-15583"
  bool suspended = false;      // it did not hold at some time, and a gap explains that
  bool is_undecided = false;   // liveness: the last fault has not been over for long enough
  bool broken = false;
  Time at;                  // of the first breach...
  std::uint64_t event = 0;  // ...which this event's step was; 0: found at the end of a quiet stretch
  model::Breach breach;
  std::vector<PastEvent> before;  // the last events at the breach's broker
};

struct Outcome {
  std::uint64_t seed = 0;
  std::uint64_t fingerprint = 0;
  std::uint64_t events = 0;
  model::Duration simulated;
  Time until;       // of the plan that ran
  Time last_fault;  // when the last fault strikes or ends, as far as the run knows; that may be after `until`
  bool awaits_trigger = false;      // the "when" of a fault has not happened yet
  std::vector<RecordedFact> facts;  // if asked for
  std::vector<RecordedFault> faults;
  std::vector<ExpectationResult> expectations;  // by Plan::expectations
  std::vector<InvariantResult> invariants;
  std::vector<model::OpenGap> gaps;  // in the order of their opening
  Impact impact;
  // A limit on records_lost allows the losses, or an expectation {"fact": "record_lost", ...} names each.
  bool losses_are_expected = false;
  std::int64_t failing_loss = 0;   // lost records that nothing allows, if they decide the word of the verdict
  std::int64_t lost_silently = 0;  // lost records of the scenario's producers with acks=0, which have no fact
  // If facts or figures were asked for, has_figures:
  bool has_figures = false;
  std::vector<RecordedImpairment> impairments;
  // From the end of the last fault to the end of the run; negative: one was still at work. What must come back when the
  // faults are over is judged if that was long enough (Invariant::settles).
  model::Duration quiet{-1};
  bool has_skipped_proofs = false;     // the budget has not allowed every rerun that would prove a cause
  std::vector<Check> checks;           // ascending by subject
  Verdict verdict = Verdict::undecided;  // of the checks
};

struct RunOptions {
  bool keep_facts = false;         // every fact but those that come with each record
  bool keep_record_facts = false;  // those too: high_watermark, records_appended, records_acknowledged, ...
  bool keep_figures = false;       // outages, clients, how it ends; with facts they are always there
  Observer* observer = nullptr;    // told everything as well
  bool totals_only = false;        // the figures need no episodes, causes or series, as in a search
  bool keep_metrics = false;       // the series include Kafka's own metrics
  // If Plan::until comes too early to decide a liveness invariant, the run goes on unobserved until it is decided. Only
  // Outcome::invariants and the verdict depend on that part.
  bool decides_liveness = false;
};
Outcome run(const Plan& plan, const RunOptions& options);

class Recorder;
class World;
// Runs the world to the last sample of the impact's series that is due by then.
void take_samples_until(Time until, World& world, Recorder& recorder);
// The rest of run(), for a world that the recorder watches. The world may have begun if the plan has no expectations.
void finish_run(const Plan& plan, World& world, Recorder& recorder, Outcome& outcome);

// Returns what the run has cost, in events, and at least 1. Limits count this instead of time, so that an answer is the
// same on every machine. The set-up and the samples cost about one event for each partition and sample.
std::uint64_t cost_of(const Plan& plan, const Outcome& outcome);

// False if a gap has suspended the invariant, or if the run gave no chance to check a liveness invariant.
bool is_checked(const Outcome& outcome, std::size_t invariant);

// Whether an invariant is broken that fails the run or that the plan expects. Such a run does not go past its end.
bool ends_with_breach(const Plan& plan, const Outcome& outcome);

// Whether the plan expects a violation of this row of the invariants.
bool is_expected(const Plan& plan, std::size_t invariant);

}  // namespace sim
