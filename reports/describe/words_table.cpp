// The remaining names that results print: verdicts, and the kinds of phases, reasons and waits.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "reports/describe/tables.h"
#include "reports/run/log_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/text/loss_words.h"
#include "reports/text/words.h"
#include "sim/run/impact/mechanisms.h"

namespace reports {
namespace {

constexpr auto kResultTerms = std::to_array<std::pair<const char*, const char*>>({
    {"PASS",
     "A verdict: every invariant and expectation held, every fault had an effect, and every record arrived, except as "
     "a "
     "limit allows."},
    {"PASS WITH LOSS", "A verdict: the run passed, and lost acknowledged records as its scenario expects."},
    {"LOST", "A verdict: every invariant held, but acknowledged records were lost, and no expectation names them."},
    {"FAIL", "A verdict: an invariant was broken, an expectation was not met, or records did not arrive."},
    {"UNDECIDED", "A verdict: a fault had no effect, or a required check is undecided."},
    {"BAD", "A verdict: the scenario could not be loaded."},
    {"moment", "One run, with one of the times at which the faults may strike."},
    {"race", "A further run, in which the fault strikes while a write is in flight."},
    {"seed", "The number from which a run draws its delays, and the time of each fault that has a window."},
    {"fingerprint", "A hash of all events. Two runs with the same fingerprint are the same."},
    {"ISR", "The in-sync replicas of a partition. A write with acks=all waits for all of them."},
    {"__consumer_offsets", "The topic that stores commits. The leader of a group's partition is its coordinator."},
    {"session_expired", "The coordinator removed a member that sent no heartbeat for session.timeout.ms."},
    {"rebalance_timeout",
     "The coordinator removed a member that did not join a rebalance within max.poll.interval.ms."},
});

// By sim::ReasonKind.
constexpr auto kReasonMeanings = std::to_array<std::string_view>({
    "every broker was down",
    "the partition has one replica",
    "the partition has fewer replicas than min.insync.replicas",
    "min.insync.replicas needs every replica",
    "a running replica had not caught up yet",
    "the client knows only dead brokers",
    "the leader sent the consumer to a replica that it cannot reach",
    "the consumer reads from a replica outside the ISR",
    "send() blocked for max.block.ms",
    "a limit of the producer ended the retries",
    "the controller gave the partition back to its first replica",
    "a link has a high latency",
    "Kafka has too few brokers to create __consumer_offsets",
    "the records exceed a size limit",
    "the leader sent the consumer to a replica outside the ISR again",
    "the partition waited for a member of its ISR, and all members were absent",
    "the partition waited for an eligible leader replica (KIP-966), and all of them were absent",
    "the partition had no in-sync or eligible replica, and waited for its last known leader",
    "the only replica that may lead returned with a new disk (KIP-858)",
    "only an unclean election could have chosen another replica",
    "Kafka has a known flaw",
});
static_assert(kReasonMeanings.size() == static_cast<std::size_t>(sim::ReasonKind::open_gap) + 1);

}  // namespace

Table words_table() {
  Table table{"words", "The verdicts, and the kinds of phases, reasons and waits in a result.", {}};
  const auto add = [&](std::string_view name, const std::string& what) {
    table.rows.push_back({std::string(name), what, ""});
  };
  for (const auto& [name, meaning] : kResultTerms) add(name, meaning);
  for (int i = 0; i < static_cast<int>(sim::PhaseKind::other); ++i)
    add(name_of(static_cast<sim::PhaseKind>(i)),
        fmt::format("A phase of an episode: {}.", awaited_by(static_cast<sim::PhaseKind>(i))));
  add("other", "A phase of an episode for which no obstacle was found.");
  for (std::size_t i = 0; i < kReasonMeanings.size(); ++i)
    add(name_of(static_cast<sim::ReasonKind>(i)), fmt::format("A reason for an episode: {}.", kReasonMeanings[i]));
  for (int i = 1; i <= static_cast<int>(model::LossReason::fixed_replication_bug); ++i)
    add(name_of(static_cast<model::LossReason>(i)),
        fmt::format("A reason for a loss: {}.", words_of_loss({static_cast<model::LossReason>(i)}).clause));
  const sim::LossCause of_disk{model::LossReason::power_loss, true};
  add(name_of(of_disk),
      fmt::format("A cause of a loss, whose fact has the reason power_loss: {}.", words_of_loss(of_disk).clause));
  for (const NeedWords& need : need_words())
    add(need.name, fmt::format("A broker could not {}, because {}.", need.verb, need.reason));
  return table;
}

}  // namespace reports
