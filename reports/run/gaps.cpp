#include "reports/run/gaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "model/rules/gaps.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::vector<std::string> invariant_names(model::RowSet invariants) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < model::invariants().size(); ++i) {
    if (model::contains(invariants, i)) names.emplace_back(model::invariants()[i].name);
  }
  return names;
}

// "for t-0 on b2 from 10.000 s to 14.250 s"
std::string opening_text(const sim::Plan& plan, const model::OpenGap& gap) {
  std::string text;
  if (gap.what.has_partition) text += fmt::format("for {} ", plan.config.name_of(gap.what.partition));
  if (gap.what.broker != model::kNoNode) text += fmt::format("on {} ", plan.config.name_of(gap.what.broker));
  if (!gap.until) return fmt::format("{}since {} s", text, seconds_text(gap.since.us));
  return fmt::format("{}from {} s to {} s", text, seconds_text(gap.since.us), seconds_text(gap.until->us));
}

}  // namespace

std::string gaps_in_detail(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::map<model::GapId, std::vector<const model::OpenGap*>> openings;
  for (const model::OpenGap& gap : outcome.gaps) openings[gap.what.gap].push_back(&gap);
  std::string text;
  for (const auto& [id, all] : openings) {
    model::RowSet suspended = 0;
    for (const model::OpenGap* gap : all) suspended |= gap->suspended;
    const model::Gap& row = model::row_of(id);
    text += fmt::format("{} ({}) was open {}", row.name,
                        row.kind == model::GapKind::kafka_bug ? "a Kafka bug" : "by design",
                        opening_text(plan, *all.front()));
    if (all.size() > 1) text += ", and " + counted(std::ssize(all) - 1, "more time");
    text += suspended == 0 ? "; every invariant was checked\n"
                           : "; not checked: " + joined(invariant_names(suspended), ", ") + "\n";
  }
  return text;
}

void write_gaps(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  json.key("gaps");
  json.begin_array();
  for (const model::OpenGap& gap : outcome.gaps) {
    const model::Gap& row = model::row_of(gap.what.gap);
    json.begin_object();
    json.member("name", row.name);
    json.member("kafka_bug", row.kind == model::GapKind::kafka_bug);
    json.member("scope", model::name_of(row.scope));
    if (gap.what.broker != model::kNoNode) json.member("node", plan.config.name_of(gap.what.broker));
    if (gap.what.has_partition) json.member("partition", plan.config.name_of(gap.what.partition));
    json.member("opened_us", gap.since.us);
    if (gap.until) json.member("closed_us", gap.until->us);
    json.key("suspended");
    json.begin_array();
    for (const std::string& name : invariant_names(gap.suspended)) json.value(name);
    json.end_array();
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
