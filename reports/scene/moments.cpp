#include "reports/scene/moments.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/data/sizes.h"
#include "model/invariants/invariant.h"
#include "reports/scene/move_words.h"
#include "reports/scene/record_names.h"
#include "reports/story/fault_words.h"
#include "reports/story/plain_faults.h"

namespace reports::scene {
namespace {

constexpr std::int64_t kTicksMax = 120, kMovesOfRun = 300, kMovesMin = 30, kMovesOfAllBoards = 2'400;
// Moves are taken in bursts of at least this length, so that a thinned run still shows the whole way of one record.
constexpr std::int64_t kMovesOfBurst = 6, kMovesSavedMax = 24;
constexpr model::Duration kSummedUpMax = model::milliseconds(100);

std::size_t steps_until(const sim::CausalRun& run, sim::Time at) {
  const auto& faults = run.outcome.faults;
  const auto events = std::partition_point(run.events.begin(), run.events.end(),
                                           [&](const sim::CausalEvent& event) { return event.at <= at; });
  const auto applied = std::partition_point(faults.begin(), faults.end(),
                                            [&](const sim::RecordedFault& fault) { return fault.applied.at <= at; });
  return static_cast<std::size_t>((events - run.events.begin()) + (applied - faults.begin()));
}

// Empty for a fact that only the end of the run revealed.
std::optional<std::size_t> steps_with_fact(const sim::CausalRun& run, std::size_t fact) {
  const sim::Cause teller = run.told_by[fact];
  if (teller == sim::Cause() || run.at(teller) != run.outcome.facts[fact].at) return std::nullopt;
  return run.order(teller) + 1;
}

// The fault that a line tells. The search begins at `next` and moves it on.
std::optional<std::size_t> fault_of_line(const sim::Plan& plan, const sim::Outcome& outcome, const Line& line,
                                         std::size_t& next) {
  if (!line.facts.empty()) return std::nullopt;
  while (next < outcome.faults.size() && outcome.faults[next].applied.at < line.at) ++next;
  for (std::size_t i = next; i < outcome.faults.size() && outcome.faults[i].applied.at == line.at; ++i) {
    if (!line.what.starts_with(fault_text(plan, outcome.faults[i].applied))) continue;
    next = i + 1;
    return i;
  }
  return std::nullopt;
}

struct FirstRecord {
  std::size_t board = 0;
  sim::Time at;
};

// Returns an entry for each board whose log gets records, in the order of time.
std::vector<FirstRecord> first_records(const sim::Outcome& outcome, const Boards& boards) {
  std::vector<FirstRecord> written;
  std::vector<bool> is_listed(boards.last());
  for (const sim::RecordedFact& told : outcome.facts) {
    const auto* appended = std::get_if<model::RecordsAppended>(&told.fact);
    const auto board = appended == nullptr ? std::nullopt : boards.of(appended->partition);
    if (!board || boards.is_internal(*board) || is_listed[*board]) continue;
    is_listed[*board] = true;
    written.push_back({*board, told.at});
  }
  return written;
}

// The picture does not begin with a log that stays empty.
std::size_t first_of(const std::vector<FirstRecord>& written) { return written.empty() ? 0 : written.front().board; }

// Follows the story from board to board. It stays on a board as long as the lines can be seen there.
class SubjectFinder {
 public:
  SubjectFinder(const sim::Plan& plan, const Boards& boards, const std::vector<FirstRecord>& written)
      : plan_(plan), boards_(boards), written_(written), board_(first_of(written)), partition_(board_) {}

  std::size_t board() const { return board_; }

  void follow(const sim::Outcome& outcome, const Line& line) {
    if (follow_group(outcome, line)) return;
    std::optional<std::size_t> first;
    for (const std::size_t fact : line.facts) {
      const std::optional<std::size_t> board = boards_.of(outcome.facts[fact].fact);
      if (board == board_) return;
      if (board && (!first || (boards_.is_internal(*first) && *board < boards_.of_users()))) first = board;
    }
    if (first) return show(*first);
    const model::Fact& fact = outcome.facts[line.facts.front()].fact;
    if (const auto* changed = std::get_if<model::BrokerChanged>(&fact)) show_broker(changed->broker, line.at);
    if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact)) show_broker(closed->owner, line.at);
  }

  void follow(const sim::AppliedFault& applied) {
    const sim::Fault& fault = plan_.faults[applied.row];
    if (fault.kind == sim::FaultKind::elect || fault.kind == sim::FaultKind::reassign) {
      return show(boards_.of(fault.partition).value_or(board_));
    }
    const std::vector<model::NodeId>& nodes = targets_of(applied);
    if (nodes.empty()) return;
    if (plan_.config.is_consumer(nodes.front())) return show_member(nodes.front());
    if (plan_.config.is_controller(nodes.front())) return show(boards_.last());
    if (board_ != boards_.last() || !plan_.config.voters.contains(nodes.front()))
      show_broker(nodes.front(), applied.at);
  }

 private:
  void show(std::size_t board) {
    board_ = board;
    if (board != boards_.last()) partition_ = board;
  }

  // A group's lines are drawn with the partition that has lost its reader, instead of the log of the group's offsets.
  // Returns whether the line has been dealt with.
  bool follow_group(const sim::Outcome& outcome, const Line& line) {
    using namespace model;
    if (line.facts.empty()) {
      if (unread_) show(*unread_);
      return true;
    }
    for (const std::size_t index : line.facts) {
      const sim::RecordedFact& told = outcome.facts[index];
      if (const auto* removed = std::get_if<MemberRemoved>(&told.fact)) show_member(removed->consumer);
      if (!std::holds_alternative<PartitionAssigned>(told.fact)) continue;
      if (const auto board = boards_.of(told.fact)) owned_[told.node] = *board;
    }
    const sim::RecordedFact& first = outcome.facts[line.facts.front()];
    const std::optional<std::size_t> own = boards_.of(first.fact);
    if (unread_ && own && boards_.is_internal(*own) && plan_.config.is_consumer(first.node)) return true;
    const std::size_t kind = first.fact.index();
    if (contains(facts_of<GroupStateChanged, MemberRemoved, CommitChecked, PartitionsRevoked>(), kind)) return true;
    if (!contains(facts_of<PartitionAssigned>(), kind)) unread_.reset();
    return false;
  }

  void show_member(model::NodeId consumer) {
    const auto owned = owned_.find(consumer);
    if (owned == owned_.end()) return;
    unread_ = owned->second;
    show(owned->second);
  }

  bool hosts(model::NodeId broker, std::size_t board) const {
    const model::PartitionId partition = boards_.partitions()[board];
    const auto number = static_cast<std::size_t>(plan_.config.partitions[model::index(partition)].number);
    return plan_.config.topic_of(partition).assignment[number].contains(broker);
  }

  // Prefers the partition that was shown last, unless its log is still empty and another log of the broker is not.
  void show_broker(model::NodeId broker, sim::Time now) {
    if (!plan_.config.is_broker(broker) || boards_.partitions().empty()) return;
    const auto shown = std::ranges::find(written_, partition_, &FirstRecord::board);
    if (shown == written_.end() || shown->at > now) {
      for (const FirstRecord& first : written_) {
        if (first.at <= now && hosts(broker, first.board)) return show(first.board);
      }
    }
    if (hosts(broker, partition_)) return show(partition_);
    for (std::size_t board = 0; board < boards_.last(); ++board) {
      if (hosts(broker, board)) return show(board);
    }
  }

  const sim::Plan& plan_;
  const Boards& boards_;
  const std::vector<FirstRecord>& written_;
  std::size_t board_ = 0, partition_ = 0;       // the subject, and the last subject that was a partition
  std::map<model::NodeId, std::size_t> owned_;  // the board that each member was assigned last
  std::optional<std::size_t> unread_;           // the board of the member that has just failed
};

void show_summed_up_steps(const sim::CausalRun& run, const Line& line, std::size_t next_steps, Moment& stop) {
  for (const std::size_t fact : line.facts) {
    const std::size_t steps = steps_with_fact(run, fact).value_or(0);
    if (steps >= next_steps || run.outcome.facts[fact].at - line.at > kSummedUpMax) continue;
    stop.shown_steps = std::max(stop.shown_steps, steps);
  }
}

std::vector<Moment> stops_of(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
                             const Boards& boards, const std::vector<FirstRecord>& written) {
  std::vector<Moment> stops;
  std::vector<bool> has_own_step;
  SubjectFinder subject(plan, boards, written);
  const auto created = std::find_if(run.outcome.facts.begin(), run.outcome.facts.end(), [](const auto& told) {
    return std::holds_alternative<model::TopicCreated>(told.fact);
  });
  const sim::Time first_topic = created == run.outcome.facts.end() ? plan.until : created->at;
  std::size_t next_fault = 0;
  for (const Line& line : lines) {
    Moment stop{.at = line.at, .line = stops.size()};
    std::optional<std::size_t> steps;
    if (const auto fault = fault_of_line(plan, run.outcome, line, next_fault)) {
      steps = run.fault_orders[*fault] + 1;
      stop.fault = static_cast<std::uint32_t>(*fault + 1);
      subject.follow(run.outcome.faults[*fault].applied);
    } else {
      subject.follow(run.outcome, line);
    }
    if (!line.facts.empty() && run.outcome.facts[line.facts.front()].at == line.at) {
      stop.fact = line.facts.front();
      steps = steps_with_fact(run, line.facts.front());
    }
    stop.steps = steps ? *steps : steps_until(run, line.at);
    // A quorum elects its first leader before any topic exists. Without records, its log is the one to open on.
    const bool is_before_topics =
        plan.config.is_kraft() && (line.at < first_topic || (line.at.us < 0 && plan.config.producers.empty()));
    stop.board = is_before_topics ? boards.last() : subject.board();
    has_own_step.push_back(steps.has_value());
    stops.push_back(stop);
  }
  // Lines of one instant are not always in the order of their steps, and the picture never goes back.
  for (std::size_t i = stops.size(); i-- > 1;) {
    if (!has_own_step[i - 1]) stops[i - 1].steps = std::min(stops[i - 1].steps, stops[i].steps);
  }
  for (std::size_t i = 1; i < stops.size(); ++i) stops[i].steps = std::max(stops[i].steps, stops[i - 1].steps);
  for (std::size_t i = 0; i < stops.size(); ++i) {
    stops[i].shown_steps = stops[i].steps;
    show_summed_up_steps(run, lines[i], i + 1 < stops.size() ? stops[i + 1].steps : SIZE_MAX, stops[i]);
  }
  return stops;
}

bool is_visible_move(const model::ClusterConfig& config, const model::Fact& fact) {
  const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact);
  if (moved != nullptr && !moved->as_leader) return config.partitions.size() == 1 && moved->to > moved->from;
  return !move_words(fact).verb.empty();
}

// Whether the fact appends, commits or reads one of the acknowledged records.
bool moves_any_of(const model::Fact& fact, const model::RecordsAcknowledged& done) {
  const auto overlaps = [&](model::PartitionId partition, model::Offset from, model::Offset to) {
    return partition == done.partition && done.base_offset >= 0 && from < done.base_offset + done.count &&
           done.base_offset < to;
  };
  if (const auto* appended = std::get_if<model::RecordsAppended>(&fact))
    return overlaps(appended->partition, appended->base_offset, appended->base_offset + appended->count);
  if (const auto* read = std::get_if<model::RecordsConsumed>(&fact))
    return overlaps(read->partition, read->base_offset, read->base_offset + read->count);
  const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact);
  return moved != nullptr && moved->as_leader && overlaps(moved->partition, moved->from, moved->to);
}

// Adds the moves that may belong to a record of "also_at". Facts name only the first record of a batch, so each
// partition has a candidate, and the scene finds the right one. A record without an acknowledged offset can only be
// among the first moves after its time.
void add_moves_of_record(const sim::Outcome& outcome, model::NodeId producer, std::int32_t value, sim::Time due,
                         std::set<std::size_t>& moves) {
  const auto& facts = outcome.facts;
  const auto first =
      static_cast<std::size_t>(std::ranges::lower_bound(facts, due, {}, &sim::RecordedFact::at) - facts.begin());
  std::map<model::PartitionId, std::size_t> candidates;
  for (std::size_t i = first; i < facts.size(); ++i) {
    const auto* done = std::get_if<model::RecordsAcknowledged>(&facts[i].fact);
    if (done != nullptr && facts[i].node == producer && done->first_value <= value) candidates[done->partition] = i;
  }
  std::int64_t unproven = kMovesSavedMax;
  for (std::size_t i = first; i < facts.size(); ++i) {
    const model::PartitionId* partition = model::partition_of(facts[i].fact);
    if (partition == nullptr || move_words(facts[i].fact).verb.empty()) continue;
    const auto done = candidates.find(*partition);
    const bool is_candidate =
        done != candidates.end() &&
        (done->second == i ||
         moves_any_of(facts[i].fact, std::get<model::RecordsAcknowledged>(facts[done->second].fact)));
    if (unproven-- > 0 || is_candidate) moves.insert(i);
  }
}

// Returns indexes into Outcome::facts.
std::set<std::size_t> moves_of_extra_records(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::set<std::size_t> moves;
  for (const sim::Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    const model::ProducerConfig& producer = plan.config.producer(start.node);
    for (const std::int32_t value : values_of_extra_records(producer))
      add_moves_of_record(outcome, start.node, value, start.at + producer.due_after(value), moves);
  }
  return moves;
}

// The allowance of moves grows evenly with time, and a move uses one up. That thins a run without looking ahead.
void add_moves(const sim::Plan& plan, const sim::CausalRun& run, const Boards& boards, std::size_t first_board,
               std::vector<Moment>& moments) {
  const std::size_t stops = moments.size();
  const auto sampled = static_cast<std::int64_t>(boards.last() + plan.config.brokers.size() / 8 + 1);
  const std::int64_t moves = std::clamp(kMovesOfAllBoards / sampled, kMovesMin, kMovesOfRun);
  const std::int64_t price = std::max<std::int64_t>(plan.until.us / moves, 1);
  struct Allowance {
    std::int64_t spent_until = 0;
    bool is_in_burst = false;
  };
  // The other partitions get only the moves that the log of the story leaves.
  Allowance of_story{-kMovesSavedMax * price}, of_others = of_story;
  const bool shows_all = is_small(plan.config);
  // A run without faults has hardly any story, so Next goes from move to move.
  const bool is_quiet = shows_all && (run.outcome.faults.empty() || run.outcome.faults.back().applied.at.us < 0);
  const std::set<std::size_t> followed = moves_of_extra_records(plan, run.outcome);
  std::set<std::pair<std::size_t, std::optional<std::size_t>>> shown;  // the steps and boards of followed moves
  std::size_t next_stop = 0, taken = 0, board = first_board;
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const sim::RecordedFact& told = run.outcome.facts[i];
    if (told.at.us < 0 || !is_visible_move(plan.config, told.fact)) continue;
    const std::size_t steps = steps_with_fact(run, i).value_or(0);
    for (; next_stop < stops && moments[next_stop].steps <= steps; ++next_stop) {
      board = moments[next_stop].board;
      taken = std::max(taken, moments[next_stop].shown_steps);
    }
    const std::optional<std::size_t> own = boards.of(told.fact);
    const bool is_aside = own && own != board && *own < boards.of_users() && (shows_all || followed.contains(i));
    // One request can carry the batches of several partitions, and any of them may have the followed record.
    const bool shares_step = steps == taken && followed.contains(i) && !shown.contains({steps, own});
    if ((steps <= taken && !shares_step) || (own != board && !is_aside)) continue;
    const bool is_observer =
        own == boards.last() && !plan.config.is_controller(told.node) && !plan.config.voters.contains(told.node);
    if (is_observer) continue;
    auto& [spent_until, is_in_burst] = is_aside ? of_others : of_story;
    spent_until = std::max(spent_until, told.at.us - kMovesSavedMax * price);
    is_in_burst = told.at.us - spent_until >= (is_in_burst ? 1 : kMovesOfBurst) * price;
    if (!is_in_burst && !followed.contains(i)) continue;
    if (is_in_burst) spent_until += price;
    if (is_in_burst && !is_aside) of_others.spent_until += price;
    taken = steps;
    if (followed.contains(i)) shown.emplace(steps, own);
    moments.push_back(
        {.at = told.at, .steps = steps, .shown_steps = steps, .fact = i, .board = *own, .is_aside = is_aside});
    if (is_quiet)
      moments.back().label = fmt::format("{} {}", plan.config.name_of(told.node), move_words(told.fact).verb);
  }
}

// The page opens at such a moment, so that the reader sees the cluster before anything happens to it.
void add_moments_before_faults(const sim::CausalRun& run, std::vector<Moment>& moments) {
  for (std::size_t i = 0; i < run.fault_orders.size(); ++i) {
    const sim::Time at = run.outcome.faults[i].applied.at;
    if (at.us < 0 || (i > 0 && run.outcome.faults[i - 1].applied.at == at)) continue;
    moments.push_back({.at = at, .steps = run.fault_orders[i], .shown_steps = run.fault_orders[i]});
  }
}

// A broker refuses a write with acks=0 by closing the connection. No fact reports that, so the story has no line for
// it.
void add_refused_writes(const sim::Plan& plan, const sim::CausalRun& run, std::vector<Moment>& moments) {
  const std::size_t produce = model::Body(model::ProduceRequest{}).index();
  sim::Time next{0};
  for (const sim::CausalEvent& closed : run.events) {
    if (closed.kind != sim::EventKind::disconnected || closed.at < next || !closed.cause.is_event()) continue;
    const sim::CausalEvent& write = run.event(closed.cause.event());
    if (write.kind != sim::EventKind::message || write.body != produce) continue;
    if (write.peer != closed.node || plan.config.is_real(closed.node) ||
        plan.config.producer(closed.node).acks != model::Acks::none)
      continue;
    const std::size_t steps = closed.order + 1;
    moments.push_back({.at = closed.at, .steps = steps, .shown_steps = steps, .refused_write = closed.cause.event()});
    next = {closed.at.us + plan.until.us / kTicksMax};
  }
}

// The watches that the end of a session fires, and the middle of a new controller's reload.
void add_zookeeper_news(const sim::Plan& plan, const sim::CausalRun& run, std::vector<Moment>& moments) {
  constexpr int kWatchesOfStepMax = 3;
  const std::size_t watch = model::Body(model::ZkEvent{}).index();
  const model::Duration reload = plan.config.other_partitions.read * plan.config.partitions_to_reload();
  std::map<std::uint64_t, int> fired;
  for (const sim::CausalEvent& event : run.events) {
    if (event.at.us < 0 || !event.cause.is_event()) continue;
    const sim::CausalEvent& cause = run.event(event.cause.event());
    if (event.kind == sim::EventKind::timer && event.timer.kind == model::TimerKind::take_time &&
        reload >= sim::kLate && event.at - cause.at >= reload) {
      const std::size_t steps = steps_until(run, cause.at + reload / 2);
      moments.push_back({.at = cause.at + reload / 2,
                         .steps = steps,
                         .shown_steps = steps,
                         .label = plan.config.name_of(event.node) + " loads partitions"});
    }
    if (event.kind != sim::EventKind::message || event.body != watch) continue;
    const auto told = std::span(run.outcome.facts).subspan(cause.facts_begin, cause.facts_end - cause.facts_begin);
    const auto ends_session = [](const auto& one) { return std::holds_alternative<model::ZkSessionClosed>(one.fact); };
    if (std::ranges::any_of(told, ends_session) && ++fired[event.cause.event()] <= kWatchesOfStepMax)
      moments.push_back({.at = event.at, .steps = event.order + 1, .shown_steps = event.order + 1, .is_watch = true});
  }
}

// A long reassignment gets a stop after each quarter.
void add_copy_stops(const sim::CausalRun& run, std::vector<Moment>& moments) {
  const sim::Series& series = run.outcome.impact.series;
  std::int64_t most = 0, quarters = 0;
  for (std::size_t i = 0; i < series.samples.size(); ++i) {
    const std::int64_t left = series.samples[i].bytes_to_move;
    if (left == 0 || left > most) std::tie(most, quarters) = std::pair(left, 3);
    if (left == 0 || left > most / 4 * quarters) continue;
    while (left <= most / 4 * quarters) --quarters;
    const sim::Time at = sim::Time{0} + series.step * static_cast<std::int64_t>(i);
    const std::size_t steps = steps_until(run, at);
    moments.push_back({.at = at, .steps = steps, .shown_steps = steps, .label = model::bytes_text(left) + " left"});
  }
}

std::vector<sim::Time> ticks_of(const sim::Plan& plan, std::vector<sim::Time> times) {
  const std::int64_t second = model::seconds(1).us;
  const std::int64_t apart = second * std::max<std::int64_t>((plan.until.us / second + kTicksMax - 1) / kTicksMax, 1);
  for (std::int64_t us = 0; us < plan.until.us; us += apart) times.push_back({us});
  times.push_back(plan.until);
  std::erase_if(times, [&](sim::Time at) { return at < plan.begins || at > plan.until; });
  std::sort(times.begin(), times.end());
  times.erase(std::unique(times.begin(), times.end()), times.end());
  return times;
}

}  // namespace

std::vector<std::uint32_t> faults_of_lines(const sim::Plan& plan, const sim::Outcome& outcome,
                                           const std::vector<Line>& lines) {
  std::vector<std::uint32_t> numbers;
  std::size_t next = 0;
  for (const Line& line : lines) {
    const std::optional<std::size_t> fault = fault_of_line(plan, outcome, line, next);
    numbers.push_back(fault ? static_cast<std::uint32_t>(*fault + 1) : 0);
  }
  return numbers;
}

std::vector<Moment> choose_moments(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
                                   const Boards& boards, const std::vector<sim::Time>& times) {
  const std::vector<FirstRecord> written = first_records(run.outcome, boards);
  const std::size_t first_board = first_of(written);
  std::vector<Moment> moments = stops_of(plan, run, lines, boards, written);
  add_moves(plan, run, boards, first_board, moments);
  add_moments_before_faults(run, moments);
  add_refused_writes(plan, run, moments);
  add_zookeeper_news(plan, run, moments);
  add_copy_stops(run, moments);
  for (const sim::Time at : ticks_of(plan, times)) {
    const std::size_t steps = steps_until(run, at);
    moments.push_back({.at = at, .steps = steps, .shown_steps = steps});
  }
  model::stable_sort(
      moments, [](const Moment& a, const Moment& b) { return std::tie(a.at, a.steps) < std::tie(b.at, b.steps); });
  std::size_t shown = 0, board = first_board;
  for (Moment& moment : moments) {
    if (moment.line) board = moment.board;

    if (!moment.is_aside) moment.board = board;
    moment.shown_steps = shown = std::max(shown, moment.shown_steps);
  }
  return moments;
}

}  // namespace reports::scene
