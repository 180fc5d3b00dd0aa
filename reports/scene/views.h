// What the picture shows at one moment, decided and in words. reports/page/src/picture/scene.ts has the same types.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/ids.h"
#include "sim/kernel/plan.h"

namespace reports::scene {

// A timer that runs down. The page adds the remaining time to the label of an urgent timer that is not overdue.
struct Ring {
  sim::Time due;
  model::Duration span;    // of a full ring
  bool is_urgent = false;  // nothing resets the timer now
  std::string_view label;  // "expires in"
  std::string says = {};   // the sentence of a moment at which only an urgent timer runs
  bool operator==(const Ring&) const = default;
};

// ZooKeeper, a broker or a controller, apart from any log.
struct ServerView {
  std::string_view look;                // "plain", "paused" or "down"
  std::string_view state;               // "paused", "starting"; empty while it simply runs
  std::string_view badge;               // "controller"
  bool is_zombie = false;               // it has lost the role on its badge
  std::vector<std::string> marks = {};  // "slow disk"
  // A broker's registration: its ephemeral node, or its session at the active controller.
  std::string session = {}, session_note = {};
  bool is_registered = false;
  std::string holds = {};  // "/controller"
  std::optional<Ring> ring = {};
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
  std::string text = {};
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
  std::string setting = {}, status = {};  // "acks=1", "15 acknowledged"
  std::string alarm = {};                 // "10 lost"
  bool is_stopped = false;
  std::optional<std::size_t> at = {};  // the column that a reader reads next
};

struct RowView {
  model::NodeId node{};
  // "leader", "elected", "zombie", "candidate", "plain", "paused" or "down"
  std::string_view look = "plain";
  model::LeaderEpoch epoch = 0;
  std::string role = {}, detail = {};
  std::vector<Span> spans = {};
  std::vector<Note> epochs = {};
  std::optional<Note> note = {}, high_watermark = {};
  std::vector<GhostView> ghosts = {};  // those at offsets that the log uses again
  std::optional<Ring> ring = {};
  std::vector<std::string> asides = {};  // "1 vote of 2 needed", "its own"
  std::vector<ClientView> clients = {};
};

struct MessageView {
  model::NodeId from{}, to{};
  std::string text = {};
  bool waits = false;  // it has no answer, and cannot get one now
};

struct BoardView {
  std::vector<model::Offset> edges = {};  // a column holds the offsets between two neighbouring edges
  std::vector<RowView> rows = {};
  std::string summary = {};  // a sentence
  std::string rule = {};     // "min.insync.replicas=2"
  std::string alarm = {};    // "no leader"
  std::vector<std::string> losses = {};
  std::vector<MessageView> messages = {};
  // A running replica could lead but may not, or too few controllers run to elect anybody.
  bool is_stuck = false;
  bool has_harmless_retries = false;
  bool has_unreadable_records = false;  // see Drama::unreadable
  // A replica still believes that it leads, and no reassignment is about to remove it.
  bool has_deposed_leader = false;
};

// A fault of the network that is at work.
struct LinkView {
  std::vector<model::NodeId> from, to;
  bool is_cut = false, is_one_way = false;
  std::string text = {};
};

// What belongs to a moment and to no server or board.
struct FrameView {
  std::size_t board = 0;
  std::size_t partition = 0;                // the last board that was a partition's
  model::NodeId registry = model::kNoNode;  // where brokers have their sessions
  std::vector<LinkView> links = {};
  std::vector<MessageView> messages = {};
  std::vector<std::string> alarms = {};
};

}  // namespace reports::scene
