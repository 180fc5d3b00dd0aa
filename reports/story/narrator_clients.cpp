// Lines about producers and consumers: where they read, and what they give up.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/story/narrator.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// A broker that a consumer leaves again at once has not served it.
constexpr model::Duration kReadersMoment = model::seconds(2);

std::string reset_text(model::ResetReason reason) {
  switch (reason) {
    case model::ResetReason::no_position:
      return "";
    case model::ResetReason::committed:
      return "its group's last commit";
    case model::ResetReason::out_of_range:
      return "the leader's log does not hold its position";
    case model::ResetReason::truncated:
      return "the records before its position are not the leader's";
  }
  return "";
}

std::string reset_words(model::ResetReason reason) {
  return reason == model::ResetReason::no_position    ? "[it has|they have] no position yet"
         : reason == model::ResetReason::out_of_range ? "[its|their] position is outside the leader's log"
                                                      : "the leader's log differs from what [it has|they have] read";
}

}  // namespace

// --- producers -----------------------------------------------------------------------------------

void Narrator::operator()(const model::RecordsFailed& f) {
  ProducerStory& producer = producers_[config_.producer_index(now_->node)];
  const bool continues = producer.failure_line && producer.error == f.error &&
                         (*producer.failure_line >= since_fault_ || now_->at - producer.failure_last <= kDirectEffect);
  if (!continues) {
    producer.failure_line =
        say_for_now("",
                    {"<who> gives up on records",
                     fmt::format("The producer *<who> gives up on records*, because {}.", error_words(f.error)),
                     f.outcome_unknown ? "They may be in the log all the same." : ""},
                    Ink::red);
    producer.failures = producer.maybe_appended = 0;
  }
  producer.failures += f.count;
  producer.error = f.error;
  if (f.outcome_unknown) producer.maybe_appended += f.count;
  producer.failure_last = now_->at;
  Draft& line = story_.at(*producer.failure_line);
  line.what = fmt::format("gives up on {}: {}", counted(producer.failures, "record"), model::name_of(f.error));
  if (now_->at > line.at) line.what += ", until " + seconds_text(now_->at.us);
  if (producer.maybe_appended == 0) return;
  const bool are_all = producer.maybe_appended == producer.failures;
  line.what += fmt::format(" ({}may have been appended)",
                           are_all ? "" : grouped(static_cast<std::uint64_t>(producer.maybe_appended)) + " of them ");
}

void Narrator::count_misplaced(GrowingLine& growing, model::NodeId producer, std::int32_t count, std::string_view how,
                               const Wording& plain) {
  constexpr model::Duration kSameEpisode = model::seconds(10);
  if (!growing.line || now_->at - growing.last > kSameEpisode || story_.at(*growing.line).who != name(now_->node)) {
    growing = {say_for_now("", plain, Ink::yellow), {}, 0};
  }
  growing.records += count;
  growing.last = now_->at;
  Draft& line = story_.at(*growing.line);
  line.what = fmt::format("commits {} of {} {}", counted(growing.records, "record"), name(producer), how);
  if (now_->at > line.at) line.what += ", until " + seconds_text(now_->at.us);
  if (!config_.producer(producer).enable_idempotence) line.why = name(producer) + " is not idempotent";
}

void Narrator::operator()(const model::RecordDuplicated& f) {
  const std::string sentence =
      fmt::format("*A record from {} is now in the log twice*, at offsets {} and {}.", name(f.producer),
                  grouped(static_cast<std::uint64_t>(f.first_offset)), grouped(static_cast<std::uint64_t>(f.offset)));
  const bool is_idempotent = config_.producer(f.producer).enable_idempotence;
  count_misplaced(producers_[config_.producer_index(f.producer)].duplicated, f.producer, f.count, "a second time",
                  {"a record is duplicated", sentence,
                   is_idempotent ? "" : "Without idempotence, the leader cannot recognise a retry."});
}

void Narrator::operator()(const model::RecordReordered& f) {
  const std::string sentence =
      fmt::format("*A record from {} is out of order*: at offset {} it follows a record that was sent later.",
                  name(f.producer), grouped(static_cast<std::uint64_t>(f.offset)));
  const bool is_idempotent = config_.producer(f.producer).enable_idempotence;
  count_misplaced(producers_[config_.producer_index(f.producer)].reordered, f.producer, f.count, "out of order",
                  {"a record is out of order", sentence,
                   is_idempotent ? "" : "Without idempotence, a later batch can overtake a retry."});
}

// --- consumers -----------------------------------------------------------------------------------

ConsumerStory& Narrator::consumer() { return consumers_[config_.consumer_index(now_->node)]; }

void Narrator::index_fetch_turns() {
  std::map<std::pair<model::NodeId, model::PartitionId>, FetchTurn*> current;
  for (std::size_t i = 0; i < facts_.size(); ++i) {
    const sim::RecordedFact& told = facts_[i];
    if (const auto* begins = std::get_if<model::FetchesFrom>(&told.fact)) {
      FetchTurn* before = std::exchange(current[{told.node, begins->partition}], &fetch_turns_[i]);
      if (before != nullptr) before->ends = told.at;
    } else if (const auto* read = std::get_if<model::RecordsConsumed>(&told.fact); read != nullptr && read->count > 0) {
      if (FetchTurn* turn = current[{told.node, read->partition}]) turn->is_served = true;
    }
  }
}

void Narrator::operator()(const model::FetchesFrom& f) {
  if (fetch_turns_.empty()) index_fetch_turns();
  const auto [ends, is_served] = fetch_turns_.at(index_);
  ReadingStory& story = consumer().reading[index(f.partition)];
  if (ends && *ends - now_->at < kReadersMoment) {
    ++story.turns;
    return;
  }
  // It asks its leader now and then whether another replica would be better.
  const std::int64_t turns = std::exchange(story.turns, 0);
  const model::NodeId earlier = std::exchange(story.broker, f.broker);
  if (earlier == f.broker || (earlier == model::kNoNode && is_served && config_.consumer(now_->node).subscribes))
    return;
  const std::string before =
      turns > 2 ? fmt::format("after {} at other brokers", counted(turns, "failed attempt")) : "";
  const std::optional<model::PartitionState>& state = partitions_[index(f.partition)].state;
  const bool is_follower = state && state->leader != model::kNoNode && state->leader != f.broker;
  const std::string label = "<who> [asks|ask] <nodes>";
  const std::string fetches = "The [consumer|consumers] *<who> [fetches|fetch] from <nodes>*";
  const Wording plain(label, fmt::format("{}, {}<of>, starting at offset {}.", fetches,
                                         is_follower                          ? "which is not the leader"
                                         : state && state->leader == f.broker ? "the leader"
                                                                              : "a replica",
                                         f.offset));
  const Wording plain_alike(label, fetches + "<for>.");
  if (is_served) {
    tell({.subjects = {config_.name_of(f.partition)},
          .nodes = {name(f.broker)},
          .what = fmt::format("reads from {} from offset {} on", name(f.broker), f.offset),
          .why = before,
          .alike = fmt::format("reads from {}", kNodes),
          .plain = plain,
          .plain_alike = plain_alike});
  } else {
    tell({.subjects = {config_.name_of(f.partition)},
          .nodes = {name(f.broker)},
          .what = fmt::format("asks {} for records from offset {} on", name(f.broker), f.offset),
          .why = ends.has_value() ? "gets none" : before,
          .alike = fmt::format("asks {} for records", kNodes),
          .plain = plain,
          .plain_alike = plain_alike});
  }
}

void Narrator::operator()(const model::RecordsConsumed& f) {
  if (!is_milestone_ || config_.consumer(now_->node).subscribes) return;
  const sim::Backlog& backlog = milestones_.backlog(now_->node, f.partition);
  const std::string took = short_seconds(now_->at - backlog.began), label = "<who> [has|have] read the backlog";
  const std::string has_read = "The [consumer|consumers] <who> [has|have] read the backlog<of>";
  tell({.subjects = {config_.name_of(f.partition)},
        .nodes = {name(f.broker)},
        .what = fmt::format("has read its backlog of {} from {} in {}", kRecords, kNodes, took),
        .alike = "has read its backlog",
        .records = backlog.to - backlog.from,
        .plain = {label, fmt::format("{}: <count> records from <nodes> *in {}*.", has_read, took)},
        .plain_alike = Wording(label, has_read + ".")});
}

void Narrator::operator()(const model::PositionReset& f) {
  const bool resumes = f.reason == model::ResetReason::committed;
  const bool is_first = resumes || f.reason == model::ResetReason::no_position;
  // The assignment has its own line.
  if (config_.consumer(now_->node).subscribes && (resumes || (is_first && f.to == 0))) return;
  const auto wording = [&](const std::string& offset) {
    if (resumes)
      return Wording(
          "<who> [resumes|resume]",
          fmt::format("The [consumer|consumers] *<who> [resumes|resume]* <partitions>{}, from the last commit.",
                      offset));
    if (is_first) {
      return Wording("<who> [starts|start] to read",
                     fmt::format("The [consumer|consumers] *<who> [starts|start] to read* <partitions>{}.", offset));
    }
    return Wording("<who> [resets its|reset their] position",
                   fmt::format("The [consumer|consumers] *<who> [resets its|reset their] position*{}<for>, because {}.",
                               offset, reset_words(f.reason)));
  };
  tell({.subjects = {config_.name_of(f.partition)},
        .what = is_first ? fmt::format("begins at offset {}", f.to)
                         : fmt::format("continues at offset {}, not {}", f.to, f.from),
        .why = reset_text(f.reason),
        .alike = is_first ? "begins to read" : "continues at another offset",
        .plain = wording(is_first         ? fmt::format(" at offset {}", f.to)
                         : f.from == f.to ? ""
                                          : fmt::format(" from offset {} to {}", f.from, f.to)),
        .plain_alike = wording("")});
}

void Narrator::operator()(const model::ConsumerFailed& f) {
  const std::string why = f.reason == model::ResetReason::no_position ? "it has no position" : reset_text(f.reason);
  tell({.subjects = {config_.name_of(f.partition)},
        .what = "gives up: auto.offset.reset is none",
        .why = why,
        .ink = Ink::red,
        .plain = {"<who> [gives|give] up",
                  fmt::format("The [consumer|consumers] *<who> [stops|stop] with an error*, because {}.",
                              reset_words(f.reason)),
                  "auto.offset.reset=none forbids a reset."}});
}

void Narrator::operator()(const model::ProducerFailed&) {
  say(teller(), "has a fatal error, because the leader lacks acknowledged records",
      {"<who> [gives|give] up",
       "The [producer|producers] *<who> [stops|stop] with a fatal error*, because the leader lacks acknowledged "
       "records."},
      Ink::red);
}

void Narrator::operator()(const model::CoordinatorLost& f) {
  tell({.what = "cannot use its group coordinator, the leader of " + config_.name_of(f.partition),
        .why = std::string(model::name_of(f.error)),
        .plain = {"commits fail", "The [consumer|consumers] *<who> cannot commit or fetch offsets*.",
                  fmt::format("The group coordinator is the leader of {}.", config_.name_of(f.partition))}});
}

// A first start has no commit either, which needs no line.
void Narrator::operator()(const model::CommitLoaded& f) {
  if (config_.consumer(f.consumer).subscribes || config_.is_real(f.consumer) ||
      commit_askers_.insert(f.consumer).second || f.offset != model::kUnknownOffset)
    return;
  say(teller(), fmt::format("has no commit of {}, so auto.offset.reset decides", name(f.consumer)),
      {"there is no commit", fmt::format("The group coordinator *<who> [has|have] no commit* of {}.", name(f.consumer)),
       "auto.offset.reset decides where the consumer continues."},
      Ink::red);
}

}  // namespace reports
