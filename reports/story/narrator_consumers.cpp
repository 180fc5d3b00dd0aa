// Lines about consumers: where they read, when they wait, and where they continue.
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
    case model::ResetReason::out_of_range:
      return "the leader's log does not hold its position";
    case model::ResetReason::truncated:
      return "the records before its position are not the leader's";
  }
  return "";
}

}  // namespace

ConsumerStory& Narrator::consumer() { return consumers_[config_.consumer_index(now_->node)]; }

void Narrator::operator()(const model::FetchesFrom& f) {
  const auto after = facts_.begin() + static_cast<std::ptrdiff_t>(index_) + 1;
  const auto next = std::find_if(after, facts_.end(), [&](const sim::RecordedFact& told) {
    const auto* other = std::get_if<model::FetchesFrom>(&told.fact);
    return other != nullptr && told.node == now_->node && other->partition == f.partition;
  });
  ReadingStory& story = consumer().reading[index(f.partition)];
  if (next != facts_.end() && next->at - now_->at < kReadersMoment) {
    ++story.turns;
    return;
  }
  // It asks its leader now and then whether another replica would be better.
  const std::int64_t turns = std::exchange(story.turns, 0);
  if (std::exchange(story.broker, f.broker) == f.broker) return;
  const bool is_served = std::any_of(after, next, [&](const sim::RecordedFact& told) {
    const auto* consumed = std::get_if<model::RecordsConsumed>(&told.fact);
    return consumed != nullptr && consumed->count > 0 && told.node == now_->node && consumed->partition == f.partition;
  });
  const std::string before =
      turns > 2 ? fmt::format("after {} at other brokers", counted(turns, "failed attempt")) : "";
  if (is_served) {
    tell({.subjects = {config_.name_of(f.partition)},
          .nodes = {name(f.broker)},
          .what = fmt::format("reads from {} from offset {} on", name(f.broker), f.offset),
          .why = before,
          .alike = fmt::format("reads from {}", kNodes)});
  } else {
    tell({.subjects = {config_.name_of(f.partition)},
          .nodes = {name(f.broker)},
          .what = fmt::format("asks {} for records from offset {} on", name(f.broker), f.offset),
          .why = next != facts_.end() ? "gets none" : before,
          .alike = fmt::format("asks {} for records", kNodes)});
  }
}

void Narrator::operator()(const model::RecordsConsumed& f) {
  ConsumerStory& story = consumer();
  if (f.count > 0 && story.heard && now_->at - *story.heard > kSilence) {
    say(teller(), fmt::format("receives records again after {} of silence", tenths(now_->at - *story.heard)));
  }
  story.heard = now_->at;
}

void Narrator::operator()(const model::PositionReset& f) {
  const bool is_first = f.reason == model::ResetReason::no_position;
  tell({.subjects = {config_.name_of(f.partition)},
        .what = is_first ? fmt::format("begins at offset {}", f.to)
                         : fmt::format("continues at offset {}, not {}", f.to, f.from),
        .why = reset_text(f.reason),
        .alike = is_first ? "begins to read" : "continues at another offset"});
}

void Narrator::operator()(const model::ConsumerFailed& f) {
  const std::string why = f.reason == model::ResetReason::no_position ? "it has no position" : reset_text(f.reason);
  tell({.subjects = {config_.name_of(f.partition)},
        .what = "gives up: auto.offset.reset is none",
        .why = why,
        .ink = Ink::red});
}

}  // namespace reports
