#include "reports/run/client_summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/run/session_words.h"
#include "reports/story/outage_words.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string number(std::int64_t count) { return grouped(static_cast<std::uint64_t>(count)); }

// Empty for a client without a rack.
std::string across_racks(const sim::Plan& plan, model::NodeId client, std::int64_t bytes) {
  return plan.place_of(client).empty() ? "" : fmt::format(", {} bytes across racks", number(bytes));
}

// Nobody answers such a producer: what it sent is compared with what is there in the end.
std::string unanswered_text(const sim::ProducerFigures& figures) {
  std::string text = fmt::format("{} sent with acks=0, which waits for no answer, {} in the log, {} lost",
                                 counted(figures.sent, "record"), number(figures.in_log),
                                 figures.lost == 0 ? "none" : number(figures.lost));
  if (figures.failed > 0) text += fmt::format(", {} failed", number(figures.failed));
  return text;
}

// "640 µs (median) and at least 49.4 s (p99)"
template <typename Figures>
std::string quantiles_text(const Figures& figures) {
  const auto text = [](sim::Measure measure) { return measure_text(measure, short_seconds({measure.value})); };
  return fmt::format("{} (median) and {} (p99)", text(figures.median), text(figures.p99));
}

// `in_flight` records were on their way at the end of a healthy run, which needs no mention.
std::string answered_text(const sim::ProducerFigures& figures, std::int64_t in_flight) {
  std::string text = counted(figures.sent, "record") + " sent";
  if (figures.sent == 0) return text;
  const bool is_complete = figures.acknowledged + in_flight == figures.sent;
  text += fmt::format(", {} acknowledged", is_complete ? "all" : number(figures.acknowledged));
  if (is_complete && in_flight > 0) text = counted(figures.acknowledged, "record") + " acknowledged";
  if (figures.acknowledged > 0) {
    text += (is_complete ? " after " : ", latency ") + quantiles_text(figures);
    text += figures.lost == 0 ? ", none lost" : fmt::format(", {} of them lost", number(figures.lost));
  }
  if (figures.failed > 0) text += fmt::format(", {} failed", number(figures.failed));
  return text;
}

// "at most 26.608 s without an acknowledgement, from 9.950 s on: the pause of b1"
std::string silence_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Silence& silence,
                         std::string_view what) {
  std::string text = fmt::format("; at most {} s without {}{}", seconds_text(silence.lasted.us), what,
                                 plan.config.partitions.size() > 1 ? " in one partition" : "");
  if (silence.fault == sim::kNoFault) return text;
  return text + fmt::format(", from {} s {}{}", seconds_text(silence.from.us),
                            silence.from + silence.lasted == plan.until ? "to the end" : "on",
                            reason_clause(plan, outcome, {silence.fault, {}}));
}

std::string text_of_producer(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t i, bool with_silence) {
  if (i >= plan.config.modelled_producers()) return real_client_summary(plan, outcome, plan.config.producer_id(i));
  const model::ProducerConfig& producer = plan.config.producers[i];
  const sim::ProducerFigures& figures = outcome.impact.producers[i];
  std::string text = producer.name + ": ";
  const bool is_stuck = figures.waits.cut_short != sim::Doubt::none ||
                        std::ranges::any_of(outcome.impact.episodes, [&](const sim::Episode& one) {
                          return !one.ended && std::ranges::binary_search(one.clients, plan.config.producer_id(i));
                        });
  const std::int64_t in_flight = is_stuck ? 0 : figures.open - figures.abandoned;
  text += producer.acks == model::Acks::none ? unanswered_text(figures) : answered_text(figures, in_flight);
  if (is_stuck && figures.open > figures.abandoned)
    text += fmt::format(", {} {}", number(figures.open - figures.abandoned),
                        producer.acks == model::Acks::none ? "still queued" : "unanswered");
  if (figures.abandoned > 0) text += fmt::format(", {} abandoned when its process ended", number(figures.abandoned));
  if (figures.duplicated > 0) text += fmt::format(", {} duplicated", number(figures.duplicated));
  if (figures.reordered > 0) text += fmt::format(", {} out of order", number(figures.reordered));
  if (figures.blocked > 0) text += fmt::format(", {} held up by a full buffer.memory", number(figures.blocked));
  // These records were not due yet when the run ended.
  const std::int64_t rest = producer.count - figures.sent - figures.blocked;
  if (rest > 0) text += fmt::format(", {} still to come", number(rest));
  text += across_racks(plan, plan.config.producer_id(i), figures.bytes_across_racks);
  if (!with_silence || producer.acks == model::Acks::none || figures.silence.lasted.us == 0) return text;
  return text + silence_text(plan, outcome, figures.silence, "an acknowledgement");
}

// The keys that go to those partitions, which are sorted.
std::vector<std::string> keys_of(const model::ClusterConfig& config, const model::ProducerConfig& producer,
                                 const std::vector<model::PartitionId>& partitions) {
  std::vector<std::string> keys;
  for (std::size_t i = 0; i < producer.keys.size(); ++i) {
    const model::PartitionId partition = config.partition_of(producer.topic, producer.partitions[i]);
    if (std::binary_search(partitions.begin(), partitions.end(), partition)) keys.push_back(producer.keys[i]);
  }
  return keys;
}

// Which writes failed or waited for a second and more. Empty: none did, or the producer has no keys.
std::string text_of_keys(const model::ClusterConfig& config, const model::ProducerConfig& producer,
                         const sim::ProducerFigures& figures, bool even_if_all) {
  constexpr std::size_t kNamed = 8;
  std::vector<model::PartitionId> hit;
  sim::PartitionWrites sum;
  for (const sim::PartitionWrites& writes : figures.partitions) {
    if (writes.failed == 0 && writes.slowest < model::seconds(1)) continue;
    hit.push_back(writes.partition);
    sum.failed += writes.failed;
    sum.slowest = std::max(sum.slowest, writes.slowest);
  }
  if (hit.empty()) return {};
  std::vector<std::string> keys = keys_of(config, producer, hit);
  const std::size_t count = keys.size();
  if (count == producer.keys.size() && !even_if_all) return {};
  if (count > kNamed) {
    keys.resize(kNamed);
    keys.back() = "…";
  }
  std::string text = fmt::format(
      "{} to {}, {} of {} ({}): records waited up to {} s, {} failed", producer.name, partitions_text(hit, config),
      grouped(count), counted(static_cast<std::int64_t>(producer.keys.size()), "key"), one_line(joined(keys, ", ")),
      seconds_text(sum.slowest.us), sum.failed == 0 ? "none" : number(sum.failed));
  return count == producer.keys.size() ? text : text + "; the other keys waited less than a second";
}

void write_partitions(JsonWriter& json, const model::ClusterConfig& config, const model::ProducerConfig& producer,
                      const sim::ProducerFigures& figures) {
  json.key("partitions");
  json.begin_array();
  for (const sim::PartitionWrites& writes : figures.partitions) {
    json.begin_object();
    json.member("partition", config.name_of(writes.partition));
    json.key("keys");
    json.begin_array();
    for (const std::string& key : keys_of(config, producer, {writes.partition})) json.value(key);
    json.end_array();
    json.member("acknowledged", writes.acknowledged);
    json.member("failed", writes.failed);
    json.member("open", writes.open);
    json.member("slowest_us", writes.slowest.us);
    json.end_object();
  }
  json.end_array();
}

bool has_account(const model::ClusterConfig& config, std::size_t consumer) {
  return config.members_with(config.consumer_id(consumer)).front() == config.consumer_id(consumer);
}

std::string text_of_consumer(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t i, bool with_silence) {
  if (plan.config.is_real(plan.config.consumer_id(i)))
    return real_client_summary(plan, outcome, plan.config.application);
  const sim::ConsumerFigures& figures = outcome.impact.consumers[i];
  std::string text = fmt::format("{}: {} of {} read", account_name(plan.config, plan.config.consumer_id(i)),
                                 number(figures.read), counted(figures.committed, "record"));
  if (figures.read_again > 0) text += fmt::format(", {} of them again", number(figures.read_again));
  if (figures.read_then_lost > 0) text += fmt::format(", {} of them later lost", number(figures.read_then_lost));
  if (figures.skipped > 0) text += fmt::format(", {} skipped", number(figures.skipped));
  if (figures.read > 0) {
    if (figures.median.is_measured()) text += ", end to end " + quantiles_text(figures);
    text += fmt::format(", at most {} behind{}", number(figures.most_behind),
                        plan.config.partitions.size() > 1 ? " in one partition" : "");
  }
  std::vector<std::string> shares;
  for (const model::NodeId member : plan.config.members_with(plan.config.consumer_id(i)))
    shares.push_back(plan.config.name_of(member) + " got " +
                     number(outcome.impact.consumers[plan.config.consumer_index(member)].delivered));
  text += across_racks(plan, plan.config.consumer_id(i), figures.bytes_across_racks);
  if (shares.size() > 1) text += "; " + first_few(shares, "members");
  if (!with_silence || figures.silence.fault == sim::kNoFault) return text;
  return text + silence_text(plan, outcome, figures.silence, "a record that was due");
}

// Writes null if `is_known` is false.
// How long records were on their way, and what of them crossed between racks. `place`: the client's rack; empty: none.
template <typename Figures>
void write_way(JsonWriter& json, const Figures& figures, bool has_records, std::string_view place) {
  json.member_or_null("median_us", has_records || figures.median.is_measured(), figures.median.value);
  json.member("median_kind", name_of(figures.median.kind()));
  json.member_or_null("p99_us", has_records || figures.p99.is_measured(), figures.p99.value);
  json.member("p99_kind", name_of(figures.p99.kind()));
  json.member_or_null("bytes_across_racks", !place.empty(), figures.bytes_across_racks);
}

// When it began and why are null for a client that was never kept waiting.
void write_silence(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome, const sim::Silence& silence) {
  json.member("longest_silence_us", silence.lasted.us);
  json.member_or_null("silent_from_us", silence.lasted.us > 0, silence.from.us);
  json.key("why");
  if (silence.fault == sim::kNoFault) {
    json.null();
  } else {
    json.value(reason_text(plan, outcome, {silence.fault, {}}));
  }
}

}  // namespace

std::vector<std::string> client_summaries(const sim::Plan& plan, const sim::Outcome& outcome, bool with_silences) {
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < outcome.impact.producers.size(); ++i) {
    texts.push_back(text_of_producer(plan, outcome, i, with_silences));
    std::string keys = text_of_keys(plan.config, plan.config.producers[i], outcome.impact.producers[i], with_silences);
    if (!keys.empty()) texts.push_back(std::move(keys));
  }
  for (std::size_t i = 0; i < outcome.impact.consumers.size(); ++i) {
    if (has_account(plan.config, i)) texts.push_back(text_of_consumer(plan, outcome, i, with_silences));
  }
  return texts;
}

void write_clients(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  json.key("producers");
  json.begin_array();
  for (std::size_t i = 0; i < outcome.impact.producers.size(); ++i) {
    const sim::ProducerFigures& figures = outcome.impact.producers[i];
    json.begin_object();
    json.member("name", plan.config.producers[i].name);
    json.member("records", i < plan.config.modelled_producers() ? plan.config.producers[i].count : figures.sent);
    json.member("sent", figures.sent);
    json.member("acknowledged", figures.acknowledged);
    json.member("failed", figures.failed);
    json.member("open", figures.open);
    json.member("abandoned", figures.abandoned);
    json.member("in_log", figures.in_log);
    json.member("lost", figures.lost);
    json.member("duplicated", figures.duplicated);
    json.member("reordered", figures.reordered);
    write_way(json, figures, figures.acknowledged > 0, plan.place_of(plan.config.producer_id(i)));
    write_silence(json, plan, outcome, figures.silence);
    json.member("blocked", figures.blocked);
    write_partitions(json, plan.config, plan.config.producers[i], figures);
    json.end_object();
  }
  json.end_array();
  json.key("consumers");
  json.begin_array();
  for (std::size_t i = 0; i < outcome.impact.consumers.size(); ++i) {
    if (!has_account(plan.config, i)) continue;
    const sim::ConsumerFigures& figures = outcome.impact.consumers[i];
    json.begin_object();
    json.member("name", plan.config.consumers[i].name);
    json.member_or_null("group", plan.config.consumers[i].subscribes, plan.config.consumers[i].group_id);
    json.key("members");
    json.begin_array();
    for (const model::NodeId member : plan.config.members_with(plan.config.consumer_id(i))) {
      json.begin_object();
      json.member("name", plan.config.name_of(member));
      json.member("delivered", outcome.impact.consumers[plan.config.consumer_index(member)].delivered);
      json.end_object();
    }
    json.end_array();
    json.member("records", figures.committed);
    json.member("read", figures.read);
    json.member("read_again", figures.read_again);
    json.member("read_then_lost", figures.read_then_lost);
    json.member("skipped", figures.skipped);
    json.member("most_behind", figures.most_behind);
    write_way(json, figures, figures.read > 0, plan.place_of(plan.config.consumer_id(i)));
    write_silence(json, plan, outcome, figures.silence);
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
