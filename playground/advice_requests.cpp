#include "playground/advice_requests.h"

#include <algorithm>

#include "playground/run_requests.h"
#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/harm_table.h"
#include "reports/run/setting_defaults.h"
#include "scenarios/loader.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/fault_moment.h"
#include "sim/why/tested_waits.h"
#include "tools/remedies/advice_report.h"
#include "tools/remedies/change_sentence.h"
#include "tools/remedies/explained_harms.h"

namespace playground {
namespace {

// A click gives a fault an exact time, but only a window has races.
sim::Plan at_any_moment(sim::Plan plan, model::Duration period) {
  if (!has_windows(plan)) make_movable(plan, period);
  return plan;
}

ProblemList keep_range(const scenarios::Value& request, Session& session) {
  const std::string text(text_member(request, "text"));
  if (session.range != nullptr && session.range->text == text) return {};
  scenarios::Result<sim::Plan> loaded = load_within_limits(request);
  if (!loaded.value) return loaded.errors;
  const model::Duration period = longest_period(*loaded.value);
  session.range = std::make_unique<KeptRange>(KeptRange{text, at_any_moment(std::move(*loaded.value), period), period});
  const sim::Variant variant{&session.range->plan, &session.range->summary};
  const sim::Experiment experiment{.caveats_of = reports::range_caveats};
  run_range(experiment, {&variant, 1},
            has_windows(session.range->plan) ? std::nullopt : std::optional(sim::kFewMoments));
  return {};
}

// A remedy keeps the window of a fault in words.
scenarios::LoadOptions options_with(const remedies::Proposal& proposal, const sim::Plan& plan) {
  scenarios::LoadOptions options;
  if (plan.origins.has_typed_faults) options.edits.period = longest_period(plan);
  add_to_load_options(proposal, options);
  return options;
}

std::optional<sim::Plan> changed_plan(const std::string& text, const scenarios::LoadOptions& options) {
  std::optional<sim::Plan> plan = load_scenario("", text, options).value;
  if (!plan) return plan;
  const std::vector<ProblemList> problems = scenarios::apply_settings(*plan, options.settings);
  return std::ranges::all_of(problems, [](const ProblemList& some) { return some.empty(); }) ? plan : std::nullopt;
}

// Writes the members of a bar. An open bar is a lower bound, because the run ended during the harm.
void write_bar(reports::JsonWriter& json, const std::vector<sim::Measure>& measures, const std::string& text) {
  const sim::Measure worst = worst_of(measures);
  json.member("text", text);
  json.member("least", std::ranges::min(measures).value);
  json.member("most", worst.value);
  json.member("is_open", !worst.is_exact());
}

// Returns the edits that turn the user's scenario into the range's run at this moment.
std::string edits_for_moment(const KeptRange& kept, const sim::Moment& moment) {
  const sim::Plan plan = plan_at(kept.plan, moment);
  scenarios::LoadOptions options;
  if (moment.shift.us > 0) options.edits.write_shift = scenarios::spelled_time({moment.shift.us});
  scenarios::Value changed = scenarios::edited_scenario(kept.text, options);
  // The loader puts the steps of the boot before the faults of the text.
  auto& written = member_in(changed, "faults").items;
  auto planned = plan.faults.rbegin();
  for (auto fault = written.rbegin(); fault != written.rend() && planned != plan.faults.rend(); ++fault, ++planned) {
    if (planned->window) member_in(*fault, "at") = scenarios::time_value({planned->at.us});
  }
  if (!plan.origins.has_open_end) member_in(changed, "until") = scenarios::time_value({plan.until.us});
  scenarios::write_moved_clients(plan, changed);
  member_in(changed, "seed") = scenarios::integer_value(static_cast<std::int64_t>(plan.seed));
  return json_of(edits_between(scenarios::tree_of_json(kept.text), changed));
}

// `seen` holds the harms of the user's own run.
void write_harm_bars(reports::JsonWriter& json, const KeptRange& kept, const sim::Harms& seen) {
  const sim::Summary& summary = kept.summary;
  json.key("harms");
  json.begin_array();
  for (std::size_t harm = 0; harm < sim::kEpisodeKinds; ++harm) {
    const auto is_absent = [&](const sim::RunResult& run) { return reports::adds_nothing(run.harms, harm); };
    if (std::ranges::all_of(summary.runs, is_absent)) continue;
    const bool needs_race = worst_of(measures_of(summary.typical(), harm)).value == 0;
    json.begin_object();
    json.member("label", sim::kHarmMeasures[harm].label);
    json.member("is_time", sim::kHarmMeasures[harm].is_time());
    write_bar(json, measures_of(summary.runs, harm),
              reports::range_text(summary, harm) + (needs_race ? ", in a race" : ""));
    if (seen[harm].value == 0 && has_windows(kept.plan)) {
      json.key("worst_run");
      json.raw(edits_for_moment(kept, worst_run_for(summary, harm).moment));
    }
    json.end_object();
  }
  json.end_array();
}

// The run for which remedies are sought, and the harms that they should cure.
struct Subject {
  sim::Plan plan;
  sim::Outcome outcome;
  remedies::AdviceRequest request;
  std::vector<std::size_t> unseen{};  // the harms that the user's own run lacks
};

// The remedies are those of `why` for the user's own run. If another moment or a race has another harm, that run is
// taken, and both harms are cured in it.
Subject subject_of(sim::Plan own, const KeptRange& kept) {
  Subject worst{plan_of_run(kept.plan, kept.summary.worst_moment, kept.summary.worst), kept.summary.worst, {}};
  std::vector<std::size_t>& harms = worst.request.harms;
  harms = remedies::harms_to_cure(worst.plan, worst.outcome, "");
  if (has_windows(kept.plan)) worst.request.range = &kept.summary;
  if (has_windows(own)) return worst;
  sim::Outcome outcome = sim::run(own, {.keep_figures = true, .decides_liveness = true});
  const std::vector<std::size_t> own_harms = remedies::harms_to_cure(own, outcome, "");
  if (worst.request.range == nullptr || own_harms == harms) return {std::move(own), std::move(outcome), {own_harms}};
  const sim::Harms& seen = outcome.impact.harms;
  std::ranges::copy_if(harms, std::back_inserter(worst.unseen), [&](std::size_t one) { return seen[one].value == 0; });
  for (const std::size_t harm : own_harms) {
    if (!std::ranges::contains(harms, harm) && worst.outcome.impact.harms[harm].value > 0) harms.push_back(harm);
  }
  return worst;
}

void write_remedy(reports::JsonWriter& json, const KeptRange& kept, const remedies::Advice& advice,
                  const remedies::Trial& trial, bool is_seen) {
  const remedies::OfferWords words = words_of_offer(advice, trial);
  const std::string& text = kept.text;
  const scenarios::LoadOptions options = options_with(trial.proposal, kept.plan);
  scenarios::Value changed = edited_scenario(text, options);
  write_options(changed_plan(text, options).value(), options, changed);
  json.begin_object();
  json.member("change", words.change);
  json.member("sentence", change_sentence(trial.proposal));
  json.member("options", words.options);
  json.member("harm", sim::kHarmMeasures[trial.harm].label);
  for (const bool is_after : {false, true}) {
    json.key(is_after ? "after" : "before");
    json.begin_object();
    write_bar(json, measures_of(is_after ? trial.runs : advice.before, trial.harm),
              is_after ? words.after : words.before);
    json.end_object();
  }
  json.member("is_seen", is_seen);
  json.member("price", words.price);
  json.member("is_trade_off", trial.proposal.kind == remedies::Kind::weakens_durability);
  json.key("edits");
  json.raw(json_of(edits_between(scenarios::tree_of_json(text), changed)));
  json.end_object();
}

}  // namespace

ProblemList answer_range(const scenarios::Value& request, Session& session, reports::JsonWriter& json) {
  ProblemList problems = keep_range(request, session);
  if (!problems.empty()) return problems;
  const auto& [text, plan, period, summary] = *session.range;
  json.member("tried", reports::assumptions_sentence(plan) + " Tried " + reports::runs_text(summary) + ".");
  json.member("range", reports::range_sentences(plan, summary));
  const sim::Outcome own = sim::run(load_within_limits(request).value.value(), {.keep_figures = true});
  write_harm_bars(json, *session.range, own.impact.harms);
  json.member("settings", reports::responsible_settings(plan, summary.worst.impact));
  std::vector<std::string> caveats(summary.caveats.begin(), summary.caveats.end());
  for (const std::string& note : reports::answer_notes(plan, worst_harms_of(summary)))
    caveats.push_back("note: " + note);
  json.list("caveats", caveats);
  return {};
}

ProblemList answer_advice(const scenarios::Value& request, Session& session, reports::JsonWriter& json) {
  ProblemList problems = keep_range(request, session);
  if (!problems.empty()) return problems;
  const KeptRange& kept = *session.range;
  Subject subject = subject_of(load_within_limits(request).value.value(), kept);
  const bool has_range = subject.request.range != nullptr;
  sim::test_waits(subject.plan, subject.outcome);
  const remedies::Loader load = [&](remedies::Proposal& proposal) {
    std::optional<sim::Plan> changed = changed_plan(kept.text, options_with(proposal, kept.plan));
    return changed && has_range ? std::optional(at_any_moment(*std::move(changed), kept.period)) : changed;
  };
  const scenarios::Value scenario = scenarios::edited_scenario(kept.text, {});
  const remedies::Advice advice =
      remedies::find_remedies({subject.plan, subject.outcome, scenario, load}, subject.request);
  const char* without_harm = subject.outcome.impact.episodes.empty()
                                 ? "This run has no harm to cure."
                                 : "An invariant is broken, and no setting mends that.";
  json.member("note", advice.harms.empty() ? without_harm : remarks_on(advice));
  json.member("moments", has_range ? 0 : advice.before.size());
  json.key("remedies");
  json.begin_array();
  for (const remedies::Trial& trial : advice.trials) {
    if (trial.is_recommended)
      write_remedy(json, kept, advice, trial, !std::ranges::contains(subject.unseen, trial.harm));
  }
  json.end_array();
  return {};
}

}  // namespace playground
