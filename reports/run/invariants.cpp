#include "reports/run/invariants.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/text.h"
#include "reports/text/words.h"
#include "sim/why/slice.h"

namespace reports {
namespace {

using model::Invariant;
using model::InvariantKind;

std::string fact_line(const sim::Plan& plan, const sim::RecordedFact& told) {
  std::string text = fmt::format("{:>8}  {}  {}", seconds_text(told.at.us), short_name(told.node, plan.config),
                                 model::name_of(told.fact));
  for (const model::FieldText& field : model::fields_of(told.fact, plan.config)) {
    if (field.name == "zxid") continue;
    text += fmt::format(" {}={}", field.name,
                        field.text.find(' ') == std::string::npos ? field.text : "[" + field.text + "]");
  }
  return text;
}

// The last facts of the kinds that the row is about, of the same partition if it is about one.
std::vector<std::string> leading_facts(const sim::Plan& plan, const sim::Outcome& outcome, const Invariant& row,
                                       const sim::InvariantResult& result) {
  constexpr std::size_t kShown = 6;
  const model::FactSet control =
      model::facts_of<model::PartitionStateChanged, model::BecameLeader, model::BecameFollower, model::Truncated,
                      model::LogLost, model::ControllerElected, model::IsrExpandProposed>();
  // The facts that can come too late for a liveness invariant would crowd out the causes.
  const model::FactSet wanted = (row.kind == InvariantKind::safety ? row.facts : 0) | row.exposed_by | control;
  std::vector<std::string> lines;
  const sim::RecordedFact* shown = nullptr;
  for (auto told = outcome.facts.rbegin(); told != outcome.facts.rend() && lines.size() < kShown; ++told) {
    if (told->at > result.at || !model::contains(wanted, told->fact.index())) continue;
    const model::PartitionId* about = model::partition_of(told->fact);
    if (about != nullptr && result.breach.has_partition && *about != result.breach.partition) continue;
    if (std::holds_alternative<model::InvariantViolated>(told->fact)) continue;
    if (sim::cuts_nothing(told->fact)) continue;
    // A log that grows record by record would hide what happened to it before.
    const bool goes_on = shown != nullptr && shown->node == told->node && shown->fact.index() == told->fact.index();
    const bool is_frequent = std::holds_alternative<model::RecordsAppended>(told->fact) ||
                             std::holds_alternative<model::HighWatermarkMoved>(told->fact);
    if (goes_on && is_frequent) continue;
    shown = &*told;
    lines.push_back(fact_line(plan, *told));
  }
  std::reverse(lines.begin(), lines.end());
  return lines;
}

std::string event_word(const sim::Plan& plan, const sim::PastEvent& event) {
  const std::string peer = event.peer == model::kNoNode ? "" : " from " + plan.config.name_of(event.peer);
  switch (event.kind) {
    case sim::EventKind::message:
      return std::string(model::name_of_body(event.body)) + peer;
    case sim::EventKind::timer:
      return "timer " + std::string(model::name_of(event.timer.kind));
    case sim::EventKind::connected:
      return "connected" + peer;
    case sim::EventKind::disconnected:
      return "disconnected" + peer;
    case sim::EventKind::started:
      return "started";
    case sim::EventKind::act:
      return "operator";
  }
  return "";
}

// "last at b2: Fetch from b1 at 17.874, timer isr_check at 17.875"
std::string last_events(const sim::Plan& plan, const sim::InvariantResult& result) {
  std::vector<std::string> parts;
  for (const sim::PastEvent& event : result.before) {
    parts.push_back(fmt::format("{} at {}", event_word(plan, event), seconds_text(event.at.us)));
  }
  if (parts.empty()) return "";
  const std::string where =
      result.breach.broker == model::kNoNode ? "" : fmt::format(" at {}", plan.config.name_of(result.breach.broker));
  return fmt::format("last events{}: {}", where, joined(parts, ", "));
}

std::string standing(const sim::Plan& plan, std::size_t row) {
  if (is_expected(plan, row)) return "VIOLATED (as expected)";
  return model::invariants()[row].kind == InvariantKind::safety ? "VIOLATED" : "NOT MET";
}

std::string place_of(const sim::Plan& plan, const sim::InvariantResult& result) {
  return result.breach.has_partition ? fmt::format(" of {}", plan.config.name_of(result.breach.partition)) : "";
}

// A known gap of this version needs only one line.
std::string known_gap(const sim::Plan& plan, std::size_t i, const sim::InvariantResult& result) {
  return fmt::format("Kafka {} lacks the fix {}, so {} does not hold: {} (first{} at {} s)\n", plan.version,
                     result.closed_by, model::invariants()[i].name, result.breach.what, place_of(plan, result),
                     seconds_text(result.at.us));
}

// A missing guarantee can explain only records that were lost or misread afterwards, and in its partition.
bool may_explain_harm(const sim::Outcome& outcome, const sim::InvariantResult& result) {
  return std::ranges::any_of(outcome.impact.episodes, [&](const sim::Episode& one) {
    return (one.kind == sim::EpisodeKind::records_lost || sim::is_misreading(one.kind)) && result.at <= one.until &&
           (!result.breach.has_partition || std::ranges::binary_search(one.partitions, result.breach.partition));
  });
}

std::string proof(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t i) {
  const Invariant& row = model::invariants()[i];
  const sim::InvariantResult& result = outcome.invariants[i];
  std::string when = fmt::format("at {} s", seconds_text(result.at.us));
  if (result.event != 0) {
    when += ", event " + grouped(result.event);
  } else if (result.at >= plan.until) {
    when = result.at == plan.until ? "at the end of the run" : when + ", if the run goes on";
  }
  std::string text = fmt::format("{} {}{}: {}\n  {}: {}\n", standing(plan, i), row.name, place_of(plan, result),
                                 row.statement, when, result.breach.what);
  for (const std::string& line : leading_facts(plan, outcome, row, result)) text += "  " + line + "\n";
  const std::string events = last_events(plan, result);
  if (!events.empty()) text += "  " + events + "\n";
  return text;
}

}  // namespace

bool is_known_gap(const sim::Plan& plan, const sim::InvariantResult& result, std::size_t i) {
  return result.broken && !result.promised && !is_expected(plan, i);
}

std::string invariants_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::int64_t exposed = 0, suspended = 0, broken = 0, known = 0, unexposed = 0;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const sim::InvariantResult& result = outcome.invariants[i];
    if (!model::applies_to(model::invariants()[i], plan.config)) continue;
    if (result.broken) {
      ++(result.promised ? broken : known);
    } else if (result.suspended) {
      ++suspended;
    } else if (result.exposures > 0) {
      ++exposed;
    } else {
      ++unexposed;
    }
  }
  std::string text = counted(exposed + suspended + broken + known, "invariant") + " exercised, ";
  if (broken > 0) {
    text += fmt::format("{} broken", broken);
  } else {
    text += suspended == 0 ? "all held" : fmt::format("{} held", exposed);
  }
  if (known > 0) text += fmt::format("{} {}", broken + suspended == 0 ? " but" : " and", counted(known, "known gap"));
  if (suspended > 0) text += fmt::format(", {} not checked", suspended);
  if (unexposed > 0) text += fmt::format(" ({} not exercised)", unexposed);
  return text;
}

std::string unexposed_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const Invariant& row = model::invariants()[i];
    const bool is_idle =
        !outcome.invariants[i].broken && !outcome.invariants[i].suspended && outcome.invariants[i].exposures == 0;
    if (is_idle && model::applies_to(row, plan.config)) names.emplace_back(row.name);
  }
  return names.empty() ? "" : "not exercised: " + joined(names, ", ");
}

std::string invariants_in_brief(const sim::Outcome& outcome) {
  const auto& all = outcome.invariants;
  const auto broken =
      std::ranges::count_if(all, [](const sim::InvariantResult& one) { return one.broken && one.promised; });
  if (broken > 0) return counted(broken, "invariant") + " broken";
  const auto excused =
      std::ranges::count_if(all, [](const sim::InvariantResult& one) { return one.broken || one.suspended; });
  if (excused == 0) return "the invariants held";
  if (std::ranges::none_of(all, &sim::InvariantResult::broken)) return "the invariants that apply held";
  return fmt::format("the invariants held, except {} that Kafka does not guarantee in this situation (see -v)",
                     excused);
}

std::vector<std::string> proofs_of(const sim::Plan& plan, const sim::Outcome& outcome,
                                   const std::vector<std::string>& whys, bool folds) {
  std::vector<std::string> proofs, folded;
  const auto rank = [&](std::size_t i) {
    const sim::InvariantResult& result = outcome.invariants[i];
    return std::tuple(!result.broken || is_known_gap(plan, result, i), is_expected(plan, i),
                      model::invariants()[i].kind != InvariantKind::safety, result.at);
  };
  std::size_t first = 0;
  for (std::size_t i = 1; i < outcome.invariants.size(); ++i) {
    if (rank(i) < rank(first)) first = i;
  }
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const sim::InvariantResult& result = outcome.invariants[i];
    if (!result.broken) continue;
    if (is_known_gap(plan, result, i)) {
      if (!folds || may_explain_harm(outcome, result)) proofs.push_back(known_gap(plan, i, result));
      continue;
    }
    if (folds && i != first) {
      folded.emplace_back(model::invariants()[i].name);
      continue;
    }
    proofs.push_back(proof(plan, outcome, i));
    for (std::size_t at = 0; i < whys.size() && at < whys[i].size();) {
      const std::size_t end = whys[i].find('\n', at) + 1;
      proofs.back() += "  " + whys[i].substr(at, end - at);
      at = end;
    }
  }
  if (!folded.empty()) proofs.push_back(fmt::format("also broken: {} (-v shows each)\n", joined(folded, ", ")));
  return proofs;
}

void write_invariants(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  json.key("invariants");
  json.begin_array();
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const Invariant& row = model::invariants()[i];
    const sim::InvariantResult& result = outcome.invariants[i];
    if (!model::applies_to(row, plan.config)) continue;
    json.begin_object();
    json.member("name", row.name);
    json.member("kind", row.kind == InvariantKind::safety ? "safety" : "liveness");
    json.member("held", !result.broken);
    json.member("checked", sim::is_checked(outcome, i));
    json.member("exposures", result.exposures);
    json.member("promised", result.promised);
    if (!result.promised) json.member("closed_by", result.closed_by);
    json.member("expected", is_expected(plan, i));
    if (result.broken) {
      json.member("t_us", result.at.us);
      json.member("event", result.event);
      if (result.breach.broker != model::kNoNode) json.member("broker", plan.config.name_of(result.breach.broker));
      if (result.breach.has_partition) json.member("partition", plan.config.name_of(result.breach.partition));
      json.member("what", result.breach.what);
    }
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
