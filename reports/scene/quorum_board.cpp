#include "reports/scene/quorum_board.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/text.h"
#include "reports/scene/log_cells.h"
#include "reports/scene/message_words.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;

// A word that fits a cell, for what a metadata record is about. A record that changes nothing has none.
struct RecordWord {
  const model::ClusterConfig& config;

  std::string of(model::PartitionId partition) const {
    constexpr std::size_t kLettersMax = 5;
    const std::string name = config.name_of(partition);
    return name.size() <= kLettersMax ? name : "part.";
  }
  std::string operator()(const model::NoOpRecord&) const { return ""; }
  std::string operator()(const model::RegisterControllerRecord& r) const { return config.name_of(r.controller); }
  std::string operator()(const model::TopicRecord&) const { return "topic"; }
  std::string operator()(const model::PartitionRecord& r) const { return of(r.partition); }
  std::string operator()(const model::PartitionChangeRecord& r) const { return of(r.partition); }
  std::string operator()(const model::ConfigRecord&) const { return "conf."; }
  std::string operator()(const model::FeatureLevelRecord&) const { return "feat."; }
  std::string operator()(const model::LeaderChangeRecord&) const { return "lead"; }
  std::string operator()(const model::VotersRecord&) const { return "voter"; }
  std::string operator()(const auto& about_broker) const { return config.name_of(about_broker.broker); }
};

std::string word_at(const model::ClusterConfig& config, const model::MetadataLog& log, model::Offset offset) {
  const std::size_t at = model::first_batch_at(log, offset);
  if (at == log.batches.size() || log.batches[at].base_offset > offset) return {};
  const model::MetadataBatch& batch = log.batches[at];
  return std::visit(RecordWord{config}, batch.records[static_cast<std::size_t>(offset - batch.base_offset)]);
}

// Words for an awake member of the quorum in each of its roles.
class MemberPainter {
 public:
  MemberPainter(const Sight& sight, const ServerView& server, RowView& row, BoardView& board)
      : sight_(sight),
        server_(server),
        row_(row),
        board_(board),
        member_(model::member_of(sight.node(row.node))),
        settings_(sight.plan.config.quorum) {}

  void operator()(const model::Leader& leader) {
    row_.look = server_.is_zombie ? "zombie" : "leader";
    row_.role = server_.is_zombie ? Label("believes it leads") : Label("leads");
    if (!server_.is_zombie) row_.term = quorum_epoch_label(row_.epoch);
    row_.detail = server_.is_zombie ? Label("{} is over", quorum_epoch_label(row_.epoch)) : Label("active controller");
    row_.asides = {Label("elected by {}", model::text_of(leader.granting, sight_.plan.config))};
    if (server_.is_zombie) row_.asides.emplace_back("in {}", quorum_epoch_label(row_.epoch));
    if (member_.memory->high_watermark < 0) row_.asides.push_back(Label("no high watermark yet").in(Layer::watermarks));
    const auto reachable = std::count_if(voters().begin(), voters().end(), [&](model::ReplicaKey voter) {
      return sight_.can_talk(row_.node, voter.node);
    });
    add_ring(model::TimerKind::quorum_check, settings_.controller_quorum_fetch_timeout * 3 / 2, reachable < majority(),
             reachable < majority() ? Label("resigns in") : Label("check-quorum timer"),
             "{} gets no fetches from a majority, and resigns if that lasts.");
  }
  void operator()(const model::Follower& follower) {
    row_.role = Label("follows {}", sight_.name(follower.leader));
    // Older versions forget their vote when they begin to follow.
    if (!is_voter() || member_.disk->election.voted.node != model::kNoNode) add_vote();
    const bool is_alone = !sight_.can_talk(row_.node, follower.leader);
    add_ring(model::TimerKind::quorum_fetch, settings_.controller_quorum_fetch_timeout, is_alone,
             is_alone ? Label("times out in") : Label("fetch timer"),
             "{} gets no answer from its leader, and waits for its fetch timeout.");
  }
  void operator()(const model::Candidate& candidate) {
    row_.role = Label("candidate");
    add_answers(candidate.answers, false);
    if (!candidate.backing_off) return add_election_ring();
    add_ring(model::TimerKind::quorum_backoff, settings_.controller_quorum_election_backoff_max, true,
             Label("tries again in"), "{} has not won, and waits for a random time before it tries again.");
  }
  void operator()(const model::Prospective& prospective) {
    row_.role = Label("prospective");
    add_answers(prospective.answers, true);
    add_election_ring();
  }
  void operator()(const model::Unattached&) {
    row_.role = Label("has no leader");
    add_vote();
    add_election_ring();
  }
  void operator()(const model::Resigned&) {
    row_.role = Label("resigned");
    add_election_ring();
  }

 private:
  const model::Voters& voters() const { return member_.memory->voters; }
  std::ptrdiff_t majority() const { return static_cast<std::ptrdiff_t>(voters().size() / 2 + 1); }
  bool is_voter() const { return model::nodes_of(voters()).contains(row_.node); }

  void add_ring(model::TimerKind timer, model::Duration span, bool is_urgent, const Label& label,
                std::string_view says) {
    const std::optional<sim::Time> due = sight_.world.due(row_.node, {timer, 0});
    if (!due || !is_voter()) return;
    row_.ring = {*due, span, is_urgent, label,
                 is_urgent ? fmt::format(fmt::runtime(says), sight_.name(row_.node)) : ""};
    if (is_urgent) row_.ring->expiry = fmt::format("the election timer of {} runs out", sight_.name(row_.node));
  }

  void add_election_ring() {
    add_ring(model::TimerKind::quorum_election, settings_.controller_quorum_election_timeout * 2, true,
             Label("election in"),
             std::holds_alternative<model::Unattached>(member_.memory->state)
                 ? "{} knows no leader, and waits for its election timer."
                 : "{} is not a leader, and waits for votes or for the next election.");
  }

  void add_vote() {
    const NodeId voted = member_.disk->election.voted.node;
    if (!is_voter()) {
      row_.asides = {Label("observer"), Label("has no vote")};
    } else {
      row_.asides = {voted == model::kNoNode ? Label("has not voted") : Label("voted for {}", sight_.name(voted)),
                     Label("in {}", quorum_epoch_label(row_.epoch))};
    }
  }

  void add_answers(const model::SmallVec<model::VoterAnswer, 5>& answers, bool is_pre_vote) {
    row_.look = "candidate";
    const auto is_awake = [&](model::ReplicaKey voter) { return sight_.is_awake(voter.node); };
    board_.is_stuck |= std::count_if(voters().begin(), voters().end(), is_awake) < majority();
    std::vector<Label> granted, refused;
    for (const model::VoterAnswer& answer : answers) {
      const Label name = answer.voter == row_.node ? Label("its own") : Label::verbatim(sight_.name(answer.voter));
      if (answer.vote == model::Vote::granted) granted.push_back(name);
      if (answer.vote == model::Vote::rejected) refused.push_back(name);
      if (answer.vote != model::Vote::unrecorded || !sight_.world.is_running(answer.voter)) continue;
      board_.messages.push_back({row_.node, answer.voter,
                                 vote_request_words(row_.epoch, member_.disk->log.end(), is_pre_vote),
                                 !sight_.can_talk(row_.node, answer.voter)});
    }
    const std::int64_t votes = std::ssize(granted);
    row_.asides = {is_pre_vote ? Label("{} pre-vote{} of {} needed", votes, plural(votes), majority())
                               : Label("{} vote{} of {} needed", votes, plural(votes), majority()),
                   with_commas(granted)};
    if (!refused.empty()) row_.asides.emplace_back("refused by {}", with_commas(refused));
  }

  const Sight& sight_;
  const ServerView& server_;
  RowView& row_;
  BoardView& board_;
  model::QuorumMember member_;
  const model::QuorumSettings& settings_;
};

// A sentence about a running voter that still leads in an earlier epoch than `leader`. Empty if there is none.
std::string zombie_words(const Sight& sight, NodeId leader) {
  const model::RaftMemory* successor = model::member_of(sight.node(leader)).memory;
  if (successor == nullptr) return {};
  for (const NodeId voter : model::nodes_of(successor->voters)) {
    const model::RaftMemory* memory = model::member_of(sight.node(voter)).memory;
    if (sight.is_awake(voter) && memory != nullptr && model::is_leader(*memory) && memory->epoch < successor->epoch) {
      return fmt::format(" {} still believes that it leads, but cannot commit without a majority.", sight.name(voter));
    }
  }
  return {};
}

}  // namespace

QuorumBoard::QuorumBoard(const model::ClusterConfig& config) {
  for (const NodeId voter : config.voters) logs_[voter];
  for (std::int32_t number = 1; number <= config.controllers; ++number) logs_[config.controller(number)];
}

void QuorumBoard::on_fact(const sim::World& world, NodeId node, const model::Fact& fact) {
  const auto log = logs_.find(node);
  if (log == logs_.end()) return;
  if (std::holds_alternative<model::MetadataAppended>(fact)) {
    log->second.follow(model::raft_disk_of(world.nodes()[static_cast<std::size_t>(node)])->log);
  } else if (const auto* truncated = std::get_if<model::MetadataTruncated>(&fact)) {
    log->second.cut(truncated->to, Label("truncated"), {});
  } else if (const auto* wiped = std::get_if<model::MetadataLogLost>(&fact)) {
    log->second.cut(wiped->to, Label("gone from the disk"), {});
  } else if (const auto* snapshot = std::get_if<model::MetadataSnapshot>(&fact)) {
    if (snapshot->loaded) log->second.cut(0, {}, {});
  }
}

BoardView QuorumBoard::view(const Sight& sight, const std::vector<ServerView>& servers) {
  const model::ClusterConfig& config = sight.plan.config;
  BoardView board{.summary = Label("The metadata quorum has no leader."), .alarm = Label("no leader")};
  std::vector<DrawnLog> logs;
  for (auto& [node, copy] : logs_) {
    const ServerView& server = servers[static_cast<std::size_t>(node)];
    const model::RaftDisk* disk = model::raft_disk_of(sight.node(node));
    const model::RaftMemory* memory = model::member_of(sight.node(node)).memory;
    RowView row{.node = node, .role = Label("starting")};
    DrawnLog log{.copy = &copy, .is_on_disk = !sight.world.is_running(node), .name_epoch = quorum_epoch_label};
    if (disk != nullptr) {
      copy.follow(disk->log);
      copy.review({});
      row.epoch = disk->election.epoch;
      row.detail = quorum_epoch_label(row.epoch);
      if (disk->election.leader == node) row.detail = Label("led in {}", row.detail);
      log.start = disk->log.start;
      log.name_at = [&config, disk](model::Offset offset) { return word_at(config, disk->log, offset); };
    }
    const bool is_member = memory != nullptr && memory->running;
    if (is_member) log.high_watermark = memory->high_watermark;
    log.is_leader = !server.badge.empty() && !server.is_zombie;
    if (!show_stopped(server, row) && is_member) std::visit(MemberPainter(sight, server, row, board), memory->state);
    if (log.is_leader) {
      const Label leads = sight.is_awake(node)
                              ? Label("{} leads the metadata quorum", sight.name(node))
                              : Label("{} is paused, but still leads the metadata quorum", sight.name(node));
      board.summary =
          Label("{}.", Label("{} in {}", leads, quorum_epoch_label(row.epoch)).in(Layer::controller_epochs, leads));
      board.alarm = {};
    }

    board.rows.push_back(std::move(row));
    logs.push_back(std::move(log));
  }
  draw_logs(config, logs, {}, board);
  return board;
}

std::string quorum_says(const Sight& sight, NodeId node, const model::Fact& fact) {
  const std::string who = sight.name(node);
  if (const auto* appended = std::get_if<model::MetadataAppended>(&fact)) {
    const std::string what = counted(appended->count, "metadata record");
    return appended->as_leader ? fmt::format("{} appends {}.", who, what)
                               : fmt::format("{} copies {} from the leader.", who, what);
  }
  if (const auto* moved = std::get_if<model::MetadataHighWatermarkMoved>(&fact)) {
    return fmt::format("A majority has the metadata log up to offset {}, so {} commits it.{}",
                       grouped(static_cast<std::uint64_t>(moved->to)), who, zombie_words(sight, node));
  }
  if (const auto* vote = std::get_if<model::VoteAnswered>(&fact)) {
    return fmt::format("{} {} its {} to {}.", who, vote->granted ? "gives" : "refuses",
                       vote->pre_vote ? "pre-vote" : "vote", sight.name(vote->candidate));
  }
  return {};
}

}  // namespace reports::scene
