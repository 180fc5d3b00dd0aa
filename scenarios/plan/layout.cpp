#include "scenarios/plan/layout.h"

#include <algorithm>
#include <limits>
#include <tuple>

#include "model/base/small_vec.h"

namespace scenarios {
namespace {

std::string rack_with(std::int32_t id, RackRole role, const std::vector<Rack>& racks) {
  const auto rack = std::ranges::find_if(racks, [&](const Rack& one) { return std::ranges::contains(one.*role, id); });
  return rack == racks.end() ? "" : rack->name;
}

void drop_empty_racks(std::vector<Rack>& racks) {
  std::erase_if(racks, [](const Rack& rack) { return rack.brokers.empty() && rack.controllers.empty(); });
}

void spread_role(const ServerIds& ids, RackRole role, const std::vector<std::string>& names, std::vector<Rack>& racks) {
  std::vector<std::string> homes(ids.size());
  std::ranges::transform(ids, homes.begin(), [&](std::int32_t id) { return rack_with(id, role, racks); });
  spread_evenly(names, homes);
  for (Rack& rack : racks) {
    std::erase_if(rack.*role, [&](std::int32_t id) { return std::ranges::contains(ids, id); });
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (homes[i] == rack.name) (rack.*role).push_back(ids[i]);
    }
  }
}

}  // namespace

ServerIds continue_ids(std::size_t count, const ServerIds& taken, ServerIds& ids) {
  const auto has = [](const ServerIds& all, std::int32_t id) {
    return std::find(all.begin(), all.end(), id) != all.end();
  };
  ServerIds added;
  for (std::int32_t id = ids.empty() ? 0 : ids.back(); ids.size() < count;) {
    id = id == std::numeric_limits<std::int32_t>::max() ? 1 : id + 1;
    if (has(taken, id) || has(ids, id)) continue;
    ids.push_back(id);
    added.push_back(id);
  }
  std::sort(ids.begin(), ids.end());
  return added;
}

void resize_servers(std::size_t count, const ServerIds& taken, RackRole role, ServerIds& ids,
                    std::vector<Rack>& racks) {
  for (; ids.size() > count; ids.pop_back()) {
    for (Rack& rack : racks) std::erase(rack.*role, ids.back());
  }
  drop_empty_racks(racks);
  const bool has_racks = model::has_any(racks, [&](const Rack& rack) { return !(rack.*role).empty(); });
  // A site that has only a controller gets no broker.
  const auto fullness = [&](const Rack& rack) {
    return std::pair(role == &Rack::brokers && rack.brokers.empty(), (rack.*role).size());
  };
  for (const std::int32_t id : continue_ids(count, taken, ids)) {
    if (has_racks) ((*std::ranges::min_element(racks, {}, fullness)).*role).push_back(id);
  }
}

void spread_evenly(const std::vector<std::string>& racks, std::vector<std::string>& homes) {
  const auto size_of = [&](const std::string& rack) { return std::ranges::count(homes, rack); };
  for (const bool moves_placed : {false, true}) {
    for (std::string& home : homes) {
      const std::string& emptiest = *std::ranges::min_element(racks, {}, size_of);
      if (moves_placed ? size_of(home) > size_of(emptiest) + 1 : !std::ranges::contains(racks, home)) home = emptiest;
    }
  }
}

void resize_racks(std::size_t count, const ServerIds& brokers, const ServerIds& controllers, std::vector<Rack>& racks) {
  std::vector<std::string> names;
  ServerIds movable = controllers;
  for (const Rack& rack : racks) {
    if (!rack.brokers.empty() && names.size() < count) names.push_back(rack.name);
    if (rack.brokers.empty())
      std::erase_if(movable, [&](std::int32_t id) { return std::ranges::contains(rack.controllers, id); });
  }
  for (std::string letter = "a"; names.size() < count; ++letter.front()) {
    if (!std::ranges::contains(names, letter)) names.push_back(letter);
    if (std::ranges::count(racks, letter, &Rack::name) == 0) racks.push_back({letter});
  }
  spread_role(brokers, &Rack::brokers, names, racks);
  spread_role(movable, &Rack::controllers, names, racks);
  drop_empty_racks(racks);
}

ReplicaResizer::ReplicaResizer(const ServerIds& brokers, const ServerIds& down, const std::vector<Rack>& racks) {
  for (const std::int32_t id : brokers)
    brokers_[id] = {std::ranges::contains(down, id), rack_with(id, &Rack::brokers, racks)};
}

void ReplicaResizer::count(const ServerIds& replicas) {
  for (const std::int32_t id : replicas) {
    if (brokers_.contains(id)) ++brokers_.at(id).replicas;
  }
}

void ReplicaResizer::resize(const std::string& topic, std::size_t wanted, ServerIds& replicas, ServerIds& isr) {
  for (; replicas.size() > wanted && !topic.starts_with("__"); replicas.pop_back()) std::erase(isr, replicas.back());
  while (replicas.size() < wanted) {
    std::vector<std::string_view> used_racks;
    for (const std::int32_t id : replicas) {
      if (brokers_.contains(id)) used_racks.emplace_back(brokers_.at(id).rack);
    }
    const auto best = std::ranges::min_element(brokers_, {}, [&](const auto& row) {
      return std::tuple(std::ranges::contains(replicas, row.first), row.second.is_down,
                        std::ranges::count(used_racks, row.second.rack), row.second.replicas);
    });
    ++best->second.replicas;
    replicas.push_back(best->first);
    if (!isr.empty() && !best->second.is_down) isr.push_back(best->first);
  }
}

}  // namespace scenarios
