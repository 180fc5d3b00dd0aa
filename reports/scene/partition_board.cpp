#include "reports/scene/partition_board.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"
#include "model/text.h"
#include "reports/scene/log_cells.h"
#include "reports/scene/message_words.h"
#include "reports/scene/partition_waits.h"
#include "reports/scene/servers.h"
#include "reports/text/escape.h"
#include "reports/text/loss_words.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;
using model::Offset;

constexpr std::size_t kClientsOfKindMax = 4;

// The row of the first of these brokers that has one, or else the first row.
std::size_t row_of(const BoardView& board, std::initializer_list<NodeId> brokers) {
  for (const NodeId broker : brokers) {
    for (std::size_t i = 0; i < board.rows.size(); ++i) {
      if (board.rows[i].node == broker) return i;
    }
  }
  return 0;
}

// A follower in the ISR gets a ring once it has been behind for longer than a healthy follower ever is.
std::optional<Ring> lag_ring(const Sight& sight, model::PartitionId partition, NodeId leader, NodeId follower) {
  if (leader == model::kNoNode || leader == follower || !sight.is_awake(leader)) return std::nullopt;
  const model::Partition* led = replica_in(sight.world, leader, partition);
  if (led == nullptr || led->role != model::Role::leader || !led->isr.contains(follower)) return std::nullopt;
  const model::Broker& broker = broker_in(sight.world, leader);
  const model::Remote* known = model::find_remote(*led, follower);
  if (known == nullptr || known->log_end == broker.log(partition).end()) return std::nullopt;
  model::Remote remote = *known;
  model::note_resting_fetches(broker, remote);
  const model::BrokerSettings& settings = sight.plan.config.broker(leader);
  const model::Duration healthy = std::min(settings.replica_fetch_wait_max * 2, settings.replica_lag_time_max / 2);
  if (sight.now < sight.after(leader, remote.last_caught_up, healthy)) return std::nullopt;
  const sim::Time due = sight.after(leader, remote.last_caught_up, settings.replica_lag_time_max);
  return Ring{
      due,
      settings.replica_lag_time_max,
      true,
      due < sight.now ? Label("over the lag limit").in(Layer::isr) : Label("lag limit in").in(Layer::isr),
      fmt::format("{} has not caught up with {}, but is still in the ISR.", sight.name(follower), sight.name(leader)),
      fmt::format("{} removes {} from the ISR only after {} without catching up (replica.lag.time.max.ms).",
                  sight.name(leader), sight.name(follower), short_seconds(settings.replica_lag_time_max)),
      fmt::format("{} reaches the lag limit of the ISR", sight.name(follower))};
}

void add_waiting_fetch(const Sight& sight, model::PartitionId partition, NodeId follower, BoardView& board) {
  const model::Partition* replica = replica_in(sight.world, follower, partition);
  if (replica == nullptr || replica->role != model::Role::follower || replica->leader == model::kNoNode) return;
  if (!sight.is_awake(follower) || sight.can_talk(follower, replica->leader)) return;
  for (const model::Fetcher& fetcher : broker_in(sight.world, follower).memory.fetchers) {
    if (fetcher.leader != replica->leader || fetcher.asked != model::Fetcher::Asked::fetch) continue;
    board.messages.push_back({follower, replica->leader, fetch_words(replica->fetch_offset), true});
    return;
  }
}

// Adds the writes that cannot be answered now.
void add_waiting_writes(const Sight& sight, model::PartitionId partition, const model::Producer& producer,
                        BoardView& board) {
  for (const model::ProducerLink& link : producer.memory.links) {
    if (link.in_flight.empty() || sight.can_talk(producer.id, link.broker)) continue;
    model::Batch sent{.producer = producer.id};
    bool is_consecutive = true;
    for (const model::ProducerRequest& request : link.in_flight) {
      for (const model::ProducerBatch& batch : request.batches) {
        if (batch.partition != partition) continue;
        if (sent.count == 0) sent.first_value = first_index(batch);
        is_consecutive &= first_index(batch) == sent.first_value + sent.count;
        sent.count += batch.count;
      }
    }
    if (sent.count == 0) continue;
    if (!is_consecutive) sent.producer = model::kNoNode;
    board.messages.push_back({producer.id, link.broker, Label("Produce {}", sight.records.of(partition, sent)), true});
  }
}

void add_client_states(const std::vector<ServerView>& processes, RowView& row) {
  for (ClientView& client : row.clients) {
    const Label& state = processes[static_cast<std::size_t>(client.node)].state;
    if (state.empty()) continue;
    client.status = state == Label("not started") ? state : Label("{}, {}", state, client.status);
  }
}

}  // namespace

PartitionBoard::PartitionBoard(const model::ClusterConfig& config, model::PartitionId partition)
    : config_(config), partition_(partition), min_insync_replicas_(config.topic_of(partition).min_insync_replicas) {
  const model::PartitionConfig& about = config.partitions[model::index(partition)];
  for (const NodeId broker : config.topic_of(partition).assignment[static_cast<std::size_t>(about.number)]) {
    log_of(broker);
  }
  for (std::size_t i = 0; i < config.producers.size() && producers_.size() < kClientsOfKindMax; ++i) {
    const std::vector<std::int32_t>& numbers = config.producers[i].partitions;
    const bool writes_here = numbers.empty() || std::count(numbers.begin(), numbers.end(), about.number) > 0;
    if (config.producers[i].topic == about.topic && writes_here) producers_.push_back(config.producer_id(i));
  }
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    // The position of a real consumer is unknown.
    if (config.consumers[i].topic == about.topic && !config.is_real(config.consumer_id(i)) &&
        (readers_.size() < kClientsOfKindMax || config.consumers[i].subscribes))
      readers_.push_back(config.consumer_id(i));
  }
}

LogCopy& PartitionBoard::log_of(NodeId broker) {
  for (Replica& replica : replicas_) {
    if (replica.node == broker) return replica.log;
  }
  replicas_.push_back({broker, {}});
  return replicas_.back().log;
}

void PartitionBoard::on_fact(const sim::World& world, NodeId node, const model::Fact& fact) {
  using namespace model;
  if (std::holds_alternative<RecordsAppended>(fact) || std::holds_alternative<BecameLeader>(fact)) {
    log_of(node).follow(broker_in(world, node).log(partition_));
  } else if (const auto* truncated = std::get_if<Truncated>(&fact)) {
    log_of(node).cut(truncated->to, Label("truncated"), fates_);
  } else if (const auto* wiped = std::get_if<LogLost>(&fact)) {
    log_of(node).cut(wiped->to, Label("gone from the disk"), fates_);
  } else if (std::holds_alternative<ReplicaDeleted>(fact)) {
    log_of(node).cut(0, {}, fates_);
  } else if (const auto* assigned = std::get_if<AssignmentChanged>(&fact)) {
    adding_ = assigned->adding;
    removing_ = assigned->removing;
    for (const NodeId broker : assigned->replicas) log_of(broker);
  } else if (const auto* eligible = std::get_if<ElrChanged>(&fact)) {
    eligible_ = eligible->eligible_leader_replicas;
  } else if (const auto* configured = std::get_if<TopicConfigChanged>(&fact)) {
    min_insync_replicas_ = configured->min_insync_replicas;
  } else {
    on_client_fact(node, fact);
  }
}

void PartitionBoard::on_produce(NodeId broker, const model::Batch& batch) {
  for (const Replica& replica : replicas_) {
    if (replica.node == broker) repeated_ += replica.log.count_held(batch);
  }
}

void PartitionBoard::on_client_fact(NodeId node, const model::Fact& fact) {
  if (const auto* done = std::get_if<model::RecordsAcknowledged>(&fact)) {
    tallies_[node].done += done->count;
    if (config_.producer(node).acks != model::Acks::none)
      fates_.acknowledged.add(node, first_index(*done), done->count);
  } else if (const auto* read = std::get_if<model::RecordsConsumed>(&fact)) {
    tallies_[node].done += read->count;
    tallies_[node].read_until = read->base_offset + read->count;
  } else if (const auto* committed = std::get_if<model::OffsetCommitted>(&fact)) {
    constexpr std::size_t kGroupsMax = 2;
    if (!config_.consumer(node).subscribes || committed->offset < 0) return;
    const std::string group = one_line(config_.consumer(node).group_id);
    if (commits_.size() < kGroupsMax || commits_.contains(group)) commits_[group] = committed->offset;
  } else if (const auto* failed = std::get_if<model::RecordsFailed>(&fact)) {
    tallies_[node].failed += failed->count;
    if (!failed->outcome_unknown) return;
    fates_.failed.add(node, first_index(*failed), failed->count);
    ++fates_.failures;
  } else if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
    tallies_[lost->producer].lost += lost->count;
    fates_.lost.add(lost->producer, first_index(*lost), lost->count);
    ++fates_.losses;
  }
}

Label PartitionBoard::membership(const Sight& sight, NodeId broker, const model::PartitionState& stored) const {
  if (stored.isr.contains(broker)) {
    const bool is_at_work = sight.is_awake(broker) && replica_in(sight.world, broker, partition_) != nullptr;
    return is_at_work ? Label("in sync (ISR)").in(Layer::isr) : Label("still in the ISR").in(Layer::isr);
  }
  return eligible_.contains(broker) ? Label("not in ISR, but in ELR").in(Layer::isr)
                                    : Label("not in the ISR").in(Layer::isr);
}

void PartitionBoard::add_role(const Sight& sight, const ServerView& server, const model::PartitionState& stored,
                              RowView& row) const {
  const model::Partition* replica = replica_in(sight.world, row.node, partition_);
  const bool is_chosen = stored.leader == row.node;
  const bool believes = replica != nullptr && replica->role == model::Role::leader;
  row.epoch = std::max(believes ? replica->leader_epoch : stored.leader_epoch, 0);
  row.detail = membership(sight, row.node, stored);
  if (show_stopped(server, row)) {
    if (is_chosen || believes) row.detail = is_chosen ? Label("still the leader") : Label("no longer the leader");
  } else if (believes && is_chosen) {
    row.look = "leader";
    row.role = Label("leads");
    row.term = leader_epoch_label(replica->leader_epoch);
    row.detail = Label("ISR {}", model::text_of(stored.isr, config_)).in(Layer::isr);
    if (replica->pending != model::PendingIsr::none && !model::same_set(replica->proposed, stored.isr)) {
      row.asides.push_back(Label("asks for ISR {}", model::text_of(replica->proposed, config_)).in(Layer::isr));
    }
  } else if (believes && server.state == Label("stopping")) {
    row.role = server.state;
    row.detail = Label("no longer the leader");
  } else if (believes) {
    row.look = "zombie";
    row.role = Label("believes it leads");
    row.detail = Label("{} is over", leader_epoch_label(replica->leader_epoch));
  } else if (is_chosen) {
    row.look = "elected";
    row.role = Label("elected");
    row.term = leader_epoch_label(stored.leader_epoch);
    row.detail = Label("ISR {}", model::text_of(stored.isr, config_)).in(Layer::isr);
    row.asides.emplace_back("{} does not know yet", sight.name(row.node));
  } else if (replica == nullptr) {
    row.role = server.state.empty() ? Label("no role yet") : server.state;
  } else if (replica->leader == model::kNoNode) {
    row.role = Label("has no leader");
  } else {
    const std::string leader = sight.name(replica->leader);
    row.role = replica->leader == stored.leader ? Label("follows {}", leader) : Label("still follows {}", leader);
  }
  if (adding_.contains(row.node)) row.asides.emplace_back("being added");
  if (removing_.contains(row.node)) row.asides.emplace_back("being removed");
}

NodeId PartitionBoard::leader_known_to(const Sight& sight, NodeId producer) const {
  const auto number = static_cast<std::size_t>(config_.partitions[model::index(partition_)].number);
  const auto& known = std::get<model::Producer>(sight.node(producer)).memory.partitions;
  return number < known.size() ? known[number].leader : model::kNoNode;
}

// Such a broker keeps its row without a replica, so that the picture shows where the records go.
bool PartitionBoard::gets_unanswered_writes(const Sight& sight, NodeId broker) const {
  return std::any_of(producers_.begin(), producers_.end(), [&](NodeId id) {
    return config_.producer(id).acks == model::Acks::none && leader_known_to(sight, id) == broker;
  });
}

void PartitionBoard::add_producers(const Sight& sight, NodeId leader, BoardView& board) {
  for (const NodeId id : producers_) {
    const auto& producer = std::get<model::Producer>(sight.node(id));
    const Tally& tally = tallies_[id];
    const model::Acks acks = config_.producer(id).acks;
    ClientView client{.node = id, .is_stopped = !sight.is_awake(id), .broker = leader_known_to(sight, id)};
    client.setting =
        Label::verbatim(acks == model::Acks::all ? "acks=all" : fmt::format("acks={}", static_cast<int>(acks)));
    client.status = acks == model::Acks::none ? Label("{} sent", tally.done) : Label("{} acknowledged", tally.done);

    std::vector<Label> alarms;
    if (tally.lost > 0) alarms.emplace_back("{} of them lost", tally.lost);
    if (tally.failed > 0) alarms.emplace_back("{} failed", tally.failed);
    client.alarm = with_commas(alarms);
    if (!client.is_stopped) add_waiting_writes(sight, partition_, producer, board);
    board.rows[row_of(board, {client.broker, leader})].clients.push_back(std::move(client));
  }
}

// Adds the readers of one row, and returns their positions. ClientView::at is set once the columns are known.
std::vector<Offset> PartitionBoard::add_readers(const Sight& sight, const std::vector<ServerView>& processes,
                                                NodeId leader, BoardView& board, std::size_t row) {
  const auto number = static_cast<std::size_t>(config_.partitions[model::index(partition_)].number);
  std::vector<Offset> positions;
  for (const NodeId id : readers_) {
    const model::ConsumerMemory& memory = std::get<model::Consumer>(sight.node(id)).memory;
    model::ConsumerPartition known =
        number < memory.partitions.size() ? memory.partitions[number] : model::ConsumerPartition{};
    // A member of a group appears at the partitions that it believes it owns, or that it owned when it crashed.
    const bool is_member = config_.consumer(id).subscribes;
    if (is_member && positions.size() >= kClientsOfKindMax) continue;
    if (is_member && (memory.partitions.empty() || known.state == model::PositionState::unassigned)) {
      if (std::ranges::count(processes[static_cast<std::size_t>(id)].owned, partition_) == 0) continue;
      known = {};
      known.position = tallies_[id].read_until;
    }
    const bool prefers = known.preferred != model::kNoNode;
    const NodeId broker = prefers ? known.preferred : known.leader;
    if (row_of(board, {broker, known.fetches_from, leader}) != row) continue;
    ClientView client{.node = id, .reads = true, .setting = Label("reader"), .is_stopped = !sight.is_awake(id)};
    client.broker = broker;
    client.prefers_broker = prefers;
    if (is_member && memory.member.generation > 0) client.setting = Label("generation {}", memory.member.generation);
    client.status = known.position >= 0 ? Label("at offset {}", known.position) : Label("no position yet");

    if (memory.failed) client.alarm = Label("has failed");
    positions.push_back(known.position);
    board.rows[row].clients.push_back(std::move(client));
  }
  return positions;
}

void PartitionBoard::add_words(const Sight& sight, const model::PartitionState* stored, BoardView& board) {
  const std::string name = config_.name_of(partition_);
  if (min_insync_replicas_ > 1) board.rule = fmt::format("min.insync.replicas={}", min_insync_replicas_);
  if (stored == nullptr) {
    board.summary = Label("{} does not exist yet.", name);
  } else if (stored->leader == model::kNoNode) {
    board.summary = Label("{} has no leader.", name);
    board.alarm = Label("no leader");
    board.reasons.emplace_back(
        "Without an unclean election, only a replica that is known to have every committed record may lead.");
    const auto is_awake = [&](NodeId broker) { return sight.is_awake(broker); };
    board.is_stuck = std::none_of(stored->isr.begin(), stored->isr.end(), is_awake) &&
                     std::any_of(board.rows.begin(), board.rows.end(), [&](const RowView& row) {
                       return sight.is_awake(row.node) && sim::is_registered(sight.world.view(), row.node);
                     });
  } else if (!sight.is_awake(stored->leader)) {
    board.summary = Label("{} is still the leader of {}, but does not run.", sight.name(stored->leader), name);
    board.is_stuck = !config_.is_kraft() && !sight.is_awake(model::kZooKeeper);
  } else {
    const LogCopy& log = log_of(stored->leader);
    const Offset end = log.records().end();
    board.summary = Label("{} leads {}. Its log has {}.", sight.name(stored->leader), name,
                          end == 0 ? Label("no records") : records_label(end));
    board.is_remarkable = log.twice().count() > 0 || repeated_ > 0 || log.failed().count() > 0;
    if (log.twice().count() > 0) {
      board.summary = Label("{} Retries have added {}.", board.summary,
                            Label("{} duplicate{}", log.twice().count(), plural(log.twice().count())));
    } else if (repeated_ > 0) {
      board.summary =
          Label("{} Retries have repeated {}, but added no duplicate.", board.summary, records_label(repeated_));
      board.has_harmless_retries = true;
    }
    if (log.failed().count() > 0) {
      board.summary =
          Label("{} The producer was told that {} of them failed.", board.summary, amount(log.failed().count()));
    }
    auto needed = static_cast<std::size_t>(min_insync_replicas_);
    if (sight.plan.rules->min_isr_capped_by_replicas)
      needed = std::min(needed, sight.world.assignment(partition_).size());
    if (stored->isr.size() < needed) board.alarm = Label("ISR below minimum of {}", std::to_string(needed));
  }
  for (const auto& [cause, count] : losses_) {
    board.losses.emplace_back("{} acknowledged record{} lost: {}", count, plural(count),
                              Label(std::string(words_of_loss(cause).clause)));
  }
}

// Whether the broker's record at that offset has been acknowledged to a producer with acks=all.
bool PartitionBoard::is_acknowledged_by_all(NodeId broker, Offset offset) {
  const model::Batch* batch = log_of(broker).records().batch_at(offset);
  if (batch == nullptr || batch->producer == model::kNoNode) return false;
  Stretches acknowledged;
  fates_.acknowledged.find(*batch, acknowledged);
  return config_.producer(batch->producer).acks == model::Acks::all && acknowledged.overlaps({offset, offset + 1});
}

// A new leader starts with the high watermark that it had as a follower, which may be below the old leader's.
void PartitionBoard::mark_unreadable(const Sight& sight, BoardView& board) {
  const auto row = std::ranges::find(board.rows, std::string_view("leader"), &RowView::look);
  if (row == board.rows.end()) return;
  const Offset high_watermark = replica_in(sight.world, row->node, partition_)->high_watermark;
  board.has_unreadable_records = is_acknowledged_by_all(row->node, high_watermark);
  if (!board.has_unreadable_records || row->note) return;
  row->note = {column_at(board.edges, high_watermark), Label("acknowledged, but not readable yet")};
}

BoardView PartitionBoard::view(const Sight& sight, const std::vector<ServerView>& servers,
                               const model::PartitionState* told) {
  const model::PartitionState* state = told != nullptr ? told : sight.world.partition_state(partition_);
  const model::PartitionState stored = state == nullptr ? model::PartitionState{} : *state;
  const model::Replicas assigned = sight.world.assignment(partition_);
  if (stored.leader != model::kNoNode) log_of(stored.leader);
  BoardView board;
  std::vector<DrawnLog> logs;
  const auto name_of = [&](NodeId producer, std::int32_t index) {
    return sight.records.of(partition_, producer, index);
  };
  for (Replica& replica : replicas_) {
    replica.log.follow(broker_in(sight.world, replica.node).log(partition_));
    replica.log.review(fates_);
    const bool is_assigned = assigned.contains(replica.node);
    const bool is_gone = !is_assigned && replica.log.records().end() == 0 && replica.log.ghosts().empty();
    if (is_gone && !gets_unanswered_writes(sight, replica.node)) continue;
    RowView row{.node = replica.node};
    add_role(sight, servers[static_cast<std::size_t>(replica.node)], stored, row);
    if (!is_assigned || state == nullptr)
      row.detail = is_assigned ? Label("no replica yet") : Label("no longer a replica");
    if (is_gone && row.look == "plain") row.role = Label("does not lead");
    board.has_deposed_leader |= row.look == "zombie" && is_assigned && !removing_.contains(replica.node);
    if (stored.isr.contains(replica.node)) row.ring = lag_ring(sight, partition_, stored.leader, replica.node);
    add_waiting_fetch(sight, partition_, replica.node, board);

    const model::Partition* memory = replica_in(sight.world, replica.node, partition_);
    logs.push_back({.copy = &replica.log,
                    .high_watermark = memory == nullptr ? model::kUnknownOffset : memory->high_watermark,
                    .is_on_disk = memory == nullptr,
                    .is_leader = stored.leader == replica.node,
                    .should_catch_up = is_assigned,
                    .name_of = name_of});
    board.rows.push_back(std::move(row));
  }
  for (std::size_t i = 0; i < logs.size(); ++i) logs[i].readers = add_readers(sight, servers, stored.leader, board, i);
  if (!logs.empty()) logs[row_of(board, {stored.leader})].commits = commits_;
  draw_logs(config_, logs, fates_, board);
  mark_unreadable(sight, board);
  for (std::size_t i = 0; i < logs.size(); ++i) {
    for (std::size_t k = 0; k < logs[i].readers.size(); ++k) {
      if (logs[i].readers[k] >= 0) board.rows[i].clients[k].at = column_at(board.edges, logs[i].readers[k]);
    }
  }
  if (!board.rows.empty()) add_producers(sight, stored.leader, board);
  for (RowView& row : board.rows) add_client_states(servers, row);
  add_words(sight, state, board);
  add_waits(sight, partition_, stored, adding_, board);
  return board;
}

}  // namespace reports::scene
