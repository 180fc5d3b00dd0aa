#include "reports/scene/film.h"

namespace reports::scene {
namespace {

// Writes one part. Empty texts and lists and false flags are left out.
class PartWriter {
 public:
  explicit PartWriter(TextTable& parts) : parts_(parts), json_(text_) {}

  template <typename View>
  std::int64_t store(const View& view) {
    write(view);
    return parts_.number_of(text_);
  }

 private:
  void text(std::string_view name, std::string_view value) {
    if (!value.empty()) json_.member(name, value);
  }
  void text(std::string_view name, const Label& label) {
    if (label.empty()) return;
    json_.key(name);
    write(label);
  }
  void flag(std::string_view name, bool value) {
    if (value) json_.member(name, true);
  }
  void node(std::string_view name, model::NodeId value) { json_.member(name, model::number(value)); }
  template <typename View>
  void maybe(std::string_view name, const std::optional<View>& view) {
    if (!view) return;
    json_.key(name);
    write(*view);
  }
  template <typename View>
  void list(std::string_view name, const std::vector<View>& views) {
    if (views.empty()) return;
    json_.key(name);
    write(views);
  }
  template <typename View>
  void write(const std::vector<View>& views) {
    json_.begin_array();
    for (const View& view : views) write(view);
    json_.end_array();
  }
  template <typename View>
  void refer(std::string_view name, const View& view) {
    json_.member(name, PartWriter(parts_).store(view));
  }

  void write(const std::string& value) { json_.value(value); }
  void write(std::int64_t value) { json_.value(value); }
  void write(model::NodeId value) { json_.value(model::number(value)); }

  void write(const Label& label) {
    std::string stored;
    JsonWriter json(stored);
    label.write(json);
    json_.begin_object();
    json_.member("says", parts_.number_of(stored));
    json_.end_object();
  }
  void write(const Ring& ring) {
    json_.begin_object();
    json_.member("due", ring.due.us);
    json_.member("span", ring.span.us);
    flag("urgent", ring.is_urgent);
    text("label", ring.label);
    text("note", ring.note);
    json_.end_object();
  }
  void write(const Span& span) {
    json_.begin_array();
    json_.value(span.at);
    json_.value(span.epoch);
    json_.value(span.look);
    write(span.labels);
    json_.end_array();
  }
  void write(const Note& note) {
    json_.begin_object();
    json_.member("at", note.at);
    text("text", note.text);
    text("tone", note.tone);
    if (note.epoch != model::kNoEpoch) json_.member("epoch", note.epoch);
    json_.end_object();
  }
  void write(const GhostView& ghost) {
    json_.begin_object();
    refer("spans", ghost.spans);
    json_.key("note");
    write(ghost.note);
    json_.end_object();
  }
  void write(const ClientView& client) {
    json_.begin_object();
    node("node", client.node);
    flag("reads", client.reads);
    text("setting", client.setting);
    text("status", client.status);
    text("alarm", client.alarm);
    flag("stopped", client.is_stopped);
    if (client.at) json_.member("at", *client.at);
    if (client.waiting > 0) json_.member("waiting", client.waiting);
    list("queue", client.queue);
    text("delay", client.delay);
    text("obstacle", client.obstacle);
    text("distance", client.distance);
    if (!client.flow.empty()) node("broker", client.broker);
    text("flow", client.flow);
    json_.end_object();
  }
  void write(const MessageView& message) {
    json_.begin_object();
    node("from", message.from);
    node("to", message.to);
    text("text", message.text);
    flag("waits", message.waits);
    flag("parked", message.is_parked);
    text("token", message.token);
    json_.end_object();
  }
  void write(const LinkView& link) {
    json_.begin_object();
    list("from", link.from);
    list("to", link.to);
    flag("cut", link.is_cut);
    flag("oneWay", link.is_one_way);
    text("text", link.text);
    json_.end_object();
  }
  void write(const ServerView& server) {
    json_.begin_object();
    text("look", server.look);
    text("state", server.state);
    text("badge", server.badge);
    flag("zombie", server.is_zombie);
    list("marks", server.marks);
    text("session", server.session);
    text("sessionNote", server.session_note);
    flag("registered", server.is_registered);
    text("holds", server.holds);
    maybe("ring", server.ring);
    text("watches", server.watches);
    text("term", server.term);
    text("coordinates", server.coordinates);
    text("group", server.group);
    text("duty", server.duty);
    maybe("progress", server.progress);
    json_.end_object();
  }
  void write(const RowView& row) {
    json_.begin_object();
    node("node", row.node);
    text("look", row.look);
    json_.member("epoch", row.epoch);
    text("role", row.role);
    text("term", row.term);
    text("detail", row.detail);
    refer("spans", row.spans);
    refer("epochs", row.epochs);
    maybe("note", row.note);
    maybe("highWatermark", row.high_watermark);
    list("commits", row.commits);
    list("ghosts", row.ghosts);
    maybe("ring", row.ring);
    list("asides", row.asides);
    list("clients", row.clients);
    list("distances", row.distances);
    maybe("progress", row.progress);
    json_.end_object();
  }
  void write(const BoardView& board) {
    std::vector<std::int64_t> rows;
    rows.reserve(board.rows.size());
    for (const RowView& row : board.rows) rows.push_back(PartWriter(parts_).store(row));
    json_.begin_object();
    refer("edges", board.edges);
    json_.list("rows", rows);
    text("summary", board.summary);
    text("rule", board.rule);
    text("alarm", board.alarm);
    list("losses", board.losses);
    list("messages", board.messages);
    json_.end_object();
  }
  void write(const Progress& progress) {
    json_.begin_object();
    json_.member("percent", progress.percent);
    text("text", progress.text);
    json_.end_object();
  }
  void write(const BrokerView& broker) {
    json_.begin_array();
    for (const ReplicaGroup& group : broker) {
      json_.begin_array();
      json_.value(group.count);
      for (const std::int64_t board : group.boards) json_.value(board);
      json_.end_array();
    }
    json_.end_array();
  }
  void write(const Statement& statement) {
    json_.begin_object();
    text("stress", statement.stress);
    text("rest", statement.rest);
    text("tone", statement.tone);
    json_.end_object();
  }
  void write(const Countdown& countdown) {
    json_.begin_object();
    json_.member("due", countdown.due.us);
    text("expiry", countdown.expiry);
    json_.end_object();
  }
  void write(const ClusterView& cluster) {
    json_.begin_object();
    json_.key("gauges");
    json_.begin_object();
    for (const sim::SampleColumn& column : sim::kSampleColumns) {
      if (cluster.gauges.*column.member != 0) json_.member(column.name, cluster.gauges.*column.member);
    }
    json_.end_object();
    json_.list("totals", std::vector{cluster.acknowledged, cluster.failed, cluster.lost});
    refer("headline", cluster.headline);
    refer("partitions", cluster.partitions);
    maybe("countdown", cluster.countdown);
    list("racksDown", cluster.racks_down);
    list("lines", cluster.lines);
    refer("reasons", cluster.reasons);
    json_.end_object();
  }
  void write(const FrameView& frame) {
    json_.begin_object();
    json_.member("board", frame.board);
    json_.member("partition", frame.partition);
    node("registry", frame.registry);
    refer("links", frame.links);
    list("messages", frame.messages);
    list("alarms", frame.alarms);
    json_.end_object();
  }

  TextTable& parts_;
  std::string text_;
  JsonWriter json_;
};

void extend(std::vector<std::int64_t>& track, std::size_t moment, std::int64_t part) {
  if (track.empty() || track.back() != part) track.insert(track.end(), {static_cast<std::int64_t>(moment), part});
}

void write_tracks(JsonWriter& json, std::string_view name, const std::vector<std::vector<std::int64_t>>& tracks) {
  json.key(name);
  json.begin_array();
  for (const std::vector<std::int64_t>& track : tracks) {
    json.begin_array();
    for (const std::int64_t number : track) json.value(number);
    json.end_array();
  }
  json.end_array();
}

}  // namespace

void Film::put(std::size_t moment, const FrameView& frame) { extend(frames_, moment, PartWriter(parts_).store(frame)); }

void Film::put(std::size_t moment, std::size_t node, const ServerView& server) {
  extend(servers_[node], moment, PartWriter(parts_).store(server));
}

void Film::put(std::size_t moment, std::size_t board, const BoardView& view) {
  extend(boards_[board], moment, PartWriter(parts_).store(view));
}

void Film::put(std::size_t moment, std::size_t node, const BrokerView& broker) {
  extend(brokers_[node], moment, PartWriter(parts_).store(broker));
}

void Film::put(std::size_t moment, const ClusterView& cluster) {
  extend(cluster_, moment, PartWriter(parts_).store(cluster));
}

void Film::write(JsonWriter& json) const {
  json.key("parts");
  json.begin_array();
  for (const std::string& part : parts_.texts()) json.raw(part);
  json.end_array();
  json.list("frames", frames_);
  write_tracks(json, "servers", servers_);
  json.list("cluster", cluster_);
  write_tracks(json, "brokers", brokers_);
  write_tracks(json, "boards", boards_);
}

}  // namespace reports::scene
