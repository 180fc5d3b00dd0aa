#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kafka/recording/shown.h"
#include "model/facts/facts.h"
#include "sim/replay/outcome.h"

namespace sim {
namespace {

// The recording of a rehearsal has every occurrence of these facts.
constexpr auto kShownInBothModes = std::to_array<std::string_view>(
    {"assignment_changed", "became_follower", "became_leader", "broker_registered", "broker_unregistered",
     "isr_check_starts", "isr_shrink_proposed", "partition_state", "record_duplicated", "record_lost",
     "record_reordered", "records_acknowledged", "records_failed", "start_failed", "stopped", "topic_created",
     "truncates"});
constexpr auto kShownWithKraft =
    std::to_array<std::string_view>({"broker_changed", "leader_change", "quorum_role", "voters_changed"});
constexpr auto kShownWithZooKeeper =
    std::to_array<std::string_view>({"believes_controller", "controller_elected", "controller_epoch",
                                     "controller_resigned", "controller_vacated", "zk_session_closed"});

bool is_shown(std::string_view fact, bool is_kraft) {
  const auto is_in = [&](const auto& names) { return std::ranges::find(names, fact) != names.end(); };
  return is_in(kShownInBothModes) || (is_kraft ? is_in(kShownWithKraft) : is_in(kShownWithZooKeeper));
}

bool is_about_final_logs(std::string_view fact) {
  return fact == "record_lost" || fact == "record_duplicated" || fact == "record_reordered";
}

// The fact happened at least once between `from` and `to`.
struct Occurrence {
  FactFields fields;
  Millis from = 0, to = 0;
  bool is_single = true;  // false: the recording does not say how often
};

void add_final_logs(std::string_view fact, const std::vector<HarmedRecords>& harmed, Millis end,
                    std::vector<Occurrence>& all) {
  const EpisodeKind kind = fact == "record_lost"         ? EpisodeKind::records_lost
                           : fact == "record_duplicated" ? EpisodeKind::records_duplicated
                                                         : EpisodeKind::records_reordered;
  for (const HarmedRecords& some : harmed) {
    if (some.kind != kind) continue;
    FactFields fields{{"producer", some.producer}, {"acks", std::to_string(static_cast<int>(some.acks))}};
    if (!some.partition.empty()) fields.emplace_back("partition", some.partition);
    all.push_back({std::move(fields), 0, end, false});
  }
}

// Outside its silences, a producer had an acknowledgement in every second.
void add_acknowledgements(const ClientPartition& written, const FactFields& fields, std::vector<Occurrence>& all) {
  constexpr Millis kSecond = 1'000;
  std::vector<SilentWindow> silences = written.silent;
  silences.push_back({written.last_ack, INT64_MAX});
  Millis from = written.first_ack;
  for (const SilentWindow& silence : silences) {
    if (from > written.last_ack) return;
    all.push_back({fields, from, from, false});
    for (Millis t = from; t < silence.from; t += kSecond) {
      all.push_back({fields, t, std::min(t + kSecond, silence.from), false});
    }
    all.push_back({fields, silence.from, silence.from, false});
    from = silence.to;
  }
}

std::vector<Occurrence> occurrences_of(std::string_view fact, const Recording& recording,
                                       const std::vector<HarmedRecords>& harmed) {
  const model::ClusterConfig& config = recording.setup.config;
  std::vector<Occurrence> all;
  for (const ShownFact& shown : recording.facts) {
    if (shown.name == fact) all.push_back({shown.fields, shown.t, shown.t, true});
  }
  if (is_about_final_logs(fact)) add_final_logs(fact, harmed, recording.setup.end, all);
  for (std::size_t i = 0; i < recording.setup.producers.size(); ++i) {
    const model::ProducerConfig& producer = config.producers[i];
    const ClientResult& result = recording.observed.clients[i];
    for (const ClientPartition& written : result.partitions) {
      if (fact != "records_acknowledged") break;
      const std::string partition = config.name_of(config.partition_of(producer.topic, written.number));
      add_acknowledgements(written, {{"node", producer.name}, {"partition", partition}}, all);
    }
    for (const ClientError& error : result.errors) {
      if (fact != "records_failed") break;
      for (const Millis t : {error.first, error.last}) all.push_back({{{"node", producer.name}}, t, t, false});
      if (error.count > 2) all.push_back({{{"node", producer.name}}, error.first, error.last, false});
    }
  }
  return all;
}

std::vector<std::string_view> sorted_words(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find(' ', begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  std::ranges::sort(words);
  return words;
}

// How often the wanted fact occurs in a window.
struct OccurrenceCount {
  std::int64_t least = 0, most = 0;
  Millis first = 0;     // of those that count for `least`
  std::string unknown;  // what the recording would have to show to narrow the bounds
};

OccurrenceCount count_occurrences(const std::vector<Occurrence>& all, const FactFields& wanted, Time from, Time to) {
  constexpr std::int64_t kMany = INT32_MAX;
  OccurrenceCount count;
  for (const Occurrence& occurrence : all) {
    if (time_of(occurrence.to) < from || to < time_of(occurrence.from)) continue;
    std::string unknown = from <= time_of(occurrence.from) && time_of(occurrence.to) <= to ? "" : "when this happened";
    bool may_match = true;
    for (const auto& [name, value] : wanted) {
      const std::string* found = field_of(occurrence.fields, name);
      if (found == nullptr) {
        unknown = "the field \"" + name + "\"";
      } else if (name == "replicas" ? *found != value : sorted_words(*found) != sorted_words(value)) {
        may_match = false;
      }
    }
    if (!may_match) continue;
    count.most += occurrence.is_single ? 1 : kMany;
    if (unknown.empty() && count.least++ == 0) count.first = occurrence.from;
    if (count.unknown.empty()) count.unknown = unknown;
  }
  if (count.unknown.empty()) count.unknown = "how often this happened";
  return count;
}

// `times` is 0 for at least once. nullopt: the bounds allow both answers.
std::optional<bool> occurs_as_expected(const OccurrenceCount& count, std::int64_t times) {
  if (times == 0 ? count.least > 0 : count.least == times && count.most == times) return true;
  if (count.most < std::max<std::int64_t>(times, 1) || (times > 0 && count.least > times)) return false;
  return std::nullopt;
}

CheckedExpectation lacking(const std::string& what) { return {Shown::not_shown, "a recording does not show " + what}; }

std::string first_time(const OccurrenceCount& count) {
  return "it happened at " + recorded_time_text(count.first) + " s";
}

}  // namespace

std::vector<HarmedRecords> harmed_records_of(const Recording& recording) {
  const model::ClusterConfig& config = recording.setup.config;
  std::vector<HarmedRecords> all;
  for (const ClientOutcome& client : outcome_of(recording.setup, recording.observed).clients) {
    for (const Flow& flow : client.flows) {
      for (const auto& [kind, records] : {std::pair(EpisodeKind::records_lost, flow.lost),
                                          std::pair(EpisodeKind::records_duplicated, flow.duplicated.value_or(0)),
                                          std::pair(EpisodeKind::records_reordered, flow.reordered.value_or(0))}) {
        if (records == 0) continue;
        const model::ProducerConfig& producer = config.producer(client.client);
        all.push_back(
            {kind, producer.name, producer.acks, flow.partition ? config.name_of(*flow.partition) : "", records});
      }
    }
  }
  return all;
}

std::string why_never_shown(const Expectation& expectation, bool is_kraft) {
  using Form = Expectation::Form;
  if (expectation.form == Form::state)
    return is_shown_state(expectation.condition.word) ? "" : lacking("this state").detail;
  if (expectation.form == Form::catches) return lacking("a planted defect").detail;
  if (expectation.form == Form::harm) return lacking("this harm").detail;
  if (expectation.form == Form::violates || expectation.is_relation())
    return lacking("whether an invariant held").detail;
  if (std::ranges::any_of(expectation.pattern.fields, [](const auto& field) { return is_comparison(field.second); }))
    return lacking("a comparison of fields").detail;
  return is_shown(model::fact_rows()[expectation.pattern.fact].name, is_kraft) ? "" : lacking("this fact").detail;
}

CheckedExpectation check_fact(const Expectation& expectation, const Recording& recording,
                              const std::vector<HarmedRecords>& harmed) {
  if (!expectation.why_vacuous.empty()) return {Shown::not_comparable, expectation.why_vacuous};
  if (std::string lack = why_never_shown(expectation, recording.setup.config.is_kraft()); !lack.empty())
    return {Shown::not_shown, std::move(lack)};
  const std::string_view fact = model::fact_rows()[expectation.pattern.fact].name;
  const std::vector<Occurrence> all = occurrences_of(fact, recording, harmed);
  const bool is_final = is_about_final_logs(fact);
  FactFields wanted = expectation.pattern.fields;
  if (expectation.form == Expectation::Form::never) {
    const OccurrenceCount count = count_occurrences(all, wanted, expectation.from, expectation.to);
    if (count.least > 0) return {Shown::not_met, is_final ? "the final logs show it" : first_time(count)};
    return count.most == 0 ? CheckedExpectation{Shown::met, ""} : lacking(count.unknown);
  }
  const auto is_account = [&](const auto& field) {
    return is_final && (field.first == "reason" || field.first == "gap");
  };
  const bool has_account = std::erase_if(wanted, is_account) > 0 || (is_final && expectation.times > 0);
  const std::int64_t times = is_final ? 0 : expectation.times;
  const OccurrenceCount count = count_occurrences(all, wanted, expectation.from, expectation.to);
  const std::optional<bool> is_met = occurs_as_expected(count, times);
  if (!is_met) return lacking(count.unknown);
  if (*is_met) return {Shown::met, has_account ? "the final logs show it, but not why or how often it happened" : ""};
  const Time cause = std::min(expectation.from, time_of(cause_of_window(expectation, recording.setup)));
  const OccurrenceCount wider = count_occurrences(all, wanted, cause, Time{INT64_MAX});
  if (occurs_as_expected(wider, times) == true) return {Shown::met_at_another_time, first_time(wider)};
  if (count.least == 0) return {Shown::not_met, "it did not happen"};
  return {Shown::not_met,
          count.least == 1 ? "it happened once" : "it happened " + std::to_string(count.least) + " times"};
}

}  // namespace sim
