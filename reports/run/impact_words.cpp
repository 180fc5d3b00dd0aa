#include "reports/run/impact_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "model/base/stable_sort.h"
#include "reports/run/harm_table.h"
#include "reports/run/harm_totals.h"
#include "reports/run/log_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/story/fault_words.h"
#include "reports/story/outage_words.h"
#include "reports/story/waits.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "sim/kernel/session.h"
#include "sim/run/impact/client_reach.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/impact.h"
#include "sim/run/impact/mechanisms.h"

namespace reports {
namespace {

using sim::Episode;
using sim::EpisodeKind;

using reports::rounded;
std::string rounded(sim::Time at) { return rounded(std::max(at, sim::Time{0}) - sim::Time{0}); }

std::string client_names(const model::ClusterConfig& config, const Episode& episode) {
  std::vector<std::string> names;
  names.reserve(episode.clients.size());
  for (const model::NodeId client : episode.clients) {
    if (std::string name = account_name(config, client); !std::ranges::contains(names, name))
      names.push_back(std::move(name));
  }
  return first_few(names, "clients");
}

// The partitions of __consumer_offsets do not count.
std::size_t partitions_at_stake(const model::ClusterConfig& config) {
  const auto offsets = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  return config.partitions.size() - (offsets == config.topics.end() ? 0 : offsets->assignment.size());
}

// "Writes of p2 to t-0 stopped". What all clients or all partitions share needs no names.
std::string traffic(const model::ClusterConfig& config, const Episode& episode, const std::string& verb) {
  const bool writes = config.is_producer(episode.clients.front()), reads = config.is_consumer(episode.clients.back());
  std::string text = capitalized(traffic_of(config, episode));
  if (episode.clients.size() < (writes ? config.producers.size() : 0) + (reads ? config.consumers.size() : 0))
    text += " of " + client_names(config, episode);
  if (episode.partitions.size() == partitions_at_stake(config)) return text + verb;
  if (writes && reads) return text + verb + " in " + harmed_partitions(config, episode);
  return text + (writes ? " to " : " from ") + harmed_partitions(config, episode) + verb;
}

std::string harm_clause(const model::ClusterConfig& config, const Episode& episode, bool dates_records) {
  const std::string by = dates_records ? " by " + rounded(episode.until) : "";
  const std::string period = fmt::format("for {} from {} {}", rounded(episode.length()), rounded(episode.from),
                                         episode.ended ? "on" : "to the end");
  const auto records = [&](std::string_view noun, std::string_view fate) {
    return fmt::format("{} of {} {} {} in {}{}", counted(episode.records, noun), client_names(config, episode),
                       episode.records == 1 ? "was" : "were", fate, harmed_partitions(config, episode), by);
  };
  const auto readers = [&] {
    const std::string names = client_names(config, episode);
    return config.consumer(episode.clients.front()).subscribes ? capitalized(names) : names;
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
      if (config.is_real(episode.clients.front()))
        return fmt::format("The application's commits passed {} of {}{}", counted(episode.records, "unread record"),
                           harmed_partitions(config, episode), by);
      return fmt::format("{} skipped {} of {}{}", readers(), counted(episode.records, "record"),
                         harmed_partitions(config, episode), by);
    case EpisodeKind::records_read_again:
      return fmt::format("{} read {} of {} again{}", readers(), counted(episode.records, "record"),
                         harmed_partitions(config, episode), by);
    case EpisodeKind::records_failed:
      return fmt::format("{}{} of {} failed in {}{}", config.is_real(episode.clients.back()) ? "At least " : "",
                         counted(episode.records, "record"), client_names(config, episode),
                         harmed_partitions(config, episode), by);
    case EpisodeKind::records_duplicated:
      return records("record", "duplicated");
    case EpisodeKind::records_reordered:
      return records("record", "written out of order");
    case EpisodeKind::writes_stopped:
    case EpisodeKind::reads_stopped:
      return traffic(config, episode, " stopped") + " " +
             (episode.ended ? period
                            : "at " + rounded(episode.from) + " and were " + still_stopped_text(episode.until));
    case EpisodeKind::lag_growing:
      return fmt::format("The lag of {} keeps growing from {} on and reaches {}", client_names(config, episode),
                         rounded(episode.from), rounded(episode.longest_wait));
    case EpisodeKind::writes_slow:
    case EpisodeKind::reads_slow:
      return fmt::format("{} {} and took up to {}", traffic(config, episode, " were slow"), period,
                         rounded(episode.longest_wait));
    case EpisodeKind::no_leader:
      return fmt::format("{} had {} {}", harmed_partitions(config, episode),
                         episode.role_loss == sim::RoleLoss::paused        ? "a paused leader"
                         : episode.role_loss == sim::RoleLoss::in_metadata ? "no leader in the metadata"
                                                                           : "no reachable leader",
                         period);
    case EpisodeKind::below_min_isr:
      return fmt::format("{} {} below min.insync.replicas {}", harmed_partitions(config, episode),
                         episode.partitions.size() == 1 ? "was" : "were", period);
    case EpisodeKind::no_controller:
      if (episode.role_loss != sim::RoleLoss::missing) return capitalized(role_clause(episode)) + " " + period;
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

bool waits_for_librdkafka(const Episode& episode) {
  return std::ranges::any_of(episode.phases,
                             [](const sim::Phase& phase) { return phase.setting.ends_with("socket.timeout.ms"); });
}

// The worst episode of each group comes first, and so does the worst group.
std::vector<std::vector<const Episode*>> repeated_harms(const std::vector<Episode>& episodes, bool keeps_apart) {
  std::vector<const Episode*> sorted;
  sorted.reserve(episodes.size());
  for (const Episode& episode : episodes) sorted.push_back(&episode);
  model::stable_sort(sorted, [](const Episode* a, const Episode* b) { return sim::is_worse(*a, *b); });
  std::vector<std::vector<const Episode*>> groups;
  std::map<EpisodeKind, std::vector<std::size_t>> places;
  for (const Episode* episode : sorted) {
    std::vector<std::size_t>& own = places[episode->kind];
    const Episode* first = own.size() == 1 ? groups[own.front()].front() : episode;
    if (keeps_apart || own.empty() || first->faults != episode->faults ||
        waits_for_librdkafka(*first) != waits_for_librdkafka(*episode)) {
      own.push_back(groups.size());
      groups.emplace_back();
    }
    groups[own.back()].push_back(episode);
  }
  return groups;
}

std::string repetitions(const std::vector<const Episode*>& group) {
  if (group.size() == 1) return "";
  std::int64_t records = 0;
  model::Duration longest;
  for (std::size_t i = 1; i < group.size(); ++i) {
    records += group[i]->records;
    longest = std::max(longest, group[i]->length());
  }
  const std::string size = records > 0 ? "harmed " + counted(records, "record")
                                       : fmt::format("lasted {}{}", group.size() > 2 ? "up to " : "", rounded(longest));
  return fmt::format(" {} of this kind {} (-v lists all).", counted(std::ssize(group) - 1, "more episode"), size);
}

bool has_episode(const sim::Impact& impact, std::initializer_list<EpisodeKind> kinds) {
  return std::ranges::any_of(impact.episodes,
                             [&](const Episode& one) { return std::ranges::count(kinds, one.kind) > 0; });
}

}  // namespace

std::string harmed_partitions(const model::ClusterConfig& config, const Episode& episode) {
  if (episode.partitions.size() <= 3) return partitions_text(episode.partitions, config);
  const std::int64_t internal = std::ranges::count_if(
      episode.partitions, [&](model::PartitionId one) { return config.topic_of(one).name == model::kOffsetsTopic; });
  const auto written = static_cast<std::size_t>(std::ranges::count(sim::written_partitions(config), true));
  const bool is_sample = !episode.clients.empty() && written < partitions_at_stake(config);
  std::vector<std::string> parts;
  if (const std::size_t others = episode.partitions.size() - static_cast<std::size_t>(internal); others > 0)
    parts.push_back(is_sample && others <= written
                        ? fmt::format("{} of the {} partitions with traffic", grouped(others), grouped(written))
                        : fmt::format("{} of {} partitions", grouped(others), grouped(partitions_at_stake(config))));
  if (internal > 0) parts.push_back(counted(internal, "partition") + " of __consumer_offsets");
  return joined(parts, " and ");
}

std::string role_clause(const Episode& episode) {
  const bool is_leader = episode.kind == EpisodeKind::no_leader;
  if (episode.role_loss == sim::RoleLoss::paused)
    return is_leader ? "a leader was paused" : "the controller was paused";
  if (episode.role_loss == sim::RoleLoss::unreached) return "no broker could reach the controller";
  if (episode.role_loss == sim::RoleLoss::in_metadata) return "the metadata named no leader";
  return is_leader ? "a leader was unavailable" : "no controller was available";
}

std::string account_name(const model::ClusterConfig& config, model::NodeId client) {
  const bool is_member = config.is_consumer(client) && config.consumer(client).subscribes;
  return is_member ? "group " + one_line(config.consumer(client).group_id) : config.name_of(client);
}

std::string cause_clause(const sim::Plan& plan, const sim::Outcome& outcome, const Episode& episode,
                         std::size_t faults) {
  std::vector<std::string> causes, candidates;
  // Until a second fault has come, the first one is all that stands in the way.
  const auto is_fault = [&](const sim::RecordedFault& one) {
    return !one.applied.undo && one.applied.at >= sim::Time{0} && is_disturbance(plan.faults[one.applied.row].kind);
  };
  const bool has_one_so_far =
      !episode.faults.empty() && faults < outcome.faults.size() &&
      std::ranges::count_if(std::span(outcome.faults).first(faults), is_fault) == 1 &&
      outcome.faults[static_cast<std::size_t>(episode.faults[0])].applied.at <= episode.from + sim::kLate;
  const auto add = [&](const std::string& cause) {
    std::vector<std::string>& known = episode.is_proven || has_one_so_far ? causes : candidates;
    if (std::ranges::count(known, cause) == 0) known.push_back(cause);
  };
  for (const std::int32_t fault : episode.faults) {
    if (std::cmp_less(fault, faults)) add(cause_text(plan, outcome.faults[static_cast<std::size_t>(fault)].applied));
  }
  for (const sim::Impairment& one : episode.impairments) {
    const auto has_fault = [&](const sim::Impairment& other) { return other.node == one.node && other.fault != 0; };
    if (one.fault == 0 && std::ranges::none_of(episode.impairments, has_fault))
      add("the absence of " + plan.config.name_of(one.node));
  }
  const Episode stated{.from = {}, .until = {}, .phases = stated_phases(episode.phases)};
  for (const sim::PhaseKind limit : {sim::PhaseKind::network_limit, sim::PhaseKind::disk_limit}) {
    if (stated.time_in(limit) * 2 < episode.length() || episode.phases.empty()) continue;
    causes.insert(causes.begin(), limit == sim::PhaseKind::network_limit ? "a saturated network" : "a saturated disk");
  }
  return (causes.empty() ? "" : ", because of " + first_few(causes, "faults")) +
         (candidates.empty() ? "" : ", during " + first_few(candidates, "faults"));
}

std::string episode_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const Episode& episode) {
  const std::string causes = cause_clause(plan, outcome, episode);
  // A much shorter wait of other partitions may have a cause of its own, which the reruns have dropped.
  Episode named = episode;
  if (sim::is_stop(episode.kind) && !episode.worst_hit.empty() && episode.others_waited * 5 < episode.length())
    named.partitions = episode.worst_hit;
  const bool rebalances =
      plan.config.has_application() && episode.time_in(sim::PhaseKind::rebalance) * 2 > episode.length();
  const char* without_fault = rebalances ? ", during a rebalance" : " (cause unknown)";
  if (!outcome.impact.is_diagnosed) without_fault = "";
  const auto meets = [&](const sim::ApplicationFault& fault) {
    return fault.at && *fault.at < episode.until && episode.from <= *fault.at + fault.lasts;
  };
  if (plan.config.has_application() && std::ranges::any_of(plan.session->application_faults, meets))
    without_fault = ", after a fault of the application";
  std::string text = harm_clause(plan.config, named, true) +
                     (causes.empty() && episode.reasons.empty() ? without_fault : causes) + ".";
  if (episode.kind == EpisodeKind::metadata_lost) text += forgotten_sentences(plan, episode);
  if (episode.role_loss == sim::RoleLoss::in_metadata) text += " The former leaders still acted as leaders.";
  if (const auto end = later_end_of_reads(outcome.impact, episode))
    text += fmt::format(" Reads needed {} more.", rounded(*end - episode.until));
  // The limit comes last among the reasons, and its sentence refers to the records.
  for (auto reason = episode.reasons.rbegin(); reason != episode.reasons.rend(); ++reason) {
    if (const std::string sentence = reason_sentence(plan.config, episode, *reason); !text.ends_with(sentence))
      text += " " + sentence;
  }
  if (named.partitions != episode.partitions)
    return text + fmt::format(" Other partitions waited at most {} at a time.", rounded(episode.others_waited));
  if (sim::is_stop(episode.kind) && !episode.worst_hit.empty() && episode.worst_hit != episode.partitions &&
      episode.others_waited * 3 <= episode.length() * 2) {
    text += fmt::format(" {} waited longest, and the rest at most {} at a time.",
                        partitions_text(episode.worst_hit, plan.config), rounded(episode.others_waited));
  }
  return text;
}

std::optional<Episode> worst_wait(const sim::Impact& impact) {
  std::vector<Episode> waits = joint_episodes(impact.episodes);
  std::erase_if(waits, [](const Episode& one) { return one.kind < EpisodeKind::writes_stopped; });
  return waits.empty() ? std::nullopt : std::optional(*std::ranges::min_element(waits, sim::is_worse));
}

std::vector<Episode> worst_harms(const sim::Impact& impact) {
  std::vector<Episode> harms;
  const auto worst = std::ranges::min_element(impact.episodes, sim::is_worse);
  if (worst != impact.episodes.end() && worst->kind < EpisodeKind::writes_stopped) {
    harms.push_back(*worst);
    if (sim::counts_records(worst->kind))
      harms.back().records = impact.harms.at(static_cast<std::size_t>(worst->kind)).value;
  }
  if (const auto wait = worst_wait(impact)) harms.push_back(*wait);
  return harms;
}

std::string harm_in_brief(const model::ClusterConfig& config, const Episode& episode) {
  constexpr auto kWords = std::to_array<std::string_view>({"committed metadata lost", " lost", " skipped", " failed",
                                                           " duplicated", " read again", " out of order", " stopped",
                                                           " stopped", "the consumers' lag grew", " were slow",
                                                           " were slow", "", "an ISR was below its minimum", ""});
  static_assert(kWords.size() == sim::kEpisodeKinds);
  std::string text(kWords.at(static_cast<std::size_t>(episode.kind)));
  if (text.empty()) text = role_clause(episode);
  if (episode.kind == EpisodeKind::metadata_lost) return text;
  if (episode.kind == EpisodeKind::records_failed && config.real_producers > 0)
    return "at least " + counted(episode.records, "record") + text;
  if (sim::counts_records(episode.kind)) return counted(episode.records, "record") + text;
  if (text.starts_with(' ')) text = traffic_of(config, episode) + text;
  if (!episode.ended && sim::is_stop(episode.kind))
    return traffic_of(config, episode) + " were " + still_stopped_text(episode.until);
  return text + " for " + rounded(episode.length()) + (episode.ended ? "" : ", until the end");
}

std::string still_stopped_text(sim::Time end) {
  constexpr std::int64_t kSecondUs = model::seconds(1).us;
  return "still stopped when the run ended at " +
         (end.us % kSecondUs == 0 ? short_seconds(end - sim::Time{0}) : rounded(end));
}

// A producer that is down has no records that could be late.
std::string clients_sentence(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Impact& impact = outcome.impact;
  std::set<std::string> restarted;
  for (const sim::ImpairmentSpan& span : sim::spans_of(outcome.impairments)) {
    if (plan.config.is_producer(span.what.node) && span.what.kind == sim::Impairment::Kind::down &&
        span.until != sim::kNoEnd)
      restarted.insert(plan.config.name_of(span.what.node));
  }
  std::vector<std::string> parts = dead_client_clauses(plan.config, impact.ending);
  if (!restarted.empty())
    parts.push_back(first_few({restarted.begin(), restarted.end()}, "producers") +
                    " went down and sent nothing meanwhile");
  if (!parts.empty()) return joined(parts, ". ") + ".";
  const auto has_clients = [](const Episode& one) { return !one.clients.empty(); };
  const sim::Measure wait = impact.harms[sim::harm_index("longest_wait_us")];
  if (plan.config.producers.empty() || wait.value > 0 || std::ranges::any_of(impact.episodes, has_clients)) return "";
  if (wait.doubt == sim::Doubt::idle_faults) return "No record was due during a fault.";
  if (wait.doubt == sim::Doubt::ongoing) return "A fault lasts to the end, but has not made a record late yet.";
  // The ledger has no account of a copier, or of a program that Kafka's code serves.
  if (!wait.is_exact() || !plan.external_clients.empty()) return "";
  if (plan.config.has_application())
    return fmt::format("The wire shows no wait of over {}.", short_seconds(sim::kLate));
  const bool has_group = std::ranges::any_of(plan.config.consumers, &model::ConsumerConfig::subscribes);
  const auto offline = std::ranges::count_if(impact.outages, [&](const sim::PartitionOutage& one) {
    return one.longest() >= sim::kLate && sim::is_unused(plan.config, one.partition);
  });
  if (offline > 0)
    return fmt::format(
        "Groups that use one of {} of __consumer_offsets would have stood still, but these clients were not held up "
        "for over {}.",
        counted(offline, "partition"), short_seconds(sim::kLate));
  return fmt::format("No client was held up for over {}{}.", short_seconds(sim::kLate),
                     has_group ? " after the group had formed" : "");
}

std::vector<std::string> impact_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all) {
  const sim::Impact& impact = outcome.impact;
  std::vector<std::string> lines;
  // The faults and the longest waits whose phases are shown.
  std::set<std::tuple<std::vector<std::int32_t>, sim::PhaseKind, bool>> explained;
  std::set<std::string> reasons;
  const std::vector<Episode> episodes = joint_episodes(impact.episodes);
  for (const auto& group : repeated_harms(episodes, lists_all)) {
    Episode worst = *group.front();
    std::erase_if(worst.reasons, [&](const sim::EpisodeReason& reason) {
      return reasons.contains(reason_sentence(plan.config, *group.front(), reason)) && !worst.faults.empty() &&
             !lists_all;
    });
    for (const sim::EpisodeReason& reason : worst.reasons) reasons.insert(reason_sentence(plan.config, worst, reason));
    lines.push_back(episode_sentence(plan, outcome, worst) + repetitions(group));
    const auto longest =
        std::ranges::max_element(worst.phases, {}, [](const sim::Phase& one) { return one.until - one.from; });
    const bool is_news = !worst.phases.empty() && (explained.empty() || !worst.clients.empty()) &&
                         explained.emplace(worst.faults, longest->kind, waits_for_librdkafka(worst)).second;
    if (!is_news && !lists_all) continue;
    for (std::string& line : phase_lines(plan, worst)) lines.push_back(std::move(line));
  }
  const std::string totals = totals_sentence(impact);
  if (!totals.empty()) lines.push_back(totals);
  const std::string errors = errors_sentence(plan.config, impact.episodes);
  if (!errors.empty()) lines.push_back(errors);
  for (std::string& line : server_wait_lines(plan.config, impact)) lines.push_back(std::move(line));
  std::string last = clients_sentence(plan, outcome);
  if (!impact.producers.empty() && !plan.config.has_application() &&
      !has_episode(impact, {EpisodeKind::metadata_lost, EpisodeKind::records_lost, EpisodeKind::records_duplicated})) {
    last += fmt::format("{}No acknowledged record was lost{}, and no record was duplicated.", last.empty() ? "" : " ",
                        needs_later_end(impact.harms[sim::harm_index("records_lost")].doubt) ? " yet" : "");
  }
  if (!last.empty()) lines.push_back(last);
  return lines;
}

std::vector<std::string> harm_lines(const model::ClusterConfig& config, const std::vector<Episode>& episodes) {
  constexpr std::int64_t kOfOneKind = 2;
  std::vector<std::string> lines;
  std::map<EpisodeKind, std::int64_t> seen;
  const std::vector<Episode> joint = joint_episodes(episodes);
  for (const auto& group : repeated_harms(joint, true)) {
    const Episode& episode = *group.front();
    if (++seen[episode.kind] > kOfOneKind) continue;
    lines.push_back(harm_clause(config, episode, false));
    const std::int64_t rest = std::ranges::count(joint, episode.kind, &Episode::kind) - kOfOneKind;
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
  if (has_episode(impact, {EpisodeKind::writes_stopped, EpisodeKind::writes_slow}) && plan.config.real_producers == 0)
    draw("writes waiting", &sim::Sample::peak_waiting, "");
  if (has_episode(impact, {EpisodeKind::reads_stopped, EpisodeKind::reads_slow, EpisodeKind::lag_growing}))
    draw("consumer lag", &sim::Sample::peak_lag, "");
  const std::size_t partitions = plan.config.partitions.size();
  draw("under-replicated", &sim::Sample::peak_under_replicated, partitions < 1'000 ? " of " + grouped(partitions) : "");
  if (lines.empty()) return lines;
  std::string axis = fmt::format("{:20}0 s", "");
  for (std::size_t bar = kBarsPerTick; bar < width; bar += kBarsPerTick) {
    axis.resize(20 + bar, ' ');
    axis += std::to_string(impact.series.step.us * static_cast<std::int64_t>(bar * per_bar) / 1'000'000);
  }
  lines.insert(lines.begin(), axis);
  return lines;
}

std::string redundancy_line(const sim::Impact& impact) {
  std::vector<std::string> parts;
  const sim::Measure missing = impact.harms[sim::harm_index("under_replicated_us")],
                     recovery = impact.harms[sim::harm_index("recovery_us")];
  if (missing.value >= kNoticed.us)
    parts.push_back(fmt::format("Redundancy: a replica was missing for {}.",
                                measure_text(missing, rounded(model::Duration{missing.value}))));
  if (recovery.is_exact() && recovery.value >= kNoticed.us)
    parts.push_back(
        fmt::format("Recovery took {} after the last fault or repair.", rounded(model::Duration{recovery.value})));
  return joined(parts, " ");
}

std::string recovery_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::optional<sim::Time> from = outcome.impact.healthy_from;
  if (!from) return ending_line(plan, outcome);
  return from->us == 0 ? "The cluster is healthy throughout."
                       : fmt::format("The cluster is healthy again at {}.", rounded(*from));
}

}  // namespace reports
