#include "reports/scene/cluster_board.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "model/data/sizes.h"
#include "model/rules/rules.h"
#include "reports/run/impact_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/scene/members.h"
#include "reports/story/wording.h"
#include "reports/text/words.h"
#include "sim/run/impact/mechanisms.h"

namespace reports::scene {
namespace {

using model::NodeId;
using sim::EpisodeKind;

ReplicaState state_of_replica(const sim::OutageTallier& outages, model::PartitionId id, NodeId broker, bool is_awake) {
  const model::PartitionHistory& partition = outages.past(id);
  if (partition.stored.leader == broker) {
    if (is_awake && !outages.has_taken_role(id)) return ReplicaState::elected;
    return !is_awake || outages.is_leaderless(id) ? ReplicaState::absent_leader : ReplicaState::leader;
  }
  if (!is_awake) return ReplicaState::down;
  if (partition.stored.isr.contains(broker)) return ReplicaState::in_sync;
  return partition.assignment.adding.contains(broker) ? ReplicaState::being_added : ReplicaState::behind;
}

bool is_server(const model::ClusterConfig& config, NodeId node) {
  return !config.is_producer(node) && !config.is_consumer(node);
}

std::vector<std::string> racks_down(const Sight& sight) {
  std::map<std::string_view, bool> has_process;
  for (const NodeId node : nodes_of(sight.plan.config)) {
    if (is_server(sight.plan.config, node)) has_process[sight.plan.place_of(node)] |= sight.world.is_running(node);
  }
  std::vector<std::string> down;
  for (const auto& [rack, runs] : has_process) {
    if (!runs && !rack.empty() && sight.now.us >= 0) down.emplace_back(rack);
  }
  return down;
}

Statement of_controllers(const Sight& sight, const std::vector<ServerView>& servers, ClusterView& view) {
  const NodeId active = sight.world.controller();
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const NodeId node = model::node_id(i);
    if (const auto& reload = servers[i].progress) {
      view.reasons.emplace_back(
          "A new controller elects no leader until it has read the state of every partition from ZooKeeper.");
      return {fmt::format("The new controller {} {} from ZooKeeper.", sight.name(node), reload->text.english()),
              fmt::format(" It has read {} % of them.", reload->percent), "warn"};
    }
    if (!servers[i].is_zombie || active == model::kNoNode || active == node) continue;
    view.reasons.push_back(
        fmt::format("{} keeps its belief until a message or a timeout tells it otherwise.", sight.name(node)));
    return {sight.name(node) + " still believes that it is the controller,",
            fmt::format(" but {} has taken over.", sight.name(active)), "warn"};
  }
  return {};
}

Statement of_servers(const Sight& sight, bool lacks_controller) {
  if (sight.now.us < 0) return {"The cluster starts."};
  if (lacks_controller) return {"The cluster has no working controller,", " so no leader can be elected.", "warn"};
  std::vector<NodeId> absent;
  for (const NodeId node : nodes_of(sight.plan.config)) {
    if (is_server(sight.plan.config, node) && !sight.is_awake(node)) absent.push_back(node);
  }
  if (absent.empty()) return {};
  return {fmt::format("{} {} not running.", group_text(absent, sight.plan.config), absent.size() == 1 ? "is" : "are"),
          "", "warn"};
}

}  // namespace

void ClusterBoard::on_fact(sim::Time at, const model::Fact& fact) {
  if (const auto* lost = std::get_if<model::RecordLost>(&fact)) lost_ += lost->count;
  if (std::holds_alternative<model::RecordsAcknowledged>(fact)) last_success_ = at;
}

void ClusterBoard::on_fault(const sim::AppliedFault& applied) {
  ++faults_;
  if (const auto& throttle = plan_.faults[applied.row].throttle)
    throttle_ = applied.undo || *throttle == model::kUnthrottled ? std::nullopt : throttle;
}

std::vector<BrokerView> ClusterBoard::brokers(const Sight& sight) const {
  std::vector<BrokerView> views(plan_.config.brokers.size() + 1);
  for (std::size_t i = 0; i < plan_.config.partitions.size(); ++i) {
    const auto& partition = figures_->outages().past(model::partition_id(i));
    if (!partition.created || is_internal(plan_.config, model::partition_id(i))) continue;
    const std::optional<std::size_t> board = boards_.of(model::partition_id(i));
    for (const NodeId broker : partition.assignment.replicas) {
      const ReplicaState state =
          state_of_replica(figures_->outages(), model::partition_id(i), broker, sight.is_awake(broker));
      ReplicaGroup& group = views[static_cast<std::size_t>(broker)][static_cast<std::size_t>(state)];
      ++group.count;
      if (board) group.boards.push_back(static_cast<std::int64_t>(*board));
    }
  }
  return views;
}

const sim::Episode* ClusterBoard::episode_at(sim::Time now, std::initializer_list<EpisodeKind> kinds) const {
  const sim::Episode* worst = nullptr;
  for (const sim::Episode& episode : outcome_.impact.episodes) {
    if (episode.from > now) break;
    if (now > episode.until || std::ranges::count(kinds, episode.kind) == 0) continue;
    if (worst == nullptr || episode.kind < worst->kind) worst = &episode;
  }
  return worst;
}

std::string ClusterBoard::because(const sim::Episode* episode) const {
  return episode == nullptr ? "." : cause_clause(plan_, outcome_, *episode, faults_) + ".";
}

Statement ClusterBoard::of_clients(sim::Time now, const ClusterView& view) const {
  const sim::Sample& gauges = view.gauges;
  const model::Duration oldest{gauges.oldest_wait_us};
  const sim::Episode* writes = episode_at(now, {EpisodeKind::writes_stopped, EpisodeKind::writes_slow});
  if (writes != nullptr && oldest >= sim::kLate) {
    const std::string waiting = counted(gauges.waiting, "record") + (gauges.waiting == 1 ? " waits" : " wait");
    if (now - last_success_ + sim::kNoticed < oldest)
      return {waiting, " for up to " + rounded(oldest) + because(writes), "bad"};
    return {fmt::format("No write has succeeded for {}.", rounded(now - std::max(writes->from, last_success_))),
            " " + waiting + because(writes), "bad"};
  }
  const sim::Episode* reads =
      episode_at(now, {EpisodeKind::reads_stopped, EpisodeKind::lag_growing, EpisodeKind::reads_slow});
  if (reads == nullptr || now - reads->from < sim::kLate) return {};
  // The story says that reads resume together with the writes if they follow this closely.
  if (reads->ended && reads->until - now < sim::kNoticed) return {};
  if (gauges.lag == 0) return {"Consumers wait for records", because(reads), "bad"};
  return {fmt::format("Consumers are {} behind", counted(gauges.lag, "record")), because(reads), "bad"};
}

// The run's own gauges include the internal partitions, as Kafka's metrics do, so this counts again without them.
Statement ClusterBoard::of_partitions(const Sight& sight) const {
  sim::Sample gauges;
  std::int64_t all = 0, held_up = 0;
  for (std::size_t i = 0; i < plan_.config.partitions.size(); ++i) {
    const auto& partition = figures_->outages().past(model::partition_id(i));
    if (!partition.created || is_internal(plan_.config, model::partition_id(i))) continue;
    ++all;
    const std::int64_t replicas = std::ssize(partition.assignment.replicas), in_sync = std::ssize(partition.stored.isr);
    const bool is_enough =
        in_sync >= partition.min_insync_replicas || (plan_.rules->min_isr_capped_by_replicas && in_sync >= replicas);
    if (!is_enough) ++gauges.below_min_isr;
    if (in_sync + std::ssize(partition.assignment.adding) < replicas) ++gauges.under_replicated;
    if (figures_->outages().is_leaderless(model::partition_id(i))) ++gauges.leaderless;
    const auto is_silent = [&](NodeId follower) { return !sight.can_talk(partition.stored.leader, follower); };
    if (!figures_->outages().is_leaderless(model::partition_id(i)) && model::has_any(partition.stored.isr, is_silent))
      ++held_up;
  }
  Statement statement;
  const auto add = [&](std::int64_t count, std::string_view one, std::string_view many, std::string_view what,
                       std::string_view tone) {
    if (count == 0) return;
    const std::string predicate = fmt::format(" {} {}.", count == 1 ? one : many, what);
    if (!statement.stress.empty()) {
      statement.rest += " " + (all == 1 ? "It" : amount(count)) + predicate;
    } else {
      statement = {
          (all == 1 ? "The partition" : fmt::format("{} of {} partitions", amount(count), amount(all))) + predicate, "",
          tone};
    }
  };
  add(gauges.leaderless, "has", "have", "no reachable leader", "bad");
  add(gauges.below_min_isr, "is", "are", "below min.insync.replicas", "bad");
  add(held_up, "waits", "wait", "for a silent follower", "warn");
  add(gauges.under_replicated, "is", "are", "under-replicated", "warn");
  if (!statement.stress.empty()) return statement;
  if (all <= 1) return {"", all == 0 ? "There is no partition." : "The partition has a leader and all its copies."};
  return {"", fmt::format("All {} partitions have a leader and all their copies.", amount(all))};
}

Statement ClusterBoard::of_reassignment(sim::Time now, const sim::Sample& gauges) const {
  if (gauges.bytes_to_move == 0) return {};
  Statement statement{fmt::format("The reassignment has {} left.", model::bytes_text(gauges.bytes_to_move))};
  const std::int64_t tenths_of_second = (now - settled_at_).us / 100'000;
  if (tenths_of_second < 10) return statement;
  statement.rest = fmt::format(" It has copied {}/s on average",
                               model::bytes_text((figures_->bytes_moved() - settled_bytes_) / tenths_of_second * 10));
  statement.rest += throttle_ ? fmt::format(". In-sync followers also count against its throttle of {}/s.",
                                            model::bytes_text(*throttle_))
                              : ".";
  return statement;
}

Statement ClusterBoard::of_records(const ClusterView& view) const {
  if (view.lost > 0) return {counted(view.lost, "record") + (view.lost == 1 ? " is lost." : " are lost."), "", "bad"};
  if (view.acknowledged == 0) return {};
  const bool has_unanswered =
      std::ranges::count(plan_.config.producers, model::Acks::none, &model::ProducerConfig::acks) > 0;
  return {"", fmt::format("{} {} been {}{}.", counted(view.acknowledged, "record"),
                          view.acknowledged == 1 ? "has" : "have", has_unanswered ? "sent" : "acknowledged",
                          view.failed > 0 ? fmt::format(", and {} failed", amount(view.failed)) : "")};
}

void ClusterBoard::add_awaited(sim::Time now, ClusterView& view) const {
  using enum EpisodeKind;
  const sim::Episode* episode = episode_at(now, {writes_stopped, reads_stopped, lag_growing, writes_slow, reads_slow,
                                                 no_leader, below_min_isr, no_controller});
  if (episode == nullptr || episode->phases.empty() || episode->from == now) return;
  const sim::Phase& phase = *std::prev(std::ranges::upper_bound(episode->phases, now, {}, &sim::Phase::from));
  if (phase.kind == sim::PhaseKind::other || phase.is_guess) return;
  const char* subject = episode->clients.empty()                             ? "The cluster is"
                        : plan_.config.is_producer(episode->clients.front()) ? "The writes are"
                                                                             : "The reads are";
  for (const Wait& wait : waits_of(plan_, {phase})) view.reasons.push_back(fmt::format("{} {}.", subject, wait.text));
}

std::int64_t ClusterBoard::lost_unanswered(sim::Time now) const {
  std::int64_t lost = 0;
  for (const sim::Episode& episode : outcome_.impact.episodes) {
    if (episode.kind == EpisodeKind::records_lost && (episode.until < now || now == plan_.until))
      lost += episode.records;
  }
  lost -= lost_;
  const bool has_unanswered =
      std::ranges::count(plan_.config.producers, model::Acks::none, &model::ProducerConfig::acks) > 0;
  return has_unanswered ? std::max<std::int64_t>(lost, 0) : 0;
}

ClusterView ClusterBoard::view(const Sight& sight, const std::vector<ServerView>& servers) {
  ClusterView view{.lost = lost_ + lost_unanswered(sight.now), .racks_down = racks_down(sight)};
  figures_->measure(sight.now, view.gauges);
  for (std::size_t i = 0; i < plan_.config.producers.size(); ++i) {
    view.acknowledged += figures_->ledger().so_far(i).acknowledged;
    view.failed += figures_->ledger().so_far(i).failed;
  }
  if (view.gauges.bytes_to_move == 0)
    std::tie(settled_at_, settled_bytes_) = std::pair(sight.now, figures_->bytes_moved());
  view.partitions = of_partitions(sight);
  const Statement records = of_records(view), servers_down = of_servers(sight, figures_->outages().lacks_controller());
  const std::string aside = servers_down.stress.empty() ? "" : " " + servers_down.stress + servers_down.rest;
  const std::vector<Statement> candidates{
      of_controllers(sight, servers, view),
      of_clients(sight.now, view),
      view.gauges.leaderless > 0 ? Statement{} : of_reassignment(sight.now, view.gauges),
      Statement{view.partitions.stress, aside, view.partitions.tone},
      servers_down,
      group_statement(sight, servers),
      records};
  const auto first = std::ranges::find_if(candidates, [](const Statement& one) { return !one.stress.empty(); });
  view.is_healthy = first == candidates.end();
  view.headline =
      view.is_healthy
          ? Statement{"All servers run.", " " + (records.rest.empty() ? view.partitions.rest : records.rest), "good"}
          : *first;
  if (view.gauges.bytes_to_move > 0)
    view.reasons.emplace_back(
        "A new replica copies the whole log, and every record that is written meanwhile, before it joins the ISR.");
  if (view.reasons.empty()) add_awaited(sight.now, view);
  return view;
}

}  // namespace reports::scene
