// What can go wrong with a partition, how many failures that takes, and why it happens.
#pragma once

#include <compare>
#include <cstdint>

namespace sim {

enum class Effect : std::uint8_t { loss, failed_records, no_writes, no_leader };  // in the order of a report

enum class RiskCause : std::uint8_t {
  only_replica,
  shrunken_isr,  // the cluster is in that state before anything fails
  ephemeral_storage,
  acks,                // the producer does not wait for the followers
  impatient_producer,  // it gives records up before a failover has ended
  unclean_election,
  leader_alone,           // the leader acknowledged records while it was the only member of the ISR
  shared_rack,            // one rack holds several replicas
  every_copy,             // each replica that had the records lost its power or its disk
  last_replica_standing,  // a copy survived, but the replica that was elected had lost its own (KIP-966)
  kafka_bug,
  no_spare_replica,  // min.insync.replicas needs every replica, or more replicas than there are
  quorum_in_rack,
  small_quorum,
  partial_cut,  // a machine reaches only a part of the cluster
  unexplained,
  lost_metadata,
  never_recovers,     // the cluster stays out of service after the repair
  two_replicas_down,  // the other replicas are fewer than min.insync.replicas
};
constexpr bool is_of_quorum(RiskCause cause) {
  return cause == RiskCause::quorum_in_rack || cause == RiskCause::small_quorum || cause == RiskCause::lost_metadata;
}
constexpr bool is_of_producer(RiskCause cause) {
  return cause == RiskCause::acks || cause == RiskCause::impatient_producer;
}
// Whether the cause is a setting of the topic, of its servers or of its producer, or the state of its replicas.
constexpr bool is_of_setting(RiskCause cause) {
  using enum RiskCause;
  return cause == only_replica || cause == shrunken_isr || cause == ephemeral_storage || is_of_producer(cause) ||
         cause == unclean_election || cause == leader_alone || cause == no_spare_replica;
}

struct Risk {
  std::int32_t failures = 0;  // 0, 1 or 2; more only if every voter or every replica fails (aimed_attempts.h)
  Effect effect{};
  RiskCause cause{};
  auto operator<=>(const Risk&) const = default;
};

// Whether `other` is that risk, or the same with fewer failures.
constexpr bool is_same_harm(const Risk& other, const Risk& risk) {
  return other.cause == risk.cause && other.effect == risk.effect && other.failures <= risk.failures;
}

// A partial cut stops the writes of every partition with min.insync.replicas=2, which is that setting's purpose. It is
// therefore reported as the cost of the setting, and is not a finding. Two crashes stop the writes of almost every
// partition, which matters only to somebody who asks to tolerate them.
constexpr bool is_finding(const Risk& risk) {
  return risk.cause != RiskCause::partial_cut && risk.cause != RiskCause::two_replicas_down;
}

}  // namespace sim
