// A producing application and its client (clients KafkaProducer, Sender, RecordAccumulator, TransactionManager). The
// application sends records at a steady rate, as tools VerifiableProducer does. The client makes batches by partition,
// has several requests in flight to each broker, retries, and numbers its batches to be idempotent.
#pragma once

#include <cstdint>

#include "model/base/queue.h"
#include "model/base/small_vec.h"
#include "model/client/link.h"
#include "model/config.h"
#include "model/data/record_numbers.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/step.h"

namespace model {

struct ProducerBatch {
  PartitionId partition{};
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  std::int32_t first_sequence = -1;  // set when it is sent for the first time; -1: not sent yet, or not idempotent
  std::int16_t producer_epoch = -1;
  std::int32_t attempts = 0;            // how many attempts have failed
  std::int16_t retry_slot = -1;         // it waits for the timer produce_retry with this number; -1: it does not wait
  bool lingering = false;               // it waits for linger.ms, or until it is full
  bool maybe_appended = false;          // an earlier attempt ended without a definite refusal
  bool sequence_was_reset = false;      // since it was last sent
  LeaderEpoch leader_epoch = kNoEpoch;  // of its partition, when it was last sent
  Elsewhere elsewhere{};
  Instant created;                 // delivery.timeout.ms counts from here
  Instant queued;                  // for the first time, or again after a failure
  std::int32_t free_attempts = 0;  // of `attempts`, those that do not count against `retries`
  FIELDS(partition, first_value, count, first_sequence, producer_epoch, attempts, retry_slot, lingering, maybe_appended,
         sequence_was_reset, leader_epoch, elsewhere, created, queued, free_attempts);
};

// The batches of a produce request may expire while it is in flight. The application has been told their outcome then,
// but what the broker answers may still count for the sequences.
struct ProducerRequest {
  SmallVec<ProducerBatch, 1> batches;
  SmallVec<ProducerBatch, 1> expired;
  bool metadata = false;
  bool init_producer_id = false;
  Instant sent;
  std::uint32_t number = 0;    // orders the requests to all brokers
  bool is_backlogged = false;  // see gap-request-backlog
  FIELDS(batches, expired, metadata, init_producer_id, sent, number, is_backlogged);
};

using ProducerLink = ClientLink<ProducerRequest>;

struct ProducerPartition {
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;  // metadata with a smaller one is ignored
  std::int16_t producer_epoch = 0;      // the epoch of its sequences
  std::int32_t next_sequence = 0;
  std::int32_t last_acked_sequence = -1;
  bool unresolved = false;  // a batch that may have been appended was given up: its sequences may be in the log or not
  std::int32_t after_unresolved = 0;  // the sequence that follows them
  bool wants_producer_epoch = false;  // its sequences begin at 0 in the next producer epoch, which comes at once
  std::int32_t queued_batches = -1;   // when the sending thread last looked; -1: it never had one
  // Sequences below this one may have been written by a batch that the producer gave up. Only the judge learns of it.
  std::int32_t doubtful_end = 0;
  // The batches that wait. Those that are retried come first, and the others follow in the order of their creation.
  // Only the last batch can grow or linger.
  Queue<ProducerBatch, 1> accumulated;
  FIELDS(leader, leader_epoch, producer_epoch, next_sequence, last_acked_sequence, unresolved, after_unresolved,
         wants_producer_epoch, queued_batches, doubtful_end, accumulated);
};

// Lets a step skip the idle partitions of a large topic.
struct BusyPartitions {
  static constexpr bool kIsInternal = true;
  SmallVec<std::uint32_t, 2> numbers;    // ascending; every partition that has had a batch since the sender last looked
  bool may_be_unsettled = false;         // some partition is `unresolved`, or `wants_producer_epoch`
  SmallVec<std::uint32_t, 2> by_leader;  // all partitions, by leader and number; empty after a leader may have changed
  FIELDS(numbers, may_be_unsettled, by_leader);
};

struct ProducerMemory {
  bool started = false;
  bool has_producer_id = false;
  bool producer_id_backing_off = false;
  std::int16_t producer_epoch = 0;
  bool metadata_needed = false;
  bool metadata_backing_off = false;
  std::int32_t equal_metadata = 0;  // how many answers in a row have brought nothing new
  bool delivery_timer_armed = false;
  bool has_overdue_batch = false;             // one may be older than delivery.timeout.ms
  std::uint32_t connections = 0;              // counts the connections to all brokers, so that no number is used twice
  std::uint32_t requests = 0;                 // the running number of the last one
  std::int32_t due_records = 0;               // how many records the application should have sent by now
  std::int32_t next_value = 0;                // how many it has passed to the client; <= due_records
  std::int32_t done_records = 0;              // how many of those have an outcome; the others fill buffer.memory
  bool buffer_is_full = false;                // send() blocks
  std::int32_t turn = -1;                     // counts records, if each goes to the next partition; -1: to be drawn
  std::int32_t chosen = -1;                   // number of the sticky partition; -1: to be chosen
  std::int64_t chosen_bytes = 0;              // bytes for that partition since it was chosen
  Brokers brokers;                            // in the last metadata; empty: it only knows the bootstrap list
  SmallVec<ProducerPartition, 2> partitions;  // by number; empty before the first metadata: send() blocks
  SmallVec<ProducerLink, 2> links;            // by broker, from broker 1
  SmallVec<std::int32_t, 2> drain_turns;      // by broker: with which of its partitions the next request begins
  // Batches expired when the sending thread last looked. It had chosen before that how long it sleeps: of the timers of
  // batches only `awaited` wake it (Sender.sendProducerData).
  bool oversleeps = false;
  SmallVec<TimerKey, 1> awaited;
  Instant first_due;  // when record 0 would have been due at the pace of this process
  BusyPartitions busy;
  // Only librdkafka has these.
  Instant chosen_at;
  bool has_fatal_error = false;
  FIELDS(started, has_producer_id, producer_id_backing_off, producer_epoch, metadata_needed, metadata_backing_off,
         equal_metadata, delivery_timer_armed, has_overdue_batch, connections, requests, due_records, next_value,
         done_records, buffer_is_full, turn, chosen, chosen_bytes, brokers, partitions, links, drain_turns, oversleeps,
         awaited, first_due, busy, chosen_at, has_fatal_error);
};

struct Producer {
  NodeId id{};
  ProducerMemory memory;
  RecordNumbers numbers{};  // outlives the process, as its records do
  FIELDS(id, memory, numbers);
};

// A record may fail before the producer knows the partitions of its topic, or has room for it (max.block.ms). Its fact
// names partition 0, unless the record is tied to one.
void step(const Context& context, Producer& producer, const Input& input);

}  // namespace model
