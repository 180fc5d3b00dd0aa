// A session is a run with a real application. Its plan lists what the application did on its connections, without
// payloads. That list repeats the cluster exactly, but not the application: with another fault or seed, the application
// would have done something else. Second 0 is the application's first write or read.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/measure.h"
#include "sim/kernel/plan.h"

namespace sim {

inline constexpr std::string_view kApplicationName = "application";  // of its machine
inline constexpr std::string_view kFeedName = "feed";                // of the modelled producer of --feed
inline constexpr std::string_view kHealthyRow = "healthy";           // the row of a drill that has no failure
inline constexpr std::size_t kUnacknowledgedMax = 20'000;            // ranges
inline constexpr std::size_t kWritersMax = 500, kGroupsMax = 1'000;
// A live session boots this long before second 0, until its first write or read gives the true time.
inline constexpr model::Duration kLeadInMax = model::seconds(43'200);

struct SessionInput {
  // `end`: the application has ended. The first two are requests that a broker has passed on to the controller. The
  // numbers are part of the saved format.
  enum class Kind : std::int8_t { elect = -2, create_topic = -1, open = 0, close = 1, end = 2, request = 3 };
  Kind kind{};
  Time at{};
  std::uint32_t connection = 0;  // counts the opened connections, from 0
  model::NodeId broker{};        // of `open`
  std::int32_t client = 0;       // of a request: the number of its client.id
  model::Body request{};
  // For each batch of a Produce: the time since its first record's timestamp, or 0 if that is not a time of sending.
  std::vector<model::Duration> ages{};
  model::PartitionId partition{};  // of `elect`; for `create_topic`, any partition of the topic
  bool is_unclean = false;         // of `elect`
};

// The batches with one client.id, producer id, topic and acks. A finished plan has a producer for each writer.
struct SessionWriter {
  std::string client_id{};
  model::TopicId topic{};
  model::Acks acks{};
  bool is_idempotent = false;
  // Records with equal content and timestamps, or sequences out of order, have hidden which records are retries.
  bool is_ambiguous = false;
  std::int32_t record_bytes = 0;  // on average
};

// What followed on records that were on the wire and never got an acknowledgement. Only the live session can tell,
// because a saved one has no contents. The numbers are part of the saved format.
enum class Sequel : std::uint8_t {
  nothing,
  killed,      // their process crashed
  sent_again,  // by the program: equal content came as a new record
  restamped,   // likewise, but the library may be one that gives each retry a new timestamp
  retried,     // under a new producer id
  unclear,     // equal content followed, but the program repeats that content anyway
  implied,     // the leader had appended them, and then acknowledged a later sequence
};
struct UnacknowledgedRecords {
  model::NodeId writer{};
  model::PartitionId partition{};
  std::int32_t first = 0, count = 0;  // indexes
  Sequel sequel{};
};

// A disturbance of the command's processes. The simulation sees only its effect on the inputs.
struct ApplicationFault {
  enum class Kind : std::uint8_t {
    crash,
    pause,
    restart,  // by SIGTERM
    exit,     // a service ended with an error, and a drill started it again
    visit,    // another member was in its groups
  };
  enum class Trigger : std::uint8_t { time, before_commit, after_commit, waiting_writes };
  std::string text{};
  Kind kind{};
  model::Duration lasts{};   // then the command is started again, or resumed
  std::optional<Time> at{};  // empty: it has not happened
  // A saved session needs none of these.
  Trigger trigger{};
  Time earliest{};
  model::Duration writes_wait{};  // before the crash of Trigger::waiting_writes

  bool ends_process() const { return kind != Kind::pause && kind != Kind::visit; }
};
inline constexpr auto kApplicationFaultKinds =
    std::to_array<std::string_view>({"crash", "pause", "restart", "exit", "visit"});

// The acknowledged records of a fed program in one topic, or those of another program in all topics.
struct OutputCount {
  std::string topic{};                     // empty: all
  std::int64_t records = 0, distinct = 0;  // neither counts retries; `distinct` compares keys, values and headers
  std::int64_t expected = 0;               // as in the drill's first row; 0: that row cannot show how many to expect
  bool repeats_content = false;            // in the first row, so `records` is compared in place of `distinct`

  std::int64_t found() const { return repeats_content ? records : distinct; }
};

// What a program had done at the end of a drill's row. Its input is what modelled producers have written.
struct FinalCount {
  std::optional<std::int64_t> lag{};     // records of the input behind the last commits; empty: nobody commits any
  std::optional<std::int64_t> unread{};  // records of the input; empty: there is no finite input
  bool must_read_all = false;            // as the first row did
  std::vector<OutputCount> outputs{};
  std::int64_t stale_commits = 0;  // repeated offsets of partitions that another member owned
  bool has_quit = false;           // a service with endless work has exited with 0
  bool takes_visitor = false;      // the assignor of a group needs only a member's topics
  std::optional<Time> stopped{};   // when the drill ended its wait, and sent SIGTERM
};

// Why a session ended before its command did.
enum class CommandStop : std::uint8_t {
  none,
  stopped,      // at "until" or at a limit, by SIGTERM
  killed,       // likewise, but the command needed SIGKILL
  interrupted,  // by a signal to Fencepost
};
inline constexpr auto kCommandStops = std::to_array<std::string_view>({"none", "stopped", "killed", "interrupted"});

// Something that Fencepost did to the application: a refusal, a limit or a socket error.
struct Refusal {
  std::string sentence{};
  bool blocks = true;  // it may have kept the application from writing or reading
};

// What `serve` printed, for a later model that cannot repeat the session.
struct StoredResult {
  std::string verdict{};  // empty: the file has no result
  std::vector<std::string> lines{};
};

struct Session {
  std::string name{};                    // of the command; empty: there was none
  model::Duration lead_in = kLeadInMax;  // from the opening of the ports to second 0
  std::vector<SessionInput> inputs{};    // in the order of their times
  std::vector<SessionWriter> writers{};
  std::vector<Refusal> refusals{};            // each sentence once
  std::vector<std::string> awaited_topics{};  // faults or expectations name them, but nobody has created them
  std::vector<ApplicationFault> application_faults{};
  std::string drill{};  // the name of its row in a drill, or empty
  bool is_strict = false, has_feed = false, has_check = false;
  // These are known when the session has ended.
  std::optional<std::vector<UnacknowledgedRecords>> unacknowledged{};  // empty: an older file, or too many ranges
  std::optional<std::int32_t> check_exit{};                            // empty: --check did not run to its end
  bool is_stuck = false;                       // a drill stopped the command, which had work left and made no progress
  std::optional<std::uint64_t> fingerprint{};  // of the live run
  std::optional<std::int32_t> command_exit{};  // empty: there was no command, or it obeyed a signal
  CommandStop command_stop{};
  model::Duration behind{};  // the longest delay of the simulation against the wall clock
  std::string limit{};       // the limit that has ended the session; empty: none
  std::string last_error{};  // a line of the standard error of a drill's command that has failed
  // Records that a retry has put behind a later one with the same key. Empty: no record has a key, or an older file.
  std::optional<std::int64_t> reordered{};
  std::optional<FinalCount> count{};  // of a drill with a command; older files have none
  StoredResult stored{};
};

// Whether the input writes or reads records.
inline bool is_traffic(const SessionInput& input) {
  return input.kind == SessionInput::Kind::request && (std::holds_alternative<model::ProduceRequest>(input.request) ||
                                                       std::holds_alternative<model::FetchRequest>(input.request));
}

inline bool awaits_answer(const model::Body& request) {
  const auto* produce = std::get_if<model::ProduceRequest>(&request);
  return produce == nullptr || produce->acks != model::Acks::none;
}

// Returns why the wire shows only a part of the harm or the fact with this name, or Doubt::none.
inline Doubt doubt_of_wire(std::string_view name, const Session& session) {
  if (name == "records_failed" || name == "records_stuck") return Doubt::inside_client;
  if (name == "records_read_again" || name == "lag_growing" || name == "position_reset")
    return Doubt::inside_application;
  if (name.ends_with("_reordered") && !std::ranges::all_of(session.writers, &SessionWriter::is_idempotent))
    return Doubt::plain_writer;
  if ((name.ends_with("_duplicated") || name.ends_with("_reordered")) &&
      std::ranges::any_of(session.writers, &SessionWriter::is_ambiguous))
    return Doubt::ambiguous_writer;
  return Doubt::none;
}

inline bool is_feed(const Plan& plan, model::NodeId node) {
  return plan.config.has_application() && plan.session->has_feed && plan.config.is_producer(node) &&
         plan.config.producer(node).name == kFeedName;
}

// Null for a modelled producer.
inline const SessionWriter* real_writer(const Plan& plan, model::NodeId producer) {
  if (!plan.config.is_real(producer)) return nullptr;
  return &plan.session->writers[static_cast<std::size_t>(producer) - plan.config.machine_count()];
}

}  // namespace sim
