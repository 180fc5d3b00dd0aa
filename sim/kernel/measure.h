// A figure of a run, together with how far the run proves it. Limits, comparisons and reports all read this type.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sim {

// Why a measure is not exact.
enum class Doubt : std::uint8_t {
  none,
  // The true value may be larger.
  never_succeeded,  // a quantile falls among records that failed, so it exceeds every limit
  not_recovered,
  ongoing,          // the harm lasted until the run or the real application ended
  records_waiting,  // so did an outage whose records could still add to the measure
  uncommitted,      // acknowledged records can still be lost
  leaderless,       // so can those of a partition without a leader, whose next leader may lack them
  producer_down,    // a producer ended or stayed paused before its records had their outcomes
  other_seeds,      // a summary includes runs that did not measure it exactly
  unreached,        // a fault hit partitions of a real cluster that no client stands for
  unreached_offsets,
  sampled,         // a count comes from only some partitions of a real cluster
  unseen_waits,    // a real client was silent while it could not have been served
  new_timestamps,  // a library may have stamped its retries again
  // Likewise, but the value 0 says nothing at all.
  idle_faults,  // no record was due during any fault
  inside_client,
  inside_application,
  plain_writer,
  ambiguous_writer,
  shared_client_id,
  // Nothing was measured.
  no_topic,
  no_producer,
  no_consumer,
  no_writes,
  no_reads,
  no_commit,
  not_tried,  // a shortcut of an experiment has left it to the other runs
  no_figures,
};
// Both are clauses, and empty for Doubt::none.
struct DoubtWords {
  std::string_view reason{};
  std::string_view cure{};  // the step that would remove the doubt
};
DoubtWords words_of(Doubt doubt);
std::string explanation_of(Doubt doubt);  // the reason and the cure
constexpr bool needs_later_end(Doubt doubt) { return Doubt::not_recovered <= doubt && doubt <= Doubt::leaderless; }
constexpr Doubt first_doubt(Doubt a, Doubt b) { return a == Doubt::none ? b : a; }

struct Measure {
  enum class Kind : std::uint8_t { exact, lower_bound, unmeasured };
  std::int64_t value = 0;  // microseconds or a count; larger is worse
  Doubt doubt = Doubt::no_figures;
  std::int64_t most = INT64_MAX;  // an upper bound, which some lower bounds of a session have

  Kind kind() const;
  bool is_exact() const { return doubt == Doubt::none; }
  bool is_measured() const { return kind() != Kind::unmeasured; }
  auto operator<=>(const Measure&) const = default;
};
std::string_view name_of(Measure::Kind kind);  // as in JSON
constexpr Measure exactly(std::int64_t value) { return {value, Doubt::none}; }
constexpr Measure lasting_if(std::int64_t value, bool lasts) { return {value, lasts ? Doubt::ongoing : Doubt::none}; }

enum class CheckState : std::uint8_t { undecided, held, broken };

// Checks least <= measure <= most. A lower bound can break an upper limit, and can meet a lower limit. Only
// Measure::most lets it meet an upper limit.
CheckState check_limit(Measure measure, std::int64_t least, std::int64_t most);

// Returns the largest, which is exact only if all are. The list is not empty.
Measure worst_of(const std::vector<Measure>& measures);
// Returns the median, or the lower of two. It is exact only if no smaller value could grow. The list is not empty.
Measure median_of(std::vector<Measure> measures);

}  // namespace sim
