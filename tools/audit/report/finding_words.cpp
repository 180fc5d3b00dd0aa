#include "tools/audit/report/finding_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/data/sizes.h"
#include "reports/text/words.h"
#include "tools/remedies/catalogue.h"

namespace reports {
namespace {

using sim::Effect;
using sim::Remedy;
using sim::RiskCause;

std::string rough_time(model::Duration time) {
  const std::int64_t seconds = (time.us + 999'999) / 1'000'000;
  return seconds < 120 ? fmt::format("{} s", seconds) : fmt::format("{} min", (seconds + 59) / 60);
}

// The cause without numbers, for partitions whose numbers differ. It is empty if the usual sentence has no numbers.
std::string general_cause_of(const sim::Risk& risk) {
  if (risk.cause == RiskCause::shrunken_isr) return "The ISR lacks replicas already.";
  if (risk.cause == RiskCause::every_copy)
    return "The failures can destroy every copy that min.insync.replicas guarantees.";
  if (risk.cause == RiskCause::shared_rack && risk.effect == Effect::no_writes)
    return "So many replicas share a rack that the others are fewer than min.insync.replicas.";
  if (risk.cause == RiskCause::two_replicas_down) return "The other replicas are fewer than min.insync.replicas.";
  if (risk.cause != RiskCause::no_spare_replica) return "";
  return risk.failures == 0 ? "min.insync.replicas is above the number of replicas, so every write with acks=all fails."
                            : "min.insync.replicas needs every replica.";
}

std::string own_cause_of(const sim::AuditFinding& finding) {
  if (std::string general = general_cause_of(finding.risk); finding.has_mixed_topics && !general.empty())
    return general;
  const std::string least = fmt::format("min.insync.replicas={}", finding.min_insync_replicas);
  switch (finding.risk.cause) {
    case RiskCause::only_replica:
      return "There is only one replica.";
    case RiskCause::shrunken_isr:
      if (finding.in_sync == 0) return "No member of the ISR can lead now.";
      return fmt::format("The ISR has only {} of {} replicas now, and {}.", finding.in_sync, finding.replicas, least);
    case RiskCause::ephemeral_storage:
      return "The storage is ephemeral, so a broker that restarts has lost its disk.";
    case RiskCause::acks:
      return "The producer does not use acks=all, so a leader answers before its followers have the records.";
    case RiskCause::impatient_producer:
      return "The producer gives up records before a new leader has taken over.";
    case RiskCause::unclean_election:
      return "An unclean election makes a replica the leader although it lacks records.";
    case RiskCause::leader_alone:
      return "With min.insync.replicas=1, a leader that is alone in its ISR still acknowledges.";
    case RiskCause::shared_rack:
      if (finding.risk.effect == Effect::no_writes)
        return fmt::format("Several of their {} replicas share a rack, and {}.", finding.replicas, least);
      return finding.risk.failures < 2 ? "All replicas of the ISR are in one rack."
                                       : "Replicas share a rack, so that rack can hold every copy of a record.";
    case RiskCause::every_copy:
      return fmt::format("The failures can destroy every copy that {} replicas and {} guarantee.", finding.replicas,
                         least);
    case RiskCause::last_replica_standing:
      if (finding.lost_races > 0)
        return "Returning controllers can fence the healthy replicas first, and elect one that has lost records.";
      return "The last member of an ISR loses records and leads again, so its followers delete their copies.";
    case RiskCause::kafka_bug:
      return "This version of Kafka has a bug that loses records. The scenario names it.";
    case RiskCause::no_spare_replica:
      if (finding.risk.failures == 0)
        return fmt::format("{} can never be met with {}, so every write with acks=all fails.", least,
                           counted(finding.replicas, "replica"));
      return fmt::format("{} needs all {} replicas.", least, finding.replicas);
    case RiskCause::quorum_in_rack:
      return fmt::format("One rack holds so many of the {} controllers that the others are no majority of the quorum.",
                         finding.voters);
    case RiskCause::small_quorum:
      if (finding.voters == 1) return "The quorum has only one controller.";
      return fmt::format("The quorum needs {} of its {} controllers.", finding.voters / 2 + 1, finding.voters);
    case RiskCause::lost_metadata:
      if (finding.voters == 1) return "There is only one controller, so no other can restore its metadata log.";
      if (finding.risk.failures > 2)
        return "The quorum has ephemeral storage, so no controller keeps its metadata log.";
      return "A controller leads without committed metadata, because too many controllers have lost their logs.";
    case RiskCause::never_recovers:
      return "The cluster lacks a controller, a leader or enough in-sync replicas long after every machine is back.";
    case RiskCause::two_replicas_down:
      return fmt::format("With {}, writes survive two crashes only on {} replicas.", least,
                         finding.min_insync_replicas + 2);
    case RiskCause::partial_cut:
    case RiskCause::unexplained:
      break;
  }
  return "The settings of the topic do not explain this; `fencepost why` on the scenario does.";
}

std::string extent_text(const sim::LossSize& size) {
  switch (size.extent) {
    case sim::LossSize::Extent::time:
      return "up to " + rough_time(size.time) + " of writes";
    case sim::LossSize::Extent::until_repair:
      return "all writes until it heals";
    case sim::LossSize::Extent::since_first_failure:
      return "all writes since the first failure";
    case sim::LossSize::Extent::whole_log:
      break;
  }
  return "the whole log";
}

std::vector<std::string> topics_where(const sim::Audit& audit, const std::function<bool(const sim::Risk&)>& is_meant,
                                      std::set<std::string>& named) {
  std::vector<std::string> topics;
  for (const std::vector<sim::AuditFinding>* findings : {&audit.findings, &audit.accepted}) {
    for (const sim::AuditFinding& finding : *findings) {
      for (const std::string& topic : finding.topics) {
        if (is_meant(finding.risk) && named.insert(topic).second) topics.push_back(topic);
      }
    }
  }
  return topics;
}

// "writes stop in 12 partitions after one failure"
std::string risk_text(const sim::Risk& risk, std::int64_t partitions) {
  const std::string count = counted(partitions, "partition");
  const std::string when = risk.failures == 0 ? "now" : "after " + failures_text(risk);
  if (sim::is_of_quorum(risk.cause)) return "the quorum can be lost " + when;
  if (risk.effect == Effect::loss)
    return fmt::format("{} can lose records {}", count, risk.failures >= 2 ? "only " + when : when);
  return fmt::format("{} can {} {}", count, risk.effect == Effect::no_leader ? "have no leader" : "refuse writes",
                     when);
}

// The risks of topics that are left after a fix. Causes with the same effect may share partitions, so the largest count
// stands for them.
std::vector<std::string> risks_left(const sim::Fix& fix) {
  std::map<sim::Risk, std::int64_t> largest;
  for (const auto& [risk, partitions] : fix.after) {
    if (!sim::is_finding(risk) || sim::is_of_quorum(risk.cause) || sim::is_of_producer(risk.cause)) continue;
    std::int64_t& count = largest[{risk.failures, risk.effect, {}}];
    count = std::max(count, partitions);
  }
  std::vector<std::string> texts;
  texts.reserve(largest.size());
  for (const auto& [risk, partitions] : largest) texts.push_back(risk_text(risk, partitions));
  return texts;
}

std::int64_t most_losing_by_several(const std::map<sim::Risk, std::int64_t>& risks) {
  std::int64_t most = 0;
  for (const auto& [risk, partitions] : risks) {
    if (risk.failures >= 2 && risk.effect == Effect::loss) most = std::max(most, partitions);
  }
  return most;
}

std::string everyday_text(const sim::EverydayCost& cost) {
  std::vector<std::string> parts;
  const auto rounded = [](model::Duration time) { return tenths(time + model::microseconds(99'999)); };
  const auto add = [&](std::string_view failure, model::Duration stop) {
    const bool follows_stop = !parts.empty() && cost.crash->us > 0;
    parts.push_back(stop.us == 0
                        ? fmt::format("{} stops no writes", failure)
                        : fmt::format("{} {}for {}", failure, follows_stop ? "" : "stops writes ", rounded(stop)));
  };
  if (cost.crash) add("a broker crash", *cost.crash);
  if (cost.restart) add("a restart", *cost.restart);
  return parts.empty() ? "" : "Everyday cost: " + joined(parts, ", ") + ".";
}

std::string change_text(Remedy remedy, const sim::Fix& fix) {
  if (remedy == Remedy::restore_replicas)
    return fix.is_of_quorum ? "all controllers running and caught up" : "all replicas back in the ISR";
  if (remedy == Remedy::default_timeouts)
    return "Kafka's default for " + listed({fix.timeouts.begin(), fix.timeouts.end()});
  if (remedy == Remedy::more_retries) return fmt::format("retries={} in the producer", INT32_MAX);
  if (remedy == Remedy::more_brokers) return "at least three brokers";
  if (remedy == Remedy::more_racks) return "brokers in three racks";
  if (remedy == Remedy::more_replicas) return counted(fix.replicas, "replica");
  if (remedy == Remedy::spread_replicas) return "replicas placed by broker.rack";
  if (remedy == Remedy::min_insync_replicas)
    return fmt::format("min.insync.replicas={}", fmt::join(fix.min_insync_replicas, " or "));
  if (remedy == Remedy::clean_elections) return "unclean.leader.election.enable=false";
  if (remedy == Remedy::newer_kafka) return "Kafka " + fix.version + (fix.leaves_zookeeper ? " in KRaft mode" : "");
  if (remedy == Remedy::more_controllers || remedy == Remedy::spread_controllers)
    return counted(fix.controllers, "dedicated controller") +
           (fix.racks > 0 ? ", spread over " + counted(fix.racks, "rack") : "");
  return std::string(remedies::change_of(remedy).name) + (remedy == Remedy::acks_all ? " in the producer" : "");
}

std::string release_name(const sim::Audit& audit) {
  if (!audit.has_eligible_leader_replicas) return "Kafka " + audit.version;
  return fmt::format("Kafka {} {} eligible leader replicas", audit.version,
                     *audit.has_eligible_leader_replicas ? "with" : "without");
}

}  // namespace

std::string as_sentence(std::string text) {
  // Kafka's keys keep their case.
  const bool is_key = text.substr(0, text.find(' ')).find('=') != std::string::npos;
  if (!is_key && text.front() >= 'a' && text.front() <= 'z') text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return text + ".";
}

std::string failures_text(const sim::Risk& risk) {
  if (risk.failures <= 2) return risk.failures < 2 ? "one failure" : "two failures";
  if (risk.cause == RiskCause::lost_metadata) return "a restart of all controllers";
  return risk.failures == 3 ? "three failures" : counted(risk.failures, "failure");
}

std::string first_names(std::vector<std::string> names, std::size_t most) {
  if (names.size() > most + 1) {
    names[most] = grouped(names.size() - most) + " more";
    names.resize(most + 1);
  }
  return listed(names);
}

std::string release_line(const sim::Audit& audit) {
  if (audit.release_doubt.empty()) return release_name(audit);
  return audit.releases_tried.empty() ? "Kafka " + audit.version : audit.releases_tried;
}

std::string release_assumption(const sim::Audit& audit) {
  const bool has_several_versions = !audit.releases_tried.empty() && audit.releases_tried != "Kafka " + audit.version;
  return fmt::format("{}{} ({}).", release_name(audit),
                     has_several_versions ? ", the worst of " + audit.releases_tried : "", audit.release_doubt);
}

std::string cluster_line(const sim::Audit& audit) {
  return fmt::format("{}, {}{}, {}, {}", audit.mode == "kraft" ? "KRaft" : "ZooKeeper",
                     counted(audit.brokers, "broker"), audit.racks > 0 ? " in " + counted(audit.racks, "rack") : "",
                     counted(audit.topics, "topic"), counted(audit.partitions, "partition"));
}

std::string answer_of(const sim::Audit& audit) {
  std::set<std::string> named;
  const std::vector<std::string> stopped = topics_where(
      audit, [](const sim::Risk& r) { return r.failures == 0; }, named);
  named.clear();
  std::array<std::vector<std::string>, 2> losing;
  std::array<std::int64_t, 2> tried{};
  for (const std::size_t column : {0U, 1U}) {
    const auto loses = [&](const sim::Risk& risk) {
      return risk.effect == Effect::loss && risk.cause != RiskCause::acks &&
             std::cmp_less_equal(risk.failures, column + 1);
    };
    losing.at(column) = topics_where(audit, loses, named);
    for (const sim::TopicKind& kind : audit.kinds) tried.at(column) += kind.columns.at(column).tried;
  }
  const std::string records = "records that were acknowledged with acks=all";
  std::string text;
  if (!stopped.empty())
    text = "Without any failure, writes with acks=all are refused in " + first_names(stopped, 5) + ". ";
  // Topics that take no writes have nothing to lose, which must not read as good news.
  if (std::cmp_equal(stopped.size(), audit.topics) && losing[0].empty()) return text.substr(0, text.size() - 1);
  const auto is_of_acks = [](const sim::AuditFinding& finding) { return finding.risk.cause == RiskCause::acks; };
  if (model::has_any(audit.findings, is_of_acks))
    text += "Your producer can lose records, because it does not use acks=all. ";
  text += losing[0].empty() ? "None of " + counted(tried[0], "schedule") + " with one failure loses " + records
                            : "One failure can lose " + records + ", in " + first_names(losing[0], 5);
  if (!losing[1].empty())
    return text + ". Two failures can" + (losing[0].empty() ? "" : " also") + " lose them in " +
           first_names(losing[1], 5) + ".";
  if (std::cmp_equal(losing[0].size(), audit.topics)) return text + ".";
  const std::vector<std::string> by_more = topics_where(
      audit, [](const sim::Risk& risk) { return risk.failures > 2; }, named);
  return text + ". None of " + counted(tried[1], "schedule") + " with two failures loses any" +
         (losing[0].empty() ? "." : " in another topic.") +
         (by_more.empty() ? "" : " More failures can lose them in " + first_names(by_more, 5) + ".");
}

std::vector<std::string> remarks_on(const sim::Audit& audit) {
  std::vector<std::string> remarks;
  if (!audit.ephemeral.empty())
    remarks.push_back("Storage is ephemeral on " + first_names(audit.ephemeral, 5) +
                      ", so a restart there loses the disk.");
  if (!audit.accepted.empty()) {
    std::set<std::string> topics;
    for (const sim::AuditFinding& finding : audit.accepted) topics.insert(finding.topics.begin(), finding.topics.end());
    remarks.push_back(fmt::format("Accepted: {} in {}.", counted(std::ssize(audit.accepted), "finding"),
                                  first_names({topics.begin(), topics.end()}, 3)));
  }
  const auto refuses_now = [](const sim::AuditFinding& one) {
    return one.risk.failures == 0 && one.risk.effect != Effect::loss;
  };
  if (model::has_any(audit.findings, refuses_now))
    remarks.emplace_back("Where writes are refused now, the loss of older records was not tried.");
  if (audit.all_fixes) {
    const std::vector<std::string> left = risks_left(*audit.all_fixes);
    remarks.push_back("With the topic fixes together, " +
                      (left.empty() ? "those topics have no finding left" : listed(left)) + ".");
    if (const sim::BrokerGrowth& most = audit.all_fixes->fullest; most.after > 0)
      remarks.back() +=
          fmt::format(" {} grows from {} to {}.", most.broker, most.before, counted(most.after, "replica"));
  }
  if (!audit.acks1_losses.empty()) {
    const auto is_smaller = [](const sim::LossSize& a, const sim::LossSize& b) {
      return std::tie(a.extent, a.time) < std::tie(b.extent, b.time);
    };
    std::string largest =
        losses_text({*std::max_element(audit.acks1_losses.begin(), audit.acks1_losses.end(), is_smaller)});
    largest.front() = 'a';
    remarks.push_back("A producer with acks=1 would lose records in one failure: " + largest);
  }
  if (std::cmp_less(audit.pairs, sim::WorstOptions{}.pairs))
    remarks.push_back(fmt::format("With --pairs {}, losses by two failures are easily missed.", audit.pairs));
  if (audit.mode != "kraft") remarks.emplace_back("Failures of ZooKeeper itself were not tried.");
  if (const std::string everyday = everyday_text(audit.everyday); !everyday.empty()) remarks.push_back(everyday);
  return remarks;
}

std::string heading_of(const sim::AuditFinding& finding) {
  const sim::Risk& risk = finding.risk;
  if (risk.cause == RiskCause::lost_metadata) return "METADATA LOST after " + failures_text(risk);
  if (risk.cause == RiskCause::never_recovers) return "NO RECOVERY after " + failures_text(risk);
  if (risk.effect == Effect::failed_records) return "RECORDS FAIL after " + failures_text(risk);
  if (risk.effect == Effect::loss)
    return risk.failures == 0 ? "DATA LOSS without any failure" : "DATA LOSS after " + failures_text(risk);
  const bool is_quorum = sim::is_of_quorum(risk.cause);
  std::string harm = risk.effect == Effect::no_leader ? "NO LEADER" : "WRITES STOP";
  if (is_quorum) harm = "NO CONTROLLER";
  if (risk.failures == 0)
    return (risk.effect == Effect::no_writes && risk.cause != RiskCause::unexplained ? "EVERY WRITE REFUSED" : harm) +
           " without any failure";
  if (risk.failures == 2) return harm + " after two crashes";
  if (finding.needs_rack) return harm + " while one rack is down";
  return harm + (is_quorum ? " while one controller is down" : " while one broker is down");
}

std::string subject_of(const sim::AuditFinding& finding, const sim::Audit& audit) {
  constexpr std::size_t kNamesWidth = 45;
  if (sim::is_of_quorum(finding.risk.cause)) return "the whole cluster";
  const bool is_all = std::cmp_equal(finding.topics.size(), audit.topics) && audit.topics > 2;
  std::size_t most = 3;
  while (most > 1 && first_names(finding.topics, most).size() > kNamesWidth) --most;
  const std::string names = is_all ? "all " + counted(audit.topics, "topic") : first_names(finding.topics, most);
  const std::string count = counted(finding.partitions, "partition");
  return finding.is_of_whole_topics ? names + " (" + count + ")" : count + " of " + names;
}

std::string cause_of(const sim::AuditFinding& finding) {
  if (finding.fix && !finding.fix->timeouts.empty() && !sim::is_of_producer(finding.risk.cause))
    return "The cause is a changed timeout: with Kafka's defaults, the audit finds no such harm.";
  std::string text = own_cause_of(finding);
  if (finding.risk.cause == RiskCause::lost_metadata) return text + " Topics can vanish with all their records.";
  if (sim::is_of_quorum(finding.risk.cause)) return text + " Without it, no failed leader is replaced.";
  if (!std::ranges::contains(finding.topics, sim::kConsumerOffsets)) return text;
  const std::string groups = finding.risk.effect == Effect::loss
                                 ? "consumer groups lose committed offsets, so they read records again or skip them."
                                 : "consumer groups cannot commit offsets or rebalance, so they stand still.";
  return text + " " + (finding.topics.size() == 1 ? "Then " : "In __consumer_offsets, ") + groups;
}

std::string losses_text(const std::vector<sim::LossSize>& losses) {
  constexpr auto kSeverities = std::to_array<const char*>(
      {"a crash", "a pause", "a network cut", "a slow disk or a reassignment", "a power loss", "a lost disk"});
  // Kinds of failure that take the same are told together.
  std::vector<std::pair<std::vector<std::string>, std::string>> groups;
  for (const sim::LossSize& size : losses) {
    if (groups.empty() || groups.back().second != extent_text(size)) groups.push_back({{}, extent_text(size)});
    groups.back().first.emplace_back(kSeverities.at(static_cast<std::size_t>(size.severity)));
  }
  std::vector<std::string> parts;
  parts.reserve(groups.size());
  for (const auto& [kinds, extent] : groups) {
    std::string names = joined(kinds, ", ");
    if (kinds.size() > 1) names.replace(names.rfind(", "), 2, " or ");
    parts.push_back(fmt::format("{} {}{}", names, parts.empty() ? "takes " : "", extent));
  }
  return parts.empty() ? "" : as_sentence(joined(parts, "; "));
}

std::vector<std::string> changes_of(const sim::Fix& fix) {
  std::vector<std::string> changes;
  changes.reserve(fix.remedies.size());
  for (const Remedy remedy : fix.remedies) changes.push_back(change_text(remedy, fix));
  return changes;
}

std::string summary_of(const sim::Fix& fix) { return as_sentence(listed(changes_of(fix))); }

std::string cost_of(const sim::Fix& fix) {
  std::vector<std::string> parts;
  const auto has = [&](Remedy remedy) { return fix.remedies.contains(remedy); };
  if (has(Remedy::newer_kafka))
    parts.push_back((fix.leaves_zookeeper ? "a migration and " : "") + remedies::price_of(Remedy::newer_kafka));
  if (has(Remedy::more_controllers) || has(Remedy::spread_controllers) || has(Remedy::more_racks) ||
      has(Remedy::more_brokers))
    parts.push_back(remedies::price_of(Remedy::more_controllers));
  if (has(Remedy::more_retries)) parts.push_back(remedies::price_of(Remedy::more_retries));
  if (has(Remedy::acks_all)) parts.push_back(remedies::price_of(Remedy::acks_all));
  if (fix.copied_replicas > 0) {
    parts.push_back(counted(fix.copied_replicas, "replica") + " to copy" +
                    (fix.copied_bytes > 0 ? " (" + model::bytes_text(fix.copied_bytes) + ")" : ""));
  }
  if (const sim::BrokerGrowth& most = fix.fullest; most.after > 0) {
    parts.push_back(fmt::format("{} grows from {} to {}", most.broker, most.before, counted(most.after, "replica")));
    if (most.before > 0) parts.back() += fmt::format(" (+{} %)", (most.after - most.before) * 100 / most.before);
  }
  if (has(Remedy::persistent_storage)) parts.push_back(remedies::price_of(Remedy::persistent_storage));
  if (has(Remedy::default_timeouts)) parts.push_back(remedies::price_of(Remedy::default_timeouts));
  if (has(Remedy::clean_elections)) parts.push_back(remedies::price_of(Remedy::clean_elections));
  if (fix.min_insync_replicas.contains(1)) parts.push_back(remedies::price_of(Remedy::lower_min_insync_replicas));
  // A fix may uncover a loss by two failures that a worse risk had hidden. The fix has not caused that loss.
  const bool was_worse = std::any_of(fix.before.begin(), fix.before.end(), [](const auto& row) {
    return row.first.failures == 0 || (row.first.effect == Effect::loss && row.first.failures == 1);
  });
  for (const auto& [risk, partitions] : fix.after) {
    const auto before = fix.before.find(risk);
    std::int64_t more = partitions - (before == fix.before.end() ? 0 : before->second);
    // One cause of a loss by two failures can hide another, so only the partitions that had no such loss count.
    if (risk.failures == 2 && risk.effect == Effect::loss)
      more = std::min(more, partitions - most_losing_by_several(fix.before));
    if (more <= 0 || sim::is_of_quorum(risk.cause) || risk.effect == Effect::failed_records ||
        (risk.failures == 2 && was_worse))
      continue;
    // These are tried only on some partitions, so more replicas can uncover them.
    if (risk.failures > 2 || risk.cause == RiskCause::two_replicas_down) continue;
    // The runs before a change of the quorum may have tried only racks.
    if (fix.controllers > 0) continue;
    if (!sim::is_finding(risk) && !has(Remedy::min_insync_replicas) && !has(Remedy::more_replicas)) continue;
    const std::string text =
        sim::is_finding(risk) ? risk_text(risk, more) : remedies::price_of(Remedy::min_insync_replicas);
    if (!std::ranges::contains(parts, text)) parts.push_back(text);
  }
  return as_sentence(parts.empty() ? "the runs showed none" : joined(parts, "; "));
}

std::vector<std::string> gains_of(const sim::ShorterTimeout& timeout) {
  std::vector<std::string> gains;
  const auto add = [&](const char* what, model::Duration after, model::Duration before) {
    if (after < before * 9 / 10)
      gains.push_back(
          fmt::format("longest time {} that ends by itself: {} instead of {}", what, tenths(after), tenths(before)));
  };
  add("of refused writes", timeout.refused, timeout.refused_before);
  add("without a leader", timeout.leaderless, timeout.leaderless_before);
  return gains;
}

}  // namespace reports
