#include <algorithm>
#include <array>
#include <string>

#include "reports/conform/outcome_words.h"
#include "reports/run/impact_json.h"
#include "reports/text/json_writer.h"
#include "tools/rehearse/report/play.h"

namespace reports {
namespace {

constexpr int kPlayLevels = 4;  // an expectation or a list of partitions stays on one line

void write_outcome(JsonWriter& json, std::string_view key, const sim::ObservedOutcome& outcome,
                   const model::ClusterConfig& config) {
  const sim::RecordTotals totals = sim::totals_of(outcome);
  json.key(key);
  json.begin_object();
  json.member("acknowledged", totals.acknowledged);
  json.member("lost", totals.lost);
  json.member("duplicated", totals.duplicated);
  json.member("reordered", totals.reordered);
  json.member("failed", totals.failed);
  json.member("missing_in_isr", totals.unreplicated);
  json.key("states");
  json.begin_array();
  for (std::size_t i = 0; i < outcome.partitions.size(); ++i) {
    for (const sim::Leadership& state : outcome.partitions[i]) {
      json.begin_object();
      json.member("partition", config.name_of(model::partition_id(i)));
      json.member("t_us", sim::time_of(state.from).us);
      json.member("leader", config.name_of(state.leader));
      json.key("isr");
      json.begin_array();
      for (const model::NodeId member : state.isr) json.value(config.name_of(member));
      json.end_array();
      json.end_object();
    }
  }
  json.end_array();
  json.end_object();
}

void write_preparation(JsonWriter& json, const Play& play, const Preparation& preparation) {
  constexpr auto kStatuses =
      std::to_array<std::string_view>({"skipped", "robust", "retimed", "sensitive", "chance", "too_large"});
  json.member("folder", play.folder);
  json.member("kafka_version", play.kafka_version);
  json.member("played_on", play.virtual_seed ? "Kafka's code on a virtual clock" : "real processes");
  if (play.virtual_seed) json.member("seed", *play.virtual_seed);
  if (play.virtual_clock) {
    json.member("jdk", play.virtual_clock->jdk);
    json.member("fingerprint", play.virtual_clock->fingerprint);
  }
  json.member("model_version", play.review ? play.review->version : preparation.written.version);
  json.list("defects", preparation.written.defects);
  json.member("timing", kStatuses.at(static_cast<std::size_t>(preparation.timing.status)));
  json.list("timing_changes", timing_changes(preparation));
  json.list("scaling", preparation.scaling);
  json.member("bytes", preparation.forecast.bytes);
  json.list("sensitive_faults", sensitive_faults(preparation));
  write_outcome(json, "predicted", preparation.forecast.outcome, preparation.written.config);
  json.member("own_classes", play.has_own_classes);
  const sim::Forecast& forecast = preparation.forecast;
  const auto share = [](std::int64_t seeds) { return seeds * 1'000 / sim::kForecastSeeds; };
  json.key("likely");
  json.begin_array();
  for (const sim::Forecast::Likely& one : forecast.likely) {
    json.begin_object();
    json.member("seed", one.seed);
    json.member("share", share(one.seeds));
    json.member("lost", sim::totals_of(one.outcome).lost);
    json.end_object();
  }
  json.end_array();
  if (!forecast.harm) return;
  json.member("harm", name_of(*forecast.harm));
  json.member("harm_share", share(forecast.seeds_harmed));
}

void write_review(JsonWriter& json, const Preparation& preparation, const sim::Review& review) {
  constexpr auto kResults =
      std::to_array<std::string_view>({"met", "met_at_another_time", "not_met", "not_shown", "not_comparable"});
  const model::ClusterConfig& config = preparation.written.config;
  const sim::Conformance& found = review.conformance;
  json.member("seeds_tried", found.seeds_tried);
  json.member("share", found.outcome.share);
  if (const auto first = first_outcome_difference(found.outcome, config)) json.member("first_difference", *first);
  write_outcome(json, "recorded", review.outcome, config);
  if (preparation.forecast.harm) json.member("harm_occurred", review.has_predicted_harm);
  json.member("as_predicted", !review.unpredicted);
  json.member("reproduced", found.status == sim::ConformStatus::reproduced);
  if (found.outcome.agrees())
    json.member("largest_time_difference_us", sim::time_of(found.outcome.closest.largest.size()).us);
  json.key("episodes");
  json.begin_array();
  for (const sim::Episode& episode : review.episodes) {
    json.begin_object();
    write_harm_of(json, config, episode);
    json.end_object();
  }
  json.end_array();
  json.list("outcome_remarks", handful_remarks(found.outcome, config));
  json.list("not_compared", found.outcome.not_compared);
  json.list("timing_remarks", timing_remarks(review, config));
  json.key("expectations");
  json.begin_array();
  for (std::size_t i = 0; i < review.expectations.size(); ++i) {
    json.begin_object();
    json.member("text", expectation_text(preparation, i));
    json.member("line", preparation.written.expectations[i].line);
    json.member("result", kResults.at(static_cast<std::size_t>(review.expectations[i].result)));
    json.member("detail", review.expectations[i].detail);
    json.end_object();
  }
  json.end_array();
}

}  // namespace

std::string json_of_plays(const std::vector<Play>& plays) {
  std::string out;
  JsonWriter json(out, kPlayLevels);
  json.begin_object();
  json.member("version", 1);
  json.member("verdict", name_of(worst_verdict(plays)));
  json.key("plays");
  json.begin_array();
  for (const Play& play : plays) {
    json.begin_object();
    json.member("name", play.name);
    json.member("file", play.file);
    json.member("verdict", name_of(play.verdict));
    json.member("rare", play.review && play.review->conformance.outcome.is_rare());
    if (play.is_skipped) json.member("skipped", true);
    json.list("reasons", play.reasons);
    if (play.preparation) write_preparation(json, play, *play.preparation);
    if (play.preparation && play.review) write_review(json, *play.preparation, *play.review);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out + "\n";
}

}  // namespace reports
