// The changes that may reduce a harm, and what each costs. `why`, the playground and the audit have no other list.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace remedies {

// The audit tries those up to acks_all, and an operator applies them in this order.
enum class Remedy : std::uint8_t {
  restore_replicas,  // the brokers that are down run again, and every replica is in its ISR
  persistent_storage,
  default_timeouts,
  more_brokers,  // the audit never tries it, because nobody knows the new machines
  more_racks,    // brokers move, so that there are three racks
  more_replicas,
  spread_replicas,
  min_insync_replicas,
  clean_elections,
  newer_kafka,
  eligible_leader_replicas,
  more_controllers,
  spread_controllers,
  acks_all,
  more_offsets_replicas,
  idempotence,
  static_membership,
  committed_offsets,
  earliest_reset,
  more_retries,
  rebootstrap,
  more_bootstrap_servers,
  larger_records,
  larger_buffer,
  flushes,
  throttle,
  clean_stop,
  slower_roll,
  wait_for_isr,
  throttled_copy,
  stop_sick_broker,
  stop_cut_broker,
  stop_slow_broker,
  stop_controller,
  keep_down,
  move_leaders,
  move_replicas,
  start_server,
  replace_replicas,
  newer_clients,
  lower_min_insync_replicas,
  forced_election,  // an operator asks for one unclean election
  unclean_elections,
  acks_one,
};

// At equal effect, an earlier kind is recommended before a later one.
enum class Kind : std::uint8_t {
  design,  // or the return to a default
  gentle_action,
  tuning,
  upgrade,
  weakens_durability,  // it is only ever a trade-off
};

struct Change {
  Remedy id{};
  std::string_view name, price;
  Kind kind{};
  // It removes the mechanism of the harms for which it is proposed. Any other change may dodge a race by luck, so it
  // must help at several moments.
  bool removes_cause = false;
};
std::span<const Change> changes();
const Change& change_of(Remedy id);
std::string price_of(Remedy id);

struct Timeout {
  std::string_view key;
  std::int64_t least_ms = 0;                      // it is not lowered below this
  std::string_view price_of_less, price_of_more;  // empty: that direction cures nothing
  bool is_interval = false;                       // of a periodic task
};
std::span<const Timeout> timeouts();
const Timeout* find_timeout(std::string_view key);

}  // namespace remedies
