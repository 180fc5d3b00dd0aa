#include "tools/wire/gateway.h"

#include <fmt/format.h>

#include "model/data/sizes.h"
#include "tools/wire/backlog.h"
#include "tools/wire/protocol/bytes.h"

namespace wire {

bool Gateway::is_at_limit() {
  constexpr std::int64_t kUnreadBytesMin = 256'000'000;  // a few consumers may fetch the same records at once
  const std::int64_t unread_max = std::max(edge_.settings.stored_bytes_max, kUnreadBytesMin);
  if (static_cast<std::int64_t>(unsent_) > unread_max)
    edge_.reach_limit(model::bytes_text(unread_max) + " of answers that no client has read");
  if (edge_.cluster.inputs().is_nearly_full())
    edge_.reach_limit(fmt::format("{} requests, which fill its file", requests_));
  return !edge_.cluster.session().limit.empty();
}

std::optional<std::uint32_t> Gateway::open(model::NodeId broker) {
  if (is_at_limit()) return std::nullopt;
  if (connections_.size() == kConnectionsMax) {
    edge_.refuse(fmt::format("more than {} connections at once", kConnectionsMax));
    return std::nullopt;
  }
  connections_[opened_] = {broker, edge_.cluster.elapsed()};
  edge_.cluster.add_input({sim::SessionInput::Kind::open, {}, opened_, broker});
  return opened_++;
}

void Gateway::receive(std::uint32_t connection, std::string_view bytes) {
  const auto known = connections_.find(connection);
  if (known == connections_.end() || known->second.is_refused) return;
  activity_.last_request = edge_.cluster.world().now();
  known->second.received += bytes;
  make_progress(connection);
}

// A real connect() succeeds at once. If the simulated one is still under way, its requests get a moment to leave.
void Gateway::close(std::uint32_t connection) {
  const auto known = connections_.find(connection);
  if (known == connections_.end()) return;
  known->second.has_ended = true;
  if (!known->second.is_established && edge_.cluster.elapsed() - known->second.opened > model::seconds(1))
    return drop(connection, true);
  make_progress(connection);
}

void Gateway::on_sent(std::uint32_t connection, std::size_t bytes) {
  const auto known = connections_.find(connection);
  if (known == connections_.end()) return;
  known->second.unsent -= bytes;
  unsent_ -= bytes;
  if (known->second.is_held) make_progress(connection);
}

bool Gateway::wants_bytes(std::uint32_t connection) const {
  const auto known = connections_.find(connection);
  if (known == connections_.end()) return false;
  return (known->second.is_established && !known->second.is_held) || known->second.received.size() < kBufferedBytesMax;
}

bool Gateway::Connection::has_room_for(ApiKey api) const {
  if (has_ended) return true;  // nobody gets the answers
  if (unsent >= kBufferedBytesMax || requests.size() >= (api == ApiKey::produce ? kOpenWritesMax : kOpenRequestsMax))
    return false;
  return api != ApiKey::fetch || std::ranges::none_of(requests, &OpenRequest::is_fetch);
}

void Gateway::finish(sim::Time least) {
  while (!connections_.empty()) drop(connections_.begin()->first, true);
  withholds_commits_ = withholds_writes_ = false;
  name_missing_topics(edge_);
  LiveCluster& cluster = edge_.cluster;
  cluster.session().unacknowledged = edge_.writers.unacknowledged();
  cluster.finish(least);
  cluster.session().reordered =
      edge_.writers.reordered([&](model::PartitionId partition) { return leader_log(cluster, partition); });
}

void Gateway::on_process_end(bool has_succeeded) {
  // A full buffer hides the end of its socket.
  std::vector<std::uint32_t> withheld;
  for (const auto& [number, connection] : connections_) {
    if (withholds_writes_ && connection.is_held) withheld.push_back(number);
  }
  for (const std::uint32_t number : withheld) drop(number, true);
  edge_.writers.on_process_end(has_succeeded);
  note_process_end(activity_);
  has_withheld_commit_ = withholds_writes_ = false;
  first_withheld_write_.reset();
}

std::vector<Output> Gateway::advance(model::Duration until) {
  while (edge_.cluster.elapsed() < until) {
    for (Delivery& delivery : edge_.cluster.advance(paused_.empty() ? until : std::min(until, paused_.begin()->first)))
      take(delivery);
    for (; !paused_.empty() && paused_.begin()->first <= edge_.cluster.elapsed(); paused_.erase(paused_.begin())) {
      const auto [number, open] = paused_.begin()->second;
      if (connections_.contains(number)) send(number, connections_.at(number), *open);
    }
  }
  return std::exchange(outputs_, {});
}

void Gateway::take(Delivery& delivery) {
  const auto known = connections_.find(delivery.connection);
  if (known == connections_.end()) return;
  if (delivery.kind == sim::EventKind::disconnected) return drop(delivery.connection, false);
  Connection& connection = known->second;
  connection.is_established = true;
  if (delivery.kind == sim::EventKind::message) {
    ENSURE(!connection.awaiting.empty());
    OpenRequest& open = *connection.awaiting.front();
    connection.awaiting.pop_front();
    note_answer(activity_, edge_.cluster.world().now(), open.exchange.requests[open.answers.size()], delivery.answer);
    open.answers.push_back(std::move(delivery.answer));
    if (open.answers.size() < open.exchange.requests.size()) return;
    if (open.is_fetch && is_at_limit()) return drop(delivery.connection, true);
    open.exchange = open.exchange.then(std::exchange(open.answers, {}));
    send(delivery.connection, connection, open);
  }
  make_progress(delivery.connection);
}

void Gateway::send(std::uint32_t number, Connection& connection, OpenRequest& open) {
  Exchange& exchange = open.exchange;
  if (exchange.pause > model::Duration{}) {
    paused_.emplace(edge_.cluster.elapsed() + std::exchange(exchange.pause, {}), std::pair(number, &open));
    return;
  }
  if (exchange.then && exchange.requests.empty()) exchange.requests.emplace_back(model::ApiVersionsRequest{});
  for (const model::Body& request : exchange.requests) {
    if (withholds_commits_ && advances_commit(activity_, request)) {
      has_withheld_commit_ = true;
      return;
    }
    if (exchange.then) connection.awaiting.push_back(&open);
    edge_.cluster.add_input({sim::SessionInput::Kind::request, {}, number, {}, open.client, request, exchange.ages});
    note_request(activity_, edge_.cluster.world().now(), request);
  }
  connection.is_refused |= exchange.closes;
}

void Gateway::take_frame(std::uint32_t number, Connection& connection, std::string_view frame) {
  DecodedRequest decoded = decode(frame, edge_.offered);
  Caller caller{std::move(decoded.header), connection.broker, number, ++requests_};
  caller.header.client_id.resize(std::min(caller.header.client_id.size(), kNameBytesMax));
  OpenRequest& open = connection.requests.emplace_back();
  open.is_fetch = caller.header.api_key == ApiKey::fetch;
  if (decoded.failure) {
    open.exchange = translate(edge_, caller, *decoded.failure, frame);
  } else {
    open.client =
        clients_.try_emplace(caller.header.client_id, static_cast<std::int32_t>(clients_.size())).first->second;
    open.exchange = std::visit([&](auto& request) { return translate(edge_, caller, request); }, decoded.request);
    const auto* join = std::get_if<JoinGroupRequest>(&decoded.request);
    if (join != nullptr && !open.exchange.requests.empty()) {
      GroupActivity& group = activity_.groups[edge_.strings.groups.at(join->group_id)];
      if (!group.first_join) group.first_join = *join;
    }
  }
  send(number, connection, open);
}

void Gateway::take_frames(std::uint32_t number, Connection& connection) {
  std::string_view rest = connection.received;
  connection.is_held = false;
  while (rest.size() >= 4 && !connection.is_refused && !is_at_limit()) {
    ByteReader reader(rest);
    const std::int64_t size = reader.integer(4);
    if (size < 0 || size > kFrameBytesMax) {
      send(number, connection, connection.requests.emplace_back(OpenRequest{0, refuse_frame(edge_, rest)}));
      break;
    }
    if (size > std::ssize(reader.rest())) break;
    const auto api = static_cast<ApiKey>(ByteReader(reader.rest()).integer(2));
    const bool is_withheld = withholds_writes_ && api == ApiKey::produce;
    if (is_withheld && !first_withheld_write_) {
      edge_.cluster.begin();
      first_withheld_write_ = edge_.cluster.world().now();
    }
    connection.is_held = is_withheld || !connection.has_room_for(api);
    if (connection.is_held) break;
    take_frame(number, connection, reader.take(size));
    rest = reader.rest();
  }
  connection.received.erase(0, connection.received.size() - rest.size());
}

void Gateway::make_progress(std::uint32_t number) {
  Connection& connection = connections_.at(number);
  if (!connection.is_established) return;
  const auto is_first_done = [&] { return !connection.requests.empty() && !connection.requests.front().exchange.then; };
  for (take_frames(number, connection); is_first_done(); take_frames(number, connection)) {
    for (; is_first_done(); connection.requests.pop_front()) {
      Exchange& done = connection.requests.front().exchange;
      connection.unsent += done.frame.size();
      unsent_ += done.frame.size();
      if (!done.frame.empty()) outputs_.push_back({number, std::move(done.frame)});
      if (done.closes) return drop(number, true);
    }
  }
  if (connection.has_ended) drop(number, true);
}

void Gateway::drop(std::uint32_t number, bool tells_broker) {
  if (tells_broker) edge_.cluster.add_input({sim::SessionInput::Kind::close, {}, number});
  edge_.writers.on_closed(number);
  unsent_ -= connections_.at(number).unsent;
  connections_.erase(number);
  outputs_.push_back({number, {}, true});
}

}  // namespace wire
