#include "cli/serve/sockets.h"

#include <fcntl.h>

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <deque>
#include <map>
#include <utility>
#include <vector>

namespace cli {

// Handlers only note what is ready, and wait() then reads and writes without blocking. So no operation outlives its
// buffer, and a busy connection cannot starve the simulation.
struct Sockets::State {
  using Tcp = asio::ip::tcp;
  using Executor = asio::io_context::executor_type;
  using Handler = std::function<void(const asio::error_code&)>;  // one type keeps the compile time down
  enum class Readiness : std::uint8_t { ready, blocked, awaited };
  struct Port {
    asio::basic_socket_acceptor<Tcp, Executor> acceptor;
    std::uint16_t number = 0;
    bool listens = false;
    Readiness accepting = Readiness::ready;
  };
  struct Stream {
    asio::basic_stream_socket<Tcp, Executor> socket;
    std::string unsent{};
    std::size_t sent = 0;    // of `unsent`
    std::size_t untold = 0;  // the bytes from send() that on_sent has not counted
    Readiness reading = Readiness::ready, writing = Readiness::ready;
    bool closes = false;
  };

  asio::io_context context{1};
  // A context without work stops, and then runs no later handler.
  asio::executor_work_guard<asio::io_context::executor_type> work{context.get_executor()};
  asio::basic_waitable_timer<std::chrono::steady_clock, asio::wait_traits<std::chrono::steady_clock>, Executor> timer{
      context};
  std::deque<Port> ports;
  std::map<std::uint32_t, Stream> streams;
  std::string buffer = std::string(std::size_t{256} * 1'024, '\0');

  static std::string open(Port& port, bool listens) {
    asio::error_code error;
    port.acceptor.close(error);
    port.acceptor.open(Tcp::v4(), error);
    if (!error) port.acceptor.set_option(Tcp::acceptor::reuse_address(true), error);
    if (!error) port.acceptor.bind({asio::ip::address_v4::loopback(), port.number}, error);
    if (!error) port.acceptor.non_blocking(true, error);
    if (!error && listens) port.acceptor.listen(asio::socket_base::max_listen_connections, error);
    if (!error) port.number = port.acceptor.local_endpoint(error).port();
    // The command would otherwise inherit the socket, and keep a crashed broker's port open.
    if (!error) fcntl(port.acceptor.native_handle(), F_SETFD, FD_CLOEXEC);
    port.listens = listens && !error;
    port.accepting = Readiness::ready;
    return error ? error.message() : "";
  }

  // Returns whether something can be done without waiting.
  bool await_readiness(const SocketEvents& events) {
    bool has_work = false;
    for (Port& port : ports) {
      if (port.accepting != Readiness::blocked) continue;
      port.accepting = Readiness::awaited;
      port.acceptor.async_wait(Tcp::socket::wait_read,
                               Handler([&port](const asio::error_code&) { port.accepting = Readiness::ready; }));
    }
    for (auto& [number, stream] : streams) {
      for (const auto way : {&Stream::reading, &Stream::writing}) {
        if (stream.*way != Readiness::blocked) continue;
        stream.*way = Readiness::awaited;
        stream.socket.async_wait(way == &Stream::reading ? Tcp::socket::wait_read : Tcp::socket::wait_write,
                                 Handler([this, key = number, way](const asio::error_code&) {
                                   if (streams.contains(key)) streams.at(key).*way = Readiness::ready;
                                 }));
      }
      has_work |= stream.reading == Readiness::ready && events.wants_bytes(number);
      has_work |= stream.closes && stream.unsent.empty();
    }
    return has_work;
  }

  void accept(std::size_t index, const SocketEvents& events) {
    Port& port = ports[index];
    while (port.listens && port.accepting == Readiness::ready) {
      asio::error_code error;
      Stream stream{decltype(Stream::socket)(context)};
      port.acceptor.accept(stream.socket, error);
      if (error == asio::error::would_block) port.accepting = Readiness::blocked;
      if (error && error != asio::error::would_block && error != asio::error::connection_aborted)
        events.on_accept_error(error.message());
      if (error) return;
      stream.socket.non_blocking(true, error);
      stream.socket.set_option(Tcp::no_delay(true), error);
      if (const auto number = events.on_accept(index)) streams.emplace(*number, std::move(stream));
    }
  }

  // After a failure, the next read ends the connection.
  static void write(Stream& stream) {
    asio::error_code error;
    while (stream.writing == Readiness::ready && stream.sent < stream.unsent.size() && !error)
      stream.sent += stream.socket.write_some(asio::buffer(stream.unsent) + stream.sent, error);
    if (error == asio::error::would_block) {
      stream.writing = Readiness::blocked;
    } else if (error) {
      stream.sent = stream.unsent.size();
    }
    if (2 * stream.sent >= stream.unsent.size()) stream.unsent.erase(0, std::exchange(stream.sent, 0));
  }

  // Returns whether the connection stays open.
  bool serve(std::uint32_t number, Stream& stream, const SocketEvents& events) {
    write(stream);
    const std::size_t left = stream.unsent.size() - stream.sent;
    if (stream.untold > left) events.on_sent(number, std::exchange(stream.untold, left) - left);
    if (stream.closes && stream.unsent.empty()) return false;
    if (stream.reading != Readiness::ready || !events.wants_bytes(number)) return true;
    asio::error_code error;
    const std::size_t size = stream.socket.read_some(asio::buffer(buffer), error);
    if (size > 0) events.on_bytes(number, {buffer.data(), size});
    if (error == asio::error::would_block) stream.reading = Readiness::blocked;
    return !error || error == asio::error::would_block;
  }
};

Sockets::Sockets() : state_(std::make_unique<State>()) {}
Sockets::~Sockets() = default;

std::string Sockets::add_port(std::uint16_t& port) {
  state_->ports.push_back({decltype(State::Port::acceptor)(state_->context), port});
  std::string failure = State::open(state_->ports.back(), true);
  port = state_->ports.back().number;
  return failure;
}

std::string Sockets::set_listening(std::size_t port_index, bool listens) {
  State::Port& port = state_->ports[port_index];
  return port.listens == listens ? "" : State::open(port, listens);
}

void Sockets::send(std::uint32_t connection, std::string bytes) {
  const auto known = state_->streams.find(connection);
  if (known == state_->streams.end()) return;
  known->second.untold += bytes.size();
  std::string& unsent = known->second.unsent;
  unsent.empty() ? unsent = std::move(bytes) : unsent += bytes;
  State::write(known->second);
}

void Sockets::close(std::uint32_t connection) {
  if (const auto known = state_->streams.find(connection); known != state_->streams.end()) known->second.closes = true;
}

void Sockets::wait(model::Duration longest, const SocketEvents& events) {
  State& state = *state_;
  if (!state.await_readiness(events) && longest > model::Duration{}) {
    state.timer.expires_after(std::chrono::microseconds(longest.us));
    state.timer.async_wait(State::Handler([](const asio::error_code&) {}));
    state.context.run_one();
    state.timer.cancel();
  }
  state.context.poll();
  for (std::size_t i = 0; i < state.ports.size(); ++i) state.accept(i, events);
  for (auto stream = state.streams.begin(); stream != state.streams.end();) {
    const auto current = stream++;
    if (state.serve(current->first, current->second, events)) continue;
    events.on_close(current->first);
    state.streams.erase(current);
  }
}

}  // namespace cli
