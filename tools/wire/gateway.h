// Connects streams of bytes to a live cluster. Each stream gets a simulated connection, and its responses keep the
// order of its requests. The gateway has neither sockets nor a clock, so tests drive it in virtual time.
#pragma once

#include <deque>
#include <list>

#include "tools/wire/activity.h"
#include "tools/wire/edge.h"

namespace wire {

inline constexpr std::size_t kConnectionsMax = 900;  // below the usual limit of 1,024 open files
// A connection's next request waits while so many requests are unanswered. Only the answers to writes are small.
inline constexpr std::size_t kOpenWritesMax = 1'000, kOpenRequestsMax = 16;
// It also waits while the socket has not taken so many bytes of answers.
inline constexpr std::size_t kBufferedBytesMax = 1U << 20U;

struct Output {
  std::uint32_t connection = 0;
  Bytes bytes{};
  bool closes = false;
};

class Gateway {
 public:
  Gateway(LiveCluster& cluster, EdgeSettings settings) : edge_(cluster, std::move(settings)) {}

  // Returns the number of the new connection, or nullopt at a limit.
  std::optional<std::uint32_t> open(model::NodeId broker);
  // These ignore a connection that the gateway has closed.
  void receive(std::uint32_t connection, std::string_view bytes);
  void close(std::uint32_t connection);                       // the complete requests that have arrived are still sent
  void on_sent(std::uint32_t connection, std::size_t bytes);  // the socket has taken so many bytes of its outputs
  bool wants_bytes(std::uint32_t connection) const;
  bool has_connections() const { return !connections_.empty(); }
  // Ends the session: closes all connections, calls LiveCluster::finish, and notes what the records' contents show.
  void finish(sim::Time least);
  // Something outside the model has distorted the session, which becomes vacuous.
  void on_distortion(const std::string& sentence) { edge_.refuse(sentence); }

  const Activity& activity() const { return activity_; }
  const Writers& writers() const { return edge_.writers; }
  // While this is set, a commit that would advance never reaches its broker. The caller must then kill the command.
  void withhold_commits(bool withholds) { withholds_commits_ = withholds; }
  bool has_withheld_commit() const { return has_withheld_commit_; }
  // While this is set, no write reaches its broker. The end of the process discards the writes, and clears it.
  void withhold_writes(bool withholds) { withholds_writes_ = withholds; }
  std::optional<sim::Time> first_withheld_write() const { return first_withheld_write_; }
  void on_process_end(bool has_succeeded);  // of the command, before its next process starts

  // Runs the cluster up to that time since the opening of the ports. Returns what the clients get.
  std::vector<Output> advance(model::Duration until);

 private:
  struct OpenRequest {
    std::int32_t client = 0;
    Exchange exchange{};
    Exchange::Answers answers{};
    bool is_fetch = false;
  };
  struct Connection {
    model::NodeId broker{};
    model::Duration opened{};
    bool is_established = false, is_refused = false, has_ended = false;  // `has_ended`: the client has closed it
    Bytes received{};
    std::list<OpenRequest> requests{};
    std::deque<OpenRequest*> awaiting{};  // one entry for each answer that the broker owes
    std::size_t unsent = 0;               // bytes
    bool is_held = false;                 // a complete request waits in `received`

    bool has_room_for(ApiKey api) const;
  };

  void take(Delivery& delivery);
  void take_frames(std::uint32_t number, Connection& connection);
  void take_frame(std::uint32_t number, Connection& connection, std::string_view frame);
  void send(std::uint32_t number, Connection& connection, OpenRequest& open);
  void make_progress(std::uint32_t number);
  void drop(std::uint32_t number, bool tells_broker);
  bool is_at_limit();

  Edge edge_;
  Activity activity_;
  bool withholds_commits_ = false, has_withheld_commit_ = false, withholds_writes_ = false;
  std::optional<sim::Time> first_withheld_write_;
  std::map<std::uint32_t, Connection> connections_;
  std::map<std::string, std::int32_t> clients_;
  std::multimap<model::Duration, std::pair<std::uint32_t, OpenRequest*>> paused_;  // by the end of the pause
  std::vector<Output> outputs_;
  std::size_t unsent_ = 0;  // of all connections
  std::uint32_t opened_ = 0;
  std::uint64_t requests_ = 0;
};

}  // namespace wire
