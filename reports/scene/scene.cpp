#include "reports/scene/scene.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/scene/message_words.h"
#include "reports/scene/move_words.h"
#include "reports/story/step_words.h"
#include "reports/text/words.h"
#include "sim/run/losses.h"

namespace reports::scene {
namespace {

// With more partitions, a board is described again only if something has happened to it.
constexpr std::size_t kPartitionsAlwaysTakenMax = 8;
constexpr std::size_t kAlarmsMax = 2;

// Its picture may change although no fact says so.
bool is_restless(const BoardView& board) {
  return !board.messages.empty() || std::any_of(board.rows.begin(), board.rows.end(), [](const RowView& row) {
    return row.ring || row.note || row.look == "paused" || (!row.clients.empty() && row.look != "leader") ||
           model::has_any(row.clients, [](const ClientView& client) { return client.waiting > 0; });
  });
}

Drama drama_of(const std::vector<ServerView>& servers, const BoardView& board) {
  const auto has_row = [&](const auto& is_such) { return std::any_of(board.rows.begin(), board.rows.end(), is_such); };
  const bool has_leader = has_row([](const RowView& row) { return row.look == "leader"; });
  const auto has_controller = [&](bool is_zombie) {
    return std::any_of(servers.begin(), servers.end(), [is_zombie](const ServerView& server) {
      return !server.badge.empty() && server.is_zombie == is_zombie && server.look == "plain";
    });
  };
  if ((board.has_deposed_leader && has_leader) || (has_controller(true) && has_controller(false))) return Drama::zombie;
  if (has_row([](const RowView& row) { return row.note && row.note->tone == "bad"; })) return Drama::wrong_log;
  if (board.is_stuck) return Drama::stuck;
  if (board.has_unreadable_records) return Drama::unreadable;
  return board.has_harmless_retries ? Drama::retried : Drama::none;
}

// The timer that runs out first, of those that nothing resets now.
const Ring* most_urgent(const std::vector<ServerView>& servers, const BoardView& board) {
  const Ring* first = nullptr;
  const auto weigh = [&](const std::optional<Ring>& ring) {
    if (ring && ring->is_urgent && (first == nullptr || ring->due < first->due)) first = &*ring;
  };
  for (const RowView& row : board.rows) weigh(row.ring);
  for (const ServerView& server : servers) weigh(server.ring);
  return first;
}

}  // namespace

Scene::Scene(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
             std::vector<model::PartitionId> focus, const std::vector<sim::Time>& times)
    : plan_(plan),
      run_(run),
      lines_(lines),
      boards_(plan, run.outcome, lines, std::move(focus)),
      moments_(choose_moments(plan, run, lines, boards_, times)),
      causes_(moments_.size()),
      impairments_(plan.config.node_count()),
      past_{std::vector<ServerPast::Life>(plan.config.node_count())},
      servers_(plan.config.node_count()),
      is_outdated_(boards_.last(), true),
      quorum_(plan.config),
      cluster_(plan, run.outcome, boards_),
      film_(plan.config.node_count(), boards_.last() + 1) {
  partitions_.reserve(boards_.last());
  for (const model::PartitionId partition : boards_.partitions()) partitions_.emplace_back(plan.config, partition);
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    if (model::contains(model::kFindings, run.outcome.facts[i].fact.index())) findings_.push_back(i);
  }
  for (const Moment& moment : moments_) {
    if (moment.refused_write != 0) refused_writes_[moment.refused_write] = {};
  }
}

void Scene::record(sim::World& world, const sim::Figures& figures) {
  world_ = &world;
  records_.emplace(plan_.config, world);
  cluster_.watch(figures);
  for (std::size_t i = 0; i < moments_.size(); ++i) {
    while (steps_ < moments_[i].shown_steps && world.step()) {
      name_new_records();
      count_partitions(figures, i);
    }
    take_picture(i);
  }
  world.run();
  records_.reset();
  world_ = nullptr;
}

// The samples of a long run are seconds apart, so the charts get the exact time of each change.
void Scene::count_partitions(const sim::Figures& figures, std::size_t moment) {
  sim::Sample sample;
  figures.outages().count_partitions(sample);
  const std::array counts{sample.leaderless, sample.under_replicated, sample.below_min_isr};
  if (counts == count_changes_.back().counts) return;
  if (world_->now().us < 0) count_changes_.clear();
  count_changes_.push_back({std::max(world_->now(), sim::Time{0}), moment, counts});
}

void Scene::name_new_records() {
  if (writer_ == plan_.config.application) {
    for (std::size_t id = plan_.config.machine_count(); id < plan_.config.node_count(); ++id)
      records_->take_new_records(model::node_id(id));
  } else if (writer_) {
    records_->take_new_records(*writer_);
  }
  writer_.reset();
}

void Scene::on_event(const sim::EventView& event) {
  ++steps_;
  name_new_records();
  if (plan_.config.is_producer(event.node) || event.node == plan_.config.application) writer_ = event.node;
  if (const auto* request = std::get_if<model::ProduceRequest>(event.body)) {
    for (const model::ProduceData& item : request->partitions) {
      if (const auto board = boards_.of(item.partition)) partitions_[*board].on_produce(event.node, item.batch);
    }
    if (const auto refused = refused_writes_.find(event.number); refused != refused_writes_.end()) {
      // The broker may have appended the other batches of the request.
      const bool has_one_batch = request->partitions.size() == 1;
      refused->second = {event.peer, event.node,
                         has_one_batch ? records_->of(request->partitions[0].partition, request->partitions[0].batch)
                                       : Label("a batch")};
    }
  }
  for (; next_cause_ < moments_.size() && moments_[next_cause_].steps <= steps_; ++next_cause_) {
    const Moment& moment = moments_[next_cause_];
    if (moment.steps < steps_ || (!moment.fact && !moment.is_watch)) continue;
    const auto partition =
        moment.board == boards_.last() ? std::nullopt : std::optional(boards_.partitions()[moment.board]);
    causes_[next_cause_] = message_of(plan_.config, *records_, event, partition);
  }
}

void Scene::on_impairments(std::span<const sim::ImpairmentChange> changes) {
  for (const sim::ImpairmentChange& change : changes) {
    impairments_.apply(change);
    if (change.what.is_of_link()) links_.reset();
  }
}

void Scene::on_fault(const sim::AppliedFault& applied) {
  cluster_.on_fault(applied);
  ++steps_;
  if (!plan_.faults[applied.row].is_old_topic) is_outdated_.assign(is_outdated_.size(), true);
}

void Scene::on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) {
  cluster_.on_fact(at, fact);
  past_.on_fact(node, fact);
  if (const auto* configured = std::get_if<model::TopicConfigChanged>(&fact)) {
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
      if (plan_.config.partitions[model::index(boards_.partitions()[i])].topic != configured->topic) continue;
      partitions_[i].on_fact(*world_, node, fact);
      is_outdated_[i] = true;
    }
  }
  const std::optional<std::size_t> board = boards_.of(fact);
  if (board && *board < boards_.last()) {
    partitions_[*board].on_fact(*world_, node, fact);
    if (const auto* lost = std::get_if<model::RecordLost>(&fact))
      partitions_[*board].count_loss(sim::cause_of_loss(plan_, run_.outcome.faults, {at, node, fact}), lost->count);
    is_outdated_[*board] = true;
    return;
  }
  if (board) quorum_.on_fact(*world_, node, fact);
}

// Losses and broken invariants come from the first run, because some are found only at its end.
void Scene::take_findings(const Moment& moment) {
  for (; next_finding_ < findings_.size(); ++next_finding_) {
    const sim::RecordedFact& told = run_.outcome.facts[findings_[next_finding_]];
    const sim::Cause teller = run_.told_by[findings_[next_finding_]];
    if (told.at > std::max(moment.at, world_->now()) || (teller != sim::Cause() && run_.order(teller) >= steps_))
      return;
    on_fact(told.at, told.node, told.fact);
    const auto* broken = std::get_if<model::InvariantViolated>(&told.fact);
    if (broken == nullptr || frame_.alarms.size() == kAlarmsMax) continue;
    const auto row = static_cast<std::size_t>(broken->invariant);
    frame_.alarms.emplace_back("Invariant {} was broken: {}", model::invariants()[row].name,
                               run_.outcome.invariants[row].breach.what);
  }
}

// One step of the quorum can commit several states of a partition. The picture of a line shows the state that it tells.
const model::PartitionState* Scene::state_told_by(const Moment& moment) const {
  if (!moment.line || moment.board == boards_.last()) return nullptr;
  const model::PartitionState* state = nullptr;
  for (const std::size_t fact : lines_[*moment.line].facts) {
    const sim::RecordedFact& told = run_.outcome.facts[fact];
    const auto* changed = std::get_if<model::PartitionStateChanged>(&told.fact);
    if (changed == nullptr || changed->partition != boards_.partitions()[moment.board]) continue;
    state = told.at == world_->now() ? &changed->state : nullptr;
  }
  return state;
}

// The same step can fence a broker and unfence it again.
void Scene::show_fencing_told_by(const Moment& moment, std::vector<ServerView>& servers) const {
  if (!moment.line) return;
  for (const std::size_t fact : lines_[*moment.line].facts) {
    const sim::RecordedFact& told = run_.outcome.facts[fact];
    const auto* changed = std::get_if<model::BrokerChanged>(&told.fact);
    if (changed == nullptr || !changed->fenced || told.at != world_->now()) continue;
    ServerView& server = servers[static_cast<std::size_t>(changed->broker)];
    server.is_registered = false;
    server.session_note = Label("fenced");
    server.ring.reset();
  }
}

// Returns the view of the moment's own board.
BoardView Scene::take_boards(const Sight& sight, std::size_t moment) {
  const std::size_t subject = moments_[moment].board;
  BoardView shown;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    if (i != subject && !is_outdated_[i] && partitions_.size() > kPartitionsAlwaysTakenMax) continue;
    const model::PartitionState* told = i == subject ? state_told_by(moments_[moment]) : nullptr;
    BoardView view = partitions_[i].view(sight, servers_, told);
    film_.put(moment, i, view);
    is_outdated_[i] = told != nullptr || is_restless(view);
    if (i == subject) shown = std::move(view);
  }
  if (!plan_.config.is_kraft() && !partitions_.empty()) return shown;
  BoardView last = plan_.config.is_kraft() ? quorum_.view(sight, servers_) : brokers_board(sight, servers_);
  film_.put(moment, boards_.last(), last);
  if (subject == boards_.last()) shown = std::move(last);
  return shown;
}

std::string Scene::says(const Sight& sight, const Moment& moment, const BoardView& subject,
                        const ClusterView& cluster) {
  if (moment.fact) {
    const sim::RecordedFact told = whole_fact(run_, *moment.fact);
    std::string sentence = moment.board == boards_.last() ? quorum_says(sight, told.node, told.fact)
                                                          : partitions_[moment.board].says(sight, told.node, told.fact);
    const std::string name = moment.board == boards_.last() || boards_.last() == 1
                                 ? ""
                                 : plan_.config.name_of(boards_.partitions()[moment.board]);
    if (!sentence.empty()) return sentence.find(name) == std::string::npos ? name + ": " + sentence : sentence;
  }
  if (moment.is_watch) {
    const MessageView& news = frame_.messages.front();
    const std::string words = news.text.english();
    return fmt::format("A watch fires: ZooKeeper tells {} that{}.", sight.name(news.to), words.substr(words.find(' ')));
  }
  if (moment.refused_write != 0) {
    const RefusedWrite& write = refused_writes_.at(moment.refused_write);
    return fmt::format(
        "{} cannot append {}, so it closes the connection. With acks=0, {} gets no other sign of the loss.",
        sight.name(write.broker), write.records.english(), sight.name(write.producer));
  }
  const std::string of_cluster = cluster.headline.stress + cluster.headline.rest;
  const bool is_plain = cluster.is_healthy || cluster.headline.stress == cluster.partitions.stress;
  const bool has_own_news =
      subject.is_remarkable || (is_plain && (moment.board == boards_.last() || subject.alarm == Label("no leader")));
  std::string state = has_own_news                                      ? subject.summary.english()
                      : cluster.is_healthy && !subject.headline.empty() ? subject.headline
                                                                        : of_cluster;
  if (&moment == &moments_.back()) return "The run ends. " + state;
  const Ring* urgent = most_urgent(servers_, subject);
  const auto is_office_news = [](const ServerView& server) { return server.progress || server.is_zombie; };
  if (urgent == nullptr || model::has_any(servers_, is_office_news)) return state;
  const std::int64_t waiting = cluster.gauges.oldest_wait_us < sim::kLate.us ? 0 : cluster.gauges.waiting;
  return urgent->says +
         (waiting == 0 ? "" : fmt::format(" {} {}.", counted(waiting, "record"), waiting == 1 ? "waits" : "wait"));
}

// A state is explained by the latest faults in force, by the last fault, and by the lines that set the state.
void Scene::add_explaining_lines(const Moment& moment, ClusterView& cluster) {
  if (moment.line && moment.at.us >= 0) {
    const auto line = static_cast<std::int64_t>(*moment.line);
    if (moment.fault != 0) fault_lines_[moment.fault] = line;
    for (const std::size_t index : lines_[*moment.line].facts) {
      const model::Fact& fact = run_.outcome.facts[index].fact;
      if (std::holds_alternative<model::ControllerElected>(fact)) controller_line_ = line;
      const std::optional<std::size_t> board = boards_.of(fact);
      if (board &&
          model::contains(model::facts_of<model::PartitionStateChanged, model::QuorumRoleChanged>(), fact.index()))
        state_lines_[*board] = line;
    }
  }
  std::set<std::int64_t> lines;
  for (const sim::Impairment& one : impairments_.all()) {
    if (const auto told = fault_lines_.find(one.fault); told != fault_lines_.end()) lines.insert(told->second);
    if (lines.size() > 2) lines.erase(lines.begin());
  }
  if (!fault_lines_.empty()) lines.insert(fault_lines_.rbegin()->second);
  if (state_lines_.contains(moment.board)) lines.insert(state_lines_[moment.board]);
  if (controller_line_) lines.insert(*controller_line_);
  cluster.lines.assign(lines.begin(), lines.end());
}

ClusterView Scene::take_cluster(const Sight& sight, std::size_t index, const BoardView& subject) {
  std::vector<BrokerView> brokers = cluster_.brokers(sight);
  for (std::size_t i = 1; i < brokers.size(); ++i) {
    if (brokers_.empty() || brokers[i] != brokers_[i]) film_.put(index, i, brokers[i]);
  }
  brokers_ = std::move(brokers);
  const Moment& moment = moments_[index];
  ClusterView cluster = cluster_.view(sight, servers_);
  add_explaining_lines(moment, cluster);
  std::vector<std::string>& reasons = cluster.reasons;
  if (const Ring* urgent = most_urgent(servers_, subject)) {
    reasons.push_back(urgent->rule.empty() ? urgent->says : urgent->rule);
    if (urgent->due > sight.now) cluster.countdown = {urgent->due, urgent->expiry};
  }
  if (cluster.is_healthy || subject.alarm == Label("no leader"))
    reasons.insert(reasons.end(), subject.reasons.begin(), subject.reasons.end());
  if (moment.is_watch)
    reasons = {"A broker leaves a watch on a node in ZooKeeper, and ZooKeeper tells it once when that node changes."};
  if (moment.fact || moment.fault != 0) reasons.clear();
  if (moment.fault != 0) reasons = {"The scenario injects this step."};
  if (const std::string_view rule = moment.fact ? move_words(run_.outcome.facts[*moment.fact].fact).rule : "";
      !rule.empty())
    reasons.emplace_back(rule);
  if (moment.fault != 0) cluster.lines.clear();
  film_.put(index, cluster);
  return cluster;
}

void Scene::explain_repair(const Sight& sight, Moment& moment) {
  if (!moment.line || !moment.fact || lines_[*moment.line].facts.size() > 1) return;
  const sim::RecordedFact& told = run_.outcome.facts[*moment.fact];
  const auto* truncated = std::get_if<model::Truncated>(&told.fact);
  if (truncated == nullptr || boards_.of(truncated->partition) != moment.board) return;
  moment.remark = partitions_[moment.board].repair_words(sight, told.node, *truncated);
  if (!moment.remark.empty()) moment.drama = Drama::repaired;
}

// A record that was written by hand gets a stop for each of its moves, so that Next follows the record.
void Scene::weigh(const Sight& sight, Moment& moment) {
  using namespace model;
  if (!moment.fact) {
    if (moment.is_watch || moment.refused_write != 0 || !moment.label.empty()) moment.weight = Weight::news;
    return;
  }
  const sim::RecordedFact told = whole_fact(run_, *moment.fact);
  const auto is_one_of = [&](FactSet facts) { return contains(facts, told.fact.index()); };
  if (moment.board != boards_.last() && partitions_[moment.board].moves_extra_record(sight, told.node, told.fact)) {
    moment.weight = Weight::news;
    moment.label = fmt::format("{} {}", sight.name(told.node), move_words(told.fact).verb);
  } else if (!moment.is_aside && is_one_of(facts_of<VoteAnswered, BecameLeader>())) {
    moment.weight = Weight::news;
  } else if (!is_one_of(facts_of<RecordsAppended, RecordsConsumed, MetadataAppended>())) {
    moment.weight = Weight::minor;
  }
}

void Scene::take_picture(std::size_t index) {
  Moment& moment = moments_[index];
  const Sight sight{plan_, *world_, impairments_, *records_, std::max(moment.at, world_->now())};
  take_findings(moment);
  std::vector<ServerView> servers = server_views(sight, past_);
  show_fencing_told_by(moment, servers);
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (servers[i] == servers_[i]) continue;
    film_.put(index, i, servers[i]);
    if (servers[i].state != servers_[i].state || servers[i].owned != servers_[i].owned)
      is_outdated_.assign(is_outdated_.size(), true);
  }
  servers_ = std::move(servers);
  const BoardView subject = take_boards(sight, index);

  frame_.board = moment.board;
  if (moment.board != boards_.last()) frame_.partition = moment.board;
  frame_.registry = plan_.config.is_kraft() ? world_->controller() : model::kZooKeeper;
  if (!links_) links_ = impaired_links(plan_, run_.outcome.faults, impairments_);
  frame_.links = *links_;
  frame_.messages.clear();
  if (const std::optional<MessageView>& cause = causes_[index]) frame_.messages.push_back(*cause);
  if (moment.fact) {
    const sim::RecordedFact& told = run_.outcome.facts[*moment.fact];
    const model::NodeId sender = frame_.messages.empty() ? model::kNoNode : frame_.messages.front().from;
    if (const auto answer = answer_of(told.node, told.fact, sender)) frame_.messages.push_back(*answer);
  }
  if (moment.refused_write != 0) {
    const RefusedWrite& write = refused_writes_.at(moment.refused_write);
    frame_.messages = {{write.producer, write.broker, Label("Produce {}", write.records)},
                       {write.broker, write.producer, Label("Connection closed")}};
  }
  FrameView frame = frame_;
  if (const std::int64_t lost = cluster_.lost_unanswered(sight.now); lost > 0)
    frame.alarms.emplace_back("{} lost: with acks=0, a producer does not notice that", records_label(lost));
  film_.put(index, frame);
  const ClusterView cluster = take_cluster(sight, index, subject);

  moment.drama = drama_of(servers_, subject);
  if (!moment.line) {
    moment.says = says(sight, moment, subject, cluster);
    weigh(sight, moment);
  }
  explain_repair(sight, moment);
}

void Scene::write(JsonWriter& json) const {
  const model::ClusterConfig& config = plan_.config;
  json.begin_object();
  json.key("racks");
  json.begin_array();
  for (std::size_t i = 0; i < config.node_count(); ++i) json.value(plan_.place_of(model::node_id(i)));
  json.end_array();
  json.key("partitions");
  json.begin_array();
  for (const model::PartitionId partition : boards_.partitions()) json.value(config.name_of(partition));
  json.end_array();
  json.member("userBoards", boards_.of_users());
  json.member("allPartitions", count_user_partitions(config));
  json.member("internalPartitions", config.partitions.size() - count_user_partitions(config));
  json.member("otherPartitions", config.other_partitions.count);
  json.member("hasQuorum", config.is_kraft());
  json.member("hasTiles", config.brokers.size() > kBrokersWithoutTilesMax);
  json.member("isSmall", is_small(config));
  json.list("voters", std::vector<model::NodeId>(config.voters.begin(), config.voters.end()),
            [](model::NodeId id) { return model::number(id); });
  json.key("countChanges");
  json.begin_array();
  for (const CountChange& change : count_changes_) {
    json.begin_array();
    json.value(change.at.us);
    json.value(change.moment);
    for (const std::int64_t count : change.counts) json.value(count);
    json.end_array();
  }
  json.end_array();
  film_.write(json);
  json.end_object();
}

}  // namespace reports::scene
