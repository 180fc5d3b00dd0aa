#include "reports/why/episode_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "model/base/stable_sort.h"
#include "reports/run/impact_json.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/other_episodes.h"
#include "reports/story/timeline.h"
#include "reports/story/waits.h"
#include "reports/text/loss_words.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/episode_lines.h"
#include "sim/run/impact/mechanisms.h"
#include "sim/run/losses.h"

namespace reports {
namespace {

class EpisodeHistory {
 public:
  EpisodeHistory(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode)
      : plan_(plan), config_(plan.config), outcome_(outcome), episode_(episode), until_(episode.until) {
    using enum sim::EpisodeKind;
    if (episode.kind == records_lost) follow_typical<model::RecordLost>();
    if (episode.kind == records_failed) follow_typical<model::RecordsFailed>();
    if (episode.kind == records_duplicated) follow_typical<model::RecordDuplicated>();
    if (episode.kind == records_reordered) follow_typical<model::RecordReordered>();
    if (episode.kind == metadata_lost) follow_metadata();
    if (!episode.phases.empty()) follow_wait();
    if (is_misreading(episode.kind)) follow_position();
    if (episode.time_in(sim::PhaseKind::hung_disk).us > 0)
      moral = "Heartbeats need no disk, so the controller does not replace a leader whose disk hangs.";
    if (episode.time_in(sim::PhaseKind::log_recovery).us > 0)
      moral = "A broker serves nobody during log recovery, and starts again if it is killed meanwhile.";
    lines = lines_of_episode(plan, outcome, episode, partition_, until_);
    for (const auto& [at, sentence] : steps_) lines.push_back({at, "", sentence, ""});
    model::stable_sort(lines, {}, &Line::at);
    if (lines.empty()) heading.clear();
  }

  std::string heading, moral;
  std::vector<Line> lines;

 private:
  std::string name(model::NodeId node) const { return config_.name_of(node); }

  // Returns the fact if it has that type and is about the partition that the history follows.
  template <typename Fact>
  const Fact* here(const sim::RecordedFact& told) const {
    const auto* fact = std::get_if<Fact>(&told.fact);
    return fact != nullptr && fact->partition == partition_ ? fact : nullptr;
  }

  // Follows the middle one of the harmed records. Of failed records, only those with the commonest error count. Of
  // lost records, those with acks=1 count only if there are no others.
  template <typename Harm>
  void follow_typical() {
    const auto producer_of = [](const sim::RecordedFact& told) {
      if constexpr (requires(Harm harm) { harm.producer; }) return std::get<Harm>(told.fact).producer;
      return told.node;
    };
    std::vector<const sim::RecordedFact*> alike;
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* harm = std::get_if<Harm>(&told.fact);
      if (harm == nullptr || told.at < episode_.from || told.at > episode_.until ||
          !std::ranges::contains(episode_.clients, producer_of(told)) ||
          !std::ranges::binary_search(episode_.partitions, harm->partition))
        continue;
      if constexpr (requires { harm->error; }) {
        if (std::ranges::count(episode_.reasons, harm->error, &sim::EpisodeReason::error) == 0) continue;
      }
      alike.push_back(&told);
    }
    if constexpr (std::is_same_v<Harm, model::RecordLost>) {
      const auto is_lax = [](const sim::RecordedFact* told) { return std::get<Harm>(told->fact).acks == 1; };
      if (!std::ranges::all_of(alike, is_lax)) std::erase_if(alike, is_lax);
    }
    std::int64_t records = 0, passed = 0;
    for (const sim::RecordedFact* told : alike) records += std::get<Harm>(told->fact).count;
    for (const sim::RecordedFact* told : alike) {
      const auto& harm = std::get<Harm>(told->fact);
      passed += harm.count;
      if (2 * passed < records) continue;
      partition_ = harm.partition;
      heading = fmt::format("This is the history of record {} of {}, in {}:", harm.first_value,
                            name(producer_of(*told)), config_.name_of(harm.partition));
      until_ = told->at;
      return follow(*told, harm);
    }
    if (episode_.kind == sim::EpisodeKind::records_lost &&
        config_.producer(episode_.clients.front()).acks == model::Acks::none)
      moral = "With acks=0 a producer waits for no answer, so it never sends a record again.";
  }

  // Offsets are used again after a truncation, so the last append before `until` is the one that counts.
  const sim::RecordedFact* tell_append(model::Offset offset, sim::Time until, std::string_view what) {
    const sim::RecordedFact* last = nullptr;
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* append = here<model::RecordsAppended>(told);
      if (append != nullptr && append->as_leader && told.at <= until && covers(*append, offset)) last = &told;
    }
    if (last != nullptr)
      steps_.emplace(last->at, fmt::format("The leader {} appends {} at offset {}.", name(last->node), what, offset));
    return last;
  }

  static bool covers(const model::RecordsAppended& append, model::Offset offset) {
    return append.base_offset <= offset && offset < append.base_offset + append.count;
  }

  void follow_copies(const sim::RecordedFact& append, model::Offset offset, sim::Time until) {
    std::set<model::NodeId> holders{append.node};
    bool is_replaced = false;  // followers may now copy another leader's record
    for (const sim::RecordedFact& told : outcome_.facts) {
      if (told.at <= append.at || told.at > until) continue;
      if (const auto* copy = here<model::RecordsAppended>(told); copy != nullptr && covers(*copy, offset)) {
        is_replaced = is_replaced || copy->as_leader;
        if (!is_replaced && holders.insert(told.node).second)
          steps_.emplace(told.at, fmt::format("{} copies offset {}.", name(told.node), offset));
      }
      const auto drops = [&](const auto* shorter) {
        return shorter != nullptr && shorter->to <= offset && holders.erase(told.node) > 0;
      };
      if (drops(here<model::Truncated>(told)))
        steps_.emplace(told.at, fmt::format("{} truncates its log and drops offset {}.", name(told.node), offset));
      if (drops(here<model::LogLost>(told)))
        steps_.emplace(told.at, fmt::format("The disk of {} loses offset {}.", name(told.node), offset));
    }
  }

  void follow(const sim::RecordedFact& found, const model::RecordLost& lost) {
    for (const sim::RecordedFact& told : outcome_.facts) {
      const auto* answer = here<model::RecordsAcknowledged>(told);
      if (answer == nullptr || told.node != lost.producer) continue;
      const std::int32_t rank = model::first_index(lost) - model::first_index(*answer);
      if (rank < 0 || rank >= answer->count) continue;
      const model::Offset offset = answer->base_offset + rank;
      const sim::RecordedFact* append = answer->base_offset < 0 ? nullptr : tell_append(offset, told.at, "the record");
      if (append != nullptr) follow_copies(*append, offset, found.at);
      steps_.emplace(told.at, fmt::format("{} gets the acknowledgement (acks={}).", name(told.node),
                                          lost.acks == 1 ? "1" : "all"));
      break;
    }
    steps_.emplace(found.at, fmt::format("The log of {} lacks the record, so the record is lost.", name(found.node)));
    if (lost.reason != model::LossReason::none)
      moral = fmt::format("The reason is: {}.", words_of_loss(cause_of_loss(plan_, outcome_.faults, found)).clause);
  }

  void follow(const sim::RecordedFact& found, const model::RecordsFailed& failed) {
    const bool is_refused = std::ranges::any_of(
        episode_.reasons, [](const sim::EpisodeReason& one) { return one.setting.starts_with("queue."); });
    steps_.emplace(found.at, fmt::format("{} gives up the record with {}.", name(found.node),
                                         is_refused ? "_QUEUE_FULL" : model::name_of(failed.error)));
    if (is_refused)
      moral = fmt::format("The records that fill the queue are retried, and get no error before message.timeout.ms={}.",
                          config_.producer(found.node).delivery_timeout.us / 1'000);
    if (failed.outcome_unknown) moral = "A leader may have appended the record nevertheless.";
  }

  void follow(const sim::RecordedFact& found, const model::RecordDuplicated& twice) {
    tell_append(twice.first_offset, found.at, "the record");
    tell_append(twice.offset, found.at, "a second copy");
    steps_.emplace(found.at, "Both copies are committed.");
    if (!config_.producer(twice.producer).enable_idempotence)
      moral =
          "The producer sent the record again, and either attempt may have arrived first. With "
          "enable.idempotence=false, the leader cannot recognize a retry.";
  }

  void follow(const sim::RecordedFact& found, const model::RecordReordered& late) {
    tell_append(late.offset, found.at, "the record");
    steps_.emplace(found.at,
                   fmt::format("The record is committed behind record {}, which was sent later.", late.after_value));
    if (!config_.producer(late.producer).enable_idempotence)
      moral = "With enable.idempotence=false, a later batch can overtake a batch that waits for its retry.";
  }

  void follow_metadata() {
    until_ = episode_.from;
    steps_.emplace(episode_.from, "The quorum elects a leader whose log lacks committed records.");
  }

  void follow_position() {
    const model::NodeId client = episode_.clients.front();
    const model::ConsumerConfig& consumer = config_.consumer(client);
    partition_ = episode_.partitions.front();
    heading = fmt::format("This is the history of the position of {} in {}:", account_name(config_, client),
                          config_.name_of(episode_.partitions.front()));
    std::pair<sim::Time, std::string> commit, read;
    model::Offset committed = model::kUnknownOffset;
    bool has_reset = false, has_lost_commit = false, was_truncated = false;
    const std::vector<model::NodeId> members = config_.members_with(client);
    for (const sim::RecordedFact& told : outcome_.facts) {
      if (!std::ranges::contains(members, told.node) || told.at > episode_.until) continue;
      if (const auto* one = here<model::OffsetCommitted>(told); one != nullptr && !has_reset) {
        committed = one->offset;
        commit = {told.at, fmt::format("{} commits offset {}.", name(told.node), committed)};
      }
      if (const auto* one = here<model::RecordsConsumed>(told); one != nullptr && !has_reset)
        read = {told.at, fmt::format("{} reaches offset {}.", name(told.node), one->base_offset + one->count)};
      const auto* reset = here<model::PositionReset>(told);
      if (reset == nullptr || told.at <= episode_.from) continue;
      constexpr auto kReasons = std::to_array<std::string_view>(
          {"has no commit, so auto.offset.reset takes it",
           "has a position outside the log, so auto.offset.reset takes it",
           "finds that the log was truncated, and goes", "asks for its last commit, and goes"});
      steps_.emplace(told.at, fmt::format("{} {} to offset {}.", name(told.node),
                                          kReasons[static_cast<std::size_t>(reset->reason)], reset->to));
      const bool is_restart =
          reset->reason == model::ResetReason::no_position || reset->reason == model::ResetReason::committed;
      has_lost_commit |= is_restart && committed != model::kUnknownOffset &&
                         (reset->reason == model::ResetReason::no_position || reset->to < committed);
      was_truncated |= !is_restart;
      has_reset = true;
    }
    for (const auto& step : {commit, read}) {
      if (!step.second.empty()) steps_.insert(step);
    }
    if (has_lost_commit) {
      partition_ = consumer.offsets_partition();
      moral = fmt::format("The changes of leader and ISR are those of {}, whose new leader lacks the commit.",
                          config_.name_of(consumer.offsets_partition()));
    } else if (consumer.subscribes && !was_truncated) {
      moral = "A new owner starts at the group's last commit, and an expelled member reads until it finds out.";
    } else if (was_truncated || !has_reset) {
      if (const std::int64_t gone = outcome_.impact.consumers[config_.consumer_index(client)].read_then_lost; gone > 0)
        moral = fmt::format("The cluster lost {} that the consumer had read.", counted(gone, "record"));
    } else {
      moral = consumer.has_group_id() ? "A new process knows only what the old one had committed."
                                      : "A consumer without a group.id forgets its position when it restarts.";
    }
  }

  void follow_wait() {
    if (!episode_.ended) steps_.emplace(episode_.until, "The run ends before the wait does.");
    heading = "This is what happened to the controller:";
    if (episode_.partitions.empty()) return;
    model::PartitionId partition = followed_partition(outcome_, episode_);
    if (episode_.time_in(sim::PhaseKind::group_coordinator) * 2 > episode_.length()) {
      const model::NodeId consumer =
          std::ranges::find(episode_.phases, sim::PhaseKind::group_coordinator, &sim::Phase::kind)->node;
      partition = config_.consumer(consumer).offsets_partition();
      moral = fmt::format(
          "The leader of {} coordinates the group of {}. A consumer reads nothing while it waits for a rebalance or a "
          "commit, or for its offsets after a start.",
          config_.name_of(partition), name(consumer));
    }
    partition_ = partition;
    heading = fmt::format("This is what happened to {}:", config_.name_of(partition));
    until_ = later_end_of_reads(outcome_.impact, episode_).value_or(episode_.until);
    if (episode_.clients.empty()) return;
    const model::NodeId client = episode_.clients.front();
    if (!config_.is_producer(client) || config_.producer(client).acks != model::Acks::all) return;
    for (const sim::Phase& phase : episode_.phases) {
      if (phase.kind != sim::PhaseKind::slow_path || !config_.is_broker(phase.node)) continue;
      moral = fmt::format(
          "A write with acks=all waits for every member of the ISR. {} stays in the ISR as long as it leads, or "
          "catches up within replica.lag.time.max.ms={}.",
          name(phase.node), config_.broker(phase.node).replica_lag_time_max.us / 1'000);
    }
  }

  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  const sim::Outcome& outcome_;
  const sim::Episode& episode_;
  std::optional<model::PartitionId> partition_;  // that the history follows...
  sim::Time until_;                              // ...up to this time
  std::multimap<sim::Time, std::string> steps_;  // of one record or position, which the timeline does not have
};

}  // namespace

std::string brief_history(const std::string& head, const std::vector<Line>& history, const std::string& foot,
                          std::size_t columns) {
  std::vector<std::string> steps = rows_of(history, false, columns);
  std::int64_t lines = std::ranges::count(head + foot + joined(steps, ""), '\n');
  // The beginning and the end of a history say most.
  std::int64_t omitted = 0;
  for (; !steps.empty() && lines + std::min<std::int64_t>(omitted, 1) > kHistoryLines; ++omitted) {
    const auto middle = steps.begin() + std::ssize(steps) / 2;
    lines -= std::ranges::count(*middle, '\n');
    steps.erase(middle);
  }
  if (omitted > 0)
    steps.insert(steps.begin() + (std::ssize(steps) + 1) / 2,
                 fmt::format("{:10}({} left out)\n", "", counted(omitted, "step")));
  return head + joined(steps, "") + foot;
}

std::string text_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                            std::size_t columns, std::string head) {
  constexpr std::size_t kMostPhases = 8;
  const EpisodeHistory history(plan, outcome, episode);
  std::string foot;
  append_wrapped(head, episode_sentence(plan, outcome, episode), 0, columns);
  std::vector<std::string> phases = phase_lines(plan, episode);
  if (phases.size() > kMostPhases) {
    phases.resize(kMostPhases);
    phases.back() = "  (run -v lists the later waits)";
  }
  for (const std::string& line : phases) head += with_broken_lines(line + "\n", columns);
  if (const std::string total = total_with_other_episodes(plan, outcome, episode); !total.empty())
    append_wrapped(head, total, 0, columns);
  if (!episode.errors.empty()) append_wrapped(head, errors_sentence(plan.config, {episode}), 0, columns);
  for (const std::string& line : server_wait_lines(plan.config, outcome.impact)) append_wrapped(head, line, 0, columns);
  if (!history.heading.empty()) append_wrapped(head += "\n", history.heading, 0, columns);
  if (!history.moral.empty()) append_wrapped(foot += "\n", history.moral, 0, columns);
  for (const std::string& line : caveat_lines(plan, outcome)) append_wrapped(foot, line, 0, columns);
  return brief_history(head, history.lines, foot, columns);
}

void write_episode_history(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome,
                           const sim::Episode& episode) {
  const EpisodeHistory history(plan, outcome, episode);
  json.begin_object();
  write_episode(json, plan.config, episode);
  json.member("text", episode_sentence(plan, outcome, episode));
  json.member("heading", history.heading);
  json.key("history");
  json.begin_array();
  for (const Line& line : history.lines) {
    json.begin_object();
    json.member("t_us", line.at.us);
    json.member("text",
                (line.who.empty() ? "" : line.who + ": ") + line.what + (line.why.empty() ? "" : "; " + line.why));
    json.end_object();
  }
  json.end_array();
  json.member("explanation", history.moral);
  json.end_object();
}

}  // namespace reports
