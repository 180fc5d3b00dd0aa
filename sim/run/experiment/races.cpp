#include "sim/run/experiment/races.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/boot.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/story_end.h"

namespace sim {

std::string_view name_of(Race race) {
  switch (race) {
    case Race::uncopied:
      return "appended but not copied";
    case Race::unanswered:
      return "committed but not answered";
    case Race::uncommitted:
      return "read but not committed";
    case Race::after_heartbeat:
      return "just after a heartbeat";
    case Race::after_isr_check:
      return "just after a check of the ISR";
    case Race::none:
      break;
  }
  return "";
}

Race race_for(EpisodeKind harm) {
  if (harm == EpisodeKind::records_read_again) return Race::uncommitted;
  return harm == EpisodeKind::records_lost ? Race::uncopied : Race::unanswered;
}

bool is_exposed(const model::ProducerConfig& producer, EpisodeKind harm) {
  if (harm == EpisodeKind::records_lost) return producer.acks != model::Acks::all;
  if (producer.acks == model::Acks::none) return false;
  if (harm == EpisodeKind::records_failed) return producer.retries == 0;
  const bool repeats = !producer.enable_idempotence && producer.retries > 0;
  if (harm == EpisodeKind::records_reordered) return repeats && producer.max_in_flight > 1;
  return repeats && harm == EpisodeKind::records_duplicated;
}

Moment moment_of(const Plan& plan) {
  Moment moment{.seed = plan.seed, .shift = plan.write_shift};
  for (const auto& [window, at] : windows_of(plan)) {
    if (window != plan.schedule) moment.times.push_back(at);
  }
  if (plan.schedule) moment.times.push_back(plan.schedule->first + plan.schedule_shift);
  return moment;
}

Plan plan_at(Plan plan, const Moment& moment) {
  plan.seed = moment.seed;
  fit_boot(plan);
  auto at = moment.times.begin();
  for (const auto& drawn : windows_of(plan)) {
    if (drawn.first != plan.schedule) set_time(plan, drawn.first, *at++);
  }
  if (plan.schedule) set_time(plan, *plan.schedule, *at);
  shift_writes(plan, moment.shift);
  return plan;
}

Plan plan_of_run(const Plan& plan, const Moment& moment, const Outcome& outcome) {
  Plan timed = plan_at(plan, moment);
  const bool was_trial = outcome.until < timed.until;
  const Time end = was_trial && plan.origins.has_open_end ? end_of_story(timed, outcome) : outcome.until;
  const model::Duration more = std::max(end - timed.until, model::Duration{});
  return with_later_end(std::move(timed), more);
}

}  // namespace sim
