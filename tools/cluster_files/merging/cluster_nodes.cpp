#include "tools/cluster_files/merging/cluster_nodes.h"

#include <algorithm>
#include <set>
#include <utility>

#include "scenarios/plan/plan_builder.h"
#include "tools/cluster_files/merging/assumptions.h"
#include "tools/cluster_files/merging/cluster_topics.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

constexpr std::size_t kAssumedBrokers = 3, kAssumedControllers = 3;
constexpr auto kMostControllers = static_cast<std::size_t>(kControllersMax);

class NodeDecider {
 public:
  NodeDecider(const std::vector<NodeFile>& nodes, Ids listed, ClusterSketch& sketch, ClusterInput& input)
      : nodes_(nodes), listed_(std::move(listed)), sketch_(sketch), input_(input) {}

  Ids decide() {
    // A controller that is not yet a voter is an observer of the quorum, as brokers are.
    const Ids dedicated = ids_where([](const NodeFile& node) { return !node.is_broker; });
    std::erase_if(listed_, [&](std::int32_t id) {
      return contains(dedicated, id) && input_.observers && input_.observers->ids.contains(id);
    });
    if (sketch_.is_kraft) find_voters();
    const Ids described = ids_where([](const NodeFile& node) { return node.is_broker; });
    std::set<std::int32_t> brokers(listed_.begin(), listed_.end());
    brokers.insert(described.begin(), described.end());
    Ids both;
    if (is_combined_) {
      both = voters_;
      both.resize(std::min(both.size(), kMostControllers));
      // Voters without a file get the settings of those with one.
      for (const std::int32_t id : dedicated) std::erase(both, id);
      brokers.insert(both.begin(), both.end());
    }
    sketch_.brokers.assign(brokers.begin(), brokers.end());
    Ids assumed = assume_brokers();
    if (sketch_.brokers.size() > static_cast<std::size_t>(kBrokersMax)) {
      first_file().error("out-of-range", "a scenario has at most " + std::to_string(kBrokersMax) + " brokers, not " +
                                             std::to_string(sketch_.brokers.size()));
    }
    if (is_combined_) decide_combined(both);
    if (sketch_.is_kraft && !is_combined_) decide_dedicated();
    sketch_.ephemeral = ids_where([](const NodeFile& node) { return node.is_ephemeral; });
    std::erase_if(sketch_.ephemeral, [&](std::int32_t id) {
      return !contains(sketch_.brokers, id) && !contains(sketch_.controllers, id);
    });
    return assumed;
  }

 private:
  InputPlace first_file() const { return {&input_.readings.front()}; }
  InputPlace place_of_voters() const {
    return nodes_.empty() ? first_file() : nodes_.front().place_of("controller.quorum.voters");
  }
  bool is_deployed() const {
    const auto& parts = input_.processes;
    return std::any_of(parts.begin(), parts.end(), [](const ProcessPart& part) { return part.is_deployed; });
  }

  Ids ids_where(bool (*is_asked)(const NodeFile&)) const {
    Ids ids;
    for (const NodeFile& node : nodes_) {
      if (is_asked(node) && node.id) ids.push_back(*node.id);
    }
    return ids;
  }

  void find_voters() {
    std::set<std::int32_t> ids(input_.voters.begin(), input_.voters.end());
    std::size_t servers = 0;
    for (const NodeFile& node : nodes_) {
      if (!input_.voters.empty()) break;
      ids.insert(node.voters.begin(), node.voters.end());
      servers = std::max(servers, node.bootstrap_servers);
    }
    // Lists that differ are not understood. The controller with the shortest list needs the most of its voters.
    for (const NodeFile& node : nodes_) {
      if (input_.voters.empty() && node.is_controller && !node.voters.empty() && node.voters.size() < ids.size())
        ids = {node.voters.begin(), node.voters.end()};
    }
    are_voters_named_ = !ids.empty();
    voters_ =
        ids.empty() ? ids_where([](const NodeFile& node) { return node.is_controller; }) : Ids(ids.begin(), ids.end());
    voter_count_ = std::max(voters_.size(), servers);
    if (voter_count_ == 0) voter_count_ = kAssumedControllers;
    // Both roles are in one process if a file says so, if a voter is listed as a broker, or if there is no other
    // broker.
    const bool has_no_observers = input_.observers && input_.observers->ids.empty();
    is_combined_ =
        std::any_of(voters_.begin(), voters_.end(), [&](std::int32_t id) { return contains(listed_, id); }) ||
        std::any_of(nodes_.begin(), nodes_.end(), [](const NodeFile& n) { return n.is_broker && n.is_controller; }) ||
        (has_no_observers && listed_.empty() && nodes_.empty());
  }

  // One file, or the files of controllers, do not show how many brokers there are, unless the brokers are the voters.
  Ids assume_brokers() {
    if (!listed_.empty() || (is_deployed() && !sketch_.brokers.empty())) return {};
    Ids assumed;
    if (is_combined_) {
      assumed = continue_ids(std::min(voter_count_, kMostControllers), {}, sketch_.brokers);
    } else if (sketch_.brokers.size() <= 1) {
      assumed = continue_ids(kAssumedBrokers, voters_, sketch_.brokers);
    }
    if (assumed.empty()) return {};
    input_.knowledge.has_made_up_brokers = true;
    input_.assumptions.push_back("The files do not say how many brokers there are. Added, with the same settings: " +
                                 text_of(assumed) + "; add each broker's file.");
    return assumed;
  }

  void tell_assumed_controllers(std::size_t count, const std::string& kind) {
    if (are_voters_named_ || is_deployed()) {
      input_.knowledge.origins.quorum = sim::Origin::read;
      return;
    }
    input_.assumptions.push_back("The quorum has " + std::to_string(count) + " " + kind + (count == 1 ? "" : "s") +
                                 "; add kafka-metadata-quorum.sh describe --status.");
  }

  void decide_combined(const Ids& both) {
    sketch_.combined = both;
    const std::size_t most = std::min({voter_count_, sketch_.brokers.size(), kMostControllers});
    for (const std::int32_t id : sketch_.brokers) {
      if (sketch_.combined.size() >= most) break;
      if (!contains(both, id)) sketch_.combined.push_back(id);
    }
    std::sort(sketch_.combined.begin(), sketch_.combined.end());
    tell_assumed_controllers(sketch_.combined.size(), "combined node");
    if (sketch_.combined.size() < voter_count_) {
      place_of_voters().warning("not-modelled",
                                "controllers with and without a broker in one quorum are not modelled; only the "
                                "controllers with a broker are used");
    } else if (are_voters_named_ && sketch_.combined != voters_) {
      input_.assumptions.push_back("The model cannot mix dedicated and combined controllers, so " +
                                   brokers_named(sketch_.combined) + " form the quorum.");
    }
  }

  void decide_dedicated() {
    sketch_.controllers = voters_;
    continue_ids(std::min(voter_count_, kMostControllers), voters_.empty() ? Ids{} : sketch_.brokers,
                 sketch_.controllers);
    tell_assumed_controllers(std::min(voter_count_, kMostControllers), "dedicated controller");
    if (voter_count_ <= kMostControllers) return;
    sketch_.controllers.resize(kMostControllers);
    place_of_voters().warning("left-out", "a scenario has at most " + std::to_string(kControllersMax) + " controllers");
  }

  const std::vector<NodeFile>& nodes_;
  Ids listed_;
  ClusterSketch& sketch_;
  ClusterInput& input_;
  Ids voters_;                   // those whose ids are known
  std::size_t voter_count_ = 0;  // also those whose ids are not known
  bool are_voters_named_ = false, is_combined_ = false;
};

}  // namespace

Ids decide_nodes(const std::vector<NodeFile>& nodes, Ids listed, ClusterSketch& sketch, ClusterInput& input) {
  return NodeDecider(nodes, std::move(listed), sketch, input).decide();
}

}  // namespace scenarios
