#include "reports/scene/troubles.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/story/fault_words.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using Nodes = std::vector<model::NodeId>;

bool has_node(const Nodes& nodes, model::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

Nodes nodes_outside(Nodes nodes, const Nodes& others) {
  std::erase_if(nodes, [&](model::NodeId node) { return has_node(others, node); });
  return nodes;
}

std::string node_name(const model::ClusterConfig& config, model::NodeId node) {
  return node == model::kZooKeeper ? "ZooKeeper" : config.name_of(node);
}

std::string side_name(const model::ClusterConfig& config, const Nodes& nodes, const Nodes& other_side) {
  constexpr std::size_t kNamedMax = 4;
  if (nodes.size() > 2 && nodes.size() + other_side.size() >= nodes_of(config).size() &&
      nodes.size() > other_side.size()) {
    return "all other nodes";
  }
  if (nodes.size() > kNamedMax) {
    return fmt::format("{} + {} more", node_name(config, nodes.front()), nodes.size() - 1);
  }
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) names.push_back(node_name(config, node));
  return joined(names, " + ");
}

}  // namespace

void Troubles::on_fault(const sim::AppliedFault& applied) {
  using Kind = sim::FaultKind;
  const sim::Fault& fault = plan_.faults[applied.row];
  const std::uint32_t ended = applied.undo ? applied.cause.fault() : 0;
  if (fault.kind == Kind::clock_rate) {
    for (const model::NodeId node : applied.who) {
      Skew& skew = clocks_[static_cast<std::size_t>(node)];
      if (applied.undo && skew.fault != ended) continue;
      skew.clock.set_rate(applied.at.us, applied.undo ? sim::LocalClock::kAsUsual : fault.per_mille);
      skew.fault = applied.number;
    }
  } else if (applied.undo) {
    std::erase_if(ways_, [&](const Way& way) { return way.fault == ended; });
    std::erase_if(slow_disks_, [&](const sim::AppliedFault& disk) { return disk.number == ended; });
  } else if (fault.kind == Kind::cut || fault.kind == Kind::delay || fault.kind == Kind::lose) {
    Nodes to = applied.from.size() == 1 ? nodes_outside(applied.to, applied.from) : applied.to;
    if (plan_.config.is_kraft()) std::erase(to, model::kZooKeeper);
    ways_.push_back({applied.number, applied.row, {applied.from, to, fault.kind == Kind::cut, fault.one_way}});
  } else if (fault.kind == Kind::slow_disk) {
    slow_disks_.push_back(applied);
  } else if (fault.kind == Kind::heal) {
    heal(applied);
  }
  std::erase_if(ways_, [](const Way& way) { return way.link.from.empty() || way.link.to.empty(); });
}

// A heal may open only some of a fault's links, or only one direction. What remains is kept as one-way links.
void Troubles::heal(const sim::AppliedFault& applied) {
  const sim::Fault& fault = plan_.faults[applied.row];
  if (fault.from.empty() && fault.to.empty()) return ways_.clear();
  const auto open = [](const Way& way, const Nodes& from, const Nodes& to, std::vector<Way>& rest) {
    const LinkView& link = way.link;
    const Nodes untouched = nodes_outside(link.from, from), still_closed = nodes_outside(link.to, to);
    if (untouched.size() == link.from.size() || still_closed.size() == link.to.size()) return rest.push_back(way);
    rest.push_back({way.fault, way.row, {untouched, link.to, link.is_cut, link.is_one_way}});
    rest.push_back(
        {way.fault, way.row, {nodes_outside(link.from, untouched), still_closed, link.is_cut, link.is_one_way}});
  };
  std::vector<Way> ways, rest;
  for (Way way : ways_) {
    const bool is_split = fault.one_way && !way.link.is_one_way;
    way.link.is_one_way |= is_split;
    ways.push_back(way);
    std::swap(way.link.from, way.link.to);
    if (is_split) ways.push_back(way);
  }
  for (const Way& way : ways) open(way, applied.from, applied.to, rest);
  ways_ = rest;
  if (fault.one_way) return;
  ways_.clear();
  for (const Way& way : rest) open(way, applied.to, applied.from, ways_);
}

std::vector<LinkView> Troubles::links() const {
  std::vector<LinkView> links;
  for (const Way& way : ways_) {
    const sim::Fault& fault = plan_.faults[way.row];
    LinkView link = way.link;
    const std::string from = side_name(plan_.config, link.from, link.to);
    const std::string to = side_name(plan_.config, link.to, link.from);
    const std::string where =
        link.is_one_way ? fmt::format("from {} to {}", from, to) : fmt::format("between {} and {}", from, to);
    if (link.is_cut) {
      link.text = (link.is_one_way ? "One-way cut " : "Cut ") + where;
    } else if (fault.kind == sim::FaultKind::delay) {
      link.text = fmt::format("{} delay {}", short_seconds(fault.by), where);
    } else {
      link.text = fmt::format("{} packet loss {}", per_mille_text(fault.per_mille), where);
    }
    const auto is_same = [&](const LinkView& other) { return other.text == link.text; };
    if (std::none_of(links.begin(), links.end(), is_same)) links.push_back(std::move(link));
  }
  return links;
}

std::vector<std::string> Troubles::marks_of(model::NodeId node) const {
  std::vector<std::string> marks;
  const auto is_here = [&](const sim::AppliedFault& disk) { return has_node(disk.who, node); };
  if (std::any_of(slow_disks_.begin(), slow_disks_.end(), is_here)) marks.emplace_back("slow disk");
  if (!clock_of(node).is_as_usual()) marks.push_back("clock at " + per_mille_text(clock_of(node).per_mille()));
  return marks;
}

std::string Sight::name(model::NodeId node) const { return node_name(plan.config, node); }

bool Sight::can_talk(model::NodeId a, model::NodeId b) const {
  return is_awake(a) && is_awake(b) && !world.is_cut(a, b) && !world.is_cut(b, a);
}

sim::Time Sight::after(model::NodeId node, model::Instant since, model::Duration limit) const {
  if (since == model::kNever) return now;
  const sim::LocalClock& clock = troubles.clock_of(node);
  return {now.us + clock.takes_us(since.us + limit.us - clock.shows_us(now.us))};
}

}  // namespace reports::scene
