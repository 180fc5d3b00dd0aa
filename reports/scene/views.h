// What the picture shows at one moment, decided and in words. reports/page/src/picture/scene.ts has the same types.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/ids.h"
#include "reports/scene/label.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/impact.h"

namespace reports::scene {

// A timer that runs down. The page adds the remaining time to the label of an urgent timer that is not overdue.
struct Ring {
  sim::Time due;
  model::Duration span;     // of a full ring
  bool is_urgent = false;   // nothing resets the timer now
  Label label;              // "expires in"
  std::string says = {};    // the sentence of a moment at which only an urgent timer runs
  std::string rule = {};    // a sentence that says why the cluster waits for this timer
  std::string expiry = {};  // a clause that says what happens when an urgent timer runs out
  Label note = {};          // explains a remaining time that exceeds the timeout
  bool operator==(const Ring&) const = default;
};

// Work that takes long: a controller's reload, or the copy of a reassignment.
struct Progress {
  std::int64_t percent = 0;
  Label text;
  bool operator==(const Progress&) const = default;
};

// A node, apart from any log.
struct ServerView {
  std::string_view look;          // "plain", "paused" or "down"
  Label state;                    // "paused", "starting"; empty while it simply runs
  Label badge;                    // "controller"
  bool is_zombie = false;         // it has lost the role on its badge
  std::vector<Label> marks = {};  // "slow disk"
  // A broker's registration: its ephemeral node, or its session at the active controller.
  Label session = {}, session_note = {};
  bool is_registered = false;
  Label holds = {};  // "/controller"
  std::optional<Ring> ring = {};
  std::string_view watches = {};  // "/controller"
  std::optional<Progress> progress = {};
  Label term = {};         // the controller epoch in which a broker believes that it is the controller
  Label coordinates = {};  // "group coordinator"
  // Only a member of a consumer group has these. Its ring is its session at the group coordinator.
  std::string group = {};
  std::vector<model::PartitionId> owned = {};
  Label duty = {};  // "owns t-0"
  bool operator==(const ServerView&) const = default;
};

// Neighbouring columns of one log that look alike.
struct Span {
  std::size_t at = 0;
  model::LeaderEpoch epoch = 0;
  std::string_view look;            // "committed", "open", "disk", "snapshot", "twice", "lost", "cut" or "missing"
  std::vector<std::string> labels;  // one for each column
};

// Words that begin at the left edge of a column.
struct Note {
  std::size_t at = 0;
  Label text = {};
  std::string_view tone = {};  // "bad" or empty
  model::LeaderEpoch epoch = model::kNoEpoch;
};

struct GhostView {
  std::vector<Span> spans;
  Note note;
};

struct ClientView {
  model::NodeId node{};
  bool reads = false;
  Label setting = {}, status = {};  // "acks=1", "15 acknowledged"
  Label alarm = {};                 // "10 lost"
  bool is_stopped = false;
  std::optional<std::size_t> at = {};   // the column that a reader reads next
  std::int64_t waiting = 0;             // a producer's records for this partition that have no outcome
  std::vector<std::string> queue = {};  // the names of the oldest of them
  std::string delay = {};               // if they are late: "2.6 s"
  Label obstacle = {};                  // "b2 does not answer"
  std::string distance = {};            // to a broker in another rack: "75 ms"
  // The broker to which the client sends its requests for this partition, even if that broker no longer leads.
  model::NodeId broker = model::kNoNode;
  bool prefers_broker = false;  // the leader has sent this reader to that replica
  std::string_view flow = {};   // "flows", "waits" or "broken"; empty if the client is stopped or knows no broker
};

struct RowView {
  model::NodeId node{};
  // "leader", "elected", "zombie", "candidate", "plain", "paused" or "down"
  std::string_view look = "plain";
  model::LeaderEpoch epoch = 0;
  Label role = {}, detail = {};
  Label term = {};  // the epoch of a leader
  std::vector<Span> spans = {};
  std::vector<Note> epochs = {};
  std::optional<Note> note = {}, high_watermark = {};
  std::vector<Note> commits = {};      // the last acknowledged commits of consumer groups
  std::vector<GhostView> ghosts = {};  // those at offsets that the log uses again
  std::optional<Ring> ring = {};
  std::vector<Label> asides = {};  // "1 vote of 2 needed", "its own"
  std::vector<ClientView> clients = {};
  std::vector<Label> distances = {};  // "75 ms from b1"
  std::optional<Progress> progress = {};
};

struct MessageView {
  model::NodeId from{}, to{};
  Label text = {};
  bool waits = false;      // it has no answer, and cannot get one now
  bool is_parked = false;  // a fetch that the leader holds until it has a record
  Label token = {};        // what the page moves from the sender to the receiver: "C", "fetch", "vote"
};

struct BoardView {
  std::vector<model::Offset> edges = {};  // a column holds the offsets between two neighbouring edges
  std::vector<RowView> rows = {};
  Label summary = {};     // a sentence
  std::string rule = {};  // "min.insync.replicas=2"
  Label alarm = {};       // "no leader"
  std::vector<Label> losses = {};
  std::vector<MessageView> messages = {};
  std::vector<std::string> reasons = {};  // sentences for "Why?"
  std::string headline = {};              // replaces the summary as the sentence of a moment; may be empty
  // A running replica could lead but may not, or too few controllers run to elect anybody.
  bool is_stuck = false;
  bool is_remarkable = false;  // the summary tells of retries or failed records
  bool has_harmless_retries = false;
  bool has_unreadable_records = false;  // see Drama::unreadable
  // A replica still believes that it leads, and no reassignment is about to remove it.
  bool has_deposed_leader = false;
};

// A fault of the network that is at work.
struct LinkView {
  std::vector<model::NodeId> from, to;
  bool is_cut = false, is_one_way = false;
  Label text = {};
};

// What belongs to a moment and to no server or board.
struct FrameView {
  std::size_t board = 0;
  std::size_t partition = 0;                // the last board that was a partition's
  model::NodeId registry = model::kNoNode;  // where brokers have their sessions
  std::vector<LinkView> links = {};
  std::vector<MessageView> messages = {};
  std::vector<Label> alarms = {};
};

enum class ReplicaState : std::uint8_t { leader, absent_leader, elected, in_sync, behind, being_added, down };
inline constexpr std::size_t kReplicaStates = static_cast<std::size_t>(ReplicaState::down) + 1;

// The replicas of one broker that are in the same state.
struct ReplicaGroup {
  std::int64_t count = 0;
  std::vector<std::int64_t> boards = {};  // of those that have a board
  bool operator==(const ReplicaGroup&) const = default;
};
using BrokerView = std::array<ReplicaGroup, kReplicaStates>;

struct Statement {
  std::string stress = {}, rest = {};  // the text is their concatenation
  std::string_view tone = {};          // "bad", "warn", "good" or empty
};

// The urgent timer that runs out first.
struct Countdown {
  sim::Time due;
  std::string expiry;  // as in Ring
};

// The whole cluster at one moment.
struct ClusterView {
  sim::Sample gauges = {};
  std::int64_t acknowledged = 0, failed = 0, lost = 0;  // records so far
  Statement headline = {}, partitions = {};
  bool is_healthy = false;
  std::optional<Countdown> countdown = {};
  std::vector<std::string> racks_down = {};
  // "Why?" tells these lines of the story, and then the reasons.
  std::vector<std::int64_t> lines = {};
  std::vector<std::string> reasons = {};
};

}  // namespace reports::scene
