#include "kafka/verdict/kafka_suite.h"

#include <algorithm>
#include <array>

#include "model/rules/releases.h"

namespace scenarios {
namespace {

using Invariants = std::array<std::string_view, 8>;

// A bug's signature in the player (search/signature.py) declares the same invariants as its row.
constexpr Invariants kOfDeath{"no-fatal-fault", "nothing-impossible", "no-programming-error"};
constexpr Invariants kOfLack{
    "isr-complete",    "eligible-replicas-complete", "acked-record-not-lost", "committed-reads", "no-committed-rewrite",
    "reads-match-log", "ack-names-offset",           "harms-permitted"};
constexpr Invariants kOfDuplicate{"no-duplicate", "committed-order", "ack-names-offset", "harms-permitted"};

struct SuiteRow {
  std::string_view name;
  std::string_view since;  // the first release that has the scenario's features
  // How a known bug fails: the invariants that it may break, and the one expectation, which comes first in the file.
  Invariants breaks{};
};

// The other expectations of a bug's file bound its harm, and must hold.
constexpr auto kSuiteRows = std::to_array<SuiteRow>({
    {"bug-added-voter", "3.9.0", {"quorum-led"}},
    {"bug-closed-metadata-log", "3.3.0", kOfDeath},
    {"bug-eligible-replica", "4.1.0", kOfLack},
    {"bug-expired-batch", "3.3.0", kOfDuplicate},
    {"bug-leader-outside-voters", "3.9.0", {"fencing-follows-life", "isr-recovers", "registrations-current"}},
    {"bug-missed-voter-change", "3.9.0", {"timeouts-kept", "one-leader-per-epoch"}},
    {"bug-producer-snapshot", "3.3.0", kOfDuplicate},
    {"bug-raised-min-isr", "4.1.0", kOfLack},
    {"bug-refused-isr-change", "3.3.0", kOfLack},
    {"bug-removed-leader", "3.9.0", {"quorum-led"}},
    {"bug-removed-voter-answers", "3.9.0", kOfDeath},
    {"bug-replica-after-snapshot", "3.3.0", {"only-assigned-replicas"}},
    {"bug-skipped-epoch", "3.3.0", kOfLack},
    {"bug-skipped-marker",
     "3.3.0",
     {"markers-match-decision", "transactions-end", "transactions-atomic", "only-committed-transactions-read",
      "copied-once"}},
    {"bug-unlisted-leader", "3.9.0", kOfDeath},
    {"bug-unreported-directory", "3.7.0", {"partition-led", "failed-directory-leads-nothing"}},
    {"bug-zk-vanished-registration", "2.6.0", kOfDeath},
    {"consumer-protocol-outlives-coordinator", "4.0.0"},  // KIP-848
    {"directory-fails", "3.7.0"},                         // KIP-858
    {"eligible-replica-leads", "4.1.0"},
    {"group-changes-protocol", "4.0.0"},
    {"isolated-controller-resigns", "3.7.0"},  // KAFKA-15489
    {"returning-voter-waits", "4.0.0"},
    {"unclean-election-comes-last", "3.9.0"},  // KAFKA-12670
    {"voters-change", "3.9.0"},
    {"zk-deletions-take-effect", "3.1.0"},  // KAFKA-13488
});

}  // namespace

bool has_mode_of_scenario(std::string_view name, const std::string& version, std::string_view mode) {
  const auto release = model::nearest_release(version);
  if (name.starts_with("zk-") || name.starts_with("bug-zk-"))
    return mode != "kraft" && release < model::release_of("4.0.0");
  return mode != "zookeeper" && release >= model::release_of("3.3.0");
}

std::string_view later_release_for(std::string_view name, const std::string& version) {
  const auto row = std::ranges::find(kSuiteRows, name, &SuiteRow::name);
  return row != kSuiteRows.end() && model::nearest_release(version) < model::release_of(row->since) ? row->since : "";
}

std::string_view standing_of_bug(std::string_view name, const sim::Summary& summary) {
  const auto row = std::ranges::find(kSuiteRows, name, &SuiteRow::name);
  if (row == kSuiteRows.end() || row->breaks.front().empty() || summary.runs.empty()) return "";
  if (summary.worst.verdict == sim::Verdict::passed) return "not seen";
  const auto is_documented = [&](const sim::Check& check) {
    if (!prevents_pass(check)) return true;
    if (check.state != sim::CheckState::broken) return false;
    return check.subject == sim::Check::Subject::expectation ? check.row == 0
                                                             : std::ranges::contains(row->breaks, check.name);
  };
  return std::ranges::all_of(summary.checks, is_documented) ? "known" : "";
}

}  // namespace scenarios
