// What a client reports about itself besides its facts: which records its application wants to send, what it waits for,
// and which of its limits has expired. The impact of a run is computed from facts and these reports, and never from a
// client's configuration or memory. Reports are not part of the fingerprint, and scenarios cannot name them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "model/step.h"

namespace model {

// A setting that limits a wait. The name is one that --set accepts, and is empty if no setting applies.
struct Limit {
  std::string_view setting{};
  std::int64_t value = 0;  // in the setting's own unit
};
constexpr Limit limit_of(std::string_view setting, Duration value) { return {setting, value.us / 1'000}; }

// A process of a producer has started.
struct WritesBegin {
  TopicId topic{};
  Acks acks = Acks::all;
  bool has_keys = false;
  Duration linger{};
};
// The application wants to send these records next.
struct RecordsDue {
  std::int32_t count = 0;
  Duration late{};  // how long ago, if the process was paused
  bool are_last = false;
};
// send() has taken the oldest due records. They get the partition's next indexes (record_numbers.h).
struct RecordsSent {
  PartitionId partition{};
};
// send() blocks until the buffer has room.
struct BufferFull {};
// This report comes with each RecordsFailed.
struct GaveUp {
  PartitionId partition{};
  std::int32_t count = 0;
  ErrorCode error = ErrorCode::none;
  Limit limit{};
  bool was_blocked = false;  // in send()
};

// A process of a consumer has started.
struct ReadsBegin {
  TopicId topic{};
  std::optional<Offset> first{};         // where it will begin without a commit; empty: at the end of the log
  bool seeks = false;                    // it begins there without a PositionReset
  std::optional<PartitionId> offsets{};  // it first asks the leader of this partition for its commit
  bool awaits_commits = false;           // after each poll
  Duration joining{};                    // before it may read
  Duration gathering{};                  // that it lets a broker wait for fetch.min.bytes
  std::int64_t min_bytes = 0;            // that end the gathering
  Limit session{}, poll_interval{};      // of a consumer that subscribes
};
struct PollIntervalExceeded {};

enum class LinkState : std::uint8_t { closed, backing_off, connecting, checking_api_versions, open };
struct LinkChanged {
  NodeId broker{};
  LinkState state{};
  bool is_to_coordinator = false;
  Limit limit{};  // of the time in that state
};
// The client closes a connection on which it has waited in vain.
struct TimedOut {
  NodeId broker{};
  LinkState state{};
  bool is_to_coordinator = false;
  Limit limit{};  // of a request; the last LinkChanged has the limit of the other states
};

// From now on the client takes this broker for the leader. kNoNode: it knows none.
struct LeaderKnown {
  PartitionId partition{};
  NodeId leader = kNoNode;
};
struct MetadataAsked {
  NodeId broker{};
};
struct MetadataReceived {
  Brokers brokers{};
  Limit age{};  // after which the client asks again, even without an error
};
struct MetadataExpired {};

// The client writes this error to its log, and goes on.
struct ErrorLogged {
  ErrorCode error = ErrorCode::none;
};

// A broker reports after each step of its start or shutdown what it waits for.
enum class ServerNeed : std::uint8_t {
  nothing,
  // to start
  zookeeper_session,
  registration,     // with the active controller
  old_session_end,  // of its previous process
  metadata,         // it reads the metadata log, and waits to be unfenced
  log_recovery,
  // to stop
  controller_address,  // from ZooKeeper
  shutdown_consent,
};
struct ServerWaits {
  ServerNeed need{};
  Limit limit{};  // after which the start fails
};

// The wire shows the following about a real application (sim/kernel/session.h). `client` numbers a client.id.
// A steady writer has sent nothing to the partition since its connection broke or its write was refused.
struct WritesSilent {
  PartitionId partition{};
  Duration lasted{};
};
// The next acknowledgements of a writer come from this broker.
struct AnsweredBy {
  NodeId broker{};
};
struct FetchAsked {
  std::int32_t client = 0;
  PartitionId partition{};
  Offset offset = 0;
  Duration gathering{};  // as in ReadsBegin
};
struct FetchAnswered {
  std::int32_t client = 0;
  RecordsConsumed records{};
};
// The application has closed the partition's working connection, or has not asked again since its last answer.
struct FetchesEnd {
  PartitionId partition{};
  Duration ago{};
};
struct GroupUsed {
  enum class Act : std::uint8_t { fetch_offsets, commit, join, sync, heartbeat, leave };
  std::int32_t client = 0;
  GroupId group{};
  Act act{};
};
struct GroupCommitted {
  GroupId group{};
  CommittedOffset committed{};
};
// A request has failed or hung, or the cluster has broken a connection.
struct ApplicationHindered {
  std::optional<Duration> idle{};  // since the connection's last write, read or request of a group; empty: it had none
};
struct ApplicationEnds {};

using ClientReport = std::variant<WritesBegin, RecordsDue, RecordsSent, BufferFull, GaveUp, ReadsBegin, LinkChanged,
                                  TimedOut, LeaderKnown, MetadataAsked, MetadataReceived, MetadataExpired, WritesSilent,
                                  AnsweredBy, FetchAsked, FetchAnswered, FetchesEnd, GroupUsed, GroupCommitted,
                                  ApplicationHindered, ApplicationEnds, PollIntervalExceeded, ErrorLogged, ServerWaits>;

// The reports of one step.
struct ClientReports {
  std::vector<ClientReport> all;
};

template <typename Report>
[[gnu::noinline]] void add_report(ClientReports& reports, const Report& what) {
  reports.all.emplace_back(what);
}
template <typename Report>
void report(const Context& context, const Report& what) {
  if (context.reports != nullptr) add_report(*context.reports, what);
}

}  // namespace model
