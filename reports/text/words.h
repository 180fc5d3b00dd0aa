// Small pieces of text that every report shares.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/number_words.h"
#include "sim/kernel/observer.h"

namespace reports {

using sim::counted, sim::first_few, sim::grouped, sim::hex16, sim::joined, sim::listed, sim::rounded, sim::seconds_text,
    sim::short_seconds, sim::tenths;

std::string names_of(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config);  // "b1 b2"

std::string short_name(model::NodeId node, const model::ClusterConfig& config);  // "b1", "zk"

// What a fact says, but for what counts transactions: "broker b3, epoch 2". Empty: it has no fields.
std::string fields_text(const model::Fact& fact, const model::ClusterConfig& config);

// All that there are, clients too: in KRaft mode there is no ZooKeeper.
std::vector<model::NodeId> nodes_of(const model::ClusterConfig& config);

}  // namespace reports
