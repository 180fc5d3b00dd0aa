// Everything that a run depends on. Same plan, same bytes: a run reads no clock, no file and no
// environment. Times are microseconds of virtual time; 0 is the scenario's 0, the boot comes before.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <array>
#include "model/base/shared.h"
#include "model/config.h"
#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/rules/held_rules.h"
#include "model/step.h"
#include "model/time.h"
#include "sim/kernel/condition.h"
#include "sim/kernel/fault_kind.h"

namespace model {
struct Defect;
}

namespace sim {

struct Time {
  std::int64_t us = 0;
  auto operator<=>(const Time&) const = default;
};
constexpr Time operator+(Time t, model::Duration d) { return {t.us + d.us}; }
constexpr Time operator-(Time t, model::Duration d) { return {t.us - d.us}; }
constexpr model::Duration operator-(Time a, Time b) { return {a.us - b.us}; }

// Who a fault or an operator act is about. Roles are resolved when it happens.
struct Target {
  enum class Form : std::uint8_t {
    node,
    controller,   // in KRaft mode the leader of the quorum
    controllers,  // all of KRaft mode
    leader,
    follower,
    isr,
    replica,
    brokers,
    others,
    rack,
    followers,  // all replicas except the leader
    coordinator,
    external,  // another engine resolves it, from `text`
  };
  Form form = Form::node;
  model::NodeId node = model::kNoNode;  // node, others
  model::PartitionId partition{};       // leader, follower (the first of the ISR that does not lead), isr, replica
  std::int32_t rank = 0;                // replica(t-0, 2): position in the assignment, from 0
  std::string rack;                     // rack(us-east): brokers whose broker.rack it is
  std::string text;                     // as written: "leader(t-0)"
  std::string group{};                  // coordinator; empty: the group of the first consumer that has one
  bool operator==(const Target&) const = default;
};

// A fact with some of its fields given, as text: {"broker", "b2"}, {"epoch", "2"}, {"isr", "b1 b2"}.
// A text that begins with ">=", "<=" or "!=" is a comparison. The first two compare a number, or the length of a list.
// A text like " not_in isr" relates the field to another field of the fact.
inline constexpr auto kFieldRelations =
    std::to_array<std::string_view>({"above", "below", "differs_from", "equals", "in", "not_in"});
struct FactPattern {
  std::size_t fact = 0;                                     // index of model::Fact
  std::vector<std::pair<std::string, std::string>> fields;  // "node": who told it
  bool operator==(const FactPattern&) const = default;
};
bool is_comparison(std::string_view wanted);
// Returns the text of a fact's field, or the name of the teller if the fact has no such field.
std::string field_text(std::string_view field, const model::ClusterConfig& config, model::NodeId teller,
                       const model::Fact& fact);
// How many of the given fields the fact has as they are given; it is one of the pattern's kind.
std::size_t agreeing_fields(const FactPattern& pattern, const model::ClusterConfig& config, model::NodeId teller,
                            const model::Fact& fact);
bool matches(const FactPattern& pattern, const model::ClusterConfig& config, model::NodeId teller,
             const model::Fact& fact);

// The seed draws a time from `first` to `last` (fault_moment.h).
struct FaultWindow {
  Time first, last;
  model::Duration offset{};  // is added to that time, for the later stops of a rolling restart
  bool operator==(const FaultWindow&) const = default;
};

// What another engine does for a FaultKind::external. The kernel only carries this.
struct ExternalAction {
  const FaultTraits* traits = nullptr;  // a row of that engine's table, which has static storage
  // JSON objects with the fault's own members: as a scenario writes them, and as that engine takes them.
  std::string written{}, played{};
  bool operator==(const ExternalAction&) const = default;
};

struct Fault {
  FaultKind kind{};
  Time at;                              // if there is no trigger
  std::optional<FactPattern> when;      // each time this fact is told, `times` times; or
  std::optional<Condition> when_state;  // each time this comes true that was false before, `times` times
  Time waits_from{INT64_MIN};           // what a trigger waits for counts from here on; the boot too
  model::Duration after;                // from then to the fault
  std::int32_t times = 1;
  std::vector<Target> who;  // crash, power_loss, stop, start, pause, resume, wipe, slow_disk, clock_rate,
                            // expire_session, add_voter, remove_voter
  // cut, heal, delay, lose, reset: packets from one side to the other, and back unless one way. Without a second
  // side (all but heal): everybody else.
  std::vector<Target> from, to;
  bool one_way = false;
  std::optional<model::Duration> lasts;  // then undone: pause by resume, cut by heal, crash by start
  model::Duration by, jitter;      // delay, slow_disk: added to each packet or write, evenly by - jitter to by + jitter
  std::int32_t per_mille = 0;      // lose: of the packets; clock_rate, slow_disk: of the normal, 1000 being as usual
  model::PartitionId partition{};  // elect, reassign
  bool unclean = false;            // elect
  model::TopicId topic{};          // create_topic
  bool is_old_topic = false;       // create_topic: it stands for a topic that the cluster has had for long
  model::AlterConfig alteration;   // alter_config
  model::Replicas replicas;        // reassign: the target
  std::optional<std::int64_t> throttle;  // throttle, reassign: bytes a second, or model::kUnthrottled
  std::optional<std::string> throttled_leaders, throttled_followers;  // alter_config: the topic's new lists of replicas
  // Durations known beforehand, for a start that replays a real one: pins of single draws.
  std::optional<model::Duration> pin_connect, pin_register, pin_isr_check;
  std::string text;                     // one line for people: "pause controller for 25 s"
  std::string when_text;                // the JSON of its "when", if a file had one
  std::int32_t line = 0;                // where it stands in the scenario file; 0 unknown
  std::optional<FaultWindow> window{};  // from which `at` was drawn
  std::optional<ExternalAction> external{};
  std::string when_place{};  // a trigger that only another engine notices, as the JSON that it takes
  bool operator==(const Fault&) const = default;
};

inline const FaultTraits& traits_of(const Fault& fault) {
  return fault.external ? *fault.external->traits : traits_of(fault.kind);
}

// False: the fault has a time.
inline bool has_trigger(const Fault& fault) { return fault.when || fault.when_state || !fault.when_place.empty(); }

// Whether a world that runs already can take it. Triggers and throttles are set up before the first event.
inline bool can_be_added(const Fault& fault) {
  return !has_trigger(fault) && !fault.throttle && !fault.throttled_leaders && !fault.throttled_followers;
}

struct Expectation {
  enum class Form : std::uint8_t {
    fact,      // the pattern occurs, within [from, to]
    never,     // the pattern does not occur
    state,     // `condition` holds: at `from`, or at some instant of [from, to], or always within it
    violates,  // the invariant is broken: `pattern` says by which fact that is told
    harm,      // the measure `harm` is within [least, most] at the end of the run
    catches,   // the run breaks an invariant with the planted defect `field`; otherwise the scenario is vacuous
    // These relate the facts of the pattern that agree in the fields `per`.
    same,             // they also agree in `field`
    never_decreases,  // `field` does not
    followed_by,      // a fact of `sequel` that agrees in `per` comes within `within`
  };
  Form form = Form::fact;
  FactPattern pattern;
  Time from{INT64_MIN}, to{INT64_MAX};
  std::int32_t times = 0;          // fact: exactly this many times; 0: at least once
  Condition condition;             // state
  bool always = false;             // state: not only at some instant
  model::InvariantId invariant{};  // violates
  std::string text;                // as in the scenario, one line
  std::string state_text;          // state: what `condition` is about, "isr(t-0)"
  std::int32_t line = 0;
  std::vector<std::string> per{};
  std::string field{};
  FactPattern sequel{};
  model::Duration within{};
  // An expectation with a name is an invariant of the user's. It is meant to hold whatever faults a search adds.
  std::string name{};
  std::string json{};                        // of such an invariant
  std::size_t harm = 0;                      // index into kHarmMeasures
  std::int64_t least = 0, most = INT64_MAX;  // microseconds or a count
  // If this text is not empty, it says why no run of the plan can test the expectation. The run is then vacuous.
  std::string why_vacuous{};
  std::optional<FactPattern> restart{};  // a relation forgets the earlier facts of that group
  std::vector<std::string> once_per{};   // a fact counts only if no earlier match has had its values in these fields
  bool needs_calm = false;               // the rule applies only while the cluster is calm (expect.h)
  bool lasts_to_end = false;             // state: `to` is the end of the run, and moves with it

  bool is_relation() const { return form >= Form::same; }
  bool is_invariant() const { return !name.empty(); }
};

// How long a packet takes from one node to another.
struct Latency {
  model::Duration min, max;
};

// What a machine can move, in bytes a second. 0: any amount.
struct Bandwidth {
  std::int64_t network = 0;  // in each direction
  std::int64_t disk = 0;     // reads and writes together
  bool operator==(const Bandwidth&) const = default;
};

// Latencies and TCP's timers. Ranges are drawn uniformly; every one stands in `describe fidelity`.
struct LinkSettings {
  model::Duration latency_min = model::microseconds(60), latency_max = model::microseconds(250);
  std::vector<Latency> by_way{};  // in its place: by sender, then receiver; empty: all ways are alike
  // The smallest time-out, 200 ms, and a tick of 4 ms.
  model::Duration retransmit_first = model::milliseconds(204);  // then doubling...
  model::Duration retransmit_max = model::seconds(120);         // ...up to here
  // Linux keeps timers in a wheel whose slots get coarser with the time-out; each fires at the end of its
  // slot, up to an eighth late. Over seven doublings that is a second.
  bool timer_wheel = true;
  model::Duration syn_retry = model::seconds(1);  // connection attempts are repeated at this interval...
  std::int32_t syn_linear = 4;                    // ...this many times, then doubling (tcp_syn_linear_timeouts)
  // Processing by the receiver before a message takes effect, by what has to be done.
  model::Duration request_min = model::microseconds(20), request_max = model::microseconds(200);
  model::Duration control_min = model::milliseconds(4), control_max = model::milliseconds(28);  // LeaderAndIsr...
  model::Duration control_per_partition = model::microseconds(45);  // of those that are not modelled
  model::Duration zk_write_min = model::milliseconds(1),
                  zk_write_max = model::milliseconds(9);  // fsync, the quorum's too
  // The tail of the timing. A killed process keeps its sockets open for up to exit_max, while Linux frees its memory.
  // A leader's answers to a follower are sometimes held up, for at most stall_max (delays.h).
  model::Duration exit_max = model::milliseconds(35), stall_max = model::milliseconds(16);
  std::vector<Bandwidth> bandwidths{};  // by NodeId; empty: bytes take no time
  model::Duration stall_shift{};        // a session moves its boot, and the stalls must move with it
};

struct Start {
  model::NodeId node{};
  Time at;
  std::optional<model::Duration> connect, registration, isr_check;  // pins
};

// A client of another version than the brokers.
struct ClientVersion {
  model::NodeId node{};
  std::string version;
  model::HeldRules rules;
};

// A real setting of Kafka that the model does not simulate.
struct IgnoredSetting {
  std::string key, value;
  std::string topic{};  // empty: the setting concerns every topic
  auto operator<=>(const IgnoredSetting&) const = default;
};

struct Session;

struct Plan {
  // These are defined in plan.cpp, so that they are compiled once.
  Plan();
  Plan(const Plan&);
  Plan(Plan&&) noexcept;
  Plan& operator=(const Plan&);
  Plan& operator=(Plan&&) noexcept;
  ~Plan();

  std::string title, story;
  struct Finding {
    std::string title, cause, fix;
  } finding;  // of the audit that wrote the scenario; otherwise empty
  // What the options have changed beyond their own words. A run does not depend on this, but its report must show it.
  struct Notes {
    std::vector<std::string> sentences;
    std::vector<std::string> dropped_expectations;  // they are about the scenario's own mode
    std::string carried_key;                        // the other mode's key has got the value of this setting
  } notes;
  // Where the plan comes from, and what it leaves out. The events do not depend on this, but the verdict does.
  struct Origins {
    std::vector<std::string> not_understood;  // sentences; with any, no expectation counts as met
    bool has_stand_ins = false;               // one of those parts is a setting, for which the run has another value
    bool samples_clients = false;             // the clients stand for the traffic of all partitions
    bool has_typed_faults = false;            // the faults without a line come from --fault
    bool has_open_end = false;                // the user has chosen no end, so `until` may grow (sim/run/story_end.h)
    bool needs_its_times = false;  // `test` does not move the faults of a lesson, or of a scenario with a seed
    bool allows_losses = false;    // a test of the protocol asks only whether a loss breaks an invariant
    bool allows_outages = false;   // a lesson or a finding: of the harms without a limit, only a loss fails it
    bool lacks_mode = false;       // the file means ZooKeeper only because it has no "mode", so it cannot pass
    bool has_no_budget = false;    // no proof or remedy is skipped for its cost (sim/run/budget.h)
    std::vector<IgnoredSetting> ignored;
  } origins;
  std::string file;                  // name of the scenario, without folders
  std::string mode = "zookeeper";    // where the cluster keeps its metadata, as the scenario says
  std::string version = "3.9";       // of Kafka, with the patch number where the scenario has one
  std::string platform;              // "Confluent Platform 7.6.1", if the scenario has its number
  std::vector<std::string> without;  // changes of Kafka that are put back, by id
  model::ClusterConfig config;
  model::HeldRules rules;
  std::vector<ClientVersion> clients;  // those with a version of their own
  std::vector<std::string> defects;    // planted, by name
  std::uint64_t seed = 1;              // set_seed() also draws the times of the faults anew
  std::uint64_t boot_draw = 0;         // another boot of the same seed
  Time begins{-15'000'000};
  Time until{60'000'000};
  std::vector<Start> starts;  // brokers, ZooKeeper or controllers, and producers
  std::vector<Fault> faults;  // acts of the boot (topics) included
  std::vector<Expectation> expectations;
  std::vector<model::InvariantId> exposes;  // that the run must put to the test, else it is vacuous
  LinkSettings links;
  std::vector<std::string> places;    // by NodeId: the rack where a node stands, empty: anywhere; none at all: no racks
  std::vector<model::NodeId> down{};  // brokers that do not run until a fault starts them, ascending
  std::vector<model::NodeId> ephemeral{};       // servers that start with an empty disk every time, ascending
  model::Shared<Session> session{};             // if the cluster has a real application
  model::Duration write_shift{};                // `starts` already include it (shift_writes in fault_moment.h)
  std::vector<std::string> external_clients{};  // the names of the clients that only another engine runs
  // The window of the faults that were written with exact times, once they can move (make_movable in fault_moment.h).
  std::optional<std::pair<Time, Time>> schedule{};
  model::Duration schedule_shift{};  // how far they have moved; all times of the plan already include it

  std::string_view place_of(model::NodeId node) const {
    return places.empty() ? std::string_view() : places[static_cast<std::size_t>(config.machine_of(node))];
  }
};

// Of that process.
const model::Rules& rules_of(const Plan& plan, model::NodeId node);
const std::string& version_of(const Plan& plan, model::NodeId node);
// A topic or a fault names replicas that count against a throttle.
bool has_throttled_replicas(const Plan& plan);
// Sets ClusterConfig::data_takes_time.
void note_data(Plan& plan);
// Where brokers can be the controller, the one that boots first becomes it.
model::NodeId first_to_boot(const Plan& plan);
void boot_first(Plan& plan, model::NodeId broker);  // it trades its start with that one
// In the rules of all processes.
void plant(const model::Defect& defect, Plan& plan);

}  // namespace sim
