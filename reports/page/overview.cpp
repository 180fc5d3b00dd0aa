#include "reports/page/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/run/harm_totals.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/setting_defaults.h"
#include "reports/story/fault_words.h"
#include "reports/story/waits.h"
#include "reports/text/words.h"
#include "sim/run/impact/impact.h"

namespace reports {
namespace {

using sim::EpisodeKind;

std::string wait_headline(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode* episode) {
  if (episode != nullptr)
    return capitalized(harm_in_brief(plan.config, *episode)) + total_beside(outcome.impact, *episode) + ".";
  const std::string clients = clients_sentence(plan, outcome);
  return clients.empty() ? "There was no outage." : clients;
}

// It is empty if no record was harmed.
std::string records_headline(const sim::Impact& impact) {
  const sim::Harms& harms = impact.harms;
  std::vector<std::string> parts;
  const auto add = [&](sim::Measure measure, std::string_view fate) {
    const std::int64_t count = measure.value;
    if (count > 0) parts.push_back(fmt::format("{} {} {}", counted(count, "record"), count == 1 ? "is" : "are", fate));
  };
  if (impact.has_lost_metadata) parts.emplace_back("Metadata is lost");
  add(harms[static_cast<std::size_t>(EpisodeKind::records_lost)], "lost");
  add(harms[static_cast<std::size_t>(EpisodeKind::records_skipped)], "skipped");
  if (const std::int64_t failed = harms[static_cast<std::size_t>(EpisodeKind::records_failed)].value; failed > 0)
    parts.push_back(counted(failed, "record") + " failed");
  add(harms[static_cast<std::size_t>(EpisodeKind::records_duplicated)], "duplicated");
  add(harms[static_cast<std::size_t>(EpisodeKind::records_read_again)], "read again");
  add(harms[static_cast<std::size_t>(EpisodeKind::records_reordered)], "out of order");
  add(harms[sim::harm_index("records_stuck")], "still waiting");
  return parts.empty() ? "" : listed(parts) + ".";
}

void write_phases(JsonWriter& json, const sim::Plan& plan, const sim::Episode* episode) {
  json.key("phases");
  json.begin_array();
  for (const Wait& wait : episode == nullptr ? std::vector<Wait>() : waits_of(plan, episode->phases)) {
    json.begin_object();
    json.member("title", title_of(wait.phases.front().kind));
    json.member("text", wait.text);
    json.member("setting", wait.phases.front().setting);
    json.member("length", wait.length.us);
    json.list("from", wait.phases, [](const sim::Phase& phase) { return phase.from.us; });
    json.list("until", wait.phases, [](const sim::Phase& phase) { return phase.until.us; });
    json.end_object();
  }
  json.end_array();
}

// A slow producer notices a fault only with its next record, so the first phase is shorter than the timeout behind it.
std::string origin_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode* episode) {
  if (episode == nullptr || !sim::is_client_wait(episode->kind)) return "";
  const sim::AppliedFault* cause = nullptr;
  for (const std::int32_t fault : episode->faults) {
    const sim::AppliedFault& applied = outcome.faults[static_cast<std::size_t>(fault)].applied;
    if (applied.at <= episode->from) cause = &applied;
  }
  if (cause == nullptr || episode->from - cause->at < sim::kNoticed) return "";
  return fmt::format("The {} began to wait {} after {}, and these times count from then.",
                     traffic_of(plan.config, *episode), rounded(episode->from - cause->at), cause_text(plan, *cause));
}

void write_impact_panel(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Impact& impact = outcome.impact;
  const std::optional<sim::Episode> wait = worst_wait(impact);
  const sim::Episode* worst = wait ? &*wait : nullptr;
  const bool keeps_all = !impact.has_lost_metadata && impact.harms[sim::harm_index("records_lost")] == sim::exactly(0);
  json.member("headline", wait_headline(plan, outcome, worst));
  json.member("harm", records_headline(impact));
  json.member("relief", keeps_all ? "No record is lost." : "");
  if (worst != nullptr) json.list("episode", std::vector{worst->from.us, worst->until.us});
  if (!impact.episodes.empty())
    json.list("harmed", std::vector{impact.episodes.front().from.us,
                                    std::ranges::max(impact.episodes, {}, &sim::Episode::until).until.us});
  json.member("settings", responsible_settings(plan, impact));
  json.member("origin", origin_sentence(plan, outcome, worst));
  write_phases(json, plan, worst);
  std::vector<std::string> notes = impact_lines(plan, outcome, false);
  std::erase_if(notes, [](const std::string& line) { return line.starts_with(' ') || line.starts_with("No "); });
  for (std::string& note : notes) {
    if (const std::size_t hint = note.find(" (-v "); hint != std::string::npos)
      note.replace(hint, std::string::npos, ".");
  }
  std::string recovery = recovery_line(plan, outcome);
  if (recovery.starts_with("at ")) recovery = "A" + recovery.substr(1) + ".";
  json.member("recovery", recovery);
  if (std::string line = redundancy_line(impact); !line.empty()) notes.push_back(std::move(line));
  json.list("notes", notes);
  json.list("caveats", caveat_lines(plan, outcome));
}

// A fault is in force for as long as one of its impairments lasts.
void write_bands(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  std::map<std::uint32_t, sim::Time> ends;
  for (const sim::ImpairmentSpan& span : sim::spans_of(outcome.impairments))
    ends[span.what.fault] = std::max(ends[span.what.fault], std::min(span.until, plan.until));
  json.key("bands");
  json.begin_array();
  for (const sim::RecordedFault& fault : outcome.faults) {
    const sim::AppliedFault& applied = fault.applied;
    if (applied.undo || (applied.at.us < 0 && ends[applied.number].us <= 0)) continue;
    json.begin_object();
    json.member("of", applied.row);
    json.member("from", applied.at.us);
    json.member("until", std::max(applied.at, ends[applied.number]).us);
    json.member("text", cause_text(plan, applied).substr(std::string_view("the ").size()));
    json.end_object();
  }
  json.end_array();
}

}  // namespace

void write_overview(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Series& series = outcome.impact.series;
  json.begin_object();
  json.member("until", plan.until.us);
  json.member("step", series.step.us);
  // A rate is taken over the pause between two records, or else a slow producer would seem to burst.
  const auto fastest = std::ranges::min_element(plan.config.producers, {}, &model::ProducerConfig::interval);
  json.member("rateSamples", plan.config.producers.empty() ? 1 : (fastest->interval.us - 1) / series.step.us + 1);
  json.member("hasProducers", !plan.config.producers.empty());
  json.member("hasConsumers", !plan.config.consumers.empty());
  json.key("series");
  json.begin_object();
  for (const sim::SampleColumn& column : sim::kSampleColumns)
    json.list(column.name, series.samples, [&](const sim::Sample& sample) { return sample.*column.member; });
  json.end_object();
  write_bands(json, plan, outcome);
  write_impact_panel(json, plan, outcome);
  json.end_object();
}

}  // namespace reports
