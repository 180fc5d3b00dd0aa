// The real sockets and waiting of a session. All ports are on 127.0.0.1, and everything runs on the calling
// thread. Only sockets.cpp includes Asio.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "model/time.h"

namespace cli {

// Sockets::wait calls these.
struct SocketEvents {
  // Returns the number of the new connection, or nullopt to close it.
  std::function<std::optional<std::uint32_t>(std::size_t port_index)> on_accept;
  std::function<void(std::uint32_t connection, std::string_view bytes)> on_bytes;
  std::function<void(std::uint32_t connection)> on_close;
  std::function<bool(std::uint32_t connection)> wants_bytes;
  std::function<void(std::uint32_t connection, std::size_t bytes)> on_sent;
  std::function<void(const std::string& message)> on_accept_error;
};

class Sockets {
 public:
  Sockets();
  ~Sockets();
  Sockets(const Sockets&) = delete;
  Sockets& operator=(const Sockets&) = delete;

  // Listens on one more port. The system chooses one if `port` is 0, and `port` gets its number. Both functions return
  // the system's message after a failure, and "" otherwise.
  std::string add_port(std::uint16_t& port);
  // A port that does not listen refuses connections, and stays bound. A server with SO_REUSEADDR can still take it.
  std::string set_listening(std::size_t port_index, bool listens);

  // These ignore a connection that has closed.
  void send(std::uint32_t connection, std::string bytes);
  void close(std::uint32_t connection);  // after its bytes have been sent
  // Returns after the first events, or after that time.
  void wait(model::Duration longest, const SocketEvents& events);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace cli
