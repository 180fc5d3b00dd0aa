#include "reports/run/impact_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "reports/story/fault_words.h"
#include "reports/story/outage_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

using sim::Episode;
using sim::EpisodeKind;

constexpr model::Duration kHalfATenth = model::milliseconds(50);

using reports::rounded;
std::string rounded(sim::Time at) { return rounded(std::max(at, sim::Time{0}) - sim::Time{0}); }

std::string first_few(std::vector<std::string> names, std::string_view noun) {
  constexpr std::int64_t kShown = 3;
  if (const std::int64_t rest = std::ssize(names) - kShown; rest > 1) {
    names.resize(kShown);
    names.push_back(fmt::format("{} more {}", rest, noun));
  }
  return listed(names);
}

std::string client_names(const model::ClusterConfig& config, const Episode& episode) {
  std::vector<std::string> names;
  names.reserve(episode.clients.size());
  for (const model::NodeId client : episode.clients) names.push_back(config.name_of(client));
  return first_few(names, "clients");
}

std::string harmed_partitions(const model::ClusterConfig& config, const Episode& episode) {
  const std::size_t count = episode.partitions.size(), all = config.partitions.size();
  if (count <= 3) return partitions_text(episode.partitions, config);
  return fmt::format("{} of {} partitions", grouped(count), grouped(all));
}

// "Writes of p2 to t-0". What all clients or all partitions share needs no names.
std::string traffic(const model::ClusterConfig& config, const Episode& episode) {
  const bool writes = config.is_producer(episode.clients.front());
  std::string text = writes ? "Writes" : "Reads";
  if (episode.clients.size() < (writes ? config.producers.size() : config.consumers.size()))
    text += " of " + client_names(config, episode);
  if (episode.partitions.size() < config.partitions.size())
    text += (writes ? " to " : " from ") + harmed_partitions(config, episode);
  return text;
}

std::string harm_clause(const model::ClusterConfig& config, const Episode& episode) {
  const std::string period = fmt::format("for {} from {} {}", rounded(episode.length()), rounded(episode.from),
                                         episode.ended ? "on" : "to the end");
  const auto records = [&](std::string_view noun, std::string_view fate) {
    return fmt::format("{} of {} {} {} in {} by {}", counted(episode.records, noun), client_names(config, episode),
                       episode.records == 1 ? "was" : "were", fate, harmed_partitions(config, episode),
                       rounded(episode.until));
  };
  const auto has_no_answers = [&](model::NodeId client) { return config.producer(client).acks == model::Acks::none; };
  switch (episode.kind) {
    case EpisodeKind::metadata_lost:
      return fmt::format("The controllers lost committed metadata and elected a leader without it at {}",
                         rounded(episode.from));
    case EpisodeKind::records_lost:
      if (std::ranges::none_of(episode.clients, has_no_answers)) return records("acknowledged record", "lost");
      return records("record", "lost") + " (counting those sent with acks=0)";
    case EpisodeKind::records_skipped:
      return fmt::format("{} skipped {} of {} by {}", client_names(config, episode), counted(episode.records, "record"),
                         harmed_partitions(config, episode), rounded(episode.until));
    case EpisodeKind::records_read_again:
      return fmt::format("{} read {} of {} again by {}", client_names(config, episode),
                         counted(episode.records, "record"), harmed_partitions(config, episode),
                         rounded(episode.until));
    case EpisodeKind::records_failed:
      return records("record", "given up");
    case EpisodeKind::records_duplicated:
      return records("record", "duplicated");
    case EpisodeKind::records_reordered:
      return records("record", "written out of order");
    case EpisodeKind::writes_stopped:
    case EpisodeKind::reads_stopped:
      return fmt::format("{} stopped {}", traffic(config, episode), period);
    case EpisodeKind::lag_growing:
      return fmt::format("The lag of {} keeps growing from {} on and reaches {}", client_names(config, episode),
                         rounded(episode.from), rounded(episode.longest_wait));
    case EpisodeKind::writes_slow:
    case EpisodeKind::reads_slow:
      return fmt::format("{} were slow {} and took up to {}", traffic(config, episode), period,
                         rounded(episode.longest_wait));
    case EpisodeKind::no_leader:
      return fmt::format("{} had no reachable leader {}", harmed_partitions(config, episode), period);
    case EpisodeKind::below_min_isr:
      return fmt::format("{} {} below min.insync.replicas {}", harmed_partitions(config, episode),
                         episode.partitions.size() == 1 ? "was" : "were", period);
    case EpisodeKind::no_controller:
      return "The cluster had no controller " + period;
  }
  return "";
}

std::string forgotten_sentences(const sim::Plan& plan, const Episode& episode) {
  std::set<std::string> emptied, topics;
  for (const sim::Impairment& cause : episode.impairments) {
    if (cause.kind == sim::Impairment::Kind::empty_disk || std::ranges::binary_search(plan.ephemeral, cause.node))
      emptied.insert(plan.config.name_of(cause.node));
  }
  for (const model::PartitionId partition : episode.partitions) topics.insert(plan.config.topic_of(partition).name);
  std::string text;
  if (!emptied.empty())
    text += fmt::format(" {} restarted with {}.", listed({emptied.begin(), emptied.end()}),
                        emptied.size() == 1 ? "an empty disk" : "empty disks");
  if (topics.empty()) return text;
  return text + fmt::format(" The cluster no longer knows {} {}, so {} cannot be read.",
                            topics.size() == 1 ? "topic" : "topics",
                            first_few({topics.begin(), topics.end()}, "topics"),
                            counted(episode.records, "committed record"));
}

std::string awaited(const sim::Phase& phase, const std::set<std::string>& nodes) {
  const std::string node = first_few({nodes.begin(), nodes.end()}, "nodes");
  switch (phase.kind) {
    case sim::PhaseKind::session_expiry:
      return fmt::format("waiting for the {} of {} to expire", nodes.size() > 1 ? "sessions" : "session", node);
    case sim::PhaseKind::controller_election:
      return "waiting for a new controller";
    case sim::PhaseKind::leader_election:
      return "waiting for a new leader to take over";
    case sim::PhaseKind::isr_eviction:
      return fmt::format("waiting for the leader to remove {} from the ISR", node);
    case sim::PhaseKind::eligible_replica:
      return "waiting for a replica that may lead";
    case sim::PhaseKind::isr_growth:
      return "waiting for enough in-sync replicas";
    case sim::PhaseKind::request_timeout:
      return fmt::format("waiting for a request of {} to time out", node);
    case sim::PhaseKind::connection_timeout:
      return fmt::format("waiting for a connection attempt of {} to time out", node);
    case sim::PhaseKind::quorum_majority:
      return "waiting for a majority of the controllers";
    case sim::PhaseKind::group_coordinator:
      return fmt::format("waiting for the group coordinator of {}, which needs __consumer_offsets", node);
    case sim::PhaseKind::log_recovery:
      return "waiting for the log recovery of " + node;
    case sim::PhaseKind::hung_disk:
      return "waiting for the hung disk of " + node;
    case sim::PhaseKind::link_repair:
      return fmt::format("waiting for a cut link of {} to heal", node);
    case sim::PhaseKind::fault_end:
      return fmt::format("waiting for {} to be available again", node);
    case sim::PhaseKind::stale_broker:
      return fmt::format("waiting for {} to learn the new leader epoch", node);
    case sim::PhaseKind::retransmission:
      return fmt::format("waiting for TCP to retransmit on a connection of {}", node);
    case sim::PhaseKind::fetch_backoff:
      return fmt::format("waiting for {} to repeat a refused fetch", node);
    case sim::PhaseKind::network_limit:
      return "waiting for the saturated network of " + node;
    case sim::PhaseKind::disk_limit:
      return "waiting for the saturated disk of " + node;
    case sim::PhaseKind::slow_path:
      return phase.node == model::kNoNode
                 ? "waiting for a slow or lossy link"
                 : fmt::format("waiting for {}, which {} slow", node, nodes.size() > 1 ? "were" : "was");
    case sim::PhaseKind::catch_up:
      return fmt::format("waiting for {} to retry and catch up", node);
    case sim::PhaseKind::other:
      return "other";
  }
  return "";
}

bool waits_for_librdkafka(const Episode& episode) {
  return std::ranges::any_of(episode.phases,
                             [](const sim::Phase& phase) { return phase.setting.ends_with("socket.timeout.ms"); });
}

// The worst episode of each group comes first, and so does the worst group.
std::vector<std::vector<const Episode*>> repeated_harms(const std::vector<Episode>& episodes, bool keeps_apart) {
  std::vector<const Episode*> sorted;
  sorted.reserve(episodes.size());
  for (const Episode& episode : episodes) sorted.push_back(&episode);
  std::ranges::stable_sort(sorted, [](const Episode* a, const Episode* b) { return sim::is_worse(*a, *b); });
  std::vector<std::vector<const Episode*>> groups;
  std::size_t of_kind = 0;
  for (const Episode* episode : sorted) {
    if (!groups.empty() && groups.back().front()->kind != episode->kind) of_kind = 0;
    const bool is_other_harm =
        of_kind == 1 && (groups.back().front()->faults != episode->faults ||
                         waits_for_librdkafka(*groups.back().front()) != waits_for_librdkafka(*episode));
    if (keeps_apart || of_kind == 0 || is_other_harm) {
      groups.emplace_back();
      ++of_kind;
    }
    groups.back().push_back(episode);
  }
  return groups;
}

std::string repetitions(const std::vector<const Episode*>& group) {
  if (group.size() == 1) return "";
  std::int64_t records = 0;
  for (std::size_t i = 1; i < group.size(); ++i) records += group[i]->records;
  const std::string size =
      records > 0 ? "harmed " + counted(records, "record")
                  : fmt::format("lasted {}{}", group.size() > 2 ? "up to " : "", rounded(group[1]->length()));
  return fmt::format(" {} of this kind {} (-v lists all).", counted(std::ssize(group) - 1, "more episode"), size);
}

// A producer that is down has no records that could be late.
std::string dead_producers_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::set<std::string> names;
  bool has_restart = false;
  for (const sim::RecordedImpairment& recorded : outcome.impairments) {
    const sim::Impairment& what = recorded.change.what;
    if (what.kind != sim::Impairment::Kind::down || !plan.config.is_producer(what.node)) continue;
    names.insert(plan.config.name_of(what.node));
    has_restart = has_restart || !recorded.change.begins;
  }
  if (names.empty()) return "";
  return first_few({names.begin(), names.end()}, "producers") + " went down and sent nothing meanwhile." +
         (has_restart ? " A restarted producer begins again with its first record." : "");
}

bool has_episode(const sim::Impact& impact, std::initializer_list<EpisodeKind> kinds) {
  return std::ranges::any_of(impact.episodes,
                             [&](const Episode& one) { return std::ranges::count(kinds, one.kind) > 0; });
}

}  // namespace

std::string rounded(model::Duration length) { return tenths(length + kHalfATenth); }

std::string causes_text(const sim::Plan& plan, const sim::Outcome& outcome, const Episode& episode,
                        std::size_t faults) {
  std::vector<std::string> causes;
  const auto add = [&](const std::string& cause) {
    if (std::ranges::count(causes, cause) == 0) causes.push_back(cause);
  };
  for (const std::int32_t fault : episode.faults) {
    if (std::cmp_less(fault, faults)) add(cause_text(plan, outcome.faults[static_cast<std::size_t>(fault)].applied));
  }
  for (const sim::Impairment& one : episode.impairments) {
    const auto has_fault = [&](const sim::Impairment& other) { return other.node == one.node && other.fault != 0; };
    if (one.fault == 0 && std::ranges::none_of(episode.impairments, has_fault))
      add("the absence of " + plan.config.name_of(one.node));
  }
  for (const sim::PhaseKind limit : {sim::PhaseKind::network_limit, sim::PhaseKind::disk_limit}) {
    if (episode.time_in(limit) * 2 < episode.length() || episode.phases.empty()) continue;
    causes.insert(causes.begin(), limit == sim::PhaseKind::network_limit ? "a saturated network" : "a saturated disk");
  }
  return first_few(causes, "faults");
}

std::string episode_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const Episode& episode) {
  const std::string causes = causes_text(plan, outcome, episode);
  std::string text =
      harm_clause(plan.config, episode) + (causes.empty() ? " (cause unknown)" : ", because of " + causes) + ".";
  if (episode.kind == EpisodeKind::metadata_lost) text += forgotten_sentences(plan, episode);
  const bool is_stop = episode.kind == EpisodeKind::writes_stopped || episode.kind == EpisodeKind::reads_stopped;
  if (is_stop && !episode.worst_hit.empty() && episode.worst_hit != episode.partitions) {
    text += fmt::format(" Only {} waited for more than half of that time.",
                        partitions_text(episode.worst_hit, plan.config));
  }
  return text;
}

std::vector<Wait> waits_of(const sim::Plan& plan, const std::vector<sim::Phase>& phases) {
  const auto key = [](const sim::Phase& phase) {
    return std::tuple(phase.kind, phase.setting, phase.value, phase.node == model::kNoNode);
  };
  std::vector<Wait> waits;
  for (const sim::Phase& phase : phases) {
    auto known = std::ranges::find_if(waits, [&](const Wait& wait) { return key(wait.phases.front()) == key(phase); });
    if (known == waits.end()) known = waits.emplace(known);
    known->phases.push_back(phase);
    known->length = known->length + (phase.until - phase.from);
  }
  std::erase_if(waits, [](const Wait& wait) { return wait.length < kHalfATenth; });
  for (Wait& wait : waits) {
    std::set<std::string> nodes;
    for (const sim::Phase& phase : wait.phases) nodes.insert(plan.config.name_of(phase.node));
    const sim::Phase& first = wait.phases.front();
    wait.text = awaited(first, nodes);
    if (!first.setting.empty()) wait.text += fmt::format(" ({}={})", first.setting, first.value);
  }
  return waits;
}

std::vector<std::string> phase_lines(const sim::Plan& plan, const Episode& episode) {
  std::vector<std::string> lines;
  if (episode.length() - episode.time_in(sim::PhaseKind::other) < kHalfATenth) return lines;
  for (const Wait& wait : waits_of(plan, episode.phases))
    lines.push_back(fmt::format("  {:>{}}  {}", rounded(wait.length), rounded(episode.length()).size(), wait.text));
  return lines;
}

std::vector<std::string> impact_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all) {
  const sim::Impact& impact = outcome.impact;
  std::vector<std::string> lines;
  // The faults and the longest waits whose phases are shown.
  std::set<std::tuple<std::vector<std::int32_t>, sim::PhaseKind, bool>> explained;
  for (const auto& group : repeated_harms(impact.episodes, lists_all)) {
    const Episode& worst = *group.front();
    lines.push_back(episode_sentence(plan, outcome, worst) + repetitions(group));
    const auto longest =
        std::ranges::max_element(worst.phases, {}, [](const sim::Phase& one) { return one.until - one.from; });
    const bool is_news = !worst.phases.empty() && (explained.empty() || !worst.clients.empty()) &&
                         explained.emplace(worst.faults, longest->kind, waits_for_librdkafka(worst)).second;
    if (!is_news && !lists_all) continue;
    for (std::string& line : phase_lines(plan, worst)) lines.push_back(std::move(line));
  }
  const std::string dead_producers = dead_producers_line(plan, outcome);
  if (!dead_producers.empty()) lines.push_back(dead_producers);
  const bool has_harmed_records =
      has_episode(impact, {EpisodeKind::metadata_lost, EpisodeKind::records_lost, EpisodeKind::records_duplicated});
  if (impact.producers.empty() || has_harmed_records) return lines;
  const bool has_harmed_clients =
      !dead_producers.empty() ||
      std::ranges::any_of(impact.episodes, [](const Episode& one) { return !one.clients.empty(); });
  lines.push_back(std::string(has_harmed_clients ? "" : "No client was held up. ") +
                  "No acknowledged record was lost, and no record was duplicated.");
  return lines;
}

std::vector<std::string> harm_lines(const model::ClusterConfig& config, const std::vector<Episode>& episodes) {
  constexpr std::int64_t kOfOneKind = 2;
  std::vector<std::string> lines;
  std::map<EpisodeKind, std::int64_t> seen;
  for (const auto& group : repeated_harms(episodes, true)) {
    const Episode& episode = *group.front();
    if (++seen[episode.kind] > kOfOneKind) continue;
    lines.push_back(harm_clause(config, episode));
    const std::int64_t rest = std::ranges::count(episodes, episode.kind, &Episode::kind) - kOfOneKind;
    if (seen[episode.kind] == kOfOneKind && rest > 0) lines.back() += " (and " + counted(rest, "smaller episode") + ")";
  }
  return lines;
}

std::vector<std::string> chart_lines(const sim::Plan& plan, const sim::Impact& impact, std::size_t columns) {
  constexpr auto kBars = std::to_array<std::string_view>({"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"});
  constexpr std::size_t kBesideBars = 40, kFewestBars = 20, kMostBars = 60, kBarsPerTick = 10;
  const std::vector<sim::Sample>& samples = impact.series.samples;
  if (samples.size() < 2 || columns < kBesideBars + kFewestBars) return {};
  const std::size_t per_bar = (samples.size() - 2) / std::min(columns - kBesideBars, kMostBars) + 1;
  const std::size_t width = (samples.size() - 2) / per_bar + 1;
  std::vector<std::string> lines;
  const auto draw = [&](std::string_view label, std::int64_t sim::Sample::*member, const std::string& unit) {
    std::vector<std::int64_t> heights(width);
    for (std::size_t i = 0; i < samples.size(); ++i) {
      std::int64_t& height = heights[i == 0 ? 0 : (i - 1) / per_bar];
      height = std::max(height, samples[i].*member);
    }
    const std::int64_t peak = std::ranges::max(heights);
    if (peak == 0) return;
    std::string bars;
    for (const std::int64_t height : heights)
      bars += kBars[static_cast<std::size_t>((height * 7 + peak * 3 / 4) / peak)];
    lines.push_back(
        fmt::format("  {:<18}{}  up to {}{}", label, bars, grouped(static_cast<std::uint64_t>(peak)), unit));
  };
  if (has_episode(impact, {EpisodeKind::writes_stopped, EpisodeKind::writes_slow}))
    draw("writes waiting", &sim::Sample::peak_waiting, "");
  if (has_episode(impact, {EpisodeKind::reads_stopped, EpisodeKind::reads_slow, EpisodeKind::lag_growing}))
    draw("consumer lag", &sim::Sample::lag, "");
  const std::size_t partitions = plan.config.partitions.size();
  draw("under-replicated", &sim::Sample::under_replicated, partitions < 1'000 ? " of " + grouped(partitions) : "");
  if (lines.empty()) return lines;
  std::string axis = fmt::format("{:20}0 s", "");
  for (std::size_t bar = kBarsPerTick; bar < width; bar += kBarsPerTick) {
    axis.resize(20 + bar, ' ');
    axis += std::to_string(impact.series.step.us * static_cast<std::int64_t>(bar * per_bar) / 1'000'000);
  }
  lines.insert(lines.begin(), axis);
  return lines;
}

std::string recovery_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::optional<sim::Time> from = outcome.impact.healthy_from;
  if (!from) return ending_line(plan, outcome);
  return from->us == 0 ? "The cluster is healthy throughout."
                       : fmt::format("The cluster is healthy again at {}.", rounded(*from));
}

}  // namespace reports
