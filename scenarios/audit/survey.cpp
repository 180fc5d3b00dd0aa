#include "scenarios/audit/survey.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "model/rules/rules.h"
#include "scenarios/plan/placement.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

using sim::Harm;

// Of one partition. Settings are compared by these figures, so the luck of a producer has no part in the counts.
sim::Exposures exposures_by(const std::vector<sim::Attempt>& attempts) {
  sim::Exposures found;
  for (const sim::Attempt& attempt : attempts) {
    const bool loses = attempt.damage[Harm::records_lost].amount > 0;
    found.lose_by_two |= loses;
    if (attempt.failures.size() > 1) continue;
    found.lose_by_one |= loses;
    found.refuse_by_one |= attempt.damage[Harm::writes_refused].until_repair && !attempt.leaves_producer_behind;
  }
  // A partition that waits for a repair also waits for the end of a restart or a pause. No time-out shortens that.
  const auto is_stuck = [](const sim::Attempt& one) {
    return one.failures.size() == 1 && one.damage[Harm::leaderless].until_repair;
  };
  if (std::any_of(attempts.begin(), attempts.end(), is_stuck)) return found;
  for (const sim::Attempt& attempt : attempts) {
    if (attempt.failures.size() != 1 || attempt.damage[Harm::writes_refused].until_repair) continue;
    if (attempt.is_second_look) continue;
    found.leaderless_us = std::max(found.leaderless_us, attempt.damage[Harm::leaderless].amount);
    found.refused_us = std::max(found.refused_us, attempt.damage[Harm::writes_refused].amount);
  }
  return found;
}

void add_exposures(sim::Exposures& all, const sim::Exposures& each, const PartitionClass& members) {
  const auto count = static_cast<std::int64_t>(members.partitions.size());
  all.lose_by_one += each.lose_by_one * count;
  all.lose_by_two += each.lose_by_two * count;
  all.refuse_by_one += each.refuse_by_one * count;
  all.leaderless_us = std::max(all.leaderless_us, each.leaderless_us);
  all.refused_us = std::max(all.refused_us, each.refused_us);
}

// Each replica in another rack, as far as there are racks: Kafka's own placement.
void place_anew(model::TopicConfig& topic, const model::ClusterConfig& config, std::size_t replicas) {
  topic.assignment = place_replicas({topic.assignment.size(), replicas, config.brokers.size(), config.racks, 0, 0});
}

std::int64_t tenths_saved(std::int64_t now, std::int64_t after) {
  return now == 0 || after == 0 ? 0 : 10 * (now - after) / now;
}

class Adviser {
 public:
  Adviser(const sim::Plan& cluster, const Value& scenario, const Survey& survey, const sim::WorstOptions& options,
          const CountRuns& count)
      : cluster_(cluster),
        scenario_(scenario),
        survey_(survey),
        options_(options),
        count_(count),
        now_(exposures_in(survey)) {
    options_.has_second_looks = false;
    for (const Surveyed& one : survey) by_shape_.try_emplace(one.members.shape, exposures_by(one.attempts));
  }

  std::vector<sim::Advice> advice() {
    constexpr std::size_t kAdvised = 3, kUsualCopies = 3;
    const model::ClusterConfig& config = cluster_.config;
    const std::size_t copies = std::min(kUsualCopies, config.brokers.size());
    try_topics(fmt::format("replication.factor={}", copies), [&](model::TopicConfig& topic) {
      const auto is_short = [&](const model::Replicas& replicas) { return replicas.size() < copies; };
      if (std::any_of(topic.assignment.begin(), topic.assignment.end(), is_short)) place_anew(topic, config, copies);
    });
    try_topics("min.insync.replicas=2", [&](model::TopicConfig& topic) {
      if (topic.assignment.front().size() == kUsualCopies ||
          (topic.assignment.front().size() > kUsualCopies && topic.min_insync_replicas < 2)) {
        topic.min_insync_replicas = 2;
      }
    });
    try_topics("unclean.leader.election.enable=false",
               [](model::TopicConfig& topic) { topic.unclean_leader_election_enable = false; });
    if (!config.racks.empty()) {
      try_topics("replicas placed by broker.rack",
                 [&](model::TopicConfig& topic) { place_anew(topic, config, topic.assignment.front().size()); });
    }
    if (config.is_kraft() && cluster_.rules->kraft.eligible_leader_replicas &&
        config.quorum.eligible_leader_replicas_version == 0)
      try_eligible_replicas();
    const model::BrokerSettings& broker = config.brokers.front();
    if (config.is_kraft()) {
      try_time_out("broker.session.timeout.ms",
                   std::max(config.quorum.broker_session_timeout / 2, config.quorum.broker_heartbeat_interval * 3));
    } else {
      try_time_out("zookeeper.session.timeout.ms", broker.zookeeper_session_timeout / 2);
    }
    try_time_out("replica.lag.time.max.ms", broker.replica_lag_time_max / 2);
    std::stable_sort(tried_.begin(), tried_.end(),
                     [&](const sim::Advice& a, const sim::Advice& b) { return gain(a.after) > gain(b.after); });
    tried_.resize(std::min(tried_.size(), kAdvised));
    return tried_;
  }

 private:
  std::array<std::int64_t, 4> gain(const sim::Exposures& after) const {
    return {now_.lose_by_one - after.lose_by_one, now_.lose_by_two - after.lose_by_two,
            now_.refuse_by_one - after.refuse_by_one,
            tenths_saved(now_.leaderless_us, after.leaderless_us) + tenths_saved(now_.refused_us, after.refused_us)};
  }

  // `variant`: tells clusters apart whose partitions have the same shapes.
  void search_again(const std::string& setting, const sim::Plan& changed, const Value& scenario,
                    const std::string& variant) {
    sim::Exposures after;
    for (const PartitionClass& members : classes_of(changed)) {
      const auto [known, is_new] = by_shape_.try_emplace(variant + members.shape);
      if (is_new) {
        const Surveyed one = survey_class(changed, scenario, members, options_);
        count_(one.attempts.size());
        known->second = exposures_by(one.attempts);
      }
      add_exposures(after, known->second, members);
    }
    tried_.push_back({setting, after});
  }

  void try_topics(const std::string& setting, const std::function<void(model::TopicConfig&)>& change) {
    sim::Plan changed = cluster_;
    for (model::TopicConfig& topic : changed.config.topics) change(topic);
    const auto shapes = [](const sim::Plan& plan) {
      std::map<std::string, std::size_t> counts;
      for (const PartitionClass& members : classes_of(plan)) counts[members.shape] += members.partitions.size();
      return counts;
    };
    if (shapes(changed) != shapes(cluster_)) search_again(setting, changed, scenario_, "");
  }

  void try_eligible_replicas() {
    const std::string key = "eligible.leader.replicas.version";
    Value changed = scenario_;
    member_in(member_in(member_in(changed, "cluster"), "config"), key) = tree_of_json("1");
    search_again(key + "=1", cluster_, changed, key);
  }

  void try_time_out(const std::string& key, model::Duration shorter) {
    sim::Advice tried{fmt::format("{}={}", key, shorter.us / 1'000), now_};
    tried.after.leaderless_us = tried.after.refused_us = 0;
    // The classes that have the longest of either time.
    std::set<std::size_t> longest;
    for (const auto time : {&sim::Exposures::leaderless_us, &sim::Exposures::refused_us}) {
      const auto has_it = [&](const Surveyed& one) { return exposures_by(one.attempts).*time == now_.*time; };
      longest.insert(static_cast<std::size_t>(std::find_if(survey_.begin(), survey_.end(), has_it) - survey_.begin()));
    }
    for (const std::size_t at : longest) {
      sim::Plan probe = survey_[at].probe.plan;
      if (!apply_setting(probe, tried.setting).empty()) return;
      sim::WorstOptions singles = options_;
      singles.pairs = 0;
      const std::vector<sim::Attempt> attempts = sim::attempts_on(probe, singles);
      count_(attempts.size());
      add_exposures(tried.after, exposures_by(attempts), {});
    }
    tried_.push_back(tried);
  }

  const sim::Plan& cluster_;
  const Value& scenario_;
  const Survey& survey_;
  sim::WorstOptions options_;
  const CountRuns& count_;
  sim::Exposures now_;
  std::map<std::string, sim::Exposures> by_shape_;  // of one partition
  std::vector<sim::Advice> tried_;
};

}  // namespace

Surveyed survey_class(const sim::Plan& cluster, const Value& scenario, const PartitionClass& members,
                      const sim::WorstOptions& options) {
  Surveyed one{members, probe_of(cluster, scenario, members.partitions.front()), {}};
  one.attempts = sim::attempts_on(one.probe.plan, options);
  return one;
}

sim::Exposures exposures_in(const Survey& survey) {
  sim::Exposures all;
  for (const Surveyed& one : survey) add_exposures(all, exposures_by(one.attempts), one.members);
  return all;
}

std::vector<sim::Advice> advice_on(const sim::Plan& cluster, const Value& scenario, const Survey& survey,
                                   const sim::WorstOptions& options, const CountRuns& count) {
  return Adviser(cluster, scenario, survey, options, count).advice();
}

}  // namespace scenarios
