// The worst that one failure and two failures do to one partition.
//
// A probe is a plan without faults. It has one partition, to which its first producer writes with acks=all and its
// second with acks=1. Nothing new happens once the cluster has noticed a failure, so the search repairs machines early.
// The worst schedules then run again with the time that a repair really takes.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/kernel/measure.h"
#include "sim/search/failures.h"
#include "tools/audit/search/risk.h"

namespace sim {

// Two numbers of records, and two times in microseconds: the longest without an acknowledgement of acks=all, and the
// longest without a leader.
enum class Harm : std::uint8_t { records_lost, acks1_records_lost, writes_refused, leaderless };
inline constexpr std::array kHarms{Harm::records_lost, Harm::acks1_records_lost, Harm::writes_refused,
                                   Harm::leaderless};
constexpr bool is_loss(Harm harm) { return harm <= Harm::acks1_records_lost; }

template <typename T>
struct ByHarm {
  std::array<T, kHarms.size()> each{};
  T& operator[](Harm harm) { return each[static_cast<std::size_t>(harm)]; }
  const T& operator[](Harm harm) const { return each[static_cast<std::size_t>(harm)]; }
};

struct Damage {
  Measure amount = exactly(0);
  bool until_repair = false;                              // of a time: the cluster did not end it by itself
  bool is_endless() const { return !amount.is_exact(); }  // of a time: the repair did not end it either
};

// If the controllers return together with a machine that has lost data, the order of their first messages decides who
// leads. Such a failure runs with the seeds 1 to 100.
inline constexpr std::int32_t kRaceSeeds = 100;
// Kafka's slowest remedies are periodic elections, which come every five minutes by default.
inline constexpr model::Duration kTimeToRecover = model::seconds(660);

struct Attempt {
  std::vector<Failure> failures;  // with their times
  std::uint64_t seed = 1;
  std::size_t rank = 0;                       // commoner failures have smaller ones
  model::NodeId controller = model::kNoNode;  // the broker that is it; kNoNode: as the probe boots
  ByHarm<Damage> damage{};
  // The partition has a new leader that takes writes, and the producer is slow to find it. How slow depends on which
  // broker it happens to ask: one without power costs it a time-out, those that are cut off may keep it for good.
  bool leaves_producer_behind = false;
  bool is_second_look = false;     // at such a failure, with another seed
  bool is_quorum_check = false;    // two voters crash, which is tried besides the pairs
  std::optional<RiskCause> aim{};  // the risk for which it is tried besides the pairs
  std::set<RiskCause> loss_causes{};
  model::Duration without_controller{};  // the longest time
  bool loses_metadata = false, never_recovers = false;
  bool fails_records = false;   // of the producer with acks=all
  bool was_repeated = false;    // with kRaceSeeds
  std::int32_t lost_races = 0;  // of kRaceSeeds, if the failure ends in a race and was repeated
};

// Of losses, and of times that last until the repair, the commoner failure is the worse.
bool is_worse(Harm harm, const Attempt& a, const Attempt& b);

struct WorstOptions {
  model::Duration repair = model::seconds(600);
  std::size_t pairs = 100;  // schedules with two failures
  bool is_brief = false;    // only failures that take copies away, and only until records of acks=all are lost
  bool has_second_looks = true;
  bool repeats_races = true;
  // The length of an outage after a cut or a pair matters to a table, but not to the risks
  // (tools/audit/search/risks.h).
  bool times_all_outages = true;
  // The second moment stands for both, unless brokers can be the controller.
  bool is_screening = false;
  std::set<std::string> racks{};  // if there are any, the first failure is always that of one of these racks
  int jobs = 1;
};

// The first has no failure. Then each single failure comes at two moments. Where brokers can be the controller, the
// leader is it at the first and a follower at the second. Those that leave the producer behind come again with other
// seeds. Then come the pairs: first failures by how few copies they leave, second ones by what they do to those copies.
// The aimed attempts (aimed_attempts.h) come last.
std::vector<Attempt> attempts_on(const Plan& probe, const WorstOptions& options);
// For a partition that keeps its records of acks=all through two failures. Its leader is cut off from the cluster. And
// any number of replicas crash: some followers are down, and return when all the others have crashed.
std::vector<Attempt> last_attempts_on(const Plan& probe, const WorstOptions& options);

// Adds a crash of the partition's leader after the last failure, unless a failure hits that leader already.
Attempt with_crash_of_leader(const Plan& probe, Attempt attempt);

// `is_whole`: with the whole time of the repair.
Plan plan_of(const Plan& probe, const Attempt& attempt, model::Duration repair, bool is_whole);
// Runs such a plan.
ByHarm<Damage> damage_of(const Plan& plan, const Attempt& attempt);

}  // namespace sim
