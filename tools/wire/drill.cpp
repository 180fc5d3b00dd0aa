#include "tools/wire/drill.h"

#include <fmt/format.h>

#include <algorithm>

namespace wire {
namespace {

using model::seconds;

constexpr model::Duration kMargin = seconds(3);  // by which a failure outlasts a failover or the exit
constexpr model::Duration kRestartTime = seconds(2);
// librdkafka waits up to 10 s before it connects again, and a broker needs seconds to start.
constexpr model::Duration kReconnectTime = seconds(20);

constexpr model::Duration kSilence = seconds(10);  // at the end of the first row, after an output that is finite

bool is_kill_at_commit(Failure failure) {
  return failure == Failure::kill_before_commit || failure == Failure::kill_after_commit;
}

// Those that are not tied to a commit wait until Drill::strike gives them a time.
std::optional<sim::ApplicationFault> fault_of_application(const DrillSettings& settings) {
  using Kind = sim::ApplicationFault::Kind;
  using Trigger = sim::ApplicationFault::Trigger;
  constexpr sim::Time kNever{INT64_MAX};
  const Failure failure = settings.row.failure;
  if (failure == Failure::kill_before_commit)
    return {{"crash application before commit", Kind::crash, kRestartTime, {}, Trigger::before_commit}};
  if (failure == Failure::kill_after_commit)
    return {{"crash application after commit", Kind::crash, kRestartTime, {}, Trigger::after_commit}};
  // By default, the writes wait longer than Kafka's auto.commit.interval.ms.
  if (failure == Failure::kill_while_writing)
    return {{"crash application while its writes wait",
             Kind::crash,
             kRestartTime,
             {},
             Trigger::waiting_writes,
             kNever,
             {settings.fault_duration.us / 2}}};
  if (failure == Failure::restart)
    return {{"restart application", Kind::restart, kRestartTime, {}, Trigger::time, kNever}};
  if (failure == Failure::rebalance) return {{"another member joins", Kind::visit, {}, {}, Trigger::time, kNever}};
  return std::nullopt;
}

}  // namespace

std::string_view obstacle_to(Failure failure, const Habits& habits) {
  if (failure == Failure::zombie && !habits.has_followers) return "its partitions have one replica";
  if ((failure == Failure::exit || failure == Failure::kill_while_writing) && habits.written == 0)
    return habits.count.outputs.empty() ? "the program writes nothing" : "the program writes only when it stops";
  if (habits.exits && !habits.reads_input && failure == Failure::kill_while_writing) return "the program is no service";
  if (failure == Failure::exit && !habits.exits) return "the program did not exit (--until waits longer)";
  if ((failure == Failure::coordinator || failure == Failure::rebalance || is_kill_at_commit(failure)) &&
      !habits.has_group)
    return "the program reads in no group";
  if ((failure == Failure::coordinator || failure == Failure::kill_after_commit) && !habits.commits)
    return habits.count.lag ? "the program commits only when it stops" : "the program commits nothing";
  if (failure == Failure::rebalance && !habits.count.takes_visitor)
    return "the group's assignor needs data that only a real member has";
  if (failure == Failure::restart && habits.exits) return "the program is no service";
  return "";
}

model::Duration usual_fault_duration(const model::ClusterConfig& config) {
  return std::max(seconds(12), time_to_notice(config) + kMargin);
}

Drill::Drill(LiveCluster& cluster, Gateway& gateway, const DrillSettings& settings)
    : cluster_(cluster), gateway_(gateway), activity_(gateway.activity()), settings_(settings) {
  sim::Session& session = cluster.session();
  session.drill = settings.row.name;
  session.is_strict = true;
  const std::optional<sim::ApplicationFault> fault = fault_of_application(settings);
  if (fault) session.application_faults = {*fault};
}

std::optional<sim::Time> Drill::work_begin() const {
  return settings_.habits.reads_input || !activity_.first_write ? activity_.first_delivery : activity_.first_write;
}

void Drill::postpone() { not_before_ = cluster_.world().now() + model::microseconds(1); }

// A failure strikes together with a record, in the first quarter of the work. A write is preferred to a read.
bool Drill::is_due() const {
  const Habits& habits = settings_.habits;
  const Failure failure = settings_.row.failure;
  const std::optional<sim::Time> begin = work_begin();
  if (failure == Failure::exit)
    return activity_.written > habits.written_before_last_second ||
           (begin && activity_.last_write >= *begin + habits.last_write - kShortly);
  const model::Duration delay =
      habits.last_record < kShortly ? model::Duration{} : std::min(model::Duration{habits.last_record.us / 4}, kMargin);
  // This failure catches the next write, which may be the only one.
  if (failure == Failure::kill_while_writing)
    return habits.last_write < delay + kShortly || (begin && cluster_.world().now() >= *begin + delay);
  if (!begin) return false;
  const sim::Time from = std::max(*begin + delay, not_before_);
  if (failure == Failure::coordinator || failure == Failure::rebalance)
    return activity_.offsets && std::max(activity_.last_delivery, activity_.last_commit) >= from;
  return activity_.last_write >= from || (habits.last_write < delay + kShortly && activity_.last_delivery >= from);
}

// A partitioner may choose another partition in each session. Among those in use, the weakest `acks` has most to lose.
model::PartitionId Drill::target() const {
  const auto rank = [&](const auto& entry) {
    const PartitionActivity& use = entry.second;
    const bool is_written = use.written >= cluster_.world().now() - kShortly;
    const model::TopicId topic = cluster_.plan().config.partitions[index(entry.first)].topic;
    return std::tuple(!cluster_.deleted_topics().contains(topic), is_written,
                      is_written && use.acks != model::Acks::all, is_written ? use.written : use.delivered);
  };
  return std::ranges::max_element(activity_.partitions, {}, rank)->first;
}

std::string Drill::fault_words() const {
  const model::ClusterConfig& config = cluster_.plan().config;
  const Failure failure = settings_.row.failure;
  if (failure == Failure::no_reply || failure == Failure::exit) return "cut brokers from application one_way";
  if (failure == Failure::outage) return "crash brokers";
  const std::string partition = config.name_of(failure == Failure::coordinator ? activity_.offsets.value() : target());
  if (failure != Failure::zombie) return fmt::format("crash leader({})", partition);
  return fmt::format("cut leader({}) from brokers {}", partition, config.is_kraft() ? "controllers" : "zookeeper");
}

void Drill::disturb_application() {
  if (settings_.row.failure != Failure::rebalance) {
    cluster_.session().application_faults.front().earliest = cluster_.world().now();
    return;
  }
  for (const auto& [group, use] : activity_.groups) {
    if (takes_visitor(use)) visitors_.emplace_back(cluster_, gateway_, group, settings_.fault_duration);
  }
}

void Drill::take(std::vector<Output>& outputs) {
  for (Visitor& visitor : visitors_) {
    if (visitor.has_left()) continue;
    visitor.proceed(outputs);
    sim::ApplicationFault& visit = cluster_.session().application_faults.front();
    if (visitor.has_joined()) visit.at = struck_;
    // The rebalance of a member that hangs can last for max.poll.interval.ms.
    visit.lasts = std::min(cluster_.world().now() - struck_.value(), settings_.fault_duration + patience());
    fault_end_ = struck_.value() + visit.lasts;
  }
}

std::string Drill::strike() {
  const sim::Time now = cluster_.world().now();
  const Failure failure = settings_.row.failure;
  if (reset_at_ && now >= *reset_at_) {
    reset_at_.reset();
    return gateway_.has_connections() ? cluster_.add_spoken_fault("reset brokers from application") : "";
  }
  if (struck_ || stopped_ || failure == Failure::none || is_kill_at_commit(failure) || !is_due()) return "";
  struck_ = now;
  if (fault_of_application(settings_)) {
    disturb_application();
    return "";
  }
  model::Duration lasts = settings_.fault_duration;
  if (failure == Failure::exit)
    lasts = std::max(lasts, settings_.habits.end - settings_.habits.last_write + kShortly + kMargin);
  fault_end_ = now + lasts;
  // Otherwise TCP would deliver the answers after the cut.
  if (failure == Failure::no_reply || failure == Failure::exit) reset_at_ = fault_end_ - model::milliseconds(200);
  return cluster_.add_spoken_fault(fmt::format("{} for {}ms", fault_words(), lasts.us / 1'000));
}

sim::Time Drill::calm_since() const {
  sim::Time since = gateway_.first_withheld_write() ? cluster_.world().now() : fault_end_;
  for (const sim::ApplicationFault& fault : cluster_.session().application_faults) {
    if (fault.at) since = std::max(since, *fault.at + fault.lasts);
  }
  return since;
}

// Retries count here, so this only tells how long to wait.
std::int64_t Drill::missing_output() const {
  std::int64_t missing = 0;
  for (const sim::OutputCount& usual : settings_.habits.count.outputs) {
    std::int64_t left = usual.expected;
    for (const auto& [partition, use] : activity_.partitions) {
      if (usual.topic.empty() || usual.topic == cluster_.plan().config.topic_of(partition).name)
        left -= use.acknowledged;
    }
    missing += std::max<std::int64_t>(left, 0);
  }
  return missing;
}

// A killed member keeps its partitions for its session timeout, and Kafka Connect commits once a minute.
model::Duration Drill::patience() const { return std::max(seconds(45), activity_.session_timeout) + seconds(30); }

// `since`: the failure is over, and no count shows any work that is left.
Drill::Progress Drill::progress_without_backlog(sim::Time since) const {
  const Habits& habits = settings_.habits;
  const sim::Time now = cluster_.world().now();
  const bool has_input = !cluster_.modelled_writes().ends.empty();
  const model::Duration waited = now - since;
  const model::Duration quiet =
      now - std::max({since, activity_.last_acknowledgement.value_or(since), activity_.last_delivery.value_or(since)});
  const auto done_if = [](bool is_done) { return is_done ? Progress::done : Progress::working; };
  // The first session must tell a service from a program that exits after some idle time.
  if (is_first_row()) return done_if(waited >= seconds(30) || (has_input && quiet >= seconds(12)));
  if (habits.exits && !has_input)
    return quiet >= habits.end + patience() || waited >= (habits.end + patience()) * 3 ? Progress::stuck
                                                                                       : Progress::working;
  // A reader that counts its records cannot reach its count after a kill.
  if (habits.exits) return done_if(waited >= habits.end - habits.last_record + kReconnectTime);
  const bool writes_forever = habits.written > 0 && habits.end - habits.last_write < kSilence;
  const bool is_waiting = std::ranges::any_of(activity_.partitions, [&](const auto& entry) {
    return entry.second.waiting_since && now - *entry.second.waiting_since >= kShortly;
  });
  if (writes_forever && (!has_input || activity_.written < habits.written) && activity_.last_acknowledgement < since)
    return waited >= patience() ? Progress::stuck : Progress::working;
  if (is_waiting) return done_if(waited >= patience());
  // A service without input may write all of its records again after a restart.
  const bool begins_again = !has_input && !writes_forever && !cluster_.session().application_faults.empty();
  if (begins_again) return done_if(waited >= habits.last_write + kReconnectTime);
  return done_if(waited >= kReconnectTime || (quiet >= kMargin && activity_.written >= habits.written));
}

Drill::Progress Drill::progress() {
  const sim::Time now = cluster_.world().now();
  if (!cluster_.has_begun())
    return cluster_.elapsed() >= patience() + (settings_.earliest_stop - sim::Time{0}) ? Progress::done
                                                                                       : Progress::working;
  if (now < next_look_) return Progress::working;
  next_look_ = now + model::milliseconds(250);  // a look reads the coordinators' logs
  const Progress found = look();
  if (found != Progress::working) stopped_ = now;
  return found;
}

Drill::Progress Drill::look() {
  const sim::Time now = cluster_.world().now();
  const Habits& habits = settings_.habits;
  const Backlog backlog = backlog_of(cluster_, activity_);
  const bool commits = is_first_row() ? activity_.offsets.has_value() : habits.count.lag.has_value();
  const std::int64_t unfed = cluster_.modelled_writes().open, missing = missing_output();
  // A library fetches in the background while its program hangs, so only the commits of a group show progress.
  const bool counts_commits = commits && backlog.has_commits;
  const std::array done{-unfed, -missing, counts_commits ? backlog.input - backlog.lag : 0,
                        counts_commits ? 0 : backlog.input - backlog.unread};
  for (std::size_t i = 0; i < done.size(); ++i) {
    if (done[i] > most_done_[i]) advanced_ = now;
    most_done_[i] = std::max(most_done_[i], done[i]);
  }
  is_input_complete_ = unfed <= 0;
  // A program that reads its own records has no input, but must still get back into its group after a kill.
  const auto has_position = [](const auto& entry) { return entry.second.position >= 0; };
  const bool must_fetch =
      backlog.awaited > 0 || (activity_.first_delivery && std::ranges::none_of(activity_.partitions, has_position));
  const bool has_backlog = unfed > 0 || must_fetch || (commits && backlog.lag > 0) ||
                           (habits.count.must_read_all && backlog.unread > 0) ||
                           (missing > 0 && (!habits.exits || habits.reads_input));
  caught_up_ = has_backlog ? std::nullopt : std::optional(caught_up_.value_or(now));
  const sim::Time since = calm_since();
  if (now <= std::max(since, settings_.earliest_stop)) return Progress::working;
  if (caught_up_) return progress_without_backlog(std::max(since, *caught_up_));
  if (now - std::max(since, advanced_) < patience()) return Progress::working;
  return must_fetch ? Progress::stuck : Progress::done;
}

sim::FinalCount Drill::count(sim::Time ended) const {
  const Habits& habits = settings_.habits;
  const sim::Session& session = cluster_.session();
  const bool has_exited = session.command_stop == sim::CommandStop::none;
  const Backlog backlog = backlog_of(cluster_, activity_);
  sim::FinalCount count{.outputs = gateway_.writers().outputs(), .stopped = stopped_};
  // A process that fails at its graceful restart has no successor to finish the work.
  if (settings_.row.failure == Failure::restart && !has_exited && !stopped_ && session.command_exit > 0) return count;
  // The "until" of a scenario can stop the command while its input still grows.
  if (backlog.input > 0 && (has_exited || is_input_complete_)) {
    count.unread = backlog.unread;
    count.must_read_all = is_first_row() ? backlog.unread == 0 : habits.count.must_read_all;
    if (backlog.has_commits || habits.count.lag) count.lag = backlog.lag;
  }
  for (const Visitor& visitor : visitors_) count.stale_commits += visitor.stale_commits();
  for (const auto& [group, use] : activity_.groups) count.takes_visitor |= takes_visitor(use);
  if (backlog.input == 0) count.outputs = summed(count.outputs);
  if (is_first_row()) {
    const bool is_finite = has_exited || activity_.last_write <= ended - kSilence;
    for (sim::OutputCount& output : count.outputs) {
      if (backlog.input > 0 ? output.records == backlog.input : is_finite) output.expected = output.records;
      output.repeats_content = output.distinct < output.records;
    }
    return count;
  }
  expect_usual(habits, count.outputs);
  // The first row takes a long job for a service, but such a job exits later than that row ended.
  count.has_quit = !habits.exits && has_exited && session.command_exit == 0 && !count.unread &&
                   ended - work_begin().value_or(ended) < habits.end - kMargin;
  return count;
}

}  // namespace wire
