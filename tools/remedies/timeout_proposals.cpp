// Each timeout in play is tried at Kafka's default, shorter and longer.
#include <algorithm>
#include <map>
#include <set>

#include "model/client/libraries.h"
#include "reports/run/setting_defaults.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/key_tables.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/design_rules.h"
#include "tools/remedies/follower_reads.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using sim::EpisodeKind, sim::PhaseKind;

// Milliseconds, by the key of --set. Producers and consumers may each have a key for one timeout.
using Milliseconds = std::map<std::string, std::int64_t>;

std::int64_t milliseconds_in(const std::string& text) {
  return scenarios::whole_number<std::int64_t>(text).value_or(0);
}

// The timeouts with which the cluster notices that a node is absent.
std::vector<std::string> detectors_of(const model::ClusterConfig& config, model::NodeId node) {
  if (config.is_broker(node))
    return {"replica.lag.time.max.ms",
            config.is_kraft() ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms"};
  if (node == model::kZooKeeper && !config.is_kraft()) return {"zookeeper.session.timeout.ms"};
  if (config.is_consumer(node) && config.consumer(node).subscribes)
    return {"session.timeout.ms", "max.poll.interval.ms"};
  return {};
}

std::set<std::string> keys_in_play(const Symptom& symptom) {
  const model::ClusterConfig& config = symptom.plan.config;
  std::set<std::string> keys;
  bool has_stale_route = symptom.waits_for(PhaseKind::client_metadata) || symptom.waits_for(PhaseKind::stale_broker);
  bool has_open_request = !symptom.outcome.impact.timeouts.empty() || symptom.waits_for(PhaseKind::retransmission);
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    for (const sim::EpisodeReason& reason : episode.reasons) {
      has_stale_route |= reason.kind == sim::ReasonKind::stale_replica;
      if (episode.kind == symptom.harm) keys.emplace(reason.setting);
    }
    for (const sim::Phase& phase : episode.phases) {
      keys.emplace(phase.setting);
      // A fault may end before the timeout that would have worked around it.
      if (!awaits_repair(phase.kind) || phase.until - phase.from < sim::kLate) continue;
      for (const std::string& key : detectors_of(config, phase.node)) keys.insert(key);
      has_open_request |= config.is_broker(phase.node);
    }
  }
  const auto add_client = [&](const auto& client, std::string_view model::LibraryRules::*request_key) {
    const model::LibraryRules& library = model::library_rules(client.library);
    if (has_open_request) keys.emplace(library.*request_key);
    if (has_stale_route || symptom.harm == EpisodeKind::records_lost) keys.emplace(library.metadata_age_key);
  };
  for (const model::ProducerConfig& producer : config.producers)
    add_client(producer, &model::LibraryRules::producer_timeout_key);
  for (const model::ConsumerConfig& consumer : config.consumers) {
    add_client(consumer, &model::LibraryRules::consumer_timeout_key);
    if (symptom.harm == EpisodeKind::records_read_again && consumer.has_group_id() && consumer.enable_auto_commit)
      keys.emplace("auto.commit.interval.ms");
  }
  return keys;
}

// For each timeout that a fault has started, the length of the longest such fault that ends.
Milliseconds absences_by_key(const Symptom& symptom) {
  Milliseconds absences;
  for (const sim::ImpairmentSpan& span : sim::spans_of(symptom.outcome.impairments)) {
    if (span.until >= symptom.plan.until || span.from.us < 0) continue;
    // A broker that has ended cannot resume its session, whereas a static member can.
    if (span.what.kind == sim::Impairment::Kind::down && symptom.plan.config.is_broker(span.what.node)) continue;
    for (const std::string& key : detectors_of(symptom.plan.config, span.what.node))
      absences[key] = std::max(absences[key], (span.until - span.from).us / 1'000);
  }
  return absences;
}

// Adds the settings that must change with this one, and the prices that depend on the cluster.
void add_consequences(const model::ClusterConfig& config, const std::string& key, std::int64_t ms, bool is_shorter,
                      Proposal& proposal) {
  if (is_shorter && ms < shortest_session_ms(key, config) && !key.starts_with("zookeeper."))
    proposal.options.push_back(
        setting_option(key.starts_with("broker.") ? "broker.heartbeat.interval.ms" : "heartbeat.interval.ms",
                       ms / kHeartbeatsInSession / 100 * 100));
  if (key.starts_with("zookeeper.") && model::milliseconds(ms) > config.zookeeper_tick * 20)
    proposal.prices.emplace_back("ZooKeeper caps the session at its maxSessionTimeout");
  const auto may_duplicate = [&](const model::ProducerConfig& one) {
    return key == model::library_rules(one.library).producer_timeout_key && !one.enable_idempotence && one.retries > 0;
  };
  // Kafka's documentation of request.timeout.ms gives this warning.
  if (is_shorter && model::has_any(config.producers, may_duplicate))
    proposal.prices.emplace_back("without idempotence, a retry duplicates records that wait for a slow follower");
}

Proposal with_values(const Symptom& symptom, const Timeout& timeout, const Milliseconds& values, bool is_shorter) {
  const std::string price(is_shorter ? timeout.price_of_less : timeout.price_of_more);
  if (price.empty()) return {};
  Proposal proposal{{std::string(timeout.key)}, {price}, Kind::tuning};
  for (const auto& [key, ms] : values) {
    proposal.options.push_back(setting_option(key, ms));
    add_consequences(symptom.plan.config, key, ms, is_shorter, proposal);
    if (is_shorter) proposal.shortened_ms = std::max(proposal.shortened_ms, ms);
  }
  // A limit on a record's life cannot change the timing of the cluster.
  proposal.removes_cause = timeout.price_of_less.empty();
  return proposal;
}

Proposal at_default(const Symptom& symptom, const Timeout& timeout, const reports::SettingsInForce& settings) {
  Milliseconds values;
  bool is_shorter = false;
  const bool differs_by_owner = timeout.key == "request.timeout.ms";
  for (const reports::SettingInForce& one : settings) {
    if (one.key != timeout.key || one.value == one.usual) continue;
    values[differs_by_owner ? one.owner + "." + one.key : one.key] = milliseconds_in(one.usual);
    is_shorter = milliseconds_in(one.usual) < milliseconds_in(one.value);
  }
  Proposal proposal = with_values(symptom, timeout, values, is_shorter);
  if (!proposal.prices.empty()) proposal.prices.front() += " (this is the default)";
  proposal.kind = Kind::design;
  proposal.shortened_ms = 0;
  return proposal;
}

// A timeout is halved. If that would still be most of the episode, it becomes a third of the episode. A periodic
// refresh comes after half of its interval on average, so its interval is cut to a quarter.
std::int64_t shorter_value(const Timeout& timeout, std::int64_t now, std::int64_t episode_ms) {
  const std::int64_t divisor = timeout.is_interval ? 4 : 2;
  const bool is_too_long = now * 3 > episode_ms * 4;
  return std::max(is_too_long ? episode_ms / (divisor + 1) / 500 * 500 : now / divisor, timeout.least_ms);
}

// A timeout is doubled. It is tripled if only that outlasts the fault and the way back.
std::int64_t longer_value(std::int64_t now, std::int64_t absence_ms) {
  const std::int64_t needed = absence_ms * 5 / 4;
  return 2 * now < needed && needed <= 3 * now ? 3 * now : 2 * now;
}

// Returns for how long a fault has held up a voter's write or round trip, at most. A fault without an end does not
// count if it stops the voter altogether.
model::Duration longest_stall_of_voter(const Symptom& symptom) {
  using enum sim::FaultKind;
  const bool has_lost_controller = symptom.outcome.impact.harms[sim::harm_index("no_controller_us")].value > 0;
  // Late heartbeats get a running broker fenced, which then misses the new leaders.
  if (!has_lost_controller && !symptom.waits_for(PhaseKind::stale_broker)) return {};
  model::Duration longest;
  for (const sim::ImpairmentSpan& span : sim::spans_of(symptom.outcome.impairments)) {
    const auto is_hit = [&](model::NodeId voter) { return span.what.touches(voter); };
    if (span.what.fault == 0 || std::ranges::none_of(symptom.plan.config.voters, is_hit)) continue;
    const sim::Fault& fault = symptom.plan.faults[symptom.outcome.faults[span.what.fault - 1].applied.row];
    model::Duration stall;
    if (fault.kind == delay) stall = (fault.by + fault.jitter) * 2;
    if (fault.kind == slow_disk)
      stall = fault.by + fault.jitter + symptom.plan.links.zk_write_max * fault.per_mille / 1'000;
    if (fault.kind == lose) stall = symptom.plan.config.quorum.controller_quorum_fetch_timeout;
    const bool is_stop = fault.kind == pause || fault.kind == cut || fault.kind == hang_disk;
    if (is_stop && has_lost_controller && span.until != sim::kNoEnd) stall = span.until - span.from;
    longest = std::max(longest, stall);
  }
  return longest;
}

}  // namespace

std::vector<std::vector<Proposal>> longer_quorum_timeouts(const Symptom& symptom) {
  // Nobody would wait longer for a dead controller.
  constexpr std::int64_t kLongestMs = 60'000;
  const std::int64_t stall_ms = longest_stall_of_voter(symptom).us / 1'000;
  if (stall_ms == 0) return {};
  const reports::SettingsInForce settings = reports::settings_in_force(symptom.plan);
  std::vector<std::vector<Proposal>> sets;
  for (const std::int64_t factor : {2, 6}) {
    const std::int64_t ms = (stall_ms * factor + 999) / 1'000 * 1'000;
    std::vector<Proposal> set;
    for (const std::string key : {"controller.quorum.fetch.timeout.ms", "controller.quorum.request.timeout.ms",
                                  "controller.quorum.election.timeout.ms", "broker.session.timeout.ms"}) {
      const std::int64_t now = milliseconds_in(find_in_force(settings, key).value_or(reports::SettingInForce{}).value);
      // A session must still cover its heartbeats.
      const std::int64_t longer = key.starts_with("broker.") ? now + ms : ms;
      if (longer > now) set.push_back(with_values(symptom, *find_timeout(key), {{key, longer}}, false));
    }
    if (ms <= kLongestMs) sets.push_back(std::move(set));
  }
  return sets;
}

std::vector<Proposal> timeout_proposals(const Symptom& symptom) {
  const reports::SettingsInForce settings = reports::settings_in_force(symptom.plan);
  const std::set<std::string> in_play = keys_in_play(symptom);
  Milliseconds absences = absences_by_key(symptom);
  for (const std::string& key : in_play) absences.try_emplace(key, 0);
  const std::int64_t episode_ms =
      longest_episode(symptom.outcome.impact.episodes, static_cast<std::size_t>(symptom.harm)).us / 1'000;
  std::vector<Proposal> found, last;
  for (const Timeout& timeout : timeouts()) {
    Milliseconds shorter, longer;
    for (const auto& [key, absence_ms] : absences) {
      if (scenarios::scoped_key_of(key).key != timeout.key) continue;
      const std::int64_t now = milliseconds_in(find_in_force(settings, key).value_or(reports::SettingInForce{}).value);
      const bool may_have_expired = now < 2 * absence_ms && absence_ms < 3 * now;
      if (in_play.contains(key) && shorter_value(timeout, now, episode_ms) < now)
        shorter[key] = shorter_value(timeout, now, episode_ms);
      if ((in_play.contains(key) || may_have_expired) && now < symptom.plan.until.us / 1'000)
        longer[key] = longer_value(now, absence_ms);
      // A record must outlive the whole outage.
      if (timeout.price_of_less.empty()) longer[key] = now + (episode_ms / 1'000 + 1) * 1'000;
    }
    found.push_back(at_default(symptom, timeout, settings));
    found.push_back(with_values(symptom, timeout, shorter, true));
    // A large scenario tries only the first proposals, and a longer wait seldom helps.
    (timeout.price_of_less.empty() ? found : last).push_back(with_values(symptom, timeout, longer, false));
  }
  if (const auto wait = shorter_follower_wait(symptom.plan, symptom.outcome, symptom.measure,
                                              symptom.outcome.impact.harms[symptom.measure])) {
    found.push_back(with_values(symptom, *find_timeout(kFollowerWaitKey),
                                {{std::string(kFollowerWaitKey), wait->us / 1'000}}, true));
  }
  found.insert(found.end(), last.begin(), last.end());
  std::erase_if(found, [](const Proposal& one) { return one.options.empty(); });
  return found;
}

std::vector<Proposal> short_client_timeouts(const Symptom& symptom) {
  constexpr std::int64_t kShortMs = 5'000;
  std::array<Proposal, 2> found;
  const auto shorten = [&](std::string_view key, model::Duration now, Proposal& all) {
    if (now.us / 1'000 <= kShortMs) return;
    const Timeout* timeout = find_timeout(scenarios::scoped_key_of(key).key);
    if (timeout != nullptr) all = together(with_values(symptom, *timeout, {{std::string(key), kShortMs}}, true), all);
  };
  const auto add_client = [&](const auto& client, std::string_view model::LibraryRules::*request_key) {
    const model::LibraryRules& library = model::library_rules(client.library);
    shorten(library.*request_key, client.request_timeout, found[0]);
    shorten(library.metadata_age_key, client.metadata_max_age, found[1]);
  };
  for (const model::ConsumerConfig& consumer : symptom.plan.config.consumers)
    add_client(consumer, &model::LibraryRules::consumer_timeout_key);
  for (const model::ProducerConfig& producer : symptom.plan.config.producers)
    add_client(producer, &model::LibraryRules::producer_timeout_key);
  std::vector<Proposal> proposals;
  std::ranges::copy_if(found, std::back_inserter(proposals), [](const Proposal& one) { return !one.options.empty(); });
  if (proposals.size() == found.size()) proposals.push_back(together(found[0], found[1]));
  return proposals;
}

Proposal pair_of(const Symptom& symptom, const Proposal& a, const Proposal& b) {
  const std::int64_t common = std::min(a.shortened_ms, b.shortened_ms);
  const auto matched = [&](const Proposal& one) {
    // A back-off of a second says nothing about a sensible session.
    if (common == 0 || common * 4 < one.shortened_ms) return one;
    const Timeout& timeout = *find_timeout(one.names.front());
    Milliseconds values;
    for (const Option& option : one.options) {
      const std::string key = option.value.substr(0, option.value.find('='));
      if (scenarios::scoped_key_of(key).key == timeout.key)
        values[key] =
            std::min(milliseconds_in(option.value.substr(key.size() + 1)), std::max(common, timeout.least_ms));
    }
    return with_values(symptom, timeout, values, true);
  };
  return together(matched(a), matched(b));
}

}  // namespace remedies
