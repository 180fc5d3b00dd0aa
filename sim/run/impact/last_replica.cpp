// The part of the Diagnosis for a partition that gets no leader, because every replica that may lead is absent.
#include <algorithm>

#include "sim/run/impact/diagnosis.h"

namespace sim {
namespace {

template <typename Key, typename Value>
const Value* value_of_key_at(const std::map<Key, std::map<Time, Value>>& all, Key key, Time at, Time& next) {
  const auto values = all.find(key);
  return values == all.end() ? nullptr : value_at(values->second, at, next);
}

struct PossibleLeaders {
  ReasonKind kind{};
  model::Replicas brokers;
};

// The controller prefers the ISR, then the eligible leader replicas, and then the last known leader (KIP-966).
PossibleLeaders possible_leaders(const PartitionStatus& status, const model::ElrChanged* elr) {
  if (elr != nullptr && !elr->eligible_leader_replicas.empty()) {
    model::Replicas brokers = status.isr;
    for (const model::NodeId broker : model::without(elr->eligible_leader_replicas, status.isr))
      brokers.push_back(broker);
    return {ReasonKind::last_eligible_replica, brokers};
  }
  if (!status.isr.empty()) return {ReasonKind::last_in_sync_replica, status.isr};
  if (elr != nullptr && elr->last_known_elr.size() == 1) return {ReasonKind::last_known_leader, elr->last_known_elr};
  return {ReasonKind::last_eligible_replica, {}};
}

}  // namespace

std::optional<Absence> Diagnosis::absence_of(model::NodeId broker, Time at) const {
  Spans found;
  index_.of_node(broker, at, at, found);
  Time unused;
  const model::NodeId* controller = value_at(evidence_.controllers, at, unused);
  if (!config_.is_kraft()) index_.of_link(broker, model::kZooKeeper, at, at, found);
  if (config_.is_kraft() && controller != nullptr) index_.of_link(broker, *controller, at, at, found);
  const auto has = [&](Impairment::Kind kind) {
    return std::ranges::any_of(found, [&](const ImpairmentSpan* span) { return span->what.kind == kind; });
  };
  if (has(Impairment::Kind::down) && !index_.awaits_registration(broker, at)) return Absence::dead;
  if (has(Impairment::Kind::paused)) return Absence::paused;
  if (has(Impairment::Kind::cut)) return Absence::cut_off;
  if (has(Impairment::Kind::down) || has(Impairment::Kind::recovering)) return Absence::behind;
  return std::nullopt;
}

bool Diagnosis::asks_for_unclean_elections(model::PartitionId partition, Time at, Time& next) const {
  const model::TopicId topic = config_.partitions[model::index(partition)].topic;
  const bool* altered = value_of_key_at(evidence_.unclean_settings, topic, at, next);
  return altered == nullptr ? config_.topic_of(partition).unclean_leader_election_enable : *altered;
}

std::vector<EpisodeReason> Diagnosis::awaited_replicas(model::PartitionId partition, const PartitionStatus& status,
                                                       Time at, Time& next) const {
  const bool is_asked = asks_for_unclean_elections(partition, at, next);
  const bool is_clean = !is_asked || ignores_unclean_setting_;
  const auto [kind, brokers] =
      possible_leaders(status, value_of_key_at(evidence_.eligible_replicas, partition, at, next));
  const auto is_new_disk = [&](const model::OpenGap& gap) {
    return gap.what.gap == model::GapId::new_disk && gap.what.partition == partition &&
           gap.since.us <= (at + kLate).us && (!gap.until || gap.until->us > at.us);
  };
  std::vector<EpisodeReason> reasons;
  if (is_clean && !model::without(status.replicas, brokers).empty()) {
    reasons.push_back(
        {ReasonKind::clean_elections, model::kNoNode, partition, "unclean.leader.election.enable", is_asked ? 1 : 0});
  }
  if (is_clean && brokers.empty()) reasons.push_back({kind, model::kNoNode, partition});
  for (const model::NodeId broker : brokers) {
    const std::optional<Absence> absence = absence_of(broker, at);
    // With unclean elections, any replica would do.
    if (absence && is_clean) {
      reasons.push_back({kind, broker, partition, {}, static_cast<std::int64_t>(*absence)});
    } else if (!absence && status.leader == model::kNoNode && model::has_any(gaps_, is_new_disk)) {
      reasons.push_back(
          {.kind = ReasonKind::new_disk, .node = broker, .partition = partition, .gap = model::GapId::new_disk});
    } else {
      return {};
    }
  }
  return reasons;
}

// A leader that has started again waits for a controller or for the end of its old session instead.
bool Diagnosis::lacks_successor(const Moment& now) const {
  return absence_of(now.status.leader, now.at) != Absence::behind &&
         !awaited_replicas(now.harmed.partition, now.status, now.at, now.next).empty();
}

// The wait changes as brokers are fenced and return. Its longest part counts, or the part that has not ended.
void Diagnosis::add_last_replica(const Episode& episode, model::PartitionId partition,
                                 std::vector<EpisodeReason>& reasons) const {
  const bool needs_leader =
      is_stop(episode.kind) || episode.kind == EpisodeKind::records_failed || episode.kind == EpisodeKind::no_leader;
  if (!needs_leader || model::has_any(reasons, [](const EpisodeReason& one) { return is_last_replica(one.kind); }))
    return;
  std::vector<EpisodeReason> chosen, present;
  model::Duration longest, length;
  for (Time at = episode.from, next; at < episode.until; at = next) {
    const auto statuses = statuses_from(partition, at);
    if (statuses.empty() || statuses.front().at > at) return;
    next = statuses.size() > 1 ? std::min(statuses[1].at, episode.until) : episode.until;
    std::vector<EpisodeReason> awaited;
    if (!statuses.front().is_led) {
      next = std::min(next, index_.next_change(at));
      awaited = awaited_replicas(partition, statuses.front(), at, next);
    }
    // The reason one_replica already names the broker.
    if (statuses.front().replicas.size() == 1 && !awaited.empty() && awaited.back().kind != ReasonKind::new_disk)
      awaited.clear();
    length = (awaited == present ? length : model::Duration{}) + (next - at);
    present = std::move(awaited);
    const bool lasts = !episode.ended && next == episode.until;
    if (present.empty() || length < kLate || (length <= longest && !lasts)) continue;
    longest = length;
    chosen = present;
  }
  reasons.insert(reasons.end(), chosen.begin(), chosen.end());
}

// Four fifths of the episode are enough, because the brokers must register again and the clients must find them.
bool Diagnosis::has_no_broker(const Episode& episode, Time middle) const {
  const auto are_all_down = [&](Time at) {
    for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
      const model::NodeId broker = model::node_id(i);
      if (!is_down(broker, at) || index_.awaits_registration(broker, at)) return false;
    }
    return true;
  };
  if (!are_all_down(middle) || (!episode.ended && !are_all_down(episode.until - model::microseconds(1)))) return false;
  model::Duration down;
  for (Time at = episode.from, next; at < episode.until; at = next) {
    next = std::min(index_.next_change(at), episode.until);
    if (are_all_down(at)) down = down + (next - at);
  }
  return down * 5 >= episode.length() * 4;
}

}  // namespace sim
