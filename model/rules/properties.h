// The properties of a cluster that a gap can damage, and that an invariant can rely on. An open gap suspends exactly
// the invariants that rely on a property which the gap damages.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace model {

// Only liveness invariants may rely on `controller` and the properties after it.
enum class Property : std::uint8_t {
  committed_log,
  replica_log,
  log_agreement,  // a gap that forks a log damages this, and every invariant that a fork can break relies on it
  follower_offsets,
  leaders_isr,
  isr_admission,
  isr_members,
  assignment,
  election,
  fencing,
  eligible_replicas,
  last_candidate,
  producer_order,
  deduplication,
  voter_state,
  consumer_position,
  controller,
  node_view,
  leadership,
  isr_changes,
  controllers_isr,
  replication,
  high_watermark,
  reassignment,
  leader_balance,
  write_path,
  read_path,
  expiry,
};

// By Property.
inline constexpr auto kPropertyWords = std::to_array<std::string_view>({
    "the committed log",
    "a replica's log",
    "the agreement of the replicas' logs",
    "the leader's view of its followers' logs",
    "the leader's view of the stored ISR",
    "the admission to the ISR",
    "the completeness of the ISR's members",
    "the match of the ISR and the assignment",
    "the choice of the leader from the ISR",
    "the removal of inactive brokers",
    "the completeness of the eligible replicas",
    "the memory of the last candidate",
    "the order of a producer's sequences",
    "the recognition of duplicates",
    "a voter's stored state",
    "a consumer's position",
    "the controller's presence",
    "a node's view of the cluster",
    "the leader's presence",
    "the leader's ability to change the ISR",
    "the controller's view of the ISR",
    "a follower's progress",
    "the progress of the high watermark",
    "the progress of a reassignment",
    "the return to preferred leaders",
    "a producer's way to the leader",
    "a consumer's way to the records",
    "the expiry of a producer's records",
});
static_assert(kPropertyWords.size() == static_cast<std::size_t>(Property::expiry) + 1);

class Properties {
 public:
  constexpr Properties() = default;
  constexpr Properties(std::initializer_list<Property> some) {
    for (const Property one : some) bits_ |= std::uint64_t{1} << static_cast<unsigned>(one);
  }
  constexpr bool is_empty() const { return bits_ == 0; }
  constexpr bool overlaps(Properties other) const { return (bits_ & other.bits_) != 0; }

 private:
  std::uint64_t bits_ = 0;
};

}  // namespace model
