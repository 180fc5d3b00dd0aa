// The Ledger's account of what a real application fetches.
#include <algorithm>

#include "sim/kernel/session.h"
#include "sim/run/ledger/ledger.h"

namespace sim {

void Ledger::on_real_report(Time at, model::NodeId client, const model::ClientReport& report) {
  note_cuts(at);
  if (const auto* asked = std::get_if<model::FetchAsked>(&report)) {
    note_fetch(at, *asked);
  } else if (const auto* answer = std::get_if<model::FetchAnswered>(&report)) {
    note_fetched(at, *answer);
  } else if (const auto* ends = std::get_if<model::FetchesEnd>(&report)) {
    end_fetches(at - ends->ago, ends->partition);
  } else if (const auto* used = std::get_if<model::GroupUsed>(&report)) {
    note_group_use(at, *used);
  } else if (const auto* stored = std::get_if<model::GroupCommitted>(&report)) {
    note_group_commit(at, *stored);
  } else if (const auto* hindered = std::get_if<model::ApplicationHindered>(&report)) {
    application_.hindrances.push_back({at, hindered->idle});
  } else if (const auto* source = std::get_if<model::AnsweredBy>(&report)) {
    writer(client).answered_by = source->broker;
  } else if (const auto* silent = std::get_if<model::WritesSilent>(&report)) {
    note_wait({EpisodeKind::writes_slow, client, silent->partition, at - silent->lasted, at, true, 0, silent->lasted},
              {}, {});
    const auto read = fetchings_.find(silent->partition);
    if (read != fetchings_.end() && at - read->second.advanced >= kLate)
      read->second.silent_since = std::max(read->second.advanced, at - silent->lasted);
  } else if (std::holds_alternative<model::ApplicationEnds>(report)) {
    application_end_ = at;
    for (std::size_t i = config_.modelled_producers(); i < writers_.size(); ++i)
      on_producer_down(at, config_.producer_id(i));
    for (const auto& entry : fetchings_) end_fetches(at, entry.first);
  }
}

void Ledger::note_fetch(Time at, const model::FetchAsked& asked) {
  Fetching& fetching = fetchings_[asked.partition];
  // A group that replaces a member has waited all the time.
  if (std::exchange(fetching.has_group_returned, false))
    fetching.backlog_since = std::exchange(fetching.left, std::nullopt);
  if (fetching.left) fetching.away.add(fetching.left->us, at.us);
  // Some libraries cancel a fetch by closing its connection, and then ask again at once.
  if (!fetching.since || at - std::exchange(fetching.left, std::nullopt).value_or(at) >= kLate) fetching.since = at;
  const model::Offset offset = std::clamp<model::Offset>(asked.offset, 0, history_.committed(asked.partition).end);
  fetching.position = std::max(fetching.position, offset);
  update_fetch_lag(at, asked.partition);
  const auto is_new_crash = [&](const ApplicationFault& fault) {
    return fault.ends_process() && fault.at && fetching.starts.back().first < *fault.at + fault.lasts &&
           *fault.at + fault.lasts <= at;
  };
  if (fetching.starts.empty() || std::ranges::any_of(plan_.session->application_faults, is_new_crash))
    fetching.starts.emplace_back(at, offset);
  fetching.gathering = asked.gathering;
  fetching.by_client.try_emplace(asked.client);
  for (const model::GroupId group : groups_of_client_[asked.client])
    note_group_fetch(at, progress_of(group, asked.partition), asked.partition, offset);
}

void Ledger::note_fetch_wait(Time at, model::PartitionId partition, const RecordRange& records) {
  Fetching& fetching = fetchings_[partition];
  const std::span<const Entry> entries = entries_of(partition, records);
  const Time due = std::min(entries.empty() ? fetching.advanced : entries.front().due,
                            std::exchange(fetching.silent_since, std::nullopt).value_or(at));
  const Time from = std::max(due, fetching.since.value_or(at));
  note_wait({EpisodeKind::reads_slow, config_.application, partition, from, at, true, 0, at - from}, fetching.advanced,
            {.gathering = fetching.gathering});
  const Time backlog = fetching.backlog_since.value_or(at);
  if (evidence_ != nullptr && at - backlog >= kNoticed)
    evidence_->routes[{config_.application, partition}].backlogs[at] = backlog;
}

void Ledger::note_fetched(Time at, const model::FetchAnswered& answer) {
  const model::PartitionId partition = answer.records.partition;
  Fetching& fetching = fetchings_[partition];
  Reader& application = reader(config_.application);
  const RecordRange records = records_of(answer.records);
  const std::int64_t fresh = answer.records.count - fetching.fetched.count(records);
  application.figures.delivered += answer.records.count;
  fetching.by_client[answer.client].add(records);
  for (const model::GroupId group : groups_of_client_[answer.client]) note_group_delivery(at, group, answer.records);
  if (is_feed(plan_, records.producer)) application_.fed_and_fetched += fresh;
  // The application has not waited for records that it had passed.
  const model::Offset next =
      std::min(answer.records.base_offset + answer.records.count, history_.committed(partition).end);
  if (fresh > 0 && next > fetching.position) {
    note_fetch_wait(at, partition, records);
    fetching.advanced = at;
    fetching.backlog_since.reset();
  }
  fetching.position = std::max(fetching.position, next);
  update_fetch_lag(at, partition);
  if (fresh == 0) return;
  note_latencies(at, application, partition, records, fetching.fetched);
  application.figures.read += fresh;
  sample_.read += fresh;
  fetching.fetched.add(records);
}

void Ledger::update_fetch_lag(Time at, model::PartitionId partition) {
  Fetching& fetching = fetchings_[partition];
  const std::int64_t lag = fetching.since && !fetching.left
                               ? std::max<std::int64_t>(history_.committed(partition).end - fetching.position, 0)
                               : 0;
  lag_ += lag - std::exchange(fetching.lag, lag);
  sample_.peak_lag = std::max(sample_.peak_lag, lag_);
  std::int64_t& most_behind = reader(config_.application).figures.most_behind;
  most_behind = std::max(most_behind, lag);
  fetching.backlog_since = lag > 0 ? std::optional(fetching.backlog_since.value_or(at)) : std::nullopt;
}

void Ledger::end_fetches(Time at, model::PartitionId partition) {
  Fetching& fetching = fetchings_[partition];
  if (!fetching.since || fetching.left) return;
  fetching.left = at;
  const CommittedRecords committed = history_.committed(partition);
  if (fetching.position < committed.end) {
    const model::Batch& batch = committed.batches[committed.first_at(fetching.position)];
    const RecordRange next = records_of(batch, fetching.position, fetching.position + 1);
    if (fetching.fetched.count(next) == 0) note_fetch_wait(at, partition, next);
  }
  update_fetch_lag(at, partition);
}

void Ledger::balance_fetches() {
  for (const auto& [partition, fetching] : fetchings_) {
    ConsumerFigures& figures = reader(config_.application).figures;
    RecordSet readable = fetching.fetched;
    for (const model::Batch& batch : history_.committed(partition).batches) readable.add(records_of(batch));
    figures.committed += readable.count_outside({});
    figures.read_then_lost += fetching.fetched.count_outside(partitions_[index(partition)].stored);
    application_.partitions.push_back(partition);
    // A reader that came back may have wanted to ask earlier.
    const Ranges outages = outages_of(partition);
    for (const auto& [from, until] : fetching.away.all()) {
      for (const Ranges::Range& outage : outages.all()) {
        if (outage.first < until && from < outage.second) figures.waits.unseen.add(std::max(from, outage.first), until);
      }
    }
  }
}

}  // namespace sim
