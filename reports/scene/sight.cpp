#include "reports/scene/sight.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "reports/story/fault_words.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using Nodes = std::vector<model::NodeId>;

std::string node_name(const model::ClusterConfig& config, model::NodeId node) {
  return node == model::kZooKeeper ? "ZooKeeper" : config.name_of(node);
}

Label side_name(const model::ClusterConfig& config, const Nodes& nodes, const Nodes& other_side) {
  constexpr std::size_t kNamedMax = 4;
  if (nodes.size() > 2 && nodes.size() + other_side.size() >= nodes_of(config).size() &&
      nodes.size() > other_side.size()) {
    return Label("all other nodes");
  }
  if (nodes.size() > kNamedMax) {
    return Label("{} + {} more", node_name(config, nodes.front()), std::ssize(nodes) - 1);
  }
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) names.push_back(node_name(config, node));
  return Label::verbatim(joined(names, " + "));
}

// Senders with the same receivers form one side. Each link comes with its row of Plan::faults.
std::vector<std::pair<std::size_t, LinkView>> joined_links(const std::vector<sim::RecordedFault>& faults,
                                                           const sim::Impairments& impairments) {
  std::map<std::tuple<std::uint32_t, bool, model::NodeId>, Nodes> receivers;
  for (const sim::Impairment& one : impairments.all()) {
    if (!one.is_of_link()) continue;
    const sim::AppliedFault& applied = faults[one.fault - 1].applied;
    const auto is_as_written = [&](model::NodeId from, model::NodeId to) {
      return std::ranges::contains(applied.from, from) && std::ranges::contains(applied.to, to);
    };
    const bool is_one_way = !impairments.all().contains({one.peer, one.node, one.kind, one.fault});
    const bool is_way_back =
        !is_as_written(one.node, one.peer) || (is_as_written(one.peer, one.node) && one.peer < one.node);
    if (is_one_way || !is_way_back) receivers[{one.fault, is_one_way, one.node}].push_back(one.peer);
  }
  std::map<std::tuple<std::uint32_t, bool, Nodes>, Nodes> senders;
  for (const auto& [key, to] : receivers) senders[{std::get<0>(key), std::get<1>(key), to}].push_back(std::get<2>(key));
  std::vector<std::pair<std::size_t, LinkView>> links;
  for (const auto& [key, from] : senders) {
    const auto& [fault, is_one_way, to] = key;
    links.emplace_back(faults[fault - 1].applied.row, LinkView{from, to, false, is_one_way});
  }
  return links;
}

}  // namespace

std::vector<LinkView> impaired_links(const sim::Plan& plan, const std::vector<sim::RecordedFault>& faults,
                                     const sim::Impairments& impairments) {
  std::vector<LinkView> links;
  for (auto& entry : joined_links(faults, impairments)) {
    const sim::Fault& fault = plan.faults[entry.first];
    LinkView& link = entry.second;
    link.is_cut = fault.kind == sim::FaultKind::cut;
    const Label from = side_name(plan.config, link.from, link.to);
    const Label to = side_name(plan.config, link.to, link.from);
    const Label where = link.is_one_way ? Label("from {} to {}", from, to) : Label("between {} and {}", from, to);
    if (link.is_cut) {
      link.text = link.is_one_way ? Label("One-way cut {}", where) : Label("Cut {}", where);
    } else if (fault.kind == sim::FaultKind::delay) {
      link.text = Label("{} delay {}", short_seconds(fault.by), where);
    } else {
      link.text = Label("{} packet loss {}", per_mille_text(fault.per_mille), where);
    }
    const auto is_same = [&](const LinkView& other) { return other.text == link.text; };
    if (std::none_of(links.begin(), links.end(), is_same)) links.push_back(std::move(link));
  }
  return links;
}

std::vector<Label> Sight::marks_of(model::NodeId node) const {
  std::vector<Label> marks;
  const auto add = [&](sim::Impairment::Kind kind, Label mark) {
    if (impairments.has(node, kind)) marks.push_back(std::move(mark));
  };
  add(sim::Impairment::Kind::slow_disk, Label("slow disk"));
  add(sim::Impairment::Kind::failed_disk, Label("failed disk"));
  add(sim::Impairment::Kind::hung_disk, Label("hung disk"));
  add(sim::Impairment::Kind::stalled, Label("stalled"));
  add(sim::Impairment::Kind::recovering, Label("log recovery"));
  const sim::LocalClock& clock = world.clock_of(node);
  if (!clock.is_as_usual()) marks.emplace_back("clock at {}", per_mille_text(clock.per_mille()));
  return marks;
}

std::string Sight::name(model::NodeId node) const { return node_name(plan.config, node); }

bool Sight::can_talk(model::NodeId a, model::NodeId b) const {
  return is_awake(a) && is_awake(b) && !world.is_cut(a, b) && !world.is_cut(b, a);
}

std::string Sight::distance(model::NodeId a, model::NodeId b) const {
  if (plan.links.by_way.empty() || b == model::kNoNode || plan.place_of(a) == plan.place_of(b)) return "";
  const sim::Latency& way = plan.links.by_way[plan.config.way(a, b)];
  const model::Duration mean = (way.min + way.max) / 2;
  return mean < model::milliseconds(2) ? "" : short_seconds(mean);
}

sim::Time Sight::after(model::NodeId node, model::Instant since, model::Duration limit) const {
  if (since == model::kNever) return now;
  const sim::LocalClock& clock = world.clock_of(node);
  return {now.us + clock.takes_us(since.us + limit.us - clock.shows_us(now.us))};
}

const model::Partition* replica_in(const sim::World& world, model::NodeId broker, model::PartitionId partition) {
  const auto& partitions = broker_in(world, broker).memory.partitions;
  if (!world.is_running(broker) || partitions.empty()) return nullptr;
  const model::Partition& replica = partitions[model::index(partition)];
  return replica.role == model::Role::none ? nullptr : &replica;
}

std::string amount(std::int64_t number) { return grouped(static_cast<std::uint64_t>(number)); }

}  // namespace reports::scene
