#include "tools/wire/drill.h"

#include <fmt/format.h>

#include <algorithm>

namespace wire {
namespace {

using model::seconds;

constexpr model::Duration kShortly = seconds(1);  // before the last write
constexpr model::Duration kMargin = seconds(3);   // by which a failure outlasts a failover or the exit
constexpr model::Duration kRestartTime = seconds(2);
// librdkafka waits up to 10 s before it connects again, and a broker needs seconds to start.
constexpr model::Duration kReconnectTime = seconds(20);

bool is_kill(Failure failure) {
  return failure == Failure::kill_before_commit || failure == Failure::kill_after_commit;
}

std::int64_t written_until(const sim::Session& session, sim::Time until) {
  Activity activity;
  for (const sim::SessionInput& input : session.inputs) {
    if (input.at <= until && is_traffic(input)) note_request(activity, input.at, input.request);
  }
  return activity.written;
}

}  // namespace

Habits habits_of(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Session& session = *plan.session;
  const model::ClusterConfig& config = plan.config;
  Activity activity;
  // A saved session has no answers, but a reader asks for a higher offset when it has got records.
  std::optional<sim::Time> first_input, last_input;
  for (const sim::SessionInput& input : session.inputs) {
    if (!is_traffic(input)) continue;
    note_request(activity, input.at, input.request);
    const auto* fetch = std::get_if<model::FetchRequest>(&input.request);
    const auto has_advanced = [&](const model::FetchPartition& asked) {
      const PartitionActivity& use = activity.partitions[asked.partition];
      return !use.written && use.advanced == input.at && use.highest > use.first;
    };
    if (fetch == nullptr || std::ranges::none_of(fetch->partitions, has_advanced)) continue;
    first_input = first_input.value_or(input.at);
    last_input = input.at;
  }
  const sim::Time begin = first_input.value_or(activity.first_write.value_or(sim::Time{0}));
  const sim::Time last_write = activity.last_write.value_or(begin);
  const auto is_replicated = [&](const auto& used) {
    return config.topic_of(used.first).assignment.front().size() > 1;
  };
  return {.exits = session.command_stop == sim::CommandStop::none,
          .reads_input = first_input.has_value(),
          .has_group = outcome.impact.application.has_group,
          .commits = outcome.impact.application.commits_advance == sim::CheckState::held,
          .has_followers = std::ranges::any_of(activity.partitions, is_replicated),
          .written = activity.written,
          .written_before_last_second = written_until(session, last_write - kShortly),
          .last_record = last_input.value_or(last_write) - begin,
          .last_write = last_write - begin,
          .end = outcome.impact.application_end.value_or(plan.until) - begin};
}

std::string_view obstacle_to(Failure failure, const Habits& habits) {
  if (failure == Failure::zombie && !habits.has_followers) return "its partitions have one replica";
  if (failure == Failure::exit && habits.written == 0) return "the program writes nothing";
  if (failure == Failure::exit && !habits.exits) return "the program did not exit (--until waits longer)";
  if ((failure == Failure::coordinator || is_kill(failure)) && !habits.has_group)
    return "the program reads in no group";
  if ((failure == Failure::coordinator || failure == Failure::kill_after_commit) && !habits.commits)
    return "the program commits nothing";
  return "";
}

model::Duration usual_fault_duration(const model::ClusterConfig& config) {
  return std::max(seconds(12), time_to_notice(config) + kMargin);
}

Drill::Drill(LiveCluster& cluster, const Activity& activity, const DrillSettings& settings)
    : cluster_(cluster), activity_(activity), settings_(settings) {
  using Trigger = sim::ApplicationFault::Trigger;
  sim::Session& session = cluster.session();
  session.drill = settings.row.name;
  session.is_strict = true;
  if (!is_kill(settings.row.failure)) return;
  const bool is_before = settings.row.failure == Failure::kill_before_commit;
  session.application_faults.push_back(
      {.text = is_before ? "crash application before commit" : "crash application after commit",
       .lasts = kRestartTime,
       .trigger = is_before ? Trigger::before_commit : Trigger::after_commit});
}

// A failure strikes together with a record, in the first quarter of the work. A write is preferred to a read.
bool Drill::is_due() const {
  const Habits& habits = settings_.habits;
  const std::optional<sim::Time> begin =
      habits.reads_input || !activity_.first_write ? activity_.first_delivery : activity_.first_write;
  if (settings_.row.failure == Failure::exit)
    return activity_.written > habits.written_before_last_second ||
           (begin && activity_.last_write >= *begin + habits.last_write - kShortly);
  if (!begin) return false;
  const model::Duration delay =
      habits.last_record < kShortly ? model::Duration{} : std::min(model::Duration{habits.last_record.us / 4}, kMargin);
  if (settings_.row.failure == Failure::coordinator)
    return activity_.offsets && std::max(activity_.last_delivery, activity_.last_commit) >= *begin + delay;
  return activity_.last_write >= *begin + delay ||
         (habits.last_write < delay + kShortly && activity_.last_delivery >= *begin + delay);
}

// A partitioner may choose another partition in each session. Among those in use, the weakest `acks` has most to lose.
model::PartitionId Drill::target() const {
  const auto rank = [&](const auto& entry) {
    const PartitionActivity& use = entry.second;
    const bool is_written = use.written >= cluster_.world().now() - kShortly;
    return std::tuple(is_written, is_written && use.acks != model::Acks::all, is_written ? use.written : use.delivered);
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

std::string Drill::strike(bool has_connections) {
  const sim::Time now = cluster_.world().now();
  const Failure failure = settings_.row.failure;
  if (reset_at_ && now >= *reset_at_) {
    reset_at_.reset();
    return has_connections ? cluster_.add_spoken_fault("reset brokers from application") : "";
  }
  if (fault_end_ || failure == Failure::none || is_kill(failure) || !is_due()) return "";
  model::Duration lasts = settings_.fault_duration;
  if (failure == Failure::exit)
    lasts = std::max(lasts, settings_.habits.end - settings_.habits.last_write + kShortly + kMargin);
  fault_end_ = now + lasts;
  // Otherwise TCP would deliver the answers after the cut.
  if (failure == Failure::no_reply || failure == Failure::exit) reset_at_ = *fault_end_ - model::milliseconds(200);
  return cluster_.add_spoken_fault(fmt::format("{} for {}ms", fault_words(), lasts.us / 1'000));
}

Drill::Backlog Drill::backlog() const {
  const ModelledWrites& input = cluster_.modelled_writes();
  const bool commits =
      settings_.row.failure == Failure::none ? activity_.offsets.has_value() : settings_.habits.commits;
  Backlog worst = Backlog::none;
  for (const auto& [partition, end] : input.ends) {
    const auto use = activity_.partitions.find(partition);
    if (use == activity_.partitions.end() || use->second.first < 0) continue;
    if (use->second.position < end) return Backlog::unread;
    // A program may commit the offset of its last record instead of the next one.
    if (commits && use->second.committed < std::min(use->second.uncommitted_end, end) - 1) worst = Backlog::uncommitted;
  }
  // A program that reads its own records has no input, but must still get back into its group after a kill.
  const auto has_position = [](const auto& entry) { return entry.second.position >= 0; };
  return activity_.first_delivery && std::ranges::none_of(activity_.partitions, has_position) ? Backlog::unread : worst;
}

// A killed member keeps its partitions for its session timeout, and Kafka Connect commits once a minute.
model::Duration Drill::patience() const { return std::max(seconds(45), activity_.session_timeout) + seconds(30); }

// `since`: the failure is over, and the input has been read.
Drill::Progress Drill::progress_without_backlog(sim::Time since) const {
  const Habits& habits = settings_.habits;
  const sim::Time now = cluster_.world().now();
  const bool has_input = !cluster_.modelled_writes().ends.empty();
  const model::Duration waited = now - since;
  const model::Duration quiet =
      now - std::max({since, activity_.last_acknowledgement.value_or(since), activity_.last_delivery.value_or(since)});
  const auto done_if = [](bool is_done) { return is_done ? Progress::done : Progress::working; };
  // The first session must tell a service from a program that exits after some idle time.
  if (settings_.row.failure == Failure::none)
    return done_if(waited >= seconds(30) || (has_input && quiet >= seconds(12)));
  if (habits.exits && !has_input)
    return quiet >= habits.end + patience() || waited >= (habits.end + patience()) * 3 ? Progress::stuck
                                                                                       : Progress::working;
  // A reader that counts its records cannot reach its count after a kill.
  if (habits.exits) return done_if(waited >= habits.end - habits.last_record + kReconnectTime);
  const bool writes_forever = habits.written > 0 && habits.end - habits.last_write < seconds(10);
  const bool is_waiting = std::ranges::any_of(activity_.partitions, [&](const auto& entry) {
    return entry.second.waiting_since && now - *entry.second.waiting_since >= kShortly;
  });
  if (writes_forever && (!has_input || activity_.written < habits.written) && activity_.last_acknowledgement < since)
    return waited >= patience() ? Progress::stuck : Progress::working;
  if (is_waiting) return done_if(waited >= patience());
  return done_if(waited >= kReconnectTime || (quiet >= kMargin && activity_.written >= habits.written));
}

Drill::Progress Drill::progress() {
  const sim::Time now = cluster_.world().now();
  if (!cluster_.has_begun())
    return cluster_.elapsed() >= patience() + (settings_.earliest_stop - sim::Time{0}) ? Progress::done
                                                                                       : Progress::working;
  sim::Time since = fault_end_.value_or(sim::Time{0});
  for (const sim::ApplicationFault& fault : cluster_.session().application_faults) {
    if (fault.at) since = std::max(since, *fault.at + fault.lasts);
  }
  const Backlog left = backlog();
  const bool is_fed = cluster_.modelled_writes().open <= 0;
  caught_up_ = left == Backlog::none && is_fed ? std::optional(caught_up_.value_or(now)) : std::nullopt;
  if (now < std::max(since, settings_.earliest_stop)) return Progress::working;
  if (caught_up_) return progress_without_backlog(std::max(since, *caught_up_));
  for (const auto& [partition, use] : activity_.partitions) {
    if (cluster_.modelled_writes().ends.contains(partition)) since = std::max(since, use.advanced);
  }
  if (now - since < patience()) return Progress::working;
  return left == Backlog::unread ? Progress::stuck : Progress::done;
}

}  // namespace wire
