// Connects streams of bytes to a live cluster. Each stream gets a simulated connection, and its responses keep the
// order of its requests. The gateway has neither sockets nor a clock, so tests drive it in virtual time.
#pragma once

#include <deque>
#include <list>

#include "tools/wire/edge.h"

namespace wire {

inline constexpr std::size_t kConnectionsMax = 900;  // below the usual limit of 1,024 open files
// With so many requests unanswered, a connection is not read.
inline constexpr std::size_t kOpenRequestsMax = 1'000;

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
  void close(std::uint32_t connection);  // the complete requests that have arrived are still sent
  bool wants_bytes(std::uint32_t connection) const;
  bool has_connections() const { return !connections_.empty(); }
  void close_all();

  // Runs the cluster up to that time since the opening of the ports. Returns what the clients get.
  std::vector<Output> advance(model::Duration until);

 private:
  struct OpenRequest {
    std::int32_t client = 0;
    Exchange exchange{};
    Exchange::Answers answers{};
  };
  struct Connection {
    model::NodeId broker{};
    model::Duration opened{};
    bool is_established = false, is_refused = false, has_ended = false;  // `has_ended`: the client has closed it
    Bytes received{};
    std::list<OpenRequest> requests{};
    std::deque<OpenRequest*> awaiting{};  // one entry for each answer that the broker owes
  };

  void take(Delivery& delivery);
  void take_frames(std::uint32_t number, Connection& connection);
  void take_frame(std::uint32_t number, Connection& connection, std::string_view frame);
  void send(std::uint32_t number, Connection& connection, OpenRequest& open);
  void make_progress(std::uint32_t number);
  void drop(std::uint32_t number, bool tells_broker);
  bool is_at_limit();

  Edge edge_;
  std::map<std::uint32_t, Connection> connections_;
  std::map<std::string, std::int32_t> clients_;
  std::vector<Output> outputs_;
  std::uint32_t opened_ = 0;
  std::uint64_t requests_ = 0;
};

}  // namespace wire
