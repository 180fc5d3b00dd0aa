#include "reports/scene/members.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;

struct GroupAtCoordinator {
  NodeId coordinator = model::kNoNode;
  const model::CoordinatedGroup* group = nullptr;  // null if no awake broker coordinates the group
};

GroupAtCoordinator coordination_of(const Sight& sight, NodeId consumer) {
  const model::ConsumerConfig& settings = sight.plan.config.consumer(consumer);
  const model::PartitionState* offsets = sight.world.partition_state(settings.offsets_partition());
  if (offsets == nullptr || offsets->leader == model::kNoNode || !sight.is_awake(offsets->leader)) return {};
  const auto& groups = broker_in(sight.world, offsets->leader).memory.groups;
  const auto group = std::ranges::find(groups, settings.group, &model::CoordinatedGroup::id);
  return {offsets->leader, group == groups.end() ? nullptr : &*group};
}

// A session does not run down while the member's request waits at the coordinator. A restarted consumer gets a new
// member id, so nothing renews its old session.
std::optional<Ring> silent_session(const Sight& sight, NodeId coordinator, const model::CoordinatedMember& member) {
  const std::optional<sim::Time> due = sight.world.due(coordinator, {model::TimerKind::member_session, member.slot});
  if (!due || member.join || member.sync) return std::nullopt;
  const NodeId client = member.metadata.id.client;
  const model::Duration timeout = member.metadata.session_timeout;
  const model::Duration interval = sight.plan.config.consumer(client).heartbeat_interval;
  const bool is_current = std::get<model::Consumer>(sight.node(client)).memory.member.id == member.metadata.id;
  const sim::Time overdue = sight.after(coordinator, member.last_heard, is_current ? interval * 2 : interval);
  if (sight.can_talk(client, coordinator) && sight.now <= overdue) return std::nullopt;
  const std::string name = sight.name(client);
  return Ring{*due,
              timeout,
              true,
              Label("session expires in"),
              fmt::format("The group coordinator {} waits for the {}session of {} to expire.", sight.name(coordinator),
                          !is_current && sight.is_awake(client) ? "old " : "", name),
              fmt::format("The group coordinator cannot tell a dead member from a slow one, so {} stays a member until "
                          "it has been silent for {} (session.timeout.ms).",
                          name, short_seconds(timeout)),
              fmt::format("the group session of {} runs out", name)};
}

Label duty_of(const model::ClusterConfig& config, const ServerView& view) {
  constexpr std::size_t kNamedMax = 3;
  if (view.owned.empty()) return Label("owns no partition");
  std::vector<std::string> names;
  names.reserve(view.owned.size());
  for (const model::PartitionId partition : view.owned) names.push_back(config.name_of(partition));
  const Label owned = names.size() > kNamedMax ? Label("{} partition{}", std::ssize(names), plural(std::ssize(names)))
                                               : Label::verbatim(joined(names, ", "));
  return view.ring ? Label("still owns {}", owned) : Label("owns {}", owned);
}

}  // namespace

void add_members(const Sight& sight, const ServerPast& past, std::vector<ServerView>& views) {
  const model::ClusterConfig& config = sight.plan.config;
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    const NodeId id = config.consumer_id(i);
    if (!config.consumers[i].subscribes || config.is_real(id)) continue;
    ServerView& view = views[static_cast<std::size_t>(id)];
    view.group = one_line(config.consumers[i].group_id);
    view.owned = past.of(id).owned;
    view.duty = duty_of(config, view);
    const auto [coordinator, group] = coordination_of(sight, id);
    if (coordinator != model::kNoNode)
      views[static_cast<std::size_t>(coordinator)].coordinates = Label("group coordinator");
    if (group == nullptr) continue;
    bool waits = false;
    for (const model::CoordinatedMember& member : group->members) {
      if (member.metadata.id.client != id) continue;
      view.is_registered = true;
      waits |= member.join || member.sync;
      if (!view.ring) view.ring = silent_session(sight, coordinator, member);
    }
    view.duty = waits && sight.is_awake(id) ? Label("waits for the rebalance") : duty_of(config, view);
    if (!view.is_registered) view.duty = Label("not in the group");
  }
}

Statement group_statement(const Sight& sight, const std::vector<ServerView>& views) {
  Statement rebalance;
  for (std::size_t i = 0; i < views.size(); ++i) {
    const ServerView& view = views[i];
    if (view.duty.empty()) continue;
    if (view.ring) return {view.ring->says, "", "warn"};
    const model::CoordinatedGroup* group = coordination_of(sight, model::node_id(i)).group;
    if (group == nullptr || group->state == model::GroupState::stable || group->members.empty()) continue;
    if (rebalance.stress.empty())
      rebalance = {fmt::format("Group {} rebalances.", view.group), " Its members get their partitions afterwards."};
  }
  return rebalance;
}

}  // namespace reports::scene
