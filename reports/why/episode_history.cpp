#include "reports/why/episode_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "model/text.h"
#include "reports/run/impact_words.h"
#include "reports/story/fault_words.h"
#include "reports/story/lost_disks.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

class EpisodeHistory {
 public:
  EpisodeHistory(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode)
      : plan_(plan), config_(plan.config), outcome_(outcome), episode_(episode) {
    for (const std::int32_t fault : episode.faults) {
      const sim::AppliedFault& applied = outcome.faults[static_cast<std::size_t>(fault)].applied;
      steps.emplace(applied.at, fmt::format("The scenario says: {}.", fault_text(plan, applied)));
    }
    using enum sim::EpisodeKind;
    if (episode.kind == records_lost) follow_first<model::RecordLost>();
    if (episode.kind == records_failed) follow_first<model::RecordsFailed>();
    if (episode.kind == records_duplicated) follow_first<model::RecordDuplicated>();
    if (episode.kind == records_reordered) follow_first<model::RecordReordered>();
    if (episode.kind == metadata_lost) follow_metadata();
    if (!episode.phases.empty()) follow_wait();
  }

  std::string heading, moral;
  std::multimap<sim::Time, std::string> steps;

 private:
  std::string name(model::NodeId node) const { return config_.name_of(node); }

  // Returns the fact if it has that type and is about the partition that the history follows.
  template <typename Fact>
  const Fact* here(const sim::RecordedFact& told) const {
    const auto* fact = std::get_if<Fact>(&told.fact);
    return fact != nullptr && fact->partition == partition_ ? fact : nullptr;
  }

  template <typename Harm>
  void follow_first() {
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* harm = std::get_if<Harm>(&told.fact);
      if (harm == nullptr || told.at < episode_.from || told.at > episode_.until) continue;
      model::NodeId producer = told.node;
      if constexpr (requires { harm->producer; }) producer = harm->producer;
      if (!model::is_among(episode_.clients, producer) ||
          !std::ranges::binary_search(episode_.partitions, harm->partition))
        continue;
      partition_ = harm->partition;
      heading = fmt::format("This is the history of record {} of {}, in {}:", harm->first_value, name(producer),
                            config_.name_of(partition_));
      follow_states(told.at);
      follow_timeouts(producer, told.at);
      return follow(told, *harm);
    }
    if (episode_.kind == sim::EpisodeKind::records_lost)
      moral = "With acks=0 a producer waits for no answer, so it never sends a record again.";
  }

  void follow_states(sim::Time until) {
    const model::PartitionState* before = nullptr;
    sim::Time from = episode_.from;
    if (!steps.empty() && sim::counts_records(episode_.kind)) from = std::min(from, steps.begin()->first);
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* changed = here<model::PartitionStateChanged>(told);
      if (changed == nullptr || told.at > until) continue;
      const model::PartitionState &now = changed->state, *was = std::exchange(before, &now);
      if (was == nullptr || told.at < from) continue;
      if (now.leader == was->leader) {
        if (now.isr != was->isr)
          steps.emplace(told.at, fmt::format("The ISR changes from [{}] to [{}].", model::text_of(was->isr, config_),
                                             model::text_of(now.isr, config_)));
      } else if (now.leader == model::kNoNode) {
        steps.emplace(told.at, "The partition has no leader, because no replica that may lead is available.");
      } else {
        steps.emplace(told.at, fmt::format("{} is elected leader{}.", name(now.leader),
                                           was->isr.contains(now.leader) ? "" : ", although it was not in the ISR"));
      }
    }
  }

  void follow_timeouts(model::NodeId client, sim::Time until) {
    std::map<model::NodeId, std::vector<sim::Time>> by_broker;
    for (const sim::ClientTimeout& timeout : outcome_.impact.timeouts) {
      if (timeout.client == client && episode_.from <= timeout.at && timeout.at <= until)
        by_broker[timeout.broker].push_back(timeout.at);
    }
    for (const auto& [broker, times] : by_broker) {
      const std::string again = times.size() == 1 ? ""
                                                  : fmt::format(" This happens {} times, until {} s.", times.size(),
                                                                seconds_text(times.back().us));
      steps.emplace(times.front(),
                    fmt::format("{} has no answer from {} within its timeout, and closes the connection.{}",
                                name(client), name(broker), again));
    }
  }

  // Offsets are used again after a truncation, so the last append before `until` is the one that counts.
  const sim::RecordedFact* tell_append(model::Offset offset, sim::Time until, std::string_view what) {
    const sim::RecordedFact* last = nullptr;
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* append = here<model::RecordsAppended>(told);
      if (append != nullptr && append->as_leader && told.at <= until && covers(*append, offset)) last = &told;
    }
    if (last != nullptr)
      steps.emplace(last->at, fmt::format("The leader {} appends {} at offset {}.", name(last->node), what, offset));
    return last;
  }

  static bool covers(const model::RecordsAppended& append, model::Offset offset) {
    return append.base_offset <= offset && offset < append.base_offset + append.count;
  }

  void follow_copies(const sim::RecordedFact& append, model::Offset offset, sim::Time until) {
    std::set<model::NodeId> holders{append.node};
    bool is_replaced = false;  // followers may now copy another leader's record
    for (const sim::RecordedFact& told : outcome_.facts) {
      if (told.at <= append.at || told.at > until) continue;
      if (const auto* copy = here<model::RecordsAppended>(told); copy != nullptr && covers(*copy, offset)) {
        is_replaced = is_replaced || copy->as_leader;
        if (!is_replaced && holders.insert(told.node).second)
          steps.emplace(told.at, fmt::format("{} copies offset {}.", name(told.node), offset));
      }
      const auto drops = [&](const auto* shorter) {
        return shorter != nullptr && shorter->to <= offset && holders.erase(told.node) > 0;
      };
      if (drops(here<model::Truncated>(told)))
        steps.emplace(told.at, fmt::format("{} truncates its log and drops offset {}.", name(told.node), offset));
      if (drops(here<model::LogLost>(told)))
        steps.emplace(told.at, fmt::format("The disk of {} loses offset {}.", name(told.node), offset));
    }
  }

  void follow(const sim::RecordedFact& found, const model::RecordLost& lost) {
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* answer = here<model::RecordsAcknowledged>(told);
      if (answer == nullptr || told.node != lost.producer) continue;
      const std::int32_t rank = model::first_index(lost) - model::first_index(*answer);
      if (rank < 0 || rank >= answer->count) continue;
      const model::Offset offset = answer->base_offset + rank;
      const sim::RecordedFact* append = answer->base_offset < 0 ? nullptr : tell_append(offset, told.at, "the record");
      if (append != nullptr) follow_copies(*append, offset, found.at);
      steps.emplace(told.at, fmt::format("{} gets the acknowledgement (acks={}).", name(told.node),
                                         lost.acks == 1 ? "1" : "all"));
      break;
    }
    steps.emplace(found.at, fmt::format("The log of {} lacks the record, so the record is lost.", name(found.node)));
    if (lost.reason != model::LossReason::none)
      moral = fmt::format("The reason is: {}.", loss_text_of(plan_, outcome_.faults, found));
  }

  void follow(const sim::RecordedFact& found, const model::RecordsFailed& failed) {
    steps.emplace(found.at,
                  fmt::format("{} gives up the record with {}.", name(found.node), model::name_of(failed.error)));
    const model::ProducerConfig& producer = config_.producer(found.node);
    moral = fmt::format("The producer's limits are delivery.timeout.ms={}, max.block.ms={} and retries={}.{}",
                        producer.delivery_timeout.us / 1'000, producer.max_block.us / 1'000, producer.retries,
                        failed.outcome_unknown ? " A leader may have appended the record nevertheless." : "");
  }

  void follow(const sim::RecordedFact& found, const model::RecordDuplicated& twice) {
    tell_append(twice.first_offset, found.at, "the record");
    tell_append(twice.offset, found.at, "the producer's retry as a second copy");
    steps.emplace(found.at, "Both copies are committed.");
    if (!config_.producer(twice.producer).enable_idempotence)
      moral = "With enable.idempotence=false, the leader cannot recognize a retry.";
  }

  void follow(const sim::RecordedFact& found, const model::RecordReordered& late) {
    tell_append(late.offset, found.at, "the record");
    steps.emplace(found.at,
                  fmt::format("The record is committed behind record {}, which was sent later.", late.after_value));
    if (!config_.producer(late.producer).enable_idempotence)
      moral = "With enable.idempotence=false, a later batch can overtake a batch that waits for its retry.";
  }

  void follow_metadata() {
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* lost = std::get_if<model::MetadataLogLost>(&told.fact);
      if (lost == nullptr || told.at > episode_.from) continue;
      steps.emplace(told.at, fmt::format("The disk of {} loses {} of the metadata log.", name(told.node),
                                         counted(lost->from - lost->to, "record")));
    }
    steps.emplace(episode_.from, "The quorum elects a leader whose log lacks committed records.");
  }

  void follow_wait() {
    if (episode_.partitions.empty()) return;
    partition_ = (episode_.worst_hit.empty() ? episode_.partitions : episode_.worst_hit).front();
    heading = fmt::format("This is what happened to {}:", config_.name_of(partition_));
    follow_states(episode_.until);
    if (episode_.clients.empty()) return;
    const model::NodeId client = episode_.clients.front();
    follow_timeouts(client, episode_.until);
    steps.emplace(episode_.until, episode_.ended ? "The last late record stops waiting."
                                                 : "The run ends, and records are still waiting.");
    if (!config_.is_producer(client) || config_.producer(client).acks != model::Acks::all) return;
    for (const sim::Phase& phase : episode_.phases) {
      if (phase.kind != sim::PhaseKind::slow_path || !config_.is_broker(phase.node)) continue;
      moral = fmt::format(
          "A write with acks=all waits for every member of the ISR. {} stays in the ISR as long as it leads, or "
          "catches up within replica.lag.time.max.ms={}.",
          name(phase.node), config_.broker(phase.node).replica_lag_time_max.us / 1'000);
    }
  }

  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  const sim::Outcome& outcome_;
  const sim::Episode& episode_;
  model::PartitionId partition_{};
};

}  // namespace

std::string brief_history(const std::string& head, const std::multimap<sim::Time, std::string>& history,
                          const std::string& foot, std::size_t columns) {
  constexpr std::size_t kStepIndent = 10;
  std::vector<std::string> steps;
  std::int64_t lines = std::ranges::count(head + foot, '\n');
  for (const auto& [at, sentence] : history) {
    append_wrapped(steps.emplace_back(fmt::format("{:>8}  ", seconds_text(at.us))), sentence, kStepIndent, columns);
    lines += std::ranges::count(steps.back(), '\n');
  }
  // The beginning and the end of a history say most.
  std::int64_t omitted = 0;
  for (; !steps.empty() && lines + std::min<std::int64_t>(omitted, 1) > kHistoryLines; ++omitted) {
    const auto middle = steps.begin() + std::ssize(steps) / 2;
    lines -= std::ranges::count(*middle, '\n');
    steps.erase(middle);
  }
  if (omitted > 0)
    steps.insert(steps.begin() + (std::ssize(steps) + 1) / 2,
                 fmt::format("{:10}({} left out)\n", "", counted(omitted, "step")));
  return head + joined(steps, "") + foot;
}

std::string text_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                            std::size_t columns, std::string head) {
  constexpr std::size_t kMostPhases = 8;
  const EpisodeHistory history(plan, outcome, episode);
  std::string foot;
  append_wrapped(head, episode_sentence(plan, outcome, episode), 0, columns);
  std::vector<std::string> phases = phase_lines(plan, episode);
  if (phases.size() > kMostPhases) {
    phases.resize(kMostPhases);
    phases.back() = "  (run -v lists the later waits)";
  }
  for (const std::string& line : phases) head += with_broken_lines(line + "\n", columns);
  if (!history.heading.empty()) append_wrapped(head += "\n", history.heading, 0, columns);
  if (!history.moral.empty()) append_wrapped(foot += "\n", history.moral, 0, columns);
  return brief_history(head, history.steps, foot, columns);
}

}  // namespace reports
