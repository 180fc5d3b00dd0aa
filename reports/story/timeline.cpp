#include "reports/story/timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "model/base/stable_sort.h"
#include "reports/story/fault_words.h"
#include "reports/story/waits.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/run/impact/mechanisms.h"

namespace reports {
namespace {

// The reasons stand in a column of their own, as long as the sentences before them are of a usual length.
constexpr std::size_t kWhyColumnMax = 56;

// What happened and why, behind `indent` columns; the reason goes to a line of its own where both do not fit on one.
std::string what_and_why(const Line& line, std::size_t what, std::size_t indent, bool colour, std::size_t columns) {
  const auto broken = [&](const std::string& words) {
    std::string text;
    append_wrapped(text, words, indent, columns);
    text.pop_back();
    return text;
  };
  if (line.why.empty()) return paint(broken(line.what), line.ink, colour);
  const std::string why = paint(broken(line.why), Ink::dim, colour);
  const std::size_t wanted = 3 + width_of(line.why), room = columns - std::min(columns, indent);
  const std::size_t width = std::max(what, width_of(line.what));
  if (width + wanted <= room) return paint(padded(line.what, what), line.ink, colour) + "   " + why;
  const bool fits = width_of(line.what) + wanted <= room;
  return paint(broken(line.what), line.ink, colour) + (fits ? "   " : "\n" + std::string(indent, ' ')) + why;
}

// The timeouts that are alike within one episode share a line. A timeout outside every episode has harmed nobody.
void add_timeouts(const model::ClusterConfig& config, const sim::Impact& impact, std::vector<Line>& lines) {
  std::map<std::tuple<std::ptrdiff_t, std::string, std::string>, std::vector<const sim::ClientTimeout*>> alike;
  for (const sim::ClientTimeout& timeout : impact.timeouts) {
    const auto episode = std::ranges::find_if(impact.episodes, [&](const sim::Episode& one) {
      return one.from <= timeout.at && timeout.at <= one.until && std::ranges::contains(one.clients, timeout.client);
    });
    if (episode == impact.episodes.end()) continue;
    const std::string broker = config.name_of(timeout.broker);
    alike[{episode - impact.episodes.begin(),
           timeout.is_connecting ? "gives up connecting to " + broker : "gives up waiting for an answer from " + broker,
           timeout.setting.empty() ? "" : fmt::format("{}={}", timeout.setting, timeout.value)}]
        .push_back(&timeout);
  }
  for (const auto& [key, timeouts] : alike) {
    Line line{timeouts.front()->at, config.name_of(timeouts.front()->client), std::get<1>(key), std::get<2>(key)};
    std::vector<std::string> others;
    for (const sim::ClientTimeout* one : timeouts) {
      if (std::ranges::contains(line.waiting, one->client)) continue;
      if (!line.waiting.empty()) others.push_back(config.name_of(one->client));
      line.waiting.push_back(one->client);
    }
    if (!others.empty()) line.what += " (" + first_few(others, "clients") + " too)";
    if (timeouts.size() > line.waiting.size())
      line.what += fmt::format("  (× {}, until {})", timeouts.size(), seconds_text(timeouts.back()->at.us));
    lines.push_back(std::move(line));
  }
}

// A consumer's wait may be that of a producer, so two episodes can have the same refresh.
void add_refreshes(const model::ClusterConfig& config, const sim::Impact& impact, std::vector<Line>& lines) {
  std::map<std::pair<sim::Time, model::NodeId>, std::string> refreshes;
  for (const sim::Episode& episode : impact.episodes) {
    for (const sim::Phase& phase : stated_phases(episode.phases)) {
      if (phase.kind == sim::PhaseKind::metadata_age && episode.ended && episode.until - phase.until <= sim::kLate)
        refreshes[{phase.until, phase.node}] = fmt::format("{}={}", phase.setting, phase.value);
    }
  }
  for (const auto& [step, setting] : refreshes) {
    lines.push_back({step.first, config.name_of(step.second), "its metadata expires", setting});
    lines.back().waiting = {step.second};
  }
}

}  // namespace

std::vector<Line> timeline_of(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all) {
  std::vector<Line> lines;
  add_timeouts(plan.config, outcome.impact, lines);
  add_refreshes(plan.config, outcome.impact, lines);
  const Telling telling = lists_all || plan.config.has_application() ? Telling::in_short : Telling::without_routine;
  std::ranges::move(narrate(plan, outcome, telling), std::back_inserter(lines));
  model::stable_sort(lines, {}, &Line::at);
  return lines;
}

bool is_line_of(const Line& line, const sim::Plan& plan, const sim::AppliedFault& applied) {
  return line.at == applied.at && line.facts.empty() && line.what == fault_text(plan, applied);
}

std::vector<std::string> rows_of(const std::vector<Line>& lines, bool colour, std::size_t columns) {
  std::size_t who = 5, time = 8, what = 0;
  for (const Line& line : lines) {
    who = std::max(who, width_of(line.who));
    time = std::max(time, seconds_text(line.at.us).size());
    if (!line.why.empty() && width_of(line.what) <= kWhyColumnMax) what = std::max(what, width_of(line.what));
  }
  std::vector<std::string> rows;
  rows.reserve(lines.size());
  for (const Line& line : lines) {
    rows.push_back(fmt::format("{:>{}}  {}  {}\n", seconds_text(line.at.us), time,
                               paint(padded(line.who, who), line.ink == Ink::plain ? Ink::bold : line.ink, colour),
                               what_and_why(line, what, time + 2 + who + 2, colour, columns)));
  }
  return rows;
}

}  // namespace reports
