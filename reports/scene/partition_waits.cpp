#include "reports/scene/partition_waits.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "model/client/accumulator.h"
#include "model/data/sizes.h"
#include "reports/scene/message_words.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;

struct WaitPainter {
  const Sight& sight;
  model::PartitionId partition;
  const model::PartitionState& stored;
  BoardView& board;

  Label obstacle_of(NodeId producer, NodeId broker) const {
    if (stored.leader == model::kNoNode) return Label("there is no leader");
    if (!sight.can_talk(producer, broker)) return Label("{} does not answer", sight.name(broker));
    if (sight.plan.config.producer(producer).acks != model::Acks::all) return {};
    for (const NodeId follower : stored.isr) {
      if (!sight.can_talk(follower, stored.leader)) return Label("{} cannot copy", sight.name(follower));
    }
    return board.alarm;
  }

  void add_queue(NodeId broker, ClientView& client) const {
    constexpr std::int32_t kNamedMax = 3;
    std::set<std::int32_t> oldest;
    sim::Time since = sight.now;
    model::for_each_batch(std::get<model::Producer>(sight.node(client.node)).memory,
                          [&](const model::ProducerBatch& batch) {
                            if (batch.partition != partition) return;
                            client.waiting += batch.count;
                            since = std::min(since, sight.after(client.node, batch.created, {}));
                            for (std::int32_t i = 0; i < std::min(batch.count, kNamedMax); ++i)
                              oldest.insert(first_index(batch) + i);
                          });
    constexpr std::size_t kNameBytesMax = 2;
    for (auto index = oldest.begin(); index != oldest.end() && std::ssize(client.queue) < kNamedMax; ++index) {
      std::string name = sight.records.of(partition, client.node, *index);
      if (name.size() > kNameBytesMax) break;
      client.queue.push_back(std::move(name));
    }
    if (sight.now - since < sim::kLate) return;
    client.delay = rounded(sight.now - since);
    client.obstacle = obstacle_of(client.node, broker);
  }

  // A broker takes writes only while it believes that it leads. A follower serves only the readers that were sent to
  // it.
  std::string_view flow_of(const ClientView& client) const {
    if (client.is_stopped || client.broker == model::kNoNode) return "";
    if (!sight.can_talk(client.node, client.broker)) return "broken";
    const model::Partition* replica = replica_in(sight.world, client.broker, partition);
    const bool serves = replica != nullptr && (replica->role == model::Role::leader || client.prefers_broker);
    return serves && client.delay.empty() ? "flows" : "waits";
  }

  // `layer` shows what that distance delays.
  void add_distance(NodeId to, Layer layer, RowView& row) const {
    const std::string way = sight.distance(row.node, to);
    if (!way.empty()) row.distances.push_back(Label("{} from {}", way, sight.name(to)).in(layer));
  }

  void add_held_fetch(NodeId follower) const {
    const model::Partition* replica = replica_in(sight.world, follower, partition);
    const auto is_held = [&](const model::Served& served) {
      return served.used && served.via.client == follower && std::holds_alternative<model::ParkedFetch>(served.parked);
    };
    if (replica == nullptr || !model::has_any(broker_in(sight.world, stored.leader).memory.served, is_held)) return;
    const bool is_throttled = replica->fetch_offset < broker_in(sight.world, stored.leader).log(partition).end();
    const Label fetch = fetch_words(replica->fetch_offset);
    board.messages.push_back(
        {follower, stored.leader,
         is_throttled ? Label("{} waits at the leader", fetch) : Label("{} waits for a record", fetch), false, true});
  }

  void explain_high_watermark(NodeId follower) const {
    const model::Partition* own = replica_in(sight.world, follower, partition);
    const model::Partition* leading = replica_in(sight.world, stored.leader, partition);
    if (own == nullptr || leading == nullptr || own->high_watermark >= leading->high_watermark) return;
    if (!board.headline.empty() || !sight.can_talk(follower, stored.leader)) return;
    board.headline = fmt::format("{} has committed up to offset {}, but {} does not know that yet.",
                                 sight.name(stored.leader), amount(leading->high_watermark), sight.name(follower));
    board.reasons.emplace_back(
        "A follower learns the high watermark only from its next fetch response, and serves no record above it.");
  }

  Progress copy_of(NodeId replica) const {
    const auto& batches = broker_in(sight.world, stored.leader).log(partition).batches;
    const std::int64_t all = model::bytes_of(sight.plan.config, partition, batches);
    const std::int64_t left =
        model::bytes_of(sight.plan.config, partition, batches, broker_in(sight.world, replica).log(partition).end());
    return {left == 0 ? 100 : std::min<std::int64_t>((all - left) / std::max<std::int64_t>(all / 100, 1), 99),
            Label("{} left", model::bytes_text(left))};
  }

  void explain_readers() const {
    std::vector<std::string> positions;
    std::set<std::string> distinct;
    for (const RowView& row : board.rows) {
      for (const ClientView& client : row.clients) {
        if (!client.reads || !client.at) continue;
        positions.push_back(sight.name(client.node) + " is " + client.status.english());
        distinct.insert(client.status.english());
        const std::string_view rack = sight.plan.place_of(client.node);
        if (client.distance.empty() && (rack.empty() || rack != sight.plan.place_of(row.node))) continue;
        board.reasons.push_back(
            fmt::format("The consumer {} fetches from {}, {}.", sight.name(client.node), sight.name(row.node),
                        client.distance.empty() ? "in its own rack"
                                                : "so each request and each response travels for " + client.distance));
      }
    }
    if (positions.size() > 1 && (distinct.size() > 1 || board.headline.empty()))
      board.headline = "The consumer " + listed(positions) + ".";
  }
};

}  // namespace

void add_waits(const Sight& sight, model::PartitionId partition, const model::PartitionState& stored,
               const model::Replicas& adding, BoardView& board) {
  const WaitPainter painter{sight, partition, stored, board};
  // During a fault, the gaps between the rows are needed for the fault.
  const bool shows_fetches =
      sight.plan.config.partitions.size() == 1 &&
      std::ranges::all_of(sight.impairments.all(), [](const sim::Impairment& one) { return one.fault == 0; });
  for (RowView& row : board.rows) {
    for (ClientView& client : row.clients) {
      client.distance = sight.distance(client.node, row.node);
      if (!client.reads) painter.add_queue(row.node, client);
      client.flow = painter.flow_of(client);
    }
    if (!sight.plan.config.is_kraft()) painter.add_distance(model::kZooKeeper, Layer::sessions, row);
    if (stored.leader == model::kNoNode || stored.leader == row.node) continue;
    painter.add_distance(stored.leader, Layer::watermarks, row);
    if (adding.contains(row.node)) row.progress = painter.copy_of(row.node);
    if (shows_fetches) painter.add_held_fetch(row.node);
    painter.explain_high_watermark(row.node);
  }
  painter.explain_readers();
}

}  // namespace reports::scene
