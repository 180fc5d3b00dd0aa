#include "reports/scene/partition_board.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"
#include "model/text.h"
#include "reports/scene/log_cells.h"
#include "reports/scene/servers.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;
using model::Offset;

constexpr std::size_t kClientsOfKindMax = 4;

std::string amount(std::int64_t number) { return grouped(static_cast<std::uint64_t>(number)); }

const model::Broker& broker_in(const sim::World& world, NodeId id) {
  return std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(id)]);
}

// Null if the broker's process has no role for the partition.
const model::Partition* replica_in(const sim::World& world, NodeId broker, model::PartitionId partition) {
  const auto& partitions = broker_in(world, broker).memory.partitions;
  if (!world.is_running(broker) || partitions.empty()) return nullptr;
  const model::Partition& replica = partitions[model::index(partition)];
  return replica.role == model::Role::none ? nullptr : &replica;
}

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
      due, settings.replica_lag_time_max, true, due < sight.now ? "over the lag limit" : "lag limit in",
      fmt::format("{} has not caught up with {}, but is still in the ISR.", sight.name(follower), sight.name(leader))};
}

void add_waiting_fetch(const Sight& sight, model::PartitionId partition, NodeId follower, BoardView& board) {
  const model::Partition* replica = replica_in(sight.world, follower, partition);
  if (replica == nullptr || replica->role != model::Role::follower || replica->leader == model::kNoNode) return;
  if (!sight.is_awake(follower) || sight.can_talk(follower, replica->leader)) return;
  for (const model::Fetcher& fetcher : broker_in(sight.world, follower).memory.fetchers) {
    if (fetcher.leader != replica->leader || fetcher.asked != model::Fetcher::Asked::fetch) continue;
    board.messages.push_back(
        {follower, replica->leader, fmt::format("Fetch from offset {}", amount(replica->fetch_offset)), true});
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
    board.messages.push_back({producer.id, link.broker, "Produce " + records_name(sight.plan.config, sent), true});
  }
}

void add_client_states(const std::vector<ServerView>& processes, RowView& row) {
  for (ClientView& client : row.clients) {
    const std::string_view state = processes[static_cast<std::size_t>(client.node)].state;
    if (state.empty()) continue;
    client.status = state == "not started" ? std::string(state) : fmt::format("{}, {}", state, client.status);
  }
}

// The records at these offsets, by name if they belong to one batch.
std::string records_at(const model::ClusterConfig& config, const Records& records, Offset from, Offset count) {
  const model::Batch* batch = records.batch_at(from);
  if (batch == nullptr || batch->end() < from + count) return counted(count, "record");
  return records_name(config,
                      {.count = static_cast<std::int32_t>(count),
                       .first_value = first_index(*batch) + static_cast<std::int32_t>(from - batch->base_offset),
                       .producer = batch->producer});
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
  for (std::size_t i = 0; i < config.consumers.size() && readers_.size() < kClientsOfKindMax; ++i) {
    if (config.consumers[i].topic == about.topic) readers_.push_back(config.consumer_id(i));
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
    log_of(node).cut(truncated->to, "truncated", fates_);
  } else if (const auto* wiped = std::get_if<LogLost>(&fact)) {
    log_of(node).cut(wiped->to, "gone from the disk", fates_);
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
  } else if (const auto* failed = std::get_if<model::RecordsFailed>(&fact)) {
    tallies_[node].failed += failed->count;
    if (!failed->outcome_unknown) return;
    fates_.failed.add(node, first_index(*failed), failed->count);
    ++fates_.failures;
  } else if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
    tallies_[lost->producer].lost += lost->count;
    losses_[lost->reason] += lost->count;
    fates_.lost.add(lost->producer, first_index(*lost), lost->count);
    ++fates_.losses;
  }
}

std::string PartitionBoard::membership(const Sight& sight, NodeId broker, const model::PartitionState& stored) const {
  if (stored.isr.contains(broker)) {
    const bool is_at_work = sight.is_awake(broker) && replica_in(sight.world, broker, partition_) != nullptr;
    return is_at_work ? "in sync (ISR)" : "still in the ISR";
  }
  return eligible_.contains(broker) ? "not in ISR, but in ELR" : "not in the ISR";
}

void PartitionBoard::add_role(const Sight& sight, const ServerView& server, const model::PartitionState& stored,
                              RowView& row) const {
  const model::Partition* replica = replica_in(sight.world, row.node, partition_);
  const bool is_chosen = stored.leader == row.node;
  const bool believes = replica != nullptr && replica->role == model::Role::leader;
  row.epoch = std::max(believes ? replica->leader_epoch : stored.leader_epoch, 0);
  row.detail = membership(sight, row.node, stored);
  if (show_stopped(server, row)) {
    if (is_chosen || believes) row.detail = is_chosen ? "still the leader" : "no longer the leader";
  } else if (believes && is_chosen) {
    row.look = "leader";
    row.role = fmt::format("leads, epoch {}", replica->leader_epoch);
    row.detail = "ISR " + model::text_of(stored.isr, config_);
    if (replica->pending != model::PendingIsr::none && !model::same_set(replica->proposed, stored.isr)) {
      row.asides.push_back("asks for ISR " + model::text_of(replica->proposed, config_));
    }
  } else if (believes && server.state == "stopping") {
    row.role = server.state;
    row.detail = "no longer the leader";
  } else if (believes) {
    row.look = "zombie";
    row.role = "believes it leads";
    row.detail = fmt::format("but epoch {} is over", replica->leader_epoch);
  } else if (is_chosen) {
    row.look = "elected";
    row.role = fmt::format("elected, epoch {}", stored.leader_epoch);
    row.detail = "ISR " + model::text_of(stored.isr, config_);
    row.asides.push_back(sight.name(row.node) + " does not know yet");
  } else if (replica == nullptr) {
    row.role = server.state.empty() ? "no role yet" : server.state;
  } else if (replica->leader == model::kNoNode) {
    row.role = "has no leader";
  } else {
    row.role =
        fmt::format("{}follows {}", replica->leader == stored.leader ? "" : "still ", sight.name(replica->leader));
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
    ClientView client{.node = id, .is_stopped = !sight.is_awake(id)};
    client.setting = acks == model::Acks::all ? "acks=all" : fmt::format("acks={}", static_cast<int>(acks));
    client.status = amount(tally.done) + (acks == model::Acks::none ? " sent" : " acknowledged");

    std::vector<std::string> alarms;
    if (tally.lost > 0) alarms.push_back(amount(tally.lost) + " of them lost");
    if (tally.failed > 0) alarms.push_back(amount(tally.failed) + " failed");
    client.alarm = joined(alarms, ", ");
    if (!client.is_stopped) add_waiting_writes(sight, partition_, producer, board);
    board.rows[row_of(board, {leader_known_to(sight, id), leader})].clients.push_back(std::move(client));
  }
}

// Adds the readers of one row, and returns their positions. ClientView::at is set once the columns are known.
std::vector<Offset> PartitionBoard::add_readers(const Sight& sight, NodeId leader, BoardView& board, std::size_t row) {
  const auto number = static_cast<std::size_t>(config_.partitions[model::index(partition_)].number);
  std::vector<Offset> positions;
  for (const NodeId id : readers_) {
    const model::ConsumerMemory& memory = std::get<model::Consumer>(sight.node(id)).memory;
    const model::ConsumerPartition known =
        number < memory.partitions.size() ? memory.partitions[number] : model::ConsumerPartition{};
    if (row_of(board, {known.preferred, known.fetches_from, known.leader, leader}) != row) continue;
    ClientView client{.node = id, .reads = true, .setting = "reader", .is_stopped = !sight.is_awake(id)};
    client.status = known.position >= 0 ? "at offset " + amount(known.position) : "no position yet";

    if (memory.failed) client.alarm = "has failed";
    positions.push_back(known.position);
    board.rows[row].clients.push_back(std::move(client));
  }
  return positions;
}

void PartitionBoard::add_words(const Sight& sight, const model::PartitionState* stored, BoardView& board) {
  const std::string name = config_.name_of(partition_);
  if (min_insync_replicas_ > 1) board.rule = fmt::format("min.insync.replicas={}", min_insync_replicas_);
  if (stored == nullptr) {
    board.summary = name + " does not exist yet.";
  } else if (stored->leader == model::kNoNode) {
    board.summary = name + " has no leader.";
    board.alarm = "no leader";
    const auto is_awake = [&](NodeId broker) { return sight.is_awake(broker); };
    board.is_stuck = std::none_of(stored->isr.begin(), stored->isr.end(), is_awake) &&
                     std::any_of(board.rows.begin(), board.rows.end(), [&](const RowView& row) {
                       return sight.is_awake(row.node) && sim::is_registered(sight.world.view(), row.node);
                     });
  } else if (!sight.is_awake(stored->leader)) {
    board.summary = fmt::format("{} is still the leader of {}, but does not run.", sight.name(stored->leader), name);
    board.is_stuck = !config_.is_kraft() && !sight.is_awake(model::kZooKeeper);
  } else {
    const LogCopy& log = log_of(stored->leader);
    const Offset end = log.records().end();
    board.summary = fmt::format("{} leads {}. Its log has {}.", sight.name(stored->leader), name,
                                end == 0 ? "no records" : counted(end, "record"));
    if (log.twice().count() > 0) {
      board.summary += fmt::format(" Retries have added {}.", counted(log.twice().count(), "duplicate"));
    } else if (repeated_ > 0) {
      board.summary += fmt::format(" Retries have repeated {}, but added no duplicate.", counted(repeated_, "record"));
      board.has_harmless_retries = true;
    }
    if (log.failed().count() > 0) {
      board.summary += fmt::format(" The producer was told that {} of them failed.", amount(log.failed().count()));
    }
    auto needed = static_cast<std::size_t>(min_insync_replicas_);
    if (sight.plan.rules->min_isr_capped_by_replicas)
      needed = std::min(needed, sight.world.assignment(partition_).size());
    if (stored->isr.size() < needed) board.alarm = fmt::format("ISR below minimum of {}", needed);
  }
  for (const auto& [reason, count] : losses_) {
    board.losses.push_back(
        fmt::format("{} lost: {}", counted(count, "acknowledged record"),
                    reason == model::LossReason::none ? "Kafka's guarantee is broken" : loss_text(reason)));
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
  row->note = {column_at(board.edges, high_watermark), "acknowledged, but not readable yet"};
}

BoardView PartitionBoard::view(const Sight& sight, const std::vector<ServerView>& servers,
                               const model::PartitionState* told) {
  const model::PartitionState* state = told != nullptr ? told : sight.world.partition_state(partition_);
  const model::PartitionState stored = state == nullptr ? model::PartitionState{} : *state;
  const model::Replicas assigned = sight.world.assignment(partition_);
  if (stored.leader != model::kNoNode) log_of(stored.leader);
  BoardView board;
  std::vector<DrawnLog> logs;
  for (Replica& replica : replicas_) {
    replica.log.follow(broker_in(sight.world, replica.node).log(partition_));
    replica.log.review(fates_);
    const bool is_assigned = assigned.contains(replica.node);
    const bool is_gone = !is_assigned && replica.log.records().end() == 0 && replica.log.ghosts().empty();
    if (is_gone && !gets_unanswered_writes(sight, replica.node)) continue;
    RowView row{.node = replica.node};
    add_role(sight, servers[static_cast<std::size_t>(replica.node)], stored, row);
    if (!is_assigned || state == nullptr) row.detail = is_assigned ? "no replica yet" : "no longer a replica";
    if (is_gone && row.look == "plain") row.role = "does not lead";
    board.has_deposed_leader |= row.look == "zombie" && is_assigned && !removing_.contains(replica.node);
    if (stored.isr.contains(replica.node)) row.ring = lag_ring(sight, partition_, stored.leader, replica.node);
    add_waiting_fetch(sight, partition_, replica.node, board);

    const model::Partition* memory = replica_in(sight.world, replica.node, partition_);
    logs.push_back({.copy = &replica.log,
                    .high_watermark = memory == nullptr ? model::kUnknownOffset : memory->high_watermark,
                    .is_on_disk = memory == nullptr,
                    .is_leader = stored.leader == replica.node,
                    .should_catch_up = is_assigned});
    board.rows.push_back(std::move(row));
  }
  for (std::size_t i = 0; i < logs.size(); ++i) logs[i].readers = add_readers(sight, stored.leader, board, i);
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
  return board;
}

// The copies are counted in the logs, because a defect can commit a record that the ISR does not have.
std::string PartitionBoard::commit_words(const Sight& sight, NodeId leader, const model::HighWatermarkMoved& moved) {
  const Records& records = log_of(leader).records();
  const model::Replicas assigned = sight.world.assignment(partition_);
  const auto copies =
      static_cast<std::size_t>(std::count_if(replicas_.begin(), replicas_.end(), [&](const Replica& one) {
        return assigned.contains(one.node) && agree_at(records, one.log.records(), moved.to - 1);
      }));
  std::string holders = fmt::format("{} of {} replicas have", copies, assigned.size());
  if (copies == assigned.size())
    holders = copies == 2 ? "both replicas have" : fmt::format("all {} replicas have", copies);
  if (copies <= 1) holders = "no other replica has";
  std::string words =
      fmt::format("{} commits {}, which {}: its high watermark moves to {}.", sight.name(leader),
                  records_at(config_, records, moved.from, moved.to - moved.from), holders, amount(moved.to));
  const model::Batch* last = records.batch_at(moved.to - 1);
  if (last != nullptr && last->producer != model::kNoNode &&
      config_.producer(last->producer).acks == model::Acks::all && !is_acknowledged_by_all(leader, moved.to - 1)) {
    words += " A write with acks=all waits for this.";
  }
  return words;
}

std::string PartitionBoard::leading_words(const Sight& sight, NodeId leader, const model::BecameLeader& leads) {
  std::string words = fmt::format("{} learns that it leads {} in epoch {}.", sight.name(leader),
                                  config_.name_of(partition_), leads.leader_epoch);
  const model::Partition* replica = replica_in(sight.world, leader, partition_);
  if (replica == nullptr || !is_acknowledged_by_all(leader, replica->high_watermark)) return words;
  return fmt::format("{} Its high watermark is still {}, so consumers cannot read the acknowledged {} yet.", words,
                     amount(replica->high_watermark),
                     records_at(config_, log_of(leader).records(), replica->high_watermark, 1));
}

std::string PartitionBoard::repair_words(const Sight& sight, NodeId follower, const model::Truncated& truncated) {
  const model::Partition* replica = replica_in(sight.world, follower, partition_);
  if (replica == nullptr || replica->leader == model::kNoNode || replica->leader == follower) return {};
  const Records& leading = log_of(replica->leader).records();
  const std::vector<Ghost>& ghosts = log_of(follower).ghosts();
  const model::Batch* last = ghosts.empty() ? nullptr : ghosts.back().records.batch_at(truncated.from - 1);
  const model::Batch* rival = leading.batch_at(truncated.to);
  if (last == nullptr || rival == nullptr || rival->epoch >= last->epoch) return {};
  if (std::ranges::count(leading.batches, last->epoch, &model::Batch::epoch) > 0) return {};
  return fmt::format("The logs had diverged: {} has no epoch {}.", sight.name(replica->leader), last->epoch);
}

std::string PartitionBoard::read_words(const Sight& sight, NodeId reader, const model::RecordsConsumed& read) const {
  const model::Batch batch{.count = read.count, .first_value = first_index(read), .producer = read.producer};
  const std::string_view here = sight.plan.place_of(reader), there = sight.plan.place_of(read.broker);
  std::string remark;
  if (!here.empty() && !there.empty()) remark = here == there ? ", in its own rack" : ", in another rack";
  bool is_any_stopped = false;
  for (std::size_t i = 1; i <= config_.brokers.size(); ++i) is_any_stopped |= !sight.is_awake(model::node_id(i));
  if (is_any_stopped && sight.world.assignment(partition_).size() == 1) {
    remark = ", which has the only replica and waits for no other broker";
  }
  return fmt::format("The consumer {} reads {} from {}{}.", sight.name(reader), records_name(config_, batch),
                     sight.name(read.broker), remark);
}

std::string PartitionBoard::says(const Sight& sight, NodeId node, const model::Fact& fact) {
  using namespace model;
  const std::string who = sight.name(node);
  if (const auto* appended = std::get_if<RecordsAppended>(&fact)) {
    const std::string what = records_at(config_, log_of(node).records(), appended->base_offset, appended->count);
    if (appended->as_leader) return fmt::format("{} appends {} to its log.", who, what);
    const Partition* replica = replica_in(sight.world, node, partition_);
    return fmt::format("{} copies {} from {}.", who, what, replica ? sight.name(replica->leader) : "its leader");
  }
  if (const auto* moved = std::get_if<HighWatermarkMoved>(&fact); moved != nullptr && moved->to > moved->from) {
    return commit_words(sight, node, *moved);
  }
  if (const auto* done = std::get_if<RecordsAcknowledged>(&fact)) {
    const std::string what =
        records_name(config_, {.count = done->count, .first_value = first_index(*done), .producer = node});
    return config_.producer(node).acks == Acks::none ? fmt::format("{} sends {} and expects no answer.", who, what)
                                                     : fmt::format("{} gets the acknowledgement of {}.", who, what);
  }
  if (const auto* read = std::get_if<RecordsConsumed>(&fact)) return read_words(sight, node, *read);
  if (const auto* leads = std::get_if<BecameLeader>(&fact)) return leading_words(sight, node, *leads);
  if (const auto* follows = std::get_if<BecameFollower>(&fact)) {
    if (follows->leader == kNoNode)
      return fmt::format("{} learns that {} has no leader.", who, config_.name_of(partition_));
    return fmt::format("{} follows {} in epoch {}.", who, sight.name(follows->leader), follows->leader_epoch);
  }
  return {};
}

}  // namespace reports::scene
