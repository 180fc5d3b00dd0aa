#include "reports/run/mechanism_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "model/base/stable_sort.h"
#include "model/rules/gaps.h"
#include "reports/text/words.h"
#include "sim/run/impact/mechanisms.h"
#include "sim/run/outages.h"

namespace reports {
namespace {

constexpr model::Duration kHalfATenth = model::milliseconds(50);

struct PhaseWords {
  sim::PhaseKind kind{};
  std::string_view title;
  std::string_view awaited, of_several{};  // they follow "waiting for", and {} stands for the nodes
};
constexpr auto kPhaseWords = std::to_array<PhaseWords>({
    {sim::PhaseKind::session_expiry, "The failure goes unnoticed", "the session of {} to expire",
     "the sessions of {} to expire"},
    {sim::PhaseKind::controller_election, "A new controller takes over", "a new controller"},
    {sim::PhaseKind::leader_election, "New leaders take over", "a new leader to take over"},
    {sim::PhaseKind::isr_eviction, "A follower holds up the ISR", "the leader to remove {} from the ISR"},
    {sim::PhaseKind::eligible_replica, "No replica may lead", "a replica that may lead"},
    {sim::PhaseKind::isr_growth, "The ISR is too small", "enough in-sync replicas"},
    {sim::PhaseKind::request_timeout, "A request hangs", "a request of {} to time out"},
    {sim::PhaseKind::connection_timeout, "A connection hangs", "a connection attempt of {} to time out"},
    {sim::PhaseKind::quorum_majority, "The quorum has no majority", "a majority of the controllers"},
    {sim::PhaseKind::group_coordinator, "The group coordinator is away",
     "the group coordinator of {}, which needs __consumer_offsets"},
    {sim::PhaseKind::member_session, "The group waits for a member", "the group session of {} to expire",
     "the group sessions of {} to expire"},
    {sim::PhaseKind::poll_interval, "A member does not poll", "the poll interval of {} to expire"},
    {sim::PhaseKind::log_recovery, "A broker recovers its logs", "the log recovery of {}"},
    {sim::PhaseKind::hung_disk, "A disk hangs", "the hung disk of {}"},
    {sim::PhaseKind::bootstrap, "The client knows only dead brokers", "a broker that {} knows",
     "a broker that {} know"},
    {sim::PhaseKind::metadata_age, "The client keeps old metadata", "the metadata of {} to expire"},
    {sim::PhaseKind::client_error, "The client has failed", "a restart of {} after a fatal error"},
    {sim::PhaseKind::topic_creation, "The topic does not exist", "the topic to be created"},
    {sim::PhaseKind::link_repair, "A link stays cut", "a cut link of {} to heal"},
    {sim::PhaseKind::fault_end, "A process stays away", "{} to be available again"},
    {sim::PhaseKind::rebalance, "The group rebalances", "the group to rebalance"},
    {sim::PhaseKind::returning_follower, "A returning follower holds back the high watermark",
     "{} outside the ISR, which holds back the high watermark because it was caught up recently",
     "{} outside the ISR, which hold back the high watermark because they were caught up recently"},
    {sim::PhaseKind::stale_broker, "A broker has old metadata", "{} to learn the new leader epoch"},
    {sim::PhaseKind::retransmission, "TCP waits to retransmit", "TCP to retransmit on a connection of {}"},
    {sim::PhaseKind::fetch_backoff, "A follower backs off", "{} to repeat a refused fetch"},
    {sim::PhaseKind::reconnect_backoff, "The client backs off", "{} to connect again"},
    {sim::PhaseKind::slow_path, "A disk or a link is slow", "{}, which was slow", "{}, which were slow"},
    {sim::PhaseKind::network_limit, "The network is saturated", "the saturated network of {}"},
    {sim::PhaseKind::disk_limit, "A disk is saturated", "the saturated disk of {}"},
    {sim::PhaseKind::follower_fetch, "A follower is behind", "{} to copy the records"},
    {sim::PhaseKind::client_metadata, "The client looks for the leader", "{} to find the leader"},
    {sim::PhaseKind::catch_up, "The client catches up", "{} to retry and catch up"},
    {sim::PhaseKind::fetch_wait, "A fetch waits for more data",
     "a fetch of {} to reach fetch.min.bytes or its time limit"},
    {sim::PhaseKind::other, "Other waits", ""},
});
static_assert(kPhaseWords.size() == static_cast<std::size_t>(sim::PhaseKind::other) + 1 &&
              std::ranges::is_sorted(kPhaseWords, {}, &PhaseWords::kind));

std::string awaited(const sim::Phase& phase, const std::set<std::string>& nodes) {
  if (phase.kind == sim::PhaseKind::other) return "other";
  if (phase.kind == sim::PhaseKind::slow_path && phase.node == model::kNoNode)
    return "waiting for a slow or lossy link";
  const PhaseWords& words = kPhaseWords.at(static_cast<std::size_t>(phase.kind));
  const std::string_view text = nodes.size() > 1 && !words.of_several.empty() ? words.of_several : words.awaited;
  return "waiting for " + fmt::format(fmt::runtime(text), first_few({nodes.begin(), nodes.end()}, "nodes"));
}

// Each leader decides about its own partitions. Returns "" if there is only one leader.
std::string evictions_text(const model::ClusterConfig& config, const std::vector<sim::Phase>& phases) {
  std::map<model::NodeId, std::set<std::string>> followers;
  for (const sim::Phase& phase : phases) followers[phase.leader].insert(config.name_of(phase.node));
  if (followers.size() == 1) return "";
  if (followers.size() > 2) return fmt::format("waiting for {} leaders to shrink their ISRs", followers.size());
  std::vector<std::string> parts;
  parts.reserve(followers.size());
  for (const auto& [leader, names] : followers)
    parts.push_back(config.name_of(leader) + " to remove " + first_few({names.begin(), names.end()}, "followers"));
  return "waiting for " + joined(parts, ", and ") + ", from an ISR";
}

std::string absence_words(const model::ClusterConfig& config, sim::Absence absence) {
  if (absence == sim::Absence::dead) return "down";
  if (absence == sim::Absence::paused) return "paused";
  if (absence != sim::Absence::cut_off) return "still starting";
  return config.is_kraft() ? "cut off from the controller" : "cut off from ZooKeeper";
}

std::string last_replica_sentence(const model::ClusterConfig& config, const sim::Episode& episode,
                                  const sim::EpisodeReason& reason, const std::string& partition) {
  if (reason.node == model::kNoNode) return partition + " had no in-sync or eligible leader replica left.";
  std::set<model::NodeId> brokers{reason.node};
  std::string state = absence_words(config, static_cast<sim::Absence>(reason.value));
  for (const sim::EpisodeReason& other : episode.reasons) {
    if (other.kind != reason.kind) continue;
    brokers.insert(other.node);
    if (other.value != reason.value) state = "unavailable";
  }
  std::vector<std::string> names;
  names.reserve(brokers.size());
  for (const model::NodeId broker : brokers) names.push_back(config.name_of(broker));
  const char* role = reason.kind == sim::ReasonKind::last_in_sync_replica    ? "in-sync replica"
                     : reason.kind == sim::ReasonKind::last_eligible_replica ? "eligible leader replica"
                                                                             : "known leader";
  if (names.size() > 1)
    return fmt::format("{} waited for one of its last {}s, {}, which were {}.", partition, role, listed(names), state);
  return fmt::format("{} waited for its last {}, {}, which was {}.", partition, role, names.front(), state);
}

std::string dead_brokers_sentence(const model::ClusterConfig& config, const sim::EpisodeReason& reason) {
  std::vector<std::string> names;
  for (const std::int32_t id : config.bootstrap_of(reason.node)) names.push_back("b" + std::to_string(id));
  const std::string cause = names.empty() ? "does not return to its bootstrap servers"
                                          : "its bootstrap.servers has only " + first_few(names, "brokers");
  return fmt::format("{} knows only dead brokers, and {} ({}).", config.name_of(reason.node), cause,
                     model::name_of(reason.gap));
}

}  // namespace

std::vector<Wait> waits_of(const sim::Plan& plan, const std::vector<sim::Phase>& phases) {
  const auto key = [](const sim::Phase& phase) {
    return std::tuple(phase.kind, phase.setting, phase.value, phase.node == model::kNoNode);
  };
  std::vector<Wait> waits;
  for (const sim::Phase& phase : stated_phases(phases)) {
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
    const std::string evictions = evictions_text(plan.config, wait.phases);
    wait.text = wait.plain_text = evictions.empty() ? awaited(first, nodes) : evictions;
    if (!first.setting.empty()) wait.text += fmt::format(" ({}={})", first.setting, first.value);
  }
  return waits;
}

std::vector<std::string> phase_lines(const sim::Plan& plan, const sim::Episode& episode) {
  std::vector<std::string> lines;
  std::vector<Wait> waits = waits_of(plan, episode.phases);
  if (waits.size() == 1 && waits.front().phases.front().kind == sim::PhaseKind::other) return lines;
  // A moment of one wait often precedes another wait, which is the real beginning.
  model::stable_sort(waits, {}, [](const Wait& wait) {
    const auto is_real = [&](const sim::Phase& one) { return (one.until - one.from) * 10 >= wait.length; };
    const auto first = std::ranges::find_if(wait.phases, is_real);
    return first == wait.phases.end() ? wait.phases.front().from : first->from;
  });
  const auto is_over = [&](const Wait& wait) { return episode.ended || wait.phases.back().until < episode.until; };
  std::stable_partition(waits.begin(), waits.end(), is_over);
  for (const Wait& wait : waits) {
    const sim::Phase& last = wait.phases.back();
    const bool is_open = !is_over(wait) && last.kind != sim::PhaseKind::other;
    const bool names_setting = !last.setting.ends_with(".ms") || last.is_decisive;
    lines.push_back(fmt::format("  {:>{}}  {}{}", rounded(wait.length), rounded(episode.length()).size(),
                                is_open ? "still " : "", names_setting ? wait.text : wait.plain_text));
  }
  return lines;
}

std::string awaited_by(sim::PhaseKind kind) { return awaited({.kind = kind, .node = {}}, {"a node"}); }

std::string_view title_of(sim::PhaseKind kind) { return kPhaseWords.at(static_cast<std::size_t>(kind)).title; }

std::string reason_sentence(const model::ClusterConfig& config, const sim::Episode& episode,
                            const sim::EpisodeReason& reason) {
  const std::string node = config.name_of(reason.node), setting = fmt::format("{}={}", reason.setting, reason.value);
  const std::string partition = reason.partition ? config.name_of(*reason.partition) : "";
  const std::string replicas = reason.count == 1 ? "one replica" : counted(reason.count, "replica");
  const std::string failed = reason.count < episode.records
                                 ? grouped(static_cast<std::uint64_t>(reason.count)) + " of them"
                             : episode.records == 1 ? "It"
                                                    : "They";
  switch (reason.kind) {
    case sim::ReasonKind::no_broker:
      return config.brokers.size() == 1 ? "The only broker was down." : "Every broker was down.";
    case sim::ReasonKind::one_replica:
      return fmt::format("{} has one replica, on {}.", partition, node);
    case sim::ReasonKind::too_few_replicas:
      return fmt::format("{} has {}, which cannot meet {}.", partition, replicas, setting);
    case sim::ReasonKind::no_spare_replica:
      return fmt::format("{} has {}, and {} needs all of them.", partition, replicas, setting);
    case sim::ReasonKind::replica_copying:
      return fmt::format("{} was still copying {}, and was not yet back in its ISR.", node, partition);
    case sim::ReasonKind::only_dead_brokers:
      return dead_brokers_sentence(config, reason);
    case sim::ReasonKind::unreachable_replica:
      return fmt::format("The leader of {} sent the consumer to the replica on {}, which it cannot reach.", partition,
                         node);
    case sim::ReasonKind::stale_replica:
      return fmt::format("The consumer keeps reading {} from {}, which is outside the ISR.", partition, node);
    case sim::ReasonKind::send_blocked:
      return fmt::format("{} failed after send() had blocked for {}.", failed, setting);
    case sim::ReasonKind::limit_expired:
      if (!episode.clients.empty() && config.is_real(episode.clients.front()))
        return fmt::format("{} got {} at the last attempt.", failed, model::name_of(reason.error));
      if (reason.setting.starts_with("queue."))
        return fmt::format("{} found the producer's queue full ({}).", failed, setting);
      if (reason.setting == "message.timeout.ms") return fmt::format("{} timed out at the limit {}.", failed, setting);
      return fmt::format("{} failed with {}{}.", failed, model::name_of(reason.error),
                         reason.setting.empty() ? "" : " at the limit " + setting);
    case sim::ReasonKind::preferred_election:
      return fmt::format("The controller gave {} back to its preferred leader {} ({}=true).", partition, node,
                         reason.setting);
    case sim::ReasonKind::long_link:
      return fmt::format("A packet takes {} ms between the leader of {} and {}.", reason.value, partition, node);
    case sim::ReasonKind::no_offsets_topic:
      return fmt::format("Kafka cannot create __consumer_offsets on {} with {}.", counted(reason.count, "broker"),
                         setting);
    case sim::ReasonKind::oversized_records:
      return fmt::format("The records of {} are larger than {}.", node, setting);
    case sim::ReasonKind::referred_again:
      return fmt::format("When its lease ended, the leader referred it to {} again, which KAFKA-14372 prevents.", node);
    case sim::ReasonKind::last_in_sync_replica:
    case sim::ReasonKind::last_eligible_replica:
    case sim::ReasonKind::last_known_leader:
      return last_replica_sentence(config, episode, reason, partition);
    case sim::ReasonKind::new_disk:
      return fmt::format(
          "The last in-sync replica of {}, {}, returned with a new disk, so the controller did not elect it (KIP-858).",
          partition, node);
    case sim::ReasonKind::clean_elections:
      return fmt::format("No other replica of {} could lead, because {}.", partition,
                         reason.value == 0 ? "unclean elections are off"
                                           : "this release ignores unclean.leader.election.enable in KRaft mode");
    case sim::ReasonKind::open_gap:
      return fmt::format("Kafka has a known flaw here ({}). {}", model::name_of(reason.gap),
                         model::row_of(reason.gap).what);
  }
  return "";
}

}  // namespace reports
