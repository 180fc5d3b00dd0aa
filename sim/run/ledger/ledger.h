// The one account of a run's records: when each was due, what its producer was told, who read it, and whether it is
// stored at the end. The clients' totals, their silences and the waits behind episodes all come from this account.
//
// The ledger learns what clients did from their facts and reports (model/client/reports.h). A RecordHistory says
// who leads and what is committed, so the ledger counts a run of the model and a play of Kafka's code alike. writes.cpp
// has the producers' side, reads.cpp the scenario's consumers', and fetches.cpp, real_groups.cpp and unacknowledged.cpp
// that of a real application. open_records.cpp accounts for what has not succeeded.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "model/client/reports.h"
#include "sim/run/impact/evidence.h"
#include "sim/run/ledger/record_history.h"

namespace sim {

struct UnacknowledgedRecords;

// Records that are sent this shortly before the end of a run may still be on their way.
inline constexpr model::Duration kStillOnTheWay = model::seconds(2);

// How many records took that long.
struct Latencies {
  model::Duration took;
  std::int32_t records = 0;
};

// A time in which a fault was in force.
struct FaultPeriod {
  Time from, until;
  bool cuts_application = false;
};

class Ledger {
 public:
  // All arguments outlive it, and `evidence` may be null. The history learns each fact before the ledger does.
  Ledger(const Plan& plan, const RecordHistory& history, Evidence* evidence, bool keeps_only_waits = false);

  void on_report(Time at, model::NodeId client, const model::ClientReport& report);
  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_producer_down(Time at, model::NodeId producer);
  // The run is over, and this producer is down or paused. Its remaining records never became due.
  void on_producer_missing(model::NodeId producer);

  // Returns what the clients did since the previous sample. Needs the evidence.
  Sample take_sample();
  // Sets the clients' values that are true at a time, and raises their peaks to those since the previous sample.
  void measure(Time at, Sample& sample) const;
  const ProducerFigures& so_far(std::size_t producer) const { return writers_[producer].figures; }

  // The run is over. This is the log of the partition's leader, or one of its replicas' logs if it has no leader.
  void on_last_log(model::PartitionId partition, std::span<const model::Batch> log, bool leads);
  // The run is over, and these are all the batches with acks=0 that can still reach their leader. They are neither
  // stored nor lost. Without this call, any record of the last kStillOnTheWay may be in flight.
  void on_last_in_flight(std::span<const model::ProduceData> batches);
  // Fills in the producers, the consumers and the imbalances. Silence::fault is left open.
  void conclude(Time end, Impact& impact, std::vector<FaultPeriod> faults = {});

 private:
  enum class Fate : std::uint8_t { waiting, acknowledged, unanswered, failed, lost, abandoned };
  // Records that were due together. They stay in one batch, so they share their fate.
  struct Entry {
    Time due, sealed{};  // `sealed`: when they met their fate
    std::int32_t first = 0, count = 0;
    Fate fate = Fate::waiting;
    bool continues_outage = false;  // in which the previous entry failed
    model::NodeId answered_by = model::kNoNode;
  };
  // A partition has let records fail, and has acknowledged none since.
  struct Failures {
    Time from, until;
    model::Duration last_wait;
    std::optional<model::PartitionEpoch> unwritable_in;
  };
  struct Stream {  // of one producer into one partition
    std::vector<Entry> entries;
    std::size_t oldest = 0;  // no earlier entry waits
    Time served;
    std::optional<Failures> failures;
    PartitionWrites totals;
  };
  struct Writer {
    ProducerFigures figures;
    model::WritesBegin terms;
    std::deque<Entry> unsent;
    std::vector<Stream> streams;  // by partition number
    std::vector<Latencies> latencies;
    bool has_more = false, is_buffer_full = false;
    model::NodeId answered_by = model::kNoNode;  // last; only a real writer reports it
  };
  struct Reading {  // of one partition by one consumer
    // These are offsets of the committed log. They are unknown until the consumer has had a position.
    model::Offset first = model::kUnknownOffset, position = model::kUnknownOffset;
    model::Offset passed = model::kUnknownOffset;  // it has read or skipped every offset from `first` to here
    Ranges read_offsets, skipped_offsets;
    RecordSet read;
    RecordSet removed;                                 // from the committed log, at or behind `first`
    std::int64_t count = 0, lag = 0;                   // records that it has read, and that it has yet to read
    std::map<model::NodeId, std::int32_t> next_index;  // by producer: it waits for no earlier record
    // By producer and end index: when it stopped waiting for records that it did not get.
    std::map<std::pair<model::NodeId, std::int32_t>, Time> passed_over;
    std::optional<Time> backlog_since;
    Time advanced;                         // when it last got a record that it did not have
    Time served, left_off;                 // its last read, and its last read before its last reset
    model::NodeId owner = model::kNoNode;  // the member that got the partition last
    bool was_truncated = false;            // that reset came from the log, not from a restart
    const WithheldRecords* withheld = nullptr;

    bool may_pass(const RecordRange& records) const {
      return withheld != nullptr && withheld->passable.count(records) > 0;
    }
    bool awaits(const RecordRange& records) const {
      return withheld == nullptr || withheld->unawaited.count(records) == 0;
    }
    model::Duration delay() const { return withheld == nullptr ? model::Duration{} : withheld->delay; }
  };
  struct Reader {
    model::NodeId id{};
    model::NodeId account{};  // the first member of its group keeps the readings of all members
    ConsumerFigures figures;
    model::ReadsBegin terms;
    Time started;
    Time since;                     // no record has waited for it before this time
    std::vector<Reading> readings;  // by partition number; empty until it has started
    std::vector<Latencies> latencies;
    std::optional<Time> held_since;  // it waits for its group coordinator
    std::int64_t lag = 0;
  };
  struct Partition {
    RecordSet lost, removed, stored;  // `removed`: from the committed log; `stored`: at the end
    RecordSet in_flight;              // at the end, with acks=0
    RecordSet maybe_retried;          // by a real library, as other records
  };

  // A real application may drop fetched records and fetch them again, so only its commits show what it has passed.
  struct GroupProgress {
    model::Offset first = model::kUnknownOffset;          // where the group began; a cut of the log lowers it
    std::vector<std::pair<Time, model::Offset>> commits;  // ascending in both; a lower commit replaces the higher ones
    std::pair<Time, model::Offset> asked{};               // its last fetch
    model::Offset next = model::kUnknownOffset;           // the end of what it has fetched
    model::Offset peak = 0;                               // its highest commit; a reset or a cut lowers it
    std::int64_t left_uncommitted = 0;
    bool jumped_to_end = false;
    // A tool may read the log under the same client.id after the group has gone.
    std::optional<RecordSet> fetched_at_leave;
    // The generations that fetched the record at its present commit: when they did, and when they ended.
    std::vector<std::pair<Time, std::optional<Time>>> generations;

    model::Offset committed() const { return commits.empty() ? first : commits.back().second; }
  };
  struct GroupCommits {  // of all its partitions
    std::set<model::PartitionId> partitions;
    std::vector<Time> deliveries;  // since its commits last advanced
    std::int64_t attempts = 0;     // to commit since the first of these
    std::optional<Time> advanced;
    model::Duration longest_delay;            // from a delivery to the next advance
    std::int64_t step = 0, largest_step = 0;  // records that one advance has passed
    bool is_joining = false;
    bool has_left = false;  // no member has been seen since a leave, so a commit is an operator's reset
  };
  struct Fetching {  // of one partition by a real application
    RecordSet fetched;
    std::map<std::int32_t, RecordSet> by_client;
    std::map<model::GroupId, GroupProgress> groups;
    model::Offset position = 0;  // the highest offset that it has asked for
    std::int64_t lag = 0;
    std::optional<Time> since, left;  // no record has waited before `since`; `left`: it no longer wants records
    std::vector<std::pair<Time, model::Offset>> starts;  // the first fetch of each of the command's processes
    Ranges away;                                         // the microseconds between leaving and asking again
    bool has_group_returned = false;                     // since `left`
    std::optional<Time> backlog_since;
    std::optional<Time> silent_since;  // the writer of the next record has waited since then
    Time advanced;
    model::Duration gathering;
  };

  // The records of one client that have not succeeded, with their ages.
  struct OpenRecords {
    std::vector<Latencies> failed, late, in_flight;
    void add_waiting(Latencies records, bool is_late) { (is_late ? late : in_flight).push_back(records); }
  };
  // The part of a wait that a client has asked for.
  struct Patience {
    model::Duration linger{}, gathering{};
  };

  // ledger.cpp
  std::size_t number_of(model::PartitionId id) const {
    return static_cast<std::size_t>(config_.partitions[index(id)].number);
  }
  // `served`: when the client last made progress in that partition.
  void note_wait(Harmed wait, Time served, Patience patience);
  void note_imbalance(model::NodeId client, model::PartitionId partition, std::string_view what);
  std::int64_t bytes_between(model::NodeId a, model::NodeId b, std::int64_t bytes) const;  // 0 within a rack

  // writes.cpp
  Writer& writer(model::NodeId id) { return writers_[config_.producer_index(id)]; }
  std::span<Entry> entries_of(model::PartitionId partition, const RecordRange& records);
  void note_sent(model::NodeId producer, model::PartitionId partition);
  void note_outcome(Time at, model::PartitionId partition, const RecordRange& records, Fate fate);
  void note_harm(EpisodeKind kind, Time at, model::PartitionId partition, const RecordRange& records);
  bool continues(const Failures& failures, model::PartitionId partition, Time until, model::Duration pause) const;
  void end_writes(Time at, model::NodeId producer, bool is_end_of_run);
  void balance_writes(Time end, model::NodeId producer);

  // reads.cpp
  Reader& reader(model::NodeId id) { return readers_[config_.consumer_index(id)]; }
  Reader& account(model::NodeId id) { return reader(reader(id).account); }
  Reading* reading_of(Reader& reader, model::PartitionId partition);  // null: it does not read that partition
  void begin_reads(Time at, Reader& member, const model::ReadsBegin& terms);
  void note_read(Time at, Reader& member, const model::RecordsConsumed& fact);
  void note_reset(Time at, Reader& reader, const model::PositionReset& fact);
  void note_commit(Time at, model::PartitionId partition);
  void note_cuts(Time at);
  void update_lag(Time at, Reader& reader, model::PartitionId partition);
  void pass(Time at, Reader& reader, model::PartitionId partition, model::Offset to);
  void note_misread(EpisodeKind kind, Time at, Reader& reader, model::PartitionId partition, std::int64_t records);
  // How long the partition's present reader lets a broker hold back a record that was due at that time.
  model::Duration gathering_of(const Reader& group, model::PartitionId partition, model::NodeId producer, Time due);
  // A record without a producer is due from the time when it was written and the reader had begun.
  Time due_without_entry(const Reader& reader, model::PartitionId partition, model::Offset offset) const;
  void note_read_wait(Reader& reader, model::NodeId producer, Harmed wait);
  // The consumer stops waiting for the producer's records below that index. Returns when the last of these waits began.
  Time pass_over(Time at, Reader& reader, model::PartitionId partition, model::NodeId producer, std::int32_t end);
  // Adds the latencies of those records that `known` lacks.
  void note_latencies(Time at, Reader& reader, model::PartitionId partition, const RecordRange& records,
                      const RecordSet& known);
  void end_hold(Time at, Reader& reader);
  void end_reads(Time end, Reader& reader, model::PartitionId partition);
  void balance_reads(Reader& reader, model::PartitionId partition);

  // fetches.cpp
  void on_real_report(Time at, model::NodeId client, const model::ClientReport& report);
  void note_fetch(Time at, const model::FetchAsked& asked);
  void note_fetched(Time at, const model::FetchAnswered& answer);
  void note_fetch_wait(Time at, model::PartitionId partition, const RecordRange& records);
  void update_fetch_lag(Time at, model::PartitionId partition);
  void end_fetches(Time at, model::PartitionId partition);
  void balance_fetches();

  // real_groups.cpp
  GroupProgress& progress_of(model::GroupId group, model::PartitionId partition);
  void note_group_use(Time at, const model::GroupUsed& used);
  void note_group_commit(Time at, const model::GroupCommitted& stored);
  void note_group_fetch(Time at, GroupProgress& progress, model::PartitionId partition, model::Offset offset);
  void note_group_delivery(Time at, model::GroupId group, const model::RecordsConsumed& records);
  RecordSet fetched_by(model::GroupId group, model::PartitionId partition);
  void count_passed(model::PartitionId partition, model::GroupId group);
  void doubt_skips(const Fetching& fetching);
  CheckState check_commits(model::GroupId group);
  void balance_groups();

  // unacknowledged.cpp
  void mark_possible_retries();
  // The microseconds in which the partition had no leader, or the application was cut off.
  Ranges outages_of(model::PartitionId partition) const;
  Ranges unseen_waits(const Stream& stream) const;
  void count_unacknowledged(const UnacknowledgedRecords& records);
  void balance_real_writes();

  // open_records.cpp
  Time end_for(model::NodeId client, Time end) const;  // a real application ends before its run
  bool is_during_fault(model::NodeId producer, Time due) const;
  // Whether a fault that is in force at `end` came after the last record that succeeded, which was due at `proven`.
  bool follows_fault(Time proven, Time end) const;
  bool is_leaderless(model::PartitionId partition, Time at) const;
  // Returns StreamEnd::is_held_up.
  bool add_open_writes(Time end, model::NodeId producer, const Stream& stream, OpenRecords& open);
  StreamEnd end_of_stream(Time end, model::NodeId producer, model::PartitionId partition);
  void measure_writes(Time end, model::NodeId producer);
  void add_open_reads(Time end, Reader& group, model::PartitionId partition, model::NodeId producer,
                      const RecordSet& unwanted, OpenRecords& open);
  void add_open_fetches(model::PartitionId partition, const Fetching& fetching, OpenRecords& open);
  void measure_reads(Time end, Reader& group);
  static Measure quantile_of(std::vector<Latencies>& succeeded, const OpenRecords& open, const Waits& waits,
                             std::int64_t per_mille);

  const Plan& plan_;
  const model::ClusterConfig& config_;
  const RecordHistory& history_;
  Evidence *waits_, *evidence_;  // the second is null if only the waits are kept
  std::vector<Writer> writers_;
  std::vector<Reader> readers_;
  std::vector<Partition> partitions_;
  std::map<model::PartitionId, Fetching> fetchings_;
  std::map<std::int32_t, std::set<model::GroupId>> groups_of_client_;
  std::map<model::GroupId, GroupCommits> real_groups_;
  std::set<model::PartitionId> written_;  // by the application; known at the end
  ApplicationFigures application_;
  std::optional<Time> application_end_;
  std::vector<FaultPeriod> faults_;  // known at the end
  bool knows_in_flight_ = false;
  std::size_t cuts_seen_ = 0;
  std::int64_t waiting_ = 0, lag_ = 0;  // records, over all clients
  Sample sample_;
  std::vector<std::string> imbalances_;
};

}  // namespace sim
