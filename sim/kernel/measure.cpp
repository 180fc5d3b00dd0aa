#include "sim/kernel/measure.h"

#include <algorithm>

namespace sim {

DoubtWords words_of(Doubt doubt) {
  switch (doubt) {
    case Doubt::none:
      return {};
    case Doubt::never_succeeded:
      return {"too many records never succeeded"};
    case Doubt::not_recovered:
      return {"the cluster had not recovered at the end", "let every fault end, or choose a later --until"};
    case Doubt::ongoing:
      return {"the harm still lasted at the end",
              "choose a later --until, let the fault end, or keep the clients at work"};
    case Doubt::records_waiting:
      return {"records were still held up at the end",
              "choose a later --until, let the fault end, or keep the clients at work"};
    case Doubt::uncommitted:
      return {"acknowledged records were still uncommitted at the end", "choose a later --until, or let the fault end"};
    case Doubt::leaderless:
      return {"a partition with acknowledged records had no leader at the end",
              "choose a later --until, or let the fault end"};
    case Doubt::producer_down:
      return {"a producer went down or stayed paused before its records had an outcome", "keep the producer running"};
    case Doubt::other_seeds:
      return {"some seeds did not measure it exactly", "run those seeds alone"};
    case Doubt::unreached:
      return {"a fault hit a class of partitions that had no client",
              "give fewer faults with --from, or add clients to the file that `new` saves"};
    case Doubt::unreached_offsets:
      return {"a part of __consumer_offsets was out of service, but no consumer had a group", "add --consumers 1"};
    case Doubt::sampled:
      return {"only a sample of the partitions had traffic",
              "limit a time instead, or give every topic a producer in the file that `new` saves"};
    case Doubt::unseen_waits:
      return {"the application was silent during a part of the outage", "let it write or read at least once a second"};
    case Doubt::new_timestamps:
      return {"equal records with new timestamps came from the program or from its library's retries",
              "turn idempotence on, or let the program set timestamps"};
    case Doubt::shared_client_id:
      return {"several groups read a partition under one client.id", "give each group its own"};
    case Doubt::idle_faults:
      return {"no record was due during any fault",
              R"(move a fault, or keep the clients at work with a higher "count" or rate)"};
    case Doubt::inside_client:
      return {"the wire does not show the records that stay in a real client", "let the command check them"};
    case Doubt::inside_application:
      return {"the wire does not show which fetched records an application processes", "let the command check them"};
    case Doubt::plain_writer:
      return {"a client without idempotence may reorder records before they reach the wire",
              "let the command check them"};
    case Doubt::ambiguous_writer:
      return {"a writer sent records with equal content and timestamps, or sequences out of order",
              "make the records unique"};
    case Doubt::no_topic:
      return {"the measure needs a topic", "add one to the cluster"};
    case Doubt::no_producer:
      return {"the measure needs a producer", R"(add one to "clients")"};
    case Doubt::no_consumer:
      return {"the measure needs a consumer", R"(add one to "clients")"};
    case Doubt::no_writes:
      return {"no record was acknowledged", "let a producer write to a working topic before the faults and the end"};
    case Doubt::no_reads:
      return {"no consumer had a new record to read", "let a consumer read a topic while a producer writes to it"};
    case Doubt::no_commit:
      return {"the application committed no offset", "let it commit, or let the command check its records"};
    case Doubt::not_tried:
      return {"this moment was not run in full", "choose the moments with --seeds"};
    case Doubt::no_figures:
      return {"the run kept no figures", "repeat it with `fencepost run`"};
  }
  return {};
}

std::string explanation_of(Doubt doubt) {
  const auto [reason, cure] = words_of(doubt);
  return std::string(reason).append(cure.empty() ? "" : "; ").append(cure);
}

Measure::Kind Measure::kind() const {
  if (is_exact()) return Kind::exact;
  if (doubt >= Doubt::no_topic || (doubt >= Doubt::idle_faults && value == 0)) return Kind::unmeasured;
  return Kind::lower_bound;
}

std::string_view name_of(Measure::Kind kind) {
  if (kind == Measure::Kind::exact) return "exact";
  return kind == Measure::Kind::lower_bound ? "lower_bound" : "unmeasured";
}

CheckState check_limit(Measure measure, std::int64_t least, std::int64_t most) {
  const bool has_bound = measure.doubt == Doubt::plain_writer && measure.most < INT64_MAX;
  if (!measure.is_measured() && !has_bound) return CheckState::undecided;
  if (measure.doubt == Doubt::never_succeeded) measure.value = INT64_MAX;
  if (measure.value > most) return CheckState::broken;
  if (measure.is_exact()) return measure.value >= least ? CheckState::held : CheckState::broken;
  return measure.value >= least && measure.most <= most ? CheckState::held : CheckState::undecided;
}

Measure worst_of(const std::vector<Measure>& measures) {
  Measure worst = std::ranges::max(measures);
  if (std::ranges::none_of(measures, &Measure::is_measured)) return worst;
  if (!worst.is_measured()) worst.doubt = Doubt::other_seeds;
  for (const Measure& one : measures) {
    worst.doubt = first_doubt(worst.doubt, one.is_measured() ? one.doubt : Doubt::other_seeds);
    if (one.doubt == Doubt::never_succeeded) worst.doubt = one.doubt;
  }
  return worst;
}

Measure median_of(std::vector<Measure> measures) {
  std::ranges::sort(measures);
  measures.resize((measures.size() + 1) / 2);
  Measure median = measures.back();
  if (median.is_exact() && !std::ranges::all_of(measures, &Measure::is_exact)) median.doubt = Doubt::other_seeds;
  return median;
}

}  // namespace sim
