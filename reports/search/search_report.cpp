#include "reports/search/search_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/search/coverage.h"
#include "reports/search/kafka_search.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/search/cluster_search.h"

namespace reports {
namespace {

std::string unfinished_shards(const sim::SearchRecord& record) {
  constexpr std::size_t kShardsNamed = 20;
  std::vector<std::string> open;
  for (std::int64_t shard = 1; shard <= record.shards; ++shard) {
    if (!std::binary_search(record.shards_done.begin(), record.shards_done.end(), shard))
      open.push_back(std::to_string(shard));
  }
  if (open.empty()) return "";
  if (open.size() > kShardsNamed)
    return fmt::format("{} of {} shards are unfinished or not in this result.\n", open.size(), record.shards);
  return fmt::format("These shards (of {}) are unfinished or not in this result: {}.\n", record.shards, listed(open));
}

void write_discovery(JsonWriter& json, const sim::Discovery& found, const std::string& folder, bool with_lines) {
  json.begin_object();
  json.member("cause", found.cause);
  json.member("sentence", found.sentence);
  if (!found.mode.empty()) json.member("mode", found.mode);
  if (!found.cluster.empty()) json.member("cluster", found.cluster);
  json.member("unsafe", found.is_unsafe);
  json.list("broken", found.broken);
  json.member("run", found.run);
  json.member("times", found.times);
  json.member("faults_before", found.faults_before);
  json.list("faults", found.faults);
  json.member("scenario", folder + found.file);
  if (found.kafka.until_us > 0) write_kafka_member(json, found.kafka);
  if (with_lines) {
    std::vector<std::string_view> lines;
    for (std::string_view rest = found.scenario; !rest.empty(); rest.remove_prefix(lines.back().size() + 1)) {
      lines.push_back(rest.substr(0, rest.find('\n')));
    }
    json.list("lines", lines);
  }
  json.end_object();
}

// What `why` can be asked about the finding. Empty: nothing.
std::string event_to_explain(const sim::Discovery& found) {
  if (found.cause == "record_duplicated" || found.cause == "record_reordered") return found.cause;
  if (!found.broken.empty()) return found.cause;
  return found.is_unsafe ? "record_lost" : "";
}

std::string tried_words(const sim::SearchRecord& record) {
  const auto runs_each = static_cast<std::int64_t>(sim::kClusterRuns);
  const std::int64_t clusters = (record.runs + runs_each - 1) / runs_each;
  return counted(record.runs, "schedule") +
         (record.failures == 1 ? " with one failure" : fmt::format(" with up to {} failures", record.failures)) +
         (record.has_random_clusters ? " on " + counted(clusters, "random cluster") : "");
}

// A search for a broken invariant does not count the breaches that Kafka has too.
std::string missed_goal(const sim::SearchRecord& record) {
  const auto named = record.coverage.invariants.find(record.invariant);
  const bool is_suspended = named != record.coverage.invariants.end() && named->second.suspended > 0;
  return one_line(record.goal) + (is_suspended ? " outside the gaps in Kafka's guarantees" : "") +
         (record.known.empty() ? "" : ", except as the baseline does");
}

std::string random_ending(const sim::SearchRecord& record) {
  return "NOT FOUND  None of " + tried_words(record) + " " + missed_goal(record) + ".\n" +
         (verdict_of(checks_of(record)) == sim::Verdict::passed
              ? "Each failure was tried with three durations at two moments. Not tried: other moments, and more "
                "failures (--failures).\n"
              : "This is not a proof, because the budget ran out. --runs tries more schedules, and --failures tries "
                "more failures per schedule.\n");
}

std::string exhaustive_ending(const sim::SearchRecord& record) {
  const std::string all = counted(record.schedules, "schedule"), goal = missed_goal(record);
  if (verdict_of(checks_of(record)) != sim::Verdict::passed) {
    return fmt::format("UNFINISHED  The search tried only {} of {}, and none of those {}.\n{}",
                       grouped(static_cast<std::uint64_t>(record.runs)), all, goal,
                       record.is_exhaustive ? "" : "Leave out --runs to try all of them.\n");
  }
  std::string text =
      fmt::format("NOT FOUND  All {} were tried, and none {}.\nThe result holds within these bounds:\n", all, goal);
  for (const std::string& bound : record.bounds) text += "  " + one_line(bound) + "\n";
  return text;
}

std::string text_of_small_cluster(const sim::SearchRecord& record) {
  if (record.small_cluster.empty()) return "";
  std::string text = "The search used a smaller cluster with each kind of partition and client that matters (" +
                     one_line(record.small_cluster) + ").";
  if (record.discoveries.empty()) return text + "\n";
  text += " Each finding is a run of the whole scenario.";
  if (record.unconfirmed_runs > 0)
    text += " Not confirmed there: " + counted(record.unconfirmed_runs, "other run") + ".";
  return text + "\n";
}

std::string window_bound(const sim::ElectionWindow& window, const model::ClusterConfig& config) {
  constexpr std::size_t kPartitionsNamed = 4;
  std::vector<std::string> elected, partitions;
  if (window.elects_controller) elected.emplace_back(config.is_kraft() ? "the quorum's leader" : "the controller");
  for (const model::PartitionId partition : window.partitions) partitions.push_back(config.name_of(partition));
  if (partitions.size() > kPartitionsNamed) partitions = {counted(std::ssize(partitions), "partition")};
  if (!partitions.empty())
    elected.push_back((window.partitions.size() == 1 ? "the leader of " : "the leaders of ") + listed(partitions));
  return fmt::format("The faults began between {} s and {} s, during the election of {}.", seconds_text(window.from.us),
                     seconds_text(window.to.us), listed(elected));
}

// Returns one sentence for each group of kinds that hit the same servers.
std::vector<std::string> server_bounds(const sim::ExhaustiveSpace& all) {
  using enum sim::FaultKind;
  std::vector<std::pair<std::string, std::vector<std::string>>> groups;  // servers, kinds
  for (const auto& [kind, words] : {std::pair{crash, "a crash with a restart"}, std::pair{pause, "a pause"},
                                    std::pair{power_loss, "a power loss"}, std::pair{wipe, "a new disk"}}) {
    std::vector<std::string> names;
    for (const sim::Fault& fault : all.faults) {
      if (fault.kind == kind && fault.lasts == all.lasts) names.push_back(fault.who.front().text);
    }
    if (names.empty()) continue;
    if (groups.empty() || groups.back().first != listed(names)) groups.push_back({listed(names), {}});
    groups.back().second.emplace_back(words);
  }
  std::vector<std::string> bounds;
  for (const auto& [servers, kinds] : groups)
    bounds.push_back("The search tried " + listed(kinds) + " on " + servers + ".");
  return bounds;
}

}  // namespace

std::string cluster_words(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  const std::string controllers = config.controllers > 0 ? " and " + counted(config.controllers, "controller") : "";
  return fmt::format("Kafka {} in {} mode with {}{}", plan.version, config.is_kraft() ? "KRaft" : "ZooKeeper",
                     counted(std::ssize(config.brokers), "broker"), controllers);
}

std::string text_of_schedule_count(const sim::ExhaustiveSpace& all) {
  std::vector<std::string> parts{"the scenario itself"};
  for (std::size_t added = 1; added <= all.children_until.size(); ++added)
    parts.push_back(grouped(all.count(added)) + " with " + counted(static_cast<std::int64_t>(added), "added fault"));
  return "There are " + grouped(all.count()) + " schedules: " + listed(parts) + ".\n";
}

std::vector<std::string> bounds_of(const sim::ExhaustiveSpace& all) {
  const sim::Plan& plan = all.space.plan;
  std::vector<std::string> bounds = server_bounds(all);
  bounds.insert(bounds.begin(), {fmt::format("Each schedule added at most {}, and each added fault lasted {}. A crash "
                                             "was also tried for {} and for ever.",
                                             counted(std::ssize(all.children_until), "fault"), short_seconds(all.lasts),
                                             short_seconds(sim::kShortFault)),
                                 window_bound(all.window.value(), plan.config)});
  if (const auto& again = all.window.value().comeback) {
    bounds.insert(bounds.begin() + 2,
                  fmt::format("They also began between {} s and {} s, when the deposed leader returned.",
                              seconds_text(again->first.us), seconds_text(again->second.us)));
  }
  if (all.servers.size() > 1) bounds.emplace_back("The search cut each link between two servers, in each direction.");
  const auto wipes_voter = [&](const sim::Fault& fault) {
    return fault.kind == sim::FaultKind::wipe && sim::may_vote(plan.config, fault.who.front().node);
  };
  if (all.space.goal.kind == sim::Goal::Kind::breaks && plan.config.is_kraft()) {
    if (std::ranges::none_of(all.faults, wipes_voter)) {
      bounds.emplace_back("No voter got a new disk, because Raft makes no guarantees then.");
    } else if (all.children_until.size() > 1) {
      bounds.emplace_back("At most one voter got a new disk, because Raft makes no guarantees otherwise.");
    }
  }
  std::vector<std::string> periodic;
  for (const model::Invariant& row : model::invariants()) {
    if (row.is_periodic && model::applies_to(row, plan.config)) periodic.emplace_back(row.name);
  }
  if (all.space.goal.kind == sim::Goal::Kind::breaks && !all.space.goal.invariant && !periodic.empty())
    bounds.push_back("Runs with added faults ended too early to check " + listed(periodic) + ".");
  bounds.push_back(fmt::format("Latencies and timers came from seed {}.", plan.seed));
  return bounds;
}

std::string goal_words(const sim::Goal& goal) {
  switch (goal.kind) {
    case sim::Goal::Kind::breaks:
      if (!goal.own_invariant.empty()) return "breaks " + goal.own_invariant;
      return fmt::format("breaks {}", goal.invariant ? model::row_of(*goal.invariant).name : "an invariant");
    case sim::Goal::Kind::lost:
      return fmt::format("loses records that were acknowledged with acks={}",
                         goal.acks == model::Acks::all ? "all" : "1");
    case sim::Goal::Kind::silent:
      return "leaves a producer without an acknowledgement for " + short_seconds(goal.least) + " after the last fault";
    case sim::Goal::Kind::offline:
      return "leaves a partition without a leader for " + short_seconds(goal.least);
    case sim::Goal::Kind::duplicated:
      return "commits a record twice";
    case sim::Goal::Kind::reordered:
      return "commits records out of order";
    case sim::Goal::Kind::met:
      return "meets the expectation";
    case sim::Goal::Kind::unmet:
      break;
  }
  return "fails an expectation";
}

std::string text_of_search(const sim::SearchRecord& record,
                           const std::function<std::string(const char*, const std::string&)>& call,
                           std::size_t columns) {
  if (record.kafka)
    return with_broken_lines(text_of_kafka_search(record, *record.kafka, call) + unfinished_shards(record), columns);
  std::string text;
  const std::vector<sim::Discovery> findings = sim::findings_in(record);
  for (const sim::Discovery& found : findings) {
    text += "FOUND  " + one_line(found.sentence) + "\n";
    if (!found.cluster.empty()) text += "  in " + one_line(found.cluster) + "\n";
    for (const std::string& fault : found.faults) text += "  " + one_line(fault) + "\n";
    if (found.faults.empty()) text += "  without any fault\n";
    std::vector<std::string> others = found.broken;
    std::erase(others, found.cause);
    if (!others.empty()) text += "  Such runs also break " + one_line(listed(others)) + ".\n";
    text += fmt::format("  Run {} found it with {}", grouped(static_cast<std::uint64_t>(found.run)),
                        counted(found.faults_before, "fault"));
    text += found.times > 1 ? "; " + counted(found.times, "run") + " have this cause.\n" : ".\n";
    text += "again: " + call("run", found.file) + "\n";
    if (const std::string event = event_to_explain(found); !event.empty()) {
      text += "why: " + call("why", found.file) + " " + one_line(event) + "\n";
    }
    text += "\n";
  }
  text += text_of_known_hits(record);
  if (findings.empty() && record.unconfirmed_runs > 0) {
    text += "UNDECIDED  On a smaller cluster, " + grouped(static_cast<std::uint64_t>(record.unconfirmed_runs)) +
            " of " + tried_words(record) +
            " reached the goal, but the scenario itself did not when it was tried with such " +
            "faults. It may need other timing, so search again with another --seed.\n";
  } else if (findings.empty() && sim::is_vacuous(record)) {
    const model::Invariant* row = model::find_invariant(record.invariant);
    text += "UNDECIDED  None of " + tried_words(record) + " exercised " +
            one_line(joined(sim::asked_invariants(record), " or ")) + "." +
            (row == nullptr ? "" : " It needs a run in which " + std::string(row->precondition) + ".") + "\n";
  } else if (findings.empty() && sim::is_undecided(record)) {
    text += "UNDECIDED  None of " + tried_words(record) + " " + missed_goal(record) + ".\n";
  } else if (findings.empty()) {
    text += record.schedules > 0 ? exhaustive_ending(record) : random_ending(record);
    if (record.goal.starts_with("breaks")) text += text_of_coverage(record);
  } else {
    text += counted(std::ssize(findings), "finding") + " in " + tried_words(record) + ".\n";
  }
  if (findings.empty() && record.coverage.undecided_runs > 0) {
    text += counted(record.coverage.undecided_runs, "run") +
            " could not decide the limit. It needs clients that work during the faults, and a late enough --until; "
            "`fencepost run` names what is missing.\n";
  }
  text += text_of_small_cluster(record);
  if (record.unrelated_runs > 0) {
    text += "Not counted: " + counted(record.unrelated_runs, "run") +
            " that broke the same invariant without the planted defect. To see such runs, search without --defect.\n";
  }
  return with_broken_lines(text + unfinished_shards(record), columns);
}

std::string json_of_search(const sim::SearchRecord& record, const std::string& folder) {
  std::string out;
  JsonWriter json(out, 3);
  json.begin_object();
  json.member("version", 1);
  json.member("campaign", record.campaign);
  json.member("goal", record.goal);
  json.member("failures", record.failures);
  json.member("budget", record.budget);
  json.member("exhaustive", record.is_exhaustive);
  json.member("random_clusters", record.has_random_clusters);
  if (record.has_random_clusters) json.member("generator", record.generator);
  json.member("schedules", record.schedules);
  json.list("bounds", record.bounds);
  json.member("shards", record.shards);
  json.list("shards_seen", record.shards_seen);
  json.list("shards_done", record.shards_done);
  json.member("blocks", record.blocks);
  if (record.block_runs != sim::kBlockRuns) json.member("block_runs", record.block_runs);
  json.member("runs", record.runs);
  if (!record.small_cluster.empty()) {
    json.member("small_cluster", record.small_cluster);
    json.member("unconfirmed_runs", record.unconfirmed_runs);
  }
  json.member("unrelated_runs", record.unrelated_runs);
  json.member("events", record.events);
  json.member("simulated_us", record.simulated_us);
  if (record.kafka) write_kafka_member(json, *record.kafka);
  write_coverage(json, record);
  json.key("findings");
  json.begin_array();
  for (const sim::Discovery& found : sim::findings_in(record)) write_discovery(json, found, folder, false);
  json.end_array();
  json.key("causes");
  json.begin_array();
  for (const sim::Discovery& found : record.discoveries) write_discovery(json, found, folder, true);
  json.end_array();
  json.end_object();
  return out + "\n";
}

}  // namespace reports
