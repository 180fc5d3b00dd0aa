#include "sim/replay/outcome.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include "sim/replay/readers.h"
#include "sim/replay/replay.h"

namespace sim {
namespace {

using Windows = std::vector<SilentWindow>;

constexpr Millis kListedSilence = 1'000;  // recordings list no shorter one

// --- partitions ----------------------------------------------------------------------------------

bool lies_between(const model::Replicas& isr, const model::Replicas& before, const model::Replicas& after) {
  const auto is_in_either = [&](model::NodeId member) { return before.contains(member) || after.contains(member); };
  const auto is_kept = [&](model::NodeId member) { return !after.contains(member) || isr.contains(member); };
  return std::all_of(isr.begin(), isr.end(), is_in_either) && std::all_of(before.begin(), before.end(), is_kept);
}

// The first and the last state are never steps, because one of their neighbours is unknown.
void mark_steps(std::vector<Leadership>& states) {
  std::size_t before = 0;
  for (std::size_t after = 1; after < states.size(); ++after) {
    const bool is_brief = after + 1 < states.size() && states[after + 1].from - states[after].from <= kTolerance;
    if (is_brief) continue;
    for (std::size_t i = before + 1; i < after; ++i) {
      states[i].is_step = lies_between(states[i].isr, states[before].isr, states[after].isr);
    }
    before = after;
  }
}

std::vector<std::vector<Leadership>> leaderships_of(const RecordingSetup& setup, const Observed& observed) {
  std::vector<std::vector<Leadership>> partitions(setup.config.partitions.size());
  for (const StoryFact& fact : observed.story) {
    if (fact.kind != StoryFact::Kind::partition_state || fact.t > setup.end) continue;
    std::vector<Leadership>& states = partitions[model::index(fact.partition)];
    if (fact.t <= 0) states.clear();
    const bool is_same = !states.empty() && states.back().leader == fact.node && same_set(states.back().isr, fact.isr);
    if (!is_same) states.push_back({std::max<Millis>(fact.t, 0), fact.node, fact.isr});
  }
  for (std::vector<Leadership>& states : partitions) mark_steps(states);
  return partitions;
}

// --- the controller ------------------------------------------------------------------------------

std::vector<ControllerChange> elections_of(const Observed& observed, Millis end) {
  std::vector<ControllerChange> elections;
  for (const StoryFact& fact : observed.story) {
    if (subject_of(fact).form == Subject::Form::controller && fact.t <= end) elections.push_back({fact.t, fact.node});
  }
  return elections;
}

std::vector<ControllerChange> lasting_controllers(const std::vector<ControllerChange>& elections) {
  std::vector<ControllerChange> lasting;
  for (std::size_t i = 0; i < elections.size(); ++i) {
    const auto [t, controller] = elections[i];
    if (t <= 0) lasting.clear();
    const bool is_brief = t > 0 && i + 1 < elections.size() && elections[i + 1].t - t <= kTolerance;
    if (!is_brief && (lasting.empty() || lasting.back().controller != controller))
      lasting.push_back({std::max<Millis>(t, 0), controller});
  }
  return lasting;
}

Windows vacancies_of(const std::vector<ControllerChange>& elections, const std::vector<ServerEvent>& events,
                     Millis end) {
  using enum ServerEvent::Kind;
  Windows vacancies;
  model::NodeId controller = model::kNoNode;
  std::set<model::NodeId> in_office, paused;
  bool is_vacated = false;  // /controller has been deleted since the last election
  Millis now = 0;
  const auto advance = [&](Millis t) {
    const Millis from = std::exchange(now, std::clamp(t, now, end));
    if (from == now || (in_office.contains(controller) && !paused.contains(controller))) return;
    if (vacancies.empty() || vacancies.back().to < from) vacancies.push_back({from, now});
    vacancies.back().to = now;
  };
  auto election = elections.begin();
  const auto elect_before = [&](Millis t) {
    for (; election != elections.end() && election->t < t; ++election) {
      advance(election->t);
      controller = election->controller;
      in_office.insert(controller);
      is_vacated = false;
    }
    advance(t);
  };
  for (const ServerEvent& event : events) {
    elect_before(event.t);
    if (event.node == model::kNoNode) {
      // A second deletion in a row follows an election of the same millisecond.
      if (is_vacated) elect_before(event.t + 1);
      is_vacated = true;
    }
    const model::NodeId node = event.node == model::kNoNode ? controller : event.node;
    if (event.kind == takes_office) in_office.insert(node);
    if (event.kind == leaves_office || event.kind == ends) in_office.erase(node);
    if (event.kind == pauses) paused.insert(node);
    if (event.kind == resumes || event.kind == ends) paused.erase(node);
  }
  elect_before(end);
  return vacancies;
}

// --- clients -------------------------------------------------------------------------------------

// Both lists are in the order of time.
Windows overlaps_of(const Windows& a, const Windows& b) {
  Windows both;
  for (std::size_t i = 0, j = 0; i < a.size() && j < b.size();) {
    const SilentWindow overlap{std::max(a[i].from, b[j].from), std::min(a[i].to, b[j].to)};
    if (overlap.from < overlap.to) both.push_back(overlap);
    ++(a[i].to < b[j].to ? i : j);
  }
  return both;
}

void drop_usual_gaps(Flow& flow) {
  std::erase_if(flow.silences,
                [&](const SilentWindow& window) { return window.to - window.from <= flow.usual_gap + kListedSilence; });
}

// The longest time from one burst to the next that goes to this partition.
Millis gap_in_turn(const model::ProducerConfig& producer, std::int32_t number) {
  const std::size_t turn = producer.partitions.size();
  std::int64_t longest = 1, since = 0;
  for (std::size_t i = 0; i < 2 * turn; ++i) {
    longest = std::max(longest, ++since);
    if (producer.partitions[i % turn] == number) since = 0;
  }
  return producer.interval.us * longest / 1'000;
}

std::optional<std::int64_t> count_in(const std::vector<ReplicaCount>& rows, model::NodeId replica) {
  const auto row = std::ranges::find(rows, replica, &ReplicaCount::replica);
  return row == rows.end() ? std::nullopt : std::optional(row->count);
}

// A recording lists the silence that lasts to the end only for a producer with one partition and records left to send.
Windows quiet_times(const ClientPartition& written, SilentWindow life, bool lists_last) {
  Windows quiet{{life.from, written.first_ack}};
  quiet.insert(quiet.end(), written.silent.begin(), written.silent.end());
  if (!lists_last) quiet.push_back({std::max(written.last_ack, quiet.back().to), life.to});
  return quiet;
}

std::int64_t count_handovers(const model::ClusterConfig& config, model::TopicId topic, const ClientResult& result,
                             const ObservedOutcome& outcome) {
  std::set<Millis> times;
  for (const ClientPartition& written : result.partitions) {
    const std::vector<Leadership>& states =
        outcome.partitions[model::index(config.partition_of(topic, written.number))];
    for (std::size_t i = 1; i < states.size(); ++i) {
      if (states[i].leader != states[i - 1].leader && states[i].leader != model::kNoNode) times.insert(states[i].from);
    }
  }
  std::int64_t moments = 0;
  for (auto time = times.begin(); time != times.end(); time = times.upper_bound(*time + kTolerance)) ++moments;
  return moments;
}

ClientOutcome producer_outcome(const RecordingSetup& setup, std::size_t index, const ClientResult& result,
                               const ObservedOutcome& outcome) {
  const model::ClusterConfig& config = setup.config;
  const model::ProducerConfig& producer = config.producers[index];
  const std::optional<Millis> finish = finish_of(producer, result);
  const SilentWindow life{producer_begins(setup, index), std::min(finish.value_or(setup.end), setup.end)};
  std::vector<std::int32_t> numbers = producer.partitions;
  if (config.topics[model::index(producer.topic)].assignment.size() == 1) numbers = {0};
  std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());

  ClientOutcome client{config.producer_id(index), std::vector<Flow>(std::max<std::size_t>(numbers.size(), 1))};
  for (std::size_t i = 0; i < client.flows.size(); ++i) {
    Flow& flow = client.flows[i];
    if (!numbers.empty()) flow.partition = config.partition_of(producer.topic, numbers[i]);
    flow.usual_gap = gap_in_turn(producer, numbers.empty() ? 0 : numbers[i]);
    flow.silences = {life};
    for (const ClientPartition& written : result.partitions) {
      const model::PartitionId partition = config.partition_of(producer.topic, written.number);
      if (flow.partition.value_or(partition) != partition) continue;
      count_records(written, outcome.partitions[model::index(partition)], flow);
      flow.silences = overlaps_of(flow.silences, quiet_times(written, life, result.partitions.size() == 1 && !finish));
    }
    drop_usual_gaps(flow);
  }
  client.slowest = result.slowest;
  for (const ClientError& error : result.errors) client.failed += error.count;
  client.handovers = count_handovers(config, producer.topic, result, outcome);
  return client;
}

// A recording does not say when a consumer read its first record, so the time before that is no silence.
ClientOutcome consumer_outcome(const RecordingSetup& setup, std::size_t index, const ReaderResult& result,
                               const std::vector<const ReplicaLog*>& logs) {
  std::optional<Millis> gap;
  for (const model::ProducerConfig& producer : setup.config.producers) {
    if (producer.topic != setup.config.consumers[index].topic) continue;
    gap = std::min(gap.value_or(INT64_MAX), producer.interval.us / 1'000);
  }
  Windows quiet = result.silent;
  const Millis last = result.last_read.value_or(setup.consumers[index].start);
  quiet.push_back({quiet.empty() ? last : std::max(last, quiet.back().to), setup.end});
  Flow flow;
  flow.usual_gap = gap.value_or(0);
  flow.silences = overlaps_of({{0, setup.end - setup.settling}}, quiet);
  drop_usual_gaps(flow);
  ClientOutcome client{.client = setup.config.consumer_id(index),
                       .flows = {std::move(flow)},
                       .slowest = result.slowest,
                       .read = result.read,
                       .checked = result.checked};
  for (std::size_t i = 0; i < logs.size(); ++i) {
    if (logs[i] != nullptr && setup.config.partitions[i].topic == setup.config.consumers[index].topic)
      client.in_logs += logs[i]->records;
  }
  return client;
}

void add_totals(const ClientOutcome& client, RecordTotals& totals) {
  totals.failed += client.failed;
  for (const Flow& flow : client.flows) {
    totals.acknowledged += flow.acknowledged;
    totals.lost += flow.lost;
    totals.unreplicated += flow.unreplicated;
    totals.duplicated += flow.duplicated.value_or(0);
    totals.reordered += flow.reordered.value_or(0);
  }
}

}  // namespace

void count_records(const ClientPartition& written, const std::vector<Leadership>& states, Flow& flow) {
  flow.acknowledged += written.acked;
  const model::NodeId leader = states.empty() ? model::kNoNode : states.back().leader;
  auto log = std::ranges::find(written.missing, leader, &ReplicaCount::replica);
  if (log == written.missing.end()) log = std::ranges::min_element(written.missing, {}, &ReplicaCount::count);
  if (log == written.missing.end()) {
    flow.lost += written.acked;  // no replica has a log
    return;
  }
  flow.lost += log->count;
  std::int64_t most_missing = log->count;
  for (const model::NodeId member : states.empty() ? model::Replicas{} : states.back().isr) {
    most_missing = std::max(most_missing, count_in(written.missing, member).value_or(written.acked));
  }
  flow.unreplicated += most_missing - log->count;
  if (const auto more = count_in(written.duplicated, log->replica))
    flow.duplicated = flow.duplicated.value_or(0) + *more;
  if (const auto more = count_in(written.reordered, log->replica)) flow.reordered = flow.reordered.value_or(0) + *more;
}

std::optional<Millis> finish_of(const model::ProducerConfig& producer, const ClientResult& result) {
  std::int64_t answered = 0;
  Millis last = 0;
  for (const ClientPartition& partition : result.partitions) {
    answered += partition.acked;
    last = std::max(last, partition.last_ack);
  }
  for (const ClientError& error : result.errors) {
    answered += error.count;
    last = std::max(last, error.last);
  }
  return answered >= producer.count ? std::optional(last) : std::nullopt;
}

ObservedOutcome outcome_of(const RecordingSetup& setup, const Observed& observed) {
  ObservedOutcome outcome{setup.end, leaderships_of(setup, observed), {}};
  const std::vector<ControllerChange> elections = elections_of(observed, setup.end);
  outcome.controllers = lasting_controllers(elections);
  outcome.vacancies = vacancies_of(elections, observed.server_events, setup.end);
  const std::vector<const ReplicaLog*> logs = deciding_logs(setup, observed);
  for (std::size_t i = 0; i < setup.producers.size(); ++i) {
    outcome.clients.push_back(producer_outcome(setup, i, observed.clients[i], outcome));
  }
  for (std::size_t i = 0; i < setup.consumers.size(); ++i) {
    outcome.clients.push_back(consumer_outcome(setup, i, observed.readers[i], logs));
  }
  return outcome;
}

RecordTotals totals_of(const ClientOutcome& producer) {
  RecordTotals totals;
  add_totals(producer, totals);
  return totals;
}

RecordTotals totals_of(const ObservedOutcome& outcome) {
  RecordTotals totals;
  for (const ClientOutcome& client : outcome.clients) add_totals(client, totals);
  return totals;
}

}  // namespace sim
