// The table of changes.h up to 2.8.
#include <array>

#include "model/rules/changes.h"
#include "model/rules/history.h"

namespace model {
namespace {

// Invariants that Kafka could break.
constexpr auto kForkedLogs = std::to_array<std::string_view>(
    {"isr-complete", "believed-isr-complete", "epoch-order", "log-matching", "no-committed-rewrite", "truncation-bound",
     "zombie-harmless", "acked-record-not-lost", "positions-kept"});
constexpr auto kLeaderComplete = std::to_array<std::string_view>({"leader-complete"});
constexpr auto kLatestOffset = std::to_array<std::string_view>({"latest-offset-kept"});
constexpr auto kOlderIncarnations = std::to_array<std::string_view>({"older-incarnations-fenced"});
constexpr auto kUnseenBounce =
    std::to_array<std::string_view>({"older-incarnations-fenced", "partition-led", "isr-recovers"});
constexpr auto kIsrComplete = std::to_array<std::string_view>({"isr-complete", "believed-isr-complete", "isr-entry"});
constexpr auto kZombieController = std::to_array<std::string_view>({"zombie-controller-writes-nothing"});

// Settings that came with a change.
constexpr auto kReconnectKeys =
    std::to_array<std::string_view>({"producer.reconnect.backoff.max.ms", "consumer.reconnect.backoff.max.ms"});
constexpr auto kIdempotenceKeys = std::to_array<std::string_view>({"producer.enable.idempotence"});
constexpr auto kInitialDelayKeys = std::to_array<std::string_view>({"group.initial.rebalance.delay.ms"});
constexpr auto kStaticMemberKeys = std::to_array<std::string_view>({"consumer.group.instance.id"});
constexpr auto kDeliveryKeys = std::to_array<std::string_view>({"producer.delivery.timeout.ms"});
constexpr auto kConnectKeys =
    std::to_array<std::string_view>({"socket.connection.setup.timeout.ms", "socket.connection.setup.timeout.max.ms"});

constexpr auto kUntil2 = std::to_array<Change>({
    {.since = {"0.11.0.0"},
     .id = "KIP-98",
     .what = "A producer can be idempotent, so that a retry writes no record twice, and none out of order.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.producer.enable_idempotence = false; },
     .keys = kIdempotenceKeys},
    {.since = {"0.11.0.0"},
     .id = "KIP-101",
     .what =
         "A follower asks the leader where their logs diverge. Before, it truncated its log to its own high watermark.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { before_kip_101(p.rules); },
     .mends = kLeaderComplete},
    {.since = {"0.11.0.0"},
     .id = "KIP-106",
     .what = "Unclean leader election is off by default.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.broker.unclean_leader_election_enable = true; }},
    {.since = {"0.11.0.0"},
     .id = "KIP-115",
     .what = "__consumer_offsets is not created with fewer brokers than offsets.topic.replication.factor. Before, the "
             "factor was lowered to the number of live brokers.",
     .undo = [](Profile&) {},
     .is_check = true},
    {.since = {"0.11.0.0"},
     .id = "KIP-134",
     .what = "An empty group waits for more members before its first rebalance.",
     .undo = [](Profile& p) { p.broker.group_initial_rebalance_delay = {}; },
     .keys = kInitialDelayKeys,
     .has_scenario = false},
    {.since = {"0.11.0.0"},
     .id = "KIP-144",
     .what = "A client waits longer after each failure to connect, up to reconnect.backoff.max.ms.",
     .gate = Gate::client,
     .undo =
         [](Profile& p) {
           p.producer.reconnect_backoff_max = p.producer.reconnect_backoff;
           p.consumer.reconnect_backoff_max = p.consumer.reconnect_backoff;
         },
     .keys = kReconnectKeys,
     .has_scenario = false},
    {.since = {"1.0.0"},
     .id = "KAFKA-5494",
     .what = "An idempotent producer can have five requests in flight on each connection. Before, it had one.",
     .gate = Gate::client,
     .undo = [](Profile&) {},
     .has_scenario = false,
     .is_check = true},
    {.since = {"2.0.0"},
     .id = "KAFKA-7050",
     .what = "request.timeout.ms of a consumer is 30 s instead of 305 s.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.consumer.request_timeout = seconds(305); }},
    {.since = {"2.0.0"},
     .id = "KIP-279",
     .what = "Logs that diverged more than once are truncated at the right offset after fast leader changes.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { before_kip_279(p.rules); },
     .mends = kForkedLogs},
    {.since = {"2.0.1", "2.1.0"},
     .id = "KAFKA-7128",
     .what = "A replica joins the ISR only with everything that was committed before the last election.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_7128(p.rules); },
     .mends = kIsrComplete},
    {.since = {"2.0.1", "2.1.0"},
     .id = "KAFKA-7164",
     .what = "A follower that missed a change of leader compares its log, even if the leader is the same again.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_7164(p.rules); },
     .mends = kForkedLogs},
    {.since = {"2.0.1", "2.1.0"},
     .id = "KAFKA-7415",
     .what = "A new leader notes its epoch at once, so that followers keep what was committed.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_7415(p.rules); }},
    {.since = {"2.1.0"},
     .id = "KAFKA-6082",
     .what = "A controller that was replaced without noticing can no longer write to ZooKeeper.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_6082(p.rules); },
     .mends = kZombieController,
     .guarantees = "zombie-controller-writes-nothing"},
    {.since = {"2.1.0"},
     .id = "KAFKA-6835",
     .what = "Turning on unclean.leader.election.enable for a topic starts an election. Before, the partition waited "
             "for the next election.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.unclean_setting_elects = false; }},
    {.since = {"2.1.0"},
     .id = "KAFKA-7152",
     .what = "A replica with the whole log stays in the ISR, however long ago it last fetched.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_7152(p.rules); }},
    {.since = {"2.1.0"},
     .id = "KAFKA-7482",
     .what = "A leader in a controlled shutdown is told of its successor. From 1.1 on it was not told, so it kept "
             "acknowledging writes with acks=1 that were then lost.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.stopping_leader_is_told = false; },
     .broken_since = "1.1.0"},
    {.since = {"2.1.0"},
     .id = "KIP-91",
     .what =
         "A producer retries until delivery.timeout.ms (2 minutes). Before, it did not retry by default, and a batch "
         "that was not sent within request.timeout.ms failed.",
     .gate = Gate::client,
     .undo =
         [](Profile& p) {
           p.producer.retries = 0;
           p.rules.batches_have_delivery_timeout = false;
           p.rules.oversized_batch_loses_turn = false;
         },
     .keys = kDeliveryKeys},
    {.since = {"2.1.0"},
     .id = "KIP-320",
     .what = "Fetches name the leader epoch, and a broker refuses fetches with a different epoch.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { before_kip_320(p.rules); },
     .mends = kForkedLogs,
     // The protocol version only selects the requests of followers. A broker still checks the epoch of a consumer's
     // fetch (Partition.readRecords). The model does not validate positions against the older epoch answers.
     .undo_by_level =
         [](Profile& p) { p.rules.fetch_names_leader_epoch = p.rules.consumers_validate_positions = false; }},
    {.since = {"2.1.1", "2.2.0"},
     .id = "KAFKA-7786",
     .what = "A follower ignores a late refusal from an earlier leader epoch. In 2.1.0 such a refusal stopped the "
             "follower.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.late_epoch_answers_are_ignored = false; },
     .broken_since = "2.1.0"},
    {.since = {"2.2.0"},
     .id = "KIP-207",
     .what = "A new leader never reports a latest offset below one that a consumer has seen.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kip_207(p.rules); },
     .mends = kLatestOffset,
     .guarantees = "latest-offset-kept"},
    {.since = {"2.2.0"},
     .id = "KIP-380",
     .what =
         "The controller notices that a broker has restarted, however fast, and sends it the state of its partitions.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kip_380(p.rules); },
     .mends = kUnseenBounce,
     .guarantees = "older-incarnations-fenced"},
    {.since = {"2.2.0"},
     .id = "KIP-380-requests",
     .what = "A broker refuses a control request that was meant for its previous process.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.requests_name_broker_epoch = false; },
     .mends = kOlderIncarnations,
     .guarantees = "older-incarnations-fenced",
     .has_scenario = false},
    {.since = {"2.3.0"},
     .id = "KAFKA-3143",
     .what = "A new controller removes dead brokers from the ISRs. Before, they stayed until each leader removed them.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.failover_takes_replicas_offline = false; }},
    {.since = {"2.3.0"},
     .id = "KAFKA-7747",
     .what = "A consumer checks after a change of leader whether its position still exists.",
     .modes = Modes::zookeeper,
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.consumers_validate_positions = false; }},
    {.since = {"2.3.0"},
     .id = "KAFKA-7831",
     .what = "A client that hears of a partition without a leader keeps requesting metadata. Before, it waited until "
             "it needed the metadata.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.leaderless_partitions_renew_metadata = false; },
     .has_scenario = false},
    {.since = {"2.3.0"},
     .id = "KAFKA-8484",
     .what = "A batch that fails after the producer has taken a new producer id leaves the new sequences alone. "
             "Before, the producer reused sequences, and acknowledged records could be lost.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.ignores_failures_of_older_ids = false; }},
    {.since = {"2.3.0"},
     .id = "KAFKA-8365",
     .what = "A consumer can be served by a follower. A broker that no longer leads refuses the fetch of an older "
             "consumer, which then looks up the new leader.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.consumers_accept_followers = false; },
     .has_scenario = false},
    {.since = {"2.3.0"},
     .id = "KIP-345",
     .what = "A consumer can have a group.instance.id, and a session can last 30 minutes instead of 5.",
     .undo = [](Profile& p) { p.broker.group_max_session_timeout = seconds(300); },
     .keys = kStaticMemberKeys,
     .has_scenario = false},
    {.since = {"2.4.0"},
     .id = "KAFKA-9198",
     .what = "A leader whose replica is deleted answers its waiting requests at once. Before, they timed out.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.deleted_replica_answers_requests = false; }},
    {.since = {"2.4.0"},
     .id = "KIP-392",
     .what = "A consumer can read from a replica in its own rack.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.consumers_read_from_followers = false; }},
    {.since = {"2.4.0"},
     .id = "KIP-480",
     .what = "Records without a key share a partition until a batch is full. Before, each went to the next partition.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.partitioner = Partitioner::in_turn; }},
    {.since = {"2.5.0"},
     .id = "KAFKA-4203",
     .what = "message.max.bytes is 1,048,588 instead of 1,000,012, so a broker accepts what a default producer sends.",
     .undo = [](Profile& p) { p.broker.message_max_bytes = 1'000'012; },
     .has_scenario = false},
    {.since = {"2.5.0"},
     .id = "KAFKA-8710",
     .what = "A leader accepts any first sequence from a producer that has no batch in its log. Before, it accepted "
             "only sequence 0, so a producer's second batch could not overtake the first.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.unknown_producers_begin_anywhere = false; }},
    {.since = {"2.5.0"},
     .id = "KIP-360",
     .what =
         "An idempotent producer continues after a gap in its sequences. Before, everything that it had sent failed.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.sequence_recovery = SequenceRecovery::new_producer_id; }},
    {.since = {"2.5.0"},
     .id = "KIP-537",
     .what = "zookeeper.session.timeout.ms is 18 s instead of 6 s, replica.lag.time.max.ms 30 s instead of 10 s.",
     .modes = Modes::zookeeper,
     .undo =
         [](Profile& p) {
           p.broker.zookeeper_session_timeout = milliseconds(6'000);
           p.broker.replica_lag_time_max = milliseconds(10'000);
         }},
    {.since = {"2.5.1", "2.6.0"},
     .id = "KAFKA-9839",
     .what = "A broker obeys a control request that names a newer broker epoch than it knows. From 2.2 on it refused "
             "the request, and did not learn its roles.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { before_kafka_9839(p.rules); },
     .broken_since = "2.2.0"},
    {.since = {"2.7.0"},
     .id = "KIP-497",
     .what = "A leader asks the controller to change an ISR instead of writing it to ZooKeeper.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.isr_channel = IsrChannel::zookeeper; }},
    {.since = {"2.7.0"},
     .id = "KIP-601",
     .what = "An attempt to connect ends after socket.connection.setup.timeout.ms. Older clients wait for the "
             "operating system, and meanwhile connect to no other broker for metadata.",
     .gate = Gate::client,
     .undo =
         [](Profile& p) {
           p.rules.connects_time_out = false;
           // These clients lack the setting, so the 127 s of 2.7 must not lengthen the time that liveness allows.
           p.producer.socket_connection_setup_timeout_max = p.consumer.socket_connection_setup_timeout_max =
               seconds(30);
         },
     .keys = kConnectKeys},
    {.since = {"2.7.1", "2.8.0"},
     .id = "KAFKA-12152",
     .what = "A new producer epoch holds up only the partition that needs it.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.sequence_recovery = SequenceRecovery::new_epoch; },
     .has_scenario = false},
    {.since = {"2.8.0"},
     .id = "KAFKA-10674",
     .what = "A broker waits for the answer to ApiVersions before it sends a request on a new connection to the "
             "controller.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.controller_channel_checks_api_versions = false; },
     .has_scenario = false},
    {.since = {"2.8.0"},
     .id = "KIP-595",
     .what = "A follower learns from the answer to its fetch where to truncate its log, without asking first.",
     .modes = Modes::zookeeper,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.truncation = TruncationProtocol::offsets_for_leader_epoch; },
     .level = "2.7.0"},
    {.since = {"2.8.0"},
     .id = "PR-10306",
     .what = "socket.connection.setup.timeout.max.ms is 30 s instead of 127 s.",
     .undo =
         [](Profile& p) {
           p.broker.socket_connection_setup_timeout_max = seconds(127);
           p.producer.socket_connection_setup_timeout_max = p.consumer.socket_connection_setup_timeout_max =
               seconds(127);
         },
     .has_scenario = false},
});

}  // namespace

std::span<const Change> changes_until_2() { return kUntil2; }

}  // namespace model
